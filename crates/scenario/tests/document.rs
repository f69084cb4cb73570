//! Checks the scenario language reference and tutorial against the parser and the simulator.

use std::sync::Arc;

use raftworks_scenario::{ExpectationChecker, Run, Scenario, complete, format};
use raftworks_sim::PROTECTIONS;

const REFERENCE: &str = concat!(
    include_str!("../../../docs/scenarios.md"),
    include_str!("../../../docs/lessons.md"),
);
const TUTORIAL: &str = include_str!("../../../docs/write-a-scenario.md");
const FAULTS: &str = include_str!("../../../docs/faults.md");
const TEACHING: &str = include_str!("../../../docs/teach-a-course.md");
const INTRODUCTION: &str = include_str!("../../../docs/README.md");

/// The source of the parser's keyword tables, which are private to the crate.
const KEYWORD_TABLES: &str = concat!(
    include_str!("../src/keywords.rs"),
    include_str!("../../sim/src/notation/keywords.rs"),
);

/// Returns the contents of every `raft` code block.
fn examples(document: &str) -> Vec<&str> {
    document
        .split("```raft")
        .skip(1)
        .filter_map(|block| block.split_once('\n'))
        .map(|(_, rest)| rest.split("```").next().unwrap_or_default())
        .collect()
}

/// Returns the text of the reference from `heading` to the next heading of any level.
fn section(heading: &str) -> &'static str {
    let (_, rest) = REFERENCE
        .split_once(&format!("# {heading}\n"))
        .unwrap_or_else(|| panic!("the reference has no section {heading:?}"));
    rest.split("\n##").next().unwrap_or_default()
}

/// Returns the code spans in the first column of a section's tables.
fn first_column(heading: &str) -> Vec<String> {
    let spans: Vec<String> = section(heading)
        .lines()
        .filter_map(|line| line.strip_prefix("| "))
        .filter_map(|row| row.split(" | ").next())
        .flat_map(|cell| cell.split('`').skip(1).step_by(2))
        .map(|span| span.replace("\\|", "|"))
        .collect();
    assert!(!spans.is_empty(), "{heading:?} has no table");
    spans
}

/// Returns the string literals in `source` that look like keywords.
fn keywords(source: &str) -> Vec<&str> {
    source
        .split('"')
        .skip(1)
        .step_by(2)
        .filter(|word| word.chars().all(|c| c.is_ascii_lowercase() || c == '-'))
        .collect()
}

/// Asserts that every row of a section's tables parses when it replaces `{}` in `template`.
fn assert_rows_parse(heading: &str, template: &str) {
    for row in first_column(heading) {
        let line = template.replace("{}", &row);
        if let Err(error) = Scenario::parse(&format!("at 0s name 1 as old\n{line}")) {
            panic!("{heading}: {line}: {error}");
        }
    }
}

/// Asserts that the sections have a row for every keyword that the parser accepts after `prefix`.
fn assert_rows_cover(headings: &[&str], prefix: &str) {
    let rows: Vec<String> = headings
        .iter()
        .flat_map(|heading| first_column(heading))
        .collect();
    let keywords = complete(prefix).words;
    assert!(!keywords.is_empty(), "no completions for {prefix:?}");

    for keyword in keywords {
        let has_keyword = |row: &String| {
            let row = row.strip_prefix(prefix).unwrap_or(row);
            row.split(' ').next() == Some(&keyword)
        };
        assert!(rows.iter().any(has_keyword), "no row for {prefix}{keyword}");
    }
}

fn assert_passes(scenario: &Arc<Scenario>, seed: u64) {
    let title = &scenario.title;
    let mut run = Run::new(Arc::clone(scenario), seed);
    let mut checker = ExpectationChecker::new(Arc::clone(scenario));
    checker.observe(run.world());
    while run.next_event_by(scenario.until).is_some() {
        checker.observe(run.world());
    }

    let mut violations = scenario.unexpected_violations(run.world().violations());
    assert_eq!(violations.next(), None, "{title}, seed {seed}");
    for verdict in checker.finish(run.world()) {
        let text = &verdict.text;
        let detail = verdict.detail();
        assert!(verdict.holds, "{title}, seed {seed}: {text}: {detail}");
    }
}

