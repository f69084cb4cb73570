//! Builds the data for the playground's timeline from the events of a run. The timeline shows Raft
//! terms and outages as spans, important events as labels, and commits as tick marks.

use std::collections::VecDeque;
use std::fmt::Write as _;
use std::ops::Range;

use raftworks_check::downtime::Downtime;
use raftworks_scenario::{MarkKind, Run, RunMark};
use raftworks_sim::Term;
use raftworks_sim::world::availability::QuorumAnalysis;

use super::{Clip, INITIAL_SPAN_US, Milestone, MilestoneKind, TermBand, TimelineView, WIDTH};
use crate::markup::number::tenths;
use crate::markup::term_colors::term_class;

/// Width below which a band is dropped as invisible, in timeline units.
const MIN_BAND_WIDTH: f64 = 0.5;

/// Minimum distance between two ticks, in timeline units.
const MIN_TICK_SPACING: f64 = 2.0;

/// Maximum number of milestones kept. The oldest are dropped first.
const MAX_MILESTONES: usize = 60;

/// Builds a [`TimelineView`] incrementally. An update normally processes only the events simulated
/// since the previous one, so it stays cheap in a long run.
#[derive(Default)]
pub struct TimelineBuilder {
    clip: Clip,
    /// The player's generation counter, which identifies the run.
    generation: u64,
    /// The positions in `bands`, `commits` and `milestones` are valid only for this axis.
    axis: Axis,
    /// Number of the run's marks (its notable events) that have been added.
    mark_count: usize,
    /// The last of those marks, kept to detect that the history has changed.
    last_mark: Option<RunMark>,
    /// The last band is still open: its width is 0 until the next one begins.
    bands: Vec<TermBand>,
    /// Highest term that had a leader.
    last_led_term: Term,
    commits: Ticks,
    milestones: VecDeque<Milestone>,
    /// The number of simulated events, and the latest time to which the playhead has gone since the
    /// last of them.
    reached: (u64, u64),
}

/// The times at the left and right edges of the timeline.
#[derive(Clone, Copy, PartialEq, Eq, Default)]
struct Axis {
    left_us: u64,
    right_us: u64,
}

impl Axis {
    /// Covers `clip`. If the clip has no end, the axis grows with `run`.
    fn new(clip: Clip, run: &Run) -> Axis {
        let left_us = clip.start.time.0;
        if let Some(end_us) = clip.end_us() {
            // A clip between two captions may take no time, but an axis needs a length.
            let right_us = end_us.max(left_us + 1);
            return Axis { left_us, right_us };
        }

        // The run may be too short to reach the start of the clip.
        let unclipped_us = super::end_us(run);
        let right_us = if unclipped_us > left_us {
            unclipped_us
        } else {
            left_us.saturating_add(INITIAL_SPAN_US)
        };
        Axis { left_us, right_us }
    }

    fn contains(self, time_us: u64) -> bool {
        (self.left_us..=self.right_us).contains(&time_us)
    }

    /// Converts a time to timeline units. A time beyond an edge maps to that edge.
    fn x_of(self, time_us: u64) -> f64 {
        let offset_us = time_us.clamp(self.left_us, self.right_us) - self.left_us;
        offset_us as f64 / (self.right_us - self.left_us) as f64 * WIDTH
    }
}

/// A row of vertical ticks of height 1, as SVG path data.
#[derive(Default)]
struct Ticks {
    path: String,
    last_x: Option<f64>,
}

