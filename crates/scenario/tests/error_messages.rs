//! Tests the wording of parse errors.

use std::sync::Arc;

use raftworks_scenario::{
    ExpectationChecker, Expected, Mistake, ParseError, Run, Scenario, SyntaxElement, complete,
    parse_action, respell,
};

use crate::files::scenario_files;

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
        ("server 0 label \"Frankfurt\"", 8, "a server from 1 to"),
        ("server 1 name Frankfurt", 10, "expected “label” or"),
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

fn refusal(text: &str) -> ParseError {
    Scenario::parse(text).expect_err(text)
}

/// Returns the corrected line that the error in the last line of `text` shows, after checking that
/// the text is valid with it.
fn correction(text: &str) -> Option<String> {
    let line = refusal(text).suggestion.filter(|line| line.contains(' '))?;
    let above = text.rsplit_once('\n').map_or("", |(above, _)| above);
    assert_eq!(Scenario::check(&format!("{above}\n{line}")), [], "{text}");
    Some(line)
}

#[test]
fn a_misplaced_keyword_gets_its_whole_form() {
    for (typed, whole) in [
        ("crash leader", "at 1s crash leader"),
        ("  Crash S3  # Why not?", "at 1s Crash S3"),
        ("say \"at #1\"", "at 1s say \"at #1\""),
        ("disk 3 full", "at 1s disk 3 full"),
        ("disk 5ms\ndisk 3 full", "at 1s disk 3 full"),
        ("at 0s name 1 as old\ncrash old", "at 1s crash old"),
        ("crash leader at 2 s", "at 2 s crash leader"),
        ("heal when commit 3", "when commit 3 heal"),
        ("when leader heal after 2s", "when leader after 2s heal"),
        (
            "flap 1 -> 2 every 9ms up 5% at 2s",
            "at 2s flap 1 -> 2 every 9ms up 5%",
        ),
        ("after 2s crash leader", "then after 2s crash leader"),
        ("every 2s crash leader", "at 1s every 2s crash leader"),
        ("pre-vote on", "option pre-vote on"),
        ("rule pre-vote on", "option pre-vote on"),
        ("load on", "at 1s load on"),
        ("load 5ms", "option load 5ms"),
        ("campaign off", "server 1 campaign off"),
        ("one-vote off", "rule one-vote off"),
        ("jitter 5ms", "link all -> all jitter 5ms"),
        ("reads 50%", "client reads 50%"),
        ("leader at 3s", "expect leader at 3s"),
        ("x=1 by 3s", "expect x=1 by 3s"),
        ("option heartbeat 20ms", "heartbeat 20ms"),
        ("election timeout 150-300ms", "election-timeout 150-300ms"),
        ("option check quorum on", "option check-quorum on"),
        ("pre vote on", "option pre-vote on"),
        ("prevote on", "option pre-vote on"),
        ("recover 3", "at 1s restart 3"),
        ("at 2s loss 20%", "at 2s set all -> all loss 20%"),
        ("loss 20% at 2s", "at 2s set all -> all loss 20%"),
        ("at 2s link 1 -> 2 loss 5%", "at 2s set 1 -> 2 loss 5%"),
        ("at 2s disk 5ms", "at 2s disk all latency 5ms"),
        ("then option pre-vote on", "then switch pre-vote on"),
        ("at 2s expect leader", "expect leader at 2s"),
        ("at 2s servers 3", "servers 3"),
        ("at 2s show quorum", "at 2s say \"…\" show quorum"),
        ("show quorum at 2s", "at 2s say \"…\" show quorum"),
        ("then outline 1 2", "then say \"…\" outline 1 2"),
        ("server 2 name \"infra1\"", "server 2 label \"infra1\""),
        ("server 3 \"infra2\"", "server 3 label \"infra2\""),
        ("server 3 = \"a b\"", "server 3 label \"a b\""),
    ] {
        assert_eq!(correction(typed).as_deref(), Some(whole), "{typed}");
    }
}

