//! Checks each call against the rules of the handler API, which fixes the variables and RPCs of
//! Figure 2 of the paper.
//!
//! Safety rules belong in `raftworks_check`, which checks these servers like any external node. A
//! rule here must need what only this API reveals: the request behind a reply, the entries in a
//! request, or the arguments of `save` and `apply`. Where one resembles a safety rule, its comment
//! gives the difference.
//!
//! No check may reject a safe design that is in common use.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use raftworks_sim::{Role, ServerId, Time};

use super::reads::ReadChecker;
use super::{Mistake, Persistent};
use crate::api::{
    AppendEntries, Call, EffectKind, Log, Reply, RequestVote, Rpc, STOPPED_US, Saved, State, Timer,
    Trigger,
};
use crate::stage::Stage;
use crate::trial::Plan;

/// The time after which a leader must have stopped sending an acknowledged entry. It is shorter
/// than the client's request timeout, after which a retry ends the idle period.
const RESEND_LIMIT_US: u64 = 300_000;

/// A broken rule, and the line of the effect that shows it, if known.
pub(crate) struct Breach {
    pub(crate) mistake: Mistake,
    pub(crate) line: Option<u32>,
}

/// The history of a run, as far as the rules need it.
///
/// [`RuleChecker::check`] must get every call, in order: the checks that take `&mut self` also
/// record what later calls are checked against. The other `pub(crate)` methods ask about the call
/// that was checked last.
pub(crate) struct RuleChecker {
    stage: Stage,
    checks_resends: bool,
    checks_vote_timer: bool,
    election_timeout_min_us: u64,
    /// Indexed by server ID minus one.
    servers: Vec<ServerRecord>,
    /// The highest index that any client has been told of.
    acknowledged: u64,
    /// Present from stage 8.
    reads: Option<ReadChecker>,
}

#[derive(Clone, Default)]
struct ServerRecord {
    saved: Option<Arc<Saved>>,
    /// The highest position for which the server has reported success.
    acknowledged: Acknowledgment,
    /// The sender of the last AppendEntries that had the server's own term.
    leader: Option<KnownLeader>,
    /// Whether the election timer has not fired since the request of `leader`.
    is_following: bool,
    /// One minimum election timeout after the request of `leader`, or after a restart. The server may
    /// have promised not to vote until then.
    promised_until: Time,
    broken_lease: Option<BrokenLease>,
    volatile: Volatile,
}

/// A follower's log matches that of the leader of `term` up to `index`. Ordered by term first.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Acknowledgment {
    term: u64,
    index: u64,
}

#[derive(Clone, Copy, PartialEq)]
struct KnownLeader {
    term: u64,
    id: ServerId,
}

/// The lease of the leader of `term`, after the test has forced an election timeout on a follower
/// that may have promised not to vote before `until`. Ordered by term first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct BrokenLease {
    term: u64,
    until: Time,
}

/// The part of a record that a crash resets.
#[derive(Clone, Default)]
struct Volatile {
    /// The index of the last applied entry.
    applied: u64,
    /// The index of the last applied entry with a command.
    applied_command: u64,
    /// The candidate and time of the last vote, until the election timer is set.
    untimed_vote: Option<(ServerId, Time)>,
    /// Whether the election timer fired or was stopped while the server led, and was not set since.
    lost_election_timer: bool,
    has_heartbeat_timer: bool,
    /// The commands that the server has accepted from clients.
    commands: BTreeSet<u64>,
    /// The accepted reads, each with the index that it must observe.
    reads: BTreeMap<u64, u64>,
    /// The time at which a leader first learned of each acknowledgment, by term, follower and index.
    acknowledgments: BTreeMap<(u64, ServerId, u64), Time>,
}

impl RuleChecker {
    pub(crate) fn new(plan: &Plan) -> RuleChecker {
        let cluster = &plan.faults.cluster;
        let reads = || ReadChecker::new(cluster.servers as usize, cluster.election_timeout.min_us);
        RuleChecker {
            stage: plan.stage,
            checks_resends: plan.is_steady(),
            checks_vote_timer: plan
                .scenario
                .is_some_and(|scenario| scenario.checks_vote_timer),
            election_timeout_min_us: cluster.election_timeout.min_us,
            servers: vec![ServerRecord::default(); cluster.servers as usize],
            acknowledged: 0,
            reads: (plan.stage >= Stage::Reads).then(reads),
        }
    }

