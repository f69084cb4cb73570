//! View model of the inspector panel, which lists the fields of the selected server, message or
//! client.

use std::borrow::Cow;

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::external::MessageInfo;
use raftworks_sim::{
    Body, Command, DeliveryOutcome, Host, InFlightMessage, Index, Invocation, Packet, Role,
    ServerId, Time,
};

use super::members::role_in_cluster;
use super::upcoming::is_receiver_down;
use crate::markup::shorten;
use crate::markup::term_colours::term_class;
use crate::selection::Selection;
use crate::{describe, i18n, t};

/// Maximum length of an external message's own text, in characters.
const MAX_MESSAGE_CHARS: usize = 240;

/// A named value in the inspector.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct InspectorField {
    /// The field's name. Fields that appear in the Raft paper use the paper's name.
    pub name: Cow<'static, str>,
    /// The formatted value.
    pub value: String,
}

fn field(name: &'static str, value: &(impl ToString + ?Sized)) -> InspectorField {
    InspectorField {
        name: name.into(),
        value: value.to_string(),
    }
}

/// The contents of the inspector panel.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum InspectorView {
    /// Nothing is selected.
    Nothing,
    /// The selected message is no longer in flight.
    Gone {
        /// Description of the message.
        title: String,
    },
    /// A server.
    Server {
        /// The server's id.
        id: ServerId,
        /// Heading with the server's id and status.
        title: String,
        /// CSS class for the color of the server's term.
        term_class: String,
        /// The server's Raft state.
        fields: Vec<InspectorField>,
        /// The key-value pairs in the server's state machine.
        state: Vec<(String, String)>,
    },
    /// An in-flight message.
    Message {
        /// Heading with the message's kind and number.
        title: String,
        /// The message's fields.
        fields: Vec<InspectorField>,
    },
    /// A link between two servers.
    Link {
        /// The first endpoint.
        a: ServerId,
        /// The second endpoint.
        b: ServerId,
    },
    /// A client.
    Client {
        /// The client's name.
        title: String,
        /// The client's state.
        fields: Vec<InspectorField>,
    },
    /// The whole cluster.
    Cluster,
}

/// A compact card with a title and a few fields.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct InfoCard {
    /// The card's heading.
    pub title: String,
    /// CSS class for the term color, or empty if no term applies.
    pub term_class: String,
    /// The fields to show.
    pub fields: Vec<InspectorField>,
}

/// Returns a short summary of the selected server, message or client, or `None` for any other
/// selection.
pub fn selection_summary(
    world: &ScenarioWorld,
    now_us: u64,
    selection: Selection,
) -> Option<InfoCard> {
    let (title, term_class, fields) = match inspector(world, now_us, selection) {
        InspectorView::Server {
            title,
            term_class,
            fields,
            ..
        } => {
            let in_summary = |field: &InspectorField| SUMMARY_FIELDS.contains(&&*field.name);
            let (first, _): (Vec<InspectorField>, Vec<InspectorField>) =
                fields.into_iter().partition(in_summary);
            (title, term_class, first)
        }
        InspectorView::Message { title, fields } | InspectorView::Client { title, fields } => {
            (title, String::new(), fields)
        }
        InspectorView::Gone { title } => (title, String::new(), Vec::new()),
        InspectorView::Link { .. } | InspectorView::Nothing | InspectorView::Cluster => {
            return None;
        }
    };
    Some(InfoCard {
        title,
        term_class,
        fields,
    })
}

/// The server fields included in a summary, by their names in the paper.
const SUMMARY_FIELDS: [&str; 4] = ["currentTerm", "votedFor", "commitIndex", "lastApplied"];

