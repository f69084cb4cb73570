//! Plays challenges, in the playground and in an embed.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::steps::click_twice;
use crate::support::{Device, Page};

const MOVES: &str = "[data-part=moves]";
const NOT_COUNTED: &str = "This win does not count as yours";
/// The most moves and presses of Run that a solution may take.
const MAX_ACTIONS: usize = 15;
/// Screen time after which the URL has followed a move.
const URL_DELAY_MS: u32 = 1_000;

const SPLIT_VOTE: &str = "#v=2&scenario=challenge-split-vote";
/// The keys that start three elections, and so solve [`SPLIT_VOTE`].
const WINNING_KEYS: &str = "2t3t4t";

#[wasm_bindgen_test]
async fn figure_8_takes_at_most_fifteen_actions() {
    let page = Page::open("#v=2&scenario=challenge-figure-8").await;
    let has_role = |id: usize, role: &str| page.state()["servers"][id - 1]["role"] == role;

    page.click("Hint").await;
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
    assert!(is_stored_as_solved(&page, "figure-8"));

    page.click("Next challenge").await;
    assert!(!page.shows("Watch the solution"), "the hint is closed");
    assert_eq!(page.count(".undo:not([aria-disabled])"), 0);
    assert!(page.shows("fewest cuts"));
}

#[wasm_bindgen_test]
async fn a_lost_attempt_goes_back_to_before_the_mistake() {
    let page = Page::open("#v=2&scenario=challenge-figure-8").await;
    choose(&page, 4, "Crash").await;
    let before = page.digest();

    choose(&page, 1, "Start election").await;
    run_until(&page, || page.shows("This attempt is lost.")).await;
    assert_eq!(page.state()["challenge"]["lost"], true);

    choose(&page, 1, "Crash").await;
    page.click("Go back").await;
    assert_eq!(page.digest(), before);
}

#[wasm_bindgen_test]
async fn a_near_miss_goes_back_to_before_run_and_a_win_offers_the_solution() {
    let page = Page::open("#v=2&scenario=challenge-split-vote").await;
    page.type_text("2t3t").await;
    let before = page.digest();
    run_until(&page, || page.shows("Not quite.")).await;
    page.click("Go back").await;
    assert_eq!(page.digest(), before);

    page.type_text("4t5t").await;
    run_until(&page, || page.shows("Par is 3.")).await;

    page.click("Watch the solution").await;
    assert!(page.shows("This is the solution"));
}

#[wasm_bindgen_test]
async fn watching_the_solution_does_not_solve_the_challenge() {
    let page = Page::open("#v=2&scenario=challenge-stale-read").await;
    page.click("Hint").await;
    page.click("Watch the solution").await;
    for moves in 1..=2 {
        page.click("Next step").await;
        assert_eq!(page.state()["challenge"]["moves"], moves);
    }

    run_until(&page, || page.shows("That was the solution.")).await;
    assert_eq!(page.state()["challenge"]["solved"], false);
    assert!(!is_stored_as_solved(&page, "stale-read"));

    page.click("Try it yourself").await;
    assert!(page.text(MOVES).starts_with("0 moves"));
}

/// Returns the fragment of a split vote after `keys`, in another browser.
async fn link_of_someone_else(keys: &str) -> String {
    let page = Page::open(SPLIT_VOTE).await;
    page.type_text(keys).await;
    if keys == WINNING_KEYS {
        run_until(&page, || page.shows("Solved")).await;
    }
    fragment(&page).await
}

async fn fragment(page: &Page) -> String {
    let link = page.api("link()").await;
    format!("#{}", link.as_str().unwrap().split_once('#').unwrap().1)
}

#[wasm_bindgen_test]
async fn someone_elses_moves_win_no_challenge() {
    let won = link_of_someone_else(WINNING_KEYS).await;
    let almost_won = link_of_someone_else("2t3t").await;

    // The user's own attempt starts with the same move.
    let page = Page::open(SPLIT_VOTE).await;
    page.type_text("2t").await;
    page.navigate(&won).await;
    page.wait_for_text(NOT_COUNTED).await;
    page.reload().await;
    page.wait_for_text(NOT_COUNTED).await;
    assert!(page.shows("Solved") && !page.has_control("Next challenge"));
    page.type_text("uU").await;
    assert!(!is_stored_as_solved(&page, "split-vote"));

    page.navigate(&almost_won).await;
    page.type_text("4t").await;
    run_until(&page, || page.shows("Solved")).await;
    assert!(!is_stored_as_solved(&page, "split-vote"));
    assert!(page.listen().await.contains(NOT_COUNTED));

    page.click("Try it yourself").await;
    page.type_text(WINNING_KEYS).await;
    run_until(&page, || page.shows("Solved")).await;
    assert!(is_stored_as_solved(&page, "split-vote"));
    assert!(!page.shows(NOT_COUNTED) && page.has_control("Next challenge"));
}

