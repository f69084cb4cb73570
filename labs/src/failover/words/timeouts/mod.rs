//! Messages of the timeout lab.

mod de;
mod en;

use raftworks_view::i18n::{Language, language};

use crate::failover::timeouts::ConditionField;
use crate::text::Text;

/// The texts of this file.
pub struct Timeouts {
    pub question: &'static str,
    /// What the reader can say.
    pub fields: Fields,
    /// The answer: from when to when.
    pub advice: Text<1>,
    /// After how long half, and 99 of 100, crashes are over, and how many elections a year nobody
    /// needs.
    pub more: Text<3>,
    /// What the reader's own timeouts are like.
    pub so_already: &'static str,
    pub hasty: Text<1>,
    /// How often there is an election that nobody needs.
    pub too_many: Text<2>,
    pub enough: Text<1>,
    /// The name of a curve.
    pub these: &'static str,
    pub too_lossy: &'static str,
    /// Before there is an answer.
    pub how: &'static str,
}

texts_of! { Fields(&'static str) for ConditionField {
    round_trip: ConditionField::RoundTrip,
    slow_round_trip: ConditionField::RoundTripP99,
    disk: ConditionField::Disk,
    heartbeat: ConditionField::Heartbeat,
} }

/// Returns the messages in the current language.
pub fn timeouts() -> &'static Timeouts {
    match language() {
        Language::English => &en::TIMEOUTS,
        Language::German => &de::TIMEOUTS,
    }
}
