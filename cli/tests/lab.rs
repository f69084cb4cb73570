//! `raftworks lab` as a user meets it.

use crate::common::{json, raftworks, stderr, stdout};
use raftworks_sim::PROTECTIONS;
use raftworks_view::threats::THREATS;

#[test]
fn a_configuration_is_judged() {
    let answer = json(&["lab", "quorum", "--voters", "1..5", "--down", "2", "--json"]);
    assert_eq!(answer["guaranteed_failures"], 2);
    assert_eq!(answer["more_failures"], 1);
    assert_eq!(answer["minimal_quorums"][0], serde_json::json!([1, 2, 3]));
    let (now, more) = (&answer["availability"], &answer["with_one_more"]);
    assert!(now.as_f64() > more.as_f64(), "a sixth server does not help");
}

#[test]
fn what_cannot_be_judged_is_refused_with_a_reason() {
    for (arguments, reason) in [
        (["--voters", "1-5"].as_slice(), "such as 1,2,3 or 1..3"),
        (&["--voters", "1..3", "--down", "4"], "server 4 is no voter"),
        (
            &["--voters", "1..3", "--failure-probability", "1.2"],
            "0 to 1",
        ),
    ] {
        let output = raftworks(&[&["lab", "quorum"], arguments].concat());
        assert_eq!(output.status.code(), Some(2), "{}", stdout(&output));
        assert!(stderr(&output).contains(reason), "{}", stderr(&output));
    }
}

#[test]
fn the_papers_figure_comes_out() {
    let output = raftworks(&[
        "lab",
        "bench",
        "--preset",
        "figure-16",
        "--seeds",
        "0..100",
        "--json",
    ]);
    let lines: Vec<serde_json::Value> = stdout(&output)
        .lines()
        .map(|line| serde_json::from_str(line).unwrap())
        .collect();
    assert_eq!(lines.len(), 11);
    for line in lines {
        let (ours, published) = (&line["p50"], &line["published"]["p50"]);
        let ratio = ours.as_f64().unwrap() / published.as_f64().unwrap();
        assert!((0.5..1.6).contains(&ratio), "{line}");
        assert!(line["verdict"].is_string() && line["line"].is_string());
    }
}

#[test]
fn a_scenario_says_how_long_it_is_without_a_leader() {
    let file = crate::common::scenario("leader-crash");
    let answer = json(&["lab", "bench", &file, "--seeds", "0..20", "--json"]);
    assert_eq!(answer["values"], 20);
    assert!(answer["p50"].as_f64() < answer["p99"].as_f64());
    let command = answer["command"].as_str().unwrap();
    assert!(command.starts_with("raftworks lab bench ") && command.contains("--seeds 0..20"));
}

#[test]
fn settings_are_compared_under_the_same_seeds() {
    let file = crate::common::scenario("leader-crash");
    let (fast, same) = ("election-timeout 50ms..100ms; heartbeat 20ms", "seed 5");
    let arguments = [
        "lab", "bench", &file, "--seeds", "0..100", "--with", fast, "--with", same,
    ];
    let output = stdout(&raftworks(&arguments));
    assert!(output.contains(" % shorter ("), "{output}");
    assert!(output.contains("no clear difference"), "{output}");
    assert!(output.contains("--with 'seed 5'"), "{output}");
    let table = stdout(&raftworks(&[&arguments[..], &["--csv"]].concat()));
    let lines: Vec<&str> = table.lines().collect();
    assert_eq!(lines.len(), 4, "{table}");
    assert!(lines[0].contains("p50,p50_high,p50_low"), "{table}");
    assert!(lines[2].contains("\"election-timeout 50ms..100ms; heartbeat 20ms\""));
}

#[test]
fn wrong_experiments_are_refused_before_they_start() {
    let file = crate::common::scenario("leader-crash");
    for (arguments, reason) in [
        (["--with", "latncy 5ms"].as_slice(), "did you mean"),
        (&["--sweep", "latency 5ms"], "one word is a list"),
        (&["--sweep", "latency 5ms,"], "one word is a list"),
        (&["--sweep", "latency 5ms,6"], "\"latency 6\": expected"),
        (
            &["--sweep", "loss 1%,2%", "--seeds", "0..500000"],
            "at most 500000",
        ),
        (&["--seeds", "5..5"], "a range of seeds that goes up"),
        (&["--measure", "speed"], "without-leader"),
        (&["-o", "chart.png"], "ends in .svg"),
        (&["--preset", "backoff"], "cannot be used with"),
        (
            &["--with", "loss 100%", "--preset", "backoff"],
            "cannot be used with",
        ),
    ] {
        let output = raftworks(&[&["lab", "bench", &file], arguments].concat());
        assert_eq!(output.status.code(), Some(2), "{arguments:?}");
        assert!(stderr(&output).contains(reason), "{}", stderr(&output));
    }
}

