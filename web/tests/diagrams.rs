//! Tests the requests diagram.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::Page;

#[wasm_bindgen_test]
async fn the_keyboard_describes_a_request_and_seeks_to_it() {
    let page = Page::scenario("servers 3\nat 1s write x=1\nat 2s write x=2").await;
    page.api("seekTime(3e6)").await;
    page.click_on("[data-tab=events]").await;
    page.click_on("[data-events=requests]").await;
    page.eval("document.querySelector('.operations-scroll').focus()");

    page.press("ArrowUp").await;
    assert!(page.shows("sent at 2.000 s"));

    page.press("ArrowUp").await;
    page.press("Enter").await;
    assert_eq!(page.state()["time_us"], 1_000_000);
}
