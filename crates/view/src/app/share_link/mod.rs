//! Encodes and decodes share links, which are URLs that reopen a simulation run. The URL fragment
//! holds the scenario, the seed, the user's actions and captions, and the playback position.
//!
//! Runs are deterministic, so this is enough to reproduce one. The format is human-readable:
//! `#v=2&scenario=leader-crash&seed=11&at=812&do=…`.
//!
//! Links are untrusted input. Their size is checked before decoding, errors name the bad parameter
//! and the expected value, and decoding never affects the current run.
//!
//! ```
//! use raftworks_view::app::share_link::{decode, encode};
//!
//! let link = decode("#v=2&scenario=leader-crash&seed=11&at=812").unwrap();
//! assert_eq!((link.seed, link.moment), (11, 812));
//! assert_eq!(decode(&encode(&link)), Ok(link));
//! ```

mod embed;
pub mod errors;
mod navigation;
mod parameters;

use std::fmt;
use std::sync::Arc;

pub use embed::{EmbedSettings, decode_embed, decode_embed_with_pauses};
use form_urlencoded::Serializer;
pub use navigation::{
    PRESENTATION_SUFFIX, from_start, is_presentation, names_only_a_tab, recording,
    requests_autoplay, resumes_chapter, rule, step, tab, with_tab,
};
pub use parameters::{Pairs, pairs, query, shorten, value};
use parameters::{bad_parameter, number};
use raftworks_scenario::{
    ParseError, Run, RunAction, RunCaption, Scenario, parse_run_action, parse_run_caption,
};

use crate::scenarios;

/// The latest format version. Its `say` parameters replace the captions saved in the scenario.
pub const VERSION: &str = "3";
/// The format version of a link that has no captions of its own, which older sites can open too.
const PLAIN_VERSION: &str = "2";
/// The start of every link that Share makes, up to the point from which a digest must follow.
const LINK_STARTS: [&str; 2] = ["v=2&engine", "v=3&engine"];
/// Name of the parameter that stands for a recording, as in `#recording=noraft-0.4.0`.
pub const RECORDING_PARAMETER: &str = "recording";
/// The value of [`RECORDING_PARAMETER`] for a recording that is not a built-in example. A link
/// cannot contain such a recording.
pub const RECORDING_FILE: &str = "file";
/// Maximum length of a fragment, in bytes.
pub const MAX_BYTES: usize = 256 * 1024;
/// Room that a link leaves for parameters such as `tab` and `present`.
const MAX_NAVIGATION_BYTES: usize = 64;
/// Maximum number of actions in a link.
pub const MAX_ACTIONS: usize = 1_000;
/// Maximum playhead position in a link, in events.
pub const MAX_MOMENT: u64 = 2_000_000;
/// Length of a digest in hexadecimal digits.
const DIGEST_LEN: usize = 16;
/// Maximum playhead time in a link: ten hours.
const MAX_TIME_US: u64 = 36_000_000_000;

/// The origin of a scenario.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ScenarioSource {
    /// A built-in scenario, identified by its key.
    BuiltIn(&'static str),
    /// Source text that the user wrote or opened.
    Text(String),
}

/// The contents of a share link.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ShareLink {
    /// The scenario to run.
    pub source: ScenarioSource,
    /// The run's seed.
    pub seed: u64,
    /// Number of events before the playhead.
    pub moment: u64,
    /// Time of the playhead, in microseconds.
    pub time_us: u64,
    /// The user's actions, including those after the playhead.
    pub actions: Vec<RunAction>,
    /// The user's captions, unless they are those of the scenario's text.
    pub captions: Option<Vec<RunCaption>>,
    /// Version and digest of the original run, used to detect a replay that diverges.
    pub provenance: Option<Provenance>,
}

/// Identifies the run that a link's author saw.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Provenance {
    /// The Raftworks version that created the link.
    pub engine: String,
    /// Digest of all events before the playhead.
    pub digest: String,
}

impl ScenarioSource {
    /// Returns the built-in scenario whose source equals `text`, or otherwise wraps the text.
    pub fn from_text(text: String) -> ScenarioSource {
        match scenarios::LIST.iter().find(|file| file.text() == text) {
            Some(file) => ScenarioSource::BuiltIn(file.key),
            None => ScenarioSource::Text(text),
        }
    }

    /// Returns the scenario's text.
    pub fn text(&self) -> &str {
        match self {
            // The key was taken from a `ScenarioFile`, so the lookup succeeds.
            ScenarioSource::BuiltIn(key) => scenarios::find(key).map_or("", |file| file.text()),
            ScenarioSource::Text(text) => text,
        }
    }
}

