//! Tests the requests diagram, and the panels around the diagrams.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{Device, Page};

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

#[wasm_bindgen_test]
async fn the_panels_name_the_steady_load_as_the_diagram_does() {
    let page = Page::open("#tab=explore").await;
    page.click("Steady load").await;
    page.api("pause()").await;
    page.skip(61).await;

    page.click_on("[data-tab=events]").await;
    assert!(page.text(".open-panel").contains("steady load"));
    page.click("Pending").await;
    let pending = page.text(".open-panel");
    assert!(pending.contains("The steady load is due"), "{pending}");
    assert!(!pending.to_lowercase().contains("client 2"), "{pending}");
}

#[wasm_bindgen_test]
async fn a_phone_shows_the_list_of_branches_that_it_opens() {
    let small = Device {
        width: 375,
        height: 553,
        ..Device::PHONE
    };
    let page = Page::scenario_on(small, "servers 3").await;
    page.skip(900).await;
    page.act("crash 1").await;
    page.api("seekTime(500000)").await;
    page.act("crash 2").await;

    page.click_on("[data-command=more-tools]").await;
    page.click_on("[data-action=branches]").await;
    let is_uncovered = "(() => {
        const row = document.querySelector('.open-panel .branch');
        const { left, top, width, height } = row.getBoundingClientRect();
        return row.contains(document.elementFromPoint(left + width / 2, top + height - 2));
    })()";
    page.advance_until(|| page.eval(is_uncovered) == true).await;
}
