//! Tests that dropped files are read as Windows saves them, or refused with the cause.

use serde_json::json;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::Page;

/// Drops a file on the page, and waits until the page has read it. `part` is a JavaScript
/// expression for its contents.
pub(crate) async fn drop_part(page: &Page, name: &str, part: &str) {
    let script = format!(
        r"state() && new Promise((resolve) => {{
            const {{ readAsText }} = FileReader.prototype;
            FileReader.prototype.readAsText = function (file) {{
                FileReader.prototype.readAsText = readAsText;
                this.addEventListener('loadend', () => resolve());
                readAsText.call(this, file);
            }};
            const dataTransfer = new DataTransfer();
            dataTransfer.items.add(new File([{part}], {}));
            const options = {{ dataTransfer, bubbles: true, cancelable: true }};
            const field = document.querySelector('[data-part=scenario-text]');
            (field ?? document.body).dispatchEvent(new DragEvent('drop', options));
        }})",
        json!(name)
    );
    page.api(&script).await;
}

async fn drop_bytes(page: &Page, name: &str, bytes: &[u8]) {
    drop_part(page, name, &format!("new Uint8Array({})", json!(bytes))).await;
}

/// Returns `text` with a byte order mark in UTF-8, UTF-16LE and UTF-16BE.
fn marked(text: &str) -> [Vec<u8>; 3] {
    let text = format!("\u{feff}{}", text.replace('\n', "\r\n"));
    [
        text.as_bytes().to_vec(),
        text.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        text.encode_utf16().flat_map(u16::to_be_bytes).collect(),
    ]
}

async fn explore() -> Page {
    let page = Page::open("#tab=explore").await;
    page.api("pause()").await;
    page
}

#[wasm_bindgen_test]
async fn a_scenario_with_a_byte_order_mark_opens() {
    for bytes in marked("servers 3\nat 0s say \"Café 🙂\"\n") {
        let page = explore().await;
        drop_bytes(&page, "a.raft", &bytes).await;
        assert_eq!(page.count(".cluster .server"), 3);
        page.wait_for_text("Café 🙂").await;
    }
}

#[wasm_bindgen_test]
async fn undecodable_bytes_are_named_with_their_line() {
    let page = explore().await;
    let digest = page.digest();
    drop_bytes(&page, "a.raft", b"servers 3\r\nat 1s write x=\xe9\r\n").await;
    assert!(page.shows("Line 2 of a.raft is not UTF-8 text."));
    drop_bytes(&page, "b.raft", b"\xff\xfe#\0\x00\xd8#\0").await;
    assert!(page.shows("Line 1 of b.raft is not UTF-8 text."));
    drop_bytes(&page, "c.png", b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR").await;
    assert!(page.shows("This file cannot be read as text."));
    assert_eq!(page.digest(), digest);

    drop_bytes(&page, "c.raft", "servers 3 # \u{fffd}\n".as_bytes()).await;
    assert_eq!(page.count(".cluster .server"), 3);
}

#[wasm_bindgen_test]
async fn a_large_scenario_is_not_cut_off() {
    let page = explore().await;
    let digest = page.digest();
    // The first mebibyte is a valid scenario.
    let contents =
        r"new Uint16Array([...'\ufeffservers 3'.padEnd(2 ** 19 + 1)].map((c) => c.charCodeAt()))";
    drop_part(&page, "a.raft", contents).await;
    assert!(page.shows("a.raft is too large. A scenario can have up to 1 MiB"));
    assert_eq!(page.digest(), digest);
}
