//! Tests what the announcer says, and where the focus goes when its control disappears.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::figures::{ELECTION as ELECTION_FIGURE, figure};
use crate::playback::{ELECTION, is_playing, load};
use crate::support::{Device, Page};

const CAPTION: &str = "[data-part=sentence]";
const NEXT: &str = "[data-command=next-step]";
const TWO_LEADERS: &str = "#v=2&scenario=challenge-two-leaders";

/// Returns the letters and digits of `text`. Speech and layout differ in spaces and periods.
fn letters(text: &str) -> String {
    text.chars().filter(|c| c.is_alphanumeric()).collect()
}

/// Asserts that `speech` contains each of `texts` exactly once, in this order.
#[track_caller]
fn assert_spoken(speech: &str, texts: &[String]) {
    let heard = letters(speech);
    let mut last = 0;
    for text in texts {
        let found: Vec<_> = heard.match_indices(&letters(text)).collect();
        assert_eq!(found.len(), 1, "“{text}” in “{speech}”");
        assert!(found[0].0 >= last, "“{text}” is early in “{speech}”");
        last = found[0].0;
    }
}

/// Plays until playback stops, and returns each new text of `selector` on the way.
async fn watch(page: &Page, selector: &str, mut last: String) -> Vec<String> {
    let mut texts = Vec::new();
    page.advance_until(|| {
        let text = page.text(selector);
        if text != last && !text.is_empty() {
            texts.push(text.clone());
            last = text;
        }
        !is_playing(page)
    })
    .await;
    texts
}

async fn run_to_next_change(page: &Page) {
    page.enter_on("[data-command=next-change]").await;
    page.advance_until(|| !is_playing(page)).await;
}

#[wasm_bindgen_test]
async fn the_first_screen_is_silent_until_a_press_and_then_tells_its_story() {
    let page = Page::open("").await;
    page.press("Tab").await;
    page.advance(12_000).await;
    assert_eq!(page.listen().await, "");

    let opening = page.text(CAPTION);
    page.click("Crash the leader").await;
    let captions = watch(&page, CAPTION, opening).await;
    assert_eq!(captions.len(), 3, "{captions:?}");

    // Each caption repeats sentences of the one before, which are spoken only the first time.
    let mut sentences = Vec::new();
    for sentence in captions.join(" ").split_terminator('.') {
        let sentence = sentence.trim().to_owned();
        if !sentences.contains(&sentence) {
            sentences.push(sentence);
        }
    }
    assert_spoken(&page.listen().await, &sentences);
    assert_eq!(page.count("[aria-live]:not(.status-bar *)"), 1);
}

#[wasm_bindgen_test]
async fn a_chapter_speaks_each_caption_once_however_fast_it_is_read() {
    let page = Page::open("").await;
    page.click("Start the course").await;

    let mut captions = vec![page.text(CAPTION)];
    while captions.len() < 5 {
        page.click_on(NEXT).await;
        captions.push(page.text(CAPTION));
        captions.dedup();
    }
    assert_spoken(&page.listen().await, &captions);
}

#[wasm_bindgen_test]
async fn a_quiz_speaks_its_feedback_without_repeating_the_question() {
    let quiz = "servers 3\n\
        at 1ms ask \"Will it lead?\" wrong \"Always\" right \"For now\" because \"It may **crash**.\"\n";
    let page = Page::scenario(quiz).await;
    page.click_on(NEXT).await;
    page.advance_until(|| !is_playing(&page)).await;
    assert!(page.listen().await.ends_with("Will it lead?"));

    page.click_on("[data-choice='1']").await;
    assert_eq!(page.listen().await, "Correct. It may crash.");
}

#[wasm_bindgen_test]
async fn a_figure_is_silent_until_it_is_used() {
    let page = figure(ELECTION_FIGURE).await;
    page.advance(5_000).await;
    assert_eq!(page.listen().await, "");

    let opening = page.text("[data-part=outcome]");
    page.click_on("[data-command=figure]").await;
    let captions = watch(&page, "[data-part=outcome]", opening).await;
    assert_eq!(captions.len(), 1);
    assert_spoken(&page.listen().await, &captions);
}

#[wasm_bindgen_test]
async fn an_embed_that_plays_by_itself_is_silent() {
    let page = Page::embed("scenario=leader-crash").await;
    let opening = page.text(CAPTION);
    page.advance_until(|| page.text(CAPTION) != opening).await;
    assert_eq!(page.listen().await, "");
}

#[wasm_bindgen_test]
async fn every_line_about_the_users_requests_is_spoken() {
    let page = Page::open("#tab=explore").await;
    let has_line = |text: &str| page.history().iter().any(|line| line.contains(text));

    page.click("Read").await;
    page.advance_until(|| has_line("returns")).await;
    page.act("partition 1 2 | rest").await;
    page.click_on("[data-client='0'] [data-command=write]")
        .await;
    page.advance_until(|| has_line("waits") && has_line("term 2"))
        .await;
    page.click_on("[data-command=heal]").await;
    page.advance_until(|| has_line("is lost")).await;

    let mut lines = page.history();
    lines.retain(|line| line.starts_with("Your"));
    assert_spoken(&page.listen().await, &lines);
}

#[wasm_bindgen_test]
async fn the_same_result_is_spoken_again_and_also_when_stepping() {
    let page = Page::open("#tab=explore").await;
    page.api("pause()").await;
    for _ in 0..2 {
        page.click("Read").await;
        page.api("step(40)").await;
        let speech = page.listen().await;
        assert_eq!(
            speech.matches("Your read of x returns 3.").count(),
            1,
            "{speech}"
        );
    }
}

