//! Messages of the CRDT lab.

use crate::crdt::comparison::ExampleApp;
use crate::t;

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
    pub conflict: Option<fn(&str) -> String>,
    /// What a client gets.
    pub gets: Option<&'static str>,
    /// Goes there.
    pub go: &'static str,
}

/// Returns the texts of an application.
pub fn app_words(app: ExampleApp) -> AppWords {
    macro_rules! app_words {
        ($id:literal, $conflict:expr, $gets:expr) => {
            AppWords {
                is: t!($id),
                before: t!(concat!($id, ".before")),
                during: t!(concat!($id, ".during")),
                after: t!(concat!($id, ".after")),
                lesson: t!(concat!($id, ".lesson")),
                rule: t!(concat!($id, ".rule")),
                go: t!(concat!($id, ".go")),
                conflict: $conflict,
                gets: $gets,
            }
        };
    }
    match app {
        ExampleApp::Bank => app_words!(
            "crdt-app-bank",
            Some(|person| t!("crdt-app-bank-conflict", person)),
            Some(t!("crdt-app-bank-gets"))
        ),
        ExampleApp::Likes => app_words!("crdt-app-likes", None, None),
        ExampleApp::Name => app_words!(
            "crdt-app-name",
            Some(|person| t!("crdt-app-name-conflict", person)),
            Some(t!("crdt-app-name-gets"))
        ),
        ExampleApp::Seats => app_words!("crdt-app-seats", None, None),
        ExampleApp::Cart => app_words!(
            "crdt-app-cart",
            Some(|person| t!("crdt-app-cart-conflict", person)),
            None
        ),
        ExampleApp::Configuration => app_words!(
            "crdt-app-configuration",
            Some(|person| t!("crdt-app-configuration-conflict", person)),
            Some(t!("crdt-app-configuration-gets"))
        ),
    }
}
