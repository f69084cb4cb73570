//! Measures how much an action, such as crashing a server, disrupts the cluster: how long it had
//! no working leader, and how long requests waited.

use raftworks_check::OperationRecord;
use raftworks_check::downtime::{Downtime, Outage};
use raftworks_sim::{ClientId, Event, Time};

use super::replicas::ReplicaComparison;
use crate::ScenarioWorld;

/// The start of the period that an [`ImpactReport`] covers. The default is the start of the run.
#[derive(Clone, Copy, Debug, Default)]
pub struct ReportStart {
    event: u64,
    time: Time,
    /// The start of the outage that was in progress, if any.
    outage_start: Option<Time>,
}

impl ReportStart {
    /// Starts a period at the event of an action. `before` is the cluster just before that event.
    pub fn new(before: &ScenarioWorld, action: &Event) -> ReportStart {
        ReportStart {
            event: action.number,
            time: action.time,
            outage_start: before.downtime().and_then(Downtime::outage_start),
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
    /// The requests that were pending at any time in the period.
    pub requests: RequestSummary,
}

/// The outcomes of client requests, and the longest wait among them.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct RequestSummary {
    /// Number of requests that received a response.
    pub answered: usize,
    /// Number of requests that their clients gave up.
    pub abandoned: usize,
    /// Number of requests that are still pending.
    pub pending: usize,
    /// Number of the run's oldest requests that the history has evicted. Most are not counted.
    pub evicted: u64,
    /// The longest wait, or `None` if there was no request. It is a wait for the first working
    /// leader only if there was no other.
    pub longest_wait: Option<Wait>,
}

/// The time from the start of a request until its client had a response or gave up.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Wait {
    /// The client that waited.
    pub client: ClientId,
    /// The time at which it first sent the request. For a request that was stuck long after
    /// startup, the time at which the first leader was working.
    pub start: Time,
    /// The length in microseconds.
    pub length_us: u64,
    /// Whether the request is still pending, or the history may have evicted a longer wait.
    pub is_lower_bound: bool,
    /// Whether the request only waited for the first working leader.
    pub is_startup: bool,
}

impl Wait {
    /// Measures the wait of a request. If it is pending, it has waited until `now`.
    fn new(record: &OperationRecord, world: &ScenarioWorld, now: Time) -> Wait {
        let ended = record.ended();
        let end = ended.map_or(now, |end| end.time);
        let start = start_after_startup(record, end, world);
        let counted_from = start.unwrap_or(record.invoked.time);
        Wait {
            client: record.client,
            start: counted_from,
            length_us: end.0.saturating_sub(counted_from.0),
            is_lower_bound: ended.is_none(),
            is_startup: start.is_none(),
        }
    }
}

/// Returns the time from which a request that waited until `end` no longer waited for the first
/// working leader, or `None` if it waited for nothing else.
fn start_after_startup(record: &OperationRecord, end: Time, world: &ScenarioWorld) -> Option<Time> {
    let startup_end = world.downtime()?.outages().next()?.end?;
    if record.invoked.time >= startup_end {
        return Some(record.invoked.time);
    }

    // A client notices the leader only when it retries, which it does within its timeout.
    let client = world.clients().get(record.client.0 as usize)?;
    if end <= startup_end.after_us(client.settings().timeout_us) {
        return None;
    }
    Some(startup_end)
}

impl RequestSummary {
    /// Sums up the requests that had not ended before `first_event`. Pending ones have waited
    /// until `now`.
    fn new(world: &ScenarioWorld, first_event: u64, now: Time) -> RequestSummary {
        let history = world.history();
        let mut summary = RequestSummary {
            evicted: history.evicted(),
            ..RequestSummary::default()
        };
        for record in history.remembered() {
            if record.ended().is_none_or(|end| end.event >= first_event) {
                summary.add(record, world, now);
            }
        }

        if let Some(wait) = &mut summary.longest_wait {
            wait.is_lower_bound |= summary.evicted > 0;
        }
        summary
    }

    /// Counts one more request of `world`. If it is pending, it has waited until `now`.
    pub fn add(&mut self, record: &OperationRecord, world: &ScenarioWorld, now: Time) {
        match record.ended() {
            Some(_) if record.returned().is_some() => self.answered += 1,
            Some(_) => self.abandoned += 1,
            None => self.pending += 1,
        }

        let wait = Wait::new(record, world, now);
        let rank = |wait: Wait| (!wait.is_startup, wait.length_us, wait.is_lower_bound);
        if self
            .longest_wait
            .is_none_or(|other| rank(wait) > rank(other))
        {
            self.longest_wait = Some(wait);
        }
    }
}

impl ImpactReport {
    /// Measures the period from `action` to `until`. `world` must be the state of a
    /// [`Run`](crate::Run) at `until`.
    pub fn measure(world: &ScenarioWorld, action: ReportStart, until: Time) -> ImpactReport {
        let mut outages = Vec::new();
        for outage in world.downtime().into_iter().flat_map(Downtime::outages) {
            // An action can end an outage without any time passing.
            let was_in_progress = action.outage_start == Some(outage.start);
            let is_over = outage.end.is_some_and(|end| end <= action.time) && !was_in_progress;
            let is_empty = outage.end == Some(outage.start);
            if !is_over && !is_empty {
                outages.push(outage);
            }
        }

        ImpactReport {
            at: action.time,
            until,
            outages,
            replicas: ReplicaComparison::new(world),
            requests: RequestSummary::new(world, action.event, until),
        }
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