/// Returns the inspector's contents for `selection` at virtual time `now_us`.
pub fn inspector(world: &ScenarioWorld, now_us: u64, selection: Selection) -> InspectorView {
    match selection {
        Selection::Nothing => InspectorView::Nothing,
        Selection::Server(id) => match world.host(id) {
            Some(host) => server(world, host, now_us),
            None => InspectorView::Nothing,
        },
        Selection::Message(id) => match world.in_flight_message(id) {
            Some(in_flight) => message(world, in_flight, now_us),
            None => InspectorView::Gone {
                title: describe::message(id),
            },
        },
        Selection::Link(a, b) => InspectorView::Link { a, b },
        Selection::Cluster => InspectorView::Cluster,
        Selection::Client(id) => client(world, id),
    }
}

/// Returns the fields that every server has, except those that an external one does not report.
fn state_fields(host: &Host) -> Vec<InspectorField> {
    let node = host.node();
    let (has_status, has_log) = (node.reports_status(), node.reports_log());
    // A library may not reveal its vote or its leader.
    let server = |name, id: Option<ServerId>| match id {
        Some(id) => Some(field(name, &id)),
        None => (!node.is_external()).then(|| field(name, t!("inspector-none"))),
    };
    // Volatile state is lost in a crash.
    let in_memory = |index: Index| {
        if host.is_up() {
            index.to_string()
        } else {
            t!("inspector-lost").to_owned()
        }
    };
    let last = node.log().last();
    let log = t!("inspector-position", index = last.index, term = last.term);
    let on_disk = t!("inspector-to-index", index = node.stable_index());
    let voters = describe::configuration(node.configuration());
    let fields = [
        has_status.then(|| field("currentTerm", &node.term())),
        server("votedFor", node.voted_for()),
        server(t!("inspector-leader"), node.leader()),
        has_log.then(|| field(t!("inspector-log"), &log)),
        has_status.then(|| field("commitIndex", &in_memory(node.commit_index()))),
        Some(field("lastApplied", &in_memory(node.last_applied()))),
        // The contents of an external node's disk are opaque.
        (!node.is_external()).then(|| field(t!("inspector-on-disk"), &on_disk)),
        Some(field(
            t!("inspector-pending"),
            &host.disk().pending().count(),
        )),
        Some(field(t!("inspector-starts"), &(host.incarnation() + 1))),
        has_status.then(|| field(t!("inspector-voters"), &voters)),
    ];
    fields.into_iter().flatten().collect()
}

fn server(world: &ScenarioWorld, host: &Host, now_us: u64) -> InspectorView {
    let node = host.node();
    let mut fields = state_fields(host);
    if let Some(snapshot) = node.snapshot() {
        let (last, size) = (snapshot.last.index, snapshot.size_bytes);
        let value = if node.is_external() {
            t!("inspector-to-index", index = last)
        } else {
            t!("inspector-snapshot-to", last, size)
        };
        fields.push(field(t!("inspector-snapshot"), &value));
    }
    if let Some(snapshot) = node.incoming_snapshot() {
        let (received, size) = (snapshot.received_bytes, snapshot.size_bytes);
        fields.push(field(
            t!("inspector-receives"),
            &&t!("inspector-bytes-of", received, size),
        ));
    }
    if let Some(target) = node.transfer_target() {
        fields.push(field(
            t!("inspector-transfers-to"),
            &t!("inspector-server", server = target),
        ));
    }
    if let Some(until) = node.lease_until() {
        let lease = match remaining_ms(host, until, now_us) {
            _ if until <= host.clock().local_time(Time(now_us)) => {
                t!("inspector-lease-expired").to_owned()
            }
            Some(ms) => t!("inspector-lease-for", ms),
            None => t!("inspector-clock-stopped").to_owned(),
        };
        fields.push(field(t!("inspector-lease"), &lease));
    }
    if host.is_up() && !host.is_paused() {
        fields.extend(timer(host, now_us));
    }
    if node.role() == Role::Leader && host.is_up() {
        for progress in node.followers() {
            let match_index = progress.match_index;
            let mode = match describe::replication_mode(&progress) {
                Some(label) => format!(", {label}"),
                None => String::new(),
            };
            fields.push(InspectorField {
                name: t!("inspector-server", server = progress.id).into(),
                value: match node.next_index(progress.id) {
                    Some(next_index) => t!("inspector-progress", match_index, next_index, mode),
                    None => format!("match {match_index}"),
                },
            });
        }
    }
    let state = match (host.is_up(), host.is_paused()) {
        (false, _) => t!("inspector-down").to_owned(),
        (true, true) if !node.reports_status() => t!("drawing-paused").to_owned(),
        (true, false) if !node.reports_status() => t!("external-running").to_owned(),
        (true, true) => t!("inspector-paused", role = role_in_cluster(world, host)),
        (true, false) => t!(
            "inspector-in-term",
            role = role_in_cluster(world, host),
            term = node.term()
        ),
    };
    let values = host.store().values();
    InspectorView::Server {
        id: host.id(),
        title: t!("inspector-server-title", server = host.id(), state),
        term_class: term_class(node.term()),
        fields,
        state: values.map(|(k, v)| (k.to_owned(), v.to_owned())).collect(),
    }
}

