//! Tests that a scenario passes only if it has tested what it says, and that sensible ones do.

use std::fmt::Write as _;

use raftworks_sim::SplitMix64;

use crate::common::servers::{Servers, last_line, parse};
use crate::common::{file, json, json_lines, raftworks, stdout, unused_path, words};

/// Lines 1 and 2 of each scenario.
const SETUP: &str = "servers 3\nuntil 3s\n";
/// An expectation that a healthy cluster meets.
const LEADER: &str = "expect leader at 3s";

/// Checks that `run`, `fuzz` and `merge` blame exactly line `line`, and say `advice`.
#[track_caller]
fn assert_untested(servers: &Servers, lines: &str, line: u64, advice: &str) {
    let scenario = format!("{SETUP}{lines}\n");
    let (text, run) = servers.run(&scenario);
    assert!(
        last_line(&text).starts_with("INCONCLUSIVE: "),
        "{scenario}{text}"
    );
    assert!(last_line(&text).contains(&format!("line {line}")), "{text}");
    assert!(text.contains(&format!("? line {line}: ")), "{text}");

    let (_, search) = servers.search(&scenario, 3, "");
    assert_eq!(search["verdict"], "inconclusive", "{scenario}");
    for result in [run, search] {
        let untested = &result["untested_lines"];
        let reason = if let Some([only]) = untested.as_array().map(Vec::as_slice) {
            assert_eq!(only["line"], line, "{scenario}");
            &only["reason"]
        } else {
            &result["first_inconclusive"]["reason"]
        };
        let reason = reason.as_str().unwrap_or_default();
        assert!(reason.contains(advice), "{scenario}{result}");
    }
}

/// Checks that `run` and `fuzz` pass, and that their last lines end with `ending`.
#[track_caller]
fn assert_passes(lines: &str, ending: &str) {
    let scenario = format!("{SETUP}{lines}\n");
    let (text, _) = Servers::CORE.run(&scenario);
    let (search, _) = Servers::CORE.search(&scenario, 3, "");
    for line in [last_line(&text), &search] {
        assert!(line.starts_with("PASSED: "), "{scenario}{text}{search}");
        let remark = line.find("; the step").map_or("", |start| &line[start..]);
        assert_eq!(remark, ending, "{scenario}");
    }
}

#[test]
fn a_fault_that_never_takes_effect_is_no_pass() {
    for (step, advice) in [
        (
            "at 15s crash all",
            "is due at 15s, but the run ends at 3s; write a later “until”",
        ),
        ("when leader after 5s crash all", "write a later “until”"),
        ("at 4s every 1s crash all", "write a later “until”"),
        ("when snapshot crash all", "“option snapshots 10”"),
        ("when transfer crash all", "an event that never happened"),
        ("at 1ms crash leader", "“then when commit”"),
        ("at 1ms crash learners", "wait with a trigger"),
        ("at 1s partition up | rest", "all servers are on one side"),
        ("at 1s replay append from 1 to 2", "an earlier “tap”"),
        (
            "at 1s drop append 3 from 2 to 1 in term 4",
            "use a fault of the link",
        ),
        (
            "at 1ms hold append from 1 to 2",
            "a time at which there is one",
        ),
        ("at 1s rollback 2", "an earlier “backup”"),
        ("at 1s timeout leader", "such as “follower”"),
        ("at 1s campaign leader", "such as “follower”"),
    ] {
        assert_untested(&Servers::CORE, step, 3, advice);
        assert_untested(&Servers::CORE, &format!("{step}\n{LEADER}"), 3, advice);
    }

    for (lines, advice) in [
        (
            "when transfer say \"Now\"\nthen crash all",
            "follows line 3, which waits",
        ),
        (
            "at 5s write x=1\nthen after 1s crash all",
            "follows line 3, which is due at 5s",
        ),
        ("at 1s crash 1\nat 2s crash 1", "choose other servers"),
        ("at 2s add server\nat 1s crash 4", "after “add server”"),
        (
            "expect exactly 0 transfers from 0s to 3s\nwhen snapshot crash all",
            "never happened",
        ),
        (
            "# Liveness: a comment\nat 1ms every 1s crash learners\nat 2s take-over",
            "no server",
        ),
    ] {
        assert_untested(&Servers::CORE, &format!("{lines}\n{LEADER}"), 4, advice);
    }
}

