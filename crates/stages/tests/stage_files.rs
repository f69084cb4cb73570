//! Tests the generator of the starting files and solutions.

#[path = "../build/stage_files.rs"]
mod generator;

use generator::{AnnotationError, generate};

const EXAMPLE: &str = "\
//! A note for maintainers.
// A comment.
//@ start 2
function double(x) {
  // TODO(2): Return
  // twice x.
  //@ until 2: return 0;
  //@ solution 2
  // TODO(8): Print x.
  print(x); //@ solution 8
  // Addition is enough.
  return x + x;
  //@ end
}
//@ end
";

fn example_file(name: &str) -> String {
    let (_, text) = generate(EXAMPLE)
        .unwrap()
        .into_iter()
        .find(|(other, _)| other == name)
        .unwrap();
    text
}

#[test]
fn a_block_is_missing_from_earlier_files() {
    assert_eq!(example_file("1-start.js"), "// A comment.\n");
    assert_eq!(example_file("1-solution.js"), "// A comment.\n");
}

#[test]
fn a_starting_file_has_its_todos_and_placeholders() {
    let expected = "\
// A comment.
function double(x) {
  // TODO: Return
  // twice x.
  return 0;
}
";
    assert_eq!(example_file("2-start.js"), expected);
}

#[test]
fn a_solution_replaces_the_placeholders_and_stays() {
    let expected = "\
// A comment.
function double(x) {
  // Addition is enough.
  return x + x;
}
";
    for name in ["2-solution.js", "3-start.js", "7-solution.js"] {
        assert_eq!(example_file(name), expected, "{name}");
    }
}

#[test]
fn a_directive_after_code_applies_to_one_line() {
    let solution = example_file("8-solution.js");
    assert!(solution.contains("{\n  print(x);\n  // Addition"));
    let start = solution.replace("print(x);", "// TODO: Print x.");
    assert_eq!(example_file("8-start.js"), start);
}

#[test]
fn a_bad_annotation_is_reported_with_its_line() {
    let cases = [
        ("a\n//@ solve 1", 2, "unexpected directive `solve 1`"),
        ("//@ start 1\na //@ end", 2, "unexpected directive `end`"),
        ("//@ start 0", 1, "expected a stage from 1 to 8, found `0`"),
        (
            "a //@ start 9",
            1,
            "expected a stage from 1 to 8, found `9`",
        ),
        ("//@ until 2", 1, "expected `//@ until N: CODE`"),
        ("// TODO: Vote.", 1, "expected `// TODO(N): TEXT`"),
        ("a\n//@ end", 2, "there is no block to end"),
        ("a\n//@ start 2\nb", 2, "this block has no `//@ end`"),
        (
            "//@ solution 3\na //@ start 3",
            2,
            "`start 3` is earlier than the enclosing block on line 1",
        ),
        (
            "//@ solution 3\n// TODO(3): Vote.",
            2,
            "this line is in no file, because the block on line 1 appears later",
        ),
    ];

    for (source, line, message) in cases {
        let message = message.to_owned();
        assert_eq!(generate(source), Err(AnnotationError { line, message }));
    }
}