#[wasm_bindgen_test]
async fn a_result_is_spoken_once_where_the_caption_shows_it_too() {
    let page = figure(ELECTION_FIGURE).await;
    page.click_server(2).await;
    page.click("Write").await;
    page.wait_for_text("succeeds").await;

    let speech = page.listen().await;
    assert_eq!(speech.matches("succeeds").count(), 1, "{speech}");
}

#[wasm_bindgen_test]
async fn running_to_the_next_change_does_not_repeat_the_status() {
    let page = Page::open("#tab=explore").await;
    page.api("pause()").await;
    page.click("Write").await;
    page.listen().await;

    for _ in 0..3 {
        run_to_next_change(&page).await;
    }
    let speech = page.listen().await;
    assert!(
        speech.contains("appends") && !speech.contains("is the leader"),
        "{speech}"
    );
}

#[wasm_bindgen_test]
async fn a_steady_load_stays_quiet() {
    let page = Page::open("#tab=explore").await;
    page.click("Steady load").await;
    page.listen().await;

    page.advance(30_000).await;
    let speech = page.listen().await;
    assert!(speech.split(' ').count() < 30, "{speech}");
}

#[wasm_bindgen_test]
async fn a_win_is_spoken_once() {
    let page = Page::scenario(&format!("{ELECTION}when leader say \"Done.\"\n")).await;
    page.click("Next").await;
    page.advance_until(|| !is_playing(&page)).await;
    assert_spoken(&page.listen().await, &["S1 wins".into(), "Done".into()]);

    // Without a narration, the status reports the leader.
    load(&page, ELECTION).await;
    page.click("Play").await;
    page.wait_for_text("S1 is the leader").await;
    let speech = page.listen().await;
    assert_spoken(&speech, &[page.text(".headline")]);
    assert!(!speech.contains("wins"), "{speech}");
}

#[wasm_bindgen_test]
async fn a_challenge_keeps_the_focus_and_speaks_its_result() {
    let page = Page::open(TWO_LEADERS).await;
    for (server, command) in [(1, "Isolate"), (2, "Start election")] {
        let server = format!("[data-key=server-{server}]");
        page.enter_on(&server).await;
        page.enter_on(&format!("[data-command='{command}']")).await;
        assert!(page.has_focus_on(&server), "after {command}");
    }

    while !page.has_control("Next challenge") {
        run_to_next_change(&page).await;
    }
    let result = [page.text(".headline"), page.text(".goals li:last-child")];
    assert!(result[0].starts_with("Solved in 2 moves"));
    assert_spoken(&page.listen().await, &result);

    page.enter_on("[data-command=next-challenge]").await;
    assert!(page.has_focus_on("[data-command=next-change]"));
    let task = [".headline", ".goals li > :last-child", "[data-part=status]"];
    assert_spoken(&page.listen().await, &task.map(|part| page.text(part)));
}

#[wasm_bindgen_test]
async fn break_it_keeps_the_focus_and_speaks_its_verdict() {
    let page = Page::open("#tab=break-it").await;
    page.enter_on("[data-rule=one-vote]").await;
    assert!(page.has_focus_on("[data-command=enable-rule]"));

    let story = [".headline", ".sentence .more"].map(|part| page.text(part));
    assert_spoken(&page.listen().await, &story);

    page.enter_on("[data-command=skip]").await;
    assert!(page.has_focus_on("[data-command=enable-rule]"));
    let verdict = [".broken .headline", ".broken .more"].map(|part| page.text(part));
    assert_spoken(&page.listen().await, &verdict);
}

#[wasm_bindgen_test]
async fn a_lab_speaks_its_new_answer() {
    let page = Page::open("#tab=fault-tolerance").await;
    page.listen().await;

    page.fill("Voters", "1,2,3").await;
    assert_spoken(&page.listen().await, &[page.text(".lab-result")]);
}

#[wasm_bindgen_test]
async fn confirming_or_canceling_a_partition_returns_the_focus_to_its_button() {
    for device in [Device::LAPTOP, Device::PHONE] {
        for button in ["cancel-sides", "cut-sides"] {
            let page = Page::open_on(device, "#tab=explore").await;
            page.enter_on("[data-command=partition]").await;
            page.press("1").await;
            page.enter_on(&format!("[data-command={button}]")).await;
            assert!(page.has_focus_on("[data-command=partition]"), "{button}");
        }
    }
}

#[wasm_bindgen_test]
async fn on_a_phone_the_focus_leaves_a_menu_or_the_list_of_labs_for_the_top() {
    let page = Page::open_on(Device::PHONE, "#tab=explore").await;
    page.enter_on("[data-command=more-tools]").await;
    page.enter_on("[data-command=load]").await;
    assert!(page.has_focus_on("[data-command=more-tools]"));

    page.click("Labs").await;
    page.enter_on("[data-part=gallery] button").await;
    assert!(page.has_focus_on("[data-command=lab-back]"));
}

#[wasm_bindgen_test]
async fn a_pointer_leaves_the_focus_alone_so_that_space_plays() {
    let page = Page::open("#tab=break-it").await;
    page.click_on("[data-rule=one-vote]").await;
    assert!(page.has_focus_on("body"));
}

#[wasm_bindgen_test]
async fn messages_are_hidden_from_screen_readers_only_while_they_move() {
    const READABLE: &str = ".message[role=button]:not([aria-hidden])";
    let page = Page::scenario(ELECTION).await;
    page.click("Play").await;
    page.advance_until(|| page.count(".message[role=button]") > 0)
        .await;
    assert_eq!(page.count(READABLE), 0);

    page.click("Pause").await;
    assert_eq!(page.count(READABLE), page.count(".message[role=button]"));
}
