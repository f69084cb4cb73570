//! Checks the cluster's health before an action, by counting voters and log entries.
//!
//! The check simulates nothing. It takes the servers and links that work now, subtracts those that
//! the action would disable, and compares the rest with the quorum sizes.
//!
//! ```
//! use std::sync::Arc;
//!
//! use raftworks_scenario::analysis::health_check::{HealthNote, QuorumKind, health_check};
//! use raftworks_scenario::parse_action;
//! use raftworks_scenario::{Run, Scenario};
//! use raftworks_sim::Time;
//!
//! let scenario = Scenario::parse("servers 3\nat 1s crash 3\n").unwrap();
//! let mut run = Run::new(Arc::new(scenario), 1);
//! run.seek_time(Time(2_000_000));
//!
//! let note = health_check(run.world(), &[parse_action("crash 2").unwrap()]);
//! assert_eq!(note, Some(HealthNote::LeavesNo(QuorumKind::Majority)));
//! ```

mod voters;

use raftworks_core::ServerId;
use raftworks_sim::world::availability::{Contribution, QuorumAnalysis};
use raftworks_sim::{Action, DiskFault, Fault, MemberChange};

use self::voters::{Voters, entries_behind};
use crate::ScenarioWorld;

/// The smallest lag that is worth a note. Under load, healthy followers lack a few entries too.
const MIN_LAG_ENTRIES: u64 = 10;

/// A fact that an operator should know before performing an action.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum HealthNote {
    /// The working, connected voters form a quorum now, but none of this kind after the action.
    LeavesNo(QuorumKind),
    /// A commit quorum is [available](QuorumAnalysis::is_available) to this leader now, and none
    /// is after the action. The voters that no longer hear from it are too few to elect another.
    LeaderLosesQuorum(ServerId),
    /// The action relies on a server that lacks committed entries.
    Behind {
        /// The new voter, the new leader, or a voter that the remaining quorum needs.
        server: ServerId,
        /// Number of committed entries that it lacks.
        entries: u64,
    },
    /// The servers that a forced reconfiguration leaves out are a quorum of their own.
    OthersKeepQuorum,
}

/// The kind of quorum that an action leaves the cluster without.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum QuorumKind {
    /// A majority of the voters.
    Majority,
    /// Majorities of both the old and the new voters (§6).
    JointMajority,
    /// A commit quorum that is not known to be a majority, because the quorum sizes are flexible.
    Commit,
    /// An election quorum of a flexible size. A commit quorum may remain.
    Election,
}

/// Returns the most important note about performing `actions` now.
///
/// Returns `None` if there is nothing to note, or if the effect of an action is not a matter of
/// counting, such as that of a slow link. The absence of a note therefore promises nothing.
pub fn health_check(world: &ScenarioWorld, actions: &[Action]) -> Option<HealthNote> {
    // Other implementations need not report their configurations and logs.
    if world.capabilities().is_some() {
        return None;
    }

    if let [action @ Action::ForceMembers { members, .. }] = actions {
        let server = target_of(world, action)?;
        let ids = [&members.voters[..], &members.learners].concat();
        return check_forced(world, server, &ids);
    }

    let before = Voters::new(world);
    let mut after = before.clone();
    for action in without_disk_reset(actions) {
        after.subtract(action)?;
    }

    check_quorums(&before, &after).or_else(|| check_lag(actions, &before, &after))
}

fn check_quorums(before: &Voters<'_>, after: &Voters<'_>) -> Option<HealthNote> {
    for contribution in [Contribution::Store, Contribution::Vote] {
        if before.has_quorum(contribution) && !after.has_quorum(contribution) {
            return Some(HealthNote::LeavesNo(
                after.quorum_kind(before, contribution),
            ));
        }
    }

    let leader = QuorumAnalysis::new(before.world).acting_leader()?;
    if before.is_quorum_available(leader)
        && !after.is_quorum_available(leader)
        && !after.can_fail_over(leader)
    {
        return Some(HealthNote::LeaderLosesQuorum(leader.id()));
    }
    None
}

