//! Tests recordings from the file to the view models: playback, verdicts, sentences and bad input.

use std::path::Path;
use std::sync::Arc;

use proptest::prelude::*;
use raftworks_check::{PROPERTIES, Property, Requirement};
use raftworks_fuzz::external;
use raftworks_fuzz::external::Filter;
use raftworks_scenario::recording::{Recording, RecordingError, ReportedFailure};
use raftworks_scenario::{Run, Scenario, ScenarioWorld};
use raftworks_sim::external::{
    Capabilities, External, Implementation, Input, Node, NodeError, NodeErrorKind, Opaque, Output,
    Setup, StepResult,
};
use raftworks_sim::{Action, Host, Role, Time};
use raftworks_view::app::commands::{UiCommand, all_commands, context_commands};
use raftworks_view::cluster::animated_svg::{ImageSubject, RecordOptions};
use raftworks_view::cluster::{DisplayOptions, Painter, Viewport};
use raftworks_view::describe::last_event_text;
use raftworks_view::explain::selection::selection_caption;
use raftworks_view::explain::status::observed_status;
use raftworks_view::panels::events::{CaptionCache, ListWindow, events};
use raftworks_view::panels::inspector::fields;
use raftworks_view::recording::examples::EXAMPLES;
use raftworks_view::recording::properties::{Check, Reason, Verdict};
use raftworks_view::recording::{RecordedRun, RecordingCaption, Review, error_text};
use raftworks_view::selection::Selection;
use raftworks_view::timeline::Pacer;
use raftworks_view::timeline::{Playhead, Position, TimelineBuilder, track_svg};

fn example_texts() -> Vec<String> {
    let book = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs");
    let texts = EXAMPLES.map(|example| std::fs::read_to_string(book.join(example.path())).unwrap());
    texts.to_vec()
}

fn play(text: &str) -> Result<RecordedRun, RecordingError> {
    RecordedRun::play(&Recording::parse(text)?)
}

/// Plays a recording as far as it goes, without comparing its digest.
fn play_unverified(text: &str) -> Result<RecordedRun, RecordingError> {
    let mut review = Review::new(Recording::parse(text)?.scenario());
    review.advance(u64::MAX);
    Ok(review.finish())
}

fn paused(world: &ScenarioWorld) -> Playhead {
    Playhead {
        time_us: world.now().0,
        playing: false,
    }
}

fn opening_caption(recorded: &RecordedRun) -> RecordingCaption {
    let world = recorded.run.world_at(recorded.opening_moment());
    recorded.caption(&world, paused(&world))
}

fn verdict(recorded: &RecordedRun, check: Check) -> &Verdict {
    let (_, verdict) = recorded
        .checks
        .iter()
        .find(|(other, _)| *other == check)
        .unwrap();
    verdict
}

fn svg(recorded: &RecordedRun, subject: ImageSubject) -> String {
    let options = RecordOptions {
        subject,
        viewport: Viewport::default(),
        from: Position::default(),
        until: Position::at(recorded.opening_time()),
        has_captions: true,
        css_prefix: "f",
    };
    recorded.animation(&options).to_svg(None)
}

fn drawing(run: &Run) -> String {
    let viewport = Viewport {
        width: 876.0,
        height: 590.0,
        ..Viewport::default()
    };
    let pacer = Pacer::at(run, run.world().now());
    let mut painter = Painter::default();
    let parts = painter.paint(run.world(), &pacer, viewport, &DisplayOptions::default());
    assert_eq!(painter.poses(run.world(), &pacer).len(), parts.len());

    parts
        .iter()
        .flat_map(|part| [&*part.markup, &*part.accessible_name])
        .collect()
}

/// Servers that only keep a timer running. If there is an error, server 2 fails with it after 100 ms.
#[derive(Clone)]
struct Idle {
    name: &'static str,
    capabilities: Capabilities,
    error: Option<NodeError>,
}

const IDLE: Idle = Idle {
    name: "idle",
    capabilities: STATUS,
    error: None,
};

impl Implementation for Idle {
    fn name(&self) -> &str {
        self.name
    }

    fn capabilities(&self) -> Capabilities {
        self.capabilities
    }

    fn start(&self, setup: &Setup, _: &[Opaque]) -> Result<(Box<dyn Node>, StepResult), NodeError> {
        let mut node = Idle {
            error: self.error.clone().filter(|_| setup.id == 2),
            ..*self
        };
        let result = node.step(0, &Input::Timer)?;
        Ok((Box::new(node), result))
    }
}

