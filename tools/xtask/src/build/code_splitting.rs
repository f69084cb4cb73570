//! Splits the playground into a main module and the modules that it loads on demand.
//!
//! The split points are declared in `web/` with `#[wasm_split]`. `wasm-split-cli` uses the
//! linker's relocations to find the code that is reachable only from each of them. Then
//! wasm-bindgen processes the main module.

use std::path::{Path, PathBuf};

use crate::TaskResult;
use crate::build::playground::NAME;
use crate::install::tools;
use crate::process::{command, run};
use crate::workspace::target;

/// Linker flag that keeps the relocations.
pub(crate) const LINK_FLAGS: &str = " -Clink-arg=--emit-relocs";
/// Feature of `raftworks-web` that enables the split points.
pub(crate) const FEATURE: &str = "split";
/// Generated script that loads the lazy modules.
pub(crate) const LOADER: &str = "lazy-modules.js";
/// The splitter's name for [`LOADER`]. Jekyll drops it, and the splitter has no option to change it.
const GENERATED_LOADER: &str = "__wasm_split.js";
/// File name prefixes of the lazy modules.
const LAZY_PREFIXES: [&str; 2] = ["split_", "chunk_"];

/// Returns the path of the unsplit module.
fn unsplit_module() -> PathBuf {
    target(format!("{}/page/{NAME}.wasm", tools::WASM))
}

/// Replaces Trunk's single module in `folder` with the split modules, and returns their loader.
pub(crate) fn split_module(tools: &tools::BuildTools, folder: &Path) -> TaskResult<String> {
    let parts = &target("split");
    // Remove the output of earlier builds.
    let _ = std::fs::remove_dir_all(parts);
    run(command("wasm-split-cli")
        .arg(unsplit_module())
        .arg(parts)
        .args(["--out-name", NAME])
        .env("PATH", &tools.path))?;

    run(command("wasm-bindgen")
        .arg(parts.join(format!("{NAME}.wasm")))
        .args([
            "--target",
            "web",
            "--no-typescript",
            "--keep-lld-exports",
            "--no-demangle",
        ])
        .arg("--out-dir")
        .arg(folder)
        .env("PATH", &tools.path))?;

    let glue = folder.join(format!("{NAME}.js"));
    let fail = |error: std::io::Error| format!("{}: {error}", glue.display());
    let script = std::fs::read_to_string(&glue).map_err(fail)?;
    std::fs::write(&glue, import_renamed_loader(&script)?).map_err(fail)?;

    let loader = std::fs::read_to_string(parts.join(GENERATED_LOADER))
        .map_err(|error| format!("{GENERATED_LOADER}: {error}"))?;
    let loader = instantiate_from_bytes(&loader)?;
    publish(parts, folder, &loader)
        .map_err(|error| format!("cannot copy the lazy modules: {error}"))?;
    Ok(loader)
}

/// Makes the loader work on a host that does not send `application/wasm`, which streaming requires.
fn instantiate_from_bytes(loader: &str) -> TaskResult<String> {
    let loader = loader.replace(
        "instantiateStreaming(src,",
        "instantiate(await (await src).arrayBuffer(),",
    );
    if loader.contains("Streaming") {
        return Err(format!("{GENERATED_LOADER} streams in an unknown way"));
    }
    Ok(loader)
}

/// Makes wasm-bindgen's glue import [`LOADER`].
///
/// The generated name remains as a key of the import object, where the main module looks it up.
fn import_renamed_loader(glue: &str) -> TaskResult<String> {
    let generated = format!("from \"./{GENERATED_LOADER}\"");
    if !glue.contains(&generated) {
        return Err(format!("{NAME}.js does not contain `{generated}`"));
    }
    Ok(glue.replace(&generated, &format!("from \"./{LOADER}\"")))
}

/// Copies the lazy modules and their loader to `folder`.
fn publish(parts: &Path, folder: &Path, loader: &str) -> std::io::Result<()> {
    for part in lazy_modules(parts)? {
        std::fs::copy(&part, folder.join(part.file_name().unwrap_or_default()))?;
    }
    std::fs::write(folder.join(LOADER), loader)
}

/// Lists the lazy modules in a folder.
pub(crate) fn lazy_modules(folder: &Path) -> std::io::Result<Vec<PathBuf>> {
    let mut modules: Vec<PathBuf> = std::fs::read_dir(folder)?
        .flatten()
        .map(|entry| entry.path())
        .filter(|path| is_lazy_module(path))
        .collect();
    modules.sort();
    Ok(modules)
}

fn is_lazy_module(path: &Path) -> bool {
    path.file_name()
        .and_then(|name| name.to_str())
        .is_some_and(|name| LAZY_PREFIXES.iter().any(|prefix| name.starts_with(prefix)))
}

/// Returns the file names of a split point's module and of the chunks that it shares with others.
pub(crate) fn modules_of(loader: &str, split_point: &str) -> TaskResult<Vec<String>> {
    modules_in_loader(loader, split_point)
        .ok_or_else(|| format!("{LOADER} does not load the split point {split_point}"))
}

/// Reads the generated loader, in which each constant has a URL and then a list of dependencies.
fn modules_in_loader(loader: &str, split_point: &str) -> Option<Vec<String>> {
    let definition = |name: &str| Some(loader.split_once(&format!("const {name} ="))?.1);
    let own = format!("__wasm_split_load_{split_point}");
    let chunks = between(definition(&own)?, "[", "]")?.split_terminator(", ");

    let mut files = Vec::new();
    for name in chunks.chain([own.as_str()]) {
        files.push(between(definition(name)?, "\"./", "\"")?.to_owned());
    }
    Some(files)
}

fn between<'a>(text: &'a str, start: &str, end: &str) -> Option<&'a str> {
    Some(text.split_once(start)?.1.split_once(end)?.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_split_point_includes_only_its_own_chunks() {
        let loader = r#"
            const __chunk_10 = makeLoad(() => fetch("./chunk_10.wasm"), []);
            const __chunk_1 = makeLoad(() => fetch("./chunk_1.wasm"), []);
            export const __wasm_split_load_labs = makeLoad(() => fetch("./split_labs.wasm"), [__chunk_1]);"#;
        let files = modules_in_loader(loader, "labs").unwrap();
        assert_eq!(files, ["chunk_1.wasm", "split_labs.wasm"]);
        assert_eq!(modules_in_loader(loader, "panels"), None);
    }

    #[test]
    fn the_loader_is_renamed_in_imports_but_not_in_the_import_object() {
        let glue = r#"import * as a from "./__wasm_split.js"; ({ "./__wasm_split.js": a })"#;
        assert_eq!(
            import_renamed_loader(glue).unwrap(),
            r#"import * as a from "./lazy-modules.js"; ({ "./__wasm_split.js": a })"#
        );
        assert!(import_renamed_loader("import * as a from './other.js'").is_err());
    }
}
