//! The rules on the calls to `send`, `apply` and `answer`.

use raftworks_sim::{Role, ServerId};

use super::RuleChecker;
use crate::api::{AppendEntries, Call, EffectKind, RequestVote, Rpc, State};
use crate::check::Mistake;

/// The time after which a leader must have stopped sending an acknowledged entry. It is shorter
/// than the client's request timeout, after which a retry ends the idle period.
const RESEND_LIMIT_US: u64 = 300_000;

impl RuleChecker {
    pub(super) fn on_effect(
        &mut self,
        call: &Call,
        after: &State,
        effect: &EffectKind,
    ) -> Result<(), Mistake> {
        match *effect {
            EffectKind::Send(to, ref request) => self.check_send(call, after, to, &request.rpc),
            EffectKind::Apply(index, command) => self.on_apply(call, after, index, command),
            EffectKind::Answer(read) => self.on_answer(call, after, read),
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

    fn on_apply(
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
    fn on_answer(&mut self, call: &Call, after: &State, read: u64) -> Result<(), Mistake> {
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
