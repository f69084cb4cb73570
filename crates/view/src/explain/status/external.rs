//! The status of a cluster that runs an external implementation.
//!
//! The status of our own core relies on its rules and its internal state. This one states only who
//! leads and who has stopped.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Host, ServerId};

use crate::{about_servers, i18n, t};

/// Returns a headline and its details.
pub fn observed_status(world: &ScenarioWorld) -> (String, String) {
    let ids = |is_included: fn(&Host) -> bool| -> Vec<ServerId> {
        let hosts = world.hosts().iter();
        hosts
            .filter(|host| is_included(host))
            .map(Host::id)
            .collect()
    };
    let leaders = ids(Host::is_leader);
    let headline = match world.hosts().iter().find(|host| host.is_leader()) {
        _ if world
            .capabilities()
            .is_some_and(|capabilities| !capabilities.reports_status) =>
        {
            t!("external-no-roles").to_owned()
        }
        None => t!("status-no-leader").to_owned(),
        Some(_) if leaders.len() > 1 => about_servers!(&leaders, "external-leaders"),
        Some(host) => t!(
            "external-leads",
            server = host.id(),
            term = host.node().term()
        ),
    };
    let (down, paused) = (ids(|host| !host.is_up()), ids(Host::is_paused));
    let down = (!down.is_empty()).then(|| about_servers!(&down, "status-down"));
    let paused = (!paused.is_empty()).then(|| about_servers!(&paused, "status-paused"));
    let is_cut = world.links().any(|link| link.cut);
    let cut = is_cut.then(|| t!("external-links-cut").to_owned());
    let details = [down, paused, cut].into_iter().flatten();
    (headline, i18n::join(details, " "))
}
