//! Test errors, classified by whether the page or the WebDriver server is at fault. Only errors
//! that the driver may have caused are retried.

use std::fmt::{self, Display};

/// Result of a test or of one of its steps.
pub(crate) type Step<T = ()> = Result<T, Failure>;

/// Reason that a test step failed.
#[derive(Debug)]
pub(crate) enum Failure {
    /// The page behaved incorrectly.
    Page(String),
    /// A wait timed out. This can also happen if the driver drops a key press or a click.
    Late(String),
    /// The driver gave no answer, or lost its browser, or that trapped by itself.
    Driver(String),
}

/// [WebDriver error codes](https://www.w3.org/TR/webdriver2/#errors) that indicate a fault in the
/// driver rather than in the page.
const OF_DRIVERS: &[&str] = &[
    "invalid session id",
    "no such window",
    "session not created",
    "stale element reference",
    "timeout",
    "unable to capture screen",
    "unknown command",
    "unknown error",
    "unsupported operation",
];

impl Failure {
    /// Classifies a WebDriver error response by its error code.
    pub(crate) fn answered(name: &str, says: &str) -> Failure {
        let message = format!("{name}: {says}");
        if OF_DRIVERS.contains(&name) {
            Failure::Driver(message)
        } else {
            Failure::Page(message)
        }
    }

    /// Returns whether the driver, rather than the page, may have caused the error.
    pub(crate) fn may_be_the_driver(&self) -> bool {
        matches!(self, Failure::Late(_) | Failure::Driver(_))
    }

    /// Reclassifies the error as a driver error.
    #[must_use]
    pub(crate) fn of_the_driver(self) -> Failure {
        match self {
            Failure::Page(message) | Failure::Late(message) | Failure::Driver(message) => {
                Failure::Driver(message)
            }
        }
    }

    /// Prefixes the message with the operation that was in progress.
    #[must_use]
    pub(crate) fn while_at(self, what: impl Display) -> Failure {
        match self {
            Failure::Page(message) => Failure::Page(format!("{what}: {message}")),
            Failure::Late(message) => Failure::Late(format!("{what}: {message}")),
            Failure::Driver(message) => Failure::Driver(format!("{what}: {message}")),
        }
    }
}

impl Display for Failure {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Failure::Page(message) | Failure::Late(message) => out.write_str(message),
            Failure::Driver(message) => write!(out, "WebDriver error: {message}"),
        }
    }
}

impl From<String> for Failure {
    fn from(message: String) -> Failure {
        Failure::Page(message)
    }
}

impl From<&str> for Failure {
    fn from(message: &str) -> Failure {
        Failure::Page(message.to_owned())
    }
}
