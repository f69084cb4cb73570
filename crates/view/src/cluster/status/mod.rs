//! Gathers the facts that the picture states about a server: its role, its term and its faults.
//!
//! `line` chooses those that go into the status line in the server's lane, and `draw` draws it.

mod draw;
mod line;

pub(super) use line::StatusView;
use raftworks_scenario::analysis::faults::{ActiveFault, ServerFault};
use raftworks_scenario::{Details, ScenarioWorld};
use raftworks_sim::{Configuration, DiskState, Host, Role, ServerId, Term};

use super::context::Context;
use super::server::Badge;
use crate::describe::{STEADY_PERMILLE, cell_text, one_way_cuts, role_name};
use crate::panels::members::{MemberRole, member_role};
use crate::server_names::server_name;
use crate::t;

/// The facts about a server that the picture shows.
pub(super) struct Status {
    /// The role, or `None` if the server is down. Everyone is a follower while roles are hidden.
    pub(super) role: Option<Role>,
    /// The term, unless it is hidden or unknown.
    pub(super) term: Option<Term>,
    pub(super) membership: MemberRole,
    pub(super) joint: Option<JointRole>,
    pub(super) faults: Vec<(Badge, &'static str)>,
    /// The effect of a stuck disk or a one-way cut on the server.
    hindrance: Option<String>,
    /// The role in words. Empty if it is hidden or unknown.
    role_text: &'static str,
    /// A candidate's votes, or a leader's transfer.
    activity: Option<String>,
}

/// The sets of voters that a server belongs to in a joint configuration (§6): old, new or both.
#[derive(Clone, Copy)]
pub(super) struct JointRole {
    /// The short form, for the plate below the server.
    pub(super) tag: &'static str,
    /// The long form, for the status line and screen readers.
    words: &'static str,
}

impl Status {
    /// Describes `host`, given the `faults` and the `effective` configuration of the cluster.
    pub(super) fn new(
        cx: &Context<'_>,
        host: &Host,
        faults: &[ActiveFault],
        effective: Option<&Configuration>,
    ) -> Status {
        let id = host.id();
        let node = host.node();
        let configuration = leaders_configuration(cx.world, host).or(effective);
        let membership =
            configuration.map_or(MemberRole::Voter, |members| member_role(members, id));

        let has_role = cx.shows(Details::ROLES) && node.reports_status();
        let role = if has_role {
            node.role()
        } else {
            Role::Follower
        };
        let role_text = match (role, membership) {
            (_, MemberRole::Learner) if !host.is_up() && has_role => t!("drawing-down-learner"),
            (_, MemberRole::NonMember) if !host.is_up() && has_role => t!("drawing-down-outside"),
            _ if !host.is_up() => t!("cluster-down"),
            _ if !has_role => "",
            (Role::Follower, MemberRole::Learner) => t!("label-learner"),
            (Role::Follower, MemberRole::NonMember) => t!("drawing-outside"),
            _ => role_name(role),
        };

        Status {
            role: host.is_up().then_some(role),
            term: (node.reports_status() && cx.shows(Details::TERMS)).then_some(node.term()),
            membership,
            joint: configuration.and_then(|configuration| joint_role(configuration, id)),
            faults: marked_faults(cx.world, host, membership, faults),
            hindrance: hindrance(cx.world, host),
            role_text,
            activity: if has_role { activity(cx, host) } else { None },
        }
    }

    /// Returns the server's name for screen readers, with as much as is known about it.
    pub(super) fn accessible_name(&self, cx: &Context<'_>, host: &Host) -> String {
        let server = host.id();
        let node = host.node();
        let name = if node.reports_status() {
            t!("cluster-server", server, term = node.term())
        } else {
            server_name(server)
        };
        let log = t!(
            "cluster-indexes",
            last = node.log().last().index,
            committed = host.committed()
        );

        let mut facts = vec![&*name, self.role_text];
        facts.extend(self.activity.as_deref());
        facts.extend(self.joint.map(|joint| joint.words));
        facts.extend(self.faults.iter().map(|(_, words)| words));
        facts.extend(self.hindrance.as_deref());
        facts.extend(
            cx.violation_label(server)
                .filter(|label| *label != self.role_text),
        );
        facts.extend(node.reports_log().then_some(&*log));
        list(facts)
    }
}

/// Returns the configuration of a running leader of the term of `host`, if that includes it. Rival
/// leaders can disagree about the members, so this one decides how the server is drawn.
fn leaders_configuration<'a>(world: &'a ScenarioWorld, host: &Host) -> Option<&'a Configuration> {
    world
        .hosts()
        .iter()
        .filter(|other| other.is_running() && other.is_leader())
        .filter(|leader| leader.node().term() == host.node().term())
        .map(|leader| leader.node().configuration())
        .find(|configuration| configuration.contains(host.id()))
}

/// Joins the phrases that are not empty with commas.
pub(super) fn list(mut phrases: Vec<&str>) -> String {
    phrases.retain(|phrase| !phrase.is_empty());
    phrases.join(", ")
}

