//! Tests that the user's own captions, names and keys cover and clip nothing.

use serde_json::json;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{BUILD_CSS, Device, Page};

const SMALL_PHONE: Device = screen(360, 640);
const LANDSCAPE: Device = screen(844, 390);
const TABLET: Device = screen(1024, 768);

const NAMED: &str = r#"
title "Moving the order service to another data center"
servers 5
server 1 label "kafka-broker-001"
server 2 label "Dublin"
server 3 label "North Virginia"
server 4 label "WAREHOUSE_MUMBAI"
server 5 label "São Paulo"
at 0s timeout 1
"#;
const LONG_WRITE: &str = "write shipping_address=Hauptstrasse_12_60311_Frankfurt";

const fn screen(width: u32, height: u32) -> Device {
    Device {
        width,
        height,
        reduced_motion: true,
    }
}

/// Opens [`NAMED`] with more `steps`, once it has a leader. Screens below a tablet's are for touch.
async fn named(device: Device, steps: &str) -> Page {
    let page = Page::scenario_on(device, &format!("{NAMED}{steps}")).await;
    if device.width < TABLET.width {
        page.use_touch().await;
    }
    page.skip(500).await;
    page
}

async fn search(page: &Page, query: &str) {
    page.press("/").await;
    page.fill("Search commands", query).await;
}

async fn add_caption(page: &Page, text: &str) {
    search(page, "Add or edit a caption").await;
    page.press("Enter").await;
    page.fill("Caption at", text).await;
    page.click_on("[data-action=save-caption]").await;
}

#[track_caller]
fn assert_legible(page: &Page) {
    let size = page.eval("[innerWidth, innerHeight]");
    assert_eq!(page.layout_problems(), [""; 0], "at {size}");
}

#[wasm_bindgen_test]
async fn write_still_writes_below_a_caption_on_a_phone() {
    for device in [SMALL_PHONE, Device::PHONE, screen(390, 720), LANDSCAPE] {
        let page = named(device, "").await;
        add_caption(&page, "We crash the leader.").await;
        assert_legible(&page);

        page.click("Write").await;
        let action = page.state()["last_action"].to_string();
        assert!(action.contains("write"), "{action}");
    }
}

#[wasm_bindgen_test]
async fn the_title_stays_off_a_picture_that_a_long_caption_has_shortened() {
    for device in [
        SMALL_PHONE,
        Device::PHONE,
        screen(390, 717),
        screen(390, 718),
    ] {
        let page = named(device, "").await;
        add_caption(&page, &"A majority has stored the order. ".repeat(8)).await;
        assert_legible(&page);
    }
}

#[wasm_bindgen_test]
async fn a_presentation_shows_the_actions_of_a_server_and_of_a_link() {
    for device in [SMALL_PHONE, LANDSCAPE, TABLET] {
        let page = named(device, "at 400ms say \"A leader is elected.\"").await;
        page.press("f").await;
        for key in ["2", "l", "x"] {
            page.press(key).await;
            assert_eq!(page.count(".presenting > .action-bar"), 1);
            assert_legible(&page);
        }
    }
}

#[wasm_bindgen_test]
async fn a_projector_shows_all_actions_of_a_server_without_scrolling() {
    let page = named(TABLET, "at 400ms say \"A leader is elected.\"").await;
    page.press("f").await;
    page.click_server(2).await;

    let overflow =
        "(bar => [bar.scrollWidth - bar.clientWidth, bar.scrollHeight - bar.clientHeight])";
    let script = format!("{overflow}(document.querySelector('.action-bar'))");
    assert_eq!(page.eval(&script), json!([0, 0]));
}

#[wasm_bindgen_test]
async fn a_status_with_long_names_is_whole() {
    for device in [screen(1280, 800), TABLET, SMALL_PHONE, LANDSCAPE] {
        let page = named(device, "").await;
        page.act("reconfigure 1 2 stay").await;
        page.skip(500).await;
        assert!(page.shows("joint consensus"));
        assert_legible(&page);
    }
}

#[wasm_bindgen_test]
async fn the_buttons_of_two_sides_keep_their_verbs_in_large_text() {
    const CUT_VERBS: &str = "[...document.querySelectorAll('.is-side .tool')]
        .filter((button) => button.scrollWidth > button.clientWidth).length";

    for device in [SMALL_PHONE, LANDSCAPE, TABLET] {
        let page = named(device, "").await;
        page.act("partition 1 4 | rest").await;
        assert_eq!(page.count(".is-side .tool"), 4);

        for size in ["", "24px"] {
            page.eval(&format!(
                "document.querySelector('.toolbar').style.fontSize = '{size}'"
            ));
            assert_eq!(page.eval(CUT_VERBS), 0, "{size}");
            assert_legible(&page);
        }
    }
}

#[wasm_bindgen_test]
async fn a_long_write_fits_the_search_and_the_toolbar() {
    let page = named(SMALL_PHONE, &format!("when leader {LONG_WRITE}")).await;
    assert_legible(&page);

    search(&page, LONG_WRITE).await;
    assert_legible(&page);
}

#[wasm_bindgen_test]
async fn the_speeds_open_above_the_choice_of_a_partition() {
    let page = named(Device::PHONE, "").await;
    page.click("Partition").await;
    page.click_on(".pace > summary").await;
    assert_legible(&page);
}

#[wasm_bindgen_test]
async fn the_speeds_keep_off_the_servers_in_build() {
    let page = Page::open_on(SMALL_PHONE, "#tab=build").await;
    page.eval(&format!(
        "document.head.appendChild(document.createElement('style')).textContent = {}",
        json!(BUILD_CSS)
    ));
    page.advance_until(|| page.count(".stage .server") > 0)
        .await;
    page.click_on(".pace > summary").await;
    assert_legible(&page);
}

#[wasm_bindgen_test]
async fn long_names_leave_room_for_the_rest_of_a_panel() {
    for device in [SMALL_PHONE, LANDSCAPE] {
        let page = named(device, &format!("when leader {LONG_WRITE}")).await;
        for panel in ["State", "Members", "Events"] {
            page.click("More controls").await;
            page.click(panel).await;
            assert_legible(&page);
            page.click("Back to the cluster").await;
        }
    }
}

#[wasm_bindgen_test]
async fn a_long_title_ends_before_the_indexes() {
    let text = "title \"Moving the order service to another data center\"\nservers 5";
    for device in [SMALL_PHONE, Device::PHONE, screen(430, 740)] {
        assert_legible(&Page::scenario_on(device, text).await);
    }
}
