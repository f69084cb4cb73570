//! Explains a failed run as a counterexample: a short list of the events that led to the failure,
//! with servers and messages to highlight. Any assumption of Raft that the run has broken, for
//! example by wiping a disk, is named before the events. In the handwritten example of a disabled
//! rule, the event that breaks the rule is marked as *decisive*.
//!
//! The first violated property is often only a precursor. For example, a server votes twice before
//! a term has two leaders. The counterexample explains the harmful violation, not the precursor.

mod assumptions;
mod decisive;
mod ending;
mod failure;
mod forged_votes;
mod lies;
mod marks;
mod observation;
mod recorded;
mod relevance;
mod stall;
mod steps;
mod text;

pub use assumptions::BrokenAssumption;
use assumptions::broken_assumptions;
pub(crate) use failure::most_serious;
pub use failure::worst_violation;
use raftworks_check::Violation;
use raftworks_scenario::{Run, Scenario};
use raftworks_sim::{Rule, ServerId};
pub(crate) use recorded::explain_reported;
pub use recorded::{RecordedFailure, explain_recording};
use relevance::ViolationFocus;
use steps::{KeyEvent, LaterRepair, MAX_STEPS, MAX_STEPS_WITH_CULPRIT, Repair};
use text::{disabled_rule_text, property_objection, rule_objection, to_sentence};

use crate::cluster::CauseArrow;
use crate::describe::FaultText;
use crate::i18n::duration;
use crate::markup::emphasis;
use crate::{describe, t};

/// An explanation of a failed run, ready for display.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Counterexample {
    /// One-sentence description of the failure.
    pub headline: String,
    /// The observed violation, followed by the disabled rule or the meaning of the violated
    /// property.
    pub details: String,
    /// Whether the headline and the details are an example's story of the whole run. Otherwise,
    /// they describe the cluster only at the failure.
    pub is_story: bool,
    /// Text that names the violated property, or reports that the cluster makes no progress.
    pub property: String,
    /// The assumptions of Raft that the run broke before it failed. They precede the steps.
    pub assumptions: Vec<BrokenAssumption>,
    /// The events that led to the failure, in order. The last step says what went wrong.
    pub steps: Vec<CounterexampleStep>,
    /// Marks for the cluster view, each with the number of the event after which it is drawn.
    highlights: Vec<(u64, Highlights)>,
}

/// Marks for the cluster view that describe the state after one event.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Highlights {
    /// Servers to highlight, each with its label.
    pub servers: Vec<(ServerId, String)>,
    /// Messages to draw.
    pub arrows: Vec<CauseArrow>,
}

impl Counterexample {
    /// Returns the number of the failing event, at which playback stops.
    pub fn failed_at(&self) -> u64 {
        self.steps.last().map_or(0, |step| step.event)
    }

    /// Returns the sentences of the broken assumptions that the details do not state already.
    pub fn further_assumptions(&self) -> impl Iterator<Item = String> {
        self.assumptions
            .iter()
            .map(BrokenAssumption::text)
            .filter(|text| !self.details.contains(text))
    }

    /// Returns the index of the step whose result the first `moment` events show, if there is one.
    pub fn step_at(&self, moment: u64) -> Option<usize> {
        self.steps.iter().rposition(|step| step.event + 1 == moment)
    }

    /// Returns the marks to draw after the first `moment` events. Only the decisive step and the
    /// failure have any.
    pub fn highlights_at(&self, moment: u64) -> Option<&Highlights> {
        self.highlights
            .iter()
            .find_map(|(event, highlights)| (event + 1 == moment).then_some(highlights))
    }
}

/// One event in a [`Counterexample`].
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CounterexampleStep {
    /// The event number.
    pub event: u64,
    /// Virtual time of the event, in microseconds.
    pub time_us: u64,
    /// Description of the event.
    pub sentence: String,
    /// The rule that forbids this step, or the property that first fails in it. Set only on the
    /// decisive step.
    pub objection: Option<String>,
}

impl CounterexampleStep {
    /// Returns whether the step only says that `violation` occurred.
    pub fn restates(&self, violation: &Violation) -> bool {
        self.objection == Some(property_objection(violation.property))
            || self.sentence == to_sentence(&violation.detail)
    }
}

/// Returns the number of the event at which the run fails and playback should stop, if any.
///
/// If only precursors have been violated so far, this simulates ahead on a fork, so the event may
/// lie beyond the part of the run simulated so far. With a rule disabled, a precursor that leads to
/// no harm does not count as a failure.
///
/// This can take milliseconds. Call it after a new violation, not on every frame.
pub fn failure_event(run: &Run) -> Option<u64> {
    match failure::failing_violation(run) {
        Some(violation) => Some(violation.event),
        None => stall::find_stall(run).and_then(|_| last_scenario_event(run)),
    }
}

