//! The inputs of the fault tolerance lab. Each of its sections answers one question about a
//! cluster, such as "How many more servers can fail?"

use std::rc::Rc;

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Host, Quorums, ServerId};
use raftworks_view::app::share_link;
use raftworks_view::app::state::{AppState, LabState, Tab, UiChange, toggle_server};
use raftworks_view::panels::members::effective_configuration;
use raftworks_view::selection::Selection;

use crate::quorum::membership_plan::ChangeStrategy;
use crate::quorum::{PLACEMENT_TAB, PLAN_TAB, SIZES_TAB, TOLERANCE_TAB};

/// The largest delay that can be added to a server's links, in milliseconds.
pub const MAX_EXTRA_DELAY_MS: u64 = 60;

/// A question about a cluster, with its hypothetical inputs.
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
    Leader {
        /// The hypothetical one-way delay that is added to each server's links, in order of ID.
        extra_delays_ms: Vec<u64>,
    },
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
    /// Returns the question with which a section opens, or `None` if `tab` is not one of this lab.
    ///
    /// The membership plan makes every server a voter, and the quorums are just short of a majority.
    pub fn initial(tab: Tab, world: &ScenarioWorld) -> Option<QuorumQuestion> {
        Some(match tab {
            TOLERANCE_TAB => QuorumQuestion::default(),
            PLACEMENT_TAB => QuorumQuestion::Leader {
                extra_delays_ms: Vec::new(),
            },
            PLAN_TAB => QuorumQuestion::Members {
                target: world.hosts().iter().map(Host::id).collect(),
                strategy: ChangeStrategy::default(),
            },
            SIZES_TAB => {
                let voters = effective_configuration(world)
                    .map_or(0, |configuration| configuration.voters().len());
                let size = (voters / 2).max(1);
                QuorumQuestion::Sizes(Quorums {
                    election: size,
                    commit: size,
                })
            }
            _ => return None,
        })
    }

    /// Returns the question of the open section, or `None` if another lab is open.
    pub fn of(app: &AppState, world: &ScenarioWorld) -> Option<QuorumQuestion> {
        let stored = app
            .lab_state(app.tab)
            .and_then(|state| state.parameters.downcast_ref());
        stored
            .cloned()
            .or_else(|| QuorumQuestion::initial(app.tab, world))
    }

    /// Returns the UI change that asks this question in its section.
    pub fn into_change(self) -> UiChange {
        let tab = match self {
            QuorumQuestion::Failures(_) => TOLERANCE_TAB,
            QuorumQuestion::Members { .. } => PLAN_TAB,
            QuorumQuestion::Leader { .. } => PLACEMENT_TAB,
            QuorumQuestion::Sizes(_) => SIZES_TAB,
        };
        let query = if self == QuorumQuestion::default() {
            String::new()
        } else {
            share_link::query(&self.to_query())
        };
        let parameters = Rc::new(self);
        UiChange::SetLabState(LabState {
            tab,
            query,
            parameters,
        })
    }

    /// Updates the question after a click in the cluster view.
    ///
    /// A server is toggled. A link cycles through four states: cut in both directions, in one, in
    /// the other, and intact.
    pub fn on_click(&mut self, selection: Selection) {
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