    /// Checks a call that has ended in the state `after`.
    pub(crate) fn check(&mut self, call: &Call, after: &State) -> Result<(), Breach> {
        self.record_mut(call).saved.clone_from(&after.saved);
        if let Some(reads) = &mut self.reads {
            reads.observe(call, after);
        }

        self.check_transition(call, after)
            .map_err(|mistake| Breach {
                mistake,
                line: None,
            })?;
        for effect in &call.effects {
            self.check_effect(call, after, &effect.kind)
                .map_err(|mistake| Breach {
                    mistake,
                    line: effect.line,
                })?;
        }
        self.check_commit_saved(call, after)
            .map_err(|mistake| Breach {
                mistake,
                line: None,
            })
    }

    /// Returns the index that a leader has just committed by counting replicas, if that entry is from
    /// an earlier term and a majority has acknowledged it (Figure 8).
    pub(crate) fn old_term_commit(&self, call: &Call, after: &State) -> Option<u64> {
        let index = after.commit_index;
        if after.role != Role::Leader || index <= call.before.commit_index {
            return None;
        }
        if after.log.term_at(index)? >= after.term {
            return None;
        }

        // Without a majority, the bug is in the counting, and the entry's term is beside the point.
        let needed = Acknowledgment {
            term: after.term,
            index,
        };
        let has_entry = |record: &&ServerRecord| record.acknowledged >= needed;
        let replicas = 1 + self.servers.iter().filter(has_entry).count();
        if !self.is_majority(replicas) {
            return None;
        }
        Some(index)
    }

    /// Returns whether the call granted a vote to the known leader of the term. Such a vote decides
    /// nothing, so it is safe even after a vote for another server.
    pub(crate) fn is_vote_for_leader(&self, call: &Call) -> bool {
        let Trigger::Request { from, request } = &call.trigger else {
            return false;
        };
        let Rpc::RequestVote(vote) = request.rpc else {
            return false;
        };
        self.record(call).leader
            == Some(KnownLeader {
                term: vote.term,
                id: *from,
            })
    }

    /// Returns whether the server's lease would be valid if no election timeout had been forced.
    /// That is a jump of the clock, which leases do not tolerate (dissertation §6.4.1).
    pub(crate) fn has_broken_lease(&self, call: &Call) -> bool {
        self.record(call)
            .broken_lease
            .is_some_and(|lease| lease.term == call.before.term && call.time < lease.until)
    }

    fn is_majority(&self, count: usize) -> bool {
        2 * count > self.servers.len()
    }

    fn record(&self, call: &Call) -> &ServerRecord {
        &self.servers[call.server.0 as usize - 1]
    }

    fn record_mut(&mut self, call: &Call) -> &mut ServerRecord {
        &mut self.servers[call.server.0 as usize - 1]
    }
}

/// The handling of each trigger.
impl RuleChecker {
    /// Checks the new state, the reply and the timers, for which no single effect is to blame.
    fn check_transition(&mut self, call: &Call, after: &State) -> Result<(), Mistake> {
        self.check_trigger(call, after)?;
        check_vote_kept(call, after)?;
        self.check_vote_timer(call, after)?;
        self.check_former_leader_timer(call, after)
    }

    fn check_trigger(&mut self, call: &Call, after: &State) -> Result<(), Mistake> {
        match (&call.trigger, &call.reply) {
            (Trigger::Start, _) => {
                self.record_mut(call).volatile = Volatile::default();
                self.renew_promise(call);
                return check_restored(call, after);
            }
            (&Trigger::ElectionTimeout { is_forced }, _) => self.record_timeout(call, is_forced),
            (Trigger::Request { from, request }, Some(reply)) => match &request.rpc {
                Rpc::RequestVote(request) => self.check_vote(call, after, *from, request, reply)?,
                Rpc::AppendEntries(request) => {
                    return self.check_append(call, after, *from, request, reply);
                }
                Rpc::Custom => return Ok(()),
            },
            // The server has dropped a request from an older term.
            (Trigger::Request { request, .. }, None)
                if request.rpc != Rpc::Custom
                    && call.before.role == Role::Leader
                    && after.role != Role::Leader =>
            {
                return Err(Mistake::DeposedByStaleRequest);
            }
            (
                Trigger::Reply {
                    from,
                    request,
                    reply,
                },
                _,
            ) => self.check_reply(call, after, *from, &request.rpc, reply)?,
            (Trigger::ClientRequest(command), _) => self.check_command(call, after, *command)?,
            (Trigger::ClientRead(read), _) if call.result == true => {
                let index = self.acknowledged;
                self.record_mut(call).volatile.reads.insert(*read, index);
            }
            _ => {}
        }

        check_created_entries(call, after)
    }

