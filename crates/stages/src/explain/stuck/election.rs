//! Finds out why no server wins an election.

use std::collections::BTreeMap;

use raftworks_sim::Role;
use raftworks_view::describe::servers;
use raftworks_view::i18n::duration;

use super::{LONG_US, Recovery};
use crate::api::{Rpc, STOPPED_US, Timer};
use crate::check::RECOVERY_LIMIT_US;
use crate::explain::history::{History, Record};
use crate::explain::panel::{role_value, vote_value};
use crate::explain::story::{Story, cause, story};
use crate::explain::violations::log_end;
use crate::{Stage, t};

/// The round-trip time in the recovery phase.
const ROUND_TRIP_US: u64 = 20_000;

pub(super) fn diagnose(recovery: &Recovery<'_>) -> Option<Story> {
    let patterns: [fn(&Recovery<'_>) -> Option<Story>; 9] = [
        idle_timeout,
        votes_ignored,
        wrong_refusal,
        dead_timer,
        long_timeout,
        restarted_timer,
        short_timeouts,
        equal_timeouts,
        no_campaign,
    ];
    patterns.iter().find_map(|pattern| pattern(recovery))
}

/// Finds a server whose latest timeouts have all failed to start a proper election.
fn idle_timeout(recovery: &Recovery<'_>) -> Option<Story> {
    let history = recovery.history;
    // If the code polls and does campaign at times, a single idle timeout proves nothing.
    let may_idle = history.polls_timeout();
    let stories = recovery.non_leaders().filter_map(|last| {
        let calls = history.since_start(last).into_iter().rev();
        let timeouts = calls.filter(|call| call.is_timeout());
        let idle = timeouts.map_while(|call| Some((call, bad_campaign(history, call)?)));
        // Code that polls a deadline ignores its timer too, but not for long.
        let is_early = |call: &Record| call.time.after_us(LONG_US) < history.failure.time;
        let idle = idle.filter(|(call, _)| !has_heard_since_timer_was_set(history, call));
        let (first, story) = idle.last().filter(|(call, _)| is_early(call))?;
        let is_idle_follower = first.after.role == Role::Follower && first.before == first.after;
        if is_idle_follower && may_idle {
            return None;
        }
        let story = if is_idle_follower && is_early_and_last(history, first) {
            story.because(cause!("cause-early-timeout"))
        } else {
            story
        };
        Some(story.after(history.up_to(first).find(|call| call.is_campaign())))
    });
    stories.min_by_key(|story| story.call)
}

/// Returns whether the server has heard from its leader between setting its timer and `timeout`.
/// Code that then only moves a deadline or sets a flag is right to ignore this timeout.
fn has_heard_since_timer_was_set(history: &History<'_>, timeout: &Record) -> bool {
    let earlier = history.up_to(timeout).skip(1);
    earlier
        .take_while(|call| !call.sets(Timer::Election))
        .any(|call| {
            call.append_request()
                .is_some_and(|(_, request)| request.term == call.after.term)
        })
}

/// Returns whether a scenario has fired the timer before its time, and `timeout` did not set it again.
fn is_early_and_last(history: &History<'_>, timeout: &Record) -> bool {
    let deadline = |call: &Record| Some(call.time.after_us(call.timer_delay_us(Timer::Election)?));
    let deadline = history.up_to(timeout).find_map(deadline);
    !timeout.sets(Timer::Election) && deadline.is_some_and(|deadline| timeout.time < deadline)
}

fn bad_campaign(history: &History<'_>, call: &Record) -> Option<Story> {
    let before = &call.before;
    let after = &call.after;
    let mut asked: Vec<_> = call.sent().map(|(to, ..)| to).collect();
    asked.sort_unstable();
    asked.dedup();
    // With an RPC such as PreVote, the election starts in a later call.
    if before.role == Role::Leader
        || call
            .sent()
            .any(|(_, request, _)| request.rpc == Rpc::Custom)
    {
        return None;
    }
    let term = after.term;
    let role = role_value(after.role);
    Some(if term == before.term && before.role == Role::Candidate {
        story!(call, "no-new-election", "rule-retry", term).flagging("currentTerm")
    } else if term == before.term {
        story!(call, "no-new-term", "rule-campaign", term).flagging("currentTerm")
    } else if after.role != Role::Candidate {
        story!(call, "no-candidate", "rule-campaign", role).flagging("role")
    } else if asked.len() + 1 < history.size() {
        story!(
            call,
            "votes-not-requested",
            "rule-campaign",
            term,
            count = asked.len(),
            asked = servers(&asked)
        )
    } else {
        return None;
    })
}

/// Finds a candidate that has received the votes of a majority, and has not become the leader.
fn votes_ignored(recovery: &Recovery<'_>) -> Option<Story> {
    let history = recovery.history;
    let mut campaigns = recovery.calls().filter(|call| call.is_campaign());
    campaigns.find_map(|campaign| {
        let term = campaign.after.term;
        let calls = || {
            let later = history.calls[campaign.position..].iter();
            let own = later.filter(|call| call.server == campaign.server);
            own.take_while(|call| call.after.term == term)
        };
        let votes = history.quorum(calls().filter(|call| call.receives_vote(term)))?;
        if calls().any(Record::is_elected) {
            return None;
        }
        let call = *votes.last()?;
        let count = votes.len() + 1;
        let size = history.size();
        let role = role_value(call.after.role);
        let story = story!(
            call,
            "votes-ignored",
            "rule-majority",
            term,
            count,
            size,
            role
        );
        let quit = calls()
            .find(|call| call.before.role == Role::Candidate && call.after.role == Role::Follower);
        let story = match quit.filter(|quit| quit.position <= call.position) {
            // Another server has won this term, so the candidate was right to give up.
            Some(quit) if quit.append_request().is_some() => return None,
            Some(quit) => story
                .because(cause!("cause-candidate-quit", handler = quit.handler()))
                .after_outcome(quit, t!("outcome-steps-down")),
            None => story,
        };
        Some(
            story
                .after([campaign])
                .after(votes)
                .flagging("role")
                .with_context(),
        )
    })
}

/// Finds a refusal for which Figure 2 has no reason.
fn wrong_refusal(recovery: &Recovery<'_>) -> Option<Story> {
    let history = recovery.history;
    recovery.calls().find_map(|call| {
        let (candidate, request) = call.vote_request()?;
        if call.agrees() {
            return None;
        }
        let before = &call.before;
        let term = request.term;
        let own = (before.log.last_term(), before.log.last_index());
        let theirs = (request.last_log_term, request.last_log_index);
        let is_free = term > before.term || (term == before.term && before.voted_for.is_none());
        // A server that knows of a working leader may refuse (dissertation §4.2.3).
        let mut recent = history
            .up_to(call)
            .take_while(|record| record.time.after_us(history.min_timeout_us()) > call.time);
        let has_leader =
            before.role == Role::Leader || recent.any(|record| record.append_request().is_some());
        if !is_free || theirs < own || (has_leader && call.after.term < term) {
            return None;
        }
        let story = story!(call, "vote-refused", "rule-vote", candidate, term);
        let story = match call.after.voted_for {
            Some(vote) if term > before.term && before.voted_for == Some(vote) => story
                .because(cause!("cause-old-vote", vote = vote_value(Some(vote))))
                .with_rule(t!("rule-terms"))
                .flagging("votedFor"),
            _ if history.replay.plan.stage >= Stage::Restriction => {
                let own = log_end(own.1, own.0);
                let theirs = log_end(theirs.1, theirs.0);
                story
                    .because(cause!("cause-logs", own, theirs))
                    .with_rule(t!("rule-up-to-date"))
            }
            _ => story,
        };
        Some(story.after(history.sender(call)))
    })
}

/// Finds a follower or candidate whose election timer is not running at the end.
pub(super) fn dead_timer(recovery: &Recovery<'_>) -> Option<Story> {
    let history = recovery.history;
    // Code that counts the ticks of its heartbeat timer needs no election timer.
    if history
        .calls
        .iter()
        .any(|call| call.is_tick() && call.is_campaign())
    {
        return None;
    }
    recovery.non_leaders().find_map(|last| {
        let calls = history.since_start(last);
        let latest = calls
            .iter()
            .rfind(|call| call.sets(Timer::Election) || call.is_timeout());
        match latest {
            None => {
                let start = calls.first()?;
                let story = story!(start, "timer-never-set", "rule-first-timer");
                Some(if start.sets(Timer::Heartbeat) {
                    story.because(cause!("cause-heartbeat-timer"))
                } else {
                    story
                })
            }
            Some(call) if call.timer_delay_us(Timer::Election) == Some(STOPPED_US) => {
                Some(story!(call, "timer-stopped", "rule-timers").with_context())
            }
            Some(call) if call.sets(Timer::Election) => None,
            Some(call) if call.before.role == Role::Leader => {
                Some(story!(call, "leader-timer-not-reset", "rule-timers").with_context())
            }
            Some(call) => Some(story!(call, "timer-not-reset", "rule-retry").with_context()),
        }
    })
}

fn long_timeout(recovery: &Recovery<'_>) -> Option<Story> {
    recovery.non_leaders().find_map(|last| {
        let call = recovery
            .history
            .up_to(last)
            .find(|call| call.sets(Timer::Election))?;
        let delay_us = call.timer_delay_us(Timer::Election)?;
        if delay_us <= LONG_US || delay_us == STOPPED_US {
            return None;
        }
        let delay = duration(delay_us);
        Some(story!(
            call,
            "timeout-too-long",
            "rule-random-timeout",
            delay
        ))
    })
}

/// Finds a server whose timer is restarted in time, again and again, for half of the phase.
fn restarted_timer(recovery: &Recovery<'_>) -> Option<Story> {
    let history = recovery.history;
    recovery.non_leaders().find_map(|last| {
        let calls = history
            .up_to(last)
            .take_while(|call| !call.is_timeout() && call.time >= recovery.start);
        let mut restarts: Vec<_> = calls.filter(|call| call.sets(Timer::Election)).collect();
        restarts.reverse();
        // The tests hold back the timers of some servers. Such a timer expires without a call.
        let is_in_time = |pair: &[&Record]| {
            let delay_us = pair[0].timer_delay_us(Timer::Election);
            delay_us.is_some_and(|delay_us| pair[1].time <= pair[0].time.after_us(delay_us))
        };
        let span_us = restarts.last()?.time.0 - restarts.first()?.time.0;
        if span_us < RECOVERY_LIMIT_US / 2 || !restarts.windows(2).all(is_in_time) {
            return None;
        }
        let mut kinds = BTreeMap::<_, Vec<_>>::new();
        for call in restarts {
            kinds
                .entry((call.handler(), call.agrees()))
                .or_default()
                .push(call);
        }
        let restarts = kinds.into_values().max_by_key(Vec::len)?;
        let call = *restarts.first()?;
        let story = story!(
            call,
            "timer-restarted",
            "rule-restart-timer",
            count = restarts.len()
        );
        let story = match (call.append_request(), call.vote_request()) {
            (Some((peer, request)), _) if request.term < call.before.term => story.because(cause!(
                "cause-old-leader",
                peer,
                old = request.term,
                term = call.before.term
            )),
            (_, Some(_)) if !call.agrees() => story.because(cause!("cause-refused-candidate")),
            _ => story,
        };
        Some(story.with_context())
    })
}

/// Returns the shortest and longest election timeout in the phase.
fn timeouts(recovery: &Recovery<'_>) -> Option<(u64, u64)> {
    let delays_us: Vec<u64> = if recovery.history.polls_timeout() {
        let mut latest = BTreeMap::new();
        let campaigns = recovery.calls().filter(|call| call.is_campaign());
        let gap_us = |call: &Record| Some(call.time.0 - latest.insert(call.server, call.time)?.0);
        campaigns.filter_map(gap_us).collect()
    } else {
        let delay_us = |call: &Record| call.timer_delay_us(Timer::Election);
        recovery.calls().filter_map(delay_us).collect()
    };
    Some((*delays_us.iter().min()?, *delays_us.iter().max()?))
}

fn short_timeouts(recovery: &Recovery<'_>) -> Option<Story> {
    let (_, longest_us) = timeouts(recovery)?;
    // A longer timeout leaves time for the votes and the first heartbeat to arrive.
    if longest_us > 2 * ROUND_TRIP_US {
        return None;
    }
    let mut campaigns = recovery.calls().filter(|call| call.is_campaign());
    let call = campaigns.find(|call| call.sets(Timer::Election))?;
    let delay = duration(call.timer_delay_us(Timer::Election)?);
    Some(story!(
        call,
        "timeout-too-short",
        "rule-random-timeout",
        delay
    ))
}

/// Finds split votes among servers whose timeouts hardly differ.
fn equal_timeouts(recovery: &Recovery<'_>) -> Option<Story> {
    let (shortest_us, longest_us) = timeouts(recovery)?;
    let campaigns = || recovery.calls().filter(|call| call.is_campaign());
    let term = campaigns().next()?.after.term + 1;
    let rivals: Vec<_> = campaigns().filter(|call| call.after.term == term).collect();
    // A head start of one round trip would let a candidate win before its rival times out.
    if rivals.len() < 2 || longest_us - shortest_us >= ROUND_TRIP_US {
        return None;
    }
    let call = *rivals.last()?;
    let shortest = duration(shortest_us);
    let longest = duration(longest_us);
    let is_equal = shortest == longest;
    let story = story!(
        call,
        "equal-timeouts",
        "rule-random-timeout",
        shortest,
        longest,
        is_equal,
        term
    );
    Some(story.after(rivals))
}

/// Finds an RPC such as PreVote that never leads to an election.
fn no_campaign(recovery: &Recovery<'_>) -> Option<Story> {
    if recovery.calls().any(Record::is_campaign) {
        return None;
    }
    let mut timeouts = recovery.calls().filter(|call| call.is_timeout());
    let call = timeouts.find(|call| call.after.role == Role::Follower)?;
    let (_, request, _) = call.sent().next()?;
    Some(story!(
        call,
        "no-campaign",
        "rule-campaign",
        rpc = request.name
    ))
}
