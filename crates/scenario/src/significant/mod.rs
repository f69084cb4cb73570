//! Recognizes the events that a person watching a run should not miss, such as a deposed leader.
//!
//! The tracker is part of the cluster's state, so rewinding a run rewinds it too. It keeps the last
//! two significant events. A fault or an administrative action discards them, because that action
//! is then the latest news.
//!
//! ```
//! use std::sync::Arc;
//! use raftworks_scenario::{Run, Scenario, SignificantEvent};
//! use raftworks_sim::Time;
//!
//! let scenario = Scenario::parse("servers 3\nat 1s crash leader\n").unwrap();
//! let mut run = Run::new(Arc::new(scenario), 1).with_event_index();
//! run.seek_time(Time(3_000_000));
//! let latest = run.world().significant_events().next();
//! assert!(matches!(latest, Some(SignificantEvent::Elected { .. })));
//! ```

mod overwritten;
mod side_clients;
mod user_requests;

use raftworks_check::History;
use raftworks_core::{
    Body, Entry, Index, Note, Position, Role, ServerId, StepDownReason, Term, TransferEnd,
    VoteRefusal,
};
use raftworks_sim::host::host_index;
use raftworks_sim::{
    Action, Address, Author, ClientId, DiskFault, Effect, Event, EventKind, Fault, Host,
    Invocation, MemberChange, MessageId, MessageKind, Packet, ResponseBody, SkipReason, World,
};

use self::overwritten::OverwrittenEntries;
pub use self::overwritten::OverwrittenEntry;
pub use self::side_clients::{Refusal, SideClients, SingleWrite, WriteFate};
use self::user_requests::{UserRequests, stale_read};

/// Something that has happened in a run and is worth reporting.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum SignificantEvent {
    /// A server won an election other than the first one of the run.
    Elected {
        /// The winner.
        leader: ServerId,
        /// The term that it won.
        term: Term,
    },
    /// A leader became a follower.
    SteppedDown {
        /// The former leader.
        leader: ServerId,
        /// The reason, such as a higher term.
        reason: StepDownReason,
    },
    /// A server timed out and asked for pre-votes, but stayed in the term of the current leader.
    DisruptionPrevented {
        /// The server that timed out.
        server: ServerId,
        /// The leader.
        leader: ServerId,
        /// The term of both.
        term: Term,
    },
    /// Followers replaced the end of their logs with a leader's entries.
    Overwritten {
        /// The followers, sorted by ID.
        servers: Vec<ServerId>,
        /// The first index that they removed.
        first: Index,
        /// The last entry that they removed.
        last: Position,
        /// The sender of the new entries.
        leader: ServerId,
    },
    /// A leader started to send a snapshot, or its follower installed it.
    SnapshotSent {
        /// The sender.
        leader: ServerId,
        /// The receiver.
        follower: ServerId,
        /// The last entry that the snapshot covers.
        last: Position,
        /// Whether the follower has installed the snapshot.
        is_installed: bool,
    },
    /// An action dropped a message.
    Dropped {
        /// The message.
        message: MessageId,
        /// The first entry that it carried, if any.
        entry: Option<Position>,
        /// Whether the loss has been made up for: the receiver has appended a resent `entry`, the
        /// client has retried or, for any other message, a later one of its kind has arrived.
        is_retried: bool,
    },
    /// A request of the user's client reached a leader again, which appended it again.
    AppendedAgain {
        /// The leader and the previous entry.
        earlier: (ServerId, Position),
        /// The leader and the new entry.
        later: (ServerId, Position),
    },
    /// The user's client followed a redirect for its latest request.
    Redirected {
        /// The server that refused the request.
        from: ServerId,
        /// The server that it named as the leader.
        to: ServerId,
    },
    /// A write that the user had abandoned was applied.
    AbandonedWriteApplied {
        /// The write.
        write: Invocation,
    },
    /// The last copy of a write that the user had abandoned was overwritten before it was applied.
    AbandonedWriteOverwritten {
        /// The write.
        write: Invocation,
        /// The entry that contained it.
        entry: Position,
    },
    /// A read of the user missed a write that had been acknowledged before the read began.
    StaleRead {
        /// The read.
        read: Invocation,
        /// The server that responded.
        server: ServerId,
        /// The first write that it missed.
        missed: Invocation,
    },
    /// A leader gave up a leadership transfer that took too long.
    TransferTimedOut {
        /// The leader.
        leader: ServerId,
        /// The intended successor.
        target: ServerId,
    },
    /// An action erased persistent state of these servers.
    DataErased(Vec<ServerId>, DataLoss),
    /// A configuration without these former members was committed.
    Removed(Vec<ServerId>),
    /// A server that [`Action::AddServer`] started has reached this stage.
    Joining(ServerId, JoinStage),
}

