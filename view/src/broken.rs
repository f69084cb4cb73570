//! Explains a failed run as a short counterexample: the few events that led to the failure, and the
//! servers and messages to highlight. One step is marked as decisive, because a disabled rule would
//! have changed its outcome.
//!
//! The first violated property is often only a precursor. For example, a server votes twice before
//! a term has two leaders. The counterexample explains the harmful violation, not the precursor.

mod decisive;
mod failure;
mod steps;
mod stuck;

pub use failure::{failure_without, worst};

use raftworks_sim::{
    Detail, Event, EventKind, MessageKind, Note, Rule, Run, ServerId, Term, Violation,
};

use crate::t;
use crate::{told, words};
use steps::{About, Moment};

/// An explanation of a failed run, ready for display.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Broken {
    /// One-sentence description of the failure.
    pub headline: String,
    /// The consequence of the failure, followed by the rule that prevents it or the meaning of the
    /// violated property.
    pub more: String,
    /// Text that names the violated property, or reports that the cluster makes no progress.
    pub property: String,
    /// The events that led to the failure, in order. The failure itself is last.
    pub steps: Vec<StepView>,
    /// Servers to highlight, each with its label.
    pub wrong: Vec<(ServerId, String)>,
    /// Messages to draw, as `(from, to, label, is_faulty)`.
    pub arrows: Vec<(ServerId, ServerId, String, bool)>,
}

impl Broken {
    /// Returns the number of the failing event, at which playback stops.
    pub fn failed_at(&self) -> u64 {
        self.steps.last().map_or(0, |step| step.event)
    }
}

/// One event in a [`Counterexample`].
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StepView {
    /// The event number.
    pub event: u64,
    /// Virtual time of the event, in microseconds.
    pub time_us: u64,
    /// Description of the event.
    pub sentence: String,
    /// Explanation of which rule forbids this step. Set only on the decisive step.
    pub says_no: Option<String>,
}

/// Returns the number of the event at which the run fails and playback should stop, if any.
///
/// If only precursors have been violated so far, this simulates ahead on a fork, so the event may
/// lie beyond the part of the run simulated so far. With a rule disabled, a precursor that leads to
/// no harm does not count as a failure.
///
/// This can take milliseconds. Call it after a new violation, not on every frame.
pub fn failure(run: &Run) -> Option<u64> {
    match failure::found(run) {
        Some(violation) => Some(violation.event),
        None => stuck::stuck(run).and_then(|_| end(run)),
    }
}

/// Builds the counterexample for `run`, or returns `None` if the run has not failed.
///
/// ```
/// use std::sync::Arc;
///
/// use raftworks_sim::{Rule, Run, Scenario};
/// use raftworks_view::broken::broken;
/// use raftworks_view::rules::example;
///
/// // In this scenario, a server may vote twice in one term.
/// let rule = Rule::find("one-vote").unwrap();
/// let scenario = Scenario::parse(example(rule)).unwrap();
/// let (seed, until) = (scenario.seed, scenario.until);
/// let mut run = Run::new(Arc::new(scenario), seed).with_outline();
/// run.seek_time(until);
///
/// let counterexample = broken(&run).unwrap();
/// assert!(counterexample.steps.len() >= 2);
/// ```
pub fn broken(run: &Run) -> Option<Broken> {
    match failure::found(run) {
        Some(found) => {
            let mut run = run.fork();
            run.seek(found.event + 1);
            Some(violated(&run, &found))
        }
        None => stood_still(run),
    }
}

fn violated(run: &Run, found: &Violation) -> Broken {
    let missing = decisive::decisive(run, found);
    let first = run.latest().violations().first().unwrap_or(found);
    let lie = missing
        .is_none()
        .then(|| steps::last_lie(run, found.event))
        .flatten();
    let guilty = missing.map_or(lie.unwrap_or(first.event), |(_, event)| event);
    let moments = steps::moments(run, &About::new(&found.detail), guilty, found.event);
    let (headline, then) = words::failure(&found.detail);
    let mut wrong = marked(&found.detail);
    let lied = moments
        .iter()
        .find(|moment| lie == Some(moment.event.number));
    let meaning = words::property_text(found.property).meaning;
    let (more, fault, says_no) = match (missing, lied) {
        (Some((rule, _)), _) => {
            let (server, fault, mark) = fault(&moments, guilty, rule);
            if wrong.iter().all(|(other, _)| *other != server) {
                wrong.push((server, mark));
            }
            (words::prevents(rule), fault, words::rule_says_no(rule))
        }
        (None, Some(lied)) => (
            meaning.to_owned(),
            words::event_sentence(&lied.event).text,
            match run.world().proofs().first() {
                Some(proof) => t!("counterexample-proven", culprit = proof.culprit),
                None => t!("counterexample-believed").to_owned(),
            },
        ),
        (None, None) => (
            meaning.to_owned(),
            words::sentence(&words::detail(&first.detail)),
            words::raft_says_no(first.property),
        ),
    };
    let mut steps = steps(&moments, guilty, &fault, &says_no);
    if let Some(last) = moments.last() {
        tell_failure(&mut steps, &last.event, &found.detail);
    }
    Broken {
        headline,
        more: format!("{then} {more}").trim_start().to_owned(),
        property: t!(
            "counterexample-is-violated",
            property = found.property.name()
        ),
        arrows: arrows(&moments, guilty),
        steps,
        wrong,
    }
}

