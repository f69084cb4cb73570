//! The pictures of the Share dialog: their contents, their ranges and their descriptions.

use raftworks_scenario::parse_action;
use raftworks_sim::{Rule, Time};

use super::*;
use crate::app::document::Work;
use crate::app::share_link::ScenarioSource;
use crate::explain::counterexample::find_counterexample;
use crate::markup::escape;
use crate::run_of;
use crate::scenarios::rule_examples::example;
use crate::sequence::viewport::ViewWindow;
use crate::timeline::{Plan, Stop, without_pauses};

const ELECTED: &str = "servers 3\nat 1ms timeout 1\n";

fn snapshot_with(run: &Run, counterexample: Option<&Counterexample>) -> Snapshot {
    Snapshot::new(Screen {
        run,
        pacer: &Pacer::at(run, run.world().now()),
        selection: Selection::Nothing,
        arrangement: &Arrangement::default(),
        counterexample,
        is_external: false,
        theme: "dark",
    })
}

fn snapshot(run: &Run) -> Snapshot {
    snapshot_with(run, None)
}

/// Returns a run in which the user crashes S1, the leader, at 500 ms.
fn after_crash(text: &str, until_us: u64) -> Run {
    let mut run = run_of(text, 500_000);
    run.act(Time(500_000), parse_action("crash 1").unwrap());
    run.seek_time(Time(until_us));
    run
}

fn starts(run: &Run) -> Starts {
    let work = Work::new(ScenarioSource::from_text(String::new()), run.scenario());
    snapshot(run).starts(&work)
}

fn default_label(run: &Run) -> String {
    let starts = starts(run);
    starts.all[starts.default].label.clone()
}

fn default_cut(run: &Run, max_ms: f64) -> Option<Cut> {
    let starts = starts(run);
    let start = starts.all[starts.default].position;
    without_pauses(snapshot(run).fit(start, max_ms, Some(1), &mut async || {}))
}

/// Returns the text that a document draws, with a space between its elements.
fn drawn_text(svg: &str) -> String {
    let texts = svg.split("<text ").skip(1).map(|rest| {
        let (_, content) = rest.split_once('>').unwrap();
        content.split_once("</text>").unwrap().0
    });
    texts.collect::<Vec<_>>().join(" ")
}

fn size(svg: &str) -> (u32, u32) {
    let (_, rest) = svg.split_once("viewBox=\"0 0 ").unwrap();
    let (width, height) = rest.split_once('"').unwrap().0.split_once(' ').unwrap();
    (width.parse().unwrap(), height.parse().unwrap())
}

#[test]
fn a_picture_is_a_slide_with_square_corners_in_the_theme() {
    for servers in [1, 3, 5, 9, 25] {
        let run = run_of(&format!("servers {servers}"), 600_000);
        let svg = snapshot(&run).cluster().svg;
        let (width, height) = size(&svg);
        assert_eq!(width * 9, height * 16, "{servers} servers");

        let background = format!("width=\"{width}\" height=\"{height}\" rx=\"0\" fill=\"#191b1f\"");
        assert!(svg.contains(&background), "{servers} servers");
    }
}

#[test]
fn the_alt_text_gives_the_state_at_the_playhead() {
    let run = after_crash(ELECTED, 1_000_000);
    let leader = run.world().hosts().iter().find(|host| host.is_leader());
    let expected = format!(
        "A Raft cluster of 3 servers at {}. S{} is the leader. S1 is down.",
        crate::i18n::time(run.world().now().0),
        leader.unwrap().id()
    );

    let picture = snapshot(&run).cluster();
    assert_eq!(picture.alt_text, expected);
    assert!(picture.svg.contains(&format!("<title>{expected}</title>")));
}

