//! Error messages for recordings that cannot be played.

use raftworks_scenario::recording::{Recording, RecordingError};

use crate::t;

/// Describes why a recording cannot be played.
pub fn error_text(error: &RecordingError) -> String {
    match error {
        RecordingError::NotARecording => t!("recording-error-format").to_owned(),
        RecordingError::TooLarge => t!(
            "recording-error-size",
            limit = Recording::MAX_BYTES / (1024 * 1024)
        ),
        RecordingError::TooLong => t!("recording-error-length").to_owned(),
        RecordingError::UnsupportedVersion(version) => t!("recording-error-version", version),
        RecordingError::Syntax {
            line,
            column,
            message,
        } => t!("recording-error-syntax", line, column, message),
        RecordingError::Scenario(error) => {
            t!("recording-error-scenario", error)
        }
        RecordingError::Diverged { simulator, .. } => match simulator {
            Some(version) => t!("recording-error-simulator", version),
            None => t!("recording-error-damaged").to_owned(),
        },
    }
}
