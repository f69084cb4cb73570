//! Measures how quickly and how accurately followers detect that the leader has failed.

use raftworks_scenario::{EventIndex, EventTag, RoleChange, Run};
use raftworks_sim::host::host_index;
use raftworks_sim::{Role, ServerId, Time};

use super::StateColumn;
use crate::{i18n, t};

/// One server's record as a detector of failed leaders, and as a leader.
#[derive(Clone, Default)]
struct Detector {
    /// The leader that the server followed when it timed out, and the time of that timeout. It lasts
    /// until the server follows a leader again, becomes one or crashes.
    suspect: Option<(ServerId, Time)>,
    is_campaigning: bool,
    suspicions: u64,
    /// The number of suspicions of a leader that was still leading.
    false_alarms: u64,
    /// The time from a leader's failure to the timeout, for the latest suspicion that was true.
    detection_time_us: Option<u64>,
    leadership: Leadership,
}

#[derive(Clone, Copy, Default, PartialEq)]
enum Leadership {
    #[default]
    Never,
    Active,
    /// The leader crashed, paused or stepped down at this time.
    Ended(Time),
}

impl Detector {
    fn observe(&mut self, change: &RoleChange) {
        self.is_campaigning = matches!(change.role, Some(Role::Candidate | Role::PreCandidate));
        if change.followed.is_some() || matches!(change.role, None | Some(Role::Leader)) {
            self.suspect = None;
        }

        if change.role == Some(Role::Leader) && !change.paused {
            self.leadership = Leadership::Active;
        } else if self.leadership == Leadership::Active {
            self.leadership = Leadership::Ended(change.time);
        }
    }

    fn suspect(&mut self, leader: ServerId, leadership: Leadership, now: Time) {
        match leadership {
            // A forged message can make a server follow one that has never led.
            Leadership::Never => return,
            Leadership::Active => self.false_alarms += 1,
            Leadership::Ended(at) => self.detection_time_us = Some(now.0 - at.0),
        }
        self.suspicions += 1;
        self.suspect = Some((leader, now));
    }
}

/// Returns each server's record up to the playhead.
fn detectors(run: &Run, index: &EventIndex) -> Vec<Detector> {
    let mut detectors = vec![Detector::default(); run.world().hosts().len()];
    for change in index.role_changes().iter() {
        if change.number >= run.moment() {
            break;
        }
        let server = host_index(change.server);
        detectors[server].observe(change);

        // An election started by an action or a leadership transfer is not a suspicion. Nor is a
        // timeout after a failed election, when the server follows no leader.
        let summary = index.summaries().get(change.number as usize);
        let timed_out = summary.is_some_and(|summary| summary.tag == EventTag::Deadline);
        if timed_out
            && detectors[server].is_campaigning
            && let Some(leader) = change.followed
            && let Some(&Detector { leadership, .. }) = detectors.get(host_index(leader))
        {
            detectors[server].suspect(leader, leadership, change.time);
        }
    }
    detectors
}

/// Returns columns for each server's current suspicion, false alarms and latest detection time.
/// Returns no columns until some server has suspected a leader.
pub(super) fn columns(run: &Run) -> Vec<StateColumn> {
    let detectors = run
        .event_index()
        .map_or(Vec::new(), |index| detectors(run, index));
    if detectors.iter().all(|detector| detector.suspicions == 0) {
        return Vec::new();
    }

    let suspects = detectors.iter().map(|detector| {
        // A follower may already have heard from a new leader.
        let (leader, since) = detector.suspect.filter(|_| detector.is_campaigning)?;
        Some(t!("panel-suspect", leader, time = i18n::time(since.0)))
    });
    let false_alarms = detectors.iter().map(|detector| {
        let (wrong, count) = (detector.false_alarms, detector.suspicions);
        (count > 0).then(|| t!("panel-of-them", wrong, count))
    });
    let detection_times = detectors
        .iter()
        .map(|detector| detector.detection_time_us.map(i18n::duration));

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

    /// Returns the cells of a server's row at `time_ms`. S1 leads first.
    fn row(lines: &str, server: usize, time_ms: u64) -> Vec<String> {
        let text = format!("servers 5; seed 3; when leader write x=1 to leader; {lines}");
        let columns = columns(&run_of(&text.replace("; ", "\n"), 1_000 * time_ms));
        let cells = columns.iter().map(|column| &column.cells[server - 1]);
        cells
            .map(|cell| cell.value.clone().unwrap_or_default())
            .collect()
    }

    #[test]
    fn the_first_election_suspects_no_leader() {
        assert_eq!(columns(&run_of("servers 3\n", 2_000_000)), []);
    }

    #[test]
    fn a_resumed_leader_is_not_mistaken_for_its_successor() {
        let lines = "at 1s pause 1; at 2s resume 1; at 3s crash leader";
        let cells = row(lines, 2, 3_190);
        assert_eq!([&cells[0], &cells[2]], ["S5, since 3.182 s", "182 ms"]);
    }

    #[test]
    fn a_minority_suspects_its_own_leader() {
        let cells = row("at 1s partition 1 2 | rest; at 2s crash 1", 2, 2_600);
        assert_eq!(cells, ["S1, since 2.265 s", "0 of 1", "265 ms"]);
    }

    #[test]
    fn only_the_first_timeout_detects_a_crash() {
        for time_ms in [1_400, 2_900] {
            assert_eq!(
                row("at 1s crash 1 2 3", 5, time_ms)[1..],
                ["0 of 1", "153 ms"]
            );
        }
    }

    #[test]
    fn an_isolated_follower_raises_a_false_alarm() {
        let cells = row("at 1s isolate 2", 2, 1_900);
        assert!(cells[0].starts_with("S1, since 1."), "{cells:?}");
        assert_eq!(cells[1..], ["1 of 1", ""]);
    }
}