/// The way in which an action erases persistent state.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DataLoss {
    /// The disk was wiped.
    Wiped,
    /// The disk was restored from a backup.
    RolledBack,
    /// The end of the log was deleted.
    Truncated,
}

impl DataLoss {
    /// Returns the servers whose data the latest event of `world` erased, and how.
    pub fn in_last_event(world: &World) -> Option<(Vec<ServerId>, DataLoss)> {
        let EventKind::Acted {
            action,
            groups,
            skipped: None,
            ..
        } = &world.last_event()?.kind
        else {
            return None;
        };
        let loss = match action {
            Action::Wipe(_) => DataLoss::Wiped,
            Action::Fault(Fault::RollBack(_)) => DataLoss::RolledBack,
            Action::Fault(Fault::Disk {
                fault: DiskFault::Truncate(_),
                ..
            }) => DataLoss::Truncated,
            _ => return None,
        };
        let mut servers = groups.first()?.clone();
        if loss == DataLoss::RolledBack {
            servers.retain(|&id| world.host(id).is_some_and(Host::has_backup));
        }
        Some((servers, loss))
    }
}

/// A stage on the way from a new machine to a voter.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum JoinStage {
    /// The machine was started.
    Started,
    /// The leader appended a configuration in which the server is a learner.
    Learner,
    /// The learner caught up with the leader's log.
    CaughtUp,
    /// The leader committed a configuration in which the server votes.
    Voter {
        /// The size of a commit quorum in that configuration.
        quorum: usize,
        /// The number of voters in that configuration.
        voters: usize,
    },
    /// The leader refused the change, and the operator gave up.
    Refused(SkipReason),
}

impl SignificantEvent {
    /// Returns whether `self` is a later state of the same development as `earlier`.
    fn supersedes(&self, earlier: &SignificantEvent) -> bool {
        use SignificantEvent::{Joining, SnapshotSent};
        match (self, earlier) {
            (Joining(a, _), Joining(b, _))
            | (SnapshotSent { follower: a, .. }, SnapshotSent { follower: b, .. }) => a == b,
            _ => self == earlier,
        }
    }

    /// Returns whether the user's next request makes this event irrelevant.
    fn concerns_one_request(&self) -> bool {
        matches!(
            self,
            SignificantEvent::Redirected { .. }
                | SignificantEvent::AbandonedWriteApplied { .. }
                | SignificantEvent::AbandonedWriteOverwritten { .. }
                | SignificantEvent::StaleRead { .. }
        )
    }
}

/// The latest significant events of a run, and the state needed to recognize the next one.
#[derive(Clone, Debug, Default)]
pub(crate) struct SignificantEvents {
    /// The last two events, newest first.
    recent: [Option<SignificantEvent>; 2],
    has_had_leader: bool,
    /// The index of the event in which an action last dropped a message.
    dropped_in: u64,
    /// The pre-candidates that were refused in their current round because there is a leader.
    refused: Vec<ServerId>,
    requests: UserRequests,
    pub(crate) overwritten: OverwrittenEntries,
    pub(crate) side_clients: SideClients,
    /// The last entry of each server's log before the latest event.
    log_ends: Vec<Position>,
    /// The leader and the target of the leadership transfer that was in progress before the latest event.
    transfer: Option<(ServerId, ServerId)>,
    /// The index and the members of the latest configuration to be committed or forced.
    members: (Index, Vec<ServerId>),
}

