//! Checks that only what the user has done counts as their progress in the course.

use raftworks_view::scenarios::{chapter_count, chapter_file};
use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{Device, Page};

const NEXT: &str = "[data-command=next-step]";
const STEP: &str = "[data-part=step]";
const RESUME: &str = "[data-command=start-course]";
const SKIPPED: &str = "[data-part=skipped]";
const COMPLETE: &str = "You have completed the course.";
/// The most presses of Next that a chapter may take.
const MAX_PRESSES: usize = 60;

fn key(chapter: usize) -> &'static str {
    chapter_file(chapter).unwrap().key
}

/// Returns the fragment of a chapter's short address, to which the search and other pages link.
fn address(chapter: usize) -> String {
    format!("#tab=learn&v=2&play=1&scenario={}", key(chapter))
}

/// Returns the fragment of a chapter, as the contents have it.
fn start(chapter: usize) -> String {
    format!("{}&resume=1", address(chapter))
}

/// Returns the fragment of a step, as the search has it.
fn link(chapter: usize, step: usize) -> String {
    format!("{}&step={step}", address(chapter))
}

fn finished_chapters(page: &Page) -> Vec<usize> {
    let is_finished = |&chapter: &usize| {
        let name = key(chapter);
        page.eval(&format!(
            "localStorage.getItem('raftworks-finished-{name}')"
        )) == "1"
    };
    (1..=chapter_count()).filter(is_finished).collect()
}

fn store(page: &Page, key: &str, value: &str) {
    page.eval(&format!("void localStorage.setItem('{key}', '{value}')"));
}

fn step(page: &Page) -> usize {
    page.text(STEP).split(' ').next().unwrap().parse().unwrap()
}

async fn next_until(page: &Page, condition: impl Fn() -> bool) {
    for _ in 0..MAX_PRESSES {
        if page.state()["playing"] == false && condition() {
            return;
        }
        page.click_on(NEXT).await;
    }
    panic!("Next never led there: {}", page.text(".player"));
}

async fn next_to_end(page: &Page) {
    next_until(page, || page.count("[data-part=chapter-end]") == 1).await;
}

/// Checks the chapter and the step with which the first screen continues.
async fn assert_place(page: &Page, chapter: usize, expected_step: usize) {
    page.visit("").await;
    assert_eq!(
        page.text(RESUME),
        format!("Continue with chapter {chapter}")
    );
    page.click_on(RESUME).await;
    assert!(
        page.text("[data-part=where]")
            .contains(chapter_file(chapter).unwrap().title())
    );
    assert_eq!(step(page), expected_step);
}

#[wasm_bindgen_test]
async fn going_back_into_a_chapter_does_not_finish_it() {
    let page = Page::open(&start(5)).await;
    page.click("Back").await;
    assert_eq!(page.count("[data-part=chapter-end]"), 1);
    page.click_on(NEXT).await;
    assert_eq!(finished_chapters(&page), [0; 0]);
}

#[wasm_bindgen_test]
async fn the_end_of_the_last_chapter_is_not_the_end_of_the_course() {
    let page = Page::open(&link(11, 3)).await;
    next_to_end(&page).await;
    assert_eq!(finished_chapters(&page), [0; 0]);

    page.visit(&start(11)).await;
    store(&page, "raftworks-finished-consensus", "1");
    next_until(&page, || page.count("[data-part=recap]") == 1).await;
    assert_eq!(finished_chapters(&page), [1, 11]);
    assert!(!page.shows(COMPLETE));
    assert_place(&page, 2, 1).await;
}

#[wasm_bindgen_test]
async fn stored_progress_counts_toward_the_course() {
    let page = Page::open("").await;
    for chapter in 1..=10 {
        store(&page, &format!("raftworks-finished-{}", key(chapter)), "1");
    }
    store(&page, "raftworks-chapter", key(11));

    assert_place(&page, 11, 1).await;
    next_until(&page, || page.count("[data-part=recap]") == 1).await;
    assert!(page.shows(COMPLETE));
}

#[wasm_bindgen_test]
async fn a_chapter_continues_at_its_step_whatever_was_looked_up() {
    let page = Page::open(&start(1)).await;
    next_until(&page, || step(&page) == 2).await;
    assert_place(&page, 1, 2).await;
    next_to_end(&page).await;

    page.visit(&start(5)).await;
    next_until(&page, || step(&page) == 4).await;
    for (chapter, found) in [(1, 1), (3, 1), (4, 2), (5, 2), (5, 6)] {
        page.visit(&link(chapter, found)).await;
        next_until(&page, || step(&page) == found + 1).await;
    }
    page.visit(&start(1)).await;
    next_until(&page, || step(&page) == 2).await;
    page.navigate(&link(2, 1)).await;
    page.navigate(&link(5, 5)).await;

    assert_place(&page, 5, 4).await;
    next_to_end(&page).await;
    assert_eq!(finished_chapters(&page), [1, 5]);
    assert_place(&page, 6, 1).await;
}

