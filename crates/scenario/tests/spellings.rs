//! Tests that a scenario means the same in every spelling, and that ambiguous text is explained.

use std::fs;
use std::path::{Path, PathBuf};

use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use raftworks_scenario::replay::export::as_scenario;
use raftworks_scenario::{
    Directive, Run, Scenario, format, parse_action, parse_run_action, warnings,
};

use crate::generate::scenario;

/// The words that a number can follow only as a server.
const BEFORE_SERVER: &str = "crash restart pause resume timeout campaign snapshot wipe readmit near \
    server -> <-> | log members voters learners transfer voter learner remove isolate name \
    partition by leader cut set link disk clock slow outline";

const GENERATED_FOLDERS: [&str; 4] = ["target", "dist", "node_modules", "raftworks-failures"];

/// Rewrites formatted scenario text as people type it. `choices` picks among the spellings.
struct Typist<'a> {
    choices: std::iter::Cycle<std::slice::Iter<'a, usize>>,
    /// The names that the scenario defines, which have only one spelling.
    names: Vec<&'a str>,
}

impl<'a> Typist<'a> {
    fn new(scenario: &'a Scenario, choices: &'a [usize]) -> Typist<'a> {
        let mut names = Vec::new();
        for step in &scenario.steps {
            if let Directive::Name { name, .. } = &step.directive {
                names.push(name.as_str());
            }
        }
        let choices = choices.iter().cycle();
        Typist { choices, names }
    }

    fn pick<T: Copy>(&mut self, options: &[T]) -> T {
        options[self.choices.next().unwrap() % options.len()]
    }

    fn line(&mut self, line: &str) -> String {
        let words = split_outside_strings(line);
        let mut typed = String::new();
        // The number of words ahead that are keys, values, names or properties.
        let mut verbatim = 0;
        for (index, word) in words.iter().enumerate() {
            let previous = index.checked_sub(1).map_or("", |index| words[index]);
            if verbatim > 0 {
                verbatim -= 1;
                typed += word;
            } else {
                typed += &self.word(word, previous);
                verbatim = match *word {
                    "read" | "as" => 1,
                    "cas" if words[0] != "client" => 3,
                    "violates" => usize::MAX,
                    _ => 0,
                };
            }
            typed += self.pick(&[" ", " ", "\u{a0}", "\u{202f}"]);
        }
        typed
    }

    fn word(&mut self, word: &str, previous: &str) -> String {
        if let Some(text) = word
            .strip_prefix('"')
            .and_then(|text| text.strip_suffix('"'))
            && !text.contains(['"', '“', '”', '„'])
        {
            let (open, close) = self.pick(&[('"', '"'), ('“', '”'), ('„', '“')]);
            return format!("{open}{text}{close}");
        }
        if word.contains(['"', '=']) || self.names.contains(&word) {
            return word.to_owned();
        }

        if word.starts_with(|c: char| c.is_ascii_digit()) && word.ends_with('s') {
            return self.time(word);
        }
        let is_number = word.trim_end_matches(':').parse::<u64>().is_ok();
        if is_number && BEFORE_SERVER.split(' ').any(|known| known == previous) {
            return format!("{}{word}", self.pick(&["S", "s"]));
        }
        self.case(word)
    }

    fn case(&mut self, word: &str) -> String {
        match self.pick(&[0, 1, 2]) {
            0 => word.to_owned(),
            1 => word.to_uppercase(),
            _ => word[..1].to_uppercase() + &word[1..],
        }
    }

    fn time(&mut self, word: &str) -> String {
        let Some((low, high)) = word.split_once("..").or(word.split_once('~')) else {
            let (number, unit) = split_unit(word);
            let space = self.pick(&["", " ", "\u{a0}"]);
            let unit = match unit {
                "us" => self.pick(&["us", "US", "\u{3bc}s"]).to_owned(),
                _ => self.case(unit),
            };
            return format!("{number}{space}{unit}");
        };

        let separator = if word.contains('~') {
            self.pick(&["~", " ~ "])
        } else {
            self.pick(&["..", "-", "–", " - ", " .. ", " – "])
        };
        let (number, unit) = split_unit(low);
        let low = if unit == split_unit(high).1 && self.pick(&[true, false]) {
            number.to_owned()
        } else {
            self.time(low)
        };
        format!("{low}{separator}{}", self.time(high))
    }
}

