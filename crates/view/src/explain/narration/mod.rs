//! Chooses the caption, a short text next to the drawing of the cluster that tells the user what is
//! happening.
//!
//! This is the scenario's own caption or, failing that, the cluster's status.
//! While the user steps through single events, it is usually a description of the last one, with
//! the Raft paper's terms for it. The [`Audience`] determines when the scenario's caption takes
//! precedence.

mod pieces;

use pieces::split_caption;
pub use pieces::{CaptionIcon, CaptionPiece, split_at_cells, split_cue};
use raftworks_scenario::{Caption, Run, ScenarioWorld};
use raftworks_sim::{EventKind, Term};

use crate::explain::journal::{newest_line, spoken_newest_line};
use crate::explain::status::{cluster_status, observed_status};
use crate::markup::emphasis;
use crate::markup::term_colors::term_class;
use crate::timeline::{Playhead, join_sentences, split_first_sentence};
use crate::{describe, t};

/// The origin of a caption.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CaptionSource {
    /// The scenario's script. Its text can contain [bold terms and code](emphasis).
    Scenario,
    /// The user. The text has no markup.
    User,
    /// A description of the last event.
    Event,
    /// The cluster's status.
    Status,
}

/// The caption for the current playhead position.
#[derive(Clone, PartialEq, Debug)]
pub struct Narration {
    /// The origin of the caption.
    pub source: CaptionSource,
    /// The first sentence, shown in large type.
    pub headline: String,
    /// The rest of the caption.
    pub details: Vec<CaptionPiece>,
    /// The [cue](split_cue) of a scenario's caption, which is not part of the details.
    pub cue: String,
    /// Footnote with the paper's terms for the last event, the section number and the event number.
    /// Below a caption by the user, it is the headline that the caption replaces.
    pub paper: String,
    /// The newest line of the history, which accompanies a status.
    pub newest_line: Option<String>,
    /// CSS class for the color of the leader's term, used for inline icons.
    pub term_class: String,
}

impl Narration {
    /// Returns the caption as plain text, without the newest line of the history.
    pub fn spoken(&self) -> String {
        let mut details = String::new();
        for piece in &self.details {
            if let CaptionPiece::Text(text) = piece {
                details.push_str(text);
            }
        }

        match self.source {
            CaptionSource::Scenario => {
                let [headline, details, cue] =
                    [&self.headline, &details, &self.cue].map(|text| emphasis::plain(text));
                join_sentences(&[&headline, &details, &cue])
            }
            CaptionSource::Event => join_sentences(&[&self.headline, &self.paper]),
            CaptionSource::Status | CaptionSource::User => {
                join_sentences(&[&self.headline, &details])
            }
        }
    }
}

/// The kind of user, which determines when the scenario's captions take precedence.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Audience {
    /// A user following the tutorial. The scenario's caption always takes precedence.
    Learner,
    /// A user exploring freely, who sees the last event while stepping.
    Explorer,
    /// A visitor to a page that embeds the player. The scenario's caption takes precedence,
    /// and its title stands in for a missing one.
    Guest,
}

/// Returns the status's headline, and its reason followed by the newest line of the history.
pub fn status_text(run: &Run) -> (String, String) {
    let status = cluster_status(run.world());
    let details = [status.reason, newest_line(run).unwrap_or_default()].join(" ");
    (status.headline, details.trim().to_owned())
}

/// Returns the [`status_text`] for a screen reader. The history has a line of its own, because it
/// changes at other times than the status.
pub fn spoken_status(run: &Run) -> String {
    let status = cluster_status(run.world());
    let sentences = join_sentences(&[&status.headline, &status.reason]);
    [sentences, spoken_newest_line(run)].join("\n")
}

/// Returns whether the scenario's captions are telling the story at the playhead, or are about to.
pub fn is_narrated(run: &Run) -> bool {
    let world = run.world();
    if world.has_script() && world.departure().is_none() {
        return run
            .scenario()
            .steps
            .iter()
            .any(|step| !step.directive.texts().is_empty());
    }
    world.scripted_caption().is_some()
}