fn joint_role(configuration: &Configuration, id: ServerId) -> Option<JointRole> {
    let is_old = configuration.outgoing()?.voters().contains(&id);
    let is_new = configuration.members()?.voters().contains(&id);
    let (tag, words) = match (is_old, is_new) {
        (true, true) => (t!("drawing-tag-both"), t!("drawing-in-both")),
        (true, false) => (t!("drawing-tag-old"), t!("drawing-in-old")),
        (false, true) => (t!("drawing-tag-new"), t!("drawing-in-new")),
        (false, false) => return None,
    };
    Some(JointRole { tag, words })
}

/// Describes a leader's transfer, or the votes that a candidate has collected.
fn activity(cx: &Context<'_>, host: &Host) -> Option<String> {
    if !host.is_up() {
        return None;
    }

    let node = host.node();
    if let Some(server) = node.transfer_target() {
        return Some(t!("drawing-transferring", server));
    }
    if !matches!(node.role(), Role::Candidate | Role::PreCandidate) || !node.reports_votes() {
        return None;
    }

    // An external candidate's own vote is not a message.
    let has_granted = |&&voter: &&ServerId| {
        node.votes().any(|vote| vote == (voter, true)) || (node.is_external() && voter == host.id())
    };
    let electorate = node.configuration().voters();
    let votes = electorate.iter().filter(has_granted).count();
    let voters = electorate.len();

    // A joint configuration has two quorums, and an external server or one with a disabled rule may
    // count differently.
    let has_known_quorum = !node.configuration().is_joint()
        && !node.is_external()
        && cx.world.ever_disabled_rules().is_empty();
    // A term of two digits leaves a narrow lane room only for the shorter wording.
    let has_room = !cx.layout.is_narrow() || node.term() < Term(10);

    Some(match node.role() {
        // A candidate has voted for itself, but counts that vote only once it is durable.
        Role::Candidate if votes == 0 => return None,
        Role::PreCandidate => t!("drawing-pre-votes", votes, voters),
        _ if has_known_quorum && has_room => {
            let needed = node.configuration().members()?.quorums().election;
            t!("drawing-votes-needed", count = votes, needed)
        }
        _ => t!("drawing-votes", votes, voters),
    })
}

/// Describes what a one-way cut or a stuck disk keeps a running server from doing.
fn hindrance(world: &ScenarioWorld, host: &Host) -> Option<String> {
    if !host.is_up() {
        return None;
    }

    let mut peers = one_way_cuts(world, host.id());
    if let Some(peer) = peers.next() {
        return Some(match peers.count() {
            0 => t!("drawing-cannot-send", peer),
            others => t!("drawing-cannot-send.several", count = others + 1),
        });
    }

    if host.disk().state() != DiskState::Stuck || host.node().is_external() {
        return None;
    }
    let waiting = host.node().log().get(host.node().stable_index().next())?;
    let entry = cell_text(world, waiting);
    (waiting.command().is_some() && !entry.is_empty()).then(|| t!("drawing-not-stored", entry))
}

/// Returns the faults of `host` that its shape and role do not show.
fn marked_faults(
    world: &ScenarioWorld,
    host: &Host,
    membership: MemberRole,
    faults: &[ActiveFault],
) -> Vec<(Badge, &'static str)> {
    let mut marks = Vec::new();

    // A rotation gives new keys only to the members.
    if let Some(generation) = world.stolen_key_generation(host.id()) {
        if generation == world.key_rotations() {
            marks.push((Badge::Key, t!("drawing-keys-stolen")));
        } else if membership == MemberRole::NonMember {
            marks.push((Badge::Key, t!("drawing-old-keys-stolen")));
        }
    }

    // `faults` covers only members, but any server can be paused.
    if host.is_paused() {
        marks.push((Badge::Paused, t!("drawing-paused")));
    }

    for fault in faults {
        if let ActiveFault::Servers(fault, servers) = fault
            && servers.contains(&host.id())
        {
            marks.push(match fault {
                ServerFault::Down | ServerFault::Paused | ServerFault::Removed => continue,
                ServerFault::DiskStuck => (Badge::Disk, t!("drawing-disk-stuck")),
                ServerFault::DiskFull => (Badge::Disk, t!("drawing-disk-full")),
                ServerFault::DiskFailed => (Badge::Disk, t!("drawing-disk-faulty")),
                ServerFault::DiskSlow => (Badge::Disk, t!("drawing-disk-slow")),
                ServerFault::DiskLying => (Badge::Disk, t!("drawing-disk-lying")),
                ServerFault::Regressed => (Badge::Disk, t!("drawing-forgot")),
                ServerFault::LogFull => (Badge::Other, t!("drawing-log-full")),
                ServerFault::Slow => (Badge::Other, t!("drawing-slow")),
                // At the normal rate, a clock is faulty only because it has been set back.
                ServerFault::Clock => match host.clock().rate_permille() {
                    ..STEADY_PERMILLE => (Badge::Clock, t!("drawing-clock-slow")),
                    STEADY_PERMILLE => (Badge::Clock, t!("drawing-clock-set-back")),
                    _ => (Badge::Clock, t!("drawing-clock-fast")),
                },
            });
        }
    }
    marks
}