/// Builds the counterexample for `run`, or returns `None` if the run has not failed.
///
/// ```
/// use std::sync::Arc;
///
/// use raftworks_scenario::{Run, Scenario};
/// use raftworks_sim::Rule;
/// use raftworks_view::explain::counterexample::find_counterexample;
/// use raftworks_view::scenarios::rule_examples::example;
///
/// // In this scenario, a server may vote twice in one term.
/// let rule = Rule::find("one-vote").unwrap();
/// let scenario = Scenario::parse(example(rule)).unwrap();
/// let (seed, until) = (scenario.seed, scenario.until);
/// let mut run = Run::new(Arc::new(scenario), seed).with_event_index();
/// run.seek_time(until);
///
/// let counterexample = find_counterexample(&run).unwrap();
/// assert!(counterexample.steps.len() >= 2);
/// ```
pub fn find_counterexample(run: &Run) -> Option<Counterexample> {
    let Some(violation) = failure::failing_violation(run) else {
        return explain_stall(run);
    };

    let mut run = run.fork();
    run.seek(violation.event + 1);
    if run.world().capabilities().is_some() {
        let failure = RecordedFailure::Violation(violation);
        return Some(explain_recording(&run, &failure));
    }
    Some(explain_violation(&run, &violation))
}

/// Builds the counterexample for `violation`, whose event `run` has just executed.
fn explain_violation(run: &Run, violation: &Violation) -> Counterexample {
    let assumptions = broken_assumptions(run, violation.event);
    let cause = find_cause(run, violation, &assumptions);
    let (events, blame) = events_and_blame(run, violation, cause);

    let headline = text::headline(&violation.detail);
    let observation = observation::observation(run, violation);

    let mut steps = describe_steps(&events, Some(&blame));
    let ending = ending::violation_ending(run.world(), violation);
    end_with(&mut steps, ending.unwrap_or_else(|| observation.clone()));

    let explanation = match cause {
        Some(Cause::BrokenRule { rule, .. }) => disabled_rule_text(rule),
        _ => describe::property_meaning(violation.property).to_owned(),
    };
    // Only some violations have a short headline of their own.
    let details = if headline == observation {
        explanation
    } else {
        format!("{observation} {explanation}")
    };

    let violators = marks::servers_to_highlight(&violation.detail);
    let mut highlights = marks::highlights(&events, &blame, &violators);
    if let Some((_, at_failure)) = highlights.first_mut() {
        forged_votes::add_arrows(&mut at_failure.arrows, run, violation);
    }
    Counterexample {
        headline,
        details,
        is_story: false,
        property: t!(
            "counterexample-is-violated",
            property = violation.property.name()
        ),
        assumptions,
        steps,
        highlights,
    }
}

fn events_and_blame(
    run: &Run,
    violation: &Violation,
    cause: Option<Cause>,
) -> (Vec<KeyEvent>, Blame) {
    let first = run.latest().violations().first().unwrap_or(violation);
    let focus = ViolationFocus::new(&violation.detail);
    let select = |decisive_event, max_steps| {
        steps::key_events(run, &focus, decisive_event, violation.event, max_steps)
    };

    match cause {
        Some(Cause::BrokenRule { rule, event }) => {
            let events = select(event, MAX_STEPS_WITH_CULPRIT);
            let blame = Blame::rule(&events, event, rule);
            (events, blame)
        }
        Some(Cause::Lie { event }) => {
            let events = select(event, MAX_STEPS_WITH_CULPRIT);
            let blame = match find_event(&events, event) {
                Some(lie) => Blame::lie(lie),
                None => Blame::first_violation(event, first),
            };
            (events, blame)
        }
        None => {
            let events = select(first.event, MAX_STEPS);
            (events, Blame::first_violation(first.event, first))
        }
    }
}

#[derive(Clone, Copy)]
enum Cause {
    /// A server broke a disabled rule.
    BrokenRule { rule: Rule, event: u64 },
    /// An attacker sent a false message.
    Lie { event: u64 },
}

fn find_cause(run: &Run, violation: &Violation, assumptions: &[BrokenAssumption]) -> Option<Cause> {
    // With two kinds of broken assumption, either may be to blame, so no step is called wrong.
    match assumptions {
        [BrokenAssumption::DisabledRules(_)] => {
            let (rule, event) = decisive::find_decisive_event(run, violation)?;
            Some(Cause::BrokenRule { rule, event })
        }
        [_, ..] if assumptions.iter().all(BrokenAssumption::is_lie) => {
            let event = steps::last_lie(run, violation.event)?;
            Some(Cause::Lie { event })
        }
        _ => None,
    }
}

