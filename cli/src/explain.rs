//! `raftworks run --explain`: prints a timeline of the scenario's captions, changes in the
//! cluster's status, and the cause of each prolonged outage.
//!
//! The text comes from [`situation`], so it matches what the playground shows.

use std::fmt::Write as _;
use std::sync::Arc;

use raftworks_sim::{Run, Time};
use raftworks_view::broken::{StepView, broken};
use raftworks_view::i18n;
use raftworks_view::situation::{Situation, situation};
use serde::Serialize;

/// Number of maximum election timeouts after which an outage gets an explanation. A normal election
/// takes one timeout, or two after a split vote.
const TIMEOUTS: u64 = 2;

/// One entry in the timeline.
#[derive(Serialize)]
pub(crate) struct Told {
    time_us: u64,
    kind: Kind,
    text: String,
    /// Explanation of a prolonged outage or a stalled request. For the step that caused a
    /// violation, the rule that it broke.
    why: Option<String>,
    help: Vec<Help>,
}

#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
enum Kind {
    /// A caption from the scenario.
    Text,
    /// The cluster's status from this time on.
    Situation,
    /// A step that led to a violation.
    Cause,
}

/// A suggested action to restore service.
#[derive(Serialize)]
struct Help {
    text: String,
    /// The action, in the scenario language.
    action: String,
}

/// Observes a run and builds its timeline.
#[derive(Default)]
pub(crate) struct Narrator {
    captions: u32,
    /// Captions, each with the number of situations that preceded it and its time.
    texts: Vec<(usize, Time, String)>,
    situations: Vec<(Time, Situation)>,
}

impl Narrator {
    /// Records the current state. Call this before the first event and after every event.
    pub(crate) fn observe(&mut self, run: &Run) {
        let (world, now) = (run.world(), situation(run));
        if let Some(caption) = world.caption().filter(|it| it.number > self.captions) {
            self.captions = caption.number;
            let before = self.situations.len();
            let text = caption.text.to_string();
            self.texts.push((before, world.now(), text));
        }
        match self.situations.last_mut() {
            // Overwrite the last situation if its headline is unchanged or it lasted no time.
            Some((since, latest)) if latest.headline == now.headline || *since == world.now() => {
                *latest = now;
            }
            _ => self.situations.push((world.now(), now)),
        }
    }

    /// Returns the timeline up to `end`, in chronological order.
    pub(crate) fn tell(self, run: &Run, end: Time) -> Vec<Told> {
        let most_us = TIMEOUTS * run.world().settings().election_timeout.max_us;
        let next = self.situations.iter().skip(1).map(|(time, _)| *time);
        let ends: Vec<Time> = next.chain([end]).collect();
        let last = ends.len();
        let mut texts = self.texts.into_iter().peekable();
        let mut told = Vec::new();
        for (place, ((time, situation), until)) in (1..).zip(self.situations.into_iter().zip(ends))
        {
            while let Some((_, time, text)) = texts.next_if(|(before, ..)| *before < place) {
                told.push(Told::text(time, text));
            }
            let lasts = place == last || until.0 - time.0 > most_us;
            let explains = lasts && !situation.serves;
            told.push(Told::situation(time, situation, explains));
        }
        told.extend(texts.map(|(_, time, text)| Told::text(time, text)));
        told.extend(causes(run).into_iter().filter(|it| it.time_us <= end.0));
        told.sort_by_key(|it| it.time_us);
        told
    }
}

/// Returns the steps that led to a violation, as the playground describes them.
fn causes(run: &Run) -> Vec<Told> {
    if run.world().violations().is_empty() {
        return Vec::new();
    }
    let again = Run::replay(
        Arc::clone(run.scenario()),
        run.seed(),
        run.actions().to_vec(),
    );
    let mut again = again.with_outline();
    again.seek(run.moment());
    let steps = broken(&again).into_iter().flat_map(|it| it.steps);
    let tell = |step: StepView| Told {
        kind: Kind::Cause,
        why: step.says_no,
        ..Told::text(Time(step.time_us), step.sentence)
    };
    steps.map(tell).collect()
}

impl Told {
    fn text(time: Time, text: String) -> Told {
        Told {
            time_us: time.0,
            kind: Kind::Text,
            text,
            why: None,
            help: Vec::new(),
        }
    }

    fn situation(time: Time, situation: Situation, explains: bool) -> Told {
        let help = situation.help.into_iter().filter(|_| explains);
        let help = help.map(|(text, action)| Help {
            text,
            action: action.to_string(),
        });
        Told {
            time_us: time.0,
            kind: Kind::Situation,
            text: situation.headline,
            why: explains.then_some(situation.more),
            help: help.collect(),
        }
    }
}

/// Formats the timeline as text.
pub(crate) fn text(story: &[Told]) -> String {
    let mut out = String::new();
    for told in story {
        let time = i18n::time(told.time_us);
        let _ = match told.kind {
            Kind::Text => writeln!(out, "{time:>10}  \u{201c}{}\u{201d}", told.text),
            Kind::Cause => writeln!(out, "{time:>10}  ! {}", told.text),
            Kind::Situation => writeln!(out, "{time:>10}  {}", told.text),
        };
        if let Some(why) = &told.why {
            let _ = writeln!(out, "{:12}{why}", "");
        }
        for help in &told.help {
            let _ = writeln!(out, "{:12}\u{2192} {}: {}", "", help.text, help.action);
        }
    }
    out.push('\n');
    out
}