impl SignificantEvents {
    /// Creates the tracker for a run that has no events yet.
    pub(crate) fn new(world: &World) -> SignificantEvents {
        let mut tracker = SignificantEvents::default();
        tracker.remember_log_ends(world);
        tracker.overwritten.remember_tails(world);
        let nodes = world.hosts().iter().map(Host::node);
        if let Some(node) = nodes.max_by_key(|node| node.configuration().all().len()) {
            tracker.members = (node.configuration_index(), node.configuration().all());
        }
        tracker
    }

    /// Returns the last two events, newest first.
    pub(crate) fn recent(&self) -> impl Iterator<Item = &SignificantEvent> {
        self.recent.iter().flatten()
    }

    fn observe_drop(&mut self, event: &Event) {
        let EventKind::Acted {
            action: Action::Drop(message),
            skipped: None,
            ..
        } = event.kind
        else {
            return;
        };
        let entry = match event.dropped.as_deref() {
            Some(Packet::Raft(message)) => match &message.body {
                Body::AppendEntries { entries, .. } => entries.first().map(Entry::position),
                _ => None,
            },
            _ => None,
        };
        let dropped = SignificantEvent::Dropped {
            message,
            entry,
            is_retried: false,
        };
        self.recent = [Some(dropped), None];
        self.dropped_in = event.number;
    }

    fn observe_redirect(&mut self, event: &Event) {
        let EventKind::Delivered {
            message,
            packet: Some(Packet::Response(response)),
        } = &event.kind
        else {
            return;
        };
        // The client has followed the redirect if it has sent its request again at once.
        if let ResponseBody::NotLeader { leader: Some(to) } = response.body
            && let (Address::Server(from), Address::Client(ClientId::USER)) =
                (message.from, message.to)
            && !event.sent.is_empty()
        {
            self.forget(|event| matches!(event, SignificantEvent::Redirected { .. }));
            self.push(SignificantEvent::Redirected { from, to });
        }
    }

    fn forget(&mut self, is_obsolete: impl Fn(&SignificantEvent) -> bool) {
        let recent = std::mem::take(&mut self.recent).into_iter().flatten();
        let mut kept = recent.filter(|event| !is_obsolete(event));
        self.recent = [kept.next(), kept.next()];
    }

    /// Records the latest event of `world`.
    pub(crate) fn observe(&mut self, world: &World, history: &History) {
        let event = world.event();
        self.overwritten.observe(world);
        self.side_clients.observe(world);
        self.observe_drop(event);
        self.observe_redirect(event);
        self.observe_action(world);
        self.observe_forced_members(world);
        if let Some((servers, loss)) = DataLoss::in_last_event(world) {
            self.push(SignificantEvent::DataErased(servers, loss));
        }
        self.observe_retry(event);
        self.observe_user(world, history);
        for &(server, note) in &event.notes {
            self.observe_election(world, server, note);
            self.observe_replication(world, server, note);
        }
        for fate in self.requests.decided_writes(world, history) {
            self.push(fate);
        }
        for &server in world.promoted_servers() {
            self.record_promotion(world, server);
        }
        // A round can also end without a leader's message, for example in a crash.
        self.refused.retain(|&id| is_pre_candidate(world, id));
        let transfer_of = |host: &Host| Some((host.id(), host.node().transfer_target()?));
        self.transfer = world.hosts().iter().find_map(transfer_of);
        self.remember_log_ends(world);
    }

    fn remember_log_ends(&mut self, world: &World) {
        let hosts = world.hosts().iter();
        self.log_ends.clear();
        self.log_ends
            .extend(hosts.map(|host| host.node().log().last()));
    }

    fn push(&mut self, event: SignificantEvent) {
        let [latest, previous] = std::mem::take(&mut self.recent);
        let mut older = latest.into_iter().chain(previous);
        let kept = older.find(|earlier| !event.supersedes(earlier));
        self.recent = [Some(event), kept];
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
        // A fault or an administrative action is now the latest news, unless the operator took it
        // while adding a server.
        let is_silent = action.is_request() || matches!(action, Action::TakeOver | Action::Drop(_));
        if *author != Author::Operator && skipped.is_none() && !is_silent {
            self.recent = [None, None];
        }
        let stage = match (action, author, skipped) {
            (Action::AddServer, _, None) => JoinStage::Started,
            (_, Author::Operator, Some(reason)) => JoinStage::Refused(reason.clone()),
            (
                Action::Change {
                    change: MemberChange::AddLearner(_),
                    ..
                },
                Author::Operator,
                None,
            ) => JoinStage::Learner,
            _ => return,
        };
        let Some(&server) = groups.first().and_then(|group| group.first()) else {
            return;
        };
        let will_retry = skipped.is_some() && world.joining_servers().any(|id| id == server);
        if !will_retry {
            self.push(SignificantEvent::Joining(server, stage));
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
            let node = host.node();
            self.members = (node.configuration_index(), node.configuration().all());
        }
    }

