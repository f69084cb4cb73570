//! Uses presentation mode on a projector.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{Device, Page};

const PROJECTOR: Device = Device {
    width: 1920,
    height: 1080,
    reduced_motion: true,
};

/// Evaluates to the size on screen of the column's smallest font.
const SMALLEST_FONT: &str = "Math.min(...[...document.querySelectorAll('.column *')]
    .filter(element => element.checkVisibility())
    .map(element => parseFloat(getComputedStyle(element).fontSize) * element.currentCSSZoom))";

async fn present(fragment: &str) -> Page {
    let page = Page::open_on(PROJECTOR, fragment).await;
    page.press("f").await;
    assert_eq!(page.count(".is-presenting"), 1);
    page
}

#[wasm_bindgen_test]
async fn a_failure_has_large_text_and_keeps_its_buttons() {
    let page = present("#tab=break-it").await;
    page.click_on("[data-rule=one-vote]").await;
    page.advance_until(|| page.count(".broken") == 1).await;
    assert!(page.eval(SMALLEST_FONT).as_f64().unwrap() >= 23.0);

    page.click("Enable rule").await;
    assert!(page.shows("prevents this step"));
}

#[wasm_bindgen_test]
async fn a_selected_server_offers_its_actions() {
    let page = present("#tab=explore").await;
    page.click_server(3).await;
    page.click("Crash").await;
    assert_eq!(page.count(".server.down"), 1);

    page.press("Escape").await;
    assert!(page.has_control("Crash the leader") && page.shows("S3 crashes"));
    assert_eq!(page.count(".is-presenting"), 1);
}

#[wasm_bindgen_test]
async fn the_picture_of_explore_does_not_shrink() {
    let page = present("#tab=explore").await;
    let width = || {
        page.eval("document.querySelector('.stage').clientWidth")
            .as_u64()
    };
    let presented = width();
    page.press("Escape").await;
    assert!(presented >= width());
}

#[wasm_bindgen_test]
async fn a_touch_screen_can_play_and_leave() {
    for fragment in ["#tab=explore", "#tab=learn&v=2&scenario=leader-election"] {
        let page = Page::open_on(Device::PHONE, &format!("{fragment}&present=1")).await;
        page.api("pause()").await;
        page.click_on("[data-command=play]").await;
        assert_eq!(page.state()["playing"], true);

        page.click("Close presentation mode").await;
        assert_eq!(page.count(".is-presenting"), 0);
    }
}

#[wasm_bindgen_test]
async fn a_challenge_can_be_solved() {
    let page = present("#v=2&scenario=challenge-split-vote").await;
    page.type_text("2t3t4t").await;
    page.press("PageDown").await;
    page.wait_for_text("That is par").await;
}