fn split_unit(time: &str) -> (&str, &str) {
    time.split_at(time.find(char::is_alphabetic).unwrap())
}

fn split_outside_strings(line: &str) -> Vec<&str> {
    let mut quoted = false;
    let mut escaped = false;
    line.split(|c: char| {
        quoted ^= c == '"' && !escaped;
        escaped = c == '\\' && !escaped;
        c == ' ' && !quoted
    })
    .filter(|word| !word.is_empty())
    .take_while(|word| !word.starts_with('#'))
    .collect()
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: RngSeed::Fixed(129),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn a_respelled_scenario_is_the_same_and_is_formatted_alike(
        scenario in scenario(),
        choices in prop::collection::vec(0..60_usize, 1..40),
        line_end in prop::sample::select(vec!["\n", "\r\n", "\r"]),
    ) {
        let clean = scenario.to_string();
        let mut typist = Typist::new(&scenario, &choices);
        let typed: String = clean.lines().map(|line| typist.line(line) + line_end).collect();

        prop_assert_eq!(Scenario::parse(&typed), Ok(Scenario::parse(&clean).unwrap()), "{}", typed);
        let formatted = format(&clean).unwrap().replace('\n', line_end);
        prop_assert_eq!(format(&typed), Ok(formatted), "{}", typed);
    }
}

fn parse(text: &str) -> Scenario {
    Scenario::parse(text).unwrap_or_else(|error| panic!("{text}: {error}"))
}

/// Returns the path and contents of every scenario file in the repository.
fn all_scenario_files() -> Vec<(PathBuf, String)> {
    let mut files = Vec::new();
    let mut folders = vec![Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")];
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(folder).expect("the repository is readable") {
            let entry = entry.expect("the repository is readable");
            let name = entry.file_name().to_string_lossy().into_owned();
            // That file is a template, which its tests fill in.
            if name == "hostile.raft" {
                continue;
            }
            if name.starts_with('.') || GENERATED_FOLDERS.contains(&&*name) {
                continue;
            }

            let path = entry.path();
            if entry.file_type().is_ok_and(|kind| kind.is_dir()) {
                folders.push(path);
            } else if path.extension() == Some("raft".as_ref()) {
                let text = fs::read_to_string(&path)
                    .unwrap_or_else(|error| panic!("{}: {error}", path.display()));
                files.push((path, text));
            }
        }
    }
    files
}

#[test]
fn every_file_in_the_repository_means_the_same_when_respelled() {
    let files = all_scenario_files();
    assert!(files.len() > 200, "only {} files", files.len());

    // A constant choice applies one spelling everywhere. The last list mixes them.
    let all_choices: [&[usize]; 7] = [&[0], &[1], &[2], &[3], &[4], &[5], &[1, 0, 5, 2, 4, 4, 3]];
    for (path, text) in files {
        let scenario = parse(&text);
        for choices in all_choices {
            let mut typist = Typist::new(&scenario, choices);
            let typed: String = text.lines().map(|line| typist.line(line) + "\n").collect();
            assert_eq!(parse(&typed), scenario, "{}:\n{typed}", path.display());
        }
    }
}

#[test]
fn a_number_before_a_unit_is_no_server() {
    for (typed, clean) in [
        ("slow 2 20 ms", "slow 2 20ms"),
        ("slow S3 5 MS", "slow 3 5ms"),
        ("slow all 10 ms", "slow all 10ms"),
        ("slow 1 2 3 4 s", "slow 1 2 3 4s"),
        ("slow with 3 1 min", "slow with 3 1min"),
        (
            "stall 3 5 \u{3bc}s points 0 to 9",
            "stall 3 5us points 0 to 9",
        ),
        // A unit is still a valid name.
        ("partition 1 2 ms | 3", "partition 1 2 ms | 3"),
    ] {
        let file = |action| format!("at 0s name 4 as ms\nat 1s {action}\n");
        assert_eq!(parse(&file(typed)), parse(&file(clean)), "{typed}");
        assert_eq!(format(&file(typed)), Ok(file(clean)));
        assert_eq!(parse_action(typed), parse_action(clean));
    }
}

