//! The names that an author has given to the servers.
//!
//! Generated text gets the names while it is written, in [`append`], through which [`t!`](crate::t)
//! formats every argument. No view applies names, so none can forget to, and an author's text is
//! never searched for numbers.
//!
//! Like a locale, the names that are in effect belong to the thread. The playground [`show`]s those
//! of the run on screen, and whatever draws a run [`enter`]s that run's.
//!
//! ```
//! use raftworks_scenario::Scenario;
//! use raftworks_view::{server_names, t};
//!
//! let scenario = Scenario::parse("server 2 label \"Dublin\"").unwrap();
//! let _names = server_names::enter(&scenario);
//! assert_eq!(t!("command-to-server", command = "Write x = S2", server = 2), "Write x = S2: Dublin");
//! ```

mod current;
mod short_forms;
#[cfg(test)]
mod tests;
mod writer;

use std::ops::Range;

pub use current::{Scope, current, enter, enter_numbers, show};
use raftworks_scenario::{Scenario, ScenarioWorld};
use raftworks_sim::ServerId;
pub use writer::{append, named, server_list, server_name};

/// The labels of a scenario's servers, if they are names. Labels that several servers share, such
/// as regions, are not.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct ServerNames {
    names: Vec<(ServerId, String)>,
}

impl ServerNames {
    /// Returns the names in `world`.
    pub fn of(world: &ScenarioWorld) -> ServerNames {
        ServerNames::in_scenario(world.scenario())
    }

    fn in_scenario(scenario: &Scenario) -> ServerNames {
        let mut names: Vec<(ServerId, String)> = Vec::new();
        for (id, label) in &scenario.server_labels {
            names.retain(|(other, _)| other != id);
            if !label.trim().is_empty() {
                names.push((*id, label.trim().to_owned()));
            }
        }

        let names = ServerNames { names };
        let is_shared = |(id, name): &(ServerId, String)| names.server(name) != Some(*id);
        if names.names.iter().any(is_shared) {
            return ServerNames::default();
        }
        names
    }

    /// Returns whether no server has a name.
    pub fn is_empty(&self) -> bool {
        self.names.is_empty()
    }

    /// Returns each server that has a name, with that name.
    pub fn iter(&self) -> impl Iterator<Item = (ServerId, &str)> {
        self.names.iter().map(|(id, name)| (*id, name.as_str()))
    }

    /// Returns the name of a server, if it has one.
    pub fn get(&self, id: ServerId) -> Option<&str> {
        let (_, name) = self.iter().find(|(other, _)| *other == id)?;
        Some(name)
    }

    /// Returns the name of a server, or else its number: `S4`, or `#4` if `S4` is another's name.
    pub fn name(&self, id: ServerId) -> String {
        if let Some(name) = self.get(id) {
            return name.to_owned();
        }
        let mut number = format!("S{id}");
        while self.server(&number).is_some() {
            number = ["#", number.trim_start_matches('S')].concat();
        }
        number
    }

    /// Returns the server that has this name.
    pub fn server(&self, name: &str) -> Option<ServerId> {
        let (id, _) = self.iter().find(|(_, other)| *other == name)?;
        Some(id)
    }

    /// Returns whether a name could be taken for the number of another server.
    pub(crate) fn resemble_numbers(&self) -> bool {
        self.iter().any(|(id, name)| {
            let number = name.trim_start_matches('S').parse();
            number.is_ok_and(|number: u64| number != id.0)
        })
    }

    /// Returns the servers whose names occur in `text` as words of their own.
    pub fn mentioned_in(&self, text: &str) -> Vec<ServerId> {
        self.find(text).into_iter().map(|(id, _)| id).collect()
    }

    /// Returns the position of each name in `text`.
    fn find(&self, text: &str) -> Vec<(ServerId, Range<usize>)> {
        let mut mentions = Vec::new();
        let mut end = 0;
        for (start, _) in text.char_indices() {
            let (before, rest) = text.split_at(start);
            let is_here = |name: &str| {
                let after = rest.strip_prefix(name);
                after.is_some_and(|after| !joins(before, name) && !joins(name, after))
            };
            // Of "db" and "db 2", the longer name is meant.
            let found = self.iter().filter(|(_, name)| is_here(name));
            if start >= end
                && let Some((id, name)) = found.max_by_key(|(_, name)| name.len())
            {
                end = start + name.len();
                mentions.push((id, start..end));
            }
        }
        mentions
    }

    /// Returns whether `text` begins with a name.
    pub(crate) fn begin(&self, text: &str) -> bool {
        self.iter().any(|(_, name)| {
            let after = text.strip_prefix(name);
            after.is_some_and(|after| !joins(name, after))
        })
    }
}

/// Returns whether one word runs on from `left` into `right`. Chinese and Japanese put no space
/// around a name in Latin letters.
fn joins(left: &str, right: &str) -> bool {
    let is_in_word =
        |letter: char| letter == '_' || (letter.is_alphanumeric() && letter < '\u{2E80}');
    left.ends_with(is_in_word) && right.starts_with(is_in_word)
}
