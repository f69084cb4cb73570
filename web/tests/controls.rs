//! Uses the controls of each kind of selection, the other panels that act, and typed lines.

use serde_json::json;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{Device, Page};

const HEADLINE: &str = "[data-part=inspector] h2";
const FACTS: &str = "[data-part=inspector] dd";
const PROBLEM: &str = "[data-part=find] [role=status]";

#[wasm_bindgen_test]
async fn a_servers_buttons_act_without_resuming_playback() {
    let page = cluster("").await;
    page.click_server(2).await;

    for (button, headline) in [
        ("Pause", "S2 is paused."),
        ("Resume", "S2 follows S1."),
        ("Isolate", "S2 is isolated."),
        ("Reconnect", "S2 follows S1."),
        ("Crash", "S2 is down."),
        ("Restart", "S2 is a follower."),
        ("Start election", "S2 is a candidate."),
    ] {
        page.click(button).await;
        assert_eq!(page.text(HEADLINE), headline);
    }
    assert_eq!(page.texts(FACTS), ["2", "S2", "1", "1"]);

    page.press("c").await;
    assert_eq!(page.text(HEADLINE), "S2 is down.");

    type_line(&page, "restart 2").await;
    assert_eq!(page.text(HEADLINE), "S2 is a follower.");
    assert_eq!(page.state()["playing"], false);
}

#[wasm_bindgen_test]
async fn a_servers_text_links_administer_it() {
    let page = cluster("members 1 2 3 4").await;
    page.click_server(5).await;

    for (link, text) in [
        ("Add as learner", "S5 is a learner."),
        ("Promote to voter", "S5 follows S1."),
        ("Take snapshot", "S5 has a snapshot up to entry 3."),
        ("Wipe disk", "S5 is down."),
        ("Restart", "S5 has lost entries"),
        ("Readmit", "S5 follows S1."),
        ("Transfer leadership", "S5 leads term 2."),
        ("Remove", "S5 is not a member."),
    ] {
        page.click(link).await;
        settle(&page).await;
        assert!(page.shows(text), "{}", page.text("[data-part=inspector]"));
    }
}

#[wasm_bindgen_test]
async fn a_picker_shows_the_state_of_the_world_on_a_phone() {
    let page = Page::scenario_on(Device::PHONE, "at 1ms campaign 1").await;
    settle(&page).await;
    page.click_server(4).await;

    try_choices(&page, "network", &["Slow", "Lossy", "Normal"]).await;
    try_choices(&page, "clock", &["Slow", "Fast", "Normal"]).await;
    try_choices(&page, "disk", &["Slow", "Full", "Stuck"]).await;
    assert_eq!(page.text(HEADLINE), "S4 has a stuck disk.");

    page.press("u").await;
    assert_eq!(chosen(&page, "disk"), "Full");

    page.act("disk 4 lying").await;
    assert_eq!(chosen(&page, "disk"), "");
    assert!(page.shows("Custom: full, lying"));

    // The next selection starts at its headline.
    page.click_on("[data-peer='2']").await;
    assert_eq!(
        page.eval("document.querySelector('.open-panel').scrollTop"),
        0
    );
}

#[wasm_bindgen_test]
async fn a_link_between_followers_is_cut_in_either_direction_or_both() {
    let page = cluster("").await;
    page.click_server(3).await;
    page.click_on("[data-peer='2']").await;
    assert_eq!(page.text(HEADLINE), "Link between S2 and S3");

    for (button, cut) in [
        ("Cut S2 → S3", json!([[2, 3]])),
        ("Cut S3 → S2", json!([[3, 2]])),
        ("Cut link", json!([[2, 3], [3, 2]])),
    ] {
        page.click(button).await;
        assert_eq!(page.state()["cut"], cut);
        page.click("Restore link").await;
    }

    try_choices(&page, "quality", &["Slow", "Lossy"]).await;
    assert_eq!(page.texts(FACTS), ["latency 10ms, loss 30%"; 2]);
}

