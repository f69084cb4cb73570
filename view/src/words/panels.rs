//! Panels the state: events and their search, what comes next, operations, state,
//! metrics.

use raftworks_sim::check::history::{End, Record};
use raftworks_sim::{Address, Answer, Body, Change, Fate, Flight, Packet, ServerId};

use super::text::Text;
use super::{client_name, decimal, lane, message_name, outcome, panels, span, time};
use crate::metrics::Chart;
use crate::next::NextAct;
use crate::query::{KEYS, Key, Problem, QueryError};

/// The texts of this file.
pub struct Panels {
    pub events: &'static str,
    pub events_hint: &'static str,
    pub follow: &'static str,
    pub follow_title: &'static str,
    pub search: &'static str,
    pub search_hint: &'static str,
    pub search_offers: &'static str,
    pub all_events: &'static str,
    pub previous_match: &'static str,
    pub next_match: &'static str,
    pub stop: &'static str,
    pub go_on: &'static str,
    pub stop_title: &'static str,
    pub filter: &'static str,
    pub filter_title: &'static str,
    pub examples: &'static str,
    pub examples_title: &'static str,
    pub searches: Searches,
    pub search_help: &'static str,
    pub all_conditions: &'static str,
    pub any: &'static str,
    pub keys: QueryKeys,
    pub found_one: &'static str,
    pub found: Text<1>,
    /// An empty list of events, and what can be done.
    pub nothing_found: &'static str,
    /// What was found, and how much of the run was searched.
    pub searched: Text<2>,
    /// Where, and what is expected there.
    pub expected: Text<2>,
    /// Where, what is no key, and what keys there are.
    pub no_such_key: Text<3>,
    /// Where, what is no value, and of which key.
    pub no_such_value: Text<3>,
    pub a_number: &'static str,
    pub a_value: &'static str,
    pub a_quotation_mark: &'static str,
    pub a_shorter_line: &'static str,

    pub next: &'static str,
    pub next_hint: &'static str,
    pub nothing_comes: &'static str,
    pub waits: &'static str,
    pub more_comes: Text<1>,
    pub coming_write: Text<1>,
    pub coming_applied: Text<1>,
    pub coming_heartbeats: Text<1>,
    pub coming_timeout: Text<1>,
    pub coming_retry: Text<1>,
    pub coming_request: Text<1>,
    /// A message, its ends, what it carries, what becomes of it.
    pub coming_message: Text<4>,
    pub a_heartbeat: &'static str,
    pub entry: Text<1>,
    pub entries: Text<2>,
    pub has_all: Text<1>,
    pub refused: &'static str,
    pub yes: &'static str,
    pub no: &'static str,
    pub held: &'static str,
    pub clogged: &'static str,
    pub arrives: &'static str,
    pub lost: &'static str,
    pub cut: &'static str,
    pub corrupt: &'static str,
    pub crowded: &'static str,
    /// Now, hold, release, drop: the button, and what it means.
    pub actions: NextActs,

    pub state: &'static str,
    pub sessions: &'static str,
    pub no_keys: &'static str,
    /// What the leader knows of its followers.
    pub followers: &'static str,
    pub behind: &'static str,
    pub on_the_way: &'static str,
    pub sending: &'static str,
    pub replicates: &'static str,
    /// Who takes a leader for failed, since when, and how often that was wrong.
    pub detection: &'static str,
    pub suspects: &'static str,
    pub suspect: Text<2>,
    pub false_alarms: &'static str,
    pub of_them: Text<2>,
    pub noticed_after: &'static str,
    pub state_hint: &'static str,
    pub differs: &'static str,
    pub more_keys: Text<1>,
    pub pending_read: &'static str,
    pub pending: Text<1>,
    pub pending_committed: Text<1>,

