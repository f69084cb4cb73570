//! Draws the clients in the cluster view, each with its pending request or last result.

use raftworks_scenario::significant::{SingleWrite, WriteFate};
use raftworks_scenario::{Directive, ScenarioWorld};
use raftworks_sim::{
    Action, Client, ClientId, CommandKind, CommandResult, Invocation, ResponseBody,
};

use super::layout::ClusterLayout;
use super::{DrawOptions, Motion, SvgPart};
use crate::markup::shorten;
use crate::markup::svg::{Anchor, Drawing};
use crate::selection::Selection;
use crate::selection::hover::HoverTarget;
use crate::t;

/// Maximum number of characters shown of a key or value.
const MAX_CHARS: usize = 12;

/// Draws the clients that fit in the layout, which may include the user's own client (ID 0).
pub(super) fn clients(
    world: &ScenarioWorld,
    layout: &ClusterLayout,
    options: &DrawOptions<'_>,
) -> Vec<SvgPart> {
    let draw = |id| draw_client(world, id, layout, options);
    layout.clients().map(draw).collect()
}

/// Draws client `id`. A client on one side of a partition is drawn before its first write creates it.
fn draw_client(
    world: &ScenarioWorld,
    id: u32,
    layout: &ClusterLayout,
    options: &DrawOptions<'_>,
) -> SvgPart {
    let (client, k) = (world.clients().get(id as usize), layout.scale);
    let (at, half) = (layout.client(id), layout.client_half_size());
    let is_user = id == 0;
    let title = match (is_user, world.settings().clients.len()) {
        _ if layout.rows.is_some() => t!("drawing-the-client").to_owned(),
        (true, _) => t!("drawing-you").to_owned(),
        (false, 1) if id == 1 => t!("drawing-a-client").to_owned(),
        (false, _) => t!("drawing-client", client = id),
    };
    let write = world
        .side_clients()
        .and_then(|clients| clients.write_of(ClientId(id)));
    let status = match (client, write) {
        (_, Some(write)) => write_status(write),
        (Some(client), None) if !(is_user && has_only_set_up(world, client)) => status_text(client),
        _ => String::new(),
    };
    let mut drawing = Drawing::default();
    drawing.circle("mark", at, half * 1.5, None);
    let corner = at.offset(-half, -half);
    drawing.rectangle("person", corner, (2.0 * half, 2.0 * half), 11.0 * k);
    drawing.circle("face", at.offset(0.0, -5.0 * k), 4.5 * k, None);
    let number = |value| crate::markup::number::tenths(value);
    let shoulders = format!(
        "M{} {}a{} {} 0 0 1 {} 0",
        number(at.x - 8.0 * k),
        number(at.y + 11.0 * k),
        number(8.0 * k),
        number(8.0 * k),
        number(16.0 * k)
    );
    drawing.path("face", &shoulders, None);
    let size = (14.5 * k).clamp(
        13.0,
        if layout.rows.is_some() {
            15.0
        } else {
            f64::MAX
        },
    );
    let (text_at, anchor) = if layout.rows.is_some() {
        (at.offset(0.0, half + 6.0 + size), Anchor::Middle)
    } else {
        (at.offset(half + 12.0 * k, -3.0 * k), Anchor::Start)
    };
    drawing.text("asks", text_at, size, anchor, &title);
    let class = if write.is_some() { "value" } else { "note" };
    let below = text_at.offset(0.0, 1.22 * size);
    drawing.text(class, below, size, anchor, &status);
    let is_selected = options.selection == Selection::Client(id);
    let mut class = "client".to_owned();
    if client.and_then(Client::current).is_some() {
        class.push_str(" waiting");
    }
    if is_selected {
        class.push_str(" chosen");
    }
    let name = if status.is_empty() {
        title
    } else {
        [&title, ": ", &status].concat()
    };
    SvgPart {
        key: format!("client-{id}"),
        class,
        accessible_name: name,
        selection: Selection::Client(id),
        hover_target: HoverTarget::client(id as usize).to_string(),
        markup: drawing.into_markup(),
        motion: Motion::Static,
    }
}

/// Returns whether `client` is idle and has only performed the writes of a scenario that does
/// nothing else, like that of a new cluster. The user did not ask for those.
fn has_only_set_up(world: &ScenarioWorld, client: &Client) -> bool {
    let steps = &world.scenario().steps;
    let mut directives = steps.iter().map(|step| &step.directive);
    client.current().is_none()
        && client.completed() + client.abandoned() <= steps.len() as u64
        && !world.has_script()
        && directives.all(|directive| matches!(directive, Directive::Act(Action::Write { .. })))
}

/// Describes the fate of a write that was sent only once.
fn write_status(write: &SingleWrite) -> String {
    let (key, value) = (
        shorten(&write.key, MAX_CHARS),
        shorten(&write.value, MAX_CHARS),
    );
    match write.fate {
        _ if write.is_acknowledged => t!("drawing-write-succeeded", key, value),
        WriteFate::Lost(_) => t!("drawing-write-lost", key, value),
        WriteFate::Refused => t!("drawing-write-refused", key, value),
        _ if write.is_pending => t!("drawing-write-waiting", key, value),
        WriteFate::Committed(_) => t!("drawing-write-committed", key, value),
        WriteFate::Uncommitted(..) => t!("drawing-write-uncommitted", key, value),
        WriteFate::Sent => t!("drawing-write-abandoned", key, value),
    }
}

/// Describes the client's pending request, or otherwise the result of its last one.
fn status_text(client: &Client) -> String {
    let short = |text: &str| shorten(text, MAX_CHARS);
    // The result of an earlier request would read as that of the last one.
    let result = client.last_completed();
    let result = result.filter(|(invocation, _)| invocation.sequence() == client.sequence);
    if let Some(operation) = client.current() {
        let key = short(operation.invocation.key());
        return match written_value(&operation.invocation) {
            Some(value) => t!("drawing-writes", key, value = short(value)),
            None => t!("drawing-reads", key),
        };
    }
    let Some((invocation, response)) = result else {
        return String::new();
    };
    let key = short(invocation.key());
    match response {
        ResponseBody::Value { value, .. }
        | ResponseBody::Done {
            outcome: CommandResult::Value { value },
            ..
        } => match value {
            Some(value) => t!("drawing-read-result", key, value = short(value)),
            None => t!("drawing-read-unset", key),
        },
        ResponseBody::Done {
            outcome: CommandResult::Mismatch { .. },
            ..
        } => t!("drawing-mismatch", key),
        ResponseBody::Done {
            outcome: CommandResult::Done,
            ..
        } => written_value(invocation).map_or(String::new(), |value| {
            t!("drawing-wrote", key, value = short(value))
        }),
        _ => String::new(),
    }
}

/// Returns the value that `invocation` sets, or `None` if it is a read.
fn written_value(invocation: &Invocation) -> Option<&str> {
    let Invocation::Command(command) = invocation else {
        return None;
    };
    match command.kind() {
        CommandKind::Set { value } | CommandKind::CompareAndSet { value, .. } => Some(value),
        CommandKind::Get => None,
    }
}
