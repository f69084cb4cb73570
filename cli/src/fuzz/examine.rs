//! Builds the scenario for a seed, runs it and collects its failures.

use std::path::Path;
use std::sync::Arc;

use clap::{Args, ValueEnum};
use raftworks_sim::check::liveness::{self, Recovery};
use raftworks_sim::fuzz::shrink::Target;
use raftworks_sim::fuzz::swarm::{self, Profile};
use raftworks_sim::scenario::Judge;
use raftworks_sim::{Coverage, Property, Protection, Rule, Scenario, Setting, World};
use serde_json::{Value, json};

use crate::input;
use crate::shrink::parse_property;

/// The `property` of a failure that is an unmet expectation.
pub(super) const EXPECTATION: &str = "Expectation";

/// The options that determine the scenario for each seed.
#[derive(Args)]
pub(crate) struct WhatArguments {
    /// Kind of random scenario to generate
    #[arg(long, value_enum, default_value_t = ProfileName::Swarm, conflicts_with = "file")]
    profile: ProfileName,
    /// Disable a Raft rule on every server, e.g. one-vote (repeatable)
    #[arg(long = "disable-rule", value_name = "RULE", value_parser = parse_rule)]
    rules_off: Vec<Rule>,
    /// Message protection to use between servers
    #[arg(long, value_name = "KIND", value_parser = input::protection())]
    protection: Option<Protection>,
    /// Report violations of this property only, e.g. election-safety
    #[arg(long, value_name = "NAME", value_parser = parse_property)]
    property: Option<Target>,
}

/// A generator of random scenarios.
#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
enum ProfileName {
    /// Random cluster, options, faults and membership changes
    Swarm,
    /// Like swarm, but without membership changes
    Fixed,
}

fn parse_rule(name: &str) -> Result<Rule, String> {
    Rule::find(name).ok_or_else(|| {
        let all = Rule::all();
        let names: Vec<&str> = all.iter().map(|rule| rule.name()).collect();
        format!("expected one of: {}", names.join(", "))
    })
}

impl WhatArguments {
    /// Loads the scenario file, if there is one, and applies the options.
    pub(crate) fn source(&self, file: Option<&Path>) -> Result<Source, String> {
        let mut rules_off = self.rules_off.clone();
        rules_off.sort_unstable();
        rules_off.dedup();
        let of = match file {
            Some(path) => Of::Scenario(Arc::new(input::scenario(path)?)),
            None => Of::Swarm(Profile {
                membership: self.profile == ProfileName::Swarm,
                ..Profile::default()
            }),
        };
        Ok(Source {
            of,
            rules_off,
            protection: self.protection,
            wanted: self.property,
        })
    }
}

/// The source of each seed's scenario: a file or the random generator.
pub(crate) struct Source {
    of: Of,
    rules_off: Vec<Rule>,
    protection: Option<Protection>,
    wanted: Option<Target>,
}

enum Of {
    Swarm(Profile),
    Scenario(Arc<Scenario>),
}

/// A failed check.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Failure {
    pub(crate) seed: u64,
    pub(crate) property: String,
    pub(crate) event: u64,
    pub(crate) time_us: u64,
    pub(crate) detail: String,
}

/// The result of one seed.
pub(crate) struct Examined {
    pub(crate) events: u64,
    pub(crate) digest: u64,
    pub(crate) coverage: Coverage,
    pub(crate) failures: Vec<Failure>,
}

impl Source {
    /// Identifies the source in result files. Only results with equal names can be merged.
    pub(crate) fn name(&self) -> String {
        let mut name = match &self.of {
            Of::Swarm(profile) if profile.membership => "swarm".to_owned(),
            Of::Swarm(_) => "fixed".to_owned(),
            Of::Scenario(scenario) => {
                let fingerprint = input::fingerprint(&scenario.to_string());
                format!("scenario {fingerprint:016x}")
            }
        };
        for rule in &self.rules_off {
            name.push_str(" without ");
            name.push_str(rule.name());
        }
        if let Some(protection) = self.protection {
            name.push_str(" with protection ");
            name.push_str(protection.name());
        }
        if self.wanted.is_some() {
            name.push_str(" for ");
            name.push_str(self.property().map_or("liveness", Property::key));
        }
        name
    }

    /// Returns the safety property that `--property` selects.
    fn property(&self) -> Option<Property> {
        match self.wanted {
            Some(Target::Violates(property)) => Some(property),
            _ => None,
        }
    }

