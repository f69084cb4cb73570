//! Downloads the official binary of Trunk, the tool that builds the playground, and verifies its
//! checksum. Downloading Trunk is much faster than compiling it.

use std::fmt::Write as _;
use std::io::Write as _;
use std::path::Path;
use std::process::Stdio;

use sha2::{Digest as _, Sha256};

use crate::process::{command, host_triple};

/// The release of Trunk to which the checksums belong.
const TRUNK: &str = "0.22.1";
/// SHA-256 of Trunk's release archive for each target triple. Those for Linux are the static builds,
/// because the others need a newer glibc than that of Debian 12.
const ARCHIVES: [(&str, &str); 4] = [
    (
        "aarch64-apple-darwin",
        "18e381936c848700fefb9ee3f64f362419fab700200eefee323ebc0d00a8e9db",
    ),
    (
        "aarch64-unknown-linux-musl",
        "8c84a939aaf48bbdac2d78195c932adb319e610fb2cbf791bae07b2660cf3e46",
    ),
    (
        "x86_64-apple-darwin",
        "55b5cf2d6a23201f555cc561cc07157989581cc720a260505f8e98aae67abcf7",
    ),
    (
        "x86_64-unknown-linux-musl",
        "a1fe5cd6b053f5a76f66b598d296022a7f06f56def6013cc16cd6897d53f5363",
    ),
];

/// Returns whether it has put the tool into `folder`. Only the pinned Trunk is available this way.
pub(crate) fn fetch(name: &str, version: &str, folder: &Path) -> bool {
    let Some((triple, digest)) = archive_for(&host_triple().unwrap_or_default()) else {
        return false;
    };
    if name != "trunk" || version != TRUNK {
        return false;
    }

    let releases = "https://github.com/trunk-rs/trunk/releases/download";
    let url = format!("{releases}/v{version}/trunk-{triple}.tar.gz");
    let Some(archive) = download(&url) else {
        return false;
    };
    unpack(&archive, digest, folder)
}

/// Returns the row of [`ARCHIVES`] whose program runs on `host`.
fn archive_for(host: &str) -> Option<(&'static str, &'static str)> {
    let wanted = host.replace("-linux-gnu", "-linux-musl");
    ARCHIVES.into_iter().find(|(triple, _)| *triple == wanted)
}

fn download(url: &str) -> Option<Vec<u8>> {
    let response = command("curl")
        .args(["--fail", "--silent", "--location"])
        .args(["--connect-timeout", "10", url])
        .output()
        .ok()?;
    response.status.success().then_some(response.stdout)
}

/// Unpacks an archive if its SHA-256 matches `digest`. Returns whether it succeeded.
fn unpack(archive: &[u8], digest: &str, folder: &Path) -> bool {
    let actual = sha256(archive);
    if actual != digest {
        println!("Checksum mismatch for Trunk {TRUNK}: found SHA-256 {actual}.");
        return false;
    }

    let mut tar = command("tar");
    tar.args(["-xzf", "-", "-C"]).arg(folder);
    let unpacked = std::fs::create_dir_all(folder).and_then(|()| {
        let mut tar = tar.stdin(Stdio::piped()).spawn()?;
        if let Some(mut stdin) = tar.stdin.take() {
            stdin.write_all(archive)?;
        }
        tar.wait()
    });
    unpacked.is_ok_and(|status| status.success())
}

fn sha256(bytes: &[u8]) -> String {
    let mut hex = String::new();
    for byte in Sha256::digest(bytes) {
        let _ = write!(hex, "{byte:02x}");
    }
    hex
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_checksums_are_those_of_the_pinned_version() {
        assert_eq!(crate::install::pinned::TRUNK.version(), Ok(TRUNK));
    }

    #[test]
    fn linux_gets_the_static_build() {
        for (host, expected) in [
            (
                "x86_64-unknown-linux-gnu",
                Some("x86_64-unknown-linux-musl"),
            ),
            (
                "aarch64-unknown-linux-musl",
                Some("aarch64-unknown-linux-musl"),
            ),
            ("aarch64-apple-darwin", Some("aarch64-apple-darwin")),
            ("riscv64gc-unknown-linux-gnu", None),
        ] {
            assert_eq!(archive_for(host).map(|(triple, _)| triple), expected);
        }
    }

    #[test]
    fn unpacks_only_archives_with_the_expected_checksum() {
        let folder = std::env::temp_dir().join(format!("raftworks-{}", std::process::id()));
        std::fs::create_dir_all(&folder).unwrap();
        std::fs::write(folder.join("tool"), "a program").unwrap();
        let mut tar = command("tar");
        tar.args(["-czf", "-", "-C"]).arg(&folder).arg("tool");
        let archive = tar.output().unwrap().stdout;

        let bin = folder.join("bin");
        assert!(!unpack(&archive, ARCHIVES[0].1, &bin));
        assert!(!bin.exists());

        assert!(unpack(&archive, &sha256(&archive), &bin));
        assert_eq!(
            std::fs::read_to_string(bin.join("tool")).unwrap(),
            "a program"
        );
        std::fs::remove_dir_all(&folder).unwrap();
    }
}
