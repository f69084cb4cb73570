//! Builds two groups of rows for the table of server state. One shows how far the leader has
//! replicated its log to each follower. The other shows how accurately followers detect that the
//! leader has failed.

use raftworks_scenario::{EventTag, RoleChange, Run, ScenarioWorld};
use raftworks_sim::{FollowerProgress, Host, Role, ServerId, Time};

use super::{StateCell, StateRow};
use crate::{describe, i18n, t};

/// Builds a row of plain values, with no comparison between servers.
fn row(name: &str, cells: impl Iterator<Item = Option<String>>) -> StateRow {
    let cell = |value| StateCell {
        value,
        ..StateCell::default()
    };
    StateRow {
        name: name.to_owned(),
        cells: cells.map(cell).collect(),
    }
}

/// Returns a short label for the leader's replication mode for a follower.
fn mode_label(progress: &FollowerProgress) -> String {
    describe::replication_mode(progress).unwrap_or_else(|| t!("panel-replicates").to_owned())
}

/// Returns the leader's replication progress for each follower, or no rows if there is no leader.
pub(super) fn replication_rows(world: &ScenarioWorld) -> Vec<StateRow> {
    let hosts = world.hosts();
    let Some(leader) = world.leader().and_then(|id| world.host(id)) else {
        return Vec::new();
    };
    let (node, last) = (leader.node(), leader.node().log().last().index.0);
    let progress = |host: &Host| node.follower(host.id());
    let per_follower = |value: &dyn Fn(&FollowerProgress) -> String| {
        let cells = hosts.iter().map(|host| progress(host).as_ref().map(value));
        cells.collect::<Vec<Option<String>>>().into_iter()
    };
    let match_index = row(
        "matchIndex",
        per_follower(&|progress| progress.match_index.to_string()),
    );
    if node.is_external() {
        let next_index = |host: &Host| Some(node.next_index(host.id())?.to_string());
        return vec![match_index, row("nextIndex", hosts.iter().map(next_index))];
    }
    vec![
        match_index,
        row(
            "nextIndex",
            per_follower(&|progress| progress.next_index.to_string()),
        ),
        row(
            t!("panel-behind"),
            per_follower(&|progress| last.saturating_sub(progress.match_index.0).to_string()),
        ),
        row(
            t!("panel-in-flight"),
            per_follower(&|progress| progress.messages_in_flight.to_string()),
        ),
        row(t!("panel-sending"), per_follower(&mode_label)),
    ]
}

/// A follower's election timeout, viewed as a suspicion that the leader has failed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Suspicion {
    by: ServerId,
    leader: ServerId,
    since: Time,
    /// Time since the leader failed or stepped down, or `None` if it was still leading.
    detection_delay_us: Option<u64>,
}

/// Returns all suspicions up to the playhead, and for each server whether it is still campaigning.
fn suspicions(run: &Run) -> (Vec<Suspicion>, Vec<bool>) {
    let hosts = run.world().hosts().len();
    let mut latest: Vec<Option<RoleChange>> = vec![None; hosts];
    let (mut all, mut last_leader, mut failed_at) = (Vec::new(), None, None);
    let Some(index) = run.event_index() else {
        return (all, vec![false; hosts]);
    };
    let is_campaigning = |role| matches!(role, Some(Role::Candidate | Role::PreCandidate));
    // The first record for each server holds its initial role and belongs to no event.
    let changes = index.role_changes().iter().enumerate();
    let past =
        changes.take_while(|(position, change)| *position < hosts || change.number < run.moment());
    for (_, change) in past {
        let Some(latest) = latest.get_mut(change.server.0 as usize - 1) else {
            continue;
        };
        let before = latest.replace(*change).and_then(|change| change.role);
        let is_leader = change.role == Some(Role::Leader) && !change.paused;
        if is_leader {
            (last_leader, failed_at) = (Some(change.server), None);
        } else if last_leader == Some(change.server) && failed_at.is_none() {
            failed_at = Some(change.time);
        }
        // An election started by an action or a leadership transfer is not a suspicion.
        let summary = index.summaries().get(change.number as usize);
        let timed_out = summary.is_some_and(|summary| summary.tag == EventTag::Deadline);
        let starts_election =
            is_campaigning(change.role) && before == Some(Role::Follower) && timed_out;
        if let Some(leader) =
            last_leader.filter(|leader| starts_election && *leader != change.server)
        {
            all.push(Suspicion {
                by: change.server,
                leader,
                since: change.time,
                detection_delay_us: failed_at.map(|since| change.time.0 - since.0),
            });
        }
    }
    let campaigning = latest
        .iter()
        .map(|change| is_campaigning(change.and_then(|change| change.role)));
    (all, campaigning.collect())
}

