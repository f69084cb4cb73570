//! Tests the editor's earlier versions and its warnings, and the name field of a server's panel.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::Page;

const FIRST: &str = "servers 3\nuntil 5s\nat 1s crash leader\n";
const SECOND: &str = "servers 3\nuntil 5s\nloss 20%\n";
const EFFECT: &str = "[data-part=play-effect]";
const VERSION: &str = "[data-part=version]";

fn text(page: &Page) -> String {
    let value = page.eval("document.querySelector('[data-part=scenario-text]').value");
    value.as_str().expect("the editor is open").to_owned()
}

async fn type_scenario(page: &Page, text: &str) {
    page.press("e").await;
    page.fill("Scenario source", text).await;
}

/// Plays two experiments, and opens the list of versions.
async fn two_experiments() -> Page {
    let page = Page::open("#tab=explore").await;
    for (text, effect) in [(FIRST, "starts a new run"), (SECOND, "changes this run")] {
        type_scenario(&page, text).await;
        assert!(page.text(EFFECT).contains(effect), "{effect}");
        page.click("Play scenario").await;
    }
    page.reload().await;
    page.press("e").await;
    page.click_on("[data-part=versions] summary").await;
    page
}

#[wasm_bindgen_test]
async fn an_earlier_version_opens_without_losing_the_current_one_or_edits() {
    let page = two_experiments().await;
    assert!(page.text(VERSION).ends_with("3: at 1s crash leader"));
    page.click_on(VERSION).await;
    assert_eq!(text(&page), FIRST);
    page.click("Current version").await;
    assert_eq!(text(&page), SECOND);

    page.fill("Scenario source", "servers 9").await;
    page.click_on(VERSION).await;
    assert_eq!(text(&page), "servers 9");
    page.click("Replace").await;
    page.click("Play scenario").await;

    page.press("e").await;
    assert_eq!(text(&page), FIRST);
    page.click_on("[data-part=versions] summary").await;
    assert_eq!(page.count(VERSION), 1);
    assert!(page.text(VERSION).ends_with("3: loss 20%"));
}

#[wasm_bindgen_test]
async fn deleting_the_versions_can_be_undone() {
    let page = two_experiments().await;
    page.click_on("[data-part=delete-versions]").await;
    page.advance(20).await;
    assert!(page.has_focus_on("[data-part=restore-versions]"));
    page.click_on("[data-part=restore-versions]").await;

    page.click_on("[data-part=versions] summary").await;
    page.click_on("[data-part=delete-versions]").await;
    page.reload().await;
    page.press("e").await;
    assert_eq!((text(&page), page.count(VERSION)), (SECOND.into(), 0));
}

#[wasm_bindgen_test]
async fn a_new_run_has_no_versions() {
    let page = two_experiments().await;
    page.click("Play as a new run").await;
    page.press("e").await;
    assert_eq!(page.count("[data-part=versions]"), 0);
}

#[wasm_bindgen_test]
async fn every_underlined_line_is_explained() {
    let page = Page::open("#tab=explore").await;
    let slips = "at 15s crash 1\nat 1s crash 2 followers\nexpect y=9 by 2s\n";
    type_scenario(&page, slips).await;
    let listed = page.texts("[data-part=editor-errors] button");
    assert_eq!((page.count(".editor-marks .wrong"), listed.len()), (3, 3));
    for (warning, line) in listed.iter().zip(1..) {
        let warning = warning.replace('\u{a0}', " ");
        assert!(warning.starts_with(&format!("line {line}")), "{warning}");
    }

    page.fill("Scenario source", &"at 15s crash 2 followers\n".repeat(9))
        .await;
    assert!(page.text("[data-part=editor-errors]").ends_with("more"));
}

#[wasm_bindgen_test]
async fn a_servers_panel_names_it() {
    let page = Page::open("#tab=explore").await;
    page.api("pause()").await;
    let digest = page.digest();
    for server in [1, 2] {
        page.click_server(server).await;
        page.fill("Server name", "Oslo").await;
        page.click("Save name").await;
    }
    assert!(page.shows("already has this name"));
    assert!(page.text(".inspector h2").starts_with("S2"));
    assert!(page.text(".cluster").contains("Oslo"));
    assert_eq!(page.digest(), digest);

    page.click_server(1).await;
    assert!(page.text(".inspector h2").contains("Oslo"));
    page.press("Control+z").await;
    page.advance(500).await;
    assert!(!page.text("main").contains("Oslo"));
    let field = page.eval("document.querySelector('[data-part=server-name] input').value");
    assert_eq!(field, "");
}
