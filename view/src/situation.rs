//! Summarizes the cluster's status in a sentence or two, and suggests actions that would repair it.
//!
//! The summary distinguishes three cases: a leader can commit, an election can succeed, or the
//! cluster is unavailable. Within each case it reports the most important fact. It depends only on
//! the current state, so it can be recomputed at any time.

mod cluster;
mod request;

use raftworks_sim::check::availability::Standing;
use raftworks_sim::{
    Action, Leave, MemberChange, Members, Run, Selector, ServerId, Setting, World,
};

use crate::about_servers;
use crate::t;
use crate::words::rule_text;
use crate::words::situations::{
    Trouble, capital, leader_trouble, number, remedy, server_trouble, shared_trouble, who,
};
use cluster::Cluster;
pub use request::what;

/// A plain-language summary of the cluster's status.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Situation {
    /// The main statement, in one sentence or two short ones.
    pub headline: String,
    /// Further explanation.
    pub more: String,
    /// Suggested repairs as button labels and actions, best first.
    pub help: Vec<(String, Action)>,
    /// The servers that the summary refers to.
    pub about: Vec<ServerId>,
    /// Whether writes are being committed and no client request is stalled.
    pub serves: bool,
}

impl Situation {
    fn new(headline: String, more: &[String], about: Vec<ServerId>) -> Situation {
        let said = more.iter().filter(|text| !text.is_empty());
        let said: Vec<&str> = said.map(String::as_str).collect();
        Situation {
            headline,
            more: said.join(" "),
            help: Vec::new(),
            about,
            serves: false,
        }
    }

    fn with(mut self, help: impl IntoIterator<Item = Action>) -> Situation {
        let help = help.into_iter().map(|action| (remedy(&action), action));
        self.help.extend(help);
        self
    }
}

/// Returns the cluster's status at the playhead.
pub fn situation(run: &Run) -> Situation {
    let Some(cluster) = Cluster::of(run.world()) else {
        return Situation::default();
    };
    match cluster.standing {
        Standing::Serves(leader) => {
            let waits = request::unanswered(&cluster);
            waits.unwrap_or_else(|| Situation {
                serves: true,
                ..served(&cluster, leader)
            })
        }
        Standing::Electable(_) if !cluster.leads() => leaderless(&cluster),
        // A disabled rule may let a leader commit without a majority, so report the rule instead of
        // claiming that nothing commits.
        _ => without_rules(cluster.world)
            .filter(|_| cluster.leads())
            .unwrap_or_else(|| stuck(&cluster)),
    }
}

/// Describes a cluster whose leader can commit.
fn served(cluster: &Cluster<'_>, leader: ServerId) -> Situation {
    let restless = cluster.restless();
    let elections = disturbance(cluster.world, &restless);
    if !cluster.out.is_empty() {
        let more = [
            t!("status-serves", leader),
            if restless.is_empty() {
                spare(cluster)
            } else {
                elections
            },
            in_vain(cluster),
        ];
        return Situation::new(missing(cluster, left(cluster)), &more, ids(&cluster.out))
            .with(cluster.outlook.remedies());
    }
    if let Some(&removed) = restless.first() {
        let more = [elections, t!("status-serves", leader)];
        let stop = Action::Crash(Selector::Server(removed));
        return Situation::new(t!("status-removed", server = removed), &more, vec![removed])
            .with([stop]);
    }
    without_rules(cluster.world)
        .or_else(|| changing(cluster))
        .or_else(|| learners_missing(cluster, leader))
        .unwrap_or_else(|| well(cluster, leader))
}

