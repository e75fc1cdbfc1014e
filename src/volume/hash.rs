//! The elastic hash, which maps a file name to a brick.
//!
//! There is no table of file locations. Every client computes a name's 32-bit hash, and the hash
//! selects the brick. The function is Davies–Meyer over the TEA block cipher, as in ReiserFS: each
//! 16-byte block of the name is the key, and the hash state is the plaintext.
//!
//! Programs such as rsync write `.name.Xy12Ab` and then rename it to `name`, so without special
//! handling most of their files would end up on the wrong brick. Such names are therefore
//! **munged** first: `.hello.Xy12Ab` hashes like `hello`.

const DELTA: u32 = 0x9e37_79b9;
const PART_ROUNDS: u32 = 6;
const FULL_ROUNDS: u32 = 10;

/// Returns the hash of a name without munging it (`gf_dm_hashfn` in GlusterFS).
pub fn davies_meyer(name: &[u8]) -> u32 {
    let mut state = (0x9464_a485_u32, 0x542e_1a94_u32);
    let blocks = name.chunks_exact(16);
    let tail = blocks.remainder();
    for block in blocks {
        let word =
            |i: usize| u32::from_le_bytes([block[i], block[i + 1], block[i + 2], block[i + 3]]);
        state = round(state, [word(0), word(4), word(8), word(12)], PART_ROUNDS);
    }
    let (h0, h1) = round(state, last_block(tail, name.len()), FULL_ROUNDS);
    h0 ^ h1
}

/// Encrypts the state with one block as the key, and adds the result to the state.
fn round((h0, h1): (u32, u32), [a0, a1, a2, a3]: [u32; 4], rounds: u32) -> (u32, u32) {
    let (mut b0, mut b1, mut sum) = (h0, h1, 0_u32);
    for _ in 0..rounds {
        sum = sum.wrapping_add(DELTA);
        b0 = b0.wrapping_add(
            (b1 << 4).wrapping_add(a0) ^ b1.wrapping_add(sum) ^ (b1 >> 5).wrapping_add(a1),
        );
        b1 = b1.wrapping_add(
            (b0 << 4).wrapping_add(a2) ^ b0.wrapping_add(sum) ^ (b0 >> 5).wrapping_add(a3),
        );
    }
    (h0.wrapping_add(b0), h1.wrapping_add(b1))
}

/// Builds the final block: the whole words, one word with the remaining bytes, then padding that
/// repeats the name's length. Bytes are sign-extended like C's `signed char`, so a byte of 0x80 or
/// more overwrites the higher bits of its word.
#[expect(clippy::cast_possible_truncation, clippy::cast_possible_wrap, clippy::cast_sign_loss)]
fn last_block(tail: &[u8], length: usize) -> [u32; 4] {
    let short = length as u32 | (length as u32) << 8;
    let pad = short | short << 16;
    let mut block = [pad; 4];
    for (word, bytes) in block.iter_mut().zip(tail.chunks(4)) {
        *word = match bytes.try_into() {
            Ok(whole) => u32::from_le_bytes(whole),
            Err(_) => bytes.iter().fold(pad, |w, b| w << 8 | (*b as i8) as i32 as u32),
        };
    }
    block
}

/// Returns the part of a name that is hashed: the first group of `^\.(.+)\.[^.]+$` if the name
/// matches, otherwise the whole name.
pub fn munged(name: &[u8]) -> &[u8] {
    let inner = || {
        let rest = name.strip_prefix(b".")?;
        let dot = rest.iter().rposition(|b| *b == b'.')?;
        (dot > 0 && dot + 1 < rest.len()).then(|| &rest[..dot])
    };
    inner().unwrap_or(name)
}

/// Returns the hash of a directory entry's munged name.
pub fn of_name(name: &[u8]) -> u32 {
    davies_meyer(munged(name))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The names and hashes were observed on a GlusterFS cluster.
    #[test]
    fn names_hash_as_in_glusterfs() {
        let vectors: &[(&str, u32)] = &[
            ("a", 0x3a17_e4e6),
            ("hello", 0xa792_3147),
            ("file1", 0xa787_fa82),
            ("README.md", 0x4962_4ce6),
            ("hello.c", 0x185b_4fab),
            ("0123456789abcde", 0x9fc1_c536),
            ("0123456789abcdef", 0x6ecb_5ada),
            ("the-quick-brown-fox-jumps-over.txt", 0x6f26_0733),
            ("with space", 0x0202_ca28),
            (".bashrc", 0xe759_f102),
            (".hello.Xy12Ab", 0xa792_3147),
            (".rsync.tmp.Zz0000", 0xa036_a42e),
            ("rsync.tmp", 0xa036_a42e),
            ("é", 0x65cf_caa1),
            ("日本.txt", 0x7bfb_4cb2),
            ("café", 0x9e08_9967),
            ("index.html", 0x1877_4d16),
            ("", 0x8847_74a2),
            ("/", 0x8619_bd58),
            ("/d1", 0x2514_b7f2),
            ("/d2", 0x6d21_ead3),
            ("/dir", 0x93e5_ca0a),
        ];
        for (name, hash) in vectors {
            assert_eq!(of_name(name.as_bytes()), *hash, "{name}");
        }
    }

    /// The pattern is greedy, and needs at least one character between the dots and after the last
    /// dot.
    #[test]
    fn temporary_names_are_munged() {
        for (name, inner) in [(".a.b.c", "a.b"), (".hello.Xy12Ab", "hello"), (".bashrc", ".bashrc")]
        {
            assert_eq!(munged(name.as_bytes()), inner.as_bytes());
        }
        for name in ["..x", ".x.", "a.b", ".", ".."] {
            assert_eq!(munged(name.as_bytes()), name.as_bytes());
        }
    }
}
