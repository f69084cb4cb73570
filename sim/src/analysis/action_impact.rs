//! Measures how much an action, such as crashing a server, disrupts the cluster. It reports how
//! long writes could not be committed, how long the servers took to catch up, and how long clients
//! waited.

use crate::check::availability::{Availability, QuorumAnalysis};
use crate::{Action, EventKind, Host, Index, OperationRecord, Run, Time, World};

/// Maximum number of events processed per call to [`ImpactWatcher::advance`].
const MAX_EVENTS_PER_CALL: u32 = 1_000;

/// The impact of one action on the cluster, measured until the next action.
#[derive(Clone, PartialEq, Debug)]
pub struct ImpactReport {
    /// Time of the action.
    pub at: Time,
    /// The action in scenario syntax. Simultaneous actions are joined with commas.
    pub action: String,
    /// Total time without a leader that could commit writes, in microseconds.
    pub downtime_us: u64,
    /// Time until the cluster was available and every running server had applied all committed
    /// entries, in microseconds. `None` if that never happened.
    pub caught_up_us: Option<u64>,
    /// Whether all running servers agree on the committed entries and on the resulting state.
    pub consistent: bool,
    /// Number of property violations since the action.
    pub violations: usize,
    /// Number of client requests that received a response.
    pub answered: usize,
    /// Highest latency among those requests, in microseconds.
    pub max_latency_us: u64,
    /// Number of client requests that are still pending.
    pub pending: usize,
}

impl ImpactReport {
    fn is_complete(&self, world: &World) -> bool {
        world.now() > self.at
            && self.caught_up_us.is_some_and(|us| {
                let mut records = world.history().records();
                let is_served = |it: &OperationRecord| {
                    it.ended().is_some() || it.invoked.time.0 > self.at.0 + us
                };
                records.all(is_served)
            })
    }
}

/// Observes a run and produces an [`ImpactReport`] for each action other than a client request.
#[derive(Default)]
pub struct ImpactRecorder {
    completed: Vec<ImpactReport>,
    open: Option<ImpactReport>,
    /// Time of the last observed event.
    last_event_time: Time,
    is_unavailable: bool,
}

impl ImpactRecorder {
    /// Updates the current report, or starts a new one. Call this after every event.
    pub fn observe(&mut self, world: &World) {
        let now = world.now();
        self.advance_to(now);
        self.is_unavailable = !matches!(
            QuorumAnalysis::new(world).availability(),
            Availability::Available(_)
        );
        if let Some(report) = &mut self.open
            && !self.is_unavailable
            && report.caught_up_us.is_none()
            && have_caught_up(world)
        {
            report.caught_up_us = Some(now.0 - report.at.0);
        }
        let Some(EventKind::Acted {
            action,
            skipped: None,
            ..
        }) = world.last_event().map(|event| &event.kind)
        else {
            return;
        };
        if action.is_request() || *action == Action::TakeOver {
            return;
        }
        let simultaneous = self.open.as_mut().filter(|open| open.at == now);
        if let Some(open) = simultaneous {
            open.action = format!("{}, {action}", open.action);
            open.caught_up_us = None;
            return;
        }
        self.close(world);
        self.open = Some(ImpactReport {
            at: now,
            action: action.to_string(),
            downtime_us: 0,
            caught_up_us: None,
            consistent: true,
            violations: world.violations().len(),
            answered: 0,
            max_latency_us: 0,
            pending: 0,
        });
    }

    /// Advances to `until`, counting the elapsed time as downtime if the cluster is unavailable.
    fn advance_to(&mut self, until: Time) {
        let elapsed_us = until.0.saturating_sub(self.last_event_time.0);
        if let Some(report) = self.open.as_mut().filter(|_| self.is_unavailable) {
            report.downtime_us += elapsed_us;
        }
        self.last_event_time = until;
    }

    fn close(&mut self, world: &World) {
        let Some(mut report) = self.open.take() else {
            return;
        };
        report.consistent = servers_agree(world);
        report.violations = world.violations().len() - report.violations;
        for record in world.history().records() {
            match record.returned() {
                Some(returned) if returned.time >= report.at => {
                    let latency_us = returned.time.0 - record.invoked.time.0;
                    report.answered += 1;
                    report.max_latency_us = report.max_latency_us.max(latency_us);
                }
                None if record.ended().is_none() => report.pending += 1,
                _ => {}
            }
        }
        self.completed.push(report);
    }

