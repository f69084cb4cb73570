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
async fn a_quiz_speaks_its_choices_and_then_the_right_one() {
    let quiz = "servers 3\n\
        at 1ms ask \"Will it lead?\" wrong \"Always\" right \"For now\" because \"It may **crash**.\"\n";
    let page = Page::scenario(quiz).await;
    page.click_on(NEXT).await;
    page.advance_until(|| !is_playing(&page)).await;
    let speech = page.listen().await;
    assert!(
        speech.ends_with("Will it lead? The choices are: Always. For now."),
        "{speech}"
    );

    page.click_on("[data-choice='0']").await;
    assert_eq!(
        page.listen().await,
        "Not quite. The answer is: For now. It may crash."
    );
}

#[wasm_bindgen_test]
async fn the_course_speaks_a_bet_and_an_invitation_after_their_captions() {
    let page = Page::open("#tab=learn&v=2&scenario=leader-election&play=1").await;
    let mut prompts = Vec::new();
    while !prompts.contains(&"Place") || !prompts.contains(&"Your") {
        page.listen().await;
        let button = if page.count("[data-part=invited]") > 0 {
            "[data-part=invited]"
        } else {
            NEXT
        };
        page.click_on(button).await;
        page.advance_until(|| !is_playing(&page)).await;
        if page.count(".your-turn") == 0 {
            continue;
        }

        let is_bet = page.count("[data-part=bet]") > 0;
        let buttons = page.texts(".your-turn button").join(" ");
        let prompt = if is_bet {
            prompts.push("Place");
            format!("Place your bet. The choices are: {buttons}")
        } else {
            prompts.push("Your");
            format!("Your turn. {buttons}")
        };
        let speech = page.listen().await;
        assert!(letters(&speech).ends_with(&letters(&prompt)), "{speech}");
    }
}

#[wasm_bindgen_test]
async fn the_arrow_key_wakes_the_announcer_only_as_a_shortcut() {
    let page = Page::open("").await;
    page.press("ArrowDown").await;
    page.advance(12_000).await;
    assert_eq!(page.listen().await, "");

    page.press("ArrowRight").await;
    page.advance(12_000).await;
    assert_ne!(page.listen().await, "");
}

#[wasm_bindgen_test]
async fn a_failover_in_explore_names_a_candidate_and_the_winner() {
    let page = Page::open("#tab=explore").await;
    page.click("Crash the leader").await;
    page.advance(20_000).await;
    let speech = page.listen().await;
    assert!(
        speech.contains("candidate") && speech.contains("wins"),
        "{speech}"
    );
}

#[wasm_bindgen_test]
async fn a_script_is_not_spoken_with_the_users_request() {
    for (script, button) in [("write y=1", "Write"), ("read x", "Read")] {
        let text = format!("servers 3\nat 10ms campaign 1\nat 300ms every 20ms {script}\n");
        let page = Page::scenario(&text).await;
        page.skip(505).await;
        page.click(button).await;
        page.api("step(600)").await;

        let speech = page.listen().await;
        let outcomes = speech.matches("succeeds").count() + speech.matches("returns").count();
        assert_eq!((outcomes, speech.contains("y = 1")), (1, false), "{speech}");
    }
}

#[wasm_bindgen_test]
async fn a_filter_speaks_its_count_once() {
    let page = Page::open("#tab=explore").await;
    page.click("Events").await;
    page.fill("Filter by server", "S1").await;
    page.advance(20_000).await;

    let speech = page.listen().await;
    assert_eq!(speech.matches("found").count(), 1, "{speech}");
    assert_eq!(page.count(".open-panel :is([aria-live], [role=status])"), 0);
}

#[wasm_bindgen_test]
async fn the_timeline_keeps_its_value_during_playback() {
    let page = Page::open("#tab=explore").await;
    let value = || {
        page.eval("['now', 'text'].map((name) => document.querySelector('.bar').getAttribute(`aria-value${name}`))")
    };
    page.advance(500).await;
    let playing = value();
    page.advance(5_000).await;
    assert_eq!(value(), playing);

    page.click("Pause").await;
    assert_ne!(value()[0], playing[0]);
}

#[wasm_bindgen_test]
async fn a_server_says_whether_its_moves_are_open() {
    const SERVER: &str = "[data-key=server-1]";
    for fragment in [TWO_LEADERS, "#tab=explore"] {
        let page = Page::open(fragment).await;
        let assert_open = |is_open: bool| {
            assert_eq!(
                page.count(&format!("{SERVER}[aria-expanded={is_open}]")),
                1,
                "{fragment}"
            );
            assert_eq!(
                page.count("[data-part=verbs], [data-panel=controls]") > 0,
                is_open
            );
        };

        assert_open(false);
        page.enter_on(SERVER).await;
        assert_open(true);
        page.press("Escape").await;
        assert_open(false);
    }
}

#[wasm_bindgen_test]
async fn after_a_move_enter_opens_the_moves_again() {
    const SERVER: &str = "[data-key=server-1]";
    let page = Page::open(TWO_LEADERS).await;
    page.enter_on(SERVER).await;
    page.enter_on("[data-command=Isolate]").await;
    assert_eq!(page.count("[aria-expanded=true], [data-part=verbs]"), 0);

    page.enter_on(SERVER).await;
    assert_eq!(page.count("[aria-expanded=true], [data-part=verbs]"), 2);
}

#[wasm_bindgen_test]
async fn the_focus_stays_in_a_labs_menu() {
    for (lab, menu) in [
        ("failover", "Experiment"),
        ("performance", "Chart latency against"),
    ] {
        let page = Page::open(&format!("#tab={lab}")).await;
        page.advance_until(|| page.has_control(menu)).await;
        let choice = page.eval("document.querySelector('.lab-inputs select').options[1].text");
        page.fill(menu, choice.as_str().unwrap()).await;
        assert!(page.has_focus_on(".lab-inputs select"), "{lab}");
    }
}

#[wasm_bindgen_test]
async fn the_focus_survives_a_choice_from_the_list_of_scenarios() {
    for (fragment, scenario) in [
        ("#v=2&scenario=leader-election&tab=learn", "pre-vote"),
        (
            "#v=2&scenario=leader-election&tab=learn",
            "challenge-split-vote",
        ),
        (TWO_LEADERS, "pre-vote"),
        (TWO_LEADERS, "log-replication"),
    ] {
        let page = Page::open(fragment).await;
        page.enter_on("[data-menu=title] summary").await;
        page.enter_on("[data-command='All chapters and scenarios']")
            .await;
        page.enter_on(&format!("dialog [data-scenario={scenario}]"))
            .await;
        assert!(page.has_focus_on(".player *"), "{fragment} to {scenario}");
    }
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

    // Without a narration, the status reports the leader too.
    load(&page, ELECTION).await;
    page.click("Play").await;
    page.wait_for_text("S1 is the leader").await;
    let speech = page.listen().await;
    assert_spoken(&speech, &[page.text(".headline")]);
    assert!(speech.matches("wins").count() <= 1, "{speech}");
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

mod slow {
    use super::*;

    #[wasm_bindgen_test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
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
}