impl Node for Idle {
    fn step(&mut self, now_us: u64, _: &Input<Opaque>) -> Result<StepResult, NodeError> {
        match &self.error {
            Some(error) if now_us >= 100_000 => Err(error.clone()),
            _ => Ok(StepResult {
                outputs: vec![Output::WakeAt(now_us + 100_000)],
                ..StepResult::default()
            }),
        }
    }
}

const STATUS: Capabilities = Capabilities {
    reports_status: true,
    ..Capabilities::NONE
};

/// Runs a scenario up to its first failure, and returns the text of its recording.
fn record(text: &str, implementation: Idle) -> String {
    let scenario = Scenario {
        implementation: Some(External::new(implementation)),
        ..Scenario::parse(text).unwrap()
    };
    let outcome = external::run(&Arc::new(scenario), &Filter::default());
    Recording::from_world(&outcome.world).unwrap().to_json()
}

#[test]
fn the_examples_replay_and_show_their_bugs() {
    let violated = [Property::LeaderCompleteness, Property::SnapshotConsistency];
    for ((example, text), property) in EXAMPLES.iter().zip(example_texts()).zip(violated) {
        let recorded = play(&text).unwrap_or_else(|error| {
            panic!("{error}; adapters/README.md shows how to record the examples again")
        });

        assert_eq!(recorded.name, example.name);
        assert_eq!(
            recorded.failure.as_ref().unwrap().property(),
            property.name()
        );
        assert!(opening_caption(&recorded).is_failure);
        let steps = &recorded.counterexample().unwrap().steps;
        assert!(steps.len() >= 3 && steps.last().unwrap().objection.is_some());

        let again = Recording::from_world(recorded.run.world())
            .unwrap()
            .to_json();
        assert!(again == text, "recording the playback gives the same file");
    }
}

#[test]
fn seeking_in_a_recording_reaches_the_same_states() {
    for text in example_texts() {
        let mut run = play(&text).unwrap().run;
        let end = run.moment();
        let digest = run.world().digest();

        for moment in [0, end / 2, end / 3, end + 10] {
            run.seek(moment);
        }
        assert_eq!((run.moment(), run.world().digest()), (end, digest));
        assert!(run.world().node_error().is_none());
    }
}

#[test]
fn an_input_that_was_not_recorded_is_detected() {
    let recording = Recording::parse(&record("servers 3\nuntil 1s", IDLE));
    let mut run = Run::new(recording.unwrap().scenario(), 1);
    let write = Action::Write {
        key: "x".to_owned(),
        value: "1".to_owned(),
        to: None,
    };
    run.act(Time(0), write);

    run.seek(u64::MAX);
    let error = run.world().node_error().unwrap();
    assert_eq!(error.kind, NodeErrorKind::NotRecorded);
    assert!(run.world().violations().is_empty());
}

#[test]
fn a_panic_is_reproduced_with_its_message() {
    let error = NodeError::new(NodeErrorKind::Panic, "index out of bounds");
    let idle = Idle {
        error: Some(error),
        ..IDLE
    };
    let recorded = play(&record("servers 3", idle)).unwrap();

    let caption = opening_caption(&recorded);
    assert_eq!(caption.headline, "S2 panicked.");
    assert_eq!(caption.details, "index out of bounds");
    assert_eq!(
        recorded.properties().violated[0].name,
        Property::RunsOn.name()
    );
}

#[test]
fn a_liveness_failure_is_reproduced() {
    let text = record("servers 3\nat 1ms settle all", IDLE);
    let recorded = play(&text).unwrap();

    assert!(matches!(
        verdict(&recorded, Check::Liveness),
        Verdict::Violated(_)
    ));
    assert_eq!(recorded.opening_moment(), recorded.run.frontier());

    let caption = opening_caption(&recorded);
    assert_eq!(caption.headline, "The cluster did not recover in time.");
    assert!(
        caption.details.starts_with("No leader within"),
        "{caption:?}"
    );
}

