//! Tests the Share dialog's preview and its Copy buttons. The end-to-end tests decode the files.

use serde_json::Value;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::Page;

/// Replaces the clipboard with one that keeps what it receives in `copied`, or refuses it.
fn fake_clipboard(page: &Page, is_allowed: bool) {
    page.eval(&format!(
        "window.copied = [];
         const write = async (content) => {{
             if (!{is_allowed}) throw new Error('refused');
             const type = content[0].types?.[0];
             window.eventOfWrite = window.event?.type;
             if (type !== 'text/plain') copied.push(type ?? content);
             else copied.push(await (await content[0].getType(type)).text());
         }};
         Object.defineProperty(navigator, 'clipboard', {{ value: {{ write, writeText: write }} }});
         null"
    ));
}

fn last_copied(page: &Page) -> Value {
    page.eval("copied.at(-1)")
}

fn alt_text(page: &Page) -> String {
    let text = page.eval("document.querySelector('[data-part=preview]').alt");
    text.as_str().unwrap().to_owned()
}

async fn share_after_crash(is_allowed: bool) -> Page {
    let page = Page::scenario("servers 3\nat 1ms timeout 1").await;
    fake_clipboard(&page, is_allowed);
    page.skip(300).await;
    page.act("crash 1").await;
    page.skip(10).await;
    page.click("Share").await;
    page.wait_for_text("It plays to the playhead").await;
    page
}

#[wasm_bindgen_test]
async fn share_copies_the_link_and_each_button_copies_its_own_content() {
    let page = share_after_crash(true).await;
    let value = |part| {
        page.eval(&format!(
            "document.querySelector('[data-part={part}]').value"
        ))
    };
    page.wait_for_text("Link copied.").await;
    assert_eq!(last_copied(&page), value("link"));
    // Safari refuses a write at any later time.
    assert_eq!(page.eval("eventOfWrite"), "click");

    page.click_on(".more-links > summary").await;
    for part in ["link-from-start", "embed-code", "frame-code", "link"] {
        let button = format!("[data-action=copy-{part}]");
        page.click_on(&button).await;
        assert_eq!(last_copied(&page), value(part));
        assert_eq!(page.text(&button), "Copied");
    }

    page.click("Copy picture").await;
    page.wait_for_text("Picture copied.").await;
    assert_eq!(last_copied(&page), "image/png");

    page.click("Copy alt text").await;
    assert_eq!(last_copied(&page), alt_text(&page));
    assert!(
        alt_text(&page).contains("S1 is down."),
        "{}",
        alt_text(&page)
    );
}

#[wasm_bindgen_test]
async fn a_refused_copy_offers_another_way() {
    let page = share_after_crash(false).await;
    assert!(page.shows("Copy this link."));

    page.click_on("[data-action=copy-embed-code]").await;
    assert!(page.has_focus_on("[data-part=embed-code]"));

    page.click("Copy picture").await;
    page.wait_for_text("Download the PNG instead.").await;
    page.click("Copy alt text").await;
    page.wait_for_text(&alt_text(&page)).await;
}

#[wasm_bindgen_test]
async fn a_canvas_that_hides_its_pixels_gives_no_picture() {
    // The first browser adds noise to each pixel, and the second returns a pattern.
    for (change, expected) in [
        ("(byte) => byte ^ 1", "Picture copied."),
        ("() => 77", "Download the"),
    ] {
        let page = share_after_crash(true).await;
        page.eval(&format!(
            "const {{ prototype }} = CanvasRenderingContext2D;
             const {{ getImageData }} = prototype;
             prototype.getImageData = function (...area) {{
                 const image = getImageData.apply(this, area);
                 image.data.set(image.data.map({change}));
                 return image;
             }};
             navigator.clipboard.write = ([item]) => item.getType('image/png');
             null"
        ));
        page.click("Copy picture").await;
        page.wait_for_text(expected).await;
    }
}

#[wasm_bindgen_test]
async fn choosing_a_start_previews_its_animation() {
    let page = share_after_crash(true).await;
    let chosen = "document.querySelector('[data-part=animation-start]').selectedOptions[0].text";
    assert_eq!(page.eval(chosen), "0.300 s · Crash: S1");
    assert!(alt_text(&page).starts_with("A Raft cluster of 3 servers at 0.310 s."));

    page.fill("From", "The start of the run").await;
    let subject = "An animation of a Raft cluster, from 0.000 s to 0.310 s.";
    page.advance_until(|| alt_text(&page).starts_with(subject))
        .await;

    page.click("Copy picture").await;
    page.wait_for_text("Picture copied.").await;
    assert!(alt_text(&page).starts_with("A Raft cluster"));
}

#[wasm_bindgen_test]
async fn share_leads_to_the_captions_and_shows_them() {
    let page = share_after_crash(true).await;
    page.click_on("[data-command=open-captions]").await;
    page.wait_for_text("Caption at").await;
    page.eval("document.querySelector('[data-part=caption-text]').value = 'S1 is *gone*.'");
    page.click_on("[data-action=save-caption]").await;

    page.click("Share").await;
    page.wait_for_text("It plays to the playhead").await;
    assert!(alt_text(&page).ends_with("S1 is *gone*."));
}

#[wasm_bindgen_test]
async fn the_search_finds_share_and_a_run_for_the_projector() {
    for (query, command) in [
        ("export", "Share this run"),
        ("video", "Share this run"),
        ("offline", "Use offline"),
        ("projector", "Random faults"),
    ] {
        let page = Page::open("#tab=explore").await;
        page.press("/").await;
        page.advance_until(|| page.count(".palette input") == 1)
            .await;
        page.type_text(query).await;
        assert!(page.text(".palette ul").contains(command), "{query}");
    }
}

#[wasm_bindgen_test]
async fn a_run_that_has_not_begun_has_a_picture_but_no_animation() {
    let page = Page::scenario("servers 3").await;
    page.click("Share").await;
    page.wait_for_text("Play the run first.").await;
    assert!(page.has_control("PNG"));
    assert_eq!(page.count("[data-action=save-gif]:disabled"), 1);
}

#[wasm_bindgen_test]
async fn a_lab_shares_its_inputs_and_no_run() {
    let page = Page::open("#tab=fault-tolerance").await;
    page.click("Share").await;
    page.wait_for_text("It opens this page with its inputs.")
        .await;
    assert_eq!(page.count("[data-part=preview]"), 0);
}

#[wasm_bindgen_test]
async fn share_says_what_a_run_lacks_to_be_a_figure() {
    let page = share_after_crash(true).await;
    page.click_on("[data-action=save-figure]").await;
    page.wait_for_text("needs at least two").await;
    assert_eq!(page.count("[data-part=figure-code]"), 0);
}
