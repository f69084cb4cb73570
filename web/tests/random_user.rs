//! A random user, who combines features in ways that no other test does.
//!
//! A seed determines a *walk*: a start, a screen, and the steps from there. The page is checked after
//! every step. `cargo xtask test --only random-user` runs this test, and `RANDOM_USER_SEEDS=17..18`
//! chooses its walks. They spend their time in the DOM, so they are JavaScript: begin at
//! `random_user/walk.js`.

use raftworks_sim::Rule;
use raftworks_view::scenarios;
use serde_json::{Value, json};
use wasm_bindgen::prelude::*;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{BUILD_CSS, Device, PAGE_STYLES, frame_settings};

#[wasm_bindgen_test]
#[ignore = "slow; run by `cargo xtask test --full`"]
async fn no_walk_finds_a_fault() {
    let styles = [PAGE_STYLES.as_slice(), &[BUILD_CSS]].concat();
    let rules: Vec<&str> = Rule::all().into_iter().map(Rule::name).collect();
    let setup = json!({
        "settings": frame_settings(Device::LAPTOP, "page", "", &styles),
        "scenarios": built_in_scenarios(),
        "rules": rules,
    });

    let report = walk_all(wasm_bindgen::module(), &setup.to_string()).await;
    let report = report.unwrap().as_string().unwrap();
    assert!(report.is_empty(), "{report}");
}

fn built_in_scenarios() -> Vec<Value> {
    let describe = |file: &scenarios::ScenarioFile| {
        let category = format!("{:?}", file.category);
        json!({ "key": file.key, "category": category, "text": file.text() })
    };
    scenarios::all().map(describe).collect()
}

#[wasm_bindgen(raw_module = "/tests/random_user/walk.js")]
extern "C" {
    #[wasm_bindgen(js_name = walkAll, catch)]
    async fn walk_all(module: JsValue, setup: &str) -> Result<JsValue, JsValue>;
}
