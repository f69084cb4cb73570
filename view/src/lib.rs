//! View models for Raftworks: plain data and SVG derived from the state of a simulated run, and the
//! localized text that describes it.
//!
//! This crate does not depend on a browser. It is tested natively, and the CLI and the playground
//! share it, so they describe a run in the same way.

#![cfg_attr(
    not(test),
    deny(clippy::unwrap_used, clippy::expect_used, clippy::panic)
)]

pub mod controls;
pub mod editor;
pub mod i18n;
pub mod scenarios;
pub mod timeline;
pub mod trace;
pub mod markup;
pub mod panels;
pub mod app;
pub mod selection;
pub mod explain;
pub mod sequence;
pub mod cluster;
pub mod describe;

use std::sync::Arc;

use raftworks_sim::{MessageId, Run, ServerId, Term, World};

use crate::describe::Sentence;

/// Playback position and state of the player.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Playhead {
    /// Simulated time on display, in microseconds. It is at or after the time of the last event.
    pub time_us: u64,
    /// Whether playback is running.
    pub playing: bool,
    /// Playback speed, in simulated seconds per wall-clock second.
    pub speed: f64,
}

/// The element that the user has selected. All views share one selection.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Selection {
    /// Nothing is selected.
    #[default]
    Nothing,
    /// A server.
    Server(ServerId),
    /// An in-flight message.
    Message(MessageId),
    /// The link between two servers, with the lower ID first.
    Link(ServerId, ServerId),
    /// A client.
    Client(u32),
    /// The whole cluster.
    Cluster,
}

impl Selection {
    /// Returns the server or client that owns `lane`. The first `servers` lanes belong to servers.
    pub fn from_lane(lane: usize, servers: usize) -> Selection {
        match lane.checked_sub(servers) {
            None => Selection::Server(ServerId(lane as u64 + 1)),
            Some(client) => Selection::Client(client as u32),
        }
    }
}

/// Number of term colours. Colours repeat, so views always print the term number as well.
const TERM_COLOURS: u64 = 8;

/// Returns the CSS class that gives an element the colour of `term`.
pub fn term_class(term: Term) -> String {
    match term.0 {
        0 => "t0".to_owned(),
        n => format!("t{}", (n - 1) % TERM_COLOURS + 1),
    }
}

/// Truncates `text` to `max_chars` characters, the last of which is an ellipsis if anything was
/// removed. `max_chars` must be at least 1.
pub fn shorten(text: &str, max_chars: usize) -> String {
    if text.chars().count() <= max_chars {
        return text.to_owned();
    }
    let short: String = text.chars().take(max_chars - 1).collect();
    short + "…"
}

/// The text that describes the current position in a run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CaptionView {
    /// The scenario's current caption, localized.
    pub text: Option<Arc<str>>,
    /// Description of the latest event.
    pub event: Sentence,
    /// Index of the latest event, or `None` before the first event.
    pub number: Option<u64>,
}

/// Translates a text from the scenario into the current language, if the scenario provides a
/// translation.
pub fn localize(world: &World, text: &str) -> Arc<str> {
    let language = i18n::language().code();
    Arc::from(world.scenario().localize(language, text))
}

/// Returns the current caption and a description of the latest event.
pub fn caption(world: &World) -> CaptionView {
    let last = world.last_event();
    CaptionView {
        text: world
            .caption()
            .map(|caption| localize(world, &caption.text)),
        event: last.map_or_else(describe::nothing_yet, describe::event_sentence),
        number: last.map(|event| event.number),
    }
}

/// A checked property and its status, for display.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PropertyView {
    /// The property's identifying number.
    pub number: &'static str,
    /// The property's name.
    pub name: &'static str,
    /// Localized explanation of the property.
    pub meaning: &'static str,
    /// Additional search keywords.
    pub keywords: &'static str,
    /// Whether this is one of the guarantees that the Raft paper names. These are shown by name;
    /// the supporting invariants are shown by number.
    pub is_theorem: bool,
    /// Whether a violation is only a warning.
    pub is_warning: bool,
    /// The first violation, as the index of the event that caused it and a description.
    pub first_violation: Option<(u64, String)>,
}

