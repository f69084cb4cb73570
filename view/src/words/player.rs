//! The player: words, picture, transport and the bar of time.

use raftworks_sim::ServerId;

use super::text::Text;
use super::{commands, controls, decimal, player, speed};
use crate::Selection;
use crate::command::Kind;
use crate::pace::Pace;
use crate::page::{Panel, Room};
use crate::scenarios::Shelf;
use crate::timeline::BeatKind;

/// The texts of this file.
pub struct Player {
    pub rooms: &'static str,
    pub learn: &'static str,
    pub explore: &'static str,
    pub break_it: &'static str,
    pub find: &'static str,
    pub share: &'static str,
    pub more: &'static str,
    pub words: &'static str,
    /// A number, of how many.
    pub chapter: Text<2>,
    pub seed: Text<1>,
    pub own_scenario: &'static str,
    /// For a list in which the event has a number.
    pub event: Text<1>,
    pub transport: &'static str,
    pub play: &'static str,
    pub pause: &'static str,
    pub back: &'static str,
    pub forward: &'static str,
    pub pace: &'static str,
    pub reading_pace: &'static str,
    pub real_time: &'static str,
    /// How many times.
    pub slower: Text<1>,
    pub faster: Text<1>,
    pub bar: &'static str,
    pub cluster: &'static str,
    pub verbs: &'static str,
    pub hold: Text<1>,
    pub is_violated: Text<1>,
    pub you_write: Text<2>,
    pub you_wait: Text<1>,
    pub drawn_as: &'static str,
    pub ring: &'static str,
    pub sequence: &'static str,
    pub choose_sides: &'static str,
    pub one_side: Text<1>,
    pub cut: &'static str,
    pub cancel: &'static str,
    pub panels: &'static str,
    pub logs: &'static str,
    pub events: &'static str,
    pub values: &'static str,
    pub requests: &'static str,
    pub coming: &'static str,
    pub metrics: &'static str,
    /// What can be done to a thing, by its name.
    pub controls: Text<1>,
    pub members: &'static str,
    pub options: &'static str,
    pub properties: &'static str,
    pub nothing_ahead: &'static str,
    pub labs: &'static str,
    pub just_show_me: &'static str,
    pub your_turn: &'static str,
    pub place_your_bet: &'static str,
    pub bet_on: Text<1>,
    pub you_bet_right: Text<1>,
    /// On whom, and who it was.
    pub you_bet_well: Text<2>,
    pub you_bet_wrong: Text<2>,
    /// Between two servers that would both have been right.
    pub or: &'static str,
    /// The next chapter.
    pub next_chapter: Text<1>,
    pub take_the_rule_away: &'static str,
    pub the_rule: Text<1>,
    pub once_more: &'static str,
    pub you_took_over: &'static str,
    pub back_to_the_chapter: &'static str,
    pub first_leader: &'static str,
    pub crash: &'static str,
    pub election: &'static str,
    pub restart: &'static str,
    pub network_cut: &'static str,
    pub network_healed: &'static str,
    pub violation: &'static str,
    pub take_away: &'static str,
    pub put_back: &'static str,
    pub to_do: &'static str,
    pub to_show: &'static str,
    pub scenarios: &'static str,
    pub elections: &'static str,
    pub membership: &'static str,
    pub clients: &'static str,
    pub faults: &'static str,
    /// Words that have a shape in the picture.
    pub leader_words: &'static [&'static str],
    pub write_words: &'static [&'static str],
    pub vote_words: &'static [&'static str],
    pub ring_words: &'static [&'static str],
}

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
    let words = player();
    let all = [
        (words.leader_words, Shape::Leader),
        (words.write_words, Shape::Write),
        (words.vote_words, Shape::Vote),
        (words.ring_words, Shape::Ring),
    ];
    let each = all
        .into_iter()
        .flat_map(|(words, shape)| words.iter().map(move |word| (*word, shape)));
    each.collect()
}

/// The name of a room.
pub fn room(room: Room) -> &'static str {
    match room {
        Room::Learn => player().learn,
        Room::Explore => player().explore,
        Room::BreakIt => player().break_it,
        _ => player().labs,
    }
}

/// The name of a panel; that of all controls says whose they are.
pub fn panel(panel: Panel, selection: Selection) -> String {
    let words = player();
    let name = match panel {
        Panel::Logs => words.logs,
        Panel::Events => words.events,
        Panel::Values => words.values,
        Panel::Requests => words.requests,
        Panel::Next => words.coming,
        Panel::Metrics => words.metrics,
        Panel::Members => words.members,
        Panel::Options => words.options,
        Panel::Properties => words.properties,
        Panel::Controls => {
            return match selection {
                Selection::Server(id) => super::inspector().server.with([&id]),
                Selection::Link(a, b) => super::inspector().link_title.with([&a, &b]),
                Selection::Message(id) => super::message(id),
                Selection::Client(id) => super::client_lane(id),
                Selection::Cluster | Selection::Nothing => controls().cluster.to_owned(),
            };
        }
    };
    name.to_owned()
}

/// A heading in the search.
pub fn heading(kind: Kind) -> &'static str {
    let words = player();
    match kind {
        Kind::Do => words.to_do,
        Kind::Show => words.to_show,
        Kind::Learn => words.learn,
        Kind::BreakIt => words.break_it,
        Kind::Scenario => words.scenarios,
    }
}

/// What scenarios that belong together are about.
pub fn shelf(shelf: Shelf) -> &'static str {
    let words = player();
    match shelf {
        Shelf::Course => words.learn,
        Shelf::Elections => words.elections,
        Shelf::Logs => words.logs,
        Shelf::Members => words.membership,
        Shelf::Clients => words.clients,
        Shelf::Faults => words.faults,
    }
}

/// What became of a bet on a server.
pub fn bet_outcome(bet: ServerId, winners: &[ServerId]) -> String {
    let words = player();
    let (is_right, is_one) = (winners.contains(&bet), winners.len() == 1);
    if is_right && is_one {
        return words.you_bet_right.with([&bet]);
    }
    let winners: Vec<String> = winners.iter().map(|id| format!("S{id}")).collect();
    if is_right {
        return words.you_bet_well.with([&bet, &winners.join(words.or)]);
    }
    words.you_bet_wrong.with([&bet, &winners.join(words.or)])
}

/// How fast time passes.
pub fn pace(pace: Pace) -> String {
    let words = player();
    match pace {
        Pace::Reading => words.reading_pace.to_owned(),
        Pace::Fixed(fast) if (fast - 1.0).abs() < 0.01 => words.real_time.to_owned(),
        Pace::Fixed(fast) if fast < 1.0 => {
            let times = 1.0 / fast;
            let digits = u32::from(times < 3.0);
            words.slower.with([&decimal(times, digits)])
        }
        Pace::Fixed(fast) => words.faster.with([&speed(fast).trim_end_matches('×')]),
    }
}

/// The name of an event on the bar of time.
pub fn beat(kind: BeatKind) -> &'static str {
    let words = player();
    match kind {
        BeatKind::FirstLeader => words.first_leader,
        BeatKind::Crash => words.crash,
        BeatKind::Election => words.election,
        BeatKind::Restart => words.restart,
        BeatKind::Cut => words.network_cut,
        BeatKind::Heal => words.network_healed,
        BeatKind::Violation => words.violation,
    }
}

/// An event by its number.
pub fn numbered_event(number: u64) -> String {
    player().event.with([&number])
}

/// The name of the command that opens the list of all.
pub fn contents() -> &'static str {
    commands().contents.name
}
