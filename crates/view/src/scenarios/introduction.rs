//! The playground's first screen: three servers, and a button that crashes their leader.
//!
//! The text follows the cluster. Each line of the headline appears once it is true.

use std::sync::Arc;

use raftworks_scenario::{MarkKind, Run, Scenario, ScenarioWorld};
use raftworks_sim::{Action, Index, Selector, ServerId, Time};

use crate::markup::emphasis;
use crate::timeline::split_first_sentence;
use crate::{i18n, t};

/// The scenario. After three writes, it waits for a second leader and sends it a fourth, which
/// fills the logs on a phone. S3 times out before S2, so that the story is the same whenever the
/// user clicks.
pub const TEXT: &str = "title \"Crash the leader\"
hide indexes terms
servers 3
latency 10ms
disk 1ms
server 2 election-timeout 280ms..300ms
server 3 election-timeout 150ms..170ms

at 0s timeout 1
when commit 1 write x=1 to 1
then when reply write x=2
then at 225ms write x=3
then when leader after 5ms write x=4 to leader
";

/// The widths and heights at which the picture is laid out. The first that fits is scaled up, so
/// that the picture matches the placeholder that precedes it. `static/style/loading.css` makes the
/// same choice.
pub const PICTURE_SIZES: [(f64, f64); 2] = [(720.0, 480.0), (344.0, 340.0)];

/// Time at which the first screen starts, just before the third write.
const START: Time = Time(224_000);
/// Time by which every server has applied the third write.
pub const READY: Time = Time(300_000);
/// The number of writes before the crash.
const WRITES_BEFORE: u64 = 3;
/// The index of the last write. The log then has four writes, and a no-op from each leader.
const LAST_INDEX: Index = Index(6);
const FIRST_LEADER: ServerId = ServerId(1);
const SECOND_LEADER: ServerId = ServerId(3);

/// Returns the run, at the position where the first screen starts.
pub fn run() -> Run {
    // The tests below play `TEXT`, so it parses.
    let scenario = Scenario::parse(TEXT).unwrap_or_default();
    let seed = scenario.seed;
    let mut run = Run::new(Arc::new(scenario), seed).with_event_index();
    run.seek_time(START);
    run
}

/// Returns the actions of the button, which may be performed from [`READY`] on.
pub fn first_crash() -> Vec<Action> {
    vec![Action::Crash(FIRST_LEADER.into())]
}

/// Returns the actions that take away the majority, and show that a write then has to wait.
pub fn second_crash() -> Vec<Action> {
    let write = Action::Write {
        key: "x".to_owned(),
        value: "5".to_owned(),
        to: Some(Selector::Server(ServerId(2))),
    };
    vec![Action::Crash(SECOND_LEADER.into()), write]
}

/// The progress of the story. From `Healthy` on, the variants are in the order in which they occur.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Stage {
    /// The user has done something else, about which the story says nothing.
    Unscripted,
    /// The user has not crashed the leader.
    Healthy,
    /// The leader is down.
    Crashed,
    /// There is a new leader.
    Elected,
    /// The new leader has acknowledged a write.
    Resumed,
    /// Both running servers have applied the last write.
    Finished,
    /// The user has crashed the second leader too.
    NoMajority,
}

/// The text of the first screen.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct IntroductionView {
    /// The stage.
    pub stage: Stage,
    /// The lines of the headline.
    pub headline: Vec<&'static str>,
    /// The text below it, with [bold terms](crate::markup::emphasis).
    pub details: String,
    /// The number of writes before the crash, once it has happened.
    pub writes_before_crash: Option<u64>,
}

impl IntroductionView {
    /// Returns the text for a screen reader, with one sentence per line. The story adds to its
    /// text, and only the lines that are new are spoken.
    pub fn spoken(&self) -> String {
        let details = emphasis::plain(&self.details);
        let mut lines = self.headline.clone();
        let mut rest = details.as_str();
        while !rest.is_empty() {
            let (sentence, later) = split_first_sentence(rest);
            lines.push(sentence);
            rest = later;
        }
        lines.join("\n")
    }
}

/// Returns the text for the playhead of `run`.
pub fn view(run: &Run) -> IntroductionView {
    let stage = stage(run);
    IntroductionView {
        stage,
        headline: headline(stage),
        details: details(run, stage),
        writes_before_crash: (stage > Stage::Healthy).then_some(WRITES_BEFORE),
    }
}

fn headline(stage: Stage) -> Vec<&'static str> {
    match stage {
        Stage::Unscripted => Vec::new(),
        Stage::Healthy => vec![t!("introduction-headline")],
        Stage::Crashed => vec![t!("introduction-crashed")],
        Stage::Elected | Stage::Resumed | Stage::Finished => vec![
            t!("introduction-crashed"),
            t!("introduction-took-over"),
            t!("introduction-nothing-lost"),
        ],
        Stage::NoMajority => vec![t!("introduction-two-down"), t!("introduction-writes-wait")],
    }
}

