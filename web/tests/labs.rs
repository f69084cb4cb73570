//! Tests of the labs that answer with a picture: fault tolerance, and Raft vs. CRDTs.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{Device, Page};

const HEADLINE: &str = ".lab-result";
const MOMENT: &str = "[data-part=moment]";
const CLOCK: &str = ".crdt-time > span";

async fn open_lab(device: Device, fragment: &str) -> Page {
    let page = Page::open_on(device, fragment).await;
    page.advance_until(|| page.count(".lab-page") == 1).await;
    page
}

async fn open_sites(query: &str) -> Page {
    open_lab(Device::LAPTOP, &format!("#tab=fault-tolerance{query}")).await
}

async fn press_server(page: &Page, id: u64) {
    page.click_on(&format!("[data-server='{id}']")).await;
}

fn failed(page: &Page) -> Vec<String> {
    page.texts(".sites .server.down")
}

/// Joins names as the headline does: "S1, S2 and S3".
fn listed(names: &[String]) -> String {
    match names {
        [others @ .., last] if !others.is_empty() => format!("{} and {last}", others.join(", ")),
        _ => names.concat(),
    }
}

/// Works out the answer from the drawn servers alone, and compares the page's words with it.
#[track_caller]
fn assert_words_match_picture(page: &Page) {
    let running = page.count(".sites .server.t1");
    let down = failed(page);
    let voters = running + down.len();
    let quorum = voters / 2 + 1;

    assert_eq!(
        page.text(".quorum-meter"),
        format!("Running voters: {running} of {voters}. A quorum needs {quorum}.")
    );
    assert_eq!(page.count(".quorum-meter .is-running"), running);
    assert_eq!(page.count(&format!(".is-quorum:nth-child({quorum})")), 1);

    let headline = page.text(HEADLINE);
    let verdict = match running.checked_sub(quorum) {
        None => "has no quorum".to_owned(),
        Some(0) if down.is_empty() => "tolerates no server failure".to_owned(),
        Some(0) => "keeps running, but tolerates no further failure".to_owned(),
        Some(spare) => format!("tolerates {spare} "),
    };
    let start = if down.is_empty() {
        format!("The cluster {verdict}")
    } else {
        format!("With {} down, the cluster {verdict}", listed(&down))
    };
    assert!(headline.starts_with(&start), "{headline} is not {start}");

    let mut has_critical_site = false;
    for position in 1..=page.count(".site:not(.is-absent)") {
        let site = format!(".site:nth-child({position})");
        let lost = page.count(&format!("{site} .server.t1"));
        if lost == 0 {
            continue;
        }

        let left = running - lost;
        let spare = left.checked_sub(quorum);
        let tolerated = spare.map_or("No quorum".to_owned(), |spare| spare.to_string());
        let row = format!("{} {left} {tolerated}", page.text(&format!("{site} b")));
        assert!(page.texts(".lab-table tr").contains(&row), "no row {row}");
        has_critical_site |= spare.is_none() && running >= quorum;
    }
    assert_eq!(headline.ends_with("stops it."), has_critical_site);
}

#[wasm_bindgen_test]
async fn every_press_in_every_preset_keeps_the_picture_and_the_words_in_agreement() {
    let page = open_sites("").await;
    for (preset, sites, voters) in [
        ("One site", "A", 3),
        ("Two sites", "AB", 5),
        ("Three sites", "ABC", 5),
        ("Replace a failed server", "", 3),
    ] {
        page.click(preset).await;
        assert_eq!(page.count("[data-site]"), sites.len());
        assert_eq!(page.count("[data-server]"), voters);
        assert_words_match_picture(&page);

        for site in sites.chars().chain(sites.chars()) {
            let before = failed(&page);
            page.click_on(&format!("[data-site={site}]")).await;
            assert_ne!(failed(&page), before);
            assert_words_match_picture(&page);
        }
        for id in 1..=voters as u64 {
            let before = failed(&page).len();
            press_server(&page, id).await;
            assert_eq!(failed(&page).len().abs_diff(before), 1);
            assert_words_match_picture(&page);
        }
    }
}

