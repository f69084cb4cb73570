//! Tests of the user's file in Build: opening, restoring, downloading and a full storage. The editor
//! is not bundled here, so the code changes only as a whole.

use raftworks_stages::Stage;
use serde_json::json;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::files::drop_part;
use crate::support::{BUILD_CSS, Page};

const UNSAVED: &str = "[data-part=unsaved]";

async fn open_build() -> Page {
    let page = Page::open("#tab=labs").await;
    enter_build(&page).await;
    page
}

async fn reload(page: &Page) {
    page.visit("#tab=labs").await;
    enter_build(page).await;
}

/// Adds the tab's styles, records downloads instead of starting them, and switches to the tab.
async fn enter_build(page: &Page) {
    page.eval(&format!(
        r"document.head.appendChild(document.createElement('style')).textContent = {};
        URL.createObjectURL = (blob) => ((window.saved = blob), 'blob:');
        HTMLAnchorElement.prototype.click = function () {{ window.savedName = this.download; }};
        null",
        json!(BUILD_CSS)
    ));
    page.navigate("#tab=build").await;
    page.advance_until(|| page.count("[data-part=build]") == 1)
        .await;
}

async fn open_file(page: &Page, source: &str) {
    drop_part(page, "raft.js", &json!(source).to_string()).await;
}

async fn choose(page: &Page, item: &str) {
    page.click_on("[data-menu=stages] > summary").await;
    page.click_on(item).await;
}

/// Returns the name and the text of the latest download.
async fn downloaded(page: &Page) -> [String; 2] {
    let file = page
        .api("state() && saved.text().then((text) => [savedName, text])")
        .await;
    serde_json::from_value(file).unwrap()
}

fn stored_file(page: &Page) -> String {
    serde_json::from_value(page.eval("localStorage.getItem('raftworks-build-file')")).unwrap()
}

#[wasm_bindgen_test]
async fn the_first_restore_item_is_the_code_that_was_just_replaced() {
    let page = open_build().await;
    open_file(&page, "// newer").await;
    open_file(&page, "// older").await;
    choose(&page, "[data-action=restore-file]").await;
    assert_eq!(stored_file(&page), "// newer");

    open_file(&page, "// another").await;
    reload(&page).await;
    choose(&page, "[data-action=restore-file]").await;
    assert_eq!(stored_file(&page), "// newer");
}

#[wasm_bindgen_test]
async fn only_the_users_code_is_downloaded_as_raft_js() {
    let page = open_build().await;
    open_file(&page, "// mine").await;
    let assert_download = async |name: &str, source: &str| {
        page.click_on("[data-menu=stages] > summary").await;
        assert_eq!(
            page.text("[data-action=download]"),
            format!("Download {name}")
        );
        page.click_on("[data-action=download]").await;
        assert_eq!(downloaded(&page).await, [name, source]);
    };
    assert_download("raft.js", "// mine").await;

    choose(&page, "[data-action=show-solution]").await;
    assert_download("solution.js", Stage::Election.solution()).await;

    page.press("/").await;
    page.advance_until(|| page.count("dialog[open]") == 1).await;
    page.type_text("download raft").await;
    page.press("Enter").await;
    assert_eq!(downloaded(&page).await, ["raft.js", "// mine"]);
}

#[wasm_bindgen_test]
async fn a_download_has_the_code_of_a_change_that_is_not_rendered_yet() {
    let page = open_build().await;
    open_file(&page, "// mine").await;
    page.eval(
        "for (const action of ['reset-file', 'download'])
            document.querySelector(`[data-action=${action}]`).click()",
    );
    assert_eq!(
        downloaded(&page).await,
        ["raft.js", Stage::Election.starting_file()]
    );
}

#[wasm_bindgen_test]
async fn a_finished_file_gets_no_todo_when_its_stage_is_chosen() {
    let page = open_build().await;
    let finished = Stage::Heartbeats.solution();
    open_file(&page, finished).await;
    assert!(page.shows("Choose this file’s stage"));

    choose(&page, "[data-stage='2']").await;
    assert!(page.shows("stage 2 of 8"));
    assert_eq!(stored_file(&page), finished);
}

#[wasm_bindgen_test]
async fn a_full_storage_keeps_the_stored_code_and_saving_resumes_by_itself() {
    let page = open_build().await;
    open_file(&page, "// stored").await;
    page.eval(
        "window.setItem = localStorage.setItem;
        localStorage.setItem = () => { throw new DOMException('', 'QuotaExceededError'); };
        null",
    );

    open_file(&page, "// unsaved").await;
    page.advance(3_000).await;
    assert!(page.text(UNSAVED).starts_with("Your code is not saved."));
    assert_eq!(stored_file(&page), "// stored");

    page.click("Download my code").await;
    assert_eq!(downloaded(&page).await, ["raft.js", "// unsaved"]);
    page.click_on("[data-action=show-saved-runs]").await;
    page.advance_until(|| page.count("dialog[open]") == 1).await;

    page.eval("localStorage.setItem = setItem; null");
    page.advance(1_000).await;
    assert_eq!(page.count(UNSAVED), 0);

    reload(&page).await;
    assert_eq!(stored_file(&page), "// unsaved");
    choose(&page, "[data-action=restore-file]").await;
    assert_eq!(stored_file(&page), "// stored");
}