fn check_lag(actions: &[Action], before: &Voters<'_>, after: &Voters<'_>) -> Option<HealthNote> {
    let world = before.world;
    let server = match actions {
        [
            action @ (Action::Transfer { .. }
            | Action::Change {
                change: MemberChange::AddVoter(_),
                ..
            }),
        ] => target_of(world, action)?,
        _ => slowest_needed_voter(before, after)?,
    };

    let entries = entries_behind(world, server);
    if entries < MIN_LAG_ENTRIES {
        return None;
    }
    Some(HealthNote::Behind { server, entries })
}

/// Skips a disk repair that only makes way for another fault of the same disk.
/// [`Voters::subtract`] gives up on a repair, which would prevent any note.
fn without_disk_reset(actions: &[Action]) -> &[Action] {
    match actions {
        [
            Action::Fault(Fault::Disk {
                target: repaired,
                fault: DiskFault::Healthy,
            }),
            Action::Fault(Fault::Disk { target, .. }),
        ] if repaired == target => &actions[1..],
        _ => actions,
    }
}

/// Returns the slowest voter that a commit quorum needs after an action, if it lags.
fn slowest_needed_voter(before: &Voters<'_>, after: &Voters<'_>) -> Option<ServerId> {
    // If the quorum depends on a lagging voter already, the action is not the reason.
    if !before.has_quorum(Contribution::Store) || before.lagging_voter_of_quorum().is_some() {
        return None;
    }
    if !after.has_quorum(Contribution::Store) {
        return None;
    }
    after.lagging_voter_of_quorum()
}

/// Checks a forced reconfiguration to `members`, which continues from the log of `server`.
fn check_forced(
    world: &ScenarioWorld,
    server: ServerId,
    members: &[ServerId],
) -> Option<HealthNote> {
    // No leader will send these entries, so even one matters.
    let entries = entries_behind(world, server);
    if entries > 0 {
        return Some(HealthNote::Behind { server, entries });
    }

    let mut others = Voters::new(world);
    others.stopped.extend(members);
    if others.has_quorum(Contribution::Store) {
        return Some(HealthNote::OthersKeepQuorum);
    }
    None
}