/// Returns every property with its status in `world`.
pub fn properties(world: &World) -> Vec<PropertyView> {
    let properties = raftworks_sim::PROPERTIES.into_iter();
    properties
        .map(|property| {
            let mut found = world.violations().iter().chain(world.warnings());
            let first = found.find(|v| v.property == property);
            let text = describe::property_text(property);
            PropertyView {
                number: property.number(),
                is_theorem: property.is_theorem(),
                is_warning: property.severity() == raftworks_sim::Severity::Warning,
                name: property.name(),
                meaning: text.meaning,
                keywords: text.also,
                first_violation: first.map(|v| (v.event, describe::detail(&v.detail))),
            }
        })
        .collect()
}

/// Contents of the playground's header.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct HeaderView {
    /// The scenario's title, localized.
    pub title: String,
    /// The run's seed.
    pub seed: u64,
    /// Warning label for a run that deviates from Raft, for example because a rule is disabled.
    pub modified: Option<String>,
}

/// Returns the header contents for `run`.
pub fn header(run: &Run) -> HeaderView {
    HeaderView {
        title: localize(run.world(), &run.scenario().title).to_string(),
        seed: run.seed(),
        modified: controls::rule_switches::modified_badge(run.world()),
    }
}

#[cfg(test)]
pub(crate) fn run_of(text: &str, until_us: u64) -> Run {
    let scenario = raftworks_sim::Scenario::parse(text).unwrap();
    let seed = scenario.seed;
    let mut run = Run::new(std::sync::Arc::new(scenario), seed).with_event_index();
    run.seek_time(raftworks_sim::Time(until_us));
    run
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn caption_has_scenario_text_and_latest_event() {
        let text = "servers 3\nwhen leader say \"Somebody leads.\"\n";
        let run = run_of(text, 0);
        assert_eq!(caption(run.world()).text, None);
        assert_eq!(caption(run.world()).event, describe::nothing_yet());
        let run = run_of(text, 1_000_000);
        let view = caption(run.world());
        assert_eq!(view.text.as_deref(), Some("Somebody leads."));
        assert_eq!(view.number, Some(run.moment() - 1));
    }

    #[test]
    fn every_event_of_every_scenario_has_a_sentence() {
        for file in crate::scenarios::LIST {
            let mut run = run_of(file.text(), 0);
            while let Some(event) = run.next_event_by(run.scenario().until) {
                let sentence = describe::event_sentence(event);
                let text = &sentence.text;
                assert!(
                    text.ends_with('.') && text.len() < 180,
                    "{}: {text}",
                    file.key
                );
                let first = text.chars().next().unwrap();
                assert!(!first.is_lowercase(), "{}: {text}", file.key);
            }
        }
    }

    #[test]
    fn term_colours_repeat_every_eight_terms() {
        assert_eq!(term_class(Term(0)), "t0");
        let classes: std::collections::BTreeSet<String> =
            (1..=8).map(|n| term_class(Term(n))).collect();
        assert_eq!(classes.len(), 8);
        assert_eq!(term_class(Term(9)), "t1");
    }

    #[test]
    fn properties_hold_until_one_is_violated() {
        let run = run_of("servers 3\n", 1_000_000);
        assert_eq!(
            properties(run.world()).len(),
            raftworks_sim::PROPERTIES.len()
        );
        assert!(
            properties(run.world())
                .iter()
                .all(|p| p.first_violation.is_none())
        );
        // No Raft execution can produce these two initial logs.
        let broken = run_of("servers 3\nlog 1: 1 2\nlog 2: 2 2\n", 0);
        let views = properties(broken.world());
        let bad = views
            .iter()
            .filter(|p| p.first_violation.is_some())
            .map(|p| p.name);
        assert_eq!(bad.collect::<Vec<_>>(), ["Log Matching"]);
    }
}
