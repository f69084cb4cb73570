//! The buttons that undo the active faults.
//!
//! There are always three: one restarts servers, one heals the network, and one repairs
//! everything. Each keeps its place, so that a second press never lands on another action.

use raftworks_scenario::ScenarioWorld;
use raftworks_scenario::analysis::faults::{
    ActiveFault, LinkFault, ServerFault, active_faults, undo,
};
use raftworks_sim::{Action, ServerId};

use super::refusal;
use crate::{i18n, t};

/// Maximum number of servers that fit on a button.
const MAX_NAMED_SERVERS: usize = 3;

/// A button that undoes faults. It does not promise that writes resume.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Repair {
    /// The identifier in the DOM.
    pub key: &'static str,
    /// The label's first line, such as "Restart".
    pub verb: &'static str,
    /// The label's second line, such as "S1 S2".
    pub object: String,
    /// The actions, to be performed together. Without any, the button is disabled.
    pub actions: Vec<Action>,
}

/// Returns the buttons for crashed servers, for cut links, and for all faults.
pub fn repairs(world: &ScenarioWorld) -> [Repair; 3] {
    let mut restart = Repair::disabled("restart", t!("command-restart"));
    let mut heal = Repair::disabled("heal", t!("command-reconnect"));
    let mut all = Repair::disabled("repair", t!("repair-any"));

    // The active faults omit the links of non-members, but the picture shows them.
    if world
        .links()
        .any(|link| link.cut || link.clogged || link.flaps.is_some())
    {
        t!("repair-network").clone_into(&mut heal.object);
        heal.actions.push(Action::Heal);
    }

    for fault in active_faults(world) {
        let Some(actions) = undo(world, &fault) else {
            continue;
        };
        if refusal(world, &actions).is_some() {
            continue;
        }

        match &fault {
            // `heal` already covers these.
            ActiveFault::Links(LinkFault::Cut | LinkFault::Clogged | LinkFault::Flapping, _) => {}
            ActiveFault::Servers(ServerFault::Down, servers) => {
                restart.object = names(servers);
                restart.actions = actions;
            }
            _ => {
                all.object = if all.actions.is_empty() {
                    remedy(&fault)
                } else {
                    t!("repair-all").to_owned()
                };
                all.actions.extend(actions);
            }
        }
    }

    // Servers restart last, once their disks work again.
    for action in heal.actions.iter().chain(&restart.actions) {
        t!("repair-all").clone_into(&mut all.object);
        all.actions.push(action.clone());
    }
    [restart, heal, all]
}

impl Repair {
    fn disabled(key: &'static str, verb: &'static str) -> Repair {
        Repair {
            key,
            verb,
            object: String::new(),
            actions: Vec::new(),
        }
    }
}

/// Returns the second line of Repair if `fault` is the only one. It names a remedy that is not obvious.
fn remedy(fault: &ActiveFault) -> String {
    match fault {
        ActiveFault::Servers(fault, servers) => match (fault, &servers[..]) {
            (ServerFault::Regressed, [server]) => t!("repair-readmit", server),
            (ServerFault::Removed, [server]) => t!("repair-stop", server),
            _ => names(servers),
        },
        ActiveFault::Links(..) => t!("repair-network").to_owned(),
        ActiveFault::RulesDisabled(_) | ActiveFault::Attack => t!("repair-all").to_owned(),
    }
}

fn names(servers: &[ServerId]) -> String {
    if servers.len() > MAX_NAMED_SERVERS {
        return t!("repair-servers", count = servers.len());
    }
    i18n::join(servers.iter().map(|id| format!("S{id}")), " ")
}
