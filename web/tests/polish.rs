//! Tests that small things say what is true: the help for labels, refusals, the buttons of a
//! partition's sides, and the labs' texts.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{Device, Page};

const CITIES: &str = "servers 3\nserver 1 label \"Dublin\"\nserver 2 label \"São Paulo\"\n\
                      server 3 label \"Virginia\"\n";
const FROM_ZERO: &str =
    "servers 3\nserver 1 label \"S0\"\nserver 2 label \"S1\"\nserver 3 label \"S2\"\n";

async fn paused_explore(device: Device) -> Page {
    let page = Page::open_on(device, "#tab=explore").await;
    page.api("pause()").await;
    page
}

async fn open_lab(fragment: &str) -> Page {
    let page = Page::open(fragment).await;
    page.advance_until(|| page.count(".lab-result") == 1).await;
    page
}

#[wasm_bindgen_test]
async fn the_editor_helps_with_a_label_in_a_line() {
    let page = paused_explore(Device::LAPTOP).await;
    page.press("e").await;
    for (labels, server, help) in [
        (CITIES, "Virginia", "the label of server 3, so write “3”"),
        (FROM_ZERO, "S1", "“S1” means server 1"),
    ] {
        let text = format!("{labels}at 1s crash {server}\n");
        page.fill("Scenario source", &text).await;
        page.wait_for_text(help).await;
    }
}

#[wasm_bindgen_test]
async fn a_typed_line_with_a_label_is_told_the_number() {
    let page = Page::scenario(CITIES).await;
    page.press("/").await;
    for (line, help) in [
        ("crash Virginia", "the label of server 3, so write “3”"),
        ("isolate são paulo", "the label of server 2, so write “2”"),
    ] {
        page.fill("Search commands and answers", line).await;
        page.wait_for_text(help).await;
    }
}

#[wasm_bindgen_test]
async fn a_typed_number_that_is_another_servers_label_does_not_act() {
    let page = Page::scenario(FROM_ZERO).await;
    page.api("pause()").await;
    let digest = page.digest();

    page.press("/").await;
    page.fill("Search commands and answers", "crash S1").await;
    page.wait_for_text("“S1” means server 1, but it is the label of server 2")
        .await;
    page.press("Enter").await;
    page.advance(1_000).await;
    assert_eq!(page.digest(), digest);
}

#[wasm_bindgen_test]
async fn a_write_too_many_is_refused_in_a_sentence() {
    let page = paused_explore(Device::LAPTOP).await;
    page.act("crash 3 4 5").await;
    for _ in 0..17 {
        page.click_on("[data-command=write]").await;
    }
    let notice = page.text("[data-part=notice] > span");
    assert_eq!(
        notice,
        "This has no effect now: too many requests are pending."
    );
}

#[wasm_bindgen_test]
async fn a_new_cluster_has_no_request_to_resend() {
    let page = paused_explore(Device::LAPTOP).await;
    page.click_on("[data-key=client-0]").await;
    let disabled = "[data-control=send-again][aria-disabled=true]";
    assert!(page.text(disabled).starts_with("Resend request"));
}

#[wasm_bindgen_test]
async fn each_of_three_sides_can_be_written_to() {
    for device in [Device::LAPTOP, Device::PHONE] {
        let page = paused_explore(device).await;
        page.act("partition 1 | 2 3 | 4 5").await;
        let sides = ["S1", "S2 S3", "S4 S5"];
        let expected = sides.map(|side| format!("Read {side}"));
        assert_eq!(page.texts(".toolbar [data-command=read]"), expected);

        let is_whole = "[...document.querySelectorAll('.toolbar, .is-side > *')]
            .every((element) => element.scrollWidth <= element.clientWidth)";
        assert_eq!(page.eval(is_whole), true);

        for (position, action) in [(3, "near 4 from client 1"), (2, "near 2 from client 2")] {
            page.click_on(&format!(".is-side:nth-child({position}) > :first-child"))
                .await;
            let last = page.state()["last_action"].to_string();
            assert!(last.contains(action), "{last}");
        }
    }
}

#[wasm_bindgen_test]
async fn the_security_headline_keeps_a_time_with_its_unit() {
    let page = open_lab("#tab=security").await;
    let phrases = page.texts(".lab-result .phrase");
    let is_time = |phrase: &String| phrase.contains('.') && phrase.ends_with(" s");
    assert!(phrases.iter().any(is_time), "{phrases:?}");
}

#[wasm_bindgen_test]
async fn the_crdt_lab_says_why_its_picture_counts_more_likes() {
    let page = open_lab("#tab=crdt&application=likes").await;
    assert!(page.shows("The picture goes on counting each side’s requests"));
}
