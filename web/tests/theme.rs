//! Tests that the theme switch takes effect at once, and is remembered.

use serde_json::Value;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::Page;

const STORED: &str = "localStorage.getItem('raftworks-theme')";

fn page_color(page: &Page) -> Value {
    page.eval("getComputedStyle(document.documentElement).getPropertyValue('--page')")
}

async fn switch_theme(page: &Page) {
    page.click_on("[data-menu=more] > summary").await;
    page.click("Switch theme").await;
}

#[wasm_bindgen_test]
async fn each_press_switches_the_theme_and_a_reload_keeps_it() {
    let page = Page::open("#tab=explore").await;
    let system = page_color(&page);

    switch_theme(&page).await;
    let other = page_color(&page);
    assert_ne!(other, system);
    page.reload().await;
    assert_eq!(page_color(&page), other);

    page.click("Share").await;
    page.wait_for_text("Copy picture").await;
    let picture =
        page.eval("decodeURIComponent(document.querySelector('[data-part=preview]').src)");
    let attribute = format!("data-theme={}", page.eval(STORED));
    assert!(picture.as_str().unwrap().contains(&attribute));
    page.press("Escape").await;

    switch_theme(&page).await;
    assert_eq!(page_color(&page), system);
    assert_eq!(page.eval(STORED), Value::Null);
}

#[wasm_bindgen_test]
async fn a_paused_sequence_diagram_follows_the_switch_and_another_tab() {
    let page = Page::scenario("servers 3").await;
    page.click("Sequence").await;
    let background = || {
        page.eval(
            "const canvas = document.querySelector('.diagram canvas');
             const { data } = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height);
             const counts = new Map();
             for (const color of new Uint32Array(data.buffer)) counts.set(color, (counts.get(color) ?? 0) + 1);
             [...counts].sort((a, b) => b[1] - a[1])[0][0]",
        )
    };
    let before = background();

    switch_theme(&page).await;
    assert_ne!(background(), before);

    page.eval(
        "localStorage.removeItem('raftworks-theme');
         dispatchEvent(new StorageEvent('storage', { key: 'raftworks-theme' }))",
    );
    page.advance(100).await;
    assert_eq!(background(), before);
}

#[wasm_bindgen_test]
async fn an_embed_does_not_store_its_theme() {
    let page = Page::embed("scenario=leader-crash&theme=dark").await;
    assert_eq!(page.eval("document.documentElement.dataset.theme"), "dark");
    assert_eq!(page.eval("localStorage.length"), 0);
}
