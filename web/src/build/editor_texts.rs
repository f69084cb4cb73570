//! The texts that the [code editor](super::editor) shows, in the form that its JavaScript reads.

use raftworks_stages::reference::{ApiItem, ApiKind, api_items};
use raftworks_stages::t;
use serde::Serialize;

/// The API's documentation and the labels that the editor shows.
#[derive(Serialize)]
pub(super) struct Texts {
    items: Vec<Item>,
    phrases: Vec<(&'static str, &'static str)>,
}

/// An [`ApiItem`] as the editor reads it.
#[derive(Serialize)]
struct Item {
    name: &'static str,
    signature: &'static str,
    documentation: &'static str,
    kind: &'static str,
    /// The usual names of the objects that have this field or method.
    owners: Vec<&'static str>,
}

impl Texts {
    pub(super) fn new() -> Texts {
        Texts {
            items: api_items().into_iter().map(Item::new).collect(),
            phrases: phrases(),
        }
    }
}

impl Item {
    fn new(item: ApiItem) -> Item {
        let (kind, owners) = match item.kind {
            ApiKind::Handler => ("handler", Vec::new()),
            ApiKind::Parameter => ("parameter", Vec::new()),
            ApiKind::Variable => ("variable", Vec::new()),
            ApiKind::Function => ("function", Vec::new()),
            ApiKind::Constant => ("constant", Vec::new()),
            ApiKind::Field(owners) => ("field", owners.to_vec()),
            ApiKind::Method(owner) => ("method", vec![owner]),
        };
        Item {
            name: item.name,
            signature: item.signature,
            documentation: item.documentation,
            kind,
            owners,
        }
    }
}

/// Returns the text for each key that `editor.js` or CodeMirror looks up.
fn phrases() -> Vec<(&'static str, &'static str)> {
    vec![
        ("name", t!("code-name")),
        ("keys", t!("code-keys")),
        ("no function", t!("code-no-function")),
        ("no documentation", t!("code-no-documentation")),
        ("Completions", t!("code-completions")),
        ("Control character", t!("code-control-character")),
        ("Selection deleted", t!("code-selection-deleted")),
        ("Go to line", t!("code-go-to-line")),
        ("go", t!("code-go-to-line.go")),
        ("close", raftworks_view::t!("page-close")),
        ("Find", t!("code-find")),
        ("next", t!("code-find.next")),
        ("previous", t!("code-find.previous")),
        ("match case", t!("code-find.case")),
        ("regexp", t!("code-find.pattern")),
        ("by word", t!("code-find.word")),
        ("current match", t!("code-find.current")),
        ("on line", t!("code-find.line")),
        ("Replace", t!("code-replace")),
        ("replace", t!("code-replace.one")),
        ("replace all", t!("code-replace.all")),
        ("replaced match on line $", t!("code-replace.done-one")),
        ("replaced $ matches", t!("code-replace.done-all")),
    ]
}