#[test]
fn a_sequence_diagram_has_the_visible_range_and_the_names() {
    let run = after_crash(ELECTED, 1_000_000);
    let picture_of = |from, width| {
        let framing = Framing {
            window: ViewWindow {
                from,
                span: 100_000.0,
            },
            width,
            unfolds_heartbeats: false,
        };
        snapshot(&run).sequence(framing).unwrap()
    };

    let election = picture_of(0.0, 300.0);
    let text = drawn_text(&election.svg);
    assert!(
        text.contains("vote?") && text.contains("S1 S2 S3"),
        "{text}"
    );
    let subject = "A sequence diagram of 3 Raft servers, from 0.000 s to 0.100 s.";
    assert!(
        election.alt_text.starts_with(subject),
        "{}",
        election.alt_text
    );

    let quiet = picture_of(300_000.0, 1_500.0);
    assert!(!drawn_text(&quiet.svg).contains("vote?"));
    assert!(
        size(&quiet.svg).0 > 1_500,
        "it has room for the screen's words"
    );
}

#[test]
fn an_animation_starts_before_the_first_action_or_at_the_first_caption() {
    assert!(starts(&run_of(ELECTED, 0)).all.is_empty());
    assert_eq!(
        default_label(&run_of(ELECTED, 400_000)),
        "The start of the run"
    );

    let crash = "0.500 s · Crash: S1";
    assert_eq!(default_label(&after_crash(ELECTED, 900_000)), crash);
    assert_eq!(default_label(&after_crash(ELECTED, 500_000)), crash);

    let early = format!("{ELECTED}at 300ms say \"S1 **leads**.\"\n");
    let late = format!("{ELECTED}at 700ms say \"It is gone.\"\n");
    assert_eq!(
        default_label(&after_crash(&early, 900_000)),
        "0.300 s · “S1 leads.”"
    );
    assert_eq!(default_label(&after_crash(&late, 900_000)), crash);

    // An action after the playhead is no start.
    let mut rewound = after_crash(ELECTED, 900_000);
    rewound.seek_time(Time(400_000));
    assert_eq!(default_label(&rewound), "The start of the run");
}

#[test]
fn a_long_run_lists_its_start_its_default_and_its_latest_events() {
    let text = "servers 3\nuntil 60s\nat 1s every 1s crash leader\nthen after 600ms restart down\n";
    let starts = starts(&after_crash(text, 30_000_000));
    assert_eq!(starts.all.len(), 26);
    assert_eq!(starts.all[0].label, "The start of the run");
    assert_eq!(
        (starts.default, starts.all[1].position.time),
        (1, Time(500_000))
    );
    assert!(starts.all[25].position.time >= Time(29_000_000));
}

#[test]
fn an_animation_has_the_pace_of_the_playground_and_holds_its_last_frame() {
    let run = after_crash(ELECTED, 900_000);
    let snapshot = snapshot(&run);
    let cut = default_cut(&run, GIF_MAX_MS).unwrap();
    let footage = without_pauses(snapshot.record(&cut, &mut async || {}));
    assert!(!cut.is_shortened);
    assert!((footage.duration_ms() - cut.duration_ms()).abs() < 1.0);

    let mut played = run.fork();
    cut.from.seek(&mut played);
    let mut pacer = Pacer::at(&played, cut.from.time);
    let plan = Plan::to(Stop::End(snapshot.playhead()));
    while pacer
        .advance(&mut played, &mut 1_000.0, plan)
        .can_continue()
    {}
    let held_ms = footage.duration_ms() - pacer.screen_ms();
    assert!((held_ms - 2_800.0).abs() < 1.0, "{held_ms}");

    let frame = |at_ms| snapshot.frame(&footage, at_ms);
    let end_ms = footage.duration_ms();
    assert!(!frame(400.0).contains("log is-down") && frame(900.0).contains("log is-down"));
    assert_eq!(frame(end_ms - 1_900.0), frame(end_ms));
    assert_ne!(frame(end_ms - 2_500.0), frame(end_ms));
}

#[test]
fn a_range_that_is_too_long_gives_the_end_that_fits() {
    for (text, until_us) in [
        (
            "servers 5\nuntil 60s\nat 1s every 1s crash leader\nthen after 600ms restart down\n",
            20_000_000,
        ),
        ("servers 3\nclient pause 20ms\n", 20_000_000),
    ] {
        let run = run_of(text, until_us);
        let cut = default_cut(&run, 3_000.0 + 1_500.0).unwrap();
        assert!(cut.is_shortened && cut.duration_ms() <= 4_500.0, "{text}");
    }

    let run = run_of(
        "servers 5\nuntil 60s\nat 1s every 1s crash leader\nthen after 600ms restart down\n",
        20_000_000,
    );
    let cut = default_cut(&run, GIF_MAX_MS).unwrap();
    assert!(cut.is_shortened);
    assert!(
        (25_000.0..=GIF_MAX_MS).contains(&cut.duration_ms()),
        "{cut:?}"
    );
}

