//! The error of a browser test.

use std::fmt::{self, Display};

/// Result of a test or of one of its steps.
pub(crate) type TestResult<T = ()> = Result<T, TestError>;

/// Reason that a test step failed.
#[derive(Debug)]
pub(crate) struct TestError(String);

impl TestError {
    /// Prefixes the message with the operation that was in progress.
    #[must_use]
    pub(crate) fn context(self, operation: impl Display) -> TestError {
        TestError(format!("{operation}: {self}"))
    }
}

impl Display for TestError {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&self.0)
    }
}

impl From<String> for TestError {
    fn from(message: String) -> TestError {
        TestError(message)
    }
}

impl From<&str> for TestError {
    fn from(message: &str) -> TestError {
        TestError(message.to_owned())
    }
}
