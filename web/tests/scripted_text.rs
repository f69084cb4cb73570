//! Checks that text written for one run is not shown as a description of another.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::figures::{ELECTION, figure};
use crate::support::{Device, Page};

const TEXT: &str = ".narration-text .sentence";
const PAUSED: &str = "[data-part=experiment]";
const VERDICT: &str = "[data-part=with-the-rule]";
const LOST_WRITE: &str = "A new leader is missing a committed write";
const DOUBLE_VOTE: &str = "A double vote elects two leaders";
/// Screen time after which the URL and the session have followed an action.
const SAVE_DELAY_MS: u32 = 1_000;

async fn example(rule: &str) -> Page {
    let page = Page::open(&format!("#tab=break-it&rule={rule}")).await;
    page.advance_until(|| page.has_control("Enable rule")).await;
    page
}

async fn reload(page: &Page) {
    page.advance(SAVE_DELAY_MS).await;
    page.reload().await;
}

#[track_caller]
fn assert_paused(page: &Page, story: &str) {
    assert_eq!(page.count(PAUSED), 1, "{}", page.text(".player"));
    assert!(!page.shows(story), "{}", page.text(".player"));
    assert!(!page.text(TEXT).is_empty());
}

#[wasm_bindgen_test]
async fn a_crash_replaces_the_story_of_a_rule_until_it_is_undone() {
    let page = example("vote-up-to-date").await;
    page.advance(500).await;
    assert!(page.shows(LOST_WRITE));
    page.click_server(3).await;
    page.click("Crash").await;
    assert!(page.listen().await.contains("The example is paused"));
    page.api("pause()").await;
    page.skip(8_000).await;
    assert_paused(&page, LOST_WRITE);
    assert!(!page.shows("the write is lost"));

    reload(&page).await;
    assert_paused(&page, LOST_WRITE);

    page.press("u").await;
    assert!(page.shows(LOST_WRITE) && page.count(PAUSED) == 0);
    page.press("Shift+U").await;
    assert_paused(&page, LOST_WRITE);

    // The crash still lies ahead, so the write is not going to be lost.
    page.api("seekTime(1)").await;
    assert_paused(&page, LOST_WRITE);

    page.click("Undo and resume").await;
    assert!(page.shows(LOST_WRITE) && page.count(PAUSED) == 0);
    page.click("Skip to the failure").await;
    assert!(page.text(".broken").contains(LOST_WRITE));
}

#[wasm_bindgen_test]
async fn a_request_or_a_setting_pauses_an_example_too() {
    for action in [
        "write q=1",
        "switch rule one-vote on",
        "switch rule noop off",
    ] {
        let page = example("one-vote").await;
        page.act(action).await;
        assert_paused(&page, DOUBLE_VOTE);
    }
}

#[wasm_bindgen_test]
async fn a_failure_that_the_user_has_averted_is_not_reported() {
    let page = example("one-vote").await;
    page.wait_for_text("This step broke the rule").await;
    page.act("crash 3").await;
    page.api("pause()").await;
    page.skip(30).await;

    assert_eq!(page.count(".server.leader"), 1);
    assert_eq!(page.count(".broken"), 0);
    assert_paused(&page, DOUBLE_VOTE);
}

#[wasm_bindgen_test]
async fn the_broken_and_the_repaired_run_each_start_with_their_own_text() {
    let page = example("one-vote").await;
    page.act("crash 2").await;
    assert_paused(&page, DOUBLE_VOTE);

    page.click("Enable rule").await;
    assert_eq!([page.count(VERDICT), page.count(PAUSED)], [1, 0]);
    page.act("crash 2").await;
    assert_paused(&page, "nothing goes wrong");
    reload(&page).await;
    assert_paused(&page, "nothing goes wrong");
    page.click("Undo and resume").await;
    assert_eq!([page.count(VERDICT), page.count(PAUSED)], [1, 0]);

    page.act("crash 2").await;
    page.click("Disable rule").await;
    assert!(page.shows(DOUBLE_VOTE) && page.count(PAUSED) == 0);
}

