//! Defines `LabParameters`, the trait for the inputs that a user can set in a lab (an interactive
//! page of the playground). The inputs are kept in the application state, and are encoded in URLs
//! so that they can be shared.

use std::rc::Rc;

use raftworks_view::app::lab_edit::LabEdit;
use raftworks_view::app::share_link;
use raftworks_view::app::share_link::{ExpectedValue, LinkError, Pairs};
use raftworks_view::app::state::{AppState, LabState, Tab, UiChange};

/// The inputs that the user can set in a lab.
pub trait LabParameters: Default + Clone + PartialEq + 'static {
    /// The tab of the lab that these parameters belong to.
    const TAB: Tab;

    /// Returns the names and values of the URL parameters.
    fn to_query(&self) -> Vec<(&'static str, String)>;

    /// Parses the URL parameters. Missing ones have their defaults.
    fn from_query(query: &Pairs) -> Result<Self, LinkError>;

    /// Returns the parameters stored in the application state, or the defaults if there are none.
    fn of(app: &AppState) -> Self {
        app.lab_state(Self::TAB)
            .and_then(|state| state.parameters.downcast_ref())
            .cloned()
            .unwrap_or_default()
    }

    /// Wraps the parameters for storage in the application state.
    fn into_state(self) -> LabState {
        let query = if self == Self::default() {
            String::new()
        } else {
            share_link::query(&self.to_query())
        };
        LabState {
            tab: Self::TAB,
            query,
            parameters: Rc::new(self),
        }
    }

    /// Returns the UI change that sets these parameters.
    fn into_change(self) -> UiChange {
        UiChange::SetLabState(self.into_state())
    }

    /// Returns the UI change that applies `edit` to the parameters as they are by then.
    fn edit(edit: impl Fn(&mut Self) + 'static) -> UiChange {
        UiChange::EditLab(LabEdit::new(move |app| {
            let mut parameters = Self::of(app);
            edit(&mut parameters);
            parameters.into_state()
        }))
    }
}

/// The invalid part of a URL parameter, and what was expected instead.
pub(crate) type InvalidValue<'a> = (&'a str, ExpectedValue);

/// Parses the URL parameter `name`, if it is present.
pub(crate) fn parse_parameter<'a, T>(
    query: &'a Pairs,
    name: &str,
    parse: impl FnOnce(&'a str) -> Result<T, InvalidValue<'a>>,
) -> Result<Option<T>, LinkError> {
    let parsed = share_link::value(query, name).map(parse).transpose();
    parsed.map_err(|(found, expected)| LinkError::BadParameter {
        name: name.to_owned(),
        found: share_link::shorten(found),
        expected,
    })
}