#[test]
fn steps_that_may_be_meant_to_do_nothing_keep_the_pass() {
    let named = "; the step on line 4 never took effect";
    for (lines, ending) in [
        ("at 1s take-over\nat 1ms write x=1", ""),
        (
            "when transfer crash all\nthen crash 1\nat 2500ms crash all\nat 2s take-over",
            "",
        ),
        (
            "when transfer crash all\nthen wipe 1\nexpect exactly 0 transfers from 0s to 3s",
            "",
        ),
        (
            "members 1 2 learners 3\nat 1s timeout 3\nat 1s campaign 3",
            "",
        ),
        ("at 1s cut 1 -> 2\nthen cut 1 <-> 2\nthen heal", ""),
        ("at 1ms every 2s crash leader", ""),
        ("members 1 2\nat 1s add voter 3", named),
        ("\nat 10ms remove leader", named),
        ("\nat 9s write x=1", named),
    ] {
        assert_passes(&format!("{lines}\n{LEADER}"), ending);
    }

    // Without expectations, nothing presumes each fault.
    assert_passes("at 1s crash 1\nat 2s crash 1", named);
}

fn assert_until_cancels_steps(servers: &Servers) {
    let run = |steps: &str| {
        let text = format!("{SETUP}{steps}\nexpect leader by 1s\n");
        let path = file("a.raft", text.as_bytes());
        stdout(&servers.command(&["run", &path, "--until", "1500ms"]))
    };
    for steps in ["at 2s crash all\nthen wipe 1", "when transfer crash all"] {
        assert_eq!(
            last_line(&run(steps)),
            "PASSED: 1 of 1 expectation, no violations"
        );
    }
    assert!(last_line(&run("at 4s crash all")).starts_with("INCONCLUSIVE"));
}

#[test]
fn until_on_the_command_line_cancels_steps() {
    assert_until_cancels_steps(&Servers::CORE);
}

#[test]
fn a_leader_from_before_the_fault_is_no_pass() {
    for faults in [
        "at 1s crash leader\nat 1s crash follower",
        "at 1s crash followers\n",
        "at 500ms crash follower\nat 1s partition 1 | 2 | 3",
        "at 1s pause all\nat 3s resume 1",
    ] {
        let lines = format!("{faults}\nexpect leader by 3s");
        let advice = "no leader was working between the fault at 1s and 3s";
        assert_untested(&Servers::CORE, &lines, 5, advice);
    }

    for lines in [
        "at 1s crash leader\nexpect leader by 3s",
        "at 1s crash follower\nexpect leader by 1001ms",
        "at 1s crash all\nexpect leader by 1s",
        "at 1s crash all\nat 2s restart all\nexpect leader by 3s",
        "at 1s every 1990ms crash leader\nexpect leader by 3s",
        "at 1ms campaign 1\nat 1s crash all\nexpect leader 1 by 3s",
    ] {
        assert_passes(lines, "");
    }
}

#[test]
fn a_tenth_of_the_runs_may_lack_a_working_leader() {
    let search = |deadline: &str| {
        let text = format!("{SETUP}at 1s crash leader\nexpect leader by {deadline}\n");
        Servers::CORE.search(&text, 100, "").1
    };
    let few = search("1500ms");
    assert!(
        (1..=10).contains(&few["inconclusive"].as_u64().unwrap()),
        "{few}"
    );
    assert_eq!(few["verdict"], "passed");
    assert_eq!(search("1200ms")["verdict"], "inconclusive");
}

#[test]
fn an_expectation_that_was_met_before_the_first_fault_says_so() {
    let steps = "at 500ms write x=1\nat 1s crash follower\nat 2s write y=1";
    let expectations = "expect x=1 by 3s\nexpect x=1 by 1s\nexpect y=1 by 3s\nexpect leader by 3s";
    let (text, run) = Servers::CORE.run(&format!("{SETUP}{steps}\n{expectations}\n"));
    assert!(
        text.contains("✓ line 6: expect x=1 by 3s\n    met at 0.5"),
        "{text}"
    );
    assert_eq!(
        text.matches(", before the first fault\n").count(),
        1,
        "{text}"
    );
    assert!(
        run["expectations"][0]["detail"]
            .as_str()
            .unwrap()
            .ends_with("first fault")
    );
    assert_eq!(run["verdict"], "passed");
}

