//! A failure that a test found with checks of its own, which the playback cannot repeat.

use std::any::Any;

use serde::{Deserialize, Serialize};

use super::playback::Playback;
use super::text::Text;
use crate::Scenario;

/// The failure that a test reported for a recorded run. Nothing verifies it, so show it only as the
/// test's claim.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct ReportedFailure {
    events: u64,
    headline: Text<240>,
    details: Text<600>,
}

impl ReportedFailure {
    /// Creates a failure that occurred after `events` events. Long text is truncated.
    pub fn new(events: u64, headline: &str, details: &str) -> ReportedFailure {
        ReportedFailure {
            events,
            headline: Text::new(&headline),
            details: Text::new(&details),
        }
    }

    /// Returns the reported failure of the recording that `scenario` plays, if there is one.
    pub fn of(scenario: &Scenario) -> Option<ReportedFailure> {
        let implementation: &dyn Any = scenario.implementation.as_deref()?;
        let Playback(recording) = implementation.downcast_ref::<Playback>()?;

        let mut failure = recording.0.file.reported_failure.clone()?;
        failure.events = failure.events.min(recording.events());
        Some(failure)
    }

    /// Returns the number of events up to and including the failing one. It is 0 if a server failed
    /// at its first start.
    pub fn events(&self) -> u64 {
        self.events
    }

    /// Returns one sentence that describes the failure.
    pub fn headline(&self) -> &str {
        self.headline.as_str()
    }

    /// Returns further sentences, which may be empty.
    pub fn details(&self) -> &str {
        self.details.as_str()
    }
}
