//! English: timeouts that suit a network.

use super::{Fields, Timeouts};
use crate::text::text;

pub(super) const TIMEOUTS: Timeouts = Timeouts {
    question: "Which timeouts?",
    fields: Fields {
        round_trip: "Round trip, on average",
        slow_round_trip: "99 of 100 take at most",
        disk: "A write to disk",
        heartbeat: "Heartbeat every",
    },
    advice: text("Use election timeouts of {0}."),
    more: text(
        "When the leader crashes, there is a new one within {0} half of the time, and within {1} in 99 of 100 cases. At most {2} elections a year happen only because heartbeats are late or lost.",
    ),
    so_already: "Your cluster has them.",
    hasty: text("With yours, {0}, one heartbeat that is late is enough."),
    too_many: text("With yours, {0}, there may be one every {1}."),
    enough: text("Yours, {0}, are long enough, too."),
    these: "these",
    too_lossy: "So many messages are lost that no timeout is long enough.",
    how: "They should be so short that a crash is soon over, and so long that a leader who is well stays. Begin with what your cluster is like here, or type what yours is like.",
};
