//! Derives [`SignificantEvent`]s from each event of a run.

use raftworks_check::History;
use raftworks_core::{
    Configuration, ElectionReason, Index, Note, Position, Role, ServerId, StepDownReason,
    TransferEnd, VoteRefusal,
};
use raftworks_sim::host::host_index;
use raftworks_sim::{
    Action, Address, Author, Event, EventKind, Fault, Host, MessageKind, SimNode, World,
};

use super::overwritten::OverwrittenEntries;
use super::script_progress::ScriptProgress;
use super::user_requests::UserRequests;
use super::user_results::{self, UserResults};
use super::{JoinStage, SideClients, SignificantEvent};
use crate::StepScheduler;

/// The state needed to recognize significant events.
///
/// While [`observe`](Self::observe) handles an event, `servers` and `transfer` still describe the
/// cluster before that event. It updates them last.
#[derive(Clone, Debug, Default)]
pub(crate) struct SignificantEvents {
    /// Whatever is significant about the last event.
    pub(crate) latest: Vec<SignificantEvent>,
    /// The pre-candidates that were refused in their current round because there is a leader.
    refused: Vec<ServerId>,
    pub(crate) requests: UserRequests,
    pub(crate) user_results: Vec<UserResults>,
    pub(crate) overwritten: OverwrittenEntries,
    pub(crate) side_clients: SideClients,
    script: ScriptProgress,
    /// The state of each server, indexed like [`World::hosts`].
    servers: Vec<ServerState>,
    /// The leader and the target of the leadership transfer that is in progress.
    transfer: Option<(ServerId, ServerId)>,
    /// The configuration with which the next committed one is compared.
    configuration: Option<Configuration>,
    /// The index of that configuration.
    configuration_index: Index,
}

#[derive(Clone, Copy, Debug)]
struct ServerState {
    is_up: bool,
    log_end: Position,
    /// Whether it is a candidate that has the votes of at most half of the voters.
    lacks_majority: bool,
}

impl SignificantEvents {
    /// Creates the tracker for a run that has no events yet.
    pub(crate) fn new(world: &World, scheduler: &StepScheduler) -> SignificantEvents {
        let mut tracker = SignificantEvents {
            script: ScriptProgress::of(scheduler),
            ..SignificantEvents::default()
        };
        tracker.remember_servers(world);
        tracker.overwritten.remember_tails(world);

        // A server that is not an initial member may know no configuration, so take the largest.
        let nodes = world.hosts().iter().map(Host::node);
        if let Some(node) = nodes.max_by_key(|node| node.configuration().all().len()) {
            tracker.remember_configuration(node);
        }
        tracker
    }

    /// Records the latest event of `world`.
    pub(crate) fn observe(&mut self, world: &World, history: &History, scheduler: &StepScheduler) {
        self.latest.clear();
        self.overwritten.observe(world);

        // The order of these calls is the order of the lines in the journal. A forced configuration
        // must also be known before a note reports its commit.
        self.observe_processes(world);
        self.observe_action(world);
        self.observe_forced_members(world);
        for &(server, note) in &world.event().notes {
            self.observe_election(world, server, note);
            self.observe_replication(world, server, note);
            self.observe_membership(world, server, note);
            self.observe_pre_vote(world, server, note);
        }
        self.requests.observe(world, history, &mut self.latest);
        user_results::observe(&mut self.user_results, world, &self.latest);
        self.side_clients.observe(world, &self.latest);
        self.script.observe(world, scheduler, |end| {
            self.latest.push(SignificantEvent::Script(end));
        });

        // A PreVote round can also end without a leader's message, for example in a crash.
        self.refused.retain(|&id| is_pre_candidate(world, id));
        let transfer_of = |host: &Host| Some((host.id(), host.node().transfer_target()?));
        self.transfer = world.hosts().iter().find_map(transfer_of);
        self.remember_servers(world);
    }

    fn remember_servers(&mut self, world: &World) {
        self.servers.clear();
        self.servers
            .extend(world.hosts().iter().map(|host| ServerState {
                is_up: host.is_up(),
                log_end: host.node().log().last(),
                lacks_majority: lacks_majority(host.node()),
            }));
    }

    fn remember_configuration(&mut self, node: &SimNode) {
        self.configuration = Some(node.configuration().clone());
        self.configuration_index = node.configuration_index();
    }

    fn push(&mut self, event: SignificantEvent) {
        self.latest.push(event);
    }

    /// Records crashes and restarts. It compares states, because an action may not affect all its
    /// targets, and because a failing disk stops a server without any action.
    fn observe_processes(&mut self, world: &World) {
        let mut crashed = Vec::new();
        let mut restarted = Vec::new();
        for (before, host) in self.servers.iter().zip(world.hosts()) {
            match (before.is_up, host.is_up()) {
                (true, false) => crashed.push(host.id()),
                (false, true) => restarted.push(host.id()),
                _ => {}
            }
        }

        if !crashed.is_empty() {
            self.push(SignificantEvent::Crashed(crashed));
        }
        if !restarted.is_empty() {
            self.push(SignificantEvent::Restarted(restarted));
        }
    }

