//! Tests which details of a scenario enter its digest.

use raftworks_sim::Digest;

use crate::support::run_to;

/// Returns the digest after 2 ms, before any server has sent a message.
fn digest(text: &str) -> Digest {
    run_to(text, 2_000).world().digest()
}

#[test]
fn digest_covers_disabled_rules_but_not_their_order() {
    assert_ne!(digest("rule one-vote off"), digest(""));
    assert_ne!(digest("rule one-vote off"), digest("rule apply-once off"));
    assert_eq!(
        digest("rule one-vote off\nrule apply-once off"),
        digest("rule apply-once off\nrule one-vote off")
    );
}

#[test]
fn digest_covers_the_arguments_of_an_action_but_not_their_units() {
    assert_ne!(digest("at 1ms slow 2 1s"), digest("at 1ms slow 2 2s"));
    assert_eq!(digest("at 1ms slow 2 1s"), digest("at 1ms slow 2 1000ms"));
}

#[test]
fn digest_ignores_the_wording_of_captions() {
    assert_eq!(digest("at 1ms say \"A\""), digest("at 1ms say \"B\""));
}