/// Returns the caption for the current playhead position.
pub fn narration(run: &Run, playhead: Playhead, audience: Audience) -> Narration {
    let generated = narration_without_user(run, playhead, audience);
    let Some(caption) = run.world().caption().filter(|caption| caption.is_by_user) else {
        return generated;
    };

    let first_line = caption.text.lines().next().unwrap_or_default();
    let headline = split_first_sentence(first_line).0;
    let rest = caption.text[headline.len()..].trim_start();
    let mut details = Vec::new();
    if !rest.is_empty() {
        details.push(CaptionPiece::Text(rest.to_owned()));
    }

    // The caption stays until the next one, so an explorer still needs the cluster's status.
    let has_footnote =
        audience == Audience::Explorer && generated.source != CaptionSource::Scenario;
    Narration {
        source: CaptionSource::User,
        headline: headline.to_owned(),
        details,
        cue: String::new(),
        paper: if has_footnote {
            generated.headline
        } else {
            String::new()
        },
        newest_line: None,
        term_class: generated.term_class,
    }
}

fn narration_without_user(run: &Run, playhead: Playhead, audience: Audience) -> Narration {
    let world = run.world();
    // A caption from another source keeps this one's footnote and color.
    let event = event_narration(world);
    // Stepping puts the playhead exactly on an event, whereas pausing leaves it between two.
    let is_stepping = !playhead.playing && playhead.time_us == world.now().0;

    if let Some(caption) = world.scripted_caption() {
        if audience != Audience::Explorer || is_current(caption, world, is_stepping) {
            let (headline, details) = split_caption(world, &caption.text);
            return Narration {
                source: CaptionSource::Scenario,
                headline,
                details,
                cue: split_cue(&caption.text).1.to_owned(),
                ..event
            };
        }
    } else if audience == Audience::Guest && !playhead.playing && world.departure().is_none() {
        return with_title(event, world);
    }

    let is_external = world.capabilities().is_some();
    if is_external {
        if is_stepping && world.last_event().is_some() {
            return event;
        }
        return with_observed_status(event, world);
    }

    // After a user action, show its effect on the cluster rather than repeating the action.
    if is_stepping && !last_event_is_user_action(run) {
        return event;
    }
    with_status(event, run)
}

/// Returns whether an explorer sees the scenario's `caption`, rather than an event or the status.
fn is_current(caption: &Caption, world: &ScenarioWorld, is_stepping: bool) -> bool {
    let is_new = world
        .last_event()
        .is_some_and(|event| matches!(event.kind, EventKind::Narrated));
    let story_continues = !is_stepping && !caption.is_takeaway;
    is_new || story_continues
}

fn last_event_is_user_action(run: &Run) -> bool {
    run.world().last_event().is_some_and(|event| {
        run.actions()
            .iter()
            .rev()
            .any(|action| action.number == event.number)
    })
}

fn with_title(event: Narration, world: &ScenarioWorld) -> Narration {
    let scenario = world.scenario();
    if scenario.title.is_empty() {
        return event;
    }
    Narration {
        source: CaptionSource::Scenario,
        headline: emphasis::plain(&scenario.title),
        details: vec![CaptionPiece::Text(emphasis::plain(&scenario.description))],
        ..event
    }
}

fn with_status(event: Narration, run: &Run) -> Narration {
    let status = cluster_status(run.world());
    let details = if status.reason.is_empty() {
        Vec::new()
    } else {
        vec![CaptionPiece::Text(status.reason)]
    };
    Narration {
        source: CaptionSource::Status,
        headline: status.headline,
        details,
        newest_line: newest_line(run),
        ..event
    }
}

fn with_observed_status(event: Narration, world: &ScenarioWorld) -> Narration {
    let (headline, details) = observed_status(world);
    Narration {
        source: CaptionSource::Status,
        headline,
        details: vec![CaptionPiece::Text(details)],
        ..event
    }
}

fn event_narration(world: &ScenarioWorld) -> Narration {
    let sentence = describe::last_event_sentence(world);

    let mut footnote = vec![sentence.paper.to_owned(), sentence.section.to_owned()];
    footnote.extend(
        world
            .last_event()
            .map(|event| t!("player-event", event = event.number)),
    );
    footnote.retain(|part| !part.is_empty());

    let leader = world.leader().and_then(|id| world.host(id));
    let term = leader.map_or(Term(0), |host| host.node().term());
    Narration {
        source: CaptionSource::Event,
        headline: sentence.text,
        details: Vec::new(),
        cue: String::new(),
        paper: footnote.join(" \u{b7} "),
        newest_line: None,
        term_class: term_class(term),
    }
}

