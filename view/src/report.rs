//! Reports how the cluster recovered from the user's last fault or administrative action: write
//! downtime, catch-up time, worst latency and whether the replicas agree.

use std::cell::RefCell;

use raftworks_sim::analysis::impact::{Aftermath, Report};
use raftworks_sim::{Action, EventKind, Run, RunAction};

use crate::i18n::span;
use crate::inspector::{About, Field};
use crate::t;
use crate::words::event_sentence;

/// Cached state for [`action_report`]. Measurement resumes where it left off, so repeated calls are
/// cheap.
#[derive(Default)]
pub struct Reporter(RefCell<Option<Watched>>);

/// The action whose effects are being measured.
struct Watched {
    seed: u64,
    /// The run's actions up to and including the measured one.
    done: Vec<RunAction>,
    /// Total number of actions in the run when measurement began.
    known: usize,
    title: String,
    aftermath: Aftermath,
    /// The position at which recovery was seen to be complete, and the finished report.
    over: Option<(u64, About)>,
}

/// Returns the report on the user's last action before the playhead, or `None` until the cluster
/// has recovered from it. Client requests do not count as actions here.
pub fn report(reporter: &Reporter, run: &Run) -> Option<About> {
    let (moment, actions) = (run.moment(), run.actions());
    let is_operation = |it: &RunAction| {
        !it.action.is_request() && it.action != Action::TakeOver && it.number < moment
    };
    let last = actions.iter().rposition(is_operation)?;
    let done = actions.get(..=last)?;
    let mut watched = reporter.0.borrow_mut();
    // Later actions affect an unfinished measurement, so they restart it.
    let is_same = |it: &Watched| {
        let goes_on = it.over.is_some() || it.known == actions.len();
        it.seed == run.seed() && it.done == done && goes_on
    };
    if !watched.as_ref().is_some_and(is_same) {
        *watched = watch(run, done);
    }
    let watched = watched.as_mut()?;
    if watched.over.is_none() {
        let report = watched.aftermath.watch(moment)?;
        watched.over = Some((moment, about(watched.title.clone(), &report)));
    }
    let over = watched.over.as_ref().filter(|(known, _)| *known <= moment);
    over.map(|(_, about)| about.clone())
}

fn watch(run: &Run, done: &[RunAction]) -> Option<Watched> {
    // Actions with the same timestamp count as one.
    let last = done.last()?;
    let is_one = |it: &&RunAction| it.time == last.time && it.action != Action::TakeOver;
    let told = done.iter().filter(is_one).filter_map(|it| {
        let mut before = run.fork();
        before.seek(it.number);
        let aftermath = Aftermath::of(before.fork());
        let event = before.step_forward()?;
        let is_skipped = matches!(
            event.kind,
            EventKind::Acted {
                skipped: Some(_),
                ..
            }
        );
        Some((is_skipped, event_sentence(event).text, aftermath))
    });
    // The first action that was not skipped provides the title.
    let (_, said, aftermath) = told.min_by_key(|(is_skipped, ..)| *is_skipped)?;
    // Drop the part of the caption that describes the immediate effect.
    let title = said.split(':').next().unwrap_or_default();
    Some(Watched {
        seed: run.seed(),
        done: done.to_vec(),
        known: run.actions().len(),
        title: title.trim_end_matches('.').to_owned(),
        aftermath,
        over: None,
    })
}

fn about(title: String, report: &Report) -> About {
    let mut fields = vec![
        (
            t!("status-writes-stopped"),
            match report.without_writes_us {
                0 => t!("status-never").to_owned(),
                us => t!("status-so-long", duration = span(us)),
            },
        ),
        (
            t!("status-caught-up"),
            match report.caught_up_us.unwrap_or(0) {
                0 => t!("status-at-once").to_owned(),
                us => t!("status-after", duration = span(us)),
            },
        ),
    ];
    if report.answered > 0 {
        fields.push((t!("status-longest-wait"), span(report.slowest_us)));
    }
    let agree = if report.agree {
        t!("status-agree")
    } else {
        t!("status-differ")
    };
    fields.push((t!("status-logs-and-values"), agree.to_owned()));
    let fields = fields.into_iter().map(|(name, value)| Field {
        name: name.into(),
        value,
    });
    About {
        title,
        term_class: String::new(),
        fields: fields.collect(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run_of;
    use raftworks_sim::Time;
    use raftworks_sim::scenario::parse_action;

    #[test]
    fn a_crash_is_reported_as_soon_as_it_is_over() {
        let reporter = Reporter::default();
        let report = |run: &Run| super::report(&reporter, run);
        let mut run = run_of("servers 5\nclient pause 20ms\n", 1_000_000);
        assert_eq!(report(&run), None);
        run.act(Time(1_000_000), parse_action("crash leader").unwrap());
        run.seek_time(Time(1_050_000));
        assert_eq!(report(&run), None, "nobody leads yet");
        run.seek_time(Time(3_000_000));
        let told = report(&run).unwrap();
        assert!(told.title.starts_with("Crash of server "), "{}", told.title);
        let [stopped, caught_up, longest, agree] = &told.fields[..] else {
            panic!("{told:?}");
        };
        assert!(stopped.value.ends_with(" ms"), "{stopped:?}");
        assert!(caught_up.value.starts_with("after "), "{caught_up:?}");
        assert!(longest.value.ends_with(" ms"), "{longest:?}");
        assert_eq!(agree.value, "agree");
        run.seek_time(Time(1_050_000));
        assert_eq!(report(&run), None, "it is not known yet");
        run.seek_time(Time(3_000_000));
        // A client write does not start a new report.
        run.act(Time(3_000_000), parse_action("write x=1").unwrap());
        run.seek_time(Time(4_000_000));
        assert_eq!(report(&run), Some(told));
    }

    #[test]
    fn what_changed_nothing_names_no_report() {
        let mut run = run_of("servers 5\nheartbeat 50ms\n", 1_000_000);
        for action in ["switch heartbeat 50ms", "crash leader"] {
            run.act(Time(1_000_000), parse_action(action).unwrap());
        }
        run.seek_time(Time(3_000_000));
        let told = report(&Reporter::default(), &run).unwrap();
        assert!(told.title.starts_with("Crash of server "), "{}", told.title);
    }
}
