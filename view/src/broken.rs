//! What went wrong in a run, and how it came to that: the few steps that led there, with
//! the one in which the missing rule would have decided otherwise, and whom to mark.
//!
//! Many properties fail before any harm is done: two votes of one server, before there are
//! two leaders. The story is that of the harm.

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

/// What went wrong, and how.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Broken {
    /// What is wrong.
    pub headline: String,
    /// What comes of it, and which rule prevents it.
    pub more: String,
    /// The property that is violated.
    pub property: String,
    /// What led there, the harm last.
    pub steps: Vec<StepView>,
    /// Servers that are marked, and what stands beside them.
    pub wrong: Vec<(ServerId, String)>,
    /// Messages that matter: from, to, what stands on them, and whether they were wrong.
    pub arrows: Vec<(ServerId, ServerId, String, bool)>,
}

impl Broken {
    /// The event that did the harm: there time stops.
    pub fn failed_at(&self) -> u64 {
        self.steps.last().map_or(0, |step| step.event)
    }
}

/// One step that led to the harm.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StepView {
    /// The number of the event.
    pub event: u64,
    /// When it happened, in virtual microseconds.
    pub time_us: u64,
    /// What happened.
    pub sentence: String,
    /// Only for the guilty step: that the rule would have said no, and where it stands.
    pub says_no: Option<String>,
}

/// The event that does harm, if one does: there time stops. It may lie ahead of what was
/// simulated: where only steps towards it have failed so far, the run is followed on, as it
/// is. While a rule is missing, a step of which nothing comes is no reason to stop.
///
/// This can take milliseconds: ask when something new has failed, and not in every frame.
pub fn failure(run: &Run) -> Option<u64> {
    match failure::found(run) {
        Some(violation) => Some(violation.event),
        None => stuck::stuck(run).and_then(|_| end(run)),
    }
}

/// What went wrong in a run, if anything did harm.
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

/// The story of a run in which nothing fails and nothing gets on.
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

/// The last event of a scenario.
fn end(run: &Run) -> Option<u64> {
    let events = run.outline()?.moment_at(run.scenario().until);
    events.checked_sub(1)
}

/// The steps; of the guilty one it is told what was wrong, and who says no to it.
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

/// Says of the last step what harm it does, where the event alone does not. The guilty step
/// can be the harm itself.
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

/// The server that lacked the rule where it mattered, what it did, and what stands beside it.
fn fault(moments: &[Moment], guilty: u64, rule: Rule) -> (ServerId, String, String) {
    let moment = moments.iter().find(|moment| moment.event.number == guilty);
    let server = moment.and_then(Moment::server).unwrap_or(ServerId(1));
    let (sentence, label) = words::fault_text(rule, server);
    (server, sentence, label.to_owned())
}

/// The servers that show the harm.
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

/// The messages that the steps are about.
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
