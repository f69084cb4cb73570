//! Downloads the official binaries of Trunk and wasm-bindgen, which is much faster than compiling
//! them.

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

/// The archive of a tool for one platform.
#[derive(PartialEq, Debug)]
struct Release {
    url: String,
    /// Its SHA-256. Without one, we rely on HTTPS, as Trunk does for wasm-bindgen.
    digest: Option<&'static str>,
    /// The number of folders around the programs.
    depth: u8,
}

/// Returns whether it has put the programs of the package `name` into `folder`.
pub(crate) fn fetch(name: &str, version: &str, folder: &Path) -> bool {
    find(name, version, &host_triple().unwrap_or_default()).is_some_and(|release| {
        download(&release.url).is_some_and(|archive| release.unpack(&archive, folder))
    })
}

/// Returns the release whose programs run on `host`.
fn find(name: &str, version: &str, host: &str) -> Option<Release> {
    let triple = host.replace("-linux-gnu", "-linux-musl");
    match name {
        "trunk" if version == TRUNK => {
            let (_, digest) = ARCHIVES.into_iter().find(|(listed, _)| *listed == triple)?;
            let releases = "https://github.com/trunk-rs/trunk/releases/download";
            Some(Release {
                url: format!("{releases}/v{version}/trunk-{triple}.tar.gz"),
                digest: Some(digest),
                depth: 0,
            })
        }
        "wasm-bindgen-cli" => {
            // These are the builds that Trunk downloads.
            let triple = if host.starts_with("x86_64") {
                &triple
            } else {
                host
            };
            let releases = "https://github.com/wasm-bindgen/wasm-bindgen/releases/download";
            Some(Release {
                url: format!("{releases}/{version}/wasm-bindgen-{version}-{triple}.tar.gz"),
                digest: None,
                depth: 1,
            })
        }
        _ => None,
    }
}

fn download(url: &str) -> Option<Vec<u8>> {
    let response = command("curl")
        .args(["--fail", "--silent", "--location"])
        .args(["--connect-timeout", "10", url])
        .output()
        .ok()?;
    response.status.success().then_some(response.stdout)
}

impl Release {
    /// Unpacks the downloaded archive, unless its checksum differs. Returns whether it succeeded.
    fn unpack(&self, archive: &[u8], folder: &Path) -> bool {
        let actual = sha256(archive);
        if self.digest.is_some_and(|digest| digest != actual) {
            println!("Checksum mismatch for {}: found {actual}.", self.url);
            return false;
        }

        let mut tar = command("tar");
        tar.args(["-xzf", "-", "-C"]).arg(folder);
        tar.arg(format!("--strip-components={}", self.depth));
        let unpacked = std::fs::create_dir_all(folder).and_then(|()| {
            let mut tar = tar.stdin(Stdio::piped()).spawn()?;
            if let Some(mut stdin) = tar.stdin.take() {
                stdin.write_all(archive)?;
            }
            tar.wait()
        });
        unpacked.is_ok_and(|status| status.success())
    }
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

    const LINUX: &str = "x86_64-unknown-linux-gnu";

    /// Returns an archive that has only a file at `path`.
    fn archive_with(path: &str) -> Vec<u8> {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join(path);
        std::fs::create_dir_all(file.parent().unwrap()).unwrap();
        std::fs::write(file, "a program").unwrap();

        let mut tar = command("tar");
        tar.args(["-czf", "-", "-C"]).arg(folder.path()).arg(path);
        tar.output().unwrap().stdout
    }

    #[test]
    fn the_checksums_are_those_of_the_pinned_version() {
        assert_eq!(crate::install::pinned::TRUNK.version(), Ok(TRUNK));
    }

    #[test]
    fn each_host_gets_a_build_that_runs_on_it() {
        let arm = "aarch64-unknown-linux-gnu";
        let mac = "aarch64-apple-darwin";
        for (name, host, expected) in [
            ("trunk", LINUX, "x86_64-unknown-linux-musl"),
            ("trunk", arm, "aarch64-unknown-linux-musl"),
            ("trunk", mac, mac),
            ("wasm-bindgen-cli", LINUX, "x86_64-unknown-linux-musl"),
            ("wasm-bindgen-cli", arm, arm),
            ("wasm-bindgen-cli", mac, mac),
        ] {
            let url = find(name, TRUNK, host).unwrap().url;
            assert!(url.ends_with(&format!("-{expected}.tar.gz")), "{url}");
        }
        assert_eq!(find("trunk", TRUNK, "riscv64gc-unknown-linux-gnu"), None);
        assert_eq!(find("trunk", "0.21.14", LINUX), None);
    }

    #[test]
    fn unpacks_only_archives_with_the_expected_checksum() {
        let cache = tempfile::tempdir().unwrap();
        let bin = cache.path().join("bin");
        let archive = archive_with("trunk");

        let mut release = find("trunk", TRUNK, LINUX).unwrap();
        assert!(!release.unpack(&archive, &bin));
        assert!(!bin.exists());

        release.digest = Some(sha256(&archive).leak());
        assert!(release.unpack(&archive, &bin));
        assert_eq!(std::fs::read(bin.join("trunk")).unwrap(), b"a program");
    }

    #[test]
    fn the_programs_of_wasm_bindgen_leave_their_folder() {
        let bin = tempfile::tempdir().unwrap();
        let archive = archive_with("wasm-bindgen-1.0-x86_64-unknown-linux-musl/wasm-bindgen");
        let release = find("wasm-bindgen-cli", "1.0", LINUX).unwrap();
        assert!(release.unpack(&archive, bin.path()));
        assert!(bin.path().join("wasm-bindgen").is_file());
    }
}
