//! Decodes and validates the reply of a program.
//!
//! A malformed envelope is the fault of a client library, and is a [`ProgramError`]. An invalid
//! value inside it is the learner's mistake, and is described by [`Invalid`].

mod validate;

use std::sync::Arc;

use raftworks_sim::notation::printable;
use raftworks_sim::{Role, ServerId};
use serde::Deserialize;
use serde_json::{Map, Value, json};

use super::{
    AppendEntries, CallError, Crash, Effect, EffectKind, Limit, Log, Reply, Request, RequestVote,
    Rpc, Saved, State, Timer, Trigger,
};
use crate::program::{MAX_REPLY_BYTES, ProgramError};
use validate::{MAX_NUMBER, Place, parse_command, whole_number};

pub use validate::{Expected, Invalid, Source};

/// The longest delay of a timer, in milliseconds. Longer ones are shortened to this.
const MAX_DELAY_MS: f64 = 1e9;
/// [`MAX_DELAY_MS`] in microseconds. A delay of `Infinity` is shortened to this value, so it stands
/// for a stopped timer.
pub(crate) const STOPPED_US: u64 = MAX_DELAY_MS as u64 * 1_000;
const MAX_EFFECTS: usize = 1_000;
/// The length at which text from the program is cut off.
const MAX_TEXT_CHARS: usize = 300;
const MAX_RPC_NAME_BYTES: usize = 40;
/// The fields of a reply's `state`.
const VARIABLES: [&str; 8] = [
    "role",
    "currentTerm",
    "votedFor",
    "log",
    "commitIndex",
    "matchIndex",
    "nextIndex",
    "votes",
];

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Envelope {
    /// The process protocol's sequence number, which the transport has checked.
    #[serde(rename = "seq")]
    _seq: Option<u64>,
    #[serde(default)]
    result: Value,
    #[serde(default)]
    effects: Vec<RawEffect>,
    #[serde(default)]
    state: Value,
    failure: Option<Crash>,
    #[serde(default)]
    top_level: bool,
}