#[wasm_bindgen_test]
async fn resuming_after_the_failure_returns_to_it() {
    let page = Page::open_on(Device::REDUCED_MOTION, "#tab=break-it&rule=one-vote").await;
    page.advance_until(|| page.count(".broken") == 1).await;
    let before = (page.text(".broken"), page.digest());

    page.act("crash 1").await;
    assert_paused(&page, DOUBLE_VOTE);
    page.click("Undo and resume").await;
    assert_eq!((page.text(".broken"), page.digest()), before);
}

#[wasm_bindgen_test]
async fn another_seed_has_no_story() {
    let page = example("one-vote").await;
    page.click_on("[data-menu=title] > summary").await;
    page.click("Run with a new seed").await;
    assert!(!page.shows(DOUBLE_VOTE) && page.has_control("Enable rule"));
}

#[wasm_bindgen_test]
async fn an_action_beside_the_list_of_rules_pauses_nothing() {
    let page = Page::open("#tab=break-it").await;
    page.act("crash 2").await;
    assert_eq!(
        [page.count("[data-part=rules]"), page.count(PAUSED)],
        [1, 0]
    );
}

/// Checks that `action` replaces the caption on screen, and that Undo brings it back.
async fn check_caption(page: &Page, action: &str) {
    let caption = page.text(".headline");
    let moment = page.state()["event"].clone();
    page.act(action).await;
    page.api("pause()").await;
    page.skip(1).await;
    assert_ne!(page.text(".headline"), caption);

    reload(page).await;
    let status = page.text(".headline");
    assert!(!status.is_empty() && status != caption, "{status}");

    page.press("u").await;
    assert_eq!(page.text(".headline"), caption);
    page.press("Shift+U").await;
    assert_ne!(page.text(".headline"), caption);

    // A caption describes its own moment, which the action has not changed.
    page.api(&format!("seek({moment})")).await;
    assert_eq!(page.text(".headline"), caption);
}

#[wasm_bindgen_test]
async fn an_action_replaces_the_caption_of_a_chapter() {
    for action in ["write q=1", "crash 3"] {
        let page = Page::open("#tab=learn&v=2&scenario=log-conflicts&step=2").await;
        check_caption(&page, action).await;
    }
}

#[wasm_bindgen_test]
async fn an_action_replaces_the_caption_of_a_labs_run() {
    for action in ["write q=1", "crash 3"] {
        let page = Page::open("#tab=security").await;
        page.advance_until(|| page.has_control("Open in Explore"))
            .await;
        page.click("Open in Explore").await;
        page.wait_for_text("keeps replaying its last heartbeat")
            .await;
        check_caption(&page, action).await;
    }
}

#[wasm_bindgen_test]
async fn a_move_replaces_the_description_of_a_challenge() {
    const STATUS: &str = "[data-part=status]";
    let page = Page::open("#v=2&scenario=challenge-two-leaders").await;
    let description = page.text(STATUS);

    page.act("isolate 1").await;
    let status = page.text(STATUS);
    assert!(status.contains("isolated"), "{status}");
    reload(&page).await;
    assert_eq!(page.text(STATUS), status);

    page.api("step(-1)").await;
    assert_eq!(page.text(STATUS), description);
    page.api("step(1)").await;
    page.press("u").await;
    assert_eq!(page.text(STATUS), description);
}

#[wasm_bindgen_test]
async fn an_action_replaces_the_caption_of_a_figure() {
    const OUTCOME: &str = "[data-part=outcome]";
    for action in ["write q=1", "crash 2"] {
        let page = figure(ELECTION).await;
        page.click_on("[data-command=figure]").await;
        page.click("Skip to the result").await;
        let caption = page.text(OUTCOME);
        assert!(caption.contains("candidate"), "{caption}");

        page.act(action).await;
        page.api("pause()").await;
        assert!(!page.shows(&caption), "{action}");
        page.api("step(-2)").await;
        assert_eq!(page.text(OUTCOME), caption);
    }
}
