//! Messages of the election lab.

mod de;
mod en;

use raftworks_view::i18n::{Language, language};

use crate::text::Text;

/// The messages of the election lab.
pub struct Elections {
    /// How long a cluster is without a leader.
    pub question: &'static str,
    /// So many crashes.
    pub crashes: Text<1>,
    /// After how long half of the elections are over.
    pub half: Text<1>,
    pub chance: &'static str,
    pub shortest: &'static str,
    pub random_part: &'static str,
    pub round_trip: &'static str,
    pub disk: &'static str,
    /// From when to when, with the unit of the second one.
    pub from_to: Text<2>,
    pub over_after: &'static str,
    pub paper: &'static str,
    pub as_published: &'static str,
    pub yours_now: &'static str,
    pub in_use: &'static str,
    /// One of the crashes is played: what can be watched, and what it is called then.
    pub watch_one: Text<1>,
    pub watch_never: &'static str,
    pub without: Text<1>,
    pub without_end: &'static str,
    /// Two settings beside each other: the first one is kept, or given up; what it is called, and
    /// what the second one makes of it.
    pub compare: &'static str,
    pub compare_no_more: &'static str,
    pub before: &'static str,
    pub same: &'static str,
    pub less: Text<1>,
    /// What shorter timeouts cost.
    pub hasty: &'static str,
    pub more_time: Text<1>,
}

/// Returns the messages in the current language.
pub fn elections() -> &'static Elections {
    match language() {
        Language::English => &en::ELECTIONS,
        Language::German => &de::ELECTIONS,
    }
}
