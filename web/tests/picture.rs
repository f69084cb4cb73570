//! Watches the cluster view as a viewer would: the words of messages, the labels of decisions, walls
//! and logs.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{Device, FRAME_MS, Page};

/// S1 leads, and has committed its no-op entry by [`SETTLED_US`].
const CLUSTER: &str = "servers 5\nat 1ms timeout 1\n";
const SETTLED_US: u64 = 260_000;

const REQUEST: &str = ".message.worded.request";
const AGREEMENT: &str = ".message.worded.agreement";
const REFUSAL: &str = ".message.worded.refusal";
const LOST: &str = ".message.worded.lost";

#[wasm_bindgen_test]
async fn an_election_can_be_read_without_captions() {
    let page = cluster(Device::LAPTOP).await;
    page.act("crash 1").await;
    page.act("timeout 2").await;
    page.api("play()").await;

    assert_lasts(&page, 1_000, || says(&page, REQUEST, "vote?")).await;
    page.advance_until(|| label(&page, 3).contains("votes for S2"))
        .await;
    page.advance_until(|| says(&page, AGREEMENT, "yes")).await;
    assert_lasts(&page, 1_200, || {
        label(&page, 2).contains("wins with 3 of 5 votes")
    })
    .await;
    assert_eq!(page.count(REFUSAL), 0);
}

#[wasm_bindgen_test]
async fn a_write_travels_as_a_cell_and_is_committed() {
    let page = cluster(Device::LAPTOP).await;
    page.act("write x=7 to 1").await;
    page.api("play()").await;

    let is_in_log = |id: u64| says(&page, &format!("[data-key=log-{id}]"), "x=7");
    page.advance_until(|| is_in_log(1) && says(&page, REQUEST, "x=7"))
        .await;
    assert!(!is_in_log(2));

    page.advance_until(|| says(&page, AGREEMENT, "stored"))
        .await;
    page.advance_until(|| label(&page, 1).contains("commits"))
        .await;
    page.advance_until(|| says(&page, ".cluster", "succeeded"))
        .await;
    assert!((1..=5).all(is_in_log));
}

#[wasm_bindgen_test]
async fn a_refusal_gives_its_reason() {
    let page = cluster(Device::LAPTOP).await;
    page.act("crash 5").await;
    page.act("write x=7 to 1").await;
    page.api("seekTime(5e5)").await;

    for action in ["crash 1", "restart 5", "timeout 5"] {
        page.act(action).await;
    }
    page.api("play()").await;

    page.advance_until(|| label(&page, 2).contains("refuses: S5’s log"))
        .await;
    assert_lasts(&page, 1_000, || says(&page, REFUSAL, "no: log is")).await;
    assert_eq!(page.count(AGREEMENT), 0);
}

#[wasm_bindgen_test]
async fn a_partition_has_one_wall_at_which_messages_die() {
    let page = cluster(Device::LAPTOP).await;
    page.act("partition 1 3 | rest").await;
    assert_eq!(page.count(".wall"), 1);

    let (_, wall_y) = center(&page, ".wall");
    let is_above = |id: u64| center(&page, &format!("[data-key=server-{id}]")).1 < wall_y;
    let with_leader: Vec<u64> = (1..=5).filter(|id| is_above(*id) == is_above(1)).collect();
    assert_eq!(with_leader, [1, 3]);

    page.act("write x=7 to 1").await;
    page.api("play()").await;
    page.advance_until(|| says(&page, LOST, "x=7")).await;
    let distance = (center(&page, LOST).1 - wall_y).abs();
    assert!(distance < 40.0, "it died {distance} px from the wall");
    assert_lasts(&page, 800, || says(&page, LOST, "x=7")).await;
    assert!(!says(&page, "[data-key=log-2]", "x=7"));

    page.act("heal").await;
    assert_eq!(page.count(".wall"), 0);
}

#[wasm_bindgen_test]
async fn a_link_between_followers_can_be_selected_and_cut() {
    let page = cluster(Device::LAPTOP).await;
    page.click_on("[data-key=link-2-4]").await;
    page.press("c").await;
    assert_eq!(page.state()["cut"].to_string(), "[[2,4],[4,2]]");
    assert_eq!(page.count("[data-key=link-2-4].cut"), 1);
}

#[wasm_bindgen_test]
async fn the_window_of_a_long_log_follows_its_end_and_can_be_moved() {
    let text = format!("{CLUSTER}at 100ms every 100ms write x=1 to 1\n");
    let page = Page::scenario_on(Device::PHONE, &text).await;
    page.api("seekTime(3090000)").await;
    let indexes = || page.texts("[data-key=log-head] .index");
    let at_end = indexes();
    assert!(at_end.contains(&"31".to_owned()), "{at_end:?}");

    // The same keys otherwise move the playhead.
    let digest = page.digest();
    page.eval("document.querySelector('[data-key=log-head]').focus()");
    page.press("ArrowLeft").await;
    assert_eq!(indexes()[1], at_end[0]);

    page.press("Home").await;
    assert_eq!(indexes()[0], "1");
    assert!(says(&page, "[data-key=log-3]", "no-op"));
    assert_eq!(page.digest(), digest);
}

