//! Tests `raftworks new` and `raftworks test` with JavaScript, Python and Go.

#![cfg(unix)]

use std::process::{Command, Output};

use raftworks_scenario::recording::Recording;
use raftworks_stages::explain::{Explanation, SourceLanguage};
use raftworks_stages::javascript::{QuickJs, Script};
use raftworks_stages::task::{HANDLERS, Task};
use raftworks_stages::{Replay, Report, SEEDS, Session, Stage};
use raftworks_view::recording::RecordedRun;
use serde_json::{Value, json};

use crate::common::python::{assert_contains, example, exits_with, install};
use crate::common::{file, stdout, temp_path};

const PYTHON_SOLUTION: &str = include_str!("solutions/raft.py");
const GO_SOLUTION: &str = include_str!("solutions/raft.go");
const PYTHON: &str = "-- python3 -S raft.py";
const GO: &str = "-- go run .";

/// Runs `raftworks` in the current test's directory.
fn run(arguments: &str) -> Output {
    Command::new(env!("CARGO_BIN_EXE_raftworks"))
        .args(arguments.split(' '))
        .current_dir(temp_path(""))
        .output()
        .expect("the command runs")
}

/// Replaces the current test's directory with a new project.
fn new_project(language: &str) {
    let _ = std::fs::remove_dir_all(temp_path(""));
    exits_with(0, &run(&format!("new --lang {language} .")));
}

fn read(name: &str) -> String {
    std::fs::read_to_string(temp_path(name)).expect(name)
}

/// Runs `raftworks test --json`, and checks that the exit code and the documentation match.
#[track_caller]
fn report(arguments: &str) -> Value {
    let output = run(&format!("test --json --stage {arguments}"));
    let report: Value = serde_json::from_slice(&output.stdout).expect("JSON");
    exits_with(i32::from(report["ok"] != true), &output);

    assert_eq!(report.as_object().expect("an object").len(), 13);
    assert_documented(&report);
    report
}

fn assert_documented(value: &Value) {
    let page = include_str!("../../../docs/json.md");
    let (_, section) = page.split_once("## `test --json`").expect("the section");
    let section = section.split("\n## ").next().unwrap_or_default();

    for (name, field) in value.as_object().into_iter().flatten() {
        assert!(section.contains(&format!("`{name}`")), "{name}");
        assert_documented(field);
    }
    for element in value.as_array().into_iter().flatten() {
        assert_documented(element);
    }
}

/// Writes `source` to the file `name`, with `new` after the only occurrence of `anchor`. Returns the
/// line on which `new` ends.
#[track_caller]
fn insert(name: &str, source: &str, anchor: &str, new: &str) -> usize {
    assert_eq!(source.matches(anchor).count(), 1, "{anchor}");
    let (before, after) = source.split_once(anchor).expect("the anchor");
    let start = [before, anchor, new].concat();
    file(name, [&start, after].concat().as_bytes());
    start.lines().count()
}

/// Checks that `program` passes every stage with the digest of the JavaScript solution.
fn assert_passes_like_javascript(program: &str, seeds: u32) {
    file("raft.js", Stage::Reads.solution().as_bytes());
    for stage in Stage::ALL {
        let [theirs, ours] = [program, "raft.js"]
            .map(|code| report(&format!("{stage} --seeds 1..{} {code}", seeds + 1)));
        assert_eq!(theirs["status"], "passed", "{theirs:#}");

        let count = |name| theirs["totals"][name].as_u64().expect(name);
        assert_eq!(count("seeds") + count("inconclusive"), u64::from(seeds));
        assert_eq!(
            (&theirs["digest"], &theirs["totals"]),
            (&ours["digest"], &ours["totals"])
        );
    }
}