/// The completions after some words are the grammar's table for that place.
#[test]
fn every_keyword_of_the_grammar_is_told_what_comes_before_it() {
    let line_leads = [
        "at 1s",
        "option",
        "expect",
        "rule",
        "link all -> all",
        "client",
        "server 1",
    ];
    let step_leads = ["switch", "set all -> all"];

    for (schedule, leads) in [("", &line_leads[..]), ("when leader ", &step_leads)] {
        let in_place = complete(schedule).words;
        for lead in leads {
            let keywords = complete(&format!("{schedule}{lead} ")).words;
            assert!(keywords.len() > 5, "{lead}");

            for keyword in keywords.iter().filter(|word| !in_place.contains(word)) {
                // No keyword takes this argument, so the error can show no corrected line.
                let error = refusal(&format!("{schedule}{keyword} | |"));
                let named = match error.expected {
                    Expected::Before(lead) => lead,
                    Expected::Element(SyntaxElement::Schedule) => "at 1s",
                    _ => panic!("{schedule}{keyword}: {error}"),
                };
                let accepted = complete(&format!("{schedule}{named} ")).words;
                assert!(accepted.contains(keyword), "{error}");
                assert_eq!(error.suggestion, None, "{error}");
            }
        }
    }
}

/// The reference has a row for every action and option, as `document.rs` checks.
#[test]
fn every_documented_action_and_option_gets_its_whole_form() {
    let reference = include_str!("../../../docs/scenarios.md");
    let rows = reference.lines().filter_map(|row| row.strip_prefix("| `"));
    let cells = rows.filter_map(|row| row.split(" | ").next());
    let examples = cells.flat_map(|cell| cell.split('`').step_by(2));

    let mut keywords = Vec::new();
    for example in examples.map(|example| example.replace("\\|", "|")) {
        let step = format!("at 2s {example}");
        if let Some(option) = example.strip_prefix("option ") {
            assert_eq!(correction(option).as_ref(), Some(&example));
            let switch = format!("at 2s switch {option}");
            assert_eq!(correction(&format!("at 2s {option}")), Some(switch));
            keywords.extend(option.split(' ').next().map(str::to_owned));
        } else if Scenario::parse(&step).is_ok() && Scenario::parse(&example).is_err() {
            assert_eq!(correction(&example), Some(format!("at 1s {example}")));
            assert_eq!(correction(&format!("{example} at 2s")), Some(step));
            keywords.extend(example.split(' ').next().map(str::to_owned));
        }
    }

    for keyword in [complete("option ").words, complete("at 1s invite ").words].concat() {
        assert!(keywords.contains(&keyword), "{keyword} was not tried");
    }
}

#[test]
fn a_corrected_line_is_valid_whichever_word_was_lost() {
    let mut lines = Vec::new();
    for (_, text) in scenario_files() {
        let without_text = text.lines().filter(|line| !line.contains('"'));
        lines.extend(without_text.map(respell));
    }
    // Keep one line of each shape.
    let shape = |line: &String| line.replace(|c: char| c.is_ascii_digit(), "");
    lines.sort_by_cached_key(|line| (shape(line), line.clone()));
    lines.dedup_by_key(|line| shape(line));

    let mut corrected = 0;
    for line in lines {
        let words: Vec<&str> = line.split(' ').collect();
        for lost in 1..words.len().min(4) {
            let typed = words[lost..].join(" ");
            if Scenario::parse(&typed).is_err() {
                corrected += usize::from(correction(&typed).is_some());
            }
        }
    }
    assert!(corrected > 50, "only {corrected}");
}

#[test]
fn a_line_with_another_error_is_only_told_what_it_lacks() {
    let time = "expected a time before this word, such as “at 1s”, “when leader” or “then”, found";
    let long = format!("say \"{}\"", "long ".repeat(50));
    for (text, message) in [
        ("crash 7", format!("{time} “crash”")),
        ("crash nobody", format!("{time} “crash”")),
        (&long, format!("{time} “say”")),
        (
            "pre-vote true",
            "expected “option” before this word, found “pre-vote”".to_owned(),
        ),
        (
            "at 2s expect a leader",
            "expected this word at the start of a line, found “expect”".to_owned(),
        ),
        (
            "loss 1%\nloss 2%",
            "expected only one “loss” line, found “loss”".to_owned(),
        ),
    ] {
        assert_eq!(refusal(text).message(), message);
    }
}