/// Explains why `run` cannot continue from its playhead, if it cannot.
pub fn stop_reason(run: &Run) -> Option<String> {
    if let Some(finding) = run.world().abort_reason() {
        return Some(t!("page-stopped", finding));
    }
    (run.moment() >= Run::MAX_EVENTS)
        .then(|| t!("page-event-limit", millions = Run::MAX_EVENTS / 1_000_000))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run_of;
    use crate::timeline::reading_ms;

    fn at(run: &Run, playing: bool) -> Narration {
        let playhead = Playhead {
            time_us: run.world().now().0,
            playing,
        };
        narration(run, playhead, Audience::Explorer)
    }

    #[test]
    fn playing_shows_the_scenario_caption_and_stepping_the_event() {
        let text = "servers 3\nclient pause 20ms\nwhen leader say \"Somebody leads. The leader writes.\"\n";
        let run = run_of(text, 1_000_000);
        let playing = at(&run, true);
        assert_eq!(
            (playing.source, playing.headline.as_str()),
            (CaptionSource::Scenario, "Somebody leads.")
        );
        let icons = playing
            .details
            .iter()
            .filter(|piece| matches!(piece, CaptionPiece::Icon(_)));
        assert_eq!(icons.count(), 1, "{:?}", playing.details);
        let event = at(&run, false);
        assert_eq!(event.source, CaptionSource::Event);
        assert!(event.paper.contains("event "), "{}", event.paper);
    }

    #[test]
    fn embed_shows_the_scenario_caption_until_the_user_acts() {
        let text = "title \"Our database\"\nservers 3\nwhen leader say \"Somebody leads.\"\n";
        let paused = |run: &Run| {
            let playhead = Playhead {
                time_us: run.world().now().0,
                playing: false,
            };
            narration(run, playhead, Audience::Guest).headline
        };
        assert_eq!(paused(&run_of(text, 0)), "Our database");
        let mut run = run_of(text, 1_000_000);
        assert_eq!(paused(&run), "Somebody leads.");
        let crash = raftworks_scenario::parse_action("crash leader").unwrap();
        run.act(raftworks_sim::Time(1_000_000), crash);
        assert_eq!(paused(&run), "There is no leader.");
    }

    #[test]
    fn user_action_shows_the_cluster_status() {
        let text = "servers 3\nwhen leader say \"Somebody leads.\"\n";
        let mut run = run_of(text, 1_000_000);
        let crash = raftworks_scenario::parse_action("crash leader").unwrap();
        run.act(raftworks_sim::Time(1_000_000), crash);
        for playing in [true, false] {
            assert_eq!(at(&run, playing).source, CaptionSource::Status);
        }
        run.step_forward();
        assert_eq!(at(&run, false).source, CaptionSource::Event);
    }

    #[test]
    fn bold_terms_survive_the_split() {
        let text = "servers 3\nat 0s say \"It is **elected.** The **leader** writes.\"\n";
        let run = run_of(text, 1_000);
        let playhead = Playhead {
            time_us: 1_000,
            playing: false,
        };
        let shown = narration(&run, playhead, Audience::Learner);
        assert_eq!(shown.headline, "It is **elected.**");
        assert_eq!(
            shown.details,
            [
                CaptionPiece::Text("The **leader**".to_owned()),
                CaptionPiece::Icon(CaptionIcon::Leader),
                CaptionPiece::Text(" writes.".to_owned()),
            ]
        );
    }

    #[test]
    fn reading_time_depends_on_word_count() {
        // One second to start with, and 250 ms for each word.
        assert!((reading_ms("Three small words") - 1_750.0).abs() < 1e-9);
    }

    mod slow {
        use super::*;

        #[test]
        #[ignore = "slow; run by `cargo xtask test --full`"]
        fn a_run_says_that_it_has_reached_the_event_limit() {
            let mut run = run_of("servers 3\nheartbeat 1ms\n", 0);
            run.seek(Run::MAX_EVENTS - 1);
            assert_eq!(stop_reason(&run), None);
            run.seek(Run::MAX_EVENTS);
            assert!(stop_reason(&run).unwrap().contains("5 million events"));
        }
    }
}
