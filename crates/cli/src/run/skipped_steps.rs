//! Finds the steps of a scenario that did not run. Either the step's action was impossible when it
//! was due, or its time or trigger condition was never reached.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::EventKind;
use serde::Serialize;

/// An action that could not be performed.
#[derive(Serialize)]
pub(crate) struct SkippedStep {
    /// The simulated time of the attempt.
    pub(crate) time_us: u64,
    /// The line of the step.
    pub(crate) lines: [u32; 1],
    /// The action, in the scenario language.
    pub(crate) action: String,
    pub(crate) why: String,
}

impl SkippedStep {
    /// Returns the step that the last event has skipped, if any.
    pub(crate) fn from_last_event(world: &ScenarioWorld) -> Option<SkippedStep> {
        // The actions in a link are no steps.
        let step = &world.extended_scenario().steps[world.acting_step()?];

        let event = world.last_event()?;
        let EventKind::Acted {
            action, skipped, ..
        } = &event.kind
        else {
            return None;
        };

        let (undone, reason) = if let Some(reason) = skipped {
            (action.to_string(), reason.clone())
        } else {
            // A restart can start some of its servers, and fail for the others.
            let reason = event.restart_failure()?;
            let failed: Vec<String> = event
                .failed_restarts
                .iter()
                .map(ToString::to_string)
                .collect();
            (format!("restart {}", failed.join(" ")), reason)
        };
        Some(SkippedStep {
            time_us: event.time.0,
            lines: [step.line],
            action: undone,
            why: reason.to_string(),
        })
    }
}

/// Returns the sorted lines whose trigger never fired or is due after the end of the run. The
/// `then` lines that depend on them are not included.
pub(crate) fn untriggered_lines(world: &ScenarioWorld) -> Vec<u32> {
    let until = world.scenario().until;
    let mut lines: Vec<u32> = world
        .unreached_steps()
        .into_iter()
        .filter(|next| next.at.is_none_or(|time| time > until))
        .map(|next| next.step.line)
        .collect();
    lines.sort_unstable();
    lines
}
