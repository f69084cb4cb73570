//! Draws the cards of the clients, with their requests and results, and the attacker's card.
//!
//! [`add_cards`] decides who gets a card and on which side of a partition. [`CardView`] holds what
//! a card says, and chooses the longest wording that fits when it is drawn.

mod placement;
mod wording;

use raftworks_check::history::OperationStatus;
use raftworks_scenario::ScenarioWorld;
use raftworks_scenario::significant::WriteFate;
use raftworks_sim::{Address, Client, ClientId, Term};

pub(super) use self::placement::add_cards;
use self::wording::{Outcome, Request};
use super::context::Context;
use super::geometry::RoundedBox;
use super::layout::CardOwner;
use super::text::TextBox;
use super::{SvgPart, classes};
use crate::describe::{LabelKind, Tone};
use crate::markup::svg::Drawing;
use crate::markup::term_colors::term_class;
use crate::selection::Selection;
use crate::setup::is_setup_write;
use crate::t;

/// The distance from a card to the mark around it, and to the text in it, in pixels.
const MARK_MARGIN: f64 = 3.0;
const PADDING: f64 = 4.0;
/// The font size, and the distance of each of two lines from the middle, in card heights.
const FONT_SHARE: f64 = 0.32;
const LINE_OFFSET: f64 = 0.2;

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
        area.grown(MARK_MARGIN).draw(&mut drawing, "mark");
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

#[derive(Clone, PartialEq, Debug)]
pub(super) enum CardText {
    Name,
    /// A summary in place of the requests of generated clients.
    Load {
        is_retrying: bool,
    },
    Request(Request, Outcome),
    /// The outcome of a request that the client has given up, and no longer remembers.
    Abandoned(Outcome),
}

impl CardText {
    fn new(cx: &Context<'_>, client: &Client, is_shared: bool, is_retrying: bool) -> CardText {
        // With several requests in flight, the card has no room to say which one is retried.
        let is_retrying = is_retrying && client.in_flight().len() == 1;

        // A generated request is of interest only after a violation, and on a card of its own.
        if client.is_generated() && (is_shared || cx.world.violations().is_empty()) {
            return CardText::Load { is_retrying };
        }

        // The writes that prepare a new cluster must not displace those of the user.
        let is_shown = |sequence| !is_setup_write(cx.world.scenario(), client, sequence);

        let mut in_flight = client
            .in_flight()
            .iter()
            .filter(|request| is_shown(request.invocation.sequence()));
        if let Some(newest) = in_flight.next_back() {
            let pending = in_flight.count() + 1;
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

        // Here, a queued request waits for a write that is not shown.
        let mut queued = client.queued().map(|request| &request.invocation);
        if let Some(next) = queued.find(|request| is_shown(request.sequence())) {
            return CardText::Request(Request::new(next), Outcome::Fixed(t!("drawing-waiting")));
        }

        if client.sequence == 0 || !has_relevant_result(cx, client) {
            return CardText::Name;
        }
        if is_shown(client.last_ended) {
            return CardText::of_ended(cx.world, client, client.last_ended);
        }
        match client.last_user_request() {
            Some(sequence) => CardText::of_ended(cx.world, client, sequence),
            None => CardText::Name,
        }
    }

    fn of_ended(world: &ScenarioWorld, client: &Client, sequence: u64) -> CardText {
        if let Some(record) = world.history().get_by_sequence(client.id(), sequence) {
            let request = Request::new(&record.invocation);
            if let OperationStatus::Completed { outcome, .. } = &record.status {
                let outcome = Outcome::of_result(record.invocation.key(), outcome);
                return CardText::Request(request, outcome);
            }
            if let Some(fate) = world.fate(client.id(), sequence) {
                return CardText::Request(request, Outcome::Fixed(fate_text(fate)));
            }
        }

        let is_refused = world
            .side_clients()
            .and_then(|clients| clients.refusal)
            .is_some_and(|refusal| (refusal.client, refusal.sequence) == (client.id(), sequence));
        let words = if is_refused {
            t!("drawing-refused")
        } else {
            t!("drawing-no-result")
        };
        CardText::Abandoned(Outcome::Fixed(words))
    }

    fn draw(&self, drawing: &mut Drawing, area: RoundedBox, name: &str) {
        let upper = card_line(area, -LINE_OFFSET);
        let lower = card_line(area, LINE_OFFSET);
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

/// Returns the line that is `dy` card heights below the middle of the card.
fn card_line(area: RoundedBox, dy: f64) -> TextBox {
    let at = area.center.offset(0.0, dy * area.height);
    TextBox::centered(at, FONT_SHARE * area.height, area.width - 2.0 * PADDING)
}

/// Returns the CSS classes of a client's card. With a `tone` other than a refusal, the card gets
/// the term color of the server that the client believes to be the leader.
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
        return true;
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

fn fate_text(fate: WriteFate) -> &'static str {
    match fate {
        WriteFate::Unknown => t!("drawing-unknown"),
        WriteFate::Refused => t!("drawing-refused"),
        WriteFate::Lost => t!("drawing-lost"),
        WriteFate::Expired => t!("drawing-skipped"),
        WriteFate::Applied => t!("drawing-unacknowledged"),
    }
}
