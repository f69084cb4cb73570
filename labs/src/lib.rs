//! The labs: tools that analyze a simulated Raft cluster or run experiments on it. Both the browser
//! playground and the CLI use them.
//!
//! Each folder holds one lab's model, view model and messages:
//!
//! - [`quorum`]: fault tolerance, leader placement and membership plans.
//! - [`failover`]: election time, timeout recommendations and Figure 16 of the Raft paper.
//! - [`performance`]: benchmarks, tuning and load tests of the user's scenario.
//! - [`crdt`]: Raft compared with CRDTs.
//! - [`security`]: attacks and the protections against them.
//!
//! [`experiment`] has the machinery that `failover` and `performance` share, and [`worker`] the
//! protocol for running it in Web Workers. This module lists the labs for the playground.

#![cfg_attr(
    not(test),
    deny(clippy::unwrap_used, clippy::expect_used, clippy::panic)
)]

pub mod crdt;
pub mod experiment;
pub mod failover;
pub mod i18n;
mod parameters;
pub mod performance;
pub mod quorum;
pub mod security;
pub mod worker;

use experiment::MeasuringLab;
use failover::elections::{ElectionLab, ElectionParameters};
use failover::reproduction::Figure16Parameters;
use failover::timeout_lab::{TimeoutLab, TimeoutParameters};
pub use parameters::LabParameters;
use performance::{PerformanceLab, PerformanceParameters};
use raftworks_sim::World;
use raftworks_view::app::commands::{CommandCategory, CommandItem, UiCommand};
use raftworks_view::app::share_link;
use raftworks_view::app::share_link::{LinkError, Pairs};
use raftworks_view::app::state::{Tab, UiChange};
use raftworks_view::describe::CommandName;
use security::view::AttackCase;

/// An entry of [`LABS`].
struct LabEntry {
    tab: Tab,
    /// Returns the lab's name and keywords in the command palette.
    command: fn() -> CommandName,
    /// Returns the label in the menu of labs. `None` if the menu omits the lab.
    title: Option<fn() -> &'static str>,
    /// Converts URL parameters to the UI change that sets them.
    restore: fn(&Pairs, &World) -> Result<Option<UiChange>, LinkError>,
}

/// The labs in menu order. The quorum lab is not listed, since it is the Labs tab itself.
const LABS: [LabEntry; 6] = [
    LabEntry {
        tab: PerformanceParameters::TAB,
        command: || raftworks_view::command_name!("command-lab-speed"),
        title: Some(PerformanceLab::title),
        restore: restore::<PerformanceParameters>,
    },
    LabEntry {
        tab: ElectionParameters::TAB,
        command: || raftworks_view::command_name!("command-lab-elections"),
        title: Some(ElectionLab::title),
        restore: restore::<ElectionParameters>,
    },
    LabEntry {
        tab: TimeoutParameters::TAB,
        command: || raftworks_view::command_name!("command-lab-timeouts"),
        title: Some(TimeoutLab::title),
        restore: restore::<TimeoutParameters>,
    },
    LabEntry {
        tab: Figure16Parameters::TAB,
        command: || raftworks_view::command_name!("command-lab-figure"),
        title: None,
        restore: restore::<Figure16Parameters>,
    },
    LabEntry {
        tab: crdt::TAB,
        command: || raftworks_view::command_name!("command-lab-crdt"),
        title: Some(|| t!("crdt-title")),
        restore: |_, _| Ok(None),
    },
    LabEntry {
        tab: AttackCase::TAB,
        command: || raftworks_view::command_name!("command-lab-security"),
        title: Some(|| t!("security-title")),
        restore: restore::<AttackCase>,
    },
];

/// The tabs of the labs. They are copied out at compile time, so that routing a URL does not pull
/// the labs' code into the main WebAssembly module.
pub const LAB_TABS: [Tab; LABS.len()] = {
    let mut tabs = [Tab::Labs; LABS.len()];
    let mut index = 0;
    while index < LABS.len() {
        tabs[index] = LABS[index].tab;
        index += 1;
    }
    tabs
};

impl LabEntry {
    fn command_item(&self, name: &str) -> CommandItem {
        CommandItem {
            name: name.to_owned(),
            keywords: (self.command)().keywords,
            english_keywords: String::new(),
            shortcut: "",
            category: CommandCategory::View,
            command: UiCommand::Ui(UiChange::SwitchTab(self.tab)),
        }
    }
}

/// Returns the entries of the menu of labs.
pub fn menu(world: &World) -> Vec<CommandItem> {
    let mut items = quorum::view::lab_commands(world);
    items.extend(
        LABS.iter()
            .filter_map(|lab| Some(lab.command_item(lab.title?()))),
    );
    items
}

/// Returns the commands that the labs add to the command palette.
pub fn commands(world: &World) -> Vec<CommandItem> {
    let openers = LABS
        .iter()
        .map(|lab| lab.command_item((lab.command)().name));
    let questions = quorum::view::lab_commands(world).into_iter();
    // The palette already has the command that opens the Labs tab.
    let questions =
        questions.filter(|item| matches!(item.command, UiCommand::Ui(UiChange::SetLabState(_))));
    openers.chain(questions).collect()
}

/// Returns the UI change that restores the lab parameters in a URL fragment. Fails if the fragment
/// is malformed, or a parameter is invalid for the cluster in `world`.
pub fn restore_from_url(fragment: &str, world: &World) -> Result<UiChange, LinkError> {
    let query = share_link::pairs(fragment)?;
    let tab = share_link::tab(fragment, &LAB_TABS);
    let change = match LABS.iter().find(|lab| Some(lab.tab) == tab) {
        Some(lab) => (lab.restore)(&query, world)?,
        None if tab == Some(Tab::Labs) => restore::<quorum::view::QuorumQuestion>(&query, world)?,
        None => None,
    };
    Ok(change.unwrap_or(UiChange::SetPendingLabQuery(None)))
}

fn restore<P: LabParameters>(query: &Pairs, world: &World) -> Result<Option<UiChange>, LinkError> {
    Ok(P::from_query(query, world)?.map(P::into_change))
}

/// Converts numbers to server IDs.
#[cfg(test)]
fn ids(ids: impl IntoIterator<Item = u64>) -> Vec<raftworks_sim::ServerId> {
    ids.into_iter().map(raftworks_sim::ServerId).collect()
}

/// Parses a scenario and runs it until `until_us`.
#[cfg(test)]
fn run_of(text: &str, until_us: u64) -> raftworks_sim::Run {
    let scenario = raftworks_sim::Scenario::parse(text).unwrap();
    let seed = scenario.seed;
    let mut run = raftworks_sim::Run::new(std::sync::Arc::new(scenario), seed).with_event_index();
    run.seek_time(raftworks_sim::Time(until_us));
    run
}

#[cfg(test)]
mod tests;
