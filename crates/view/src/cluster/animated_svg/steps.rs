//! Animates a few chosen events of a long run, and skips the time between them.

use raftworks_scenario::Run;
use raftworks_sim::{ServerId, Time};

use super::{Animation, RecordOptions, Recorder, split_headline, wrap_small_print};
use crate::cluster::DrawOptions;
use crate::timeline::caption_pacing::reading_ms;
use crate::timeline::playback_rate::DEFAULT_SPEED;

/// The simulated time that is animated before each step, in microseconds.
const LEAD_IN_US: u64 = 30_000;
/// The pause at a step for each word of its caption, in milliseconds. It is short, so that the viewer
/// soon reaches the last step.
const MS_PER_WORD: f64 = 200.0;
/// Maximum number of events that are animated before each step, which bounds the size of the file.
const MAX_LEAD_IN_EVENTS: u64 = 100;

/// A state at which an animation stops, to show a caption.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct AnimationStep {
    /// The number of events before the state.
    pub moment: u64,
    /// The caption.
    pub caption: String,
    /// Servers to mark as violators, each with its label.
    pub violators: Vec<(ServerId, String)>,
    /// Messages to draw, as in [`DrawOptions::violation_arrows`].
    pub arrows: Vec<(ServerId, ServerId, String, bool)>,
}

/// Records the last moments before each of `steps`, which must be in order and ahead of `run`, and
/// pauses at each to show its caption.
pub fn record_steps(mut run: Run, options: &RecordOptions, steps: &[AnimationStep]) -> Animation {
    let lines = steps.iter().filter(|_| options.has_captions).map(|step| {
        let (_, small_print) = split_headline(&step.caption, options.viewport);
        wrap_small_print(small_print, options.viewport).len()
    });
    run.seek_time(options.from);
    let mut recorder = Recorder::new(&run, options, lines.max().unwrap_or(0));
    run.seek(
        run.moment()
            .min(steps.first().map_or(0, |step| step.moment)),
    );
    let mut now_ms = 0.0;
    for (step, number) in steps.iter().zip(1..) {
        now_ms = lead_in(&mut recorder, &mut run, step.moment, now_ms);
        let marks = DrawOptions {
            violators: &step.violators,
            violation_arrows: &step.arrows,
            ..DrawOptions::default()
        };
        let pause_ms = if number == steps.len() {
            reading_ms(&step.caption)
        } else {
            step.caption.split_whitespace().count() as f64 * MS_PER_WORD
        };
        let (world, end_ms) = (run.world(), now_ms + pause_ms);
        recorder.captions.push(step.caption.clone());
        recorder.record_interval(world, marks, (now_ms, end_ms), (world.now(), world.now()));
        now_ms = end_ms;
    }
    recorder.captions.retain(|caption| !caption.is_empty());
    recorder.finish(now_ms)
}

/// Advances `run` to `moment`, and animates the last part of the way without a caption. Returns the
/// position in the animation afterwards.
fn lead_in(recorder: &mut Recorder, run: &mut Run, moment: u64, mut now_ms: f64) -> f64 {
    let start = Time(run.world_at(moment).now().0.saturating_sub(LEAD_IN_US));
    run.seek(run.moment().max(moment.saturating_sub(MAX_LEAD_IN_EVENTS)));
    recorder.captions.push(String::new());
    while let Some(next) = run.next_time().filter(|_| run.moment() < moment) {
        let from = run.world().now().max(start);
        if from < next && recorder.options.from < recorder.options.until {
            let end_ms = now_ms + (next.0 - from.0) as f64 / 1_000.0 / DEFAULT_SPEED;
            let marks = DrawOptions::default();
            recorder.record_interval(run.world(), marks, (now_ms, end_ms), (from, next));
            now_ms = end_ms;
        }
        run.step_forward();
    }
    now_ms
}
