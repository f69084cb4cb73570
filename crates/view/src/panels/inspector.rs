//! The facts that the inspector lists about the selected server, link, message or client.

use std::borrow::Cow;

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::external::MessageInfo;
use raftworks_sim::notation::{DisplayMicros, Percent};
use raftworks_sim::{
    Body, Client, ClientId, Command, Entry, Host, InFlightMessage, Invocation, Packet, Round,
    ServerId,
};

use crate::markup::shorten;
use crate::selection::Selection;
use crate::server_names::server_name;
use crate::{describe, t};

/// Maximum length of an external message's own text, in characters.
const MAX_MESSAGE_CHARS: usize = 240;

/// The number of entries of an AppendEntries that are listed.
const MAX_ENTRIES: usize = 4;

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

/// A compact card with a title and a few fields.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct InfoCard {
    /// The card's heading.
    pub title: String,
    /// The fields to show.
    pub fields: Vec<InspectorField>,
}

/// Returns the facts about `selection`, or none if it does not exist in `world`.
pub fn fields(world: &ScenarioWorld, selection: Selection) -> Vec<InspectorField> {
    let fields = match selection {
        Selection::Server(id) => world.host(id).map(server_fields),
        Selection::Link(a, b) => link_fields(world, a, b),
        Selection::Message(id) => world.in_flight_message(id).map(|message| {
            let mut fields = message_fields(message);
            let round = round_of_read(world, message);
            fields.extend(round.map(|round| field(t!("inspector-round"), &round.0)));
            fields
        }),
        Selection::Client(id) => {
            let client = world.clients().get(id as usize);
            client.map(|client| client_fields(world, client))
        }
        Selection::Cluster | Selection::Nothing => None,
    };
    fields.unwrap_or_default()
}

/// Returns a server's persistent state, except what an external one does not report.
fn server_fields(host: &Host) -> Vec<InspectorField> {
    let node = host.node();
    let mut fields = Vec::new();
    if node.reports_status() {
        fields.push(field(t!("inspector-current-term"), &node.term()));
    }
    if let Some(server) = node.voted_for() {
        fields.push(field(
            t!("inspector-voted-for"),
            &t!("panel-server", server),
        ));
    } else if !node.is_external() {
        fields.push(field(t!("inspector-voted-for"), describe::NO_VALUE));
    }
    if node.reports_log() {
        fields.push(field(t!("inspector-last-entry"), &node.log().last().index));
    }

    // The contents of an external node's disk are opaque.
    if node.is_external() {
        fields.extend(volatile_state(host));
    } else if host.disk().is_lying() || host.disk().is_corrupt() {
        fields.push(field(t!("inspector-on-disk"), t!("inspector-unknown")));
    } else {
        fields.push(field(t!("inspector-on-disk"), &host.disk().last().index));
    }
    fields
}

/// Returns the indexes that are otherwise in the State panel, which a recording does not have.
fn volatile_state(host: &Host) -> Vec<InspectorField> {
    if !host.is_up() {
        return Vec::new();
    }

    let node = host.node();
    let mut fields = vec![field("lastApplied", &node.last_applied())];
    for follower in node.followers() {
        let next_index = node.next_index(follower.id);
        for (name, index) in [
            ("matchIndex", Some(follower.match_index)),
            ("nextIndex", next_index),
        ] {
            fields.extend(index.map(|index| InspectorField {
                name: format!("{name}[{}]", server_name(follower.id)).into(),
                value: index.to_string(),
            }));
        }
    }
    fields
}

fn link_fields(world: &ScenarioWorld, a: ServerId, b: ServerId) -> Option<Vec<InspectorField>> {
    let mut fields = Vec::new();
    for (from, to) in [(a, b), (b, a)] {
        let link = world.link(from, to)?;
        let latency = link.settings.latency;
        let loss = Percent(link.settings.loss_ppm);
        fields.push(InspectorField {
            name: format!("{} → {}", server_name(from), server_name(to)).into(),
            value: match link.distance_us {
                0 => t!("inspector-link", latency, loss),
                us => t!(
                    "inspector-link.distant",
                    distance = DisplayMicros(us),
                    latency,
                    loss
                ),
            },
        });
    }
    Some(fields)
}