#[test]
fn a_pass_has_the_digest_of_the_library_with_any_number_of_threads() {
    let source = Stage::Commit.solution();
    file("raft.js", source.as_bytes());

    let load = |_| Ok(std::rc::Rc::new(Script::load(QuickJs::new()?, source).unwrap()) as _);
    let Report::Passed(pass) = Session::new(Stage::Commit, 1..6, None).run(load) else {
        panic!("the solution fails");
    };
    let verdict = format!("PASSED: stage 4, {} scenarios and 5 seeds", pass.scenarios);

    for threads in [1, 7] {
        let output = run(&format!(
            "test --stage 4 --seeds 1..6 --threads {threads} raft.js"
        ));
        let text = exits_with(0, &output);
        assert!(
            text.ends_with(&format!("digest {:016x}\n{verdict}\n", pass.digest)),
            "{text}"
        );
    }
}

#[test]
fn a_stage_with_too_many_inconclusive_runs_is_not_passed() {
    // The leader steps down as soon as a follower lacks two entries.
    let resign =
        "\n  if (peers.some((peer) => matchIndex[peer] < lastIndex() - 1)) role = 'follower';";
    insert(
        "raft.js",
        Stage::Commit.solution(),
        "function onHeartbeatTimeout() {",
        resign,
    );

    let arguments = "4 --seeds 1..21 raft.js";
    let report = report(arguments);
    assert_eq!(
        (&report["status"], &report["ok"]),
        (&json!("inconclusive"), &json!(false))
    );
    let count = |name| report["totals"][name].as_u64().expect(name);
    assert_eq!(
        count("scenarios") + count("seeds") + count("inconclusive"),
        32
    );

    let text = exits_with(1, &run(&format!("test --stage {arguments}")));
    let verdict = format!(
        "INCONCLUSIVE: stage 4, {} of 32 runs inconclusive\n",
        count("inconclusive")
    );
    assert!(text.ends_with(&verdict), "{text}");
}

#[test]
fn a_failure_has_the_explanation_of_the_playground_and_a_recording() {
    new_project("js");
    let source = Stage::Replication.starting_file();
    file("raft.js", source.as_bytes());

    let load = |_| Ok(std::rc::Rc::new(Script::load(QuickJs::new()?, source).unwrap()) as _);
    let Report::Failed(failure) = Session::new(Stage::Replication, SEEDS, None).run(load) else {
        panic!("the starting file passes");
    };
    let replay = Replay::new(failure.trial, failure.transcript, "raft.js").unwrap();
    let expected = Explanation::new(&replay, Some(source), SourceLanguage::JavaScript).unwrap();

    let text = exits_with(1, &run("test --stage 3 raft.js"));
    let steps = expected.steps.iter().map(|step| &step.text);
    for part in steps.chain([
        &expected.headline,
        &expected.details,
        &expected.hint.question,
    ]) {
        assert_contains(&text, &[&part.to_string()]);
    }
    let ending = format!("digest {:016x}\nFAILED: stage 3, ", failure.digest);
    assert_contains(&text, &[&ending]);

    let report = report("3 ./raft.js");
    let path = report["failure"]["recording"].as_str().unwrap();
    assert_contains(&text, &[&format!("Recording: {path}\n")]);

    let recorded = RecordedRun::play(&Recording::parse(&read(path)).unwrap()).unwrap();
    assert_eq!(recorded.name, "raft.js");
    assert_eq!(recorded.opening_moment(), expected.moment());
    assert_eq!(
        recorded.reported.unwrap().headline(),
        expected.headline.to_string()
    );
    assert_contains(
        &stdout(&run(&format!("render {path}"))),
        &["The test reported"],
    );
}

#[test]
fn a_recording_replaces_no_other_and_is_optional() {
    new_project("js");
    let path = |options| report(&format!("1 {options}raft.js"))["failure"]["recording"].clone();

    let first = path("");
    file(first.as_str().unwrap(), b"mine");
    assert!(path("").as_str().unwrap().ends_with("_2.raftrec"));
    assert_eq!(read(first.as_str().unwrap()), "mine");

    assert_eq!(path("--output-dir raft.js/x "), Value::Null);
}

