//! Tests that Explore keeps its run while the user visits other pages of the site.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::playback::is_playing;
use crate::support::Page;

const CHAPTER: &str = "#tab=learn&v=2&scenario=leader-election&play=1";

/// Returns a page whose run has seven servers, of which two are down.
async fn own_run() -> Page {
    let page = Page::scenario("title \"Mine\"\nservers 7\n").await;
    page.skip(500).await;
    page.act("crash 6").await;
    page.act("crash 7").await;
    page.skip(500).await;
    page
}

#[wasm_bindgen_test]
async fn explore_keeps_its_run_across_other_pages() {
    let visits: [&[&str]; 4] = [
        &["#tab=explore"],
        &[CHAPTER],
        &[""],
        // Explore is not shown on the pages in between.
        &[CHAPTER, "#tab=labs", ""],
    ];
    for fragments in visits {
        let page = own_run().await;
        let digest = page.digest();
        for fragment in fragments {
            page.visit(fragment).await;
        }

        page.click("Explore").await;
        assert_eq!(page.digest(), digest, "{fragments:?}");
        assert!(!is_playing(&page));

        page.press("u").await;
        assert_eq!(page.count(".server.down"), 1, "{fragments:?}");
    }
}

#[wasm_bindgen_test]
async fn a_playing_run_plays_on_and_keeps_its_redo_stack() {
    let page = own_run().await;
    page.press("u").await;
    page.api("play()").await;

    page.visit("").await;
    page.click("Explore").await;
    assert!(is_playing(&page));

    page.press("Shift+U").await;
    assert_eq!(page.count(".server.down"), 2);
}

#[wasm_bindgen_test]
async fn a_linked_run_wins_and_undo_leads_back() {
    let page = own_run().await;
    let digest = page.digest();

    page.visit("#v=2&scenario=challenge-two-leaders").await;
    assert_eq!(page.state()["scenario"], "challenge-two-leaders");

    page.press("u").await;
    assert_eq!(page.digest(), digest);
}

#[wasm_bindgen_test]
async fn undo_leads_back_through_a_challenge_after_other_pages() {
    let page = own_run().await;
    let digest = page.digest();
    page.navigate("#v=2&scenario=leader-crash").await;
    page.navigate("#v=2&scenario=challenge-two-leaders").await;
    page.click_server(1).await;
    page.click("Isolate").await;

    page.visit("#tab=explore").await;
    page.visit("#tab=explore").await;
    // The move, the challenge and the scenario.
    page.type_text("uuu").await;
    assert_eq!(page.digest(), digest);
}

#[wasm_bindgen_test]
async fn a_long_run_is_replayed_only_in_explore_and_in_slices() {
    let page = Page::scenario("servers 5\nclient pause 1ms\n").await;
    page.skip(20_000).await;
    let digest = page.digest();

    page.visit(CHAPTER).await;
    assert_eq!(page.count("[data-part=replaying]"), 0);

    page.click("Explore").await;
    assert_eq!(page.count("[data-part=replaying]"), 1);
    page.advance_until(|| page.count("[data-part=replaying]") == 0)
        .await;
    assert_eq!(page.digest(), digest);
}

#[wasm_bindgen_test]
async fn undo_leads_back_to_a_run_with_its_branches() {
    const BRANCHES: &str = "[data-part=branches]";
    let page = own_run().await;
    page.api("seekTime(100000)").await;
    page.act("crash 3").await;
    assert_eq!(page.count(BRANCHES), 1);

    page.visit("#v=2&scenario=challenge-two-leaders").await;
    page.press("u").await;
    assert_eq!(page.count(BRANCHES), 1);
}
