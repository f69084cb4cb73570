//! Turns the key steps of a [`Story`] and their context into the numbered steps of an explanation.

use raftworks_sim::{ServerId, Time};
use raftworks_view::cluster::CauseArrow;

use super::{KeyStep, Story};
use crate::api::Trigger;
use crate::explain::faults::find_faults;
use crate::explain::history::History;
use crate::explain::record::Record;
use crate::explain::{Highlights, MAX_VISIBLE_STEPS, Step, Text, narrate};
use crate::t;

/// The number of steps including the folded ones.
const MAX_STEPS: usize = 10;

/// A step before it is numbered.
struct Draft {
    moment: u64,
    time: Time,
    call: Option<usize>,
    text: String,
}

pub(super) fn steps(story: &Story, history: &History<'_>, call: Option<&Record>) -> Vec<Step> {
    let delayed = match call {
        Some(call) if story.has_context => delayed_message(history, call),
        _ => None,
    };
    let is_delayed = delayed.is_some_and(|call| Some(call.position) == story.call);

    let mut drafts = key_drafts(story, history);
    if let Some(delay) = delayed.and_then(|call| Draft::delay(history, call)) {
        drafts.push(delay);
    }
    drafts.push(failing_draft(story, history, call, is_delayed));
    if story.has_context {
        add_context(history, &mut drafts);
    }

    let mut steps = merge(history, drafts);
    if let Some((step, call)) = steps.last_mut().zip(call) {
        step.highlights = highlights(call, &story.mark, is_delayed);
    }
    steps
}

/// Describes the failing step. `is_delayed` tells whether an earlier step says that the network
/// delays the message that `call` handles.
fn failing_draft(
    story: &Story,
    history: &History<'_>,
    call: Option<&Record>,
    is_delayed: bool,
) -> Draft {
    let Some(call) = call else {
        return Draft {
            moment: history.failure.moment,
            time: history.failure.time,
            call: None,
            text: story.step.clone(),
        };
    };

    let trigger = match narrate::message(call) {
        Some(name) if is_delayed => t!(
            "step-receives-old",
            server = call.server,
            message = name.old
        ),
        _ => narrate::trigger(history, call),
    };
    Draft::new(call, format!("{trigger} {}", story.step))
}

/// Describes the key steps that precede the failing call, at most one for each call.
fn key_drafts(story: &Story, history: &History<'_>) -> Vec<Draft> {
    let mut drafts: Vec<Draft> = Vec::new();
    for step in &story.key_steps {
        let (KeyStep::Call(position) | KeyStep::Outcome(position, _) | KeyStep::Text(position, _)) =
            *step;
        let is_new = drafts.iter().all(|draft| draft.call != Some(position));
        if !is_new || story.call.is_some_and(|last| position >= last) {
            continue;
        }

        let call = &history.calls[position];
        let text = match step {
            KeyStep::Call(_) => narrate::call(history, call),
            KeyStep::Outcome(_, outcome) => {
                format!("{} {outcome}", narrate::trigger(history, call))
            }
            KeyStep::Text(_, text) => text.clone(),
        };
        drafts.push(Draft::new(call, text));
    }
    drafts
}

impl Draft {
    fn new(call: &Record, text: String) -> Draft {
        Draft {
            moment: call.moment,
            time: call.time,
            call: Some(call.position),
            text,
        }
    }

    /// Returns the step in which the message that `call` handles is sent.
    fn delay(history: &History<'_>, call: &Record) -> Option<Draft> {
        let sender = history.sender(call)?;
        let message = narrate::message(call)?.any;
        let text = t!(
            "step-delays",
            message,
            from = sender.server,
            to = call.server
        );
        Some(Draft::new(sender, text))
    }
}

/// Returns `call` if its message was delayed, or else the call that answered a delayed request.
fn delayed_message<'h>(history: &'h History<'_>, call: &'h Record) -> Option<&'h Record> {
    // The step of a duplicate says so, which explains its lateness.
    if history.is_duplicate(call) {
        return None;
    }
    if history.is_delayed(call) {
        return Some(call);
    }
    if !matches!(call.trigger, Trigger::Reply { .. }) {
        return None;
    }
    history
        .sender(call)
        .filter(|responder| history.is_delayed(responder))
}

/// Adds faults and elections to `drafts`, whose last is the failing step.
fn add_context(history: &History<'_>, drafts: &mut Vec<Draft>) {
    let moments = || drafts.iter().map(|draft| draft.moment);
    let first = moments().min().unwrap_or(0);
    let last = moments().max().unwrap_or(0);

    // Each kind is listed latest first, so that a lack of room drops its oldest steps.
    let faults = find_faults(history.replay, last.saturating_sub(1));
    let fault_drafts = faults.iter().rev().map(|fault| Draft {
        moment: fault.moment,
        time: fault.time,
        call: None,
        text: narrate::fault(fault),
    });
    let election_drafts = history
        .calls
        .iter()
        .rev()
        .filter(|call| call.moment < last && call.is_elected())
        .map(|call| Draft::new(call, narrate::call(history, call)));

    // A key step may already describe the same election, in the same words.
    let is_told = |draft: &Draft| drafts.iter().any(|other| other.text.contains(&draft.text));
    let (mut earlier, mut between): (Vec<_>, Vec<_>) = fault_drafts
        .chain(election_drafts)
        .filter(|draft| !is_told(draft))
        .partition(|draft| draft.moment <= first);

    // Leading steps are folded, so context between the key steps must not push one out of view.
    between.truncate(MAX_VISIBLE_STEPS.saturating_sub(drafts.len()));
    earlier.sort_by_key(|draft| std::cmp::Reverse(draft.moment));
    earlier.truncate(MAX_STEPS.saturating_sub(drafts.len() + between.len()));
    drafts.splice(0..0, earlier.into_iter().chain(between));
}

/// Sorts the drafts, and joins those of one event.
fn merge(history: &History<'_>, mut drafts: Vec<Draft>) -> Vec<Step> {
    drafts.sort_by_key(|draft| draft.moment);
    drafts.dedup_by(|later, first| {
        let is_same_event = later.moment == first.moment;
        if is_same_event {
            first.text = format!("{} {}", first.text, later.text);
            first.call = later.call.or(first.call);
        }
        is_same_event
    });

    drafts
        .into_iter()
        .map(|draft| Step {
            moment: draft.moment,
            time: draft.time,
            call: draft.call,
            text: Text::new(&draft.text, history.language),
            highlights: Highlights::default(),
        })
        .collect()
}

fn highlights(call: &Record, label: &str, is_delayed: bool) -> Highlights {
    let arrow = |(from, name): (ServerId, narrate::MessageName)| {
        let label = if is_delayed {
            t!("label-old", message = name.label)
        } else {
            name.label.to_owned()
        };
        CauseArrow {
            from,
            to: call.server,
            label,
            is_faulty: true,
        }
    };
    Highlights {
        servers: vec![(call.server, label.to_owned())],
        arrows: Vec::from_iter(call.peer().zip(narrate::message(call)).map(arrow)),
    }
}
