//! Tests rewinding, branches and undo.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::Page;

#[wasm_bindgen_test]
async fn rewinding_and_playing_again_repeats_the_run() {
    let page = crashed_at_one_second().await;
    let digest = page.digest();
    let event = page.state()["event"].clone();

    page.press("Home").await;
    assert_eq!(page.state()["time_us"], 0);
    assert!(is_up(&page, 2));

    page.click_on("[data-part=bar]").await;
    assert!(page.state()["time_us"].as_u64() > Some(0));

    page.api("seekTime(950000)").await;
    page.api("play()").await;
    page.advance_until(|| !is_up(&page, 2)).await;
    page.api(&format!("seek({event})")).await;
    assert_eq!(page.digest(), digest);
    assert_eq!(page.count("[data-part=branches]"), 0);
}

#[wasm_bindgen_test]
async fn acting_in_the_past_keeps_the_old_future_as_a_branch() {
    let page = crashed_at_one_second().await;
    let original = page.digest();

    page.api("seekTime(5e5)").await;
    page.click_server(3).await;
    page.click("Crash").await;
    page.press("Escape").await;
    page.api("seekTime(2e6)").await;
    assert!(is_up(&page, 2) && !is_up(&page, 3));

    page.click_on("[data-action=branches]").await;
    page.click_on("[data-action=play-branch-0]").await;
    assert!(!is_up(&page, 2) && is_up(&page, 3));
    assert_eq!(page.digest(), original);
}

#[wasm_bindgen_test]
async fn an_undone_action_can_be_redone_after_a_reload() {
    let page = crashed_at_one_second().await;
    page.click("Undo").await;
    assert!(is_up(&page, 2));
    page.api("seekTime(1200000)").await;
    assert!(is_up(&page, 2));

    let is_saved = "location.hash.includes('time=1200000') && !location.hash.includes('crash')";
    page.advance_until(|| page.eval(is_saved) == true).await;
    page.reload().await;

    page.press("Shift+U").await;
    assert!(!is_up(&page, 2));
}

#[wasm_bindgen_test]
async fn replacing_the_cluster_can_be_undone() {
    let page = crashed_at_one_second().await;
    page.click_on("[data-menu=title] summary").await;
    page.click("7 servers").await;
    assert_eq!(page.count(".cluster .server"), 7);
    undo_replacement(&page, "New cluster").await;

    page.navigate("#v=2&scenario=figure-7").await;
    undo_replacement(&page, "Open scenario").await;

    page.navigate("#tab=learn&v=2&scenario=committing-entries&at=150")
        .await;
    page.type_text("/open in explore").await;
    page.press("Enter").await;

    // The copy of a chapter has no script.
    let last_action = page.state()["last_action"].clone();
    let down = page.count(".server.down");
    page.api("seekTime(6e6)").await;
    assert!(page.state()["caption"].is_null());
    assert_eq!(page.state()["last_action"], last_action);
    assert_eq!(page.count(".server.down"), down);
    undo_replacement(&page, "Open in Explore").await;
}

async fn undo_replacement(page: &Page, name: &str) {
    page.api("pause()").await;
    page.click_on(&format!("[data-command=undo][title*='{name}']"))
        .await;
    assert_eq!(page.count(".cluster .server"), 5);
    assert_eq!(page.state()["last_action"], "crash 2");
}

/// Opens five servers, paused at 2 s. The user has crashed S2 at 1 s.
async fn crashed_at_one_second() -> Page {
    let page = Page::scenario("servers 5").await;
    page.api("seekTime(1e6)").await;
    page.act("crash 2").await;
    page.api("seekTime(2e6)").await;
    page
}

/// Returns whether the picture shows the server as running.
fn is_up(page: &Page, server: u64) -> bool {
    page.count(&format!("[data-key=server-{server}]:not(.down)")) == 1
}
