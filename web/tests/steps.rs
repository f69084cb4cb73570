//! Tests narrated scenarios: Next, Back and Replay, questions, bets and figures.

use serde_json::Value;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::playback::{is_playing, load};
use crate::support::Page;

const NEXT: &str = "[data-command=next-step]";
const STEP: &str = "[data-part=step]";
const CAPTION: &str = "[data-part=sentence]";
const VERDICT: &str = "[data-part=verdict]";

const LESSON: &str = "servers 3\nuntil 3s\nat 400ms say \"One **<i>term</i>**. Watch S1.\"\n\
    at 420ms say \"Two.\"\nat 900ms say \"Three.\"\n";
const QUIZ: &str = "servers 3\n\
    at 1ms ask \"Will it lead?\" wrong \"Always\" right \"For now\" because \"It may crash.\"\n\
    then after 1ms say \"Later.\"\n";

async fn finish_step(page: &Page) {
    assert!(is_playing(page));
    page.advance_until(|| !is_playing(page)).await;
}

async fn open_chapter(key: &str) -> Page {
    Page::open(&format!("#tab=learn&v=2&scenario={key}&play=1")).await
}

/// Presses Next until the caption contains `text`.
async fn step_to(page: &Page, text: &str) {
    for _ in 0..60 {
        page.click_on(NEXT).await;
        if page.text(CAPTION).contains(text) {
            return;
        }
    }
    panic!("no caption contains {text}");
}

/// Clicks a button twice, before the page can render the first click.
pub(crate) async fn click_twice(page: &Page, selector: &str) {
    page.eval(&format!(
        "{{ const button = document.querySelector({selector:?}); button.click(); button.click(); }}"
    ));
    page.api("state()").await;
}

async fn play_to_question(page: &Page) {
    load(page, QUIZ).await;
    page.api("play()").await;
    finish_step(page).await;
    assert_eq!(page.text(".headline"), "Will it lead?");
}

#[wasm_bindgen_test]
async fn steps_hold_replay_and_skip() {
    async fn check(page: Page) {
        load(&page, LESSON).await;
        page.api("seekTime(400000)").await;
        assert_eq!(page.text(".sentence strong"), "<i>term</i>");
        page.listen().await;

        page.click_on(NEXT).await;
        assert_eq!(page.text(STEP), "2 of 3");
        assert!(!page.shows("Two."), "it is not true yet");
        assert_eq!(page.text(".headline"), "One <i>term</i>.");
        assert_eq!(page.text("[data-part=between-steps] .cue"), "Watch S1.");
        finish_step(&page).await;
        assert_eq!(page.state()["time_us"], 420_000);

        page.click("Replay").await;
        assert_eq!(page.state()["time_us"], 400_000);
        assert_eq!([page.text(CAPTION), page.text(STEP)], ["Two.", "2 of 3"]);
        finish_step(&page).await;
        assert_eq!(page.state()["time_us"], 420_000);

        page.click_on(NEXT).await;
        page.press("ArrowRight").await;
        assert!(!is_playing(&page));
        let speech = page.listen().await;
        assert!(speech.ends_with("Two. Three."), "{speech}");
        assert_eq!(speech.matches("Two.").count(), 1, "{speech}");

        page.click("Back").await;
        assert_eq!(page.text(CAPTION), "Two.");
    }

    check(Page::open("#tab=explore").await).await;
    check(Page::embed("scenario=leader-crash&autoplay=0").await).await;
}

#[wasm_bindgen_test]
async fn next_resumes_a_chapter_after_an_experiment() {
    let page = open_chapter("leader-election").await;
    let before = (page.text(CAPTION), page.text(STEP), page.digest());

    page.act("isolate 1").await;
    page.api("step(20)").await;
    page.act("pause 2").await;
    assert_eq!(page.count("[data-part=experiment]"), 1);

    page.click_on(NEXT).await;
    assert_eq!((page.text(CAPTION), page.text(STEP), page.digest()), before);
    assert_eq!(page.state()["last_action"], Value::Null);
}

#[wasm_bindgen_test]
async fn a_bet_offers_possible_answers_and_explains_a_wrong_one() {
    let page = open_chapter("committing-entries").await;
    step_to(&page, "still lack entry 3").await;
    assert_eq!(page.texts("[data-part=bet]"), ["S2", "S3", "S4", "S5"]);

    page.click_server(2).await;
    finish_step(&page).await;
    assert!(page.shows("You bet on S2. The answers are S4 and S5. The leader has a quorum"));

    // The cue comes last, even after a step that had neither details nor a cue.
    step_to(&page, "stored entry 4").await;
    assert_eq!(page.count(".sentence > .cue:last-child"), 1);
    let prefix = "getComputedStyle(document.querySelector('.cue'), '::before').content";
    assert_eq!(page.eval(prefix), "\"Next: \"");

    page.click("Replay").await;
    assert!(!page.shows("Watch"), "the cue is about the next events");
}

