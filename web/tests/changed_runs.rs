//! Acts where playback stops: at a failure, at a caption and at a question.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::captions::{open_form, save};
use crate::support::{Device, Page};

const PAUSED: &str = "[data-part=experiment]";
const HEADLINE: &str = ".narration .headline";
/// Screen time after which the URL and the storage have followed an action.
const SAVE_DELAY_MS: u32 = 1_000;

const LESSON: &str = r#"servers 3
server 2 label "Dublin"
until 3s
at 0s timeout 1
when commit 1 write stock=41 to 1
then at 200ms say "All three have stock=41."
then ask "What happens to it?" wrong "It is lost" right "It survives" because "It is committed."
then say "Pull the plug."
then invite crash 1
then after 60ms say "Who will time out first?" bet candidates among followers
then when election after 5ms say "It asks for a vote."
then when leader after 5ms takeaway "A majority keeps every write."
"#;

async fn failure(rule: &str) -> Page {
    let fragment = format!("#tab=break-it&rule={rule}");
    let page = Page::open_on(Device::REDUCED_MOTION, &fragment).await;
    page.advance_until(|| page.count(".broken") == 1).await;
    page
}

async fn reload(page: &Page) {
    page.advance(SAVE_DELAY_MS).await;
    page.reload().await;
}

/// Presents `text`, at its first caption.
async fn present(text: &str) -> Page {
    let page = Page::scenario_on(Device::REDUCED_MOTION, text).await;
    page.press("f").await;
    page_down(&page).await;
    page
}

/// Presses the key, and returns the headline at which playback stops.
async fn page_down(page: &Page) -> String {
    page.press("PageDown").await;
    page.advance_until(|| page.state()["playing"] == false)
        .await;
    page.text(HEADLINE)
}

async fn crash(page: &Page, server: u64) {
    page.click_server(server).await;
    page.click("Crash").await;
    page.press("Escape").await;
}

#[track_caller]
fn assert_status(page: &Page, story: &str) {
    let text = page.text(".narration");
    assert!(!text.contains(story.trim_end_matches('.')), "{text}");
    assert_eq!(
        [page.count(".broken"), page.count(PAUSED)],
        [0, 1],
        "{story}"
    );
}

/// Checks that `action` at the failure of `rule` ends its story, and that the story returns.
async fn check_rule(rule: &str, action: &str) {
    let page = failure(rule).await;
    let story = page.text(HEADLINE);

    page.listen().await;
    page.act(action).await;
    assert_status(&page, &story);
    page.skip(1_000).await;
    assert_status(&page, &story);
    let spoken = page.listen().await;
    assert!(
        spoken.contains("is paused") && !spoken.contains(&story),
        "{spoken}"
    );

    reload(&page).await;
    assert_status(&page, &story);
    page.click("Undo and resume").await;
    page.advance_until(|| page.count(".broken") == 1).await;
    assert_eq!(page.text(HEADLINE), story);
}

#[wasm_bindgen_test]
async fn an_action_at_a_stall_ends_its_story() {
    check_rule("random-timeouts", "campaign 1").await;
    check_rule("noop", "write x=2 to 2").await;
    check_rule("timer-after-grant", "campaign 2").await;
    check_rule("terms-in-replies", "crash 1").await;
}

#[wasm_bindgen_test]
async fn a_violation_that_is_over_is_in_the_past_tense() {
    let page = failure("one-vote").await;
    for action in ["crash 1 3", "restart 1 3", "campaign 2"] {
        page.act(action).await;
        assert!(
            page.text(HEADLINE)
                .starts_with("Election Safety was violated at 0.")
        );
        assert!(!page.shows("both leaders"), "{action}");
    }
    page.skip(100).await;
    assert!(
        page.shows("S2 is the leader."),
        "{}",
        page.text(".narration")
    );

    let page = failure("vote-up-to-date").await;
    page.act("crash 3").await;
    assert!(
        page.text(HEADLINE)
            .starts_with("Leader Completeness was violated at ")
    );
}

#[wasm_bindgen_test]
async fn the_status_names_the_other_faults() {
    let page = Page::open("#tab=break-it&rule=one-vote").await;
    page.advance_until(|| page.has_control("Enable rule")).await;
    page.advance(500).await;
    page.act("crash 2").await;
    page.wait_for_text("S2 is down. Other faults: cut link, disabled rule.")
        .await;
}

