//! `cargo xtask build`: builds the optimized playground.

use std::path::Path;
use std::process::Command;

use crate::TaskResult;
use crate::build::{
    build_folder, bundles, code_splitting, entry_points, figures, jekyll, notices, offline,
};
use crate::install::browsers::{self, Browser};
use crate::install::tools;
use crate::process::{build_program, command, files_in, run};

/// Output folder.
pub(crate) const DIST: &str = "dist";
/// Name of the playground's binary.
pub(crate) const NAME: &str = "raftworks-web";
/// Compiler flags for the WebAssembly target only, so that build scripts are unaffected.
const FLAGS: &str = "CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_RUSTFLAGS";

/// Builds the playground for publication.
pub(crate) fn build() -> TaskResult {
    let tools = tools::for_optimized_build()?;
    bundles::build()?;

    let mut trunk = command("trunk");
    trunk.args(["build", "--release"]).env("PATH", &tools.path);
    // Cargo would use either of these instead of our flags.
    trunk
        .env_remove("RUSTFLAGS")
        .env_remove("CARGO_ENCODED_RUSTFLAGS");

    let mut flags = remap_paths();
    if tools.splitter {
        trunk.args(["--features", code_splitting::FEATURE]);
        flags += code_splitting::LINK_FLAGS;
    }
    run(trunk.env(FLAGS, flags))?;

    // The steps below change the files, and so their hash.
    let dist = Path::new(DIST);
    build_folder::rename(dist, build_folder::UNFINISHED)?;
    let loader = if tools.splitter {
        let folder = dist.join(build_folder::UNFINISHED);
        Some(code_splitting::split_module(&tools, &folder)?)
    } else {
        println!("Built without code splitting; the initial download will be larger.");
        None
    };
    minify(&tools)?;
    figures::prerender_posters()?;
    write_licenses()?;
    build_folder::finish(dist, &offline::version(dist)?)?;

    if let Some(loader) = loader {
        entry_points::write_manifest(&loader)?;
    }
    offline::write_list(dist)?;
    jekyll::opt_out(dist)?;
    jekyll::check(dist)?;
    println!("The playground is in {DIST}/; copy it to any folder of any static host.");
    Ok(())
}

/// Optimizes the modules and minifies scripts and style sheets, if the tools are installed.
fn minify(tools: &tools::BuildTools) -> TaskResult {
    if !tools.wasm_opt || !tools.esbuild {
        println!("wasm-opt or esbuild is missing; the download will be larger.");
    }

    let mut files = files_in(DIST)?;
    files.retain(|file| !bundles::is_bundle(file));

    if tools.wasm_opt {
        for module in files.iter().filter(|file| has_extension(file, "wasm")) {
            // Instances of one generic function compress well if they are in sequence, and if
            // they are not inlined. The lowest addresses are the far end of the stack.
            run(command("wasm-opt")
                .args([
                    "--one-caller-inline-max-function-size=60",
                    "--low-memory-unused",
                ])
                .args(["-Oz", "--reorder-functions-by-name", "--strip-debug"])
                .args(["--strip-producers", "--strip-target-features"])
                .args([module.as_path(), Path::new("-o"), module.as_path()])
                .env("PATH", &tools.path))?;
        }
    }

    if tools.esbuild {
        let texts = files
            .iter()
            .filter(|file| has_extension(file, "js") || has_extension(file, "css"));
        run(command("esbuild")
            .args(["--minify", "--allow-overwrite", "--log-level=error"])
            .args(texts)
            .arg(format!("--outdir={DIST}"))
            .env("PATH", &tools.path))?;
    }
    Ok(())
}

fn has_extension(file: &Path, extension: &str) -> bool {
    file.extension() == Some(extension.as_ref())
}

/// Adds our licenses and those of the linked crates. The bundles bring their own.
fn write_licenses() -> TaskResult {
    let dist = Path::new(DIST);
    for name in ["LICENSE-APACHE", "LICENSE-MIT"] {
        std::fs::copy(name, dist.join(name)).map_err(|error| format!("{name}: {error}"))?;
    }

    let third_party = notices::collect(NAME, tools::WASM)?;
    std::fs::write(dist.join(notices::FILE), third_party)
        .map_err(|error| format!("{}: {error}", notices::FILE))
}

/// Returns the flag that keeps the build machine's folders out of panic messages.
fn remap_paths() -> String {
    let home = std::env::var("CARGO_HOME")
        .ok()
        .or_else(|| std::env::var("HOME").ok().map(|home| home + "/.cargo"));
    match home {
        // Cargo splits the flags at spaces, and has no way to quote one.
        Some(home) if !home.contains(' ') => format!("--remap-path-prefix={home}/registry/src="),
        _ => {
            println!("The playground's panic messages will contain the path of Cargo's home.");
            String::new()
        }
    }
}

/// Builds the playground, unless `dist/` already has one.
pub(crate) fn ensure_built() -> TaskResult {
    if build_folder::name(Path::new(DIST)).is_ok_and(|name| name != build_folder::UNFINISHED) {
        println!("Using the playground in {DIST}/; `cargo xtask build` rebuilds it.");
        return Ok(());
    }
    build()
}

/// Builds the `e2e` program, installs a browser, and returns a command that drives that browser.
pub(crate) fn end_to_end(browser: Browser) -> TaskResult<Command> {
    let mut command = command(build_program("e2e")?.join("e2e"));
    command.args(["--browser", browser.name()]);
    command.envs([browser.driver()?]);
    if let Browser::Chromium = browser {
        command.envs(browsers::headless_shell().map(|shell| ("CHROMIUM", shell)));
    }
    Ok(command)
}
