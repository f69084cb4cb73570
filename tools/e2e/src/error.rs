//! Test errors, classified by whether the page or the WebDriver server is at fault. Only errors
//! that the driver may have caused are retried.

use std::fmt::{self, Display};

/// Result of a test or of one of its steps.
pub(crate) type TestResult<T = ()> = Result<T, TestError>;

/// Reason that a test step failed.
#[derive(Debug)]
pub(crate) enum TestError {
    /// The page behaved incorrectly.
    Page(String),
    /// A wait timed out. This can also happen if the driver drops a key press or a click.
    Timeout(String),
    /// The driver gave no answer, or lost its browser, or that trapped by itself.
    Driver(String),
}

/// [WebDriver error codes](https://www.w3.org/TR/webdriver2/#errors) that indicate a fault in the
/// driver rather than in the page.
const DRIVER_ERROR_CODES: &[&str] = &[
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

impl TestError {
    /// Classifies a WebDriver error response by its error code.
    pub(crate) fn from_webdriver(code: &str, detail: &str) -> TestError {
        let message = format!("{code}: {detail}");
        if DRIVER_ERROR_CODES.contains(&code) {
            TestError::Driver(message)
        } else {
            TestError::Page(message)
        }
    }

    /// Returns whether the driver, rather than the page, may have caused the error.
    pub(crate) fn is_retryable(&self) -> bool {
        matches!(self, TestError::Timeout(_) | TestError::Driver(_))
    }

    /// Reclassifies the error as a driver error.
    #[must_use]
    pub(crate) fn into_driver_error(self) -> TestError {
        match self {
            TestError::Page(message) | TestError::Timeout(message) | TestError::Driver(message) => {
                TestError::Driver(message)
            }
        }
    }

    /// Prefixes the message with the operation that was in progress.
    #[must_use]
    pub(crate) fn context(self, operation: impl Display) -> TestError {
        match self {
            TestError::Page(message) => TestError::Page(format!("{operation}: {message}")),
            TestError::Timeout(message) => TestError::Timeout(format!("{operation}: {message}")),
            TestError::Driver(message) => TestError::Driver(format!("{operation}: {message}")),
        }
    }
}

impl Display for TestError {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            TestError::Page(message) | TestError::Timeout(message) => out.write_str(message),
            TestError::Driver(message) => write!(out, "WebDriver error: {message}"),
        }
    }
}

impl From<String> for TestError {
    fn from(message: String) -> TestError {
        TestError::Page(message)
    }
}

impl From<&str> for TestError {
    fn from(message: &str) -> TestError {
        TestError::Page(message.to_owned())
    }
}
