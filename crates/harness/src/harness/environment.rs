//! Reads the environment variables that override the settings of a [`Harness`].

use std::ops::Range;
use std::path::{Path, PathBuf};

use super::Harness;

const MAX_THREADS: usize = 1024;

pub(super) fn apply(harness: Harness) -> Result<Harness, String> {
    apply_variables(harness, |name| std::env::var(name).ok())
}

fn apply_variables(
    mut harness: Harness,
    variable: impl Fn(&str) -> Option<String>,
) -> Result<Harness, String> {
    if let Some(text) = variable("RAFTWORKS_SEEDS") {
        let expected = "a seed or a non-empty range such as 0..1000";
        let error = || format!("RAFTWORKS_SEEDS is \"{text}\", but must be {expected}");
        harness.seeds = Some(parse_seeds(&text).ok_or_else(error)?);
        harness.time_limit = None;
    }

    if let Some(text) = variable("RAFTWORKS_THREADS") {
        let threads = text
            .parse()
            .ok()
            .filter(|count| (1..=MAX_THREADS).contains(count));
        let error =
            || format!("RAFTWORKS_THREADS is \"{text}\", but must be from 1 to {MAX_THREADS}");
        harness.pool.threads = threads.ok_or_else(error)?;
    }

    if let Some(text) = variable("RAFTWORKS_IGNORE") {
        harness.filter.ignored = parse_patterns(&text);
    }
    if let Some(text) = variable("RAFTWORKS_SET_ASIDE") {
        harness.filter.set_aside = parse_patterns(&text);
    }
    Ok(harness)
}

fn parse_seeds(text: &str) -> Option<Range<u64>> {
    let seeds = if let Some((start, end)) = text.split_once("..") {
        start.parse().ok()?..end.parse().ok()?
    } else {
        let seed: u64 = text.parse().ok()?;
        seed..seed.checked_add(1)?
    };
    if seeds.is_empty() {
        return None;
    }
    Some(seeds)
}

fn parse_patterns(text: &str) -> Vec<String> {
    text.split(',')
        .map(str::trim)
        .filter(|pattern| !pattern.is_empty())
        .map(str::to_owned)
        .collect()
}

/// Returns the `raftworks` directory in the Cargo target directory that holds the running program,
/// or else in `target`.
pub(super) fn default_output_dir() -> PathBuf {
    output_dir_of(&std::env::current_exe().unwrap_or_default())
}

fn output_dir_of(program: &Path) -> PathBuf {
    // Either file marks a target directory. `CACHEDIR.TAG` can be missing, because Cargo writes it
    // only into a directory that it has created itself.
    let target = [".rustc_info.json", "CACHEDIR.TAG"]
        .into_iter()
        .find_map(|file| {
            program
                .ancestors()
                .find(|folder| folder.join(file).is_file())
        });
    target.unwrap_or(Path::new("target")).join("raftworks")
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::{Capabilities, Input, Io, RaftNode, Setup};

    struct Idle;

    impl RaftNode for Idle {
        type Message = ();
        type Record = ();
        const NAME: &'static str = "idle";
        const CAPABILITIES: Capabilities = Capabilities::NONE;

        fn start(_: &Setup, _: &[()], _: &mut Io<Self>) -> Self {
            Idle
        }

        fn step(&mut self, _: Input<()>, _: &mut Io<Self>) {}
    }

    fn with(name: &str, value: &str) -> Result<Harness, String> {
        let harness = Harness::new::<Idle>()
            .seeds(0..5)
            .threads(9)
            .ignore("old")
            .time_limit(Duration::from_secs(1));
        apply_variables(harness, |wanted| (wanted == name).then(|| value.to_owned()))
    }

    #[test]
    fn files_go_to_a_target_directory_that_cargo_has_not_created() {
        let folder = tempfile::tempdir().unwrap();
        let target = folder.path();
        std::fs::write(target.join(".rustc_info.json"), "{}").unwrap();
        let directory = output_dir_of(&target.join("debug/deps/test"));
        assert_eq!(directory, target.join("raftworks"));
        assert_eq!(
            output_dir_of(Path::new("/test")),
            Path::new("target/raftworks")
        );
    }

    #[test]
    fn variables_override_the_builder() {
        let harness = with("RAFTWORKS_SEEDS", "3..9").unwrap();
        assert_eq!((harness.seeds, harness.time_limit), (Some(3..9), None));
        assert_eq!(with("RAFTWORKS_SEEDS", "17").unwrap().seeds, Some(17..18));
        assert_eq!(with("RAFTWORKS_THREADS", "2").unwrap().pool.threads, 2);
        assert_eq!(
            with("RAFTWORKS_IGNORE", "a, b c").unwrap().filter.ignored,
            ["a", "b c"]
        );
        assert!(
            with("RAFTWORKS_IGNORE", "")
                .unwrap()
                .filter
                .ignored
                .is_empty()
        );
        assert_eq!(
            with("RAFTWORKS_SET_ASIDE", "a").unwrap().filter.set_aside,
            ["a"]
        );
    }

    #[test]
    fn an_invalid_value_is_an_error_that_names_the_variable() {
        for (name, value) in [
            ("RAFTWORKS_SEEDS", "9..3"),
            ("RAFTWORKS_SEEDS", "all"),
            ("RAFTWORKS_THREADS", "0"),
        ] {
            let error = with(name, value).unwrap_err();
            assert!(
                error.starts_with(&format!("{name} is \"{value}\"")),
                "{error}"
            );
        }
    }
}