impl Provenance {
    /// Identifies `run` up to its playhead.
    pub fn of(run: &Run) -> Provenance {
        Provenance {
            engine: env!("CARGO_PKG_VERSION").to_owned(),
            digest: run.world().digest().to_string(),
        }
    }

    /// Returns whether `run` has had the same events up to its playhead.
    pub fn matches(&self, run: &Run) -> bool {
        self.digest == run.world().digest().to_string()
    }
}

impl ShareLink {
    /// Creates a link to the current position of `run`. It includes later actions, so playback
    /// continues identically.
    pub fn from_run(run: &Run, source: ScenarioSource, time_us: u64) -> ShareLink {
        ShareLink {
            source,
            seed: run.seed(),
            moment: run.moment(),
            time_us,
            actions: run.actions().to_vec(),
            captions: run.changed_captions(),
            provenance: Some(Provenance::of(run)),
        }
    }

    /// Returns the Raftworks version that created the link if the recorded digest differs from that
    /// of `run`, which must be at the linked position.
    pub fn mismatched_version(&self, run: &Run) -> Option<&str> {
        self.provenance
            .as_ref()
            .filter(|provenance| !provenance.matches(run))
            .map(|provenance| provenance.engine.as_str())
    }

    /// Replays the run up to the linked event, which can take seconds.
    pub fn run(&self) -> Result<Run, LinkError> {
        let mut run = self.unplayed_run()?;
        run.seek(self.moment);
        Ok(run)
    }

    /// Returns the run before its first event.
    pub fn unplayed_run(&self) -> Result<Run, LinkError> {
        let scenario = Scenario::parse(self.source.text()).map_err(bad_scenario)?;
        let run = Run::replay(Arc::new(scenario), self.seed, self.actions.clone());
        Ok(run
            .with_event_index()
            .with_captions(self.captions.as_deref()))
    }
}

/// An error from decoding a link.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum LinkError {
    /// The link is truncated: it names an engine version but lacks a complete digest.
    Truncated,
    /// The link is longer than [`MAX_BYTES`].
    TooLong {
        /// Actual length, in bytes.
        bytes: usize,
    },
    /// The link uses an unsupported format version.
    UnknownVersion {
        /// The version in the link.
        version: String,
    },
    /// A required parameter is missing.
    Missing {
        /// Name of the parameter.
        name: &'static str,
    },
    /// A parameter has an invalid value.
    BadParameter {
        /// Name of the parameter.
        name: String,
        /// The invalid value, truncated for display.
        found: String,
        /// Description of the valid values.
        expected: ExpectedValue,
    },
    /// The scenario text does not parse.
    BadScenario(Box<ParseError>),
    /// An action does not parse.
    BadAction {
        /// One-based position of the action in the link.
        number: usize,
        /// The parse error.
        error: Box<ParseError>,
    },
    /// The link has more than [`MAX_ACTIONS`] actions.
    TooManyActions,
}

/// The values that a link parameter accepts, for error messages.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ExpectedValue {
    /// The key of a built-in scenario.
    Scenario,
    /// A number in this inclusive range.
    NumberBetween(u64, u64),
    /// A number formatted like this example.
    NumberLike(&'static str),
    /// A time later than this one, in microseconds.
    TimeAfter(u64),
    /// A time, or the first words of a caption.
    TimeOrCaption,
    /// One of the values in this comma-separated list.
    OneOf(&'static str),
    /// A saved caption, as in a scenario.
    Caption,
    /// Actions in increasing order of event index.
    ActionsInOrder,
}

impl fmt::Display for LinkError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&errors::link_error(self))
    }
}

impl std::error::Error for LinkError {}

/// Encodes a link as a URL fragment, without the leading `#`.
pub fn encode(link: &ShareLink) -> String {
    let mut pairs = Serializer::new(String::new());
    let version = if link.captions.is_some() {
        VERSION
    } else {
        PLAIN_VERSION
    };
    pairs.append_pair("v", version);
    // The engine version comes early and the digest last, so that `decode` can detect truncation.
    if let Some(provenance) = &link.provenance {
        pairs.append_pair("engine", &provenance.engine);
    }

    match &link.source {
        ScenarioSource::BuiltIn(key) => pairs.append_pair("scenario", key),
        ScenarioSource::Text(text) => pairs.append_pair("text", text),
    };
    pairs.append_pair("seed", &link.seed.to_string());
    pairs.append_pair("at", &link.moment.to_string());
    pairs.append_pair("time", &link.time_us.to_string());
    for action in &link.actions {
        pairs.append_pair("do", &action.to_string());
    }
    for caption in link.captions.iter().flatten() {
        pairs.append_pair("say", &caption.to_string());
    }

    if let Some(provenance) = &link.provenance {
        pairs.append_pair("digest", &provenance.digest);
    }
    pairs.finish()
}

