//! Explains the failure of an external implementation.
//!
//! No rule was disabled, so the cause is unknown. The explanation states what the checkers observed
//! and marks each step that violated a property. It predicts no consequences.

use raftworks_check::liveness::LivenessFailure;
use raftworks_check::{Violation, ViolationDetail, liveness};
use raftworks_scenario::Run;
use raftworks_scenario::recording::ReportedFailure;
use raftworks_sim::{Event, EventKind, Note, ServerId};

use super::marks::servers_to_highlight;
use super::relevance::ViolationFocus;
use super::steps::{self, KeyEvent, MAX_LOOK_BACK_EVENTS, MAX_STEPS};
use super::text::{headline, to_sentence};
use super::{Counterexample, CounterexampleStep, Highlights, describe_steps};
use crate::cluster::CauseArrow;
use crate::server_names::named;
use crate::t;

/// The failure that a run of an external implementation shows.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum RecordedFailure {
    /// A safety property was violated, or a server panicked.
    Violation(Violation),
    /// The cluster did not recover in time. The number is the event at which that was decided.
    Liveness(u64, LivenessFailure),
}

impl RecordedFailure {
    /// Returns the number of the event at which the run failed.
    pub fn event(&self) -> u64 {
        match self {
            RecordedFailure::Violation(violation) => violation.event,
            RecordedFailure::Liveness(event, _) => *event,
        }
    }

    /// Returns a sentence that states what was observed.
    pub fn observation(&self) -> String {
        to_sentence(&match self {
            RecordedFailure::Violation(violation) => named(&violation.detail),
            RecordedFailure::Liveness(_, missed) => {
                // Round the time limit down to whole milliseconds, for readability.
                let mut missed = missed.clone();
                if let LivenessFailure::Leader { within_us, .. }
                | LivenessFailure::Responses { within_us, .. } = &mut missed
                {
                    *within_us -= *within_us % 1_000;
                }
                named(&missed)
            }
        })
    }

    /// Returns the name of the violated property.
    pub fn property(&self) -> &'static str {
        match self {
            RecordedFailure::Violation(violation) => violation.property.name(),
            RecordedFailure::Liveness(..) => liveness::NAME,
        }
    }
}

/// Builds the counterexample for `failure`. `run` must have been simulated up to it.
pub fn explain_recording(run: &Run, failure: &RecordedFailure) -> Counterexample {
    let (headline, details) = match failure {
        RecordedFailure::Violation(violation) => violation_text(run, violation),
        RecordedFailure::Liveness(..) => (
            t!("recording-no-recovery").to_owned(),
            failure.observation(),
        ),
    };
    let (focus, servers) = match failure {
        RecordedFailure::Violation(Violation { detail, .. }) => {
            (ViolationFocus::new(detail), violators(detail))
        }
        RecordedFailure::Liveness(..) => (ViolationFocus::default(), Vec::new()),
    };

    // The steps include the first violation among the last `MAX_LOOK_BACK_EVENTS` events, in place
    // of a decisive event.
    let last = failure.event();
    let first = run
        .latest()
        .violations()
        .iter()
        .map(|violation| violation.event)
        .find(|event| event + MAX_LOOK_BACK_EVENTS >= last)
        .unwrap_or(last)
        .min(last);
    let events = steps::key_events(run, &focus, first, last, MAX_STEPS);

    let mut steps = describe_steps(&events, None);
    for (step, key_event) in steps.iter_mut().zip(&events) {
        mark_violations(step, &key_event.event, run.latest().violations());
    }
    if let (RecordedFailure::Liveness(..), Some(step)) = (failure, steps.last_mut()) {
        mark_liveness_failure(step);
    }

    let arrows = votes(&events);
    Counterexample {
        headline,
        details,
        is_story: false,
        property: t!("counterexample-is-violated", property = failure.property()),
        assumptions: Vec::new(),
        steps,
        highlights: vec![(last, Highlights { servers, arrows })],
    }
}

