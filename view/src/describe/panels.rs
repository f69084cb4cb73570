//! Panels the state: events and their search, what comes next, operations, state,
//! metrics.

use raftworks_sim::check::history::{OperationRecord, OperationStatus};
use raftworks_sim::{
    Address, Body, CommandKind, DeliveryOutcome, InFlightMessage, Packet, ResponseBody, ServerId,
};

use super::{client_name, lane, message_name, outcome};
use crate::i18n::{decimal, span, time};
use crate::panels::metrics::Metric;
use crate::panels::upcoming::UpcomingButton;
use crate::panels::events::query::{FILTER_KEYS, FilterKey, QueryError, QueryErrorKind};
use crate::t;

/// Searches to begin with: the line, and what it finds.
pub fn searches() -> [(&'static str, &'static str); 8] {
    [
        (
            "kind:vote-refused refusal:log-behind",
            t!("panel-example-longer-log"),
        ),
        ("kind:leader", t!("panel-example-elected")),
        ("kind:commit", t!("panel-example-committed")),
        ("kind:removed", t!("panel-example-removed")),
        (
            "kind:append-refused refusal:too-short",
            t!("panel-example-too-short"),
        ),
        ("reason:cut-off", t!("panel-example-cut-off")),
        (
            "kind:stepped-down reason:higher-term",
            t!("panel-example-higher-term"),
        ),
        ("kind:fault", t!("panel-example-interventions")),
    ]
}

/// A key of the form.
pub fn query_key(key: FilterKey) -> &'static str {
    match key {
        FilterKey::Kind => t!("panel-query-key-kind"),
        FilterKey::Server => t!("panel-query-key-server"),
        FilterKey::Partner => t!("panel-query-key-partner"),
        FilterKey::Client => t!("panel-query-key-client"),
        FilterKey::Term => t!("panel-query-key-term"),
        FilterKey::Index => t!("panel-query-key-index"),
        FilterKey::Reason => t!("panel-query-key-reason"),
        FilterKey::Refusal => t!("panel-query-key-refusal"),
    }
}

/// How many were found.
pub fn found_events(found: usize, percent: u64) -> String {
    let told = t!("panel-found", count = found);
    if percent < 100 {
        t!("panel-searched", result = told, percent)
    } else {
        told
    }
}

/// What is wrong with a line, and where.
pub fn query_error(error: &QueryError) -> String {
    let (at, part) = (error.from + 1, &error.part);
    let expected = match error.kind {
        QueryErrorKind::UnknownKey => {
            let keys = FILTER_KEYS.map(|(name, _)| name).join(", ");
            return t!("panel-no-such-key", column = at, input = part, keys);
        }
        QueryErrorKind::UnknownValue(key) => {
            return t!("panel-no-such-value", column = at, input = part, key);
        }
        QueryErrorKind::ExpectedNumber => t!("panel-a-number"),
        QueryErrorKind::MissingValue => t!("panel-a-value"),
        QueryErrorKind::UnclosedQuote => t!("panel-a-quotation-mark"),
        QueryErrorKind::TooLong => t!("panel-a-shorter-line"),
    };
    t!("panel-expected", column = at, expected)
}

/// How long until something happens.
pub fn in_time(us: u64) -> String {
    "+".to_owned() + &span(us)
}

/// A timer that will run out.
pub fn coming_deadline(server: ServerId, leads: bool) -> String {
    if leads {
        t!("panel-coming-heartbeats", server)
    } else {
        t!("panel-coming-timeout", server)
    }
}

/// A client that will act.
pub fn coming_client(client: u32, waits: bool) -> String {
    if waits {
        t!("panel-coming-retry", client = client_name(client))
    } else {
        t!("panel-coming-request", client = client_name(client))
    }
}

/// A message that will meet its fate.
pub fn coming_message(flight: &InFlightMessage) -> String {
    let id = flight.id;
    let end = |address: Address| match address {
        Address::Server(server) => format!("S{server}"),
        Address::Client(client) => lane(client.0 as usize, 0),
    };
    let fate = match (flight.held_at, flight.clogged, flight.outcome) {
        (Some(_), ..) => t!("panel-held"),
        (_, true, _) => t!("panel-clogged"),
        (_, _, DeliveryOutcome::Arrives) => t!("panel-arrives"),
        (_, _, DeliveryOutcome::Lost) => t!("panel-lost"),
        (_, _, DeliveryOutcome::Cut) => t!("panel-cut"),
        (_, _, DeliveryOutcome::Corrupt) => t!("panel-corrupt"),
        (_, _, DeliveryOutcome::Evicted) => t!("panel-crowded"),
    };
    let ends = end(id.from) + "→" + &end(id.to);
    let carries = carried(&flight.packet);
    t!(
        "panel-coming-message",
        message = message_name(id.kind),
        ends,
        carries,
        fate
    )
}

