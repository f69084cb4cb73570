//! Explains runs that exceed their limits.

use std::collections::BTreeMap;

use raftworks_view::i18n::duration;

use super::history::History;
use super::record::Record;
use super::reports::grouped;
use super::story::{Story, story};
use super::stuck;
use crate::api::Trigger;

/// The totals of one handler on one server.
struct Activity<'r> {
    calls: u64,
    sent: u64,
    last_call: &'r Record,
}

impl Activity<'_> {
    /// Returns the handler's share of the blame for a flood. Answering a request is no fault.
    fn weight(&self) -> u64 {
        match self.last_call.trigger {
            Trigger::Request { .. } => self.sent,
            _ => self.sent + self.calls,
        }
    }
}

pub(super) fn explain(history: &History<'_>) -> Story {
    let mut activities = BTreeMap::new();
    for call in &history.calls {
        let activity = activities
            .entry((call.server, call.handler()))
            .or_insert(Activity {
                calls: 0,
                sent: 0,
                last_call: call,
            });
        activity.calls += 1;
        activity.sent += call.sent().count() as u64;
        activity.last_call = call;
    }
    // Each server's start is a call, so there is always an activity.
    let Some(busiest) = activities.into_values().max_by_key(Activity::weight) else {
        return Story::default();
    };

    let call = busiest.last_call;
    let calls = grouped(busiest.calls);
    let sent = grouped(busiest.sent);
    let time = duration(history.failure.time.0);
    let story = story!(call, "flood", "rule-flood", calls, sent, time);

    if let Some((peer, _)) = call.append_refusal()
        && let Some(diagnosis) = stuck::endless_refusals(history, call.server, peer)
    {
        return diagnosis.under(story.headline);
    }
    story
}
