//! Checks that the oldest Rust that we support can compile everything that the quick start builds.

use crate::TaskResult;
use crate::install::pinned;
use crate::install::tools::WASM;
use crate::process::{command, run};
use crate::workspace::target;

const VERSION: &str = env!("CARGO_PKG_RUST_VERSION");

/// Installs that compiler, and type-checks the workspace, the playground and the build tools.
pub(crate) fn check() -> TaskResult {
    // Without the patch level, rustup would choose the latest patch release.
    let toolchain = format!("{VERSION}.0");
    run(command("rustup")
        .args(["toolchain", "install", &toolchain, "--target", WASM])
        .args(["--profile=minimal", "--no-self-update"]))?;

    let cargo_check = |arguments: &[&str]| {
        run(command("rustup")
            .args(["run", &toolchain, "cargo", "check", "--locked"])
            .args(arguments)
            .arg("--target-dir")
            .arg(target("oldest-rust")))
    };
    cargo_check(&["--workspace", "--all-targets"])?;
    cargo_check(&["--package=raftworks-web", "--all-targets", "--target", WASM])?;
    for tool in pinned::ALL {
        cargo_check(&[
            "--manifest-path",
            pinned::MANIFEST,
            "--package",
            tool.package,
        ])?;
    }
    Ok(())
}
