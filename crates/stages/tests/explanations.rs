//! Checks that explanations are true, and that they point at the bug.

mod claims;

use std::sync::{LazyLock, OnceLock};

use claims::{false_claims, pattern};
use raftworks_check::{Property, ViolationDetail};
use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Index, ServerId};
use raftworks_stages::api::{CallError, Crash};
use raftworks_stages::check::{Failure, Note, Problem, Unmet};
use raftworks_stages::explain::{
    Explanation, MAX_VISIBLE_STEPS, Notice, PassSummary, SourceLanguage, Span, Step, Text,
    call_panel, event_caption, progress_text, trial_title,
};
use raftworks_stages::javascript::LoadError;
use raftworks_stages::trial::Origin;
use raftworks_stages::{Progress, Replay, Report, Stage};

use crate::common::{SEED_COUNT, failure, test, trials};
use crate::variants::{bugs, named, slips};

/// A file and its failure.
struct Case {
    name: String,
    source: String,
    replay: Replay,
}

/// A file that is tested on first use, so that a test pays only for the cases that it needs.
struct LazyCase {
    name: String,
    stage: Stage,
    source: String,
    case: OnceLock<Option<Case>>,
}

/// Bugs in `ticks.js`, which has no election timer. Each has a name, a stage and an edit.
const TICK_BUGS: [(&str, Stage, &str, &str); 3] = [
    (
        "fixed-ticks",
        Stage::Election,
        " + Math.floor(Math.random() * ELECTION_TICKS)",
        "",
    ),
    ("ticks-not-counted", Stage::Election, "elapsed += 1;", ""),
    (
        "heartbeat-keeps-ticks",
        Stage::Heartbeats,
        "m.term);\n  elapsed = 0;",
        "m.term);",
    ),
];

/// All starting files, bugs and slips. Other tests require that bugs are caught.
static CASES: LazyLock<Vec<LazyCase>> = LazyLock::new(|| {
    let starts = Stage::ALL.map(|stage| {
        LazyCase::new(
            &format!("{stage}-start"),
            stage,
            stage.starting_file().to_owned(),
        )
    });
    let variants = bugs()
        .into_iter()
        .chain(slips())
        .map(|variant| LazyCase::new(variant.name, variant.stage, variant.source));
    let ticks = TICK_BUGS.map(|(name, stage, old, new)| {
        LazyCase::new(name, stage, named("ticks").source.replace(old, new))
    });
    starts.into_iter().chain(variants).chain(ticks).collect()
});

impl LazyCase {
    fn new(name: &str, stage: Stage, source: String) -> LazyCase {
        LazyCase {
            name: name.to_owned(),
            stage,
            source,
            case: OnceLock::new(),
        }
    }

    /// Returns `None` if the file does not fail.
    fn get(&self) -> Option<&Case> {
        self.case.get_or_init(|| self.run()).as_ref()
    }

    fn run(&self) -> Option<Case> {
        let Report::Failed(failure) = test(self.stage, SEED_COUNT / 5, &self.source) else {
            return None;
        };
        Some(Case {
            name: self.name.clone(),
            source: self.source.clone(),
            replay: Replay::new(failure.trial, failure.transcript, "raft.js").unwrap(),
        })
    }
}

impl Case {
    fn all() -> impl Iterator<Item = &'static Case> {
        CASES.iter().filter_map(LazyCase::get)
    }

    fn named(name: &str) -> &'static Case {
        CASES
            .iter()
            .find(|case| case.name == name)
            .and_then(LazyCase::get)
            .expect(name)
    }

    fn explain(&self) -> Explanation {
        Explanation::new(&self.replay, Some(&self.source), SourceLanguage::JavaScript).unwrap()
    }
}

/// Returns `text` with its code in backticks.
fn marked(text: &Text) -> String {
    text.spans()
        .iter()
        .map(|span| match span {
            Span::Code(code) => format!("`{code}`"),
            other => other.as_str().to_owned(),
        })
        .collect()
}

fn texts(explanation: &Explanation) -> Vec<&Text> {
    let fixed = [
        &explanation.headline,
        &explanation.details,
        &explanation.hint.question,
        &explanation.hint.rule,
    ];
    fixed
        .into_iter()
        .chain(explanation.steps.iter().map(|step| &step.text))
        .collect()
}