#[wasm_bindgen_test]
async fn a_message_shows_its_fields_and_can_be_delayed_or_dropped() {
    let page = Page::scenario("servers 2\nlatency 10ms\ndisk 1ms\nat 1ms campaign 1").await;
    page.api("seekTime(7000)").await;

    page.click_on(".message[role=button]").await;
    assert_eq!(page.text(HEADLINE), "RequestVote");
    assert!(page.shows("lastLogIndex") && page.shows("due at 0.012 s"));

    for (button, text) in [
        ("Delay 100 ms", "due at 0.112 s"),
        ("Hold", "being held"),
        ("Release", "due at 0.112 s"),
        ("Duplicate", "due at 0.112 s"),
        ("Deliver now", "due at 0.007 s"),
    ] {
        page.click(button).await;
        assert!(page.shows(text), "{}", page.text("[data-part=inspector]"));
    }

    page.click("Drop").await;
    assert_eq!(page.state()["messages"].as_array().unwrap().len(), 1);
}

#[wasm_bindgen_test]
async fn drop_closes_the_panel_and_resumes_only_what_the_selection_paused() {
    for (call, resumes) in [("play()", true), ("pause()", false)] {
        let page = Page::scenario("servers 2\nlatency 10ms\ndisk 1ms\nat 1ms campaign 1").await;
        page.api("seekTime(7000)").await;
        page.api(call).await;
        page.click_on(".message[role=button]").await;

        page.click("Drop").await;
        assert_eq!(page.count("[data-part=inspector]"), 0);
        assert_eq!(page.state()["playing"], resumes);
    }
}

#[wasm_bindgen_test]
async fn a_dangerous_choice_has_a_health_note_that_moves_nothing() {
    // A choice first repairs a disk that is already slow.
    for disk in ["", "at 300ms disk 2 latency 100ms"] {
        let page = cluster(disk).await;
        page.click_server(2).await;
        let position = "document.querySelector('[data-choice=stuck]').getBoundingClientRect().y";
        let before = page.eval(position);
        assert!(!page.shows("Leaves no majority"));

        page.act("crash 4 5").await;
        assert_eq!(page.text("#disk-notes"), "Stuck, Full: Leaves no majority.");
        assert_eq!(
            page.texts("[aria-describedby=disk-notes]"),
            ["Stuck", "Full"]
        );
        assert_eq!(page.eval(position), before);
    }
}

#[wasm_bindgen_test]
async fn opening_another_run_deselects_the_message() {
    let page = Page::scenario("servers 2\nlatency 10ms\ndisk 1ms\nat 1ms campaign 1").await;
    page.api("seekTime(7000)").await;
    page.click_on(".message[role=button]").await;
    assert_eq!(page.count("[data-part=inspector]"), 1);

    page.api("open('servers 3')").await;
    assert_eq!(page.count("[data-part=inspector]"), 0);
}

#[wasm_bindgen_test]
async fn a_request_goes_to_the_chosen_server_and_can_be_abandoned() {
    let page = cluster("").await;
    page.click_server(3).await;
    for link in ["Write here", "Read here"] {
        page.click(link).await;
        assert_eq!(page.state()["clients"][0]["asked"], 3);
        settle(&page).await;
    }
    assert_eq!(page.state()["clients"][0]["completed"], 2);

    page.click_on("[data-key=client-0]").await;
    page.press("w").await;
    page.click_on("[data-control=send-again]").await;
    assert_eq!(page.text(HEADLINE), "Your client is waiting.");

    page.click_on("[data-control=stop-waiting]").await;
    assert_eq!(page.text(HEADLINE), "Your client is idle.");
}

#[wasm_bindgen_test]
async fn settings_are_chosen_or_typed() {
    let page = cluster("").await;
    page.press("o").await;
    for option in ["pre-vote", "check-quorum", "lease", "snapshots"] {
        try_choices(&page, option, &["On", "Off"]).await;
    }
    try_choices(&page, "election-timeout", &["Narrow", "Long"]).await;
    try_choices(&page, "heartbeat", &["Short", "Long"]).await;
    try_choices(&page, "network", &["Slow", "Lossy"]).await;

    // A bad line stays in the field, and changes nothing.
    let digest = page.digest();
    page.click_on("[data-control=type-line]").await;
    assert!(page.text("#found-0").starts_with("switch batch 1"));
    for (line, problem) in [
        ("option lease drif 2%", "did you mean “drift”?"),
        ("crash 9", "no effect"),
    ] {
        page.fill("Search commands and answers", line).await;
        page.press("Enter").await;
        assert!(page.text(PROBLEM).contains(problem), "{line}");
    }
    assert_eq!(page.digest(), digest);

    page.fill("Search commands and answers", "option lease drift 2%")
        .await;
    page.press("Enter").await;
    assert!(page.shows("Custom: drift 2%"));
}

