//! Experiments that others published.

mod de;
mod en;

use raftworks_view::i18n::{Language, language};

use crate::text::Text;

/// The texts of this file.
pub struct Published {
    pub question: &'static str,
    /// So many crashes of so many.
    pub crashes: Text<2>,
    /// All lines are as published, or some are.
    pub all_agree: Text<1>,
    pub some_agree: Text<2>,
    /// What was done, and what was fitted.
    pub what: &'static str,
    pub fitted: &'static str,
    /// What is different in the two halves of the figure.
    pub wider_timeouts: &'static str,
    pub shorter_timeouts: &'static str,
    /// What stands above the columns.
    pub p50: &'static str,
    pub p90: &'static str,
    pub p99: &'static str,
    /// Whether a line is as published.
    pub agrees: &'static str,
    pub differs: &'static str,
}

/// Returns the messages in the current language.
pub fn published() -> &'static Published {
    match language() {
        Language::English => &en::PUBLISHED,
        Language::German => &de::PUBLISHED,
    }
}
