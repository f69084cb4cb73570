//! Tests that a reload, Back and a restart of the browser lose nothing that the user has made.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{Device, Page};

const BRANCHES: &str = "[data-part=branches]";
const RUNS: &str = "[data-part=saved-run] b";
const RUN_ALERT: &str = "[data-part=run-alert]";
/// Enough screen time for a save, and for an update of the URL.
const SECOND_MS: u32 = 1_000;

/// Returns a paused page with a write, a crash of the leader and a second write.
async fn experiment() -> Page {
    let page = Page::open("#tab=explore").await;
    page.api("pause()").await;
    for action in ["write x=4", "crash leader", "write x=5"] {
        page.act(action).await;
        page.skip(700).await;
    }
    page.advance(SECOND_MS).await;
    page
}

async fn open_menu(page: &Page) {
    page.click_on("[data-menu=title] > summary").await;
}

#[wasm_bindgen_test]
async fn acting_after_a_reload_in_the_past_makes_a_branch() {
    let page = experiment().await;
    let history = page.history();
    page.api("seekTime(900000)").await;
    let link = page.api("link()").await;
    let (_, fragment) = link.as_str().unwrap().split_once('#').unwrap();

    page.reload().await;
    assert_eq!(page.history(), history);
    assert_eq!(page.state()["time_us"], 900_000);
    page.click("Isolate the leader").await;
    page.click_on(&format!("{BRANCHES} > summary")).await;
    page.click("Switch").await;
    assert_eq!(page.history(), history);

    let shared = Page::open(&format!("#{fragment}")).await;
    assert!(
        shared.history().concat().contains("x = 5"),
        "{:?}",
        shared.history()
    );
    shared.click("Isolate the leader").await;
    assert_eq!(shared.count(BRANCHES), 1);
}

#[wasm_bindgen_test]
async fn a_reload_keeps_redo_and_the_branches_of_a_replaced_run() {
    let page = experiment().await;
    page.api("seekTime(900000)").await;
    page.act("crash 3").await;
    open_menu(&page).await;
    page.click("3 servers").await;

    page.reload().await;
    page.press("u").await;
    assert_eq!(page.count(BRANCHES), 1);

    page.reload().await;
    page.press("Shift+U").await;
    assert_eq!(page.count(".cluster .server"), 3);
}

#[wasm_bindgen_test]
async fn a_killed_browser_offers_the_latest_run() {
    let page = experiment().await;
    let (digest, history) = (page.digest(), page.history());
    assert_eq!(page.eval("document.title"), "My cluster · Raftworks");

    page.kill_and_open("#tab=explore").await;
    assert_eq!(page.count(".server.down"), 0);
    page.click("Continue “My cluster”").await;
    assert_eq!((page.digest(), page.history()), (digest, history));
    assert!(!page.has_control("Continue “"));
}

#[wasm_bindgen_test]
async fn the_title_menu_lists_runs_to_open_or_delete() {
    for device in [Device::LAPTOP, Device::PHONE] {
        let page = Page::scenario_on(device, "title \"<b>First</b>\"\nservers 3").await;
        page.act("crash 2").await;
        page.navigate("#v=2&scenario=challenge-two-leaders").await;
        page.act("isolate 1").await;
        page.advance(SECOND_MS).await;
        page.kill_and_open("#tab=explore").await;

        open_menu(&page).await;
        assert_eq!(
            page.texts(RUNS),
            ["Get two leaders at once", "<b>First</b>"]
        );
        assert!(page.shows("just now · Crash: S2 at 0"));

        page.click("Delete “<b>First</b>”").await;
        assert_eq!(page.count(RUNS), 1);
        assert!(
            page.text(RUN_ALERT)
                .contains("“<b>First</b>” (just now · Crash: S2")
        );
        page.click("Keep it").await;

        open_menu(&page).await;
        page.click("<b>First</b>").await;
        assert_eq!(page.count(".server.down"), 1);
        assert_eq!(page.count(RUN_ALERT), 0);
    }
}

#[wasm_bindgen_test]
async fn back_stays_in_its_entry_and_a_link_starts_another() {
    let page = experiment().await;
    let history = page.history();
    page.act("crash 5").await;
    page.advance(SECOND_MS).await;

    page.back().await;
    assert_eq!(page.count(".server.down"), 1);
    assert_eq!(page.history().len(), history.len() + 1);
    page.act("crash 4").await;
    page.advance(SECOND_MS).await;
    open_menu(&page).await;
    assert_eq!((page.count(RUNS), page.count(BRANCHES)), (1, 1));

    let other = Page::open("#tab=explore").await;
    other.act("crash 2").await;
    let link = other.api("link()").await;
    drop(other);
    let (_, fragment) = link.as_str().unwrap().split_once('#').unwrap();
    page.navigate(&format!("#{fragment}")).await;
    page.act("crash 3").await;
    page.advance(SECOND_MS).await;
    open_menu(&page).await;
    assert_eq!((page.count(RUNS), page.count(BRANCHES)), (2, 0));
}

#[wasm_bindgen_test]
async fn a_deleted_branch_can_be_taken_back() {
    let page = experiment().await;
    page.api("seekTime(900000)").await;
    page.act("crash 3").await;
    page.click_on(&format!("{BRANCHES} > summary")).await;
    page.click_on("[data-action=remove-branch-0]").await;
    assert_eq!(page.count(BRANCHES), 0);

    page.reload().await;
    assert!(page.shows("The branch “original” was deleted."));
    page.click("Keep it").await;
    assert_eq!(page.count(BRANCHES), 1);
}

#[wasm_bindgen_test]
async fn a_run_that_is_too_long_for_a_link_is_shared_as_a_file() {
    let page = Page::open("#tab=explore").await;
    page.api("pause()").await;
    page.eval("for (let count = 0; count < 1001; count++) raftworks.act(count % 2 ? 'resume 2' : 'pause 2')");
    page.advance(SECOND_MS).await;
    let digest = page.digest();
    assert_eq!(page.eval("location.hash"), "#tab=explore");

    page.reload().await;
    assert_eq!(page.digest(), digest);
    page.click("Share").await;
    assert!(page.shows("This run is too long for a link."));
    assert!(page.has_control("Save file"));
    assert_eq!(page.count("[data-part=link]"), 0);
}

#[wasm_bindgen_test]
async fn break_it_keeps_its_repaired_run() {
    let page = Page::open_on(Device::REDUCED_MOTION, "#tab=break-it&rule=one-vote").await;
    page.click("Enable rule").await;
    let caption = page.text("[data-part=with-the-rule]");
    assert!(caption.contains("S2 votes a second time"), "{caption}");

    page.advance(SECOND_MS).await;
    page.reload().await;
    assert_eq!(page.text("[data-part=with-the-rule]"), caption);

    page.click("Learn").await;
    page.advance(SECOND_MS).await;
    page.reload().await;
    page.click("Break it").await;
    assert_eq!(page.text("[data-part=with-the-rule]"), caption);

    page.act("crash 1").await;
    assert_eq!(page.count("[data-part=with-the-rule]"), 0);
}

#[wasm_bindgen_test]
async fn back_returns_to_the_last_input_of_a_lab() {
    let page = Page::open("#tab=fault-tolerance").await;
    page.advance(SECOND_MS).await;
    page.click_on("[data-server='2']").await;
    page.click("Open in Explore").await;
    page.advance(SECOND_MS).await;

    page.back().await;
    page.advance_until(|| page.count(".lab-page") == 1).await;
    assert_eq!(page.texts(".sites .server.down"), ["S2"]);
}
