//! The call panel: one call of a handler with its arguments, effects and state.

use raftworks_sim::{Action, Address, Event, EventKind, Role, ServerId, Time};
use raftworks_view::describe;
use raftworks_view::i18n::{duration, join};
use raftworks_view::markup::shorten;
use serde_json::Value;

use super::{SourceLanguage, Text};
use crate::api::{Call, EffectKind, Rpc, State, Timer, Trigger, command_text};
use crate::{Replay, t};

/// The number of a server's latest console lines that a panel has.
const MAX_CONSOLE_LINES: usize = 200;
/// The length at which a value is cut off.
const MAX_VALUE_CHARS: usize = 160;
const MAX_FIELDS: usize = 16;
/// The fields of Figure 2, in its order.
const FIELD_ORDER: [&str; 12] = [
    "term",
    "candidateId",
    "lastLogIndex",
    "lastLogTerm",
    "leaderId",
    "prevLogIndex",
    "prevLogTerm",
    "entries",
    "leaderCommit",
    "currentTerm",
    "votedFor",
    "log",
];

/// A top-level variable of the learner's code.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Variable {
    Role,
    CurrentTerm,
    VotedFor,
    Votes,
    Log,
    CommitIndex,
    MatchIndex,
    NextIndex,
}

impl Variable {
    /// In the order of a panel's rows.
    const ALL: [Variable; 8] = [
        Variable::Role,
        Variable::CurrentTerm,
        Variable::VotedFor,
        Variable::Votes,
        Variable::Log,
        Variable::CommitIndex,
        Variable::MatchIndex,
        Variable::NextIndex,
    ];

    /// Returns the name in JavaScript.
    pub(super) fn name(self) -> &'static str {
        match self {
            Variable::Role => "role",
            Variable::CurrentTerm => "currentTerm",
            Variable::VotedFor => "votedFor",
            Variable::Votes => "votes",
            Variable::Log => "log",
            Variable::CommitIndex => "commitIndex",
            Variable::MatchIndex => "matchIndex",
            Variable::NextIndex => "nextIndex",
        }
    }
}

/// One call of a handler, ready for display.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CallPanel {
    /// The position of the call in [`Replay::calls`].
    pub position: usize,
    /// The server whose handler ran.
    pub server: ServerId,
    /// The handler, as named in the learner's language.
    pub handler: String,
    /// A line such as "Server 2 ran `onAppendEntries` at 382 ms".
    pub title: Text,
    /// The arguments, the return value and the calls to our API.
    pub rows: Vec<PanelRow>,
    /// The server's latest console lines up to and including this call, oldest first.
    pub console: Vec<ConsoleLine>,
    /// The server's variables.
    pub state: Vec<StateRow>,
}

/// A labeled value, such as the request.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PanelRow {
    /// The label.
    pub label: &'static str,
    /// The parts of the value, to be separated by commas.
    pub fields: Vec<Field>,
}

/// A part of a [`PanelRow`].
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Field {
    /// The name, to be followed by a colon. A plain value has none.
    pub name: Option<String>,
    /// The value.
    pub value: String,
}

/// The output of one call to `console.log`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ConsoleLine {
    /// The moment to seek to.
    pub moment: u64,
    /// The formatted time, such as `371 ms`.
    pub time: String,
    /// The text, verbatim.
    pub text: String,
    /// Whether the panel's call printed it.
    pub is_current: bool,
}

/// A variable before and after a call.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StateRow {
    /// The variable, as named in the learner's language.
    pub name: String,
    /// The value before the call, unless the server has just started.
    pub before: Option<StateValue>,
    /// The value after the call, unless the call has no valid result.
    pub after: Option<StateValue>,
    /// Whether the explanation finds fault with the new value.
    pub is_wrong: bool,
}

/// The value of a variable.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum StateValue {
    /// A number, role or other short text.
    Text(String),
    /// The term of each log entry, from index 1 on.
    Log(Vec<u64>),
}

/// Returns the panel for the event that ends at `moment`, or `None` if that event called no handler.
/// [`event_caption`] describes such an event.
pub fn call_panel(replay: &Replay, moment: u64, language: SourceLanguage) -> Option<CallPanel> {
    let position = replay.calls.partition_point(|call| call.moment < moment);
    if replay.calls.get(position)?.moment != moment {
        return None;
    }
    CallPanel::new(replay, position, None, language)
}

