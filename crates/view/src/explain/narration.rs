//! Chooses the caption, a short text next to the drawing of the cluster that tells the user what is
//! happening.
//!
//! This is the scenario's own caption or, failing that, the cluster's status.
//! While the user steps through single events, it is usually a description of the last one, with the
//! Raft paper's terms for it. The [`Audience`] determines when the scenario's caption takes
//! precedence.

use raftworks_scenario::{Run, ScenarioWorld};
use raftworks_sim::{EventKind, Term};

use crate::explain::journal::newest_line;
use crate::explain::status::{cluster_status, observed_status};
use crate::markup::emphasis;
use crate::markup::term_colors::term_class;
use crate::timeline::Playhead;
use crate::timeline::split_first_sentence;
use crate::{describe, t};

/// A piece of a caption: either text or an inline icon.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum CaptionPiece {
    /// Plain text.
    Text(String),
    /// An inline icon that shows how the preceding word is drawn in the cluster view.
    Icon(CaptionIcon),
}

/// Splits `text` into pieces, each with its CSS class if it is drawn as a cell, as `term-2` is.
pub fn split_at_cells(text: &str) -> Vec<(&str, Option<String>)> {
    let mut pieces = Vec::new();
    let mut start = 0;
    for (offset, _) in text.char_indices() {
        if offset >= start
            && !text[..offset].ends_with(char::is_alphanumeric)
            && let Some((length, class)) = leading_cell(&text[offset..])
        {
            pieces.push((&text[start..offset], None));
            start = offset + length;
            pieces.push((&text[offset..start], Some(class)));
        }
    }
    pieces.push((&text[start..], None));
    pieces
}

/// Returns the length and the CSS class of the cell that `text` starts with, such as `term-2`.
fn leading_cell(text: &str) -> Option<(usize, String)> {
    const PREFIX: &str = "term-";

    let digits = text
        .strip_prefix(PREFIX)?
        .split(|letter: char| !letter.is_ascii_digit())
        .next()?;
    let term = Term(digits.parse().ok()?);
    Some((PREFIX.len() + digits.len(), term_class(term)))
}

/// Splits off a text's *cue*: a last sentence that starts with "Watch", and says what to look for
/// on the way to the next caption. The cue is empty if there is none.
pub fn split_cue(text: &str) -> (&str, &str) {
    let mut rest = split_first_sentence(text).1;
    loop {
        match split_first_sentence(rest) {
            (last, "") if last.starts_with(t!("player-cue-word")) => {
                return (text[..text.len() - last.len()].trim_end(), last);
            }
            (_, "") => return (text, ""),
            (_, later) => rest = later,
        }
    }
}

/// The origin of a caption.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CaptionSource {
    /// The scenario's script. Its text can contain [bold terms](emphasis).
    Scenario,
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
    pub paper: String,
    /// The newest line of the history, which accompanies a status.
    pub newest_line: Option<String>,
    /// CSS class for the color of the leader's term, used for inline icons.
    pub term_class: String,
}

/// The kind of user, which determines when the scenario's captions take precedence.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Audience {
    /// A user following the tutorial. The scenario's caption always takes precedence.
    Learner,
    /// A user exploring freely, who sees the last event while stepping.
    Explorer,
    /// A visitor to a page that embeds the player. The scenario's caption takes precedence until
    /// the visitor acts.
    Guest,
}

/// Returns the status's headline, and its reason followed by the newest line of the history.
pub fn status_text(run: &Run) -> (String, String) {
    let status = cluster_status(run.world());
    let details = [status.reason, newest_line(run).unwrap_or_default()].join(" ");
    (status.headline, details.trim().to_owned())
}

/// Returns whether the scenario's captions are telling the story at the playhead, or are about to.
pub fn is_narrated(run: &Run) -> bool {
    let world = run.world();
    if world.has_script() {
        return run
            .scenario()
            .steps
            .iter()
            .any(|step| !step.directive.texts().is_empty());
    }
    world.caption().is_some() && !user_has_acted(run)
}

/// Returns the caption for the current playhead position.
pub fn narration(run: &Run, playhead: Playhead, audience: Audience) -> Narration {
    let world = run.world();
    // A caption from another source keeps this one's footnote and color.
    let event = event_narration(world);
    // Stepping puts the playhead exactly on an event, whereas pausing leaves it between two.
    let is_stepping = !playhead.playing && playhead.time_us == world.now().0;

    if let Some(caption) = world.caption() {
        if shows_scenario_caption(run, audience, is_stepping) {
            let (headline, details) = split_caption(world, &caption.text);
            return Narration {
                source: CaptionSource::Scenario,
                headline,
                details,
                cue: split_cue(&caption.text).1.to_owned(),
                ..event
            };
        }
    } else if audience == Audience::Guest && !playhead.playing && !user_has_acted(run) {
        return with_title(event, world);
    }

    if world.capabilities().is_some() {
        if is_stepping && world.last_event().is_some() {
            return event;
        }
        let (headline, details) = observed_status(world);
        return Narration {
            source: CaptionSource::Status,
            headline,
            details: vec![CaptionPiece::Text(details)],
            ..event
        };
    }

    // After a user action, show its effect on the cluster rather than repeating the action.
    if is_stepping && !last_event_is_user_action(run) {
        return event;
    }
    with_status(event, run)
}

