//! Tests `raftworks check-history`. The unit tests compare its search with brute force.

use std::fmt::Write as _;

use serde_json::json;

use crate::common::{file, json, raftworks, raftworks_with_stdin, stderr, stdout};

/// Checks a history in which `|` separates lines. Returns the exit code and all output.
fn check(options: &[&str], history: &str) -> (i32, String) {
    let arguments = [&["check-history", "-"], options].concat();
    let output = raftworks_with_stdin(&arguments, &history.replace('|', "\n"));
    let code = output.status.code().expect("an exit code");
    (code, stdout(&output) + &stderr(&output))
}

#[track_caller]
fn assert_output(options: &[&str], history: &str, code: i32, parts: &[&str]) {
    let (found, text) = check(options, history);
    assert_eq!(found, code, "{history}\n{text}");
    for part in parts {
        assert!(text.contains(part), "{part:?} is not in\n{text}");
    }
}

const WRITE_1: &str = "0 :invoke :write 1|0 :ok :write 1";

fn read(value: &str) -> String {
    format!("9 :invoke :read nil|9 :ok :read {value}")
}

#[test]
fn an_indeterminate_write_takes_effect_at_most_once_and_at_any_later_time() {
    for completion in ["1 :info :write :timed-out", ""] {
        let start = format!("{WRITE_1}|1 :invoke :write 2|{completion}");
        let history = |values: &[&str]| {
            let reads: Vec<_> = values.iter().map(|value| read(value)).collect();
            format!("{start}|{}", reads.join("|"))
        };
        assert_output(&[], &history(&["1", "1"]), 0, &["1 indeterminate"]);
        assert_output(&[], &history(&["1", "2"]), 0, &["PASSED"]);
        let conflict = ":\n  lines 5-6, process 9: read 2\n  lines 7-8, process 9: read 1\n";
        assert_output(&[], &history(&["2", "1"]), 1, &[conflict]);
    }
}

#[test]
fn notes_name_the_origin_of_the_unexplained_value() {
    let failed = "1 :invoke :write 2|1 :fail :write 2";
    let later = "1 :invoke :write 2|1 :ok :write 2";
    for (history, note) in [
        (
            format!("{failed}|{}|{later}", read("2")),
            "every other write of 2 invoked before line 4 failed, the last at lines 1-2, process \
             1: write 2 (failed)",
        ),
        (
            format!("{}|{later}", read("2")),
            "no other operation invoked before line 2 writes 2",
        ),
        (
            format!("{later}|{WRITE_1}|{failed}|{}", read("2")),
            "the last possible write of 2 invoked before line 8 is at lines 1-2, process 1",
        ),
        (
            format!("{WRITE_1}|{}", read("nil")),
            "nil is the initial value\nnote: a read of nil means that the key is unset",
        ),
    ] {
        assert_output(&[], &history, 1, &[note]);
    }
}

#[test]
fn a_failed_cas_observes_the_register_only_with_strict_cas_and_without_an_error() {
    let history = |completion| format!("{WRITE_1}|1 :invoke :cas [1 2]|1 :fail :cas {completion}");
    let strict = &["--strict-cas"];
    assert_output(&[], &history("[1 2]"), 0, &["1 failed"]);
    assert_output(strict, &history("[1 2]"), 1, &["cas [1 2] (failed)"]);
    assert_output(strict, &history("[1 2] :no-leader"), 0, &[]);
    assert_output(strict, &history(":no-leader"), 0, &[]);
    let edn = |extra: &str| {
        let fields = ":process 0 :f :cas :value [nil 1]";
        format!("{{:type :invoke {fields}}} {{:type :fail {fields} {extra}}}")
    };
    assert_output(strict, &edn(""), 1, &["lines 1:1-1:51, process 0"]);
    assert_output(
        strict,
        &edn(":error :down"),
        1,
        &["no successful operation"],
    );
}

#[test]
fn the_initial_value_is_configurable() {
    assert_output(&[], &read("-1"), 1, &["this operation"]);
    assert_output(&["--initial", "-1"], &read("-1"), 0, &[]);
    assert_output(&[], &read("\"\""), 1, &[]);
    assert_output(&[], "0 :invoke :get nil|0 :ok :get \"\"", 0, &[]);
    let deleted = format!("{WRITE_1}|0 :invoke :delete nil|0 :ok :delete nil");
    assert_output(&[], &format!("{deleted}|{}", read("nil")), 0, &[]);
}

