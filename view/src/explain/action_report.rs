//! Reports how the cluster recovered from the user's last fault or administrative action: write
//! downtime, catch-up time, worst latency and whether the replicas agree.

use std::cell::RefCell;

use raftworks_sim::analysis::action_impact::{ImpactReport, ImpactWatcher};
use raftworks_sim::{Action, EventKind, Run, RunAction};

use crate::describe::event_sentence;
use crate::i18n::duration;
use crate::panels::inspector::{InfoCard, InspectorField};
use crate::t;

/// Cached state for [`action_report`]. Measurement resumes where it left off, so repeated calls are
/// cheap.
#[derive(Default)]
pub struct ActionReporter(RefCell<Option<Measurement>>);

/// The action whose effects are being measured.
struct Measurement {
    seed: u64,
    /// The run's actions up to and including the measured one.
    actions: Vec<RunAction>,
    /// Total number of actions in the run when measurement began.
    action_count: usize,
    title: String,
    watcher: ImpactWatcher,
    /// The position at which recovery was seen to be complete, and the finished report.
    finished: Option<(u64, InfoCard)>,
}

/// Returns the report on the user's last action before the playhead, or `None` until the cluster
/// has recovered from it. Client requests do not count as actions here.
pub fn action_report(reporter: &ActionReporter, run: &Run) -> Option<InfoCard> {
    let (moment, actions) = (run.moment(), run.actions());
    let is_intervention = |it: &RunAction| {
        !it.action.is_request() && it.action != Action::TakeOver && it.number < moment
    };
    let last = actions.iter().rposition(is_intervention)?;
    let prefix = actions.get(..=last)?;
    let mut measurement = reporter.0.borrow_mut();
    // Later actions affect an unfinished measurement, so they restart it.
    let is_same = |it: &Measurement| {
        let is_current = it.finished.is_some() || it.action_count == actions.len();
        it.seed == run.seed() && it.actions == prefix && is_current
    };
    if !measurement.as_ref().is_some_and(is_same) {
        *measurement = start_measurement(run, prefix);
    }
    let measurement = measurement.as_mut()?;
    if measurement.finished.is_none() {
        let report = measurement.watcher.advance(moment)?;
        measurement.finished = Some((moment, report_card(measurement.title.clone(), &report)));
    }
    let finished = measurement
        .finished
        .as_ref()
        .filter(|(finished_at, _)| *finished_at <= moment);
    finished.map(|(_, card)| card.clone())
}

fn start_measurement(run: &Run, actions: &[RunAction]) -> Option<Measurement> {
    // Actions with the same timestamp count as one.
    let last = actions.last()?;
    let is_simultaneous = |it: &&RunAction| it.time == last.time && it.action != Action::TakeOver;
    let candidates = actions.iter().filter(is_simultaneous).filter_map(|it| {
        let mut before = run.fork();
        before.seek(it.number);
        let watcher = ImpactWatcher::new(before.fork());
        let event = before.step_forward()?;
        let is_skipped = matches!(
            event.kind,
            EventKind::Acted {
                skipped: Some(_),
                ..
            }
        );
        Some((is_skipped, event_sentence(event).text, watcher))
    });
    // The first action that was not skipped provides the title.
    let (_, caption, watcher) = candidates.min_by_key(|(is_skipped, ..)| *is_skipped)?;
    // Drop the part of the caption that describes the immediate effect.
    let title = caption.split(':').next().unwrap_or_default();
    Some(Measurement {
        seed: run.seed(),
        actions: actions.to_vec(),
        action_count: run.actions().len(),
        title: title.trim_end_matches('.').to_owned(),
        watcher,
        finished: None,
    })
}

fn report_card(title: String, report: &ImpactReport) -> InfoCard {
    let mut fields = vec![
        (
            t!("status-writes-stopped"),
            match report.downtime_us {
                0 => t!("status-never").to_owned(),
                us => t!("status-so-long", duration = duration(us)),
            },
        ),
        (
            t!("status-caught-up"),
            match report.caught_up_us.unwrap_or(0) {
                0 => t!("status-at-once").to_owned(),
                us => t!("status-after", duration = duration(us)),
            },
        ),
    ];
    if report.answered > 0 {
        fields.push((t!("status-longest-wait"), duration(report.max_latency_us)));
    }
    let agree = if report.consistent {
        t!("status-agree")
    } else {
        t!("status-differ")
    };
    fields.push((t!("status-logs-and-values"), agree.to_owned()));
    let fields = fields.into_iter().map(|(name, value)| InspectorField {
        name: name.into(),
        value,
    });
    InfoCard {
        title,
        term_class: String::new(),
        fields: fields.collect(),
    }
}

#[cfg(test)]
mod tests {
    use raftworks_sim::Time;
    use raftworks_sim::scenario::parse_action;

    use super::*;
    use crate::run_of;

    #[test]
    fn crash_is_reported_once_the_cluster_has_recovered() {
        let reporter = ActionReporter::default();
        let action_report = |run: &Run| super::action_report(&reporter, run);
        let mut run = run_of("servers 5\nclient pause 20ms\n", 1_000_000);
        assert_eq!(action_report(&run), None);
        run.act(Time(1_000_000), parse_action("crash leader").unwrap());
        run.seek_time(Time(1_050_000));
        assert_eq!(action_report(&run), None, "nobody leads yet");
        run.seek_time(Time(3_000_000));
        let card = action_report(&run).unwrap();
        assert!(card.title.starts_with("Crash of server "), "{}", card.title);
        let [stopped, caught_up, longest, agree] = &card.fields[..] else {
            panic!("{card:?}");
        };
        assert!(stopped.value.ends_with(" ms"), "{stopped:?}");
        assert!(caught_up.value.starts_with("after "), "{caught_up:?}");
        assert!(longest.value.ends_with(" ms"), "{longest:?}");
        assert_eq!(agree.value, "agree");
        run.seek_time(Time(1_050_000));
        assert_eq!(action_report(&run), None, "it is not known yet");
        run.seek_time(Time(3_000_000));
        // A client write does not start a new report.
        run.act(Time(3_000_000), parse_action("write x=1").unwrap());
        run.seek_time(Time(4_000_000));
        assert_eq!(action_report(&run), Some(card));
    }

    #[test]
    fn skipped_action_does_not_title_the_report() {
        let mut run = run_of("servers 5\nheartbeat 50ms\n", 1_000_000);
        for action in ["switch heartbeat 50ms", "crash leader"] {
            run.act(Time(1_000_000), parse_action(action).unwrap());
        }
        run.seek_time(Time(3_000_000));
        let card = action_report(&ActionReporter::default(), &run).unwrap();
        assert!(card.title.starts_with("Crash of server "), "{}", card.title);
    }
}
