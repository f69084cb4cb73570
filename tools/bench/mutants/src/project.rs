//! Copies crates into a separate workspace, in which mutants can be inserted into the core.

use std::fs;
use std::path::Path;

pub type Outcome<T = ()> = Result<T, String>;

/// Source appended to the core's `lib.rs` to read the active mutant's ID from the environment.
const SWITCH: &str = r#"
extern crate std;
/// Run-time selection of the active mutant.
pub mod mutant {
    /// Returns the ID of the active mutant, or 0 for none.
    #[inline]
    pub fn active() -> u32 {
        static ACTIVE: std::sync::OnceLock<u32> = std::sync::OnceLock::new();
        *ACTIVE.get_or_init(|| {
            let number = std::env::var("RAFTWORKS_MUTANT").ok();
            number.and_then(|number| number.parse().ok()).unwrap_or(0)
        })
    }
}
"#;

/// Copies `members` into a new workspace in `folder`, and adds [`SWITCH`] to the core.
pub fn copy(root: &Path, folder: &Path, members: &[&str]) -> Outcome {
    for member in members {
        let _ = fs::remove_dir_all(folder.join(member));
        copy_folder(&root.join(member), &folder.join(member))?;
    }

    let manifest = with_members(&read(&root.join("Cargo.toml"))?, members);
    write(&folder.join("Cargo.toml"), &manifest)?;
    write(&folder.join("Cargo.lock"), &read(&root.join("Cargo.lock"))?)?;

    let library = folder.join("core/src/lib.rs");
    let text = read(&library)?;
    write(&library, &(text + SWITCH))
}

fn with_members(manifest: &str, members: &[&str]) -> String {
    let members_line = format!("members = {members:?}");
    let mut lines = Vec::new();
    for line in manifest.lines() {
        if line.starts_with("members = ") {
            lines.push(members_line.as_str());
        } else if !line.starts_with("exclude = ") && !line.starts_with("default-members") {
            lines.push(line);
        }
    }
    lines.join("\n")
}

pub fn copy_folder(from: &Path, to: &Path) -> Outcome {
    let failed = |error: std::io::Error| format!("{}: {error}", from.display());
    fs::create_dir_all(to).map_err(failed)?;

    for entry in fs::read_dir(from).map_err(failed)? {
        let path = entry.map_err(failed)?.path();
        let Some(name) = path.file_name() else {
            continue;
        };
        if path.is_dir() {
            copy_folder(&path, &to.join(name))?;
        } else {
            fs::copy(&path, to.join(name)).map_err(failed)?;
        }
    }
    Ok(())
}

pub fn read(path: &Path) -> Outcome<String> {
    fs::read_to_string(path).map_err(|error| format!("{}: {error}", path.display()))
}

pub fn write(path: &Path, text: &str) -> Outcome {
    fs::write(path, text).map_err(|error| format!("{}: {error}", path.display()))
}