#[test]
fn a_caption_that_cannot_be_read_in_time_leaves_no_range() {
    let text = format!("servers 3\nat 1ms say \"{}\"\n", "word ".repeat(40));
    assert_eq!(default_cut(&run_of(&text, 50_000), 5_000.0), None);
}

#[test]
fn every_caption_is_drawn_whole_and_as_text() {
    let first = "A <b>leader</b> & its log. This second sentence makes the caption much longer \
                 than a hundred characters, and it must not be dropped.";
    let text = format!("{ELECTED}at 100ms say \"{first}\"\nat 200ms say \"Later.\"\n");

    let still = snapshot(&run_of(&text, 150_000)).cluster();
    assert!(drawn_text(&still.svg).ends_with(&*escape::xml(first)));
    assert!(still.alt_text.ends_with(first));

    let run = run_of(&text, 250_000);
    let snapshot = snapshot(&run);
    let cut = default_cut(&run, GIF_MAX_MS).unwrap();
    let footage = without_pauses(snapshot.record(&cut, &mut async || {}));
    assert!(drawn_text(&snapshot.frame(&footage, 100.0)).contains(&*escape::xml(first)));

    let animation = snapshot.animated_svg(&cut, &footage);
    assert!(!animation.svg.contains("<b>") && animation.svg.contains("infinite"));
    assert!(animation.alt_text.contains(&format!("{first} Later.")));
}

#[test]
fn the_users_captions_start_an_animation_and_stay_as_typed() {
    let text = format!(
        "{ELECTED}at 400500us event 0 caption \"2 ** 3 **servers**\"\n\
         at 600ms event 0 caption \"First line\\nand second\"\n"
    );
    let mut run = after_crash(&text, 900_000);
    assert_eq!(default_label(&run), "0.400 s · “2 ** 3 **servers**”");

    let snapshot = snapshot(&run);
    let cut = default_cut(&run, GIF_MAX_MS).unwrap();
    let footage = without_pauses(snapshot.record(&cut, &mut async || {}));
    let caption_at = |at_ms| drawn_text(&snapshot.frame(&footage, at_ms));
    assert!(caption_at(0.0).ends_with("2 ** 3 **servers**"));
    assert!(caption_at(footage.duration_ms()).ends_with("First line and second"));

    // A caption that has just been added is in the picture, but starts no animation.
    run.seek_time(Time(400_500));
    let pacer = Pacer::at(&run, Time(400_500));
    let paused = Snapshot {
        pacer,
        ..self::snapshot(&run)
    };
    assert!(drawn_text(&paused.cluster().svg).ends_with("2 ** 3 **servers**"));
    let work = Work::new(ScenarioSource::from_text(text), run.scenario());
    assert_eq!(paused.starts(&work).default, 0);
}

#[test]
fn a_caption_ends_when_the_user_takes_over() {
    let mut run = run_of(&format!("{ELECTED}at 100ms say \"Scripted.\"\n"), 200_000);
    run.act(Time(200_000), raftworks_sim::Action::TakeOver);
    run.seek_time(Time(400_000));
    assert!(run.world().caption().is_none());

    let snapshot = snapshot(&run);
    let cut = default_cut(&run, GIF_MAX_MS).unwrap();
    let footage = without_pauses(snapshot.record(&cut, &mut async || {}));
    let shows_caption = |at_ms| snapshot.frame(&footage, at_ms).contains("Scripted.");
    assert!(shows_caption(100.0));
    assert!(!shows_caption(footage.duration_ms() - 2_100.0));
}

