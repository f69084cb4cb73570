//! Finds out why a cluster with a leader does not complete a command or a read.

use raftworks_sim::{Role, ServerId};

use super::Recovery;
use super::heartbeats::{is_from, silence};
use crate::api::{AppendEntries, Trigger};
use crate::explain::history::History;
use crate::explain::mistakes::describe_result;
use crate::explain::record::Record;
use crate::explain::story::{Story, cause, story};
use crate::explain::variables::Variable;
use crate::t;

/// The requests that one follower has received from the last leader, in that leader's term.
struct Exchange<'a> {
    history: &'a History<'a>,
    election: &'a Record,
    follower: ServerId,
    requests: Vec<(&'a Record, &'a AppendEntries)>,
}

impl<'a> Exchange<'a> {
    fn new(history: &'a History<'a>, leader: ServerId, follower: ServerId) -> Option<Self> {
        let election = history.of(leader).rfind(|call| call.is_elected())?;
        let requests = history
            .of(follower)
            .filter(|call| is_from(call, leader, election.after.term))
            .filter_map(|call| call.append_request().map(|(_, request)| (call, request)))
            .collect();
        Some(Exchange {
            history,
            election,
            follower,
            requests,
        })
    }

    /// Returns the longest run of requests at the end that all satisfy `is_included`.
    fn tail(
        &self,
        is_included: impl Fn(&Record, &AppendEntries) -> bool,
    ) -> &[(&'a Record, &'a AppendEntries)] {
        let other = self
            .requests
            .iter()
            .rposition(|(call, request)| !is_included(call, request));
        &self.requests[other.map_or(0, |position| position + 1)..]
    }

    /// Returns the leader's call that handles the reply of `call`.
    fn reply_to(&self, call: &Record) -> Option<&'a Record> {
        let history = self.history;
        history.calls[call.position..].iter().find(|record| {
            record.append_reply().is_some()
                && history
                    .sender(record)
                    .is_some_and(|sender| sender.position == call.position)
        })
    }

    /// Explains a leader that has stopped sending, or whose requests are all refused.
    fn breakdown(&self) -> Option<Story> {
        let end = self.history.failure.time;
        silence(self.history, self.election, self.follower, end).or_else(|| self.refusals())
    }

    fn refusals(&self) -> Option<Story> {
        let refused = self.tail(|call, _| !call.agrees());
        let leader = self.election.server;
        let follower = self.follower;
        let count = refused.len();

        if let Some((call, request)) = refused.iter().find(|(call, _)| call.refuses_match()) {
            let index = request.prev_log_index;
            let term = request.prev_log_term;
            let story = story!(
                call,
                "append-refused",
                "rule-consistency",
                leader,
                index,
                term
            );
            return Some(story.after([self.election]));
        }

        let index = refused
            .iter()
            .map(|(_, request)| request.prev_log_index)
            .min()?;
        let (refusal, call) = refused
            .iter()
            .filter(|(_, request)| request.prev_log_index == index)
            .find_map(|(refusal, _)| Some((*refusal, self.reply_to(refusal)?)))?;

        let mut story = story!(call, "no-back-off", "rule-back-off", follower, count, index);
        // Before log repair, a leader never needs to go back.
        if self.history.replay.plan.stage.has_one_leader() {
            story = story
                .because(cause!("cause-unacknowledged", index))
                .with_rule(t!("rule-progress"));
        }

        let outcome = match refusal.before.log.term_at(index) {
            Some(term) => t!("outcome-refuses-conflict", index, term),
            None => t!("outcome-refuses-gap", index),
        };
        Some(story.after_outcome(refusal, outcome).with_context())
    }
}

/// Explains why `follower` keeps refusing the requests of `leader`, if it does.
pub(in crate::explain) fn endless_refusals(
    history: &History<'_>,
    leader: ServerId,
    follower: ServerId,
) -> Option<Story> {
    Exchange::new(history, leader, follower)?.refusals()
}

