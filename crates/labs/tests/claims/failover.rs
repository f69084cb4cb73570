//! Checks the advice on timeouts by following it: the recommended settings are applied to the
//! original scenario, which is then simulated with fresh seeds and without the lab's probes.

use std::collections::BTreeMap;
use std::sync::Arc;

use raftworks_labs::experiment::run_all;
use raftworks_labs::failover::cluster::Cluster;
use raftworks_labs::failover::timeout_advice::{TimeoutAdvice, TimeoutAssessment, TimeoutSearch};
use raftworks_scenario::{Scenario, ScenarioWorld};
use raftworks_sim::{Action, DelayDistribution, Host, Note, Selector, Setting, Time};

use crate::clusters::{Rng, cluster_seeds, random_cluster_text};

/// The number of crashes in the lab, and in the oracle.
const CRASHES: u64 = 150;
const FRESH_SEED: u64 = 1_000_000;

/// A simulation of the original cluster, or of one that follows the advice.
struct Oracle<'a> {
    scenario: &'a Arc<Scenario>,
}

impl Oracle<'_> {
    /// Runs until a leader has applied an entry, or returns `None` after 60 election timeouts.
    fn settled(&self, seed: u64) -> Option<ScenarioWorld> {
        let mut world = ScenarioWorld::new(Arc::clone(self.scenario), FRESH_SEED + seed);
        await_new_leader(&mut world, 0).map(|_| world)
    }

    /// Returns failover times in ascending order, in milliseconds.
    fn failovers_ms(&self) -> Vec<f64> {
        let failover_ms = |seed| {
            let mut world = self.settled(seed)?;
            let heartbeat_us = world
                .host(world.leader()?)?
                .node()
                .config()
                .heartbeat_interval_us;
            let delay_us = longest_timeout_us(&world) + Rng::new(seed).between(0, heartbeat_us);
            let crash = world.now().after_us(delay_us);
            while world.next_event_by(crash).is_some() {}

            let term = world.host(world.leader()?)?.node().term().0;
            world.act(crash, Action::Crash(Selector::Leader));
            Some((await_new_leader(&mut world, term)?.0 - crash.0) as f64 / 1e3)
        };

        let mut times_ms: Vec<f64> = (0..CRASHES)
            .map(|seed| failover_ms(seed).unwrap_or(f64::INFINITY))
            .collect();
        times_ms.sort_by(f64::total_cmp);
        times_ms
    }

    /// Watches ten leaders until a server campaigns. Returns how many were challenged, and for how
    /// many years they were watched.
    fn spurious_timeouts(&self) -> (f64, f64) {
        let mut count = 0.0;
        let mut total_us = 0;
        for mut world in (0..10).filter_map(|seed| self.settled(seed)) {
            let start = world.now().after_us(2 * longest_timeout_us(&world));
            while world.next_event_by(start).is_some() {}

            // Until all members follow one leader, a timeout is still part of the election.
            let limit = start.after_us(20 * longest_timeout_us(&world));
            while !all_follow_leader(&world) && world.next_event_by(limit).is_some() {}

            let start = start.max(world.now());
            let end = start.after_us(300 * world.settings().heartbeat_us);
            while let Some(event) = world.next_event_by(end) {
                let campaigns = |note: &Note| {
                    matches!(
                        note,
                        Note::ElectionStarted { .. } | Note::PreElectionStarted { .. }
                    )
                };
                if event.notes.iter().any(|(_, note)| campaigns(note)) {
                    count += 1.0;
                    break;
                }
            }
            total_us += world.now().0.saturating_sub(start.0);
        }
        (count, total_us as f64 / (365.25 * 86_400e6))
    }

    /// Checks the numbers that the lab reports. Returns the median failover time and the number of
    /// spurious timeouts that the oracle saw.
    fn check(&self, claimed: &TimeoutAssessment) -> Result<(f64, f64), String> {
        let times_ms = self.failovers_ms();
        let median_ms = claimed.failover_ms.quantile(0.5);
        let share = |count: usize| count as f64 / CRASHES as f64;
        let below = share(times_ms.partition_point(|ms| *ms < median_ms));
        let up_to = share(times_ms.partition_point(|ms| *ms <= median_ms));
        // Four standard errors of the difference between two samples.
        let margin = 4.0 * (0.5 / CRASHES as f64).sqrt();
        if below > 0.5 + margin || up_to < 0.5 - margin {
            return Err(format!(
                "{up_to} of the failovers take at most {median_ms} ms"
            ));
        }

        let (count, years) = self.spurious_timeouts();
        let expected = claimed.spurious_per_year * years;
        let limit = if expected < 1e-4 {
            0.0
        } else {
            2.0 * expected + 4.0
        };
        if count > limit {
            return Err(format!(
                "{count} spurious timeouts instead of at most {expected}"
            ));
        }
        Ok((times_ms[times_ms.len() / 2], count))
    }
}

fn all_follow_leader(world: &ScenarioWorld) -> bool {
    let leader = world.leader().and_then(|id| world.host(id));
    leader.is_some_and(|leader| {
        world
            .hosts()
            .iter()
            .filter(|host| leader.node().configuration().contains(host.id()))
            .all(|host| host.node().leader() == Some(leader.id()))
    })
}

fn longest_timeout_us(world: &ScenarioWorld) -> u64 {
    world
        .hosts()
        .iter()
        .map(|host| host.node().config().election_timeout_max_us)
        .max()
        .unwrap()
}

