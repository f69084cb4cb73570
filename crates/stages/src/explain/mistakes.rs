//! Explains calls that break a rule of Figure 2 or of the API.

use raftworks_sim::{Role, ServerId};
use raftworks_view::describe::servers;

use super::history::{History, Record};
use super::panel::{role_value, vote_value};
use super::story::{Story, Target, cause, story};
use super::stuck;
use super::text::escape;
use crate::api::{AppendEntries, State, Timer, Trigger, command_text};
use crate::check::{Mistake, Persistent};
use crate::t;

pub(super) fn explain(history: &History<'_>, call: &Record, mistake: Mistake) -> Story {
    let term = call.after.term;
    let peer = call.peer().unwrap_or(call.server);
    match mistake {
        Mistake::TermIgnored(higher) => {
            let adoption = history
                .sender(call)
                .and_then(|sender| history.adoption(sender, higher));
            let has_moved = term != call.before.term;
            story!(
                call,
                "term-ignored",
                "rule-terms",
                higher,
                term,
                peer,
                has_moved
            )
            .flagging("currentTerm")
            .after(adoption)
            .with_context()
        }
        Mistake::CandidateKeptRole => {
            let campaign = history
                .up_to(call)
                .find(|record| record.is_campaign() && record.position < call.position);
            let old = call.before.term;
            story!(call, "candidate-keeps-role", "rule-terms", old, term)
                .flagging("role")
                .after(campaign)
        }
        Mistake::StayedCandidate(leader) => {
            let campaign = history.up_to(call).find(|record| record.is_campaign());
            let election = history
                .of(leader)
                .find(|record| record.is_elected() && record.after.term == term);
            let role = role_value(call.after.role);
            story!(call, "stays-candidate", "rule-follow", leader, role, term)
                .flagging("role")
                .after(campaign)
                .after(election)
        }
        Mistake::DeposedByStaleRequest => {
            let election = history.up_to(call).find(|record| record.is_elected());
            story!(
                call,
                "leader-resigns",
                "rule-terms",
                term = call.before.term
            )
            .flagging("role")
            .after(election)
        }
        Mistake::WrongField {
            rpc,
            field,
            found,
            expected,
        } => {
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
                _ => story,
            }
        }
        Mistake::SentWrongEntry(index) => {
            story!(call, "sent-wrong-entry", "rule-append-fields", index)
                .marking(Target::Sent("entries".to_owned()))
        }
        Mistake::WrongReplyTerm(found) => {
            story!(call, "wrong-reply-term", "rule-replies", found, term).with_context()
        }
        Mistake::AcceptedStaleRequest(old) => {
            let adoption = history.adoption(call, call.before.term);
            story!(
                call,
                "stale-request",
                "rule-stale-request",
                old,
                term = call.before.term,
                peer
            )
            .after(adoption)
            .with_context()
        }
        Mistake::VoteNotRecorded(candidate) => {
            let vote = vote_value(call.after.voted_for);
            let story = if candidate == call.server {
                story!(call, "own-vote-missing", "rule-campaign", vote, term)
            } else {
                story!(call, "vote-not-recorded", "rule-one-vote", vote, candidate)
            };
            story.flagging("votedFor").marking(Target::Handler)
        }
        Mistake::VoteForgotten(candidate) => {
            let vote = history.up_to(call).find(|record| {
                record.after.voted_for == Some(candidate)
                    && (record.before.term, record.before.voted_for) != (term, Some(candidate))
            });
            story!(call, "vote-forgotten", "rule-one-vote", term, candidate)
                .after(vote)
                .flagging("votedFor")
        }
        Mistake::NoTimerAfterLeading => {
            let mut calls = history.up_to(call);
            let end = calls.find(|record| record.sets(Timer::Election) || record.is_timeout());
            match end.unwrap_or(call) {
                end if end.sets(Timer::Election) => story!(end, "timer-stopped", "rule-timers"),
                end => story!(end, "leader-timer-not-reset", "rule-timers"),
            }
            .with_context()
        }
        Mistake::UnconfirmedRead(read) => {
            let arrival = history
                .up_to(call)
                .find(|record| record.trigger == Trigger::ClientRead(read));
            let majority = history.majority();
            let mut story = story!(call, "unconfirmed-read", "rule-read", read, majority);
            if call.before.role == Role::Leader && term > call.before.term {
                story = story.because(cause!("cause-read-higher-term", term));
            }
            story.after(arrival).with_context()
        }
        Mistake::EarlyRead { read, index } => early_read(history, call, read, index),
        Mistake::MismatchAccepted => mismatch(history, call),
        Mistake::EntryNotStored(index) => not_stored(history, call, index),
        Mistake::MisplacedEntry(index) => misplaced(history, call, index),
        Mistake::EntryCreatedWrongly(index) => {
            let found = call.after.log.term_at(index).unwrap_or_default();
            let story = match call.after.role {
                Role::Leader => story!(
                    call,
                    "entry-with-wrong-term",
                    "rule-command",
                    index,
                    found,
                    term
                ),
                role => story!(
                    call,
                    "entry-without-leader",
                    "rule-command",
                    index,
                    role = role_value(role)
                ),
            };
            story.flagging("log")
        }
        Mistake::AcknowledgedEntryRemoved(index) => {
            let story = story!(call, "removed-acknowledged", "rule-truncate", index, term);
            removal(history, call, index, story)
        }
        Mistake::OldTermCommitted(index) => old_term_commit(history, call, index),
        Mistake::AppliedUncommitted(index) => {
            story!(
                call,
                "applied-uncommitted",
                "rule-apply",
                index,
                commit = call.after.commit_index
            )
        }
        Mistake::AppliedWrongCommand(index) => {
            let command = call.after.log.get(index).and_then(|entry| entry.command);
            let expected = command.map_or("null".to_owned(), |command| {
                format!("\"{}\"", command_text(command))
            });
            story!(call, "applied-wrong-command", "rule-apply", index, expected)
        }
        Mistake::CommandNotAppended => {
            let has_grown = call.after.log.last_index() > call.before.log.last_index();
            let story = story!(call, "command-not-appended", "rule-command", has_grown);
            let last = call.after.log.last_index();
            if call
                .sent_appends()
                .any(|(_, request)| request.last_index() > last)
            {
                story
                    .because(cause!("cause-sent-but-gone"))
                    .with_rule(t!("rule-append-only"))
            } else {
                story
            }
            .flagging("log")
        }
        Mistake::CommandNotAccepted => story!(
            call,
            "command-not-accepted",
            "rule-command",
            result = result(call)
        ),
        // This never fails a stage, and its note has a text of its own.
        Mistake::VoteKeptTimer(_) => stuck::observation(history, &[call.server]),
        Mistake::EntryResent { follower, index } => resent(history, call, follower, index),
        Mistake::NotSaved(variable) => not_saved(history, call, variable),
        Mistake::NotRestored(variable) => not_restored(history, call, variable),
        Mistake::ReadNotAccepted(read) => {
            let arrival = history
                .up_to(call)
                .find(|record| record.trigger == Trigger::ClientRead(read));
            story!(call, "read-not-accepted", "rule-accept-read", read).after(arrival)
        }
        Mistake::StaleRead {
            read,
            applied,
            acknowledged,
        } => {
            let story = story!(call, "stale-read", "rule-read", applied, acknowledged);
            stale_read(history, call, read, acknowledged, story)
        }
    }
}

