//! Converts observations to and from JSON. An observation records part of a server's state, such as
//! its term and role, so that a trace can be checked for safety violations. Raftworks and other
//! Raft implementations use the same format, which `docs/trace.md` documents.

use std::sync::Arc;

use serde_json::{Map, Value, json};

use super::error::TraceErrorKind;
use crate::trace::{
    AppliedCommand, LogSuffix, Observation, ObservedRole, ObservedVoters, ServerName, SnapshotEnd,
};

/// All field names of an observation.
pub(super) const FIELD_NAMES: [&str; 16] = [
    "server",
    "time_us",
    "started",
    "wiped",
    "sampled",
    "members",
    "role",
    "term",
    "voted_for",
    "snapshot",
    "log",
    "last_index",
    "has",
    "commit_index",
    "last_applied",
    "applied",
];

/// Serializes observations as an array, omitting their timestamps.
pub(super) fn all_to_json(all: &[Observation]) -> Value {
    all.iter().map(to_json).collect()
}

fn to_json(observation: &Observation) -> Value {
    let mut out = Map::new();
    let mut put = |name: &str, value: Option<Value>| {
        if let Some(value) = value {
            out.insert(name.to_owned(), value);
        }
    };
    put("server", Some(name_to_json(&observation.server)));
    put("started", observation.started.then_some(json!(true)));
    put("wiped", observation.wiped.then_some(json!(true)));
    put("sampled", observation.sampled.then_some(json!(true)));
    put(
        "members",
        observation.members.as_deref().map(members_to_json),
    );
    put("role", observation.role.map(|role| json!(role.name())));
    put("term", observation.term.map(|term| json!(term)));
    let vote = observation.voted_for.as_ref();
    let name = |vote: &Option<ServerName>| vote.as_ref().map_or(Value::Null, name_to_json);
    put("voted_for", vote.map(name));
    let snapshot = |end: SnapshotEnd| json!({ "index": end.index, "term": end.term });
    put("snapshot", observation.snapshot.map(snapshot));
    let log = observation.log.as_ref();
    put(
        "log",
        log.map(|log| json!({ "from": log.from, "terms": log.terms })),
    );
    put(
        "last_index",
        observation.last_index.map(|index| json!(index)),
    );
    put(
        "has",
        (!observation.has.is_empty()).then(|| json!(observation.has)),
    );
    put(
        "commit_index",
        observation.commit_index.map(|index| json!(index)),
    );
    put(
        "last_applied",
        observation.last_applied.map(|index| json!(index)),
    );
    let applied = observation.applied.iter();
    let applied = applied.map(|entry| json!({ "index": entry.index, "value": &*entry.value }));
    put(
        "applied",
        (!observation.applied.is_empty()).then(|| applied.collect()),
    );
    Value::Object(out)
}

/// Serializes voter sets. Quorum sizes are included only if they are not simple majorities.
pub(super) fn members_to_json(members: &[ObservedVoters]) -> Value {
    let groups = members.iter().map(|group| {
        let mut out = json!({ "voters": group.names.iter().map(name_to_json).collect::<Value>() });
        if *group != ObservedVoters::majority(group.names.clone()) {
            out["election"] = json!(group.election);
            out["commit"] = json!(group.commit);
        }
        out
    });
    groups.collect()
}

/// Serializes a server name, as a JSON number if it is numeric.
fn name_to_json(name: &ServerName) -> Value {
    match name.parse::<u64>() {
        Ok(number) if number.to_string() == **name => json!(number),
        _ => json!(&**name),
    }
}

