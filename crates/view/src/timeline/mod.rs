//! View model of the timeline: the terms, outages and notable events of a run so far.
//!
//! Horizontal positions range from 0 to [`WIDTH`]. Tick marks are at least two units
//! apart, so their number is bounded however long the run is.
//!
//! - `builder`: collects the terms, outages and events.
//! - `track_svg`: draws them. The playhead is in `web/src/components/timeline_playhead.rs`.
//! - [`pacer`]: maps virtual time to screen time, at the chosen [`speed`].
//! - `announcer`: the labels that screen readers get.
//! - `position`: a position in a run, given as a time or a caption.
//! - `steps`: the captions at which Back and Next stop.
//! - `reading`: the sentences of a caption, and its reading time.

mod announcer;
mod builder;
pub mod pacer;
mod position;
mod reading;
pub mod speed;
pub mod steps;
pub mod track_svg;

pub use announcer::Announcer;
pub use builder::TimelineBuilder;
pub use pacer::{Loss, Pacer, Plan, Progress, ShownLabel, ShownMessage, Stop};
pub use position::Position;
pub(crate) use position::without_pauses;
use raftworks_scenario::Run;
use raftworks_sim::Time;
pub use reading::{MAX_CAPTION_LINES, join_sentences, reading_ms, split_first_sentence};
pub use speed::Speed;
pub use steps::first_caption;

/// Width of the timeline's coordinate space. The renderer scales it to the actual width.
pub const WIDTH: f64 = 1200.0;
/// Initial time span of the timeline, in microseconds. It also caps the step to which the span of a
/// run that outlasts its scenario is rounded.
const INITIAL_SPAN_US: u64 = 1_000_000;
/// Minimum time span, in microseconds. It is small so that the steps of a shrunk run stay apart.
const MIN_SPAN_US: u64 = 1_000;

/// The period from the election of one leader to the election of the next.
#[derive(Clone, PartialEq, Debug)]
pub struct TermBand {
    /// The term number.
    pub term: u64,
    /// CSS class for the term's color.
    pub term_class: String,
    /// Left edge, in timeline units.
    pub x: f64,
    /// Width, in timeline units.
    pub width: f64,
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
    /// The [outages](raftworks_check::downtime), in timeline units and chronological order.
    pub downtime: Vec<std::ops::Range<f64>>,
    /// The term of the leader at the frontier, if the last outage continues because it has no quorum.
    pub term_without_quorum: Option<u64>,
    /// SVG path data with ticks of height 1 for the commits. Close commits share a tick.
    pub commits: String,
    /// Time at the left edge, in microseconds.
    pub start_us: u64,
    /// Time at the right edge, in microseconds.
    pub end_us: u64,
    /// End of the part that has been played, in timeline units.
    pub frontier: f64,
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
}

/// The part of a run to which playback and the timeline are limited. The default is unlimited.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Clip {
    /// The first position. If it is only a time, the clip includes all captions of that instant.
    pub start: Position,
    /// The last position. If it is that of a caption, the clip includes the caption.
    pub end: Option<Position>,
    /// Whether playback starts over at the end.
    pub looping: bool,
}

impl Clip {
    /// Returns whether a run that has executed `moment` events by `time` has yet to reach the clip.
    pub fn starts_after(&self, moment: u64, time: Time) -> bool {
        time < self.start.time || moment < self.start.moment.unwrap_or(0)
    }

    /// Returns the time of the end, in microseconds.
    pub fn end_us(&self) -> Option<u64> {
        self.end.map(|end| end.time.0)
    }
}
