//! Measures the download sizes of the built files (raw, gzip and brotli) and checks them against
//! their limits.

use std::collections::BTreeMap;
use std::io::Write as _;
use std::path::Path;

use flate2::Compression;
use flate2::write::GzEncoder;

use crate::TaskResult;
use crate::build::entry_points::{ELEMENT, ENTRY_POINTS, PAGE, SHELL};
use crate::build::playground::DIST;
use crate::build::{build_folder, bundles, code_splitting, figures};
use crate::install::prerequisites::Host;
use crate::install::prerequisites::Prerequisite::ReferenceRust;
use crate::install::tools;
use crate::process::{cargo, run};
use crate::workspace::target;

// Limits in bytes, after brotli compression. Each of the `ENTRY_POINTS` has one too.
const FIRST_ANIMATION_LIMIT: usize = 27_500;
const ELEMENT_LIMIT: usize = 11_000;
const EDITOR_LIMIT: usize = 160_000;
const ENGINE_LIMIT: usize = 280_000;

// Limits in bytes for a figure as one file, after gzip compression.
const ELECTION_FIGURE_LIMIT: usize = 25_000;
const FIGURE_LIMIT: usize = 50_000;

/// Target for the core compiled to WebAssembly, in uncompressed bytes.
const CORE_TARGET: usize = 100_000;

#[derive(Clone, Copy, Default)]
struct Size {
    raw: usize,
    gzip: usize,
    brotli: usize,
}

impl Size {
    fn plus(self, other: Size) -> Size {
        Size {
            raw: self.raw + other.raw,
            gzip: self.gzip + other.gzip,
            brotli: self.brotli + other.brotli,
        }
    }
}

/// Cache of the sizes of files in `dist/`, because compressing the main module takes seconds.
#[derive(Default)]
struct Sizes(BTreeMap<String, Size>);

impl Sizes {
    fn total(&mut self, files: &[impl AsRef<str>]) -> TaskResult<Size> {
        let mut total = Size::default();
        for name in files.iter().map(AsRef::as_ref) {
            if !self.0.contains_key(name) {
                let dist = Path::new(DIST);
                let size = size_of(&dist.join(build_folder::locate(dist, name)?))?;
                self.0.insert(name.to_owned(), size);
            }
            total = total.plus(self.0[name]);
        }
        Ok(total)
    }
}

fn size_of(path: &Path) -> TaskResult<Size> {
    let bytes = std::fs::read(path).map_err(|error| format!("{}: {error}", path.display()))?;
    Ok(Size {
        raw: bytes.len(),
        gzip: gzip_size(&bytes).map_err(|error| error.to_string())?,
        brotli: brotli_size(&bytes).map_err(|error| error.to_string())?,
    })
}

fn gzip_size(bytes: &[u8]) -> std::io::Result<usize> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::best());
    encoder.write_all(bytes)?;
    Ok(encoder.finish()?.len())
}

fn brotli_size(mut bytes: &[u8]) -> std::io::Result<usize> {
    // The highest quality and the largest window of standard brotli.
    let parameters = brotli::enc::BrotliEncoderParams {
        quality: 11,
        lgwin: 24,
        ..Default::default()
    };
    let mut compressed = Vec::new();
    brotli::BrotliCompress(&mut bytes, &mut compressed, &parameters)?;
    Ok(compressed.len())
}

fn print_row(name: &str, size: Size) {
    println!(
        "{name:<32} {:>9} {:>9} {:>9}",
        size.raw, size.gzip, size.brotli
    );
}

/// Prints the sizes of the downloads that have a limit, and fails if one exceeds it.
pub(crate) fn check() -> TaskResult {
    println!(
        "{:<32} {:>9} {:>9} {:>9}",
        "Download (bytes)", "raw", "gzip", "brotli"
    );

    let mut exceeded = Vec::new();
    for Download { name, size, limit } in limited_downloads()? {
        print_row(name, size);
        println!(
            "    limit {limit} (brotli), ratio {:.2}",
            size.brotli as f64 / limit as f64
        );
        if size.brotli > limit {
            exceeded.push(format!("{name}: {} bytes, limit {limit}", size.brotli));
        }
    }

    exceeded.extend(check_figures()?);

    if exceeded.is_empty() {
        return Ok(());
    }
    Err(format!("download too large: {}", exceeded.join("; ")))
}