#[test]
fn adapter_errors_and_unmet_expectations_are_not_violations() {
    let error = NodeError::new(NodeErrorKind::Adapter, "sent a message to itself");
    for (scenario, error, headline) in [
        (
            "servers 3",
            Some(error),
            "The run ended with an adapter error.",
        ),
        (
            "until 1s\nexpect leader by 500ms",
            None,
            "An expectation of the scenario was not met.",
        ),
        ("until 1s", None, "No violation was found."),
    ] {
        let recorded = play(&record(scenario, Idle { error, ..IDLE })).unwrap();

        let caption = opening_caption(&recorded);
        assert_eq!(
            (caption.headline.as_str(), caption.is_failure),
            (headline, false)
        );
        assert_eq!(recorded.properties().violated, []);
    }
}

/// Plays the recording in `text` with a failure that is reported after `events` events.
fn play_reported(text: &str, events: u64, headline: &str) -> RecordedRun {
    let failure = ReportedFailure::new(events, headline, "It never asked for votes.");
    let recording = Recording::parse(text).unwrap();
    play(&recording.with_reported_failure(failure).to_json()).unwrap()
}

#[test]
fn a_reported_failure_is_shown_as_the_claim_of_a_test() {
    let text = record("servers 3\nuntil 1s", IDLE);
    let end = play(&text).unwrap().run.frontier();
    for (events, moment) in [(0, 0), (5, 5), (u64::MAX, end)] {
        let recorded = play_reported(&text, events, "S2 slept.");
        assert_eq!(recorded.opening_moment(), moment);
        let expected = RecordingCaption {
            headline: "The test reported: S2 slept.".to_owned(),
            details: "It never asked for votes.".to_owned(),
            is_failure: true,
        };
        assert_eq!(opening_caption(&recorded), expected);

        let last_step = recorded.counterexample().unwrap().steps.last();
        assert_eq!(last_step.map_or(0, |step| step.event + 1), moment);
        let view = recorded.properties();
        assert_eq!(view.violated, []);
        assert_eq!(view.reported.unwrap().moment, moment);

        assert!(svg(&recorded, ImageSubject::Cluster).contains("The test reported"));
        show(&recorded);
    }
}

#[test]
fn a_reported_failure_hides_no_violation() {
    let text = &example_texts()[0];
    let original = play(text).unwrap();
    for events in [3, original.opening_moment()] {
        let recorded = play_reported(text, events, "All is well.");
        assert_eq!(recorded.opening_moment(), events);
        assert_eq!(
            recorded.properties().violated,
            original.properties().violated
        );
        assert_eq!(recorded.failure.is_some(), events != 3);
    }
}

#[test]
fn a_reported_failure_is_bounded_and_escaped() {
    let hostile = "<script>\\u001b[2J</script>".repeat(1_000);
    let field = format!(
        r#""reported_failure":{{"events":1,"headline":"{hostile}","details":"{hostile}"}},"seed":"#
    );
    let text = record("servers 3\nuntil 1s", IDLE);
    let recorded = play(&text.replacen("\"seed\":", &field, 1)).unwrap();

    let caption = opening_caption(&recorded);
    for text in [caption.headline, caption.details] {
        assert!(text.chars().count() <= 600 && text.ends_with('…') && !text.contains('\u{1b}'));
    }

    let svg = svg(&recorded, ImageSubject::Cluster);
    assert!(svg.contains("&lt;script") && !svg.contains("<script"));
}

#[test]
fn a_property_that_was_not_evaluated_never_counts_as_checked() {
    let idle = play(&record("until 1s", IDLE)).unwrap();
    for (check, reason) in [
        (
            Check::Safety(Property::ElectionSafety),
            Reason::NeverEvaluated,
        ),
        (Check::Liveness, Reason::NoRecovery),
    ] {
        assert_eq!(*verdict(&idle, check), Verdict::NotChecked(reason));
    }

    let examples = example_texts().into_iter().map(|text| play(&text).unwrap());
    for recorded in examples.chain([idle]) {
        let view = recorded.properties();
        let world = recorded.run.world();
        let unchecked: usize = view.unchecked.iter().map(|group| group.names.len()).sum();
        assert_eq!(
            view.violated.len() + view.checked.len() + unchecked,
            PROPERTIES.len() + 1
        );

        for property in PROPERTIES
            .into_iter()
            .filter(|property| view.checked.contains(&property.name()))
        {
            assert!(world.evaluations(property) > 0, "{property:?}");
            assert_eq!(
                Requirement::missing_for(property, &world.capabilities().unwrap()),
                None
            );
            assert!(
                world
                    .violations()
                    .iter()
                    .all(|violation| violation.property != property)
            );
        }
    }
}

