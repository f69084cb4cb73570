//! Explains calls that break a rule of Figure 2 or of the API.

mod disk;
mod reads;

use raftworks_sim::{Role, ServerId};

use super::history::History;
use super::record::Record;
use super::story::{Story, Target, cause, story};
use super::stuck;
use super::text::escape;
use super::variables::{Variable, role_value, vote_value};
use crate::api::{Timer, command_text};
use crate::check::Mistake;
use crate::t;

/// The length at which a handler's return value is cut off.
const MAX_RESULT_CHARS: usize = 40;

pub(super) fn explain(history: &History<'_>, call: &Record, mistake: Mistake) -> Story {
    let term = call.after.term;
    match mistake {
        Mistake::TermIgnored(higher) => term_ignored(history, call, higher),
        Mistake::CandidateKeptRole => candidate_kept_role(history, call),
        Mistake::StayedCandidate(leader) => stayed_candidate(history, call, leader),
        Mistake::DeposedByStaleRequest => {
            let term = call.before.term;
            story!(call, "leader-resigns", "rule-terms", term)
                .flagging(Variable::Role)
                .after(history.election(call))
        }
        Mistake::WrongField {
            rpc,
            field,
            found,
            expected,
        } => wrong_field(call, rpc, field, found, expected),
        Mistake::SentWrongEntry(index) => {
            story!(call, "sent-wrong-entry", "rule-append-fields", index)
                .marking(Target::Sent("entries".to_owned()))
        }
        Mistake::WrongReplyTerm(found) => {
            story!(call, "wrong-reply-term", "rule-replies", found, term).with_context()
        }
        Mistake::AcceptedStaleRequest(old) => stale_request(history, call, old),
        Mistake::VoteNotRecorded(candidate) => vote_not_recorded(call, candidate),
        Mistake::VoteForgotten(candidate) => vote_forgotten(history, call, candidate),
        // This never fails a stage, and its note has a text of its own.
        Mistake::VoteKeptTimer(_) => stuck::observation(history, &[call.server]),
        Mistake::NoTimerAfterLeading => no_timer(history, call),
        Mistake::MismatchAccepted => mismatch(history, call),
        Mistake::EntryNotStored(index) => not_stored(history, call, index),
        Mistake::MisplacedEntry(index) => misplaced(history, call, index),
        Mistake::EntryCreatedWrongly(index) => created_wrongly(call, index),
        Mistake::AcknowledgedEntryRemoved(index) => {
            let story = story!(call, "removed-acknowledged", "rule-truncate", index, term);
            removal(history, call, index, story)
        }
        Mistake::OldTermCommitted(index) => old_term_commit(history, call, index),
        Mistake::AppliedUncommitted(index) => {
            let commit = call.after.commit_index;
            story!(call, "applied-uncommitted", "rule-apply", index, commit)
        }
        Mistake::AppliedWrongCommand(index) => wrong_command(call, index),
        Mistake::CommandNotAppended => command_not_appended(call),
        Mistake::CommandNotAccepted => {
            let result = describe_result(call);
            story!(call, "command-not-accepted", "rule-command", result)
        }
        Mistake::EntryResent { follower, index } => resent(history, call, follower, index),
        Mistake::NotSaved(variable) => disk::not_saved(history, call, variable),
        Mistake::NotRestored(variable) => disk::not_restored(history, call, variable),
        Mistake::ReadNotAccepted(read) => {
            story!(call, "read-not-accepted", "rule-accept-read", read)
                .after(history.read_arrival(call, read))
        }
        Mistake::StaleRead {
            read,
            applied,
            acknowledged,
        } => reads::stale_read(history, call, read, applied, acknowledged),
        Mistake::UnconfirmedRead(read) => reads::unconfirmed_read(history, call, read),
        Mistake::EarlyRead { read, index } => reads::early_read(history, call, read, index),
    }
}

/// Describes the return value of `call`, as the object of a sentence.
pub(super) fn describe_result(call: &Record) -> String {
    if call.result.is_null() {
        return t!("phrase-nothing").to_owned();
    }
    let json = raftworks_view::markup::shorten(&call.result.to_string(), MAX_RESULT_CHARS);
    format!("`{}`", escape(&json.replace(char::is_control, " ")))
}

fn message_sender(call: &Record) -> ServerId {
    call.peer()
        .expect("this mistake occurs only while handling a message")
}

fn term_ignored(history: &History<'_>, call: &Record, higher: u64) -> Story {
    let term = call.after.term;
    let peer = message_sender(call);
    let has_moved = term != call.before.term;
    let adoption = history
        .sender(call)
        .and_then(|sender| history.adoption(sender, higher));

    story!(
        call,
        "term-ignored",
        "rule-terms",
        higher,
        term,
        peer,
        has_moved
    )
    .flagging(Variable::CurrentTerm)
    .after(adoption)
    .with_context()
}