#[test]
fn every_edn_layout_gives_the_same_verdict() {
    let events = r#"{:type :invoke, :f :write, :value [:x 1], :process 0, :time 12}
        #jepsen.history.Op{:index 1, :type :ok, :f :write, :value [:x 1], :process 0}
        {:type :info, :f :start, :process :nemesis, :value [:isolated {"n1" #{"n2"}}]} ; a fault
        {:type :invoke, :f :cas, :value [:y [nil 5]], :process 1}
        {:type :info, :f :cas, :process 1, :error #object[java.net.Socket 0x1f "a \"}\""]}
        {:type :invoke, :f :read, :value [:y nil], :process 0}
        {:type :ok, :f :read, :value [:y 5], :process 0, :at #inst "2020-01-01"}
        {:type :invoke, :f :read, :value [:x nil], :process 0}
        {:type :ok, :f :read, :value [:x VALUE], :process 0}"#;
    for (open, close) in [("", ""), ("[", "]"), ("\u{feff}; a comment|(", ")")] {
        let history = |value| format!("{open}{}{close}", events.replace("VALUE", value));
        let counts = "4 operations on 2 keys (3 ok, 0 failed, 1 indeterminate), format: jepsen-edn";
        assert_output(&[], &history("1"), 0, &[counts]);
        let failure = ["Key :x is not", "FAILED: 1 of 2 keys not linearizable\n"];
        assert_output(&[], &history("5"), 1, &failure);
    }
}

#[test]
fn a_log_may_have_prefixes_and_unrelated_lines() {
    let log = "[main] starting|\
        INFO  jepsen.util - 0\t:invoke\t:write\t3\r|\
        INFO  jepsen.util - :nemesis\t:info\t:start\t\"cut 1 :ok :read|\
        2020-01-01 10:00:00,001{GMT}\tINFO\t[jepsen worker 0] jepsen.util: 0\t:ok\t:write\t3|\
        INFO [2020-01-01] jepsen worker 1 - jepsen.util 1\t:invoke\t:read\tnil|\
        1\t:ok\t:read\t3|\
        {:valid? true, :op {:process 1, :type :ok :f :read}}";
    assert_output(&[], log, 0, &["2 operations (2 ok,", "jepsen-text"]);
}

#[test]
fn json_names_the_conflicting_operations() {
    let history = br#"{:process 0, :type :invoke, :f :append, :key "k", :value "a"}
{:process 0, :type :ok, :f :append, :key "k", :value "a"}
{:process 1, :type :invoke, :f :get, :key "k", :value nil}
  {:process 1, :type :ok, :f :get, :key "k", :value ""}"#;
    let at = |line: u32, column: u32| json!({"line": line, "column": column});
    let expected = json!({
        "format": "jepsen-edn", "ok": false, "verdict": "not-linearizable", "keys": 1,
        "operations": {"ok": 2, "fail": 0, "info": 0},
        "failures": [{"key": "\"k\"", "verdict": "not-linearizable", "conflict": [
            {"process": "0", "f": "append", "value": "\"a\"", "type": "ok",
             "invoked": at(1, 1), "completed": at(2, 1)},
            {"process": "1", "f": "get", "value": "\"\"", "type": "ok",
             "invoked": at(3, 1), "completed": at(4, 3)},
        ]}],
    });
    let arguments = ["check-history", "--json", &file("kv.edn", history)];
    assert_eq!(json(&arguments), expected);
    assert_eq!(raftworks(&arguments).status.code(), Some(1));
}

#[test]
fn a_history_that_was_not_decided_does_not_pass() {
    let history = format!("{WRITE_1}|{}", read("1"));
    let unknown = ["may or may not be", "FAILED: the result is unknown\n"];
    assert_output(&["--max-steps", "1"], &history, 1, &unknown);
    let options = ["--max-steps", "1", "--json"];
    assert_output(&options, &history, 1, &["\"verdict\": \"unknown\""]);
    assert_output(&[], "[]", 1, &["FAILED: the history has no successful"]);
}

#[test]
fn a_stale_read_in_a_long_history_is_narrowed_to_two_operations() {
    let mut history = String::new();
    for round in 0..2_000 {
        let (value, found) = (round % 5, if round == 1_500 { 4 } else { round % 5 });
        let _ = write!(history, "0 :invoke :write {value}|0 :ok :write {value}|");
        let _ = write!(history, "{}|", read(&found.to_string()));
    }
    let conflict =
        ":\n  lines 6001-6002, process 0: write 0\n  lines 6003-6004, process 9: read 4\n";
    assert_output(&[], &history, 1, &[conflict]);
}

#[test]
fn errors_have_a_position() {
    let deep = format!("{{:a {}", "[".repeat(100_000));
    for (history, title, position) in [
        ("[{:process :nemesis}|", "unclosed \"[\"", "1:1"),
        ("{:process 0|:value \"é}", "unclosed string", "2:8"),
        ("{:process 0]", "unexpected \"]\"", "1:12"),
        ("{:process}", "has no value", "1:1"),
        ("{:process :nemesis} 7", "expected a map", "1:21"),
        ("{:process 0 :f :read}", "has no :type", "1:1"),
        ("{:process 0 :type :done}", "unknown event type", "1:19"),
        (&deep, "nested more than 100", "1:104"),
        ("0 :invoke :txn []", "unsupported function :txn", "1:11"),
        ("0 :invoke :cas 1", "expected [expected new]", "1:16"),
        ("0 :invoke :write", "expected a value", "1:17"),
        ("0 :invoke :append 1", "1 is not a string", "1:1"),
        ("x|- 0 :ok :read 1", "has not invoked", "2:3"),
        ("0 :invoke :read nil|0 :invoke :read nil", "pending", "2:1"),
        ("0 :invoke :read nil|0 :ok :write 1", "invoked :read", "2:1"),
        (
            "0 :invoke :write 1|0 :ok :write 2",
            "different value",
            "2:14",
        ),
        ("0 :invoke :read [1 nil]|0 :ok :read [2 1]", "key", "2:1"),
        ("0 :invoke :read [1 nil]|0 :ok :read 1", "tuple", "2:13"),
    ] {
        assert_output(&[], history, 2, &[title, &format!("<stdin>:{position}\n")]);
    }
}

#[test]
fn an_unknown_format_gets_the_list_of_formats() {
    for text in ["", "servers 3", "{\"type\": \"invoke\"}", "\0\u{1}"] {
        assert_output(&[], text, 2, &["Jepsen EDN", "Jepsen text", "check-trace"]);
    }
}
