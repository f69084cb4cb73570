//! Tests for editor support in the scenario language: error reporting, formatting and completion.

use raftworks_scenario::{ParseError, Scenario, complete, format};

fn error_positions(text: &str) -> Vec<(u32, u32)> {
    let position = |error: &ParseError| (error.line, error.column);
    Scenario::check(text).iter().map(position).collect()
}

#[test]
fn each_line_reports_its_first_error() {
    let text =
        "titel \"x\"\nservers 3\nat 1s crsh leader\nwhen\nat 1s crash 4\nexpect leader by 11s\n";
    assert_eq!(
        error_positions(text),
        [(1, 1), (3, 7), (4, 5), (5, 13), (6, 18)]
    );
    assert_eq!(error_positions("servers 3\nat 1s crash 3\n"), []);
    assert_eq!(
        Scenario::parse(text).err(),
        Scenario::check(text).first().cloned()
    );
}

/// An error in one line must not cause follow-on errors in the lines that depend on it.
#[test]
fn errors_do_not_cascade() {
    assert_eq!(error_positions("servers 3O\nat 1s crash 7\n"), [(1, 9)]);
    assert_eq!(
        error_positions("until soon\nexpect leader by 60s\n"),
        [(1, 7)]
    );
    assert_eq!(
        error_positions("at 1x name 3 as old\nat 2s crash old\n"),
        [(1, 4)]
    );
    assert_eq!(
        error_positions("heartbeat x\nelection-timeout 1ms\n"),
        [(1, 11)]
    );
}

#[test]
fn error_count_is_capped() {
    assert_eq!(Scenario::check(&"x\n".repeat(20_000)).len(), 100);
    assert_eq!(Scenario::check(&"at 1s crash 7\n".repeat(1_000)).len(), 100);
    assert_eq!(error_positions(&"#".repeat(70_000)), [(1, 1)]);
}

#[test]
fn formatting_normalizes_layout_and_preserves_content() {
    for (input, formatted) in [
        ("", ""),
        ("\u{feff}\n\n# a\n\n\n\n  #b  \r\n", "# a\n\n#b\n"),
        ("#a\r\n\r\n\r\n#b", "#a\r\n\r\n#b\r\n"),
        (
            "at   1.5s\tcrash server  3# why",
            "at 1.5s crash server 3  # why\n",
        ),
        (
            "at 1s write  \"x\" = \"a \\\" b\"",
            "at 1s write \"x\"=\"a \\\" b\"\n",
        ),
        ("log 2 : 1  1", "log 2: 1 1\n"),
        ("log 2:", "log 2:\n"),
        ("at 1s partition 1 2|3", "at 1s partition 1 2 | 3\n"),
        (
            "link 1<->2 loss 2% latency 5ms",
            "link 1 <-> 2 latency 5ms loss 2%\n",
        ),
        (
            "at 0s name 1 as loss\nat 1s set 2->loss loss 5% latency 1ms",
            "at 0s name 1 as loss\nat 1s set 2 -> loss latency 1ms loss 5%\n",
        ),
        (
            "client timeout 1s  pause 2s",
            "client pause 2s timeout 1s\n",
        ),
    ] {
        assert_eq!(format(input).as_deref(), Ok(formatted));
        assert_eq!(format(formatted).as_deref(), Ok(formatted));
    }

    let error = format("at 1s\nat 1s crsh 3").expect_err("nothing to do");
    assert_eq!((error.line, error.column), (1, 6));
}

/// The scenario files of the gallery and the course must already be formatted.
#[test]
fn scenario_files_are_formatted() {
    for (name, text) in crate::files::scenario_files() {
        assert_eq!(format(&text).as_deref(), Ok(&*text), "{name}");
    }
}

#[test]
fn completion_offers_valid_next_words() {
    let words = |text: &str| complete(text).words;
    assert!(words("").contains(&"servers".to_owned()));
    assert_eq!(words("servers 3\nser"), ["servers", "server"]);
    assert_eq!(words("at 1s cr"), ["crash"]);
    for word in ["by", "after", "say", "crash"] {
        assert!(words("when leader ").contains(&word.to_owned()), "{word}");
    }

    assert_eq!(
        words("at 1s name leader as old\nthen crash ol"),
        ["old", "oldest"]
    );
    assert_eq!(
        words("at 1s set 1 -> 2 loss 5% "),
        [
            "latency",
            "loss",
            "duplicate",
            "corrupt",
            "jitter",
            "stragglers",
            "bandwidth",
            "capacity"
        ]
    );
    assert_eq!(words("expect leader b"), ["by"]);

    assert_eq!(
        words("then say \"a\" "),
        ["about", "show", "outline", "bet"]
    );
    assert_eq!(words("then ask \"a\" about l"), ["logs", "links"]);
    assert_eq!(words("then ask \"a\" right \"b\" "), ["wrong"]);
    let answered = "then ask \"a\" right \"b\" wrong \"c\" ";
    assert_eq!(words(answered), ["because", "wrong"]);

    assert_eq!(words("then invite cr"), ["crash"]);
    assert_eq!(words("option pre-vote o"), ["on", "off"]);
    assert_eq!(words("at 1s drop snapshot-c"), ["snapshot-chunk"]);
    assert_eq!(complete("at 1s cr").prefix, "cr");

    for text in [
        "at ",
        "seed ",
        "say \"cr",
        "# cr",
        "at 1s crash 3 cr",
        "nonsense cr",
    ] {
        assert_eq!(words(text), Vec::<String>::new(), "{text}");
    }
}