#[test]
fn an_expectation_about_a_key_that_nothing_writes_is_no_pass() {
    for (writer, condition, advice) in [
        ("", "term=2", "write “term 2”"),
        ("", "term>=2", "write “term 2”"),
        ("", "Leader=S3", "write “leader S3”"),
        ("", "term<=2", "only “=” compares"),
        ("at 1s write balance=0", "balance!=5", "only “=” compares"),
        (
            "at 1s write balance=0",
            "balanse=0",
            "a step writes “balance”",
        ),
        ("at 1s write Owner=a", "owner=a", "a step writes “Owner”"),
        (
            "at 1s read x",
            "response x=1",
            "add a step with “write x=1”",
        ),
        ("client reads 100%", "x=1", "nothing writes the key “x”"),
        ("client keys 3", "k4=1", "nothing writes the key “k4”"),
        ("", "load=1", "nothing writes the key “load”"),
    ] {
        let lines = format!("{writer}\nexpect never {condition} from 0s to 3s");
        assert_untested(&Servers::CORE, &lines, 4, advice);
    }

    for (writer, key) in [
        ("at 1s write a=1", "a"),
        ("at 1s cas a nothing 1", "a"),
        ("at 1s load on", "load"),
        ("log 1: 1 1", "x"),
        ("client keys 4", "k4"),
        ("at 2999ms alter append from all to all entry a=1", "a"),
        ("at 3s forge append from 1 to 2 entry a=1", "a"),
    ] {
        assert_passes(
            &format!("{writer}\nexpect never {key}=other from 0s to 3s"),
            "",
        );
    }
}

#[test]
fn a_value_that_the_load_can_write_too_is_no_pass() {
    let lines = "client keys 1\nat 2s crash followers\nat 2500ms write x=1\nexpect x=1 by 3s";
    assert_untested(
        &Servers::CORE,
        lines,
        6,
        "use a key of its own, such as “probe”",
    );
    let second = "client reads 100%\nclient keys 1\nat 1s write x=2b\nexpect x=2b by 3s";
    assert_untested(&Servers::CORE, second, 6, "the load also writes");

    for (client, write) in [
        ("client", "x=seven"),
        ("client", "x=0"),
        ("client", "probe=7"),
        ("client keys 1", "y=7"),
        ("client reads 100%", "x=7"),
    ] {
        assert_passes(
            &format!("{client}\nat 1s write {write}\nexpect {write} by 3s"),
            "",
        );
    }
}

#[test]
fn a_failure_says_if_the_load_overwrote_the_value() {
    let run = |steps: &str| {
        let text = format!("{SETUP}{steps}\nexpect x=seven on any up at 3s\n");
        let (text, run) = Servers::CORE.run(&text);
        assert_eq!(run["verdict"], "failed");
        text.contains("the load of client 1 overwrote the value")
    };
    assert!(run("client keys 1\nat 1s write x=seven"));
    assert!(run("client keys 1 every 2ms\nat 1s write x=seven"));
    assert!(!run(
        "client keys 1\nat 1s crash followers\nthen write x=seven"
    ));
    assert!(!run("at 1s write x=seven\nat 2s write x=8"));
}

#[test]
fn a_failure_names_the_selected_leader_even_if_it_is_deposed() {
    let lines = "at 1ms campaign 2\nat 1s pause 2\nexpect never leader 2 from 2s to 3s";
    let (text, _) = Servers::CORE.run(&format!("{SETUP}{lines}\n"));
    assert!(text.contains("at 2.000 s: S2 is the leader"), "{text}");
}

#[test]
fn a_list_that_reads_as_english_is_no_pass() {
    for (line, advice) in [
        (
            "at 1s crash 2 followers",
            "“2 followers” means S2 and “followers”",
        ),
        (
            "at 1s isolate 1 follower",
            "“1 follower” means S1 and “follower”",
        ),
        (
            "at 1s pause all followers",
            "write “followers” without “all”",
        ),
        ("at 1s crash follower 3", "write “3” alone"),
        ("at 1s slow 2 voters 5ms", "“2 voters”"),
        ("at 1s clog 1 <-> all followers", "“all followers”"),
        ("at 1s name 2 followers as two", "“2 followers”"),
        ("when vote by 2 followers write x=1", "“2 followers”"),
        ("expect commit 1 on 2 followers by 3s", "“2 followers”"),
    ] {
        assert_untested(&Servers::CORE, line, 3, advice);
    }

    for action in [
        "crash leader follower",
        "crash leader 3",
        "crash 1 2",
        "crash 1 leader",
        "partition 1 follower | rest",
    ] {
        assert_passes(&format!("at 1ms campaign 1\nat 1s {action}"), "");
    }
}

