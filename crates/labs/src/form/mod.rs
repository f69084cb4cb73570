//! The view model of a lab that consists of a form and its answer.
//!
//! A [`Form`] lists the fields, and turns their [`Inputs`] into a [`Question`]. The question names
//! the trials to run, if it needs any, and builds an [`Answer`] from their results.

mod answer;
pub(crate) mod cluster;
mod inputs;
pub mod parse;
pub mod picture;

pub use answer::{Answer, Table};
pub use inputs::{InputError, Inputs, MAX_INPUT_CHARS};
use raftworks_scenario::Scenario;
use raftworks_view::app::state::Tab;

use crate::experiment::{Series, Trial};

/// The description of a lab's page.
pub struct Form {
    /// The lab's tab.
    pub tab: Tab,
    /// The heading, which is the question that the lab answers.
    pub title: &'static str,
    /// The URL of the page in the book that explains the lab.
    pub book_page: &'static str,
    /// The inputs, in the order of the page.
    pub fields: Vec<Field>,
    /// Buttons that fill in some of the fields.
    pub presets: Vec<Preset>,
    /// Whether the answer comes from running our Raft, and so may not hold for another.
    pub is_simulated: bool,
    /// Whether the chart directly follows the headline. Otherwise the sentences come first.
    pub leads_with_chart: bool,
    /// Removes what no longer applies from the inputs, before they are stored.
    pub normalize: fn(Inputs) -> Inputs,
    /// Validates the inputs.
    pub ask: fn(&Inputs) -> Asked,
}

/// A question, or the first invalid input.
pub type Asked = Result<Box<dyn Question>, InputError>;

/// The valid inputs of a lab.
pub trait Question {
    /// Returns the trials that the answer needs.
    fn series(&self) -> Vec<Series>;

    /// Builds the answer from the trials of each series.
    fn answer(&self, results: &[Vec<Trial>]) -> Answer;

    /// Returns a scenario that shows the cluster in Explore.
    fn scenario(&self) -> Option<Scenario>;
}

/// A text box or a menu.
pub struct Field {
    /// The name in URLs.
    pub key: &'static str,
    /// The visible name.
    pub label: &'static str,
    /// The value and the label of each item of a menu. A text box has none.
    pub choices: Vec<(&'static str, &'static str)>,
    default: &'static str,
    visibility: Visibility,
}

#[derive(Clone, Copy)]
enum Visibility {
    Always,
    /// The field is shown while a menu has this value.
    OnlyFor {
        menu_key: &'static str,
        value: &'static str,
    },
    Never,
}

/// Named values for some fields.
pub struct Preset {
    /// The text of the button.
    pub label: &'static str,
    /// The keys and their values.
    pub values: &'static [(&'static str, &'static str)],
}

impl Field {
    pub(crate) fn text(key: &'static str, label: &'static str, default: &'static str) -> Field {
        Field {
            key,
            label,
            choices: Vec::new(),
            default,
            visibility: Visibility::Always,
        }
    }

    /// Creates a menu whose default is its first item.
    pub(crate) fn menu(
        key: &'static str,
        label: &'static str,
        choices: Vec<(&'static str, &'static str)>,
    ) -> Field {
        let (default, _) = choices[0];
        Field {
            choices,
            ..Field::text(key, label, default)
        }
    }

    /// Restricts the field to one item of a menu.
    pub(crate) fn only_for(mut self, menu_key: &'static str, value: &'static str) -> Field {
        self.visibility = Visibility::OnlyFor { menu_key, value };
        self
    }

    /// Removes the field's control. Links, presets and the picture still set its value.
    pub(crate) fn hidden(mut self) -> Field {
        self.visibility = Visibility::Never;
        self
    }

    /// Returns whether the page has a control for the field, given the menus' values.
    pub fn is_shown(&self, inputs: &Inputs) -> bool {
        match self.visibility {
            Visibility::Always => true,
            Visibility::OnlyFor { menu_key, value } => inputs.get(menu_key) == value,
            Visibility::Never => false,
        }
    }
}

#[cfg(test)]
impl Form {
    /// Validates the inputs in a query string.
    pub(crate) fn question(&self, query: &str) -> Asked {
        let pairs = raftworks_view::app::share_link::pairs(query).unwrap();
        (self.ask)(&Inputs::from_query(self, &pairs))
    }

    /// Answers the question in a query string on this thread.
    pub(crate) fn answer(&self, query: &str) -> Answer {
        let question = self.question(query).unwrap();
        question.answer(&crate::experiment::run_all(&question.series()))
    }
}
