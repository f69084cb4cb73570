//! View model of the timeline: the terms, outages and notable events of a run so far.
//!
//! Horizontal positions range from 0 to [`WIDTH`]. Tick marks of one kind are at least two units
//! apart, so their number is bounded however long the run is.
//!
//! - `track_svg`: draws the timeline.
//! - `playback_rate`: converts wall-clock time to simulated time.
//! - `caption_pacing`: supplies the reading times by which playback slows down for captions.

pub mod caption_pacing;
pub mod playback_rate;
pub mod track_svg;

use std::collections::VecDeque;
use std::fmt::Write as _;

use raftworks_sim::{MarkKind, Run, RunMark, ServerId, Term};

use crate::markup::number::tenths;
use crate::markup::term_colours::term_class;

/// Width of the timeline's coordinate space. The renderer scales it to the actual width.
pub const WIDTH: f64 = 1200.0;
/// Initial time span of the timeline, in microseconds. It also caps the step to which the span of a
/// run that outlasts its scenario is rounded.
const INITIAL_SPAN_US: u64 = 1_000_000;
/// Minimum time span, in microseconds. It is small so that the steps of a shrunk run stay apart.
const MIN_SPAN_US: u64 = 1_000;
/// Width below which a band is dropped as invisible.
const MIN_BAND_WIDTH: f64 = 0.5;

/// Maximum number of milestones kept. The oldest are dropped first.
const MAX_MILESTONES: usize = 60;

/// A period during which a term had a leader or an election in progress.
#[derive(Clone, PartialEq, Debug)]
pub struct TermBand {
    /// The term number.
    pub term: u64,
    /// CSS class for the term's colour.
    pub term_class: String,
    /// Left edge, in timeline units.
    pub x: f64,
    /// Width, in timeline units.
    pub width: f64,
    /// Whether the term had a leader, as opposed to an election in progress.
    pub has_leader: bool,
}

/// A period during which a server was crashed or paused, or the network was partitioned.
#[derive(Clone, PartialEq, Debug)]
pub struct OutageSpan {
    /// Left edge, in timeline units.
    pub x: f64,
    /// Width, in timeline units.
    pub width: f64,
    /// The affected server, or `None` for a partition.
    pub server: Option<ServerId>,
}

/// A notable event that gets a label on the timeline.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Milestone {
    /// Index of the event.
    pub number: u64,
    /// Position, in timeline units.
    pub x: f64,
    /// The kind of event, which determines the label.
    pub kind: MilestoneKind,
}

/// The kind of a [`Milestone`], in increasing order of importance.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum MilestoneKind {
    /// A server restarted.
    Restart,
    /// Links were restored.
    Heal,
    /// A server started an election.
    Election,
    /// The first leader was elected.
    FirstLeader,
    /// Links were cut.
    Partition,
    /// A server crashed.
    Crash,
    /// A property was violated.
    Violation,
}

/// The contents of the timeline.
#[derive(Clone, PartialEq, Debug)]
pub struct TimelineView {
    /// The most recent milestones, in chronological order.
    pub milestones: Vec<Milestone>,
    /// Term bands, in chronological order.
    pub bands: Vec<TermBand>,
    /// Crashes, pauses and partitions.
    pub outages: Vec<OutageSpan>,
    /// Number of servers, for assigning rows to `outages`.
    pub servers: u64,
    /// SVG path data with a tick of height 1 for each commit.
    pub commits: String,
    /// SVG path data with a tick for each election.
    pub elections: String,
    /// SVG path data with a tick for each caption.
    pub captions: String,
    /// SVG path data with a tick for each completed client request.
    pub replies: String,
    /// SVG path data with a tick for each violation.
    pub violations: String,
    /// Time at the left edge, in microseconds.
    pub start_us: u64,
    /// Time at the right edge, in microseconds.
    pub end_us: u64,
    /// Position of the last simulated event, in timeline units.
    pub frontier: f64,
}