#[test]
fn bench_is_inconclusive_if_it_measured_a_run_without_its_fault() {
    let bench = |steps: &str, options: &str| {
        let path = file("a.raft", format!("{SETUP}client\n{steps}\n").as_bytes());
        let options = format!("--metric latency --seeds 0..8 {options}");
        raftworks(&[&["bench", &path][..], &words(&options)].concat())
    };

    for (steps, verdict) in [
        (
            "at 15s crash leader",
            "the fault on line 4 never took effect",
        ),
        (
            "at 1s slow 2 followers 1ms",
            "line 4 cannot test what it says",
        ),
    ] {
        let output = bench(steps, "");
        assert_eq!(output.status.code(), Some(1));
        assert!(stdout(&output).contains("\n? line 4: "));
        assert_eq!(
            last_line(&stdout(&output)),
            format!("INCONCLUSIVE: {verdict}")
        );

        let output = bench(steps, "--json");
        assert_eq!(output.status.code(), Some(1));
        assert_eq!(parse(&output)["untested_lines"][0]["line"], 4);
    }

    // Only some seeds have a leader in time, and expectations play no part.
    let steps = "at 200ms crash leader\nat 1ms remove 3\nexpect never a=1 from 0s to 1s";
    let output = bench(steps, "");
    assert!(output.status.success());
    assert!(stdout(&output).contains("Note: the step on line 5 never took effect."));
}

#[test]
fn a_search_for_one_property_disregards_the_expectations() {
    let text =
        format!("{SETUP}at 1s crash all\nexpect leader by 3s\nexpect never a=1 from 0s to 1s");
    let (line, _) = Servers::CORE.search(&text, 3, "--property election-safety");
    assert_eq!(line, "PASSED: 3 seeds, no failures");
}

#[test]
fn a_file_with_the_shrinkers_header_keeps_its_verdict() {
    let text =
        "until 1s\nat 1ms crash 2 followers\nat 2ms rollback 1\nexpect never a=1 from 0s to 1s";
    let printed = raftworks_harness::Scenario::parse(text)
        .unwrap()
        .to_string();
    let run = |header: &str, body: &str| Servers::CORE.run(&format!("{header}{body}")).1;

    let core = "# S1 and S2 both lead term 1\n# after event 93 at 0.412 s\n";
    assert_eq!(run(core, &printed)["verdict"], "passed");
    // These lack only their program.
    for header in [
        "# Hang: S1\n",
        "# my-raft 0.1: Apply Order: entry 3 came first\r\n",
    ] {
        assert_eq!(
            run(header, &printed)["untested_lines"],
            serde_json::json!([])
        );
    }

    for (comment, body) in [
        ("# Outage: the disk was restored\n", &*printed),
        ("# Liveness: the cluster must recover\n", text),
        ("# after event logs were lost at 9\n", text),
    ] {
        assert_eq!(
            run(comment, body)["untested_lines"]
                .as_array()
                .unwrap()
                .len(),
            3,
            "{comment}"
        );
    }
}

#[test]
fn results_without_the_account_merge_with_the_verdict_that_they_had() {
    let root = env!("CARGO_MANIFEST_DIR");
    let stored = |name: &str| format!("{root}/../../fixtures/fuzz-file/{name}.jsonl");

    let passed = json(&["merge", &stored("late-fault"), "--json"]);
    assert_eq!(passed["summary"], "4 seeds, no failures");
    assert_eq!(passed["verdict"], "passed");

    let output = raftworks(&["merge", &stored("early-fault")]);
    assert_eq!(
        last_line(&stdout(&output)),
        "INCONCLUSIVE: 4 seeds, no failures; 4 faults skipped (no matching server); the fault on \
         line 3 never took effect"
    );

    // A random search has no account, so its records are as they were.
    let results = unused_path("random.jsonl");
    raftworks(&["fuzz", "--seeds", "0..1", "--json-lines", &results]);
    assert_eq!(json_lines(&results)[0].get("idle_steps"), None);
}

