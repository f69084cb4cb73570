//! The oracle for Explore's Failure detection panel, and the check of each row of Events.
//!
//! It compares the panel's text with the servers before and after each event. It uses neither the
//! core's notes nor the event index.

use std::collections::BTreeMap;

use raftworks_scenario::{Run, ScenarioWorld};
use raftworks_sim::host::host_index;
use raftworks_sim::{EventKind, Host, Role, ServerId, Time};
use raftworks_view::i18n;
use raftworks_view::panels::events::event_text;
use raftworks_view::panels::state::state;
use raftworks_view::selection::Selection;

use super::rows::Oracles;

/// The facts about a run that outlast an event.
#[derive(Default)]
pub(super) struct Observations {
    servers: BTreeMap<ServerId, ServerFacts>,
}

#[derive(Default)]
struct ServerFacts {
    /// The leader that the server followed when it last timed out, and the time of that timeout.
    suspect: Option<(ServerId, Time)>,
    /// For each such timeout, the time since that leader had stopped, unless it still led.
    delays_us: Vec<Option<u64>>,
    has_led: bool,
    stopped_leading_at: Time,
}

impl Observations {
    /// Checks the panels after an event, and returns the first false statement.
    pub(super) fn check_event(
        &mut self,
        oracles: &Oracles,
        run: &Run,
        before: &[Host],
    ) -> Result<(), String> {
        let world = run.world();
        let text = event_text(world);
        if !oracles.is_row_true(&text, world, before) {
            return Err(format!("Events: {text}\n  {:?}", world.event()));
        }

        // The table changes only with a role, and is slow to build.
        let has_new_role = |(old, new): (&Host, &Host)| role(old) != role(new);
        if before.iter().zip(world.hosts()).any(has_new_role) {
            self.observe(world, before);
            self.check_failure_detection(run)?;
        }
        Ok(())
    }

    fn observe(&mut self, world: &ScenarioWorld, before: &[Host]) {
        for (old, new) in before.iter().zip(world.hosts()) {
            let facts = self.servers.entry(new.id()).or_default();
            facts.has_led |= is_leading(new);
            if is_leading(old) && !is_leading(new) {
                facts.stopped_leading_at = world.now();
            }
        }

        let EventKind::DeadlinePassed { server } = world.event().kind else {
            return;
        };
        let old = before[host_index(server)].node();
        let new = world.host(server).unwrap().node();
        let has_timed_out = old.role() == Role::Follower
            && matches!(new.role(), Role::Candidate | Role::PreCandidate);
        let Some(leader) = old.leader().filter(|_| has_timed_out) else {
            return;
        };
        let Some(facts) = self.servers.get(&leader).filter(|facts| facts.has_led) else {
            return;
        };

        let has_stopped = !is_leading(world.host(leader).unwrap());
        let delay_us = has_stopped.then(|| world.now().0 - facts.stopped_leading_at.0);
        let facts = self.servers.entry(server).or_default();
        facts.suspect = Some((leader, world.now()));
        facts.delays_us.push(delay_us);
    }

    fn check_failure_detection(&self, run: &Run) -> Result<(), String> {
        let columns = state(run, Selection::Nothing).failure_detection;
        for (id, facts) in &self.servers {
            let shown =
                [0, 1, 2].map(|column| columns.get(column)?.cells[host_index(*id)].value.clone());

            let suspect = facts
                .suspect
                .map(|(leader, since)| format!("S{leader}, since {}", i18n::time(since.0)));
            let delays_us = &facts.delays_us;
            let wrong = delays_us.iter().filter(|delay| delay.is_none()).count();
            let alarms = (!delays_us.is_empty()).then(|| format!("{wrong} of {}", delays_us.len()));
            let detection = delays_us
                .iter()
                .flatten()
                .last()
                .copied()
                .map(i18n::duration);

            // A suspicion is shown only while it lasts.
            let expected = [shown[0].as_ref().and(suspect), alarms, detection];
            if shown != expected {
                return Err(format!(
                    "Failure detection: S{id} {shown:?}, not {expected:?}"
                ));
            }
        }
        Ok(())
    }
}

fn role(host: &Host) -> (Role, bool) {
    (host.node().role(), host.is_running())
}

fn is_leading(host: &Host) -> bool {
    role(host) == (Role::Leader, true)
}
