//! Checks every label and the words on every message.
//!
//! The oracles read the English text, and compare it with the packets and with the servers before
//! and after the event. They never look at the core's notes, which the words are made from. A text
//! without an oracle counts as false, and every phrase of the catalog must occur.

mod external;
mod labels;
mod messages;
mod phrases;
mod stories;

use std::collections::BTreeSet;
use std::ops::Range;
use std::path::Path;
use std::sync::Arc;

use phrases::Phrases;
use raftworks_scenario::recording::Recording;
use raftworks_scenario::{Details, Run, Scenario, ScenarioWorld};
use raftworks_sim::host::host_index;
use raftworks_sim::{
    Action, Command, EventKind, Host, InFlightMessage, Message, Packet, Rule, ServerId, SimNode,
    Term, Time,
};
use raftworks_view::describe::{MAX_LABEL_CHARS, Narrator};
use raftworks_view::recording::examples::EXAMPLES;
use raftworks_view::scenarios;

use super::rows::Oracles;
use super::{generate, panels, runs, seeds};

/// Number of events to check in each run.
const MAX_EVENTS: u64 = 1_200;

/// The latest event, and what the oracles know about the time before it.
struct Facts<'a> {
    world: &'a ScenarioWorld,
    before: &'a [Host],
    phrases: &'a Phrases,
}

/// The reasons that a server has had to refuse requests: the server, the peer, the term, the reason.
type Reasons = BTreeSet<(ServerId, ServerId, Term, String)>;

impl Facts<'_> {
    fn node(&self, id: ServerId) -> &SimNode {
        self.world.host(id).unwrap().node()
    }

    fn node_before(&self, id: ServerId) -> &SimNode {
        self.before[host_index(id)].node()
    }

    fn packet(&self) -> Option<&Packet> {
        match &self.world.event().kind {
            EventKind::Delivered { packet, .. } => packet.as_ref(),
            _ => None,
        }
    }

    fn delivered(&self) -> Option<&Message<Command>> {
        match self.packet()? {
            Packet::Raft(message) => Some(message),
            _ => None,
        }
    }

    fn action(&self) -> Option<&Action> {
        match &self.world.event().kind {
            EventKind::Acted { action, .. } => Some(action),
            _ => None,
        }
    }

    /// Returns whether `text` mentions no term or index that the picture hides.
    fn respects_details(&self, text: &str) -> bool {
        let details = self.world.details();
        let names_index = ["entry ", "entries "].iter().any(|word| {
            text.split(word)
                .skip(1)
                .any(|rest| rest.starts_with(char::is_numeric))
        });
        (details.contains(Details::TERMS) || !text.contains("term"))
            && (details.contains(Details::INDEXES) || !(names_index || text.contains("no-op")))
    }
}

fn sent<'a>(facts: &Facts<'a>) -> impl Iterator<Item = &'a InFlightMessage> {
    let world = facts.world;
    world
        .event()
        .sent
        .iter()
        .filter_map(|&id| world.in_flight_message(id))
}

/// Returns whether `text` is `full`, or its beginning and an ellipsis. A write may also have a
/// shortened key.
fn abbreviates(text: &str, full: &str) -> bool {
    if let (Some((short_key, short)), Some((key, value))) =
        (text.split_once('='), full.split_once('='))
        && let Some((initial, end)) = short_key.split_once('…')
    {
        return key.starts_with(initial) && key.ends_with(end) && abbreviates(short, value);
    }
    text == full
        || text
            .strip_suffix('…')
            .is_some_and(|start| full.starts_with(start))
}

/// Returns the first false statement in a run, after passing each text through `tamper`.
fn first_falsehood(
    scenario: Arc<Scenario>,
    until: Time,
    phrases: &Phrases,
    oracles: &Oracles,
    tamper: fn(&str) -> String,
) -> Option<String> {
    let seed = scenario.seed;
    let mut run = Run::new(scenario, seed).with_event_index();
    let mut narrator = Narrator::new(run.world());
    let mut reasons = Reasons::new();
    let mut observations = panels::Observations::default();

    while run.moment() < MAX_EVENTS {
        let before = &run.world().hosts().to_vec();
        if run.next_event_by(until).is_none() {
            break;
        }
        if let Err(falsehood) = observations.check_event(oracles, &run, before) {
            return Some(falsehood);
        }

        let world = run.world();
        narrator.observe(world);
        let facts = Facts {
            world,
            before,
            phrases,
        };
        messages::record_reasons(&facts, &mut reasons);

        for mut label in narrator.labels(world) {
            label.text = tamper(&label.text);
            let is_readable = label.text.chars().count() <= MAX_LABEL_CHARS
                && phrases.parse(&label.sentence()).template.ends_with('.');
            if !is_readable
                || !facts.respects_details(&label.text)
                || !labels::is_true(&facts, &label)
            {
                return Some(format!("{label:?}\n  {:?}", world.event()));
            }
        }

        for message in sent(&facts) {
            let mut words = narrator.message_words(world, message);
            words.text = tamper(&words.text).into();
            if !facts.respects_details(&words.text)
                || !messages::is_true(&facts, &reasons, message, &words)
            {
                return Some(format!(
                    "{words:?}\n  {:?}\n  {:?}",
                    message.packet,
                    world.event()
                ));
            }
        }
    }
    oracles.check_requests(&run).err()
}

