//! Combines the replicas' answers to one change into a single outcome.

use super::{Kids, Shape};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Verdict {
    /// The change succeeded on these replicas, which form a quorum. The others missed it.
    Done { on: Kids },
    /// The change failed everywhere with this errno, so no replica is blamed.
    Refused(i32),
    /// The change succeeded on too few replicas. The caller gets an error, and these replicas stay
    /// dirty.
    Doubtful { on: Kids },
}

/// Judges the answers, one per brick. `None` means that the brick was down. The `good` argument is
/// the set of unblamed replicas. The change must reach at least one of them, because accepting a
/// change that reached only stale replicas would cause a split-brain.
pub fn verdict(shape: &Shape, answers: &[Option<Result<(), i32>>], good: Kids) -> Verdict {
    let on: Kids = answers
        .iter()
        .enumerate()
        .filter(|(_, a)| matches!(a, Some(Ok(()))))
        .map(|(i, _)| i)
        .collect();
    if !(on & good).is_empty() && shape.suffices(on) {
        return Verdict::Done { on };
    }
    let errors = || answers.iter().flatten().filter_map(|a| a.err());
    let said = errors().filter(|e| *e != libc::ENOTCONN);
    // Use the most common error, or the first of several equally common ones.
    let most = said.clone().map(|e| said.clone().filter(|o| *o == e).count()).max();
    let errno = said.clone().find(|e| Some(said.clone().filter(|o| o == e).count()) == most);
    if on.is_empty() {
        return Verdict::Refused(errno.unwrap_or(libc::ENOTCONN));
    }
    Verdict::Doubtful { on }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::volume::replicate::sources::tests::shape;

    #[test]
    fn a_change_needs_a_quorum_with_a_good_replica() {
        let (ok, no, gone) = (Some(Ok(())), Some(Err(libc::EEXIST)), Some(Err(libc::ENOTCONN)));
        let on = |list: &[usize]| list.iter().copied().collect::<Kids>();
        let all = shape(3).all();
        assert_eq!(verdict(&shape(3), &[ok, ok, None], all), Verdict::Done { on: on(&[0, 1]) });
        assert_eq!(verdict(&shape(3), &[ok, gone, ok], all), Verdict::Done { on: on(&[0, 2]) });
        assert_eq!(verdict(&shape(3), &[no, no, gone], all), Verdict::Refused(libc::EEXIST));
        assert_eq!(verdict(&shape(3), &[gone, None, gone], all), Verdict::Refused(libc::ENOTCONN));
        let doubt = Verdict::Doubtful { on: on(&[1]) };
        assert_eq!(verdict(&shape(3), &[gone, ok, None], all), doubt);
        let stale = Verdict::Doubtful { on: on(&[0, 1]) };
        assert_eq!(
            verdict(&shape(3), &[ok, ok, gone], on(&[2])),
            stale,
            "only stale copies took it"
        );
    }
}
