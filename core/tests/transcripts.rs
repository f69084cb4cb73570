//! Golden-file tests. Each transcript is a short text file that covers one behavior.
//!
//! Lines that start with `>` are commands to the cluster, and the other lines record the servers'
//! decisions and messages. The README next to the transcripts maps them to bugs found in real Raft
//! libraries.
//!
//! To regenerate the expected output, run
//! `UPDATE_EXPECT=1 cargo test -p raftworks-core transcripts::` and review the diff.

mod format;
mod script;
mod world;

use std::path::PathBuf;

use expect_test::expect_file;

fn transcript_dir() -> PathBuf {
    PathBuf::from(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/transcripts"))
}

/// Lists the transcripts, without the hidden files that the Finder and editors leave behind.
fn transcript_files() -> Vec<PathBuf> {
    let mut files: Vec<PathBuf> = std::fs::read_dir(transcript_dir())
        .expect("the folder")
        .map(|entry| entry.expect("a file"))
        .filter(|entry| !entry.file_name().to_string_lossy().starts_with('.'))
        .map(|entry| entry.path())
        .filter(|path| path.extension().is_some_and(|extension| extension == "txt"))
        .collect();
    files.sort();
    files
}

#[test]
fn transcripts_match_their_golden_files() {
    let files = transcript_files();
    let count = files.len();

    for path in files {
        let golden = std::fs::read_to_string(&path).expect("a text");
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        let actual = script::play(&name, &golden);
        expect_file![path].assert_eq(&actual);
    }
    assert!(count > 60, "only {count} transcripts");
}

#[test]
fn known_bug_table_is_complete_and_matches_the_transcripts() {
    let table = std::fs::read_to_string(transcript_dir().join("README.md")).expect("the table");
    let letters = [
        ('V', 16),
        ('L', 6),
        ('R', 18),
        ('D', 8),
        ('S', 10),
        ('M', 11),
        ('Q', 5),
    ];

    for (letter, count) in letters {
        for number in 1..=count {
            let row = format!("| {letter}{number} |");
            let line = table.lines().find(|line| line.starts_with(&row));
            let line = line.unwrap_or_else(|| panic!("{row} is missing"));
            // A row names transcripts, scenarios or tests. The simulator's tests check that the
            // scenarios exist.
            for name in line
                .split('`')
                .filter(|name| name.strip_suffix(".txt").is_some())
            {
                assert!(transcript_dir().join(name).exists(), "{name} of {row}");
            }
        }
    }

    for path in transcript_files() {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        assert!(table.contains(&format!("`{name}`")), "{name} is in no row");
    }
}
