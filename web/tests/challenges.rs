//! Plays challenges, in the playground and in an embed.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::Page;

const MOVES: &str = "[data-part=moves]";
/// The most moves and presses of Run that a solution may take.
const MAX_ACTIONS: usize = 15;

#[wasm_bindgen_test]
async fn figure_8_takes_at_most_fifteen_actions() {
    let page = Page::open("#v=2&scenario=challenge-figure-8").await;
    let has_role = |id: usize, role: &str| page.state()["servers"][id - 1]["role"] == role;

    choose(&page, 5, "Start election").await;
    let mut presses = run_until(&page, || has_role(5, "leader")).await;
    choose(&page, 5, "Isolate").await;
    choose(&page, 2, "Start election").await;
    presses += run_until(&page, || has_role(2, "leader")).await;

    page.click("Partition").await;
    page.click_server(2).await;
    page.click_server(3).await;
    page.click_on("[data-command=cut-sides]").await;
    presses += run_until(&page, || has_role(5, "follower")).await;
    choose(&page, 5, "Start election").await;
    presses += run_until(&page, || page.shows("Solved")).await;

    assert_eq!(page.text(".headline"), "Solved in 5 moves. That is par.");
    assert!(5 + presses <= MAX_ACTIONS, "{presses} presses");
    page.click("Next challenge").await;
    assert!(page.shows("fewest cuts"));
}

#[wasm_bindgen_test]
async fn a_challenge_refuses_other_moves_and_starts_over() {
    let page = Page::open("#v=2&scenario=challenge-split-vote").await;
    let start = page.digest();
    page.api("act('crash 2')").await;
    page.api("play()").await;
    assert!(page.shows("does not permit"));
    assert_eq!(page.digest(), start);
    assert_eq!(page.state()["playing"], false);

    page.type_text("2t3t4t").await;
    assert!(page.text(MOVES).starts_with("3 moves"));
    page.press(".").await;
    page.wait_for_text("That is par").await;

    page.click("Start over").await;
    assert!(page.text(MOVES).starts_with("0 moves"));
    assert_eq!(page.digest(), start);
}

#[wasm_bindgen_test]
async fn an_embedded_challenge_takes_clicks_and_keys() {
    let page = Page::embed("scenario=challenge-two-leaders").await;
    choose(&page, 1, "Isolate").await;
    page.click_server(2).await;
    page.press("t").await;
    assert!(page.text(MOVES).starts_with("2 moves"));
    run_until(&page, || page.shows("Solved")).await;
}

async fn choose(page: &Page, server: u64, command: &str) {
    page.click_server(server).await;
    page.click(command).await;
}

/// Runs to the next change until `condition` holds, and returns the number of presses.
async fn run_until(page: &Page, condition: impl Fn() -> bool) -> usize {
    for presses in 0..MAX_ACTIONS {
        if condition() {
            return presses;
        }
        page.click("Run to next change").await;
        page.advance_until(|| page.state()["playing"] == false)
            .await;
    }
    panic!("the goal was not reached: {}", page.text("main"));
}