/// Prints the sizes of the election figure and of the largest one, and describes each excess.
fn check_figures() -> TaskResult<Vec<String>> {
    let mut sizes = Vec::new();
    for page in figures::write_pages()? {
        let name = page.file_name().unwrap_or_default().to_string_lossy();
        sizes.push((name.into_owned(), size_of(&page)?));
    }

    let election = sizes.iter().find(|(name, _)| name == "election.html");
    let largest = sizes.iter().max_by_key(|(_, size)| size.gzip);
    let mut exceeded = Vec::new();
    for (figure, limit) in [(election, ELECTION_FIGURE_LIMIT), (largest, FIGURE_LIMIT)] {
        let (name, size) = figure.ok_or("the build lacks the election figure")?;
        print_row(name, *size);
        let ratio = size.gzip as f64 / limit as f64;
        println!("    limit {limit} (gzip), ratio {ratio:.2}");
        if size.gzip > limit {
            exceeded.push(format!("{name}: {} bytes, limit {limit}", size.gzip));
        }
    }
    Ok(exceeded)
}

struct Download {
    name: &'static str,
    size: Size,
    limit: usize,
}

fn limited_downloads() -> TaskResult<Vec<Download>> {
    let mut sizes = Sizes::default();
    let mut downloads = Vec::new();
    let mut add = |name, size, limit| downloads.push(Download { name, size, limit });

    let first_animation = sizes.total(&SHELL)?.plus(sizes.total(&PAGE)?);
    add("first animation", first_animation, FIRST_ANIMATION_LIMIT);
    for entry in ENTRY_POINTS {
        add(entry.name, sizes.total(&entry.downloads()?)?, entry.limit);
    }
    add(ELEMENT, sizes.total(&[ELEMENT])?, ELEMENT_LIMIT);

    let editor = sizes.total(&bundles::EDITOR)?;
    let engine = sizes.total(&bundles::ENGINE)?;
    add("Build: editor", editor, EDITOR_LIMIT);
    add("Build: engine", engine, ENGINE_LIMIT);
    Ok(downloads)
}

/// Like [`check`], but also prints the sizes of the lazy modules and of the core.
pub(crate) fn print() -> TaskResult {
    // An exceeded limit fails only at the end, and only with the compiler for which it was set.
    let within_limits = check();
    print_lazy_modules()?;
    print_core()?;

    let host = Host::current();
    if !host.has(ReferenceRust) {
        println!(
            "These sizes are not checked: {}",
            host.instructions(&[ReferenceRust])
        );
        return Ok(());
    }
    within_limits
}

fn print_lazy_modules() -> TaskResult {
    println!("Loaded on first use");
    let folder = Path::new(DIST).join(build_folder::name(Path::new(DIST))?);
    let modules = code_splitting::lazy_modules(&folder).map_err(|error| error.to_string())?;
    for module in modules {
        let name = module.file_stem().unwrap_or_default().to_string_lossy();
        print_row(&name, size_of(&module)?);
    }
    Ok(())
}

/// Prints the WebAssembly size of the core, linked with a driver that uses all of its features.
fn print_core() -> TaskResult {
    tools::rustup_target(tools::WASM, "needed to measure the size of the core")?;

    let mut build = cargo(&["build", "--quiet", "--profile", "small"]);
    build.args(["--package", "driver", "--target", tools::WASM]);
    build.arg("--target-dir").arg(target("bench"));
    run(build.args(["--manifest-path", "tools/bench/Cargo.toml"]))?;

    let module = target("bench").join(tools::WASM).join("small/driver.wasm");
    let size = size_of(&module)?;
    let ratio = size.raw as f64 / CORE_TARGET as f64;
    print_row("the core, with a driver", size);
    println!("    target {CORE_TARGET} raw, ratio {ratio:.2}");
    Ok(())
}
