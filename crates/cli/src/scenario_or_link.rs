//! Shared command-line arguments that select the simulation to run: either a scenario file and a
//! seed, or a link from the web playground.

use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use raftworks_scenario::Run;
use raftworks_sim::Time;
use raftworks_view::app::share_link;
use raftworks_view::app::share_link::{ExpectedValue, LinkError};

use crate::diagnostic::{Diagnostic, parse_error, with_help};
use crate::input;
use crate::output::warning;

const COPY_AGAIN_HELP: &str = "copy the whole link from Share in the playground, and quote it";

#[derive(Args)]
pub(crate) struct RunSourceArguments {
    /// Scenario file, built-in name, or - for standard input
    #[arg(required_unless_present = "link")]
    file: Option<PathBuf>,
    /// Random seed [default: the scenario's seed]
    #[arg(long)]
    seed: Option<u64>,
    /// Replay a playground link instead of a file
    #[arg(long, value_name = "URL", conflicts_with_all = ["file", "seed"])]
    link: Option<String>,
}

impl RunSourceArguments {
    /// Returns the scenario file, unless the run comes from a link.
    pub(crate) fn file(&self) -> Option<&Path> {
        self.file.as_deref()
    }

    /// Returns whether `--seed` was given.
    pub(crate) fn has_seed(&self) -> bool {
        self.seed.is_some()
    }

    /// Returns the run at its start and, for a link, the time that the link points to.
    pub(crate) fn open(&self) -> Result<(Run, Option<Time>), String> {
        let (run, link_time, _) = self.open_with_text()?;
        Ok((run, link_time))
    }

    /// Like [`RunSourceArguments::open`], but also returns the scenario's text.
    pub(crate) fn open_with_text(&self) -> Result<(Run, Option<Time>, String), String> {
        if let Some(link) = &self.link {
            return open_link(link);
        }

        let file = self.file().unwrap_or(Path::new(crate::STANDARD_INPUT));
        let (scenario, text) = input::scenario_with_text(file)?;
        let seed = self.seed.unwrap_or(scenario.seed);
        Ok((Run::new(Arc::new(scenario), seed), None, text))
    }
}

/// Decodes a link, and warns if its run differs from the one that its author saw.
fn open_link(url: &str) -> Result<(Run, Option<Time>, String), String> {
    let url = url.trim();
    let Some((_, fragment)) = url.split_once('#') else {
        return Err(with_help("the link has no # fragment", COPY_AGAIN_HELP));
    };

    let explain = |error| link_error(url, fragment, &error);
    let link = share_link::decode(fragment).map_err(explain)?;
    let mut run = link.unplayed_run().map_err(explain)?.without_checkpoints();
    run.seek(link.moment);
    input::warn_about_slips("--link (scenario)", link.source.text());
    if let Some(engine) = link.mismatched_version(&run) {
        warning(&format!(
            "this link was made with Raftworks {engine}, and the replay differs from the original run"
        ));
    }

    let run = Run::replay(Arc::clone(run.scenario()), link.seed, link.actions);
    let run = run.with_captions(link.captions.as_deref());
    Ok((run, Some(Time(link.time_us)), link.source.text().to_owned()))
}

fn link_error(url: &str, fragment: &str, error: &LinkError) -> String {
    let point_at = |name: &str, title: &str, help: &str| {
        let span = parameter_span(url, fragment, name);
        let diagnostic = Diagnostic {
            title,
            origin: "--link",
            line: 1,
            source: url,
            offset: span.start,
            length: span.len(),
            label: None,
            help: Some(help),
        };
        diagnostic.render()
    };

    match error {
        LinkError::BadScenario(error) => {
            parse_error("--link (scenario)", &parameter(fragment, "text", 0), error)
        }
        LinkError::BadAction { number, error } => {
            let origin = format!("--link (action {number})");
            parse_error(&origin, &parameter(fragment, "do", number - 1), error)
        }
        LinkError::BadParameter { name, expected, .. } => {
            let help = match expected {
                ExpectedValue::Scenario => "expected the name of a built-in scenario".to_owned(),
                ExpectedValue::NumberBetween(min, max) => {
                    format!("expected a number from {min} to {max}")
                }
                ExpectedValue::ActionsInOrder => {
                    "actions must be ordered by event number".to_owned()
                }
                _ => error.to_string(),
            };
            point_at(name, &format!("invalid link parameter \"{name}\""), &help)
        }
        LinkError::UnknownVersion { version } => point_at(
            "v",
            &format!("unsupported link version \"{version}\""),
            &format!("the latest supported version is {}", share_link::VERSION),
        ),
        LinkError::Missing { name } => point_at(
            name,
            &format!("missing link parameter \"{name}\""),
            COPY_AGAIN_HELP,
        ),
        LinkError::Truncated => point_at("digest", "the link is truncated", COPY_AGAIN_HELP),
        LinkError::TooLong { .. } => {
            format!("the link is longer than {} bytes", share_link::MAX_BYTES)
        }
        LinkError::TooManyActions => {
            format!("the link has more than {} actions", share_link::MAX_ACTIONS)
        }
    }
}

/// Returns the decoded value of the `nth` parameter called `name`, counting from 0.
fn parameter(fragment: &str, name: &str, nth: usize) -> String {
    form_urlencoded::parse(fragment.trim_start_matches('#').as_bytes())
        .filter(|(key, _)| key == name)
        .nth(nth)
        .map_or_default(|(_, value)| value.into_owned())
}

/// Locates the first parameter called `name` in `url`, counting characters. Without one, the range
/// is empty and lies past the end.
fn parameter_span(url: &str, fragment: &str, name: &str) -> Range<usize> {
    let mut start = url.chars().count() - fragment.chars().count();
    for pair in fragment.split('&') {
        let end = start + pair.chars().count();
        if pair.split('=').next() == Some(name) {
            return start..end;
        }
        start = end + 1;
    }
    start..start
}
