//! Finds out why no server wins an election.

mod timers;

use raftworks_sim::Role;
use raftworks_view::describe::servers;
pub(super) use timers::dead_timer;

use super::{LONG_US, Recovery};
use crate::api::{Rpc, Timer};
use crate::explain::history::History;
use crate::explain::record::Record;
use crate::explain::story::{Story, cause, story};
use crate::explain::variables::{Variable, role_value, vote_value};
use crate::explain::violations::log_end;
use crate::{Stage, t};

/// Returns the diagnosis of the first pattern that the run matches. A run may match several, so
/// their order decides which bug the learner sees.
pub(super) fn diagnose(recovery: &Recovery<'_>) -> Option<Story> {
    let patterns: [fn(&Recovery<'_>) -> Option<Story>; 9] = [
        idle_timeout,
        votes_ignored,
        wrong_refusal,
        dead_timer,
        timers::long_timeout,
        timers::restarted_timer,
        timers::short_timeouts,
        timers::equal_timeouts,
        no_campaign,
    ];
    patterns.iter().find_map(|pattern| pattern(recovery))
}

/// Finds a server whose latest timeouts have all failed to start a proper election.
fn idle_timeout(recovery: &Recovery<'_>) -> Option<Story> {
    let history = recovery.history;
    // Code that polls its own deadline ignores most timeouts, so an ignored one proves nothing.
    let may_idle = history.polls_timeout();
    recovery
        .non_leaders()
        .filter_map(|last| first_idle_timeout(history, last, may_idle))
        .min_by_key(|story| story.call)
}

/// Looks back from `last` through its server's timeouts, for as long as they start no proper
/// election, and explains the earliest that should have started one.
fn first_idle_timeout(history: &History<'_>, last: &Record, may_idle: bool) -> Option<Story> {
    let (first, mut story) = history
        .since_start(last)
        .into_iter()
        .rev()
        .filter(|call| call.is_timeout())
        .map_while(|call| Some((call, bad_campaign(history, call)?)))
        .filter(|(call, _)| !has_heard_since_timer_was_set(history, call))
        .last()?;

    // Code that polls a deadline ignores its timer too, but not for long.
    if first.time.after_us(LONG_US) >= history.failure.time {
        return None;
    }
    let is_idle_follower = first.after.role == Role::Follower && first.before == first.after;
    if is_idle_follower && may_idle {
        return None;
    }

    if is_idle_follower && is_early_and_last(history, first) {
        story = story.because(cause!("cause-early-timeout"));
    }
    Some(story.after(history.up_to(first).find(|call| call.is_campaign())))
}

/// Returns whether the server has heard from its leader between setting its timer and `timeout`.
/// Code that then only moves a deadline or sets a flag is right to ignore this timeout.
fn has_heard_since_timer_was_set(history: &History<'_>, timeout: &Record) -> bool {
    history
        .up_to(timeout)
        .skip(1)
        .take_while(|call| !call.sets(Timer::Election))
        .any(|call| {
            call.append_request()
                .is_some_and(|(_, request)| request.term == call.after.term)
        })
}

/// Returns whether a scenario has fired the timer before its time, and `timeout` did not set it
/// again.
fn is_early_and_last(history: &History<'_>, timeout: &Record) -> bool {
    let deadline_of =
        |call: &Record| Some(call.time.after_us(call.timer_delay_us(Timer::Election)?));
    let deadline = history.up_to(timeout).find_map(deadline_of);
    !timeout.sets(Timer::Election) && deadline.is_some_and(|deadline| timeout.time < deadline)
}

/// Explains a timeout that does not start a proper election (§5.2).
fn bad_campaign(history: &History<'_>, call: &Record) -> Option<Story> {
    let before = &call.before;
    let after = &call.after;
    // With an RPC such as PreVote, the election starts in a later call.
    let sends_custom = call
        .sent()
        .any(|(_, request, _)| request.rpc == Rpc::Custom);
    if before.role == Role::Leader || sends_custom {
        return None;
    }

    let mut asked: Vec<_> = call.sent().map(|(to, ..)| to).collect();
    asked.sort_unstable();
    asked.dedup();

    let term = after.term;
    let role = role_value(after.role);
    Some(if term == before.term && before.role == Role::Candidate {
        story!(call, "no-new-election", "rule-retry", term).flagging(Variable::CurrentTerm)
    } else if term == before.term {
        story!(call, "no-new-term", "rule-campaign", term).flagging(Variable::CurrentTerm)
    } else if after.role != Role::Candidate {
        story!(call, "no-candidate", "rule-campaign", role).flagging(Variable::Role)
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
    recovery
        .calls()
        .filter(|call| call.is_campaign())
        .find_map(|campaign| ignored_majority(recovery.history, campaign))
}

fn ignored_majority(history: &History<'_>, campaign: &Record) -> Option<Story> {
    let term = campaign.after.term;
    let calls = || {
        history.calls[campaign.position..]
            .iter()
            .filter(|call| call.server == campaign.server)
            .take_while(|call| call.after.term == term)
    };
    let votes = history.quorum(calls().filter(|call| call.receives_vote(term)))?;
    if calls().any(Record::is_elected) {
        return None;
    }

    let call = *votes.last()?;
    let count = votes.len() + 1;
    let size = history.size();
    let role = role_value(call.after.role);
    let mut story = story!(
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
    if let Some(quit) = quit
        && quit.position <= call.position
    {
        // Another server has won this term, so the candidate was right to give up.
        if quit.append_request().is_some() {
            return None;
        }
        story = story
            .because(cause!("cause-candidate-quit", handler = quit.handler()))
            .after_outcome(quit, t!("outcome-steps-down"));
    }

    Some(
        story
            .after([campaign])
            .after(votes)
            .flagging(Variable::Role)
            .with_context(),
    )
}

/// Finds a refusal for which Figure 2 has no reason.
fn wrong_refusal(recovery: &Recovery<'_>) -> Option<Story> {
    let history = recovery.history;
    let call = recovery
        .calls()
        .find(|call| refuses_without_reason(history, call))?;
    let (candidate, request) = call.vote_request()?;
    let before = &call.before;
    let term = request.term;

    let mut story = story!(call, "vote-refused", "rule-vote", candidate, term);
    let vote = call.after.voted_for;
    if term > before.term && vote.is_some() && vote == before.voted_for {
        story = story
            .because(cause!("cause-old-vote", vote = vote_value(vote)))
            .with_rule(t!("rule-terms"))
            .flagging(Variable::VotedFor);
    } else if history.replay.plan.stage >= Stage::Restriction {
        let own = log_end(before.log.last_index(), before.log.last_term());
        let theirs = log_end(request.last_log_index, request.last_log_term);
        story = story
            .because(cause!("cause-logs", own, theirs))
            .with_rule(t!("rule-up-to-date"));
    }
    Some(story.after(history.sender(call)))
}

/// Detects the refusal of an up-to-date candidate by a server whose vote is free (§5.2, §5.4.1).
fn refuses_without_reason(history: &History<'_>, call: &Record) -> bool {
    let Some((_, request)) = call.vote_request() else {
        return false;
    };
    if call.agrees() {
        return false;
    }

    let before = &call.before;
    let term = request.term;
    let is_free = term > before.term || (term == before.term && before.voted_for.is_none());
    let own = (before.log.last_term(), before.log.last_index());
    let theirs = (request.last_log_term, request.last_log_index);
    if !is_free || theirs < own {
        return false;
    }

    // A server that knows of a working leader may ignore the request (dissertation §4.2.3). If it
    // ends up in the request's term, that is no excuse.
    let has_leader = before.role == Role::Leader
        || history
            .up_to(call)
            .take_while(|record| record.time.after_us(history.min_timeout_us()) > call.time)
            .any(|record| record.append_request().is_some());
    !has_leader || call.after.term >= term
}

/// Finds an RPC such as PreVote that never leads to an election.
fn no_campaign(recovery: &Recovery<'_>) -> Option<Story> {
    if recovery.calls().any(Record::is_campaign) {
        return None;
    }

    let call = recovery
        .calls()
        .find(|call| call.is_timeout() && call.after.role == Role::Follower)?;
    let (_, request, _) = call.sent().next()?;
    Some(story!(
        call,
        "no-campaign",
        "rule-campaign",
        rpc = request.name
    ))
}