/// Describes the return value of `call`, as the object of a sentence.
pub(super) fn result(call: &Record) -> String {
    if call.result.is_null() {
        return t!("phrase-nothing").to_owned();
    }
    let json = raftworks_view::markup::shorten(&call.result.to_string(), 40);
    format!("`{}`", escape(&json.replace(char::is_control, " ")))
}

fn mismatch(history: &History<'_>, call: &Record) -> Story {
    let Some((_, request)) = call.append_request() else {
        return Story::default();
    };
    let index = request.prev_log_index;
    let expected = request.prev_log_term;
    let log = &call.before.log;
    let is_heartbeat = request.entries.is_empty();
    let story = if !call.agrees() {
        story!(call, "mismatch-stored", "rule-consistency").flagging("log")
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
        .flagging("log")
        .with_context()
}

fn misplaced(history: &History<'_>, call: &Record, index: u64) -> Story {
    let entry = call.after.log.get(index);
    let request = call.append_request().map(|(_, request)| request);
    let mut sent = request.into_iter().flat_map(AppendEntries::indexed_entries);
    let story = match sent.find(|&(_, sent_entry)| Some(sent_entry) == entry) {
        Some((proper, _))
            if [&call.before, &call.after]
                .iter()
                .all(|state| state.log.get(proper) == entry) =>
        {
            story!(call, "entry-duplicated", "rule-append", index, proper)
                .after_entry(history, proper, entry)
        }
        Some((proper, _)) => {
            let own = call.before.log.get(proper);
            story!(call, "entry-misplaced", "rule-append", index, proper)
                .after_entry(history, proper, own)
                .after_entry(history, proper, entry)
        }
        None => {
            let story = story!(call, "entry-altered", "rule-append", index);
            let log = &call.before.log;
            match (1..=log.last_index()).find(|&at| log.get(at) == entry) {
                Some(old) => story
                    .because(cause!("cause-entry-moved", old))
                    .with_rule(t!("rule-truncate")),
                None => story,
            }
        }
    };
    story.flagging("log").with_context()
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
        .flagging("log")
        .with_context()
}

pub(super) fn old_term_commit(history: &History<'_>, call: &Record, index: u64) -> Story {
    let entry = call.after.log.get(index);
    let term = call.after.term;
    let old = entry.map_or(0, |entry| entry.term);
    let is_rival = |record: &&Record| {
        let other = record.after.log.get(index).filter(|other| other.term > old);
        record.after.role == Role::Leader && other.is_some_and(|other| record.stores(index, other))
    };
    let election = history.up_to(call).find(|record| record.is_elected());
    story!(call, "old-term-commit", "rule-own-term", index, old, term)
        .after_entry(history, index, entry)
        .after(history.before(call).find(is_rival))
        .after(election)
        .flagging("commitIndex")
        .with_context()
}

fn resent(history: &History<'_>, call: &Record, follower: ServerId, index: u64) -> Story {
    let mut calls = history.in_term(call).into_iter();
    let ack = calls.find(|record| record.peer() == Some(follower) && record.receives_ack(index));
    let story = story!(call, "entry-resent", "rule-progress", follower, index)
        .after(ack)
        .marking(Target::Handler);
    let mut matches = call.after.match_index.iter();
    match matches.find(|&&(id, found)| id == follower && found < index) {
        Some((_, found)) => story.because(cause!("cause-match-behind", follower, found)),
        None => story,
    }
}

/// Returns the name of `variable`, and a description of its value in memory and on the disk.
fn persistent(variable: Persistent, state: &State) -> (&'static str, String, String) {
    let saved = state.saved.as_deref();
    let code = |value: String| format!("`{value}`");
    match variable {
        Persistent::Term => {
            let on_disk = saved.map_or(0, |saved| saved.term);
            ("currentTerm", state.term.to_string(), on_disk.to_string())
        }
        Persistent::Vote => {
            let on_disk = vote_value(saved.and_then(|saved| saved.voted_for));
            ("votedFor", code(vote_value(state.voted_for)), code(on_disk))
        }
        Persistent::Log(index) => {
            let entry = |term: Option<u64>| match term {
                Some(term) => t!("phrase-entry-of-term", index, term),
                None => t!("phrase-no-entry", index),
            };
            let on_disk = saved.and_then(|saved| saved.log.term_at(index));
            ("log", entry(state.log.term_at(index)), entry(on_disk))
        }
    }
}

fn not_saved(history: &History<'_>, call: &Record, variable: Persistent) -> Story {
    let (name, memory, disk) = persistent(variable, &call.after);
    let changes = |record: &Record| match variable {
        Persistent::Term => record.before.term != record.after.term,
        Persistent::Vote => {
            record.before.voted_for != record.after.voted_for
                || record.before.term != record.after.term
        }
        Persistent::Log(index) => record.before.log.get(index) != record.after.log.get(index),
    };
    let culprit = history
        .up_to(call)
        .find(|record| changes(record) || record.saves());
    let culprit = culprit.unwrap_or(call);
    let handler = culprit.handler();
    let cause = if culprit.saves() {
        cause!("cause-saved-too-early", handler, name)
    } else {
        cause!("cause-never-saved", handler, name)
    };
    let outcome = if changes(culprit) {
        t!("outcome-unsaved", name)
    } else {
        t!("outcome-saves").to_owned()
    };
    let action = match variable {
        _ if call.reply.is_some() && call.message_term().is_some() => "reply",
        Persistent::Log(_) => "commit",
        _ => "request",
    };
    story!(call, "not-saved", "rule-save", name, memory, disk, action)
        .because(cause)
        .after_outcome(culprit, outcome)
        .flagging(name)
        .marking(Target::Handler)
}

fn not_restored(history: &History<'_>, call: &Record, variable: Persistent) -> Story {
    let mut state = State::clone(&call.after);
    state.saved.clone_from(&call.before.saved);
    let (name, memory, disk) = persistent(variable, &state);
    let mut story = story!(call, "not-restored", "rule-restore", name, memory, disk);
    if let Some(save) = history.up_to(call).skip(1).find(|record| record.saves()) {
        story = story.after_outcome(save, t!("outcome-saves"));
    }
    story.flagging(name).with_context()
}

fn early_read(history: &History<'_>, call: &Record, read: u64, index: u64) -> Story {
    let term = call.after.term;
    let arrival = history
        .up_to(call)
        .find(|record| record.trigger == Trigger::ClientRead(read));
    let election = history.up_to(call).find(|record| record.is_elected());
    let mut story = story!(call, "early-read", "rule-read", read, index);
    if let Some(accepted) = arrival.map(|record| record.before.term)
        && accepted != term
    {
        story = story.because(cause!("cause-read-from-old-term", accepted, term));
    }
    story.after(arrival).after(election).with_context()
}

fn stale_read(history: &History<'_>, call: &Record, read: u64, index: u64, story: Story) -> Story {
    let server = call.server;
    let term = call.after.term;
    let calls = history.since_start(call).into_iter();
    let calls: Vec<_> = calls
        .skip_while(|record| record.trigger != Trigger::ClientRead(read))
        .collect();
    let arrival = calls.first().copied().unwrap_or(call);
    let successor = history
        .before(arrival)
        .find(|record| record.is_elected() && record.after.term > term);
    // A reply confirms the leadership only if its request was sent after the read arrived.
    let is_early = |reply: &&&Record| {
        let request = history
            .sender(reply)
            .and_then(|responder| history.sender(responder));
        reply.receives_ack(0) && request.is_some_and(|request| request.position < arrival.position)
    };
    let acks = calls.iter().filter(|record| record.receives_ack(0));
    let followers = call.with_peers(acks.copied());
    let leader = successor.map_or(server, |election| election.server);
    let cause = match (successor, calls.iter().rfind(is_early)) {
        _ if call.before.role == Role::Leader && term > call.before.term => {
            cause!("cause-read-higher-term", term)
        }
        _ if call.after.role != Role::Leader => cause!("cause-read-by-follower", server),
        _ if arrival.before.term != term => {
            let accepted = arrival.before.term;
            cause!("cause-read-from-old-term", accepted, term)
        }
        (Some(_), Some(_)) => cause!("cause-read-old-replies", leader),
        (Some(_), None) if followers.len() > 1 => {
            let confirmed = servers(&followers);
            let majority = history.majority();
            cause!("cause-read-minority", leader, confirmed, majority)
        }
        (Some(_), None) => cause!("cause-read-unconfirmed", leader, server),
        (None, _) => {
            let is_new = call.after.log.term_at(call.after.commit_index) != Some(term);
            cause!("cause-read-not-applied", server, is_new)
        }
    };
    let election = calls.iter().copied().rfind(|record| record.is_elected());
    let story = story.because(cause).after(successor).after([arrival]);
    let mut story = story.after(election);
    let mut earlier = history.calls.iter().take(arrival.position);
    if let Some(write) = earlier.find(|record| record.applied().any(|applied| applied == index)) {
        story = story.after_outcome(write, t!("outcome-applies", index));
    }
    story.with_context()
}
