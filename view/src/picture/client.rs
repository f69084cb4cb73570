//! Draws the clients in the cluster view, each with its pending request or last result.

use raftworks_sim::{Answer, Change, Client, Invocation, World};

use super::layout::Layout;
use super::svg::{Anchor, Drawing, Point};
use super::{Look, Moves, Part};
use crate::Selection;
use crate::pointed::Pointed;
use crate::shorten;
use crate::t;

/// Maximum number of characters shown of a key or value.
const MOST_LETTERS: usize = 12;

/// Draws the clients that fit in the layout, which may include the user's own client (ID 0).
pub(super) fn clients(world: &World, layout: &Layout, look: &Look<'_>) -> Vec<Part> {
    let drawn = layout.clients();
    let clients = world.clients().iter();
    let shown = clients.filter(|client| drawn.contains(&client.id().0));
    shown
        .map(|client| one(world, client, layout, look))
        .collect()
}

fn one(world: &World, client: &Client, layout: &Layout, look: &Look<'_>) -> Part {
    let (id, k) = (client.id().0, layout.scale);
    let (at, half) = (layout.client(id), layout.client_size());
    let is_reader = id == 0;
    let only_one = world.clients().len() <= 2;
    let title = match (is_reader, only_one) {
        (true, _) => t!("picture-you").to_owned(),
        (false, true) => t!("picture-a-client").to_owned(),
        (false, false) => t!("picture-client", client = id),
    };
    let says = said(client);
    let mut drawing = Drawing::default();
    drawing.circle("mark", at, half * 1.5, None);
    let corner = at.plus(-half, -half);
    drawing.rectangle("person", corner, (2.0 * half, 2.0 * half), 11.0 * k);
    drawing.circle("face", at.plus(0.0, -5.0 * k), 4.5 * k, None);
    let number = |value| crate::fixed::tenths(value);
    let shoulders = format!(
        "M{} {}a{} {} 0 0 1 {} 0",
        number(at.x - 8.0 * k),
        number(at.y + 11.0 * k),
        number(8.0 * k),
        number(8.0 * k),
        number(16.0 * k)
    );
    drawing.path("face", &shoulders, None);
    // The user's own client is labelled by a button next to its icon instead.
    if !(is_reader && look.has_reader) {
        let size = (14.5 * k).max(13.0);
        let beside = Point {
            x: at.x + half + 12.0 * k,
            y: at.y - 3.0 * k,
        };
        drawing.text("asks", beside, size, Anchor::Start, &title);
        drawing.text(
            "note",
            beside.plus(0.0, (18.0 * k).max(size * 1.15)),
            size,
            Anchor::Start,
            &says,
        );
    }
    let chosen = look.selection == Selection::Client(id);
    let mut class = "client".to_owned();
    if client.current().is_some() {
        class.push_str(" waiting");
    }
    if chosen {
        class.push_str(" chosen");
    }
    let name = if says.is_empty() {
        title
    } else {
        [&title, ": ", &says].concat()
    };
    Part {
        key: format!("client-{id}"),
        class,
        name,
        selection: Selection::Client(id),
        of: Pointed::lane(world.hosts().len() + id as usize).to_string(),
        inside: drawing.into_text(),
        moves: Moves::Never,
    }
}

/// Describes the client's pending request, or otherwise its last result.
fn said(client: &Client) -> String {
    let short = |text: &str| shorten(text, MOST_LETTERS);
    match (client.current(), client.last_completed()) {
        (Some(operation), _) => match &operation.invocation {
            Invocation::Command(command) => match command.change() {
                Change::Set { value } | Change::CompareAndSet { value, .. } => {
                    t!(
                        "picture-writes",
                        key = short(command.key()),
                        value = short(value)
                    )
                }
                Change::Get => t!("picture-reads", key = short(command.key())),
            },
            Invocation::Read { key, .. } => t!("picture-reads", key = short(key)),
        },
        (None, Some((invocation, Answer::Value { value, .. }))) => match value {
            Some(value) => t!(
                "picture-heard",
                key = short(invocation.key()),
                value = short(value)
            ),
            None => t!("picture-heard-nothing", key = short(invocation.key())),
        },
        (None, Some((invocation, _))) => t!("picture-done", key = short(invocation.key())),
        (None, None) => String::new(),
    }
}
