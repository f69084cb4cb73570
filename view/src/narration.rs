//! Chooses the caption shown next to the cluster view.
//!
//! During playback this is the scenario's own caption or, failing that, a summary of the cluster's
//! status. While paused it is usually a description of the last event, together with the Raft
//! paper's terms for it. The [`Audience`] determines when the scenario's caption takes precedence.

use raftworks_sim::{Action, EventKind, Run, Term, World};

use crate::picture::Topic;
use crate::words::{self, Shape};
use crate::{Playhead, term_class, told};

/// A piece of a caption: either text or an inline icon.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Piece {
    /// Plain text.
    Words(String),
    /// An icon that shows how the preceding word is drawn in the cluster view.
    Shape(Shape),
}

/// The origin of a caption.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Voice {
    /// The scenario's script.
    Story,
    /// A description of the last event.
    Event,
    /// A summary of the cluster's status.
    Situation,
}

/// The caption for the current playhead position.
#[derive(Clone, PartialEq, Debug)]
pub struct Narration {
    /// The origin of the caption.
    pub voice: Voice,
    /// The first sentence, shown in large type.
    pub headline: String,
    /// The rest of the caption.
    pub more: Vec<Piece>,
    /// Footnote with the paper's terms for the last event, the section number and the event number.
    pub paper: String,
    /// The number of the last event, if any.
    pub event: Option<u64>,
    /// The aspect that the cluster view should emphasize.
    pub about: Option<Topic>,
    /// A button label and an action that would repair the cluster.
    pub help: Option<(String, Action)>,
    /// CSS class for the color of the leader's term, used for inline icons.
    pub term_class: String,
}

/// The kind of user, which determines when the scenario's captions take precedence.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Audience {
    /// A user following the tutorial. The scenario's caption always takes precedence.
    Learner,
    /// A user exploring freely, who sees the last event while paused.
    Explorer,
    /// A visitor to a page that embeds the player. The scenario's caption takes precedence until
    /// the visitor acts.
    Guest,
}

/// Returns the caption for the current playhead position.
pub fn narration(run: &Run, head: Playhead, audience: Audience) -> Narration {
    let world = run.world();
    let last = world.last_event();
    let event = last.map_or_else(words::nothing_yet, words::event_sentence);
    let mut paper: Vec<String> = vec![event.paper.to_owned(), event.section.to_owned()];
    paper.extend(last.map(|event| words::numbered_event(event.number)));
    paper.retain(|part| !part.is_empty());
    let leader = world.leader().and_then(|id| world.host(id));
    let term = leader.map_or(Term(0), |host| host.node().term());
    let mut narration = Narration {
        voice: Voice::Event,
        headline: event.text,
        more: Vec::new(),
        paper: paper.join(" \u{b7} "),
        event: last.map(|event| event.number),
        about: None,
        help: None,
        term_class: term_class(term),
    };
    let is_said_now = last.is_some_and(|event| matches!(event.kind, EventKind::Narrated));
    let is_undisturbed = !has_acted(run);
    // After a user action, show its effect on the cluster rather than repeating the action.
    let is_own = last.is_some_and(|event| {
        let mut own = run.actions().iter().rev();
        own.any(|it| it.number == event.number && !it.action.is_request())
    });
    let is_told = match audience {
        Audience::Learner => true,
        // An invited action is part of the script, so its caption stays.
        Audience::Guest => is_undisturbed || (world.has_script() && world.caption().is_some()),
        Audience::Explorer => false,
    };
    match world.caption() {
        Some(caption)
            if is_told || is_said_now || (head.playing && !caption.remember && is_undisturbed) =>
        {
            let text = told(world, &caption.text);
            let (headline, more) = split(&text);
            narration.voice = Voice::Story;
            headline.clone_into(&mut narration.headline);
            narration.more = with_shapes(world, &caption.text, more);
        }
        None if audience == Audience::Guest && !head.playing && is_undisturbed => {
            let scenario = world.scenario();
            if !scenario.title.is_empty() {
                narration.voice = Voice::Story;
                narration.headline = told(world, &scenario.title).to_string();
                narration.more = vec![Piece::Words(told(world, &scenario.about).to_string())];
            }
        }
        _ if head.playing || is_own => {
            let situation = crate::situation::situation(run);
            narration.voice = Voice::Situation;
            narration.headline = situation.headline;
            if !situation.more.is_empty() {
                narration.more = vec![Piece::Words(situation.more)];
            }
            narration.help = situation.help.into_iter().next();
        }
        _ => {}
    }
    narration
}