/// Returns the panel for the last call of `server` within the first `moment` events.
pub fn server_panel(
    replay: &Replay,
    server: ServerId,
    moment: u64,
    language: SourceLanguage,
) -> Option<CallPanel> {
    let position = replay
        .calls
        .iter()
        .rposition(|call| call.server == server && call.moment <= moment)?;
    CallPanel::new(replay, position, None, language)
}

/// Describes an event of a replay that called no handler.
pub fn event_caption(event: &Event) -> String {
    // The usual captions address the user as the client, but here the test sends the requests.
    let caption = match &event.kind {
        EventKind::DeadlinePassed { server } => return t!("panel-timer-held", server),
        EventKind::Acted {
            action,
            skipped: None,
            ..
        } => match action {
            Action::TimeOut(_) => Some(t!("panel-timeout-skipped")),
            Action::Write { .. } => Some(t!("panel-client-writes")),
            Action::Read { .. } => Some(t!("panel-client-reads")),
            Action::Abandon(_) => Some(t!("panel-client-gives-up")),
            _ => None,
        },
        EventKind::ClientActed { .. } => Some(t!("panel-client-timer")),
        EventKind::Delivered { message, .. } => match message.servers() {
            Some((from, server)) => return t!("panel-reply-dropped", from, server),
            None if matches!(message.to, Address::Client(_)) => Some(t!("panel-client-response")),
            None => None,
        },
        _ => None,
    };
    caption.map_or_else(|| describe::event_sentence(event).text, str::to_owned)
}

impl CallPanel {
    /// Describes the call at `position`. `wrong` is a variable to flag.
    pub(super) fn new(
        replay: &Replay,
        position: usize,
        wrong: Option<Variable>,
        language: SourceLanguage,
    ) -> Option<CallPanel> {
        let call = replay.calls.get(position)?;
        let server = call.server;
        let handler = call.trigger.handler();
        let title = t!("panel-title", server, handler, time = millis(call.time));

        let mut rows = arguments(call);
        rows.extend(effects(call));
        for field in rows.iter_mut().flat_map(|row| &mut row.fields) {
            field.name = field.name.as_deref().map(|name| language.name(name));
            // In Go, `null` stands for a different zero value in each place.
            if language == SourceLanguage::Python {
                field.value = language.name(&field.value);
            }
        }

        Some(CallPanel {
            position,
            server,
            handler: language.name(&handler),
            title: Text::new(&title, language),
            rows,
            console: console(&replay.calls[..=position], server),
            state: state(call, wrong, language),
        })
    }
}

impl StateRow {
    /// Returns whether the call changed the variable.
    pub fn has_changed(&self) -> bool {
        self.before.is_some() && self.after.is_some() && self.before != self.after
    }
}

/// Formats a log as its terms, such as `[1, 1, 2]`, or as "empty".
impl std::fmt::Display for StateValue {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            StateValue::Text(text) => f.write_str(text),
            StateValue::Log(terms) if terms.is_empty() => f.write_str(t!("panel-empty-log")),
            StateValue::Log(terms) => write!(f, "[{}]", join(terms, ", ")),
        }
    }
}

/// Formats the fields as in `term: 1, success: true`, without the label.
impl std::fmt::Display for PanelRow {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&join_fields(&self.fields))
    }
}

fn join_fields(fields: &[Field]) -> String {
    let texts = fields.iter().map(|field| match &field.name {
        Some(name) => format!("{name}: {}", field.value),
        None => field.value.clone(),
    });
    join(texts, ", ")
}

fn millis(time: Time) -> String {
    format!("{} ms", time.0 / 1_000)
}

fn row(label: &'static str, fields: Vec<Field>) -> PanelRow {
    PanelRow { label, fields }
}

fn plain(value: String) -> Field {
    Field { name: None, value }
}

