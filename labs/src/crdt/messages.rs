//! Localized texts of the CRDT lab's example applications.

use crate::crdt::comparison::ExampleApp;
use crate::t;

/// The localized captions and labels of one example application.
#[derive(Clone, Copy)]
pub struct AppWords {
    /// Short description of the application, such as "a bank account".
    pub is: &'static str,
    /// Headline shown before the partition begins.
    pub before: &'static str,
    /// Headline shown once both sides of the partition have sent requests.
    pub during: &'static str,
    /// Headline shown once the replicas have converged.
    pub after: &'static str,
    /// The conclusion: whether the application needs consensus, and why.
    pub lesson: &'static str,
    /// Name of the application's invariant, such as "Never overdrawn".
    pub rule: &'static str,
    /// Describes a conflicting or undone request, given its client's name. `None` if the
    /// application has no such requests.
    pub conflict: Option<fn(&str) -> String>,
    /// The result of a successful request, such as "gets 80 €". `None` if clients do not compete
    /// for a resource.
    pub gets: Option<&'static str>,
    /// Label of the button that switches to this application.
    pub go: &'static str,
}

/// Returns the texts of `app` in the current language.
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
