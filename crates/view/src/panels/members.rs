//! Computes the contents of the membership panel, which shows whether each server is a voter or a
//! learner. This module also builds the change that the user has chosen there.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::world::availability::QuorumAnalysis;
use raftworks_sim::{
    Action, Configuration, Host, MemberChange, MemberSettings, Members, Mode, Quorums, ServerId,
};

use crate::describe::servers;
use crate::server_names::named;
use crate::t;

/// A server's role in a configuration.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MemberRole {
    /// Votes and stores the full log.
    Voter,
    /// Receives the log but does not vote.
    Learner,
    /// Is not in the configuration.
    NonMember,
}

/// All membership roles.
pub const MEMBER_ROLES: [MemberRole; 3] = [
    MemberRole::Voter,
    MemberRole::Learner,
    MemberRole::NonMember,
];

/// Returns the role of server `id` in `configuration`.
pub fn member_role(configuration: &Configuration, id: ServerId) -> MemberRole {
    if configuration.is_voter(id) {
        MemberRole::Voter
    } else if configuration.contains(id) {
        MemberRole::Learner
    } else {
        MemberRole::NonMember
    }
}

/// Returns the configuration of the [acting leader](QuorumAnalysis::acting_leader), as the status
/// does, or else that of the [authority](QuorumAnalysis::authority).
pub fn effective_configuration(world: &ScenarioWorld) -> Option<&Configuration> {
    let analysis = QuorumAnalysis::new(world);
    if let Some(leader) = analysis.acting_leader() {
        return Some(leader.node().configuration());
    }

    let configuration = analysis.authority().node().configuration();
    configuration.members().is_some().then_some(configuration)
}

/// Returns whether the leader has stopped counting server `id` because it lost acknowledged
/// entries.
pub fn is_regressed(world: &ScenarioWorld, id: ServerId) -> bool {
    let leader = world.leader().and_then(|leader| world.host(leader));
    let progress = leader.and_then(|leader| leader.node().follower(id));
    progress.is_some_and(|progress| progress.mode == Mode::Regressed)
}

/// The cluster's current membership.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct MembersView {
    /// Each server's role. During joint consensus, this is its role in the new configuration.
    pub roles: Vec<(ServerId, MemberRole)>,
    /// The voters of the old configuration during joint consensus. Empty otherwise.
    pub outgoing: Vec<ServerId>,
    /// The election and commit quorum sizes.
    pub quorums: Quorums,
    /// Whether both quorums are simple majorities.
    pub majority: bool,
    /// The leader, to which membership changes are submitted.
    pub leader: Option<ServerId>,
    /// Whether that leader is paused.
    pub is_leader_paused: bool,
}

/// Returns the cluster's current membership.
pub fn members(world: &ScenarioWorld) -> MembersView {
    let configuration = effective_configuration(world);
    let members = configuration.and_then(Configuration::members);
    let role_of = |id: ServerId| match members {
        Some(members) if members.voters().contains(&id) => MemberRole::Voter,
        Some(members) if members.learners().contains(&id) => MemberRole::Learner,
        _ => MemberRole::NonMember,
    };
    let roles = world
        .hosts()
        .iter()
        .map(|host| (host.id(), role_of(host.id())))
        .collect();

    let majority = Quorums::majority(members.map_or(0, |members| members.voters().len()));
    let quorums = members.map_or(majority, Members::quorums);
    let leader = world.leader();
    MembersView {
        roles,
        outgoing: configuration
            .and_then(Configuration::outgoing)
            .map_or(Vec::new(), |outgoing| outgoing.voters().to_vec()),
        quorums,
        majority: quorums == majority,
        leader,
        is_leader_paused: leader
            .and_then(|id| world.host(id))
            .is_some_and(Host::is_paused),
    }
}

/// A server's row in the form.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct MemberRow {
    /// The server.
    pub server: ServerId,
    /// Its role in the cluster.
    pub current: MemberRole,
    /// Its role once the form is applied.
    pub chosen: MemberRole,
}

impl MemberRow {
    /// Returns whether the row has a choice that has not been applied.
    pub fn is_changed(self) -> bool {
        self.chosen != self.current
    }
}

/// The roles that the user has chosen, and not yet applied. All other rows follow the cluster.
#[derive(Clone, Debug, Default)]
pub struct MembersDraft {
    choices: Vec<(ServerId, MemberRole)>,
}

impl MembersDraft {
    /// Replaces the choice for `server`.
    pub fn choose(&mut self, server: ServerId, role: MemberRole) {
        self.choices.retain(|&(id, _)| id != server);
        self.choices.push((server, role));
    }

    /// Returns the rows for the membership in `view`.
    ///
    /// It forgets a choice whose server has that role by now, or no longer exists after a rewind.
    /// Such a choice has no mark, and would otherwise undo a later change without warning.
    pub fn update(&mut self, view: &MembersView) -> Vec<MemberRow> {
        let mut rows = Vec::new();
        for &(server, current) in &view.roles {
            let choice = self.choices.iter().find(|(id, _)| *id == server);
            rows.push(MemberRow {
                server,
                current,
                chosen: choice.map_or(current, |&(_, role)| role),
            });
        }

        let changed = rows.iter().filter(|row| row.is_changed());
        self.choices = changed.map(|row| (row.server, row.chosen)).collect();
        rows
    }
}

