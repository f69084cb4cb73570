//! Finds out why a leader loses its followers although the network works.

use raftworks_sim::{Role, ServerId, Time};
use raftworks_view::i18n::duration;

use crate::api::Timer;
use crate::explain::history::History;
use crate::explain::record::Record;
use crate::explain::story::{Story, cause, story};
use crate::explain::variables::Variable;

/// Returns the first call of `servers` that ends the leadership won in `election`.
pub(super) fn end_of_term<'h>(
    history: &'h History<'_>,
    servers: &[ServerId],
    election: &Record,
) -> Option<&'h Record> {
    history.calls[election.position..].iter().find(|call| {
        let has_quit = call.server == election.server && call.after.role != Role::Leader;
        servers.contains(&call.server) && (call.after.term > election.after.term || has_quit)
    })
}

/// Explains the end of the leadership won in `election`. Returns `None` if it was merely unlucky.
pub(super) fn challenge(
    history: &History<'_>,
    servers: &[ServerId],
    election: &Record,
) -> Option<Story> {
    let leader = election.server;
    let term = election.after.term;
    let call = end_of_term(history, servers, election)?;

    let story = if call.server == leader {
        resignation(call)?
    } else if call.is_timeout() || call.is_campaign() {
        timer_ignored(history, call, leader, term)
            .or_else(|| silence(history, election, call.server, call.time))?
    } else {
        return None;
    };
    Some(story.after([election]))
}

/// Explains why `follower` does not follow `leader` at the end.
pub(super) fn not_following(
    history: &History<'_>,
    leader: ServerId,
    follower: ServerId,
) -> Option<Story> {
    let election = history.of(leader).rfind(|call| call.is_elected())?;
    let story = silence(history, election, follower, history.failure.time)?;
    Some(story.after([election]))
}

/// Returns whether `call` handles AppendEntries from `leader` in `term`.
pub(super) fn is_from(call: &Record, leader: ServerId, term: u64) -> bool {
    matches!(call.append_request(), Some((from, request)) if (from, request.term) == (leader, term))
}

/// Explains a leader that gives up its role without having seen a higher term.
fn resignation(call: &Record) -> Option<Story> {
    let term = call.before.term;
    if call.message_term().is_some_and(|seen| seen > term) {
        return None;
    }

    let story = if call.is_timeout() {
        story!(call, "leader-times-out", "rule-leader-timeout", term)
    } else {
        story!(call, "leader-resigns", "rule-terms", term)
    };
    Some(story.flagging(Variable::Role))
}

/// Explains a `timeout` soon after a request from the leader.
fn timer_ignored(
    history: &History<'_>,
    timeout: &Record,
    leader: ServerId,
    term: u64,
) -> Option<Story> {
    let call = history
        .up_to(timeout)
        .find(|record| is_from(record, leader, term))?;
    let gap_us = timeout.time.0 - call.time.0;
    if gap_us >= history.min_timeout_us() {
        return None;
    }

    let gap = duration(gap_us);
    match call.timer_delay_us(Timer::Election) {
        None => {
            let story = story!(call, "heartbeat-ignored", "rule-follow", leader, gap);
            Some(if call.agrees() {
                story
            } else {
                story.because(cause!("cause-leader-refused"))
            })
        }
        Some(delay_us) if delay_us < history.min_timeout_us() => Some(story!(
            call,
            "timeout-too-short",
            "rule-random-timeout",
            delay = duration(delay_us)
        )),
        Some(_) => None,
    }
}

/// Explains why the leader from `election` has sent `follower` nothing for a while before `end`.
pub(super) fn silence(
    history: &History<'_>,
    election: &Record,
    follower: ServerId,
    end: Time,
) -> Option<Story> {
    let calls: Vec<_> = history
        .of(election.server)
        .skip_while(|call| call.position < election.position)
        .take_while(|call| call.time <= end && call.after.role == Role::Leader)
        .collect();
    let sent = calls
        .iter()
        .rfind(|call| call.append_to(follower).is_some());
    let since = sent.map_or(election.time, |call| call.time);

    // A gap that is well below the shortest election timeout does not explain a lost follower.
    let harmless_gap_us = history.min_timeout_us() * 2 / 3;
    if end < since.after_us(harmless_gap_us) {
        return None;
    }

    let gap = duration(end.0 - since.0);
    if let Some(call) = calls
        .iter()
        .find(|call| call.is_tick() && call.time > since)
    {
        return Some(story!(
            call,
            "heartbeat-not-sent",
            "rule-heartbeats",
            follower,
            gap
        ));
    }

    // From here on, the heartbeat timer has not fired in the gap.
    let last_timer_call = calls
        .iter()
        .rfind(|call| call.is_tick() || call.sets(Timer::Heartbeat));
    Some(match last_timer_call {
        Some(call) => late_heartbeat_timer(call, follower, &gap),
        None if sent.is_none() => {
            story!(election, "no-heartbeats", "rule-heartbeats", follower, gap)
        }
        None => story!(
            election,
            "heartbeat-timer-not-set",
            "rule-heartbeats",
            follower,
            gap
        ),
    })
}

fn late_heartbeat_timer(call: &Record, follower: ServerId, gap: &str) -> Story {
    match call.timer_delay_us(Timer::Heartbeat) {
        None => story!(
            call,
            "heartbeat-timer-not-reset",
            "rule-heartbeats",
            follower,
            gap
        ),
        Some(delay_us) => {
            let delay = duration(delay_us);
            story!(
                call,
                "heartbeat-too-late",
                "rule-heartbeats",
                follower,
                gap,
                delay
            )
        }
    }
}
