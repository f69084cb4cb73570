//! German: experiments that others published.

use super::Published;
use crate::text::text;

pub(super) const PUBLISHED: Published = Published {
    question: "Abbildung 16 des Papers",
    crashes: text("{0} von {1} Abstürzen"),
    all_agree: text("Alle {0} Linien kommen heraus wie veröffentlicht."),
    some_agree: text("{0} von {1} Linien kommen heraus wie veröffentlicht."),
    what: "Der Leader von fünf Servern stürzt ab, bis zu tausendmal für jede Linie. Wie lange hat der Cluster keinen? Unter jeder Zahl steht die veröffentlichte.",
    fitted: "Zwei Zahlen wurden angepasst: wie lange ein Schreibvorgang dauert (in der Mitte 2,8 ms), und um wie viel sich Timer verspäten, wo alle 150 ms warten (bis zu 60 µs). Alle anderen sind die des Papers.",
    wider_timeouts: "Wahl-Timeouts weiter auseinander",
    shorter_timeouts: "Kürzere Wahl-Timeouts",
    p50: "die Hälfte",
    p90: "9 von 10",
    p99: "99 von 100",
    agrees: "wie veröffentlicht",
    differs: "weicht ab",
};
