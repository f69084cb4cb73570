//! Tests that the scenario editor shows the run as it is, and loses neither actions nor edits.

use serde_json::json;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::files::drop_part;
use crate::support::Page;

const FIELD: &str = "document.querySelector('[data-part=scenario-text]')";
const OUTDATED: &str = "The run has changed since you made them.";

async fn explore() -> Page {
    let page = Page::open("#tab=explore").await;
    page.api("pause()").await;
    page
}

fn text(page: &Page) -> String {
    let value = page.eval(&format!("{FIELD}.value"));
    value.as_str().expect("the editor is open").to_owned()
}

async fn edit(page: &Page, text: &str) {
    page.fill("Scenario source", text).await;
}

async fn reopen(page: &Page) {
    page.press("Escape").await;
    page.press("e").await;
}

/// Drops a file on the page, and waits until the page has read it.
async fn drop_file(page: &Page, name: &str, contents: &str) {
    drop_part(page, name, &json!(contents).to_string()).await;
}

/// Presses **Save file**, and returns the file's name.
async fn save(page: &Page) -> String {
    page.eval(
        "HTMLAnchorElement.prototype.click = function () { window.saved = this.download }; 0",
    );
    page.click("Save file").await;
    page.eval("saved").as_str().expect("a download").to_owned()
}

#[wasm_bindgen_test]
async fn play_scenario_keeps_the_actions_and_the_history() {
    let page = explore().await;
    for action in ["crash leader", "restart down"] {
        page.skip(500).await;
        page.act(action).await;
        page.skip(700).await;
        let event = page.state()["event"].as_u64().unwrap();
        page.api(&format!("seek({})", event + 3)).await;
        page.act("write y=7").await;
        page.skip(500).await;
        let (end, digest, history) = (page.state()["event"].clone(), page.digest(), page.history());

        page.api("seek(10)").await;
        page.press("e").await;
        assert!(text(&page).contains(action) && !page.has_control("As a scenario"));
        assert_eq!(save(&page).await, "My cluster.raft");

        page.click("Play scenario").await;
        page.api("pause()").await;
        page.api(&format!("seek({end})")).await;
        assert_eq!((page.digest(), page.history()), (digest, history));
    }
}

#[wasm_bindgen_test]
async fn a_draft_gains_new_actions_and_survives_an_undo() {
    let page = explore().await;
    page.act("crash 1").await;
    page.press("e").await;
    let edited = format!("# mine\n{}", text(&page));
    edit(&page, &edited).await;
    page.press("Escape").await;

    page.skip(100).await;
    page.act("crash 2").await;
    page.press("e").await;
    let appended = text(&page);
    assert!(appended.starts_with(&edited) && appended.ends_with(" crash 2\n"));
    assert!(!page.shows(OUTDATED));

    page.press("Escape").await;
    page.press("Control+z").await;
    page.press("Control+z").await;
    page.press("e").await;
    assert_eq!(text(&page), edited);
    assert!(page.shows(OUTDATED));

    page.click("Discard edits and show the run").await;
    assert!(!page.shows(OUTDATED));
    reopen(&page).await;
    assert!(text(&page).starts_with("title") && !text(&page).contains("crash"));
    assert!(!page.shows(OUTDATED));
}

#[wasm_bindgen_test]
async fn a_dropped_file_opens_in_the_editor_and_asks_before_it_replaces_edits() {
    let page = explore().await;
    let digest = page.digest();
    page.press("e").await;
    drop_file(&page, "typo.txt", "at 1s crsh 2\n").await;
    assert_eq!(text(&page), "at 1s crsh 2\n");
    assert!(page.text("[data-part=editor-errors]").contains("crash"));

    let long = "at 1s heal\n".repeat(200);
    edit(&page, "servers 3").await;
    drop_file(&page, "<b>.raft", &long).await;
    assert!(page.shows("Replace your unsaved edits with <b>.raft?"));
    page.click("Keep my edits").await;
    reopen(&page).await;
    assert_eq!(text(&page), "servers 3");

    drop_file(&page, "long.raft", &long).await;
    page.click("Replace").await;
    reopen(&page).await;
    assert_eq!(text(&page), long);
    assert_eq!(page.digest(), digest);
}

#[wasm_bindgen_test]
async fn a_file_that_is_no_scenario_leaves_the_text_alone() {
    let page = explore().await;
    page.press("e").await;
    let before = text(&page);
    for (contents, message) in [
        (
            r#"{"format":"raftworks-recording""#,
            "a.raft is a recording",
        ),
        ("\n", "a.raft is empty"),
    ] {
        drop_file(&page, "a.raft", contents).await;
        assert!(page.text("[data-part=scenario-error]").contains(message));
        assert_eq!(text(&page), before);
    }

    drop_part(&page, "a.png", "new Uint8Array([0x89, 0x50, 0x4e, 0x47])").await;
    assert!(page.shows("Line 1 of a.png is not UTF-8 text."));
    assert_eq!(text(&page), before);
}

#[wasm_bindgen_test]
async fn a_dropped_scenario_is_recognized_by_its_contents() {
    let page = explore().await;
    for (name, servers) in [("a.txt", 3), ("a.raft.txt", 4), ("a.raftrec", 7)] {
        drop_file(&page, name, &format!("servers {servers}\n")).await;
        assert_eq!(page.count(".cluster .server"), servers, "{name}");
    }
}
