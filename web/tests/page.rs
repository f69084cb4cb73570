//! Browser tests: the app mounts, responds to the JavaScript API, and requests animation frames
//! only when it has something to draw. User interactions are covered by the end-to-end tests in
//! `tools/e2e/`.

use std::cell::Cell;
use std::rc::Rc;

use js_sys::{JSON, Promise, eval};
use raftworks_view::app::state::{AppState, Tab};
use raftworks_web::app::js_api;
use raftworks_web::player::Player;
use raftworks_web::{app, mount, platform};
use wasm_bindgen_futures::JsFuture;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::Element;

/// Mounts the playground with a paused scenario, and waits for the first render.
async fn mount_playground(player: &Player) -> (Element, yew::AppHandle<app::App>) {
    let document = platform::document().expect("document should exist");
    let root = document
        .create_element("div")
        .expect("div should be created");
    let body = document.body().expect("body should exist");
    body.append_child(&root).expect("root should be appended");
    player.open_scenario("clean-election");
    let state = AppState {
        tab: Tab::Explore,
        ..AppState::default()
    };
    let handle = mount(root.clone(), player.clone(), state);
    player.start();
    wait_for_render().await;
    (root, handle)
}

/// Waits three frames, so that pending changes and their follow-up renders are drawn.
async fn wait_for_render() {
    for _ in 0..3 {
        let frame = Promise::new(&mut |resolve, _| {
            let window = platform::window().expect("window should exist");
            window
                .request_animation_frame(&resolve)
                .expect("frame should be requested");
        });
        JsFuture::from(frame).await.expect("frame should fire");
    }
}

/// Evaluates JavaScript and returns the result as JSON.
fn eval_json(script: &str) -> String {
    let value = eval(script).expect("script should not throw");
    JSON::stringify(&value)
        .expect("result should be serializable")
        .into()
}

#[wasm_bindgen_test]
async fn js_api_calls_update_the_dom() {
    let player = Player::new();
    let (root, handle) = mount_playground(&player).await;
    js_api::install(&player);
    let leader_count = || {
        let found = root.query_selector_all(".cluster .server path.body");
        found.expect("selector should be valid").length()
    };
    assert_eq!(leader_count(), 0);
    assert_eq!(
        eval_json(
            "raftworks.step(3); raftworks.seekTime(600000); raftworks.step(-1); raftworks.state().servers.filter(s => s.role === 'leader').length"
        ),
        "1"
    );
    wait_for_render().await;
    assert_eq!(leader_count(), 1);
    assert_eq!(eval_json("raftworks.act('crash leader')"), "null");
    wait_for_render().await;
    assert_eq!(leader_count(), 0);
    handle.destroy();
    root.remove();
}

#[wasm_bindgen_test]
async fn no_frame_callbacks_when_paused_or_unsubscribed() {
    let player = Player::new();
    let (root, handle) = mount_playground(&player).await;
    let calls = Rc::new(Cell::new(0));
    let subscription = {
        let calls = Rc::clone(&calls);
        player.on_frame(Rc::new(move |_, _| calls.set(calls.get() + 1)))
    };
    let is_called = async || {
        let before = calls.get();
        wait_for_render().await;
        calls.get() > before
    };
    // Mounting draws frames of its own, which can come late on a busy machine. They must end.
    let (mut rounds, mut idle_rounds) = (0, 0);
    while idle_rounds < 5 {
        rounds += 1;
        assert!(rounds <= 30, "no frame should be drawn while paused");
        idle_rounds = if is_called().await {
            0
        } else {
            idle_rounds + 1
        };
    }
    player.play();
    assert!(is_called().await, "frames should be drawn while playing");
    drop(subscription);
    assert!(
        !is_called().await,
        "a dropped subscription should not be called"
    );
    player.pause();
    handle.destroy();
    root.remove();
}