/// Returns the text stating that the remaining voters form a quorum.
fn left(cluster: &Cluster<'_>) -> &'static str {
    if cluster.has_majorities() {
        t!("status-majority-left")
    } else {
        t!("status-enough-left")
    }
}

/// Describes a cluster in which every member is reachable.
fn well(cluster: &Cluster<'_>, leader: ServerId) -> Situation {
    if let Some(violation) = cluster.world.violations().first() {
        let violated = t!(
            "counterexample-is-violated",
            property = violation.property.name()
        );
        return Situation::new(t!("status-leads", leader), &[violated + "."], vec![leader]);
    }
    if cluster.voters.len() == 1 {
        let more = [t!("status-alone-more").to_owned()];
        return Situation::new(t!("status-alone", leader), &more, vec![leader]);
    }
    let (quorums, all) = (cluster.quorums(), number(cluster.voters.len()));
    let (commit, elect) = (number(quorums.commit), number(quorums.election));
    let rule = if cluster.has_majorities() {
        t!("status-commits", commit, total = all)
    } else {
        t!("status-elects-and-commits", commit, total = all, elect)
    };
    let spare = cluster.voters.len() - quorums.commit.max(quorums.election);
    let may_fail = match spare {
        0 => t!("status-none-may-fail").to_owned(),
        _ if !cluster.has_successor() => t!("status-no-successor").to_owned(),
        1 => t!("status-one-may-fail").to_owned(),
        _ => capital(&t!("status-many-may-fail", spare = number(spare))),
    };
    let learners = cluster.members().map_or(&[][..], Members::learners);
    let witnesses = cluster.members().map_or(&[][..], Members::witnesses);
    let more = [
        capital(&rule),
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
    Situation::new(t!("status-healthy", leader), &more, vec![leader])
}

/// Describes how many more failures the cluster can tolerate.
fn spare(cluster: &Cluster<'_>) -> String {
    let quorums = cluster.quorums();
    if cluster.configuration().is_joint() {
        return both_needed(cluster);
    }
    if !cluster.has_majorities() && cluster.left() <= quorums.election {
        return t!("status-no-successor").to_owned();
    }
    let spare = cluster.left().saturating_sub(quorums.commit);
    match spare {
        0 => t!("status-next-stops-all").to_owned(),
        _ if !cluster.has_successor() => t!("status-no-successor").to_owned(),
        1 => t!("status-one-more-may-fail").to_owned(),
        _ => capital(&t!("status-many-more-may-fail", spare = number(spare))),
    }
}

/// Describes a cluster that has no working leader but can elect one.
fn leaderless(cluster: &Cluster<'_>) -> Situation {
    if let Some((leader, trouble)) = cluster.unnoticed() {
        let headline = format!("{} {}", leader_trouble(trouble), t!("status-unnoticed"));
        let several = match cluster.out.len() {
            1 => String::new(),
            _ => missing(cluster, left(cluster)),
        };
        let more = [
            several,
            t!("status-will-notice").to_owned(),
            in_vain(cluster),
        ];
        return Situation::new(headline, &more, vec![leader]).with(cluster.outlook.remedies());
    }
    let (needed, all) = (cluster.quorums().election, cluster.voters.len());
    let wins = if cluster.configuration().is_joint() {
        both_needed(cluster)
    } else {
        t!(
            "status-votes-win",
            needed = number(needed),
            total = number(all)
        )
    };
    let could = |id: &ServerId| cluster.outlook.could_win(*id);
    let winners: Vec<ServerId> = cluster.voters.iter().copied().filter(could).collect();
    if let Some(waits) = nobody_asks(cluster, &winners) {
        return waits;
    }
    let (behind, rivals) = (cluster.behind(), cluster.rivals());
    let who_wins = match &behind[..] {
        _ if rivals.len() > 1 => capital(&t!("status-rivals", servers = who(&rivals))),
        [] if winners.len() < cluster.left() => about_servers!(&winners, "status-only-can-win"),
        [] => String::new(),
        behind => about_servers!(behind, "status-cannot-win"),
    };
    let in_vain = in_vain(cluster);
    let headline = if !cluster.out.is_empty() {
        missing(cluster, t!("status-election-decides"))
    } else if in_vain.is_empty() {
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
    let help = cluster.outlook.remedies();
    Situation::new(headline, &[wins, who_wins, in_vain], winners).with(help)
}

/// Describes the case in which no election starts: the servers that could win still hear from a
/// leader that cannot commit, and pre-vote or stickiness blocks all other candidates.
fn nobody_asks(cluster: &Cluster<'_>, winners: &[ServerId]) -> Option<Situation> {
    let leaders = cluster.leads_in_vain();
    let hears = |id: &ServerId| {
        let mut leaders = leaders.iter();
        leaders.any(|&leader| cluster.outlook.gets_through(leader, *id))
    };
    if !is_protected(cluster.world) || !winners.iter().all(hears) {
        return None;
    }
    let checks = leaders.iter().all(|&id| checks_quorum(cluster.world, id));
    let headline = format!(
        "{} {}",
        t!("status-leader-lost-majority"),
        t!("status-nothing-commits")
    );
    let more = [
        about_servers!(winners, "status-hears-leader"),
        if checks { t!("status-steps-down") } else { "" }.to_owned(),
        request::waits(cluster),
    ];
    Some(Situation::new(headline, &more, leaders).with(cluster.outlook.remedies()))
}

/// Describes a cluster that cannot commit until something is repaired.
fn stuck(cluster: &Cluster<'_>) -> Situation {
    let own = cluster.trouble(cluster.center.id());
    let unheard = cluster.leads() && cluster.left() == 1;
    let unheard = unheard
        && cluster
            .out
            .iter()
            .all(|(_, trouble)| *trouble == Trouble::Mute);
    // A problem with the leader is more informative than a list of unreachable followers.
    let of_leader = if unheard && cluster.voters.len() > 1 {
        Some(Trouble::Mute)
    } else {
        own.filter(|_| cluster.leads())
    };
    let means = if cluster.leads() {
        t!("status-nothing-commits")
    } else {
        t!("status-nobody-can-lead")
    };
    let headline = match of_leader {
        Some(trouble) => format!("{} {means}", leader_trouble(trouble)),
        None => missing(cluster, means),
    };
    let checks = checks_quorum(cluster.world, cluster.center.id());
    let steps_down = if cluster.leads() && checks && own.is_none() {
        t!("status-steps-down").to_owned()
    } else {
        String::new()
    };
    let more = [
        lacks(cluster, of_leader),
        steps_down,
        request::waits(cluster),
    ];
    Situation::new(headline, &more, ids(&cluster.out)).with(cluster.outlook.remedies())
}

/// Describes what the cluster lacks to elect a leader or to commit.
fn lacks(cluster: &Cluster<'_>, of_leader: Option<Trouble>) -> String {
    let quorums = cluster.quorums();
    let all = number(cluster.voters.len());
    let (elect, commit) = (number(quorums.election), number(quorums.commit));
    let leader = cluster.center.id();
    let behind = cluster.behind();
    match of_leader {
        Some(Trouble::DiskFull) => t!("status-leader-is-full").to_owned(),
        Some(Trouble::Mute) => t!("status-hears-nobody").to_owned(),
        _ if cluster.voters.len() == 1 => String::new(),
        _ if cluster.configuration().is_joint() => both_needed(cluster),
        Some(_) => capital(&t!("status-commits", commit, total = all)),
        None if cluster.leads() && cluster.left() == 1 => {
            t!("status-has-nobody", leader, commit, total = all)
        }
        None if cluster.leads() => {
            let left = number(cluster.left());
            t!("status-has-too-few", leader, commit, total = all, left)
        }
        None if !behind.is_empty() => about_servers!(&behind, "status-cannot-win"),
        None => t!("status-needs", elect, total = all),
    }
}

/// Describes which voters are unavailable, followed by `implication`.
fn missing(cluster: &Cluster<'_>, means: &str) -> String {
    let Some(&(first, kind)) = cluster.out.first() else {
        return means.to_owned();
    };
    let same = cluster.out.iter().all(|(_, trouble)| *trouble == kind);
    let kind = if same { kind } else { Trouble::Missing };
    let missing = match cluster.out.len() {
        1 => server_trouble(kind, first),
        all if all == cluster.voters.len() && kind == Trouble::Down => {
            t!("status-all-down").to_owned()
        }
        several => shared_trouble(kind, several, cluster.voters.len()),
    };
    format!("{missing} {means}")
}

/// Describes the effect of servers that do not hear from the leader but can still request votes.
fn disturbance(world: &World, restless: &[ServerId]) -> String {
    match restless {
        [] => String::new(),
        _ if is_protected(world) => about_servers!(restless, "status-ignored"),
        _ => about_servers!(restless, "status-disrupts"),
    }
}

/// Returns whether every server has pre-vote or leader stickiness enabled, and so refuses to vote
/// while it hears from a leader.
fn is_protected(world: &World) -> bool {
    let mut configs = world.hosts().iter().map(|host| host.node().config());
    configs.all(|config| config.pre_vote || config.leader_stickiness)
}

/// Returns whether `leader` has `CheckQuorum` enabled.
fn checks_quorum(world: &World, leader: ServerId) -> bool {
    let host = world.host(leader);
    host.is_some_and(|host| host.node().config().check_quorum)
}

/// Describes any stale leaders, such as one on the minority side of a partition.
fn in_vain(cluster: &Cluster<'_>) -> String {
    match &cluster.leads_in_vain()[..] {
        [] => String::new(),
        others => about_servers!(others, "status-stale-leader"),
    }
}

/// Describes a cluster with disabled rules, or returns `None` if all are enabled.
fn without_rules(world: &World) -> Option<Situation> {
    let off = world.rules_off();
    let rule = *off.first()?;
    let headline = match off.len() {
        1 => t!("status-rule-off").to_owned(),
        several => capital(&t!("status-rules-off", rules = number(several))),
    };
    let more = [t!("status-not-raft", rule = rule_text(rule).sentence)];
    let on = off
        .iter()
        .map(|&rule| Action::Switch(Setting::Rule(rule, true)));
    Some(Situation::new(headline, &more, Vec::new()).with(on.take(1)))
}

/// Describes a membership change in joint consensus (§6), if one is in progress.
fn changing(cluster: &Cluster<'_>) -> Option<Situation> {
    let configuration = cluster.configuration();
    let outgoing = configuration.outgoing()?;
    let stays = configuration.leave() == Leave::OnRequest;
    let more = [
        both_needed(cluster),
        if stays { t!("status-stays-joint") } else { "" }.to_owned(),
    ];
    let mut about = outgoing.voters().to_vec();
    about.extend(configuration.voters());
    about.sort_unstable();
    about.dedup();
    let leave = Action::Change {
        change: MemberChange::Leave,
        by: None,
    };
    let help = stays.then_some(leave);
    Some(Situation::new(t!("status-joint").to_owned(), &more, about).with(help))
}

fn both_needed(cluster: &Cluster<'_>) -> String {
    let voters = |members: Option<&Members>| who(members.map_or(&[], Members::voters));
    let configuration = cluster.configuration();
    let (old, new) = (
        voters(configuration.outgoing()),
        voters(configuration.members()),
    );
    t!("status-both-needed", old, new)
}

/// Describes the unreachable learners, if there are any.
fn learners_missing(cluster: &Cluster<'_>, leader: ServerId) -> Option<Situation> {
    let learners = cluster.members()?.learners().iter().copied();
    let missing = learners.filter(|&id| cluster.trouble(id).is_some());
    let missing: Vec<ServerId> = missing.collect();
    let headline = match &missing[..] {
        [] => return None,
        [one] => t!("status-learner-missing", server = one),
        _ => t!("status-learners-missing").to_owned(),
    };
    let more = [t!("status-serves", leader)];
    Some(Situation::new(headline, &more, missing).with(cluster.outlook.remedies()))
}

fn ids(out: &[(ServerId, Trouble)]) -> Vec<ServerId> {
    out.iter().map(|(id, _)| *id).collect()
}