pub(super) fn append(recovery: &Recovery<'_>, leader: ServerId) -> Option<Story> {
    let call = recovery.calls().find(|call| {
        let is_command = matches!(call.trigger, Trigger::ClientRequest(_));
        is_command
            && call.server == leader
            && call.before.role == Role::Leader
            && call.result != true
    })?;

    let result = describe_result(call);
    let story = story!(call, "command-refused", "rule-command", result);
    Some(story.after(recovery.history.election(call)))
}

/// Explains why `follower` lacks an entry of `leader` up to `awaited`.
pub(super) fn replicate(
    history: &History<'_>,
    leader: ServerId,
    follower: ServerId,
    awaited: u64,
) -> Option<Story> {
    let exchange = Exchange::new(history, leader, follower)?;
    if let Some(story) = exchange.breakdown() {
        return Some(story);
    }

    let leader_log = &history.of(leader).next_back()?.after.log;
    let follower_log = &history.of(follower).next_back()?.after.log;
    let index = leader_log
        .first_difference(follower_log)
        .filter(|&index| index <= awaited)?;

    let omits_entry = |call: &Record, request: &AppendEntries| {
        let had_entry = history
            .sender(call)
            .is_some_and(|sender| sender.after.log.last_index() >= index);
        had_entry && request.last_index() < index
    };
    let requests = exchange.tail(omits_entry);
    let &(first, request) = requests
        .iter()
        .find(|(call, request)| request.entries.is_empty() || call.agrees())?;
    let count = requests.len();

    let story = if request.entries.is_empty() {
        story!(
            history.sender(first)?,
            "entry-not-sent",
            "rule-send-entries",
            follower,
            index,
            count
        )
    } else {
        let call = exchange.reply_to(first)?;
        let acknowledged = request.last_index();
        story!(
            call,
            "no-advance",
            "rule-progress",
            follower,
            index,
            acknowledged,
            count
        )
    };

    Some(
        story
            .after_entry(history, index, leader_log.get(index))
            .with_context(),
    )
}

/// Explains why `leader` has not committed an entry of its term that a majority has acknowledged.
pub(super) fn leader_commit(history: &History<'_>, leader: ServerId) -> Option<Story> {
    let last = history.of(leader).next_back()?;
    let state = &last.after;
    let index = (state.commit_index + 1..=state.log.last_index())
        .find(|&index| state.log.term_at(index) == Some(state.term))?;
    let acks = history.quorum(
        history
            .in_term(last)
            .into_iter()
            .filter(|call| call.receives_ack(index)),
    )?;

    // The reply that completed the majority should have caused the commit.
    let call = *acks.last()?;
    let count = acks.len() + 1;
    let size = history.size();
    let commit = call.after.commit_index;
    let story = story!(
        call,
        "not-committed",
        "rule-leader-commit",
        index,
        count,
        size,
        commit
    );

    let low_match = call
        .after
        .match_index
        .iter()
        .find(|(id, found)| Some(*id) == call.peer() && *found < index);
    let is_next_entry_old = state
        .log
        .term_at(commit + 1)
        .is_some_and(|term| term < state.term);
    let story = match low_match {
        Some((follower, found)) => story
            .because(cause!("cause-match-behind", follower, found))
            .with_rule(t!("rule-progress"))
            .flagging(Variable::MatchIndex),
        None if is_next_entry_old => story
            .because(cause!("cause-old-entry-first", index = commit + 1))
            .with_rule(t!("rule-own-term"))
            .flagging(Variable::CommitIndex),
        None => story.flagging(Variable::CommitIndex),
    };

    Some(
        story
            .after(history.election(call))
            .after_entry(history, index, state.log.get(index))
            .after(acks),
    )
}

