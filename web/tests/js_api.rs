//! Tests `window.raftworks`, and that a paused page does no work.

use serde_json::json;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::Page;

#[wasm_bindgen_test]
async fn calls_update_the_page() {
    let page = Page::open("").await;
    page.api("open('servers 7')").await;
    assert_eq!(page.count(".cluster .server"), 7);
    assert_eq!(page.count(".server.leader"), 0);

    page.api("seekTime(1e6)").await;
    assert_eq!(page.state()["time_us"], 1_000_000);
    assert_eq!(page.count(".server.leader"), 1);

    page.act("crash leader").await;
    assert_eq!(page.count(".server.down"), 1);

    page.api("step(-1)").await;
    assert_eq!(page.count(".server.down"), 0);
}

#[wasm_bindgen_test]
async fn the_seed_decides_the_run() {
    let page = Page::scenario("servers 3").await;
    let mut digests = Vec::new();
    for restart in ["restart(5)", "restart()", "restart(6)"] {
        page.api(restart).await;
        page.api("seek(100)").await;
        digests.push(page.digest());
    }

    assert_eq!(digests[0], digests[1]);
    assert_ne!(digests[0], digests[2]);
    assert_eq!(page.state()["seed"], "6");
}

#[wasm_bindgen_test]
async fn speed_sets_a_fixed_rate() {
    let page = Page::scenario("servers 3").await;
    page.api("speed(0.5)").await;
    page.api("play()").await;
    page.advance(1_000).await;
    page.api("toggle()").await;
    page.advance(1_000).await;

    let time_us = page.state()["time_us"].as_u64().unwrap();
    assert!(time_us.abs_diff(500_000) <= 1, "{time_us}");
}

#[wasm_bindgen_test]
async fn bad_arguments_are_reported_and_change_nothing() {
    let page = Page::scenario("servers 3").await;
    page.api("seek(50)").await;
    let before = page.state();

    let error = page.api(r"open('servers 3\nat 1s crsh 2')").await;
    assert_eq!(json!([error["line"], error["column"]]), json!([2, 7]));

    for call in ["act('crsh 2')", "act('crash 9')"] {
        assert!(page.api(call).await["message"].is_string(), "{call}");
    }

    for (call, expected) in [
        ("seek(-1)", "non-negative integer"),
        ("seekTime('soon')", "non-negative integer"),
        ("speed(0)", "positive number"),
        ("act(3)", "must be a string"),
        ("open('#v=9&scenario=leader-crash')", "version"),
    ] {
        let thrown = page.eval(&format!(
            "try {{ raftworks.{call} }} catch (e) {{ e.message }}"
        ));
        assert!(thrown.to_string().contains(expected), "{call}: {thrown}");
    }

    assert_eq!(page.state(), before);
}

#[wasm_bindgen_test]
async fn a_paused_page_runs_no_frames() {
    for fragment in ["", "#tab=explore", "#tab=break-it"] {
        assert_idle_when_paused(&Page::open(fragment).await).await;
    }
    assert_idle_when_paused(&Page::embed("scenario=leader-crash").await).await;
}

/// Pauses while a label is new and servers are changing seats, either of which could ask for frames.
async fn assert_idle_when_paused(page: &Page) {
    page.act("crash 2").await;
    page.act("partition 1 3 | rest").await;
    let before_playing = page.frames();
    page.advance(200).await;
    assert!(page.frames() > before_playing);

    page.api("pause()").await;
    let at_pause = page.frames();
    page.advance(5_000).await;
    assert_eq!(page.frames(), at_pause);
}