#[test]
fn who_asks_for_nothing_waits_for_nothing() {
    let file = folder("silent").join("silent.raft");
    std::fs::write(&file, "servers 3\n").unwrap();
    let output = raftworks(&[
        "lab",
        "bench",
        file.to_str().unwrap(),
        "--measure",
        "latency",
    ]);
    assert_eq!(output.status.code(), Some(2));
    assert!(stderr(&output).contains("expected somebody who asks"));
}

/// A folder of its own for a test.
fn folder(name: &str) -> std::path::PathBuf {
    let folder = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    let _ = std::fs::remove_dir_all(&folder);
    std::fs::create_dir_all(&folder).unwrap();
    folder
}

#[test]
fn dials_become_charts() {
    let (file, folder) = (crate::common::scenario("leader-crash"), folder("charts"));
    let bench = |more: &[&str], name: &str| {
        let path = folder.join(name);
        let first = [
            "lab",
            "bench",
            &file,
            "--seeds",
            "0..20",
            "-o",
            path.to_str().unwrap(),
        ];
        let output = raftworks(&[&first[..], more].concat());
        assert!(output.status.success(), "{}", stderr(&output));
        (stdout(&output), std::fs::read_to_string(path).unwrap())
    };
    let latency = ["--sweep", "latency 1ms,5ms,20ms"];
    let (_, one) = bench(&[], "one.svg");
    assert!(one.contains("class=\"share\"") && one.contains("<desc>raftworks lab bench"));
    let (table, sweep) = bench(&latency, "sweep.svg");
    assert!(table.contains("latency 5ms") && sweep.contains("by latency"));
    let both = [&latency[..], &["--sweep", "loss 0%,5%", "--csv"]].concat();
    let (table, heat) = bench(&both, "heat.svg");
    assert_eq!(table.lines().count(), 7, "{table}");
    assert!(table.lines().next().unwrap().contains("latency,loss"));
    assert_eq!(heat.matches("<rect class=\"heat\"").count(), 6);
}

#[test]
fn machines_share_the_runs() {
    let (file, folder) = (crate::common::scenario("leader-crash"), folder("shared"));
    let path = |name: &str| folder.join(name).to_str().unwrap().to_owned();
    let bench = |seeds: &str, keep: &str| {
        let answer = json(&[
            "lab", "bench", &file, "--seeds", seeds, "--keep", keep, "--json",
        ]);
        (answer["p50"].clone(), answer["mean"].clone())
    };
    let (one, other, all) = (path("1.jsonl"), path("2.jsonl"), path("all.jsonl"));
    bench("0..10", &one);
    bench("10..30", &other);
    let read = |path: &String| std::fs::read_to_string(path).unwrap();
    let both = read(&other) + &read(&one);
    // A machine that went away while it wrote.
    std::fs::write(&all, both.clone() + "{\"exper").unwrap();
    assert_eq!(bench("0..30", &all), bench("0..30", &path("alone.jsonl")));
    assert_eq!(read(&all), both, "nothing was left to run");
    // What is no file of its own stays as it is; a whole line without its end is kept.
    std::fs::write(&all, "my notes").unwrap();
    let foreign = raftworks(&["lab", "bench", &file, "--seeds", "0..1", "--keep", &all]);
    assert!(stderr(&foreign).contains("none that was written here"));
    assert_eq!(read(&all), "my notes");
    std::fs::write(&all, both.trim_end()).unwrap();
    assert_eq!(bench("0..30", &all), bench("0..30", &path("alone.jsonl")));
    assert_eq!(read(&all), both);
    std::fs::write(&all, "{}\n").unwrap();
    let wrong = raftworks(&["lab", "bench", &file, "--keep", &all]);
    assert!(stderr(&wrong).contains("all.jsonl:1: expected a line that"));
    // A number that nobody measured.
    let changed = read(&one).replacen("\"values\":[", "\"values\":[1", 1);
    std::fs::write(&all, changed).unwrap();
    let wrong = raftworks(&["lab", "bench", &file, "--keep", &all]);
    assert!(stderr(&wrong).contains("all.jsonl:1: expected a line that"));
}