#[test]
fn a_synonym_stays_an_error_and_gets_its_keyword() {
    for (text, keyword) in [
        ("at 2s recover 3", "restart"),
        ("at 1s put x 1", "write"),
        ("put x 1", "write"),
        ("at 1s get x", "read"),
        ("at 1s caption \"Hello\"", "say"),
        ("at 1s option pre-vote true", "switch"),
    ] {
        assert_eq!(refusal(text).suggestion.as_deref(), Some(keyword), "{text}");
    }
}

#[test]
fn an_end_for_a_repeating_step_points_to_take_over() {
    for (text, found) in [
        ("at 1s every 600ms until 6s pause leader", "until"),
        ("at 1s every 600ms pause leader until 6s", "until"),
        ("every 600ms Until 6s pause leader", "Until"),
        ("at 1s until 6s every 600ms heal", "until"),
        ("at 1s every 600ms for 5s heal", "for"),
    ] {
        let error = refusal(text);
        assert_eq!(error.found.as_deref(), Some(found), "{text}");
        assert!(error.message().contains("“take-over”"), "{error}");
    }

    // A `take-over` would end none of these.
    for text in [
        "client every 20ms until 6s",
        "at 1s flap 1 -> 2 every 200ms up 50% until 6s",
        "at 1s crash 3 until 6s",
        "at 1s every 2s write x=1 to",
    ] {
        assert_ne!(refusal(text).mistake(), Some(Mistake::EndOfRepetition));
    }
}

#[test]
fn a_take_over_between_two_rounds_ends_a_repeating_step() {
    let text = "servers 3\nat 1s every 600ms pause leader\nthen after 500ms resume paused\n\
        at 6350ms take-over\nat 8s write x=calm\nexpect at-least 6 leaders from 1s to 7s\n\
        expect exactly 0 elections from 7s to 10s\nexpect x=calm on all by 9s\n";
    let scenario = Arc::new(Scenario::parse(text).expect("a scenario"));
    let mut run = Run::new(Arc::clone(&scenario), scenario.seed);
    let mut checker = ExpectationChecker::new(Arc::clone(&scenario));
    while run.next_event_by(scenario.until).is_some() {
        checker.observe(run.world());
    }
    for result in checker.finish(run.world()) {
        assert!(result.holds, "{}: {}", result.text, result.detail());
    }
}

#[test]
fn a_key_or_value_with_a_delimiter_is_told_its_quotes() {
    for (line, typed, quoted) in [
        ("at 3s write @", "user:1=alice", "\"user:1\"=alice"),
        ("at 3s write @", "color=#ff0000", "color=\"#ff0000\""),
        ("at 3s write color = @", "#ff0000", "\"#ff0000\""),
        ("at 3s write @ to 2", "é=http://a", "é=\"http://a\""),
        ("at 3s write @", "tag#1=YQ==", "\"tag#1\"=\"YQ==\""),
        ("at 3s read @", "a|b", "\"a|b\""),
        ("at 3s cas x @ c", "a->b", "\"a->b\""),
        ("expect @ by 2s", "user:1=alice", "\"user:1\"=alice"),
    ] {
        let text = line.replace('@', typed);
        let help = format!("needs quotes, so write {quoted}");
        let error = refusal(&text);
        assert!(error.message().ends_with(&help), "{text}: {error}");
        assert_eq!(Scenario::check(&line.replace('@', quoted)), []);

        if let Some(action) = text.strip_prefix("at 3s ") {
            let typed = Scenario::default().parse_actions(action).expect_err(action);
            assert_eq!(typed.message(), error.message());
        }
    }

    // Quotes would repair none of these.
    for text in [
        "at 3s write x:1",
        "at 3s write x= # Later.",
        "at 3s read x=1",
        "title a:b",
    ] {
        assert_eq!(refusal(text).help(), None, "{text}");
    }
}
