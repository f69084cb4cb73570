//! German: timeouts that suit a network.

use super::{Fields, Timeouts};
use crate::text::text;

pub(super) const TIMEOUTS: Timeouts = Timeouts {
    question: "Welche Timeouts?",
    fields: Fields {
        round_trip: "Hin und zurück, im Mittel",
        slow_round_trip: "99 von 100 höchstens",
        disk: "Ein Schreibvorgang",
        heartbeat: "Heartbeat alle",
    },
    advice: text("Nimm Wahl-Timeouts von {0}."),
    more: text(
        "Stürzt der Leader ab, ist in der Hälfte der Fälle nach {0} ein neuer da, in 99 von 100 nach {1}. Höchstens {2} Wahlen im Jahr gibt es nur, weil Heartbeats zu spät kommen oder verloren gehen.",
    ),
    so_already: "Dein Cluster hat sie schon.",
    hasty: text("Bei deinen, {0}, genügt ein Heartbeat, der zu spät kommt."),
    too_many: text("Bei deinen, {0}, kann es alle {1} eine geben."),
    enough: text("Deine, {0}, sind auch lang genug."),
    these: "diese",
    too_lossy: "Es gehen so viele Nachrichten verloren, dass kein Timeout lang genug ist.",
    how: "Sie sollen so kurz sein, dass ein Absturz bald überstanden ist, und so lang, dass ein gesunder Leader bleibt. Zuerst steht hier, wie dein Cluster ist; du kannst auch eingeben, wie es bei euch ist.",
};