#[test]
fn an_exception_shows_its_line_the_call_and_the_output() {
    let source = Stage::Election.solution();
    let anchor = "function onRequestVote(request, peer) {";
    let line = insert(
        "raft.js",
        source,
        anchor,
        "\n  console.log('\\x1b[2Jasked by', peer);\n  log[9].term;",
    );

    let text = exits_with(1, &run("test --stage 1 raft.js"));
    let position = format!("--> raft.js:{line}:3");
    let code = format!("{line} |   log[9].term;");
    let parts = [
        "TypeError",
        &position,
        &code,
        "candidateId: ",
        "currentTerm",
        "asked by",
    ];
    assert_contains(&text, &parts);
    assert!(!text.contains('\u{1b}'));

    let report = report("1 raft.js");
    assert_eq!(report["line"], line);
    assert_eq!(report["failure"]["call"]["handler"], "onRequestVote");
}

#[test]
fn a_file_that_cannot_run_fails_with_a_report() {
    for (source, line, excerpt) in [
        ("let a;\nlet b = ;".to_owned(), json!(2), "2 | let b = ;"),
        ("async function f() {}".to_owned(), json!(1), "1 | async"),
        (" ".repeat(21_000_000), Value::Null, "200 kB"),
    ] {
        file("raft.js", source.as_bytes());
        let text = exits_with(1, &run("test --stage 1 raft.js"));
        assert_contains(&text, &[excerpt, "FAILED: stage 1, the file cannot run\n"]);

        let report = report("1 raft.js");
        assert_eq!(
            (&report["status"], &report["line"]),
            (&json!("not_loaded"), &line)
        );
    }
}

#[test]
fn all_stages_are_tested_and_reported_as_text_json_and_junit() {
    file("raft.js", Stage::Commit.solution().as_bytes());
    let arguments = "test --stage all --seeds 1..3 --junit results.xml raft.js";

    let text = exits_with(1, &run(arguments));
    assert_contains(
        &text,
        &["PASSED: stage 4,", "FAILED: stage 5,", "FAILED: stage 8,"],
    );
    assert_eq!(text.matches("Hint: ").count(), 1, "{text}");
    assert!(text.ends_with("\nFAILED: 4 of 8 stages passed\n"), "{text}");

    let json = exits_with(1, &run(&format!("{arguments} --json")));
    let stages: Vec<Value> = serde_json::from_str(&json).expect("an array");
    let junit = read("results.xml");
    let xml = roxmltree::Document::parse(&junit).expect("XML");
    let suites: Vec<_> = xml
        .descendants()
        .filter(|node| node.has_tag_name("testsuite"))
        .collect();
    assert_eq!((stages.len(), suites.len()), (8, 8));
    for (stage, suite) in stages.iter().zip(suites) {
        assert_junit_matches_json(suite, stage);
    }
}

fn assert_junit_matches_json(suite: roxmltree::Node<'_, '_>, stage: &Value) {
    let count = |tag| {
        suite
            .descendants()
            .filter(|node| node.has_tag_name(tag))
            .count()
    };
    let scenarios = stage["scenarios"].as_array().expect("the scenarios");
    assert_eq!(count("testcase"), scenarios.len() + 1);
    assert_eq!(count("failure") == 0, stage["ok"] == true, "{stage:#}");

    for (attribute, tag) in [
        ("tests", "testcase"),
        ("failures", "failure"),
        ("skipped", "skipped"),
    ] {
        assert_eq!(
            suite.attribute(attribute),
            Some(count(tag).to_string().as_str())
        );
    }

    let failed = scenarios
        .iter()
        .find(|scenario| scenario["status"] == "failed");
    assert_eq!(
        failed.map_or(&Value::Null, |scenario| &scenario["name"]),
        &stage["run"]["scenario"]
    );
}

