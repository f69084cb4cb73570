//! Draws each client as a card with its latest request and the result, and the attacker's card.

use std::ops::Range;

use raftworks_scenario::significant::{SingleWrite, WriteFate};
use raftworks_scenario::{Details, Directive, ScenarioWorld};
use raftworks_sim::{
    Action, Address, Client, ClientId, CommandKind, CommandResult, Invocation, PendingOperation,
    ResponseBody, ServerId, Term,
};

use super::context::Context;
use super::geometry::RoundedBox;
use super::layout::{Card, Layout};
use super::text::TextBox;
use super::{SvgPart, classes};
use crate::describe::{LabelKind, SHORT_KEY_CHARS, Tone};
use crate::markup::shorten;
use crate::markup::svg::Drawing;
use crate::markup::term_colors::term_class;
use crate::selection::Selection;
use crate::t;

/// Adds the cards to `layout`, each on its side of a partition. Generated clients on the same side
/// share a card. `has_user` says that the user can send requests.
pub(super) fn add_cards(layout: &mut Layout, world: &ScenarioWorld, has_user: bool) {
    if !world.details().contains(Details::NETWORK) {
        return;
    }

    // The client of the second side is drawn before its first request creates it.
    for id in 0..world.clients().len().max(2) as u32 {
        if has_own_card(world, id, has_user) {
            let rows = allowed_rows(layout, world, id);
            layout.add_card(vec![id], rows);
        }
    }
    if world.is_attacked() {
        layout.add_card(Vec::new(), 0..world.hosts().len());
    }
    add_shared_cards(layout, world);
}

/// Puts each active generated client on the card of its side.
fn add_shared_cards(layout: &mut Layout, world: &ScenarioWorld) {
    let first_shared = layout.cards.len();
    for client in world.clients() {
        let is_active = client.is_generating() || client.current().is_some();
        if !client.is_generated() || !is_active {
            continue;
        }

        let id = client.id().0;
        let rows = allowed_rows(layout, world, id);
        let side_has_card = layout.cards[first_shared..]
            .iter()
            .any(|card| rows.contains(&card.row));
        if !side_has_card {
            layout.add_card(vec![id], rows.clone());
        }

        // A side of one server may have room for only one card, which is then the user's.
        let shared = layout
            .cards
            .iter_mut()
            .rfind(|card| rows.contains(&card.row) && !card.clients.is_empty());
        if let Some(card) = shared
            && !card.clients.contains(&id)
        {
            card.clients.push(id);
        }
    }
}

/// Returns the rows in which a client's card may be: those of its side, if it has one.
fn allowed_rows(layout: &Layout, world: &ScenarioWorld, id: u32) -> Range<usize> {
    match home_server(world, id) {
        Some(home) => layout.seating.side_of(home),
        None => 0..world.hosts().len(),
    }
}

fn has_own_card(world: &ScenarioWorld, id: u32, has_user: bool) -> bool {
    let client = world.clients().get(id as usize);
    if client.is_some_and(Client::is_generated) {
        return false;
    }

    let has_sent = client.is_some_and(|client| client.sequence > 0);
    if id == ClientId::USER.0 {
        let steps = &world.scenario().steps;
        return has_user || has_sent || steps.iter().any(|step| is_request(&step.directive));
    }

    // In the sandbox, another client stays only while it has a side or a request of interest.
    if has_user {
        home_server(world, id).is_some()
    } else {
        has_sent
    }
}

fn is_request(directive: &Directive) -> bool {
    let (Directive::Act(action) | Directive::Invite(action)) = directive else {
        return false;
    };
    matches!(
        action,
        Action::Write { .. }
            | Action::Read { .. }
            | Action::CompareAndSet { .. }
            | Action::Submit {
                client: ClientId::USER,
                ..
            }
    )
}

/// Returns a server whose side of a partition the client is on, if it is tied to one.
fn home_server(world: &ScenarioWorld, id: u32) -> Option<ServerId> {
    if let Some(client) = world.clients().get(id as usize)
        && let Some(server) = attached_server(world, client)
    {
        return Some(server);
    }

    let clients = world.side_clients()?;
    let side = clients
        .sides
        .as_ref()
        .and_then(|sides| sides.get(id as usize));
    match side {
        Some(side) => side.first().copied(),
        None => Some(clients.write_of(ClientId(id))?.server),
    }
}