#[test]
fn other_spellings_are_formatted_as_the_standard_ones() {
    for (typed, clean) in [
        (
            "election-timeout 150–300ms",
            "election-timeout 150ms..300ms",
        ),
        ("election-timeout 0.5 - 1 S", "election-timeout 0.5s..1s"),
        ("latency 500 us-2 ms", "latency 500us..2ms"),
        ("latency 5~20 ms", "latency 5ms~20ms"),
        ("disk 500\u{3bc}s", "disk 500us"),
        ("disk 500\u{a0}\u{b5}s", "disk 500\u{b5}s"),
        ("Until 1 Min", "until 1min"),
        ("members S1 s2 3 Learners S4", "members 1 2 3 learners 4"),
        (
            "at 1s crash Leader S3 Keeping ALL",
            "at 1s crash leader 3 keeping all",
        ),
        ("at 1s partition S1 S2|S3", "at 1s partition 1 2 | 3"),
        (
            "link S1<->S2 Capacity OFF Loss 1%",
            "link 1 <-> 2 loss 1% capacity off",
        ),
        ("AT 1 s Write Key=Value To S1", "at 1s write Key=Value to 1"),
        (
            "at 1s Duplicate Request To S2",
            "at 1s duplicate request to 2",
        ),
        (
            "at 1s Hold Append From S1 To S2",
            "at 1s hold append from 1 to 2",
        ),
        (
            "Expect Exactly 2 Elections From 0 s To 1 s",
            "expect exactly 2 elections from 0s to 1s",
        ),
        ("expect Log S1: 1 By 1s", "expect log 1: 1 by 1s"),
        ("expect VIOLATES Any BY 1s", "expect violates any by 1s"),
        ("At 20 s Event 7 Crash S3", "at 20s event 7 crash 3"),
        ("Then At 2 s Event 7 Crash S9", "then at 2s event 7 crash 9"),
        (
            "At 2 s Event 7 Caption “Hi”",
            "at 2s event 7 caption \"Hi\"",
        ),
    ] {
        assert_eq!(parse(typed), parse(clean), "{typed}");
        assert_eq!(format(typed), Ok(format!("{clean}\n")));
    }
}

#[test]
fn keys_values_and_standard_spellings_stay_as_they_are() {
    for line in [
        "at 1s cas x Nothing 2",
        "at 1s cas S3 150 ms",
        "at 1s read Stale",
        "at 1s write S3=150-300MS",
        "at 1s write x=1;",
        "at 1s write x\u{200b}=1",
        "expect Leader=1,000 by 2s",
        "expect Never=1,5s by 2s",
        "goal \"A\" Not=1",
        "expect violates Log-Matching by 1s",
        "at 1.50s crash server 03",
        "disk 500\u{b5}s",
    ] {
        assert_eq!(format(line), Ok(format!("{line}\n")));
    }

    let printed = |text| parse_action(text).unwrap().to_string();
    assert_eq!(printed("cas x Nothing 2"), "cas x Nothing 2");
    assert_eq!(printed("cas x 150 ms"), "cas x 150 ms");
    assert!(
        parse("expect Leader=1,000 by 2s")
            .to_string()
            .contains("Leader=\"1,000\"")
    );
}

#[test]
fn a_defined_name_wins_over_a_server() {
    // The name is used before its definition, and the cluster has no seventh server.
    let text = "servers 3\nat 2s crash s7\nat 2s crash s2\nat 1s name 1 as s7\n";
    let scenario = parse(text);
    assert_eq!(format(text), Ok(text.replace("s2", "2")));
    assert_eq!(
        scenario.parse_action("crash s7").unwrap().to_string(),
        "crash s7"
    );
    assert_eq!(parse_action("crash s7").unwrap().to_string(), "crash 7");

    for line in ["at 1s crash S3", "server s3 campaign off"] {
        let error = Scenario::parse(&format!("{line}\nat 0s name 1 as s3")).unwrap_err();
        assert!(
            error.message().contains("also defines the word as a name"),
            "{error}"
        );
    }
    assert!(Scenario::parse("at 0s name 1 as s3\nat 1s crash 2 s3").is_err());

    // `as` defines nothing where it is a value.
    assert!(
        parse("at 1s cas x as s3\nat 2s crash s3")
            .to_string()
            .ends_with("crash 3\n")
    );
}