#[test]
fn the_time_limit_ends_the_tests_without_a_pass() {
    file("raft.js", Stage::Election.solution().as_bytes());
    let arguments = "1 --seeds 0..1000000 --time-limit 200ms raft.js";
    assert_eq!(report(arguments)["status"], "timed_out");

    let text = exits_with(1, &run(&format!("test --stage {arguments}")));
    assert_contains(
        &text,
        &[
            "200ms",
            "INCONCLUSIVE: stage 1, the time limit was reached\n",
        ],
    );
}

#[test]
fn a_crash_of_the_javascript_engine_still_gives_a_result() {
    file("raft.js", Stage::Election.solution().as_bytes());

    // The system kills each process that has used one second of CPU time.
    let script = r#"ulimit -t 1; exec "$0" test --json --stage 1 --seeds 0..1000000 raft.js"#;
    let output = Command::new("sh")
        .args(["-c", script, env!("CARGO_BIN_EXE_raftworks")])
        .current_dir(temp_path(""))
        .output()
        .expect("the shell runs");

    let json = exits_with(1, &output);
    let report: Value = serde_json::from_str(&json).expect("JSON");
    assert_eq!(report["status"], "aborted");
    assert_contains(
        report["message"].as_str().expect("a message"),
        &["engine crashed"],
    );
}

#[test]
fn a_file_in_another_encoding_gets_a_report() {
    let latin_1 = [b"// \xa75.2\n", Stage::Election.solution().as_bytes()].concat();
    file("raft.js", &latin_1);
    assert_eq!(report("1 --seeds 0..0 raft.js")["status"], "passed");

    file("raft.js", b"\x89PNG");
    assert_eq!(report("1 raft.js")["status"], "not_loaded");
}

#[test]
fn javascript_reaches_nothing_outside_the_engine() {
    let names = "std, os, require, process, fetch, XMLHttpRequest, WebSocket, print, scriptArgs";
    let types = names.replace(", ", ", typeof ");
    let source = format!("function onStart() {{ throw [...new Set([typeof {types}])].join(); }}");
    file("raft.js", source.as_bytes());
    assert_eq!(report("1 raft.js")["message"], "undefined");
}

#[test]
fn an_engine_that_is_stuck_in_a_built_in_is_abandoned() {
    file(
        "raft.js",
        b"function onStart() { Array.prototype.reverse.call({ length: 2 ** 52 }); }",
    );

    let report = report("1 --reply-timeout 300ms --threads 1 raft.js");
    assert_eq!(report["status"], "aborted", "{report:#}");
    assert_contains(
        &report["message"].to_string(),
        &["onStart did not return within 300ms"],
    );
}

#[track_caller]
fn assert_rejected(arguments: &str, message: &str) {
    let output = run(arguments);
    assert_contains(&exits_with(2, &output), &[message]);
    assert_eq!(stdout(&output), "", "{arguments}");
}

#[test]
fn a_wrong_command_line_is_an_error() {
    new_project("python");
    for (arguments, message) in [
        ("test --stage 9 raft.js", "a number from 1 to 8"),
        ("test --stage 1", "required"),
        ("test --stage 1 raft.js -- true", "cannot be used with"),
        ("test --stage 1 missing.js", "cannot read missing.js"),
        (
            "test --stage 2 raft.py",
            "test --stage 2 -- python3 raft.py",
        ),
        ("test --stage 1 -- ./missing", "cannot start ./missing"),
        ("new --lang go --stage 2", "only --lang js"),
    ] {
        assert_rejected(arguments, message);
    }
}

#[test]
fn new_writes_nothing_if_a_file_exists() {
    for (name, message) in [
        ("README.md", "README.md already exists"),
        ("stages", "cannot create"),
    ] {
        let _ = std::fs::remove_dir_all(temp_path(""));
        file(name, b"mine");
        assert_contains(&exits_with(2, &run("new --lang go .")), &[message]);
        assert_eq!(read(name), "mine");
        assert_eq!(std::fs::read_dir(temp_path("")).unwrap().count(), 1);
    }
}

