//! `raftworks run --explain`: prints a timeline of a run. It lists the scenario's captions (its
//! narration), changes in the cluster's status, and the state at the end of each prolonged outage.
//!
//! The text comes from [`cluster_status`], so it matches what the playground shows.

use std::fmt::Write as _;
use std::ops::Range;
use std::sync::Arc;

use raftworks_scenario::{Run, ScenarioWorld};
use raftworks_sim::Time;
use raftworks_view::explain::counterexample::{CounterexampleStep, find_counterexample};
use raftworks_view::explain::status::{Claim, cluster_status};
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
    /// The state at the end of a prolonged outage or of an overdue request. For the step that caused a
    /// violation, the rule that it broke.
    why: Option<String>,
}

#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
enum TimelineEntryKind {
    /// A caption from the scenario.
    Text,
    /// The cluster's status from this time on.
    Situation,
    /// An assumption of Raft that the run broke before a violation. These come first.
    Assumption,
    /// A step that led to a violation.
    Cause,
}

/// Observes a run and builds its timeline.
#[derive(Default)]
pub(crate) struct RunExplainer {
    last_caption_number: u32,
    /// Captions, each with the number of statuses that preceded it and its time.
    captions: Vec<(usize, Time, String)>,
    statuses: Vec<(Time, Status)>,
}

/// The cluster's status, divided for the timeline.
struct Status {
    /// The active faults and who leads. A change in these starts a new entry.
    line: Vec<Claim>,
    /// The other claims, which are printed only for a prolonged outage.
    details: Vec<Claim>,
    is_serving: bool,
}

impl Status {
    fn new(world: &ScenarioWorld) -> Status {
        let status = cluster_status(world);
        let claims = status.claims.into_iter();
        let (line, details) = claims.partition(Claim::is_fault_or_leadership);
        Status {
            line,
            details,
            is_serving: status.is_serving,
        }
    }
}

impl RunExplainer {
    /// Records the current state. Call this before the first event and after every event.
    pub(crate) fn observe(&mut self, run: &Run) {
        let world = run.world();
        let status = Status::new(world);
        if let Some(caption) = world
            .caption()
            .filter(|caption| caption.number > self.last_caption_number)
        {
            self.last_caption_number = caption.number;
            let before = self.statuses.len();
            let text = emphasis::plain(&caption.text);
            self.captions.push((before, world.now(), text));
        }
        match self.statuses.last_mut() {
            // Overwrite the last status if its line is unchanged or it lasted no time.
            Some((since, latest)) if latest.line == status.line || *since == world.now() => {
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
                &status,
                needs_explanation,
            ));
        }
        entries.extend(captions.map(|(_, time, text)| TimelineEntry::caption(time, text)));
        entries.extend(
            causes(run)
                .into_iter()
                .filter(|entry| entry.time_us <= end.0),
        );
        entries.sort_by_key(|entry| (entry.kind != TimelineEntryKind::Assumption, entry.time_us));
        entries
    }
}

/// Returns the broken assumptions and the steps that led to a violation, as the playground describes them.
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
    let Some(counterexample) = find_counterexample(&replay) else {
        return Vec::new();
    };
    let assumptions = counterexample.assumptions.iter();
    let assumptions = assumptions.map(|assumption| TimelineEntry {
        kind: TimelineEntryKind::Assumption,
        ..TimelineEntry::caption(Time(0), assumption.text())
    });
    let to_entry = |step: CounterexampleStep| TimelineEntry {
        kind: TimelineEntryKind::Cause,
        why: step.objection,
        ..TimelineEntry::caption(Time(step.time_us), step.sentence)
    };
    let steps = counterexample.steps.into_iter().map(to_entry);
    assumptions.chain(steps).collect()
}

impl TimelineEntry {
    fn caption(time: Time, text: String) -> TimelineEntry {
        TimelineEntry {
            time_us: time.0,
            kind: TimelineEntryKind::Text,
            text,
            why: None,
        }
    }

    fn status(period: Range<Time>, status: &Status, needs_explanation: bool) -> TimelineEntry {
        let text = |claims: &[Claim]| i18n::join(claims.iter().map(Claim::text), " ");
        let mut why = None;
        if needs_explanation && !status.details.is_empty() {
            // The details describe the end of the period.
            let end = i18n::time(period.end.0);
            why = Some(format!("By {end}: {}", text(&status.details)));
        }
        TimelineEntry {
            time_us: period.start.0,
            kind: TimelineEntryKind::Situation,
            text: text(&status.line),
            why,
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
            TimelineEntryKind::Assumption => writeln!(out, "{:12}! {}", "", entry.text),
            TimelineEntryKind::Cause => writeln!(out, "{time:>10}  ! {}", entry.text),
            TimelineEntryKind::Situation => writeln!(out, "{time:>10}  {}", entry.text),
        };
        if let Some(why) = &entry.why {
            let _ = writeln!(out, "{:12}{why}", "");
        }
    }
    out.push('\n');
    out
}
