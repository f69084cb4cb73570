//! Tests that only the user deletes a run, and that they can find, rename and replay it.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::files::drop_part;
use crate::support::{Device, Page};

const MENU_RUNS: &str = "[data-part=saved-run] b";
const LISTED_RUNS: &str = "[data-part=listed-run] b";
const RUN_ALERT: &str = "[data-part=run-alert]";
/// Enough screen time for a save.
const SECOND_MS: u32 = 1_000;

async fn open_menu(page: &Page) {
    page.click_on("[data-menu=title] > summary").await;
}

/// Returns the names in the dialog with all runs, which stays open.
async fn all_runs(page: &Page) -> Vec<String> {
    open_menu(page).await;
    page.click("All your runs").await;
    page.advance(SECOND_MS).await;
    page.texts(LISTED_RUNS)
}

async fn play(page: &Page, text: &str) {
    page.press("e").await;
    page.fill("Scenario", text).await;
    page.advance(500).await;
    page.click("Play scenario").await;
    page.api("pause()").await;
}

fn homework(ms: u32) -> String {
    format!("title \"Homework\"\nservers 3\nat {ms}ms crash leader\n")
}

#[wasm_bindgen_test]
async fn the_editor_keeps_one_entry_and_a_file_starts_another() {
    let page = Page::scenario("title \"Friday lecture\"\nservers 5").await;
    page.act("crash 1").await;
    for ms in 501..505 {
        play(&page, &homework(ms)).await;
    }
    page.press("u").await;

    // The text is still that of a file after the editor has been closed.
    page.press("e").await;
    let file = serde_json::json!(homework(900)).to_string();
    drop_part(&page, "a.raft", &file).await;
    page.click_on("[data-action=close-dialog]").await;
    page.reload().await;
    page.press("e").await;
    page.click("Play scenario").await;
    drop_part(&page, "a.raft", &file).await;
    page.advance(SECOND_MS).await;

    page.kill_and_open("#tab=explore").await;
    let names = all_runs(&page).await;
    assert_eq!(names, ["Homework", "Homework", "Friday lecture"]);
    let details = page.texts("[data-part=listed-run] small");
    assert!(details[0].contains("at 900ms crash leader"), "{details:?}");
    assert!(details[1].contains("at 503ms crash leader"), "{details:?}");
}

#[wasm_bindgen_test]
async fn start_over_keeps_the_win_and_the_latest_attempt() {
    let page = Page::open("#v=2&scenario=challenge-two-leaders").await;
    page.act("isolate 1").await;
    page.act("campaign 2").await;
    page.skip(200).await;
    for server in [3, 4, 5] {
        page.click("Start over").await;
        page.act(&format!("campaign {server}")).await;
    }
    page.advance(SECOND_MS).await;

    assert_eq!(all_runs(&page).await.len(), 2);
    let details = page.texts("[data-part=listed-run] button small");
    assert!(details[0].contains("S5"), "{details:?}");
    assert!(details[1].contains("solved in 2 moves"), "{details:?}");
}

#[wasm_bindgen_test]
async fn the_menu_has_the_latest_runs_and_its_dialog_renames_any() {
    for device in [Device::LAPTOP, Device::PHONE] {
        let page = Page::open_on(device, "#tab=explore").await;
        page.eval(
            "for (let seed = 0; seed < 60; seed++) raftworks.open(`title \"Run\"\nseed ${seed}`)",
        );
        page.advance(SECOND_MS).await;
        page.kill_and_open("#tab=explore").await;

        assert_eq!(all_runs(&page).await.len(), 60);
        let mut details = page.texts("[data-part=listed-run] small");
        details.sort();
        details.dedup();
        assert_eq!(details.len(), 60, "no two rows read the same");

        page.enter_on("li:nth-child(2) > [data-action=rename-run]")
            .await;
        page.fill("Name", "<b>Talk</b>").await;
        page.click("Save name").await;
        assert!(page.has_focus_on("li:nth-child(2) > [data-action=rename-run]"));

        page.kill_and_open("#tab=explore").await;
        open_menu(&page).await;
        assert_eq!(
            page.texts(MENU_RUNS),
            ["Run", "<b>Talk</b>", "Run", "Run", "Run"]
        );
        page.click("<b>Talk</b>").await;
        assert_eq!(page.state()["seed"], "58");
        page.advance(SECOND_MS).await;
        assert_eq!(page.eval("document.title"), "Run · Raftworks");
    }
}

