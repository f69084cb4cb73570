//! What a download costs: bytes raw, by gzip and by brotli.

use std::io::Write as _;
use std::path::{Path, PathBuf};

use flate2::Compression;
use flate2::write::GzEncoder;

use crate::page::DIST;
use crate::run::{cargo, run};
use crate::{Outcome, split, tools, whose};

/// The most that may come until the page can be used, in bytes by brotli: until a first click
/// is answered.
const TARGET: usize = 250_000;

/// What a first visit runs, and so what it downloads, differs a little from machine to machine: by
/// less than this part.
const LEEWAY: usize = 25;

/// What there is when the first picture moves: the program is not needed for that.
const FIRST: [&str; 6] = [
    "index.html",
    "guard.js",
    "boot.js",
    "picture.css",
    "first.css",
    "style.css",
];

/// The most that it may cost, in bytes by brotli.
const FIRST_TARGET: usize = 30_000;

/// The most that the element may cost a page that has no player yet, in bytes by brotli.
const ELEMENT_TARGET: usize = 4_000;

/// The most that the core may take in WebAssembly, in bytes.
const CORE_TARGET: usize = 100_000;

/// What an embed shows, for example.
const SCENARIO: &str = "scenarios/clean-election.raft";

const SHARED: [&str; 8] = [
    "guard.js",
    "boot.js",
    "rest.js",
    "picture.css",
    "style.css",
    "raftworks-web.js",
    "__wasm_split.js",
    "raftworks-web_bg.wasm",
];

#[derive(Clone, Copy, Default)]
struct Size {
    raw: usize,
    gzip: usize,
    brotli: usize,
}

impl Size {
    fn with(self, other: Size) -> Size {
        Size {
            raw: self.raw + other.raw,
            gzip: self.gzip + other.gzip,
            brotli: self.brotli + other.brotli,
        }
    }
}

fn size_of(path: &Path) -> Outcome<Size> {
    let bytes = std::fs::read(path).map_err(|error| format!("{}: {error}", path.display()))?;
    let mut gzip = GzEncoder::new(Vec::new(), Compression::best());
    let gzip = gzip.write_all(&bytes).and_then(|()| gzip.finish());
    let gzip = gzip.map_err(|error| error.to_string())?;
    let parameters = brotli::enc::BrotliEncoderParams {
        quality: 11,
        lgwin: 24,
        ..Default::default()
    };
    let mut squeezed = Vec::new();
    brotli::BrotliCompress(&mut bytes.as_slice(), &mut squeezed, &parameters)
        .map_err(|error| error.to_string())?;
    Ok(Size {
        raw: bytes.len(),
        gzip: gzip.len(),
        brotli: squeezed.len(),
    })
}

fn line(name: &str, size: Size) {
    println!(
        "{name:<24} {:>9} {:>9} {:>9}",
        size.raw, size.gzip, size.brotli
    );
}

/// What may be downloaded, and what is.
#[derive(Default)]
struct Budget(Vec<String>);

impl Budget {
    fn check(&mut self, name: &str, size: Size, target: usize) {
        line(name, size);
        let ratio = size.brotli as f64 / target as f64;
        println!("    target {target} by brotli, ratio {ratio:.2}");
        if size.brotli > target + target / LEEWAY {
            self.0
                .push(format!("{name}: {} of {target} bytes", size.brotli));
        }
    }
}

/// Prints what is downloaded until the page and the embed can be used. Fails where it is more
/// than it may be.
pub(crate) fn check() -> Outcome {
    println!(
        "{:<24} {:>9} {:>9} {:>9}",
        "downloaded (bytes)", "raw", "gzip", "brotli"
    );
    let mut budget = Budget::default();
    let mut shared = Size::default();
    let there = SHARED.map(|name| (name, Path::new(DIST).join(name)));
    for (name, path) in there.iter().filter(|(_, path)| path.is_file()) {
        let size = size_of(path)?;
        line(name, size);
        shared = shared.with(size);
    }
    let all = |files: &[&str]| {
        let mut sizes = files
            .iter()
            .map(|name| size_of(&Path::new(DIST).join(name)));
        sizes.try_fold(Size::default(), |sum, size| {
            Ok::<_, String>(sum.with(size?))
        })
    };
    budget.check("until a picture moves", all(&FIRST)?, FIRST_TARGET);
    // What is kept for visits without a connection is never kept in embeds.
    let page = all(&["index.html", "offline.js", "first.css"])?;
    budget.check("until the page answers", shared.with(page), TARGET);
    let embed = all(&["embed.html", "embed.css", "embed.js"])?;
    let embed = embed.with(size_of(Path::new(SCENARIO))?);
    budget.check("until an embed answers", shared.with(embed), TARGET);
    let element = all(&["raft-playground.js"])?;
    budget.check("raft-playground.js", element, ELEMENT_TARGET);
    if budget.0.is_empty() {
        return Ok(());
    }
    Err(format!("too much to download: {}", budget.0.join("; ")))
}

/// Prints all parts of the program, and whose they are.
pub(crate) fn print() -> Outcome {
    let within = check();
    let text = |error: std::io::Error| error.to_string();
    println!("fetched while the reader reads");
    line("panels.css", size_of(&Path::new(DIST).join("panels.css"))?);
    line("scenarios", scenarios()?);
    let parts = split::lazy_parts(Path::new(DIST)).map_err(text)?;
    let name = |part: &PathBuf| {
        let file = part.file_name().unwrap_or_default().to_string_lossy();
        file.split('-').next().unwrap_or_default().to_owned()
    };
    let (rest, late): (Vec<_>, Vec<_>) = parts.into_iter().partition(|it| name(it) == "rest");
    for part in rest {
        line(&name(&part), size_of(&part)?);
    }
    println!("fetched on first use");
    for part in late {
        line(&name(&part), size_of(&part)?);
    }
    whose::print(&split::whole())?;
    core()?;
    within
}

/// The texts of the scenarios, in one file.
fn scenarios() -> Outcome<Size> {
    let files = std::fs::read_dir(DIST).map_err(|error| error.to_string())?;
    let mut paths = files.flatten().map(|file| file.path());
    let is_it = |path: &PathBuf| {
        let name = path.file_name().and_then(|name| name.to_str());
        path.is_file() && name.is_some_and(|name| name.starts_with("scenarios-"))
    };
    paths
        .find(is_it)
        .map_or(Ok(Size::default()), |path| size_of(&path))
}

/// The core alone, with a driver that uses all of it.
fn core() -> Outcome {
    tools::rustup("target", tools::WASM, "the core is compiled to WebAssembly")?;
    let mut build = cargo(&[
        "build",
        "--quiet",
        "--profile",
        "small",
        "--package",
        "driver",
    ]);
    build.args(["--target", tools::WASM, "--target-dir", "target/bench"]);
    run(build.args(["--manifest-path", "bench/Cargo.toml"]))?;
    let module = format!("target/bench/{}/small/driver.wasm", tools::WASM);
    let size = size_of(Path::new(&module))?;
    let ratio = size.raw as f64 / CORE_TARGET as f64;
    line("the core, with a driver", size);
    println!("    target {CORE_TARGET} raw, ratio {ratio:.2}");
    Ok(())
}
