//! German: attacks on messages.

use crate::words::actions::AttackTexts;
use crate::words::text::text;

/// What is said of an attack while it happens.
pub(super) const ATTACKS: AttackTexts = AttackTexts {
    tap: text("Jemand liest ab jetzt mit, was {0} an {1} sendet."),
    tap_all: "Jemand liest ab jetzt alle Nachrichten zwischen den Servern mit.",
    replay: text("Jemand sendet eine alte Nachricht von {0} an {1} noch einmal."),
    redirect: text("Jemand sendet eine Nachricht von {0} an {1} jemand anderem."),
    alter: text("Ab jetzt ist falsch, was im Namen von {0} bei {1} ankommt."),
    forge: text("Eine falsche Nachricht kommt im Namen von {0} bei {1} an."),
    forge_change: "Jemand ändert die Mitglieder im Namen eines Administrators.",
    hold: text("Jemand hält eine Nachricht von {0} an {1} zurück."),
    release: text("Jemand lässt eine zurückgehaltene Nachricht von {0} an {1} weiter."),
    steal_keys: text("Jemand hat die Schlüssel von {0} und kann in dessen Namen sprechen."),
    renew_keys: "Alle Mitglieder haben neue Schlüssel.",
};
