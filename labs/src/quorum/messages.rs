//! Messages of the quorum lab.

use raftworks_view::i18n::decimal;
pub(crate) use raftworks_view::describe::{Named, servers, why_skipped};

use raftworks_sim::ServerId;

use raftworks_view::describe::situations::{capital, number};

use crate::t;

/// What may fail: of so many voters, so many are off, and so many more may fail.
pub fn may_fail(voters: usize, off: usize, more: usize, needed: &[ServerId]) -> String {
    let is_off = match off {
        0 => String::new(),
        1 => t!("quorum-one-is-off").to_owned(),
        _ => capital(&t!("quorum-are-off", off = number(off))),
    };
    let then = match (more, off) {
        (1, 0) => t!("quorum-any-one-may-fail", voters = number(voters)),
        (1.., 0) => t!(
            "quorum-any-may-fail",
            more = number(more),
            voters = number(voters)
        ),
        (1, _) => t!("quorum-one-more").to_owned(),
        (1.., _) => t!("quorum-more", more = number(more)),
        (0, 0) if needed.len() == voters => t!("quorum-all-are-needed").to_owned(),
        _ if needed.len() == voters - off => t!("quorum-each-is-needed").to_owned(),
        _ if needed.len() == 1 => t!("quorum-is-needed", servers = servers(needed)),
        _ => t!("quorum-are-needed", servers = servers(needed)),
    };
    [is_off, then].join(" ").trim().to_owned()
}

/// So long, in the unit that people would take.
pub fn length(seconds: f64) -> String {
    let units = [1.0, 60.0, 3_600.0, 86_400.0];
    let place = units.iter().rposition(|unit| seconds >= *unit);
    let place = place.unwrap_or(0);
    let value = seconds / units[place];
    let digits = u32::from(value < 9.95 && place > 1);
    let value = decimal(value, digits);
    match place {
        0 => t!("quorum-in-seconds", value),
        1 => t!("quorum-in-minutes", value),
        2 => t!("quorum-in-hours", value),
        _ => t!("quorum-in-days", value),
    }
}