/// Collects the problems of all cases, so that one run of the test reports them all.
fn check_all(check: impl Fn(&Case) -> Vec<String>) {
    let mut problems = Vec::new();
    for case in Case::all() {
        for problem in check(case) {
            problems.push(format!("{}: {problem}", case.name));
        }
    }
    assert!(problems.is_empty(), "\n{}", problems.join("\n"));

    let count = Case::all().count();
    assert!(count > 150, "{count}");
}

#[test]
fn steps_moved_to_another_call_are_found_to_be_false() {
    let case = Case::named("vote-forgotten");
    let mut explanation = case.explain();
    let count = explanation.steps.len();
    for step in &mut explanation.steps {
        step.call = Some(0);
        step.moment = 1;
    }
    assert!(false_claims(&case.replay, &explanation).len() >= count);
}

/// Returns the parts of a message's value and details that are outside all placeables.
fn literal_parts(message: &str) -> Vec<String> {
    let (_, text) = message.split_once(" =").unwrap();
    let texts = text
        .split("\n    .")
        .enumerate()
        .filter_map(|(index, attribute)| match index {
            0 => Some(attribute),
            _ => attribute.strip_prefix("details ="),
        });

    let mut parts = Vec::new();
    for text in texts {
        let mut depth = 0;
        for part in text.split_inclusive(['{', '}']) {
            if depth == 0 {
                parts.push(part.trim_end_matches('{').trim().to_owned());
            }
            depth += i32::from(part.ends_with('{')) - i32::from(part.ends_with('}'));
        }
    }
    parts
}

/// Explains a run as if it had failed in ways that no JavaScript file causes: with a violation and
/// a missed goal that fit no diagnosis, and with a program that stops working.
fn simulated() -> [Explanation; 3] {
    let failure = |name| Case::named(name).replay.failure.clone().unwrap();
    let Problem::Violation(mut violation) = failure("votes-twice").problem else {
        panic!("a second vote is a violation");
    };
    let server = ServerId(1);
    let index = Index(1);
    violation.property = Property::StateMachineSafety;
    violation.detail = ViolationDetail::StatesDiffer { server, index };

    let servers = vec![server];
    let unmet = Unmet::Append { leader: server };
    let problems = [
        (Problem::Violation(violation), None),
        (Problem::Stuck { servers, unmet }, None),
        (Problem::Error(CallError::Crash(Crash::Aborted)), Some(0)),
    ];

    let name = "follower-does-not-apply";
    problems.map(|(problem, call)| {
        let mut replay = Case::named(name).replay.clone();
        replay.failure = Some(Failure {
            call,
            problem,
            ..failure(name)
        });
        Explanation::new(&replay, None, SourceLanguage::JavaScript).unwrap()
    })
}

#[test]
fn a_failure_without_a_diagnosis_reports_what_was_observed() {
    let [violation, stuck, _] = simulated();
    assert_eq!(
        violation.headline.to_string(),
        "The cluster violated a safety property."
    );
    assert!(
        violation
            .details
            .to_string()
            .ends_with("This violates State Machine Safety.")
    );
    assert_eq!(
        violation.steps.last().unwrap().text.to_string(),
        "The check fails."
    );
    assert_eq!(violation.mark, None);

    assert_eq!(
        stuck.headline.to_string(),
        "The cluster did not recover within 6 seconds."
    );
    assert!(
        stuck
            .details
            .to_string()
            .ends_with("S1 was a leader in term 1.")
    );
}

#[test]
fn the_marked_line_has_the_wrong_value() {
    for (name, expected) in [
        ("last-index-off-by-one", Some("lastLogIndex:")),
        ("entries-off-by-one", Some("entries:")),
        ("peers-by-key", Some("send(peer,")),
        ("applies-the-entry", Some("apply(")),
        ("applies-again", Some("apply(")),
        ("prev-beyond-the-end", Some("if (log[prevLogIndex].term")),
        // Here `send` only shows the symptom.
        ("no-vote-for-self", None),
        ("candidacy-not-saved", None),
        ("next-index-stays", None),
    ] {
        let case = Case::named(name);
        let line = case.explain().mark.unwrap().line;
        let text = line.map(|line| case.source.lines().nth(line as usize - 1).unwrap().trim());
        let is_expected = text
            .zip(expected)
            .map_or(text == expected, |(text, start)| text.starts_with(start));
        assert!(is_expected, "{name}: {text:?}");
    }
}