#[test]
fn a_project_has_every_task_and_stub_in_its_own_names() {
    for (option, language, source_file, field) in [
        ("js", SourceLanguage::JavaScript, "raft.js", "leaderId"),
        ("python", SourceLanguage::Python, "raft.py", "leader_id"),
        ("go", SourceLanguage::Go, "raft.go", "LeaderID"),
    ] {
        new_project(option);
        let readme = read("README.md");
        let (_, tasks) = readme.split_once("## Stage 1").unwrap();

        let stubs = tasks
            .split("```js")
            .skip(1)
            .filter_map(|block| block.split("```").next());
        let code = stubs.fold(read(source_file), |code, stub| code + stub);

        for (handler, _) in HANDLERS {
            assert_contains(&code, &[&format!(" {}(", language.name(handler))]);
        }

        for stage in Stage::ALL {
            assert_contains(
                tasks,
                &[Task::of(stage).headline, &format!("--stage {stage} ")],
            );
        }
        for function in tasks
            .lines()
            .filter_map(|line| line.strip_prefix("- `")?.split('`').next())
        {
            assert_contains(&code, &[&format!(" {function}(")]);
        }
        assert_contains(tasks, &[field]);
    }

    new_project("js --stage 5");
    assert_eq!(read("raft.js"), Stage::Repair.starting_file());
}