/// Returns the action that gives each server its chosen role, with majorities as quorums.
///
/// # Errors
///
/// Returns a message if the configuration is invalid.
pub fn reconfiguration(rows: &[MemberRow]) -> Result<Action, String> {
    let mut members = MemberSettings::default();
    for row in rows {
        match row.chosen {
            MemberRole::Voter => members.voters.push(row.server),
            MemberRole::Learner => members.learners.push(row.server),
            MemberRole::NonMember => {}
        }
    }
    members.build().map_err(|error| named(&error))?;

    let change = MemberChange::Replace {
        members,
        stay: false,
    };
    Ok(Action::Change { change, by: None })
}

/// Describes the current quorum sizes, or the outgoing voters during joint consensus, and names the
/// leader that handles membership changes.
pub fn summary(view: &MembersView) -> String {
    let leader = match view.leader {
        Some(leader) if view.is_leader_paused => t!("members-paused-leader", leader),
        Some(leader) => t!("members-leader", leader),
        None => t!("members-no-leader").to_owned(),
    };
    if !view.outgoing.is_empty() {
        return t!("members-joint", servers = servers(&view.outgoing), leader);
    }

    let Quorums { election, commit } = view.quorums;
    let sizes = t!("members-quorums", election, commit, leader);
    if view.majority {
        sizes
    } else {
        sizes + " " + t!("members-custom-quorums")
    }
}

/// Returns the name of a membership role.
pub fn member_role_name(role: MemberRole) -> &'static str {
    match role {
        MemberRole::Voter => t!("members-voter"),
        MemberRole::Learner => t!("members-learner"),
        MemberRole::NonMember => t!("members-outside"),
    }
}

#[cfg(test)]
mod tests {
    use raftworks_scenario::Run;
    use raftworks_sim::Time;

    use super::*;
    use crate::run_of;

    #[test]
    fn membership_round_trips_through_the_form() {
        let line = "1 2 3 learners 4 quorums 3 1";
        let run = run_of(&format!("servers 5\nmembers {line}\n"), 0);
        let view = members(run.world());
        assert_eq!(view.roles[3], (ServerId(4), MemberRole::Learner));
        assert_eq!(view.roles[4], (ServerId(5), MemberRole::NonMember));
        let rows = MembersDraft::default().update(&view);
        let action = reconfiguration(&rows).unwrap();
        assert_eq!(action.to_string(), "reconfigure 1 2 3 learners 4");
        assert!(summary(&view).ends_with("resets both quorums to a majority."));
        assert!(reconfiguration(&rows[3..]).is_err());
    }

    /// Returns the marked servers and the action of the form at a time.
    fn form_at(draft: &mut MembersDraft, run: &mut Run, time_ms: u64) -> (Vec<u64>, String) {
        run.seek_time(Time(time_ms * 1_000));
        let rows = draft.update(&members(run.world()));
        let marked = rows.iter().filter(|row| row.is_changed());
        (
            marked.map(|row| row.server.0).collect(),
            reconfiguration(&rows).unwrap().to_string(),
        )
    }

    #[test]
    fn rows_without_a_choice_follow_the_cluster() {
        let mut run = run_of("at 1s add server\nat 3s remove 4\n", 0);
        let mut draft = MembersDraft::default();
        draft.choose(ServerId(2), MemberRole::NonMember);

        // The last two times are reached by rewinding.
        for (time_ms, voters) in [
            (900, "1 3 4 5"),
            (2_900, "1 3 4 5 6"),
            (5_000, "1 3 5 6"),
            (2_900, "1 3 4 5 6"),
            (900, "1 3 4 5"),
        ] {
            let expected = (vec![2], format!("reconfigure {voters}"));
            assert_eq!(form_at(&mut draft, &mut run, time_ms), expected);
        }
    }

    #[test]
    fn a_choice_that_has_lost_its_mark_does_not_return() {
        let mut run = run_of("at 1s remove 4\nat 3s add learner 4\nat 5s add server\n", 0);
        let mut draft = MembersDraft::default();

        draft.choose(ServerId(4), MemberRole::NonMember);
        assert_eq!(form_at(&mut draft, &mut run, 900).0, [4]);
        assert!(form_at(&mut draft, &mut run, 2_900).0.is_empty());
        let unchanged = (Vec::new(), "reconfigure 1 2 3 5 6 learners 4".to_owned());
        assert_eq!(form_at(&mut draft, &mut run, 7_000), unchanged);

        draft.choose(ServerId(6), MemberRole::Learner);
        assert_eq!(form_at(&mut draft, &mut run, 7_000).0, [6]);
        assert!(form_at(&mut draft, &mut run, 4_900).0.is_empty());
        assert_eq!(form_at(&mut draft, &mut run, 7_000), unchanged);
    }
}