#[wasm_bindgen_test]
async fn a_drag_or_the_wheel_moves_the_logs_and_a_button_leads_back() {
    let page = Page::scenario(&format!("{CLUSTER}at 100ms every 100ms write x=1 to 1\n")).await;
    page.api("seekTime(3090000)").await;

    let first_index = || {
        page.text("[data-key=log-head] .index")
            .parse::<u64>()
            .unwrap()
    };
    let (x, y) = center(&page, "[data-key=log-3]");
    let send = |interface: &str, name: &str, fields: &str| {
        let event =
            format!("new {interface}('{name}', {{ bubbles: true, clientY: {y}, {fields} }})");
        page.eval(&format!(
            "document.querySelector('.cluster').dispatchEvent({event})"
        ));
    };

    // A column is about 50 px wide.
    let at_end = first_index();
    for (name, x) in [
        ("pointerdown", x),
        ("pointermove", x + 100.0),
        ("click", x + 100.0),
    ] {
        send(
            "PointerEvent",
            name,
            &format!("clientX: {x}, buttons: 1, detail: 1"),
        );
    }
    assert_eq!(first_index(), at_end - 2);

    send(
        "WheelEvent",
        "wheel",
        &format!("clientX: {x}, deltaX: -100"),
    );
    assert_eq!(first_index(), at_end - 4);

    page.click_on("[data-key=log-head] .words").await;
    assert_eq!(first_index(), at_end);
    assert_eq!(page.count(".server.chosen"), 0, "a drag selects nothing");
}

#[wasm_bindgen_test]
async fn with_reduced_motion_the_same_words_appear_and_nothing_slides() {
    for device in [Device::LAPTOP, Device::REDUCED_MOTION] {
        let page = cluster(device).await;
        page.act("timeout 2").await;
        page.api("play()").await;
        page.advance_until(|| says(&page, REQUEST, "vote?")).await;

        let start = center(&page, REQUEST);
        page.advance(800).await;
        assert_eq!(center(&page, REQUEST) == start, device.reduced_motion);
        page.advance_until(|| says(&page, AGREEMENT, "yes")).await;
        page.advance_until(|| label(&page, 2).contains("wins"))
            .await;
    }
}

#[wasm_bindgen_test]
async fn a_paused_frame_explains_itself_after_a_rewind() {
    let page = cluster(Device::LAPTOP).await;
    page.api("seekTime(6000)").await;
    assert!(says(&page, REQUEST, "vote?"));
    assert!(label(&page, 1).contains("times out"));
    assert!(!says(&page, ".decision", "wins"));
}

#[wasm_bindgen_test]
async fn with_reduced_motion_nothing_starts_by_itself() {
    let page = Page::open_on(Device::REDUCED_MOTION, "").await;
    assert_eq!(page.state()["playing"], false);
    page.click("Explore").await;
    assert_eq!(page.state()["playing"], false);
}

#[wasm_bindgen_test]
async fn words_fit_their_shapes_in_any_font() {
    let page = cluster(Device::LAPTOP).await;
    page.act("write x=8 to 1").await;
    page.api("seekTime(600000)").await;
    page.act("timeout 2").await;
    page.api("seekTime(605000)").await;
    assert!(says(&page, REQUEST, "vote?"));

    for font in ["DejaVu Sans, Verdana", "Liberation Sans, Arial"] {
        let overflowing = page.eval(&format!(
            "document.querySelector('.cluster').style.fontFamily = '{font}';
             const room = text => text.parentNode.querySelector('.plate, .cell').getBBox().width;
             [...document.querySelectorAll('.cluster :is(.words, .cell-n)')]
                 .filter(text => text.getBBox().width > room(text))
                 .map(text => text.textContent).join()"
        ));
        assert_eq!(overflowing, "", "{font}");
    }
}

#[wasm_bindgen_test]
async fn the_picture_grows_with_a_large_window() {
    let edge = |page: &Page, selector: &str, name: &str| {
        let script = format!("document.querySelector('{selector}').getBoundingClientRect().{name}");
        page.eval(&script).as_f64().unwrap()
    };
    let laptop = cluster(Device::LAPTOP).await;
    let large = cluster(Device {
        width: 1920,
        height: 1080,
        ..Device::LAPTOP
    })
    .await;

    assert!(edge(&large, ".log .cell", "height") > edge(&laptop, ".log .cell", "height"));
    assert!(edge(&large, ".narration", "right") < edge(&large, ".stage", "left"));
    assert_eq!(large.eval("document.documentElement.scrollHeight"), 1080);
}

/// Opens [`CLUSTER`], paused once it has settled.
async fn cluster(device: Device) -> Page {
    let page = Page::scenario_on(device, CLUSTER).await;
    page.api(&format!("seekTime({SETTLED_US})")).await;
    page
}

fn says(page: &Page, selector: &str, words: &str) -> bool {
    page.texts(selector).iter().any(|text| text.contains(words))
}

fn label(page: &Page, server: u64) -> String {
    page.text(&format!("[data-key=status-{server}] .decision"))
}

/// Returns the center of the first match, in CSS pixels.
fn center(page: &Page, selector: &str) -> (f64, f64) {
    let point = page.eval(&format!(
        "const box = document.querySelector('{selector}').getBoundingClientRect();
         [box.x + box.width / 2, box.y + box.height / 2]"
    ));
    serde_json::from_value(point).unwrap()
}

/// Waits until something is shown, and checks that it stays for `min_ms`, to within a frame.
async fn assert_lasts(page: &Page, min_ms: u32, is_shown: impl Fn() -> bool) {
    page.advance_until(&is_shown).await;
    for shown_ms in (FRAME_MS..min_ms).step_by(FRAME_MS as usize) {
        page.advance(FRAME_MS).await;
        assert!(is_shown(), "it was gone after {shown_ms} ms");
    }
}
