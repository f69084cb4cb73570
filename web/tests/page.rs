//! Browser tests: the app mounts, responds to the JavaScript API, and requests animation frames
//! only when it has something to draw. User interactions are covered by the end-to-end tests in
//! `tools/e2e/`.

#![cfg(target_arch = "wasm32")]

use std::cell::Cell;
use std::rc::Rc;

use js_sys::{JSON, Promise, eval};
use raftworks_view::app::state::{AppState, Tab};
use raftworks_web::app::js_api;
use raftworks_web::player::Player;
use raftworks_web::{app, mount, platform};
use wasm_bindgen_futures::JsFuture;
use wasm_bindgen_test::{wasm_bindgen_test, wasm_bindgen_test_configure};
use web_sys::Element;

wasm_bindgen_test_configure!(run_in_browser);

/// Mounts the playground with a paused scenario, and waits for the first render.
async fn page(player: &Player) -> (Element, yew::AppHandle<app::App>) {
    let document = platform::document().expect("a document");
    let root = document.create_element("div").expect("an element");
    let body = document.body().expect("a body");
    body.append_child(&root).expect("a child");
    player.open_scenario("clean-election");
    let shown = Page {
        room: Room::Explore,
        ..Page::default()
    };
    let handle = mount(root.clone(), player.clone(), shown);
    player.start();
    frames().await;
    (root, handle)
}

/// Waits three frames, so that pending changes and their follow-up renders are drawn.
async fn frames() {
    for _ in 0..3 {
        let frame = Promise::new(&mut |done, _| {
            let window = platform::window().expect("a window");
            window.request_animation_frame(&done).expect("a frame");
        });
        JsFuture::from(frame).await.expect("a frame");
    }
}

/// Evaluates JavaScript and returns the result as JSON.
fn says(script: &str) -> String {
    let value = eval(script).expect("a script that runs");
    JSON::stringify(&value).expect("a value").into()
}

#[wasm_bindgen_test]
async fn what_scripts_do_is_seen() {
    let player = Player::new();
    let (root, handle) = page(&player).await;
    js_api::publish(&player);
    let leaders = || {
        let found = root.query_selector_all(".cluster .server path.body");
        found.expect("a selector").length()
    };
    assert_eq!(leaders(), 0);
    assert_eq!(
        says(
            "raftworks.step(3); raftworks.seekTime(600000); raftworks.step(-1); raftworks.state().servers.filter(s => s.role === 'leader').length"
        ),
        "1"
    );
    frames().await;
    assert_eq!(leaders(), 1);
    assert_eq!(says("raftworks.act('crash leader')"), "null");
    frames().await;
    assert_eq!(leaders(), 0);
    handle.destroy();
    root.remove();
}

#[wasm_bindgen_test]
async fn nothing_is_called_when_nothing_moves_or_nobody_is_there() {
    let player = Player::new();
    let (root, handle) = page(&player).await;
    let calls = Rc::new(Cell::new(0));
    let subscription = {
        let calls = Rc::clone(&calls);
        player.on_frame(Rc::new(move |_, _| calls.set(calls.get() + 1)))
    };
    let called = async || {
        let before = calls.get();
        frames().await;
        calls.get() > before
    };
    called().await;
    assert!(!called().await, "paused: no frame is asked for");
    player.play();
    assert!(called().await, "playing: frames are drawn");
    drop(subscription);
    assert!(!called().await, "a subscription ends when dropped");
    player.pause();
    handle.destroy();
    root.remove();
}