/// Returns the time until the next heartbeat or election timeout, or `None` if the server has no
/// timer running.
fn timer(host: &Host, now_us: u64) -> Option<InspectorField> {
    let node = host.node();
    let remaining = match remaining_ms(host, node.timer()?, now_us) {
        Some(ms) => t!("inspector-in-ms", ms),
        None => t!("inspector-clock-stopped").to_owned(),
    };
    let name = if node.is_leader() {
        t!("inspector-next-heartbeat")
    } else {
        t!("inspector-election-timeout")
    };
    Some(field(name, &remaining))
}

/// Returns the simulated time until the clock of `host` reads `deadline`, or `None` if it never
/// will.
fn remaining_ms(host: &Host, deadline: Time, now_us: u64) -> Option<u64> {
    let at = host.clock().virtual_time(deadline)?;
    // Round down to 10 ms. The ring around the server shows finer progress.
    Some(at.0.saturating_sub(now_us) / 10_000 * 10)
}

fn client(world: &ScenarioWorld, id: u32) -> InspectorView {
    let Some(client) = world.clients().get(id as usize) else {
        return InspectorView::Nothing;
    };
    let hint = t!("inspector-server", server = client.leader_hint());
    let mut fields = vec![
        field(t!("inspector-completed"), &client.completed()),
        field(t!("inspector-assumed-leader"), &hint),
    ];
    if let Some(operation) = client.current() {
        fields.push(field(t!("inspector-waits-for"), &operation.invocation));
        fields.push(field(
            t!("inspector-sent-to"),
            &t!("inspector-server", server = operation.target),
        ));
        fields.push(field(t!("inspector-attempts"), &operation.attempts));
    }
    if let Some((invocation, response)) = client.last_completed() {
        fields.push(field(
            t!("inspector-last"),
            &&format!("{invocation}: {}", describe::response_name(response)),
        ));
    }
    let waiting = client.queued().count();
    if waiting > 0 {
        fields.push(field(
            t!("inspector-queued"),
            &t!("inspector-more", count = waiting),
        ));
    }
    InspectorView::Client {
        title: describe::client_name(id),
        fields,
    }
}

