//! Draws a recording as an SVG for a bug report: the steps that led to the failure, and the failure.

use raftworks_sim::Time;

use super::RecordedRun;
use crate::cluster::animated_svg::{Animation, AnimationStep, RecordOptions, record_steps};
use crate::explain::counterexample::RecordedFailure;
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
    /// `options.until`. If the two times are equal, the result is a still image of the failure.
    pub fn animation(&self, options: &RecordOptions) -> Animation {
        let (last, mut steps) = (self.last_step(), Vec::new());
        let failure = self.counterexample();
        let all = failure.into_iter().flat_map(|failure| &failure.steps);
        for (step, number) in all.zip(1_u32..) {
            let is_last = step.event + 1 == last.moment;
            let is_headline = failure.is_some_and(|failure| failure.headline == step.sentence);
            let is_repeated = is_last && (is_headline || last.caption.contains(&step.sentence));
            if options.from < options.until && step.time_us >= options.from.0 && !is_repeated {
                let objection = step.objection.as_deref().filter(|_| !is_last);
                let text = [step.sentence.as_str(), objection.unwrap_or_default()].join(" ");
                let (time, text) = (
                    i18n::time(step.time_us),
                    shorten(text.trim_end(), MAX_CAPTION_CHARS),
                );
                steps.push(AnimationStep {
                    moment: step.event + 1,
                    caption: t!("recording-step-caption", number, time, text),
                    ..AnimationStep::default()
                });
            }
        }
        steps.push(last);
        let mut run = self.run.fork();
        run.seek(0);
        record_steps(run, options, &steps)
    }

    fn last_step(&self) -> AnimationStep {
        let moment = self.opening_moment();
        let world = self.run.world_at(moment);
        let playhead = Playhead {
            time_us: world.now().0,
            playing: false,
        };
        let (caption, failure) = (self.caption(&world, playhead), self.counterexample());
        let observation = self.failure.as_ref().map(RecordedFailure::observation);
        let is_self_contained = self.reported.is_none()
            && observation.is_some_and(|observation| observation == caption.details);
        let (name, short) = (&self.name, |text: &str| shorten(text, MAX_CAPTION_CHARS));
        let text = short(&[caption.headline.as_str(), &caption.details].join(" "));
        let violated = failure.filter(|_| self.failure.is_some());
        let text = match violated.map(|violation| &violation.property) {
            // The headline would only repeat the details, so the verdict replaces it.
            Some(verdict) if is_self_contained => {
                format!("{name}: {verdict}. {}", short(&caption.details))
            }
            Some(verdict) if !caption.headline.starts_with(verdict) => {
                format!("{text} {name}: {verdict}.")
            }
            _ => format!("{text} ({name})"),
        };
        let marks = failure.and_then(|failure| failure.highlights_at(moment));
        let marks = marks.cloned().unwrap_or_default();
        AnimationStep {
            moment,
            caption: text,
            violators: marks.servers,
            arrows: marks.arrows,
        }
    }
}