    fn renew_promise(&mut self, call: &Call) {
        let until = call.time.after_us(self.election_timeout_min_us);
        self.record_mut(call).promised_until = until;
    }

    fn record_timeout(&mut self, call: &Call, is_forced: bool) {
        let record = self.record_mut(call);
        record.is_following = false;
        let until = record.promised_until;

        // A forced timeout may come before the end of the promise that a lease relies on.
        if is_forced && let Some(KnownLeader { term, id }) = record.leader {
            let lease = &mut self.servers[id.0 as usize - 1].broken_lease;
            *lease = (*lease).max(Some(BrokenLease { term, until }));
        }
    }

    fn check_vote(
        &self,
        call: &Call,
        after: &State,
        candidate: ServerId,
        request: &RequestVote,
        reply: &Reply,
    ) -> Result<(), Mistake> {
        // A server that knows of a working leader may ignore candidates (dissertation §4.2.3).
        let record = self.record(call);
        let has_leader = call.before.role == Role::Leader
            || record.is_following
            || call.time < record.promised_until
            || record
                .leader
                .is_some_and(|leader| leader.term == call.before.term);
        if reply.is_positive || !has_leader {
            check_adopted(call, after, request.term)?;
        }

        check_reply_term(call, after, request.term, reply)?;
        self.check_term_saved(after)?;
        if reply.is_positive {
            self.check_voted_for(after, candidate)?;
        }
        Ok(())
    }

    /// Checks that a follower that has just voted gives the candidate time to win (§5.2).
    fn check_vote_timer(&mut self, call: &Call, after: &State) -> Result<(), Mistake> {
        if let Some((candidate, time)) = self.record(call).volatile.untimed_vote
            && call.trigger == (Trigger::ElectionTimeout { is_forced: false })
            && after.term > call.before.term
            && call.time < time.after_us(self.election_timeout_min_us)
        {
            return Err(Mistake::VoteKeptTimer(candidate));
        }

        if call.timer_delay_us(Timer::Election).is_some() {
            self.record_mut(call).volatile.untimed_vote = None;
        } else if let Trigger::Request { from, request } = &call.trigger
            && matches!(request.rpc, Rpc::RequestVote(_))
            && call.agrees()
            && self.checks_vote_timer
        {
            self.record_mut(call).volatile.untimed_vote = Some((*from, call.time));
        }
        Ok(())
    }

    /// Checks that a former leader can still start an election (§5.2). The liveness check notices
    /// only if no other server can win.
    fn check_former_leader_timer(&mut self, call: &Call, after: &State) -> Result<(), Mistake> {
        let is_timeout = matches!(call.trigger, Trigger::ElectionTimeout { .. });
        let volatile = &mut self.record_mut(call).volatile;

        let election = TimerChange::of(call, Timer::Election);
        if election != TimerChange::Unchanged {
            // A timer fires before the call, but is stopped during it.
            let state = if is_timeout { &call.before } else { after };
            volatile.lost_election_timer =
                election == TimerChange::Ended && state.role == Role::Leader;
        }
        match TimerChange::of(call, Timer::Heartbeat) {
            TimerChange::Started => volatile.has_heartbeat_timer = true,
            TimerChange::Ended => volatile.has_heartbeat_timer = false,
            TimerChange::Unchanged => {}
        }

        // Some designs start their elections from the heartbeat timer.
        let has_no_timer = volatile.lost_election_timer && !volatile.has_heartbeat_timer;
        if has_no_timer && after.role != Role::Leader && self.stage >= Stage::Heartbeats {
            return Err(Mistake::NoTimerAfterLeading);
        }
        Ok(())
    }