/// A saved action may use a name that nothing defines, and then matches no server.
#[test]
fn a_saved_action_keeps_its_names() {
    let line = "at 1s event 7 crash s3\n";
    assert!(parse(line).to_string().ends_with(line));
    let saved = "7 at 1s crash s3";
    assert_eq!(parse_run_action(saved).unwrap().to_string(), saved);
}

#[test]
fn a_comment_ends_at_a_carriage_return() {
    let text = "servers 3 # three\nat 1s crash all\n\nexpect leader at 2s\n";
    for line_end in ["\r", "\r\n"] {
        assert_eq!(parse(&text.replace('\n', line_end)), parse(text));
    }
    assert_eq!(
        parse("servers 3 # three\rat 1s crash all\r\n\nexpect leader at 2s"),
        parse(text)
    );
}

#[test]
fn an_export_changes_the_seed_in_any_spelling() {
    let source = "# seed 1\rSEED 3\rservers 3\r";
    let run = Run::new(parse(source).into(), 9);
    assert_eq!(
        as_scenario(source, &run),
        source.replace("SEED 3", "SEED 9")
    );
}

#[test]
fn an_error_names_the_cause() {
    let comma = "a comma in a number is ambiguous, so write 1.5 or 1500";
    let unit = "the number needs a unit: us, ms, s or min";
    let list = "separate the items with spaces, not commas";
    for (text, cause) in [
        ("until 1,5s", comma),
        ("until 1,5 s", comma),
        ("latency 1,5-3ms", comma),
        ("loss 0,5%", comma),
        ("option batch 1,000", comma),
        ("when commit 1,000 heal", comma),
        ("until 10", unit),
        ("at 1 crash 1", unit),
        ("election-timeout 150 - 300", unit),
        ("heartbeat 50 millis", unit),
        ("loss 5", "the number needs % directly after it"),
        ("at 3s partition 1,2 | 3,4,5", list),
        ("at 3s crash S1, S2", list),
        ("at 3s crash 1 2,3", list),
        ("members 1, 2, 3", list),
        ("log 1: 1,1,2", list),
        ("show logs, terms", list),
        ("servers 3;", "remove the semicolon"),
        ("until 3 s;", "remove the semicolon"),
        (
            "at 4s heal\u{200b}",
            "remove the invisible character U+200B",
        ),
        ("ser\u{ad}vers 3", "remove the invisible character U+00AD"),
        ("until 3 s\u{2060}", "remove the invisible character U+2060"),
        (
            "seed 1\n\u{feff}servers 3",
            "remove the invisible character U+FEFF",
        ),
        (
            "title \u{200e}\"A\"",
            "remove the invisible character U+200E",
        ),
        ("```raft\nservers 3\n```", "which is a Markdown code fence"),
        ("servers 3\n~~~", "which is a Markdown code fence"),
    ] {
        let message = Scenario::parse(text).expect_err(text).message();
        assert!(message.ends_with(cause), "{text}: {message}");
    }
}

#[test]
fn an_error_names_no_cause_that_does_not_apply() {
    let emoji = "server 1 label \"👩\u{200d}💻 in Frankfurt am Main\"";
    for text in [
        "until 5000 s",
        "until 0.5 us",
        "latency 300 - 150 ms",
        "latency 1 000 ms",
        "loss 200%",
        "expect 1,000 by 2s",
        "at 1s write x=a b,c",
        emoji,
    ] {
        let error = Scenario::parse(text).expect_err(text);
        assert_eq!(error.mistake(), None, "{text}");
    }
}

#[test]
fn a_typo_in_capitals_gets_a_suggestion() {
    for (text, keyword) in [("option PreVote on", "pre-vote"), ("at 1s KILL 2", "crash")] {
        let error = Scenario::parse(text).unwrap_err();
        assert_eq!(error.suggestion.as_deref(), Some(keyword));
    }
}

#[test]
fn only_an_unquoted_semicolon_at_the_end_is_a_warning() {
    let text = "at 1s write x=1;\rat 1s write x=\"1;\" # y=2;\rat 1s write x=a;b\rAt 1 s Read x;";
    let found: Vec<_> = warnings(text)
        .into_iter()
        .map(|warning| (warning.line, warning.column, warning.found))
        .collect();
    assert_eq!(found, [(1, 15, "1;".to_owned()), (4, 13, "x;".to_owned())]);
}
