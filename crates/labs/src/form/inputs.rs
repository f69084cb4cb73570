//! The texts in a form's fields. They are stored as typed, so an invalid value from a link is shown
//! with the same error as one from the keyboard.

use std::rc::Rc;

use raftworks_view::app::lab_edit::LabEdit;
use raftworks_view::app::share_link::{self, Pairs};
use raftworks_view::app::state::{AppState, LabState, UiChange};

use super::Form;

/// The longest text that a field holds.
pub const MAX_INPUT_CHARS: usize = 100;

/// The key and the text of each field.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Inputs(Vec<(&'static str, String)>);

/// An invalid input.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct InputError {
    /// The field's key.
    pub key: &'static str,
    /// The problem, as a phrase such as "expected a number from 1 to 9".
    pub message: String,
}

impl Inputs {
    /// Returns the inputs in the application state, or the defaults if there are none.
    pub fn of(form: &Form, app: &AppState) -> Inputs {
        app.lab_state(form.tab)
            .and_then(|state| state.parameters.downcast_ref::<Inputs>())
            .cloned()
            .unwrap_or_else(|| Inputs::from_query(form, &Pairs::new()))
    }

    /// Takes the inputs from the parameters of a URL. Missing ones have their defaults.
    pub fn from_query(form: &Form, query: &Pairs) -> Inputs {
        let mut texts = Vec::new();
        for field in &form.fields {
            let text = share_link::value(query, field.key).unwrap_or(field.default);
            texts.push((field.key, text.chars().take(MAX_INPUT_CHARS).collect()));
        }
        Inputs(texts)
    }

    /// Returns the UI change that applies `edit` to the inputs as they are by then.
    pub fn edit(form: &Rc<Form>, edit: impl Fn(&Inputs) -> Inputs + 'static) -> UiChange {
        let form = Rc::clone(form);
        UiChange::EditLab(LabEdit::new(move |app| {
            edit(&Inputs::of(&form, app)).into_state(&form)
        }))
    }

    /// Wraps the inputs for storage in the application state. The URL omits the defaults.
    pub(crate) fn into_state(self, form: &Form) -> LabState {
        let inputs = (form.normalize)(self);
        let mut changed = Vec::new();
        for field in &form.fields {
            let text = inputs.get(field.key);
            if text != field.default {
                changed.push((field.key, text.to_owned()));
            }
        }

        LabState {
            tab: form.tab,
            query: share_link::query(&changed),
            parameters: Rc::new(inputs),
        }
    }

    /// Returns whether the inputs may be stored while the user is still typing: they are valid, and
    /// storing them discards nothing.
    pub fn can_apply_early(&self, form: &Form) -> bool {
        (form.normalize)(self.clone()) == *self && (form.ask)(self).is_ok()
    }

    /// Returns the text of a field as it was typed. The inputs hold all fields of their form, so a
    /// key can be missing only if the form has no such field, which then reads as empty.
    pub fn get(&self, key: &str) -> &str {
        self.0
            .iter()
            .find(|(other, _)| *other == key)
            .map_or("", |(_, text)| text)
    }

    /// Returns a copy with other texts in some fields. Keys that the form lacks are ignored.
    #[must_use]
    pub fn with(&self, changes: &[(&str, &str)]) -> Inputs {
        let mut inputs = self.clone();
        for (key, text) in &mut inputs.0 {
            if let Some(&(_, new)) = changes.iter().find(|(other, _)| other == key) {
                new.clone_into(text);
            }
        }
        inputs
    }

    pub(crate) fn parse<T>(
        &self,
        key: &'static str,
        parse: impl FnOnce(&str) -> Result<T, String>,
    ) -> Result<T, InputError> {
        parse(self.get(key).trim()).map_err(|message| InputError { key, message })
    }
}
