//! Tests the arguments, the output and the exit status of `raftworks diagnose`. The analysis has its
//! own tests in `raftworks-diagnose`.

use crate::common::{file, json, raftworks, raftworks_with_stdin, stderr, stdout, temp_path};

fn example(name: &str) -> String {
    format!(
        "{}/../../docs/incidents/etcd/{name}.log",
        env!("CARGO_MANIFEST_DIR")
    )
}

#[test]
fn exit_status_is_zero_only_for_a_leader_without_findings() {
    for (log, status, text) in [
        (
            "a1 became leader at term 1\n",
            0,
            "These logs show that a1 led.",
        ),
        (
            "a1 became follower at term 1\n",
            1,
            "No leader was recognized in these logs.",
        ),
        (
            "a1 became leader at term 1\netcd Version: 3.4.16\n",
            1,
            "No leader is confirmed at the end.",
        ),
        (
            "a1 became leader at term 1\nb2 became leader at term 1\n",
            1,
            "both leaders of term 1",
        ),
        (
            "[1] 2026/01/01 12:00:00 [INF] Starting nats-server\n",
            2,
            "NATS, which is not supported",
        ),
        ("", 2, "the log is empty"),
    ] {
        let output = raftworks_with_stdin(&["diagnose", "-"], log);
        let printed = stdout(&output) + &stderr(&output);
        assert_eq!(output.status.code(), Some(status), "{printed}");
        assert!(printed.contains(text), "{printed}");
        assert!(!printed.to_lowercase().contains("passed"), "{printed}");
    }
}

#[test]
fn time_range_selects_lines() {
    let logs = ["m1", "m2", "m3"].map(example);
    let headline = |options: &[&str]| {
        let arguments = [&["diagnose", &logs[0], &logs[1], &logs[2]], options].concat();
        let output = raftworks(&arguments);
        (stdout(&output) + &stderr(&output))
            .lines()
            .next()
            .expect("a line")
            .to_owned()
    };
    assert!(headline(&[]).contains("deposed the leader"));
    assert_eq!(
        headline(&["--until", "12:38:20"]),
        "These logs show that m1 led. Requests may still have failed."
    );
    let before = headline(&["--until", "2026-12-27T13:38:45+01:00"]);
    assert!(before.contains("m2 kept campaigning"), "{before}");
    assert!(headline(&["--since", "2027-01-01"]).contains("no line is in the time range"));
    assert!(headline(&["--since", "noon"]).contains("expected a time such as"));
}

#[test]
fn picture_is_valid_whatever_the_names_are() {
    let name = "<script>&\"\u{7}";
    let log = format!(
        "2026-03-01 12:00:00.0 {{\"msg\":\"published {{Name:{name} ClientURLs:[]}}\",\"local-member-id\":\"a1\"}}\n\
         2026-03-01 12:00:01.0 a1 became leader at term 1\n\
         2026-03-01 12:00:09.0 a1 stepped down to follower since quorum is not active\n"
    );
    let picture = temp_path("incident.svg");
    raftworks(&["diagnose", &file("m1.log", log.as_bytes()), "-o", &picture]);
    let svg = std::fs::read_to_string(picture).expect("a picture");
    let document = roxmltree::Document::parse(&svg).expect("valid XML");
    assert!(
        !document
            .descendants()
            .any(|node| node.has_tag_name("script"))
    );
    assert!(svg.contains("&lt;script&gt;&amp;"), "{svg}");
}

#[test]
fn every_json_field_is_documented() {
    let logs = ["m1", "m2", "m3"].map(example);
    let report = json(&["diagnose", "--json", &logs[0], &logs[1], &logs[2]]);
    let finding = &report["findings"][0];
    let guide = include_str!("../../../docs/json.md");
    for object in [
        &report,
        finding,
        &finding["evidence"][0],
        &report["periods"][0],
        &report["warnings"][0],
        &report["warnings"][0]["messages"][0],
        &report["elections"][0],
    ] {
        for key in object.as_object().expect("an object").keys() {
            assert!(guide.contains(&format!("`{key}`")), "{key}");
        }
    }
}
