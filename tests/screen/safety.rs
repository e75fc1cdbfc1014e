//! The banner for disabled safety rules and violated properties, and the key that rewinds to them.

use terrarium::world::What;
use terrarium::world::safety::{Property, Rule, SafetyEvent, Switch, Violation};

use super::playground::{happen, playground};
use super::support::Stage;

fn switch(stage: &mut Stage, rules: &[Rule], on: bool, secret: bool) {
    let switch = Switch { rules: rules.into(), on, nodes: vec!["n3".into()], secret };
    happen(stage, "keeper", What::Safety(SafetyEvent::Switched(switch)));
}

#[test]
fn a_disabled_rule_is_visible_in_every_layout() {
    for (width, height) in [(60, 20), (80, 24), (120, 40), (160, 45)] {
        for keys in ["", "<esc>z", "<esc>z<esc>z", "<esc>P", "<esc><home>"] {
            let mut stage = playground("en", width, height);
            switch(&mut stage, &[Rule::OneVote], false, false);
            let screen = stage.press(keys).draw();
            assert!(screen.contains("RULE OFF: one-vote, on n3"), "{keys}:\n{screen}");
            switch(&mut stage, &Rule::ALL, true, false);
            assert!(!stage.draw().contains("RULE OFF"));
        }
    }
}

#[test]
fn a_secret_names_neither_the_rule_nor_the_node() {
    let mut stage = playground("en", 120, 40);
    switch(&mut stage, &[Rule::OneVote], false, true);
    let screen = stage.press("<tab><tab><tab><tab>").draw();
    assert!(screen.contains("RULE OFF: one undisclosed node"), "{screen}");
    assert!(!screen.contains("one-vote"), "{screen}");
    let status = stage.world.status()["safety"].to_string();
    assert_eq!(status.matches("\"secret_nodes\":1").count(), 1);
    assert!(!status.contains("n3") && !status.contains("one-vote"), "{status}");
}

#[test]
fn one_key_rewinds_to_a_violation() {
    for (language, banner, evidence) in [
        ("en", "Election Safety is violated. Esc v", "n1 and n5 were both elected"),
        ("zh-CN", "选举安全性被破坏。Esc v", "n1 和 n5 都在 term 2 当选"),
    ] {
        let mut stage = playground(language, 80, 24);
        let violation = Violation {
            property: Property::ElectionSafety,
            nodes: vec!["n1".into(), "n5".into()],
            terms: vec![2],
            entries: Vec::new(),
            read: String::new(),
            answer: String::new(),
        };
        happen(&mut stage, "keeper", What::Safety(SafetyEvent::Violated(violation)));
        let seq = stage.world.seq;
        switch(&mut stage, &Rule::ALL, false, false);
        assert!(stage.draw().contains(banner), "{}", stage.draw());
        let screen = stage.press("<esc>v").draw();
        assert_eq!(stage.ui.moment.as_ref().map(|moment| moment.seq), Some(seq));
        assert!(screen.contains(evidence), "{screen}");
    }
}
