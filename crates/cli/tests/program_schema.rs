//! Validates the lines between Raftworks and a program against `docs/protocol.schema.json`.

#![cfg(unix)]

use std::collections::BTreeSet;

use serde_json::{Value, json};

use crate::common::python::{command, example, exits_with, install};
use crate::common::{file, json_lines, temp_path};

/// A program that is not Raft, but uses the parts of the protocol that the example does not. Its
/// messages have numbers and a key order that a careless relay would change.
const OTHER_FEATURES: &str = r#"
from raftworks import Node, serve

ODD = {"z": 2**70 + 1, "a": [0.1 + 0.2, None, "\u00e9\n"]}

class Other(Node):
    capabilities = dict(reports_status=True, reports_log=True, persistence=True, reads=True,
        lease_reads=True, transfers=True, membership="on_apply", learners=True, joint_changes=True,
        background_apply=True, stalls=True)

    def on_start(self, disk):
        assert all(repr(record) == repr(ODD) for record in disk)
        self.write(ODD)
        self.flush(7)

    def on_flushed(self, token):
        self.send(self.setup.id % 3 + 1, ODD)

    def on_message(self, sender, message):
        assert repr(message) == repr(ODD)

    def on_propose(self, command): self.acknowledge(command)
    def on_lease_read(self, read): self.reject(read)
    def on_change_membership(self, change): pass
    def on_pause_apply(self): pass
    def on_resume_apply(self): pass
    def on_stall(self, duration_us, first, last): self.stalled(duration_us, f"at point {first}")
    def on_transfer_leadership(self, target): raise NotImplementedError

    def status(self):
        return dict(term=1, role="leader" if self.setup.id == 1 else "follower", membership={"voters": [1, 2, 3]})

    def entries(self):
        return [{"term": 1}, {"term": 1, "membership": {}}]

serve(Other, "other", "1")
"#;

const OTHER_SCENARIO: &str = "servers 3\noption lease drift 1%\nuntil 1s\nat 100ms read x lease to 1\n\
    at 200ms remove 3 by 1\nat 210ms add learner 3 by 1\nat 220ms reconfigure 1 2 by 1\n\
    at 230ms pause-apply 1\nat 240ms resume-apply 1\nat 250ms stall 1 5ms points 3 to 9\n\
    at 260ms abandon\nat 260ms write x=1 to 1\n\
    at 300ms crash 2\nat 400ms restart 2\nat 500ms transfer 2 by 1\n";

const EXAMPLE_SCENARIO: &str = "servers 3\nuntil 700ms\nat 10ms timeout 1\nat 100ms crash 3\n\
    at 110ms write x=1 to 2\nat 200ms read x to 1\nat 300ms snapshot 1\nat 400ms restart 3\n";

fn schema() -> Value {
    serde_json::from_str(include_str!("../../../docs/protocol.schema.json")).expect("JSON")
}

/// Compiles the part of the schema at the JSON pointer `pointer` into a validation function.
fn validator(pointer: &str) -> impl Fn(&Value) -> Result<(), String> + use<> {
    const URL: &str = "file:///protocol.schema.json";
    let mut compiler = boon::Compiler::new();
    compiler.add_resource(URL, schema()).expect("a valid URL");
    let mut schemas = boon::Schemas::new();
    let index = compiler
        .compile(&format!("{URL}#{pointer}"), &mut schemas)
        .expect("a valid schema");

    move |value| {
        schemas
            .validate(value, index)
            .map_err(|error| format!("{error:#}"))
    }
}

/// Runs `raftworks` with `raft.py`, checks its exit status, and returns the inputs and the replies.
fn tap(arguments: &str, status: i32) -> [Vec<Value>; 2] {
    let pipeline = "tee -a inputs | python3 -S raft.py | tee -a replies";
    let output = command(arguments, &["sh", "-c", pipeline]).output();
    exits_with(status, &output.expect("the command runs"));
    ["inputs", "replies"].map(|name| json_lines(&temp_path(name)))
}

/// Runs `scenario` against `program`, and returns the inputs and the replies.
fn traffic(program: &str, scenario: &str, arguments: &str, status: i32) -> [Vec<Value>; 2] {
    install(program);
    file("a.raft", scenario.as_bytes());
    tap(&format!("run a.raft{arguments}"), status)
}

