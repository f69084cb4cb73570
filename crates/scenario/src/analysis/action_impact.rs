//! Measures how much an action, such as crashing a server, disrupts the cluster: how long writes
//! were unavailable, how long the members took to catch up, and how long clients waited.

use crate::{Run, ScenarioWorld};
use raftworks_check::downtime::Downtime;
use raftworks_sim::{Action, Event, EventKind, Time};

use super::replicas::ReplicaComparison;

/// The start of the period that an [`ImpactReport`] covers.
#[derive(Clone, Copy, Debug)]
pub struct ReportStart {
    event: u64,
    time: Time,
    /// The start of the outage that was in progress, if any.
    unavailable_since: Option<Time>,
}

impl ReportStart {
    /// Starts a period at the event of an action. `before` is the cluster just before that event.
    pub fn new(before: &ScenarioWorld, action: &Event) -> ReportStart {
        ReportStart {
            event: action.number,
            time: action.time,
            unavailable_since: before.downtime().and_then(Downtime::unavailable_since),
        }
    }
}

/// The impact of an action on the cluster, up to some later moment.
#[derive(Clone, PartialEq, Debug)]
pub struct ImpactReport {
    /// Time of the action.
    pub at: Time,
    /// End of the period that the report covers.
    pub until: Time,
    /// Total [downtime](raftworks_check::downtime) since the action, in microseconds.
    pub downtime_us: u64,
    /// Time for which writes had already been unavailable at the action, in microseconds.
    pub earlier_downtime_us: u64,
    /// Whether writes are still unavailable.
    pub is_unavailable: bool,
    /// Time until every running member was within an election timeout of the leader, in
    /// microseconds. `None` if that has not happened, or if a member has fallen behind again.
    pub caught_up_us: Option<u64>,
    /// The differences between the members.
    pub replicas: ReplicaComparison,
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
    /// Measures the period from `action` to `until`. `world` must be the state of a
    /// [`Run`] at `until`.
    pub fn measure(world: &ScenarioWorld, action: ReportStart, until: Time) -> ImpactReport {
        let downtime = world.downtime();
        let caught_up_at = downtime.and_then(Downtime::caught_up_at);
        let violations = world.violations().iter();
        let mut report = ImpactReport {
            at: action.time,
            until,
            downtime_us: downtime.map_or(0, |downtime| downtime.between(action.time, until)),
            earlier_downtime_us: action.time.0 - action.unavailable_since.unwrap_or(action.time).0,
            is_unavailable: downtime.is_some_and(|downtime| downtime.unavailable_since().is_some()),
            caught_up_us: caught_up_at.map(|at| at.0.saturating_sub(action.time.0)),
            replicas: ReplicaComparison::new(world),
            violations: violations
                .filter(|violation| violation.event >= action.event)
                .count(),
            answered: 0,
            max_latency_us: 0,
            pending: 0,
        };
        for record in world.history().records() {
            match record.returned() {
                Some(returned) if returned.event >= action.event => {
                    let latency_us = returned.time.0 - record.invoked.time.0;
                    report.answered += 1;
                    report.max_latency_us = report.max_latency_us.max(latency_us);
                }
                None if record.ended().is_none() => report.pending += 1,
                _ => {}
            }
        }
        report
    }
}

/// Observes a run and reports on each action other than a client request, up to the next action.
#[derive(Default)]
pub struct ImpactRecorder {
    completed: Vec<(String, ImpactReport)>,
    open: Option<(String, ReportStart)>,
}

impl ImpactRecorder {
    /// Starts a new report if the latest event was an action. Call this after every event.
    pub fn observe(&mut self, run: &Run) {
        let Some(event) = run.world().last_event() else {
            return;
        };
        let EventKind::Acted {
            action,
            skipped: None,
            ..
        } = &event.kind
        else {
            return;
        };
        if action.is_request() || *action == Action::TakeOver {
            return;
        }
        // Simultaneous actions share a report, because their effects cannot be told apart.
        if let Some((text, start)) = &mut self.open
            && start.time == event.time
        {
            *text = format!("{text}, {action}");
            return;
        }
        // The previous report must not include the effects of this action.
        let before = run.world_at(event.number);
        self.close(&before, event.time);
        self.open = Some((action.to_string(), ReportStart::new(&before, event)));
    }

    fn close(&mut self, world: &ScenarioWorld, until: Time) {
        if let Some((text, at)) = self.open.take() {
            let report = ImpactReport::measure(world, at, until);
            self.completed.push((text, report));
        }
    }

    /// Ends the measurement at `until`. Returns each action in scenario syntax with its report.
    /// Simultaneous actions are joined with commas and share a report.
    pub fn finish(mut self, run: &Run, until: Time) -> Vec<(String, ImpactReport)> {
        self.close(run.world(), until);
        self.completed
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use crate::Scenario;

    use super::*;

    fn reports(text: &str) -> Vec<(String, ImpactReport)> {
        let scenario = Arc::new(Scenario::parse(text).unwrap());
        let mut run = Run::new(Arc::clone(&scenario), 1);
        let mut reports = ImpactRecorder::default();
        while run.next_event_by(scenario.until).is_some() {
            reports.observe(&run);
        }
        reports.finish(&run, scenario.until)
    }

    #[test]
    fn reports_crash_and_restart() {
        let text = "servers 3\nuntil 4s\nclient pause 20ms\nwhen leader after 1s crash leader\n\
                    then after 1s restart down\n";
        let reports = reports(text);
        let [(action, crash), (_, restart)] = &reports[..] else {
            panic!("{reports:?}");
        };
        assert_eq!(action, "crash leader");
        assert!(crash.downtime_us > 50_000 && crash.max_latency_us > 50_000);
        assert!(crash.caught_up_us >= Some(crash.downtime_us));
        assert_eq!(restart.downtime_us, 0);
        assert!(restart.caught_up_us.is_some_and(|us| us > 0));
        for report in [crash, restart] {
            assert!(report.replicas.conflicting.is_empty() && !report.is_unavailable);
            assert!(report.violations == 0 && report.answered > 5, "{report:?}");
        }
    }

    #[test]
    fn quorum_loss_leaves_request_pending() {
        let text = "servers 3\nuntil 4s\nclient pause 20ms\nat 2s crash 1\nat 2s crash 2\n";
        let reports = reports(text);
        let [(action, report)] = &reports[..] else {
            panic!("{reports:?}");
        };
        assert_eq!(action, "crash 1, crash 2");
        assert_eq!((report.pending, report.downtime_us), (1, 2_000_000));
        assert!(report.is_unavailable && report.caught_up_us.is_none());
    }

    #[test]
    fn repair_reports_the_outage_before_it() {
        let reports = reports("servers 3\nuntil 4s\nat 1s crash 1 2\nat 2s restart 1\n");
        let earlier_us: Vec<u64> = reports
            .iter()
            .map(|(_, report)| report.earlier_downtime_us)
            .collect();
        assert_eq!(earlier_us, [0, 1_000_000]);
    }

    #[test]
    fn member_that_falls_behind_later_has_not_caught_up() {
        let text = "servers 3\nuntil 4s\nat 10ms timeout 1\nat 1s isolate 3\nat 2s write x=1\n";
        let (_, report) = &reports(text)[1];
        assert_eq!((report.downtime_us, report.caught_up_us), (0, None));
        assert_eq!(report.replicas.behind, [raftworks_sim::ServerId(3)]);
    }
}
