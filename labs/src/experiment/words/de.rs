//! German messages that all measuring labs share.

use super::{Measures, Shared};
use crate::text::text;

pub(super) const SHARED: Shared = Shared {
    how: "Wie gezählt wird (englisch)",
    half_never: "Meistens gewinnt niemand.",
    use_these: "Im Cluster verwenden",
    save: "Speichern",
    save_chart: "Diagramm (SVG)",
    save_table: "Zahlen (CSV)",
    copy_command: "Befehl kopieren, der es wiederholt",
    measures: Measures {
        without_leader: (
            "Zeit ohne Leader",
            "Zeiten ohne Leader, die vorbei sind nach",
        ),
        latency: (
            "Zeit bis zur Antwort",
            "Anfragen, die beantwortet sind nach",
        ),
        throughput: (
            "Antworten pro Sekunde",
            "Läufe mit höchstens so vielen Antworten pro Sekunde",
        ),
        elections: (
            "Wahlen in einem Lauf",
            "Läufe mit höchstens so vielen Wahlen",
        ),
        messages: (
            "Nachrichten pro Sekunde",
            "Läufe mit höchstens so vielen Nachrichten pro Sekunde",
        ),
    },
    by: text("{0}, je nach {1}"),
    of_2: "die Hälfte",
    of_100: "99 von 100",
    stop: "Anhalten",
    go_on: "Weiter",
    save_scenario: "Szenario, das gemessen wird",
};