/// Returns the fragment of a link to the playhead of `run`, unless [`decode`] would refuse it as
/// too long.
pub fn encode_run(run: &Run, source: &ScenarioSource, time_us: u64) -> Option<String> {
    if run.actions().len() > MAX_ACTIONS || run.moment() > MAX_MOMENT || time_us > MAX_TIME_US {
        return None;
    }
    let fragment = encode(&ShareLink::from_run(run, source.clone(), time_us));
    (fragment.len() + MAX_NAVIGATION_BYTES <= MAX_BYTES).then_some(fragment)
}

/// Decodes a URL fragment, with or without the leading `#`.
///
/// # Errors
///
/// Returns a [`LinkError`] if the link is too long, truncated, malformed or of an unknown version.
pub fn decode(fragment: &str) -> Result<ShareLink, LinkError> {
    let fragment = fragment.trim_start_matches('#');
    if !fragment.is_empty() && LINK_STARTS.iter().any(|start| start.starts_with(fragment)) {
        return Err(LinkError::Truncated);
    }

    let pairs = pairs(fragment)?;
    let version = value(&pairs, "v").ok_or(LinkError::Missing { name: "v" })?;
    if version != PLAIN_VERSION && version != VERSION {
        return Err(LinkError::UnknownVersion {
            version: shorten(version),
        });
    }

    // The parameter in which a link was cut off is invalid too, so this check comes first.
    let provenance = decode_provenance(&pairs)?;
    let captions = if version == VERSION {
        Some(decode_captions(&pairs)?)
    } else {
        None
    };

    let (source, scenario) = source(&pairs)?;
    Ok(ShareLink {
        source,
        seed: number(&pairs, "seed", u64::MAX)?.unwrap_or(scenario.seed),
        moment: number(&pairs, "at", MAX_MOMENT)?.unwrap_or(0),
        time_us: number(&pairs, "time", MAX_TIME_US)?.unwrap_or(0),
        actions: decode_actions(&pairs)?,
        captions,
        provenance,
    })
}

fn source(pairs: &Pairs) -> Result<(ScenarioSource, Scenario), LinkError> {
    if let Some(text) = value(pairs, "text") {
        let scenario = Scenario::parse(text).map_err(bad_scenario)?;
        return Ok((ScenarioSource::Text(text.to_owned()), scenario));
    }

    let key = value(pairs, "scenario").ok_or(LinkError::Missing { name: "scenario" })?;
    let file = scenarios::find(key)
        .ok_or_else(|| bad_parameter("scenario", key, ExpectedValue::Scenario))?;
    let scenario = Scenario::parse(file.text()).map_err(bad_scenario)?;
    Ok((ScenarioSource::BuiltIn(file.key), scenario))
}

fn bad_scenario(error: ParseError) -> LinkError {
    LinkError::BadScenario(Box::new(error))
}

fn decode_actions(pairs: &Pairs) -> Result<Vec<RunAction>, LinkError> {
    let mut actions: Vec<RunAction> = Vec::new();
    for (_, text) in pairs.iter().filter(|(name, _)| name == "do") {
        if actions.len() >= MAX_ACTIONS {
            return Err(LinkError::TooManyActions);
        }

        let number = actions.len() + 1;
        let action = parse_run_action(text).map_err(|error| LinkError::BadAction {
            number,
            error: Box::new(error),
        })?;
        if let Some(previous) = actions.last()
            && previous.number >= action.number
        {
            return Err(bad_parameter("do", text, ExpectedValue::ActionsInOrder));
        }
        actions.push(action);
    }
    Ok(actions)
}

fn decode_captions(pairs: &Pairs) -> Result<Vec<RunCaption>, LinkError> {
    let mut captions = Vec::new();
    for (_, text) in pairs.iter().filter(|(name, _)| name == "say") {
        let Ok(caption) = parse_run_caption(text) else {
            return Err(bad_parameter("say", text, ExpectedValue::Caption));
        };
        captions.push(caption);
    }
    Ok(captions)
}

