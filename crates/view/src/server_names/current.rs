//! The names that are in effect on this thread.

use std::cell::RefCell;
use std::rc::Rc;

use raftworks_scenario::Scenario;
use raftworks_sim::ServerId;

use super::ServerNames;

thread_local! {
    static CURRENT: RefCell<Current> = RefCell::default();
}

#[derive(Default)]
struct Current {
    /// The labels that the names were found in. Most calls pass the same ones again.
    labels: Vec<(ServerId, String)>,
    names: Rc<ServerNames>,
}

/// A guard that restores the previous names when it is dropped.
#[must_use]
pub struct Scope {
    previous: Option<Current>,
}

impl Drop for Scope {
    fn drop(&mut self) {
        if let Some(previous) = self.previous.take() {
            CURRENT.set(previous);
        }
    }
}

/// Returns the names that are in effect.
pub fn current() -> Rc<ServerNames> {
    CURRENT.with_borrow(|current| Rc::clone(&current.names))
}

/// Puts the names of `scenario` into effect until further notice.
pub fn show(scenario: &Scenario) {
    enter(scenario).previous = None;
}

/// Puts the names of `scenario` into effect for as long as the result lives.
pub fn enter(scenario: &Scenario) -> Scope {
    if CURRENT.with_borrow(|current| current.labels == scenario.server_labels) {
        return Scope { previous: None };
    }
    let previous = CURRENT.replace(Current {
        labels: scenario.server_labels.clone(),
        names: Rc::new(ServerNames::in_scenario(scenario)),
    });
    Scope {
        previous: Some(previous),
    }
}

/// Calls the servers by their numbers for as long as the result lives. This is for text that is
/// stored, and so would outlast a name.
pub fn enter_numbers() -> Scope {
    Scope {
        previous: Some(CURRENT.take()),
    }
}
