//! The oracles for the sentences of Events and Requests.
//!
//! Each known phrase has an oracle, which compares it with the servers before and after the event
//! and with the messages. None uses the core's notes. An unknown sentence counts as false, and every
//! known phrase must occur.
//!
//! - `attacks`: the rows about an attacker's message.
//! - `decisions`: the rows about a server's decision.
//! - `events`: the other rows of Events.
//! - `requests`: the sentences of Requests.
//! - `reasons`: tests that the reasons appear where they hold.

mod attacks;
mod decisions;
mod events;
mod phrases;
mod reasons;
mod requests;

use phrases::{Arguments, Phrases, catalog_templates};
use raftworks_scenario::{Run, ScenarioWorld};
use raftworks_sim::host::host_index;
use raftworks_sim::{
    Body, Command, Event, EventKind, Host, Index, Message, Packet, ServerId, SimNode, Term,
};

const DESCRIBE: &str = include_str!("../../../locales/en/describe.ftl");
const REASONS: &str = include_str!("../../../locales/en/reasons.ftl");

type RowOracle = fn(&Row<'_>) -> bool;

/// All oracles, and the phrases that have occurred so far.
pub(super) struct Oracles {
    rows: Phrases<RowOracle>,
    requests: Phrases<requests::Oracle>,
    /// The templates that restate an action. One oracle checks them all.
    actions: Vec<String>,
}

impl Oracles {
    pub(super) fn new() -> Oracles {
        let is_action = |(id, template): &(&str, String)| {
            let prefixes = ["action-", "fault-", "happened-"];
            prefixes.iter().any(|prefix| id.starts_with(prefix)) && template.ends_with('.')
        };
        let actions = catalog_templates(DESCRIBE).into_iter().filter(is_action);
        Oracles {
            rows: Phrases::new(&[
                decisions::ELECTIONS,
                decisions::LOGS,
                decisions::EXTENSIONS,
                events::SERVERS,
                events::CLIENTS,
                events::LOSSES,
                events::EXTERNAL,
            ]),
            requests: Phrases::new(&[requests::PHRASES]),
            actions: actions.map(|(_, template)| template).collect(),
        }
    }

    /// Returns whether `text` is a known row of Events, and true of the latest event of `world`.
    pub(super) fn is_row_true(&self, text: &str, world: &ScenarioWorld, before: &[Host]) -> bool {
        if self.restates_action(text, world.event()) {
            return true;
        }

        let subject = phrases::arguments("S#*", text).map(|found| found.numbers[0]);
        let row = Row {
            oracles: self,
            world,
            before,
            server: ServerId(subject.unwrap_or_default()),
            arguments: Arguments::default(),
        };
        match world.event().tampering {
            Some(tampering) => attacks::is_true(&row, text, tampering),
            None => text.ends_with('.') && row.holds(text),
        }
    }

    /// Checks the sentences of Requests at the end of a run, and returns the first false one.
    pub(super) fn check_requests(&self, run: &Run) -> Result<(), String> {
        requests::check(&self.requests, run)
    }

    /// Returns the known phrases that have not occurred.
    pub(super) fn unseen(&self) -> impl Iterator<Item = &'static str> {
        self.rows.unseen().chain(self.requests.unseen())
    }

    /// Returns whether `text` is the sentence of an action that names only the action's servers.
    fn restates_action(&self, text: &str, event: &Event) -> bool {
        let EventKind::Acted {
            action,
            groups,
            skipped,
            ..
        } = &event.kind
        else {
            return false;
        };
        let matches = |template: &String| phrases::arguments(template, text).is_some();
        if !self.actions.iter().any(matches) {
            return false;
        }
        if let Some(reason) = skipped {
            return text == format!("Skipped “{action}”: {reason}.");
        }

        let line = action.to_string();
        let is_involved = |name: &str| {
            let is_target = |id: &ServerId| id.to_string() == name;
            groups.iter().flatten().any(is_target) || line.contains(name)
        };
        let words = text.split(|c: char| !c.is_alphanumeric());
        let mut names = words
            .filter_map(|word| word.strip_prefix('S'))
            .filter(|name| name.parse::<u64>().is_ok());
        !text.starts_with("Skipped") && names.all(is_involved)
    }
}

