//! Tests that a lab answers for the values in its fields, even if they change between two renders.

use serde_json::{Value, json};
use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::Page;

/// The steps of a user, as functions. None of them lets the page render.
const STEPS: &str = r"
    const field = (name) => document.querySelector(`[name=${name}]`);
    const send = (name, type) => field(name).dispatchEvent(new Event(type, { bubbles: true }));
    const enter = (name, text) => {
        field(name).value = text;
        send(name, 'input');
        send(name, 'change');
    };
    const choose = (name, index) => enter(name, field(name).options[index].value);
    const press = (selector) => document.querySelector(selector).click();
    const preset = (index) => press(`.lab-presets > :nth-child(${index + 1})`);";

async fn open(lab: &str) -> Page {
    let page = Page::open(&format!("#tab={lab}")).await;
    page.advance_until(|| page.count(".lab-page") == 1).await;
    page
}

/// Performs `steps` without a render in between, and then lets the page render.
async fn perform(page: &Page, steps: &[&str]) {
    page.api(&format!("state(); {{ {STEPS} {}; null }}", steps.join(";")))
        .await;
}

/// Returns the fields, the answer and the link.
async fn shown(page: &Page) -> Value {
    page.advance(1_000).await;
    json!([
        page.eval("[...document.querySelectorAll('.lab-inputs [name]')].map((it) => it.value)"),
        page.text("[data-part=answer]"),
        page.eval("location.hash"),
    ])
}

#[wasm_bindgen_test]
async fn two_quick_changes_have_the_effect_of_two_slow_ones() {
    const DOWNTIME: &str = "enter('server-downtime', '3%')";
    const FAIL_1: &str = "press('[data-server=\"1\"]')";
    // The invalid number of servers saves the time of measuring.
    for (lab, steps) in [
        ("fault-tolerance", [DOWNTIME, "preset(1)"]),
        ("fault-tolerance", ["preset(0)", DOWNTIME]),
        ("fault-tolerance", [DOWNTIME, FAIL_1]),
        ("fault-tolerance", [FAIL_1, "press('[data-site=B]')"]),
        ("fault-tolerance", [FAIL_1, FAIL_1]),
        ("fault-tolerance", ["enter('voters', '1,2,3')", "preset(2)"]),
        ("failover&servers=x", ["enter('disk', '9ms')", "preset(0)"]),
        (
            "performance&servers=x",
            ["enter('load', '50')", "choose('vary', 1)"],
        ),
        (
            "crdt",
            ["choose('application', 1)", "choose('partition-ms', 0)"],
        ),
        (
            "security",
            ["choose('attack', 3)", "choose('protection', 0)"],
        ),
    ] {
        let page = open(lab).await;
        for step in steps {
            perform(&page, &[step]).await;
        }
        let expected = shown(&page).await;
        drop(page);

        let page = open(lab).await;
        perform(&page, &steps).await;
        assert_eq!(shown(&page).await, expected, "{lab}: {steps:?}");
    }
}

#[wasm_bindgen_test]
async fn leaving_a_field_stores_its_text_without_a_change_event() {
    let page = open("fault-tolerance&server-downtime=3").await;
    page.eval("document.querySelector('[name=server-downtime]').focus()");
    let type_in = |text| {
        format!("field('server-downtime').value = '{text}'; send('server-downtime', 'input')")
    };

    perform(&page, &[&type_in("3%")]).await;
    page.advance_until(|| page.count("#lab-error") == 0).await;
    perform(&page, &[&type_in("3"), "send('server-downtime', 'blur')"]).await;
    assert_eq!(page.count("#lab-error"), 1);
}

#[wasm_bindgen_test]
async fn explore_opens_the_cluster_that_was_just_entered() {
    let page = open("fault-tolerance").await;
    let steps = [
        "enter('voters', '1,2,3')",
        "press('[data-command=open-in-explore]')",
    ];
    perform(&page, &steps).await;
    page.advance_until(|| page.count(".cluster .server") > 0)
        .await;
    assert_eq!(page.count(".cluster .server"), 3);
}

#[wasm_bindgen_test]
async fn two_quick_presses_pause_and_resume_the_comparison() {
    let page = open("crdt").await;
    perform(&page, &["press('[data-command=play-comparison]')"; 2]).await;
    let before = page.text(".crdt-time > span");
    page.advance(500).await;
    assert_ne!(page.text(".crdt-time > span"), before);
}

#[wasm_bindgen_test]
async fn sizes_in_place_of_sites_are_named_as_the_cause() {
    let page = open("fault-tolerance").await;
    for (sizes, meant) in [("3|2", "1,2,3 | 4,5"), ("2,2,1", "1,2 | 3,4 | 5")] {
        page.fill("Sites", sizes).await;
        let answer = page.text("[data-part=answer]");
        let advice = format!("server IDs, not counts: for sites of those sizes, write {meant}.");
        assert!(answer.contains(&advice), "{answer}");
    }
}
