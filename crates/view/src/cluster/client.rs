//! Draws each client as a card with its latest request and the result, and the attacker's card.
//!
//! [`add_cards`] decides who gets a card and on which side of a partition. [`CardView`] holds what a
//! card says, and chooses the longest wording that fits when it is drawn.

use std::ops::Range;

use raftworks_scenario::significant::{SingleWrite, WriteFate};
use raftworks_scenario::{Details, Directive, ScenarioWorld};
use raftworks_sim::{
    Action, Address, Client, ClientId, CommandKind, CommandResult, Invocation, PendingOperation,
    ResponseBody, ServerId, Term,
};

use super::context::Context;
use super::geometry::RoundedBox;
use super::layout::{CardOwner, Layout};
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

    // Clients 0 and 1 stand for the two sides of a partition. They may need a card before their
    // first request has created them.
    for id in 0..world.clients().len().max(2) as u32 {
        if has_own_card(world, id, has_user) {
            let rows = allowed_rows(layout, world, id);
            layout.add_card(CardOwner::client(id), rows);
        }
    }
    if world.is_attacked() {
        layout.add_card(CardOwner::Attacker, 0..world.hosts().len());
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
            layout.add_card(CardOwner::client(id), rows.clone());
        }

        // A side of one server may have room for only one card, which is then the user's.
        let shared = layout
            .cards
            .iter_mut()
            .rfind(|card| rows.contains(&card.row) && card.owner != CardOwner::Attacker);
        if let Some(card) = shared
            && !card.owner.includes(id)
            && let CardOwner::Clients { others, .. } = &mut card.owner
        {
            others.push(id);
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

    // Where the user sends requests, another client has a card only while it is tied to a server.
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
pub(super) enum CardView {
    Attacker,
    Client {
        /// The client that a click selects. On a shared card, it is the first.
        id: u32,
        class: String,
        text: CardText,
    },
}

impl CardView {
    pub(super) fn new(cx: &Context<'_>, owner: &CardOwner) -> CardView {
        let CardOwner::Clients { first, others } = owner else {
            return CardView::Attacker;
        };
        let id = *first;

        let client = cx.world.clients().get(id as usize);
        let label = cx
            .label(Address::Client(ClientId(id)))
            .map(|shown| shown.label);
        let is_waiting = client.and_then(Client::current).is_some();
        let is_retrying = label.is_some_and(|label| label.kind == LabelKind::ClientRetry);

        // A label lights the card up only while it is current: one about a retry while the client
        // is waiting, and any other while the client is idle.
        let tone = match label {
            Some(label) if is_waiting == is_retrying => Some(label.tone),
            _ => None,
        };

        let is_shared = !others.is_empty();
        let text = match client {
            Some(client) => CardText::new(cx, client, is_shared, is_retrying),
            None => CardText::Name,
        };
        CardView::Client {
            id,
            class: card_class(cx, id, tone),
            text,
        }
    }

    pub(super) fn draw(&self, area: RoundedBox) -> SvgPart {
        let mut drawing = Drawing::default();
        area.grown(3.0).draw(&mut drawing, "mark");
        area.draw(&mut drawing, "plate");

        let CardView::Client { id, class, text } = self else {
            card_line(area, 0.0).draw(&mut drawing, "words", t!("drawing-attacker"));
            return SvgPart::decorative("attacker", "attacker refusal", drawing);
        };

        let name = client_name(*id);
        text.draw(&mut drawing, area, &name);
        SvgPart::button(
            format!("client-{id}"),
            class.clone(),
            drawing,
            Selection::Client(*id),
            text.accessible_name(&name).trim_end(),
        )
    }
}

/// What a client's card says.
#[derive(Clone, PartialEq, Debug)]
pub(super) enum CardText {
    /// Only the client's name, because there is no request to report.
    Name,
    /// A summary in place of the requests of generated clients.
    Load { is_retrying: bool },
    /// The latest request, and what has become of it so far.
    Request(Request, Outcome),
    /// The outcome of a request that the client has given up, and no longer remembers.
    Abandoned(Outcome),
}

impl CardText {
    fn new(cx: &Context<'_>, client: &Client, is_shared: bool, is_retrying: bool) -> CardText {
        // With several requests in flight, the card has no room to say which one is retried.
        let pending = client.in_flight().len();
        let is_retrying = is_retrying && pending == 1;

        // A generated request is of interest only after a violation, and on a card of its own.
        if client.is_generated() && (is_shared || cx.world.violations().is_empty()) {
            return CardText::Load { is_retrying };
        }

        if let Some(newest) = client.in_flight().last() {
            let outcome = if pending > 1 {
                Outcome::SeveralWaiting(pending)
            } else if is_retrying {
                Outcome::Fixed(t!("drawing-retries"))
            } else if newest.attempts == 0 {
                Outcome::Fixed(t!("drawing-no-leader"))
            } else {
                Outcome::Fixed(t!("drawing-waiting"))
            };
            return CardText::Request(Request::new(&newest.invocation), outcome);
        }

        if client.sequence == 0 || !has_relevant_result(cx, client) {
            return CardText::Name;
        }
        CardText::of_last_ended(cx.world, client)
    }

    fn of_last_ended(world: &ScenarioWorld, client: &Client) -> CardText {
        // The fate of a write that was sent only once is known even without a response.
        let side_clients = world.side_clients();
        let write = side_clients.and_then(|clients| clients.write_of(client.id()));
        if let Some(write) = write.filter(|write| write.sequence == client.last_ended) {
            let request = Request::Write {
                key: write.key.clone(),
                value: write.value.clone(),
            };
            return CardText::Request(request, Outcome::Fixed(fate_text(write)));
        }

        if let Some((invocation, response)) = client.last_completed()
            && invocation.sequence() == client.last_ended
        {
            let outcome = Outcome::of_response(invocation.key(), response);
            return CardText::Request(Request::new(invocation), outcome);
        }

        let is_refused = side_clients
            .and_then(|clients| clients.refusal)
            .is_some_and(|refusal| {
                (refusal.client, refusal.sequence) == (client.id(), client.last_ended)
            });
        let words = if is_refused {
            t!("drawing-refused")
        } else {
            t!("drawing-no-result")
        };
        CardText::Abandoned(Outcome::Fixed(words))
    }

    fn draw(&self, drawing: &mut Drawing, area: RoundedBox, name: &str) {
        let upper = card_line(area, -0.2);
        let lower = card_line(area, 0.2);
        match self {
            CardText::Name => card_line(area, 0.0).draw(drawing, "words", name),
            CardText::Load { is_retrying } => {
                let words = if *is_retrying {
                    t!("drawing-retries")
                } else {
                    t!("drawing-load")
                };
                upper.draw(drawing, "words asks", t!("drawing-steady"));
                lower.draw(drawing, "words", words);
            }
            CardText::Request(request, outcome) => {
                upper.draw(drawing, "words asks", &request.fitted_text(upper, name));
                lower.draw(drawing, "words", &outcome.fitted_text(lower));
            }
            CardText::Abandoned(outcome) => {
                upper.draw(drawing, "words asks", name);
                lower.draw(drawing, "words", &outcome.fitted_text(lower));
            }
        }
    }

    fn accessible_name(&self, name: &str) -> String {
        match self {
            CardText::Name | CardText::Load { .. } => name.to_owned(),
            CardText::Request(request, outcome) => {
                [request.named_text(name), outcome.text()].join(" ")
            }
            CardText::Abandoned(outcome) => [name, &outcome.text()].join(" "),
        }
    }
}

/// A request as a card shows it. A compare-and-set looks like a plain write.
#[derive(Clone, PartialEq, Debug)]
pub(super) enum Request {
    Write { key: String, value: String },
    Read { key: String },
}

impl Request {
    fn new(invocation: &Invocation) -> Request {
        let key = invocation.key().to_owned();
        if let Invocation::Command(command) = invocation
            && let CommandKind::Set { value } | CommandKind::CompareAndSet { value, .. } =
                command.kind()
        {
            let value = String::from(&**value);
            return Request::Write { key, value };
        }
        Request::Read { key }
    }

    fn text(&self) -> String {
        match self {
            Request::Write { key, value } => [key.as_str(), "=", value].concat(),
            Request::Read { key } => t!("drawing-reads", key),
        }
    }

    fn named_text(&self, name: &str) -> String {
        t!("drawing-request", client = name, request = self.text())
    }

    /// Makes room in `line` by dropping the client's `name`, and then by shortening the key.
    fn fitted_text(&self, line: TextBox, name: &str) -> String {
        let named = self.named_text(name);
        if line.fits(&named) {
            return named;
        }
        let bare = self.text();
        if line.fits(&bare) {
            return bare;
        }

        match self {
            Request::Write { key, value } => {
                // A quoted key may have several words, of which the first stays whole.
                let (kept, rest) = match key.find(' ') {
                    Some(space) if !key[..space].contains('=') => key.split_at(space + 1),
                    _ => ("", key.as_str()),
                };
                [kept, &short_key(rest), "=", value].concat()
            }
            Request::Read { key } if key.contains('=') => t!("drawing-reads", key = short_key(key)),
            // No value follows the key, so the end of the line can simply be cut off.
            Request::Read { .. } => bare,
        }
    }
}

/// What has become of a request so far.
#[derive(Clone, PartialEq, Debug)]
pub(super) enum Outcome {
    /// Words without arguments, such as "succeeded".
    Fixed(&'static str),
    /// This many requests of the client are in flight.
    SeveralWaiting(usize),
    /// A read has returned `value`.
    Read { key: String, value: String },
}

impl Outcome {
    fn of_response(key: &str, response: &ResponseBody) -> Outcome {
        match response {
            ResponseBody::Value { value, .. } => Outcome::of_read(key, value.as_deref()),
            ResponseBody::Done { outcome, .. } => match outcome {
                CommandResult::Value { value } => Outcome::of_read(key, value.as_deref()),
                CommandResult::Done => Outcome::Fixed(t!("drawing-succeeded")),
                CommandResult::Mismatch { .. } => Outcome::Fixed(t!("drawing-mismatch")),
                CommandResult::Expired => Outcome::Fixed(t!("drawing-no-result")),
            },
            ResponseBody::NotLeader { .. }
            | ResponseBody::Overwritten
            | ResponseBody::Busy
            | ResponseBody::Failed => Outcome::Fixed(t!("label-failed")),
        }
    }

    fn of_read(key: &str, value: Option<&str>) -> Outcome {
        match value {
            Some(value) => Outcome::Read {
                key: key.to_owned(),
                value: value.to_owned(),
            },
            None => Outcome::Fixed(t!("drawing-read-unset")),
        }
    }

    fn text(&self) -> String {
        match self {
            Outcome::Fixed(words) => (*words).to_owned(),
            Outcome::SeveralWaiting(count) => t!("drawing-several-waiting", count),
            Outcome::Read { key, value } => t!("drawing-read-result", key, value),
        }
    }

    /// Shortens the key of a read if `line` would otherwise cut off its value.
    fn fitted_text(&self, line: TextBox) -> String {
        let text = self.text();
        if let Outcome::Read { key, value } = self
            && !line.fits(&text)
        {
            return t!("drawing-read-result", key = short_key(key), value);
        }
        text
    }
}

/// Returns the line that is `dy` card heights below the middle of the card.
fn card_line(area: RoundedBox, dy: f64) -> TextBox {
    let at = area.center.offset(0.0, dy * area.height);
    TextBox::centered(at, 0.32 * area.height, area.width - 8.0)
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

/// Shortens `key` to its initial and an ellipsis. A quoted key may contain `=`, and is then kept
/// from there on.
fn short_key(key: &str) -> String {
    let (head, tail) = key.split_at(key.find('=').unwrap_or(key.len()));
    shorten(head, SHORT_KEY_CHARS) + tail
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

    // Where the user sends requests, this card reappears with each partition. A result from before
    // the current partition would then seem to be new.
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