/// Parses an observation, ignoring unknown fields.
pub(super) fn from_json(value: &Value) -> Result<Observation, TraceErrorKind> {
    let Value::Object(fields) = value else {
        return Err(TraceErrorKind::NotAnObject);
    };
    let fields = Fields(fields);
    let server = fields.field("server", name)?;
    let has = fields.field("has", |value| list(value, pair))?;
    let applied = fields.field("applied", |value| list(value, applied))?;
    Ok(Observation {
        server: server.ok_or(TraceErrorKind::MissingField("server"))?,
        time_us: fields.field("time_us", number)?,
        started: fields.field("started", Value::as_bool)?.unwrap_or(false),
        wiped: fields.field("wiped", Value::as_bool)?.unwrap_or(false),
        sampled: fields.field("sampled", Value::as_bool)?.unwrap_or(false),
        members: fields.field("members", members)?,
        role: fields.field("role", role)?,
        term: fields.field("term", number)?,
        voted_for: fields.field("voted_for", |vote| match vote {
            Value::Null => Some(None),
            other => name(other).map(Some),
        })?,
        snapshot: fields.field("snapshot", snapshot)?,
        log: fields.field("log", log)?,
        last_index: fields.field("last_index", number)?,
        has: has.unwrap_or_default(),
        commit_index: fields.field("commit_index", number)?,
        last_applied: fields.field("last_applied", number)?,
        applied: applied.unwrap_or_default(),
        ..Observation::default()
    })
}

struct Fields<'a>(&'a Map<String, Value>);

impl Fields<'_> {
    /// Parses an optional field with `parse`. Fails if the field is present but invalid.
    fn field<T>(
        &self,
        name: &'static str,
        parse: impl FnOnce(&Value) -> Option<T>,
    ) -> Result<Option<T>, TraceErrorKind> {
        let Some(value) = self.0.get(name) else {
            return Ok(None);
        };
        let parse = parse(value).map(Some);
        parse.ok_or_else(|| TraceErrorKind::InvalidField {
            name,
            found: format!("{value:.80}"),
        })
    }
}

/// Parses an integer below 2^62. Real indexes and terms never get that large, and the bound keeps
/// sums from overflowing.
pub(super) fn number(value: &Value) -> Option<u64> {
    value.as_u64().filter(|&number| number < 1 << 62)
}

/// Parses a server name: an unsigned integer or a string of 1 to 64 bytes.
pub(super) fn name(value: &Value) -> Option<ServerName> {
    match value {
        Value::Number(number) => Some(Arc::from(number.as_u64()?.to_string())),
        Value::String(text) if !text.is_empty() && text.len() <= 64 => Some(Arc::from(&**text)),
        _ => None,
    }
}

/// Parses one voter set, or two during joint consensus.
pub(super) fn members(value: &Value) -> Option<Arc<[ObservedVoters]>> {
    let groups = list(value, |group| {
        let mut names = list(group.get("voters")?, name)?;
        names.sort_unstable();
        names.dedup();
        let count = names.len();
        let majority = ObservedVoters::majority(names);
        let size = |name: &str, default: usize| match group.get(name) {
            None => Some(default),
            Some(size) => {
                let size = usize::try_from(size.as_u64()?).ok()?;
                (1..=count).contains(&size).then_some(size)
            }
        };
        Some(ObservedVoters {
            election: size("election", majority.election)?,
            commit: size("commit", majority.commit)?,
            names: majority.names,
        })
    })?;
    (groups.len() <= 2).then(|| groups.into())
}

fn role(value: &Value) -> Option<ObservedRole> {
    match value.as_str()? {
        "follower" => Some(ObservedRole::Follower),
        "candidate" => Some(ObservedRole::Candidate),
        "leader" => Some(ObservedRole::Leader),
        _ => None,
    }
}

fn snapshot(value: &Value) -> Option<SnapshotEnd> {
    Some(SnapshotEnd {
        index: number(value.get("index")?)?,
        term: number(value.get("term")?)?,
    })
}

fn log(value: &Value) -> Option<LogSuffix> {
    Some(LogSuffix {
        from: number(value.get("from")?)?,
        terms: list(value.get("terms")?, number)?,
    })
}

fn pair(value: &Value) -> Option<(u64, u64)> {
    match value.as_array()?.as_slice() {
        [index, term] => Some((number(index)?, number(term)?)),
        _ => None,
    }
}

fn applied(value: &Value) -> Option<AppliedCommand> {
    Some(AppliedCommand {
        index: number(value.get("index")?)?,
        value: Arc::from(value.get("value")?.as_str()?),
    })
}

fn list<T>(value: &Value, parse: impl Fn(&Value) -> Option<T>) -> Option<Vec<T>> {
    value.as_array()?.iter().map(parse).collect()
}