    fn observe_action(&mut self, world: &World) {
        let EventKind::Acted {
            action,
            groups,
            author,
            skipped,
        } = &world.event().kind
        else {
            return;
        };
        let target = groups.first().and_then(|group| group.first()).copied();

        // The operator's changes are reported once they are committed, or once it gives up.
        if *author == Author::Operator {
            if let (Some(server), Some(reason)) = (target, skipped)
                && !is_joining(world, server)
            {
                self.push(SignificantEvent::Joining(
                    server,
                    JoinStage::Refused(reason.clone()),
                ));
            }
            return;
        }
        if skipped.is_some() || action.is_request() {
            return;
        }

        match (action, target) {
            (Action::AddServer, Some(server)) => {
                self.push(SignificantEvent::Joining(server, JoinStage::Started));
            }
            // These either change nothing in the cluster, or are reported by their effects.
            (
                Action::TakeOver
                | Action::Crash(_)
                | Action::Fault(Fault::Crash { .. })
                | Action::Restart(_)
                | Action::Campaign(_)
                | Action::Snapshot(_),
                _,
            ) => {}
            _ => self.push(SignificantEvent::Acted {
                action: action.clone(),
                groups: groups.clone(),
            }),
        }
    }

    /// Takes over a forced configuration, so that its commit is not mistaken for a removal.
    fn observe_forced_members(&mut self, world: &World) {
        if let EventKind::Acted {
            action: Action::ForceMembers { .. },
            groups,
            skipped: None,
            ..
        } = &world.event().kind
            && let Some(host) = groups.iter().flatten().find_map(|&id| world.host(id))
        {
            self.remember_configuration(host.node());
        }
    }

    fn observe_election(&mut self, world: &World, server: ServerId, note: Note) {
        let before = self.servers.get(host_index(server));
        let lacked_majority = before.is_some_and(|before| before.lacks_majority);
        let no_majority = |tries_again| SignificantEvent::NoMajority {
            candidate: server,
            tries_again,
        };

        match note {
            Note::ElectionStarted { reason, .. } | Note::PreElectionStarted { reason, .. }
                if reason == ElectionReason::NoWinner && lacked_majority =>
            {
                self.push(no_majority(true));
            }
            Note::ElectionStarted { .. } => self.push(SignificantEvent::Campaigned(server)),
            // After a split vote, the first server to time out need not be one of the candidates.
            Note::SteppedDown {
                was: Role::Candidate,
                reason: StepDownReason::HigherTerm { .. },
            } if lacked_majority => self.push(no_majority(false)),
            Note::VoteRefused {
                candidate, reason, ..
            }
            | Note::PreVoteRefused {
                candidate, reason, ..
            } if is_behind(reason) => {
                let is_pre_vote = matches!(note, Note::PreVoteRefused { .. });
                self.push(SignificantEvent::LogBehind {
                    candidate,
                    is_pre_vote,
                });
            }
            Note::LeaderElected { term, .. } => {
                self.refused.clear();
                self.push(SignificantEvent::Elected {
                    leader: server,
                    term,
                });
            }
            // A leader that has not heard of its successor times out although the transfer worked.
            Note::TransferEnded {
                target,
                end: TransferEnd::TimedOut,
            } if !has_taken_over(world, target, server) => {
                let leader = server;
                self.push(SignificantEvent::TransferTimedOut { leader, target });
            }
            // A leader that yields to the target of its transfer is not deposed.
            Note::SteppedDown {
                was: Role::Leader,
                reason,
            } if !self.is_handover(server, reason) => {
                let leader = server;
                self.push(SignificantEvent::SteppedDown { leader, reason });
            }
            _ => {}
        }
    }

    /// Returns whether `leader` steps down because of the target of its own leadership transfer.
    fn is_handover(&self, leader: ServerId, reason: StepDownReason) -> bool {
        match reason {
            StepDownReason::HigherTerm { from, .. } => self.transfer == Some((leader, from)),
            _ => false,
        }
    }

    fn observe_replication(&mut self, world: &World, server: ServerId, note: Note) {
        let sender = match &world.event().kind {
            EventKind::Delivered { message, .. } => Some(message.from),
            _ => None,
        };

        match (note, sender) {
            (Note::EntriesRemoved { first, last }, Some(Address::Server(_)))
                if appends(world.event(), first) =>
            {
                let log_end = self.servers[host_index(server)].log_end;
                // With a rule disabled, a server may remove entries from the middle of its log.
                if log_end.index == last {
                    self.push(SignificantEvent::Overwritten {
                        server,
                        first,
                        last: log_end,
                    });
                }
            }
            (Note::SnapshotTaken { .. }, _) => self.push(SignificantEvent::SnapshotTaken(server)),
            // The leader may have nothing to send yet, or step down before it does.
            (Note::SnapshotStarted { follower, .. }, _)
                if sends_snapshot(world.event(), follower) =>
            {
                self.push(SignificantEvent::SnapshotSent {
                    leader: server,
                    follower,
                    is_installed: false,
                });
            }
            (Note::SnapshotInstalled { .. }, Some(Address::Server(leader))) => {
                self.push(SignificantEvent::SnapshotSent {
                    leader,
                    follower: server,
                    is_installed: true,
                });
            }
            _ => {}
        }
    }

