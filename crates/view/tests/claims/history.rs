//! The oracles for the report on a whole run. The report compares the servers' roles after each
//! event. The oracles read the core's notes instead, and replay the run to the times in the report.

use std::collections::BTreeSet;

use raftworks_check::downtime::Outage;
use raftworks_scenario::analysis::action_impact::{ImpactReport, ReportStart};
use raftworks_scenario::analysis::faults::active_faults;
use raftworks_scenario::{Run, ScenarioWorld};
use raftworks_sim::{Note, ServerId, Time};
use raftworks_view::explain::run_history::{RunHistory, TenureEnd};

use super::{Tally, status};

/// The history under test, and the facts to compare it with.
#[derive(Default)]
pub(crate) struct Recorder {
    history: RunHistory,
    /// The notes about elections and leaders.
    notes: Vec<(Time, ServerId, Note)>,
    /// The servers that were down after an event, with the time of that event.
    down: BTreeSet<(Time, ServerId)>,
}

impl Recorder {
    pub(crate) fn new(world: &ScenarioWorld) -> Recorder {
        let mut recorder = Recorder::default();
        recorder.history.observe(world);
        recorder
    }

    pub(crate) fn observe(&mut self, world: &ScenarioWorld) {
        self.history.observe(world);

        // The history skips most events, whereas a new one derives the conditions from scratch.
        let from_now = Outage {
            start: world.now(),
            end: None,
            is_failover: false,
        };
        assert_eq!(
            self.history.conditions_during(from_now),
            Recorder::new(world).history.conditions_during(from_now),
            "after {:?} of\n{}",
            world.event(),
            world.scenario()
        );

        for &(server, note) in &world.last_event().unwrap().notes {
            if matches!(
                note,
                Note::ElectionStarted { .. }
                    | Note::PreElectionStarted { .. }
                    | Note::LeaderElected { .. }
                    | Note::SteppedDown { .. }
            ) {
                self.notes.push((world.now(), server, note));
            }
        }

        for host in world.hosts().iter().filter(|host| !host.is_up()) {
            self.down.insert((world.now(), host.id()));
        }
    }

    pub(crate) fn check(&self, run: &Run, tally: &mut Tally) {
        let world = run.world();
        let report = ImpactReport::measure(world, ReportStart::default(), world.now());
        let downtime_us = world.downtime().unwrap().between(Time(0), world.now());
        tally.check(&report, report.downtime_us() == downtime_us);

        if let Some(&outage) = report.outages.last() {
            self.check_conditions(run, outage, tally);
        }
        self.check_tenures(world, tally);
        self.check_elections(tally);
    }

    /// Checks each statement at its time, and that it lasts until the next statement.
    fn check_conditions(&self, run: &Run, outage: Outage, tally: &mut Tally) {
        let statements = self.history.conditions_during(outage);
        tally.check(
            &format_args!("During {outage:?}"),
            statements[0].time == outage.start,
        );

        // Seeking by time can overshoot while a slow server buffers messages.
        let index = run.event_index().unwrap();
        let mut replay = run.fork();
        for (position, conditions) in statements.iter().enumerate() {
            replay.seek(index.moment_at(conditions.time));
            for claim in conditions.faults.iter().chain(&conditions.obstacles) {
                let is_true = status::holds(replay.world(), claim);
                tally.check(&format_args!("During {outage:?}: {claim:?}"), is_true);
            }

            let next = statements
                .get(position + 1)
                .map(|next| next.time)
                .or(outage.end);
            let last_moment = next.map_or(run.moment(), |next| index.moment_at(Time(next.0 - 1)));

            // An obstacle may go unreported within the outage's last election timeout.
            let timeout_us = run.world().settings().election_timeout.min_us;
            let lasts_until = outage.end.map_or(last_moment, |end| {
                last_moment.min(index.moment_at(Time(end.0.saturating_sub(timeout_us + 1))))
            });
            if lasts_until > replay.moment() {
                replay.seek(lasts_until);
                for claim in &conditions.obstacles {
                    let is_true = status::holds(replay.world(), claim);
                    tally.check(&format_args!("During {outage:?}: still {claim:?}"), is_true);
                }
            }

            replay.seek(last_moment);
            let world = replay.world();
            let is_unchanged = conditions.faults.len() == active_faults(world).len()
                && conditions
                    .faults
                    .iter()
                    .all(|claim| status::holds(world, claim));
            tally.check(conditions, is_unchanged);
        }
    }

    fn check_tenures(&self, world: &ScenarioWorld, tally: &mut Tally) {
        for tenure in &self.history.tenures {
            let host = world.host(tenure.server).unwrap();
            let was_elected = self.notes_at(tenure.start, tenure.server).any(
                |note| matches!(note, Note::LeaderElected { term, .. } if term == tenure.term),
            );
            let has_right_end = match tenure.end {
                None => host.is_leader() && host.node().term() == tenure.term,
                Some((time, TenureEnd::Crashed)) => self.down.contains(&(time, tenure.server)),
                Some((time, TenureEnd::SteppedDown(stated))) => {
                    let noted = self
                        .notes_at(time, tenure.server)
                        .find_map(|note| match note {
                            Note::SteppedDown { reason, .. } => Some(reason),
                            _ => None,
                        });
                    stated == noted || (stated.is_none() && world.is_attacked())
                }
            };
            tally.check(tenure, was_elected && has_right_end);
        }
    }

    fn check_elections(&self, tally: &mut Tally) {
        let periods = self
            .notes
            .split(|(.., note)| matches!(note, Note::LeaderElected { .. }));
        let mut expected = Vec::new();
        for period in periods {
            let mut starts = period.to_vec();
            starts.retain(|(.., note)| !matches!(note, Note::SteppedDown { .. }));
            if !starts.is_empty() {
                expected.push(starts);
            }
        }

        tally.check(
            &"Number of series",
            expected.len() == self.history.elections.len(),
        );
        for (series, starts) in self.history.elections.iter().zip(expected) {
            let elections = starts
                .iter()
                .filter(|(.., note)| matches!(note, Note::ElectionStarted { .. }));
            let servers: BTreeSet<ServerId> = starts.iter().map(|(_, server, _)| *server).collect();
            let is_true = series.elections == elections.count()
                && series.elections + series.pre_votes == starts.len()
                && series.servers == servers
                && series.first == starts[0].0
                && series.last == starts[starts.len() - 1].0;
            tally.check(series, is_true);
        }
    }

    fn notes_at(&self, time: Time, server: ServerId) -> impl Iterator<Item = Note> {
        self.notes
            .iter()
            .filter(move |(at, id, _)| (*at, *id) == (time, server))
            .map(|(.., note)| *note)
    }
}
