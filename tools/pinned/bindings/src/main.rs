//! Stands in for `wasm-bindgen` in Trunk's development build, where that cannot be downloaded. It
//! compiles in half the time, because it has no test runner.

use std::error::Error;

use wasm_bindgen_cli_support::Bindgen;

fn main() -> Result<(), Box<dyn Error>> {
    let mut bindgen = Bindgen::new();
    let mut folder = None;

    for argument in std::env::args().skip(1) {
        match argument.split_once('=').unwrap_or((&argument, "")) {
            ("--version", _) => {
                println!("wasm-bindgen {}", wasm_bindgen_shared::version());
                return Ok(());
            }
            ("--target", "web") => _ = bindgen.web(true)?,
            // This is the library's default.
            ("--no-typescript", _) => {}
            ("--out-name", name) => _ = bindgen.out_name(name),
            ("--out-dir", path) => folder = Some(path.to_owned()),
            _ if argument.starts_with('-') => return Err(format!("unknown: {argument}").into()),
            _ => _ = bindgen.input_path(&argument),
        }
    }

    // The CLI's default, which is not that of the library.
    bindgen.omit_default_module_path(false);
    Ok(bindgen.generate(folder.ok_or("--out-dir is missing")?)?)
}