fn message(world: &ScenarioWorld, in_flight: &InFlightMessage, now_us: u64) -> InspectorView {
    let id = in_flight.id;
    let mut fields = vec![
        field(t!("inspector-from"), &describe::address(id.from)),
        field(t!("inspector-to"), &describe::address(id.to)),
    ];
    match &in_flight.packet {
        Packet::Raft(message) => {
            fields.push(field(t!("inspector-term"), &message.term));
            body_fields(&message.body, &mut fields);
        }
        Packet::Request(request) => {
            fields.push(match &request.invocation {
                Invocation::Command(command) => {
                    field(t!("inspector-command"), &describe::command(command))
                }
                Invocation::Read { key, mode, .. } => field(
                    t!("inspector-read"),
                    &format!("{key}, {}", describe::read_mode(*mode)),
                ),
            });
            fields.push(field(
                t!("inspector-sequence"),
                &request.invocation.sequence(),
            ));
        }
        Packet::Response(response) => {
            fields.push(field(t!("inspector-sequence"), &response.sequence));
            fields.push(field(
                t!("inspector-answer"),
                &describe::response_name(&response.body),
            ));
        }
        Packet::External(message) => {
            fields.extend(external_fields(message.info));
            let text = shorten(&format!("{:?}", message.payload), MAX_MESSAGE_CHARS);
            fields.push(field(t!("external-contents"), &text));
        }
    }
    let transit_us = in_flight.arrives_at.0.saturating_sub(in_flight.sent_at.0);
    let elapsed_us = now_us.min(in_flight.held_at.map_or(now_us, |at| at.0));
    let elapsed_us = elapsed_us
        .saturating_sub(in_flight.sent_at.0)
        .min(transit_us);
    fields.push(field(
        t!("inspector-sent-at"),
        &i18n::time(in_flight.sent_at.0),
    ));
    let progress = elapsed_us * 10 / transit_us.max(1) * 10;
    fields.push(field(
        t!("inspector-latency"),
        &t!(
            "inspector-percent-done",
            duration = i18n::duration(transit_us),
            percent = progress
        ),
    ));
    let fate = match in_flight.outcome {
        DeliveryOutcome::Arrives if is_receiver_down(world, in_flight) => t!("panel-receiver-down"),
        outcome => describe::delivery_name(outcome),
    };
    fields.push(field(t!("inspector-outcome"), fate));
    if let Some(original) = in_flight.copy_of {
        fields.push(field(
            t!("inspector-copy-of"),
            &t!("inspector-number", number = original),
        ));
    }
    let held = in_flight.held_at.is_some();
    let name = describe::message_name(id.kind);
    InspectorView::Message {
        title: format!(
            "{name} {}{}",
            id.number,
            if held { t!("inspector-held") } else { "" }
        ),
        fields,
    }
}

fn body_fields(body: &Body<Command>, fields: &mut Vec<InspectorField>) {
    match body {
        Body::RequestVote { last, transfer } => {
            fields.push(field("lastLogIndex", &last.index));
            fields.push(field("lastLogTerm", &last.term));
            if *transfer {
                fields.push(field(t!("inspector-transfer"), &t!("inspector-yes")));
            }
        }
        Body::RequestVoteReply { granted } => {
            fields.push(field("voteGranted", &yes_or_no(*granted)));
        }
        Body::AppendEntries {
            previous,
            entries,
            commit,
            round,
        } => {
            fields.push(field("prevLogIndex", &previous.index));
            fields.push(field("prevLogTerm", &previous.term));
            let list: Vec<String> = entries
                .iter()
                .take(4)
                .map(|entry| describe::payload(&entry.payload))
                .collect();
            let more = if entries.len() > 4 { ", …" } else { "" };
            let description = match entries.len() {
                0 => t!("inspector-no-entries").to_owned(),
                n => format!("{n}: {}{more}", list.join(", ")),
            };
            fields.push(field(t!("inspector-entries"), &description));
            fields.push(field("leaderCommit", &commit));
            fields.push(field(t!("inspector-round"), &round.0));
        }
        Body::AppendEntriesAccepted { match_index, round } => {
            fields.push(field(t!("inspector-success"), &t!("inspector-yes")));
            fields.push(field("matchIndex", &match_index));
            fields.push(field(t!("inspector-round"), &round.0));
        }
        Body::AppendEntriesRejected {
            probed,
            hint,
            round,
        } => {
            fields.push(field(t!("inspector-round"), &round.0));
            fields.push(field(t!("inspector-success"), &t!("inspector-no")));
            fields.push(field(t!("inspector-probed"), &probed));
            let position = t!("inspector-of-term", index = hint.index, term = hint.term);
            fields.push(field(t!("inspector-hint"), &position));
        }
        other => extension_fields(other, fields),
    }
}

