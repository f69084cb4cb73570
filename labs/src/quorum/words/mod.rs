//! Messages of the quorum lab.

#![allow(missing_docs, reason = "the fields are messages")]

mod de;
mod en;

use raftworks_view::i18n::{Language, language};
pub(crate) use raftworks_view::words::{Named, commands, servers, situations, why_skipped};
use raftworks_view::i18n::{decimal, span};

pub(crate) use crate::experiment::words::experiment;
use raftworks_sim::ServerId;

use crate::text::Text;
use raftworks_view::words::situations::{capital, number};

/// The texts of this file.
pub struct Quorum {
    pub title: &'static str,
    pub yours: &'static str,
    /// While all run.
    pub any_one_may_fail: Text<1>,
    pub any_may_fail: Text<2>,
    /// Some are off.
    pub one_is_off: &'static str,
    pub are_off: Text<1>,
    /// And then.
    pub one_more: &'static str,
    pub more: Text<1>,
    pub all_are_needed: &'static str,
    pub each_is_needed: &'static str,
    pub is_needed: Text<1>,
    pub are_needed: Text<1>,
    pub nobody: &'static str,
    pub no_quorum: &'static str,
    pub too_many: Text<1>,
    pub tap: &'static str,
    /// The labels in the picture.
    pub needed: &'static str,
    pub off: &'static str,
    pub outage: &'static str,
    pub each_down: &'static str,
    pub percent: Text<1>,
    pub of_servers: Text<1>,
    pub longer_than: Text<1>,
    pub put_back: &'static str,
    pub do_it: &'static str,
    pub members: &'static str,
    /// The other questions.
    pub who_decides: Named,
    pub is_less_enough: Named,
    pub who_leads: Named,
    /// With whom writes are the fastest: a server, and how long they take with it, with the
    /// slowest, or with the leader that there is.
    pub any_may_lead: &'static str,
    pub leads_well: Text<1>,
    pub should_lead: Text<1>,
    pub commits_after: Text<1>,
    pub others_take: Text<2>,
    pub instead_of: Text<3>,
    pub how_soon: &'static str,
    /// Two quorums that share no server.
    pub two_leaders: &'static str,
    pub elected_by: Text<2>,
    pub lost_write: &'static str,
    pub unknown_to: Text<2>,
    pub only_cut_off: &'static str,
    pub recount: &'static str,
    pub watch: &'static str,
    /// Quorums that meet, and their sizes.
    pub all_meet: &'static str,
    pub votes_elect: &'static str,
    pub copies_commit: &'static str,
    /// The way to other members.
    pub one_by_one: &'static str,
    pub at_once: &'static str,
    pub one_decides: &'static str,
    pub decide: Text<1>,
    pub tap_members: &'static str,
    pub one_step: &'static str,
    pub steps: Text<1>,
    pub on_the_way: Text<1>,
    pub no_way: &'static str,
    pub comes: &'static str,
    pub goes: &'static str,
    /// What a step does.
    pub teach: Text<1>,
    pub add: Text<1>,
    pub remove: Text<1>,
    pub all_change: &'static str,
    pub by_itself: &'static str,
    /// What it tolerates, and what speaks against staying there.
    pub none_fails: &'static str,
    pub one_fails: &'static str,
    pub many_fail: Text<1>,
    pub fewer: &'static str,
    pub even_buys_nothing: &'static str,
    pub while_both: &'static str,
    /// Servers, and how much of the time the cluster works with them as they are, and without.
    pub better_without: Text<3>,
    /// Servers, how many may fail with them, and the same.
    pub better_with: Text<4>,
    /// What is asked at first, and the answer.
    pub guess: &'static str,
    pub guessed: &'static str,
    /// How long: seconds, minutes, hours, days.
    pub in_seconds: Text<1>,
    pub in_minutes: Text<1>,
    pub in_hours: Text<1>,
    pub in_days: Text<1>,
}

/// What may fail: of so many voters, so many are off, and so many more may fail.
pub fn may_fail(voters: usize, off: usize, more: usize, needed: &[ServerId]) -> String {
    let words = quorum();
    let is_off = match off {
        0 => String::new(),
        1 => words.one_is_off.to_owned(),
        _ => capital(&words.are_off.with([&number(off)])),
    };
    let then = match (more, off) {
        (1, 0) => words.any_one_may_fail.with([&number(voters)]),
        (1.., 0) => words.any_may_fail.with([&number(more), &number(voters)]),
        (1, _) => words.one_more.to_owned(),
        (1.., _) => words.more.with([&number(more)]),
        (0, 0) if needed.len() == voters => words.all_are_needed.to_owned(),
        _ if needed.len() == voters - off => words.each_is_needed.to_owned(),
        _ if needed.len() == 1 => words.is_needed.with([&servers(needed)]),
        _ => words.are_needed.with([&servers(needed)]),
    };
    [is_off, then].join(" ").trim().to_owned()
}

/// So long, in the unit that people would take.
pub fn length(seconds: f64) -> String {
    let units = [1.0, 60.0, 3_600.0, 86_400.0];
    let (words, place) = (quorum(), units.iter().rposition(|unit| seconds >= *unit));
    let place = place.unwrap_or(0);
    let value = seconds / units[place];
    let digits = u32::from(value < 9.95 && place > 1);
    let names = [
        words.in_seconds,
        words.in_minutes,
        words.in_hours,
        words.in_days,
    ];
    names[place].with([&decimal(value, digits)])
}

/// Returns the messages in the current language.
pub fn quorum() -> &'static Quorum {
    match language() {
        Language::English => &en::QUORUM,
        Language::German => &de::QUORUM,
    }
}
