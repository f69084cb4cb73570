//! Checks each call against the rules of the handler API, which fixes the variables and RPCs of
//! Figure 2 of the paper.
//!
//! Safety rules belong in `raftworks_check`, which checks these servers like any external node. A
//! rule belongs here if it relies on this API, for example on the request behind a reply, the
//! entries in a request, or the arguments of `save` and `apply`. Where one resembles a safety rule,
//! its comment gives the difference.
//!
//! No check may reject a safe design that is in common use.
//!
//! This module checks how a call responds to its trigger. The other rules are in `entries`,
//! `effects`, `timers` and `disk`.

mod disk;
mod effects;
mod entries;
mod timers;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use disk::check_restored;
use entries::{check_appended_entries, check_created_entries};
use raftworks_sim::{Role, ServerId, Time};

use super::Mistake;
use super::reads::ReadChecker;
use crate::api::{AppendEntries, Call, Reply, RequestVote, Rpc, Saved, State, Trigger};
use crate::stage::Stage;
use crate::trial::Plan;

/// A broken rule, and the line of the effect that shows it, if known.
pub(crate) struct Breach {
    pub(crate) mistake: Mistake,
    pub(crate) line: Option<u32>,
}

/// The history of a run, as far as the rules need it.
///
/// [`RuleChecker::check`] must get every call, in order. Its helpers named `check_*` only check,
/// while those named `on_*` also record what later calls are checked against. The other
/// `pub(crate)` methods ask about the call that was checked last.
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
    /// One minimum election timeout after the request of `leader` or the latest start, whichever is
    /// later. The server may have promised not to vote until then.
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
    /// The commands that the server has accepted from clients and not applied yet.
    commands: BTreeSet<u64>,
    /// The accepted reads, each with the index that it must observe.
    reads: BTreeMap<u64, u64>,
    /// The time at which a leader first learned of each acknowledgment, by term, follower and
    /// index. Empty unless the run checks resends.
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

        self.on_transition(call, after).map_err(|mistake| Breach {
            mistake,
            line: None,
        })?;
        for effect in &call.effects {
            self.on_effect(call, after, &effect.kind)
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

    /// Returns the index that a leader has just committed by counting replicas, if that entry is
    /// from an earlier term and a majority has acknowledged it (Figure 8).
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
    fn on_transition(&mut self, call: &Call, after: &State) -> Result<(), Mistake> {
        self.on_trigger(call, after)?;
        if !may_copy_entries(call) {
            check_created_entries(call, after)?;
        }
        check_vote_kept(call, after)?;

        self.check_vote_timer(call, after)?;
        self.record_untimed_vote(call);

        self.record_timers(call, after);
        self.check_former_leader_timer(call, after)
    }

    fn on_trigger(&mut self, call: &Call, after: &State) -> Result<(), Mistake> {
        match (&call.trigger, &call.reply) {
            (Trigger::Start, _) => {
                self.record_mut(call).volatile = Volatile::default();
                self.renew_promise(call);
                check_restored(call, after)?;
            }
            (&Trigger::ElectionTimeout { is_forced }, _) => self.record_timeout(call, is_forced),
            (Trigger::Request { from, request }, Some(reply)) => match &request.rpc {
                Rpc::RequestVote(request) => self.check_vote(call, after, *from, request, reply)?,
                Rpc::AppendEntries(request) => {
                    self.on_append(call, after, *from, request, reply)?;
                }
                Rpc::Custom => {}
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
            ) => self.on_reply(call, after, *from, &request.rpc, reply)?,
            (Trigger::ClientRequest(command), _) => self.on_command(call, after, *command)?,
            (Trigger::ClientRead(read), _) if call.result == true => {
                let index = self.acknowledged;
                self.record_mut(call).volatile.reads.insert(*read, index);
            }
            _ => {}
        }
        Ok(())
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

    fn on_append(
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

    fn on_reply(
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

    fn on_command(&mut self, call: &Call, after: &State, command: u64) -> Result<(), Mistake> {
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

/// Returns whether the call may take entries from the disk or from a request, rather than create
/// them.
fn may_copy_entries(call: &Call) -> bool {
    match &call.trigger {
        Trigger::Start => true,
        Trigger::Request { request, .. } => {
            call.reply.is_some() && !matches!(request.rpc, Rpc::RequestVote(_))
        }
        _ => false,
    }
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
