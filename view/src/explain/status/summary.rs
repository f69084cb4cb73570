//! Chooses the sentences that summarize the cluster's status, such as who leads or why no leader
//! can be elected.

use raftworks_sim::check::availability::Availability;
use raftworks_sim::{
    Action, Leave, MemberChange, Members, Run, Selector, ServerId, Setting, World,
};

use super::labels::{ServerProblem, leader_problem_text, server_problem_text, shared_problem_text};
use super::unavailable_voters::ClusterPerspective;
use super::{ClusterStatus, request};
use crate::describe::{capitalize, number_word, rule_text, servers_or_count};
use crate::{about_servers, t};

/// Returns the cluster's status at the playhead.
pub fn cluster_status(run: &Run) -> ClusterStatus {
    let Some(cluster) = ClusterPerspective::of(run.world()) else {
        return ClusterStatus::default();
    };
    match cluster.availability {
        Availability::Available(leader) => {
            let stalled = request::stalled_request_status(&cluster);
            stalled.unwrap_or_else(|| ClusterStatus {
                is_serving: true,
                ..serving_status(&cluster, leader)
            })
        }
        Availability::Electable(_) if !cluster.is_leader() => leaderless_status(&cluster),
        // A disabled rule may let a leader commit without a majority, so report the rule instead of
        // claiming that nothing commits.
        _ => disabled_rules_status(cluster.world)
            .filter(|_| cluster.is_leader())
            .unwrap_or_else(|| unavailable_status(&cluster)),
    }
}

/// Describes a cluster whose leader can commit.
fn serving_status(cluster: &ClusterPerspective<'_>, leader: ServerId) -> ClusterStatus {
    let disruptive = cluster.disruptive_servers();
    let elections = disruption_text(cluster.world, &disruptive);
    if !cluster.unavailable.is_empty() {
        let details = [
            t!("status-serves", leader),
            if disruptive.is_empty() {
                tolerance_text(cluster)
            } else {
                elections
            },
            stale_leader_text(cluster),
        ];
        return ClusterStatus::new(
            unavailable_text(cluster, quorum_remains_text(cluster)),
            &details,
            ids(&cluster.unavailable),
        )
        .with_remedies(cluster.analysis.remedies());
    }
    if let Some(&removed) = disruptive.first() {
        let details = [elections, t!("status-serves", leader)];
        let stop = Action::Crash(Selector::Server(removed));
        return ClusterStatus::new(
            t!("status-removed", server = removed),
            &details,
            vec![removed],
        )
        .with_remedies([stop]);
    }
    disabled_rules_status(cluster.world)
        .or_else(|| joint_consensus_status(cluster))
        .or_else(|| missing_learners_status(cluster, leader))
        .unwrap_or_else(|| healthy_status(cluster, leader))
}