/// Builds the counterexample for a run that violates no property but makes no progress.
fn stood_still(run: &Run) -> Option<Broken> {
    let (rule, guilty) = stuck::stuck(run)?;
    let moments = steps::moments(run, &About::default(), guilty, end(run)?);
    let (server, fault, mark) = fault(&moments, guilty, rule);
    let mut steps = steps(&moments, guilty, &fault, &words::rule_says_no(rule));
    if let Some(last) = steps.last_mut().filter(|last| last.says_no.is_none()) {
        t!("counterexample-stays-so").clone_into(&mut last.sentence);
    }
    let scenario = run.scenario();
    let about = told(run.world(), &scenario.about);
    Some(Broken {
        headline: format!("{}.", told(run.world(), &scenario.title)),
        more: format!("{about} {}", words::prevents(rule)),
        property: t!("counterexample-stands-still").to_owned(),
        arrows: arrows(&moments, guilty),
        steps,
        wrong: vec![(server, mark)],
    })
}

/// Returns the number of the last event before the scenario's end time.
fn end(run: &Run) -> Option<u64> {
    let events = run.outline()?.moment_at(run.scenario().until);
    events.checked_sub(1)
}

/// Converts events to steps. The decisive step is described by `fault` and `objection` instead of
/// its usual caption.
fn steps(moments: &[Moment], guilty: u64, fault: &str, says_no: &str) -> Vec<StepView> {
    let all = moments.iter().map(|moment| {
        let is_guilty = moment.event.number == guilty;
        StepView {
            event: moment.event.number,
            time_us: moment.event.time.0,
            sentence: if is_guilty {
                fault.to_owned()
            } else {
                words::event_sentence(&moment.event).text
            },
            says_no: is_guilty.then(|| says_no.to_owned()),
        }
    });
    all.collect()
}

/// Describes the failure in the last step, for failures that the event's own caption does not
/// reveal. If the last step is the decisive one, appends a separate step for the same event.
fn tell_failure(steps: &mut Vec<StepView>, event: &Event, seen: &Detail) {
    let failure = match seen {
        Detail::TwoLeaders { second, term, .. } => {
            t!("counterexample-leads-too", server = second, term)
        }
        Detail::AppliedDifferently { server, index } | Detail::StatesDiffer { server, index } => {
            t!("counterexample-applies-other", server, index)
        }
        Detail::ChangedTwice { index, .. } => t!("counterexample-applies-again", index),
        _ => return,
    };
    match steps.last_mut() {
        Some(last) if last.says_no.is_none() => last.sentence = failure,
        _ => steps.push(StepView {
            event: event.number,
            time_us: event.time.0,
            sentence: failure,
            says_no: None,
        }),
    }
}

/// Returns the server that broke `rule` in the decisive event, a description of what it did, and
/// its label.
fn fault(moments: &[Moment], guilty: u64, rule: Rule) -> (ServerId, String, String) {
    let moment = moments.iter().find(|moment| moment.event.number == guilty);
    let server = moment.and_then(Moment::server).unwrap_or(ServerId(1));
    let (sentence, label) = words::fault_text(rule, server);
    (server, sentence, label.to_owned())
}

/// Returns the servers on which the violation is visible, each with its label.
fn marked(seen: &Detail) -> Vec<(ServerId, String)> {
    match *seen {
        Detail::TwoLeaders { first, second, .. } => [first, second]
            .map(|leader| (leader, t!("counterexample-leader").to_owned()))
            .to_vec(),
        Detail::LeaderLacks { leader, index, .. } => {
            vec![(leader, t!("counterexample-lacks", index))]
        }
        Detail::AppliedDifferently { server, index } | Detail::StatesDiffer { server, index } => {
            vec![(server, t!("counterexample-other-entry", index))]
        }
        _ => Vec::new(),
    }
}

/// Returns arrows for the votes granted in `events` and for the message delivered in the decisive
/// event.
fn arrows(moments: &[Moment], guilty: u64) -> Vec<(ServerId, ServerId, String, bool)> {
    let mut votes: Vec<(ServerId, Term)> = Vec::new();
    let mut arrows: Vec<(ServerId, ServerId, String, bool)> = Vec::new();
    for moment in moments {
        let is_guilty = moment.event.number == guilty;
        let mut notes = moment.event.notes.iter();
        let vote = notes.find_map(|(voter, note)| match *note {
            Note::VoteGranted { candidate, term } => Some((*voter, candidate, term)),
            _ => None,
        });
        if let Some((voter, candidate, term)) = vote {
            let again = votes.contains(&(voter, term));
            let label = if again {
                t!("counterexample-another-vote")
            } else {
                t!("counterexample-a-vote")
            };
            votes.push((voter, term));
            arrows.push((voter, candidate, label.to_owned(), is_guilty || again));
        } else if is_guilty
            && let EventKind::Delivered { message, .. } = &moment.event.kind
            && let Some((from, to)) = message.servers()
        {
            let label = match message.kind {
                MessageKind::RequestVoteReply => t!("counterexample-a-vote"),
                other => words::message_name(other),
            };
            arrows.retain(|(other, then, ..)| (*other, *then) != (from, to));
            arrows.push((from, to, label.to_owned(), true));
        }
    }
    arrows
}

#[cfg(test)]
mod tests;
