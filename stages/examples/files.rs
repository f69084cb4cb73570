//! Prints the solutions and the typical bugs of the tests as JSON, for `cargo xtask bench`.

#[expect(dead_code, reason = "the tests use the rest")]
#[path = "../tests/variants/mod.rs"]
mod variants;

use raftworks_stages::Stage;
use serde_json::{Value, json};

fn main() {
    let bugs = variants::bugs();
    let bugs = bugs.iter().map(|it| file(it.stage, it.name, &it.source));
    let bugs: Vec<Value> = bugs.collect();
    let solutions = Stage::ALL.map(|stage| file(stage, "solution", stage.solution()));
    println!("{}", json!({ "bugs": bugs, "solutions": solutions }));
}

fn file(stage: Stage, name: &str, source: &str) -> Value {
    json!({ "stage": stage, "name": name, "source": source })
}
