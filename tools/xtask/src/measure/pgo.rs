//! Builds the CLI with profile-guided optimization (PGO) for long fuzzing campaigns.
//!
//! An instrumented build collects the profile, and a second build uses it. Both target the CPU of
//! the build machine.

use std::path::{Path, PathBuf};
use std::process::Command;

use crate::TaskResult;
use crate::install::tools;
use crate::process::{cargo, host_triple, output, run};

/// Directory for the builds and profiles.
const FOLDER: &str = "target/optimized";
/// Training workload. No benchmark uses these seeds.
const TRAINING: [&str; 5] = ["fuzz", "--seeds", "5000000..5000400", "--threads", "1"];
/// Flag that enables every feature of the local CPU, which makes the binary non-portable.
const NATIVE_CPU: &str = "-Ctarget-cpu=native";
/// Single-threaded benchmark workload.
const BENCHMARK: [&str; 5] = ["fuzz", "--seeds", "0..4000", "--threads", "1"];

/// Builds the optimized CLI, benchmarks it and returns its path.
pub(crate) fn build_cli() -> TaskResult<PathBuf> {
    let reason = "needed to merge the PGO profiles";
    tools::rustup("component", "llvm-tools", reason)?;
    let root = std::env::current_dir().map_err(|error| error.to_string())?;
    let folder = root.join(FOLDER);
    let profiles = folder.join("counts");
    if profiles.exists() {
        std::fs::remove_dir_all(&profiles).map_err(|error| error.to_string())?;
    }
    let toolchain = Toolchain::detect()?;

    let instrumented = folder.join("counting");
    let programs = toolchain.build(
        &instrumented,
        &format!("-Cprofile-generate={}", profiles.display()),
    )?;
    run(Command::new(programs.join("raftworks")).args(TRAINING))?;
    run(Command::new(programs.join("examples/events")).arg("--count"))?;
    let merged = folder.join("merged.profdata");
    let mut merge = Command::new(toolchain.tool("llvm-profdata"));
    run(merge.args(["merge", "-o"]).args([&merged, &profiles]))?;

    let programs = toolchain.build(&folder, &format!("-Cprofile-use={}", merged.display()))?;
    run(&mut Command::new(programs.join("examples/events")))?;
    run(Command::new(programs.join("raftworks")).args(BENCHMARK))?;
    let program = programs.join("raftworks");
    println!("\nThe optimized binary is at {}", program.display());
    Ok(program)
}

/// The host's target triple and the compiler's sysroot.
struct Toolchain {
    triple: String,
    sysroot: PathBuf,
}

impl Toolchain {
    fn detect() -> TaskResult<Toolchain> {
        let sysroot = output(Command::new("rustc").args(["--print", "sysroot"]));
        Ok(Toolchain {
            triple: host_triple()?,
            sysroot: sysroot
                .ok_or("`rustc --print sysroot` failed")?
                .trim_end()
                .into(),
        })
    }

    /// Returns the path of a tool from the `llvm-tools` component.
    fn tool(&self, name: &str) -> PathBuf {
        let own = Path::new("lib/rustlib").join(&self.triple).join("bin");
        self.sysroot.join(own).join(name)
    }

    /// Builds the CLI and the simulator's examples with `flag`, and returns the output directory.
    /// The explicit `--target` keeps the flag away from build scripts and procedural macros.
    fn build(&self, folder: &Path, flag: &str) -> TaskResult<PathBuf> {
        let flags = format!("{NATIVE_CPU} {flag}");
        println!("RUSTFLAGS={flags}");
        for (package, targets) in [("raftworks", "--bins"), ("raftworks-sim", "--examples")] {
            let mut build = cargo(&[
                "build",
                "--profile=dist",
                "--quiet",
                "--package",
                package,
                targets,
            ]);
            build.args(["--target", &self.triple, "--target-dir"]);
            run(build.arg(folder).env("RUSTFLAGS", &flags))?;
        }
        Ok(folder.join(&self.triple).join("dist"))
    }
}
