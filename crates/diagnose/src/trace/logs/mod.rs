//! Reads the ordinary logs of etcd and raft-rs.
//!
//! Both libraries log every election at the info level, in messages such as
//! `8e9e05c52164694d became leader at term 2`. Loggers, journald and container runtimes wrap these
//! messages in many ways, so the parsers search each line for a message and ignore the rest.
//!
//! - `etcd` and `raft_rs`: the messages of each library.
//! - `message`: the meaning of a message, as observations.
//! - `durability`: decides which of the logged changes a crash may have undone.
//! - `scan` and `timestamp`: text matching.

mod durability;
mod etcd;
mod message;
mod raft_rs;
mod scan;
mod timestamp;

use std::collections::BTreeMap;
use std::sync::Arc;

pub(super) use self::durability::mark_durability;
use self::message::Message;
use self::timestamp::Timestamp;
use super::imported::{ImportedObservation, TraceFormat};
use super::{Observation, ObservedRole, ServerName};

/// Reads one log file, line by line.
#[derive(Debug, Default)]
pub(super) struct LogReader {
    /// The library that wrote the Raft messages, once there is one.
    pub(super) format: Option<TraceFormat>,
    /// The `--name` of the etcd member.
    pub(super) member_name: Option<String>,
    /// Whether any line starts like a line of a log, which is usually with a timestamp.
    pub(super) has_log_lines: bool,
    /// The number of Raft messages so far.
    pub(super) messages: u64,
    servers: BTreeMap<ServerName, Vec<ImportedObservation>>,
    /// Whether the messages name their server in a `raft_id` field.
    is_structured: bool,
    /// The `raft_id` of the current block in slog-term's compact format.
    block_id: Option<ServerName>,
    /// The time of the latest line.
    latest_us: Option<u64>,
    has_lines: bool,
    /// The server ID at the very start of the file, which may have lost its first digits.
    leading_id: Option<ServerName>,
}

impl LogReader {
    /// Reads line `number`. If it has a Raft message that names its Raft group, returns the group.
    pub(super) fn line(&mut self, number: u64, line: &str) -> Option<u64> {
        // The file ends here without a line break, so the number may have lost digits.
        let ends_in_number = line.ends_with(|c: char| c.is_ascii_digit());
        let is_first_line = !std::mem::replace(&mut self.has_lines, true);
        let line = scan::strip_colors(line);
        let line = line.trim();
        if let Some(id) = raft_rs::block_id(line) {
            self.block_id = Some(id);
        }
        if self.member_name.is_none() {
            self.member_name = etcd::member_name(line);
        }
        let Some((server, message)) = self.parse(line) else {
            // etcd 3.4 prints this before it sets up its logger.
            self.has_log_lines |= line.starts_with("[WARNING] Deprecated '--");
            self.note_time(line);
            return None;
        };
        let observations = message.into_observations(&server);
        if ends_in_number && self.lowers_term(&server, &observations) {
            return None;
        }
        if is_first_line && line.starts_with(&*server) {
            self.leading_id = Some(Arc::clone(&server));
        }
        let timestamp = Timestamp::find(line);
        let time_us = timestamp.map(|timestamp| timestamp.refine(self.latest_us));
        self.latest_us = time_us.or(self.latest_us);
        self.messages += 1;
        let history = self.servers.entry(Arc::clone(&server)).or_default();
        for mut observation in observations {
            complete(&mut observation, history);
            observation.time_us = time_us;
            history.push(ImportedObservation {
                line: number,
                observation,
                text: message_text(line),
                timestamp: timestamp.map(|timestamp| timestamp.text.into()),
                follows_gap: false,
            });
        }
        raft_rs::group(line)
    }

    /// Returns the observations. Those of each server are in the order of the file.
    pub(super) fn finish(mut self) -> impl Iterator<Item = ImportedObservation> {
        if let Some(id) = &self.leading_id
            && self.is_fragment(id)
        {
            self.servers.remove(id);
        }
        self.servers.into_values().flatten()
    }

