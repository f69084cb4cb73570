//! Checks that a release would work, by linting the GitHub workflows and verifying that each
//! published crate can be packaged.

use std::path::Path;
use std::process::Command;
use std::time::{SystemTime, UNIX_EPOCH};

use serde_json::Value;

use crate::TaskResult;
use crate::install::tools;
use crate::process::{cargo, command, files_in, format_command, output, run};
use crate::workspace::{target, target_directory};

/// Lints the workflows with actionlint, which passes their shell commands to `shellcheck`.
pub(crate) fn lint_workflows() -> TaskResult {
    run(command("actionlint")
        .args(files_in(".github/workflows")?)
        .env("PATH", tools::actionlint()?))
}

/// Packages the published crates, and builds each one from its package alone. Fails if Cargo warns.
pub(crate) fn package_crates() -> TaskResult {
    let members = members()?;
    check_no_warnings(&members)?;

    // Cargo serves the packages to each other from a registry inside the target directory, and
    // caches them by that path and their version. Reusing a path would verify stale code.
    let now = SystemTime::now().duration_since(UNIX_EPOCH);
    let folder = target(format!("package-{}", now.unwrap_or_default().as_secs()));

    let mut package = package_command(&members);
    package.arg("--target-dir").arg(&folder);
    let outcome = run(package.env("CARGO_PROFILE_DEV_DEBUG", "0"));
    let _ = std::fs::remove_dir_all(&folder);
    outcome
}

/// Tests the packaged core on its own. In the workspace, feature unification with the simulator
/// would enable `ablation`.
pub(crate) fn test_packaged_core() -> TaskResult {
    run(cargo(&["package", "--quiet", "--allow-dirty"]).args(["--package", "raftworks-core"]))?;

    let version = env!("CARGO_PKG_VERSION");
    run(cargo(&["test", "--quiet", "--features", "serde"])
        .arg("--manifest-path")
        .arg(target(format!(
            "package/raftworks-core-{version}/Cargo.toml"
        )))
        .arg("--target-dir")
        .arg(target_directory()))
}

/// Runs only the digest tests, since no other result could differ in a release build.
pub(crate) fn test_optimized_digests() -> TaskResult {
    run(cargo(&["test", "--quiet", "--release"]).args([
        "--package",
        "raftworks-scenario",
        "--test",
        "digests",
    ]))
}

/// Checks that no packaged source file, not even a test, refers to a file outside its crate.
pub(crate) fn check_packages() -> TaskResult {
    members()?
        .iter()
        .filter(|member| member.is_published)
        .try_for_each(check_self_contained)
}

/// Fails if `cargo package` warns. This is not part of the tests, because a dependency can be yanked
/// on any day, and that should hold back only the crates.
fn check_no_warnings(members: &[Member]) -> TaskResult {
    let mut package = package_command(members);
    package.args(["--no-verify", "--color", "never"]);
    let packaged = package.output().map_err(|error| error.to_string())?;
    let messages = String::from_utf8_lossy(&packaged.stderr);

    // Cargo also warns about each test that a manifest excludes on purpose.
    let is_problem =
        |line: &str| line.starts_with("warning") && !line.starts_with("warning: ignoring test `");
    if !packaged.status.success() || messages.lines().any(is_problem) {
        return Err(format!("failed: {}\n{messages}", format_command(&package)));
    }
    Ok(())
}

/// Returns the names of the crates that a release publishes.
pub(super) fn published_crates() -> TaskResult<Vec<String>> {
    let published = members()?.into_iter().filter(|member| member.is_published);
    Ok(published.map(|member| member.name).collect())
}

/// A crate of the workspace.
struct Member {
    name: String,
    manifest: String,
    is_published: bool,
}

fn members() -> TaskResult<Vec<Member>> {
    let mut command = cargo(&["metadata", "--no-deps", "--format-version", "1"]);
    let json = output(&mut command).ok_or("cargo metadata failed")?;
    let metadata: Value = serde_json::from_str(&json).map_err(|error| error.to_string())?;

    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let packages = metadata["packages"].as_array().into_iter().flatten();
    let members = packages.map(|package| Member {
        name: text(&package["name"]),
        manifest: text(&package["manifest_path"]),
        // `publish = false` appears as an empty list of registries, and the default as null.
        is_published: package["publish"].is_null(),
    });
    Ok(members.collect())
}

fn package_command(members: &[Member]) -> Command {
    let mut command = cargo(&["package", "--workspace", "--allow-dirty"]);
    for member in members.iter().filter(|member| !member.is_published) {
        command.args(["--exclude", &member.name]);
    }
    command
}

fn check_self_contained(member: &Member) -> TaskResult {
    let mut list = cargo(&["package", "--list", "--allow-dirty", "--package"]);
    list.arg(&member.name);
    let files = output(&mut list).ok_or_else(|| format!("failed: {}", format_command(&list)))?;

    let is_rust = |file: &&Path| file.extension().is_some_and(|extension| extension == "rs");
    for file in files.lines().map(Path::new).filter(is_rust) {
        let path = Path::new(&member.manifest).with_file_name(file);
        let source = std::fs::read_to_string(&path)
            .map_err(|error| format!("{}: {error}", path.display()))?;
        if let Some(index) = source.lines().position(|line| leaves_crate(file, line)) {
            return Err(format!(
                "{}:{}: refers to a file outside the package {}\n\
                 Move that file into the crate, or exclude this one in Cargo.toml.",
                path.display(),
                index + 1,
                member.name
            ));
        }
    }
    Ok(())
}

/// Returns whether a line of `file` (relative to its crate) names a path outside the crate.
fn leaves_crate(file: &Path, line: &str) -> bool {
    // `CARGO_MANIFEST_DIR` is the crate's folder, but an include is relative to `file`.
    let depth = if line.contains("CARGO_MANIFEST_DIR") {
        0
    } else if line.contains("include_str!") || line.contains("include_bytes!") {
        file.components().count() - 1
    } else {
        return false;
    };
    line.contains(&"../".repeat(depth + 1))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_outside_the_crate_are_detected() {
        let leaves = |line| leaves_crate(Path::new("src/query/tests.rs"), line);
        assert!(leaves(r#"include_str!("../../../docs/rules.md")"#));
        assert!(leaves(r#"concat!(env!("CARGO_MANIFEST_DIR"), "/../docs")"#));
        assert!(!leaves(r#"include_str!("../../README.md")"#));
        assert!(!leaves(r#"concat!(env!("CARGO_MANIFEST_DIR"), "/tests")"#));
    }
}
