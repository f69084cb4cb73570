//! Defines `SetupChange`, an edit that the user makes to the starting conditions of a simulation
//! run, such as changing the number of servers, adding a client or setting a Raft option.
//!
//! Changing the initial servers or clients replays the same seed and actions with the new setup, as
//! a branch.

use raftworks_scenario::{ParseError, Run, Scenario};
use raftworks_sim::{ClientSettings, Setting};

use super::{Control, ControlEffect, ControlId};

/// A change to the initial setup of a run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SetupChange {
    /// Sets the number of servers.
    Servers(u64),
    /// Adds a client with the same settings as the last one.
    AddClient,
    /// Removes the last client.
    RemoveClient,
    /// Replaces a client's settings.
    Client {
        /// The client's id, starting at 1.
        id: u32,
        /// The new settings.
        settings: ClientSettings,
        /// The scenario keyword of the changed setting, or empty if its value cannot be typed.
        keyword: &'static str,
    },
    /// Sets a Raft option.
    Setting(Setting),
}

impl SetupChange {
    /// Returns a copy of `scenario` with this change applied.
    ///
    /// # Errors
    ///
    /// Fails if the changed scenario is invalid, for example because it names a server that no
    /// longer exists.
    pub fn apply(self, scenario: &Scenario) -> Result<Scenario, ParseError> {
        let mut changed = scenario.clone();
        let cluster = &mut changed.cluster;
        let clients = &mut cluster.clients;
        match self {
            SetupChange::Servers(servers) => cluster.servers = servers,
            SetupChange::AddClient => clients.push(clients.last().copied().unwrap_or_default()),
            SetupChange::RemoveClient => {
                clients.pop();
            }
            SetupChange::Client { id, settings, .. } => {
                let index = (id as usize).checked_sub(1);
                if let Some(client) = index.and_then(|index| clients.get_mut(index)) {
                    *client = settings;
                }
            }
            SetupChange::Setting(setting) => cluster.set(setting),
        }
        // Scenarios are shared as text, so validate by printing and parsing.
        Scenario::parse(&changed.to_string())
    }

    /// Returns this change with its value replaced by one that the user typed.
    pub(super) fn with_typed_value(self, value: &str) -> Result<SetupChange, ParseError> {
        let parse = |line: String| Scenario::parse(&(line + "\n")).map(|parse| parse.cluster);
        Ok(match self {
            SetupChange::Servers(_) => {
                SetupChange::Servers(parse(format!("servers {value}"))?.servers)
            }
            SetupChange::Client {
                id,
                settings,
                keyword,
            } => {
                let text = settings.to_string();
                let mut tokens: Vec<&str> = text.split(' ').collect();
                match tokens.iter().position(|other| *other == keyword) {
                    Some(index) if index + 1 < tokens.len() => tokens[index + 1] = value,
                    _ => tokens.extend([keyword, value]),
                }
                let cluster = parse(format!("client {}", tokens.join(" ")))?;
                let settings = cluster.clients.first().copied().unwrap_or(settings);
                SetupChange::Client {
                    id,
                    settings,
                    keyword,
                }
            }
            other => other,
        })
    }
}

/// Returns the controls for the number of servers and clients.
pub(super) fn controls(run: &Run) -> Vec<Control> {
    let cluster = &run.scenario().cluster;
    let current = cluster.servers.to_string();
    let presets = [1, 2, 3, 4, 5, 6, 7, 9, 11, 15, 25];
    let servers = |servers| ControlEffect::Restart(SetupChange::Servers(servers));
    let button = |id, change| Control::button(id, ControlEffect::Restart(change));
    let mut controls = vec![
        Control::slider(ControlId::Servers, current, &presets, servers),
        button(ControlId::AddClient, SetupChange::AddClient),
    ];
    if !cluster.clients.is_empty() {
        controls.push(button(ControlId::RemoveClient, SetupChange::RemoveClient));
    }
    controls
}
