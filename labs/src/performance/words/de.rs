//! German: the reader's own run is measured.

use super::{Bottlenecks, Measuring, Medians};
use crate::text::text;

pub(super) const MEASURING: Measuring = Measuring {
    question: "Wie schnell ist er?",
    runs: text("{0} von {1} Läufen"),
    under_way: "misst …",
    measured: "Gemessen wird",
    load: "Die meisten Anfragen pro Sekunde",
    settings: "Andere Einstellungen",
    example: "latency 1ms,5ms,20ms",
    find_better: "Bessere Werte suchen",
    use_them: "Im Cluster verwenden",
    answers: Medians {
        without_leader: text("In der Hälfte der Fälle ist nach {0} ein neuer Leader da."),
        latency: text("Die Hälfte der Antworten ist nach {0} da."),
        throughput: text("Er beantwortet {0} Anfragen pro Sekunde."),
        elections: text("Wahlen in einem Lauf: {0}."),
        messages: text("Seine Server senden {0} Nachrichten pro Sekunde."),
    },
    nothing: "Es gab nichts zu messen.",
    again_and_again: "Was du spielst, läuft hundertmal. Mit dem Cluster geschieht dasselbe, aber Nachrichten, Platten und Timeouts brauchen andere Zeiten.",
    sure: text("Also liegt der wahre Wert mit 95 % Sicherheit zwischen {0} und {1}."),
    adds_client: "Dazu kommt ein Client, der die ganze Zeit fragt.",
    adds_crash: "Dazu stürzt der Leader nach einer Sekunde ab.",
    as_it_stands: "wie er ist",
    best: "am besten",
    best_of: text("So ist es mit {0}, der besten von {1} Einstellungen."),
    same: "Zu deinen Einstellungen ist kein klarer Unterschied zu sehen.",
    less: text("Das ist {0} % weniger als mit deinen Einstellungen."),
    more: text("Das ist {0} % mehr als mit deinen Einstellungen."),
    better: text("Andere Einstellungen sind {0} % besser."),
    nothing_better: "Nichts davon ist klar besser.",
    how_tried: "Alles lief in denselben hundert Läufen. Es bleibt, wenn es um 5 % oder mehr besser ist und das kein Zufall ist. Es zählt nur, was gemessen wurde.",
    unclear: "kein klarer Unterschied",
    worse: "schlechter",
    kept: text("{0} % besser: bleibt"),
    hardly: text("nur {0} % besser"),
    worse_by: text("{0} % schlechter"),
    requests_a_second: "Anfragen pro Sekunde",
    bears: text("Er verträgt {0} Anfragen pro Sekunde."),
    bears_so_far: text("Er verträgt mindestens {0} Anfragen pro Sekunde."),
    more_and_more: "Ein Client fragt immer öfter, bis es zu viel ist.",
    saturated: "Bei mehr Anfragen dauert die Hälfte der Antworten dreimal so lange, wie wenn wenig zu tun ist.",
    not_tried: "Mehr wurden nicht versucht.",
    limits: Bottlenecks {
        clients: text("{0} % der Zeit gehen in Nachrichten zwischen Clients und Servern."),
        network: text(
            "Eine Mehrheit muss jeden Schreibvorgang speichern: {0} % der Zeit gehen in Nachrichten zwischen dem Leader und seinen Followern.",
        ),
        bandwidth: text(
            "Der Leader schickt jeden Schreibvorgang an alle: {0} % der Zeit wartet er auf Platz in seinen Verbindungen.",
        ),
        leader_disk: text(
            "Eine Mehrheit muss jeden Schreibvorgang speichern: {0} % der Zeit gehen in die Platte des Leaders.",
        ),
        disks: text(
            "Eine Mehrheit muss jeden Schreibvorgang speichern: {0} % der Zeit gehen in Platten.",
        ),
        state_machine: text(
            "Angewendet wird eins nach dem anderen: {0} % der Zeit gehen in die Zustandsmaschine.",
        ),
        turn: text(
            "{0} % der Zeit wartet etwas auf Server oder Verbindungen, die aufgehalten werden.",
        ),
        timer: text("{0} % der Zeit fehlt ein Leader, oder eine Nachricht ging verloren."),
        pauses: text("{0} % der Zeit fragen die Clients nichts."),
    },
    too_many_runs: text("Das sind {0} Läufe; erwartet sind höchstens {1}."),
    too_many_lists: "Erwartet sind höchstens zwei Zeilen.",
    no_list: "Erwartet ist in jeder Zeile eine Liste, etwa latency 1ms,5ms.",
};