    fn observe_membership(&mut self, world: &World, server: ServerId, note: Note) {
        match note {
            Note::CaughtUp { follower, .. }
                if is_joining(world, follower) || world.promoted_servers().contains(&follower) =>
            {
                self.push(SignificantEvent::Joining(follower, JoinStage::CaughtUp));
            }
            Note::ConfigurationCommitted { index } => {
                self.record_configuration(world, server, index);
            }
            _ => {}
        }
    }

    fn observe_pre_vote(&mut self, world: &World, server: ServerId, note: Note) {
        match note {
            Note::SteppedDown {
                was: Role::PreCandidate,
                reason: StepDownReason::LeaderExists { .. },
            } => self.record_failed_pre_vote(world, server),
            Note::PreVoteRefused {
                candidate,
                reason: VoteRefusal::Leading | VoteRefusal::LeaderAlive { .. },
                ..
            } if !self.refused.contains(&candidate) && is_pre_candidate(world, candidate) => {
                self.refused.push(candidate);
            }
            // One refusal decides nothing. The round has failed only once the next one starts.
            Note::PreElectionStarted { .. } if self.refused.contains(&server) => {
                self.record_failed_pre_vote(world, server);
            }
            _ => {}
        }
    }

    fn record_failed_pre_vote(&mut self, world: &World, server: ServerId) {
        self.refused.retain(|&id| id != server);
        let Some(leader) = world.leader().and_then(|id| world.host(id)) else {
            return;
        };

        // PreVote has prevented a disruption only if a working leader keeps the server's term.
        let term = leader.node().term();
        let is_in_term = world
            .host(server)
            .is_some_and(|host| host.node().term() == term);
        if is_in_term && !leader.is_paused() {
            self.push(SignificantEvent::DisruptionPrevented {
                server,
                leader: leader.id(),
                term,
            });
        }
    }

    /// Records that `server` has learned that the configuration in entry `index` is committed.
    fn record_configuration(&mut self, world: &World, server: ServerId, index: Index) {
        let Some(node) = world.host(server).map(Host::node) else {
            return;
        };
        // Every server reports the commit, and may have appended the next configuration already.
        if index <= self.configuration_index || index != node.configuration_index() {
            return;
        }

        let Some(old) = self.configuration.take() else {
            return;
        };
        self.remember_configuration(node);
        for id in node.configuration().all() {
            let is_voter = node.configuration().is_voter(id);
            if !old.contains(id) || old.is_voter(id) != is_voter {
                let stage = if is_voter {
                    JoinStage::Voter
                } else {
                    JoinStage::Learner
                };
                self.push(SignificantEvent::Joining(id, stage));
            }
        }

        let mut removed = old.all();
        removed.retain(|&id| !node.configuration().contains(id));
        if !removed.is_empty() {
            self.push(SignificantEvent::Removed(removed));
        }
    }
}

/// With flexible quorums or in joint consensus, a candidate can also fail with a majority.
fn lacks_majority(node: &SimNode) -> bool {
    if node.role() != Role::Candidate || node.is_external() {
        return false;
    }
    let votes = node.votes().filter(|&(_, is_granted)| is_granted).count();
    2 * votes <= node.configuration().voters().len()
}

/// With a rule disabled, a server also refuses a log that is merely shorter.
fn is_behind(refusal: VoteRefusal) -> bool {
    matches!(refusal, VoteRefusal::LogBehind { candidate, voter } if candidate < voter)
}

/// Returns whether `successor` leads a later term than that of `predecessor`.
fn has_taken_over(world: &World, successor: ServerId, predecessor: ServerId) -> bool {
    let (Some(new), Some(old)) = (world.host(successor), world.host(predecessor)) else {
        return false;
    };
    new.node().is_leader() && new.node().term() > old.node().term()
}

fn is_joining(world: &World, server: ServerId) -> bool {
    world.joining_servers().any(|id| id == server)
}

fn is_pre_candidate(world: &World, server: ServerId) -> bool {
    world
        .host(server)
        .is_some_and(|host| host.node().role() == Role::PreCandidate)
}

/// Returns whether `event` sent a part of a snapshot to `follower`.
fn sends_snapshot(event: &Event, follower: ServerId) -> bool {
    event.sent.iter().any(|message| {
        message.kind == MessageKind::InstallSnapshot && message.to == Address::Server(follower)
    })
}

/// Returns whether `event` appended an entry at `index`.
fn appends(event: &Event, index: Index) -> bool {
    event.notes.iter().any(|(_, note)| {
        matches!(*note, Note::EntriesAppended { first, last } if (first..=last).contains(&index))
    })
}
