//! Recognizes the events after which a scenario's script does less, or nothing at all.

use raftworks_sim::{Action, Author, EventKind, World};

use crate::StepScheduler;

/// A way in which a script comes to an end. Saved actions are the user's, and not part of it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ScriptEnd {
    /// The user took over, which canceled the remaining steps.
    Stopped,
    /// The user took over without stopping a script: they canceled only saved actions, or a saved
    /// `take-over` has pending steps on later lines.
    Canceled {
        /// The first source line with a canceled step.
        line: u32,
        /// Whether steps on other lines were canceled too.
        has_others: bool,
    },
    /// The steps with `every` had their last turn before the scenario's `until`.
    LastRepetition,
    /// No step remains.
    Finished,
}

/// The kinds of steps that were pending after the previous event.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct ScriptProgress {
    has_steps: bool,
    repeats: bool,
    /// The number of steps that had been canceled.
    canceled: usize,
}

impl ScriptProgress {
    pub(super) fn of(scheduler: &StepScheduler) -> ScriptProgress {
        ScriptProgress {
            has_steps: scheduler.has_written_steps(),
            repeats: scheduler.has_repeating_step(),
            canceled: scheduler.canceled_lines().len(),
        }
    }

    /// Passes to `report` each way in which the latest event of `world` has ended the script.
    pub(super) fn observe(
        &mut self,
        world: &World,
        scheduler: &StepScheduler,
        mut report: impl FnMut(ScriptEnd),
    ) {
        let taken_over_by = match world.event().kind {
            EventKind::Acted {
                action: Action::TakeOver,
                author,
                ..
            } => Some(author),
            _ => None,
        };

        // Wait for simultaneous steps, so that no report separates the two directions of a link.
        let is_step_due = scheduler
            .next_time()
            .is_some_and(|time| time <= world.now());
        if is_step_due && taken_over_by.is_none() {
            return;
        }

        let before = std::mem::replace(self, ScriptProgress::of(scheduler));
        if before.repeats && !self.repeats && taken_over_by.is_none() {
            report(ScriptEnd::LastRepetition);
        }
        if before.has_steps && !self.has_steps {
            report(match taken_over_by {
                Some(Author::User) => ScriptEnd::Stopped,
                _ => ScriptEnd::Finished,
            });
            return;
        }

        let canceled = &scheduler.canceled_lines()[before.canceled..];
        if taken_over_by == Some(Author::User)
            && let Some(&line) = canceled.iter().min()
        {
            let has_others = canceled.iter().any(|&other| other != line);
            report(ScriptEnd::Canceled { line, has_others });
        }
    }
}
