//! Presses each button of Explore's toolbar, and checks the cluster and the status.

use serde_json::json;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{Device, Page};

const HEADLINE: &str = ".headline";

#[wasm_bindgen_test]
async fn a_phone_shows_the_results_of_a_write_and_a_read() {
    let page = Page::open_on(Device::PHONE, "#tab=explore").await;
    page.click("Write x = 4").await;
    page.wait_for_text("Your write x = 4 is sent to S1").await;
    page.wait_for_text("Your write x = 4 succeeds").await;

    page.click("Read x").await;
    page.wait_for_text("Your read of x returns 4").await;
}

#[wasm_bindgen_test]
async fn writes_get_distinct_values_while_paused() {
    let page = paused_explore().await;
    for value in 4..8 {
        page.click(&format!("Write x = {value}")).await;
    }
    skip_a_second(&page).await;
    assert!(page.shows("Your write x = 7 succeeds"));
    assert_eq!(commit_index(&page), 8);
}

#[wasm_bindgen_test]
async fn only_the_majority_side_of_a_partition_commits_its_write() {
    let page = paused_explore().await;
    partition(&page, &[1, 3]).await;
    for side in ["Write S1 S3", "Write S2 S4 S5"] {
        page.click(side).await;
        skip_a_second(&page).await;
    }
    assert!(page.shows("Client 1’s write x = 5 succeeds"));
    assert!(!page.shows("x = 4 succeeds"));

    page.click("Heal").await;
    skip_a_second(&page).await;
    assert!(page.shows("Your write x = 4 is lost"));
    assert_eq!(page.count(".cluster rect.overwritten"), 2);
    assert!(page.has_control("Write x = 6") && page.has_control("Partition"));
}

#[wasm_bindgen_test]
async fn a_read_stays_on_its_side_of_a_partition() {
    let page = paused_explore().await;
    partition(&page, &[1]).await;
    for request in ["Write S2’s side", "Read S1"] {
        page.click(request).await;
        skip_a_second(&page).await;
    }
    assert!(page.shows("S1 refuses your read of x"));

    page.click("Read S2’s side").await;
    skip_a_second(&page).await;
    assert!(page.shows("Client 1’s read of x returns 4"));
    assert!(page.text("[data-key=client-0]").starts_with("you"));
}

#[wasm_bindgen_test]
async fn a_pending_write_is_not_retried_across_a_new_partition() {
    for write in ["submit write x=4", "write x=4"] {
        let page = paused_explore().await;
        page.act(write).await;

        partition(&page, &[1]).await;
        assert!(page.text("[data-key=client-0]").contains("is waiting"));
        assert!(!page.shows("tries again at"));

        // The partition and any end of the retries are undone together.
        page.click("Undo").await;
        assert_eq!(page.state()["last_action"], write);
    }
}

#[wasm_bindgen_test]
async fn add_server_adds_a_voter() {
    let page = paused_explore().await;
    page.click("Add server").await;
    skip_a_second(&page).await;

    assert_eq!(page.count(".cluster .server"), 6);
    let state = page.state();
    assert_eq!(
        state["servers"][5]["configuration"]["voters"],
        json!([1, 2, 3, 4, 5, 6])
    );
}

#[wasm_bindgen_test]
async fn the_steady_load_runs_until_it_is_switched_off() {
    let page = paused_explore().await;
    page.click("Steady load").await;
    skip_a_second(&page).await;
    assert!(commit_index(&page) > 40);
    assert_eq!(page.count("[data-command=load][aria-pressed=true]"), 1);

    page.click("Steady load").await;
    skip_a_second(&page).await;
    let last_index = commit_index(&page);

    page.click("Read x").await;
    skip_a_second(&page).await;
    assert!(page.shows("Your read of x returns 3"));
    assert_eq!(commit_index(&page), last_index);
}

#[wasm_bindgen_test]
async fn the_headline_says_that_the_leader_cannot_store_writes() {
    let page = paused_explore().await;
    page.act("disk 1 stuck").await;
    page.click("Write x = 4").await;
    page.act("crash 5").await;
    skip_a_second(&page).await;
    assert_eq!(page.text(HEADLINE), "S1 leads, but cannot store writes.");
}

#[wasm_bindgen_test]
async fn panels_leave_the_picture_in_place_on_a_phone() {
    let page = Page::open_on(Device::PHONE, "#tab=explore").await;
    let bounds = |selector: &str| {
        page.eval(&format!(
            "document.querySelector('{selector}').getBoundingClientRect().toJSON()"
        ))
    };
    let picture = bounds(".stage");
    assert_eq!([&picture["width"], &picture["height"]], [374, 380]);

    for view in ["Sequence", "Cluster"] {
        page.click("More controls").await;
        page.click_on(&format!("[data-projection={view}]")).await;
        assert_eq!(bounds(".stage"), picture, "{view}");
        assert_eq!(page.count("[data-part=diagram]") == 1, view == "Sequence");
    }

    for control in [
        "[data-command=more-tools]",
        "[data-tab=events]",
        "[data-key=server-5]",
    ] {
        page.click_on(control).await;
        assert_eq!(bounds(".stage"), picture, "{control}");
        assert_eq!(bounds(".open-panel")["top"], picture["bottom"], "{control}");
    }

    page.click_on("[data-command=close-panel]").await;
    assert!(page.has_control("Read x"));
}

async fn paused_explore() -> Page {
    let page = Page::open("#tab=explore").await;
    page.api("pause()").await;
    // A playhead that is exactly on an event would show that event instead of the status.
    page.api("seekTime(1000001)").await;
    page
}

async fn skip_a_second(page: &Page) {
    let now_us = page.state()["time_us"].as_u64().unwrap();
    page.api(&format!("seekTime({})", now_us + 1_000_001)).await;
}

/// Separates `side` from the other servers, and gives those the time to elect a leader.
async fn partition(page: &Page, side: &[u64]) {
    page.click("Partition").await;
    for &server in side {
        page.click_server(server).await;
    }
    page.click_on("[data-command=cut-sides]").await;
    skip_a_second(page).await;
}

fn commit_index(page: &Page) -> u64 {
    page.state()["servers"][0]["commit_index"].as_u64().unwrap()
}