#[test]
fn better_settings_are_found() {
    let file = crate::common::scenario("leader-crash");
    let dials = [
        "--try",
        "election-timeout 150ms..300ms,100ms..200ms",
        "--try",
        "loss 0%,1%",
    ];
    let tune = ["lab", "tune", &file, "--seeds", "0..60", "--json"];
    let answer = json(&[&tune[..], &dials].concat());
    assert_eq!(
        answer["best"],
        serde_json::json!(["election-timeout 100ms..200ms"])
    );
    let wrong = raftworks(&["lab", "tune", &file, "--try", "loss 1%,x"]);
    assert!(stderr(&wrong).contains("\"loss x\": expected"));
}

#[test]
fn a_cluster_bears_so_much() {
    // Each entry takes a state machine 10 ms: a hundred a second.
    let file = folder("load").join("slow.raft");
    std::fs::write(&file, "servers 3\nuntil 4s\noption apply 10ms\n").unwrap();
    let file = file.to_str().unwrap();
    let answer = json(&["lab", "load", file, "--seeds", "0..3", "--json"]);
    let borne = answer["borne_a_second"].as_u64().unwrap();
    assert!((60..=110).contains(&borne), "{borne}");
    assert_eq!(answer["saturates"], true);
    let dead = folder("dead").join("dead.raft");
    std::fs::write(&dead, "servers 3\nuntil 2s\nat 0s crash all\n").unwrap();
    let dead = raftworks(&["lab", "load", dead.to_str().unwrap()]);
    assert!(stderr(&dead).contains("expected a cluster that answers"));
}

#[test]
fn what_holds_a_cluster_back_is_said() {
    let file = folder("limits").join("slow.raft");
    let text = "servers 3\nuntil 2s\nlatency 1ms\ndisk 30ms\nclient pause 5ms\n";
    std::fs::write(&file, text).unwrap();
    let file = file.to_str().unwrap();
    let bench = |measure| {
        [
            "lab",
            "bench",
            file,
            "--seeds",
            "0..5",
            "--measure",
            measure,
        ]
    };
    let answer = json(&[&bench("latency")[..], &["--json"]].concat());
    assert_eq!(answer["limited_by"], "disks");
    assert!(answer["limited_by_share"].as_f64() > Some(0.5));
    let said = stdout(&raftworks(&bench("throughput")));
    assert!(
        said.contains("what limits it: A majority must store"),
        "{said}"
    );
    // Elections have no such thing.
    let elections = stdout(&raftworks(&bench("elections")));
    assert!(!elections.contains("what limits"), "{elections}");
}

#[test]
fn timeouts_suit_a_network() {
    let near = json(&["lab", "timeouts", "--round-trip", "1ms", "--json"]);
    let far = json(&["lab", "timeouts", "--round-trip", "80ms", "--json"]);
    let shortest = |answer: &serde_json::Value| answer["election_timeout_us"][0].as_u64();
    assert!(shortest(&near) >= Some(100_000) && shortest(&far) > shortest(&near));
    let own = [
        "lab",
        "timeouts",
        "--round-trip",
        "1ms",
        "--election-timeout",
    ];
    let judged = json(&[&own[..], &["150ms..300ms", "--json"]].concat());
    assert_eq!(
        judged["election_timeout_us"],
        serde_json::json!([150_000, 300_000])
    );
    for (wrong, reason) in [
        ("300ms..150ms", "two times"),
        ("20ms..50ms", "more than --heartbeat"),
    ] {
        let output = raftworks(&[&own[..], &[wrong]].concat());
        assert!(stderr(&output).contains(reason), "{}", stderr(&output));
    }
    let wrong = raftworks(&["lab", "timeouts", "--round-trip", "1ms", "--loss", "1"]);
    assert!(stderr(&wrong).contains("no timeout is long enough"));
}

#[test]
fn a_site_may_fail_or_not() {
    let sites = ["--site", "1,2:0.001", "--site", "3,4,5:0.001"];
    let answer = json(&[&["lab", "quorum", "--voters", "1..5", "--json"], &sites[..]].concat());
    assert_eq!(answer["sites_may_fail"], serde_json::json!([true, false]));
}

