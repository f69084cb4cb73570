//! Finds election timers that never fire, or fire too early, too late or all at once.

use std::collections::BTreeMap;

use raftworks_sim::Role;
use raftworks_view::i18n::duration;

use crate::api::{STOPPED_US, Timer};
use crate::check::RECOVERY_LIMIT_US;
use crate::explain::history::History;
use crate::explain::record::Record;
use crate::explain::story::{Story, cause, story};
use crate::explain::stuck::{LONG_US, Recovery};

/// The round-trip time in the recovery phase.
const ROUND_TRIP_US: u64 = 20_000;

/// Finds a follower or candidate whose election timer is not running at the end.
pub(in crate::explain::stuck) fn dead_timer(recovery: &Recovery<'_>) -> Option<Story> {
    let history = recovery.history;
    // Code that counts the ticks of its heartbeat timer needs no election timer.
    if history
        .calls
        .iter()
        .any(|call| call.is_tick() && call.is_campaign())
    {
        return None;
    }

    recovery
        .non_leaders()
        .find_map(|last| stopped_timer(history, last))
}

fn stopped_timer(history: &History<'_>, last: &Record) -> Option<Story> {
    let calls = history.since_start(last);
    let latest = calls
        .iter()
        .rfind(|call| call.sets(Timer::Election) || call.is_timeout());
    let Some(call) = latest else {
        let start = calls.first()?;
        let story = story!(start, "timer-never-set", "rule-first-timer");
        if start.sets(Timer::Heartbeat) {
            return Some(story.because(cause!("cause-heartbeat-timer")));
        }
        return Some(story);
    };

    let story = match call.timer_delay_us(Timer::Election) {
        Some(STOPPED_US) => story!(call, "timer-stopped", "rule-timers"),
        Some(_) => return None,
        None if call.before.role == Role::Leader => {
            story!(call, "leader-timer-not-reset", "rule-timers")
        }
        None => story!(call, "timer-not-reset", "rule-retry"),
    };
    Some(story.with_context())
}

pub(super) fn long_timeout(recovery: &Recovery<'_>) -> Option<Story> {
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
pub(super) fn restarted_timer(recovery: &Recovery<'_>) -> Option<Story> {
    recovery
        .non_leaders()
        .find_map(|last| blame_restarts(timely_restarts(recovery, last)?))
}

/// Returns the calls up to `last` that have kept their server's election timer from firing, in
/// order, if they span half of the phase.
fn timely_restarts<'a>(recovery: &Recovery<'a>, last: &Record) -> Option<Vec<&'a Record>> {
    let mut restarts: Vec<_> = recovery
        .history
        .up_to(last)
        .take_while(|call| !call.is_timeout() && call.time >= recovery.start)
        .filter(|call| call.sets(Timer::Election))
        .collect();
    restarts.reverse();

    // A timer that the test holds back expires without a call, so the absence of timeouts does not
    // prove that each restart was in time.
    let is_in_time = |pair: &[&Record]| {
        let delay_us = pair[0].timer_delay_us(Timer::Election);
        delay_us.is_some_and(|delay_us| pair[1].time <= pair[0].time.after_us(delay_us))
    };
    let span_us = restarts.last()?.time.0 - restarts.first()?.time.0;
    if span_us < RECOVERY_LIMIT_US / 2 || !restarts.windows(2).all(is_in_time) {
        return None;
    }
    Some(restarts)
}

fn blame_restarts(restarts: Vec<&Record>) -> Option<Story> {
    let mut kinds = BTreeMap::<_, Vec<_>>::new();
    for call in restarts {
        kinds
            .entry((call.handler(), call.agrees()))
            .or_default()
            .push(call);
    }
    let most_frequent = kinds.into_values().max_by_key(Vec::len)?;
    let call = *most_frequent.first()?;

    let count = most_frequent.len();
    let term = call.before.term;
    let mut story = story!(call, "timer-restarted", "rule-restart-timer", count);
    if let Some((peer, request)) = call.append_request()
        && request.term < term
    {
        story = story.because(cause!("cause-old-leader", peer, old = request.term, term));
    } else if call.vote_request().is_some() && !call.agrees() {
        story = story.because(cause!("cause-refused-candidate"));
    }
    Some(story.with_context())
}

struct TimeoutRange {
    shortest_us: u64,
    longest_us: u64,
}

fn timeouts(recovery: &Recovery<'_>) -> Option<TimeoutRange> {
    let delays_us: Vec<u64> = if recovery.history.polls_timeout() {
        // The timer only polls, so measure the time between each server's campaigns instead.
        campaign_gaps_us(recovery)
    } else {
        let delay_us = |call: &Record| call.timer_delay_us(Timer::Election);
        recovery.calls().filter_map(delay_us).collect()
    };
    Some(TimeoutRange {
        shortest_us: *delays_us.iter().min()?,
        longest_us: *delays_us.iter().max()?,
    })
}

fn campaign_gaps_us(recovery: &Recovery<'_>) -> Vec<u64> {
    let mut latest = BTreeMap::new();
    let mut gaps_us = Vec::new();
    for call in recovery.calls().filter(|call| call.is_campaign()) {
        if let Some(previous) = latest.insert(call.server, call.time) {
            gaps_us.push(call.time.0 - previous.0);
        }
    }
    gaps_us
}

pub(super) fn short_timeouts(recovery: &Recovery<'_>) -> Option<Story> {
    let longest_us = timeouts(recovery)?.longest_us;
    // A longer timeout leaves time for the votes and the first heartbeat to arrive.
    if longest_us > 2 * ROUND_TRIP_US {
        return None;
    }

    let call = recovery
        .calls()
        .find(|call| call.is_campaign() && call.sets(Timer::Election))?;
    let delay = duration(call.timer_delay_us(Timer::Election)?);
    Some(story!(
        call,
        "timeout-too-short",
        "rule-random-timeout",
        delay
    ))
}

/// Finds split votes among servers whose timeouts hardly differ.
pub(super) fn equal_timeouts(recovery: &Recovery<'_>) -> Option<Story> {
    let TimeoutRange {
        shortest_us,
        longest_us,
    } = timeouts(recovery)?;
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
