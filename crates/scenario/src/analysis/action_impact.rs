//! Measures how much an action, such as crashing a server, disrupts the cluster: how long writes
//! were unavailable, and how long clients waited.

use crate::ScenarioWorld;
use raftworks_check::downtime::{Downtime, Outage};
use raftworks_sim::{Event, Time};

use super::replicas::ReplicaComparison;

/// The start of the period that an [`ImpactReport`] covers. The default is the start of the run.
#[derive(Clone, Copy, Debug, Default)]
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
    /// The outages since the action, including all of one that was in progress then.
    pub outages: Vec<Outage>,
    /// The differences between the members.
    pub replicas: ReplicaComparison,
    /// Number of client requests that received a response.
    pub answered: usize,
    /// Highest latency among those requests, in microseconds.
    pub max_latency_us: u64,
    /// Number of client requests that are still pending.
    pub pending: usize,
}

impl ImpactReport {
    /// Measures the period from `action` to `until`. `world` must be the state of a
    /// [`Run`](crate::Run) at `until`.
    pub fn measure(world: &ScenarioWorld, action: ReportStart, until: Time) -> ImpactReport {
        let mut outages = Vec::new();
        for outage in world.downtime().into_iter().flat_map(Downtime::outages) {
            // An action can end an outage without any time passing.
            let was_in_progress = action.unavailable_since == Some(outage.start);
            let is_over = outage.end.is_some_and(|end| end <= action.time) && !was_in_progress;
            let is_empty = outage.end == Some(outage.start);
            if !is_over && !is_empty {
                outages.push(outage);
            }
        }

        let mut report = ImpactReport {
            at: action.time,
            until,
            outages,
            replicas: ReplicaComparison::new(world),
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

    /// Returns the total length of the outages, in microseconds.
    pub fn downtime_us(&self) -> u64 {
        self.outages
            .iter()
            .map(|outage| outage.length_us(self.until))
            .sum()
    }

    /// Returns the part of the downtime that preceded the action, in microseconds.
    pub fn earlier_downtime_us(&self) -> u64 {
        self.outages
            .first()
            .map_or(0, |outage| self.at.0.saturating_sub(outage.start.0))
    }

    /// Returns the outage that is still in progress, if there is one.
    pub fn ongoing_outage(&self) -> Option<&Outage> {
        self.outages.last().filter(|outage| outage.end.is_none())
    }
}