    fn check_append(
        &mut self,
        call: &Call,
        after: &State,
        leader: ServerId,
        request: &AppendEntries,
        reply: &Reply,
    ) -> Result<(), Mistake> {
        check_adopted(call, after, request.term)?;
        check_reply_term(call, after, request.term, reply)?;
        if request.term == after.term && keeps_candidacy(call, after) {
            return Err(Mistake::StayedCandidate(leader));
        }
        check_appended_entries(call, after, request, reply)?;
        self.check_acknowledged_kept(call, after)?;
        self.check_term_saved(after)?;

        if request.term == after.term {
            let record = self.record_mut(call);
            record.leader = Some(KnownLeader {
                term: request.term,
                id: leader,
            });
            record.is_following = true;
            self.renew_promise(call);
        }

        if reply.is_positive {
            let record = self.record_mut(call);
            let latest = Acknowledgment {
                term: after.term,
                index: request.last_index(),
            };
            record.acknowledged = record.acknowledged.max(latest);
            self.check_log_saved(after, request.last_index())?;
        }
        Ok(())
    }

    /// Checks that a follower keeps the entries that it has acknowledged in its current term.
    ///
    /// The leader may have counted them toward a commit (§5.3). The safety checks object to the
    /// removal itself only if they are committed.
    fn check_acknowledged_kept(&self, call: &Call, after: &State) -> Result<(), Mistake> {
        let acknowledged = self.record(call).acknowledged;
        if acknowledged.term == after.term
            && let Some(index) = after.log.first_difference(&call.before.log)
            && index <= acknowledged.index
        {
            return Err(Mistake::AcknowledgedEntryRemoved(index));
        }
        Ok(())
    }

    fn check_reply(
        &mut self,
        call: &Call,
        after: &State,
        from: ServerId,
        rpc: &Rpc,
        reply: &Reply,
    ) -> Result<(), Mistake> {
        if let Rpc::AppendEntries(request) = rpc
            && reply.is_positive
            && self.checks_resends
        {
            let key = (request.term, from, request.last_index());
            let acknowledgments = &mut self.record_mut(call).volatile.acknowledgments;
            acknowledgments.entry(key).or_insert(call.time);
        }

        // A reply may be dropped unread if its request is from another term or role.
        let is_awaited = match rpc {
            Rpc::RequestVote(_) => call.before.role == Role::Candidate,
            Rpc::AppendEntries(_) => call.before.role == Role::Leader,
            Rpc::Custom => false,
        };
        if is_awaited && rpc.term() == Some(call.before.term) {
            check_adopted(call, after, reply.term)
        } else {
            Ok(())
        }
    }

    fn check_command(&mut self, call: &Call, after: &State, command: u64) -> Result<(), Mistake> {
        let is_appended = after
            .log
            .entries()
            .iter()
            .rev()
            .any(|entry| entry.command == Some(command));
        let is_accepted = call.result == true;
        if is_accepted && !is_appended {
            return Err(Mistake::CommandNotAppended);
        }
        if is_appended && !is_accepted {
            return Err(Mistake::CommandNotAccepted);
        }

        // The client gets its response when this server applies the command.
        if is_accepted {
            self.record_mut(call).volatile.commands.insert(command);
        }
        Ok(())
    }
}

/// Effects.
impl RuleChecker {
    fn check_effect(
        &mut self,
        call: &Call,
        after: &State,
        effect: &EffectKind,
    ) -> Result<(), Mistake> {
        match *effect {
            EffectKind::Send(to, ref request) => self.check_send(call, after, to, &request.rpc),
            EffectKind::Apply(index, command) => self.check_apply(call, after, index, command),
            EffectKind::Answer(read) => self.check_answer(call, after, read),
            _ => Ok(()),
        }
    }

