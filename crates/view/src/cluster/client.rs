//! Draws the clients in the cluster view, each with its pending request or last result.

use raftworks_scenario::{Directive, ScenarioWorld};
use raftworks_sim::{Action, Client, CommandKind, Invocation, ResponseBody};

use super::layout::ClusterLayout;
use super::{DrawOptions, Motion, SvgPart};
use crate::markup::shorten;
use crate::markup::svg::{Anchor, Drawing, Point};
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
    let drawn = layout.clients();
    let clients = world.clients().iter();
    let shown = clients.filter(|client| drawn.contains(&client.id().0));
    shown
        .map(|client| draw_client(world, client, layout, options))
        .collect()
}

fn draw_client(
    world: &ScenarioWorld,
    client: &Client,
    layout: &ClusterLayout,
    options: &DrawOptions<'_>,
) -> SvgPart {
    let (id, k) = (client.id().0, layout.scale);
    let (at, half) = (layout.client(id), layout.client_half_size());
    let is_user = id == 0;
    let only_one = world.clients().len() <= 2;
    let title = match (is_user, only_one) {
        (true, _) => t!("drawing-you").to_owned(),
        (false, true) => t!("drawing-a-client").to_owned(),
        (false, false) => t!("drawing-client", client = id),
    };
    let status = if is_user && has_only_set_up(world, client) {
        String::new()
    } else {
        status_text(client)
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
    let size = (14.5 * k).max(13.0);
    let text_at = Point {
        x: at.x + half + 12.0 * k,
        y: at.y - 3.0 * k,
    };
    drawing.text("asks", text_at, size, Anchor::Start, &title);
    drawing.text(
        "note",
        text_at.offset(0.0, (18.0 * k).max(size * 1.15)),
        size,
        Anchor::Start,
        &status,
    );
    let is_selected = options.selection == Selection::Client(id);
    let mut class = "client".to_owned();
    if client.current().is_some() {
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

/// Describes the client's pending request, or otherwise its last result.
fn status_text(client: &Client) -> String {
    let short = |text: &str| shorten(text, MAX_CHARS);
    match (client.current(), client.last_completed()) {
        (Some(operation), _) => match &operation.invocation {
            Invocation::Command(command) => match command.kind() {
                CommandKind::Set { value } | CommandKind::CompareAndSet { value, .. } => {
                    t!(
                        "drawing-writes",
                        key = short(command.key()),
                        value = short(value)
                    )
                }
                CommandKind::Get => t!("drawing-reads", key = short(command.key())),
            },
            Invocation::Read { key, .. } => t!("drawing-reads", key = short(key)),
        },
        (None, Some((invocation, ResponseBody::Value { value, .. }))) => match value {
            Some(value) => t!(
                "drawing-read-result",
                key = short(invocation.key()),
                value = short(value)
            ),
            None => t!("drawing-read-unset", key = short(invocation.key())),
        },
        (None, Some((invocation, _))) => {
            let key = short(invocation.key());
            if let Invocation::Command(command) = invocation
                && let CommandKind::Set { value } = command.kind()
            {
                t!("drawing-wrote", key, value = short(value))
            } else {
                t!("drawing-done", key)
            }
        }
        (None, None) => String::new(),
    }
}