    /// Returns the scenario for a seed.
    pub(crate) fn scenario(&self, seed: u64) -> Scenario {
        let mut scenario = match &self.of {
            Of::Swarm(profile) => swarm::scenario(seed, profile),
            Of::Scenario(scenario) => Scenario::clone(scenario),
        };
        for &rule in &self.rules_off {
            scenario.cluster.set(Setting::Rule(rule, false));
        }
        if let Some(protection) = self.protection {
            scenario.cluster.set(Setting::Protection(protection));
        }
        scenario
    }

    /// Runs a seed.
    pub(crate) fn examine(&self, seed: u64) -> Examined {
        let scenario = Arc::new(self.scenario(seed));
        let mut examined = match self.of {
            Of::Swarm(_) => of_swarm(scenario, seed, self.property()),
            Of::Scenario(_) => of_scenario(&scenario, seed),
        };
        if let Some(wanted) = self.wanted {
            let failures = &mut examined.failures;
            failures.retain(|failure| Target::named(&failure.property) == Some(wanted));
        }
        examined
    }
}

fn of_swarm(scenario: Arc<Scenario>, seed: u64, wanted: Option<Property>) -> Examined {
    let until = scenario.until;
    let outcome = swarm::play_for(scenario, seed, wanted);
    let mut failures: Vec<Failure> = outcome
        .violations
        .iter()
        .map(|violation| Failure {
            seed,
            property: violation.property.name().to_owned(),
            event: violation.event,
            time_us: violation.time.0,
            detail: violation.detail.to_string(),
        })
        .collect();
    failures.extend(outcome.proofs.iter().map(|proof| Failure {
        seed,
        property: "Equivocation".to_owned(),
        event: proof.event,
        time_us: proof.time.0,
        detail: proof.to_string(),
    }));
    let other = |property: &str, detail: String| Failure {
        seed,
        property: property.to_owned(),
        event: outcome.events,
        time_us: outcome.time.0,
        detail,
    };
    match &outcome.liveness {
        Some(verdict) if !verdict.holds() => {
            failures.push(other(liveness::NAME, verdict.to_string()));
        }
        // Liveness is not checked if no quorum could be healed. That is acceptable, but a run
        // that ended early is not.
        None if failures.is_empty() && outcome.time <= until => {
            failures.push(other("Aborted", "the run ended early".to_owned()));
        }
        _ => {}
    }
    Examined {
        events: outcome.events,
        digest: outcome.digest.value(),
        coverage: outcome.coverage,
        failures,
    }
}

/// Runs a scenario from a file, and also checks its expectations.
fn of_scenario(scenario: &Arc<Scenario>, seed: u64) -> Examined {
    let mut world = World::new(Arc::clone(scenario), seed);
    world.leave_packets_out();
    let mut judge = Judge::new(Arc::clone(scenario));
    judge.observe(&world);
    let mut recovery = Recovery::default();
    while world.next_event_by(scenario.until).is_some() {
        judge.observe(&world);
        recovery.observe(&world);
    }
    let mut failures: Vec<Failure> = Vec::new();
    let mut fail = |property: &str, event: u64, time_us: u64, detail: String| {
        failures.push(Failure {
            seed,
            property: property.to_owned(),
            event,
            time_us,
            detail,
        });
    };
    // Violations that the scenario expects are not failures.
    for violation in scenario.unexpected(world.violations()) {
        let (event, time_us) = (violation.event, violation.time.0);
        fail(
            violation.property.name(),
            event,
            time_us,
            violation.detail.to_string(),
        );
    }
    if let Some(verdict) = recovery.verdict().filter(|verdict| !verdict.holds()) {
        fail(
            liveness::NAME,
            world.events(),
            world.now().0,
            verdict.to_string(),
        );
    }
    for verdict in judge
        .finish(&world)
        .into_iter()
        .filter(|verdict| !verdict.holds)
    {
        let time_us = verdict.decided_at.map_or(world.now().0, |time| time.0);
        let detail = format!(
            "line {}: {}: {}",
            verdict.line,
            verdict.text,
            verdict.detail()
        );
        fail(EXPECTATION, world.events(), time_us, detail);
    }
    Examined {
        events: world.events(),
        digest: world.digest().value(),
        coverage: world.coverage(),
        failures,
    }
}

impl Failure {
    pub(crate) fn to_json(&self) -> Value {
        json!({
            "seed": self.seed,
            "property": self.property,
            "event": self.event,
            "time_us": self.time_us,
            "detail": self.detail,
        })
    }

    pub(crate) fn of(value: &Value) -> Option<Failure> {
        let number = |name: &str| value[name].as_u64();
        let text = |name: &str| value[name].as_str().map(str::to_owned);
        Some(Failure {
            seed: number("seed")?,
            property: text("property")?,
            event: number("event")?,
            time_us: number("time_us")?,
            detail: text("detail")?,
        })
    }
}