    pub operations: &'static str,
    pub operations_hint: &'static str,
    pub no_operations: &'static str,
    pub operations_name: Text<1>,
    /// Whose, what, when, its effect, its end.
    pub operation: Text<5>,
    pub took_effect: Text<2>,
    pub saw: Text<1>,
    pub no_answer: &'static str,
    pub given_up: Text<1>,
    /// By whom, when, and what.
    pub answered: Text<3>,
    pub metrics: &'static str,
    pub metrics_hint: &'static str,
    pub last_second: &'static str,
    pub so_far: &'static str,
    /// The name of each, and what it means.
    pub charts: Charts,
}

texts_of! { QueryKeys(&'static str) for Key {
    kind: Key::Kind,
    server: Key::Server,
    partner: Key::Partner,
    client: Key::Client,
    term: Key::Term,
    index: Key::Index,
    reason: Key::Reason,
    refusal: Key::Refusal,
} }

texts_of! { NextActs((&'static str, &'static str)) for NextAct {
    now: NextAct::Now,
    hold: NextAct::Hold,
    release: NextAct::Release,
    drop: NextAct::Drop,
} }

texts_of! { Charts((&'static str, &'static str)) for Chart {
    leader: Chart::Leader,
    availability: Chart::Availability,
    latency: Chart::Latency,
    elections: Chart::Elections,
    messages: Chart::Messages,
} }

/// What searches find.
pub struct Searches {
    pub longer_log: &'static str,
    pub elected: &'static str,
    pub committed: &'static str,
    pub removed: &'static str,
    pub too_short: &'static str,
    pub cut_off: &'static str,
    pub higher_term: &'static str,
    pub interventions: &'static str,
}

/// Searches to begin with: the line, and what it finds.
pub fn searches() -> [(&'static str, &'static str); 8] {
    let finds = &panels().searches;
    [
        ("kind:vote-refused refusal:log-behind", finds.longer_log),
        ("kind:leader", finds.elected),
        ("kind:commit", finds.committed),
        ("kind:removed", finds.removed),
        ("kind:append-refused refusal:too-short", finds.too_short),
        ("reason:cut-off", finds.cut_off),
        ("kind:stepped-down reason:higher-term", finds.higher_term),
        ("kind:fault", finds.interventions),
    ]
}

/// A key of the form.
pub fn query_key(key: Key) -> &'static str {
    panels().keys.of(key)
}

/// How many were found.
pub fn found_events(found: usize, percent: u64) -> String {
    let words = panels();
    let told = match found {
        1 => words.found_one.to_owned(),
        _ => words.found.with([&found]),
    };
    if percent < 100 {
        words.searched.with([&told, &percent])
    } else {
        told
    }
}

/// What is wrong with a line, and where.
pub fn query_error(error: &QueryError) -> String {
    let words = panels();
    let (at, part) = (error.from + 1, &error.part);
    let expected = match error.problem {
        Problem::NoSuchKey => {
            let keys = KEYS.map(|(name, _)| name).join(", ");
            return words.no_such_key.with([&at, part, &keys]);
        }
        Problem::NoSuchValue(key) => return words.no_such_value.with([&at, part, &key]),
        Problem::NoNumber => words.a_number,
        Problem::Nothing => words.a_value,
        Problem::Unclosed => words.a_quotation_mark,
        Problem::TooLong => words.a_shorter_line,
    };
    words.expected.with([&at, &expected])
}

/// How long until something happens.
pub fn in_time(us: u64) -> String {
    "+".to_owned() + &span(us)
}

/// A timer that will run out.
pub fn coming_deadline(server: ServerId, leads: bool) -> String {
    let words = panels();
    let text = if leads {
        &words.coming_heartbeats
    } else {
        &words.coming_timeout
    };
    text.with([&server])
}

/// A client that will act.
pub fn coming_client(client: u32, waits: bool) -> String {
    let words = panels();
    let text = if waits {
        &words.coming_retry
    } else {
        &words.coming_request
    };
    text.with([&client_name(client)])
}

