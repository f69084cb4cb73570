//! Which mistakes the swarm finds, and how soon: one program holds them all, and plays
//! random clusters with one of them at a time.

mod catalog;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::project::{self, Outcome};
use catalog::{MISTAKES, Mistake};

/// The most seconds of one core that the search for a mistake takes.
const SECONDS: u64 = 60;
/// The same where none should be found.
const SECONDS_IN_VAIN: u64 = 10;

/// The workspace of the program that plays seeds: small, so that it is built soon.
const PLAYER: &str = r#"
[workspace]
members = ["fuzzer"]

[profile.release]
debug = false
"#;

/// What fails with a mistake, in which seed, and after how many seconds of one core.
struct Found {
    seed: u64,
    seconds: f64,
    what: String,
}

/// Lists the mistakes with these names, or all; and searches for each.
pub fn run(root: &Path, names: &[String], list: bool) -> Outcome {
    if let Some(name) = names
        .iter()
        .find(|name| MISTAKES.iter().all(|m| m.name != **name))
    {
        return Err(format!("there is no mistake {name}: --list names them"));
    }
    let files = with_mistakes(root)?;
    let asked = |mistake: &Mistake| names.is_empty() || names.iter().any(|n| n == mistake.name);
    let mistakes = (1..).zip(&MISTAKES).filter(|(_, mistake)| asked(mistake));
    if list {
        mistakes.for_each(|(_, mistake)| println!("{:<35} {}", mistake.name, mistake.what));
        return Ok(());
    }
    let program = build(root, &files)?;
    let mut missed = Vec::new();
    for (number, mistake) in mistakes {
        let found = search(&program, number, mistake)?;
        let outcome = match (&found, mistake.harmless) {
            (Some(Found { seed, what, .. }), _) => format!("{what}, seed {seed}"),
            (None, Some(why)) => format!("no harm: {why}"),
            (None, None) => "NOT FOUND".to_owned(),
        };
        let seconds = found
            .as_ref()
            .map(|found| format!("{:.1} s", found.seconds));
        let seconds = seconds.unwrap_or_default();
        println!("{:<35} {seconds:>6}  {outcome}", mistake.name);
        if found.is_some() == mistake.harmless.is_some() {
            missed.push(mistake.name);
        }
    }
    if missed.is_empty() {
        Ok(())
    } else {
        Err(format!("not as expected: {}", missed.join(", ")))
    }
}

/// The text of each file that has mistakes, with all of them in it, each under its number.
fn with_mistakes(root: &Path) -> Outcome<BTreeMap<&'static str, String>> {
    let mut files = BTreeMap::new();
    for first in &MISTAKES {
        let (file, right) = (first.file, first.right);
        let same = |(_, other): &(u32, &Mistake)| (other.file, other.right) == (file, right);
        let here: Vec<(u32, &Mistake)> = (1..).zip(&MISTAKES).filter(same).collect();
        if !std::ptr::eq(here[0].1, first) {
            continue;
        }
        if !files.contains_key(file) {
            files.insert(file, project::read(&source(root, file))?);
        }
        let text = files.entry(file).or_default();
        let places = text.matches(right).count();
        if places != 1 {
            return Err(format!(
                "the mistake {} has lost its place: core/src/{file}.rs has {places} times `{right}`",
                first.name
            ));
        }
        let arms = here
            .iter()
            .map(|(number, mistake)| format!("{number} => {{ {} }}", mistake.wrong));
        let arms: String = arms.collect();
        let switch = format!("{{ match crate::mutant::active() {{ {arms} _ => {{ {right} }} }} }}");
        *text = text.replacen(right, &switch, 1);
    }
    Ok(files)
}

fn source(root: &Path, file: &str) -> PathBuf {
    root.join("core/src").join(file).with_extension("rs")
}

fn build(root: &Path, files: &BTreeMap<&str, String>) -> Outcome<PathBuf> {
    let folder = root.join("target/mutants/subtle");
    project::copy(root, &folder, &["core", "sim"])?;
    for (file, text) in files {
        project::put(&source(&folder, file), text)?;
    }
    let player = folder.join("tools/bench");
    project::copy_folder(&root.join("tools/bench/fuzzer"), &player.join("fuzzer"))?;
    project::put(&player.join("Cargo.toml"), PLAYER)?;
    project::put(
        &player.join("Cargo.lock"),
        &project::read(&root.join("tools/bench/Cargo.lock"))?,
    )?;
    let target = folder.join("target");
    let status = Command::new("cargo")
        .args(["build", "--release", "--quiet", "--package", "fuzzer"])
        .env("RUSTFLAGS", "-A warnings")
        .env("CARGO_TARGET_DIR", &target)
        .current_dir(&player)
        .status();
    match status {
        Ok(status) if status.success() => Ok(target.join("release/fuzzer")),
        Ok(_) => Err("the core does not compile with these mistakes".to_owned()),
        Err(error) => Err(format!("cargo: {error}")),
    }
}

/// Plays seeds until something fails that does not without the mistake.
fn search(program: &Path, number: u32, mistake: &Mistake) -> Outcome<Option<Found>> {
    let most = mistake.harmless.map_or(SECONDS, |_| SECONDS_IN_VAIN);
    let text = play(program, number, 0, most)?;
    let mut words = text.trim().splitn(3, ' ');
    let mut next = || words.next().unwrap_or_default();
    let (Ok(seed), Ok(seconds), what) = (next().parse(), next().parse(), next().to_owned()) else {
        return Ok(None);
    };
    let without = play(program, 0, seed, 0)?;
    if without.is_empty() {
        Ok(Some(Found {
            seed,
            seconds,
            what,
        }))
    } else {
        Err(format!("without any mistake: seed {}", without.trim()))
    }
}

/// What the program found, if anything: the seed, how long it took, and what fails.
fn play(program: &Path, number: u32, first: u64, seconds: u64) -> Outcome<String> {
    // A mistake may make it go on for ever, or take all memory.
    let most = seconds + 30;
    let limited = format!("ulimit -t {most}; ulimit -v 4000000; exec \"$0\" {first} {seconds}");
    let output = Command::new("sh")
        .args(["-c", &limited])
        .arg(program)
        .env("RAFTWORKS_MUTANT", number.to_string())
        .output()
        .map_err(|error| format!("sh: {error}"))?;
    if output.status.success() {
        Ok(String::from_utf8_lossy(&output.stdout).into_owned())
    } else {
        Ok(format!("{first} {most} it never ends"))
    }
}