fn client_fields(world: &ScenarioWorld, client: &Client) -> Vec<InspectorField> {
    // A client that the user operates reports only their requests, and not those of the scenario.
    let is_yours = !world.is_recording()
        && (client.id() == ClientId::USER || client.last_user_request().is_some());
    let mut fields = if is_yours {
        user_results(world, client.id())
    } else {
        all_results(client)
    };

    let leader = t!("panel-server", server = client.leader_hint());
    fields.insert(1, field(t!("inspector-assumed-leader"), &leader));

    let mut pending = client.in_flight().iter();
    let oldest = pending
        .find(|operation| !is_yours || client.is_user_request(operation.invocation.sequence()));
    if let Some(operation) = oldest.filter(|operation| operation.attempts > 0) {
        let target = t!("panel-server", server = operation.target);
        fields.push(field(t!("inspector-sent-to"), &target));
        fields.push(field(t!("inspector-attempts"), &operation.attempts));
    }
    fields
}

fn user_results(world: &ScenarioWorld, client: ClientId) -> Vec<InspectorField> {
    let Some(results) = world.user_results(client) else {
        return vec![field(t!("inspector-completed.yours"), &0)];
    };
    let (request, stage) = &results.latest;
    let latest = describe::capitalize(&describe::request_stage(client, request, stage));
    vec![
        field(t!("inspector-completed.yours"), &results.completed),
        field(t!("inspector-last"), &latest),
    ]
}

fn all_results(client: &Client) -> Vec<InspectorField> {
    let mut fields = vec![field(t!("inspector-completed"), &client.completed())];
    if let Some((invocation, response)) = client.last_completed() {
        let result = format!("{invocation}: {}", describe::response_name(response));
        fields.push(field(t!("inspector-last"), &result));
    }
    fields
}

/// Returns the heartbeat round of a message, if its leader waits for that round to confirm a read.
fn round_of_read(world: &ScenarioWorld, in_flight: &InFlightMessage) -> Option<Round> {
    let Packet::Raft(message) = &in_flight.packet else {
        return None;
    };
    let (from, to) = in_flight.id.servers()?;
    let (leader, round) = match message.body {
        Body::AppendEntries { round, .. } => (from, round),
        Body::AppendEntriesAccepted { round, .. } | Body::AppendEntriesRejected { round, .. } => {
            (to, round)
        }
        _ => return None,
    };

    let node = world.host(leader)?.node();
    let is_waiting = node.is_leader() && node.term() == message.term && node.pending_reads() > 0;
    (is_waiting && round > node.confirmed_round()).then_some(round)
}

fn message_fields(in_flight: &InFlightMessage) -> Vec<InspectorField> {
    let mut fields = Vec::new();
    match &in_flight.packet {
        Packet::Raft(message) => {
            fields.push(field(t!("inspector-term"), &message.term));
            push_body_fields(&mut fields, &message.body);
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
    fields
}

fn push_body_fields(fields: &mut Vec<InspectorField>, body: &Body<Command>) {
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
            ..
        } => {
            fields.push(field("prevLogIndex", &previous.index));
            fields.push(field("prevLogTerm", &previous.term));
            fields.push(field(t!("inspector-entries"), &entries_text(entries)));
            fields.push(field("leaderCommit", &commit));
        }
        Body::AppendEntriesAccepted { match_index, .. } => {
            fields.push(field(t!("inspector-success"), &t!("inspector-yes")));
            fields.push(field("matchIndex", &match_index));
        }
        Body::AppendEntriesRejected { probed, hint, .. } => {
            fields.push(field(t!("inspector-success"), &t!("inspector-no")));
            fields.push(field(t!("inspector-probed"), &probed));
            let position = t!("inspector-of-term", index = hint.index, term = hint.term);
            fields.push(field(t!("inspector-hint"), &position));
        }
        other => push_extension_fields(fields, other),
    }
}

fn entries_text(entries: &[Entry<Command>]) -> String {
    let list: Vec<String> = entries
        .iter()
        .take(MAX_ENTRIES)
        .map(|entry| describe::payload(&entry.payload))
        .collect();
    match entries.len() {
        0 => t!("inspector-no-entries").to_owned(),
        1..=MAX_ENTRIES => list.join(", "),
        count => t!("inspector-more-entries", first = list.join(", "), count),
    }
}

