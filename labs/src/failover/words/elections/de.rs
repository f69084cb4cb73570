//! German messages of the election lab.

use super::Elections;
use crate::text::text;

pub(super) const ELECTIONS: Elections = Elections {
    question: "Wie lange ohne Leader?",
    crashes: text("{0} Abstürze"),
    half: text("In der Hälfte der Fälle ist nach {0} ein neuer Leader da."),
    chance: "Der Zufall macht es schnell. Warten alle gleich lang, fragen alle zugleich, und niemand bekommt eine Mehrheit. Kurze Timeouts sind auch schnell, aber dann verliert ein guter Leader sein Amt, weil ein Heartbeat sich verspätet.",
    shortest: "Wahl-Timeout, mindestens",
    random_part: "und zufällig mehr, bis zu",
    round_trip: "Hin und zurück",
    disk: "Schreiben auf die Platte",
    from_to: text("{0} bis {1}"),
    over_after: "Abstürze des Leaders, die überstanden sind nach",
    paper: "Abbildung 16 des Papers",
    as_published: "wie veröffentlicht",
    yours_now: "deine",
    in_use: "Ihr Cluster verwendet ab jetzt diese Timeouts.",
    watch_one: text("Einen Absturz ansehen, der {0} dauert"),
    watch_never: "Einen Absturz ansehen, nach dem niemand gewinnt",
    without: text("{0} ohne Leader"),
    without_end: "Niemand wird gewählt",
    compare: "Vergleichen",
    compare_no_more: "Nicht mehr vergleichen",
    before: "vorher",
    same: "Dreh an den Reglern: Die Kurve von vorher bleibt stehen. Noch ist kein klarer Unterschied zu sehen.",
    less: text("Das ist {0} % kürzer als vorher."),
    hasty: "Aber auch ein Leader, dessen Heartbeat sich nur verspätet, wird früher abgelöst.",
    more_time: text("Das ist {0} % länger als vorher."),
};