#[wasm_bindgen_test]
async fn full_storage_offers_the_file_and_the_list_and_saving_resumes() {
    let page = Page::open_on(Device::PHONE, "#tab=explore").await;
    page.eval(
        "for (const title of 'VWXYZ') raftworks.open(`title \"${title}\"\n# ${'%'.repeat(65000)}`)",
    );
    page.eval("raftworks.open('title \"D\"'); raftworks.pause()");
    page.advance(SECOND_MS).await;
    page.press("e").await;
    page.fill("Scenario", &format!("# {}", "y".repeat(30_000)))
        .await;
    page.advance(SECOND_MS).await;

    let alert = page.text(RUN_ALERT);
    assert!(alert.starts_with("“D” is not saved"), "{alert}");
    assert!(page.has_control("Save file"));
    page.click("Show your runs").await;
    assert_eq!(page.texts(LISTED_RUNS), ["D", "Z", "Y", "X", "W", "V"]);
    assert_eq!(page.texts("[data-part=unsaved-run] b"), ["D"]);

    page.click_on("li:last-child > [data-action=delete-listed-run]")
        .await;
    assert_eq!(page.count("[data-part=unsaved-run]"), 0);
    page.kill_and_open("#tab=explore").await;
    page.click("Continue “D”").await;
    page.press("e").await;
    let length = "document.querySelector('[data-part=scenario-text]').value.length";
    assert_eq!(page.eval(length), 30_002);
}

#[wasm_bindgen_test]
async fn blocked_storage_is_reported_also_after_its_notice_is_closed() {
    let page = Page::open("#tab=explore").await;
    page.eval("localStorage.setItem = () => { throw new Error('full') }; 0");
    page.act("crash 2").await;
    page.advance(SECOND_MS).await;
    assert!(page.text(RUN_ALERT).contains("storage is full or blocked"));

    let may_leave = "dispatchEvent(new Event('beforeunload', { cancelable: true }))";
    assert_eq!(page.eval(may_leave), false);

    page.click_on("[data-action=dismiss]").await;
    assert_eq!(page.eval(may_leave), true);
    assert!(all_runs(&page).await.is_empty());
    assert!(page.shows("Not saved") && page.has_control("Save file"));
}

#[wasm_bindgen_test]
async fn replay_plays_the_users_actions_and_captions_from_the_start() {
    let page = Page::open("#tab=explore").await;
    page.click("Crash the leader").await;
    page.skip(100).await;
    open_menu(&page).await;
    page.click("Add or edit a caption").await;
    page.fill("Caption at", "The leader is gone.").await;
    page.click_on("[data-action=save-caption]").await;

    open_menu(&page).await;
    page.click("Replay this run").await;
    assert_eq!(page.count(".server.down"), 0);
    let shows_caption = || page.texts(".by-user .headline") == ["The leader is gone."];
    assert!(!shows_caption());
    page.advance_until(shows_caption).await;
    assert_eq!(page.count(".server.down"), 1);
}

#[wasm_bindgen_test]
async fn replay_in_a_challenge_stops_where_the_attempt_was() {
    let page = Page::open("#v=2&scenario=challenge-two-leaders").await;
    page.act("isolate 1").await;
    page.act("campaign 2").await;
    page.skip(200).await;
    let digest = page.digest();

    page.press("r").await;
    assert!(!page.shows("Solved"));
    page.advance_until(|| page.state()["playing"] == false)
        .await;
    assert_eq!(page.digest(), digest);
}
