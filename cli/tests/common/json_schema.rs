//! A JSON Schema validator. It implements only the keywords that our schemas use, and panics on any
//! other.

use serde_json::Value;

/// Validates `value` against `schema`, resolving references in `root`. Returns the first mismatch
/// as an error.
pub(crate) fn validate(root: &Value, schema: &Value, value: &Value) -> Result<(), String> {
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
            "additionalProperties" => {
                assert_eq!(rule, false);
                let mut names = value.as_object().into_iter().flat_map(|it| it.keys());
                names.all(|name| schema["properties"].get(name).is_some())
            }
            "maximum" => value.as_u64() <= rule.as_u64(),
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
