//! Tests that a slip of the hand does not discard the work in a dialog.

use serde_json::Value;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::files::drop_part;
use crate::quick_presses::click_at_once;
use crate::support::Page;

const TEXT_AREA: &str = "[data-part=caption-text]";
const ROWS: &str = "[data-part=caption-row] .by-user";

fn typed(page: &Page) -> Value {
    page.eval(&format!("document.querySelector('{TEXT_AREA}').value"))
}

/// A click on the backdrop has the `<dialog>` element as its target.
async fn click_outside(page: &Page) {
    click_at_once(page, &["dialog[open]"]).await;
}

async fn open_form(page: &Page) {
    page.click_on("[data-menu=title] > summary").await;
    page.click("Add or edit a caption").await;
    page.wait_for_text("Caption at").await;
}

/// Opens the form for a new caption between two others.
async fn between_captions() -> Page {
    let text = "servers 3\nat 100ms event 0 caption \"One\"\nat 900ms event 0 caption \"Two\"";
    let page = Page::scenario(text).await;
    page.skip(500).await;
    open_form(&page).await;
    page
}

#[wasm_bindgen_test]
async fn a_click_outside_closes_the_caption_form_only_while_nothing_is_typed() {
    let page = between_captions().await;
    click_outside(&page).await;
    assert_eq!(page.count("dialog[open]"), 0);

    open_form(&page).await;
    page.type_text("Mine").await;
    page.eval("document.activeElement.blur()");
    click_outside(&page).await;
    assert!(page.has_focus_on(TEXT_AREA));
    page.press("Control+k").await;
    assert_eq!(typed(&page), "Mine");

    page.press("Escape").await;
    assert_eq!(page.count("dialog[open]"), 0);
}

#[wasm_bindgen_test]
async fn choosing_another_caption_saves_the_typed_one_or_says_why_not() {
    let page = between_captions().await;
    page.type_text("Mine").await;
    page.click_on("[data-part=caption-row]:last-child").await;
    assert_eq!(page.texts(ROWS), ["One", "Mine", "Two"]);
    assert_eq!(typed(&page), "Two");

    page.fill("Caption at", "Three").await;
    page.click_on("[data-part=caption-row]").await;
    assert_eq!(page.texts(ROWS), ["One", "Mine", "Three"]);
    assert_eq!(typed(&page), "One");

    let too_long = "x".repeat(501);
    page.fill("Caption at", &too_long).await;
    page.click_on("[data-part=caption-row]:last-child").await;
    assert!(page.shows("This caption has 501 characters."));
    assert_eq!(typed(&page), too_long);
}

#[wasm_bindgen_test]
async fn two_presses_add_or_remove_one_caption() {
    let page = between_captions().await;
    page.type_text("Mine").await;
    click_at_once(&page, &["[data-action=save-caption]"; 2]).await;
    open_form(&page).await;
    assert_eq!(page.texts(ROWS), ["One", "Mine", "Two"]);

    click_at_once(&page, &["[data-action=remove-caption]"; 2]).await;
    open_form(&page).await;
    assert_eq!(page.texts(ROWS), ["One", "Two"]);
}

#[wasm_bindgen_test]
async fn a_typed_caption_outlasts_a_dropped_file() {
    let page = between_captions().await;
    page.click_on("[data-part=caption-row]:last-child").await;
    page.fill("Caption at", "Mine").await;
    drop_part(&page, "a.raft", "'servers 5'").await;

    page.click("Add caption").await;
    assert_eq!(page.count(".cluster .server"), 5);
    assert_eq!(page.state()["caption"], "Mine");
}

async fn share() -> Page {
    let page = Page::scenario("servers 3\nat 1ms timeout 1").await;
    page.skip(300).await;
    page.click("Share").await;
    page.wait_for_text("It plays to the playhead").await;
    page
}

#[wasm_bindgen_test]
async fn a_click_outside_closes_share_only_while_no_gif_is_being_made() {
    let page = share().await;
    page.click_on("[data-action=save-gif]").await;
    click_outside(&page).await;
    assert_eq!(page.count("dialog[open] progress"), 1);

    page.click_on("[data-action=cancel-animation]").await;
    click_outside(&page).await;
    assert_eq!(page.count("dialog[open]"), 0);
}

#[wasm_bindgen_test]
async fn an_animation_is_downloaded_although_share_has_made_way_for_the_captions() {
    let page = share().await;
    page.eval(
        "HTMLAnchorElement.prototype.click = function () { window.saved = this.download }; 0",
    );
    let presses = [
        "[data-action=save-animated-svg]",
        "[data-command=open-captions]",
    ];
    click_at_once(&page, &presses).await;
    assert!(page.shows("Caption at"));
    page.advance_until(|| page.eval("window.saved ?? null") == "raft animated.svg")
        .await;
}

#[wasm_bindgen_test]
async fn the_browser_asks_before_a_reload_discards_a_typed_caption() {
    let page = between_captions().await;
    let may_leave = || page.eval("dispatchEvent(new Event('beforeunload', { cancelable: true }))");
    assert_eq!(may_leave(), true);

    page.type_text("Mine").await;
    assert_eq!(may_leave(), false);
    page.click_on("[data-action=save-caption]").await;
    assert_eq!(may_leave(), true);
}
