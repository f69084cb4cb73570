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
        ("at 1s cut 1 by", "expected “->” or “<->”, found “by”"),
    ] {
        assert!(message(text).ends_with(expected), "{}", message(text));
    }
}

#[test]
fn message_omits_the_position() {
    let error = parse_action("crash").expect_err("nobody");
    assert!(error.message().starts_with("expected servers: a number"));
}

#[test]
fn a_label_is_short_and_belongs_to_a_server() {
    for (line, column, expected) in [
        (
            "server 1 label \"Frankfurt am Main\"",
            16,
            "at most 16 characters",
        ),
        ("server 1 label Frankfurt", 16, "quoted text"),
        ("server 4 label \"Frankfurt\"", 8, "a server from 1 to 3"),
    ] {
        let error = Scenario::parse(&format!("servers 3\n{line}")).expect_err(line);
        assert_eq!((error.line, error.column), (2, column), "{error}");
        assert!(error.message().contains(expected), "{error}");
    }
}

#[test]
fn a_single_action_does_not_silently_lose_a_direction() {
    let error = parse_action("cut 1 <-> 3").expect_err("two actions");
    assert_eq!(error.message(), "expected “->”, found “<->”");
}