/// Returns the server that `action` acts on, if there is exactly one.
fn target_of(world: &ScenarioWorld, action: &Action) -> Option<ServerId> {
    match world.resolve_action(action).ok()?.first()?[..] {
        [server] => Some(server),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use raftworks_sim::Time;

    use super::*;
    use crate::{Run, Scenario, parse_action};

    const NO_MAJORITY: Option<HealthNote> = Some(HealthNote::LeavesNo(QuorumKind::Majority));

    /// Checks `action` at 2 s of a scenario in which server 1 leads. `;` separates the lines.
    fn note(scenario: &str, action: &str) -> Option<HealthNote> {
        let text = format!("{}\nat 10ms timeout 1\n", scenario.replace("; ", "\n"));
        let mut run = Run::new(Arc::new(Scenario::parse(&text).unwrap()), 1);
        run.seek_time(Time(2_000_000));
        health_check(run.world(), &[parse_action(action).unwrap()])
    }

    #[test]
    fn notes_the_action_that_takes_the_last_majority() {
        assert_eq!(note("servers 5", "crash leader"), None);
        assert_eq!(note("servers 5; at 1s crash 4 5", "crash 1"), NO_MAJORITY);
        assert_eq!(note("servers 5; at 1s pause 2 3", "isolate 1"), NO_MAJORITY);
        assert_eq!(note("servers 3; at 1s isolate 3", "pause 2"), NO_MAJORITY);
        assert_eq!(note("servers 3; at 1s crash 3", "remove 2"), NO_MAJORITY);
        assert_eq!(note("servers 3; at 1s crash 3", "remove 3"), None);
        assert_eq!(note("servers 3; at 1s crash 2 3", "crash 1"), None);
    }

    #[test]
    fn partition_is_noted_only_if_no_side_has_a_majority() {
        assert_eq!(note("servers 5", "partition 1 2 | rest"), None);
        assert_eq!(note("servers 4", "partition 1 2 | rest"), NO_MAJORITY);
        // The new partition reconnects server 3.
        let isolated = "servers 3; at 1s isolate 3";
        assert_eq!(note(isolated, "partition 1 | rest"), None);
    }

    #[test]
    fn counts_the_voters_that_are_available_to_the_leader() {
        let loses_quorum = Some(HealthNote::LeaderLosesQuorum(ServerId(1)));
        let wiped = "servers 5; at 1s wipe 3; then restart 3; then crash 4";
        for action in ["crash 5", "pause 2", "isolate 5", "disk 2 full", "remove 5"] {
            assert_eq!(note(wiped, action), loses_quorum, "{action}");
        }
        // A new leader counts server 3 again.
        for action in ["crash 3", "crash 1", "isolate 1"] {
            assert_eq!(note(wiped, action), None, "{action}");
        }
        let unheard = "servers 5; at 1s cut 3 -> 1; then crash 4";
        assert_eq!(note(unheard, "crash 5"), loses_quorum);
    }

    #[test]
    fn learners_do_not_count() {
        let cluster = "servers 5; members 1 2 3 learners 4 5; at 1s crash 3";
        assert_eq!(note(cluster, "crash 4 5"), None);
        assert_eq!(note(cluster, "crash 2"), NO_MAJORITY);
    }

    #[test]
    fn leader_with_a_faulty_disk_can_still_replicate_its_configuration() {
        // Only the leader knows that server 3 has become a voter.
        let promoting = "servers 3; members 1 2 learners 3; option catch-up off; \
                         at 1999ms add voter 3";
        assert_eq!(note(promoting, "crash 1"), NO_MAJORITY);
        assert_eq!(note(promoting, "disk 1 full"), None);
        assert_eq!(note(promoting, "disk 1 stuck"), None);
        assert_eq!(note(promoting, "disk 1 2 full"), NO_MAJORITY);
    }

    #[test]
    fn configuration_of_a_stale_leader_does_not_count() {
        let stale = "servers 4; at 1s isolate 1; at 1010ms remove 2 by 1";
        assert_eq!(note(stale, "crash 2"), NO_MAJORITY);
    }

    #[test]
    fn names_flexible_and_joint_quorums() {
        let lost = |kind| Some(HealthNote::LeavesNo(kind));
        let flexible = "servers 5; members 1 2 3 4 5 quorums 4 2";
        assert_eq!(note(flexible, "crash 5"), None);
        assert_eq!(note(flexible, "crash 4 5"), lost(QuorumKind::Election));
        assert_eq!(note(flexible, "crash 2 3 4 5"), lost(QuorumKind::Commit));
        let joint = "servers 5; members 1 2 3; option catch-up off; at 1s reconfigure 1 4 5 stay";
        assert_eq!(note(joint, "crash 2 4"), None);
        assert_eq!(note(joint, "crash 4 5"), lost(QuorumKind::JointMajority));
    }

    #[test]
    fn notes_a_lagging_server_that_the_action_relies_on() {
        let lagging = "servers 3; client pause 20ms; at 500ms disk 3 latency 1min; \
                       at 500ms set 1 -> 3 latency 1min; option pre-vote on";
        for action in ["crash 2", "transfer 3", "force members 3 on 3"] {
            let Some(HealthNote::Behind { server, entries }) = note(lagging, action) else {
                panic!("no note for {action}");
            };
            assert!(server == ServerId(3) && entries >= MIN_LAG_ENTRIES);
        }
        assert_eq!(note(lagging, "crash 3"), None);
    }

    #[test]
    fn notes_a_forced_reconfiguration_that_leaves_a_second_quorum() {
        let force = "force members 1 on 1";
        assert_eq!(note("servers 5", force), Some(HealthNote::OthersKeepQuorum));
        assert_eq!(note("servers 5; at 1s crash 2 3 4 5", force), None);
    }
}