#[test]
fn state_that_is_not_reported_is_not_shown() {
    let field_names = |world: &ScenarioWorld| {
        let server = Selection::Server(world.hosts()[0].id());
        fields(world, server)
            .into_iter()
            .map(|field| field.name.into_owned())
            .collect::<Vec<_>>()
    };
    let run_with = |capabilities| {
        let idle = Idle {
            capabilities,
            ..IDLE
        };
        let text = record("until 1s", idle);
        play(&text).unwrap().run
    };

    let silent = run_with(Capabilities::NONE);
    let with_status = run_with(STATUS);

    for part in ["term", "follower", "election-timer", "cell", "last index"] {
        assert!(!drawing(&silent).contains(part), "{part}");
        let is_status = matches!(part, "term" | "follower");
        assert_eq!(drawing(&with_status).contains(part), is_status, "{part}");
    }

    let (silent, with_status) = (silent.world(), with_status.world());
    assert!(!field_names(silent).contains(&"Term".to_owned()));
    let first = Selection::Server(silent.hosts()[0].id());
    let (headline, _) = selection_caption(silent, silent.now(), first);
    assert_eq!(headline, "S1 does not report its role.");

    let names = field_names(with_status);
    assert!(names.contains(&"Term".to_owned()) && !names.contains(&"Voted for".to_owned()));
    assert_eq!(
        observed_status(silent).0,
        "The servers do not report their roles."
    );
}

/// Returns each sentence about a change of state that is true of a server, given its states before
/// and after an event.
fn true_sentences(before: &Host, after: &Host) -> Vec<String> {
    let id = after.id();
    let (old, new) = (before.node(), after.node());
    let term = new.term();
    let commit = new.commit_index();
    let snapshot = new.log().base().index;

    let claims = [
        (
            new.is_leader() && !old.is_leader(),
            format!("becomes leader of term {term}"),
        ),
        (
            new.role() != Role::Follower && term > old.term(),
            format!("starts an election for term {term}"),
        ),
        (
            commit > old.commit_index(),
            format!("advances its commit index to {commit}"),
        ),
        (
            snapshot != old.log().base().index,
            format!("installs the snapshot up to index {snapshot}"),
        ),
    ];
    claims
        .into_iter()
        .filter(|(holds, _)| *holds)
        .map(|(_, text)| format!("S{id} {text}."))
        .collect()
}

#[test]
fn sentences_state_only_what_was_observed() {
    let changes = [
        "becomes leader",
        "starts an election",
        "advances its",
        "installs the",
    ];
    let reasons = [
        "majority",
        "because",
        "resets its",
        "no effect",
        "heartbeats",
    ];
    let mut seen = [false; 4];

    for text in example_texts() {
        let mut run = play(&text).unwrap().run;
        run.seek(0);
        let mut before = run.world().clone();
        while run.step_forward().is_some() {
            let world = run.world();
            let sentence = last_event_text(world);
            assert!(
                reasons.iter().all(|reason| !sentence.contains(reason)),
                "{sentence}"
            );

            if let Some(change) = changes.iter().position(|change| sentence.contains(change)) {
                let is_true = before
                    .hosts()
                    .iter()
                    .zip(world.hosts())
                    .flat_map(|(before, after)| true_sentences(before, after))
                    .any(|truth| truth == sentence);
                assert!(is_true, "{sentence}");
                seen[change] = true;
            }

            let has_leader = world.hosts().iter().any(Host::is_leader);
            assert_eq!(
                observed_status(world).0 != "There is no leader.",
                has_leader
            );

            before = world.clone();
        }
    }
    assert_eq!(seen, [true; 4]);
}

#[test]
fn the_number_of_the_last_step_stays_within_the_timeline() {
    let run = play(&example_texts()[0]).unwrap().run;
    let view = TimelineBuilder::default().update(&run, 0);
    let step = |time_us| track_svg::StepMarker {
        time_us,
        breaks_rule: false,
    };
    let svg = track_svg::draw(&view, 800.0, &[step(view.end_us - 1), step(view.end_us)]);

    let (label, _) = svg.split_once(">1 2<").unwrap();
    let x = label
        .rsplit(" x=\"")
        .next()
        .unwrap()
        .split('"')
        .next()
        .unwrap();
    assert!(x.parse::<f64>().unwrap() < 780.0, "{x}");
}

