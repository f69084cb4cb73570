//! Experiments on copies of a cluster in which the scenario has stopped.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Action, Host, ServerId};

/// Returns a copy of `world` just after `actions`.
pub(crate) fn after(world: &ScenarioWorld, actions: &[Action]) -> ScenarioWorld {
    let mut fork = world.clone();
    fork.omit_packets();
    for action in [Action::TakeOver].iter().chain(actions) {
        fork.act(world.now(), action.clone());
    }
    fork
}

/// Returns the running servers that consider themselves leaders.
pub(crate) fn leaders(world: &ScenarioWorld) -> Vec<ServerId> {
    let leads = |host: &&Host| host.is_leader() && !host.is_paused();
    world.hosts().iter().filter(leads).map(Host::id).collect()
}