/// Returns whether the user has acted since the scenario's latest caption.
fn has_acted(run: &Run) -> bool {
    let said = run.world().caption().map(|caption| caption.time);
    let done = run.actions().iter().rev();
    let mut done = done.skip_while(|action| action.number >= run.moment());
    done.next().is_some_and(|action| Some(action.time) >= said)
}

/// Splits `text` into its first sentence and the remainder.
pub fn split(text: &str) -> (&str, &str) {
    let ends = text
        .char_indices()
        .filter(|(_, letter)| matches!(letter, '.' | '?' | '!' | ':'));
    for (place, letter) in ends {
        let after = place + letter.len_utf8();
        let rest = &text[after..];
        let begins = rest.strip_prefix(' ').and_then(|rest| rest.chars().next());
        if letter != ':' && begins.is_some_and(|letter| !letter.is_lowercase()) {
            return (&text[..after], rest.trim_start());
        }
    }
    (text, "")
}

/// Splits `rest_of_caption` into pieces, adding an icon after each term that the scenario uses for
/// the first time. `original` is the whole untranslated caption.
fn with_shapes(world: &World, original: &str, more: &str) -> Vec<Piece> {
    let earlier: Vec<String> = {
        // Skip the scenario's title and description.
        let texts = world.scenario().texts().skip(2);
        let texts = texts.take_while(|text| *text != original);
        texts.map(|text| told(world, text).to_string()).collect()
    };
    // The leader icon has the color of one term, which would mislead if there are several leaders.
    let lead_several = world.hosts().iter().filter(|host| host.leads()).count() > 1;
    let mut pieces = Vec::new();
    let mut rest = more;
    let mut found: Vec<(usize, Shape)> = words::words_with_shapes()
        .into_iter()
        .filter(|(_, shape)| !(lead_several && *shape == Shape::Leader))
        .filter(|(word, _)| !earlier.iter().any(|text| find_word(text, word).is_some()))
        .filter_map(|(word, shape)| Some((find_word(more, word)? + word.len(), shape)))
        .collect();
    found.sort_by_key(|(place, _)| *place);
    let mut before = 0;
    for (place, shape) in found {
        let (words, after) = rest.split_at(place - before);
        pieces.push(Piece::Words(words.to_owned()));
        pieces.push(Piece::Shape(shape));
        (rest, before) = (after, place);
    }
    if !rest.is_empty() {
        pieces.push(Piece::Words(rest.to_owned()));
    }
    pieces
}

/// Returns the byte offset of the first whole-word occurrence of `word`.
fn find_word(text: &str, word: &str) -> Option<usize> {
    let mut places = text.match_indices(word).map(|(place, _)| place);
    places.find(|&place| {
        let before = text[..place].chars().next_back();
        let after = text[place + word.len()..].chars().next();
        // Skip words followed by punctuation, where an icon would look misplaced.
        let is_letter = |letter: Option<char>| letter.is_some_and(char::is_alphabetic);
        !is_letter(before) && after.is_none_or(|letter| letter == ' ')
    })
}

/// Estimates the reading time of `text` in milliseconds: one second, plus 250 ms per word.
pub fn reading_ms(text: &str) -> f64 {
    1_000.0 + 250.0 * text.split_whitespace().count() as f64
}

/// Maximum number of events to simulate ahead in search of the next caption.
const MOST_AHEAD: u32 = 20_000;
/// The look-ahead limit once the script has ended and only a violation can change the caption.
const SOME_AHEAD: u32 = 500;

/// Returns the event number of the scenario's next caption and the virtual time until then, in
/// microseconds. Returns `None` if there is none within the look-ahead limit.
pub fn until_next_sentence(run: &Run) -> Option<(u64, u64)> {
    let has_script = run.world().has_script();
    let sentence = |world: &World| world.caption().map(|caption| caption.number);
    has_script.then(|| until_change(run, MOST_AHEAD, sentence))?
}