/// Appends the fields of pre-vote, snapshot and read-index messages.
fn push_extension_fields(fields: &mut Vec<InspectorField>, body: &Body<Command>) {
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
        // `TimeoutNow` and `ReadIndex` show only their term. `push_body_fields` handles the rest.
        _ => {}
    }
}

/// Returns the fields that the adapter of an external implementation has reported for a message.
fn external_fields(info: MessageInfo) -> Vec<InspectorField> {
    let term_field = |term: u64| field(t!("inspector-term"), &term);
    let matched = |index: Option<u64>| index.map(|index| field("matchIndex", &index));
    match info {
        MessageInfo::RequestVote {
            term,
            last_log_index,
            last_log_term,
        } => vec![
            term_field(term),
            field("lastLogIndex", &last_log_index),
            field("lastLogTerm", &last_log_term),
        ],
        MessageInfo::RequestVoteReply { term, granted } => {
            vec![term_field(term), field("voteGranted", yes_or_no(granted))]
        }
        MessageInfo::RequestPreVoteReply { granted } => {
            vec![field("voteGranted", yes_or_no(granted))]
        }
        MessageInfo::AppendEntries {
            term,
            prev_log_index,
            prev_log_term,
            entries,
            leader_commit,
        } => vec![
            term_field(term),
            field("prevLogIndex", &prev_log_index),
            field("prevLogTerm", &prev_log_term),
            field(t!("inspector-entries"), &entries),
            field("leaderCommit", &leader_commit),
        ],
        MessageInfo::AppendEntriesReply {
            term,
            success,
            match_index,
        } => {
            let success = field(t!("inspector-success"), yes_or_no(success));
            [term_field(term), success]
                .into_iter()
                .chain(matched(match_index))
                .collect()
        }
        MessageInfo::Heartbeat { term } => vec![term_field(term)],
        MessageInfo::InstallSnapshot {
            term,
            last_included_index,
            last_included_term,
        } => vec![
            term_field(term),
            field("lastIncludedIndex", &last_included_index),
            field("lastIncludedTerm", &last_included_term),
        ],
        MessageInfo::InstallSnapshotReply { term, match_index } => {
            std::iter::once(term_field(term))
                .chain(matched(match_index))
                .collect()
        }
        MessageInfo::RequestPreVote
        | MessageInfo::HeartbeatReply
        | MessageInfo::TimeoutNow
        | MessageInfo::ReadIndex
        | MessageInfo::ReadIndexReply
        | MessageInfo::Other => Vec::new(),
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
    use super::*;
    use crate::run_of;

    #[test]
    fn a_server_shows_what_its_stuck_disk_lacks() {
        let run = run_of(
            "at 1ms campaign 1\nat 500ms disk 4 stuck\nthen write x=1\n",
            1_000_000,
        );
        let fields = fields(run.world(), Selection::Server(ServerId(4)));
        let expected = [
            ("Term", "1"),
            ("Voted for", "S1"),
            ("Last entry", "2"),
            ("On disk", "1"),
        ];
        assert_eq!(fields, expected.map(|(name, value)| field(name, value)));
    }

    #[test]
    fn a_message_shows_its_round_only_while_a_read_waits_for_it() {
        let text = "servers 3\nlatency 10ms\nat 1ms campaign 1\nat 500ms read x to 1\n";
        let has_round = |time_ms: u64| {
            let run = run_of(text, time_ms * 1_000);
            let ids = run.world().in_flight_messages().map(|message| message.id);
            let mut shown = ids.flat_map(|id| fields(run.world(), Selection::Message(id)));
            shown.any(|field| field.name == t!("inspector-round"))
        };
        let times: Vec<u64> = (5..800).step_by(10).filter(|&ms| has_round(ms)).collect();
        assert_eq!(times, [515, 525]);
    }

    #[test]
    fn in_flight_messages_show_the_papers_fields() {
        let mut run = run_of(crate::scenarios::LIST[0].text(), 0);
        let mut names = std::collections::BTreeSet::new();
        for _ in 0..600 {
            run.step_forward();
            let fields = run.world().in_flight_messages().flat_map(message_fields);
            names.extend(fields.map(|field| field.name));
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
}
