//! Parses the messages of etcd/raft, which start with the server's ID in hexadecimal.
//!
//! The wording is the same in etcd's JSON and text formats. raft-rs inherited it, with other names
//! for the message types, and kept it up to version 0.4.

use super::message::Message;
use super::scan::{between, list, number, scan};
use crate::trace::ServerName;

type Parser = for<'a> fn(&'a str) -> Option<(&'a str, Message)>;

/// Returns the server and the Raft message in `line`.
pub(super) fn parse(line: &str) -> Option<(ServerName, Message)> {
    const PARSERS: [Parser; 9] = [
        became,
        started,
        configured,
        requested_vote,
        handled_vote_request,
        received_vote,
        recognized_leader,
        heard_from_leader,
        restored_snapshot,
    ];
    // etcd quotes the keys of slow requests, and a key can contain any text.
    if line.contains("key:") {
        return None;
    }
    let (server, message) = PARSERS.iter().find_map(|parser| parser(line))?;
    Some((id(server)?, message))
}

/// Returns the name that the local member publishes to its cluster.
pub(super) fn member_name(line: &str) -> Option<String> {
    let name = between(line, "{Name:", " ClientURLs:")?;
    (line.contains("published") && (1..=64).contains(&name.len())).then(|| name.to_owned())
}

/// Parses a server ID. Zero means no server.
fn id(text: &str) -> Option<ServerName> {
    let is_id = u64::from_str_radix(text, 16).is_ok_and(|id| id != 0) && text.len() <= 16;
    is_id.then(|| text.into())
}

fn is_vote(message_type: &str) -> bool {
    matches!(message_type, "MsgVote" | "MsgRequestVote" | "vote")
}

fn became(line: &str) -> Option<(&str, Message)> {
    let [server, role, term] = scan(line, "{} became {} at term {}")?;
    Some((server, Message::became(role, number(term)?)?))
}

fn started(line: &str) -> Option<(&str, Message)> {
    let [server] = scan(line, "newRaft {} [").or_else(|| scan(line, "{} newRaft ["))?;
    let state = "term: {}, commit: {}, applied: {}, last{}: {}, last{}: {}]";
    let [term, commit, applied, _, last_index, _, last_term] = scan(line, state)?;
    let message = Message::Started {
        term: number(term)?,
        commit: number(commit)?,
        applied: number(applied)?,
        last_index: number(last_index)?,
        last_term: number(last_term)?,
    };
    Some((server, message))
}

/// Parses a configuration such as `voters=(1 2)&&(1 2 3) learners=(4)`, whose IDs are decimal.
fn configured(line: &str) -> Option<(&str, Message)> {
    let [server] = scan(line, "{} switched to configuration voters=(")?;
    let ids = |start: &str| list(between(line, start, ")")?, |id| format!("{id:x}"));
    // Some JSON encoders escape the ampersands.
    let outgoing = ids("&&(").or_else(|| ids("u0026("));
    let message = Message::Configured {
        voters: ids("voters=(")?,
        outgoing: outgoing.unwrap_or_default(),
    };
    Some((server, message))
}

fn requested_vote(line: &str) -> Option<(&str, Message)> {
    let pattern = "{} [logterm: {}, index: {}] sent {} request to {} at term {}";
    let [server, _, last_index, message_type, _, term] = scan(line, pattern)?;
    let (term, last_index) = (number(term)?, number(last_index)?);
    is_vote(message_type).then_some((server, Message::RequestedVote { term, last_index }))
}

fn handled_vote_request(line: &str) -> Option<(&str, Message)> {
    let [server, _, last_index, vote] = scan(line, "{} [logterm: {}, index: {}, vote: {}] ")?;
    let [term] = scan(line, "] at term {}")?;
    let granted_to = match scan(line, "] cast {} for {} [") {
        Some([message_type, candidate]) => is_vote(message_type).then_some(candidate),
        None => scan(line, "] voted for {} [").map(|[candidate]| candidate),
    };
    let message = Message::HandledVoteRequest {
        term: number(term)?,
        last_index: number(last_index)?,
        earlier_vote: id(vote),
        granted_to: granted_to.and_then(id),
    };
    Some((server, message))
}

fn received_vote(line: &str) -> Option<(&str, Message)> {
    let [server, message_type, voter, term] = scan(line, "{} received {} from {} at term {}")?;
    let (term, voter) = (number(term)?, id(voter)?);
    matches!(
        message_type,
        "MsgVoteResp" | "MsgRequestVoteResponse" | "vote"
    )
    .then_some((server, Message::ReceivedVote { term, voter }))
}

fn recognized_leader(line: &str) -> Option<(&str, Message)> {
    let changed = "raft.node: {} changed leader from {} to {} at term {}";
    let changed = || scan(line, changed).map(|[server, _, leader, term]| [server, leader, term]);
    let elected = scan(line, "raft.node: {} elected leader {} at term {}");
    let [server, leader, term] = elected.or_else(changed)?;
    let (term, leader) = (number(term)?, id(leader)?);
    Some((server, Message::RecognizedLeader { term, leader }))
}

fn heard_from_leader(line: &str) -> Option<(&str, Message)> {
    let pattern = "{} [term: {}] received a {} message with higher term from {} [term: {}]";
    let [server, _, message_type, leader, term] = scan(line, pattern)?;
    let (term, leader) = (number(term)?, id(leader)?);
    is_from_leader(message_type).then_some((server, Message::RecognizedLeader { term, leader }))
}

/// Returns whether only leaders send this type of message, in either library.
pub(super) fn is_from_leader(message_type: &str) -> bool {
    matches!(
        message_type,
        "MsgApp" | "MsgAppend" | "MsgHeartbeat" | "MsgSnap" | "MsgSnapshot"
    )
}

fn restored_snapshot(line: &str) -> Option<(&str, Message)> {
    let pattern = "{} [commit: {}] restored snapshot [index: {}, term: {}]";
    let [server, _, last_index, last_term] = scan(line, pattern)?;
    let message = Message::RestoredSnapshot {
        last_index: number(last_index)?,
        last_term: number(last_term)?,
    };
    Some((server, message))
}
