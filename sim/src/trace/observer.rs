//! Converts a simulation run into input for the trace checker, which checks recorded executions of
//! any Raft implementation. After each event, it reports what changed on each server, such as its
//! term or its log.

use std::sync::Arc;

use raftworks_core::{Configuration, Index, Members, Note, Payload, Role, ServerId, Term};

use super::observation::{
    AppliedCommand, LogSuffix, Observation, ObservedRole, ObservedVoters, ServerName, SnapshotEnd,
};
use crate::node::host::Host;
use crate::replay::event_hash::payload_hash;
use crate::world::World;
use crate::world::action::Action;
use crate::world::event::{Effect, Event, EventKind};

/// Converts a run, event by event, into observations of the state that changed.
#[derive(Clone, Debug)]
pub struct ClusterObserver {
    servers: Vec<ServerState>,
}

/// The last observed state of a server.
#[derive(Clone, PartialEq, Eq, Debug)]
struct ServerState {
    name: ServerName,
    /// Whether the server's disk was wiped while it was down.
    wiped: bool,
    up: bool,
    incarnation: u32,
    role: Role,
    term: Term,
    voted_for: Option<ServerId>,
    last_index: Index,
    commit_index: Index,
    last_applied: Index,
    members: Arc<[ObservedVoters]>,
}

impl ClusterObserver {
    /// Creates an observer. Also returns an observation of each server's initial state.
    pub fn new(world: &World) -> (ClusterObserver, Vec<Observation>) {
        let mut observer = ClusterObserver {
            servers: Vec::new(),
        };
        let first = observer.observe_new_servers(world);
        (observer, first)
    }

    /// Starts to observe the servers that are not known yet, and returns their initial states.
    fn observe_new_servers(&mut self, world: &World) -> Vec<Observation> {
        let hosts = world.hosts().iter().skip(self.servers.len());
        let observations = hosts.map(|host| {
            let members = voter_sets(host.node().configuration());
            let state = ServerState::from_host(host, name_of(host.id()), members);
            let observation = started(host, &state, world);
            self.servers.push(state);
            observation
        });
        observations.collect()
    }

    /// Returns an observation for each server that the latest event changed, ordered by server ID.
    /// Call this after every event.
    pub fn observe(&mut self, world: &World) -> Vec<Observation> {
        let Some(event) = world.last_event() else {
            return Vec::new();
        };
        let hosts = world.hosts().iter();
        let changes = hosts.zip(&mut self.servers).filter_map(|(host, before)| {
            let (name, members) = (Arc::clone(&before.name), Arc::clone(&before.members));
            let mut now = ServerState::from_host(host, name, members);
            let observed = if !now.up {
                now.wiped = before.wiped || wiped(event, host.id());
                None
            } else if !before.up || before.incarnation != now.incarnation {
                now.members = voter_sets(host.node().configuration());
                Some(Observation {
                    wiped: before.wiped,
                    ..started(host, &now, world)
                })
            } else {
                changed(host, before, &mut now, event, world)
            };
            *before = now;
            observed
        });
        let mut changes: Vec<Observation> = changes.collect();
        changes.extend(self.observe_new_servers(world));
        changes
    }
}

impl ServerState {
    fn from_host(host: &Host, name: ServerName, members: Arc<[ObservedVoters]>) -> ServerState {
        let node = host.node();
        // A vote counts, and is sent to the candidate, only once it is durable.
        let durable = host.disk().hard_state();
        let voted_for = durable.voted_for.filter(|_| durable.term == node.term());
        ServerState {
            name,
            wiped: false,
            up: host.is_up(),
            incarnation: host.incarnation(),
            role: node.role(),
            term: node.term(),
            voted_for,
            last_index: node.log().last().index,
            commit_index: node.commit_index(),
            last_applied: node.last_applied(),
            members,
        }
    }
}

/// Returns whether `event` wiped the disk of `server`.
fn wiped(event: &Event, server: ServerId) -> bool {
    matches!(
        &event.kind,
        EventKind::Acted { action: Action::Wipe(_), groups, skipped: None, .. }
            if groups.iter().flatten().any(|id| *id == server)
    )
}