/// Builds a [`TimelineView`] incrementally. An update normally processes only the events simulated
/// since the previous one, so it stays cheap in a long run.
#[derive(Default)]
pub struct TimelineBuilder {
    /// The time range that is drawn.
    clip: Clip,
    /// The player's generation counter, which identifies the run.
    generation: u64,
    end_us: u64,
    /// Number of marks processed, and the last of them, to detect changes to the history.
    processed: usize,
    last: Option<RunMark>,
    bands: Vec<TermBand>,
    /// Highest term that had a leader, and highest term that has a band.
    last_led_term: Term,
    highest_term: Term,
    /// Ongoing outages: the server (`None` for a partition) and the start position.
    open_outages: Vec<(Option<ServerId>, f64)>,
    outages: Vec<OutageSpan>,
    lanes: [Ticks; LANES.len()],
    milestones: VecDeque<Milestone>,
}

/// The kinds of marks drawn as ticks, in the order of [`TimelineBuilder::lanes`].
const LANES: [MarkKind; 5] = [
    MarkKind::Commit,
    MarkKind::Election,
    MarkKind::Caption,
    MarkKind::ClientDone,
    MarkKind::Violation,
];

/// A row of vertical ticks of height 1, as SVG path data.
#[derive(Default)]
struct Ticks {
    path: String,
    last: Option<f64>,
}

impl Ticks {
    fn add(&mut self, x: f64) {
        if self.last.is_none_or(|last| x - last >= 2.0) {
            let _ = write!(self.path, "M{} 0v1", tenths(x));
            self.last = Some(x);
        }
    }
}

impl TimelineBuilder {
    /// Limits the chart to the clip's time range.
    pub fn set_clip(&mut self, clip: Clip) {
        if self.clip != clip {
            *self = TimelineBuilder {
                clip,
                ..TimelineBuilder::default()
            };
        }
    }

    /// Catches up with `run` and returns its timeline.
    ///
    /// Starts over if `generation`, the time span or the run's history has changed.
    pub fn update(&mut self, run: &Run, generation: u64) -> TimelineView {
        let start_us = self.clip.start_us;
        let end_us = self.clip.end_us.unwrap_or_else(|| match end_us(run) {
            end_us if end_us > start_us => end_us,
            _ => start_us.saturating_add(INITIAL_SPAN_US),
        });
        let before = self.processed.saturating_sub(1);
        let is_continuation = (self.generation, self.end_us) == (generation, end_us)
            && run.marks_from(before).next() == self.last.as_ref().or(run.marks_from(0).next());
        if !is_continuation {
            *self = TimelineBuilder {
                clip: self.clip,
                generation,
                end_us,
                ..TimelineBuilder::default()
            };
        }
        let x_of = |us: u64| {
            let offset_us = us.clamp(start_us, end_us) - start_us;
            offset_us as f64 / (end_us - start_us) as f64 * WIDTH
        };
        for mark in run.marks_from(self.processed) {
            self.add_mark(run, mark, x_of(mark.time.0));
            self.processed += 1;
            self.last = Some(*mark);
        }
        self.view(run, x_of(run.frontier_time().0))
    }

    fn add_mark(&mut self, run: &Run, mark: &RunMark, x: f64) {
        if (self.clip.start_us..=self.end_us).contains(&mark.time.0) {
            if let Some(lane) = LANES.iter().position(|kind| *kind == mark.kind) {
                self.lanes[lane].add(x);
            }
            self.add_milestone(mark, x);
        }
        let target = mark.server;
        match mark.kind {
            // Ignore elections while a leader can still commit: an isolated candidate deposes no
            // one.
            MarkKind::Election if !is_available(run, mark) => self.begin_band(mark.term, false, x),
            MarkKind::Leader => self.begin_band(mark.term, true, x),
            MarkKind::Crash | MarkKind::Pause => self.open_outages.push((target, x)),
            MarkKind::Partition
                if !self.open_outages.iter().any(|(server, _)| server.is_none()) =>
            {
                self.open_outages.push((None, x));
            }
            MarkKind::Restart | MarkKind::Resume => self.end_outage(target, x),
            MarkKind::Heal => self.end_outage(None, x),
            _ => {}
        }
    }