#[test]
fn the_way_to_other_voters_is_told_step_by_step() {
    let answer = json(&[
        "lab", "quorum", "--voters", "1..3", "--to", "4..6", "--json",
    ]);
    let actions = |way: &str| -> Vec<String> {
        let steps = answer[way].as_array().unwrap().iter();
        steps.map(|step| step["action"].to_string()).collect()
    };
    assert_eq!(actions("one_at_a_time").len(), 7);
    assert_eq!(actions("all_at_once")[1], "\"reconfigure 4 5 6\"");
    let second = &answer["one_at_a_time"][1];
    assert_eq!(second["voters"], 4);
    assert_eq!(second["guaranteed_failures"], 1);
    assert!(second["warning"].is_string());
    // Each action is one of the scenario language, and the cluster does them all.
    let actions = actions("one_at_a_time").into_iter().enumerate();
    let lines = actions.map(|(place, action)| {
        let action = action.trim_matches('"');
        format!("at {}ms {action}\n", 1000 + place * 300)
    });
    let head = "servers 6\nmembers 1 2 3\nuntil 5s\nexpect voters 4 5 6 by 5s\n";
    let text = head.to_owned() + &lines.collect::<String>();
    let file = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join("plan.raft");
    std::fs::write(&file, text).unwrap();
    let run = raftworks(&["run", file.to_str().unwrap()]);
    assert!(run.status.success(), "{}{}", stdout(&run), stderr(&run));
}

#[test]
fn quorums_that_need_not_meet_are_named() {
    for (more, quorums, rule) in [
        (
            ["--quorums", "2,2"].as_slice(),
            [[1, 2], [3, 4]],
            "strict-majority",
        ),
        (
            &["--down", "4,5", "--recount"],
            [[1, 2], [4, 5]],
            "strict-majority",
        ),
    ] {
        let arguments = [&["lab", "quorum", "--voters", "1..5", "--json"], more].concat();
        let output = raftworks(&arguments);
        assert_eq!(output.status.code(), Some(1), "{}", stderr(&output));
        let answer: serde_json::Value = serde_json::from_str(&stdout(&output)).unwrap();
        assert_eq!(answer["disjoint_quorums"], serde_json::json!(quorums));
        assert_eq!(answer["rule"], rule);
        assert!(std::path::Path::new(&crate::common::scenario(&format!("rules/{rule}"))).exists());
    }
}

#[test]
fn some_may_count_more_than_others() {
    let voters = ["lab", "quorum", "--voters", "1..4", "--weights"];
    let answer = json(&[&voters[..], &["1=3", "--json"]].concat());
    assert_eq!(answer["decisive"], serde_json::json!([7, 1, 1, 1]));
    assert_eq!(
        answer["minimal_quorums"],
        serde_json::json!([[1, 2], [1, 3], [1, 4]])
    );
    let wrong = raftworks(&[&voters[..], &["9=3"]].concat());
    assert!(stderr(&wrong).contains("server 9 is no voter"));
}

#[test]
fn the_same_requests_go_to_two_worlds() {
    let bank = json(&["lab", "worlds", "bank", "--json"]);
    assert_eq!(bank["raft"]["shows"], 20);
    assert_eq!(bank["crdt"]["shows"], -60);
    assert_eq!(bank["crdt"]["conflicts"][0]["client"], 2);
    assert_eq!(bank["sides"][0]["raft"]["waiting"], 1);
    assert_eq!(bank["sides"][0]["crdt"]["accepted"], 1);
    let all = stdout(&raftworks(&["lab", "worlds", "--json", "--seed", "7"]));
    assert_eq!(all.lines().count(), 6);
}

#[test]
fn two_worlds_are_printed_shared_and_run_again() {
    let cluster = crate::common::file("seven.raft", b"servers 7\n");
    let ask = |how| ["lab", "worlds", "cart", "--cluster", &cluster, how];
    let file = crate::common::file("cart.raft", &raftworks(&ask("--print")).stdout);
    let link = stdout(&raftworks(&["link", &file]));
    let again = json(&["run", "--link", &link, "--json"]);
    assert_eq!(again["worlds"], json(&ask("--json")));
    assert_eq!(again["digest"], again["worlds"]["raft"]["digest"]);
    assert_eq!(again["worlds"]["sides"][1]["servers"][3], 7);
}

