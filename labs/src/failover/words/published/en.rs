//! English: experiments that others published.

use super::Published;
use crate::text::text;

pub(super) const PUBLISHED: Published = Published {
    question: "The paper’s Figure 16",
    crashes: text("{0} of {1} crashes"),
    all_agree: text("All {0} lines come out as published."),
    some_agree: text("{0} of {1} lines come out as published."),
    what: "The leader of five servers crashes, up to a thousand times for each line. How long is the cluster without one? What was published stands below each number.",
    fitted: "Two numbers were fitted: how long a write to disk takes (2.8 ms in the middle), and how late timers are where all wait 150 ms (up to 60 µs). All others are the paper’s.",
    wider_timeouts: "Election timeouts further apart",
    shorter_timeouts: "Shorter election timeouts",
    p50: "half",
    p90: "9 of 10",
    p99: "99 of 100",
    agrees: "as published",
    differs: "differs",
};