#[test]
fn no_command_changes_a_recording() {
    let run = play(&example_texts()[0]).unwrap().run;
    let server = Selection::Server(run.world().hosts()[0].id());
    assert_eq!(context_commands(run.world(), server), []);

    let commands = all_commands(&run, server, Vec::new);
    let has = |test: fn(&UiCommand) -> bool| commands.iter().any(|item| test(&item.command));
    assert!(!has(|command| matches!(
        command,
        UiCommand::Act(_) | UiCommand::Restart { .. }
    )));
    assert!(has(|command| *command == UiCommand::CloseRecording));
}

#[test]
fn snapshots_count_toward_the_cost_of_a_recording() {
    let text = record("servers 3\nuntil 1s", IDLE);
    let parse = |statuses: &[String]| {
        let step = |status| format!("{{\"at\":0,\"in\":\"timer\",\"status\":{{{status}}}}},");
        let steps: String = statuses.iter().map(step).collect();
        let text = text.replacen("\"steps\":[", &format!("\"steps\":[{steps}"), 1);
        Recording::parse(&text).err()
    };

    let index = |index: u64| format!("\"snapshot_index\":{index}");
    let rising: Vec<String> = (100_000..101_000).map(index).collect();
    assert_eq!(parse(&rising[..100]), None);
    assert_eq!(parse(&rising), Some(RecordingError::TooLong));

    let terms = (1..1_000).map(|term| format!("\"snapshot_term\":{term}"));
    let same_index: Vec<String> = [index(100_000)].into_iter().chain(terms).collect();
    assert_eq!(parse(&same_index), Some(RecordingError::TooLong));

    // A single absurd index is an adapter error, which a recording must be able to show.
    assert_eq!(parse(&[index(u64::MAX)]), None);
}

#[test]
fn invalid_files_get_an_error_with_their_position() {
    let text = record("servers 3\nuntil 1s", IDLE);
    let huge = format!("\"out\":[{{\"apply\":[{},null]}},", u64::MAX);
    for (from, to, expected) in [
        (
            "raftworks-recording",
            "other",
            "This file is not a recording.",
        ),
        ("\"version\":1", "\"version\":2", "format version 2"),
        (
            "\"in\":\"start\"",
            "\"in\":\"begin\"",
            "line 3, column 20: unknown variant `begin`",
        ),
        (
            "servers 3",
            "srvers 3",
            "The scenario in the recording is invalid",
        ),
        ("\"events\":", "\"events\":99999999", "too long to play"),
        ("\"out\":[", &huge, "too long to play"),
        (
            "\"wake_at\":100000",
            "\"wake_at\":100001",
            "The file may be damaged.",
        ),
        (
            "\"digest\":\"",
            "\"digest\":\"0",
            "The file may be damaged.",
        ),
    ] {
        assert!(text.contains(from), "{from}");
        let error = error_text(&play(&text.replacen(from, to, 1)).err().unwrap());
        assert!(error.contains(expected), "{error}");
    }

    let older = text.replace(env!("CARGO_PKG_VERSION"), "0.0.1");
    assert!(play(&older).is_ok(), "the digest still matches");
    let error = play(&older.replacen("100000", "100001", 1)).err().unwrap();
    assert!(error_text(&error).contains("made with Raftworks 0.0.1"));

    let padded = text + &" ".repeat(Recording::MAX_BYTES);
    assert_eq!(play(&padded).err(), Some(RecordingError::TooLarge));
}

#[test]
fn text_in_a_recording_is_bounded_and_escaped() {
    let hostile = "<script>\u{1b}[2J</script>";
    let error = NodeError::new(NodeErrorKind::Panic, hostile.repeat(1_000));
    let idle = Idle {
        name: hostile,
        error: Some(error),
        ..IDLE
    };
    let recorded = play(&record("servers 3", idle)).unwrap();

    let details = opening_caption(&recorded).details;
    assert!(details.chars().count() <= 600 && details.ends_with('…'));
    assert!(!details.contains('\u{1b}') && !recorded.name.contains('\u{1b}'));

    let svg = svg(&recorded, ImageSubject::Cluster);
    assert!(svg.contains("&lt;script") && !svg.contains("<script"));
}