#[test]
fn a_violation_names_its_property_only_if_the_paper_does() {
    let ours = Case::named("votes-twice").explain();
    assert_eq!(ours.property, Some(Property::OneVotePerTerm));
    assert!(!ours.details.to_string().contains("violates"));

    let [theorem, ..] = simulated();
    let link = Span::Property(Property::StateMachineSafety);
    assert!(theorem.details.spans().contains(&link));
}

#[test]
fn the_state_table_shows_the_votes_of_a_candidate() {
    let source = Stage::Election
        .solution()
        .replace("votes.size", "votes.length");
    let Report::Failed(failure) = test(Stage::Election, 0, &source) else {
        panic!("no server can win");
    };
    let replay = Replay::new(failure.trial, failure.transcript, "raft.js").unwrap();
    let explanation = Explanation::new(&replay, None, SourceLanguage::JavaScript).unwrap();

    let panel = explanation
        .call_panel(&replay, explanation.moment())
        .unwrap();
    let row = panel.state.iter().find(|row| row.name == "votes").unwrap();
    let votes = row.after.as_ref().unwrap().to_string();
    assert!(
        votes.starts_with(&format!("Set {{{}, ", panel.server)),
        "{votes}"
    );
}

#[test]
fn other_languages_get_their_own_names() {
    let replay = &Case::named("vote-forgotten").replay;
    for (language, cause, handler) in [
        (
            SourceLanguage::Python,
            "on_append_entries set voted_for to None.",
            "on_append_entries",
        ),
        (
            SourceLanguage::Go,
            "OnAppendEntries set VotedFor to 0.",
            "OnAppendEntries",
        ),
    ] {
        let explanation = Explanation::new(replay, None, language).unwrap();
        assert!(explanation.details.to_string().contains(cause));
        assert_eq!(explanation.mark.unwrap().handler, handler);
    }
}

#[test]
fn the_panel_shows_the_request_the_state_and_the_console() {
    let truncate = "log.length = prevLogIndex + 1;";
    let source = named("always-truncate").source.replace(
        truncate,
        &format!("console.log('keep', prevLogIndex); {truncate}"),
    );
    let replay = failure(Stage::Replication, &source);
    let explanation = Explanation::new(&replay, Some(&source), SourceLanguage::JavaScript).unwrap();

    let panel = explanation
        .call_panel(&replay, explanation.moment())
        .unwrap();
    assert_eq!(
        pattern(&panel.title.to_string()).0,
        "S# ran onAppendEntries at # ms"
    );

    let rows: Vec<_> = panel
        .rows
        .iter()
        .map(|row| pattern(&format!("{} {row}", row.label)).0)
        .collect();
    assert!(
        rows[0].starts_with(
            "Request term: #, leaderId: #, prevLogIndex: #, prevLogTerm: #, entries: ["
        )
    );
    assert_eq!(
        rows[1..],
        [
            "Reply term: #, success: true",
            "Effects election timer # ms"
        ]
    );

    let changed: Vec<_> = panel
        .state
        .iter()
        .filter(|row| row.has_changed())
        .map(|row| (row.name.as_str(), row.is_wrong))
        .collect();
    assert_eq!(changed, [("log", true)]);

    let [.., earlier, last] = &panel.console[..] else {
        panic!("{:?}", panel.console);
    };
    assert!(last.text.starts_with("keep ") && last.is_current && !earlier.is_current);

    let sought = call_panel(&replay, earlier.moment, SourceLanguage::JavaScript).unwrap();
    assert_eq!(sought.console.last().unwrap().text, earlier.text);
}

#[test]
fn a_call_that_does_not_return_has_no_state_after_it() {
    let case = Case::named("waits-for-votes");
    let explanation = case.explain();
    let panel = explanation.call_panel(&case.replay, explanation.moment());
    let state = panel.unwrap().state;
    assert!(
        !state.is_empty()
            && state
                .iter()
                .all(|row| row.before.is_some() && row.after.is_none())
    );
}