#[test]
fn examples_are_formatted_and_pass_with_many_seeds() {
    assert!(examples(REFERENCE).len() >= 4 && examples(TUTORIAL).len() >= 7);

    let documents = [REFERENCE, TUTORIAL, FAULTS, TEACHING, INTRODUCTION];
    for text in documents.into_iter().flat_map(examples) {
        let scenario = Scenario::parse(text).unwrap_or_else(|error| panic!("{error}\n{text}"));
        assert_eq!(format(text).as_deref(), Ok(text));

        let scenario = Arc::new(scenario);
        for seed in std::iter::once(scenario.seed).chain(100..120) {
            assert_passes(&scenario, seed);
        }
    }
}

#[test]
fn the_exam_question_has_the_winners_that_the_guide_names() {
    let question = examples(TEACHING)[0];
    let wins = |id: &u64| {
        let text = format!("{question}at 0s campaign {id}\n");
        let scenario = Arc::new(Scenario::parse(&text).expect("a scenario"));
        let mut run = Run::new(Arc::clone(&scenario), scenario.seed);
        while run.next_event_by(scenario.until).is_some() {}
        run.world().leader().is_some()
    };

    assert_eq!((1..=5).filter(wins).collect::<Vec<_>>(), [1, 2, 5]);
    assert!(TEACHING.contains("S1, S2 and S5 can win"));
}

#[test]
fn documented_settings_parse_and_are_complete() {
    let sections = [
        "Cluster settings",
        "Clients",
        "Raft options",
        "Per-server settings",
    ];
    let lines: Vec<String> = sections.into_iter().flat_map(first_column).collect();
    assert_eq!(Scenario::check(&lines.join("\n")), []);

    assert_rows_cover(&["Raft options"], "option ");

    assert_rows_parse("Resource limits", "option limit {} 10");
    assert_rows_cover(&["Resource limits"], "option limit ");

    assert_rows_parse("Link parameters", "link 1 -> 3 {}");
    assert_rows_cover(&["Link parameters"], "link 1 -> 3 latency 1ms ");
}

#[test]
fn documented_steps_parse_and_are_complete() {
    assert_rows_parse("Steps", "{} heal");
    assert_rows_parse("Triggers", "when {} by 3 heal");

    assert_rows_cover(&["Triggers"], "when ");

    assert_rows_parse("Selectors", "at 1s crash {}");
    assert_rows_cover(&["Selectors"], "at 1s restart ");

    assert_rows_parse("Steps of a lesson", "at 1s {}");
    assert_rows_parse("Captions", "at 1s say \"Hello\" about {}");
    assert_rows_cover(&["Captions"], "at 1s say \"Hello\" about ");
}

#[test]
fn documented_actions_parse_and_are_complete() {
    let sections = [
        "Server faults",
        "Network faults",
        "Individual messages",
        "Disk faults",
        "Clock faults",
        "Client requests",
        "Membership changes",
        "Administration",
        "Changing settings during a run",
        "Attacks",
    ];
    for heading in sections {
        assert_rows_parse(heading, "at 1s {}");
    }
    assert_rows_cover(&sections, "at 1s invite ");
    assert_rows_parse("Read modes", "at 1s read x {}");
}

#[test]
fn documented_expectations_parse() {
    assert_rows_parse("Conditions", "expect {} by 1s");
    assert_rows_parse("Quantifiers", "expect commit 3 {} by 1s");
    for heading in ["Timing", "Counting events", "Expected violations"] {
        assert_rows_parse(heading, "{}");
    }
}

#[test]
fn grammar_contains_every_keyword() {
    let grammar = section("Grammar");
    let mut keywords = keywords(KEYWORD_TABLES);
    assert!(keywords.len() > 200, "{keywords:?}");

    keywords.extend(PROTECTIONS.map(raftworks_sim::Protection::name));
    for keyword in keywords {
        let quoted = format!("\"{keyword}\"");
        assert!(grammar.contains(&quoted), "{keyword} is not in the grammar");
    }
}

#[test]
fn reserved_words_are_listed() {
    let (_, rest) = KEYWORD_TABLES
        .split_once("const RESERVED")
        .expect("the table of reserved words");
    let (table, _) = rest.split_once("];").expect("the end of the table");
    let reserved = keywords(table);
    assert!(!reserved.is_empty());

    for word in reserved {
        let listed = section("Naming servers").contains(&format!("`{word}`"));
        assert!(listed, "{word} is not listed");
    }
}
