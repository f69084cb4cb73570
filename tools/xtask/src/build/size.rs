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
use crate::build::{bundles, code_splitting};
use crate::install::prerequisites::Host;
use crate::install::prerequisites::Prerequisite::ReferenceRust;
use crate::install::tools;
use crate::process::{cargo, run};
use crate::workspace::target;

/// Limits in bytes, after brotli compression. Each of the [`ENTRY_POINTS`] has one too.
const FIRST_ANIMATION_LIMIT: usize = 25_000;
const ELEMENT_LIMIT: usize = 10_000;
const EDITOR_LIMIT: usize = 160_000;
const ENGINE_LIMIT: usize = 280_000;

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
                let size = size_of(&Path::new(DIST).join(name))?;
                self.0.insert(name.to_owned(), size);
            }
            total = total.plus(self.0[name]);
        }
        Ok(total)
    }
}

fn size_of(path: &Path) -> TaskResult<Size> {
    let bytes = std::fs::read(path).map_err(|error| format!("{}: {error}", path.display()))?;
    let mut gzip = GzEncoder::new(Vec::new(), Compression::best());
    let gzip = gzip.write_all(&bytes).and_then(|()| gzip.finish());
    let gzip = gzip.map_err(|error| error.to_string())?;
    let parameters = brotli::enc::BrotliEncoderParams {
        quality: 11,
        lgwin: 24,
        ..Default::default()
    };
    let mut compressed = Vec::new();
    brotli::BrotliCompress(&mut bytes.as_slice(), &mut compressed, &parameters)
        .map_err(|error| error.to_string())?;
    Ok(Size {
        raw: bytes.len(),
        gzip: gzip.len(),
        brotli: compressed.len(),
    })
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
    let mut sizes = Sizes::default();
    let first_animation = sizes.total(&SHELL)?.plus(sizes.total(&PAGE)?);
    let mut rows = vec![("first animation", first_animation, FIRST_ANIMATION_LIMIT)];
    for entry in ENTRY_POINTS {
        rows.push((entry.name, sizes.total(&entry.downloads()?)?, entry.limit));
    }
    rows.extend([
        (ELEMENT, sizes.total(&[ELEMENT])?, ELEMENT_LIMIT),
        (
            "Build: editor",
            sizes.total(&bundles::EDITOR)?,
            EDITOR_LIMIT,
        ),
        (
            "Build: engine",
            sizes.total(&bundles::ENGINE)?,
            ENGINE_LIMIT,
        ),
    ]);

    let mut exceeded = Vec::new();
    for (name, size, limit) in rows {
        print_row(name, size);
        println!(
            "    limit {limit} (brotli), ratio {:.2}",
            size.brotli as f64 / limit as f64
        );
        if size.brotli > limit {
            exceeded.push(format!("{name}: {} bytes, limit {limit}", size.brotli));
        }
    }
    if exceeded.is_empty() {
        return Ok(());
    }
    Err(format!("download too large: {}", exceeded.join("; ")))
}

/// Like [`check`], but also prints the sizes of the lazy modules and of the core.
pub(crate) fn print() -> TaskResult {
    let within_limits = check();
    println!("Loaded on first use");
    for module in
        code_splitting::lazy_modules(Path::new(DIST)).map_err(|error| error.to_string())?
    {
        let file = module.file_name().unwrap_or_default().to_string_lossy();
        print_row(
            file.split('-').next().unwrap_or_default(),
            size_of(&module)?,
        );
    }
    core()?;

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

/// Prints the WebAssembly size of the core, linked with a driver that uses all of its features.
fn core() -> TaskResult {
    tools::rustup(
        "target",
        tools::WASM,
        "needed to measure the size of the core",
    )?;
    let mut build = cargo(&[
        "build",
        "--quiet",
        "--profile",
        "small",
        "--package",
        "driver",
    ]);
    build.args(["--target", tools::WASM]);
    build.arg("--target-dir").arg(target("bench"));
    run(build.args(["--manifest-path", "tools/bench/Cargo.toml"]))?;
    let module = target("bench").join(tools::WASM).join("small/driver.wasm");
    let size = size_of(&module)?;
    let ratio = size.raw as f64 / CORE_TARGET as f64;
    print_row("the core, with a driver", size);
    println!("    target {CORE_TARGET} raw, ratio {ratio:.2}");
    Ok(())
}
