//! Tests what a player relies on: frames, speeds, stops, seeks and the user's actions.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use raftworks_builtin_scenarios::CHAPTERS;
use raftworks_scenario::Scenario;
use raftworks_sim::external::{
    Capabilities, External, Implementation, Input, Node, NodeError, Opaque, Output, Setup,
    StepResult,
};
use raftworks_sim::{Action, Fault, LossReason, MessageId};
use raftworks_view::describe::{LabelKind, WordsKind};
use raftworks_view::timeline::{Pacer, Plan, Position, Progress, Speed, Stop};

use super::film::{Film, assert_close, ms, new_run};
use super::rules::healthy;

fn figure_8(speed: Speed, frame_ms: f64) -> Film {
    let mut film = Film::of(CHAPTERS.get("7-earlier-terms").unwrap(), ms(0));
    film.frame_ms = frame_ms;
    let plan = Plan::to(Stop::Time(ms(200)));
    film.play(Plan { speed, ..plan }, |_| false);
    film
}

#[test]
fn events_have_the_same_screen_time_at_any_frame_rate() {
    let expected = figure_8(Speed::Normal, 100_000.0).events_ms;
    for frame_ms in [3.3, 16.7, 100.0] {
        let found = figure_8(Speed::Normal, frame_ms).events_ms;
        assert_eq!(found.len(), expected.len());
        for (found_ms, expected_ms) in found.iter().zip(&expected) {
            assert_close(*found_ms, *expected_ms);
        }
    }
}

#[test]
fn speeds_scale_screen_time_or_virtual_time() {
    let normal_ms = figure_8(Speed::Normal, 100.0).elapsed_ms;
    let table = [
        (Speed::Half, normal_ms * 2.0),
        (Speed::Double, normal_ms / 2.0),
        (Speed::Quadruple, normal_ms / 4.0),
        (Speed::REAL_TIME, 200.0),
        (Speed::fixed(0.05), 4_000.0),
    ];
    for (speed, expected_ms) in table {
        assert_close(figure_8(speed, 100.0).elapsed_ms, expected_ms);
    }
}

#[test]
fn a_nonsensical_frame_takes_no_time() {
    let Film {
        mut run, mut pacer, ..
    } = healthy("");
    for mut wall_ms in [f64::NAN, -5.0, 0.0] {
        let progress = pacer.advance(&mut run, &mut wall_ms, Plan::default());
        assert_eq!((progress, pacer.now()), (Progress::OutOfTime, ms(200)));
    }
}

#[test]
fn the_clock_keeps_running_without_events() {
    let mut film = healthy("");
    film.act("crash all");
    assert!(film.watch_until(ms(20_000)).is_finite());
}

#[test]
fn stops_at_one_time_differ_in_what_they_wait_for() {
    let mut film = healthy("at 201ms crash 2\nthen crash 3");
    let moment = film.run.moment() + 1;
    let time = ms(201);

    film.play_to(Stop::Event { moment, time });
    assert_eq!(film.run.moment(), moment);

    assert_close(film.play_to(Stop::Time(time)), 0.0);
    assert_eq!(film.run.moment(), moment + 1);

    assert_close(film.play_to(Stop::End(Position::at(time))), 1_200.0);
}

#[test]
fn playback_can_stop_before_an_invitation() {
    let mut film = healthy("at 300ms invite crash 1");
    let plan = Plan {
        stops_at_invitation: true,
        ..Plan::default()
    };

    film.play(plan, |_| false);
    assert_eq!(
        (film.advance(plan), film.pacer.now()),
        (Progress::Invitation, ms(300))
    );
    assert_close(film.watch_for(LabelKind::Fault), 0.0);
}

#[test]
fn a_still_image_has_the_words_and_labels_of_playback() {
    let mut film = healthy("at 201ms timeout 2");
    film.play_to(Stop::Time(ms(214)));
    let still = Pacer::at(&film.run, ms(214));

    let [played, sought] = [&film.pacer, &still].map(|pacer| {
        let words = pacer
            .messages()
            .filter(|shown| shown.has_words)
            .map(|shown| shown.words.text.to_string());
        let labels = pacer.labels().map(|shown| shown.label.sentence());
        words.chain(labels).collect::<Vec<_>>()
    });
    assert_eq!(played.len(), 5, "{played:?}");
    assert_eq!(played, sought);
}