#[test]
fn two_worlds_take_a_cluster_that_is_asked_for_something() {
    let own = |name: &str, text: &str| {
        let file = crate::common::file(name, text.as_bytes());
        raftworks(&["lab", "worlds", "likes", "--scenario", &file])
    };
    let asked = own(
        "asked.raft",
        "servers 3\nclient near 2 pause 100ms\nuntil 1s\n",
    );
    assert!(asked.status.success() && !stdout(&asked).contains("while cut off"));
    let silent = own("silent.raft", "servers 3\n");
    assert_eq!(silent.status.code(), Some(2));
    assert!(stderr(&silent).contains("nobody asks for anything"));
}

#[test]
fn wrong_replicated_data_are_told_from_right_ones() {
    let lines = stdout(&raftworks(&["lab", "laws", "--json"]));
    let broken = lines.lines().map(|line| {
        let design: serde_json::Value = serde_json::from_str(line).unwrap();
        design["breaks"].as_str().map(str::to_owned)
    });
    let broken: Vec<Option<String>> = broken.collect();
    let laws = [
        "commutative",
        "commutative",
        "writing",
        "comparing",
        "delivery",
        "space",
    ];
    let expected = laws.map(|law| Some(law.to_owned()));
    assert_eq!(broken[..6], expected);
    assert!(broken.len() > 6 && broken[6..].iter().all(Option::is_none));
}

#[test]
fn attacks_end_as_they_must_on_the_command_line() {
    let out = stdout(&raftworks(&["lab", "threats", "--json"]));
    assert_eq!(out.lines().count(), THREATS.len() * PROTECTIONS.len());
    for line in out.lines() {
        let line: serde_json::Value = serde_json::from_str(line).unwrap();
        assert_eq!(line["outcome"], line["expected"], "{line}");
    }
    let nobody = raftworks(&["lab", "threats", "silent", "--evidence", "none.json"]);
    assert_eq!(nobody.status.code(), Some(2));
}

#[test]
fn attacks_are_tried_on_a_cluster_of_ones_own() {
    let try_on = |text: &str, more: &[&str]| {
        let cluster = crate::common::file("attacked.raft", text.as_bytes());
        raftworks(&[&["lab", "threats", "--cluster", &cluster], more].concat())
    };
    let three = "servers 3\nuntil 2s\n";
    let out = stdout(&try_on(three, &["votes-twice", "--json", "--at", "1s"]));
    let outcomes = out.lines().map(|line| {
        let line: serde_json::Value = serde_json::from_str(line).unwrap();
        line["outcome"].as_str().unwrap().to_owned()
    });
    let outcomes: Vec<String> = outcomes.collect();
    assert_eq!(outcomes, ["broken", "broken", "broken", "broken", "caught"]);
    for (text, attack, expected) in [
        (three, "commit", "needs 4 running servers"),
        (
            "servers 4\nuntil 2s\n",
            "votes-twice",
            "an odd number of servers",
        ),
        ("servers 3\nuntil 1ms\n", "heartbeat", "needs a leader"),
    ] {
        let refused = try_on(text, &[attack]);
        assert_eq!(refused.status.code(), Some(2));
        assert!(stderr(&refused).contains(expected), "{}", stderr(&refused));
    }
    let all = try_on(three, &[]);
    assert!(stderr(&all).contains("commit: This attack needs 4 running servers."));
}

#[test]
fn alarms_are_scored() {
    let out = stdout(&raftworks(&["lab", "threats", "--alarms", "2"]));
    let last = out.lines().last().unwrap();
    assert!(
        last.starts_with("Two contradictory signatures ") && last.contains("100 %"),
        "{out}"
    );
    let out = stdout(&raftworks(&["lab", "threats", "--alarms", "2", "--json"]));
    let lines: Vec<serde_json::Value> = out
        .lines()
        .map(|line| serde_json::from_str(line).unwrap())
        .collect();
    let runs = 2 * THREATS.len() as u64;
    assert_eq!((lines.len(), lines[0]["runs"].as_u64()), (5, Some(runs)));
    assert!(
        lines
            .iter()
            .all(|line| line["noticed"].as_u64() <= Some(runs))
    );
}
