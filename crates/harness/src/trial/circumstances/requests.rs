//! Shows the last request to each server that has not recovered, and its reply. For example:
//!
//! ```text
//! Last request to S2: RequestVote { term: 9, last_log_index: 3, last_log_term: 2 } from S3
//!   Reply: RequestVoteReply { term: 9, granted: false }
//! ```
//!
//! A heartbeat, or a request whose reply still waits for the disk, could hide the one that keeps
//! being refused. Recent requests of other kinds therefore follow the last one.

use std::collections::BTreeMap;
use std::mem::discriminant;

use raftworks_check::liveness::{LivenessFailure, LivenessVerdict};
use raftworks_scenario::ScenarioWorld;
use raftworks_sim::external::{Input, MessageInfo, Opaque, Output};
use raftworks_sim::{Host, ServerId};

use super::messages::message_text;
use crate::layout::shorten;
use crate::process::message_name;
use crate::trial::servers::is_recent;
use crate::trial::{Life, outputs};

/// The maximum number of requests that are listed for one server.
const MAX_REQUESTS: usize = 3;

/// Returns the lines for each server that is stuck according to `verdict`.
pub(super) fn describe(
    world: &ScenarioWorld,
    lives: &[Life],
    verdict: &LivenessVerdict,
) -> Vec<String> {
    let mut lines = Vec::new();
    for host in world.hosts() {
        let id = host.id();
        if !is_stuck(verdict, id) {
            continue;
        }

        let exchanges = last_exchanges(world, lives, host);
        if exchanges.is_empty() {
            lines.push(format!(
                "S{id} has had no request from a server since it started."
            ));
        }
        for (position, exchange) in exchanges.iter().enumerate() {
            let order = if position == 0 { "Last" } else { "Earlier" };
            lines.push(exchange.request_line(order, id));
            lines.push(exchange.reply_line(id));
        }
    }
    lines
}

/// Returns whether `server` has not caught up or, after any other failure, had to make progress.
fn is_stuck(verdict: &LivenessVerdict, server: ServerId) -> bool {
    match verdict.missed().and_then(|missed| missed.failure.as_ref()) {
        Some(LivenessFailure::Convergence { last, applied }) => applied
            .iter()
            .any(|(id, index)| *id == server && index < last),
        Some(LivenessFailure::Refusals { follower, .. }) => *follower == server,
        _ => verdict.quorum.contains(&server),
    }
}

/// Returns the last request that `host` has handled since it started, and then the last of each
/// other kind among the recent ones.
fn last_exchanges<'a>(world: &ScenarioWorld, lives: &'a [Life], host: &Host) -> Vec<Exchange<'a>> {
    let id = host.id().0;
    let Some(life) = lives.iter().rfind(|life| life.setup.id == id) else {
        return Vec::new();
    };
    let requests = requests_to(lives, id);

    let mut exchanges: Vec<Exchange<'_>> = Vec::new();
    // The next reply to each server, and the position of its step.
    let mut replies = BTreeMap::new();
    for (position, step) in life.steps.iter().enumerate().rev() {
        let is_recent = is_recent(world, host, step);
        if exchanges.len() == MAX_REQUESTS || (!is_recent && !exchanges.is_empty()) {
            break;
        }

        for (to, message) in outputs(step).iter().filter_map(Message::sent_by) {
            if message.may_be_reply() {
                replies.insert(to, (position, message));
            }
        }

        let Some(Input::Message { from, message }) = &step.input else {
            continue;
        };
        let Some(&request) = requests.iter().rfind(|sent| sent.payload == message) else {
            continue;
        };
        let reply = replies.get(from);
        let exchange = Exchange {
            from: *from,
            request,
            reply: reply.map(|&(_, reply)| reply),
            is_one_step: reply.is_some_and(|&(replied_at, _)| replied_at == position),
            is_recent,
        };
        if !exchanges.iter().any(|later| later.is_like(&exchange)) {
            exchanges.push(exchange);
        }
    }
    exchanges
}

/// Returns all that was sent to `server` and may be a request. Only the sender's steps have the
/// description of a message.
fn requests_to(lives: &[Life], server: u64) -> Vec<Message<'_>> {
    let steps = lives.iter().flat_map(|life| &life.steps);
    steps
        .flat_map(outputs)
        .filter_map(Message::sent_by)
        .filter(|(to, message)| *to == server && !message.is_reply())
        .map(|(_, message)| message)
        .collect()
}

/// A request that a server has handled, and its next reply to the sender.
struct Exchange<'a> {
    from: u64,
    request: Message<'a>,
    reply: Option<Message<'a>>,
    /// Whether the step that handled the request also replied.
    is_one_step: bool,
    is_recent: bool,
}

impl Exchange<'_> {
    fn is_like(&self, other: &Exchange<'_>) -> bool {
        self.request.is_like(other.request) && self.reply.is_some() == other.reply.is_some()
    }

    fn request_line(&self, order: &str, server: ServerId) -> String {
        let noun = if self.request.is_described() {
            "request"
        } else {
            "message"
        };
        let age = if self.is_recent {
            ""
        } else {
            ", more than a second ago"
        };
        let request = self.request.text();
        let from = self.from;
        format!("{order} {noun} to S{server}{age}: {request} from S{from}")
    }

    fn reply_line(&self, server: ServerId) -> String {
        let Some(reply) = self.reply else {
            return format!("  S{server} has not replied.");
        };
        if self.is_one_step && reply.is_reply() {
            return format!("  Reply: {}", reply.text());
        }
        // Messages do not name their request, so a later reply may belong to another one.
        format!("  S{server} then sent S{}: {}", self.from, reply.text())
    }
}

/// A message together with its description.
#[derive(Clone, Copy)]
struct Message<'a> {
    payload: &'a Opaque,
    info: &'a MessageInfo,
}

impl Message<'_> {
    /// Returns the recipient and the message, if `output` sends one.
    fn sent_by(output: &Output) -> Option<(u64, Message<'_>)> {
        match output {
            Output::Send {
                to,
                message: payload,
                info,
            } => Some((*to, Message { payload, info })),
            _ => None,
        }
    }

    fn is_described(self) -> bool {
        *self.info != MessageInfo::Other
    }

    fn is_reply(self) -> bool {
        matches!(
            self.info,
            MessageInfo::RequestVoteReply { .. }
                | MessageInfo::RequestPreVoteReply { .. }
                | MessageInfo::AppendEntriesReply { .. }
                | MessageInfo::HeartbeatReply
                | MessageInfo::InstallSnapshotReply { .. }
                | MessageInfo::ReadIndexReply
        )
    }

    fn may_be_reply(self) -> bool {
        self.is_reply() || !self.is_described()
    }

    fn has_entries(self) -> bool {
        matches!(self.info, MessageInfo::AppendEntries { entries: 1.., .. })
    }

    fn is_like(self, other: Message<'_>) -> bool {
        discriminant(self.info) == discriminant(other.info)
            && self.has_entries() == other.has_entries()
            && message_name(self.payload) == message_name(other.payload)
    }

    fn text(self) -> String {
        match message_name(self.payload) {
            Some(name) => message_text(name, self.info),
            None if self.is_described() => format!("{:?}", self.info),
            None => shorten(&format!("{:?}", self.payload)),
        }
    }
}