fn candidate_kept_role(history: &History<'_>, call: &Record) -> Story {
    let old = call.before.term;
    let term = call.after.term;
    let campaign = history
        .up_to(call)
        .find(|record| record.is_campaign() && record.position < call.position);

    story!(call, "candidate-keeps-role", "rule-terms", old, term)
        .flagging(Variable::Role)
        .after(campaign)
}

fn stayed_candidate(history: &History<'_>, call: &Record, leader: ServerId) -> Story {
    let term = call.after.term;
    let role = role_value(call.after.role);
    let campaign = history.up_to(call).find(|record| record.is_campaign());
    let election = history
        .of(leader)
        .find(|record| record.is_elected() && record.after.term == term);

    story!(call, "stays-candidate", "rule-follow", leader, role, term)
        .flagging(Variable::Role)
        .after(campaign)
        .after(election)
}

fn wrong_field(call: &Record, rpc: &str, field: &str, found: u64, expected: u64) -> Story {
    let story = story!(
        call,
        "wrong-field",
        "rule-append-fields",
        rpc,
        field,
        found,
        expected
    )
    .marking(Target::Sent(field.to_owned()));
    match rpc {
        "RequestVote" => story.with_rule(t!("rule-vote-fields")),
        // AppendEntries is the only other RPC whose fields are checked.
        _ => story,
    }
}

fn stale_request(history: &History<'_>, call: &Record, old: u64) -> Story {
    let term = call.before.term;
    let peer = message_sender(call);
    story!(call, "stale-request", "rule-stale-request", old, term, peer)
        .after(history.adoption(call, term))
        .with_context()
}

fn vote_not_recorded(call: &Record, candidate: ServerId) -> Story {
    let term = call.after.term;
    let vote = vote_value(call.after.voted_for);
    let story = if candidate == call.server {
        story!(call, "own-vote-missing", "rule-campaign", vote, term)
    } else {
        story!(call, "vote-not-recorded", "rule-one-vote", vote, candidate)
    };
    story.flagging(Variable::VotedFor).marking(Target::Handler)
}

fn vote_forgotten(history: &History<'_>, call: &Record, candidate: ServerId) -> Story {
    let term = call.after.term;
    let vote = history.up_to(call).find(|record| {
        record.after.voted_for == Some(candidate)
            && (record.before.term, record.before.voted_for) != (term, Some(candidate))
    });
    story!(call, "vote-forgotten", "rule-one-vote", term, candidate)
        .after(vote)
        .flagging(Variable::VotedFor)
}

/// Blames the call in which the election timer was stopped or fired for the last time.
fn no_timer(history: &History<'_>, call: &Record) -> Story {
    let end = history
        .up_to(call)
        .find(|record| record.sets(Timer::Election) || record.is_timeout())
        .unwrap_or(call);
    let story = if end.sets(Timer::Election) {
        story!(end, "timer-stopped", "rule-timers")
    } else {
        story!(end, "leader-timer-not-reset", "rule-timers")
    };
    story.with_context()
}

fn created_wrongly(call: &Record, index: u64) -> Story {
    let story = if call.after.role == Role::Leader {
        let found = call.after.log.term_at(index).unwrap_or_default();
        let term = call.after.term;
        story!(
            call,
            "entry-with-wrong-term",
            "rule-command",
            index,
            found,
            term
        )
    } else {
        let role = role_value(call.after.role);
        story!(call, "entry-without-leader", "rule-command", index, role)
    };
    story.flagging(Variable::Log)
}

fn wrong_command(call: &Record, index: u64) -> Story {
    let expected = match call.after.log.get(index).and_then(|entry| entry.command) {
        Some(command) => format!("\"{}\"", command_text(command)),
        None => "null".to_owned(),
    };
    story!(call, "applied-wrong-command", "rule-apply", index, expected)
}

fn command_not_appended(call: &Record) -> Story {
    let last = call.after.log.last_index();
    let has_grown = last > call.before.log.last_index();
    let story =
        story!(call, "command-not-appended", "rule-command", has_grown).flagging(Variable::Log);

    if call
        .sent_appends()
        .any(|(_, request)| request.last_index() > last)
    {
        return story
            .because(cause!("cause-sent-but-gone"))
            .with_rule(t!("rule-append-only"));
    }
    story
}

