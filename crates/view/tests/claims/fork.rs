//! Experiments on copies of a cluster in which the scenario has stopped.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Action, ClientId, Host, Selector, ServerId};

/// The outcome of a write by the user's client.
pub(crate) struct Probe {
    pub(crate) is_answered: bool,
    /// The cluster when the client had its response, or gave up.
    pub(crate) world: ScenarioWorld,
}

/// Returns the longest election timeout of any server.
pub(crate) fn timeout_us(world: &ScenarioWorld) -> u64 {
    let configs = world.hosts().iter().map(|host| host.node().config());
    configs
        .map(|config| config.election_timeout_max_us)
        .max()
        .unwrap()
}

/// Returns a copy of `world` just after `actions`.
pub(crate) fn after(world: &ScenarioWorld, actions: &[Action]) -> ScenarioWorld {
    let mut fork = world.clone();
    fork.omit_packets();
    for action in [Action::TakeOver].iter().chain(actions) {
        fork.act(world.now(), action.clone());
    }
    fork
}

/// Writes to a copy of `world`, and waits for up to this many election timeouts.
pub(crate) fn probe(world: &ScenarioWorld, timeouts: u64) -> Probe {
    let mut fork = after(world, &[]);
    while fork.clients()[0].current().is_some() {
        fork.act(world.now(), Action::Abandon(ClientId::USER));
    }
    let to = fork.leader().map(Selector::Server);
    let (key, value) = ("p".to_owned(), "1".to_owned());
    fork.act(world.now(), Action::Write { key, value, to });
    let completed = fork.clients()[0].completed();
    let is_answered = |fork: &ScenarioWorld| fork.clients()[0].completed() > completed;
    // Retry twice per timeout, because the client's own timeout does not scale with the cluster's.
    for step in 1..=2 * timeouts {
        let deadline = world.now().after_us(step * timeout_us(world) / 2);
        while !is_answered(&fork) && fork.next_event_by(deadline).is_some() {}
        if is_answered(&fork) {
            break;
        }
        for id in leaders(&fork) {
            let to = Some(id.into());
            fork.act(deadline, Action::SendAgain { to });
        }
    }
    Probe {
        is_answered: is_answered(&fork),
        world: fork,
    }
}

/// Returns the running servers that consider themselves leaders.
pub(crate) fn leaders(world: &ScenarioWorld) -> Vec<ServerId> {
    let leads = |host: &&Host| host.is_leader() && !host.is_paused();
    world.hosts().iter().filter(leads).map(Host::id).collect()
}