/// Returns rows for each server's current suspicion, false alarms and latest detection time.
/// Returns no rows until some server has suspected a leader.
pub(super) fn failure_detection_rows(run: &Run) -> Vec<StateRow> {
    let (all, campaigning) = suspicions(run);
    if all.is_empty() {
        return Vec::new();
    }
    let ids = || run.world().hosts().iter().map(Host::id);
    let suspicions_by = |id: ServerId| all.iter().filter(move |suspicion| suspicion.by == id);
    let now = ids().zip(&campaigning).map(|(id, campaigning)| {
        let last = suspicions_by(id).next_back().filter(|_| *campaigning)?;
        let leader = format!("S{}", last.leader);
        Some(t!("panel-suspect", leader, time = i18n::time(last.since.0)))
    });
    let wrong = ids().map(|id| {
        let count = suspicions_by(id).count();
        let wrong = suspicions_by(id)
            .filter(|suspicion| suspicion.detection_delay_us.is_none())
            .count();
        (count > 0).then(|| t!("panel-of-them", wrong, count))
    });
    let delay = ids().map(|id| {
        let last = suspicions_by(id)
            .filter_map(|suspicion| suspicion.detection_delay_us)
            .next_back();
        last.map(i18n::duration)
    });
    vec![
        row(t!("panel-suspects"), now),
        row(t!("panel-false-alarms"), wrong),
        row(t!("panel-detection-time"), delay),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run_of;

    fn value(rows: &[StateRow], name: &str, position: usize) -> Option<String> {
        let row = rows.iter().find(|row| row.name == name).unwrap();
        row.cells[position].value.clone()
    }

    #[test]
    fn rows_show_how_far_each_follower_lags() {
        let text = "servers 3\nclient pause 20ms\nserver 3 campaign off\nat 1s crash 3\n";
        let run = run_of(text, 2_000_000);
        let rows = replication_rows(run.world());
        let leader = run.world().leader().unwrap().0 as usize - 1;
        assert_eq!(value(&rows, "matchIndex", leader), None);
        let behind = |position| value(&rows, t!("panel-behind"), position).unwrap();
        assert!(behind(2).parse::<u32>().unwrap() > 10, "{rows:?}");
        assert!(behind(1 - leader).parse::<u32>().unwrap() < 3, "{rows:?}");
        assert!(replication_rows(run_of("servers 3\n", 0).world()).is_empty());
    }

    #[test]
    fn distinguishes_detected_failures_from_false_alarms() {
        let quiet = run_of("servers 3\n", 2_000_000);
        assert_eq!(
            failure_detection_rows(&quiet),
            [],
            "there is no leader before the first election"
        );
        let crash = "servers 3\nat 1s crash leader\n";
        let (all, campaigning) = suspicions(&run_of(crash, 3_000_000));
        assert!(!all.is_empty() && !campaigning.contains(&true), "{all:?}");
        let delay = all[0].detection_delay_us.unwrap();
        assert!((90_000..310_000).contains(&delay), "{all:?}");
        // An isolated follower keeps suspecting a healthy leader.
        let cut = "servers 3\nserver 1 election-timeout 100ms..120ms\nat 1s partition 2 | rest\n";
        let run = run_of(cut, 1_900_000);
        let (all, campaigning) = suspicions(&run);
        assert!(
            all.iter()
                .all(|suspicion| suspicion.by == ServerId(2)
                    && suspicion.detection_delay_us.is_none()),
            "{all:?}"
        );
        assert_eq!(campaigning, [false, true, false]);
        let text = value(&failure_detection_rows(&run), t!("panel-suspects"), 1).unwrap();
        assert!(text.starts_with("S1, since 1."), "{text}");
    }
}
