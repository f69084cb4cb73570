//! Parses the messages of raft-rs 0.6 and later. They are slog records, which name the server in a
//! `raft_id` field.

use super::etcd::is_from_leader;
use super::message::Message;
use super::scan::{between, field, list, number, scan};
use crate::trace::ServerName;

/// Returns the server and the Raft message in `line`. `block_id` is the server if the line names
/// none.
pub(super) fn parse(line: &str, block_id: Option<&ServerName>) -> Option<(ServerName, Message)> {
    const PARSERS: [fn(&str) -> Option<Message>; 8] = [
        became,
        started,
        configured,
        requested_vote,
        handled_vote_request,
        received_vote,
        heard_from_leader,
        restored_snapshot,
    ];
    let server = field(line, "raft_id").and_then(id).or(block_id.cloned())?;
    Some((server, PARSERS.iter().find_map(|parser| parser(line))?))
}

/// Parses the heading under which slog-term's compact format groups the records of one server.
pub(super) fn block_id(line: &str) -> Option<ServerName> {
    id(line.strip_prefix("raft_id: ")?)
}

/// Returns the Raft group that a message belongs to, in a program that runs many.
pub(super) fn group(line: &str) -> Option<u64> {
    let keys = ["region_id", "group_id"];
    let group = keys.into_iter().find_map(|key| field(line, key));
    number(group.or_else(|| scan(line, "[region {}]").map(|[region]| region))?)
}

/// Parses a server ID. Zero means no server.
fn id(text: &str) -> Option<ServerName> {
    let id = text.parse::<u64>().ok().filter(|&id| id != 0)?;
    Some(id.to_string().into())
}

fn number_field(line: &str, key: &str) -> Option<u64> {
    number(field(line, key)?)
}

fn became(line: &str) -> Option<Message> {
    let [role, term] = scan(line, "became {} at term {}")?;
    Message::became(role, number(term)?)
}

fn started(line: &str) -> Option<Message> {
    let [] = scan(line, "newRaft")?;
    Some(Message::Started {
        term: number_field(line, "term")?,
        commit: number_field(line, "commit")?,
        applied: number_field(line, "applied")?,
        last_index: number_field(line, "last index")?,
        last_term: number_field(line, "last term")?,
    })
}

fn configured(line: &str) -> Option<Message> {
    let [] = scan(line, "switched to configuration")?;
    let ids = |start: &str| list(between(line, start, "}")?, |id| id.to_string());
    Some(Message::Configured {
        voters: ids("incoming: Configuration { voters: {")?,
        outgoing: ids("outgoing: Configuration { voters: {")?,
    })
}

fn requested_vote(line: &str) -> Option<Message> {
    let [] = scan(line, "broadcasting vote request")?;
    (field(line, "type")? == "MsgRequestVote").then_some(Message::RequestedVote {
        term: number_field(line, "term")?,
        last_index: number_field(line, "log_index")?,
    })
}

fn handled_vote_request(line: &str) -> Option<Message> {
    let pattern = "[logterm: {}, index: {}, vote: {}] {} vote {} {} [";
    let [_, last_index, vote, verb, _, candidate] = scan(line, pattern)?;
    let term = scan(line, "] at term {}").map(|[term]| term);
    let is_granted = verb == "cast" && field(line, "msg type")? == "MsgRequestVote";
    Some(Message::HandledVoteRequest {
        term: number(term.or_else(|| field(line, "term"))?)?,
        last_index: number(last_index)?,
        earlier_vote: id(vote),
        granted_to: id(candidate).filter(|_| is_granted),
    })
}

fn received_vote(line: &str) -> Option<Message> {
    let [] = scan(line, "received votes response")?;
    let response = (field(line, "type")?, field(line, "vote")?);
    (response == ("MsgRequestVoteResponse", "true")).then_some(Message::ReceivedVote {
        term: number_field(line, "term")?,
        voter: id(field(line, "from")?)?,
    })
}

fn heard_from_leader(line: &str) -> Option<Message> {
    let [leader] = scan(line, "received a message with higher term from {}")?;
    is_from_leader(field(line, "msg type")?).then_some(Message::RecognizedLeader {
        term: number_field(line, "message_term")?,
        leader: id(leader)?,
    })
}

fn restored_snapshot(line: &str) -> Option<Message> {
    let [last_index, last_term] = scan(line, "] restored snapshot [index: {}, term: {}]")?;
    Some(Message::RestoredSnapshot {
        last_index: number(last_index)?,
        last_term: number(last_term)?,
    })
}
