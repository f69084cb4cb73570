//! The analyses that the quorum lab offers, and their entries in the command palette. Each answers
//! one question about the user's cluster, such as "How many more servers can fail?"

use raftworks_sim::{Members, Quorums, ServerId, World};
use raftworks_view::app::commands::{CommandCategory, CommandItem, UiCommand};
use raftworks_view::app::state::{Tab, UiChange, toggle_server};
use raftworks_view::describe::CommandName;
use raftworks_view::panels::members::effective_configuration;
use raftworks_view::selection::Selection;

use crate::parameters::LabParameters;
use crate::quorum::membership_plan::ChangeStrategy;
use crate::t;

/// A question about the user's cluster, with its hypothetical inputs.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum QuorumQuestion {
    /// How many more servers can fail, given these hypothetical faults?
    Failures(WhatIf),
    /// Which steps lead to a different set of voters?
    Members {
        /// The target voters.
        target: Vec<ServerId>,
        /// The method used to change the membership.
        strategy: ChangeStrategy,
    },
    /// Which leader gives the lowest commit latency?
    Leader,
    /// Are these election and commit quorum sizes safe?
    Sizes(Quorums),
}

impl Default for QuorumQuestion {
    fn default() -> QuorumQuestion {
        QuorumQuestion::Failures(WhatIf::default())
    }
}

/// Hypothetical changes to the state of the cluster.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct WhatIf {
    /// Servers whose state is inverted: running ones are assumed to be down, and vice versa.
    pub servers: Vec<ServerId>,
    /// Directed links whose state is inverted: working ones are assumed to be cut, and vice versa.
    pub links: Vec<(ServerId, ServerId)>,
    /// Whether to count majorities among the running servers only, which is unsafe.
    pub exclude_down: bool,
}

impl QuorumQuestion {
    /// Updates the question after a click in the cluster view.
    ///
    /// A server is toggled. A link cycles through four states: cut in both directions, in one, in
    /// the other, and intact.
    pub(crate) fn on_click(&mut self, selection: Selection) {
        match (self, selection) {
            (QuorumQuestion::Failures(what_if), Selection::Server(id)) => {
                toggle_server(&mut what_if.servers, id);
            }
            (QuorumQuestion::Failures(what_if), Selection::Link(a, b)) => {
                let (forward, backward) = ((a, b), (b, a));
                let has = |link| what_if.links.contains(&link);
                let next: &[_] = match (has(forward), has(backward)) {
                    (false, false) => &[forward, backward],
                    (true, true) => &[forward],
                    (true, false) => &[backward],
                    (false, true) => &[],
                };
                what_if
                    .links
                    .retain(|link| *link != forward && *link != backward);
                what_if.links.extend(next);
            }
            (QuorumQuestion::Members { target, .. }, Selection::Server(id)) => {
                toggle_server(target, id);
            }
            _ => {}
        }
    }
}

/// Returns the command palette entries that open the quorum lab or ask one of its questions about
/// this cluster.
pub fn lab_commands(world: &World) -> Vec<CommandItem> {
    let item = |name: &str, keywords, change| CommandItem {
        name: name.to_owned(),
        keywords,
        english_keywords: String::new(),
        shortcut: "",
        category: CommandCategory::View,
        command: UiCommand::Ui(change),
    };
    let named = |named: &CommandName, question: QuorumQuestion| {
        item(named.name, named.keywords, question.into_change())
    };
    let mut items = vec![item(
        t!("quorum-title"),
        raftworks_view::t!("command-labs.also"),
        UiChange::SwitchTab(Tab::Labs),
    )];
    items.push(named(
        &CommandName {
            name: t!("quorum-leader-placement"),
            keywords: t!("quorum-leader-placement.also"),
        },
        QuorumQuestion::Leader,
    ));
    if let Some(members) = effective_configuration(world).and_then(|it| it.members()) {
        let target = members.voters().to_vec();
        let sizes = below_majority(members);
        let strategy = ChangeStrategy::default();
        items.push(named(
            &CommandName {
                name: t!("quorum-membership-plan"),
                keywords: t!("quorum-membership-plan.also"),
            },
            QuorumQuestion::Members { target, strategy },
        ));
        items.push(named(
            &CommandName {
                name: t!("quorum-sizes"),
                keywords: t!("quorum-sizes.also"),
            },
            QuorumQuestion::Sizes(sizes),
        ));
    }
    items
}

/// Returns quorum sizes that are one less than a majority, but at least 1.
fn below_majority(members: &Members) -> Quorums {
    let size = (members.voters().len() / 2).max(1);
    Quorums {
        election: size,
        commit: size,
    }
}
