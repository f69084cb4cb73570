//! The call panel: one call of a handler with its arguments, effects and state.

mod state;
mod values;

use raftworks_sim::{ServerId, Time};
use raftworks_view::describe;
use raftworks_view::i18n::duration;
use serde_json::Value;
use state::state_rows;
pub use state::{StateRow, StateValue};
use values::{fields, join_fields};

use super::variables::Variable;
use super::{SourceLanguage, Text};
use crate::api::{Call, EffectKind, Rpc, Timer, Trigger, command_text};
use crate::{Replay, t};

/// The number of a server's latest console lines that a panel has.
const MAX_CONSOLE_LINES: usize = 200;
/// The number of distinct effects that a panel lists.
const MAX_EFFECTS: usize = 16;

/// One call of a handler, ready for display.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CallPanel {
    /// The position of the call in [`Replay::calls`].
    pub position: usize,
    /// The server whose handler ran.
    pub server: ServerId,
    /// The handler, as named in the learner's language.
    pub handler: String,
    /// A line such as "S2 ran `onAppendEntries` at 382 ms".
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

/// Returns the panel for the event that ends at `moment`, or `None` if that event called no
/// handler. [`event_caption`](super::event_caption) describes such an event.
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
        let time = millis(call.time);
        let title = if call.is_top_level {
            t!("panel-title-top-level", server, time)
        } else {
            t!("panel-title", server, handler, time)
        };

        let mut rows = argument_rows(call, language);
        rows.extend(effects_row(call));

        Some(CallPanel {
            position,
            server,
            handler: language.name(&handler),
            title: Text::new(&title, language),
            rows,
            console: console_lines(&replay.calls[..=position], server),
            state: state_rows(call, wrong, language),
        })
    }
}

impl Field {
    fn plain(value: String) -> Field {
        Field { name: None, value }
    }
}

/// Formats the fields as in `term: 1, success: true`, without the label.
impl std::fmt::Display for PanelRow {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&join_fields(&self.fields))
    }
}

fn millis(time: Time) -> String {
    format!("{} ms", time.0 / 1_000)
}

fn row(label: &'static str, fields: Vec<Field>) -> PanelRow {
    PanelRow { label, fields }
}

fn argument_rows(call: &Call, language: SourceLanguage) -> Vec<PanelRow> {
    let result = |label| match &call.after {
        // The handler may not have returned at all, so `null` would mislead.
        Err(_) if call.result.is_null() => None,
        _ => Some(row(label, fields(&call.result, language))),
    };
    let peer = |id: &ServerId| row(t!("panel-peer"), vec![Field::plain(id.to_string())]);

    match &call.trigger {
        Trigger::Start => {
            let saved = call.before.saved.as_ref().map(|saved| &saved.json);
            vec![row(
                t!("panel-disk"),
                fields(saved.unwrap_or(&Value::Null), language),
            )]
        }
        Trigger::ElectionTimeout { .. } | Trigger::HeartbeatTimeout => Vec::new(),
        Trigger::Request { from, request } => {
            let request_row = row(t!("panel-request"), fields(&request.json, language));
            let mut rows = vec![request_row];
            rows.extend(result(t!("panel-reply")));
            // Only the requests of Figure 2 name their sender in a field.
            if request.rpc == Rpc::Custom {
                rows.push(peer(from));
            }
            rows
        }
        Trigger::Reply {
            from,
            request,
            reply,
        } => vec![
            row(t!("panel-reply"), fields(&reply.json, language)),
            row(t!("panel-request"), fields(&request.json, language)),
            peer(from),
        ],
        Trigger::ClientRequest(command) => {
            let mut rows = vec![row(
                t!("panel-command"),
                fields(&command_text(*command).into(), language),
            )];
            rows.extend(result(t!("panel-result")));
            rows
        }
        Trigger::ClientRead(read) => {
            let mut rows = vec![row(t!("panel-read"), vec![Field::plain(read.to_string())])];
            rows.extend(result(t!("panel-result")));
            rows
        }
    }
}

fn effects_row(call: &Call) -> Option<PanelRow> {
    let mut parts: Vec<String> = Vec::new();
    for effect in &call.effects {
        let Some(part) = describe_effect(call, &effect.kind) else {
            continue;
        };
        if parts.contains(&part) {
            continue;
        }
        if parts.len() == MAX_EFFECTS {
            parts.push("…".to_owned());
            break;
        }
        parts.push(part);
    }

    if parts.is_empty() {
        return None;
    }
    let fields = parts.into_iter().map(Field::plain).collect();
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

/// Returns the latest console lines of `server`, oldest first. The last of `calls` is the panel's.
fn console_lines(calls: &[Call], server: ServerId) -> Vec<ConsoleLine> {
    let mut lines = Vec::new();
    'calls: for (position, call) in calls.iter().enumerate().rev() {
        if call.server != server {
            continue;
        }
        for effect in call.effects.iter().rev() {
            let EffectKind::Print(text) = &effect.kind else {
                continue;
            };
            lines.push(ConsoleLine {
                moment: call.moment,
                time: millis(call.time),
                text: text.clone(),
                is_current: position + 1 == calls.len(),
            });
            if lines.len() == MAX_CONSOLE_LINES {
                break 'calls;
            }
        }
    }
    lines.reverse();
    lines
}