/// Computes every view model that the playground shows for a recording, at its last few events.
fn show(recorded: &RecordedRun) {
    let mut run = recorded.run.fork();
    recorded.properties();
    track_svg::draw(&TimelineBuilder::default().update(&run, 0), 800.0, &[]);
    events(
        &run,
        None,
        ListWindow {
            first: None,
            count: 20,
            row_px: 28.0,
        },
        &mut CaptionCache::default(),
        0,
    );

    run.seek(run.frontier().saturating_sub(2));
    loop {
        let world = run.world();
        recorded.caption(world, paused(world));
        drawing(&run);
        for host in world.hosts() {
            fields(world, Selection::Server(host.id()));
            selection_caption(world, world.now(), Selection::Server(host.id()));
        }
        for message in world.in_flight_messages().take(10) {
            fields(world, Selection::Message(message.id));
            selection_caption(world, world.now(), Selection::Message(message.id));
        }
        if run.step_forward().is_none() {
            break;
        }
    }

    let from = Time(run.frontier_time().0.saturating_sub(1_000));
    for subject in [ImageSubject::Cluster, ImageSubject::Sequence] {
        let options = RecordOptions {
            subject,
            viewport: Viewport::default(),
            from: Position::at(from),
            until: Position::at(run.frontier_time()),
            has_captions: true,
            css_prefix: "f",
        };
        recorded.animation(&options);
    }
}

#[derive(Clone, Copy, Debug)]
enum Corruption {
    FlipBoolean,
    RemoveLine,
    RepeatLine,
    ReplaceNumber,
}

fn corruption() -> impl Strategy<Value = Corruption> {
    (0..12_u8).prop_map(|roll| match roll {
        0 => Corruption::FlipBoolean,
        1 => Corruption::RemoveLine,
        2 => Corruption::RepeatLine,
        _ => Corruption::ReplaceNumber,
    })
}

fn corrupt(
    text: &str,
    position: prop::sample::Index,
    replacement: u64,
    kind: Corruption,
) -> String {
    let is_digit = |at: usize| text.as_bytes()[at].is_ascii_digit();
    let starts: Vec<usize> = match kind {
        Corruption::FlipBoolean => text
            .match_indices("true")
            .chain(text.match_indices("false"))
            .map(|found| found.0)
            .collect(),
        Corruption::RemoveLine | Corruption::RepeatLine => text
            .match_indices("\n{\"at\"")
            .map(|found| found.0)
            .collect(),
        Corruption::ReplaceNumber => (1..text.len())
            .filter(|&at| is_digit(at) && !is_digit(at - 1))
            .collect(),
    };

    let (before, rest) = text.split_at(*position.get(&starts));
    let line_end = || rest[1..].find('\n').map_or(rest.len(), |end| end + 1);
    match kind {
        Corruption::FlipBoolean if rest.starts_with('t') => [before, "false", &rest[4..]].concat(),
        Corruption::FlipBoolean => [before, "true", &rest[5..]].concat(),
        Corruption::RemoveLine => [before, &rest[line_end()..]].concat(),
        Corruption::RepeatLine => [before, &rest[..line_end()], rest].concat(),
        Corruption::ReplaceNumber => {
            let rest = rest.trim_start_matches(|c: char| c.is_ascii_digit());
            format!("{before}{replacement}{rest}")
        }
    }
}

fn number() -> impl Strategy<Value = u64> {
    let extremes = [999, 1 << 32, 1 << 48, (1 << 48) + 1, u64::MAX - 1, u64::MAX];
    prop_oneof![0..12_u64, prop::sample::select(extremes.to_vec())]
}

proptest! {
    #[test]
    fn corrupted_recordings_never_panic(
        example in 0..EXAMPLES.len(),
        edits in prop::collection::vec((any::<prop::sample::Index>(), number(), corruption()), 1..4),
    ) {
        let mut text = example_texts().swap_remove(example);
        for (position, replacement, kind) in edits {
            text = corrupt(&text, position, replacement, kind);
        }

        match play_unverified(&text) {
            Ok(recorded) => show(&recorded),
            Err(error) => drop(error_text(&error)),
        }
    }
}

#[test]
fn the_order_of_keys_does_not_matter() {
    let text = record("servers 3\nuntil 1s", IDLE);
    let rest = text.replacen("\"format\":\"raftworks-recording\",", "", 1);
    assert_eq!(play(&rest).err(), Some(RecordingError::NotARecording));

    let open = rest.trim_end().strip_suffix('}').unwrap();
    let reordered = format!("{open},\n \"format\" : \"raftworks-recording\"\n}}");
    assert_eq!(play(&reordered).err(), None);
}