/// Tests the Python solution with a bug in it, and returns the inputs and the replies of all
/// processes.
fn handler_traffic() -> [Vec<Value>; 2] {
    let bug = "print(read)\n        self.log[99]\n        self.round += 1";
    install(&include_str!("solutions/raft.py").replace("self.round += 1", bug));
    file(
        "raftworks_stages.py",
        include_bytes!("../templates/python/raftworks_stages.py"),
    );
    tap("test --stage 8 --threads 1", 1)
}

/// Returns the values of `type` that a definition allows.
fn declared_types(definition: &Value) -> BTreeSet<&str> {
    let mut names = BTreeSet::new();
    for variant in definition["oneOf"].as_array().expect("variants") {
        let allowed = &variant["properties"]["type"];
        let listed = allowed["enum"].as_array().into_iter().flatten();
        names.extend(listed.chain(allowed.get("const")).filter_map(Value::as_str));
    }
    names
}

fn used_types<'a>(values: impl Iterator<Item = &'a Value>) -> BTreeSet<&'a str> {
    values.filter_map(|value| value["type"].as_str()).collect()
}

#[test]
fn the_reference_names_every_type_and_field() {
    // The protocol refers to the harness reference for the fields that are the same in Rust.
    let page = concat!(
        include_str!("../../../docs/protocol.md"),
        include_str!("../../../docs/harness-reference.md")
    );

    let schema = schema();
    let mut names: BTreeSet<&str> = ["input", "output", "message_info"]
        .iter()
        .flat_map(|name| declared_types(&schema["$defs"][name]))
        .collect();
    for definition in schema["$defs"].as_object().expect("definitions").values() {
        let variants = definition["oneOf"].as_array().into_iter().flatten();
        let objects = variants
            .chain([definition])
            .filter_map(|definition| definition["properties"].as_object());
        names.extend(objects.flat_map(|object| object.keys()).map(String::as_str));
    }

    for name in names {
        let is_named = ['`', '"']
            .iter()
            .any(|mark| page.contains(&format!("{mark}{name}{mark}")));
        assert!(is_named, "{name}");
    }
}

#[test]
fn invalid_lines_are_rejected() {
    let validate = validator("");
    for invalid in [
        json!({}),
        json!({ "seq": 1, "type": "message", "node": 1, "now_us": 0, "from": 2 }),
        json!({ "seq": 1, "status": { "commitIndex": 1 } }),
        json!({ "seq": 1, "status": { "voted_for": 0 } }),
        json!({ "seq": 1, "state": {}, "effects": [{ "call": "sleep", "args": [] }] }),
        json!({ "seq": 1, "outputs": [{ "type": "wake_at", "time_us": 1.5 }] }),
    ] {
        assert!(validate(&invalid).is_err(), "{invalid}");
    }
}

mod python {
    use super::*;

    #[test]
    #[ignore = "needs Python; run by `cargo xtask test`"]
    fn real_traffic_matches_the_schema_and_covers_it() {
        let schema = schema();
        let [mut inputs, mut replies] = traffic(&example(&[]), EXAMPLE_SCENARIO, "", 0);
        let leaderless = OTHER_FEATURES.replace("id == 1", "id == 0");
        let known = " --ignore NotImplementedError";
        for [more_inputs, more_replies] in [
            traffic(OTHER_FEATURES, OTHER_SCENARIO, known, 1),
            traffic(
                &leaderless,
                "servers 3\nat 0s write x=1\nat 1s settle all",
                "",
                1,
            ),
            handler_traffic(),
        ] {
            inputs.extend(more_inputs);
            replies.extend(more_replies);
        }
        assert_eq!(inputs.len(), replies.len());

        let validate_line = validator("");
        for (name, lines) in [("input", &inputs), ("reply", &replies)] {
            let validate_definition = validator(&format!("/$defs/{name}"));
            for line in lines {
                assert_eq!(validate_line(line), Ok(()), "{line}");
                assert_eq!(validate_definition(line), Ok(()), "{line}");
            }
        }

        assert_eq!(
            used_types(inputs.iter()),
            declared_types(&schema["$defs"]["input"])
        );
        let outputs = replies
            .iter()
            .filter_map(|reply| reply["outputs"].as_array())
            .flatten();
        assert_eq!(
            used_types(outputs),
            declared_types(&schema["$defs"]["output"])
        );

        assert!(replies.iter().any(|reply| reply["error"].is_string()));
        assert!(
            replies
                .iter()
                .any(|reply| reply["failure"]["line"].is_u64())
        );
    }
}
