//! Cuts off what nobody needs before their first click is answered.
//!
//! What that is, is written down nowhere: a browser tries it, with a program that takes notes
//! of what runs. The page fetches the rest while its reader reads (`static/rest.js`), and the
//! texts of the scenarios.

mod data;
mod flow;
mod halves;
mod notes;
mod paths;

use std::collections::BTreeMap;
use std::error::Error;
use std::ffi::OsStr;
use std::path::{Path, PathBuf};

use self::halves::Halves;
use crate::page::{DIST, MODULE, end_to_end};
use crate::program::Program;
use crate::run::run;
use crate::{Outcome, split};

type Done<T = ()> = Result<T, Box<dyn Error>>;

/// What brings the rest.
const BRINGS: &str = "rest.js";
/// The notes of the browser.
const NOTES: &str = "target/split/notes";

/// The parts that are fetched on first use and ask for the rest before they run.
const WAITING: [&str; 2] = ["split_lazy", "split_sealing"];

/// Where the scenarios are.
const SCENARIOS: &str = "scenarios";

/// Takes the texts of the scenarios out of the page's program, and cuts it, where there is a
/// browser to try it in.
pub(crate) fn cut() -> Outcome {
    let done = bring_scenarios().and_then(|()| in_halves());
    done.map_err(|error| format!("the rest of the program: {error}"))
}

fn in_halves() -> Done {
    let whole = std::fs::read(MODULE)?;
    std::fs::write(MODULE, notes::noting(&whole)?)?;
    if let Err(error) = run(&mut end_to_end(&["record", "--into", NOTES])?) {
        println!("{error}\nGoing on without: the page works, and its first download is larger.");
        return Ok(std::fs::write(MODULE, whole)?);
    }
    let (apart, ran) = notes::set_aside(&whole, &std::fs::read(NOTES)?)?;
    let mut halves = Halves::new(Program::read(&apart)?, &ran)?;
    let mut numbers = halves.numbers()?;
    for part in split::lazy_parts(Path::new(DIST))? {
        if !WAITING
            .iter()
            .any(|waits| part.to_string_lossy().contains(waits))
        {
            numbers.extend(flow::numbers(&std::fs::read(part)?)?);
        }
    }
    let late = data::unneeded(&std::fs::read(split::whole())?, &whole, &numbers)?;
    halves.leave(&late, numbers)?;
    std::fs::write(MODULE, halves.first(&apart)?)?;
    publish("REST", "rest", "wasm", &halves.rest(&apart)?)?;
    Ok(())
}

/// The texts of all scenarios, by their paths without the ending; and each by itself, by its
/// name in links, for whoever shows but one.
fn bring_scenarios() -> Done {
    let mut texts = BTreeMap::new();
    for folder in ["", "chapters/"] {
        for entry in std::fs::read_dir(Path::new(SCENARIOS).join(folder))? {
            let path = entry?.path();
            if let (Some(name), Some("raft")) = (
                path.file_stem().and_then(OsStr::to_str),
                path.extension().and_then(OsStr::to_str),
            ) {
                texts.insert(format!("{folder}{name}"), std::fs::read_to_string(&path)?);
            }
        }
    }
    let all = publish(
        "SCENARIOS",
        "scenarios",
        "json",
        &serde_json::to_vec(&texts)?,
    )?;
    let folder = all.with_extension("");
    std::fs::create_dir_all(&folder)?;
    for (path, text) in &texts {
        let name = path.strip_prefix("chapters/").unwrap_or(path);
        let name = name.trim_start_matches(|c: char| c.is_ascii_digit());
        let name = name.trim_start_matches('-');
        std::fs::write(folder.join(name).with_extension("raft"), text)?;
    }
    Ok(())
}

/// Writes a file, with a hash in its name, and says its name in the script that brings it.
fn publish(constant: &str, name: &str, ending: &str, bytes: &[u8]) -> Done<PathBuf> {
    let name = format!("{}.{ending}", split::hashed(name, bytes));
    let path = Path::new(DIST).join(&name);
    std::fs::write(&path, bytes)?;
    let script = Path::new(DIST).join(BRINGS);
    let text = std::fs::read_to_string(&script)?;
    let [empty, full] = ["", &name].map(|name| format!("const {constant} = \"{name}\";"));
    std::fs::write(script, text.replace(&empty, &full))?;
    Ok(path)
}
