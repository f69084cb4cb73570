//! The player: words, picture, transport and the bar of time.

use raftworks_sim::ServerId;

use crate::Selection;
use crate::app::commands::CommandCategory;
use crate::i18n::{decimal, speed};
use crate::timeline::playback_rate::PlaybackRate;
use crate::app::state::{Panel, Tab};
use crate::scenarios::ScenarioCategory;
use crate::t;
use crate::timeline::MilestoneKind;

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
pub fn room(room: Tab) -> &'static str {
    match room {
        Tab::Learn => t!("player-learn"),
        Tab::Explore => t!("player-explore"),
        Tab::BreakIt => t!("player-break-it"),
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
pub fn heading(kind: CommandCategory) -> &'static str {
    match kind {
        CommandCategory::Action => t!("player-to-do"),
        CommandCategory::View => t!("player-to-show"),
        CommandCategory::Chapter => t!("player-learn"),
        CommandCategory::Rule => t!("player-break-it"),
        CommandCategory::Scenario => t!("player-scenarios"),
    }
}

/// What scenarios that belong together are about.
pub fn shelf(shelf: ScenarioCategory) -> &'static str {
    match shelf {
        ScenarioCategory::Course => t!("player-learn"),
        ScenarioCategory::Elections => t!("player-elections"),
        ScenarioCategory::Logs => t!("player-logs"),
        ScenarioCategory::Members => t!("player-membership"),
        ScenarioCategory::Clients => t!("player-clients"),
        ScenarioCategory::Faults => t!("player-faults"),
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
pub fn pace(pace: PlaybackRate) -> String {
    match pace {
        PlaybackRate::Reading => t!("player-reading-pace").to_owned(),
        PlaybackRate::Fixed(fast) if (fast - 1.0).abs() < 0.01 => t!("player-real-time").to_owned(),
        PlaybackRate::Fixed(fast) if fast < 1.0 => {
            let times = 1.0 / fast;
            let digits = u32::from(times < 3.0);
            t!("player-slower", times = decimal(times, digits))
        }
        PlaybackRate::Fixed(fast) => t!("player-faster", speed = speed(fast).trim_end_matches('×')),
    }
}

/// The name of an event on the bar of time.
pub fn beat(kind: MilestoneKind) -> &'static str {
    match kind {
        MilestoneKind::FirstLeader => t!("player-first-leader"),
        MilestoneKind::Crash => t!("player-crash"),
        MilestoneKind::Election => t!("player-election"),
        MilestoneKind::Restart => t!("player-restart"),
        MilestoneKind::Partition => t!("player-network-cut"),
        MilestoneKind::Heal => t!("player-network-healed"),
        MilestoneKind::Violation => t!("player-violation"),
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
