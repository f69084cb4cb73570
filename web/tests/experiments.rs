//! Tests the experiments with which a user interrupts a chapter.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::playback::is_playing;
use crate::support::{Device, Page};

const CHAPTER: &str = "#tab=learn&v=2&scenario=log-replication&play=1";
const EXPERIMENT: &str = "[data-part=experiment]";
const CAPTION: &str = "[data-part=sentence]";

#[wasm_bindgen_test]
async fn a_write_pauses_a_chapter_also_after_a_reload() {
    let page = Page::open(CHAPTER).await;
    let before = (page.text(CAPTION), page.digest());

    page.click_server(1).await;
    page.click("Write here").await;
    assert_eq!(page.count(EXPERIMENT), 1);

    page.click("Pause").await;
    page.advance(2_000).await;
    page.reload().await;
    assert_eq!(page.count(EXPERIMENT), 1);

    page.click("Next").await;
    assert_eq!((page.text(CAPTION), page.digest()), before);
}

#[wasm_bindgen_test]
async fn an_experiment_runs_on_a_phone_and_can_be_paused() {
    let page = Page::open_on(Device::PHONE, CHAPTER).await;
    assert!(!page.has_control("Play"));

    page.click_server(1).await;
    page.click("Crash").await;
    page.advance_until(|| page.shows("term 2")).await;

    // A pause lasts through further actions.
    page.click("Pause").await;
    let paused_at = page.state()["time_us"].clone();
    page.click_server(1).await;
    page.click("Restart").await;
    page.advance(1_000).await;
    assert_eq!(page.state()["time_us"], paused_at);

    page.click("Play").await;
    assert!(is_playing(&page));

    page.click("Next").await;
    assert_eq!(page.count(EXPERIMENT), 0);
    assert!(!is_playing(&page) && !page.has_control("Play"));
}

#[wasm_bindgen_test]
async fn a_chapter_keeps_its_seed() {
    let page = Page::open(CHAPTER).await;
    let before = page.digest();
    page.press("Shift+R").await;
    assert_eq!(page.digest(), before);
}

#[wasm_bindgen_test]
async fn a_write_ends_the_captions_of_an_embed() {
    let page = Page::embed("scenario=log-replication&autoplay=0").await;
    page.click("Next").await;
    page.act("write x=7").await;
    page.api("play()").await;
    page.advance(5_000).await;
    assert!(is_playing(&page), "a caption would have paused it");
    assert!(!page.shows("appended x=3"));
}
