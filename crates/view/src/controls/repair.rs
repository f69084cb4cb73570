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
use crate::server_names;
use crate::t;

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
    let faults = undoable_faults(world);
    let restart = restart_button(&faults);
    let heal = heal_button(world);
    let all = repair_button(world, &faults, &heal, &restart);
    [restart, heal, all]
}

/// An active fault that can be undone now.
struct UndoableFault {
    fault: ActiveFault,
    actions: Vec<Action>,
}

fn undoable_faults(world: &ScenarioWorld) -> Vec<UndoableFault> {
    let mut faults = Vec::new();
    for fault in active_faults(world) {
        if let Some(actions) = undo(world, &fault)
            && refusal(world, &actions).is_none()
        {
            faults.push(UndoableFault { fault, actions });
        }
    }
    faults
}

fn restart_button(faults: &[UndoableFault]) -> Repair {
    let disabled = Repair::disabled("restart", t!("command-restart"), t!("repair-any-servers"));
    for UndoableFault { fault, actions } in faults {
        if let ActiveFault::Servers(ServerFault::Down, servers) = fault {
            return Repair {
                object: names(servers),
                actions: actions.clone(),
                ..disabled
            };
        }
    }
    disabled
}

fn heal_button(world: &ScenarioWorld) -> Repair {
    let disabled = Repair::disabled("heal", t!("command-reconnect"), t!("repair-cut-links"));

    // The active faults omit the links of non-members, but the picture shows them.
    let is_interrupted = world
        .links()
        .any(|link| link.cut || link.clogged || link.flaps.is_some());
    if !is_interrupted {
        return disabled;
    }

    Repair {
        actions: vec![Action::Heal],
        ..disabled
    }
}

/// Returns the button that undoes the faults without a button of their own, and then does what
/// `heal` and `restart` do.
fn repair_button(
    world: &ScenarioWorld,
    faults: &[UndoableFault],
    heal: &Repair,
    restart: &Repair,
) -> Repair {
    let others: Vec<&UndoableFault> = faults
        .iter()
        .filter(|undoable| !has_own_button(&undoable.fault))
        .collect();

    let mut actions = Vec::new();
    for other in &others {
        actions.extend_from_slice(&other.actions);
    }
    actions.extend_from_slice(&heal.actions);
    // Servers restart last, once their disks work again.
    actions.extend_from_slice(&restart.actions);

    // A wiped server must restart before the leader can readmit it, which takes a second press.
    let heals_or_restarts = !heal.actions.is_empty() || !restart.actions.is_empty();
    let object = match others[..] {
        [only] if !heals_or_restarts => remedy(&only.fault),
        _ if !actions.is_empty() && needs_second_press(world, &actions) => {
            t!("repair-first-step").to_owned()
        }
        _ => t!("repair-all").to_owned(),
    };

    Repair {
        key: "repair",
        verb: t!("repair-any"),
        object,
        actions,
    }
}

fn needs_second_press(world: &ScenarioWorld, actions: &[Action]) -> bool {
    let mut trial = world.clone();
    for action in actions {
        trial.act(world.now(), action.clone());
    }
    active_faults(&trial)
        .iter()
        .any(|fault| undo(&trial, fault).is_some())
}

fn has_own_button(fault: &ActiveFault) -> bool {
    matches!(
        fault,
        ActiveFault::Servers(ServerFault::Down, _)
            | ActiveFault::Links(LinkFault::Cut | LinkFault::Clogged | LinkFault::Flapping, _)
    )
}

impl Repair {
    fn disabled(key: &'static str, verb: &'static str, object: &str) -> Repair {
        Repair {
            key,
            verb,
            object: object.to_owned(),
            actions: Vec::new(),
        }
    }
}

/// Returns the second line of the Repair button if `fault` is the only one, such as "S2" or
/// "readmit S2".
fn remedy(fault: &ActiveFault) -> String {
    match fault {
        ActiveFault::Servers(fault, servers) => match (fault, &servers[..]) {
            (ServerFault::Regressed, [server]) => t!("repair-readmit", server),
            (ServerFault::Removed, [server]) => t!("repair-stop", server),
            _ => names(servers),
        },
        ActiveFault::Links(LinkFault::Lossy | LinkFault::Dropping, _) => {
            t!("repair-lossy-links").to_owned()
        }
        ActiveFault::Links(..) => t!("repair-slow-links").to_owned(),
        ActiveFault::RulesDisabled(_) | ActiveFault::Attack => t!("repair-all").to_owned(),
    }
}

fn names(servers: &[ServerId]) -> String {
    let is_crowded = servers.len() > 1 && !server_names::current().is_empty();
    if is_crowded || servers.len() > MAX_NAMED_SERVERS {
        return t!("repair-servers", count = servers.len());
    }
    server_names::server_list(servers)
}
