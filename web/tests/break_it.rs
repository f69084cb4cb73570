//! Checks the text and the picture with which a rule's example ends.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{Device, Page};

async fn ending(rule: &str) -> Page {
    let page = Page::open_on(Device::REDUCED_MOTION, "#tab=break-it").await;
    page.click_on(".more-rules > summary").await;
    page.click_on(&format!("[data-rule={rule}]")).await;
    page.advance_until(|| page.count(".broken") == 1).await;
    page
}

#[wasm_bindgen_test]
async fn an_example_ends_with_its_own_story() {
    let page = ending("refuse-old-terms").await;
    assert_eq!(
        page.text(".headline"),
        "A deposed leader overwrites a committed entry."
    );
    assert!(page.shows("accepts the stale message and deletes x = 2"));
}

#[wasm_bindgen_test]
async fn the_voters_of_both_leaders_are_members() {
    let page = ending("one-change").await;
    assert_eq!(page.count(".server.leader"), 2);
    assert_eq!(page.count(".server.outside"), 0);
}

#[wasm_bindgen_test]
async fn kept_entries_are_not_struck_through() {
    let page = ending("remove-tail").await;
    assert_eq!(page.count(".log .strike"), 2);
}

#[wasm_bindgen_test]
async fn an_ending_quotes_no_value_that_no_client_wrote() {
    let page = ending("commit-own-term").await;
    assert!(!page.shows("x = 2.2"));
    assert!(!page.texts(".log text").concat().contains("x="));
}

#[wasm_bindgen_test]
async fn a_failure_on_a_phone_leads_back_to_the_course() {
    let phone = Device {
        reduced_motion: true,
        ..Device::PHONE
    };
    let page = Page::open_on(phone, "#tab=learn&v=2&play=1&scenario=log-replication").await;
    page.click("Back").await;
    page.click_on("[data-command=disable-rule]").await;
    page.advance_until(|| page.count(".broken") == 1).await;

    page.click("Back to the course").await;
    assert_eq!(page.count("[data-part=chapter-end]"), 1);
}

#[wasm_bindgen_test]
async fn the_search_finds_a_rule_by_plain_words() {
    let page = Page::open("#tab=break-it").await;
    for (query, rule) in [
        ("vote twice", "one-vote"),
        ("Can a node vote twice?", "one-vote"),
        ("double voting", "save-vote"),
        ("reads are stale", "confirm-reads"),
        ("write is lost", "commit-majority"),
        ("lose data", "commit-majority"),
        ("losing writes", "commit-own-term"),
        (
            "what if the leader commits without a majority",
            "commit-majority",
        ),
        ("random timeout", "random-timeouts"),
        ("retries", "apply-once"),
        ("commit-own-term", "commit-own-term"),
    ] {
        page.fill("Search rules", query).await;
        assert_eq!(page.count(&format!("[data-rule={rule}]")), 1, "{query}");
        assert_eq!(page.count("[data-rule=noop]"), 0, "{query}");
    }

    page.fill("Search rules", "vote xylophone").await;
    assert_eq!(page.count("[data-rule]"), 0);
}

#[wasm_bindgen_test]
async fn a_repaired_run_ends_with_the_term_of_its_leader() {
    for rule in ["one-vote", "commit-own-term"] {
        let page = ending(rule).await;
        page.click("Enable rule").await;
        page.advance_until(|| page.state()["playing"] == false)
            .await;
        assert_eq!(page.count(".server.leader"), 1, "{rule}");
        assert!(page.text(".bar .band-n").starts_with("term "), "{rule}");

        page.api("seekTime(1)").await;
        assert!(page.text(".bar .band-n").starts_with("term "), "{rule}");
    }
}

#[wasm_bindgen_test]
async fn a_reload_keeps_an_action_that_the_url_does_not_have_yet() {
    let page = ending("one-vote").await;
    page.advance(1_000).await;
    page.act("crash 1").await;
    page.api("pause()").await;
    let digest = page.digest();

    page.reload().await;
    assert_eq!(page.digest(), digest);
    assert_eq!(page.count(".break-it .server.down"), 1);
}
