//! The tests that wasm-bindgen-test runs in a browser, built as one module. `digests` also runs
//! natively.

mod digests;
#[cfg(target_arch = "wasm32")]
mod page;

#[cfg(target_arch = "wasm32")]
wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);
