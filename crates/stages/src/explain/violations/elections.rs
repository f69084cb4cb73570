//! Explains second votes, second leaders, and leaders without a majority.

use raftworks_sim::{Role, ServerId};
use raftworks_view::describe::servers;

use crate::api::State;
use crate::explain::history::History;
use crate::explain::record::Record;
use crate::explain::story::{Story, cause, story};
use crate::explain::variables::Variable;
use crate::t;

pub(super) fn two_leaders(
    history: &History<'_>,
    call: &Record,
    term: u64,
    first: ServerId,
) -> Story {
    let election = history
        .of(first)
        .find(|record| record.is_elected() && record.after.term == term);
    story!(call, "two-leaders", "rule-majority", term, first)
        .after(election)
        .flagging(Variable::Role)
}

pub(super) fn two_votes(
    history: &History<'_>,
    call: &Record,
    term: u64,
    first: ServerId,
    second: ServerId,
) -> Story {
    let has_vote = |state: &State| (state.term, state.voted_for) == (term, Some(first));
    let vote = history
        .up_to(call)
        .find(|record| has_vote(&record.after) && !has_vote(&record.before));
    let name = |id| {
        if id == call.server {
            t!("phrase-itself").to_owned()
        } else {
            servers(&[id])
        }
    };

    let story = story!(
        call,
        "two-votes",
        "rule-one-vote",
        term,
        first = name(first),
        second = name(second)
    )
    .after(vote)
    .flagging(Variable::VotedFor);

    if second == call.server {
        story
            .because(cause!("cause-same-term"))
            .with_rule(t!("rule-campaign"))
    } else if has_vote(&call.before) {
        story.because(cause!("cause-vote-overwritten", first))
    } else {
        story
    }
}

pub(super) fn no_quorum(history: &History<'_>, call: &Record) -> Story {
    let term = call.after.term;
    let majority = history.majority();
    let calls = history.in_term(call);
    let votes: Vec<&Record> = calls
        .iter()
        .copied()
        .filter(|record| record.receives_vote(term))
        .collect();
    let mut voters = call.with_peers(votes.iter().copied());
    let has_own_vote = calls
        .iter()
        .any(|record| record.after.voted_for == Some(call.server));
    if !has_own_vote {
        voters.retain(|&voter| voter != call.server);
    }

    let count = voters.len();
    let size = history.size();
    let story = story!(
        call,
        "no-quorum",
        "rule-majority",
        term,
        count,
        voters = servers(&voters),
        majority,
        size
    )
    .after(calls.first().copied())
    .after(votes.iter().copied())
    .flagging(Variable::Role);

    with_miscount_cause(history, call, &calls, votes.len(), &voters, story)
}

/// Adds the likely reason why the server took the lead with only `voters`. `calls` are those of its
/// term, and `granted` of them have received a vote for that term.
fn with_miscount_cause(
    history: &History<'_>,
    call: &Record,
    calls: &[&Record],
    granted: usize,
    voters: &[ServerId],
    story: Story,
) -> Story {
    let term = call.after.term;
    if call.before.role == Role::Follower {
        return story.because(cause!("cause-not-a-candidate"));
    }
    // The server's own vote needs no reply, so as many replies as voters suggest a duplicate.
    if !voters.is_empty() && granted >= voters.len() {
        return story.because(cause!("cause-duplicate-vote"));
    }

    let late_vote = calls.iter().copied().rfind(|record| {
        record.receives_agreement() && record.vote_reply().is_some_and(|old| old.term < term)
    });
    if let Some(vote) = late_vote {
        return story.because(cause!("cause-late-vote")).after([vote]);
    }
    if call.vote_reply().is_some() && !call.receives_agreement() {
        return story.because(cause!("cause-refusal-counted"));
    }

    let earlier_vote = history.since_start(call).into_iter().rfind(|record| {
        record.after.term < term
            && record.receives_vote(record.before.term)
            && record.peer().is_some_and(|peer| !voters.contains(&peer))
    });
    match earlier_vote {
        Some(vote) => story.because(cause!("cause-earlier-votes")).after([vote]),
        None => story,
    }
}
