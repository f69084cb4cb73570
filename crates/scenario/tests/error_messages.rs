//! Tests the wording of parse errors.

use raftworks_scenario::{Scenario, parse_action};

#[test]
fn error_includes_position_and_suggestion() {
    let message = |text: &str| Scenario::parse(text).expect_err(text).to_string();
    let expected =
        "line 2, column 7: expected an action or a caption, found “crsh”; did you mean “crash”?";
    assert_eq!(message("servers 3\nat 1s crsh leader\n"), expected);
    for (text, expected) in [
        ("seed", "expected a number, found the end of the line"),
        (
            "seed 1\nseed 2",
            "expected only one “seed” line, found “seed”",
        ),
        (
            "until 1.5s\nexpect leader by 2s",
            "1500ms at the latest, found “2s”",
        ),
        ("members 1 2 2", "twice, found “1”"),
        ("at 1s cut 1 by", "expected “->”, found “by”"),
    ] {
        assert!(message(text).ends_with(expected), "{}", message(text));
    }
}

#[test]
fn message_omits_the_position() {
    let error = parse_action("crash").expect_err("nobody");
    assert!(error.message().starts_with("expected servers: a number"));
}