/// Explains why the `commitIndex` of `follower` is below `awaited`.
pub(super) fn follower_commit(
    history: &History<'_>,
    leader: ServerId,
    follower: ServerId,
    awaited: u64,
) -> Option<Story> {
    let exchange = Exchange::new(history, leader, follower)?;
    if let Some(story) = exchange.breakdown() {
        return Some(story);
    }

    let index = awaited.min(history.of(follower).next_back()?.after.commit_index + 1);
    let commit = history
        .of(leader)
        .find(|call| call.after.commit_index >= index)?;
    // Only a request that was sent after the leader's commit is expected to announce it.
    let is_informed = |call: &Record| {
        history
            .sender(call)
            .is_some_and(|sender| sender.position > commit.position)
    };
    let requests = exchange.tail(|call, _| call.agrees() && is_informed(call));

    // A request commits only up to its own last entry (Figure 2).
    let sufficient = requests
        .iter()
        .find(|(_, request)| request.leader_commit.min(request.last_index()) >= index);
    let story = if let Some((call, request)) = sufficient {
        commit_ignored(call, request)
    } else {
        let (call, request) = requests.first()?;
        commit_withheld(history.sender(call)?, request, follower, index)
    };
    Some(story.after([commit]))
}

/// Blames the follower's `call`, whose `request` should have raised its `commitIndex`.
fn commit_ignored(call: &Record, request: &AppendEntries) -> Story {
    let sent = request.leader_commit;
    let own = call.after.commit_index;
    let is_heartbeat = request.entries.is_empty();
    story!(
        call,
        "commit-ignored",
        "rule-follower-commit",
        sent,
        own,
        is_heartbeat
    )
    .flagging(Variable::CommitIndex)
}

/// Blames the leader's `call`, whose `request` does not let `follower` commit `index`.
fn commit_withheld(
    call: &Record,
    request: &AppendEntries,
    follower: ServerId,
    index: u64,
) -> Story {
    let sent = request.leader_commit;
    if sent < index {
        return story!(
            call,
            "commit-not-sent",
            "rule-append-fields",
            follower,
            index,
            sent
        );
    }

    let covered = request.last_index();
    story!(
        call,
        "commit-not-covered",
        "rule-send-entries",
        follower,
        index,
        covered
    )
}

/// Explains a committed command that `server` has not applied.
pub(super) fn apply(history: &History<'_>, server: ServerId) -> Option<Story> {
    let last = history.of(server).next_back()?;
    let calls = history.since_start(last);
    let applied = calls
        .iter()
        .flat_map(|call| call.applied())
        .max()
        .unwrap_or(0);

    let has_command = |index| {
        last.after
            .log
            .get(index)
            .is_some_and(|entry| entry.command.is_some())
    };
    let index = (applied + 1..=last.after.commit_index).find(|&index| has_command(index))?;

    let call = calls.iter().find(|call| call.after.commit_index >= index)?;
    let story = story!(
        call,
        "not-applied",
        "rule-apply",
        index,
        commit = call.after.commit_index
    );
    Some(story.after_entry(history, index, call.after.log.get(index)))
}

/// Explains a leader that refuses reads, or does not answer one that it has accepted.
pub(super) fn read(recovery: &Recovery<'_>, leader: ServerId) -> Option<Story> {
    let history = recovery.history;
    let election = history.of(leader).rfind(|call| call.is_elected())?;
    let calls = || {
        recovery
            .calls()
            .filter(|call| call.server == leader && call.position > election.position)
    };
    let reads = || calls().filter(|call| matches!(call.trigger, Trigger::ClientRead(_)));
    let state = &calls().next_back()?.after;
    let lacks_entry = state.log.last_term() != state.term;

    let Some(read) = reads().find(|call| call.result == true) else {
        let call = reads().next()?;
        let story = story!(
            call,
            "read-refused",
            "rule-read",
            result = describe_result(call),
            lacks_entry
        );
        return Some(story.after([election]));
    };

    // A read waits for the leader's first commit.
    let has_committed = state.log.term_at(state.commit_index) == Some(state.term);
    if !has_committed && let Some(story) = leader_commit(history, leader) {
        return Some(story);
    }

    let confirms = |reply: &&Record| {
        reply.receives_confirmation()
            && history
                .requester(reply)
                .is_some_and(|request| request.position >= read.position)
    };
    let acks = history.quorum(calls().filter(confirms))?;

    let mut story = story!(acks.last()?, "read-not-answered", "rule-read");
    if lacks_entry {
        story = story
            .because(cause!("cause-no-own-entry", term = state.term))
            .with_rule(t!("rule-no-op"));
    }
    Some(story.after([election, read]).after(acks))
}