/// What a message carries, after its name.
fn carried(packet: &Packet) -> String {
    let text = match packet {
        Packet::Raft(message) => match &message.body {
            Body::AppendEntries { entries, .. } if entries.is_empty() => t!("panel-a-heartbeat"),
            Body::AppendEntries {
                previous, entries, ..
            } => {
                let first = previous.index.0 + 1;
                let last = previous.index.0 + entries.len() as u64;
                return if first == last {
                    t!("panel-entry", index = first)
                } else {
                    t!("panel-entries", first, last)
                };
            }
            Body::AppendEntriesAccepted { match_index, .. } => {
                return t!("panel-has-all", match_index);
            }
            Body::AppendEntriesRejected { .. } => t!("panel-refused"),
            Body::RequestVoteReply { granted } | Body::RequestPreVoteReply { granted, .. } => {
                if *granted {
                    t!("panel-yes")
                } else {
                    t!("panel-no")
                }
            }
            _ => "",
        },
        Packet::Request(request) => return format!(", {}", request.invocation),
        Packet::Response(_) | Packet::Key { .. } => "",
    };
    text.to_owned()
}

/// What can be done to something that will happen, and what that means.
pub fn next_act(act: UpcomingButton) -> (&'static str, &'static str) {
    match act {
        UpcomingButton::Now => (t!("panel-action-now"), t!("panel-action-now.description")),
        UpcomingButton::Hold => (t!("panel-action-hold"), t!("panel-action-hold.description")),
        UpcomingButton::Release => (
            t!("panel-action-release"),
            t!("panel-action-release.description"),
        ),
        UpcomingButton::Drop => (t!("panel-action-drop"), t!("panel-action-drop.description")),
    }
}

/// What a write that is not applied yet will do.
pub fn pending(change: &CommandKind) -> String {
    match change {
        CommandKind::Set { value } => value.to_string(),
        CommandKind::CompareAndSet { value, .. } => format!("{value}?"),
        CommandKind::Get => t!("panel-pending-read").to_owned(),
    }
}

/// About a write that is not applied yet.
pub fn pending_title(index: u64, committed: bool) -> String {
    if committed {
        t!("panel-pending-committed", index)
    } else {
        t!("panel-pending", index)
    }
}

/// A session on a server: the last command, and what it came to.
pub fn session(last: u64, answer: Option<&str>) -> String {
    match answer {
        Some(answer) => format!("{last}: {answer}"),
        None => last.to_string(),
    }
}

/// An operation in one sentence; `point` is when it took effect.
pub fn operation(record: &OperationRecord, point: Option<u64>) -> String {
    let effect = match (point, &record.effect) {
        (Some(at), Some(effect)) => t!("panel-took-effect", time = time(at), index = effect.index),
        (Some(at), None) => t!("panel-saw", time = time(at)),
        (None, _) => String::new(),
    };
    let end = match &record.status {
        OperationStatus::Pending => t!("panel-no-answer").to_owned(),
        OperationStatus::Abandoned { at } => t!("panel-given-up", time = time(at.time.0)),
        OperationStatus::Failed { at, by } => {
            let failed = super::answer_name(&ResponseBody::Failed);
            t!(
                "panel-answered",
                server = by,
                time = time(at.time.0),
                outcome = failed
            )
        }
        OperationStatus::Completed {
            at,
            by,
            outcome: told,
            ..
        } => t!(
            "panel-answered",
            server = by,
            time = time(at.time.0),
            outcome = outcome(told)
        ),
    };
    let who = client_name(record.client.0);
    let asked = time(record.invoked.time.0);
    t!(
        "panel-operation",
        client = who,
        invocation = record.invocation,
        asked,
        effect,
        end
    )
}

/// The name of a chart, and what it means.
pub fn chart(chart: Metric) -> (&'static str, &'static str) {
    match chart {
        Metric::Leader => (
            t!("panel-chart-leader"),
            t!("panel-chart-leader.description"),
        ),
        Metric::Availability => (
            t!("panel-chart-availability"),
            t!("panel-chart-availability.description"),
        ),
        Metric::Latency => (
            t!("panel-chart-latency"),
            t!("panel-chart-latency.description"),
        ),
        Metric::Elections => (
            t!("panel-chart-elections"),
            t!("panel-chart-elections.description"),
        ),
        Metric::Messages => (
            t!("panel-chart-messages"),
            t!("panel-chart-messages.description"),
        ),
    }
}

/// A value of a chart.
pub fn measure(chart: Metric, value: f64) -> String {
    match chart {
        Metric::Leader | Metric::Availability => decimal(value * 100.0, 1) + " %",
        Metric::Latency => span(value as u64),
        Metric::Elections => decimal(value, 1) + "/min",
        Metric::Messages => decimal(value, 0) + "/min",
    }
}