fn mismatch(history: &History<'_>, call: &Record) -> Story {
    let (_, request) = call
        .append_request()
        .expect("a mismatch occurs only in AppendEntries");
    let index = request.prev_log_index;
    let expected = request.prev_log_term;
    let log = &call.before.log;
    let is_heartbeat = request.entries.is_empty();

    let story = if !call.agrees() {
        story!(call, "mismatch-stored", "rule-consistency").flagging(Variable::Log)
    } else if let Some(found) = log.term_at(index) {
        story!(
            call,
            "mismatch-term",
            "rule-consistency",
            index,
            expected,
            found,
            is_heartbeat
        )
    } else {
        story!(
            call,
            "mismatch-gap",
            "rule-consistency",
            index,
            last = log.last_index(),
            is_heartbeat
        )
    };

    let theirs = history
        .sender(call)
        .and_then(|sender| sender.after.log.get(index));
    story
        .after_entry(history, index, log.get(index))
        .after_entry(history, index, theirs)
        .with_context()
}

fn not_stored(history: &History<'_>, call: &Record, index: u64) -> Story {
    let theirs = history
        .sender(call)
        .and_then(|sender| sender.after.log.get(index));
    let story = match call.after.log.get(index).zip(theirs) {
        Some((own, theirs)) if own.term != theirs.term => story!(
            call,
            "conflict-kept",
            "rule-truncate",
            index,
            found = own.term,
            expected = theirs.term
        )
        .after_entry(history, index, Some(own)),
        _ => story!(call, "entry-not-stored", "rule-append", index),
    };

    story
        .after_entry(history, index, theirs)
        .flagging(Variable::Log)
        .with_context()
}

fn misplaced(history: &History<'_>, call: &Record, index: u64) -> Story {
    let entry = call.after.log.get(index);
    let sent = call.append_request().and_then(|(_, request)| {
        request
            .indexed_entries()
            .find(|&(_, sent_entry)| Some(sent_entry) == entry)
    });
    let is_kept_at =
        |proper| call.before.log.get(proper) == entry && call.after.log.get(proper) == entry;

    let story = match sent {
        Some((proper, _)) if is_kept_at(proper) => {
            story!(call, "entry-duplicated", "rule-append", index, proper)
                .after_entry(history, proper, entry)
        }
        Some((proper, _)) => {
            let own = call.before.log.get(proper);
            story!(call, "entry-misplaced", "rule-append", index, proper)
                .after_entry(history, proper, own)
                .after_entry(history, proper, entry)
        }
        None => altered(call, index),
    };
    story.flagging(Variable::Log).with_context()
}

/// Explains a new entry at `index` that equals none of the request's.
fn altered(call: &Record, index: u64) -> Story {
    let entry = call.after.log.get(index);
    let story = story!(call, "entry-altered", "rule-append", index);

    let log = &call.before.log;
    match (1..=log.last_index()).find(|&old| log.get(old) == entry) {
        Some(old) => story
            .because(cause!("cause-entry-moved", old))
            .with_rule(t!("rule-truncate")),
        None => story,
    }
}

/// Completes the story of a call that has removed the entry at `index`.
pub(super) fn removal(history: &History<'_>, call: &Record, index: u64, story: Story) -> Story {
    let log = &call.before.log;
    let story = match call.append_request() {
        Some((_, request)) if !call.agrees() => story.because(cause!(
            "cause-removed-on-refusal",
            index = request.prev_log_index
        )),
        Some(_) if call.conflict().is_none() => story.because(cause!("cause-no-conflict")),
        _ => story,
    };
    story
        .after_entry(history, index, log.get(index))
        .flagging(Variable::Log)
        .with_context()
}

pub(super) fn old_term_commit(history: &History<'_>, call: &Record, index: u64) -> Story {
    let entry = call.after.log.get(index);
    let term = call.after.term;
    let old = entry.map_or(0, |entry| entry.term);

    // As in Figure 8, a leader with a newer entry at this index could overwrite this one.
    let is_rival = |record: &&Record| {
        let other = record.after.log.get(index).filter(|other| other.term > old);
        record.after.role == Role::Leader && other.is_some_and(|other| record.stores(index, other))
    };

    story!(call, "old-term-commit", "rule-own-term", index, old, term)
        .after_entry(history, index, entry)
        .after(history.before(call).find(is_rival))
        .after(history.election(call))
        .flagging(Variable::CommitIndex)
        .with_context()
}

fn resent(history: &History<'_>, call: &Record, follower: ServerId, index: u64) -> Story {
    let ack = history
        .in_term(call)
        .into_iter()
        .find(|record| record.peer() == Some(follower) && record.receives_ack(index));
    let story = story!(call, "entry-resent", "rule-progress", follower, index)
        .after(ack)
        .marking(Target::Handler);

    match call
        .after
        .match_index
        .iter()
        .find(|&&(id, found)| id == follower && found < index)
    {
        Some((_, found)) => story.because(cause!("cause-match-behind", follower, found)),
        None => story,
    }
}
