//! Computes how much is left of each server's election timeout ring.
//!
//! A scenario can force a timeout long before the timer would expire. The ring then drains while
//! that step approaches, so that no election seems to start without a reason.

use raftworks_scenario::{Directive, ScenarioStep, ScenarioWorld, Schedule, UpcomingStep};
use raftworks_sim::{Action, Host, Selector, ServerId, Time};

/// The election timeout rings of a cluster, between two events.
#[derive(Default)]
pub(super) struct ElectionTimers {
    /// The longest election timeout in the cluster. It is a full ring, so that all rings have the
    /// same scale.
    longest_us: u64,
    forced: Vec<ForcedTimeout>,
}

/// A timeout that the scenario is about to force.
struct ForcedTimeout {
    server: ServerId,
    at: Time,
    /// Time between the scheduling of the step and `at`.
    notice_us: u64,
}

impl ElectionTimers {
    /// Reads the timers and the scheduled steps of `world`.
    pub(super) fn new(world: &ScenarioWorld) -> ElectionTimers {
        let longest_us = world
            .hosts()
            .iter()
            .map(|host| host.node().config().election_timeout_max_us)
            .max();
        ElectionTimers {
            longest_us: longest_us.unwrap_or(0).max(1),
            forced: forced_timeouts(world),
        }
    }

    /// Returns the fraction of the ring of `host` that is left at `now_us`, from 0 to 1. It is 0
    /// for a leader and for a server that is down.
    pub(super) fn left(&self, host: &Host, now_us: u64) -> f64 {
        let Some(deadline) = election_deadline(host) else {
            return 0.0;
        };

        // The deadline is on the server's local clock, so convert the time to that clock too.
        let now = host.clock().local_time(Time(now_us));
        let left = deadline.0.saturating_sub(now.0) as f64 / self.longest_us as f64;

        // A forced timeout drains a full ring within its notice, or within half the longest timeout
        // if that is shorter. The ring shows whichever timeout leaves the least.
        self.forced
            .iter()
            .filter(|forced| forced.server == host.id())
            .map(|forced| {
                let drain_us = forced.notice_us.min(self.longest_us / 2).max(1);
                forced.at.0.saturating_sub(now_us) as f64 / drain_us as f64
            })
            .fold(left.min(1.0), f64::min)
    }
}

/// Returns when the election timer of `host` expires on its local clock, if it is running and
/// known.
pub(super) fn election_deadline(host: &Host) -> Option<Time> {
    let node = host.node();
    if !host.is_up() || node.is_leader() {
        return None;
    }
    node.timer()
}

/// Returns the timeouts that the steps scheduled so far will force.
fn forced_timeouts(world: &ScenarioWorld) -> Vec<ForcedTimeout> {
    let steps = &world.scenario().steps;
    if !steps.iter().any(|step| timeout_target(step).is_some()) {
        return Vec::new();
    }

    let mut forced = Vec::new();
    for UpcomingStep { at, step: due } in world.upcoming_steps() {
        let Some(at) = at else {
            continue;
        };
        let notice_us = match due.when {
            Schedule::At(time) => time.0.saturating_add(due.delay_us),
            Schedule::Every { every_us, .. } => every_us,
            Schedule::On(_) | Schedule::Now => due.delay_us,
            // The user's own action came without notice.
            Schedule::Saved { .. } => continue,
        };

        let Some(position) = steps.iter().position(|step| *step == due) else {
            continue;
        };
        let is_future = at > world.now();
        let servers = simultaneous_steps(&steps[position..], is_future)
            .iter()
            .filter_map(timeout_target)
            .flat_map(|target| world.resolve(target));
        forced.extend(servers.map(|server| ForcedTimeout {
            server,
            at,
            notice_us,
        }));
    }
    forced
}

/// Returns the first of `steps` and those that follow it without delay.
///
/// They end before an invitation, which waits for the user, and before a caption. If they are in
/// the future, they run past one caption, so that a ring is already empty when the caption just
/// before its timeout appears.
fn simultaneous_steps(steps: &[ScenarioStep], is_future: bool) -> &[ScenarioStep] {
    let max_captions = usize::from(is_future);
    let mut captions = 0;
    for (position, step) in steps.iter().enumerate() {
        if matches!(step.directive, Directive::Say { .. } | Directive::Ask(_)) {
            captions += 1;
        }

        let is_immediate = step.then && step.when == Schedule::Now && step.delay_us == 0;
        let is_later = position > 0 && !is_immediate;
        let is_invitation = matches!(step.directive, Directive::Invite(_));
        if is_later || is_invitation || captions > max_captions {
            return &steps[..position];
        }
    }
    steps
}

fn timeout_target(step: &ScenarioStep) -> Option<&Selector> {
    match &step.directive {
        Directive::Act(Action::TimeOut(target) | Action::Campaign(target)) => Some(target),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run_of;

    const SLOW_TIMERS: &str = "servers 3\nelection-timeout 10s..11s\n";

    /// Returns what is left of each server's ring, from 0 (empty) to 10 (full).
    fn rings(world: &ScenarioWorld, now_us: u64) -> Vec<u32> {
        let timers = ElectionTimers::new(world);
        let tenths = |host| (timers.left(host, now_us) * 10.0).round() as u32;
        world.hosts().iter().map(tenths).collect()
    }

    #[test]
    fn ring_drains_and_is_empty_for_the_leader() {
        let run = run_of("servers 3\n", 0);
        // No timeout is longer than 300 ms, so 100 ms take at least three tenths of a ring.
        assert!(rings(run.world(), 100_000)[0] + 3 <= rings(run.world(), 0)[0]);

        let run = run_of("servers 3\nat 1ms timeout 1\n", 1_000_000);
        assert!(matches!(
            rings(run.world(), 1_000_000)[..],
            [0, 1..=10, 1..=10]
        ));
    }

    #[test]
    fn a_pending_read_does_not_drain_the_ring() {
        let text = format!(
            "{SLOW_TIMERS}option read-timeout 1s\n\
             at 1ms timeout 1\nat 100ms crash 1\nthen read x to 2\n"
        );
        let run = run_of(&text, 200_000);

        let reader = run.world().hosts()[1].node();
        assert!(reader.deadline() < reader.timer(), "the read expires first");
        assert!(rings(run.world(), 200_000)[1] >= 9);
    }

    #[test]
    fn scheduled_timeouts_drain_only_their_rings() {
        let run = run_of(
            &format!("{SLOW_TIMERS}at 40ms timeout 1\nthen timeout 2\n"),
            0,
        );
        assert!(matches!(
            rings(run.world(), 0)[..],
            [9 | 10, 9 | 10, 9 | 10]
        ));
        assert!(matches!(rings(run.world(), 20_000)[..], [5, 5, 9 | 10]));
        assert!(matches!(rings(run.world(), 40_000)[..], [0, 0, 9 | 10]));
    }

    #[test]
    fn ring_is_empty_at_the_caption_just_before_a_timeout() {
        let text = format!(
            "{SLOW_TIMERS}at 0s say \"One.\"\nthen say \"Two.\"\nthen say \"Three.\"\nthen timeout 1\n"
        );
        let mut run = run_of(&text, 0);

        // Each caption is one event, so "Two." is on screen after two of them.
        run.seek(2);
        assert!(rings(run.world(), 0)[0] >= 9);

        run.seek(3);
        assert_eq!(&*run.world().caption().unwrap().text, "Three.");
        assert_eq!(rings(run.world(), 0)[0], 0);
    }
}
