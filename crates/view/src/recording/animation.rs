//! Draws a recording as an SVG for a bug report: the steps that led to the failure, and the
//! failure.

use raftworks_sim::Time;

use super::{RecordedRun, RecordingCaption};
use crate::cluster::animated_svg::{Animation, AnimationStep, RecordOptions, record_steps};
use crate::explain::counterexample::{CounterexampleStep, RecordedFailure};
use crate::markup::shorten;
use crate::timeline::Playhead;
use crate::{i18n, t};

/// Maximum length of a caption, in characters. A panic message can be much longer.
const MAX_CAPTION_CHARS: usize = 260;

impl RecordedRun {
    /// Returns the time at which the recording [opens](RecordedRun::opening_moment).
    pub fn opening_time(&self) -> Time {
        self.run.world_at(self.opening_moment()).now()
    }

    /// Draws the steps from `options.from` on, and ends at the failure, which must be at
    /// `options.until`. If the two are equal, the result is a still image of the failure.
    pub fn animation(&self, options: &RecordOptions) -> Animation {
        let last = self.last_step();
        let mut steps = if options.from.is_before(options.until) {
            self.steps_between(options.from.time, &last)
        } else {
            Vec::new()
        };
        steps.push(last);

        let mut run = self.run.fork();
        run.seek(0);
        record_steps(run, options, &steps)
    }

    /// Returns the steps of the counterexample from `from` on, except any that `last` would repeat.
    fn steps_between(&self, from: Time, last: &AnimationStep) -> Vec<AnimationStep> {
        let Some(counterexample) = self.counterexample() else {
            return Vec::new();
        };

        let mut steps = Vec::new();
        for (step, number) in counterexample.steps.iter().zip(1_u32..) {
            let moment = step.event + 1;
            let is_last = moment == last.moment;
            let is_repeated = is_last
                && (counterexample.headline == step.sentence
                    || last.caption.contains(&step.sentence));
            if step.time_us < from.0 || is_repeated {
                continue;
            }

            // `last` follows at the same moment, and reports the failure itself.
            let objection = if is_last {
                None
            } else {
                step.objection.as_deref()
            };
            steps.push(AnimationStep {
                moment,
                caption: step_caption(number, step, objection),
                ..AnimationStep::default()
            });
        }
        steps
    }

    /// Returns the step at which the recording opens, with the marks of its failure.
    fn last_step(&self) -> AnimationStep {
        let moment = self.opening_moment();
        let world = self.run.world_at(moment);
        let playhead = Playhead {
            time_us: world.now().0,
            playing: false,
        };
        let caption = self.caption(&world, playhead);

        let marks = self
            .counterexample()
            .and_then(|counterexample| counterexample.highlights_at(moment))
            .cloned()
            .unwrap_or_default();
        AnimationStep {
            moment,
            caption: self.caption_with_verdict(&caption),
            violators: marks.servers,
            arrows: marks.arrows,
        }
    }

    fn caption_with_verdict(&self, caption: &RecordingCaption) -> String {
        let name = &self.name;
        let text = shorten(
            &[caption.headline.as_str(), &caption.details].join(" "),
            MAX_CAPTION_CHARS,
        );

        let verdict = match (&self.failure, self.counterexample()) {
            (Some(_), Some(counterexample)) => Some(&counterexample.property),
            _ => None,
        };
        let observation = self.failure.as_ref().map(RecordedFailure::observation);
        // The details need no headline if they state all that the checker has observed.
        let is_self_contained = self.reported.is_none()
            && observation.is_some_and(|observation| observation == caption.details);

        match verdict {
            Some(verdict) if is_self_contained => {
                let details = shorten(&caption.details, MAX_CAPTION_CHARS);
                format!("{name}: {verdict}. {details}")
            }
            Some(verdict) if !caption.headline.starts_with(verdict) => {
                format!("{text} {name}: {verdict}.")
            }
            _ => format!("{text} ({name})"),
        }
    }
}

fn step_caption(number: u32, step: &CounterexampleStep, objection: Option<&str>) -> String {
    let text = [step.sentence.as_str(), objection.unwrap_or_default()].join(" ");
    t!(
        "recording-step-caption",
        number,
        time = i18n::time(step.time_us),
        text = shorten(text.trim_end(), MAX_CAPTION_CHARS)
    )
}