#[wasm_bindgen_test]
async fn a_line_that_starts_with_a_capital_acts() {
    let page = cluster("").await;
    page.press("/").await;
    assert_eq!(page.count("[data-part=find] [autocapitalize=off]"), 1);

    page.fill("Search commands and answers", "Loss 5%").await;
    assert!(page.text("#found-0").starts_with("Loss 5%"));
    page.press("Enter").await;
    page.advance(100).await;
    assert!(page.history().iter().any(|line| line.contains("5%")));
}

#[wasm_bindgen_test]
async fn membership_changes_by_joint_consensus() {
    let page = cluster("members 1 2 3\noption catch-up off").await;
    type_line(&page, "change membership").await;
    for id in [4, 5] {
        page.click_on(&format!("[data-member='{id}'] [data-choice=voter]"))
            .await;
    }

    page.click("Apply with joint consensus").await;
    assert!(page.shows("among the old voters, S1, S2 and S3"));

    settle(&page).await;
    for server in page.state()["servers"].as_array().unwrap() {
        assert_eq!(server["configuration"]["voters"], json!([1, 2, 3, 4, 5]));
        assert_eq!(server["configuration"]["outgoing"], json!([]));
    }
}

#[wasm_bindgen_test]
async fn the_health_note_precedes_a_dangerous_action_and_moves_nothing() {
    let page = cluster("at 300ms crash 5").await;
    page.click_server(2).await;
    let position = "document.querySelector('[data-control=disk]').getBoundingClientRect().y";
    let before = page.eval(position);
    assert!(!page.shows("Leaves no majority"));

    page.act("crash 4").await;
    assert!(page.shows("Crash, Pause, Isolate: Leaves no majority."));
    assert_eq!(page.eval(position), before);

    page.press("/").await;
    assert!(page.text("#found-0").contains("Leaves no majority"));

    page.type_text("change membership").await;
    page.press("Enter").await;
    for id in [1, 2] {
        page.click_on(&format!("[data-member='{id}'] [data-choice=non-member]"))
            .await;
    }
    assert!(page.shows("Leaves no joint majority"));
}

#[wasm_bindgen_test]
async fn properties_lists_six_until_another_is_violated() {
    let page = cluster("rule one-vote off").await;
    type_line(&page, "properties").await;
    assert_eq!(page.count(".properties .unchecked"), 2);

    page.press("w").await;
    settle(&page).await;
    assert_eq!(page.count(".properties .holds"), 6);

    page.act("campaign 2 3").await;
    settle(&page).await;
    assert!(
        page.texts(".properties .is-bad b")
            .contains(&"One Vote per Term".to_owned())
    );
}

/// Opens five servers that S1 leads, with these additional scenario `lines`.
async fn cluster(lines: &str) -> Page {
    let page = Page::scenario(&format!("latency 10ms\nat 1ms campaign 1\n{lines}")).await;
    settle(&page).await;
    page
}

/// Skips enough virtual time for the last action to take effect.
async fn settle(page: &Page) {
    page.api("seekTime(raftworks.state().time_us + 500000)")
        .await;
}

async fn type_line(page: &Page, line: &str) {
    page.type_text(&format!("/{line}")).await;
    page.press("Enter").await;
}

async fn try_choices(page: &Page, picker: &str, labels: &[&str]) {
    for label in labels {
        let choice = label.to_ascii_lowercase();
        page.click_on(&format!("[data-control={picker}] [data-choice={choice}]"))
            .await;
        assert_eq!(chosen(page, picker), *label);
    }
}

fn chosen(page: &Page, picker: &str) -> String {
    page.text(&format!("[data-control={picker}] [aria-pressed=true]"))
}
