//! Explains entries that are committed or applied without justification.

use raftworks_sim::Role;
use raftworks_view::describe::servers;
use raftworks_view::i18n::join;

use crate::explain::history::History;
use crate::explain::mistakes::old_term_commit;
use crate::explain::record::Record;
use crate::explain::story::{Cause, Story, cause, story};
use crate::explain::variables::Variable;
use crate::t;

pub(super) fn applied_differently(
    history: &History<'_>,
    call: &Record,
    index: u64,
) -> Option<Story> {
    let first = history.calls.iter().find(|record| record.applies(index))?;
    let other = first.server;

    let story = story!(
        call,
        "applied-differently",
        "rule-leader-commit",
        index,
        other
    );
    Some(
        with_request_cause(call, story)
            .after_entry(history, index, call.after.log.get(index))
            .after_outcome(first, t!("outcome-applies-other", index))
            .flagging(Variable::CommitIndex),
    )
}

pub(super) fn early_commit(history: &History<'_>, call: &Record, index: u64) -> Option<Story> {
    let Some(entry) = call.after.log.get(index) else {
        return Some(commit_beyond_log(call));
    };
    if call.after.role != Role::Leader {
        let story = story!(call, "follower-commit", "rule-follower-commit", index);
        return Some(with_request_cause(call, story).after_entry(history, index, Some(entry)));
    }

    let holders = history.holders(call, index, entry);
    let majority = history.majority();
    if holders.len() >= majority {
        // A majority suffices for an entry of the leader's own term (§5.4.2).
        if entry.term >= call.after.term {
            return None;
        }
        return Some(old_term_commit(history, call, index));
    }

    let count = holders.len();
    let holders = servers(&holders);
    let size = history.size();
    let mut story = story!(
        call,
        "minority-commit",
        "rule-leader-commit",
        index,
        holders,
        count,
        majority,
        size
    );

    let term = call.after.term;
    if let Some((_, old)) = call.append_reply()
        && old.term != term
    {
        story = story
            .because(cause!("cause-match-old-term", old = old.term, term))
            .with_rule(t!("rule-progress"));
    } else if let Some(cause) = text_sort(history, call, index) {
        story = story.because(cause);
    }
    Some(story.after_entry(history, index, Some(entry)))
}

pub(super) fn commit_beyond_log(call: &Record) -> Story {
    let commit = call.after.commit_index;
    let last = call.after.log.last_index();
    let story = story!(
        call,
        "commit-beyond-log",
        "rule-leader-commit",
        commit,
        last
    );
    with_request_cause(call, story).flagging(Variable::CommitIndex)
}

/// Adds the part of the request that does not justify the new `commitIndex`.
fn with_request_cause(call: &Record, story: Story) -> Story {
    let Some((_, request)) = call.append_request() else {
        return story;
    };
    let story = story.with_rule(t!("rule-follower-commit"));

    let commit = call.after.commit_index;
    if !call.agrees() {
        story.because(cause!("cause-commit-on-refusal"))
    } else if commit > request.leader_commit {
        story.because(cause!(
            "cause-beyond-leader-commit",
            commit = request.leader_commit
        ))
    } else if commit > request.last_index() {
        story.because(cause!("cause-unverified", index = request.last_index()))
    } else {
        story
    }
}

/// Checks whether a leader would commit `index` if it sorted its servers' indexes as strings.
fn text_sort(history: &History<'_>, call: &Record, index: u64) -> Option<Cause> {
    let matches = call.after.match_index.iter().map(|&(_, matched)| matched);
    let mut all: Vec<u64> = matches.chain([call.after.log.last_index()]).collect();
    all.sort_unstable();

    // In ascending order, the index at this position is the highest that a majority has.
    let position = history.size() - history.majority();
    let mut as_text = all.clone();
    as_text.sort_by_key(u64::to_string);
    if all.len() != history.size() || as_text[position] != index || all[position] >= index {
        return None;
    }
    Some(cause!("cause-text-sort", indexes = join(&all, ", ")))
}
