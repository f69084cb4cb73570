//! `cargo xtask publish`: uploads the crates, within the rate limit of the registry.

use std::time::Duration;

use super::release::published_crates;
use crate::TaskResult;
use crate::process::{cargo, format_command, output};

/// After a burst of five, the registry accepts one new crate from an account in this time.
const NEW_CRATE_INTERVAL: Duration = Duration::from_secs(600);

/// The operations on a package registry that publishing needs.
trait Registry {
    /// Returns whether the current version of the crate `name` is there.
    fn has(&self, name: &str) -> bool;
    /// Publishes crates in the order of their dependencies. The error is Cargo's output.
    fn publish(&mut self, names: &[&str]) -> TaskResult;
    /// Waits until the registry accepts another new crate.
    fn wait(&mut self);
}

/// Cargo's default registry.
struct DefaultRegistry;

impl Registry for DefaultRegistry {
    fn has(&self, name: &str) -> bool {
        let version = format!("{name}@{}", env!("CARGO_PKG_VERSION"));
        // Inside the workspace, Cargo would describe the local crate.
        output(cargo(&["info", &version]).current_dir(std::env::temp_dir())).is_some()
    }

    fn publish(&mut self, names: &[&str]) -> TaskResult {
        // `cargo xtask campaign --only crates` has already built every crate from its package.
        let mut command = cargo(&["publish", "--locked", "--no-verify"]);
        command.args(names.iter().flat_map(|name| ["--package", name]));

        println!("$ {}", format_command(&command));
        let result = command.output().map_err(|error| error.to_string())?;
        let messages = String::from_utf8_lossy(&result.stderr).into_owned();
        if !result.status.success() {
            return Err(messages);
        }
        print!("{messages}");
        Ok(())
    }

    fn wait(&mut self) {
        println!("The registry limits the rate of new crates. Waiting for ten minutes.");
        std::thread::sleep(NEW_CRATE_INTERVAL);
    }
}

/// Publishes the crates that the registry does not have yet. After a failure, a second run resumes.
pub(crate) fn run() -> TaskResult {
    publish_missing(&mut DefaultRegistry, &published_crates()?)
}

fn publish_missing(registry: &mut impl Registry, crates: &[String]) -> TaskResult {
    // Each wait admits at least one crate.
    for _ in 0..=crates.len() {
        let mut missing = Vec::new();
        for name in crates {
            if !registry.has(name) {
                missing.push(name.as_str());
            }
        }
        if missing.is_empty() {
            return Ok(());
        }

        match registry.publish(&missing) {
            Err(messages) if messages.contains("429 Too Many Requests") => registry.wait(),
            outcome => return outcome,
        }
    }
    Err("the registry keeps refusing new crates; run this command again later".to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A registry that accepts `allowance` crates, and then one after each wait.
    #[derive(Default)]
    struct LimitedRegistry {
        crates: Vec<String>,
        allowance: usize,
        waits: usize,
        /// The crate whose upload fails for another reason than the rate limit.
        broken: Option<&'static str>,
    }

    impl Registry for LimitedRegistry {
        fn has(&self, name: &str) -> bool {
            self.crates.iter().any(|other| other == name)
        }

        fn publish(&mut self, names: &[&str]) -> TaskResult {
            if names.iter().any(|name| self.has(name)) {
                return Err("already exists".to_owned());
            }
            for name in names {
                if self.broken == Some(name) {
                    return Err("status 500".to_owned());
                }
                let left = self.allowance.checked_sub(1);
                self.allowance = left.ok_or("status 429 Too Many Requests")?;
                self.crates.push((*name).to_owned());
            }
            Ok(())
        }

        fn wait(&mut self) {
            self.allowance += 1;
            self.waits += 1;
        }
    }

    fn names() -> Vec<String> {
        (1..=13).map(|number| format!("crate-{number}")).collect()
    }

    #[test]
    fn waits_for_the_rate_limit() {
        let mut registry = LimitedRegistry {
            allowance: 5,
            ..LimitedRegistry::default()
        };
        assert_eq!(publish_missing(&mut registry, &names()), Ok(()));
        // Of the 13 crates, each one after the first 5 costs a wait.
        assert_eq!((registry.crates, registry.waits), (names(), 8));
    }

    #[test]
    fn stops_at_another_error_and_resumes_there() {
        let mut registry = LimitedRegistry {
            allowance: 13,
            broken: Some("crate-4"),
            ..LimitedRegistry::default()
        };
        let outcome = publish_missing(&mut registry, &names());
        assert_eq!((outcome, registry.waits), (Err("status 500".to_owned()), 0));

        registry.broken = None;
        assert_eq!(publish_missing(&mut registry, &names()), Ok(()));
        assert_eq!(registry.crates, names());
    }
}