    /// Ends the measurement at `until` and returns all reports in order.
    pub fn finish(mut self, world: &World, until: Time) -> Vec<ImpactReport> {
        self.advance_to(until);
        self.close(world);
        self.completed
    }
}

/// Incrementally measures the impact of the next action in a run.
pub struct ImpactWatcher {
    run: Run,
    recorder: ImpactRecorder,
}

impl ImpactWatcher {
    /// Creates a watcher for `run`, whose playhead must be just before the action.
    pub fn new(run: Run) -> ImpactWatcher {
        ImpactWatcher {
            run,
            recorder: ImpactRecorder::default(),
        }
    }

    /// Processes a bounded batch of events, stopping at event index `until`.
    ///
    /// Returns the report once every running server has caught up and all requests issued up to
    /// that point have ended. Returns `None` until then.
    pub fn advance(&mut self, until: u64) -> Option<ImpactReport> {
        for _ in 0..MAX_EVENTS_PER_CALL {
            if self.run.moment() >= until {
                return None;
            }
            self.run.step_forward()?;
            let world = self.run.world();
            self.recorder.observe(world);
            // A skipped action opens no report.
            if self.recorder.open.as_ref()?.is_complete(world) {
                let recorder = std::mem::take(&mut self.recorder);
                return recorder.finish(world, world.now()).pop();
            }
        }
        None
    }
}

fn running(world: &World) -> impl Iterator<Item = &Host> {
    world.hosts().iter().filter(|host| host.is_up())
}

fn have_caught_up(world: &World) -> bool {
    let committed = running(world).map(|host| host.node().commit_index()).max();
    let committed = committed.unwrap_or(Index(0));
    running(world).all(|host| host.node().last_applied() >= committed)
}

/// Returns whether all running servers agree on their committed entries and applied state.
///
/// By Log Matching (§5.3), it is enough to compare terms at the lower of two commit indexes.
fn servers_agree(world: &World) -> bool {
    let mut pairs = running(world).flat_map(|a| running(world).map(move |b| (a, b)));
    pairs.all(|(a, b)| {
        let (one, other) = (a.node(), b.node());
        let common = one.commit_index().min(other.commit_index());
        let terms = (one.log().term_at(common), other.log().term_at(common));
        let same_log = !matches!(terms, (Some(one), Some(other)) if one != other);
        // Witnesses store no commands, so they have no state to compare.
        let have_commands = one.has_commands() && other.has_commands();
        let same_applied_index = have_commands && one.last_applied() == other.last_applied();
        same_log && (!same_applied_index || a.store().digest() == b.store().digest())
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Scenario;
    use std::sync::Arc;

    fn reports(text: &str) -> Vec<ImpactReport> {
        let scenario = Arc::new(Scenario::parse(text).unwrap());
        let mut world = World::new(Arc::clone(&scenario), 1);
        let mut reports = ImpactRecorder::default();
        while world.next_time().is_some_and(|time| time <= scenario.until) {
            world.step();
            reports.observe(&world);
        }
        reports.finish(&world, scenario.until)
    }

    #[test]
    fn reports_crash_and_restart() {
        let text = "servers 3\nuntil 4s\nclient pause 20ms\nwhen leader after 1s crash leader\n\
                    then after 1s restart down\n";
        let reports = reports(text);
        let [crash, restart] = &reports[..] else {
            panic!("{reports:?}");
        };
        assert_eq!(crash.action, "crash leader");
        assert!(crash.downtime_us > 50_000 && crash.max_latency_us > 50_000);
        assert_eq!(restart.downtime_us, 0);
        assert!(restart.caught_up_us.is_some_and(|us| us > 0));
        for report in &reports {
            let is_healthy = report.consistent && report.violations == 0 && report.answered > 5;
            assert!(is_healthy, "{report:?}");
        }
    }

    #[test]
    fn quorum_loss_leaves_request_pending() {
        let text = "servers 3\nuntil 4s\nclient pause 20ms\nat 2s crash 1\nat 2s crash 2\n";
        let reports = reports(text);
        assert_eq!(reports.len(), 1, "{reports:?}");
        assert_eq!(reports[0].action, "crash 1, crash 2");
        assert_eq!(reports[0].pending, 1);
        assert!(reports[0].downtime_us > 1_000_000, "{reports:?}");
    }
}