    fn check_send(
        &self,
        call: &Call,
        after: &State,
        to: ServerId,
        rpc: &Rpc,
    ) -> Result<(), Mistake> {
        match rpc {
            Rpc::RequestVote(request) => {
                check_vote_request(call.server, after, request)?;
                self.check_term_saved(after)?;
                self.check_voted_for(after, call.server)
            }
            // The simulator reports AppendEntries from any other server.
            Rpc::AppendEntries(request) if after.role == Role::Leader => {
                check_append_request(call.server, after, request)?;
                self.check_term_saved(after)?;
                self.check_not_resent(call, to, request)
            }
            _ => Ok(()),
        }
    }

    /// Checks that `request` does not start with an entry that `follower` acknowledged long ago.
    fn check_not_resent(
        &self,
        call: &Call,
        follower: ServerId,
        request: &AppendEntries,
    ) -> Result<(), Mistake> {
        let term = request.term;
        let index = request.prev_log_index + 1;
        let is_old = self
            .record(call)
            .volatile
            .acknowledgments
            .range((term, follower, index)..=(term, follower, u64::MAX))
            .any(|(_, time)| time.after_us(RESEND_LIMIT_US) < call.time);
        if is_old && !request.entries.is_empty() {
            Err(Mistake::EntryResent { follower, index })
        } else {
            Ok(())
        }
    }

    fn check_apply(
        &mut self,
        call: &Call,
        after: &State,
        index: u64,
        command: Option<u64>,
    ) -> Result<(), Mistake> {
        // The safety checks allow a node to apply up to the highest commit index that it has had.
        // Here, `commitIndex` itself is the limit (Figure 2).
        if index > after.commit_index.max(call.before.commit_index) {
            return Err(Mistake::AppliedUncommitted(index));
        }

        // This argument may be any value. The safety checks never see one that no client proposed,
        // because the simulator rejects it as an error of the adapter.
        if command != after.log.get(index).and_then(|entry| entry.command) {
            return Err(Mistake::AppliedWrongCommand(index));
        }

        let volatile = &mut self.record_mut(call).volatile;
        volatile.applied = index;
        if let Some(command) = command {
            volatile.applied_command = index;
            if volatile.commands.remove(&command) {
                self.acknowledged = self.acknowledged.max(index);
            }
        }
        Ok(())
    }

    /// Checks that `answer` is called for an accepted read, and late enough. The linearizability
    /// check notices an early answer only if the key of the read has changed.
    fn check_answer(&mut self, call: &Call, after: &State, read: u64) -> Result<(), Mistake> {
        let volatile = &self.record(call).volatile;
        let acknowledged = *volatile
            .reads
            .get(&read)
            .ok_or(Mistake::ReadNotAccepted(read))?;
        if volatile.applied < acknowledged {
            return Err(Mistake::StaleRead {
                read,
                applied: volatile.applied,
                acknowledged,
            });
        }

        // Later reads must observe at least what this answer has revealed.
        self.acknowledged = self.acknowledged.max(volatile.applied_command);

        let Some(reads) = &self.reads else {
            return Ok(());
        };
        if !reads.is_confirmed(call.server, read) {
            return Err(Mistake::UnconfirmedRead(read));
        }
        if after.role == Role::Leader
            && let Some(index) = reads.undecided_entry(call.server, read, after)
        {
            return Err(Mistake::EarlyRead { read, index });
        }
        Ok(())
    }
}

/// The disk. Before stage 7, memory counts as disk.
///
/// The safety checks cannot read what a node saves, and assume that it is the whole state after the
/// call. These rules inspect the argument of `save`.
impl RuleChecker {
    fn checks_disk(&self) -> bool {
        self.stage >= Stage::Persistence
    }

    fn check_term_saved(&self, state: &State) -> Result<(), Mistake> {
        let saved = state.saved.as_ref().map_or(0, |saved| saved.term);
        if self.checks_disk() && saved < state.term {
            Err(Mistake::NotSaved(Persistent::Term))
        } else {
            Ok(())
        }
    }

    fn check_voted_for(&self, state: &State, candidate: ServerId) -> Result<(), Mistake> {
        let saved = state.saved.as_ref().and_then(|saved| saved.voted_for);
        if state.voted_for != Some(candidate) {
            Err(Mistake::VoteNotRecorded(candidate))
        } else if self.checks_disk() && saved != Some(candidate) {
            Err(Mistake::NotSaved(Persistent::Vote))
        } else {
            Ok(())
        }
    }