    /// Records a milestone if `mark` is notable. Of consecutive elections, only the first counts.
    fn add_milestone(&mut self, mark: &RunMark, x: f64) {
        let last = self.milestones.back().map(|milestone| milestone.kind);
        let kind = match mark.kind {
            MarkKind::Crash => MilestoneKind::Crash,
            MarkKind::Restart => MilestoneKind::Restart,
            MarkKind::Partition => MilestoneKind::Partition,
            MarkKind::Heal => MilestoneKind::Heal,
            MarkKind::Violation => MilestoneKind::Violation,
            MarkKind::Leader if self.milestones.is_empty() => MilestoneKind::FirstLeader,
            MarkKind::Election if last.is_some_and(|last| last != MilestoneKind::Election) => {
                MilestoneKind::Election
            }
            _ => return,
        };
        if self.milestones.len() >= MAX_MILESTONES {
            self.milestones.pop_front();
        }
        let number = mark.number;
        self.milestones.push_back(Milestone { number, x, kind });
    }

    fn begin_band(&mut self, term: Term, has_leader: bool, x: f64) {
        if term < self.last_led_term || (term <= self.highest_term && !has_leader) {
            return;
        }
        self.highest_term = term.max(self.highest_term);
        if has_leader {
            self.last_led_term = term;
        }
        self.end_band(x);
        self.bands.push(TermBand {
            term: term.0,
            term_class: term_class(term),
            x,
            width: 0.0,
            has_leader,
        });
    }

    /// Ends the last band at `x`, and drops it if it is too narrow to see.
    fn end_band(&mut self, x: f64) {
        if let Some(mut last) = self.bands.pop() {
            last.width = x - last.x;
            self.bands
                .extend((last.width >= MIN_BAND_WIDTH).then_some(last));
        }
    }

    fn end_outage(&mut self, target: Option<ServerId>, to: f64) {
        if let Some(index) = self
            .open_outages
            .iter()
            .position(|(server, _)| *server == target)
        {
            let (server, x) = self.open_outages.remove(index);
            self.outages.push(outage(server, x, to));
        }
    }

    fn view(&self, run: &Run, end: f64) -> TimelineView {
        let mut bands = self.bands.clone();
        if let Some(last) = bands.last_mut() {
            last.width = end - last.x;
        }
        bands.retain(|band| band.width >= MIN_BAND_WIDTH);
        let ongoing = self
            .open_outages
            .iter()
            .map(|&(target, x)| outage(target, x, end));
        let [commits, elections, captions, replies, violations] =
            self.lanes.each_ref().map(|lane| lane.path.clone());
        TimelineView {
            milestones: self.milestones.iter().copied().collect(),
            bands,
            outages: self.outages.iter().cloned().chain(ongoing).collect(),
            servers: run.world().hosts().len() as u64,
            commits,
            elections,
            captions,
            replies,
            violations,
            start_us: self.clip.start_us,
            end_us: self.end_us,
            frontier: end,
        }
    }
}

/// Returns whether a leader could commit a write after this event.
fn is_available(run: &Run, mark: &RunMark) -> bool {
    let Some(changes) = run
        .event_index()
        .map(|index| index.metrics().availability_changes())
    else {
        return false;
    };
    let count = changes.partition_point(|change| change.number <= mark.number);
    let latest = changes.get(count.saturating_sub(1));
    latest.is_some_and(|change| change.available)
}

fn outage(server: Option<ServerId>, x: f64, to: f64) -> OutageSpan {
    let width = (to - x).max(1.0);
    OutageSpan { x, width, server }
}

/// Returns the time at the right edge of the timeline, in microseconds.
///
/// The span starts at one second and doubles whenever it is two thirds full, up to the scenario's
/// planned end. If the run continues past that end, the span grows with it in steps.
pub fn end_us(run: &Run) -> u64 {
    let frontier_us = run.frontier_time().0;
    let planned_us = run.scenario().until.0;
    if frontier_us <= planned_us {
        let mut end_us = INITIAL_SPAN_US;
        while end_us < planned_us && frontier_us > end_us / 3 * 2 {
            end_us *= 2;
        }
        end_us.min(planned_us).max(MIN_SPAN_US)
    } else {
        let step_us = planned_us.clamp(MIN_SPAN_US, INITIAL_SPAN_US);
        frontier_us.div_ceil(step_us) * step_us * 5 / 4
    }
}

