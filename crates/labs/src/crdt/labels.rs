//! Provides the captions and labels, for each example application in the
//! CRDT lab, such as a bank account.

use crate::crdt::comparison::ExampleApp;
use crate::t;

/// The captions and labels of one example application.
#[derive(Clone, Copy)]
pub struct AppTexts {
    /// Name of the application, such as "Bank account".
    pub description: &'static str,
    /// Headline shown before the partition begins.
    pub before: &'static str,
    /// Headline shown once both sides of the partition have sent requests.
    pub during: &'static str,
    /// Headline shown once the replicas have converged.
    pub after: &'static str,
    /// The conclusion: whether the application needs consensus, and why.
    pub lesson: &'static str,
    /// Name of the application's invariant, such as "Never overdrawn".
    pub invariant: &'static str,
    /// Describes a conflicting or undone request, given its client's name. `None` if the
    /// application has no such requests.
    pub conflict: Option<fn(&str) -> String>,
    /// The result of a successful request, such as "gets 80 €". `None` if clients do not compete
    /// for a resource.
    pub success: Option<&'static str>,
    /// Label of the button that switches to this application.
    pub button: &'static str,
}

/// Returns the texts of `app`.
pub fn app_texts(app: ExampleApp) -> AppTexts {
    macro_rules! app_texts {
        ($id:literal, $conflict:expr, $gets:expr) => {
            AppTexts {
                description: t!($id),
                before: t!(concat!($id, ".before")),
                during: t!(concat!($id, ".during")),
                after: t!(concat!($id, ".after")),
                lesson: t!(concat!($id, ".lesson")),
                invariant: t!(concat!($id, ".rule")),
                button: t!(concat!($id, ".go")),
                conflict: $conflict,
                success: $gets,
            }
        };
    }
    match app {
        ExampleApp::Bank => app_texts!(
            "crdt-app-bank",
            Some(|person| t!("crdt-app-bank-conflict", person)),
            Some(t!("crdt-app-bank-gets"))
        ),
        ExampleApp::Likes => app_texts!("crdt-app-likes", None, None),
        ExampleApp::Name => app_texts!(
            "crdt-app-name",
            Some(|person| t!("crdt-app-name-conflict", person)),
            Some(t!("crdt-app-name-gets"))
        ),
        ExampleApp::Seats => app_texts!("crdt-app-seats", None, None),
        ExampleApp::Cart => app_texts!(
            "crdt-app-cart",
            Some(|person| t!("crdt-app-cart-conflict", person)),
            None
        ),
        ExampleApp::Configuration => app_texts!(
            "crdt-app-configuration",
            Some(|person| t!("crdt-app-configuration-conflict", person)),
            Some(t!("crdt-app-configuration-gets"))
        ),
    }
}