impl Ticks {
    fn add(&mut self, x: f64) {
        if self
            .last_x
            .is_none_or(|last_x| x - last_x >= MIN_TICK_SPACING)
        {
            let _ = write!(self.path, "M{} 0v1", tenths(x));
            self.last_x = Some(x);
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
        self.update_to(run, generation, 0)
    }

    /// Like [`TimelineBuilder::update`], for a playhead that may have passed the last event. An idle
    /// leader causes no events, but its term lasts.
    pub fn update_to(&mut self, run: &Run, generation: u64, playhead_us: u64) -> TimelineView {
        let axis = Axis::new(self.clip, run);
        if self.generation != generation || self.axis != axis || !self.is_prefix_of(run) {
            *self = TimelineBuilder {
                clip: self.clip,
                generation,
                axis,
                ..TimelineBuilder::default()
            };
        }

        for mark in run.marks_from(self.mark_count) {
            self.add_mark(mark);
        }
        self.reached = self.reached.max((run.frontier(), playhead_us));
        self.view(run)
    }

    /// Compares only the last mark that was added, rather than the whole history.
    fn is_prefix_of(&self, run: &Run) -> bool {
        let Some(last_mark) = &self.last_mark else {
            return true;
        };
        run.marks_from(self.mark_count - 1).next() == Some(last_mark)
    }

    fn add_mark(&mut self, mark: &RunMark) {
        self.mark_count += 1;
        self.last_mark = Some(*mark);

        let x = self.axis.x_of(mark.time.0);
        if self.axis.contains(mark.time.0) {
            if mark.kind == MarkKind::Commit {
                self.commits.add(x);
            }
            self.add_milestone(mark, x);
        }

        // A leader that was elected before the left edge can still lead after it.
        if mark.kind == MarkKind::Leader {
            self.begin_band(mark.term, x);
        }
    }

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

    fn begin_band(&mut self, term: Term, x: f64) {
        // Delayed votes can elect a leader after a later term already has one.
        if term < self.last_led_term {
            return;
        }

        self.last_led_term = term;
        self.end_band(x);
        self.bands.push(TermBand {
            term: term.0,
            term_class: term_class(term),
            x,
            width: 0.0,
        });
    }

    /// Ends the last band at `x`, and drops it if it is too narrow to see.
    fn end_band(&mut self, x: f64) {
        if let Some(mut last) = self.bands.pop() {
            last.width = x - last.x;
            if last.width >= MIN_BAND_WIDTH {
                self.bands.push(last);
            }
        }
    }

    fn view(&self, run: &Run) -> TimelineView {
        let frontier = self.axis.x_of(run.frontier_time().0.max(self.reached.1));

        let mut bands = self.bands.clone();
        if let Some(last) = bands.last_mut() {
            last.width = frontier - last.x;
        }
        bands.retain(|band| band.width >= MIN_BAND_WIDTH);

        TimelineView {
            milestones: self.milestones.iter().copied().collect(),
            bands,
            downtime: outages(run, self.axis, frontier),
            term_without_quorum: term_without_quorum(run),
            commits: self.commits.path.clone(),
            start_us: self.axis.left_us,
            end_us: self.axis.right_us,
            frontier,
        }
    }
}

fn term_without_quorum(run: &Run) -> Option<u64> {
    run.downtime().outage_start()?;
    let world = run.latest();
    let leader = world.host(world.leader()?)?;
    (!QuorumAnalysis::new(world).has_quorum(leader)).then(|| leader.node().term().0)
}

/// Returns the outages that are wide enough to see, in timeline units. One that has not ended
/// extends to `frontier`, the end of the part that has been played.
fn outages(run: &Run, axis: Axis, frontier: f64) -> Vec<Range<f64>> {
    if !Downtime::is_measurable(run.world()) {
        return Vec::new();
    }

    let mut spans: Vec<Range<f64>> = Vec::new();
    for outage in run.downtime().outages() {
        let from = axis.x_of(outage.start.0);
        let to = outage.end.map_or(frontier, |end| axis.x_of(end.0));

        // Outages merge across a gap that is too narrow to see.
        if let Some(last) = spans.last_mut()
            && from - last.end < MIN_BAND_WIDTH
        {
            last.end = to;
        } else if to - from >= MIN_BAND_WIDTH {
            spans.push(from..to);
        }
    }
    spans
}

#[cfg(test)]
mod tests {
    use raftworks_scenario::parse_action;
    use raftworks_sim::Action;

    use super::*;
    use crate::run_of;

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
    fn term_bands_are_ordered_and_commits_have_ticks() {
        let text = "servers 5\nclient pause 20ms\nat 1s crash leader\nat 2s restart down\n\
                    at 3s partition 1 2 | rest\nat 4s heal\nuntil 5s\n";
        let view = timeline(&run_of(text, 5_000_000));
        let led: Vec<u64> = view.bands.iter().map(|band| band.term).collect();
        assert!(led.len() >= 2 && led.is_sorted(), "{led:?}");
        for pair in view.bands.windows(2) {
            assert!(pair[0].x + pair[0].width <= pair[1].x + 0.01);
        }
        assert!(view.commits.starts_with('M'));
    }

    #[test]
    fn downtime_starts_at_the_crash_and_outlasts_the_election() {
        let run = run_of("servers 3\nuntil 2s\nat 1s crash leader\n", 2_000_000);
        let view = timeline(&run);
        let [startup, failover] = &view.downtime[..] else {
            panic!("{view:?}");
        };
        assert!(startup.start < 0.01 && (failover.start - WIDTH / 2.0).abs() < 0.01);
        assert!(failover.end > view.bands[1].x && failover.end < 0.9 * WIDTH);
    }

    #[test]
    fn only_a_leader_that_lacks_a_quorum_is_labeled_so() {
        let elect = "servers 3\nlatency 10ms\ndisk 1ms\nuntil 100ms\nat 0s timeout 1\n";
        for (fault, label) in [
            ("isolate 1", ">term 1: no quorum<"),
            ("crash 1", ">no working leader<"),
            ("disk 1 full", ">no working leader<"),
        ] {
            let run = run_of(&format!("{elect}when leader {fault}\n"), 100_000);
            let view = TimelineBuilder::default().update_to(&run, 0, 100_000);
            let bar = crate::timeline::track_svg::draw(&view, 800.0, &[]);
            assert!(bar.contains(label), "{fault}: {bar}");
        }
    }

    #[test]
    fn tick_count_is_bounded_by_width() {
        let view = timeline(&run_of(
            "servers 3\nclient pause 0ms\nuntil 1s\n",
            60_000_000,
        ));
        let max_ticks = (WIDTH / MIN_TICK_SPACING) as usize + 1;
        assert!(view.commits.matches('M').count() <= max_ticks);
        assert!(view.end_us >= 60_000_000 && view.frontier <= WIDTH);
    }

    #[test]
    fn isolated_candidate_does_not_end_the_term_band() {
        for clients in ["", "client pause 20ms\n"] {
            let text = format!("servers 3\nuntil 3s\n{clients}at 500ms isolate follower\n");
            let bands = timeline(&run_of(&text, 3_000_000)).bands;
            assert!(
                bands.iter().any(|band| band.width > 0.8 * WIDTH),
                "{bands:?}"
            );
        }
    }
}
