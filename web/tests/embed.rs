//! Tests the embedded player on its own. The tests of `<raft-playground>` are in `tools/e2e/`.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{Device, Page};

const PAUSED: &str = "scenario=leadership-transfer&start=1s&autoplay=0";

#[wasm_bindgen_test]
async fn the_keys_of_a_menu_do_what_its_buttons_do() {
    for (name, key) in [("Crash", "c"), ("Isolate", "i"), ("Write here", "w")] {
        let clicked = Page::embed(PAUSED).await;
        clicked.click_server(3).await;
        clicked.click(name).await;

        let typed = Page::embed(PAUSED).await;
        typed.click_server(3).await;
        typed.press(key).await;
        assert!(typed.state()["last_action"].is_string(), "{name}");
        assert_eq!(typed.digest(), clicked.digest(), "{name}");
    }
}

#[wasm_bindgen_test]
async fn other_keys_change_nothing() {
    let page = Page::embed(PAUSED).await;
    let before = page.state();

    page.click_server(3).await;
    for key in ["Control+c", "a", "/", "PageDown", "Escape", "c"] {
        page.press(key).await;
    }
    assert_eq!(page.state(), before);
    assert!(!page.has_control("Crash"));

    let watched = Page::embed(&format!("{PAUSED}&ui=basic")).await;
    watched.click_server(3).await;
    watched.press("c").await;
    assert!(watched.state()["last_action"].is_null());
}

#[wasm_bindgen_test]
async fn an_unknown_scenario_is_reported_with_the_known_ones() {
    let error = Page::embed("scenario=nothing").await.text("[role=alert]");
    assert!(error.contains("nothing") && error.contains("figure-7"));
}

#[wasm_bindgen_test]
async fn a_low_frame_shows_every_server() {
    let device = Device {
        height: 300,
        ..Device::PHONE
    };
    let page = Page::embed_on(device, PAUSED).await;

    let bottom = |selector: &str| {
        let script = format!("document.querySelector('{selector}').getBoundingClientRect().bottom");
        page.eval(&script).as_f64().unwrap()
    };
    assert!(bottom("[data-key=server-5] .body") <= bottom(".stage"));
}

/// Opens a paused embed whose last three captions share an instant.
async fn clipped(range: &str) -> Page {
    let text = js_sys::encode_uri_component(
        "servers 3\nat 1ms campaign 1\nat 500ms say \"Alpha.\"\n\
         at 600ms say \"Beta.\"\nthen say \"Gamma.\"\nthen say \"Delta.\"",
    );
    Page::embed(&format!("{range}&autoplay=0&text={text}")).await
}

#[wasm_bindgen_test]
async fn a_clip_ends_at_its_caption_even_if_another_follows_at_once() {
    for (start, end) in [("Alpha.", "Beta."), ("Beta.", "Gamma.")] {
        let page = clipped(&format!("start={start}&end={end}")).await;
        assert_eq!(page.state()["ended"], false);

        page.api("play()").await;
        page.advance_until(|| page.state()["ended"] == true).await;
        assert_eq!(page.state()["caption"], end);

        page.api("step(-500)").await;
        assert_eq!(page.state()["caption"], start);
        page.api("step(500)").await;
        assert_eq!(page.state()["caption"], end);
    }
}

#[wasm_bindgen_test]
async fn the_events_that_a_user_adds_do_not_shorten_a_clip() {
    let page = clipped("start=Alpha&end=Beta").await;
    page.act("write x=1").await;
    page.api("step(500)").await;
    assert_eq!(page.state()["time_us"], 600_000);
}
