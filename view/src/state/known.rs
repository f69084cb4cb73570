//! Rows of the state panel that show the leader's replication progress and how accurately followers
//! detect leader failures.

use raftworks_sim::{FollowerProgress, Host, Role, Run, ServerId, Time, Turn, What, World};

use super::{CellView, RowView};
use crate::i18n;
use crate::t;
use crate::words;

/// Builds a row of plain values, with no comparison between servers.
fn row(name: &str, cells: impl Iterator<Item = Option<String>>) -> RowView {
    let cell = |value| CellView {
        value,
        ..CellView::default()
    };
    RowView {
        name: name.to_owned(),
        cells: cells.map(cell).collect(),
    }
}

/// Returns a short label for the leader's replication mode for a follower.
fn state(progress: &FollowerProgress) -> String {
    match words::mode(progress).trim_start_matches([',', ' ']) {
        "" => t!("panel-replicates").to_owned(),
        other => other.to_owned(),
    }
}

/// Returns the leader's replication progress for each follower, or no rows if there is no leader.
pub(super) fn followers(world: &World) -> Vec<RowView> {
    let hosts = world.hosts();
    let Some(leader) = world.leader().and_then(|id| world.host(id)) else {
        return Vec::new();
    };
    let (server, last) = (leader.node(), leader.node().log().last().index.0);
    let progress = |host: &Host| server.follower(host.id());
    let of = |value: &dyn Fn(&FollowerProgress) -> String| {
        let cells = hosts.iter().map(|host| progress(host).as_ref().map(value));
        cells.collect::<Vec<Option<String>>>().into_iter()
    };
    vec![
        row("matchIndex", of(&|it| it.match_index.to_string())),
        row("nextIndex", of(&|it| it.next_index.to_string())),
        row(
            t!("panel-behind"),
            of(&|it| last.saturating_sub(it.match_index.0).to_string()),
        ),
        row(
            t!("panel-on-the-way"),
            of(&|it| it.messages_in_flight.to_string()),
        ),
        row(t!("panel-sending"), of(&state)),
    ]
}

/// A follower's election timeout, viewed as a suspicion that the leader has failed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Suspicion {
    by: ServerId,
    leader: ServerId,
    since: Time,
    /// Time since the leader failed or stepped down, or `None` if it was still leading.
    gone_us: Option<u64>,
}

/// Returns all suspicions up to the playhead, and for each server whether it is still campaigning.
fn suspicions(run: &Run) -> (Vec<Suspicion>, Vec<bool>) {
    let hosts = run.world().hosts().len();
    let mut latest: Vec<Option<Turn>> = vec![None; hosts];
    let (mut all, mut led, mut gone) = (Vec::new(), None, None);
    let Some(outline) = run.outline() else {
        return (all, vec![false; hosts]);
    };
    let asks = |role| matches!(role, Some(Role::Candidate | Role::PreCandidate));
    // The first record for each server holds its initial role and belongs to no event.
    let turns = outline.turns().iter().enumerate();
    let known = turns.take_while(|(place, turn)| *place < hosts || turn.number < run.moment());
    for (_, turn) in known {
        let Some(latest) = latest.get_mut(turn.server.0 as usize - 1) else {
            continue;
        };
        let before = latest.replace(*turn).and_then(|turn| turn.role);
        let leads = turn.role == Some(Role::Leader) && !turn.paused;
        if leads {
            (led, gone) = (Some(turn.server), None);
        } else if led == Some(turn.server) && gone.is_none() {
            gone = Some(turn.time);
        }
        // An election started by an action or a leadership transfer is not a suspicion.
        let brief = outline.briefs().get(turn.number as usize);
        let is_own = brief.is_some_and(|brief| brief.what == What::Deadline);
        let begins = asks(turn.role) && before == Some(Role::Follower) && is_own;
        if let Some(leader) = led.filter(|leader| begins && *leader != turn.server) {
            all.push(Suspicion {
                by: turn.server,
                leader,
                since: turn.time,
                gone_us: gone.map(|since| turn.time.0 - since.0),
            });
        }
    }
    let still = latest
        .iter()
        .map(|turn| asks(turn.and_then(|turn| turn.role)));
    (all, still.collect())
}

/// Returns rows for each server's current suspicion, false alarms and latest detection time.
/// Returns no rows until some server has suspected a leader.
pub(super) fn detection(run: &Run) -> Vec<RowView> {
    let (all, still) = suspicions(run);
    if all.is_empty() {
        return Vec::new();
    }
    let ids = || run.world().hosts().iter().map(Host::id);
    let own = |id: ServerId| all.iter().filter(move |it| it.by == id);
    let now = ids().zip(&still).map(|(id, still)| {
        let last = own(id).next_back().filter(|_| *still)?;
        let leader = format!("S{}", last.leader);
        Some(t!("panel-suspect", leader, time = i18n::time(last.since.0)))
    });
    let wrong = ids().map(|id| {
        let count = own(id).count();
        let wrong = own(id).filter(|it| it.gone_us.is_none()).count();
        (count > 0).then(|| t!("panel-of-them", wrong, count))
    });
    let took = ids().map(|id| {
        let last = own(id).filter_map(|it| it.gone_us).next_back();
        last.map(i18n::span)
    });
    vec![
        row(t!("panel-suspects"), now),
        row(t!("panel-false-alarms"), wrong),
        row(t!("panel-noticed-after"), took),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run_of;

    fn value(rows: &[RowView], name: &str, place: usize) -> Option<String> {
        let row = rows.iter().find(|row| row.name == name).unwrap();
        row.cells[place].value.clone()
    }

    #[test]
    fn a_leader_knows_who_is_behind() {
        let text = "servers 3\nclient pause 20ms\nserver 3 campaign off\nat 1s crash 3\n";
        let run = run_of(text, 2_000_000);
        let rows = followers(run.world());
        let leader = run.world().leader().unwrap().0 as usize - 1;
        assert_eq!(value(&rows, "matchIndex", leader), None);
        let behind = |place| value(&rows, t!("panel-behind"), place).unwrap();
        assert!(behind(2).parse::<u32>().unwrap() > 10, "{rows:?}");
        assert!(behind(1 - leader).parse::<u32>().unwrap() < 3, "{rows:?}");
        assert!(followers(run_of("servers 3\n", 0).world()).is_empty());
    }

    #[test]
    fn suspicions_are_right_or_wrong() {
        let quiet = run_of("servers 3\n", 2_000_000);
        assert_eq!(
            detection(&quiet),
            [],
            "nobody led before the first election"
        );
        let crash = "servers 3\nat 1s crash leader\n";
        let (all, still) = suspicions(&run_of(crash, 3_000_000));
        assert!(!all.is_empty() && !still.contains(&true), "{all:?}");
        let took = all[0].gone_us.unwrap();
        assert!((90_000..310_000).contains(&took), "{all:?}");
        // An isolated follower keeps suspecting a healthy leader.
        let cut = "servers 3\nserver 1 election-timeout 100ms..120ms\nat 1s partition 2 | rest\n";
        let run = run_of(cut, 1_900_000);
        let (all, still) = suspicions(&run);
        assert!(
            all.iter()
                .all(|it| it.by == ServerId(2) && it.gone_us.is_none()),
            "{all:?}"
        );
        assert_eq!(still, [false, true, false]);
        let said = value(&detection(&run), t!("panel-suspects"), 1).unwrap();
        assert!(said.starts_with("S1, since 1."), "{said}");
    }
}
