//! The indexes of the paper's Figure 2: each server's own, and those that the leader tracks for it.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Host, Index};

use super::StateColumn;
use crate::selection::Selection;
use crate::t;

/// Returns a column for each index, and a sentence that names the leader whose `matchIndex` and
/// `nextIndex` are shown. That is the selected server if it leads, or else the leader with the
/// highest term.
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
    use crate::run_of;

    /// S1 leads, and commits its no-op entry and two writes at indexes 1 to 3.
    const WRITES: &str =
        "servers 3\nat 1ms timeout 1\nat 100ms write x=8 to 1\nat 200ms write y=1\n";
    /// S2 wins term 2 and commits a no-op entry at index 4, while S1 still leads term 1.
    const TWO_LEADERS: &str = "at 400ms partition 1 | rest\nat 410ms campaign 2";

    /// Plays `WRITES` and then `script`. Returns the note, and each column as its name followed by
    /// its values on S1, S2 and S3, with `-` for an empty cell.
    fn panel(script: &str, selected: ServerId) -> (Vec<String>, String) {
        let run = run_of(&format!("{WRITES}{script}"), 540_000);
        let (columns, note) = indexes(run.world(), Selection::Server(selected));
        (columns.iter().map(column_text).collect(), note)
    }

    fn column_text(column: &StateColumn) -> String {
        let values: Vec<&str> = column
            .cells
            .iter()
            .map(|cell| cell.value.as_deref().unwrap_or("-"))
            .collect();
        format!("{}: {}", column.name, values.join(" "))
    }

    #[test]
    fn leader_tracks_the_progress_of_its_followers() {
        let (columns, note) = panel("", ServerId(3));
        let expected = [
            "commitIndex: 3 3 3",
            "lastApplied: 3 3 3",
            "matchIndex: - 3 3",
            "nextIndex: - 4 4",
        ];
        assert_eq!(columns, expected);
        assert!(note.contains("the leader, S1"), "{note}");
    }

    #[test]
    fn crash_of_the_leader_loses_its_volatile_state() {
        let (columns, note) = panel("at 530ms crash 1", ServerId(3));
        let expected = [
            "commitIndex: - 3 3",
            "lastApplied: - 3 3",
            "matchIndex: - - -",
            "nextIndex: - - -",
        ];
        assert_eq!(columns, expected);
        assert!(note.contains("no leader"), "{note}");
    }

    #[test]
    fn newest_leader_is_shown_if_a_follower_is_selected() {
        let (columns, note) = panel(TWO_LEADERS, ServerId(3));
        let expected = [
            "commitIndex: 3 4 4",
            "lastApplied: 3 4 4",
            "matchIndex: 0 - 4",
            "nextIndex: 4 - 5",
        ];
        assert_eq!(columns, expected);
        assert!(note.contains("S2 (term 2). Select S1"), "{note}");
    }

    #[test]
    fn stale_leader_is_shown_if_it_is_selected() {
        let (columns, note) = panel(TWO_LEADERS, ServerId(1));
        let expected = [
            "commitIndex: 3 4 4",
            "lastApplied: 3 4 4",
            "matchIndex: - 3 3",
            "nextIndex: - 4 4",
        ];
        assert_eq!(columns, expected);
        assert!(note.contains("S1 (term 1). Select S2"), "{note}");
    }
}
