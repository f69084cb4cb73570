//! English messages of the election lab.

use super::Elections;
use crate::text::text;

pub(super) const ELECTIONS: Elections = Elections {
    question: "How long without a leader?",
    crashes: text("{0} crashes"),
    half: text("Half of the time, there is a new leader within {0}."),
    chance: "Chance makes it fast. When all wait equally long, they all ask at once, and nobody gets a majority. Short timeouts are fast, too, but then a heartbeat that is only late costs a good leader its place.",
    shortest: "Election timeout, at least",
    random_part: "and more at random, up to",
    round_trip: "Round trip",
    disk: "A write to disk",
    from_to: text("{0} to {1}"),
    over_after: "Crashes with a new leader within",
    paper: "the paper's Figure 16",
    as_published: "as published",
    yours_now: "yours",
    in_use: "Your cluster uses these timeouts from now on.",
    watch_one: text("Watch one that takes {0}"),
    watch_never: "Watch one that nobody wins",
    without: text("Without a leader for {0}"),
    without_end: "Nobody is elected",
    compare: "Compare",
    compare_no_more: "Stop comparing",
    before: "before",
    same: "Turn the dials: what was there before stays in the chart. So far, there is no clear difference.",
    less: text("That is {0} % shorter than before."),
    hasty: "But a leader whose heartbeat is only late is replaced sooner, too.",
    more_time: text("That is {0} % longer than before."),
};