/// Appends the fields of pre-vote, snapshot and read-index messages.
fn extension_fields(body: &Body<Command>, fields: &mut Vec<InspectorField>) {
    match body {
        Body::RequestPreVote { term, last, .. } => {
            fields.push(field("nextTerm", &term));
            fields.push(field("lastLogIndex", &last.index));
            fields.push(field("lastLogTerm", &last.term));
        }
        Body::RequestPreVoteReply { term, granted } => {
            fields.push(field("nextTerm", &term));
            fields.push(field("voteGranted", &yes_or_no(*granted)));
        }
        Body::InstallSnapshot {
            snapshot,
            offset,
            data,
            done,
            ..
        } => {
            fields.push(field("lastIncludedIndex", &snapshot.last.index));
            fields.push(field("lastIncludedTerm", &snapshot.last.term));
            fields.push(field(t!("inspector-offset"), &offset));
            let chunk = t!(
                "inspector-bytes-of",
                received = data.len(),
                size = snapshot.size_bytes
            );
            fields.push(field(t!("inspector-data"), &chunk));
            fields.push(field(t!("inspector-done"), &yes_or_no(*done)));
        }
        Body::InstallSnapshotReply {
            received,
            installed,
            ..
        } => {
            fields.push(field(
                t!("inspector-received"),
                &t!("inspector-bytes", count = received),
            ));
            fields.push(field(t!("inspector-installed"), &yes_or_no(*installed)));
        }
        Body::ReadIndexReply { index, .. } => {
            let index = index.map_or(t!("inspector-refused").to_owned(), |index| {
                index.to_string()
            });
            fields.push(field("readIndex", &index));
        }
        _ => {}
    }
}

/// Returns the fields that the adapter of an external implementation has reported for a message.
fn external_fields(info: MessageInfo) -> Vec<InspectorField> {
    let term = |term: u64| field(t!("inspector-term"), &term);
    let matched = |index: Option<u64>| index.map(|index| field("matchIndex", &index));
    match info {
        MessageInfo::RequestVote {
            term: number,
            last_log_index,
            last_log_term,
        } => vec![
            term(number),
            field("lastLogIndex", &last_log_index),
            field("lastLogTerm", &last_log_term),
        ],
        MessageInfo::RequestVoteReply {
            term: number,
            granted,
        } => vec![term(number), field("voteGranted", yes_or_no(granted))],
        MessageInfo::RequestPreVoteReply { granted } => {
            vec![field("voteGranted", yes_or_no(granted))]
        }
        MessageInfo::AppendEntries {
            term: number,
            prev_log_index,
            prev_log_term,
            entries,
            leader_commit,
        } => vec![
            term(number),
            field("prevLogIndex", &prev_log_index),
            field("prevLogTerm", &prev_log_term),
            field(t!("inspector-entries"), &entries),
            field("leaderCommit", &leader_commit),
        ],
        MessageInfo::AppendEntriesReply {
            term: number,
            success,
            match_index,
        } => {
            let success = field(t!("inspector-success"), yes_or_no(success));
            let fields = [term(number), success].into_iter();
            fields.chain(matched(match_index)).collect()
        }
        MessageInfo::Heartbeat { term: number } => vec![term(number)],
        MessageInfo::InstallSnapshot {
            term: number,
            last_included_index,
            last_included_term,
        } => vec![
            term(number),
            field("lastIncludedIndex", &last_included_index),
            field("lastIncludedTerm", &last_included_term),
        ],
        MessageInfo::InstallSnapshotReply {
            term: number,
            match_index,
        } => std::iter::once(term(number))
            .chain(matched(match_index))
            .collect(),
        _ => Vec::new(),
    }
}

fn yes_or_no(yes: bool) -> &'static str {
    if yes {
        t!("inspector-yes")
    } else {
        t!("inspector-no")
    }
}

#[cfg(test)]
mod tests {
    use raftworks_sim::MessageId;

    use super::*;
    use crate::run_of;