/// Returns a page whose user has gone through chapter 5 up to `place`.
async fn in_chapter_5(place: usize) -> Page {
    let page = Page::open(&start(5)).await;
    next_until(&page, || step(&page) == place).await;
    page
}

async fn read_on(page: &Page, chapter: usize) {
    let title = chapter_file(chapter).unwrap().title();
    assert!(page.text("[data-part=where]").contains(title));
    let found = step(page);
    next_until(page, || step(page) == found + 1).await;
}

#[wasm_bindgen_test]
async fn no_link_to_a_chapter_moves_the_place() {
    let page = in_chapter_5(4).await;
    page.navigate(&address(3)).await;
    read_on(&page, 3).await;
    assert_place(&page, 5, 4).await;

    page.visit(&address(2)).await;
    read_on(&page, 2).await;
    page.advance(1_000).await;
    page.reload().await;
    read_on(&page, 2).await;

    // The lookup continues into the next chapter.
    next_to_end(&page).await;
    page.click_on(NEXT).await;
    next_until(&page, || step(&page) == 3).await;
    assert_place(&page, 5, 4).await;
    assert_eq!(finished_chapters(&page), [2]);

    // So does one that starts at the end of the user's own chapter.
    page.navigate(&link(5, 9)).await;
    page.click_on(NEXT).await;
    read_on(&page, 6).await;
    assert_place(&page, 5, 4).await;
}

#[wasm_bindgen_test]
async fn no_button_that_looks_up_a_chapter_moves_the_place() {
    let page = in_chapter_5(4).await;
    page.type_text("/").await;
    page.fill("Search", chapter_file(10).unwrap().title()).await;
    // A stage of Build has the same title, and comes first.
    page.press("ArrowDown").await;
    page.press("Enter").await;
    read_on(&page, 10).await;
    assert_place(&page, 5, 4).await;

    page.click_on("[data-menu=title] > summary").await;
    page.click("All chapters and scenarios").await;
    page.click_on("[data-command=recap]").await;
    page.click_on(&format!("[data-scenario={}]", key(2))).await;
    read_on(&page, 2).await;
    assert_place(&page, 5, 4).await;
}

#[wasm_bindgen_test]
async fn a_chapter_from_the_contents_continues_at_its_step_and_becomes_the_place() {
    let page = in_chapter_5(3).await;
    page.visit(&start(2)).await;
    read_on(&page, 2).await;
    assert_place(&page, 2, 2).await;

    page.click_on("[data-menu=title] > summary").await;
    page.click("All chapters and scenarios").await;
    page.click_on(&format!("[data-scenario={}]", key(5))).await;
    assert_eq!(step(&page), 3);
    read_on(&page, 5).await;
    assert_place(&page, 5, 4).await;
}

#[wasm_bindgen_test]
async fn the_end_of_a_chapter_leads_to_the_first_skipped_step() {
    let sixth = Page::open(&link(5, 6)).await.state()["time_us"].clone();
    let page = in_chapter_5(3).await;
    page.api(&format!("seekTime({sixth})")).await;
    next_to_end(&page).await;
    assert_eq!(finished_chapters(&page), [0; 0]);
    assert!(page.listen().await.contains("does not count yet"));

    page.click("Go to step 4").await;
    assert!(step(&page) == 4 && page.has_focus_on(NEXT));
    next_to_end(&page).await;
    assert_eq!(finished_chapters(&page), [5]);
    assert_eq!(page.count(SKIPPED), 0);
    assert!(!page.listen().await.contains("does not count"));
}

#[wasm_bindgen_test]
async fn every_way_to_the_last_step_leaves_a_way_to_finish() {
    for (reached, offered) in [(1, 1), (7, 8), (8, 8)] {
        let page = Page::open_on(Device::PHONE, "").await;
        let step_key = format!("raftworks-step-{}", key(5));
        store(&page, &step_key, &reached.to_string());
        page.visit(&link(5, 9)).await;

        page.click(&format!("Go to step {offered}")).await;
        next_to_end(&page).await;
        assert_eq!(finished_chapters(&page), [5], "from step {reached}");
    }
}

#[wasm_bindgen_test]
async fn a_full_storage_is_not_blamed_on_skipped_steps() {
    let page = Page::open(&start(5)).await;
    page.eval(
        "void (localStorage.setItem = () => { throw new DOMException('', 'QuotaExceededError') })",
    );
    next_to_end(&page).await;
    assert_eq!(finished_chapters(&page), [0; 0]);
    assert_eq!(page.count(SKIPPED), 0);
}

mod slow {
    use super::*;

    #[wasm_bindgen_test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    async fn next_alone_finishes_every_chapter() {
        let page = Page::open("").await;
        page.click_on(RESUME).await;
        for chapter in 1..=chapter_count() {
            next_to_end(&page).await;
            assert_eq!(finished_chapters(&page), (1..=chapter).collect::<Vec<_>>());
            next_until(&page, || step(&page) == 1 || page.shows(COMPLETE)).await;
        }
        assert!(page.shows(COMPLETE));
    }
}