/// Builds the counterexample for a failure that a test reported, and that violates no property.
/// `run` must have been simulated up to it.
pub(crate) fn explain_reported(run: &Run, failure: &ReportedFailure) -> Counterexample {
    let events = match failure.events().checked_sub(1) {
        Some(last) => steps::key_events(run, &ViolationFocus::default(), last, last, MAX_STEPS),
        None => Vec::new(),
    };
    let mut steps = describe_steps(&events, None);
    if let Some(step) = steps.last_mut() {
        step.objection = Some(t!("recording-reported-step").to_owned());
    }

    Counterexample {
        headline: failure.headline().to_owned(),
        details: failure.details().to_owned(),
        is_story: false,
        property: t!("recording-reported").to_owned(),
        assumptions: Vec::new(),
        steps,
        highlights: Vec::new(),
    }
}

/// Returns the headline and the details for a violation.
fn violation_text(run: &Run, violation: &Violation) -> (String, String) {
    let headline = headline(&violation.detail);
    let observation = to_sentence(&violation.detail);
    match (violation.detail, run.latest().node_error()) {
        (ViolationDetail::Aborted(_), Some(error)) => {
            // The headline already names the server.
            (headline, error.message.clone())
        }
        // Only some violations have a short headline of their own.
        _ if headline == observation => {
            let property = violation.property.name();
            (
                t!("counterexample-is-violated", property) + ".",
                observation,
            )
        }
        _ => (headline, observation),
    }
}

/// Adds a note to `step` that names each of the `violations` that its event caused.
fn mark_violations(step: &mut CounterexampleStep, event: &Event, violations: &[Violation]) {
    let mut own: Vec<&Violation> = violations
        .iter()
        .filter(|violation| violation.event == event.number)
        .collect();
    own.dedup_by_key(|violation| violation.property);

    let mut notes = Vec::new();
    for violation in own {
        let property = violation.property.name();
        let detail = named(&violation.detail);
        // A decision is checked once it is durable, and that disk write says nothing by itself.
        if notes.is_empty() && matches!(event.kind, EventKind::Written { .. }) {
            step.sentence = to_sentence(&detail);
            notes.push(t!("counterexample-is-violated", property) + ".");
        } else {
            notes.push(t!("recording-violates", property, detail));
        }
    }
    step.objection = (!notes.is_empty()).then(|| notes.join(" "));
}

/// Describes the last step as the missed deadline. The step's own event is irrelevant: it is merely
/// the event at which the failure was decided.
fn mark_liveness_failure(step: &mut CounterexampleStep) {
    t!("recording-no-recovery").clone_into(&mut step.sentence);
    step.objection = Some(t!("counterexample-is-violated", property = liveness::NAME) + ".");
}

/// Returns the servers on which the violation is visible, each with its label.
fn violators(detail: &ViolationDetail) -> Vec<(ServerId, String)> {
    let label = |server, label: &str| vec![(server, label.to_owned())];
    match *detail {
        ViolationDetail::VoteForOutdated { voter, .. } => {
            label(voter, t!("counterexample-fault-vote-up-to-date.mark"))
        }
        ViolationDetail::TwoVotes { voter, .. } => {
            label(voter, t!("counterexample-fault-one-vote.mark"))
        }
        ViolationDetail::CommitUnjustified { server, .. } => {
            label(server, t!("counterexample-fault-commit-majority.mark"))
        }
        ViolationDetail::CommittedRemoved { server, .. } => {
            label(server, t!("counterexample-fault-keep-unwritten.mark"))
        }
        ViolationDetail::SnapshotWrong { server, .. } => {
            label(server, t!("recording-bad-snapshot"))
        }
        ViolationDetail::Aborted(raftworks_sim::AbortReason::Panicked { server }) => {
            label(server, t!("recording-panicked"))
        }
        _ => servers_to_highlight(detail),
    }
}

/// Returns an arrow for a vote that was granted in the last event.
fn votes(events: &[KeyEvent]) -> Vec<CauseArrow> {
    events
        .last()
        .into_iter()
        .flat_map(|key_event| &key_event.event.notes)
        .filter_map(|(voter, note)| match note {
            Note::VoteGranted { candidate, .. } => Some(CauseArrow {
                from: *voter,
                to: *candidate,
                label: t!("counterexample-vote").to_owned(),
                is_faulty: true,
            }),
            _ => None,
        })
        .collect()
}