#[test]
fn an_event_has_either_a_call_or_a_caption() {
    let replay = &Case::named("heartbeats-always-empty").replay;
    let mut world = ScenarioWorld::new(replay.recording.scenario(), replay.recording.seed());
    let mut captions = Vec::new();

    while let Some(event) = world.step() {
        let moment = event.number + 1;
        let panel = call_panel(replay, moment, SourceLanguage::JavaScript);
        assert_eq!(
            panel.is_some(),
            replay.calls.iter().any(|call| call.moment == moment)
        );
        captions.extend(panel.is_none().then(|| event_caption(event)));
    }

    assert!(
        captions
            .iter()
            .all(|caption| caption.ends_with('.') && !caption.starts_with("You")),
        "{captions:?}"
    );
    assert!(
        captions
            .iter()
            .any(|caption| caption.contains("holds back the election timer")),
        "{captions:?}"
    );
}

#[test]
fn a_thrown_value_stays_out_of_the_sentences() {
    let source = "function onStart() { throw Object.assign(Error('`a` <b>'), { name: '`c`' }); }";
    let replay = failure(Stage::Election, source);
    let explanation = Explanation::new(&replay, Some(source), SourceLanguage::JavaScript).unwrap();
    assert_eq!(
        explanation.headline.to_string(),
        "S1 threw an exception on line 1."
    );
    assert_eq!(explanation.quote.as_deref(), Some("`a` <b>"));
}

#[test]
fn a_pass_has_counts_and_explains_a_risky_design() {
    let summary = |source: &str| {
        let Report::Passed(pass) = test(Stage::Restriction, 0, source) else {
            panic!("the stage is not passed");
        };
        (PassSummary::new(&pass, SourceLanguage::JavaScript), pass)
    };

    let (plain, pass) = summary(Stage::Restriction.solution());
    assert_eq!(plain.headline, "Stage 6 passed.");
    assert_eq!(
        plain.counts[0],
        (pass.scenarios.to_string(), "scenarios".to_owned())
    );
    assert_eq!(
        plain.counts[2].0,
        format!("{},{:03}", pass.calls / 1_000, pass.calls % 1_000)
    );
    assert_eq!(plain.notes, []);

    let reset = "observeTerm(request.term);";
    let solution = Stage::Restriction.solution();
    let (risky, pass) =
        summary(&solution.replacen(reset, &format!("{reset} resetElectionTimer();"), 1));
    assert_eq!(pass.example.0, pass.notes[&Note::ElectionBlocked]);
    assert!(
        risky.notes[0]
            .to_string()
            .contains("restarts the election timer")
    );
}

#[test]
fn every_scenario_has_a_title() {
    for trial in trials(Stage::Reads, 0) {
        let title = trial_title(&trial);
        assert!(title.starts_with(char::is_uppercase), "{title}");
    }
}

#[test]
fn progress_counts_only_the_seeds() {
    let testing = |seed, done, total| {
        let origin = Origin::Seed(seed);
        progress_text(&Progress::Testing {
            origin,
            done,
            total,
        })
    };
    assert_eq!(testing(87, 94, 208), "Testing seed 87 of 200");
    assert_eq!(testing(87, 95, 209), "Testing seed 87 of 200");
    assert_eq!(
        testing(87, 0, 209),
        "Testing the last failure, from seed 87"
    );
}

#[test]
fn a_syntax_error_quotes_the_parser() {
    let notice = Notice::load_error(&LoadError::Syntax {
        line: 42,
        column: 1,
        message: "unexpected `}`".to_owned(),
    });
    assert_eq!(notice.headline.to_string(), "Line 42 has a syntax error.");
    assert_eq!(notice.quote.as_deref(), Some("unexpected `}`"));
}