    /// Returns whether `id` occurs in only one line, and is the end of another server's ID.
    fn is_fragment(&self, id: &ServerName) -> bool {
        let history = self.servers.get(id).map_or(&[][..], Vec::as_slice);
        let mut others = self.servers.keys().filter(|&other| other != id);
        history
            .iter()
            .all(|located| located.line == history[0].line)
            && others.any(|other| other.ends_with(&**id))
    }

    /// Returns whether any of the `observations` has a lower term than the server's latest.
    fn lowers_term(&self, server: &ServerName, observations: &[Observation]) -> bool {
        let history = self.servers.get(server).into_iter().flatten();
        let latest = history.rev().find_map(|located| located.observation.term);
        let mut terms = observations
            .iter()
            .filter_map(|observation| observation.term);
        terms.any(|term| Some(term) < latest)
    }

    fn parse(&mut self, line: &str) -> Option<(ServerName, Message)> {
        let keywords = ["term", "switched to", "votes response", "vote request"];
        if !keywords.iter().any(|keyword| line.contains(keyword)) {
            return None;
        }
        if let Some(found) = raft_rs::parse(line, self.block_id.as_ref()) {
            if !std::mem::replace(&mut self.is_structured, true) {
                // Earlier lines that looked like etcd's messages were the application's own.
                self.servers.clear();
                self.messages = 0;
            }
            self.format = Some(TraceFormat::RaftRsLog);
            return Some(found);
        }
        let found = etcd::parse(line).filter(|_| !self.is_structured)?;
        // Up to version 0.4, raft-rs used etcd's wording.
        self.format.get_or_insert(if line.contains("raft::raft") {
            TraceFormat::RaftRsLog
        } else {
            TraceFormat::EtcdLog
        });
        Some(found)
    }

    fn note_time(&mut self, line: &str) {
        const PREFIX_BYTES: usize = 80;
        let prefix = line.get(..PREFIX_BYTES).unwrap_or(line);
        if let Some(timestamp) = Timestamp::find(prefix) {
            self.has_log_lines = true;
            self.latest_us = Some(timestamp.us);
        }
    }
}

/// Adds what the server's preceding messages say about `observation`.
fn complete(observation: &mut Observation, history: &mut Vec<ImportedObservation>) {
    let term = observation.term;
    if observation.started {
        // A starting server logs its configuration and its role before it logs the start.
        let is_role = |observation: &Observation| {
            observation.role == Some(ObservedRole::Follower) && observation.term == term
        };
        history.pop_if(|located| !located.observation.started && is_role(&located.observation));
        let is_configuration =
            |observation: &Observation| observation.members.is_some() && !observation.started;
        if let Some(configuration) =
            history.pop_if(|located| is_configuration(&located.observation))
        {
            observation.members = configuration.observation.members;
        }
    } else if observation.role == Some(ObservedRole::Leader) {
        // A candidate's log does not change, so a new leader has the log of its vote request.
        let earlier = history.iter().rev().map(|located| &located.observation);
        let is_candidate =
            |observation: &&Observation| observation.role == Some(ObservedRole::Candidate);
        let mut candidacy =
            earlier.take_while(|observation| is_candidate(observation) && observation.term == term);
        observation.last_index = candidacy.find_map(|observation| observation.last_index);
    }
}

/// Returns the part of a line that identifies its message.
fn message_text(line: &str) -> Arc<str> {
    const MAX_CHARS: usize = 240;
    // The formats of etcd, in which only the timestamp and the level precede the message.
    let json = scan::between(line, "\"msg\":\"", "\"").filter(|_| line.contains("\"caller\":"));
    let text = line.split_once("INFO: ").or(line.split_once(" | raft: "));
    let message = json.or(text.map(|(_, message)| message)).unwrap_or(line);
    match message.char_indices().nth(MAX_CHARS) {
        Some((end, _)) => format!("{}\u{2026}", &message[..end]).into(),
        None => message.into(),
    }
}