/// Like [`until_next_caption`], but also stops at the first violation, whose explanation replaces
/// the caption.
pub fn until_next_text(run: &Run) -> Option<(u64, u64)> {
    let text = |world: &World| {
        let said = world.caption().map(|caption| caption.number);
        (said, world.violations().is_empty())
    };
    let has_script = run.world().has_script();
    until_change(run, if has_script { MOST_AHEAD } else { SOME_AHEAD }, text)
}

fn until_change<T: PartialEq>(
    run: &Run,
    most_events: u32,
    what: impl Fn(&World) -> T,
) -> Option<(u64, u64)> {
    let (mut ahead, from, now) = (run.fork(), run.world().now().0, what(run.world()));
    for _ in 0..most_events {
        let number = ahead.step_forward()?.number;
        if what(ahead.world()) != now {
            return Some((number, ahead.world().now().0.saturating_sub(from)));
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run_of;

    fn at(run: &Run, playing: bool) -> Narration {
        let head = Playhead {
            time_us: run.world().now().0,
            playing,
            speed: 1.0,
        };
        narration(run, head, Audience::Explorer)
    }

    #[test]
    fn the_first_sentence_is_large() {
        let table = [
            ("One. Two.", ("One.", "Two.")),
            ("Is it 1.5 s? Yes.", ("Is it 1.5 s?", "Yes.")),
            ("Section 5.3 says so", ("Section 5.3 says so", "")),
            (
                "E.g. this is one. „Und zwei.“",
                ("E.g. this is one.", "„Und zwei.“"),
            ),
            ("x = 9. 7 follow.", ("x = 9.", "7 follow.")),
        ];
        for (text, parts) in table {
            assert_eq!(split(text), parts);
        }
    }

    #[test]
    fn playing_tells_the_story_and_pausing_the_event() {
        let text = "servers 3\nclient pause 20ms\nwhen leader say \"Somebody leads. The leader writes.\"\n";
        let run = run_of(text, 1_000_000);
        let story = at(&run, true);
        assert_eq!(
            (story.voice, story.headline.as_str()),
            (Voice::Story, "Somebody leads.")
        );
        let shapes = story
            .more
            .iter()
            .filter(|piece| matches!(piece, Piece::Shape(_)));
        assert_eq!(shapes.count(), 1, "{:?}", story.more);
        let event = at(&run, false);
        assert_eq!(event.voice, Voice::Event);
        assert!(event.paper.contains("event "), "{}", event.paper);
    }

    #[test]
    fn in_somebody_elses_page_the_author_has_the_word() {
        let text = "title \"Our database\"\nservers 3\nwhen leader say \"Somebody leads.\"\n";
        let paused = |run: &Run| {
            let head = Playhead {
                time_us: run.world().now().0,
                playing: false,
                speed: 1.0,
            };
            narration(run, head, Audience::Guest).headline
        };
        assert_eq!(paused(&run_of(text, 0)), "Our database");
        let mut run = run_of(text, 1_000_000);
        assert_eq!(paused(&run), "Somebody leads.");
        let crash = raftworks_sim::scenario::parse_action("crash leader").unwrap();
        run.act(raftworks_sim::Time(1_000_000), crash);
        assert!(paused(&run).contains(" is down."), "{}", paused(&run));
    }

    #[test]
    fn after_the_reader_acted_the_cluster_answers() {
        let text = "servers 3\nwhen leader say \"Somebody leads.\"\n";
        let mut run = run_of(text, 1_000_000);
        let crash = raftworks_sim::scenario::parse_action("crash leader").unwrap();
        run.act(raftworks_sim::Time(1_000_000), crash);
        for playing in [true, false] {
            assert_eq!(at(&run, playing).voice, Voice::Situation);
        }
        run.step_forward();
        assert_eq!(at(&run, false).voice, Voice::Event);
    }

    #[test]
    fn words_take_their_time() {
        assert!((reading_ms("Three small words") - 1_750.0).abs() < 1e-9);
    }
}
