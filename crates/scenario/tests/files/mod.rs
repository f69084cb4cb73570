//! Loads the bundled scenario files, including the tutorial chapters.

use std::path::Path;

/// Returns the name (without extension) and contents of each scenario file, sorted by name.
pub(crate) fn scenario_files() -> Vec<(String, String)> {
    let mut files = Vec::new();
    for folder in ["", "chapters/"] {
        let path = Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../../scenarios")).join(folder);
        for file in std::fs::read_dir(path).expect("the folder of scenarios") {
            let path = file.expect("a file").path();
            if path.extension() == Some("raft".as_ref()) {
                let name = path.file_stem().expect("a name").to_string_lossy();
                let text = std::fs::read_to_string(&path).expect("a text");
                files.push((format!("{folder}{name}"), text));
            }
        }
    }
    files.sort();
    files
}
