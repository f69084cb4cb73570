//! Tests that a control acts on the run as it is at the press, and not as it was last rendered.

use raftworks_view::i18n;
use serde_json::json;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::files::drop_part;
use crate::support::Page;

async fn paused_explore() -> Page {
    let page = Page::open("#tab=explore").await;
    page.api("pause()").await;
    page
}

/// Clicks the first match of each selector, without a render in between.
pub(crate) async fn click_at_once(page: &Page, selectors: &[&str]) {
    let selectors = json!(selectors);
    page.eval(&format!(
        "{selectors}.forEach((selector) => document.querySelector(selector).click())"
    ));
    page.advance(200).await;
}

async fn assert_two_values_succeed(page: &Page) {
    page.skip(1_000).await;
    let lines = page.history().join("\n").replace('\u{a0}', " ");
    for value in [4, 5] {
        assert!(lines.contains(&format!("x = {value} succeeds")), "{lines}");
    }
}

#[wasm_bindgen_test]
async fn two_presses_of_write_send_two_values() {
    let page = paused_explore().await;
    click_at_once(&page, &["[data-command=write]"; 2]).await;
    assert_two_values_succeed(&page).await;
}

#[wasm_bindgen_test]
async fn two_presses_in_a_servers_panel_send_two_values() {
    let page = paused_explore().await;
    page.click_server(1).await;
    click_at_once(&page, &["[data-control=write-here]"; 2]).await;
    page.press("Escape").await;
    assert_two_values_succeed(&page).await;
}

#[wasm_bindgen_test]
async fn the_sides_of_a_partition_write_different_values() {
    let page = paused_explore().await;
    page.act("partition 1 2 | rest").await;
    let sides = [
        ".is-side[data-client='0'] [data-command=write]",
        ".is-side[data-client='1'] [data-command=write]",
    ];
    click_at_once(&page, &sides).await;
    assert!(page.shows("Your write x = 4") && page.shows("Client 1’s write x = 5"));
}

#[wasm_bindgen_test]
async fn two_presses_of_a_switch_turn_it_on_and_off() {
    for (switch, last_action) in [
        ("[data-command=load]", "load off"),
        ("[data-command=lossy-network]", "loss 0%"),
    ] {
        let page = paused_explore().await;
        click_at_once(&page, &[switch; 2]).await;
        let action = page.state()["last_action"].to_string();
        assert!(action.contains(last_action), "{action}");
    }
}

#[wasm_bindgen_test]
async fn the_last_of_two_choices_holds() {
    let page = paused_explore().await;
    page.click_server(2).await;
    let choices = [
        "[data-control=disk] [data-choice=stuck]",
        "[data-control=disk] [data-choice=normal]",
    ];
    click_at_once(&page, &choices).await;
    assert_eq!(page.state()["last_action"], "disk 2 ok");
}

/// Asserts that Share's link opens the picture that the dialog shows.
async fn assert_link_opens_picture(page: &Page) {
    let state = page.state();
    let time = i18n::time(state["time_us"].as_u64().unwrap());
    let seconds = time.trim_end_matches('s').trim_end();
    let picture = page.eval("document.querySelector('[data-part=preview]').alt");
    assert!(picture.as_str().unwrap().contains(seconds), "{picture}");

    let link = page.eval("document.querySelector('[data-part=link]').value");
    let (_, fragment) = link.as_str().unwrap().split_once('#').unwrap();

    let opened = Page::open(&format!("#{fragment}")).await;
    assert_eq!(opened.state()["time_us"], state["time_us"]);
    assert_eq!(opened.digest(), page.digest());
}

#[wasm_bindgen_test]
async fn the_link_of_share_is_that_of_its_picture_when_the_playhead_moves() {
    let page = Page::open("#tab=explore").await;
    page.advance(300).await;
    page.click("Share").await;
    page.wait_for_text("Copy picture").await;
    page.skip(7).await;
    assert_link_opens_picture(&page).await;
}

#[wasm_bindgen_test]
async fn share_follows_a_dropped_file_which_plays_once_it_closes() {
    let page = Page::open("#tab=explore").await;
    page.click("Share").await;
    page.wait_for_text("Copy picture").await;

    drop_part(&page, "a.raft", "'servers 3'").await;
    page.advance(500).await;
    assert_eq!(page.count(".cluster .server"), 3);
    assert_eq!(page.state()["playing"], false);
    assert_link_opens_picture(&page).await;

    page.press("Escape").await;
    assert_eq!(page.state()["playing"], true);
}

#[wasm_bindgen_test]
async fn a_partition_has_the_server_that_was_chosen_just_before_and_happens_once() {
    let page = paused_explore().await;
    page.click("Partition").await;
    page.click_server(1).await;
    page.eval(
        "const press = (selector) => document.querySelector(selector).dispatchEvent(new MouseEvent('click', { bubbles: true }));
         ['[data-key=server-2]', '[data-command=cut-sides]', '[data-command=cut-sides]'].forEach(press)",
    );
    page.advance(200).await;

    let link = page.api("link()").await.to_string();
    assert_eq!(link.matches("partition").count(), 1, "{link}");
    assert!(link.contains("partition+1+2"), "{link}");
}
