//! Tests that each change of the search of other implementations changes its fingerprint.

#[expect(dead_code, reason = "only Cargo calls its `main`")]
#[path = "../build.rs"]
mod build_script;

use std::fs;
use std::path::Path;

use raftworks_fuzz::external::SEARCH_FINGERPRINT;

use self::build_script::fingerprint;

fn copy_folder(from: &Path, to: &Path) {
    fs::create_dir_all(to).unwrap();
    for entry in fs::read_dir(from).unwrap() {
        let path = entry.unwrap().path();
        let copy = to.join(path.file_name().unwrap());
        if path.is_dir() {
            copy_folder(&path, &copy);
        } else if path.is_file() {
            fs::copy(path, copy).unwrap();
        }
    }
}

/// Returns the fingerprint of a copy of this crate in which `edit` has changed the text of `file`.
fn fingerprint_after(file: &str, edit: fn(&str) -> String) -> String {
    let name = file.replace('/', "-");
    let copy = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("fingerprint-{name}"));
    let _ = fs::remove_dir_all(&copy);
    copy_folder(Path::new(env!("CARGO_MANIFEST_DIR")), &copy);

    let text = fs::read_to_string(copy.join(file)).unwrap_or_default();
    fs::write(copy.join(file), edit(&text)).unwrap();
    fingerprint(&copy).unwrap()
}

#[test]
fn an_edit_of_the_search_changes_the_fingerprint() {
    for file in [
        "openings/leader-returns.raft",
        "openings/a-new-one.raft",
        "src/swarm/external.rs",
        "src/swarm/faults/network.rs",
        "src/external/last_requests.rs",
        "src/verdict/inconclusive.rs",
    ] {
        let edited = fingerprint_after(file, |text| format!("{text}more"));
        assert_ne!(edited, SEARCH_FINGERPRINT, "{file}");
    }
}

#[test]
fn line_endings_and_the_files_of_editors_do_not_change_the_fingerprint() {
    let windows = fingerprint_after("src/swarm/mod.rs", |text| text.replace('\n', "\r\n"));
    assert_eq!(windows, SEARCH_FINGERPRINT);

    for file in ["src/swarm/mod.rs~", "src/swarm/.#mod.rs"] {
        let with_backup = fingerprint_after(file, |_| "backup".to_owned());
        assert_eq!(with_backup, SEARCH_FINGERPRINT, "{file}");
    }
}
