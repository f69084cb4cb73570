//! Tests that the CLI writes only where it was told to, in a folder that someone else has prepared.

#![cfg(unix)]

use std::fs::{self, Permissions};
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _, chown, symlink};
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use crate::common::{assert_stderr_contains, stderr, temp_path};

const UNFORMATTED: &str = "servers   3\n";
const FORMATTED: &str = "servers 3\n";
const PRECIOUS: &str = "precious\n";

/// A search of a program that quits after its handshake, and so fails.
pub(crate) const FUZZ: &str = r#"raftworks fuzz --seeds 0..1 --threads 1 -- sh -c '
    read -r line; echo "{\"seq\":1,\"protocol\":1,\"name\":\"quits\"}"; read -r line'"#;

/// A function that makes a link at a path.
type Plant<'a> = &'a dyn Fn(&Path) -> std::io::Result<()>;

/// An empty working directory, and next to it a file that no command may change.
pub(crate) struct Checkout {
    root: PathBuf,
    outside: PathBuf,
}

impl Checkout {
    pub(crate) fn new() -> Checkout {
        let root = PathBuf::from(temp_path("checkout"));
        let _ = fs::remove_dir_all(&root);
        fs::create_dir(&root).unwrap();

        let outside = PathBuf::from(temp_path("outside.txt"));
        fs::write(&outside, PRECIOUS).unwrap();
        Checkout { root, outside }
    }

    pub(crate) fn path(&self, name: &str) -> PathBuf {
        self.root.join(name)
    }

    /// Runs shell code, and asserts its exit status and that the outside file is unchanged.
    #[track_caller]
    pub(crate) fn expect(&self, status: i32, code: &str) -> Output {
        let output = Command::new("sh")
            .args(["-c", &format!("raftworks() {{ \"$CLI\" \"$@\"; }}; {code}")])
            .env("CLI", env!("CARGO_BIN_EXE_raftworks"))
            .current_dir(&self.root)
            .output()
            .unwrap();
        assert_eq!(output.status.code(), Some(status), "{}", stderr(&output));
        assert_eq!(read(&self.outside), PRECIOUS, "{code}");
        output
    }

    /// Runs `code` to learn the names that it writes in `folder`. Then runs it again for each way in
    /// which a link can lead such a name elsewhere.
    #[track_caller]
    fn expect_no_write_through_links(&self, status: i32, code: &str, folder: &str) {
        let folder = self.path(folder);
        self.expect(status, code);
        let written = files_in(&folder);
        assert!(!written.is_empty());

        let missing = self.path("missing");
        let plants: [Plant<'_>; 3] = [
            &|path| symlink(&self.outside, path),
            &|path| fs::hard_link(&self.outside, path),
            &|path| symlink(&missing, path),
        ];
        for path in &written {
            for plant in plants {
                fs::remove_dir_all(&folder).unwrap();
                fs::create_dir(&folder).unwrap();
                plant(path).unwrap();

                self.expect(status, code);
                assert!(!missing.exists());
                let is_output = |file: &&PathBuf| !file.is_symlink() && read(file) != PRECIOUS;
                let files = files_in(&folder);
                assert_eq!(files.iter().filter(is_output).count(), written.len());
            }
        }
    }
}

pub(crate) fn read(path: &Path) -> String {
    fs::read_to_string(path).unwrap()
}

pub(crate) fn mode(path: &Path) -> u32 {
    path.metadata().unwrap().permissions().mode() & 0o7777
}

pub(crate) fn files_in(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).unwrap();
    entries.map(|entry| entry.unwrap().path()).collect()
}

#[test]
fn fmt_changes_only_the_named_file() {
    let checkout = Checkout::new();
    let scenario = checkout.path("a.raft");
    fs::write(&scenario, UNFORMATTED).unwrap();
    // This has an effect only if the test runs as root.
    let _ = chown(&scenario, Some(1234), None);
    let owner = scenario.metadata().unwrap().uid();
    fs::set_permissions(&scenario, Permissions::from_mode(0o4750)).unwrap();

    checkout.expect(0, "raftworks fmt a.raft");
    assert_eq!((&*read(&scenario), mode(&scenario)), (FORMATTED, 0o750));
    assert_eq!(scenario.metadata().unwrap().uid(), owner);
    assert_eq!(files_in(&checkout.root).len(), 1);
}