#[test]
fn a_seek_forgets_old_labels_but_not_the_screen_time() {
    let mut film = healthy("at 201ms crash 2");
    film.watch_for(LabelKind::Fault);
    let revision = film.pacer.revision();

    film.run.seek_time(ms(300));
    film.pacer.reset(&film.run, ms(300));
    assert_eq!(film.pacer.labels().count(), 0);
    assert!(film.pacer.revision() > revision);
    assert_close(film.pacer.screen_ms(), film.elapsed_ms);
}

/// Returns a film that has stopped with an entry halfway to a follower, and that message.
fn entry_in_flight() -> (Film, MessageId) {
    let mut film = healthy("");
    film.act("write x=1 to 1");
    film.play_to(Stop::Time(ms(215)));
    let id = film.messages_of(WordsKind::Entries)[0].thing.id;
    (film, id)
}

/// Plays until a message has left the screen.
fn watch_message(film: &mut Film, id: MessageId) -> f64 {
    film.play(Plan::default(), |film| {
        film.pacer.messages().all(|shown| shown.message.id != id)
    })
}

#[test]
fn a_dropped_message_fades_where_it_was() {
    let (mut film, id) = entry_in_flight();
    film.perform(Action::Drop(id));
    let played_ms = film.play_to(Stop::Time(ms(216)));

    let shown = film
        .pacer
        .messages()
        .find(|shown| shown.message.id == id)
        .unwrap();
    assert_eq!(shown.loss.unwrap().reason, LossReason::Dropped);
    assert_close(shown.progress, 0.5);
    assert_close(played_ms + watch_message(&mut film, id), 900.0);
}

#[test]
fn a_held_or_delayed_message_does_not_slow_the_clock() {
    let (_, id) = entry_in_flight();
    for action in [Action::Hold(id), Action::Fault(Fault::Delay(id, 5_000_000))] {
        let (mut film, _) = entry_in_flight();
        film.perform(action);
        film.watch_until(ms(522));
        assert!(film.watch_until(ms(1_022)) < 10_500.0);
        assert!(film.messages.current.iter().any(|seen| seen.thing.id == id));
    }
}

#[test]
fn a_message_that_the_user_delivers_arrives_at_once() {
    let (mut film, id) = entry_in_flight();
    film.perform(Action::Fault(Fault::Deliver(id)));
    assert_close(watch_message(&mut film, id), 0.0);
}

#[test]
fn a_backlog_does_not_fill_the_screen() {
    let mut film = healthy("at 201ms pause 2");
    film.play_to(Stop::Time(ms(5_025)));
    assert!(film.run.world().in_flight_messages().count() > 90);
    assert!(film.pacer.messages().count() < 20);
    let heartbeats = film.pacer.messages().filter(|shown| shown.progress < 1.0);
    assert_eq!(heartbeats.count(), 2);
}

/// Servers that wake up every 10 ms, and share the latest time that any of them has seen.
#[derive(Clone, Default)]
struct Ticking(Arc<AtomicU64>);

impl Implementation for Ticking {
    fn name(&self) -> &'static str {
        "ticking"
    }

    fn capabilities(&self) -> Capabilities {
        Capabilities::NONE
    }

    fn start(&self, _: &Setup, _: &[Opaque]) -> Result<(Box<dyn Node>, StepResult), NodeError> {
        let mut node = self.clone();
        let result = node.step(0, &Input::Timer)?;
        Ok((Box::new(node), result))
    }
}

impl Node for Ticking {
    fn step(&mut self, now_us: u64, _: &Input<Opaque>) -> Result<StepResult, NodeError> {
        self.0.fetch_max(now_us, Ordering::Relaxed);
        Ok(StepResult {
            outputs: vec![Output::WakeAt(now_us + 10_000)],
            ..StepResult::default()
        })
    }
}

#[test]
fn live_external_nodes_never_run_ahead_of_the_playhead() {
    let servers = Ticking::default();
    let text = "servers 3\nat 15ms pause 2\nthen resume 2\nat 2s crash 3\n";
    let scenario = Scenario {
        implementation: Some(External::new(servers.clone())),
        ..Scenario::parse(text).unwrap()
    };

    let mut film = Film::new(new_run(scenario), ms(0));
    film.play(Plan::default(), |film| {
        assert!(servers.0.load(Ordering::Relaxed) <= film.pacer.now().0);
        film.pacer.now() >= ms(2_000)
    });
    assert_close(film.skipped_ms, 1_500.0);
}