#[test]
fn a_failure_has_its_marks_and_its_sentence_in_both_kinds_of_picture() {
    let text = example(Rule::find("one-vote").unwrap());
    let mut run = run_of(text, 0);
    run.seek_time(run.scenario().until);
    let counterexample = find_counterexample(&run).unwrap();
    run.seek(counterexample.failed_at() + 1);

    let snapshot = snapshot_with(&run, Some(&counterexample));
    let cut =
        without_pauses(snapshot.fit(Position::default(), GIF_MAX_MS, Some(1), &mut async || {}));
    let footage = without_pauses(snapshot.record(&cut.unwrap(), &mut async || {}));
    let is_marked = |svg: &str| {
        svg.contains("status-line is-wrong") && drawn_text(svg).contains(&counterexample.headline)
    };
    assert!(is_marked(&snapshot.cluster().svg));
    assert!(is_marked(&snapshot.frame(&footage, footage.duration_ms())));
    assert!(!is_marked(&snapshot.frame(&footage, 0.0)));
}

#[test]
fn a_recording_shows_none_of_its_scenarios_captions() {
    let run = run_of(
        &format!("{ELECTED}at 100ms say \"For another run.\"\n"),
        200_000,
    );
    let snapshot = Snapshot {
        is_external: true,
        frame: FinalFrame::default(),
        ..snapshot(&run)
    };
    let cut =
        without_pauses(snapshot.fit(Position::default(), GIF_MAX_MS, Some(1), &mut async || {}));
    let cut = cut.unwrap();
    let footage = without_pauses(snapshot.record(&cut, &mut async || {}));
    assert!(
        !snapshot
            .animated_svg(&cut, &footage)
            .svg
            .contains("another run")
    );
}

#[test]
fn a_picture_has_the_selection_and_the_authors_names() {
    let run = run_of(&format!("{ELECTED}server 1 label \"alpha\"\n"), 300_000);
    let _names = crate::server_names::enter(run.scenario());
    let picture = Snapshot::new(Screen {
        run: &run,
        pacer: &Pacer::at(&run, run.world().now()),
        selection: Selection::Server(raftworks_sim::ServerId(1)),
        arrangement: &Arrangement::default(),
        counterexample: None,
        is_external: false,
        theme: "light",
    })
    .cluster();
    assert!(drawn_text(&picture.svg).contains("matchIndex 1 ▼ nextIndex 2"));
    assert!(
        picture.alt_text.contains("alpha is the leader"),
        "{}",
        picture.alt_text
    );
}

#[test]
fn an_animation_takes_the_slowest_speed_that_fits() {
    let snapshot = snapshot(&after_crash(ELECTED, 1_500_000));
    let fit = |limit_ms, speed| {
        without_pauses(snapshot.fit(Position::default(), limit_ms, speed, &mut async || {}))
            .unwrap()
    };
    let whole_ms = fit(SVG_MAX_MS, None).duration_ms();
    for (share, speed, is_shortened) in [
        (1.0, 1, false),
        (0.9, 2, false),
        (0.4, 4, false),
        (0.2, 4, true),
    ] {
        let cut = fit(share * whole_ms, None);
        assert_eq!((cut.speed, cut.is_shortened), (speed, is_shortened));
        assert!(cut.duration_ms() <= share * whole_ms);
    }

    let cut = fit(SVG_MAX_MS, Some(2));
    let footage = without_pauses(snapshot.record(&cut, &mut async || {}));
    assert!((2.0 * footage.duration_ms() - whole_ms).abs() < 1.0);
    let seconds = crate::i18n::decimal(footage.duration_ms() / 1_000.0, 2);
    assert!(
        snapshot
            .animated_svg(&cut, &footage)
            .svg
            .contains(&format!("animation:{seconds}s"))
    );
}

#[test]
fn the_story_of_a_saved_file_starts_at_its_first_action() {
    let played = after_crash(ELECTED, 900_000);
    let number = played.actions()[0].number;
    let file = format!("{ELECTED}at 500ms event {number} crash 1\nat 800ms say \"Gone.\"\n");
    assert_eq!(
        default_label(&run_of(&file, 900_000)),
        default_label(&played)
    );
}

#[test]
fn a_caption_from_right_to_left_has_that_direction() {
    let svg = |text: &str| {
        snapshot(&run_of(&format!("at 0s say \"{text}\"\n"), 1_000))
            .cluster()
            .svg
    };
    assert_eq!(
        svg("S1 تعطل. بدأ S2 انتخابات.")
            .matches(r#"direction="rtl""#)
            .count(),
        2
    );
    assert!(!svg("S1 is down.").contains("direction="));
}