/// Returns the text stating that the remaining voters form a quorum.
fn quorum_remains_text(cluster: &ClusterPerspective<'_>) -> &'static str {
    if cluster.has_majorities() {
        t!("status-majority-left")
    } else {
        t!("status-enough-left")
    }
}

/// Describes a cluster in which every member is reachable.
fn healthy_status(cluster: &ClusterPerspective<'_>, leader: ServerId) -> ClusterStatus {
    if let Some(violation) = cluster.world.violations().first() {
        let violated = t!(
            "counterexample-is-violated",
            property = violation.property.name()
        );
        return ClusterStatus::new(t!("status-leads", leader), &[violated + "."], vec![leader]);
    }
    if cluster.voters.len() == 1 {
        let details = [t!("status-alone-more").to_owned()];
        return ClusterStatus::new(t!("status-alone", leader), &details, vec![leader]);
    }
    let (quorums, voters) = (cluster.quorums(), number_word(cluster.voters.len()));
    let (commit, elect) = (number_word(quorums.commit), number_word(quorums.election));
    let rule = if cluster.has_majorities() {
        t!("status-commits", commit, total = voters)
    } else {
        t!("status-elects-and-commits", commit, total = voters, elect)
    };
    let spare = cluster.voters.len() - quorums.commit.max(quorums.election);
    let may_fail = match spare {
        0 => t!("status-none-may-fail").to_owned(),
        _ if !cluster.has_successor() => t!("status-no-successor").to_owned(),
        1 => t!("status-one-may-fail").to_owned(),
        _ => capitalize(&t!("status-many-may-fail", spare = number_word(spare))),
    };
    let learners = cluster.members().map_or(&[][..], Members::learners);
    let witnesses = cluster.members().map_or(&[][..], Members::witnesses);
    let details = [
        capitalize(&rule),
        may_fail,
        match learners {
            [] => String::new(),
            ids => about_servers!(ids, "status-learns"),
        },
        match witnesses {
            [] => String::new(),
            ids => about_servers!(ids, "status-witness"),
        },
    ];
    ClusterStatus::new(t!("status-healthy", leader), &details, vec![leader])
}

/// Describes how many more failures the cluster can tolerate.
fn tolerance_text(cluster: &ClusterPerspective<'_>) -> String {
    let quorums = cluster.quorums();
    if cluster.configuration().is_joint() {
        return joint_quorum_text(cluster);
    }
    if !cluster.has_majorities() && cluster.available_voters() <= quorums.election {
        return t!("status-no-successor").to_owned();
    }
    let spare = cluster.available_voters().saturating_sub(quorums.commit);
    match spare {
        0 => t!("status-next-stops-all").to_owned(),
        _ if !cluster.has_successor() => t!("status-no-successor").to_owned(),
        1 => t!("status-one-more-may-fail").to_owned(),
        _ => capitalize(&t!("status-many-more-may-fail", spare = number_word(spare))),
    }
}

/// Describes a cluster that has no working leader but can elect one.
fn leaderless_status(cluster: &ClusterPerspective<'_>) -> ClusterStatus {
    if let Some((leader, problem)) = cluster.undetected_leader_failure() {
        let headline = format!(
            "{} {}",
            leader_problem_text(problem),
            t!("status-unnoticed")
        );
        let others_text = match cluster.unavailable.len() {
            1 => String::new(),
            _ => unavailable_text(cluster, quorum_remains_text(cluster)),
        };
        let details = [
            others_text,
            t!("status-will-notice").to_owned(),
            stale_leader_text(cluster),
        ];
        return ClusterStatus::new(headline, &details, vec![leader])
            .with_remedies(cluster.analysis.remedies());
    }
    let (needed, voters) = (cluster.quorums().election, cluster.voters.len());
    let quorum_text = if cluster.configuration().is_joint() {
        joint_quorum_text(cluster)
    } else {
        t!(
            "status-votes-win",
            needed = number_word(needed),
            total = number_word(voters)
        )
    };
    let could_win = |id: &ServerId| cluster.analysis.could_win(*id);
    let winners: Vec<ServerId> = cluster.voters.iter().copied().filter(could_win).collect();
    if let Some(blocked) = blocked_election_status(cluster, &winners) {
        return blocked;
    }
    let (behind, candidates) = (cluster.lagging_voters(), cluster.candidates());
    let winner_text = match &behind[..] {
        _ if candidates.len() > 1 => capitalize(&t!(
            "status-rivals",
            servers = servers_or_count(&candidates)
        )),
        [] if winners.len() < cluster.available_voters() => {
            about_servers!(&winners, "status-only-can-win")
        }
        [] => String::new(),
        behind => about_servers!(behind, "status-cannot-win"),
    };
    let stale_leader_text = stale_leader_text(cluster);
    let headline = if !cluster.unavailable.is_empty() {
        unavailable_text(cluster, t!("status-election-decides"))
    } else if stale_leader_text.is_empty() {
        format!(
            "{} {}",
            t!("status-nobody-leads"),
            t!("status-election-decides")
        )
    } else {
        format!(
            "{} {}",
            t!("status-leader-lost-majority"),
            t!("status-election-decides")
        )
    };
    let remedies = cluster.analysis.remedies();
    ClusterStatus::new(
        headline,
        &[quorum_text, winner_text, stale_leader_text],
        winners,
    )
    .with_remedies(remedies)
}

/// Describes the case in which no election starts: the servers that could win still hear from a
/// leader that cannot commit, and pre-vote or stickiness blocks all other candidates.
fn blocked_election_status(
    cluster: &ClusterPerspective<'_>,
    winners: &[ServerId],
) -> Option<ClusterStatus> {
    let leaders = cluster.stale_leaders();
    let hears_leader = |id: &ServerId| {
        let mut leaders = leaders.iter();
        leaders.any(|&leader| cluster.analysis.can_reach(leader, *id))
    };
    if !resists_disruption(cluster.world) || !winners.iter().all(hears_leader) {
        return None;
    }
    let check_quorum = leaders.iter().all(|&id| checks_quorum(cluster.world, id));
    let headline = format!(
        "{} {}",
        t!("status-leader-lost-majority"),
        t!("status-nothing-commits")
    );
    let details = [
        about_servers!(winners, "status-hears-leader"),
        if check_quorum {
            t!("status-steps-down")
        } else {
            ""
        }
        .to_owned(),
        request::waiting_client_text(cluster),
    ];
    Some(ClusterStatus::new(headline, &details, leaders).with_remedies(cluster.analysis.remedies()))
}

/// Describes a cluster that cannot commit until something is repaired.
fn unavailable_status(cluster: &ClusterPerspective<'_>) -> ClusterStatus {
    let own_problem = cluster.problem(cluster.reference.id());
    let receives_nothing = cluster.is_leader() && cluster.available_voters() == 1;
    let receives_nothing = receives_nothing
        && cluster
            .unavailable
            .iter()
            .all(|(_, problem)| *problem == ServerProblem::CannotSend);
    // A problem with the leader is more informative than a list of unreachable followers.
    let leader_problem = if receives_nothing && cluster.voters.len() > 1 {
        Some(ServerProblem::CannotSend)
    } else {
        own_problem.filter(|_| cluster.is_leader())
    };
    let implication = if cluster.is_leader() {
        t!("status-nothing-commits")
    } else {
        t!("status-nobody-can-lead")
    };
    let headline = match leader_problem {
        Some(problem) => format!("{} {implication}", leader_problem_text(problem)),
        None => unavailable_text(cluster, implication),
    };
    let check_quorum = checks_quorum(cluster.world, cluster.reference.id());
    let steps_down = if cluster.is_leader() && check_quorum && own_problem.is_none() {
        t!("status-steps-down").to_owned()
    } else {
        String::new()
    };
    let details = [
        requirement_text(cluster, leader_problem),
        steps_down,
        request::waiting_client_text(cluster),
    ];
    ClusterStatus::new(headline, &details, ids(&cluster.unavailable))
        .with_remedies(cluster.analysis.remedies())
}

/// Describes what the cluster lacks to elect a leader or to commit.
fn requirement_text(
    cluster: &ClusterPerspective<'_>,
    leader_problem: Option<ServerProblem>,
) -> String {
    let quorums = cluster.quorums();
    let voters = number_word(cluster.voters.len());
    let (elect, commit) = (number_word(quorums.election), number_word(quorums.commit));
    let leader = cluster.reference.id();
    let behind = cluster.lagging_voters();
    match leader_problem {
        Some(ServerProblem::DiskFull) => t!("status-leader-is-full").to_owned(),
        Some(ServerProblem::CannotSend) => t!("status-hears-nobody").to_owned(),
        _ if cluster.voters.len() == 1 => String::new(),
        _ if cluster.configuration().is_joint() => joint_quorum_text(cluster),
        Some(_) => capitalize(&t!("status-commits", commit, total = voters)),
        None if cluster.is_leader() && cluster.available_voters() == 1 => {
            t!("status-has-nobody", leader, commit, total = voters)
        }
        None if cluster.is_leader() => {
            let available = number_word(cluster.available_voters());
            t!(
                "status-has-too-few",
                leader,
                commit,
                total = voters,
                left = available
            )
        }
        None if !behind.is_empty() => about_servers!(&behind, "status-cannot-win"),
        None => t!("status-needs", elect, total = voters),
    }
}

/// Describes which voters are unavailable, followed by `implication`.
fn unavailable_text(cluster: &ClusterPerspective<'_>, implication: &str) -> String {
    let Some(&(first, kind)) = cluster.unavailable.first() else {
        return implication.to_owned();
    };
    let same = cluster
        .unavailable
        .iter()
        .all(|(_, problem)| *problem == kind);
    let kind = if same { kind } else { ServerProblem::Mixed };
    let text = match cluster.unavailable.len() {
        1 => server_problem_text(kind, first),
        count if count == cluster.voters.len() && kind == ServerProblem::Down => {
            t!("status-all-down").to_owned()
        }
        count => shared_problem_text(kind, count, cluster.voters.len()),
    };
    format!("{text} {implication}")
}

/// Describes the effect of servers that do not hear from the leader but can still request votes.
fn disruption_text(world: &World, disruptive: &[ServerId]) -> String {
    match disruptive {
        [] => String::new(),
        _ if resists_disruption(world) => about_servers!(disruptive, "status-ignored"),
        _ => about_servers!(disruptive, "status-disrupts"),
    }
}

/// Returns whether every server has pre-vote or leader stickiness enabled, and so refuses to vote
/// while it hears from a leader.
fn resists_disruption(world: &World) -> bool {
    let mut configs = world.hosts().iter().map(|host| host.node().config());
    configs.all(|config| config.pre_vote || config.leader_stickiness)
}

/// Returns whether `leader` has `CheckQuorum` enabled.
fn checks_quorum(world: &World, leader: ServerId) -> bool {
    let host = world.host(leader);
    host.is_some_and(|host| host.node().config().check_quorum)
}

/// Describes any stale leaders, such as one on the minority side of a partition.
fn stale_leader_text(cluster: &ClusterPerspective<'_>) -> String {
    match &cluster.stale_leaders()[..] {
        [] => String::new(),
        others => about_servers!(others, "status-stale-leader"),
    }
}

/// Describes a cluster with disabled rules, or returns `None` if all are enabled.
fn disabled_rules_status(world: &World) -> Option<ClusterStatus> {
    let off = world.disabled_rules();
    let rule = *off.first()?;
    let headline = match off.len() {
        1 => t!("status-rule-off").to_owned(),
        count => capitalize(&t!("status-rules-off", rules = number_word(count))),
    };
    let details = [t!("status-not-raft", rule = rule_text(rule).sentence)];
    let on = off
        .iter()
        .map(|&rule| Action::Switch(Setting::Rule(rule, true)));
    Some(ClusterStatus::new(headline, &details, Vec::new()).with_remedies(on.take(1)))
}

/// Describes a membership change in joint consensus (§6), if one is in progress.
fn joint_consensus_status(cluster: &ClusterPerspective<'_>) -> Option<ClusterStatus> {
    let configuration = cluster.configuration();
    let outgoing = configuration.outgoing()?;
    let stays = configuration.leave() == Leave::OnRequest;
    let details = [
        joint_quorum_text(cluster),
        if stays { t!("status-stays-joint") } else { "" }.to_owned(),
    ];
    let mut servers = outgoing.voters().to_vec();
    servers.extend(configuration.voters());
    servers.sort_unstable();
    servers.dedup();
    let leave = Action::Change {
        change: MemberChange::Leave,
        by: None,
    };
    let remedies = stays.then_some(leave);
    Some(
        ClusterStatus::new(t!("status-joint").to_owned(), &details, servers)
            .with_remedies(remedies),
    )
}

fn joint_quorum_text(cluster: &ClusterPerspective<'_>) -> String {
    let voters = |members: Option<&Members>| servers_or_count(members.map_or(&[], Members::voters));
    let configuration = cluster.configuration();
    let (old, new) = (
        voters(configuration.outgoing()),
        voters(configuration.members()),
    );
    t!("status-both-needed", old, new)
}

/// Describes the unreachable learners, if there are any.
fn missing_learners_status(
    cluster: &ClusterPerspective<'_>,
    leader: ServerId,
) -> Option<ClusterStatus> {
    let learners = cluster.members()?.learners().iter().copied();
    let missing = learners.filter(|&id| cluster.problem(id).is_some());
    let missing: Vec<ServerId> = missing.collect();
    let headline = match &missing[..] {
        [] => return None,
        [one] => t!("status-learner-missing", server = one),
        _ => t!("status-learners-missing").to_owned(),
    };
    let details = [t!("status-serves", leader)];
    Some(ClusterStatus::new(headline, &details, missing).with_remedies(cluster.analysis.remedies()))
}

fn ids(unavailable: &[(ServerId, ServerProblem)]) -> Vec<ServerId> {
    unavailable.iter().map(|(id, _)| *id).collect()
}