fn arguments(call: &Call) -> Vec<PanelRow> {
    let result = |label| match &call.after {
        // The handler may not have returned at all, so `null` would mislead.
        Err(_) if call.result.is_null() => None,
        _ => Some(row(label, fields(&call.result))),
    };
    let peer = |id: &ServerId| row(t!("panel-peer"), vec![plain(id.to_string())]);

    match &call.trigger {
        Trigger::Start => {
            let saved = call.before.saved.as_ref().map(|saved| &saved.json);
            vec![row(t!("panel-disk"), fields(saved.unwrap_or(&Value::Null)))]
        }
        Trigger::ElectionTimeout { .. } | Trigger::HeartbeatTimeout => Vec::new(),
        Trigger::Request { from, request } => {
            let request_row = row(t!("panel-request"), fields(&request.json));
            let mut rows = vec![request_row];
            rows.extend(result(t!("panel-reply")));
            // Only the requests of Figure 2 name their sender in a field.
            if request.rpc.term().is_none() {
                rows.push(peer(from));
            }
            rows
        }
        Trigger::Reply {
            from,
            request,
            reply,
        } => vec![
            row(t!("panel-reply"), fields(&reply.json)),
            row(t!("panel-request"), fields(&request.json)),
            peer(from),
        ],
        Trigger::ClientRequest(command) => {
            let mut rows = vec![row(
                t!("panel-command"),
                fields(&command_text(*command).into()),
            )];
            rows.extend(result(t!("panel-result")));
            rows
        }
        Trigger::ClientRead(read) => {
            let mut rows = vec![row(t!("panel-read"), vec![plain(read.to_string())])];
            rows.extend(result(t!("panel-result")));
            rows
        }
    }
}

/// Summarizes the calls to our API in one row, unless there are none besides console output.
fn effects(call: &Call) -> Option<PanelRow> {
    let mut parts: Vec<String> = Vec::new();
    for effect in &call.effects {
        let Some(part) = describe_effect(call, &effect.kind) else {
            continue;
        };
        if parts.len() == MAX_FIELDS {
            parts.push("…".to_owned());
            break;
        }
        if !parts.contains(&part) {
            parts.push(part);
        }
    }

    if parts.is_empty() {
        return None;
    }
    let fields = parts.into_iter().map(plain).collect();
    Some(row(t!("panel-effects"), fields))
}

/// Describes an effect other than console output. All requests with one name get the same text,
/// which lists their recipients.
fn describe_effect(call: &Call, effect: &EffectKind) -> Option<String> {
    Some(match effect {
        EffectKind::Send(_, request) => {
            let mut peers: Vec<ServerId> = call
                .sent()
                .filter(|(_, sent, _)| sent.name == request.name)
                .map(|(to, ..)| to)
                .collect();
            peers.sort_unstable();
            peers.dedup();
            let servers = describe::servers(&peers);
            t!("panel-sent", rpc = request.name, servers)
        }
        EffectKind::SetTimer(Timer::Election, delay_us) => {
            t!("panel-election-timer", delay = duration(*delay_us))
        }
        EffectKind::SetTimer(Timer::Heartbeat, delay_us) => {
            t!("panel-heartbeat-timer", delay = duration(*delay_us))
        }
        EffectKind::Save => t!("panel-saved").to_owned(),
        EffectKind::Apply(index, _) => t!("panel-applied", index),
        EffectKind::Answer(read) => t!("panel-answered", read),
        EffectKind::Print(_) => return None,
    })
}

fn fields(value: &Value) -> Vec<Field> {
    let Some(object) = value.as_object().filter(|object| !object.is_empty()) else {
        return vec![plain(display(value))];
    };

    let mut all: Vec<_> = object.iter().collect();
    let rank = |name: &str| FIELD_ORDER.iter().position(|field| *field == name);
    all.sort_by_key(|(name, _)| rank(name).unwrap_or(usize::MAX));

    let field = |(name, value): &(&String, &Value)| Field {
        name: Some(printable(name)),
        value: display(value),
    };
    let mut shown: Vec<Field> = all.iter().take(MAX_FIELDS).map(field).collect();
    if all.len() > MAX_FIELDS {
        shown.push(plain("…".to_owned()));
    }
    shown
}

/// Formats a value like a JavaScript literal.
fn display(value: &Value) -> String {
    printable(&match value {
        Value::Array(items) => {
            let items = items.iter().take(MAX_VALUE_CHARS).map(display);
            format!("[{}]", join(items, ", "))
        }
        Value::Object(object) if !object.is_empty() => {
            format!("{{{}}}", join_fields(&fields(value)))
        }
        _ => value.to_string(),
    })
}

