//! Checks that the faults of a measured scenario take effect. Otherwise, the figures are those of
//! another scenario than the file describes.

use std::ops::ControlFlow;
use std::sync::Arc;

use raftworks_fuzz::{Account, AccountMonitor, Scope, Verdict};
use raftworks_harness::{Pool, untested_lines_text};
use raftworks_labs::experiment::Series;
use raftworks_labs::experiment::outage::{MAX_EVENTS, trial_scenario};
use raftworks_scenario::{Scenario, ScenarioWorld};
use serde_json::{Value, json};

use crate::lab::experiment_output::{PrintableReport, ReportVerdict, TextReport};

/// A report with the account of each of its settings.
pub(super) struct AccountedReport<'a, R> {
    pub(super) report: &'a R,
    /// The accounts, each with the name of its setting. A single one applies to every row.
    pub(super) accounts: Vec<(String, Account)>,
}

/// Runs the seeds of `series` until each step has taken effect, which usually takes one.
pub(super) fn account_of(series: &Series) -> Result<Account, String> {
    let scenario = Arc::clone(&series.scenario);
    let mut total: Option<Account> = None;
    let finished = Pool::default().run(
        series.seeds.clone(),
        move |seed| account_of_run(&scenario, seed),
        |_, account: Account| {
            if let Some(total) = &mut total {
                total.merge(&account);
            }
            if total.get_or_insert(account).has_idle_steps() {
                ControlFlow::Continue(())
            } else {
                ControlFlow::Break(())
            }
        },
    );
    finished.map_err(|hang| hang.to_string())?;
    Ok(total.unwrap_or_default())
}

fn account_of_run(scenario: &Scenario, seed: u64) -> Account {
    let mut world = ScenarioWorld::new(trial_scenario(scenario, seed), seed);
    world.omit_packets();
    let mut monitor = AccountMonitor::new(&world);
    while world.has_script()
        && world.events() < MAX_EVENTS
        && world.next_event_by(scenario.until).is_some()
    {
        monitor.observe(&world);
    }
    monitor.finish(&world, false)
}

impl<R> AccountedReport<'_, R> {
    /// Returns what `describe` says about each account, with the setting unless all agree.
    fn collect(&self, describe: impl Fn(&Account) -> Vec<String>) -> Vec<String> {
        let all: Vec<_> = self
            .accounts
            .iter()
            .map(|(_, account)| describe(account))
            .collect();
        if all.windows(2).all(|pair| pair[0] == pair[1]) {
            return all.into_iter().next().unwrap_or_default();
        }

        let mut labeled = Vec::new();
        for ((name, _), parts) in self.accounts.iter().zip(all) {
            labeled.extend(parts.into_iter().map(|part| format!("{part} ({name})")));
        }
        labeled
    }
}

impl<R: PrintableReport> PrintableReport for AccountedReport<'_, R> {
    fn text(&self) -> TextReport {
        let mut text = self.report.text();
        text.notes.extend(self.collect(|account| {
            let lines = account.untested_lines(Scope::Search).into_iter();
            let lines = lines.map(|line| untested_lines_text(&[line]).trim_end().to_owned());
            let remark = account.remark(Scope::Search);
            lines
                .chain(remark.map(|remark| format!("Note: {remark}.")))
                .collect()
        }));
        text
    }

    fn records(&self) -> Vec<Value> {
        let mut records = self.report.records();
        for (record, (_, account)) in records.iter_mut().zip(self.accounts.iter().cycle()) {
            record["untested_lines"] = json!(account.untested_lines(Scope::Search));
        }
        records
    }

    fn verdict(&self) -> Option<ReportVerdict> {
        let objections = self.collect(|account| account.objections(Scope::Search));
        self.report.verdict().or_else(|| {
            (!objections.is_empty()).then(|| ReportVerdict {
                verdict: Verdict::Inconclusive,
                summary: objections.join("; "),
            })
        })
    }
}
