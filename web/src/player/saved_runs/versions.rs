//! The earlier versions of a saved run: the texts that it has had, each with its actions.
//!
//! They are stored after the run's document, and only there. A browser tab holds just the texts
//! that it has yet to add, so its save can neither drop a version nor bring a deleted one back.
//!
//! The oldest comes first, and spaces separate them. Each lists its changes to the one before: the
//! number of lines to keep (`k`) or skip (`s`), the text to add (`a`), and last its time (`t`).
//!
//! ```text
//! a=servers+3%0Aseed+2%0Auntil+5s%0A&t=1799150000000 k=1&s=1&a=seed+7%0A&k=1&t=1799150060000
//! ```

use std::convert::Infallible;

use form_urlencoded::Serializer;
use raftworks_view::editor::version::Version;
use similar::algorithms::{DiffHook, myers};

/// The earlier versions of a run, the oldest first. No two have the same text.
#[derive(Default)]
pub(super) struct Versions(pub(super) Vec<Version>);

impl Versions {
    /// Reads the versions up to the first damaged one.
    pub(super) fn decode(stored: &str) -> Versions {
        let mut versions: Vec<Version> = Vec::new();
        for changes in stored.split(' ') {
            let previous = versions.last().map_or("", |version| &version.text);
            let Some(version) = apply(changes, previous) else {
                break;
            };
            versions.push(version);
        }
        Versions(versions)
    }

    /// Writes the versions as one line of ASCII.
    pub(super) fn encode(&self) -> String {
        let mut encoded = Vec::new();
        let mut old = Vec::new();
        for version in &self.0 {
            let new: Vec<&str> = version.text.split_inclusive('\n').collect();
            let mut changes = ChangeWriter {
                fields: Serializer::new(String::new()),
                lines: &new,
            };
            let (old_range, new_range) = (0..old.len(), 0..new.len());
            let Ok(()) =
                myers::diff_deadline_raw(&mut changes, &old, old_range, &new, new_range, None);

            let time = version.replaced_ms.to_string();
            encoded.push(changes.fields.append_pair("t", &time).finish());
            old = new;
        }
        encoded.join(" ")
    }

    /// Adds the latest version, in place of any with the same text.
    pub(super) fn push(&mut self, version: Version) {
        self.0.retain(|other| other.text != version.text);
        self.0.push(version);
    }
}

/// Returns the version that `changes` make of the text `previous`, unless they are damaged.
fn apply(changes: &str, previous: &str) -> Option<Version> {
    let mut lines = previous.split_inclusive('\n');
    let mut text = String::new();
    for (name, value) in form_urlencoded::parse(changes.as_bytes()) {
        match &*name {
            "k" => text.extend(lines.by_ref().take(value.parse().ok()?)),
            "s" => lines.by_ref().take(value.parse().ok()?).for_each(drop),
            "a" => text.push_str(&value),
            "t" => {
                let replaced_ms = value.parse().ok()?;
                return Some(Version { text, replaced_ms });
            }
            _ => return None,
        }
    }
    None
}

/// Writes the changes that lead to `lines`.
struct ChangeWriter<'a> {
    fields: Serializer<'static, String>,
    lines: &'a [&'a str],
}

impl DiffHook for ChangeWriter<'_> {
    type Error = Infallible;

    fn equal(&mut self, _: usize, _: usize, count: usize) -> Result<(), Infallible> {
        self.fields.append_pair("k", &count.to_string());
        Ok(())
    }

    fn delete(&mut self, _: usize, count: usize, _: usize) -> Result<(), Infallible> {
        self.fields.append_pair("s", &count.to_string());
        Ok(())
    }

    fn insert(&mut self, _: usize, start: usize, count: usize) -> Result<(), Infallible> {
        let added = self.lines[start..start + count].concat();
        self.fields.append_pair("a", &added);
        Ok(())
    }
}

#[cfg(all(test, not(target_arch = "wasm32")))]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::{Config, RngSeed};

    use super::*;

    #[test]
    fn any_texts_are_read_as_written_and_damage_costs_only_the_later_ones() {
        let config = Config {
            rng_seed: RngSeed::Fixed(1),
            failure_persistence: None,
            ..Config::default()
        };
        let texts = prop::collection::vec("(a\n|b\r\n|\n|é &t=%|\r){0,12}", 1..6);
        proptest!(config, |(texts in texts)| {
            let mut versions = Versions::default();
            for (text, replaced_ms) in texts.into_iter().zip(0..) {
                versions.push(Version { text, replaced_ms });
            }
            let stored = versions.encode();
            prop_assert_eq!(&Versions::decode(&stored).0, &versions.0);

            versions.0.pop();
            prop_assert_eq!(Versions::decode(&stored[..stored.len() - 1]).0, versions.0);
        });
    }
}
