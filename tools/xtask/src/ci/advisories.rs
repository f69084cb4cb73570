//! Checks the dependencies that we distribute against the databases of security advisories.

use serde_json::Value;

use crate::TaskResult;
use crate::install::tools;
use crate::process::{command, run};
use crate::workspace::target;

const CARGO_AUDIT: &str = "0.22.1";
const RUSTSEC: &str = "https://github.com/rustsec/advisory-db";

/// Fails if a crate in `Cargo.lock` has a known vulnerability, or if the database is unreachable.
pub(crate) fn check_crates() -> TaskResult {
    // Clone the database ourselves, to tell a network error from a vulnerability.
    let database = target("advisory-db");
    let _ = std::fs::remove_dir_all(&database);
    run(command("git")
        .args(["clone", "--quiet", "--depth=1", RUSTSEC])
        .arg(&database))
    .map_err(|_| no_database("RustSec's"))?;

    let name = "cargo-audit";
    let reason = "needed to check the advisories";
    let folder = tools::install_crate(name, CARGO_AUDIT, name, reason, &["--locked"])?;
    run(command(folder.join(name))
        .args(["audit", "--no-fetch", "--db"])
        .arg(database))
}

/// Fails if a package in the Build tab's bundles has a known vulnerability, or if the database is
/// unreachable.
pub(crate) fn check_npm_packages() -> TaskResult {
    let audit = command("npm")
        .args(["audit", "--json", "--omit=dev"])
        .current_dir("web/npm")
        .output()
        .map_err(|error| format!("cannot run npm: {error}"))?;
    judge_npm_report(&audit.stdout)?;
    println!("No package in web/npm has a known vulnerability.");
    Ok(())
}

/// Reads the output of `npm audit --json`, whose exit code is the same for both kinds of failure.
fn judge_npm_report(json: &[u8]) -> TaskResult {
    let report: Value = serde_json::from_slice(json).unwrap_or_default();
    let Some(vulnerable) = report["vulnerabilities"].as_object() else {
        return Err(no_database("npm's"));
    };
    if vulnerable.is_empty() {
        return Ok(());
    }

    let names: Vec<&str> = vulnerable.keys().map(String::as_str).collect();
    Err(format!(
        "known vulnerabilities in {}; run `npm audit` in web/npm",
        names.join(", ")
    ))
}

fn no_database(owner: &str) -> String {
    format!("cannot reach {owner} advisory database, so nothing was checked")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_report_without_vulnerabilities_passes() {
        assert_eq!(judge_npm_report(br#"{"vulnerabilities":{}}"#), Ok(()));

        let vulnerable = judge_npm_report(br#"{"vulnerabilities":{"left-pad":{}}}"#);
        assert!(vulnerable.unwrap_err().contains("left-pad"));

        for no_report in [&br#"{"message":"403 Forbidden"}"#[..], b""] {
            assert_eq!(judge_npm_report(no_report), Err(no_database("npm's")));
        }
    }
}
