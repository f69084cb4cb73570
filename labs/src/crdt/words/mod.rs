//! The laboratory in which applications run with Raft and without.

#![allow(missing_docs, reason = "the fields are messages")]

mod de;
mod en;

use raftworks_view::i18n::{Language, language};
pub(crate) use raftworks_view::words::{client_name};
use raftworks_view::i18n::{span, time};

use crate::crdt::comparison::App;
use crate::text::Text;

/// The texts of this file.
pub struct Worlds {
    pub question: &'static str,
    pub application: &'static str,
    pub with_raft: &'static str,
    pub without: &'static str,
    /// What a side of the cut is told: one request, or several.
    pub waits: &'static str,
    pub wait: Text<1>,
    /// The same when the cut is mended.
    pub waited: &'static str,
    pub have_waited: Text<1>,
    /// And were refused then: so many waited, and so many of them.
    pub waited_in_vain: &'static str,
    pub have_waited_in_vain: Text<2>,
    pub answered: Text<1>,
    pub refused: &'static str,
    /// What stands beside that.
    pub side: Text<1>,
    pub side_of_one: &'static str,
    pub agree_on: &'static str,
    pub not_yet: &'static str,
    /// What a server shows.
    pub money: Text<1>,
    pub people: [&'static str; 2],
    pub both: &'static str,
    pub nobody: &'static str,
    /// The sentences that all applications share.
    pub soon: Text<2>,
    pub is_cut: &'static str,
    pub is_mended: &'static str,
    pub the_difference: &'static str,
    pub in_time: &'static str,
    pub nothing_lost: &'static str,
    pub mend: &'static str,
    /// For whoever mended the network before anything went wrong.
    pub again: &'static str,
    /// Where a run goes otherwise than the application's own scenario.
    pub same_requests: &'static str,
    pub rule_held: &'static str,
    pub rule_broken: &'static str,
    pub not_equal: &'static str,
    pub too_long: &'static str,
    /// What can be said in the end.
    pub verdicts: &'static str,
    pub slowest: &'static str,
    pub caught_up: &'static str,
    pub converged: &'static str,
    pub linearizable: &'static str,
    pub yes: &'static str,
    pub no: &'static str,
    pub unknown: &'static str,
    /// A time, a server, and what went wrong there.
    pub conflict_at: Text<3>,
    pub more_conflicts: Text<1>,
    pub apps: Apps,
}

texts_of! { Apps(AppWords) for App {
    bank: App::Bank,
    likes: App::Likes,
    name: App::Name,
    seats: App::Seats,
    cart: App::Cart,
    configuration: App::Configuration,
} }

/// What is said of an application.
#[derive(Clone, Copy)]
pub struct AppWords {
    /// What it is.
    pub is: &'static str,
    /// Before anything happens.
    pub before: &'static str,
    /// Both sides of the cut have asked.
    pub during: &'static str,
    /// All agree again.
    pub after: &'static str,
    /// What to take away.
    pub lesson: &'static str,
    /// What must always be so.
    pub rule: &'static str,
    /// What a client did that has to be put right, where that can happen.
    pub conflict: Option<Text<1>>,
    /// What a client gets.
    pub gets: Option<&'static str>,
    /// Goes there.
    pub go: &'static str,
}

/// Returns the messages in the current language.
pub fn worlds() -> &'static Worlds {
    match language() {
        Language::English => &en::WORLDS,
        Language::German => &de::WORLDS,
    }
}