/// Returns the full state of a server that has just started.
fn started(host: &Host, now: &ServerState, world: &World) -> Observation {
    Observation {
        started: true,
        members: Some(Arc::clone(&now.members)),
        role: Some(role_of(now.role)),
        term: Some(now.term.0),
        voted_for: Some(now.voted_for.map(name_of)),
        snapshot: snapshot_of(host),
        log: Some(log_from(host, Index(1))),
        commit_index: Some(now.commit_index.0),
        last_applied: Some(now.last_applied.0),
        ..base_observation(now, world)
    }
}

/// Returns the fields that differ between `before` and `now`, or `None` if nothing changed.
fn changed(
    host: &Host,
    before: &ServerState,
    now: &mut ServerState,
    event: &Event,
    world: &World,
) -> Option<Observation> {
    let notes = event
        .notes
        .iter()
        .filter(|(server, _)| *server == host.id());
    let mut first: Option<Index> = None;
    let mut installed = false;
    for (_, note) in notes {
        match note {
            Note::EntriesAppended { first: at, .. } | Note::EntriesRemoved { first: at, .. } => {
                first = Some(first.map_or(*at, |other| other.min(*at)));
            }
            Note::SnapshotInstalled { .. } => installed = true,
            _ => {}
        }
    }
    if first.is_some() || installed {
        // The configuration can change only if the log did.
        now.members = voter_sets(host.node().configuration());
    }
    let mut applied = Vec::new();
    for effect in &event.effects {
        if let Effect::Applied {
            server,
            first,
            last,
        } = effect
            && *server == host.id()
        {
            let entries = host.node().log().range(*first, *last);
            // A witness has no commands to apply.
            let entries = entries.filter(|entry| entry.payload != Payload::Omitted);
            applied.extend(entries.map(|entry| AppliedCommand {
                index: entry.index.0,
                value: Arc::from(format!("{:016x}", payload_hash(&entry.payload))),
            }));
        }
    }
    let now = &*now;
    if before == now && first.is_none() && !installed {
        return None;
    }
    let if_changed = |differs: bool, value: u64| differs.then_some(value);
    let first = if installed { Some(Index(1)) } else { first };
    Some(Observation {
        members: (before.members != now.members).then(|| Arc::clone(&now.members)),
        role: (before.role != now.role).then(|| role_of(now.role)),
        term: if_changed(before.term != now.term, now.term.0),
        voted_for: (before.voted_for != now.voted_for || before.term != now.term)
            .then(|| now.voted_for.map(name_of)),
        snapshot: if installed { snapshot_of(host) } else { None },
        log: first.map(|first| log_from(host, first)),
        commit_index: if_changed(before.commit_index != now.commit_index, now.commit_index.0),
        last_applied: if_changed(before.last_applied != now.last_applied, now.last_applied.0),
        applied,
        ..base_observation(now, world)
    })
}

fn base_observation(now: &ServerState, world: &World) -> Observation {
    Observation {
        server: Arc::clone(&now.name),
        time_us: Some(world.now().0),
        ..Observation::default()
    }
}

/// Returns the log from index `first`, or from the first uncompacted entry if that is later.
fn log_from(host: &Host, first: Index) -> LogSuffix {
    let log = host.node().log();
    let from = first.max(log.base().index.next());
    let entries = log.range(from, log.last().index);
    LogSuffix {
        from: from.0,
        terms: entries.map(|entry| entry.term.0).collect(),
    }
}

/// Returns the last compacted entry, or `None` if the log starts at index 1.
fn snapshot_of(host: &Host) -> Option<SnapshotEnd> {
    let base = host.node().log().base();
    (base.index > Index(0)).then_some(SnapshotEnd {
        index: base.index.0,
        term: base.term.0,
    })
}

/// Returns the voters of `configuration`: one set, or two during joint consensus.
pub(super) fn voter_sets(configuration: &Configuration) -> Arc<[ObservedVoters]> {
    let voters = |members: &Members| ObservedVoters {
        names: members.voters().iter().copied().map(name_of).collect(),
        election: members.quorums().election,
        commit: members.quorums().commit,
    };
    let groups = configuration
        .members()
        .into_iter()
        .chain(configuration.outgoing());
    groups.map(voters).collect()
}

fn name_of(server: ServerId) -> ServerName {
    Arc::from(server.to_string())
}

fn role_of(role: Role) -> ObservedRole {
    match role {
        Role::Follower | Role::PreCandidate => ObservedRole::Follower,
        Role::Candidate => ObservedRole::Candidate,
        Role::Leader => ObservedRole::Leader,
    }
}
