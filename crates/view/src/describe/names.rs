//! Short names for values that appear throughout the UI, such as server roles, message
//! kinds, client responses and configurations.

use raftworks_scenario::Run;
use raftworks_sim::{
    Command, CommandKind, CommandResult, Configuration, DeliveryOutcome, Invocation, MessageId,
    MessageKind, Payload, Quorums, ReadMode, ResponseBody, Role, ServerId, World,
};

use super::participants::address;
use crate::i18n::decimal;
use crate::markup::shorten;
use crate::server_names::{self, server_list, server_name};
use crate::t;

/// Maximum number of characters of a key or value to quote.
pub(crate) const MAX_QUOTED_CHARS: usize = 10;

/// Describes a request as a noun phrase that can follow "your". Long keys and values are shortened.
pub(crate) fn request(invocation: &Invocation) -> String {
    let key = shorten(invocation.key(), MAX_QUOTED_CHARS);
    let Invocation::Command(command) = invocation else {
        return t!("request-read", key);
    };
    match command.kind() {
        CommandKind::Get => t!("request-read", key),
        CommandKind::Set { value } => t!(
            "request-write",
            key,
            value = shorten(value, MAX_QUOTED_CHARS)
        ),
        CommandKind::CompareAndSet { value, .. } => {
            t!(
                "request-compare-and-set",
                key,
                value = shorten(value, MAX_QUOTED_CHARS)
            )
        }
    }
}

/// Returns the name of a role.
pub fn role_name(role: Role) -> &'static str {
    match role {
        Role::Follower => t!("label-follower"),
        Role::Candidate => t!("label-candidate"),
        Role::PreCandidate => t!("label-pre-candidate"),
        Role::Leader => t!("label-leader"),
    }
}

/// Returns the name of a message kind. Raft requests keep their names from the paper.
pub fn message_name(kind: MessageKind) -> &'static str {
    match kind {
        MessageKind::RequestVote => "RequestVote",
        MessageKind::RequestVoteReply => t!("label-request-vote-reply"),
        MessageKind::AppendEntries => "AppendEntries",
        MessageKind::AppendEntriesReply => t!("label-append-entries-reply"),
        MessageKind::RequestPreVote => "RequestPreVote",
        MessageKind::RequestPreVoteReply => t!("label-pre-vote-reply"),
        MessageKind::InstallSnapshot => "InstallSnapshot",
        MessageKind::InstallSnapshotReply => t!("label-install-snapshot-reply"),
        MessageKind::TimeoutNow => "TimeoutNow",
        MessageKind::ReadIndex => "ReadIndex",
        MessageKind::ReadIndexReply => t!("label-read-index-reply"),
        MessageKind::Request => t!("label-client-request"),
        MessageKind::Response => t!("label-client-reply"),
        MessageKind::Other => t!("label-other-message"),
    }
}

/// Returns `value`, or "nil" if the key is not set.
pub fn value_or_nothing(value: Option<&str>) -> &str {
    value.unwrap_or(t!("label-nothing"))
}

/// Returns a short description of a response to a client.
pub fn response_name(body: &ResponseBody) -> String {
    match body {
        // After a retry, `index` is that of the duplicate, where the command had no effect.
        ResponseBody::Done { index, outcome } => match outcome {
            CommandResult::Mismatch { current } => {
                let current = value_or_nothing(current.as_deref());
                t!("label-unequal", current)
            }
            CommandResult::Expired => t!("label-forgotten", index),
            CommandResult::Done | CommandResult::Value { .. } => t!("label-done").to_owned(),
        },
        ResponseBody::Value {
            value: Some(value), ..
        } => t!("label-value-is", value),
        ResponseBody::Value { value: None, .. } => t!("label-no-value").to_owned(),
        ResponseBody::NotLeader {
            leader: Some(leader),
        } => t!("label-ask-server", leader),
        ResponseBody::NotLeader { leader: None } => t!("label-leader-unknown").to_owned(),
        ResponseBody::Overwritten => t!("label-overwritten").to_owned(),
        ResponseBody::Busy => t!("label-busy").to_owned(),
        ResponseBody::Failed => t!("label-failed").to_owned(),
    }
}

/// Formats a state machine command, such as `x = 9`.
pub fn command(command: &Command) -> String {
    let key = command.key();
    match command.kind() {
        CommandKind::Set { value } => format!("{key} = {value}"),
        CommandKind::CompareAndSet { expected, value } => match expected {
            Some(expected) => t!("label-set-if", key, value, expected),
            None => t!("label-set-if-unset", key, value),
        },
        CommandKind::Get => read_of(key),
    }
}

/// Returns a short description of a read of `key`.
pub fn read_of(key: &str) -> String {
    t!("label-read-of", key)
}