fn details(run: &Run, stage: Stage) -> String {
    match stage {
        Stage::Unscripted => String::new(),
        Stage::Healthy => t!("introduction-details").to_owned(),
        Stage::Crashed => t!("introduction-waiting").to_owned(),
        Stage::Elected => t!("introduction-elected").to_owned(),
        Stage::Resumed | Stage::Finished => {
            // These stages are not reached before there is a response.
            let duration = i18n::duration(time_to_response_us(run).unwrap_or_default());
            let resumed = t!("introduction-resumed", duration);
            [t!("introduction-elected"), " ", &resumed].concat()
        }
        Stage::NoMajority => t!("introduction-no-majority").to_owned(),
    }
}

fn stage(run: &Run) -> Stage {
    let performed: Vec<Action> = run
        .actions()
        .iter()
        .take_while(|action| action.number < run.moment())
        .map(|action| action.action.clone())
        .collect();
    if performed == [first_crash(), second_crash()].concat() {
        return Stage::NoMajority;
    }
    if performed.is_empty() {
        return Stage::Healthy;
    }
    if performed != first_crash() {
        return Stage::Unscripted;
    }

    let world = run.world();
    if world.leader() != Some(SECOND_LEADER) {
        Stage::Crashed
    } else if time_to_response_us(run).is_none() {
        Stage::Elected
    } else if has_finished(world) {
        Stage::Finished
    } else {
        Stage::Resumed
    }
}

fn has_finished(world: &ScenarioWorld) -> bool {
    world
        .hosts()
        .iter()
        .filter(|host| host.is_up())
        .all(|host| host.node().last_applied() >= LAST_INDEX)
}

/// Returns the time from the crash to the next response, if that is before the playhead.
fn time_to_response_us(run: &Run) -> Option<u64> {
    let crash = run.actions().first()?;
    let response = run.marks().find(|mark| {
        mark.kind == MarkKind::ClientDone && (crash.number..run.moment()).contains(&mark.number)
    })?;
    Some(response.time.0 - crash.time.0)
}

#[cfg(test)]
mod tests {
    use raftworks_sim::Host;

    use super::*;
    use crate::timeline::{Pacer, Plan};

    fn commands(host: &Host) -> Vec<String> {
        let log = host.node().log();
        log.range(Index(1), log.last().index)
            .filter_map(|entry| entry.command())
            .map(crate::describe::command)
            .collect()
    }

    fn perform(run: &mut Run, at: Time, actions: Vec<Action>) {
        run.seek_time(at);
        for action in actions {
            run.act(at, action);
        }
    }

    #[test]
    fn nothing_crashes_unasked() {
        let mut run = run();
        run.seek_time(Time(60_000_000));
        assert_eq!(view(&run).stage, Stage::Healthy);
        assert_eq!(run.world().leader(), Some(FIRST_LEADER));
        assert!(
            run.world()
                .hosts()
                .iter()
                .all(|host| commands(host).len() == 3)
        );
    }

    #[test]
    fn the_story_is_true_and_told_within_six_seconds_whenever_the_user_clicks() {
        let all_writes: Vec<String> = (1..=4).map(|value| format!("x = {value}")).collect();
        // The step does not divide the heartbeat interval, so the clicks fall on different phases
        // of it.
        for click_us in (READY.0..READY.0 + 1_000_000).step_by(3_700) {
            let mut run = run();
            run.seek_time(Time(click_us));
            for host in run.world().hosts() {
                assert_eq!(host.store().get("x"), Some("3"), "at {click_us}");
            }
            perform(&mut run, Time(click_us), first_crash());

            let mut pacer = Pacer::at(&run, Time(click_us));
            let mut stages = vec![view(&run).stage];
            while stages.last() != Some(&Stage::Finished) {
                pacer.advance(&mut run, &mut 1_000.0, Plan::default());
                let (world, stage) = (run.world(), view(&run).stage);
                // The headline is complete with the election. The next write only confirms it.
                let is_told = view(&run).headline.len() == 3;
                if is_told {
                    assert!(commands(&world.hosts()[2]).starts_with(&all_writes[..3]));
                }
                // In screen time, the headline is due after 6 s and the last write after 13 s.
                let limit_ms = if is_told { 13_000.0 } else { 6_000.0 };
                assert!(pacer.screen_ms() < limit_ms, "at {click_us}: {stages:?}");
                let has_leader = world.hosts().iter().any(Host::is_leader);
                assert_eq!(has_leader, stage >= Stage::Elected);
                assert_eq!(world.clients()[0].completed() > 3, stage >= Stage::Resumed);
                stages.push(stage);
            }

            assert!(stages.is_sorted(), "{stages:?}");
            for host in &run.world().hosts()[1..] {
                assert_eq!(commands(host), all_writes);
            }

            let now = run.world().now();
            perform(&mut run, now, second_crash());
            run.seek_time(now.after_us(5_000_000));
            assert_eq!(view(&run).stage, Stage::NoMajority);
            assert_eq!(run.world().leader(), None);
            assert_eq!(commands(&run.world().hosts()[1]), all_writes);
            assert!(run.world().clients()[0].current().is_some());
        }
    }
}
