//! Explains answers to reads that are unconfirmed, early or stale.

use raftworks_sim::Role;
use raftworks_view::describe::servers;

use crate::api::Trigger;
use crate::explain::history::History;
use crate::explain::record::Record;
use crate::explain::story::{Cause, Story, cause, story};
use crate::t;

pub(super) fn unconfirmed_read(history: &History<'_>, call: &Record, read: u64) -> Story {
    let term = call.after.term;
    let majority = history.majority();

    let mut story = story!(call, "unconfirmed-read", "rule-read", read, majority);
    if call.before.role == Role::Leader && term > call.before.term {
        story = story.because(cause!("cause-read-higher-term", term));
    }
    story.after(history.read_arrival(call, read)).with_context()
}

pub(super) fn early_read(history: &History<'_>, call: &Record, read: u64, index: u64) -> Story {
    let term = call.after.term;
    let arrival = history.read_arrival(call, read);
    let election = history.election(call);

    let mut story = story!(call, "early-read", "rule-read", read, index);
    if let Some(accepted) = arrival.map(|record| record.before.term)
        && accepted != term
    {
        story = story.because(cause!("cause-read-from-old-term", accepted, term));
    }
    story.after(arrival).after(election).with_context()
}

/// Explains an answer to `read` that lacks the entry at index `acknowledged`.
pub(super) fn stale_read(
    history: &History<'_>,
    call: &Record,
    read: u64,
    applied: u64,
    acknowledged: u64,
) -> Story {
    let since_arrival: Vec<_> = history
        .since_start(call)
        .into_iter()
        .skip_while(|record| record.trigger != Trigger::ClientRead(read))
        .collect();
    let arrival = since_arrival.first().copied().unwrap_or(call);
    let successor = history
        .before(arrival)
        .find(|record| record.is_elected() && record.after.term > call.after.term);
    let election = since_arrival
        .iter()
        .copied()
        .rfind(|record| record.is_elected());
    let write = history
        .calls
        .iter()
        .take(arrival.position)
        .find(|record| record.applies(acknowledged));

    let cause = stale_read_cause(history, call, arrival, &since_arrival, successor);
    let mut story = story!(call, "stale-read", "rule-read", applied, acknowledged)
        .because(cause)
        .after(successor)
        .after([arrival])
        .after(election);
    if let Some(write) = write {
        story = story.after_outcome(write, t!("outcome-applies", index = acknowledged));
    }
    story.with_context()
}

/// Finds out why the answer in `call` is stale. `successor` is the election of a later leader
/// before the read's `arrival`, if there was one.
fn stale_read_cause(
    history: &History<'_>,
    call: &Record,
    arrival: &Record,
    since_arrival: &[&Record],
    successor: Option<&Record>,
) -> Cause {
    let server = call.server;
    let term = call.after.term;
    let accepted = arrival.before.term;
    if call.before.role == Role::Leader && term > call.before.term {
        return cause!("cause-read-higher-term", term);
    }
    if call.after.role != Role::Leader {
        return cause!("cause-read-by-follower", server);
    }
    if accepted != term {
        return cause!("cause-read-from-old-term", accepted, term);
    }

    let Some(leader) = successor.map(|election| election.server) else {
        let is_new = call.after.log.term_at(call.after.commit_index) != Some(term);
        return cause!("cause-read-not-applied", server, is_new);
    };

    // A reply confirms the leadership only if its request was sent after the read arrived.
    let acks = || {
        since_arrival
            .iter()
            .copied()
            .filter(|record| record.receives_confirmation())
    };
    let has_old_ack = acks()
        .filter_map(|ack| history.requester(ack))
        .any(|request| request.position < arrival.position);
    if has_old_ack {
        return cause!("cause-read-old-replies", leader);
    }

    let followers = call.with_peers(acks());
    if followers.len() > 1 {
        let confirmed = servers(&followers);
        let majority = history.majority();
        return cause!("cause-read-minority", leader, confirmed, majority);
    }
    cause!("cause-read-unconfirmed", leader, server)
}