/// Returns the server that the settings or the pending requests of `client` tie it to.
fn attached_server(world: &ScenarioWorld, client: &Client) -> Option<ServerId> {
    if let Some(server) = client.settings().colocated_with {
        return Some(server);
    }

    // After healing, a card stays in place although its request moves on to another leader.
    let has_healed = world
        .side_clients()
        .is_some_and(|clients| clients.sides.is_some() && clients.partitioned_in.is_none());
    if !has_healed && let Some(home) = client.in_flight().last().and_then(PendingOperation::home) {
        return Some(home);
    }

    if client.stays_on_side() {
        return Some(client.leader_hint());
    }
    let request = client.current()?;
    request.is_single_attempt.then_some(request.target)
}

/// The appearance of a card.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct CardView {
    /// The client that the card selects, or `None` for the attacker.
    pub(super) client: Option<u32>,
    /// The name by which the card calls its owner.
    name: String,
    pub(super) class: String,
    /// The request and its result. The second line may be empty.
    pub(super) lines: [String; 2],
}

impl CardView {
    pub(super) fn new(cx: &Context<'_>, card: &Card) -> CardView {
        let Some(&id) = card.clients.first() else {
            return CardView::attacker();
        };

        let client = cx.world.clients().get(id as usize);
        let label = cx
            .label(Address::Client(ClientId(id)))
            .map(|shown| shown.label);
        let is_waiting = client.and_then(Client::current).is_some();
        let is_retrying = label.is_some_and(|label| label.kind == LabelKind::ClientRetry);

        // The card lights up for a result, unless the next request has taken its place.
        let tone = match label {
            Some(label) if is_waiting == is_retrying => Some(label.tone),
            _ => None,
        };

        // A generated request is of interest only if something has gone wrong.
        let is_load = client.is_some_and(Client::is_generated)
            && (card.clients.len() > 1 || cx.world.violations().is_empty());
        let mut lines = if is_load {
            [t!("drawing-steady"), t!("drawing-load")].map(str::to_owned)
        } else {
            client
                .filter(|client| is_waiting || has_relevant_result(cx, client))
                .and_then(|client| request_and_result(cx.world, client))
                .unwrap_or_default()
        };
        if is_retrying && client.is_some_and(|client| client.in_flight().len() == 1) {
            t!("drawing-retries").clone_into(&mut lines[1]);
        }

        let name = client_name(id);
        if lines[0].is_empty() {
            lines[0].clone_from(&name);
        } else if !is_load {
            lines[0] = t!("drawing-request", client = name, request = lines[0]);
        }

        CardView {
            client: Some(id),
            name,
            class: card_class(cx, id, tone),
            lines,
        }
    }

    fn attacker() -> CardView {
        let name = t!("drawing-attacker");
        CardView {
            client: None,
            name: name.to_owned(),
            class: "attacker refusal".to_owned(),
            lines: [name.to_owned(), String::new()],
        }
    }

    pub(super) fn draw(&self, area: RoundedBox) -> SvgPart {
        let mut drawing = Drawing::default();
        area.grown(3.0).draw(&mut drawing, "mark");
        area.draw(&mut drawing, "plate");
        self.draw_lines(&mut drawing, area);

        let class = self.class.clone();
        let Some(id) = self.client else {
            return SvgPart::decorative("attacker", class, drawing);
        };

        let name = if self.lines[0].starts_with(&self.name) {
            self.lines.join(" ")
        } else {
            self.name.clone()
        };
        SvgPart::button(
            format!("client-{id}"),
            class,
            drawing,
            Selection::Client(id),
            name.trim_end(),
        )
    }

    fn draw_lines(&self, drawing: &mut Drawing, area: RoundedBox) {
        let line = |dy: f64| {
            let at = area.center.offset(0.0, dy * area.height);
            TextBox::centered(at, 0.32 * area.height, area.width - 8.0)
        };
        let [request, result] = &self.lines;
        if result.is_empty() {
            line(0.0).draw(drawing, "words", request);
            return;
        }

        // A long request needs the room of its owner's name.
        let request = match request.split_once(": ") {
            Some((_, bare)) if !line(0.0).fits(request) => bare,
            _ => request,
        };
        line(-0.2).draw(drawing, "words asks", &fit_key(line(0.0), request));
        line(0.2).draw(drawing, "words", &fit_key(line(0.0), result));
    }
}

/// Returns the CSS classes of a client's card. With a `tone`, the card gets the term color of the
/// server that the client takes for the leader.
fn card_class(cx: &Context<'_>, id: u32, tone: Option<Tone>) -> String {
    let color = if tone.is_some()
        && let Some(client) = cx.world.clients().get(id as usize)
        && let Some(leader) = cx.world.host(client.leader_hint())
    {
        leader.node().term()
    } else {
        Term::default()
    };

    let states = [
        (tone == Some(Tone::Refusal), "refusal"),
        (tone.is_some_and(|tone| tone != Tone::Refusal), "request"),
        (cx.options.selection == Selection::Client(id), "chosen"),
    ];
    classes(&["client", &term_class(color)], &states)
}

