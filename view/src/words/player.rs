//! The player: words, picture, transport and the bar of time.

use raftworks_sim::ServerId;

use crate::Selection;
use crate::command::Kind;
use crate::i18n::{decimal, speed};
use crate::pace::Pace;
use crate::page::{Panel, Room};
use crate::scenarios::Shelf;
use crate::t;
use crate::timeline::BeatKind;

/// A shape that stands in the picture for a word.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Shape {
    /// A leader.
    Leader,
    /// A write on its way.
    Write,
    /// A vote.
    Vote,
    /// The ring that drains.
    Ring,
}

/// The words that have a shape.
pub fn words_with_shapes() -> Vec<(&'static str, Shape)> {
    let all = [
        (t!("player-leader-words"), Shape::Leader),
        (t!("player-write-words"), Shape::Write),
        (t!("player-vote-words"), Shape::Vote),
        (t!("player-ring-words"), Shape::Ring),
    ];
    let each = all
        .into_iter()
        .flat_map(|(words, shape)| words.split(", ").map(move |word| (word, shape)));
    each.collect()
}

/// The name of a room.
pub fn room(room: Room) -> &'static str {
    match room {
        Room::Learn => t!("player-learn"),
        Room::Explore => t!("player-explore"),
        Room::BreakIt => t!("player-break-it"),
        _ => t!("player-labs"),
    }
}

/// The name of a panel; that of all controls says whose they are.
pub fn panel(panel: Panel, selection: Selection) -> String {
    let name = match panel {
        Panel::Logs => t!("player-logs"),
        Panel::Events => t!("player-events"),
        Panel::Values => t!("player-values"),
        Panel::Requests => t!("player-requests"),
        Panel::Next => t!("player-coming"),
        Panel::Metrics => t!("player-metrics"),
        Panel::Members => t!("player-members"),
        Panel::Options => t!("player-options"),
        Panel::Properties => t!("player-properties"),
        Panel::Controls => {
            return match selection {
                Selection::Server(id) => t!("inspector-server", server = id),
                Selection::Link(a, b) => t!("inspector-link-title", a, b),
                Selection::Message(id) => super::message(id),
                Selection::Client(id) => super::client_lane(id),
                Selection::Cluster | Selection::Nothing => t!("controls-cluster").to_owned(),
            };
        }
    };
    name.to_owned()
}

/// A heading in the search.
pub fn heading(kind: Kind) -> &'static str {
    match kind {
        Kind::Do => t!("player-to-do"),
        Kind::Show => t!("player-to-show"),
        Kind::Learn => t!("player-learn"),
        Kind::BreakIt => t!("player-break-it"),
        Kind::Scenario => t!("player-scenarios"),
    }
}

/// What scenarios that belong together are about.
pub fn shelf(shelf: Shelf) -> &'static str {
    match shelf {
        Shelf::Course => t!("player-learn"),
        Shelf::Elections => t!("player-elections"),
        Shelf::Logs => t!("player-logs"),
        Shelf::Members => t!("player-membership"),
        Shelf::Clients => t!("player-clients"),
        Shelf::Faults => t!("player-faults"),
    }
}

/// What became of a bet on a server.
pub fn bet_outcome(bet: ServerId, winners: &[ServerId]) -> String {
    let (is_right, is_one) = (winners.contains(&bet), winners.len() == 1);
    if is_right && is_one {
        return t!("player-you-bet-right", bet);
    }
    let winners: Vec<String> = winners.iter().map(|id| format!("S{id}")).collect();
    if is_right {
        return t!(
            "player-you-bet-well",
            bet,
            winners = winners.join(t!("player-or"))
        );
    }
    t!(
        "player-you-bet-wrong",
        bet,
        winners = winners.join(t!("player-or"))
    )
}

/// How fast time passes.
pub fn pace(pace: Pace) -> String {
    match pace {
        Pace::Reading => t!("player-reading-pace").to_owned(),
        Pace::Fixed(fast) if (fast - 1.0).abs() < 0.01 => t!("player-real-time").to_owned(),
        Pace::Fixed(fast) if fast < 1.0 => {
            let times = 1.0 / fast;
            let digits = u32::from(times < 3.0);
            t!("player-slower", times = decimal(times, digits))
        }
        Pace::Fixed(fast) => t!("player-faster", speed = speed(fast).trim_end_matches('×')),
    }
}

/// The name of an event on the bar of time.
pub fn beat(kind: BeatKind) -> &'static str {
    match kind {
        BeatKind::FirstLeader => t!("player-first-leader"),
        BeatKind::Crash => t!("player-crash"),
        BeatKind::Election => t!("player-election"),
        BeatKind::Restart => t!("player-restart"),
        BeatKind::Cut => t!("player-network-cut"),
        BeatKind::Heal => t!("player-network-healed"),
        BeatKind::Violation => t!("player-violation"),
    }
}

/// An event by its number.
pub fn numbered_event(number: u64) -> String {
    t!("player-event", event = number)
}

/// The name of the command that opens the list of all.
pub fn contents() -> &'static str {
    t!("command-contents")
}