#[test]
fn fmt_follows_a_link_that_the_user_names() {
    let checkout = Checkout::new();
    fs::write(checkout.path("a.raft"), UNFORMATTED).unwrap();
    symlink("a.raft", checkout.path("link.raft")).unwrap();

    checkout.expect(0, "raftworks fmt link.raft");
    assert!(checkout.path("link.raft").is_symlink());
    assert_eq!(read(&checkout.path("a.raft")), FORMATTED);
}

#[test]
fn a_failed_fmt_loses_nothing() {
    let checkout = Checkout::new();
    fs::write(checkout.path("a.raft"), UNFORMATTED).unwrap();

    // The limit on a file's size stands for a full disk.
    let output = checkout.expect(2, "trap '' XFSZ; ulimit -f 0; raftworks fmt a.raft");
    assert_stderr_contains(&output, "cannot write a.raft");
    assert_eq!(read(&checkout.path("a.raft")), UNFORMATTED);
    assert_eq!(files_in(&checkout.root).len(), 1);
}

#[test]
fn fuzz_follows_no_link_in_its_output_directory() {
    Checkout::new().expect_no_write_through_links(2, FUZZ, "raftworks-failures");
}

#[test]
fn fuzz_does_not_update_a_linked_copy_of_its_scenario() {
    let checkout = Checkout::new();
    checkout.expect(2, FUZZ);
    let files = files_in(&checkout.path("raftworks-failures"));
    let is_scenario = |file: &&PathBuf| file.extension() == Some("raft".as_ref());
    let scenario = files.iter().find(is_scenario).unwrap();

    let copy = checkout.path("copy.raft");
    let text = format!("# My notes\n{}", read(scenario));
    fs::write(&copy, &text).unwrap();
    fs::remove_file(scenario).unwrap();
    symlink(&copy, scenario).unwrap();

    checkout.expect(2, FUZZ);
    assert_eq!(read(&copy), text);
}

#[test]
fn shrink_follows_no_link_in_its_output_directory() {
    let checkout = Checkout::new();
    let scenario = "servers 3\nuntil 1s\nrule one-vote off\nat 0ms campaign 1\nat 0ms campaign 2\n";
    fs::write(checkout.path("a.raft"), scenario).unwrap();
    let code = "raftworks fuzz a.raft --seeds 0..1 --shrink small";
    checkout.expect_no_write_through_links(1, code, "small");
}

#[test]
fn test_follows_no_link_in_its_output_directory() {
    let checkout = Checkout::new();
    checkout.expect(0, "raftworks new --lang js");
    let code = "raftworks test --stage 1 raft/raft.js";
    checkout.expect_no_write_through_links(1, code, "raftworks-failures");
}

#[test]
fn man_pages_replace_links_and_get_the_usual_permissions() {
    let checkout = Checkout::new();
    let page = checkout.path("raftworks-fuzz.1");
    symlink(&checkout.outside, &page).unwrap();

    checkout.expect(0, "umask 027; raftworks man .");
    assert_eq!((page.is_symlink(), mode(&page)), (false, 0o640));
}

#[test]
fn a_directory_may_be_a_link_only_if_the_user_names_it() {
    let checkout = Checkout::new();
    checkout.expect(0, "raftworks new --lang js mine && mkdir elsewhere");
    let elsewhere = checkout.path("elsewhere");
    for link in ["raftworks-failures", "raft", "stages"] {
        symlink(&elsewhere, checkout.path(link)).unwrap();
    }

    let test = "raftworks test --stage 1 mine/raft.js";
    for code in [
        FUZZ,
        test,
        "raftworks new --lang js",
        "raftworks new --lang go .",
    ] {
        assert_stderr_contains(&checkout.expect(2, code), "is a symbolic link");
    }
    assert_eq!(files_in(&elsewhere).len(), 0);

    checkout.expect(1, &format!("{test} --output-dir raftworks-failures"));
    checkout.expect(2, &FUZZ.replace("--threads 1", "--shrink small"));
    assert!(checkout.path("small").is_dir());
    checkout.expect(0, "raftworks new --lang js raft");
    assert_eq!(files_in(&elsewhere).len(), 3);
}
