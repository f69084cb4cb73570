//! Tests the dialog for the user's captions, and the captions in a link, the editor and an embed.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::Page;

const TEXT_AREA: &str = "[data-part=caption-text]";
const AWKWARD: &str = "A \"**quote**\" <b>#1</b> 🎉\nSecond line.";

pub(crate) async fn open_form(page: &Page) {
    page.click_on("[data-menu=title] > summary").await;
    page.click("Add or edit a caption").await;
    page.wait_for_text("Caption at").await;
}

pub(crate) async fn save(page: &Page, text: &str) {
    let text = serde_json::to_string(text).unwrap();
    page.eval(&format!(
        "document.querySelector('{TEXT_AREA}').value = {text}"
    ));
    page.click_on("[data-action=save-caption]").await;
}

/// Returns a page that is paused after a crash, with a caption before the crash and one after it.
async fn captioned() -> Page {
    let page = Page::open("#tab=explore").await;
    page.api("pause()").await;
    page.skip(300).await;
    page.act("crash leader").await;
    page.api("seekTime(1600000)").await;
    let (digest, history) = (page.digest(), page.history());

    for (time_us, text) in [(1_500_000, AWKWARD), (700_000, "No fault yet.")] {
        page.api(&format!("seekTime({time_us})")).await;
        open_form(&page).await;
        save(&page, text).await;
        assert_eq!(page.state()["caption"], text);
    }

    page.api("seekTime(1600000)").await;
    assert_eq!((page.digest(), page.history()), (digest, history));
    assert_eq!(page.count("[data-part=branches]"), 0);
    page
}

#[wasm_bindgen_test]
async fn a_caption_is_shown_as_typed_and_survives_a_reload_and_the_editor() {
    let page = captioned().await;
    let digest = page.digest();
    page.advance(1_000).await;
    page.reload().await;
    assert_eq!(page.text(".sentence h1"), "A \"**quote**\" <b>#1</b> 🎉");
    assert_eq!(page.text(".sentence .more"), "Second line.");

    page.press("e").await;
    page.wait_for_text("Play scenario").await;
    page.click("Play scenario").await;
    page.api("pause()").await;
    page.api("seekTime(1600000)").await;
    assert_eq!(page.state()["caption"], AWKWARD);
    assert_eq!(page.digest(), digest);
    assert!(!page.history().is_empty());
}

#[wasm_bindgen_test]
async fn a_caption_is_edited_and_removed_from_the_list_and_that_is_undone() {
    let page = captioned().await;
    page.press("/").await;
    page.type_text("caption").await;
    page.press("Enter").await;
    page.wait_for_text("Caption at").await;
    assert!(page.has_focus_on(TEXT_AREA));

    page.click_on("[data-part=caption-row]:last-child").await;
    save(&page, &"x".repeat(501)).await;
    assert!(page.shows("This caption has 501 characters. The limit is 500."));
    save(&page, "Shorter.").await;
    assert_eq!(page.state()["caption"], "Shorter.");

    open_form(&page).await;
    page.click_on("[data-part=caption-row]:last-child").await;
    page.click("Remove caption").await;
    assert_eq!(page.state()["caption"], "No fault yet.");

    for text in ["Shorter.", AWKWARD] {
        page.press("u").await;
        assert_eq!(page.state()["caption"], text);
    }
}

#[wasm_bindgen_test]
async fn the_history_is_in_reach_while_a_script_narrates() {
    let page = Page::scenario("at 1s crash leader\nthen say \"Down.\"\nat 9s say \"End.\"\n").await;
    page.api("seekTime(2000000)").await;
    page.click_on("[data-tab=history]").await;
    assert!(
        page.history().concat().contains("rash"),
        "{:?}",
        page.history()
    );
}

#[wasm_bindgen_test]
async fn the_embed_starts_at_the_first_caption_and_steps_to_the_next() {
    let page = captioned().await;
    page.press("s").await;
    page.wait_for_text("Embed").await;
    let code = page.eval("document.querySelector('[data-part=embed-code]').value");
    let (_, link) = code.as_str().unwrap().split_once("link=\"").unwrap();
    let fragment = link.split('"').next().unwrap().replace("&amp;", "&");

    let embed = Page::embed(&format!("autoplay=0{fragment}")).await;
    assert_eq!(embed.text(".sentence h1"), "No fault yet.");
    assert!(embed.shows("1 of 2"));

    embed.click("Next").await;
    embed
        .advance_until(|| embed.state()["caption"] == AWKWARD)
        .await;
    embed.advance(3_000).await;
    assert_eq!(embed.state()["time_us"], 1_500_000);
    embed.click("Back").await;
    assert_eq!(embed.state()["caption"], "No fault yet.");
}
