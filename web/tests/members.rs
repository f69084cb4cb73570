//! Tests that the Members panel follows the cluster while the user edits it.

use serde_json::json;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::Page;

const APPLY: &str = "Apply with joint consensus";

#[wasm_bindgen_test]
async fn only_the_changed_row_is_marked_and_applied() {
    let page = members().await;
    page.act("add server").await;
    for _ in 0..50 {
        if role(&page, 6) != "Learner" {
            page.skip(10).await;
        }
    }
    assert_eq!(role(&page, 6), "Learner");
    choose(&page, 2, "non-member").await;

    page.skip(1_000).await;
    page.act("remove 4").await;
    page.skip(1_000).await;
    assert_eq!(
        [2, 4, 6].map(|id| role(&page, id)),
        ["Non-member", "Non-member", "Voter"]
    );
    assert_eq!(
        page.texts(".member > b"),
        ["S1", "S2*", "S3", "S4", "S5", "S6"]
    );
    assert!(page.shows("* Not applied yet"));
    let descriptions = "[...document.querySelectorAll('.member [aria-pressed=true][aria-describedby]')]
        .map((button) => document.getElementById(button.getAttribute('aria-describedby')).textContent)";
    assert_eq!(
        page.eval(descriptions),
        json!(["Not applied yet. Current role: Voter"])
    );

    page.click(APPLY).await;
    page.skip(1_000).await;
    assert_eq!(
        page.state()["servers"][0]["configuration"]["voters"],
        json!([1, 3, 5, 6])
    );
    assert!(!page.shows("*"));
}

#[wasm_bindgen_test]
async fn a_choice_outlasts_a_new_server_and_a_rewind() {
    let page = members().await;
    choose(&page, 2, "learner").await;
    page.act("add server").await;
    page.skip(1_000).await;
    choose(&page, 6, "learner").await;
    assert_eq!(
        page.texts(".member > b"),
        ["S1", "S2*", "S3", "S4", "S5", "S6*"]
    );

    page.api("seekTime(400000)").await;
    assert_eq!(page.texts(".member > b"), ["S1", "S2*", "S3", "S4", "S5"]);

    choose(&page, 2, "voter").await;
    assert!(!page.shows("*"));
    assert_eq!(page.count("[data-action=reconfigure][aria-disabled]"), 1);
}

/// Opens the panel for five servers that S1 leads.
async fn members() -> Page {
    let page = Page::scenario("latency 10ms\nat 1ms campaign 1\n").await;
    page.skip(500).await;
    page.click("Members").await;
    page
}

async fn choose(page: &Page, server: u64, role: &str) {
    page.click_on(&format!("[data-member='{server}'] [data-choice={role}]"))
        .await;
}

fn role(page: &Page, server: u64) -> String {
    page.text(&format!("[data-member='{server}'] [aria-pressed=true]"))
}