#[wasm_bindgen_test]
async fn the_remote_resumes_a_lesson_and_keeps_each_experiment() {
    let page = present(LESSON).await;
    let before = (page.text(HEADLINE), page.digest());

    page.listen().await;
    crash(&page, 2).await;
    assert!(page.listen().await.contains("The lesson is paused"));
    assert!(!page.shows("All three have"));
    assert_eq!((page_down(&page).await, page.digest()), before);
    assert_eq!(page.count(PAUSED), 0);

    // At the question, and through a reload.
    assert_eq!(page_down(&page).await, "What happens to it?");
    page.act("write stock=0").await;
    reload(&page).await;
    assert_eq!([page.count(PAUSED), page.count(".choice")], [1, 0]);
    page.press("PageUp").await;
    assert_eq!(page.text(HEADLINE), "What happens to it?");

    // After the last caption.
    for _ in 0..6 {
        page_down(&page).await;
    }
    assert_eq!(page.text(HEADLINE), "A majority keeps every write.");
    page.act("crash 3").await;
    assert!(!page.shows("A majority keeps"));
    page.click("Resume lesson").await;
    assert_eq!(page.text(HEADLINE), "A majority keeps every write.");

    page.press("Escape").await;
    page.click("Branch: original").await;
    assert!(page.shows("Crash: Dublin") && page.shows("Crash: S3") && page.shows("stock"));
}

#[wasm_bindgen_test]
async fn the_remote_resumes_a_captioned_run() {
    let page = Page::scenario_on(Device::REDUCED_MOTION, "servers 3\nat 0s timeout 1\n").await;
    for text in ["First.", "Second."] {
        page.skip(300).await;
        open_form(&page).await;
        save(&page, text).await;
    }
    page.press("f").await;
    page.press("PageUp").await;
    assert_eq!(page.text(HEADLINE), "First.");

    crash(&page, 2).await;
    reload(&page).await;
    assert_eq!(
        (page.text(HEADLINE), page.count(PAUSED)),
        ("First.".to_owned(), 1)
    );
    assert_eq!(page_down(&page).await, "First.");
    assert_eq!(page_down(&page).await, "Second.");
    assert_eq!(page.count(".server.down"), 0);
}

#[wasm_bindgen_test]
async fn going_back_before_a_question_clears_its_answer() {
    const VERDICT: &str = "[data-part=verdict]";
    let page = present(LESSON).await;
    for _ in 0..3 {
        page_down(&page).await;
    }
    page.press("PageUp").await;
    assert_eq!(page.count(VERDICT), 1);

    page.press("PageUp").await;
    assert_eq!(page_down(&page).await, "What happens to it?");
    assert_eq!(page.count(VERDICT), 0);
}

#[wasm_bindgen_test]
async fn stepping_calls_a_forged_vote_forged() {
    let page = Page::scenario(include_str!("../../scenarios/attacks/forge-votes.raft")).await;
    let mut votes = 0;
    for _ in 0..25 {
        page.api("step(1)").await;
        let headline = page.text(HEADLINE);
        assert!(!headline.contains("'s vote"), "{headline}");
        votes += usize::from(headline.contains("counts a forged vote"));
    }
    assert!(votes >= 2);
}

#[wasm_bindgen_test]
async fn nine_steps_of_a_violation_fit_on_a_laptop() {
    let page = Page::scenario(include_str!("../../scenarios/attacks/sybil.raft")).await;
    page.api("seekTime(1300000)").await;
    page.click_on("[data-part=violation]").await;
    assert_eq!(page.count(".cause-steps li"), 9);

    let hidden_px = "[...document.querySelectorAll('.narration-text')]
        .map(text => text.scrollHeight - text.clientHeight)[0]";
    assert_eq!(page.eval(hidden_px), 0);
}

mod slow {
    use raftworks_sim::Rule;

    use super::*;

    #[wasm_bindgen_test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    async fn an_action_at_the_failure_of_any_rule_ends_its_story() {
        let page = Page::open_on(Device::REDUCED_MOTION, "#tab=break-it").await;
        for rule in Rule::all() {
            page.navigate(&format!("#tab=break-it&rule={}", rule.name()))
                .await;
            page.advance_until(|| page.count(".broken") == 1).await;
            let story = page.text(HEADLINE);

            page.act("switch heartbeat 33ms").await;
            assert_status(&page, &story);
            page.skip(300).await;
            assert_status(&page, &story);
        }
    }
}