impl Envelope {
    fn parse(reply: &str) -> Result<Envelope, String> {
        let envelope: Envelope = serde_json::from_str(reply).map_err(|error| error.to_string())?;
        if let Some(fields) = envelope.state.as_object()
            && let Some(name) = fields
                .keys()
                .find(|name| !VARIABLES.contains(&name.as_str()))
        {
            return Err(format!("unknown field `{name}` in `state`"));
        }
        Ok(envelope)
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct RawEffect {
    call: Function,
    args: Vec<Value>,
    line: Option<u32>,
}

#[derive(Clone, Copy, PartialEq, Deserialize)]
#[serde(rename_all = "camelCase", variant_identifier)]
enum Function {
    Send,
    SetTimer,
    Save,
    Apply,
    Answer,
    Log,
}

/// The fields of a [`Call`](super::Call) that come from the program's reply.
pub(super) struct Decoded {
    pub(super) after: Result<Arc<State>, CallError>,
    pub(super) result: Value,
    pub(super) reply: Option<Reply>,
    pub(super) effects: Vec<Effect>,
    pub(super) is_top_level: bool,
}

impl Decoded {
    fn too_much_output() -> Decoded {
        Decoded {
            after: Err(CallError::Crash(Crash::Limit {
                limit: Limit::Output,
                line: None,
            })),
            result: Value::Null,
            reply: None,
            effects: Vec::new(),
            is_top_level: false,
        }
    }
}

/// Decodes the program's reply `text` to a call of server `me`, in a cluster of size `servers`.
pub(super) fn decode(
    text: &str,
    trigger: &Trigger,
    before: &Arc<State>,
    me: ServerId,
    servers: u64,
) -> Result<Decoded, ProgramError> {
    if text.len() > MAX_REPLY_BYTES {
        return Ok(Decoded::too_much_output());
    }

    let envelope = Envelope::parse(text).map_err(|error| {
        let handler = trigger.handler();
        let error = printable(&error, MAX_TEXT_CHARS);
        ProgramError::Failed(format!("the outcome of {handler} cannot be read: {error}"))
    })?;
    if envelope.effects.len() > MAX_EFFECTS {
        return Ok(Decoded::too_much_output());
    }

    let mut decoder = Decoder {
        me,
        servers,
        saved: before.saved.clone(),
    };
    let state = decoder.state(&envelope.state, &before.log);
    // Without a valid state, the end of the log is unknown, so `apply` is not checked against it.
    let last_index = state
        .as_ref()
        .map_or(MAX_NUMBER, |state| state.log.last_index());

    let (effects, first_error) = decoder.effects(envelope.effects, last_index);

    // An invalid call to our API may have caused the crash, and a crash may have left the state
    // half updated. Reporting them in this order points the learner to the likely cause.
    let result = envelope.result;
    let outcome = match (first_error, envelope.failure) {
        (Some(invalid), _) => Err(CallError::Invalid(invalid)),
        (None, Some(crash)) => Err(CallError::Crash(with_printable_texts(crash))),
        (None, None) => state
            .and_then(|state| Ok((state, reply_to(trigger, before.term, &result)?)))
            .map_err(CallError::Invalid),
    };
    let (after, reply) = match outcome {
        Ok((state, reply)) => {
            let state = State {
                saved: decoder.saved,
                ..state
            };
            (Ok(share_if_unchanged(state, before)), reply)
        }
        Err(error) => (Err(error), None),
    };
    Ok(Decoded {
        after,
        result,
        reply,
        effects,
        is_top_level: envelope.top_level,
    })
}

fn share_if_unchanged(state: State, before: &Arc<State>) -> Arc<State> {
    if state == **before {
        return Arc::clone(before);
    }
    Arc::new(state)
}

/// `own_term` is the server's term before the call.
fn reply_to(trigger: &Trigger, own_term: u64, result: &Value) -> Result<Option<Reply>, Invalid> {
    let Trigger::Request { request, .. } = trigger else {
        return Ok(None);
    };

    // Dropping a request from an older term is as safe as losing its refusal.
    let is_old = request.rpc.term().is_some_and(|term| term < own_term);
    if is_old && result.is_null() {
        return Ok(None);
    }
    decode_reply(&request.rpc, result)
}

/// Decodes a reply. A custom RPC need not have one.
fn decode_reply(rpc: &Rpc, value: &Value) -> Result<Option<Reply>, Invalid> {
    let json = Arc::new(value.clone());
    let flag = match rpc {
        Rpc::RequestVote(_) => "voteGranted",
        Rpc::AppendEntries(_) => "success",
        Rpc::Custom if value.is_null() => return Ok(None),
        Rpc::Custom => {
            return Ok(Some(Reply {
                json,
                term: 0,
                is_positive: false,
            }));
        }
    };

    let at = Place(&Source::Reply);
    at.check("reply", value, Expected::Object, Value::as_object)?;
    Ok(Some(Reply {
        json,
        term: at.number("term", &value["term"])?,
        is_positive: at.check(flag, &value[flag], Expected::Boolean, Value::as_bool)?,
    }))
}

struct Decoder {
    me: ServerId,
    servers: u64,
    /// The contents of the disk after the effects so far.
    saved: Option<Arc<Saved>>,
}

impl Decoder {
    /// Decodes the variables. `saved` stays empty, because it depends on the effects.
    fn state(&self, state: &Value, old_log: &Log) -> Result<State, Invalid> {
        let at = Place(&Source::Variable);
        let role = at.check("role", &state["role"], Expected::Role, |role| {
            match role.as_str()? {
                "follower" => Some(Role::Follower),
                "candidate" => Some(Role::Candidate),
                "leader" => Some(Role::Leader),
                _ => None,
            }
        })?;
        let log = state.get("log").map(|log| at.log(log)).transpose()?;
        let is_leader = role == Role::Leader;

        Ok(State {
            role,
            term: at.number("currentTerm", &state["currentTerm"])?,
            voted_for: self.vote(at, state.get("votedFor"))?,
            log: log.filter(|log| log != old_log).unwrap_or(old_log.clone()),
            commit_index: at.number("commitIndex", &state["commitIndex"])?,
            match_index: self.indexes(is_leader.then_some(&state["matchIndex"])),
            next_index: self.indexes(is_leader.then_some(&state["nextIndex"])),
            votes: state["votes"]
                .as_str()
                .map(|text| printable(text, MAX_TEXT_CHARS)),
            saved: None,
        })
    }

    /// Decodes `votedFor`. Numbers such as 0 and -1 are common ways to write "no vote".
    fn vote(&self, at: Place<'_>, value: Option<&Value>) -> Result<Option<ServerId>, Invalid> {
        match value {
            Some(value @ (Value::Null | Value::Number(_))) => Ok(self.server(value)),
            _ => Err(at.invalid("votedFor", value.unwrap_or(&Value::Null), Expected::Vote)),
        }
    }

    fn server(&self, value: &Value) -> Option<ServerId> {
        whole_number(value)
            .filter(|id| (1..=self.servers).contains(id))
            .map(ServerId)
    }

    /// Reads an index per peer, if `value` is evidently keyed by server ID: an object without the
    /// key 0, or an array whose element 0 is empty. Other layouts are ignored.
    fn indexes(&self, value: Option<&Value>) -> Vec<(ServerId, u64)> {
        let index_of = |id: u64| match value? {
            Value::Object(fields) if !fields.contains_key("0") => fields.get(&id.to_string()),
            Value::Array(items) if items.first() == Some(&Value::Null) => items.get(id as usize),
            _ => None,
        };
        (1..=self.servers)
            .filter(|&id| id != self.me.0)
            .filter_map(|id| Some((ServerId(id), whole_number(index_of(id)?)?)))
            .collect()
    }

    /// Returns the valid effects, and the error of the first invalid one. Those after an error are
    /// kept, so that the console output is complete.
    fn effects(&mut self, raw: Vec<RawEffect>, last_index: u64) -> (Vec<Effect>, Option<Invalid>) {
        let mut effects = Vec::new();
        let mut first_error = None;
        for effect in raw {
            let line = effect.line;
            match self.effect(effect, last_index) {
                Ok(kind) => effects.push(Effect { kind, line }),
                Err(error) => {
                    first_error.get_or_insert(Invalid { line, ..error });
                }
            }
        }
        (effects, first_error)
    }

    fn effect(&mut self, mut effect: RawEffect, last_index: u64) -> Result<EffectKind, Invalid> {
        // No function has more than three arguments, and a missing one counts as `null`.
        effect.args.resize(3, Value::Null);
        let third = effect.args[2].take();
        let first = &effect.args[0];
        let second = &effect.args[1];

        Ok(match effect.call {
            Function::Send => self.send(first, second, third)?,
            Function::SetTimer => set_timer(first, second)?,
            Function::Save => {
                self.update_disk(first)?;
                EffectKind::Save
            }
            Function::Apply => {
                let as_log_index =
                    |value| whole_number(value).filter(|index| (1..=last_index).contains(index));
                let at = Place(&Source::Argument("apply"));
                let index =
                    at.check("index", first, Expected::LogIndex(last_index), as_log_index)?;
                EffectKind::Apply(index, parse_command(second))
            }
            Function::Answer => {
                let at = Place(&Source::Argument("answer"));
                EffectKind::Answer(at.check("read", first, Expected::Read, whole_number)?)
            }
            Function::Log => {
                let text = first.as_str().unwrap_or_default();
                EffectKind::Print(printable(text, MAX_TEXT_CHARS))
            }
        })
    }

    fn send(&self, peer: &Value, name: &Value, json: Value) -> Result<EffectKind, Invalid> {
        let at = Place(&Source::Argument("send"));
        let as_peer = |value| self.server(value).filter(|&id| id != self.me);
        let to = at.check("peer", peer, Expected::Peer, as_peer)?;
        let name = at.check("name", name, Expected::RpcName, rpc_name)?;
        at.check("request", &json, Expected::Object, Value::as_object)?;

        let rpc = decode_rpc(name, &json)?;
        let name = name.to_owned();
        Ok(EffectKind::Send(to, Arc::new(Request { name, json, rpc })))
    }

    /// Applies a call of `save`. A field that is left out keeps its saved value.
    fn update_disk(&mut self, state: &Value) -> Result<(), Invalid> {
        let at = Place(&Source::Argument("save"));
        let fields = at.check("state", state, Expected::Object, Value::as_object)?;

        let empty = json!({ "currentTerm": 0, "votedFor": null, "log": [{ "term": 0 }] });
        let old = self.saved.as_ref().map_or(&empty, |saved| &saved.json);
        let merged: Map<_, _> = old
            .as_object()
            .into_iter()
            .flatten()
            .filter(|(name, _)| !fields.contains_key(*name))
            .chain(fields)
            .map(|(name, value)| (name.clone(), value.clone()))
            .collect();
        let json = Value::Object(merged);

        self.saved = Some(Arc::new(Saved {
            term: at.number("currentTerm", &json["currentTerm"])?,
            voted_for: self.vote(at, json.get("votedFor"))?,
            log: at.log(&json["log"])?,
            json,
        }));
        Ok(())
    }
}

fn set_timer(name: &Value, ms: &Value) -> Result<EffectKind, Invalid> {
    let at = Place(&Source::Argument("setTimer"));
    let timer = at.check("name", name, Expected::TimerName, |name| {
        match name.as_str()? {
            "election" => Some(Timer::Election),
            "heartbeat" => Some(Timer::Heartbeat),
            _ => None,
        }
    })?;

    let as_delay = |value: &Value| value.as_f64().filter(|&ms| ms >= 1.0);
    let ms = at.check("ms", ms, Expected::Delay, as_delay)?;
    let delay_us = (ms.min(MAX_DELAY_MS) * 1_000.0).round() as u64;
    Ok(EffectKind::SetTimer(timer, delay_us))
}

/// Accepts a name whose handlers cannot be confused with others.
fn rpc_name(value: &Value) -> Option<&str> {
    const RESERVED: [&str; 5] = ["Start", "Timeout", "Reply", "ClientRequest", "ClientRead"];
    value.as_str().filter(|name| {
        name.len() <= MAX_RPC_NAME_BYTES
            && name.starts_with(|first: char| first.is_ascii_uppercase())
            && name.bytes().all(|byte| byte.is_ascii_alphanumeric())
            && !RESERVED.iter().any(|ending| name.ends_with(ending))
    })
}

fn decode_rpc(name: &str, request: &Value) -> Result<Rpc, Invalid> {
    let source = Source::Request(name.to_owned());
    let at = Place(&source);
    let number = |field| at.number(field, &request[field]);
    Ok(match name {
        // A pre-vote promises nothing, and has the term that its sender would campaign in.
        "RequestVote" if is_pre_vote(request) => Rpc::Custom,
        "RequestVote" => Rpc::RequestVote(RequestVote {
            term: number("term")?,
            candidate_id: number("candidateId")?,
            last_log_index: number("lastLogIndex")?,
            last_log_term: number("lastLogTerm")?,
        }),
        "AppendEntries" => Rpc::AppendEntries(AppendEntries {
            term: number("term")?,
            leader_id: number("leaderId")?,
            prev_log_index: number("prevLogIndex")?,
            prev_log_term: number("prevLogTerm")?,
            entries: at.entries("entries", &request["entries"])?,
            leader_commit: number("leaderCommit")?,
        }),
        _ => Rpc::Custom,
    })
}

/// Returns whether `request` has a flag such as `preVote: true` or `is_pre_vote: true`.
fn is_pre_vote(request: &Value) -> bool {
    request
        .as_object()
        .into_iter()
        .flatten()
        .filter(|(_, value)| **value == true)
        .any(|(name, _)| name.replace('_', "").to_lowercase().ends_with("prevote"))
}

fn with_printable_texts(mut crash: Crash) -> Crash {
    let texts = match &mut crash {
        Crash::Exception { name, message, .. } => [name.as_mut(), Some(message)],
        Crash::Unavailable { name, .. } => [Some(name), None],
        Crash::MissingHandler | Crash::Limit { .. } | Crash::Aborted => [None, None],
    };
    for text in texts.into_iter().flatten() {
        *text = printable(text, MAX_TEXT_CHARS);
    }
    crash
}
