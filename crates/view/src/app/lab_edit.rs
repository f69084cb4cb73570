//! Defines [`LabEdit`], a change to some of a lab's parameters.

use std::fmt;
use std::rc::Rc;

use super::state::{AppState, LabState};

/// A function from the UI state to a lab's next parameters.
///
/// The user can make several changes between two renders. A control that sent the whole parameters,
/// as it had rendered them, would undo the earlier ones.
#[derive(Clone)]
pub struct LabEdit(Rc<dyn Fn(&AppState) -> LabState>);

impl LabEdit {
    /// Wraps `edit`, which may be called more than once.
    pub fn new(edit: impl Fn(&AppState) -> LabState + 'static) -> LabEdit {
        LabEdit(Rc::new(edit))
    }

    /// Returns the lab's parameters after the edit.
    pub fn apply(&self, app: &AppState) -> LabState {
        self.0(app)
    }
}

impl PartialEq for LabEdit {
    fn eq(&self, other: &LabEdit) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl Eq for LabEdit {}

impl fmt::Debug for LabEdit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("LabEdit")
    }
}
