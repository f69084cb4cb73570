//! Tests that the page shows, speaks and finds the servers by the names that an author gave them.

use serde_json::json;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{Device, Page};

const CITIES: [&str; 5] = ["Frankfurt", "Dublin", "Virginia", "Tokyo", "São Paulo"];

/// Opens a cluster with these labels, once its first server leads.
async fn cluster(device: Device, labels: &[&str]) -> Page {
    let mut lines = vec![format!("servers {}", labels.len())];
    for (id, label) in (1..).zip(labels) {
        lines.push(format!("server {id} label \"{label}\""));
    }
    lines.push("at 0s campaign 1".to_owned());
    let page = Page::scenario_on(device, &lines.join("\n")).await;
    page.skip(500).await;
    page
}

async fn run_command(page: &Page, query: &str) {
    page.press("/").await;
    page.type_text(query).await;
    page.press("Enter").await;
}

#[wasm_bindgen_test]
async fn members_shows_each_name_whole_beside_its_buttons() {
    let is_clear = "[...document.querySelectorAll('.member')].every((row) => {
        const range = document.createRange();
        range.selectNodeContents(row.querySelector('b'));
        const name = range.getBoundingClientRect();
        const buttons = row.querySelector('.segments').getBoundingClientRect();
        return name.height < 24 && (name.right <= buttons.left || name.bottom <= buttons.top);
    })";
    for labels in [
        ["replicaA", "replicaB", "kafka-broker-01"],
        ["WWW", "B", "C"],
    ] {
        for device in [Device::LAPTOP, Device::PHONE] {
            let page = cluster(device, &labels).await;
            run_command(&page, "Members").await;
            page.click_on("[data-member='1'] button:last-child").await;
            let changed = format!("{}*", labels[0]);
            assert_eq!(page.texts(".member > b"), [&changed, labels[1], labels[2]]);
            assert_eq!(page.eval(is_clear), json!(true), "{labels:?}");
        }
    }
}

#[wasm_bindgen_test]
async fn the_events_filter_finds_a_server_by_its_name() {
    let page = cluster(Device::LAPTOP, &CITIES).await;
    run_command(&page, "Events").await;
    page.fill("Filter by text", "são paulo votes for Frankfurt")
        .await;
    page.advance_until(|| page.count(".event-text") == 1).await;
    assert!(
        page.text(".event-text")
            .starts_with("São Paulo votes for Frankfurt")
    );
}

#[wasm_bindgen_test]
async fn search_history_and_branches_use_the_names() {
    let page = cluster(Device::LAPTOP, &CITIES).await;
    page.act("partition 1 2 | 3 4 5").await;
    page.skip(100).await;
    assert!(page.shows("Frankfurt, Dublin | Virginia, Tokyo, São Paulo"));
    assert_eq!(page.text(".is-side .tool"), "Write Fra…, Dub…");

    page.api("seekTime(400000)").await;
    run_command(&page, "crash: virginia").await;
    assert!(
        page.history()
            .iter()
            .any(|line| line.contains("Virginia crashes"))
    );
    assert!(page.shows("Branch: Crash: Virginia"));
}

#[wasm_bindgen_test]
async fn labels_that_count_from_zero_name_their_own_servers() {
    let page = cluster(Device::LAPTOP, &["S0", "S1", "S2"]).await;
    page.listen().await;
    page.act("crash 3").await;
    assert!(page.shows("S0 is the leader. S2 is down."));
    assert!(page.text(".server.down").contains("S2"));
    assert!(!page.shows("S3"));
}

#[wasm_bindgen_test]
async fn an_added_server_does_not_share_a_name() {
    let page = cluster(Device::LAPTOP, &["S4", "S5", "S6"]).await;
    page.act("add server").await;
    page.skip(1_000).await;
    assert_eq!(page.texts(".server .name"), ["S4", "S5", "S6", "#4"]);
    assert!(page.shows("#4 becomes a voter"));
}

#[wasm_bindgen_test]
async fn an_authors_goal_is_spoken_as_it_was_written() {
    let page = Page::scenario(
        r#"title "Elect S3"
        goal "Make S3 and another server leaders." leaders 2
        moves election partition heal
        servers 3
        server 1 label "S2"
        server 2 label "S3"
        server 3 label "S1"
        election-timeout 10min..11min
        at 10ms timeout 1
        at 200ms take-over"#,
    )
    .await;
    let speech = page.listen().await;
    assert!(speech.contains("Make S3 and another"), "{speech}");
}

#[wasm_bindgen_test]
async fn another_tab_does_not_get_the_names() {
    let page = cluster(Device::LAPTOP, &CITIES).await;
    for tab in ["Break it", "Labs", "Learn"] {
        page.click(tab).await;
        assert!(!page.shows("Dublin"), "{tab}");
    }
    page.click("Explore").await;
    assert!(page.shows("Frankfurt is the leader"));
}