#[test]
fn a_misspelled_field_in_a_reply_is_an_error() {
    for (fields, name) in [
        (r#""state":{"matchindex":{}}"#, "`matchindex`"),
        (
            r#""failure":{"type":"limit","limit":"stack","row":1}"#,
            "`row`",
        ),
    ] {
        let script = format!(
            r#"read input; echo '{{"seq":1,"protocol":1,"api":"handlers","name":"raft.sh"}}'
            seq=1; while read input; do echo '{{"seq":'$((seq += 1))',{fields}}}'; done"#
        );
        file("raft.sh", script.as_bytes());

        let report = report("1 --threads 1 -- sh raft.sh");
        assert_contains(&report["message"].to_string(), &["unknown field", name]);
    }
}

#[test]
#[ignore = "needs Go; `cargo xtask campaign` runs it"]
fn go_starts_and_passes_like_javascript() {
    new_project("go");
    file("raft.js", Stage::Election.starting_file().as_bytes());
    assert_eq!(
        report(&format!("1 {GO}"))["digest"],
        report("1 raft.js")["digest"]
    );

    file("raft.go", GO_SOLUTION.as_bytes());
    assert_passes_like_javascript(GO, 3);
}

#[test]
#[ignore = "needs Go; `cargo xtask campaign` runs it"]
fn go_failures_have_their_line_names_and_output() {
    new_project("go");
    let anchor = "peer int) RequestVoteReply {";
    for (statement, message) in [
        ("_ = r.Log[9]", "index out of range"),
        ("r.Send(peer, struct{ term int }{})", "capital letter"),
        ("r.SetTimer(\"vote\", 5)", "SetTimer"),
        // This file is newer than the program, which `go run` takes from its cache.
        ("_ = r.Log[9]", "index out of range"),
    ] {
        let source = GO_SOLUTION.replace("import ", "import \"fmt\"\nimport ");
        let new = format!("\n\tfmt.Println(\"asked by\", peer)\n\t{statement}");
        let line = insert("raft.go", &source, anchor, &new);

        let text = exits_with(1, &run(&format!("test --stage 1 --threads 1 {GO}")));
        let position = format!("--> raft.go:{line}:");
        assert_contains(
            &text,
            &[
                message,
                &position,
                statement,
                "OnRequestVote",
                "CandidateID: ",
                "ms  asked by",
            ],
        );
    }
}

#[test]
#[ignore = "takes minutes; `cargo xtask campaign` runs it"]
fn with_all_seeds_python_and_go_pass_like_javascript() {
    for (language, name, source, program) in [
        ("python", "raft.py", PYTHON_SOLUTION, PYTHON),
        ("go", "raft.go", GO_SOLUTION, GO),
    ] {
        new_project(language);
        file(name, source.as_bytes());
        assert_passes_like_javascript(program, SEEDS.end - 1);
    }
}

mod python {
    use super::*;

    #[test]
    #[ignore = "needs Python; run by `cargo xtask test`"]
    fn the_grading_script_tests_each_file_against_its_own_stage() {
        let _ = std::fs::remove_dir_all(temp_path(""));
        for folder in ["ada", "bob, jr", "=1+1/stage-1.js", "Łukasz"] {
            std::fs::create_dir_all(temp_path(&format!("submissions/{folder}")))
                .expect("a directory");
        }
        let solution = Stage::Election.solution();
        file("submissions/ada/stage-1.js", solution.as_bytes());
        file("submissions/ada/stage-3.js", solution.as_bytes());
        file("submissions/bob, jr/stage-1.js", solution.as_bytes());
        file("submissions/bob, jr/stage-3.js", b"let a = ;");

        let script = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/grading/grade.py");
        let output = Command::new("python3")
            .args([script, "submissions", "--seeds", "1..3"])
            .args(["--stage", "1", "--stage", "3"])
            .current_dir(temp_path(""))
            .env("RAFTWORKS", env!("CARGO_BIN_EXE_raftworks"))
            // The encoding of redirected output on Western Windows.
            .env("PYTHONIOENCODING", "cp1252")
            .output()
            .expect("Python runs");
        let table = exits_with(0, &output);

        let mut reader = csv::Reader::from_reader(table.as_bytes());
        let records: Vec<_> = reader.records().map(|row| row.expect("a row")).collect();
        let rows: Vec<_> = records
            .iter()
            .map(|row| [&row[0], &row[1], &row[2], &row[3]])
            .collect();
        assert_eq!(
            rows,
            [
                ["'=1+1", "0", "missing", "missing"],
                ["ada", "1", "passed", "failed"],
                ["bob, jr", "1", "passed", "not_loaded"],
                ["Łukasz", "0", "missing", "missing"],
            ]
        );
    }

    #[test]
    #[ignore = "needs Python; run by `cargo xtask test`"]
    fn a_program_with_the_wrong_api_is_an_error() {
        install(&example(&[]));
        std::fs::rename(temp_path("raft.py"), temp_path("node.py")).unwrap();
        exits_with(0, &run("new --lang python ."));

        assert_rejected("test --stage 1 -- python3 node.py", "uses the node API");
        assert_rejected("fuzz -- python3 raft.py", "only `raftworks test`");
    }

    #[test]
    #[ignore = "needs Python; run by `cargo xtask test`"]
    fn the_python_project_starts_like_the_javascript_one() {
        new_project("python");
        file("raft.js", Stage::Election.starting_file().as_bytes());

        let python = report(&format!("1 {PYTHON}"));
        let javascript = report("1 raft.js");
        assert_eq!(python["status"], "failed");
        assert_eq!(python["digest"], javascript["digest"]);
    }

    #[test]
    #[ignore = "needs Python; run by `cargo xtask test`"]
    fn a_python_failure_has_its_line_names_and_output() {
        new_project("python");
        let anchor = "def on_request_vote(self, request, peer):";
        // A second bar marks the whole handler: the call that exceeds a limit is rarely at fault.
        for (statement, message, gutter) in [
            ("self.log[9]", "IndexError", "|"),
            ("self.send(peer, {})", "send() needs a request", "|"),
            ("self.set_timer('vote', 5)", "set_timer", "|"),
            ("while True: self.answer(1)", "too much output", "| |"),
        ] {
            let new = format!("\n        print('asked by', peer)\n        {statement}");
            let line = insert("raft.py", PYTHON_SOLUTION, anchor, &new);

            let text = exits_with(1, &run(&format!("test --stage 1 {PYTHON}")));
            let code = format!("{line} {gutter}         {statement}");
            assert_contains(
                &text,
                &[
                    message,
                    &code,
                    "on_request_vote",
                    "candidate_id: ",
                    "ms  asked by",
                ],
            );
        }
    }

    #[test]
    #[ignore = "needs Python; run by `cargo xtask test`"]
    fn state_that_python_servers_share_is_reported_as_that() {
        new_project("python");
        let source = PYTHON_SOLUTION.replace("self.log = [Entry(term=0)]", "");
        insert(
            "raft.py",
            &source,
            "class Raft(Server):",
            "\n    log = [Entry(term=0)]\n",
        );

        let report = report(&format!("3 --threads 1 {PYTHON}"));
        assert_eq!(report["status"], "not_repeatable", "{report:#}");
        assert_contains(&report["details"].to_string(), &["share", "hash map"]);
    }

    mod slow {
        use super::*;

        #[test]
        #[ignore = "slow; run by `cargo xtask test --full`"]
        fn the_python_solution_passes_like_the_javascript_one() {
            new_project("python");
            file("raft.py", PYTHON_SOLUTION.as_bytes());
            assert_passes_like_javascript(PYTHON, 3);
        }

        #[test]
        #[ignore = "slow; run by `cargo xtask test --full`"]
        fn a_python_reply_or_saved_state_can_be_a_dict() {
            new_project("python");
            let classes = "RequestVoteReply = lambda term, vote_granted: locals()\n\
                Saved = lambda current_term, voted_for, log: locals()\n\
                class Raft(";
            file(
                "raft.py",
                PYTHON_SOLUTION.replace("class Raft(", classes).as_bytes(),
            );

            let report = report(&format!("7 --seeds 0..0 {PYTHON}"));
            assert_eq!(report["status"], "passed", "{report:#}");
        }

        #[test]
        #[ignore = "slow; run by `cargo xtask test --full`"]
        fn a_program_that_stops_working_fails_with_its_standard_error() {
            new_project("python");
            for (statement, message, has_run) in [
                ("(", "SyntaxError", false),
                (
                    "raise SystemExit('giving up' + 99 * '\\n.')",
                    "giving up",
                    true,
                ),
                (
                    "__import__('time').sleep(60)",
                    "in on_election_timeout",
                    true,
                ),
            ] {
                let new = format!("\n        {statement}");
                insert(
                    "raft.py",
                    PYTHON_SOLUTION,
                    "def on_election_timeout(self):",
                    &new,
                );

                let report = report(&format!("1 --threads 1 --reply-timeout 4s {PYTHON}"));
                assert_eq!(report["status"], "aborted");
                assert_contains(&report["message"].to_string(), &[message]);
                assert_eq!(report["failure"].is_object(), has_run, "{report:#}");

                if has_run {
                    assert_eq!(report["failure"]["call"]["handler"], "on_election_timeout");
                    let json = read(report["failure"]["recording"].as_str().unwrap());
                    let recorded = RecordedRun::play(&Recording::parse(&json).unwrap()).unwrap();
                    assert_eq!(report["headline"], recorded.reported.unwrap().headline());
                    assert!(!json.contains(message));
                }
            }
        }
    }
}

mod slow {
    use super::*;

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn the_default_seeds_are_those_of_the_playground_and_others_give_other_runs() {
        file("raft.js", Stage::Election.solution().as_bytes());
        let digest = |seeds: &str| report(&format!("1 {seeds}raft.js"))["digest"].clone();
        assert_eq!(digest(""), digest(&format!("--seeds {SEEDS:?} ")));
        assert_ne!(digest("--seeds 1..3 "), digest("--seeds 5000..5002 "));

        for seeds in ["5", "3..1", "0..1000001"] {
            exits_with(2, &run(&format!("test --stage 1 --seeds {seeds} raft.js")));
        }
    }
}
