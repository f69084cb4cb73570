//! The indexes of the paper's Figure 2: each server's own, and those that the leader tracks for it.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Host, Index};

use super::StateColumn;
use crate::selection::Selection;
use crate::t;

/// Returns the columns, and a sentence that names the leader which the last two come from: the
/// selected one, or else the one with the highest term.
pub(super) fn indexes(world: &ScenarioWorld, selection: Selection) -> (Vec<StateColumn>, String) {
    let leader_id = match selection {
        Selection::Server(id) if world.host(id).is_some_and(Host::is_leader) => Some(id),
        _ => world.leader(),
    };
    let leader = leader_id.and_then(|id| world.host(id));

    let column = |name, index: &dyn Fn(&Host) -> Option<Index>| {
        let values = world
            .hosts()
            .iter()
            .map(|host| Some(index(host)?.to_string()));
        StateColumn::plain(name, values)
    };
    let columns = vec![
        // Volatile state is lost in a crash.
        column("commitIndex", &|host| {
            (host.is_up() && host.node().reports_status()).then(|| host.node().commit_index())
        }),
        column("lastApplied", &|host| {
            host.is_up().then(|| host.node().last_applied())
        }),
        column("matchIndex", &|host| {
            Some(leader?.node().follower(host.id())?.match_index)
        }),
        column("nextIndex", &|host| leader?.node().next_index(host.id())),
    ];
    (columns, note(world, leader))
}

fn note(world: &ScenarioWorld, leader: Option<&Host>) -> String {
    if world
        .capabilities()
        .is_some_and(|capabilities| !capabilities.reports_progress)
    {
        return t!("external-no-progress").to_owned();
    }
    let Some(leader) = leader else {
        return t!("panel-no-leader").to_owned();
    };

    let server = leader.id();
    let other_leader = world
        .hosts()
        .iter()
        .find(|host| host.id() != server && host.is_leader());
    match other_leader {
        Some(other) => t!(
            "panel-one-of-several-leaders",
            server,
            term = leader.node().term(),
            other = other.id()
        ),
        None => t!("panel-one-leader", server),
    }
}

#[cfg(test)]
mod tests {
    use raftworks_sim::ServerId;

    use super::*;
    use crate::{i18n, run_of};

    #[test]
    fn progress_is_that_of_the_selected_or_the_newest_leader() {
        let writes = "servers 3\nat 1ms timeout 1\nat 100ms write x=8 to 1\nat 200ms write y=1\n";
        let two_leaders = "at 400ms partition 1 | rest\nat 410ms campaign 2";
        for (lines, selected, expected, expected_note) in [
            ("", 3, "333 333 -33 -44", "the leader, S1"),
            ("at 530ms crash 1", 3, "-33 -33 --- ---", "no leader"),
            (two_leaders, 3, "344 344 0-4 4-5", "S2 (term 2). Select S1"),
            (two_leaders, 1, "344 344 -33 -44", "S1 (term 1). Select S2"),
        ] {
            let run = run_of(&format!("{writes}{lines}"), 540_000);
            let (columns, note) = indexes(run.world(), Selection::Server(ServerId(selected)));
            let columns = columns.iter().map(|column| {
                let cells = column.cells.iter();
                i18n::join(cells.map(|cell| cell.value.as_deref().unwrap_or("-")), "")
            });
            assert_eq!(i18n::join(columns, " "), expected);
            assert!(note.contains(expected_note), "{note}");
        }
    }
}