/// A row of Events or a part of one, and the facts about its event.
struct Row<'a> {
    oracles: &'a Oracles,
    world: &'a ScenarioWorld,
    before: &'a [Host],
    /// The server with which the whole row starts, if it does.
    server: ServerId,
    arguments: Arguments<'a>,
}

impl<'a> Row<'a> {
    /// Returns whether `text`, a phrase about the same server and event, is known and true.
    fn holds(&self, text: &'a str) -> bool {
        let parsed = self.oracles.rows.parse(text);
        parsed.is_some_and(|(oracle, arguments)| oracle(&Row { arguments, ..*self }))
    }

    /// Returns whether the text argument at `position` is a true phrase.
    fn part_holds(&self, position: usize) -> bool {
        self.holds(self.text(position))
    }

    fn text(&self, position: usize) -> &'a str {
        self.arguments.texts[position]
    }

    fn number(&self, position: usize) -> u64 {
        self.arguments.numbers[position]
    }

    fn id(&self, position: usize) -> ServerId {
        ServerId(self.number(position))
    }

    fn index(&self, position: usize) -> Index {
        Index(self.number(position))
    }

    fn term(&self, position: usize) -> Term {
        Term(self.number(position))
    }

    /// Returns the first and last index of a text argument such as "entries 3 to 5".
    fn range(&self, position: usize) -> Option<(Index, Index)> {
        let text = self.text(position);
        let found = phrases::arguments("entry #", text)
            .or_else(|| phrases::arguments("entries # to #", text))?;
        Some((Index(found.numbers[0]), Index(*found.numbers.last()?)))
    }

    fn event(&self) -> &'a Event {
        self.world.event()
    }

    fn host(&self) -> &'a Host {
        self.world.host(self.server).unwrap()
    }

    /// Returns the row's server before the event.
    fn old(&self) -> &'a SimNode {
        self.before[host_index(self.server)].node()
    }

    /// Returns the row's server after the event.
    fn node(&self) -> &'a SimNode {
        self.host().node()
    }

    /// Returns the server that the number at `position` names, after the event.
    fn peer(&self, position: usize) -> &'a SimNode {
        self.world.host(self.id(position)).unwrap().node()
    }

    fn packet(&self) -> Option<&'a Packet> {
        match &self.event().kind {
            EventKind::Delivered { packet, .. } => packet.as_ref(),
            _ => None,
        }
    }

    fn message(&self) -> Option<&'a Message<Command>> {
        match self.packet()? {
            Packet::Raft(message) => Some(message),
            _ => None,
        }
    }

    fn body(&self) -> Option<&'a Body<Command>> {
        Some(&self.message()?.body)
    }

    /// Returns the body of the delivered message, if it is from the server at `position`.
    fn body_from(&self, position: usize) -> Option<&'a Body<Command>> {
        let message = self.message()?;
        (message.from == self.id(position)).then_some(&message.body)
    }
}

/// A rare sentence must not be left to fail only in a long search.
#[test]
fn every_sentence_of_the_catalogs_has_an_oracle() {
    /// Messages that only other views show, or that no event is described by.
    const ELSEWHERE: [&str; 8] = [
        "event-dropped",
        "extension-replaced",
        "event-nothing-yet",
        "event-named-write-done",
        "note-commits",
        "note-learns-commit",
        "note-term-adopted",
        "note-timer-reset",
    ];
    /// Names of entries, which are arguments of other phrases.
    const NAMES: [&str; 4] = [
        "note-one-entry",
        "note-many-entries",
        "note-entry-of-term",
        "note-entries-to-term",
    ];

    let oracles = Oracles::new();
    let templates = oracles.rows.templates();
    let known: Vec<String> = templates.map(|text| text.replace('#', "*")).collect();

    let mut unknown = [DESCRIBE, REASONS].map(catalog_templates).concat();
    unknown.retain(|(id, template)| {
        let is_row = match id.split('-').next() {
            Some("note" | "extension" | "reason") => !NAMES.contains(id),
            Some("event") => template.ends_with('.'),
            _ => false,
        };
        is_row && !ELSEWHERE.contains(id) && !known.contains(template)
    });
    assert_eq!(unknown, []);
}