/// Returns a random scenario. Some have a rule disabled throughout, and some hide details.
fn random_scenario(seed: u64) -> (Arc<Scenario>, Time) {
    let (mut scenario, until) = generate(seed, &mut runs::Rng::new(seed));
    scenario.seed = seed;

    let rules = Rule::all();
    if seed % 3 == 1 {
        scenario
            .cluster
            .options
            .rules
            .set_enabled(rules[(seed / 3) as usize % rules.len()], false);
    }
    if seed % 5 == 1 {
        scenario.details = Details::default() - Details::TERMS - Details::INDEXES;
    }
    (Arc::new(scenario), until)
}

/// Returns the built-in scenarios, the recordings of other implementations and the rare situations.
fn fixed_scenarios() -> Vec<Arc<Scenario>> {
    let mut texts: Vec<String> = scenarios::all()
        .map(|file| file.text().to_owned())
        .collect();
    texts.extend(
        Rule::all()
            .into_iter()
            .map(|rule| scenarios::rule_examples::example(rule).to_owned()),
    );
    texts.extend(stories::rare_situations());
    let parse = |text: &String| {
        Arc::new(Scenario::parse(text).unwrap_or_else(|error| panic!("{text}{error}")))
    };
    let mut all: Vec<_> = texts.iter().map(parse).collect();

    let book = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs");
    for example in EXAMPLES {
        let text = std::fs::read_to_string(book.join(example.path())).unwrap();
        all.push(Recording::parse(&text).unwrap().scenario());
    }
    all.push(Arc::new(external::scenario()));
    all
}

/// Returns the first falsehood in each of the random runs with these seeds.
fn random_falsehoods(seeds: Range<u64>, phrases: &Phrases, oracles: &Oracles) -> Vec<String> {
    let mut failures = Vec::new();
    for seed in seeds {
        let (scenario, until) = random_scenario(seed);
        let failure = first_falsehood(scenario, until, phrases, oracles, str::to_owned);
        failures.extend(failure.map(|failure| format!("seed {seed}: {failure}")));
    }
    failures
}

#[test]
fn every_word_in_the_picture_is_true() {
    let failures = random_falsehoods(seeds(0..20), &Phrases::new(), &Oracles::new());
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn detects_wrong_counts_names_and_reasons() {
    let tampers: [fn(&str) -> String; 5] = [
        |text| text.replace("wins with 3", "wins with 4"),
        |text| text.replace("votes for S1", "votes for S2"),
        |text| text.replace("no: log is behind", "no: already voted"),
        |text| text.replace("commits the no-op entry", "commits with 2 of 5 copies"),
        |text| text.replace("times out early, candidate", "times out, now candidate"),
    ];
    let phrases = Phrases::new();
    let oracles = Oracles::new();
    let text =
        "servers 5\nmembers 1 2 3 4 5 quorums 4 2\nlog 5: 1\nlog 1: term 1\nat 1ms timeout 1\n";
    let scenarios = [text, "servers 5\n"].map(|text| Arc::new(Scenario::parse(text).unwrap()));

    let detects = |tamper| {
        scenarios.iter().any(|scenario| {
            first_falsehood(
                Arc::clone(scenario),
                Time(500_000),
                &phrases,
                &oracles,
                tamper,
            )
            .is_some()
        })
    };

    assert!(!detects(str::to_owned as fn(&str) -> String));
    assert_eq!(tampers.map(detects), [true; 5]);
}

mod slow {
    use super::*;

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn every_phrase_occurs_and_is_true() {
        let phrases = Phrases::new();
        let oracles = Oracles::new();
        let mut failures = random_falsehoods(0..150, &phrases, &oracles);
        for (number, scenario) in fixed_scenarios().into_iter().enumerate() {
            let until = scenario.until.min(crate::BUILT_IN_LIMIT);
            let failure = first_falsehood(scenario, until, &phrases, &oracles, str::to_owned);
            failures.extend(failure.map(|failure| format!("scenario {number}: {failure}")));
        }

        failures.extend(
            phrases
                .unseen()
                .into_iter()
                .chain(oracles.unseen().map(|phrase| phrase as &str))
                .map(|phrase| format!("never checked: {phrase}")),
        );
        assert!(failures.is_empty(), "{}", failures.join("\n"));
    }
}
