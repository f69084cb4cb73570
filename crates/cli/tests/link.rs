//! Tests `raftworks link` and `--link`.

use raftworks_view::app::share_link;

use crate::common::{
    assert_stderr_contains, assert_stdout_contains, file, raftworks, scenario, stderr, stdout,
};

/// Returns a link from an older version, in which the user crashed server 2 at 400 ms. The playhead
/// is at 600 ms.
fn shared_link(digest: &str) -> String {
    format!(
        "https://example.org/raft/#v=2&scenario=leader-crash&seed=11&at=120&time=600000\
         &do=110+at+400000us+crash+2&engine=0.0.1&digest={digest}"
    )
}

#[test]
fn link_replays_the_same_run() {
    let file = scenario("leader-crash");
    let link = stdout(&raftworks(&[
        "link",
        &file,
        "--at",
        "1s",
        "--base-url",
        "https://example.org/",
    ]));
    assert!(link.starts_with("https://example.org/#v=2&engine="));

    let by_link = raftworks(&["run", "--link", &link]);
    let by_file = raftworks(&["run", &file]);
    assert_eq!(stdout(&by_link), stdout(&by_file));
    assert_eq!(stderr(&by_link), "");
}

#[test]
fn link_opens_at_its_caption_even_if_another_follows_at_once() {
    let text = "servers 3\nat 10ms say \"Apples.\"\nthen say \"Pears.\"\n";
    let path = file("linked-captions.raft", text.as_bytes());

    for (at, expected) in [
        ("Apples", "Apples."),
        ("Pears", "Pears."),
        ("10ms", "Pears."),
    ] {
        let url = stdout(&raftworks(&["link", &path, "--at", at]));
        let link = share_link::decode(url.trim()).expect("a valid link");
        let run = link.run().expect("a run");
        let caption = run.world().caption().expect("a caption");
        assert_eq!(&*caption.text, expected, "--at {at}");
    }
}

#[test]
fn link_opens_a_lesson_at_its_first_caption() {
    for start in ["0s", "300ms"] {
        let text = format!("at {start} say \"First.\"\nthen say \"Second.\"\nthen crash 1\n");
        let url = stdout(&raftworks(&["link", &file("lesson.raft", text.as_bytes())]));
        let run = share_link::decode(url.trim()).unwrap().run().unwrap();
        assert_eq!(&*run.world().caption().unwrap().text, "First.", "{start}");
    }
}

#[test]
fn link_replays_user_actions_and_warns_about_version_mismatch() {
    let output = raftworks(&["run", "--explain", "--link", &shared_link(&"0".repeat(16))]);
    assert_stdout_contains(&output, "S2 is down.");
    assert_stderr_contains(&output, "made with Raftworks 0.0.1");
}

#[test]
fn invalid_link_is_rejected_with_a_reason() {
    let table = [
        ("https://example.org/", "no # fragment"),
        ("#v=9&scenario=leader-crash", "version"),
        ("#v=2&scenario=nowhere", "name of a built-in scenario"),
        (
            "#v=2&engine=0.1.0&scenario=leader-crash&seed=1",
            "link is truncated",
        ),
    ];
    for (link, expected) in table {
        let output = raftworks(&["run", "--link", link]);
        assert_eq!(output.status.code(), Some(2), "{link}");
        assert_stderr_contains(&output, expected);
    }

    let late = raftworks(&["link", &scenario("leader-crash"), "--at", "1000s"]);
    assert!(stderr(&late).contains("after the end of the scenario"));

    let both = raftworks(&["run", &scenario("leader-crash"), "--link", "#v=2"]);
    assert_eq!(both.status.code(), Some(2));
}
