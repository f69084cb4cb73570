//! The `raftworks check-history` command, which checks a Jepsen history for linearizability.
//!
//! [`events`] reads the file, [`history`] pairs invocations with completions and groups them by
//! key, [`register`] translates one key for the simulator's linearizability search, and
//! [`conflict`] narrows a failure down to a few operations.

mod conflict;
mod edn;
mod events;
mod history;
mod register;
mod report;
mod source;
#[cfg(test)]
mod tests;
mod values;

use std::path::PathBuf;

use clap::Args;

use crate::diagnostic::with_help;
use crate::output::{print, print_json, success_if, verdict};
use history::{History, Semantics};
use report::Report;
use source::Source;

const FORMATS: &str = "check-history reads these formats:
    Jepsen EDN (history.edn):              {:process 0, :type :invoke, :f :write, :value 1}
    Jepsen text (history.txt, jepsen.log): 0 :invoke :write 1
  For the logs and traces of Raft servers, use check-trace.";

#[derive(Args)]
pub(crate) struct CheckHistoryArguments {
    /// History in Jepsen's EDN or text format, or - for standard input
    file: PathBuf,
    /// Initial value of every key, in EDN
    #[arg(long, value_name = "VALUE", default_value = "nil", value_parser = edn::parse_value)]
    #[arg(allow_negative_numbers = true)]
    initial: String,
    /// Assume that a failed compare-and-set without an error found another value
    #[arg(long)]
    strict_cas: bool,
    /// Limit on search steps for each key
    #[arg(long, value_name = "N", default_value_t = 50_000_000)]
    max_steps: u64,
    /// Print the result as JSON
    #[arg(long)]
    json: bool,
}

pub(crate) fn run(arguments: &CheckHistoryArguments) -> Result<u8, String> {
    let source = Source::read(&arguments.file)?;
    let events = events::read(&source.text).map_err(|error| source.render(&error))?;
    let Some((format, events)) = events else {
        let message = format!("{} is not in a known history format", source.name);
        return Err(with_help(&message, FORMATS));
    };
    let semantics = Semantics {
        initial: &arguments.initial,
        strict_cas: arguments.strict_cas,
    };
    let history = History::new(&events, semantics).map_err(|error| source.render(&error))?;
    let keys = history.keys.iter();
    let verdicts = keys.map(|key| conflict::check(key, arguments.max_steps));
    let report = Report {
        source: &source,
        format,
        history: &history,
        verdicts: verdicts.collect(),
    };
    if arguments.json {
        print_json(&report.to_json())?;
        return Ok(success_if(report.passed()));
    }
    print(&report.to_text())?;
    verdict(report.passed(), &report.summary())
}