#[wasm_bindgen_test]
async fn a_stale_read_is_not_reported_as_safe() {
    const WARNING: &str = "Last read may be stale";
    let page = Page::open("#v=2&scenario=linearizable-reads").await;
    assert!(!page.shows(WARNING));

    step_to(&page, "a stale read").await;
    assert!(page.shows(WARNING));

    step_to(&page, "the correct answer").await;
    assert!(!page.shows(WARNING));
}

#[wasm_bindgen_test]
async fn a_question_pauses_playback_and_explains_a_wrong_answer() {
    let page = Page::scenario(QUIZ).await;
    play_to_question(&page).await;
    let digest = page.digest();

    page.click_on("[data-choice='0']").await;
    assert_eq!(page.text(VERDICT), "Not quite. It may crash.");
    assert_eq!(
        page.texts(".choice .mine"),
        ["your answer", "correct answer"]
    );
    assert_eq!(page.digest(), digest);

    page.click_on(NEXT).await;
    page.advance_until(|| page.shows("Later.")).await;
    assert_eq!(page.count("[data-part=question]"), 0);
}

#[wasm_bindgen_test]
async fn an_embed_takes_an_answer_or_reveals_it() {
    for query in ["scenario=leader-crash", "scenario=leader-crash&autoplay=0"] {
        let page = Page::embed(query).await;
        play_to_question(&page).await;
        page.click_on("[data-choice='1']").await;
        assert_eq!(page.text(VERDICT), "Correct. It may crash.");

        play_to_question(&page).await;
        page.click_on(NEXT).await;
        assert_eq!(page.text(VERDICT), "It may crash.");
        assert_eq!(page.text(".choice.right .mine"), "correct answer");

        page.click_on(NEXT).await;
        page.advance_until(|| page.shows("Later.")).await;
    }
}

#[wasm_bindgen_test]
async fn two_quick_presses_accept_an_invitation_once() {
    const INVITED: &str = "[data-part=invited]";
    let page = open_chapter("consensus").await;
    // The chapter invites a write, a crash and a restart.
    for _ in 0..3 {
        for _ in 0..60 {
            if page.count(INVITED) == 0 {
                page.click_on(NEXT).await;
            }
        }
        click_twice(&page, INVITED).await;
        assert_eq!(page.count("[data-part=experiment]"), 0);
        finish_step(&page).await;
    }
}

#[wasm_bindgen_test]
async fn a_second_press_of_a_bet_does_not_accept_the_invitation_behind_it() {
    let text = "servers 3\nat 1ms say \"Who leads?\" bet leader\nthen invite crash all\n\
                then when leader say \"It leads.\"\n";
    let page = Page::embed("scenario=leader-crash&autoplay=0").await;
    load(&page, text).await;
    page.api("play()").await;
    finish_step(&page).await;

    click_twice(&page, "[data-part=bet]").await;
    assert_eq!(page.count(".server.down"), 0);
    assert_eq!(page.count("[data-part=invited]"), 3);
}

#[wasm_bindgen_test]
async fn the_first_of_two_quick_answers_counts() {
    let page = Page::scenario(QUIZ).await;
    play_to_question(&page).await;
    page.eval("document.querySelectorAll('.choice').forEach((choice) => choice.click())");
    page.wait_for_text("Not quite.").await;
}

#[wasm_bindgen_test]
async fn two_quick_presses_of_back_go_back_two_steps() {
    let page = Page::open("#tab=learn&v=2&scenario=log-conflicts&step=4").await;
    click_twice(&page, "[data-command=previous-step]").await;
    assert!(page.text(STEP).starts_with("2 of"));
}

#[wasm_bindgen_test]
async fn two_quick_presses_on_the_first_screen_crash_one_more_server() {
    const AGAIN: &str = "[data-command=crash-again]";
    let mut digests = Vec::new();
    for is_double in [false, true] {
        let page = Page::open("").await;
        page.click_on("[data-command=crash-leader]").await;
        page.advance_until(|| page.count(AGAIN) == 1).await;
        if is_double {
            click_twice(&page, AGAIN).await;
        } else {
            page.click_on(AGAIN).await;
        }
        digests.push(page.digest());
    }
    assert_eq!(digests[0], digests[1]);
}