    fn check_log_saved(&self, state: &State, last: u64) -> Result<(), Mistake> {
        if self.checks_disk()
            && let Some(index) = first_unsaved(state.saved.as_deref(), &state.log)
            && index <= last
        {
            return Err(Mistake::NotSaved(Persistent::Log(index)));
        }
        Ok(())
    }

    /// Checks that a leader counts itself toward a majority only for entries that it has saved.
    fn check_commit_saved(&self, call: &Call, after: &State) -> Result<(), Mistake> {
        let index = after.commit_index;
        if after.role != Role::Leader || index <= call.before.commit_index {
            return Ok(());
        }

        let has_saved = |record: &&ServerRecord| {
            first_unsaved(record.saved.as_deref(), &after.log).is_none_or(|first| first > index)
        };
        if self.is_majority(self.servers.iter().filter(has_saved).count()) {
            Ok(())
        } else {
            self.check_log_saved(after, index.min(after.log.last_index()))
        }
    }
}

#[derive(Clone, Copy, PartialEq)]
enum TimerChange {
    Started,
    /// The timer was stopped, or has fired and was not set again.
    Ended,
    Unchanged,
}

impl TimerChange {
    fn of(call: &Call, timer: Timer) -> TimerChange {
        let has_fired = match timer {
            Timer::Election => matches!(call.trigger, Trigger::ElectionTimeout { .. }),
            Timer::Heartbeat => call.trigger == Trigger::HeartbeatTimeout,
        };
        match call.timer_delay_us(timer) {
            Some(STOPPED_US) => TimerChange::Ended,
            Some(_) => TimerChange::Started,
            None if has_fired => TimerChange::Ended,
            None => TimerChange::Unchanged,
        }
    }
}

fn first_unsaved(saved: Option<&Saved>, log: &Log) -> Option<u64> {
    match saved {
        Some(saved) => saved.log.first_difference(log),
        None => (log.last_index() > 0).then_some(1),
    }
}

/// Checks that the server starts with exactly what it saved. The safety checks require only what
/// its messages have promised.
fn check_restored(call: &Call, after: &State) -> Result<(), Mistake> {
    let Some(saved) = &call.before.saved else {
        return check_created_entries(call, after);
    };
    if after.term != saved.term {
        return Err(Mistake::NotRestored(Persistent::Term));
    }
    if after.voted_for != saved.voted_for {
        return Err(Mistake::NotRestored(Persistent::Vote));
    }
    if let Some(index) = after.log.first_difference(&saved.log) {
        return Err(Mistake::NotRestored(Persistent::Log(index)));
    }
    Ok(())
}

/// Checks that a vote lasts as long as its term (§5.2). The safety checks object only to a second
/// vote, which takes a late candidate of the same term.
fn check_vote_kept(call: &Call, after: &State) -> Result<(), Mistake> {
    match (call.before.voted_for, after.voted_for) {
        (Some(candidate), None) if after.term == call.before.term => {
            Err(Mistake::VoteForgotten(candidate))
        }
        _ => Ok(()),
    }
}

fn keeps_candidacy(call: &Call, after: &State) -> bool {
    call.before.role == Role::Candidate && after.role == Role::Candidate
}

/// Checks that a message with a higher `term` makes the server a follower in that term (§5.1).
fn check_adopted(call: &Call, after: &State, term: u64) -> Result<(), Mistake> {
    if after.term < term {
        Err(Mistake::TermIgnored(term))
    } else if call.before.term < term && after.term == term && keeps_candidacy(call, after) {
        Err(Mistake::CandidateKeptRole)
    } else {
        Ok(())
    }
}

/// Checks that a request from an older `term` is refused, and does not depose a leader. The reply
/// may have the term from before the call, because that is harmless.
fn check_reply_term(call: &Call, after: &State, term: u64, reply: &Reply) -> Result<(), Mistake> {
    let is_stale = term < call.before.term;
    if is_stale && reply.is_positive {
        Err(Mistake::AcceptedStaleRequest(term))
    } else if is_stale && call.before.role == Role::Leader && after.role != Role::Leader {
        Err(Mistake::DeposedByStaleRequest)
    } else if ![call.before.term, after.term].contains(&reply.term) {
        Err(Mistake::WrongReplyTerm(reply.term))
    } else {
        Ok(())
    }
}