#[wasm_bindgen_test]
async fn a_solved_challenge_still_tells_own_links_from_others() {
    let foreign = link_of_someone_else(WINNING_KEYS).await;

    let page = Page::open(SPLIT_VOTE).await;
    let mut own_links = Vec::new();
    for keys in ["3t4t5t", "5t4t3t"] {
        page.type_text(keys).await;
        run_until(&page, || page.shows("Solved")).await;
        own_links.push(fragment(&page).await);
        page.kill_and_open(SPLIT_VOTE).await;
    }

    for link in own_links {
        page.kill_and_open(&link).await;
        page.wait_for_text("Solved").await;
        assert!(!page.shows(NOT_COUNTED));
    }
    page.navigate(&foreign).await;
    page.wait_for_text(NOT_COUNTED).await;
}

#[wasm_bindgen_test]
async fn two_quick_presses_open_and_close_the_hint() {
    let page = Page::open(SPLIT_VOTE).await;
    click_twice(&page, "[data-command=hint]").await;
    assert_eq!(page.count("[data-part=hint]"), 0);
    page.click("Hint").await;
    assert_eq!(page.count("[data-part=hint]"), 1);
}

#[wasm_bindgen_test]
async fn own_moves_win_across_a_reload_and_back() {
    let page = Page::open(SPLIT_VOTE).await;
    page.type_text("2t").await;
    page.advance(URL_DELAY_MS).await;
    page.reload().await;

    page.type_text("3t4t").await;
    page.advance(URL_DELAY_MS).await;
    page.navigate("#v=2&scenario=challenge-stale-read").await;
    page.back().await;
    assert!(page.text(MOVES).starts_with("3 moves"));
    assert!(!is_stored_as_solved(&page, "split-vote"));

    run_until(&page, || page.shows("Solved")).await;
    assert!(is_stored_as_solved(&page, "split-vote"));
}

fn is_stored_as_solved(page: &Page, name: &str) -> bool {
    page.eval(&format!(
        "localStorage.getItem('raftworks-finished-challenge-{name}')"
    )) == "1"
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
    let moves = page.eval("localStorage.getItem('raftworks-moves-challenge-two-leaders')");
    assert!(moves.is_null() && !is_stored_as_solved(&page, "two-leaders"));
}

#[wasm_bindgen_test]
async fn the_result_of_an_embedded_challenge_takes_the_focus_from_its_button() {
    let page = Page::embed("scenario=challenge-split-vote").await;
    for server in 2..=4 {
        choose(&page, server, "Start election").await;
    }

    page.eval("document.querySelector('.challenge-bar .pill').focus()");
    page.eval("document.activeElement.click()");
    page.wait_for_text("Solved").await;
    assert!(page.has_focus_on(".narration-text"));
}

#[wasm_bindgen_test]
async fn undo_returns_to_the_cluster_after_several_challenges_and_a_solution() {
    let page = Page::scenario("servers 3").await;
    page.act("crash 2").await;
    let own_cluster = page.digest();

    page.navigate("#v=2&scenario=challenge-split-vote").await;
    page.type_text("2t").await;
    page.click("Start over").await;
    page.navigate("#v=2&scenario=challenge-stale-read").await;
    page.click("Hint").await;
    page.click("Watch the solution").await;

    page.press("u").await;
    assert_eq!(page.digest(), own_cluster);
}

#[wasm_bindgen_test]
async fn crashing_a_leader_that_has_sent_the_write_is_a_near_miss() {
    let page = Page::open("#v=2&scenario=challenge-lost-write").await;
    page.act("write x=1 to 1 from client 0").await;
    run_until(&page, || page.count(".goals .is-met") == 1).await;

    choose(&page, 1, "Crash").await;
    run_until(&page, || page.shows("does not stop messages in flight")).await;
    assert!(page.has_control("Go back"));
}

#[wasm_bindgen_test]
async fn an_election_after_the_write_was_sent_is_a_near_miss() {
    for has_arrived in [false, true] {
        let page = Page::open("#v=2&scenario=challenge-lost-write").await;
        page.act("write x=1 to 1 from client 0").await;
        run_until(&page, || page.count(".goals .is-met") == 1).await;
        choose(&page, 1, "Crash").await;
        if has_arrived {
            run_until(&page, || page.shows("Not quite.")).await;
        }

        choose(&page, 2, "Start election").await;
        run_until(&page, || page.shows("The write has reached a majority")).await;
        assert!(page.has_control("Go back"));
    }
}

#[wasm_bindgen_test]
async fn a_phone_shows_the_terms_of_both_leaders() {
    let page = Page::open_on(Device::PHONE, "#v=2&scenario=challenge-two-leaders").await;
    choose(&page, 1, "Isolate").await;
    choose(&page, 2, "Start election").await;
    run_until(&page, || page.shows("different terms")).await;

    let picture = page.texts(".cluster text").concat();
    for words in ["wins", "term 1", "term 2"] {
        assert!(picture.contains(words), "{picture}");
    }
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
        page.click_on("[data-command=next-change]").await;
        page.advance_until(|| page.state()["playing"] == false)
            .await;
    }
    panic!("the goal was not reached: {}", page.text(".player"));
}