#[cfg(unix)]
#[test]
fn the_recipe_for_ci_fails_unless_every_file_passes() {
    let page = include_str!("../../../docs/read-a-result.md");
    let script = page
        .split("```sh\n")
        .nth(1)
        .unwrap()
        .split("```")
        .next()
        .unwrap();
    let script = script.replace("raftworks ", concat!(env!("CARGO_BIN_EXE_raftworks"), " "));

    let folder = std::path::PathBuf::from(crate::common::temp_path("project"));
    let scenarios = folder.join("scenarios");
    std::fs::create_dir_all(&scenarios).unwrap();
    std::fs::write(scenarios.join("z.raft"), format!("{SETUP}{LEADER}")).unwrap();
    for (time, passes) in [("1s", true), ("9s", false)] {
        let text = format!("{SETUP}at {time} crash leader\n{LEADER}");
        std::fs::write(scenarios.join("a b.raft"), text).unwrap();
        let mut shell = std::process::Command::new("sh");
        let output = shell
            .args(["-c", &script])
            .current_dir(&folder)
            .output()
            .unwrap();
        assert_eq!(output.status.success(), passes, "{}", stdout(&output));
    }
}

/// The parts of a scenario that passes.
struct Outage {
    schedule: String,
    fault: &'static str,
    expectation: String,
    load: &'static str,
}

impl Outage {
    fn random(rng: &mut SplitMix64) -> Outage {
        let mut below = |end: usize| rng.between(0, end as u64 - 1) as usize;
        let faults = [
            "crash leader",
            "isolate leader",
            "pause follower",
            "timeout follower",
        ];
        let expectations = ["leader by 3s", "x=after on majority by 3s", "term 1 by 3s"];
        Outage {
            schedule: format!("at {}ms", 900 + below(300)),
            fault: faults[below(faults.len())],
            expectation: expectations[below(expectations.len())].to_owned(),
            load: ["", "client keys 1 reads 100%"][below(2)],
        }
    }

    fn passes(&self, command: &[&str]) -> bool {
        let mut text = format!("{SETUP}{}\nat 1500ms write x=after\n", self.load);
        let _ = writeln!(text, "{} {}", self.schedule, self.fault);
        let _ = writeln!(text, "expect {}", self.expectation);
        let path = file("a.raft", text.as_bytes());
        let output = raftworks(&[command, &[&path]].concat());
        assert_ne!(output.status.code(), Some(2), "{text}");
        last_line(&stdout(&output)).starts_with("PASSED")
    }
}

#[test]
fn a_passing_scenario_stops_passing_however_its_fault_is_disabled() {
    let changes: [fn(&mut Outage); 12] = [
        |outage| outage.schedule = outage.schedule.replace("ms", "s"),
        |outage| outage.schedule = "when snapshot".to_owned(),
        |outage| outage.schedule = "when transfer say \"Now\"\nthen".to_owned(),
        |outage| outage.fault = "crash learners",
        |outage| outage.fault = "replay append from 1 to 2",
        |outage| outage.fault = "rollback follower",
        |outage| outage.fault = "timeout leader",
        |outage| outage.fault = "slow all followers 1ms",
        |outage| outage.fault = "timeout follower 3",
        |outage| (outage.fault, outage.expectation) = ("crash followers", "leader by 3s".into()),
        |outage| outage.expectation = "never term=9 from 0s to 3s".to_owned(),
        |outage| {
            outage.load = "client keys 1\nat 2900ms write x=1";
            outage.expectation = "x=1 by 3s".to_owned();
        },
    ];

    for seed in 0..6 {
        let number = seed.to_string();
        let seeds = format!("{seed}..{}", seed + 3);
        for command in [["run", "--seed", &number], ["fuzz", "--seeds", &seeds]] {
            let original = || Outage::random(&mut SplitMix64::new(seed));
            assert!(original().passes(&command), "seed {seed}");
            for (index, change) in changes.iter().enumerate() {
                let mut outage = original();
                change(&mut outage);
                assert!(!outage.passes(&command), "seed {seed}, change {index}");
            }
        }
    }
}

mod python {
    use super::*;
    use crate::common::python::{example, install};
    use crate::common::temp_path;

    #[test]
    #[ignore = "needs Python; run by `cargo xtask test`"]
    fn a_program_is_judged_by_the_same_account() {
        install(&example(&[]));
        let command = ["--", "python3", "-S", &temp_path("raft.py")];
        let servers = Servers(command.map(str::to_owned).to_vec());

        assert_untested(
            &servers,
            &format!("at 15s crash all\n{LEADER}"),
            3,
            "“until”",
        );
        assert_untested(
            &servers,
            "at 1s crash all\nexpect leader by 3s",
            4,
            "no leader",
        );
        assert_until_cancels_steps(&servers);
    }
}
