//! Validates traces against `docs/trace.schema.json`.
//!
//! The validator implements only the JSON Schema keywords that this schema uses, and panics on any
//! other.

use crate::common::{json_lines, raftworks, scenario, temp_path};
use serde_json::{Value, json};

fn schema() -> Value {
    serde_json::from_str(include_str!("../../docs/trace.schema.json")).expect("JSON")
}

/// Validates `value` against `schema`, resolving references in `root`. Returns the first mismatch
/// as an error.
fn validate(root: &Value, schema: &Value, value: &Value) -> Result<(), String> {
    for (keyword, rule) in schema.as_object().expect("a schema") {
        let holds = match keyword.as_str() {
            "$schema" | "$defs" | "title" | "description" => true,
            "$ref" => {
                let path = rule.as_str().and_then(|path| path.strip_prefix('#'));
                let target = path
                    .and_then(|path| root.pointer(path))
                    .expect("a definition");
                validate(root, target, value)?;
                true
            }
            "oneOf" => {
                let all = rule.as_array().expect("schemas").iter();
                all.filter(|one| validate(root, one, value).is_ok()).count() == 1
            }
            "type" => match rule {
                Value::Array(types) => types.iter().any(|one| has_type(one, value)),
                one => has_type(one, value),
            },
            "const" => value == rule,
            "enum" => rule.as_array().expect("values").contains(value),
            "required" => {
                let names = rule.as_array().expect("names").iter();
                names
                    .filter_map(Value::as_str)
                    .all(|name| value.get(name).is_some())
            }
            "properties" => {
                for (name, subschema) in rule.as_object().expect("properties") {
                    if let Some(value) = value.get(name) {
                        validate(root, subschema, value)
                            .map_err(|error| format!("{name}.{error}"))?;
                    }
                }
                true
            }
            "items" => {
                for value in value.as_array().into_iter().flatten() {
                    validate(root, rule, value)?;
                }
                true
            }
            "minimum" => value.as_u64() >= rule.as_u64(),
            "maxItems" => value.as_array().map_or(0, Vec::len) as u64 <= rule.as_u64().expect("n"),
            "minItems" => value.as_array().map_or(0, Vec::len) as u64 >= rule.as_u64().expect("n"),
            "maxLength" => {
                value.as_str().map_or(0, |s| s.chars().count()) as u64 <= rule.as_u64().expect("n")
            }
            "minLength" => {
                value.as_str().map_or(1, |s| s.chars().count()) as u64 >= rule.as_u64().expect("n")
            }
            "pattern" => matches_pattern(rule.as_str().expect("a pattern"), value),
            other => panic!("this checker does not know {other}"),
        };
        if !holds {
            return Err(format!("{keyword} {rule}: {value}"));
        }
    }
    Ok(())
}

fn has_type(kind: &Value, value: &Value) -> bool {
    match kind.as_str().expect("a type") {
        "object" => value.is_object(),
        "array" => value.is_array(),
        "string" => value.is_string(),
        "integer" => value.is_u64() || value.is_i64(),
        "boolean" => value.is_boolean(),
        "null" => value.is_null(),
        other => panic!("this checker does not know {other}"),
    }
}

fn matches_pattern(pattern: &str, value: &Value) -> bool {
    let text = value.as_str().unwrap_or_default();
    match pattern {
        "^[0-9a-f]{16}$" => {
            let digit = |c: char| c.is_ascii_digit() || ('a'..='f').contains(&c);
            text.len() == 16 && text.chars().all(digit)
        }
        "^[0-9]{1,20}$" => {
            (1..=20).contains(&text.len()) && text.chars().all(|c| c.is_ascii_digit())
        }
        other => panic!("this checker does not know {other}"),
    }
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