fn decode_provenance(pairs: &Pairs) -> Result<Option<Provenance>, LinkError> {
    let Some(engine) = value(pairs, "engine") else {
        return Ok(None);
    };

    // `encode` writes the digest last, so a truncated link loses at least a part of it.
    // Whatever follows its digits belongs to the text around the link.
    match value(pairs, "digest").and_then(|digest| digest.get(..DIGEST_LEN)) {
        Some(digest) if digest.bytes().all(|digit| digit.is_ascii_hexdigit()) => {
            Ok(Some(Provenance {
                engine: shorten(engine),
                digest: digest.to_owned(),
            }))
        }
        _ => Err(LinkError::Truncated),
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use raftworks_scenario::parse_action;
    use raftworks_sim::Time;

    use super::*;
    use crate::app::state::Tab;

    fn error_message(fragment: &str) -> String {
        decode(fragment).expect_err(fragment).to_string()
    }

    #[test]
    fn link_is_readable_and_round_trips() {
        let link = ShareLink {
            source: ScenarioSource::BuiltIn("leader-crash"),
            seed: 11,
            moment: 813,
            time_us: 1_204_600,
            actions: vec![RunAction {
                number: 812,
                time: Time(1_204_511),
                action: parse_action("drop append 3 from 2 to 5 in term 4").unwrap(),
            }],
            captions: None,
            provenance: None,
        };

        let text = encode(&link);
        assert_eq!(
            text,
            "v=2&scenario=leader-crash&seed=11&at=813&time=1204600\
             &do=812+at+1204511us+drop+append+3+from+2+to+5+in+term+4"
        );
        assert_eq!(decode(&format!("#{text}")), Ok(link));
    }

    #[test]
    fn digest_detects_a_diverging_replay() {
        let text = "servers 3\nclient pause 20ms\n".to_owned();
        let run = crate::run_of(&text, 600_000);
        let link = decode(&encode(&ShareLink::from_run(
            &run,
            ScenarioSource::from_text(text),
            600_000,
        )))
        .unwrap();

        let replayed = link.run().unwrap();
        assert_eq!(replayed.moment(), run.moment());
        assert!(link.provenance.unwrap().matches(&replayed));

        let provenance = Provenance {
            engine: "0.0.1".to_owned(),
            digest: "0".repeat(DIGEST_LEN),
        };
        assert!(!provenance.matches(&replayed));
    }

    const PUNCTUATION: [&str; 12] = [
        "］",
        "。请看",
        ".",
        ")",
        ").",
        "。",
        "%E3%80%82",
        "%29.",
        "）、",
        "!%22",
        "**",
        "…",
    ];
    const WITH_DIGEST: &str = "v=2&engine=0.1.0&scenario=leader-crash&digest=0123456789abcdef";

    #[test]
    fn punctuation_after_a_link_is_ignored() {
        for mark in PUNCTUATION {
            for link in [
                WITH_DIGEST,
                "v=2&scenario=leader-crash",
                "v=2&scenario=leader-crash&at=12",
                "v=2&scenario=leader-crash&do=1+at+5ms+write+x=4",
            ] {
                let expected = decode(link).unwrap();
                assert_eq!(decode(&format!("{link}{mark}")), Ok(expected), "{mark}");
            }
            assert!(is_presentation(&format!("{WITH_DIGEST}&present=1{mark}")));
            assert_eq!(tab(&format!("tab=labs{mark}"), &[]), Some(Tab::Labs));
            assert!(decode_embed(&format!("scenario=leader-crash{mark}"), "").is_ok());

            let lab = pairs(&format!("sites=1,2,&loss=0.5%25{mark}")).unwrap();
            assert_eq!(value(&lab, "sites"), Some("1,2,"));
            assert_eq!(value(&lab, "loss"), Some("0.5%"));
        }
    }

    #[test]
    fn punctuation_does_not_complete_a_truncated_link() {
        for length in 0..WITH_DIGEST.len() {
            for mark in PUNCTUATION.into_iter().chain(["", "_", "请"]) {
                let link = format!("{}{mark}", &WITH_DIGEST[..length]);
                assert!(decode(&link).is_err(), "{link}");
            }
        }
    }

    #[test]
    fn a_link_that_was_cut_off_anywhere_says_so() {
        let link = "v=3&engine=0.1.0&text=servers+3%0Aat+1s+crash+1&seed=1&at=9&time=5\
                    &do=1+at+1s+submit+write+x%3D1&say=at+1s+event+1+caption+%22A%22\
                    &digest=0123456789abcdef";
        assert!(decode(link).is_ok());
        for length in 1..link.len() {
            assert_eq!(
                decode(&link[..length]),
                Err(LinkError::Truncated),
                "{length}"
            );
        }
    }

    #[test]
    fn punctuation_that_belongs_to_a_value_is_kept() {
        let link = decode("v=2&text=title+%22Done.%22+%23+(a+comment).").unwrap();
        let text = "title \"Done.\" # (a comment).".to_owned();
        assert_eq!(link.source, ScenarioSource::Text(text));

        let list = query(&[("voters", "5,".to_owned())]);
        for mark in ["", ",", ")."] {
            let lab = pairs(&format!("{list}{mark}")).unwrap();
            assert_eq!(value(&lab, "voters"), Some("5,"));
        }

        for action in ["write x=\"a.\"", "write x=\"f(1)\"", "write x=\"!\""] {
            let mut link = link.clone();
            link.actions.push(RunAction {
                number: 1,
                time: Time(5),
                action: parse_action(action).unwrap(),
            });
            for mark in ["", ")."] {
                assert_eq!(decode(&(encode(&link) + mark)).as_ref(), Ok(&link));
            }
        }
    }

    #[test]
    fn invalid_links_are_rejected_with_a_reason() {
        assert!(error_message(&"x".repeat(300_000)).contains("300000 bytes"));
        assert!(error_message("v=1&scenario=leader-crash").contains("version \u{201c}1\u{201d}"));
        assert!(error_message("v=4&scenario=leader-crash").contains("version \u{201c}4\u{201d}"));
        assert!(error_message("scenario=leader-crash").contains("\u{201c}v\u{201d} is missing"));
        assert!(error_message("v=2&seed=1").contains("\u{201c}scenario\u{201d} is missing"));
        assert!(
            error_message("v=2&scenario=nothing").contains("one of consensus, leader-election")
        );
        assert!(error_message("v=2&scenario=leader-crash&at=soon").contains("expected a number"));
        assert!(error_message("v=2&scenario=leader-crash&at=99999999999").contains("to 2000000"));
        assert!(
            error_message("v=2&scenario=leader-crash&do=1+at+5ms+crsh+3")
                .contains("action 1, line 1")
        );

        let reversed = "v=2&scenario=leader-crash&do=5+at+5ms+heal&do=4+at+4ms+heal";
        assert!(error_message(reversed).contains("in chronological order"));
        assert!(error_message("v=2&text=servers+many").contains("line 1, column 9"));

        let actions = (1..=MAX_ACTIONS + 1)
            .map(|event| format!("do={event}+at+1s+heal"))
            .collect::<Vec<_>>()
            .join("&");
        assert_eq!(
            error_message(&format!("v=2&scenario=leader-crash&{actions}")),
            LinkError::TooManyActions.to_string()
        );
    }

    #[test]
    fn fragment_may_name_only_a_tab() {
        let names_only_a_tab = |fragment| names_only_a_tab(fragment, &[Tab::Lab("speed")]);
        assert!(names_only_a_tab("tab=labs") && names_only_a_tab("tab=speed&ask=speed+latency"));
        for other in [
            "",
            "tab=cellar",
            "tab=labs&v=2&scenario=leader-crash",
            "v=2&scenario=leader-crash",
        ] {
            assert!(!names_only_a_tab(other), "{other}");
        }
    }

    #[test]
    fn presentation_parameter_is_found_in_any_position() {
        assert!(
            is_presentation("present=1&tab=learn")
                && is_presentation(&format!("v=2{PRESENTATION_SUFFIX}"))
        );
        assert!(!is_presentation("v=2&present=10") && !is_presentation("v=2"));
    }

    proptest! {
        #[test]
        fn decoding_never_panics(text in "\\PC{0,200}") {
            let _ = decode(&text);
            let _ = decode_embed(&text, &text);
        }

        #[test]
        fn texts_and_seeds_round_trip(seed in any::<u64>(), moment in 0..=MAX_MOMENT, word in "[a-zA-Z0-9 +&=%#;]{0,40}") {
            let text = format!("title \"{word}\"\nservers 3\n");
            let link = ShareLink {
                source: ScenarioSource::Text(text), seed, moment, time_us: moment, actions: Vec::new(), captions: None, provenance: None,
            };
            prop_assert_eq!(decode(&encode(&link)), Ok(link));
        }
    }
}