/// Returns the indexes whose entries the call has added or replaced.
fn new_indexes<'a>(call: &'a Call, after: &'a State) -> impl Iterator<Item = u64> {
    let last = after.log.last_index();
    // For equal logs, the range is empty.
    let first = after
        .log
        .first_difference(&call.before.log)
        .unwrap_or(last + 1);
    (first..=last).filter(|&index| after.log.get(index) != call.before.log.get(index))
}

/// Checks that only a leader creates entries, and only with its own term (§5.3).
fn check_created_entries(call: &Call, after: &State) -> Result<(), Mistake> {
    let is_own = |index| after.role == Role::Leader && after.log.term_at(index) == Some(after.term);
    if let Some(index) = new_indexes(call, after).find(|&index| !is_own(index)) {
        return Err(Mistake::EntryCreatedWrongly(index));
    }
    Ok(())
}

/// Checks the log against the request that changed it (§5.3). The safety checks do not see the
/// entries of a request.
fn check_appended_entries(
    call: &Call,
    after: &State,
    request: &AppendEntries,
    reply: &Reply,
) -> Result<(), Mistake> {
    let has_previous =
        call.before.log.term_at(request.prev_log_index) == Some(request.prev_log_term);
    if !has_previous && (reply.is_positive || new_indexes(call, after).next().is_some()) {
        return Err(Mistake::MismatchAccepted);
    }

    let sent = |index: u64| {
        let offset = index.checked_sub(request.prev_log_index + 1)?;
        request.entries.get(offset as usize).copied()
    };
    if let Some(index) = new_indexes(call, after).find(|&index| after.log.get(index) != sent(index))
    {
        return Err(Mistake::MisplacedEntry(index));
    }

    if reply.is_positive
        && let Some((index, _)) = request
            .indexed_entries()
            .find(|&(index, entry)| after.log.get(index) != Some(entry))
    {
        return Err(Mistake::EntryNotStored(index));
    }
    Ok(())
}

/// Checks the fields of a request, each given as `(name, found, expected)`.
fn check_fields<const N: usize>(
    rpc: &'static str,
    fields: [(&'static str, u64, u64); N],
) -> Result<(), Mistake> {
    for (field, found, expected) in fields {
        if found != expected {
            return Err(Mistake::WrongField {
                rpc,
                field,
                found,
                expected,
            });
        }
    }
    Ok(())
}

fn check_vote_request(me: ServerId, state: &State, request: &RequestVote) -> Result<(), Mistake> {
    let fields = [
        ("term", request.term, state.term),
        ("candidateId", request.candidate_id, me.0),
        (
            "lastLogIndex",
            request.last_log_index,
            state.log.last_index(),
        ),
        ("lastLogTerm", request.last_log_term, state.log.last_term()),
    ];
    check_fields("RequestVote", fields)
}

/// Checks a request against its sender's state. The safety checks compare `prevLogIndex` and
/// `prevLogTerm` with the log too, but run later, and a wrong `prevLogIndex` would then be blamed
/// on the entries.
fn check_append_request(
    me: ServerId,
    state: &State,
    request: &AppendEntries,
) -> Result<(), Mistake> {
    let commit = request.leader_commit;
    let previous = request.prev_log_index;
    // An index beyond the log has no term, but then `prevLogIndex` is reported first.
    let previous_term = state.log.term_at(previous).unwrap_or_default();

    // A leader may send a lower `prevLogIndex` or `leaderCommit` than its own, but no higher one.
    let fields = [
        ("term", request.term, state.term),
        ("leaderId", request.leader_id, me.0),
        (
            "prevLogIndex",
            previous,
            previous.min(state.log.last_index()),
        ),
        ("prevLogTerm", request.prev_log_term, previous_term),
        ("leaderCommit", commit, commit.min(state.commit_index)),
    ];
    check_fields("AppendEntries", fields)?;

    for (index, entry) in request.indexed_entries() {
        if state.log.get(index) != Some(entry) {
            return Err(Mistake::SentWrongEntry(index));
        }
    }
    Ok(())
}