/// Shortens the key of a text such as "got balance=10" as a cell does, if `line` would cut the value.
fn fit_key(line: TextBox, text: &str) -> String {
    match text.split_once('=') {
        Some((head, value)) if !line.fits(text) => {
            let (verb, key) = head.split_at(head.find(' ').map_or(0, |space| space + 1));
            [verb, &shorten(key, SHORT_KEY_CHARS), "=", value].concat()
        }
        _ => text.to_owned(),
    }
}

fn client_name(client: u32) -> String {
    if client == ClientId::USER.0 {
        t!("drawing-you").to_owned()
    } else {
        t!("drawing-client", client)
    }
}

/// Returns whether the last result of an idle `client` belongs on its card.
fn has_relevant_result(cx: &Context<'_>, client: &Client) -> bool {
    if client.id() == ClientId::USER {
        return client.sequence > cx.options.setup_requests;
    }

    // The other side's card returns with each partition. An old result would seem to be a new one.
    let partitioned_in = cx
        .world
        .side_clients()
        .and_then(|clients| clients.partitioned_in);
    let record = cx
        .world
        .history()
        .get_by_sequence(client.id(), client.last_ended);
    let ended_in = record.and_then(|record| Some(record.ended()?.event));
    !cx.options.has_user_client || ended_in >= partitioned_in
}

/// Describes the latest request of `client`, and what has become of it.
fn request_and_result(world: &ScenarioWorld, client: &Client) -> Option<[String; 2]> {
    if let Some(newest) = client.in_flight().last() {
        let state = match client.in_flight().len() {
            1 if newest.attempts == 0 => t!("drawing-no-leader").to_owned(),
            1 => t!("drawing-waiting").to_owned(),
            count => t!("drawing-several-waiting", count),
        };
        return Some([request_text(&newest.invocation), state]);
    }
    if client.sequence == 0 {
        return None;
    }

    let side_clients = world.side_clients();
    let write = side_clients.and_then(|clients| clients.write_of(client.id()));
    if let Some(write) = write.filter(|write| write.sequence == client.last_ended) {
        return Some([
            [&write.key, "=", &write.value].concat(),
            fate_text(write).to_owned(),
        ]);
    }

    if let Some((invocation, response)) = client.last_completed()
        && invocation.sequence() == client.last_ended
    {
        return Some([
            request_text(invocation),
            result_text(invocation.key(), response),
        ]);
    }

    // The client has given the request up, and no longer knows what it was.
    let is_refused = side_clients
        .and_then(|clients| clients.refusal)
        .is_some_and(|refusal| {
            (refusal.client, refusal.sequence) == (client.id(), client.last_ended)
        });
    let result = if is_refused {
        t!("drawing-refused")
    } else {
        t!("drawing-no-result")
    };
    Some([String::new(), result.to_owned()])
}

fn request_text(invocation: &Invocation) -> String {
    let key = invocation.key();
    if let Invocation::Command(command) = invocation
        && let CommandKind::Set { value } | CommandKind::CompareAndSet { value, .. } =
            command.kind()
    {
        return [key, "=", value].concat();
    }
    t!("drawing-reads", key)
}

fn result_text(key: &str, response: &ResponseBody) -> String {
    match response {
        ResponseBody::Value { value, .. }
        | ResponseBody::Done {
            outcome: CommandResult::Value { value },
            ..
        } => match value {
            Some(value) => t!("drawing-read-result", key, value),
            None => t!("drawing-read-unset").to_owned(),
        },
        ResponseBody::Done {
            outcome: CommandResult::Mismatch { .. },
            ..
        } => t!("drawing-mismatch").to_owned(),
        ResponseBody::Done {
            outcome: CommandResult::Done,
            ..
        } => t!("drawing-succeeded").to_owned(),
        ResponseBody::Done { .. } => t!("drawing-no-result").to_owned(),
        _ => t!("label-failed").to_owned(),
    }
}

/// Describes the fate of a write that was sent only once, and is no longer pending.
fn fate_text(write: &SingleWrite) -> &'static str {
    match write.fate {
        _ if write.is_acknowledged => t!("drawing-succeeded"),
        WriteFate::Lost(_) => t!("drawing-lost"),
        WriteFate::Refused => t!("drawing-refused"),
        WriteFate::Committed(_) => t!("cluster-committed"),
        WriteFate::Uncommitted(..) => t!("drawing-uncommitted"),
        WriteFate::Sent => t!("drawing-no-result"),
    }
}
