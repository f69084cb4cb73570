//! Former keywords of the scenario language. They still parse, and the formatter replaces them.

/// Each former keyword with its successor. The word keeps any other meaning that it has: `right`
/// became `reset` for clocks, but still marks the correct choice of a question.
pub(super) const RENAMED: &[(&str, &str)] = &[
    ("answer", "response"),
    ("damage-is-no-end", "detect-corruption"),
    ("done", "ok"),
    ("flight-bytes", "in-flight-bytes"),
    ("give-up", "abandon"),
    ("give-ups", "abandons"),
    ("keys", "mac"),
    ("loses", "truncate"),
    ("match-answered", "match-acknowledged"),
    ("numbers", "anti-replay"),
    ("patience", "timers"),
    ("remember", "takeaway"),
    ("renew-keys", "rotate-keys"),
    ("right", "reset"),
    ("rotten", "corrupt"),
    ("snapshot-part", "snapshot-chunk"),
    ("snapshot-parts", "snapshot-chunks"),
    ("takes", "latency"),
    ("terms-in-answers", "terms-in-replies"),
    ("unequal", "mismatch"),
    ("well", "ok"),
];
