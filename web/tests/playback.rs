//! Tests playback: speeds, skipping, single steps, timed captions and the live region.

use serde_json::Value;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{Device, Page};

/// An election that starts at once, in which each message takes 10 ms.
pub(crate) const ELECTION: &str = "servers 3\nlatency 10ms\nat 0s timeout 1\n";

pub(crate) fn is_playing(page: &Page) -> bool {
    page.state()["playing"] == true
}

/// Opens a scenario in place of the page's run, paused.
pub(crate) async fn load(page: &Page, text: &str) {
    page.api("pause()").await;
    page.api(&format!("open({})", Value::from(text))).await;
}

/// Plays [`ELECTION`] at the speed with this name, and returns the time that it takes.
async fn election_ms(page: &Page, speed: &str) -> f64 {
    load(page, ELECTION).await;
    page.click("Playback speed").await;
    page.click(speed).await;
    assert_eq!(page.text("[data-menu=pace] summary"), speed);

    page.click("Play").await;
    let elapsed_ms = page
        .advance_until(|| page.count(".server.leader") == 1)
        .await;
    f64::from(elapsed_ms)
}

#[wasm_bindgen_test]
async fn the_speeds_scale_screen_time() {
    let page = Page::scenario(ELECTION).await;
    let normal_ms = election_ms(&page, "1×").await;
    assert!(normal_ms >= 2_000.0, "a request and a reply: {normal_ms}");

    for (speed, factor) in [("½×", 2.0), ("2×", 0.5), ("4×", 0.25), ("real time", 0.0)] {
        let ms = election_ms(&page, speed).await;
        assert!((ms - normal_ms * factor).abs() <= 300.0, "{speed}: {ms}");
    }

    page.press("[").await;
    assert_eq!(page.text("[data-menu=pace] summary"), "4×");
}

#[wasm_bindgen_test]
async fn an_embeds_speed_is_a_fixed_rate() {
    let page = Page::embed("text=servers+3&speed=0.5").await;
    let time_us = || page.state()["time_us"].as_u64().unwrap();
    let start_us = time_us();
    page.advance(1_000).await;
    assert!((time_us() - start_us).abs_diff(500_000) < 10);
    assert_eq!(page.state()["speed"], 0.5);

    page.api("speed(null)").await;
    assert_eq!(page.state()["speed"], Value::Null);
    assert_eq!(page.text("[data-menu=pace] summary"), "1×");
}

#[wasm_bindgen_test]
async fn single_steps_show_words_and_labels() {
    let page = Page::scenario_on(Device::PHONE, ELECTION).await;
    page.api("seekTime(5000)").await;
    page.click("Playback speed").await;
    let digest = page.digest();
    let event = page.state()["event"].as_u64().unwrap();

    page.click("Step forward").await;
    assert_eq!(page.state()["event"], event + 1);
    assert!(page.texts(".decision").concat().contains("votes for S1"));
    assert!(page.texts(".message").concat().contains("vote?"));

    page.click("Step back").await;
    assert_eq!(page.digest(), digest);
    assert!(!page.texts(".decision").concat().contains("votes for S1"));
}

#[wasm_bindgen_test]
async fn a_second_press_of_run_skips_to_the_same_stop() {
    let page = Page::scenario(ELECTION).await;
    page.api("seekTime(5000)").await;
    page.press(".").await;
    page.advance_until(|| !is_playing(&page)).await;
    let watched = page.digest();
    assert!(page.texts(".decision").concat().contains("wins"));

    page.api("seekTime(5000)").await;
    page.press(".").await;
    assert!(is_playing(&page));
    page.press(".").await;
    assert!(!is_playing(&page));
    assert_eq!(page.digest(), watched);

    // The label stays for as long as the page is paused, and that takes no frames.
    let frames = page.frames();
    page.advance(5_000).await;
    assert!(page.texts(".decision").concat().contains("wins"));
    assert_eq!(page.frames(), frames);
}

#[wasm_bindgen_test]
async fn break_it_can_skip_to_the_failure() {
    let page = Page::open("#tab=break-it").await;
    page.click_on("[data-rule=one-vote]").await;
    assert_eq!(page.count("[data-part=broken]"), 0);

    page.click("Skip to the failure").await;
    assert_eq!(page.count("[data-part=broken]"), 1);
}

#[wasm_bindgen_test]
async fn break_it_names_the_step_that_the_rule_prevents() {
    let page = Page::open("#tab=break-it").await;
    assert_eq!(page.count(".rules > section [data-rule]"), 11);
    assert_eq!(page.text(".more-rules > summary"), "46 more rules");

    page.click_on("[data-rule=one-vote]").await;
    page.wait_for_text("broke the rule: “S2 votes a second")
        .await;

    page.click("Enable rule").await;
    assert!(page.shows("prevents this step: “S2 votes a second"));
    assert_eq!(page.count(".modified"), 0);
}

#[wasm_bindgen_test]
async fn an_action_does_not_wait_for_a_label_to_be_read() {
    let page = Page::scenario("servers 3\nat 0s timeout 1\nat 1us crash 1\n").await;
    page.click("Play").await;
    page.advance(500).await;
    assert_eq!(page.count(".server.down"), 0, "the script waits");

    page.act("crash 1").await;
    assert_eq!(page.count(".server.down"), 1);
    assert!(is_playing(&page));
}

#[wasm_bindgen_test]
async fn captions_are_timed_where_there_is_no_next_button() {
    async fn check(page: Page) {
        load(
            &page,
            "servers 3\nat 1ms say \"Four words are here.\"\nat 2ms say \"Done.\"\n",
        )
        .await;
        page.api("speed(1)").await;
        page.api("play()").await;

        let shown_ms = page
            .advance_until(|| page.state()["caption"] == "Done.")
            .await;
        assert!((2_000..2_500).contains(&shown_ms), "{shown_ms}");
        page.wait_for_text("Done.").await;
    }

    check(Page::embed("scenario=leader-crash").await).await;
    check(Page::open("#v=2&scenario=leader-crash&present=1").await).await;
}

#[wasm_bindgen_test]
async fn with_reduced_motion_only_the_user_starts_playback() {
    for fragment in [
        "#tab=explore",
        "#tab=break-it&rule=one-vote",
        "#v=2&scenario=leader-crash&play=1",
    ] {
        let page = Page::open_on(Device::REDUCED_MOTION, fragment).await;
        assert!(!is_playing(&page), "{fragment}");
    }

    let page = Page::open_on(Device::REDUCED_MOTION, "").await;
    assert!(!is_playing(&page));
    page.click("Crash the leader").await;
    page.advance_until(|| page.texts(".message").concat().contains("vote?"))
        .await;
}