fn shows_scenario_caption(run: &Run, audience: Audience, is_stepping: bool) -> bool {
    let world = run.world();
    let Some(caption) = world.caption() else {
        return false;
    };

    let is_undisturbed = !user_has_acted(run);
    let prefers_scenario = match audience {
        Audience::Learner => true,
        // An invited action is part of the script, so its caption stays.
        Audience::Guest => is_undisturbed || world.has_script(),
        Audience::Explorer => false,
    };
    let is_new = world
        .last_event()
        .is_some_and(|event| matches!(event.kind, EventKind::Narrated));
    prefers_scenario || is_new || (!is_stepping && !caption.is_takeaway && is_undisturbed)
}

fn last_event_is_user_action(run: &Run) -> bool {
    run.world().last_event().is_some_and(|event| {
        run.actions()
            .iter()
            .rev()
            .any(|action| action.number == event.number)
    })
}

/// Replaces the text of `event` with the scenario's title and description, if it has a title.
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

/// Returns whether the user has acted since the scenario's latest caption.
fn user_has_acted(run: &Run) -> bool {
    let caption_time = run.world().caption().map(|caption| caption.time);
    run.actions()
        .iter()
        .rfind(|action| action.number < run.moment())
        .is_some_and(|action| Some(action.time) >= caption_time)
}

/// Splits a caption of the scenario into its headline and its details, without its cue.
fn split_caption(world: &ScenarioWorld, marked: &str) -> (String, Vec<CaptionPiece>) {
    let plain = emphasis::plain(split_cue(marked).0);
    let (headline, rest) = split_first_sentence(&plain);
    let rest_offset = plain.len() - rest.len();

    let mut details = Vec::new();
    let mut start = rest_offset;
    for (offset, icon) in icon_offsets(world, marked, rest) {
        let end = rest_offset + offset;
        details.push(CaptionPiece::Text(emphasis::slice(marked, start..end)));
        details.push(CaptionPiece::Icon(icon));
        start = end;
    }
    if start < plain.len() {
        let text = emphasis::slice(marked, start..plain.len());
        details.push(CaptionPiece::Text(text));
    }

    (emphasis::slice(marked, 0..headline.len()), details)
}

/// Returns the icons for the terms that the scenario uses for the first time, sorted by their offset
/// in `rest_of_caption`. `marked` is the whole caption, with the markers of bold terms.
fn icon_offsets(
    world: &ScenarioWorld,
    marked: &str,
    rest_of_caption: &str,
) -> Vec<(usize, CaptionIcon)> {
    // Skip the scenario's title and description.
    let earlier: Vec<String> = world
        .scenario()
        .texts()
        .skip(2)
        .take_while(|text| *text != marked)
        .map(emphasis::plain)
        .collect();

    // The leader icon has the color of one term, which would mislead if there are several leaders.
    let several_leaders = world.hosts().iter().filter(|host| host.is_leader()).count() > 1;
    let icons = icon_words()
        .into_iter()
        .filter(|(_, icon)| !(several_leaders && *icon == CaptionIcon::Leader))
        .filter(|(word, _)| !earlier.iter().any(|text| find_word(text, word).is_some()))
        .filter_map(|(word, icon)| Some((find_word(rest_of_caption, word)? + word.len(), icon)));

    let mut found: Vec<(usize, CaptionIcon)> = Vec::new();
    for (offset, icon) in icons {
        let position = found.partition_point(|&(other, _)| other < offset);
        found.insert(position, (offset, icon));
    }
    found
}

/// Returns the byte offset of the first whole-word occurrence of `word`.
fn find_word(text: &str, word: &str) -> Option<usize> {
    text.match_indices(word)
        .map(|(offset, _)| offset)
        .find(|&offset| {
            let before = text[..offset].chars().next_back();
            let after = text[offset + word.len()..].chars().next();
            // Skip words followed by punctuation, where an icon would look misplaced.
            !before.is_some_and(char::is_alphabetic) && after.is_none_or(|letter| letter == ' ')
        })
}

/// An inline icon in a caption, drawn like the corresponding element of the cluster view.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CaptionIcon {
    /// A leader.
    Leader,
    /// The ring that shows a server's election timer.
    Ring,
}

/// Returns the words that are followed by an icon, each with its icon.
fn icon_words() -> Vec<(&'static str, CaptionIcon)> {
    let word_lists = [
        (t!("player-leader-words"), CaptionIcon::Leader),
        (t!("player-ring-words"), CaptionIcon::Ring),
    ];
    word_lists
        .into_iter()
        .flat_map(|(words, icon)| words.split(", ").map(move |word| (word, icon)))
        .collect()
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
}