#[wasm_bindgen_test]
async fn two_sites_fail_after_two_presses_and_three_sites_survive() {
    let page = open_sites("").await;
    page.click("Two sites").await;
    page.click("Site A").await;
    assert_eq!(
        page.text(HEADLINE),
        "With S1, S2 and S3 down, the cluster has no quorum."
    );
    assert!(page.shows("To survive the loss of any site, use three"));

    page.click("Three sites").await;
    page.click("Site A").await;
    assert!(page.text(HEADLINE).contains("tolerates no further failure"));
}

#[wasm_bindgen_test]
async fn a_press_on_a_partly_failed_site_fails_the_rest_of_it() {
    let page = open_sites("&down=1,5").await;
    page.click("Site A").await;
    assert_eq!(failed(&page), ["S1", "S2", "S5"]);
    page.click("Site A").await;
    assert_eq!(failed(&page), ["S5"]);
}

#[wasm_bindgen_test]
async fn a_failed_server_that_stops_being_a_voter_is_forgotten() {
    let page = open_sites("&down=2,5").await;
    page.fill("Voters", "1,2,3").await;
    assert_eq!(failed(&page), ["S2"]);
    assert_eq!(page.texts("[data-server]:disabled .server"), ["S4", "S5"]);
    assert_words_match_picture(&page);

    // Site B has a voter and a server that cannot fail.
    page.click("Site B").await;
    page.fill("Voters", "1,2,3,4,5").await;
    assert_eq!(failed(&page), ["S2", "S3"]);
}

#[wasm_bindgen_test]
async fn invalid_input_keeps_the_last_picture() {
    let page = open_sites("&down=4").await;
    let picture = page.text(".site-picture");

    page.fill("Voters", "1,2,x").await;
    assert!(page.text("#lab-error").starts_with("Voters"));
    assert_eq!(page.text(".site-picture"), picture);
    assert_eq!(page.count(".site-picture button:enabled"), 0);

    page.fill("Voters", "1,2,3,4").await;
    assert_eq!(failed(&page), ["S4"]);
}

#[wasm_bindgen_test]
async fn the_url_and_explore_have_the_failed_servers() {
    let page = open_sites("").await;
    page.click("Site B").await;
    page.advance_until(|| page.eval("location.hash") == "#tab=fault-tolerance&down=3%2C4")
        .await;

    page.click("Open in Explore").await;
    page.advance_until(|| page.count(".cluster .server.down") == 2)
        .await;
    assert_eq!(
        page.count(".down:is([data-key=server-3], [data-key=server-4])"),
        2
    );
}

#[wasm_bindgen_test]
async fn the_keyboard_restores_a_server_that_a_press_failed() {
    let page = open_sites("").await;
    page.click("Fail S2").await;
    assert_eq!(page.eval("document.activeElement.ariaPressed"), "true");

    page.press(" ").await;
    assert_eq!(failed(&page), [""; 0]);
    page.press("Enter").await;
    assert_eq!(failed(&page), ["S2"]);
}

#[wasm_bindgen_test]
async fn twelve_servers_fit_on_a_phone_and_stay_in_place() {
    let positions = "[...document.querySelectorAll('[data-server]')]
        .map((server) => server.getBoundingClientRect().toJSON())
        .map(({ left, right, top }, _, [first]) => [left, right, Math.round(top - first.top)])";

    for sites in ["", "1,2,3,4,5,6,7|8", "1|2|3|4|5|6|7|8|9|10|11|12"] {
        let fragment =
            format!("#tab=fault-tolerance&voters=1,2,3,4,5,6,7,8,9,10,11,12&sites={sites}");
        let page = open_lab(Device::PHONE, &fragment).await;
        let before = page.eval(positions);
        for server in before.as_array().unwrap() {
            assert!(server[1].as_f64().unwrap() <= f64::from(Device::PHONE.width));
        }

        for id in 1..=12 {
            press_server(&page, id).await;
            assert_words_match_picture(&page);
        }
        assert_eq!(failed(&page).len(), 12);
        assert_eq!(page.eval(positions), before);
    }
}