fn printable(text: &str) -> String {
    shorten(text, MAX_VALUE_CHARS).replace(char::is_control, " ")
}

/// Returns the latest console lines of `server`, oldest first. The last of `calls` is the panel's.
fn console(calls: &[Call], server: ServerId) -> Vec<ConsoleLine> {
    let mut lines: Vec<_> = calls
        .iter()
        .rev()
        .enumerate()
        .filter(|(_, call)| call.server == server)
        .flat_map(|(age, call)| {
            call.effects
                .iter()
                .rev()
                .filter_map(move |effect| match &effect.kind {
                    EffectKind::Print(text) => Some(ConsoleLine {
                        moment: call.moment,
                        time: millis(call.time),
                        text: text.clone(),
                        is_current: age == 0,
                    }),
                    _ => None,
                })
        })
        .take(MAX_CONSOLE_LINES)
        .collect();
    lines.reverse();
    lines
}

fn state(call: &Call, wrong: Option<Variable>, language: SourceLanguage) -> Vec<StateRow> {
    let before = (call.trigger != Trigger::Start).then_some(&*call.before);
    let after = call.after.as_deref().ok();

    let mut rows = Vec::new();
    for variable in Variable::ALL {
        let row = StateRow {
            name: language.name(variable.name()),
            before: before.map(|state| value_of(variable, state, language)),
            after: after.map(|state| value_of(variable, state, language)),
            is_wrong: wrong == Some(variable),
        };
        if row.is_wrong || is_relevant(call, variable, &row) {
            rows.push(row);
        }
    }
    rows
}

fn is_relevant(call: &Call, variable: Variable, row: &StateRow) -> bool {
    let is_election = match &call.trigger {
        Trigger::ElectionTimeout { .. } => true,
        // The name also covers a pre-vote, which is decoded as a custom RPC.
        Trigger::Request { request, .. } | Trigger::Reply { request, .. } => {
            request.name.starts_with("RequestVote")
        }
        _ => false,
    };
    let is_request = matches!(call.trigger, Trigger::Request { .. });
    let is_append_reply = matches!(&call.trigger, Trigger::Reply { request, .. }
        if matches!(request.rpc, Rpc::AppendEntries(_)));
    let has_votes = call.after.as_ref().is_ok_and(|state| state.votes.is_some());

    match variable {
        Variable::VotedFor => is_election || row.before.is_none() || row.has_changed(),
        Variable::Votes => is_election && !is_request && has_votes,
        Variable::MatchIndex => is_append_reply && !call.before.match_index.is_empty(),
        Variable::NextIndex => is_append_reply && !call.before.next_index.is_empty(),
        Variable::Role | Variable::CurrentTerm | Variable::Log | Variable::CommitIndex => true,
    }
}

fn value_of(variable: Variable, state: &State, language: SourceLanguage) -> StateValue {
    StateValue::Text(match variable {
        Variable::Role => role_value(state.role).to_owned(),
        Variable::CurrentTerm => state.term.to_string(),
        Variable::VotedFor => language.name(&vote_value(state.voted_for)),
        Variable::Votes => printable(state.votes.as_deref().unwrap_or("undefined")),
        Variable::Log => {
            let terms = state.log.entries().iter().map(|entry| entry.term).collect();
            return StateValue::Log(terms);
        }
        Variable::CommitIndex => state.commit_index.to_string(),
        Variable::MatchIndex | Variable::NextIndex if state.role != Role::Leader => {
            t!("panel-not-leader").to_owned()
        }
        Variable::MatchIndex => indexes(&state.match_index),
        Variable::NextIndex => indexes(&state.next_index),
    })
}

fn indexes(by_peer: &[(ServerId, u64)]) -> String {
    let all = by_peer.iter().map(|(id, index)| format!("{id}: {index}"));
    format!("{{{}}}", join(all, ", "))
}

/// Returns the value of the variable `role`.
pub(super) fn role_value(role: Role) -> &'static str {
    match role {
        Role::Leader => "leader",
        Role::Candidate => "candidate",
        // The decoder accepts only these three roles.
        _ => "follower",
    }
}

/// Returns the value of the variable `votedFor`.
pub(super) fn vote_value(vote: Option<ServerId>) -> String {
    vote.map_or_else(|| "null".to_owned(), |id| id.to_string())
}