/// The decisive step of a counterexample, and what is wrong with it.
struct Blame {
    event: u64,
    /// The text that replaces the event's usual sentence.
    sentence: String,
    objection: String,
    /// The server that broke a rule, with its label.
    culprit: Option<(ServerId, String)>,
    /// The rule that it broke.
    rule: Option<Rule>,
}

impl Blame {
    fn rule(events: &[KeyEvent], event: u64, rule: Rule) -> Blame {
        // The text needs a server. The first one stands in if the event happened on none.
        let server = find_event(events, event)
            .and_then(KeyEvent::server)
            .unwrap_or(ServerId(1));
        let FaultText { sentence, label } = describe::fault_text(rule, server);
        Blame {
            event,
            sentence,
            objection: rule_objection(rule),
            culprit: Some((server, label.to_owned())),
            rule: Some(rule),
        }
    }

    fn lie(lie: &KeyEvent) -> Blame {
        Blame {
            event: lie.event.number,
            sentence: lie.sentence.clone(),
            objection: t!("counterexample-believed").to_owned(),
            culprit: None,
            rule: None,
        }
    }

    /// Marks the event after which a property first fails, for want of a known cause.
    fn first_violation(event: u64, first: &Violation) -> Blame {
        Blame {
            event,
            sentence: to_sentence(&first.detail),
            objection: property_objection(first.property),
            culprit: None,
            rule: None,
        }
    }
}

/// Builds the counterexample for a run that violates no property but makes no progress.
fn explain_stall(run: &Run) -> Option<Counterexample> {
    let (rule, decisive_event) = stall::find_stall(run)?;
    let last_event = last_scenario_event(run)?;
    let events = steps::key_events(
        run,
        &ViolationFocus::default(),
        decisive_event,
        last_event,
        MAX_STEPS_WITH_CULPRIT,
    );

    let blame = Blame::rule(&events, decisive_event, rule);
    let mut steps = describe_steps(&events, Some(&blame));
    end_with(&mut steps, ending::stall_ending(run, rule, last_event));

    let (headline, details) = story(run.scenario(), rule);
    Some(Counterexample {
        headline,
        details,
        is_story: false,
        property: t!("counterexample-no-progress").to_owned(),
        assumptions: broken_assumptions(run, last_event),
        steps,
        highlights: marks::highlights(&events, &blame, &[]),
    })
}

/// Returns the headline and the details with which the example of `rule` describes its failure.
pub(super) fn story(example: &Scenario, rule: Rule) -> (String, String) {
    let title = emphasis::plain(&example.title);
    let description = emphasis::plain(&example.description);
    (
        format!("{title}."),
        format!("{description} {}", disabled_rule_text(rule)),
    )
}

/// Returns the number of the last event before the scenario's end time.
fn last_scenario_event(run: &Run) -> Option<u64> {
    let events = run.event_index()?.moment_at(run.scenario().until);
    events.checked_sub(1)
}

fn find_event(events: &[KeyEvent], number: u64) -> Option<&KeyEvent> {
    events
        .iter()
        .find(|key_event| key_event.event.number == number)
}

fn describe_steps(events: &[KeyEvent], blame: Option<&Blame>) -> Vec<CounterexampleStep> {
    events
        .iter()
        .map(|key_event| describe_step(key_event, blame))
        .collect()
}

fn describe_step(key_event: &KeyEvent, blame: Option<&Blame>) -> CounterexampleStep {
    let event = &key_event.event;
    let (mut sentence, objection) = match blame {
        Some(blame) if blame.event == event.number => {
            (blame.sentence.clone(), Some(blame.objection.clone()))
        }
        _ => (key_event.sentence.clone(), None),
    };

    // Later steps make no sense if a crash or a partition seems to persist.
    for &LaterRepair { repair, time, .. } in &key_event.repairs {
        let delay = duration(time.0 - event.time.0);
        sentence.push(' ');
        sentence.push_str(&match repair {
            Repair::Restart(server) => t!("counterexample-restarts-later", server, delay),
            Repair::Heal => t!("counterexample-heals-later", delay),
        });
    }

    CounterexampleStep {
        event: event.number,
        time_us: event.time.0,
        sentence,
        objection,
    }
}

/// Makes `ending` the sentence of the last step. If that step is the decisive one, appends a
/// separate step for the same event.
fn end_with(steps: &mut Vec<CounterexampleStep>, ending: String) {
    let Some(last) = steps.last_mut() else {
        return;
    };

    if last.objection.is_none() {
        last.sentence = ending;
    } else if last.sentence != ending {
        let step = CounterexampleStep {
            sentence: ending,
            objection: None,
            ..*last
        };
        steps.push(step);
    }
}

#[cfg(test)]
mod tests;