/// Runs until the leader of a term after `term` has applied its whole log.
fn await_new_leader(world: &mut ScenarioWorld, term: u64) -> Option<Time> {
    let limit = world.now().after_us(60 * longest_timeout_us(world));
    let serves = |host: &Host| {
        let node = host.node();
        let last = node.log().last();
        host.is_leader()
            && last.term == node.term()
            && last.term.0 > term
            && node.last_applied() == last.index
    };
    while !world.hosts().iter().any(serves) {
        world.next_event_by(limit)?;
    }
    Some(world.now())
}

/// Checks that etcd accepts the election timeout of `assessment`, with ticks of `tick_us`.
fn check_etcd_accepts(assessment: &TimeoutAssessment, tick_us: u64) -> Result<(), String> {
    let (min_us, max_us) = assessment.cluster.election_timeout();
    let is_accepted = (5 * tick_us..=50_000_000).contains(&min_us);
    if !is_accepted || min_us % tick_us != 0 || max_us != 2 * min_us {
        return Err(format!("etcd cannot use {min_us}us..{max_us}us"));
    }
    Ok(())
}

/// Checks the advice for one cluster, and returns a label for the summary.
fn check_advice(text: &str, for_etcd: bool) -> Result<String, String> {
    let mut scenario = Scenario::parse(text).unwrap();
    scenario.cluster.clients.clear();
    if for_etcd {
        scenario.cluster.heartbeat_us -= scenario.cluster.heartbeat_us % 1_000;
    }
    let scenario = &Arc::new(scenario);

    let cluster = Cluster::at_start(Arc::clone(scenario));
    let search = TimeoutSearch {
        cluster: cluster.clone(),
        has_current: true,
        for_etcd,
        crashes: CRASHES,
    };
    let report = search.report(|series| Ok(run_all(series)))?;

    let unchanged = Oracle { scenario };
    let before = report
        .current
        .as_ref()
        .map(|assessment| unchanged.check(assessment))
        .transpose()?;

    let after = report
        .recommended()
        .map(|assessment| {
            let mut edited = Scenario::clone(scenario);
            let (min_us, max_us) = assessment.cluster.election_timeout();
            edited.cluster.election_timeout = DelayDistribution::between(min_us, max_us);
            let obsolete = report.obsolete_overrides(&cluster);
            edited
                .cluster
                .options
                .overrides
                .retain(|&(id, own)| !obsolete.contains(&Setting::Override(id, own)));
            Oracle {
                scenario: &Arc::new(edited),
            }
            .check(assessment)
        })
        .transpose()?;

    if for_etcd && let Some(best) = report.recommended() {
        check_etcd_accepts(best, cluster.heartbeat_us())?;
    }
    let changes_heartbeats = |assessment: &TimeoutAssessment| {
        assessment.cluster.heartbeat_range_us() != cluster.heartbeat_range_us()
    };
    if !for_etcd && report.recommended().is_some_and(changes_heartbeats) {
        return Err("the advice assumes other heartbeat intervals".to_owned());
    }

    let is_quiet = |(median_ms, spurious): (f64, f64)| median_ms.is_finite() && spurious < 1.0;
    let holds = match (report.advice, before, after) {
        (TimeoutAdvice::FasterFailover, Some((old_ms, _)), Some(new @ (new_ms, _))) => {
            is_quiet(new) && new_ms < old_ms
        }
        // Timeouts that are rarer than one in some thousand heartbeats are too rare to observe.
        (TimeoutAdvice::FewerSpuriousTimeouts, Some(_), Some(new)) => is_quiet(new),
        (TimeoutAdvice::Keep, Some(old), None) => is_quiet(old),
        (TimeoutAdvice::NoQuorumAfterCrash, _, None) => unchanged.failovers_ms()[0].is_infinite(),
        (TimeoutAdvice::Unreliable | TimeoutAdvice::NoFailover, Some(old), None) => {
            let estimate = report
                .current
                .as_ref()
                .map(|assessment| assessment.spurious_per_year);
            !is_quiet(old) || estimate > Some(1.0)
        }
        _ => false,
    };
    if !holds {
        return Err(format!(
            "{:?}, but simulated {before:?} before and {after:?} after",
            report.advice
        ));
    }

    let observed = before.is_some_and(|(_, spurious)| spurious > 0.0);
    Ok(format!(
        "{:?}{}",
        report.advice,
        if observed { " (timeouts observed)" } else { "" }
    ))
}

#[test]
fn the_oracle_rejects_numbers_from_a_different_cluster() {
    let parse = |text| Arc::new(Scenario::parse(text).unwrap());
    let search = TimeoutSearch {
        cluster: Cluster::at_start(parse("servers 5")),
        has_current: true,
        for_etcd: false,
        crashes: CRASHES,
    };
    let report = search.report(|series| Ok(run_all(series))).unwrap();
    let lossless = report.current.as_ref().unwrap();

    for text in ["servers 3\nloss 20%", "servers 5\nlatency 40ms"] {
        let scenario = &parse(text);
        assert!(Oracle { scenario }.check(lossless).is_err(), "{text}");
    }
}

mod slow {
    use super::*;

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn timeout_advice_holds_when_it_is_followed() {
        let mut outcomes = BTreeMap::new();
        let mut failures = Vec::new();
        // In these clusters, the effects of the first election last unusually long.
        for seed in cluster_seeds(4).chain([92, 126, 153]) {
            let text = random_cluster_text(seed);
            match check_advice(&text, seed % 3 == 2) {
                Ok(label) => *outcomes.entry(label).or_insert(0) += 1,
                Err(problem) => failures.push(format!("cluster {seed}: {problem}\n{text}")),
            }
        }

        println!("{outcomes:?}");
        assert!(failures.is_empty(), "{}", failures.join("\n"));
    }
}
