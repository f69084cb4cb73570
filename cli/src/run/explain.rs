//! `raftworks run --explain`: prints a timeline of a run. It lists the scenario's captions (its
//! narration), changes in the cluster's status, and the cause of each prolonged outage.
//!
//! The text comes from [`cluster_status`], so it matches what the playground shows.

use std::fmt::Write as _;
use std::ops::Range;
use std::sync::Arc;

use raftworks_sim::analysis::diagnosis::Diagnoser;
use raftworks_sim::{Run, Time};
use raftworks_view::explain::counterexample::{CounterexampleStep, find_counterexample};
use raftworks_view::explain::status::{ClusterStatus, cluster_status};
use raftworks_view::i18n;
use raftworks_view::markup::emphasis;
use serde::Serialize;

/// Number of maximum election timeouts after which an outage gets an explanation. A normal election
/// takes one timeout, or two after a split vote.
const OUTAGE_THRESHOLD_TIMEOUTS: u64 = 2;

/// One entry in the timeline.
#[derive(Serialize)]
pub(crate) struct TimelineEntry {
    time_us: u64,
    kind: TimelineEntryKind,
    text: String,
    /// Explanation of a prolonged outage or a stalled request. For the step that caused a
    /// violation, the rule that it broke.
    why: Option<String>,
    help: Vec<Suggestion>,
}

#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
enum TimelineEntryKind {
    /// A caption from the scenario.
    Text,
    /// The cluster's status from this time on.
    Situation,
    /// A step that led to a violation.
    Cause,
}

/// A suggested action to restore service.
#[derive(Serialize)]
struct Suggestion {
    text: String,
    /// The actions in the scenario language, separated by commas.
    action: String,
}

/// Observes a run and builds its timeline.
#[derive(Default)]
pub(crate) struct RunExplainer {
    diagnoser: Diagnoser,
    last_caption_number: u32,
    /// Captions, each with the number of statuses that preceded it and its time.
    captions: Vec<(usize, Time, String)>,
    statuses: Vec<(Time, ClusterStatus)>,
}

impl RunExplainer {
    /// Records the current state. Call this before the first event and after every event.
    pub(crate) fn observe(&mut self, run: &Run) {
        let world = run.world();
        let status = cluster_status(world, self.diagnoser.diagnose(world));
        if let Some(caption) = world
            .caption()
            .filter(|it| it.number > self.last_caption_number)
        {
            self.last_caption_number = caption.number;
            let before = self.statuses.len();
            let text = emphasis::plain(&caption.text);
            self.captions.push((before, world.now(), text));
        }
        match self.statuses.last_mut() {
            // Overwrite the last status if its headline is unchanged or it lasted no time.
            Some((since, latest))
                if latest.headline == status.headline || *since == world.now() =>
            {
                *latest = status;
            }
            _ => self.statuses.push((world.now(), status)),
        }
    }

    /// Returns the timeline up to `end`, in chronological order.
    pub(crate) fn finish(self, run: &Run, end: Time) -> Vec<TimelineEntry> {
        let threshold_us =
            OUTAGE_THRESHOLD_TIMEOUTS * run.world().settings().election_timeout.max_us;
        let next = self.statuses.iter().skip(1).map(|(time, _)| *time);
        let ends: Vec<Time> = next.chain([end]).collect();
        let last = ends.len();
        let mut captions = self.captions.into_iter().peekable();
        let mut entries = Vec::new();
        for (position, ((time, status), until)) in (1..).zip(self.statuses.into_iter().zip(ends)) {
            while let Some((_, time, text)) = captions.next_if(|(before, ..)| *before < position) {
                entries.push(TimelineEntry::caption(time, text));
            }
            let is_prolonged = position == last || until.0 - time.0 > threshold_us;
            let needs_explanation = is_prolonged && !status.is_serving;
            entries.push(TimelineEntry::status(
                time..until,
                status,
                needs_explanation,
            ));
        }
        entries.extend(captions.map(|(_, time, text)| TimelineEntry::caption(time, text)));
        entries.extend(causes(run).into_iter().filter(|it| it.time_us <= end.0));
        entries.sort_by_key(|it| it.time_us);
        entries
    }
}

/// Returns the steps that led to a violation, as the playground describes them.
fn causes(run: &Run) -> Vec<TimelineEntry> {
    if run.world().violations().is_empty() {
        return Vec::new();
    }
    let replay = Run::replay(
        Arc::clone(run.scenario()),
        run.seed(),
        run.actions().to_vec(),
    );
    let mut replay = replay.with_event_index();
    replay.seek(run.moment());
    let steps = find_counterexample(&replay)
        .into_iter()
        .flat_map(|it| it.steps);
    let to_entry = |step: CounterexampleStep| TimelineEntry {
        kind: TimelineEntryKind::Cause,
        why: step.objection,
        ..TimelineEntry::caption(Time(step.time_us), step.sentence)
    };
    steps.map(to_entry).collect()
}

impl TimelineEntry {
    fn caption(time: Time, text: String) -> TimelineEntry {
        TimelineEntry {
            time_us: time.0,
            kind: TimelineEntryKind::Text,
            text,
            why: None,
            help: Vec::new(),
        }
    }

    fn status(
        period: Range<Time>,
        status: ClusterStatus,
        needs_explanation: bool,
    ) -> TimelineEntry {
        let help = status.suggestions.into_iter().filter(|_| needs_explanation);
        let help = help.map(|suggestion| Suggestion {
            text: suggestion.label,
            action: i18n::join(&suggestion.actions, ", "),
        });
        TimelineEntry {
            time_us: period.start.0,
            kind: TimelineEntryKind::Situation,
            text: status.headline,
            // The details describe the end of the period.
            why: (needs_explanation && !status.details.is_empty())
                .then(|| format!("By {}: {}", i18n::time(period.end.0), status.details)),
            help: help.collect(),
        }
    }
}

/// Formats the timeline as text.
pub(crate) fn text(timeline: &[TimelineEntry]) -> String {
    let mut out = String::new();
    for entry in timeline {
        let time = i18n::time(entry.time_us);
        let _ = match entry.kind {
            TimelineEntryKind::Text => writeln!(out, "{time:>10}  \u{201c}{}\u{201d}", entry.text),
            TimelineEntryKind::Cause => writeln!(out, "{time:>10}  ! {}", entry.text),
            TimelineEntryKind::Situation => writeln!(out, "{time:>10}  {}", entry.text),
        };
        if let Some(why) = &entry.why {
            let _ = writeln!(out, "{:12}{why}", "");
        }
        for help in &entry.help {
            let _ = writeln!(out, "{:12}\u{2192} {}: {}", "", help.text, help.action);
        }
    }
    out.push('\n');
    out
}