/// A message that will meet its fate.
pub fn coming_message(flight: &Flight) -> String {
    let (words, id) = (panels(), flight.id);
    let end = |address: Address| match address {
        Address::Server(server) => format!("S{server}"),
        Address::Client(client) => lane(client.0 as usize, 0),
    };
    let fate = match (flight.held_at, flight.clogged, flight.fate) {
        (Some(_), ..) => words.held,
        (_, true, _) => words.clogged,
        (_, _, Fate::Arrives) => words.arrives,
        (_, _, Fate::Lost) => words.lost,
        (_, _, Fate::Cut) => words.cut,
        (_, _, Fate::Corrupt) => words.corrupt,
        (_, _, Fate::Crowded) => words.crowded,
    };
    let ends = end(id.from) + "→" + &end(id.to);
    let carries = carried(&flight.packet);
    let values: [&dyn std::fmt::Display; 4] = [&message_name(id.kind), &ends, &carries, &fate];
    words.coming_message.with(values)
}

/// What a message carries, after its name.
fn carried(packet: &Packet) -> String {
    let words = panels();
    let text = match packet {
        Packet::Raft(message) => match &message.body {
            Body::AppendEntries { entries, .. } if entries.is_empty() => words.a_heartbeat,
            Body::AppendEntries {
                previous, entries, ..
            } => {
                let first = previous.index.0 + 1;
                let last = previous.index.0 + entries.len() as u64;
                return if first == last {
                    words.entry.with([&first])
                } else {
                    words.entries.with([&first, &last])
                };
            }
            Body::AppendEntriesAccepted { match_index, .. } => {
                return words.has_all.with([match_index]);
            }
            Body::AppendEntriesRejected { .. } => words.refused,
            Body::RequestVoteReply { granted } | Body::RequestPreVoteReply { granted, .. } => {
                if *granted {
                    words.yes
                } else {
                    words.no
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
pub fn next_act(act: NextAct) -> (&'static str, &'static str) {
    panels().actions.of(act)
}

/// What a write that is not applied yet will do.
pub fn pending(change: &Change) -> String {
    match change {
        Change::Set { value } => value.to_string(),
        Change::CompareAndSet { value, .. } => format!("{value}?"),
        Change::Get => panels().pending_read.to_owned(),
    }
}

/// About a write that is not applied yet.
pub fn pending_title(index: u64, committed: bool) -> String {
    let words = panels();
    let text = if committed {
        &words.pending_committed
    } else {
        &words.pending
    };
    text.with([&index])
}

/// A session on a server: the last command, and what it came to.
pub fn session(last: u64, answer: Option<&str>) -> String {
    match answer {
        Some(answer) => format!("{last}: {answer}"),
        None => last.to_string(),
    }
}

/// An operation in one sentence; `point` is when it took effect.
pub fn operation(record: &Record, point: Option<u64>) -> String {
    let words = panels();
    let effect = match (point, &record.effect) {
        (Some(at), Some(effect)) => words.took_effect.with([&time(at), &effect.index]),
        (Some(at), None) => words.saw.with([&time(at)]),
        (None, _) => String::new(),
    };
    let end = match &record.end {
        End::Open => words.no_answer.to_owned(),
        End::GivenUp { at } => words.given_up.with([&time(at.time.0)]),
        End::Failed { at, by } => {
            let failed = super::answer_name(&Answer::Failed);
            words.answered.with([by, &time(at.time.0), &failed])
        }
        End::Answered {
            at,
            by,
            outcome: told,
            ..
        } => words.answered.with([by, &time(at.time.0), &outcome(told)]),
    };
    let who = client_name(record.client.0);
    let asked = time(record.invoked.time.0);
    let values: [&dyn std::fmt::Display; 5] = [&who, &record.invocation, &asked, &effect, &end];
    words.operation.with(values)
}

/// The name of a chart, and what it means.
pub fn chart(chart: Chart) -> (&'static str, &'static str) {
    panels().charts.of(chart)
}

/// A value of a chart.
pub fn measure(chart: Chart, value: f64) -> String {
    match chart {
        Chart::Leader | Chart::Availability => decimal(value * 100.0, 1) + " %",
        Chart::Latency => span(value as u64),
        Chart::Elections => decimal(value, 1) + "/min",
        Chart::Messages => decimal(value, 0) + "/min",
    }
}