mod slow {
    use super::*;

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn explanations_point_at_the_bug() {
        let mut wrong = Vec::new();
        for paragraph in include_str!("explanations/expected.txt")
            .split("\n\n")
            .skip(1)
        {
            let [title, headline, step, evidence] = paragraph.lines().collect::<Vec<_>>()[..]
            else {
                panic!("{paragraph}");
            };
            let (name, handler) = title.split_once(' ').unwrap();

            let explanation = Case::named(name).explain();
            let shown = |text: &Text| pattern(&marked(text)).0;
            let visible = &explanation.steps[explanation.folded_steps()..];
            let reasons = [&explanation.details, &explanation.hint.question];
            let is_expected = explanation.mark.as_ref().unwrap().handler == handler
                && shown(&explanation.headline) == headline
                && visible
                    .iter()
                    .any(|shown_step| shown(&shown_step.text).contains(step))
                && reasons
                    .iter()
                    .any(|reason| shown(reason).contains(evidence));

            if !is_expected {
                let found: Vec<_> = texts(&explanation).into_iter().map(marked).collect();
                wrong.push(format!("{name}: {found:#?}"));
            }
        }
        assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn every_slip_is_caught() {
        for slip in slips() {
            Case::named(slip.name);
        }
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn every_step_is_true() {
        check_all(|case| false_claims(&case.replay, &case.explain()));
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn every_known_bug_has_a_specific_diagnosis() {
        check_all(|case| {
            let explanation = case.explain();
            let text = format!("{} {}", explanation.headline, explanation.details);
            let fallbacks = ["no single cause", "a safety property"];
            if fallbacks.iter().any(|fallback| text.contains(fallback)) {
                vec![text]
            } else {
                Vec::new()
            }
        });
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn every_diagnosis_and_cause_has_an_example() {
        let examples: Vec<_> = Case::all()
            .map(Case::explain)
            .chain(simulated())
            .map(|example| format!("{} {}", marked(&example.headline), marked(&example.details)))
            .collect();
        let has_example = |message: &str| {
            let parts = literal_parts(message);
            examples
                .iter()
                .any(|example| parts.iter().all(|part| example.contains(part)))
        };

        let missing: Vec<_> = include_str!("../locales/en/explain.ftl")
            .split("\n\n")
            .filter(|message| message.contains(".question =") && !has_example(message))
            .collect();
        assert_eq!(missing, [""; 0]);
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn steps_are_in_order_and_end_at_the_marked_handler() {
        check_all(|case| {
            let explanation = case.explain();
            let replay = &case.replay;
            let steps = &explanation.steps;
            let failure = replay.failure.as_ref().unwrap();
            let mark = explanation.mark.as_ref().unwrap();
            let panel = explanation
                .call_panel(replay, explanation.moment())
                .unwrap();

            let first_line = mark
                .handler_lines
                .as_ref()
                .map(|lines| *lines.start() as usize - 1);
            let declaration = format!("function {}(", mark.handler);
            let is_at_call = |step: &Step| {
                step.call.is_none_or(|position| {
                    (replay.calls[position].moment, replay.calls[position].time)
                        == (step.moment, step.time)
                })
            };

            let checks = [
                ("order", steps.is_sorted_by(|a, b| a.moment < b.moment)),
                ("moments", steps.iter().all(is_at_call)),
                ("end", explanation.moment() <= failure.moment),
                (
                    "visible",
                    steps.len() - explanation.folded_steps() <= MAX_VISIBLE_STEPS,
                ),
                ("panel", panel.handler == mark.handler),
                (
                    "highlight",
                    steps.last().unwrap().highlights.servers[0].0 == panel.server,
                ),
                (
                    "line",
                    mark.line.is_none_or(|line| Some(line) <= failure.line),
                ),
                (
                    "handler",
                    first_line
                        == case
                            .source
                            .lines()
                            .position(|line| line.starts_with(&declaration)),
                ),
                (
                    "question",
                    explanation.hint.question.to_string().contains('?'),
                ),
            ];
            checks
                .into_iter()
                .filter(|(_, is_ok)| !is_ok)
                .map(|(name, _)| name.to_owned())
                .collect()
        });
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn every_text_is_a_whole_sentence() {
        let is_whole = |text: &str| {
            text.ends_with(['.', '?']) && !text.contains(['$', '\n']) && !text.contains("  ")
        };
        check_all(|case| {
            let explanation = case.explain();
            texts(&explanation)
                .into_iter()
                .map(ToString::to_string)
                .filter(|text| !is_whole(text))
                .collect()
        });
    }
}