    fn value(fields: &[InspectorField], name: &str) -> Option<String> {
        fields
            .iter()
            .find(|f| f.name == name)
            .map(|f| f.value.clone())
    }

    #[test]
    fn a_server_shows_its_whole_state() {
        let run = run_of("servers 3\nclient pause 50ms\n", 1_000_000);
        let leader = run.world().leader().unwrap();
        let view = inspector(run.world(), 1_000_000, Selection::Server(leader));
        let InspectorView::Server {
            title,
            fields,
            state,
            ..
        } = view
        else {
            panic!("no server");
        };
        assert!(title.contains("leader in term 1"), "{title}");
        assert_eq!(value(&fields, "currentTerm").as_deref(), Some("1"));
        assert_eq!(value(&fields, "votedFor"), Some(leader.to_string()));
        assert!(value(&fields, "next heartbeat").is_some());
        assert_eq!(
            fields
                .iter()
                .filter(|f| f.value.starts_with("match "))
                .count(),
            2
        );
        assert!(!state.is_empty());
    }

    #[test]
    fn in_flight_messages_show_the_papers_fields() {
        let mut run = run_of(crate::scenarios::LIST[0].text(), 0);
        let mut names = std::collections::BTreeSet::new();
        for _ in 0..600 {
            run.step_forward();
            let world = run.world();
            for in_flight in world.in_flight_messages() {
                let selection = Selection::Message(in_flight.id);
                match inspector(world, world.now().0, selection) {
                    InspectorView::Message { fields, .. } => {
                        names.extend(fields.into_iter().map(|f| f.name));
                    }
                    other => panic!("{other:?}"),
                }
            }
        }
        for name in [
            "lastLogIndex",
            "voteGranted",
            "prevLogTerm",
            "leaderCommit",
            "matchIndex",
            "response",
        ] {
            assert!(names.contains(name), "{name} was never shown");
        }
    }

    #[test]
    fn message_no_longer_in_flight_is_shown_as_gone() {
        let run = run_of("servers 3\n", 1_100_000);
        let in_flight = run.world().in_flight_messages().next().unwrap().id;
        let gone = MessageId {
            number: 9_999,
            ..in_flight
        };
        let view = inspector(run.world(), 0, Selection::Message(gone));
        assert!(matches!(view, InspectorView::Gone { .. }));
    }

    #[test]
    fn lease_time_follows_the_clock_of_the_leader() {
        let lease = |run: &raftworks_scenario::Run, id, now_us| {
            let view = inspector(run.world(), now_us, Selection::Server(id));
            let InspectorView::Server { fields, .. } = view else {
                panic!("no server");
            };
            value(&fields, "lease").unwrap()
        };
        let isolated_with = |fault: &str| {
            let head = "servers 3\noption lease drift 1%\n";
            run_of(
                &format!("{head}at 500ms clock leader {fault}\nat 585ms isolate leader\n"),
                600_000,
            )
        };
        for fault in ["rate 50%", "rate 150%", "ahead 10s"] {
            let mut run = isolated_with(fault);
            let id = run.world().leader().unwrap();
            let text = lease(&run, id, 600_000);
            let ms: u64 = text.split(' ').next().unwrap().parse().unwrap();
            // The remaining time is rounded down to 10 ms.
            for (after_ms, is_valid) in [(ms - 1, true), (ms + 11, false)] {
                let now = Time(600_000 + after_ms * 1_000);
                run.seek_time(now);
                let host = run.world().host(id).unwrap();
                let until = host.node().lease_until().unwrap();
                assert_eq!(
                    host.clock().local_time(now) < until,
                    is_valid,
                    "{fault}: {text}"
                );
                assert_eq!(lease(&run, id, now.0) != "expired", is_valid);
            }
        }
        let stopped = isolated_with("rate 0%");
        let id = stopped.world().leader().unwrap();
        assert!(lease(&stopped, id, 600_000).starts_with("frozen"));
    }
}
