//! Validates traces against `docs/trace.schema.json`.

use crate::common::json_schema::validate;
use crate::common::{json_lines, raftworks, scenario, temp_path};
use serde_json::{Value, json};

fn schema() -> Value {
    serde_json::from_str(include_str!("../../docs/trace.schema.json")).expect("JSON")
}

#[test]
fn every_trace_line_matches_the_schema() {
    let schema = schema();
    let defs = |name: &str| schema["$defs"][name].clone();
    for name in ["welcome", "snapshot", "wiped-disk", "read-index", "witness"] {
        let path = temp_path(&format!("{name}.schema.jsonl"));
        raftworks(&["trace", &scenario(name), "-o", &path]);
        let lines = json_lines(&path);
        let last = lines.len() - 1;
        for (index, line) in lines.iter().enumerate() {
            let kind = match index {
                0 => "header",
                index if index == last => "footer",
                _ => "event",
            };
            let result = validate(&schema, &schema, line)
                .and_then(|()| validate(&schema, &defs(kind), line));
            assert_eq!(result, Ok(()), "{name}, line {}", index + 1);
        }
    }
}

/// Ensures that the validator can fail.
#[test]
fn invalid_lines_are_rejected() {
    let schema = schema();
    let observed = |observed: Value| {
        let mut line = json!({
            "event": 1, "time_us": 2, "kind": "written", "notes": [], "effects": [], "sent": [],
            "caption": null, "observed": [], "digest": "0123456789abcdef"
        });
        line["observed"] = json!([observed]);
        line
    };
    assert_eq!(
        validate(
            &schema,
            &schema,
            &observed(json!({ "server": 1, "term": 3 }))
        ),
        Ok(())
    );
    for invalid in [
        json!({}),
        json!({ "end": {} }),
        observed(json!({ "term": 3 })),
        observed(json!({ "server": 1, "role": "king" })),
        observed(json!({ "server": 1, "has": [[1, 2, 3]] })),
        observed(json!({ "server": 1, "term": -3 })),
    ] {
        assert!(validate(&schema, &schema, &invalid).is_err(), "{invalid}");
    }
}
