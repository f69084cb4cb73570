//! English: attacks on messages.

use crate::words::actions::AttackTexts;
use crate::words::text::text;

/// What is said of an attack while it happens.
pub(super) const ATTACKS: AttackTexts = AttackTexts {
    tap: text("Somebody reads what {0} tells {1} from now on."),
    tap_all: "Somebody reads all messages between the servers from now on.",
    replay: text("Somebody sends an old message from {0} to {1} once more."),
    redirect: text("Somebody sends a message from {0} to {1} to somebody else."),
    alter: text("From now on, what arrives in the name of {0} at {1} is false."),
    forge: text("A false message arrives in the name of {0} at {1}."),
    forge_change: "Somebody changes the members in an administrator’s name.",
    hold: text("Somebody holds back a message from {0} to {1}."),
    release: text("Somebody lets go a message from {0} to {1} that was held back."),
    steal_keys: text("Somebody has the keys of {0}, and can speak in its name."),
    renew_keys: "All members have new keys.",
};