/// Returns the name of a read mode.
pub fn read_mode(mode: ReadMode) -> &'static str {
    match mode {
        ReadMode::Index => t!("label-by-index"),
        ReadMode::Lease => t!("label-by-lease"),
        ReadMode::Stale => t!("label-stale"),
        ReadMode::Log => t!("label-by-log"),
    }
}

/// Describes the payload of a log entry.
pub fn payload(payload: &Payload<Command>) -> String {
    match payload {
        Payload::Noop => t!("label-noop").to_owned(),
        Payload::Command(command) => self::command(command),
        // An external node need not report the members in an entry.
        Payload::Configuration(next) if next.members().is_none() => {
            t!("external-membership-change").to_owned()
        }
        Payload::Configuration(next) => t!("label-voters", configuration = configuration(next)),
    }
}

/// Formats a configuration, such as `1 2 3; learner 4`. Outgoing voters and non-majority
/// quorum sizes are included if there are any.
pub fn configuration(configuration: &Configuration) -> String {
    let Some(members) = configuration.members() else {
        return t!("label-no-members").to_owned();
    };

    let mut parts = vec![id_list(members.voters())];
    if let Some(outgoing) = configuration.outgoing() {
        parts.push(t!("label-joint-with", voters = id_list(outgoing.voters())));
    }
    if !members.learners().is_empty() {
        parts.push(format!(
            "{} {}",
            t!("label-learner"),
            id_list(members.learners())
        ));
    }

    let quorums = members.quorums();
    if quorums != Quorums::majority(members.voters().len()) {
        let sizes = t!(
            "label-quorums",
            election = quorums.election,
            commit = quorums.commit
        );
        parts.push(sizes);
    }

    parts.join("; ")
}

fn id_list(ids: &[ServerId]) -> String {
    if !server_names::current().is_empty() {
        return server_list(ids);
    }
    let ids: Vec<String> = ids.iter().map(ToString::to_string).collect();
    ids.join(" ")
}

/// Describes the delivery outcome of an in-flight message.
pub fn delivery_name(outcome: DeliveryOutcome) -> &'static str {
    match outcome {
        DeliveryOutcome::Arrives => t!("label-arrives"),
        DeliveryOutcome::Lost => t!("label-lost"),
        DeliveryOutcome::Cut => t!("label-cut"),
        DeliveryOutcome::Corrupt => t!("label-corrupt"),
        DeliveryOutcome::Evicted => t!("label-link-full"),
    }
}

/// Returns the short name of a lane, such as `S1`. The lanes of the servers come first, and then
/// those of the clients.
pub fn lane(run: &Run, lane: usize) -> String {
    match lane.checked_sub(run.server_lanes()) {
        None => server_name(ServerId(lane as u64 + 1)),
        Some(client) => client_in(run.latest(), client as u32),
    }
}

/// Returns whether `client` is the one that the Steady load button starts.
pub fn is_steady_load(world: &World, client: u32) -> bool {
    world
        .load_client()
        .is_some_and(|load| load.id().0 == client)
}

/// Like [`client_lane`], but names the steady load of `world` as its button does.
pub fn client_in(world: &World, client: u32) -> String {
    if is_steady_load(world, client) {
        return t!("sequence-load").to_owned();
    }
    client_lane(client)
}

/// Returns the short name of a client. Client 0 is the user's.
pub fn client_lane(client: u32) -> String {
    match client {
        0 => t!("sequence-you").to_owned(),
        client => t!("sequence-client", client),
    }
}

/// Formats a tick label of a time axis in seconds, with enough decimal places for ticks `step_us`
/// apart.
pub fn axis_time(time_us: u64, step_us: u64) -> String {
    let digits = match step_us {
        0..1_000 => 4,
        1_000..10_000 => 3,
        10_000..1_000_000 => 2,
        _ => 0,
    };
    decimal(time_us as f64 / 1e6, digits) + " s"
}

/// Placeholder for a missing value.
pub const NO_VALUE: &str = "–";

/// Describes a message by its kind, sender and receiver.
pub fn message(id: MessageId) -> String {
    if id.is_injected() {
        let message = t!("tampered-how", message = message_name(id.kind));
        return super::attacks::message_in_name(&message, id);
    }

    let from = address(id.from);
    let to = address(id.to);
    t!("cluster-message", message = message_name(id.kind), from, to)
}

/// Describes the result that a client received for a command.
pub fn outcome(outcome: &CommandResult) -> String {
    match outcome {
        CommandResult::Done => t!("verdict-done").to_owned(),
        CommandResult::Value { value } => value_or_nothing(value.as_deref()).to_owned(),
        CommandResult::Mismatch { current } => t!(
            "verdict-not-set",
            value = value_or_nothing(current.as_deref())
        ),
        CommandResult::Expired => t!("verdict-outdated").to_owned(),
    }
}
