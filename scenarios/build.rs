//! Build script that embeds the `.raft` scenario files in the crate, as one table of `(name, text)`
//! pairs per folder.

use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::{env, fs, io};

/// The name of each table, and its folder within the crate.
const FOLDERS: [(&str, &str); 6] = [
    ("EXAMPLES", ""),
    ("CHAPTERS", "chapters"),
    ("CHALLENGES", "challenges"),
    ("RULES", "rules"),
    ("ATTACKS", "attacks"),
    ("CRDT", "crdt"),
];

fn main() -> io::Result<()> {
    let directory = |variable| PathBuf::from(env::var_os(variable).expect("set by Cargo"));
    let root = directory("CARGO_MANIFEST_DIR");

    let mut code = String::new();
    for (table, folder) in FOLDERS {
        let _ = writeln!(code, "pub(crate) const {table}: &[(&str, &str)] = &[");
        for name in scenario_names(&root.join(folder))? {
            let path = format!("/{folder}/{name}.raft").replace("//", "/");
            let text = format!("include_str!(concat!(env!(\"CARGO_MANIFEST_DIR\"), {path:?}))");
            let _ = writeln!(code, "    ({name:?}, {text}),");
        }
        code.push_str("];\n");
    }

    fs::write(directory("OUT_DIR").join("tables.rs"), code)
}

fn scenario_names(folder: &Path) -> io::Result<Vec<String>> {
    let mut names = Vec::new();
    for entry in fs::read_dir(folder)? {
        let file = entry?.file_name().to_string_lossy().into_owned();
        // The Finder and Emacs leave hidden files such as `._NAME.raft` and `.#NAME.raft`.
        if !file.starts_with('.') {
            names.extend(file.strip_suffix(".raft").map(str::to_owned));
        }
    }
    names.sort();
    Ok(names)
}