    fn observe_user(&mut self, world: &World, history: &History) {
        let effects = world.event().effects.iter();
        let effects = effects.filter(|effect| effect.client() == Some(ClientId::USER));
        for effect in effects {
            match *effect {
                Effect::Invoked { .. } => self.forget(SignificantEvent::concerns_one_request),
                Effect::Completed { sequence, .. } => {
                    if let Some(read) = stale_read(history, sequence) {
                        self.push(read);
                    }
                }
                _ => {}
            }
        }
    }

    fn observe_retry(&mut self, event: &Event) {
        for recent in self.recent.iter_mut().flatten() {
            if let SignificantEvent::Dropped {
                message,
                entry,
                is_retried: is_retried @ false,
            } = recent
            {
                *is_retried = is_retry(event, *message, *entry, self.dropped_in);
            }
        }
    }

    fn observe_election(&mut self, world: &World, server: ServerId, note: Note) {
        match note {
            Note::LeaderElected { term, .. } => {
                self.refused.clear();
                // The election at startup is no news.
                if self.has_had_leader {
                    let leader = server;
                    self.push(SignificantEvent::Elected { leader, term });
                }
                self.has_had_leader = true;
            }
            // A leader that has not heard of its successor times out although the transfer worked.
            Note::TransferEnded {
                target,
                end: TransferEnd::TimedOut,
            } if !has_taken_over(world, target, server) => {
                let leader = server;
                self.push(SignificantEvent::TransferTimedOut { leader, target });
            }
            Note::SteppedDown { was, reason } => match (was, reason) {
                // The removal says it all, and should still be known after the next election.
                (Role::Leader, StepDownReason::Removed { .. }) if self.was_removed(server) => {}
                // A leader that hands over is not deposed. The target's election is the news.
                (Role::Leader, StepDownReason::HigherTerm { from, .. })
                    if self.transfer == Some((server, from)) => {}
                (Role::Leader, _) => {
                    let leader = server;
                    self.push(SignificantEvent::SteppedDown { leader, reason });
                }
                (Role::PreCandidate, StepDownReason::LeaderExists { .. }) => {
                    self.record_failed_pre_vote(world, server);
                }
                _ => {}
            },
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

    fn observe_replication(&mut self, world: &World, server: ServerId, note: Note) {
        let snapshot = |leader, follower, last, is_installed| SignificantEvent::SnapshotSent {
            leader,
            follower,
            last,
            is_installed,
        };
        let sender = match &world.event().kind {
            EventKind::Delivered { message, .. } => Some(message.from),
            _ => None,
        };
        match (note, sender) {
            (Note::EntriesRemoved { first, last }, Some(Address::Server(leader)))
                if appends(world.event(), first) =>
            {
                let log_end = self.log_ends[host_index(server)];
                // With a rule disabled, a server may remove entries from the middle of its log.
                if log_end.index == last {
                    self.record_overwrite(server, (first, log_end), leader);
                }
            }
            (Note::EntriesAppended { last, .. }, Some(Address::Client(ClientId::USER))) => {
                if let Some(again) = self.requests.on_appended(world, server, last) {
                    self.push(again);
                }
            }
            // The leader may have nothing to send yet, or step down before it does.
            (Note::SnapshotStarted { follower, last }, _)
                if sends_snapshot(world.event(), follower) =>
            {
                self.push(snapshot(server, follower, last, false));
            }
            (Note::SnapshotInstalled { last, .. }, Some(Address::Server(leader))) => {
                self.push(snapshot(leader, server, last, true));
            }
            (Note::CaughtUp { follower, .. }, _)
                if world.joining_servers().any(|id| id == follower)
                    || world.promoted_servers().contains(&follower) =>
            {
                self.push(SignificantEvent::Joining(follower, JoinStage::CaughtUp));
            }
            (Note::ConfigurationCommitted { index }, _) => {
                self.record_configuration(world, server, index);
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

    /// Records an overwrite, together with those of the same entries on other servers.
    fn record_overwrite(&mut self, server: ServerId, range: (Index, Position), sender: ServerId) {
        // A deposed leader may step down between its follower's overwrite and its own.
        let same = self.recent.iter_mut().find(|event| {
            matches!(event, Some(SignificantEvent::Overwritten { first, last, leader, .. })
                if ((*first, *last), *leader) == (range, sender))
        });
        let mut servers = match same.and_then(Option::take) {
            Some(SignificantEvent::Overwritten { servers, .. }) => servers,
            _ => Vec::new(),
        };
        if let Err(position) = servers.binary_search(&server) {
            servers.insert(position, server);
        }
        self.push(SignificantEvent::Overwritten {
            servers,
            first: range.0,
            last: range.1,
            leader: sender,
        });
    }

    /// Records that `server` has learned that the configuration in entry `index` is committed.
    fn record_configuration(&mut self, world: &World, server: ServerId, index: Index) {
        let Some(node) = world.host(server).map(Host::node) else {
            return;
        };
        // Every server reports the commit, and may have appended the next configuration already.
        if index <= self.members.0 || index != node.configuration_index() {
            return;
        }
        let members = node.configuration().all();
        let (_, mut removed) = std::mem::replace(&mut self.members, (index, members));
        removed.retain(|&id| !node.configuration().contains(id));
        if !removed.is_empty() {
            self.push(SignificantEvent::Removed(removed));
        }
    }

    fn was_removed(&self, server: ServerId) -> bool {
        self.recent.iter().flatten().any(
            |event| matches!(event, SignificantEvent::Removed(servers) if servers.contains(&server)),
        )
    }

    fn record_promotion(&mut self, world: &World, server: ServerId) {
        let leader = world.leader().and_then(|id| world.host(id));
        if let Some(members) = leader.and_then(|leader| leader.node().configuration().members()) {
            let stage = JoinStage::Voter {
                quorum: members.quorums().commit,
                voters: members.voters().len(),
            };
            self.push(SignificantEvent::Joining(server, stage));
        }
    }
}

/// Returns the number of logs that contain `entry`, including those of crashed servers.
pub(crate) fn logs_with(world: &World, entry: Position) -> usize {
    let has_entry = |host: &&Host| {
        let stored = host.node().log().get(entry.index);
        stored.is_some_and(|stored| stored.term == entry.term)
    };
    world.hosts().iter().filter(has_entry).count()
}

/// Returns whether `successor` leads a later term than that of `predecessor`.
fn has_taken_over(world: &World, successor: ServerId, predecessor: ServerId) -> bool {
    let (Some(new), Some(old)) = (world.host(successor), world.host(predecessor)) else {
        return false;
    };
    new.node().is_leader() && new.node().term() > old.node().term()
}

fn is_pre_candidate(world: &World, server: ServerId) -> bool {
    let host = world.host(server);
    host.is_some_and(|host| host.node().role() == Role::PreCandidate)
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

/// Returns whether `event` makes up for a message that was dropped in the event `dropped_in`.
fn is_retry(event: &Event, dropped: MessageId, entry: Option<Position>, dropped_in: u64) -> bool {
    if matches!(dropped.kind, MessageKind::Request | MessageKind::Response) {
        let is_end = |id| [dropped.from, dropped.to].contains(&Address::Client(id));
        let mut effects = event.effects.iter();
        return effects
            .any(|effect| matches!(effect, Effect::Retried { client, .. } if is_end(*client)));
    }
    let EventKind::Delivered { message, .. } = &event.kind else {
        return false;
    };
    let is_alike =
        (message.from, message.to, message.kind) == (dropped.from, dropped.to, dropped.kind);
    // A message that was already in flight at the time of the drop is not a retry.
    if !is_alike || event.cause <= Some(dropped_in) {
        return false;
    }
    // A heartbeat is of the same kind, but does not make up for a lost entry.
    entry.is_none_or(|entry| message.term == dropped.term && appends(event, entry.index))
}
