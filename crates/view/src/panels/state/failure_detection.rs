//! Measures how quickly and how accurately followers detect that the leader has failed.

use raftworks_scenario::{EventTag, Run};
use raftworks_sim::{Host, Role, ServerId, Time};

use super::StateColumn;
use crate::{i18n, t};

/// A follower's election timeout, viewed as a suspicion that the leader has failed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Suspicion {
    by: ServerId,
    leader: ServerId,
    since: Time,
    /// Time since the leader failed or stepped down, or `None` if it was still leading.
    detection_delay_us: Option<u64>,
}

/// The suspicions up to the playhead.
struct Suspicions {
    /// In chronological order.
    all: Vec<Suspicion>,
    /// For each server, whether it is a candidate or pre-candidate at the playhead.
    campaigning: Vec<bool>,
}

/// The server that was most recently seen leading.
#[derive(Clone, Copy)]
struct LastLeader {
    id: ServerId,
    /// The time at which it crashed, paused or stepped down, if it has.
    failed_at: Option<Time>,
}

fn suspicions(run: &Run) -> Suspicions {
    let hosts = run.world().hosts().len();
    let Some(index) = run.event_index() else {
        return Suspicions {
            all: Vec::new(),
            campaigning: vec![false; hosts],
        };
    };

    // The first record for each server holds its initial role and belongs to no event.
    let past = index
        .role_changes()
        .iter()
        .enumerate()
        .take_while(|(position, change)| *position < hosts || change.number < run.moment());

    let mut all = Vec::new();
    let mut roles: Vec<Option<Role>> = vec![None; hosts];
    let mut last_leader: Option<LastLeader> = None;
    for (_, change) in past {
        let Some(role) = roles.get_mut(change.server.0 as usize - 1) else {
            continue;
        };
        let was_follower = *role == Some(Role::Follower);
        *role = change.role;

        if change.role == Some(Role::Leader) && !change.paused {
            last_leader = Some(LastLeader {
                id: change.server,
                failed_at: None,
            });
        } else if let Some(leader) = &mut last_leader
            && leader.id == change.server
            && leader.failed_at.is_none()
        {
            leader.failed_at = Some(change.time);
        }

        // An election started by an action or a leadership transfer is not a suspicion.
        let summary = index.summaries().get(change.number as usize);
        let timed_out = summary.is_some_and(|summary| summary.tag == EventTag::Deadline);
        let starts_election = was_follower && is_campaigning(change.role) && timed_out;
        if starts_election
            && let Some(leader) = last_leader
            && leader.id != change.server
        {
            all.push(Suspicion {
                by: change.server,
                leader: leader.id,
                since: change.time,
                detection_delay_us: leader.failed_at.map(|at| change.time.0 - at.0),
            });
        }
    }

    let campaigning = roles.iter().map(|role| is_campaigning(*role)).collect();
    Suspicions { all, campaigning }
}

fn is_campaigning(role: Option<Role>) -> bool {
    matches!(role, Some(Role::Candidate | Role::PreCandidate))
}

/// Returns columns for each server's current suspicion, false alarms and latest detection time.
/// Returns no columns until some server has suspected a leader.
pub(super) fn columns(run: &Run) -> Vec<StateColumn> {
    let Suspicions { all, campaigning } = suspicions(run);
    if all.is_empty() {
        return Vec::new();
    }

    let ids = || run.world().hosts().iter().map(Host::id);
    let suspicions_by = |id: ServerId| all.iter().filter(move |suspicion| suspicion.by == id);

    let suspects = ids().zip(&campaigning).map(|(id, campaigning)| {
        if !*campaigning {
            return None;
        }
        let last = suspicions_by(id).next_back()?;
        let leader = format!("S{}", last.leader);
        Some(t!("panel-suspect", leader, time = i18n::time(last.since.0)))
    });

    let false_alarms = ids().map(|id| {
        let count = suspicions_by(id).count();
        let wrong = suspicions_by(id)
            .filter(|suspicion| suspicion.detection_delay_us.is_none())
            .count();
        (count > 0).then(|| t!("panel-of-them", wrong, count))
    });

    let detection_times = ids().map(|id| {
        suspicions_by(id)
            .filter_map(|suspicion| suspicion.detection_delay_us)
            .next_back()
            .map(i18n::duration)
    });

    vec![
        StateColumn::plain(t!("panel-suspects"), suspects),
        StateColumn::plain(t!("panel-false-alarms"), false_alarms),
        StateColumn::plain(t!("panel-detection-time"), detection_times),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run_of;

    fn value(columns: &[StateColumn], name: &str, position: usize) -> Option<String> {
        let column = columns.iter().find(|column| column.name == name).unwrap();
        column.cells[position].value.clone()
    }

    #[test]
    fn distinguishes_detected_failures_from_false_alarms() {
        let quiet = run_of("servers 3\n", 2_000_000);
        assert_eq!(
            columns(&quiet),
            [],
            "there is no leader before the first election"
        );

        let crash = "servers 3\nat 1s crash leader\n";
        let Suspicions { all, campaigning } = suspicions(&run_of(crash, 3_000_000));
        assert!(!all.is_empty() && !campaigning.contains(&true), "{all:?}");
        // The delay is an election timeout, less the time from the last heartbeat to the crash.
        let delay = all[0].detection_delay_us.unwrap();
        assert!((90_000..310_000).contains(&delay), "{all:?}");

        // An isolated follower keeps suspecting a healthy leader.
        let cut = "servers 3\nserver 1 election-timeout 100ms..120ms\nat 1s partition 2 | rest\n";
        let run = run_of(cut, 1_900_000);
        let Suspicions { all, campaigning } = suspicions(&run);
        assert!(
            all.iter()
                .all(|suspicion| suspicion.by == ServerId(2)
                    && suspicion.detection_delay_us.is_none()),
            "{all:?}"
        );
        assert_eq!(campaigning, [false, true, false]);
        let text = value(&columns(&run), t!("panel-suspects"), 1).unwrap();
        assert!(text.starts_with("S1, since 1."), "{text}");
    }
}
