//! Errors returned for administrative requests.

use std::fmt;

use raftworks_core::{ChangeRefusal, ConfigError, ConfigurationError, TransferRefusal};

/// The reason why an administrative request was refused.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Refusal {
    /// The server refused to transfer leadership.
    Transfer(TransferRefusal),
    /// The server refused the membership change.
    Change(ChangeRefusal),
    /// The requested members do not form a valid configuration.
    Members(ConfigurationError),
    /// The requested settings are invalid.
    Settings(ConfigError),
}

impl fmt::Display for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Refusal::Transfer(refusal) => refusal.fmt(f),
            Refusal::Change(refusal) => refusal.fmt(f),
            Refusal::Members(error) => error.fmt(f),
            Refusal::Settings(error) => error.fmt(f),
        }
    }
}
