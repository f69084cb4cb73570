//! The tests that wasm-bindgen-test runs in a browser, built as one module. `digests` also runs
//! natively.

#[cfg(target_arch = "wasm32")]
mod break_it;
#[cfg(target_arch = "wasm32")]
mod build_file;
#[cfg(target_arch = "wasm32")]
mod captions;
#[cfg(target_arch = "wasm32")]
mod challenges;
#[cfg(target_arch = "wasm32")]
mod controls;
#[cfg(target_arch = "wasm32")]
mod demonstrations;
#[cfg(target_arch = "wasm32")]
mod diagrams;
mod digests;
#[cfg(target_arch = "wasm32")]
mod editor;
#[cfg(target_arch = "wasm32")]
mod embed;
#[cfg(target_arch = "wasm32")]
mod expectations;
#[cfg(target_arch = "wasm32")]
mod experiments;
#[cfg(target_arch = "wasm32")]
mod explore;
#[cfg(target_arch = "wasm32")]
mod figures;
#[cfg(target_arch = "wasm32")]
mod files;
#[cfg(target_arch = "wasm32")]
mod js_api;
#[cfg(target_arch = "wasm32")]
mod keyboard;
#[cfg(target_arch = "wasm32")]
mod lab_inputs;
#[cfg(target_arch = "wasm32")]
mod labs;
#[cfg(target_arch = "wasm32")]
mod members;
#[cfg(target_arch = "wasm32")]
mod names;
#[cfg(target_arch = "wasm32")]
mod picture;
#[cfg(target_arch = "wasm32")]
mod pictures;
#[cfg(target_arch = "wasm32")]
mod playback;
#[cfg(target_arch = "wasm32")]
mod presentation;
#[cfg(target_arch = "wasm32")]
mod progress;
#[cfg(target_arch = "wasm32")]
mod quick_presses;
#[cfg(target_arch = "wasm32")]
mod random_faults;
#[cfg(target_arch = "wasm32")]
mod rewind;
#[cfg(target_arch = "wasm32")]
mod routes;
#[cfg(target_arch = "wasm32")]
mod run_list;
#[cfg(target_arch = "wasm32")]
mod saved_runs;
#[cfg(target_arch = "wasm32")]
mod screen_readers;
#[cfg(target_arch = "wasm32")]
mod scripted_text;
#[cfg(target_arch = "wasm32")]
mod session;
#[cfg(target_arch = "wasm32")]
mod share_links;
#[cfg(target_arch = "wasm32")]
mod steps;
#[cfg(target_arch = "wasm32")]
mod support;
#[cfg(target_arch = "wasm32")]
mod theme;
#[cfg(target_arch = "wasm32")]
mod toolbar;
#[cfg(target_arch = "wasm32")]
mod unfinished_work;

#[cfg(target_arch = "wasm32")]
wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);
#[cfg(target_arch = "wasm32")]
mod changed_runs;
#[cfg(target_arch = "wasm32")]
mod layout;
#[cfg(target_arch = "wasm32")]
mod polish;
#[cfg(target_arch = "wasm32")]
mod random_user;
#[cfg(target_arch = "wasm32")]
mod versions;