/// Playback position and state of the player.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Playhead {
    /// Simulated time on display, in microseconds. It is at or after the time of the last event.
    pub time_us: u64,
    /// Whether playback is running.
    pub playing: bool,
    /// Playback speed, in simulated seconds per wall-clock second.
    pub speed: f64,
}

/// The time range to which playback and the timeline are limited. The default is unlimited.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Clip {
    /// Start time, in microseconds.
    pub start_us: u64,
    /// End time, in microseconds.
    pub end_us: Option<u64>,
    /// Whether playback starts over at the end.
    pub looping: bool,
}

#[cfg(test)]
mod tests {
    use raftworks_sim::Action;
    use raftworks_sim::scenario::parse_action;

    use super::super::run_of;
    use super::*;

    fn timeline(run: &Run) -> TimelineView {
        TimelineBuilder::default().update(run, 0)
    }

    #[test]
    fn incremental_timeline_matches_a_fresh_one() {
        let text = "servers 5\nclient pause 20ms\nat 1s crash leader\nat 2s restart down\n\
                    at 3s partition 1 2 | rest\nat 4s heal\nuntil 5s\n";
        let mut run = run_of(text, 0);
        let mut builder = TimelineBuilder::default();
        for ms in (0..9_000).step_by(170) {
            run.seek_time(raftworks_sim::Time(ms * 1_000));
            assert_eq!(builder.update(&run, 0), timeline(&run), "at {ms} ms");
        }
        // Acting in the past must rebuild the timeline, whether or not the generation changes.
        for (ms, generation) in [(2_500, 0), (1_500, 1), (10, 1)] {
            run.seek_time(raftworks_sim::Time(ms * 1_000));
            let crash: Action = parse_action("crash 3").unwrap();
            run.act(raftworks_sim::Time(ms * 1_000), crash);
            assert_eq!(
                builder.update(&run, generation),
                timeline(&run),
                "at {ms} ms"
            );
            run.seek_time(raftworks_sim::Time(6_000_000));
            assert_eq!(builder.update(&run, generation), timeline(&run));
        }
    }

    #[test]
    fn term_bands_are_ordered_and_outages_have_a_duration() {
        let text = "servers 5\nclient pause 20ms\nat 1s crash leader\nat 2s restart down\n\
                    at 3s partition 1 2 | rest\nat 4s heal\nuntil 5s\n";
        let view = timeline(&run_of(text, 5_000_000));
        let led: Vec<u64> = view
            .bands
            .iter()
            .filter(|b| b.has_leader)
            .map(|b| b.term)
            .collect();
        assert!(led.len() >= 2 && led.is_sorted(), "{led:?}");
        for pair in view.bands.windows(2) {
            assert!(pair[0].x + pair[0].width <= pair[1].x + 0.01);
        }
        let down = view.outages.iter().find(|o| o.server.is_some()).unwrap();
        assert!((down.x - WIDTH / 5.0).abs() < 2.0 && (down.width - WIDTH / 5.0).abs() < 2.0);
        assert!(view.outages.iter().any(|outage| outage.server.is_none()));
        assert!(view.commits.starts_with('M') && view.elections.starts_with('M'));
        assert_eq!(view.violations, "");
    }

    #[test]
    fn tick_count_is_bounded_by_width() {
        let view = timeline(&run_of(
            "servers 3\nclient pause 0ms\nuntil 1s\n",
            60_000_000,
        ));
        assert!(view.commits.matches('M').count() <= 601);
        assert!(view.end_us >= 60_000_000 && view.frontier <= WIDTH);
    }

    #[test]
    fn isolated_candidate_does_not_end_the_term_band() {
        for clients in ["", "client pause 20ms\n"] {
            let text = format!("servers 3\nuntil 3s\n{clients}at 500ms isolate follower\n");
            let bands = timeline(&run_of(&text, 3_000_000)).bands;
            assert!(
                bands
                    .iter()
                    .any(|it| it.has_leader && it.width > 0.8 * WIDTH),
                "{bands:?}"
            );
        }
    }
}
