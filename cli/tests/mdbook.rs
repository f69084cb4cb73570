//! `raftworks mdbook` as mdBook calls it.

use crate::common::{raftworks, raftworks_with, stderr, stdout};
use serde_json::{Value, json};

const SCENARIO: &str = "title \"It crashes\"\nservers 3\n\nwhen leader after 1ms say \"It leads.\"\nthen crash leader\n";

/// A book with this chapter below another one.
fn book(chapter: &str) -> String {
    let inner =
        json!({"Chapter": {"name": "In", "path": "a/b.md", "content": chapter, "sub_items": []}});
    let outer = json!({"Chapter": {"name": "Out", "path": "a.md", "content": "# Out", "sub_items": [inner]}});
    let context = json!({"config": {"preprocessor": {"raftworks": {"player": "../"}}}});
    json!([context, {"items": [outer, "Separator"]}]).to_string()
}

#[test]
fn a_scenario_becomes_a_figure() {
    let chapter = format!(
        "# In\n\n```raft play start=\"It leads\" text loop end=2s\n{SCENARIO}```\n\n```raft\nservers 3\n```\n"
    );
    let output = raftworks_with(&["mdbook"], &book(&chapter));
    let book: Value = serde_json::from_str(&stdout(&output)).expect("a book");
    let content = &book["items"][0]["Chapter"]["sub_items"][0]["Chapter"]["content"];
    let content = content.as_str().expect("a text");
    for part in [
        "# In\n\n```python\ntitle",
        " loop end=\"2000000us\" title=\"It crashes\">",
        &format!("<script type=\"text/raft\">\n{SCENARIO}</script>"),
        "<img src=\"data:image/svg+xml",
        "alt=\"It leads.\"",
        "```python\nservers 3\n```",
        "import(\"../../raft-playground.js\").catch(",
    ] {
        assert!(content.contains(part), "{part} is not in\n{content}");
    }
    assert_eq!(book["items"][0]["Chapter"]["content"], "# Out");
}

#[test]
fn a_lesson_about_logs_has_a_picture_of_logs() {
    let chapter = format!("```raft play views=logs start=2s\n{SCENARIO}```\n");
    let book = stdout(&raftworks_with(&["mdbook"], &book(&chapter)));
    assert!(book.contains("views=\\\"logs\\\""), "{book}");
    assert!(
        book.contains("log-head") && !book.contains("class=%22patience"),
        "{book}"
    );
}

#[test]
fn what_cannot_live_is_said_with_its_line() {
    let table = [
        (
            "",
            "servers 3\nat 1s crsh 1\n",
            "a/b.md:3: in this scenario, line 2, column 7",
        ),
        (" start=soon", SCENARIO, "found “soon”"),
        (" wide", SCENARIO, "found “wide”"),
        (" views=log", SCENARIO, "found “log”"),
        (" start=\"It", SCENARIO, "second quotation mark"),
    ];
    for (words, scenario, says) in table {
        let chapter = format!("# In\n\n```raft play{words}\n{scenario}```\n");
        let output = raftworks_with(&["mdbook"], &book(&chapter));
        assert_eq!(output.status.code(), Some(2), "{words}");
        assert!(stderr(&output).contains(says), "{}", stderr(&output));
    }
}

#[test]
fn only_pages_can_live() {
    let code = |renderer| raftworks(&["mdbook", "supports", renderer]).status.code();
    assert_eq!((code("html"), code("latex")), (Some(0), Some(1)));
}
