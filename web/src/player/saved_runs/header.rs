//! The header of a saved run, which is all that the list and the limit on size need of it.
//!
//! A stored value is the header, the [document](RunDocument) and any
//! [earlier versions](super::versions), separated by spaces:
//!
//! ```text
//! title=My+cluster&name=Friday&summary=Heal+at+2+s&changed=1799150000000&revision=93 run=4&…
//! ```

use std::rc::Rc;

use raftworks_scenario::Scenario;
use raftworks_sim::Digest;
use raftworks_view::app::document::RunDocument;
use raftworks_view::app::saved_runs::summary;
use raftworks_view::app::share_link::{ScenarioSource, pairs, query, value};

/// Room for the key of a run.
const KEY_CHARS: usize = 40;

/// The description of a saved run.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Header {
    /// The number in its key.
    pub key: u64,
    /// The time of its last change, in milliseconds since 1970.
    pub changed_ms: u64,
    /// Its scenario's title, which is empty if it has none.
    pub title: String,
    /// The name that the user has given it, or else empty.
    pub name: String,
    /// The words that tell it from other runs.
    pub summary: String,
    /// The number of moves in which it solves a challenge, if it does.
    pub winning_moves: Option<u32>,
    /// The challenge at which it is an attempt. It is empty for an ordinary run.
    pub(super) challenge: String,
    /// The revision of its document, or `None` if the header is damaged.
    pub(super) revision: Option<u64>,
    /// The size of its key and its value.
    pub(super) chars: usize,
}

/// A run as it is stored.
#[derive(Clone, PartialEq, Debug)]
pub struct SavedRun {
    /// The header.
    pub header: Header,
    /// The stored value.
    pub text: Rc<str>,
}

impl Header {
    /// Describes a run that has this `name`. The caller sets the key, the time and the revision.
    pub(super) fn describing(document: &RunDocument, name: String) -> Header {
        let scenario = Scenario::parse(document.work.source.text()).unwrap_or_default();
        let is_attempt = scenario.is_challenge() && name.is_empty() && has_only_moves(document);
        Header {
            title: document.work.title.clone(),
            name,
            summary: summary(document, &scenario),
            winning_moves: document.bookmark.winning_moves,
            challenge: if is_attempt {
                challenge_id(&document.work.source)
            } else {
                String::new()
            },
            ..Header::default()
        }
    }

    /// Returns the space that the run takes, at two bytes for each character.
    pub fn bytes(&self) -> usize {
        2 * self.chars
    }

    /// Returns whether the header could be read.
    pub fn is_readable(&self) -> bool {
        self.revision.is_some()
    }

    /// Returns whether this is an attempt that a later one must not replace, given the
    /// `winning_moves` of that one.
    pub(super) fn is_better_win_than(&self, winning_moves: Option<u32>) -> bool {
        let is_better = |own| winning_moves.is_none_or(|moves| own < moves);
        !self.challenge.is_empty() && self.winning_moves.is_some_and(is_better)
    }
}

impl SavedRun {
    /// Joins a header, the text of a document and that of its earlier versions.
    pub(super) fn new(header: Header, document: &str, versions: &str) -> SavedRun {
        let number = |number: Option<u64>| number.map_or(String::new(), |n| n.to_string());
        let mut fields = vec![
            ("title", header.title),
            ("name", header.name),
            ("summary", header.summary),
            ("challenge", header.challenge),
            ("won", number(header.winning_moves.map(u64::from))),
            ("changed", header.changed_ms.to_string()),
            ("revision", number(header.revision)),
        ];
        fields.retain(|(_, value)| !value.is_empty());
        let text = [&query(&fields), document, versions].join(" ");
        SavedRun::parse(header.key, text.trim_end())
    }

    pub(super) fn with_header(&self, header: Header) -> SavedRun {
        SavedRun::new(header, self.document_text(), self.versions_text())
    }

    pub(super) fn with_versions(&self, versions: &str) -> SavedRun {
        SavedRun::new(self.header.clone(), self.document_text(), versions)
    }

    /// Reads as much of the header as is there.
    pub(super) fn parse(key: u64, text: &str) -> SavedRun {
        let fields = pairs(text.split(' ').next().unwrap_or_default()).unwrap_or_default();
        let field = |name| value(&fields, name).unwrap_or_default();
        // The header of versions 1 and 2 has the last action instead of a summary.
        let summary = value(&fields, "summary").unwrap_or(field("last"));
        let header = Header {
            key,
            changed_ms: field("changed").parse().unwrap_or_default(),
            title: field("title").to_owned(),
            name: field("name").to_owned(),
            summary: summary.to_owned(),
            winning_moves: field("won").parse().ok(),
            challenge: field("challenge").to_owned(),
            revision: field("revision").parse().ok(),
            chars: KEY_CHARS + text.len(),
        };
        let text = text.into();
        SavedRun { header, text }
    }

    /// Returns the run's document, unless it is damaged.
    pub fn document(&self) -> Option<RunDocument> {
        RunDocument::decode(self.document_text())
    }

    pub(super) fn versions_text(&self) -> &str {
        self.text.splitn(3, ' ').nth(2).unwrap_or_default()
    }

    fn document_text(&self) -> &str {
        self.text.split(' ').nth(1).unwrap_or_default()
    }
}

/// Returns whether the user's own moves are all that the run adds to someone else's scenario.
fn has_only_moves(document: &RunDocument) -> bool {
    let work = &document.work;
    !work.is_own_text
        && work.inherited.is_empty()
        && work.draft.is_none()
        && !document.has_edited_captions()
}

fn challenge_id(source: &ScenarioSource) -> String {
    match source {
        ScenarioSource::BuiltIn(key) => (*key).to_owned(),
        ScenarioSource::Text(text) => {
            let mut digest = Digest::new();
            for byte in text.bytes() {
                digest.add(u64::from(byte));
            }
            digest.to_string()
        }
    }
}
