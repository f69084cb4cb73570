//! The status of a cluster that runs an external implementation.
//!
//! The status of our own core relies on its rules and its internal state. This one states only who
//! leads and who has stopped.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Host, ServerId};

use crate::{about_servers, i18n, t};

/// Returns a headline and its details.
pub fn observed_status(world: &ScenarioWorld) -> (String, String) {
    (headline(world), details(world))
}

fn headline(world: &ScenarioWorld) -> String {
    if world
        .capabilities()
        .is_some_and(|capabilities| !capabilities.reports_status)
    {
        return t!("external-no-roles").to_owned();
    }

    let leaders = servers_where(world, Host::is_leader);
    if leaders.len() > 1 {
        return about_servers!(&leaders, "external-leaders");
    }
    match world.hosts().iter().find(|host| host.is_leader()) {
        Some(leader) => t!(
            "external-leads",
            server = leader.id(),
            term = leader.node().term()
        ),
        None => t!("status-no-leader").to_owned(),
    }
}

fn details(world: &ScenarioWorld) -> String {
    let down = servers_where(world, |host| !host.is_up());
    let paused = servers_where(world, Host::is_paused);
    let is_cut = world.links().any(|link| link.cut);

    let sentences = [
        (!down.is_empty()).then(|| about_servers!(&down, "status-down")),
        (!paused.is_empty()).then(|| about_servers!(&paused, "status-paused")),
        is_cut.then(|| t!("external-links-cut").to_owned()),
    ];
    i18n::join(sentences.into_iter().flatten(), " ")
}

fn servers_where(world: &ScenarioWorld, is_included: fn(&Host) -> bool) -> Vec<ServerId> {
    world
        .hosts()
        .iter()
        .filter(|host| is_included(host))
        .map(Host::id)
        .collect()
}
