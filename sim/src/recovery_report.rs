//! What came of something that was done to the cluster: a crash, a restart, a handover, a
//! change of members, a cut.

use crate::outlook::{Outlook, Standing};
use crate::{Action, EventKind, Host, Index, Record, Run, Time, World};

/// How many events are watched at a time.
const MOST_EVENTS: u32 = 1_000;

/// How the cluster got over it, until the next thing was done.
#[derive(Clone, PartialEq, Debug)]
pub struct Report {
    /// When it was done.
    pub at: Time,
    /// What it was, as scenarios say it.
    pub action: String,
    /// How long nobody led who could commit what is written.
    pub without_writes_us: u64,
    /// How long it took until all that run had applied everything that was committed; none if
    /// that did not happen any more.
    pub caught_up_us: Option<u64>,
    /// Whether all that run agree about committed entries, and about the values that came of
    /// them.
    pub agree: bool,
    /// How many properties failed.
    pub violations: usize,
    /// How many requests were answered.
    pub answered: usize,
    /// How long the slowest answer took.
    pub slowest_us: u64,
    /// How many requests still wait.
    pub waiting: usize,
}

impl Report {
    fn is_over(&self, world: &World) -> bool {
        world.now() > self.at
            && self.caught_up_us.is_some_and(|us| {
                let mut records = world.history().records();
                let is_served =
                    |it: &Record| it.ended().is_some() || it.invoked.time.0 > self.at.0 + us;
                records.all(is_served)
            })
    }
}

/// Watches a run, and reports on everything that is done to the cluster.
#[derive(Default)]
pub struct Reports {
    done: Vec<Report>,
    open: Option<Report>,
    /// When the last event was, and whether nothing could be written after it.
    last: Time,
    is_stopped: bool,
}

impl Reports {
    /// Looks at the run after each event.
    pub fn observe(&mut self, world: &World) {
        let now = world.now();
        self.pass(now);
        self.is_stopped = !matches!(Outlook::new(world).standing(), Standing::Serves(_));
        if let Some(report) = &mut self.open
            && !self.is_stopped
            && report.caught_up_us.is_none()
            && have_caught_up(world)
        {
            report.caught_up_us = Some(now.0 - report.at.0);
        }
        let Some(EventKind::Acted {
            action,
            skipped: None,
            ..
        }) = world.last_event().map(|event| &event.kind)
        else {
            return;
        };
        if action.is_request() || *action == Action::TakeOver {
            return;
        }
        let together = self.open.as_mut().filter(|open| open.at == now);
        if let Some(open) = together {
            open.action = format!("{}, {action}", open.action);
            open.caught_up_us = None;
            return;
        }
        self.close(world);
        self.open = Some(Report {
            at: now,
            action: action.to_string(),
            without_writes_us: 0,
            caught_up_us: None,
            agree: true,
            violations: world.violations().len(),
            answered: 0,
            slowest_us: 0,
            waiting: 0,
        });
    }

    /// Time passes, and nothing changes in it.
    fn pass(&mut self, until: Time) {
        let passed = until.0.saturating_sub(self.last.0);
        if let Some(report) = self.open.as_mut().filter(|_| self.is_stopped) {
            report.without_writes_us += passed;
        }
        self.last = until;
    }

    fn close(&mut self, world: &World) {
        let Some(mut report) = self.open.take() else {
            return;
        };
        report.agree = agree(world);
        report.violations = world.violations().len() - report.violations;
        for record in world.history().records() {
            match record.returned() {
                Some(returned) if returned.time >= report.at => {
                    let took = returned.time.0 - record.invoked.time.0;
                    report.answered += 1;
                    report.slowest_us = report.slowest_us.max(took);
                }
                None if record.ended().is_none() => report.waiting += 1,
                _ => {}
            }
        }
        self.done.push(report);
    }

    /// All of them, when the run ends at this time.
    pub fn finish(mut self, world: &World, until: Time) -> Vec<Report> {
        self.pass(until);
        self.close(world);
        self.done
    }
}

/// What comes of what is done next in a run.
pub struct Aftermath {
    run: Run,
    reports: Reports,
}

impl Aftermath {
    /// The run stands before it.
    pub fn of(run: Run) -> Aftermath {
        Aftermath {
            run,
            reports: Reports::default(),
        }
    }

    /// Watches some more of the run, up to this moment, and reports once it is over: when all
    /// that run have caught up, and whoever waited for that has an answer.
    pub fn watch(&mut self, until: u64) -> Option<Report> {
        for _ in 0..MOST_EVENTS {
            if self.run.moment() >= until {
                return None;
            }
            self.run.step_forward()?;
            let world = self.run.world();
            self.reports.observe(world);
            // What was refused had no effect.
            if self.reports.open.as_ref()?.is_over(world) {
                let reports = std::mem::take(&mut self.reports);
                return reports.finish(world, world.now()).pop();
            }
        }
        None
    }
}

fn running(world: &World) -> impl Iterator<Item = &Host> {
    world.hosts().iter().filter(|host| host.is_up())
}

fn have_caught_up(world: &World) -> bool {
    let committed = running(world)
        .map(|host| host.server().commit_index())
        .max();
    let committed = committed.unwrap_or(Index(0));
    running(world).all(|host| host.server().last_applied() >= committed)
}

/// Two logs are equal up to an index where they have the same term there.
fn agree(world: &World) -> bool {
    let mut pairs = running(world).flat_map(|a| running(world).map(move |b| (a, b)));
    pairs.all(|(a, b)| {
        let (one, other) = (a.server(), b.server());
        let both = one.commit_index().min(other.commit_index());
        let terms = (one.log().term_at(both), other.log().term_at(both));
        let same_log = !matches!(terms, (Some(one), Some(other)) if one != other);
        // Witnesses have no values.
        let have_values = one.has_commands() && other.has_commands();
        let same_place = have_values && one.last_applied() == other.last_applied();
        same_log && (!same_place || a.store().digest() == b.store().digest())
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Scenario;
    use std::sync::Arc;

    fn reports(text: &str) -> Vec<Report> {
        let scenario = Arc::new(Scenario::parse(text).unwrap());
        let mut world = World::new(Arc::clone(&scenario), 1);
        let mut reports = Reports::default();
        while world.next_time().is_some_and(|time| time <= scenario.until) {
            world.step();
            reports.observe(&world);
        }
        reports.finish(&world, scenario.until)
    }

    #[test]
    fn a_crash_and_a_restart_are_told() {
        let text = "servers 3\nuntil 4s\nclient pause 20ms\nwhen leader after 1s crash leader\n\
                    then after 1s restart down\n";
        let reports = reports(text);
        let [crash, restart] = &reports[..] else {
            panic!("{reports:?}");
        };
        assert_eq!(crash.action, "crash leader");
        assert!(crash.without_writes_us > 50_000 && crash.slowest_us > 50_000);
        assert_eq!(restart.without_writes_us, 0);
        assert!(restart.caught_up_us.is_some_and(|us| us > 0));
        for report in &reports {
            let is_well = report.agree && report.violations == 0 && report.answered > 5;
            assert!(is_well, "{report:?}");
        }
    }

    #[test]
    fn what_stops_the_cluster_is_never_over() {
        let text = "servers 3\nuntil 4s\nclient pause 20ms\nat 2s crash 1\nat 2s crash 2\n";
        let reports = reports(text);
        assert_eq!(reports.len(), 1, "{reports:?}");
        assert_eq!(reports[0].action, "crash 1, crash 2");
        assert_eq!(reports[0].waiting, 1);
        assert!(reports[0].without_writes_us > 1_000_000, "{reports:?}");
    }
}