#[wasm_bindgen_test]
async fn the_crdt_lab_plays_once_and_again_after_a_change() {
    let page = open_lab(Device::LAPTOP, "#tab=crdt").await;
    assert_eq!(page.text(MOMENT), "Both systems receive the same requests.");

    // The partition lasts from 2 s to 5 s of six, and the requests are sent at 2.6 s and 3.2 s.
    assert_eq!(page.texts(".crdt-marks text"), ["S1", "S4"]);
    let marks = "[...document.querySelectorAll('.crdt-marks rect')]
        .map((mark) => Math.round(mark.x.baseVal.valueInSpecifiedUnits)).join()";
    assert_eq!(page.eval(marks), "33,43,53");

    page.wait_for_text("The network is partitioned.").await;
    assert_eq!(page.count(".comparison .divides"), 2);
    page.wait_for_text("The run is over").await;
    assert_eq!(page.count(".balance.is-bad"), 5);

    let end = page.text(CLOCK);
    page.advance(500).await;
    assert_eq!(page.text(CLOCK), end);

    page.click("Replay").await;
    page.wait_for_text("The network is partitioned.").await;
    page.fill("Application", "Like button").await;
    assert_eq!(page.text(MOMENT), "Both systems receive the same requests.");
    page.wait_for_text("The network is partitioned.").await;
}

#[wasm_bindgen_test]
async fn the_button_and_the_slider_pause_the_crdt_lab() {
    let page = open_lab(Device::LAPTOP, "#tab=crdt").await;
    page.advance(500).await;
    page.click("Pause").await;
    let paused_at = page.text(CLOCK);
    page.advance(500).await;
    assert_eq!(page.text(CLOCK), paused_at);

    page.click("Play").await;
    page.advance(200).await;
    assert_ne!(page.text(CLOCK), paused_at);

    page.fill("Time", "50").await;
    page.advance(500).await;
    assert_eq!(page.text(CLOCK), "3.000 s");
    assert!(page.has_control("Play"));
}

#[wasm_bindgen_test]
async fn with_reduced_motion_the_crdt_lab_opens_where_the_systems_differ() {
    let page = open_lab(Device::REDUCED_MOTION, "#tab=crdt").await;
    for application in ["Bank account", "Theater seats"] {
        page.fill("Application", application).await;
        let opened_at = page.text(CLOCK);
        page.advance(500).await;
        assert_eq!(page.text(CLOCK), opened_at);

        assert_eq!(page.count(".comparison .divides"), 2);
        let values = page.texts(".comparison .holds");
        assert_ne!(values[..5], values[5..]);
    }
}

/// Replaces the text of a field by typing, and presses no other key.
async fn retype(page: &Page, name: &str, text: &str) {
    page.eval(&format!(
        "(document.querySelector('[name={name}]').focus(), document.activeElement.select())"
    ));
    page.type_text(text).await;
}

#[wasm_bindgen_test]
async fn the_answer_follows_a_valid_value_after_a_pause_in_typing() {
    let page = open_sites("&sites=").await;
    retype(&page, "voters", "1,2,3").await;
    page.advance(300).await;
    assert_eq!(page.count(".sites .server"), 5);
    page.advance(300).await;
    assert_eq!(page.count(".sites .server"), 3);

    // An error waits for Enter.
    page.type_text(",x").await;
    page.advance(2_000).await;
    assert_eq!(page.count("#lab-error"), 0);
    assert_eq!(page.eval("document.activeElement.value"), "1,2,3,x");
    page.press("Enter").await;
    assert_eq!(page.count("#lab-error"), 1);
}

#[wasm_bindgen_test]
async fn half_typed_voters_discard_no_failed_server() {
    let page = open_sites("&sites=&down=5").await;
    retype(&page, "voters", "1,2,3").await;
    page.advance(2_000).await;
    page.type_text(",5").await;
    page.advance(2_000).await;
    assert_eq!(
        (page.count(".sites .server"), failed(&page)),
        (4, vec!["S5".to_owned()])
    );
}
