//! Runs one seed of a fuzzing campaign and collects the failures, such as violated safety
//! properties. The scenario is either generated from the seed or read from a file.

use std::path::Path;
use std::sync::Arc;

use clap::{Args, ValueEnum};
use raftworks_check::{Coverage, PROPERTIES, Property, Requirement, liveness};
use raftworks_fuzz::shrink::ShrinkTarget;
use raftworks_fuzz::{InconclusiveReason, SwarmProfile, is_waived, must_check_recovery, swarm};
use raftworks_harness::{FailingRuns, Harness, Tally, Trial};
use raftworks_scenario::{Directive, Scenario};
use raftworks_sim::{Action, Protection, Rule, Setting};

use super::core_run::{CoreRun, run_scenario_file, swarm_run};
use super::failure::FuzzFailure;
use crate::saved_failure::SavedFailure;
use crate::{input, program};

/// The options that determine the scenario for each seed.
#[derive(Args)]
pub(crate) struct SourceArguments {
    /// Kind of random scenario to generate
    #[arg(long, value_enum, default_value_t = ProfileName::Swarm, conflicts_with_all = ["file", "command"])]
    profile: ProfileName,
    /// Disable a Raft rule on every server, e.g. one-vote (repeatable)
    #[arg(long = "disable-rule", value_name = "RULE", value_parser = parse_rule, conflicts_with = "command")]
    rules_off: Vec<Rule>,
    /// Message protection to use between servers
    #[arg(long, value_name = "KIND", value_parser = input::protection(), ignore_case = true, conflicts_with = "command")]
    protection: Option<Protection>,
    /// Report violations of this property only, e.g. election-safety
    #[arg(long, value_name = "NAME", value_parser = parse_property)]
    property: Option<ShrinkTarget>,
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
    Rule::find(&name.to_ascii_lowercase()).ok_or_else(|| {
        let all = Rule::all();
        let names: Vec<&str> = all.iter().map(|rule| rule.name()).collect();
        format!("expected one of: {}", names.join(", "))
    })
}

/// Parses a property's number, name or scenario keyword, or `liveness`.
fn parse_property(text: &str) -> Result<ShrinkTarget, String> {
    let normalize = |text: &str| text.to_lowercase().replace([' ', '-', '_'], "");
    if normalize(text) == normalize(liveness::NAME) {
        return Ok(ShrinkTarget::DoesNotRecover);
    }

    let is_match = |property: &Property| {
        let names = [property.number(), property.name(), property.key()];
        names.iter().any(|name| normalize(name) == normalize(text))
    };
    PROPERTIES
        .into_iter()
        .find(is_match)
        .map(ShrinkTarget::Violates)
        .ok_or_else(|| {
            let keys: Vec<&str> = PROPERTIES.iter().map(|property| property.key()).collect();
            format!("expected one of: {}, liveness", keys.join(", "))
        })
}

impl SourceArguments {
    /// Loads the scenario file, if there is one, and applies the options.
    pub(crate) fn source(&self, file: Option<&Path>) -> Result<FuzzSource, String> {
        // The rules are part of the name of the source, which must not depend on their order.
        let mut disabled_rules = self.rules_off.clone();
        disabled_rules.sort_unstable();
        disabled_rules.dedup();

        let mut saved_failure = None;
        let kind = match file {
            Some(path) => {
                let (scenario, text) = input::scenario_with_text(path)?;
                saved_failure = SavedFailure::of(&text);
                SourceKind::Scenario(Arc::new(scenario))
            }
            None => SourceKind::Swarm(SwarmProfile {
                membership: self.profile == ProfileName::Swarm,
                ..SwarmProfile::default()
            }),
        };
        if let SourceKind::Scenario(scenario) = &kind
            && self.property == Some(ShrinkTarget::DoesNotRecover)
            && !has_settle_step(scenario)
        {
            return Err("--property liveness needs a scenario with a settle step".to_owned());
        }

        Ok(FuzzSource {
            kind,
            disabled_rules,
            protection: self.protection,
            target: self.property,
            program: None,
            saved_failure,
        })
    }
}

fn has_settle_step(scenario: &Scenario) -> bool {
    scenario.steps.iter().any(|step| {
        matches!(
            step.directive,
            Directive::Act(Action::Settle | Action::SettleAll)
        )
    })
}

/// The source of each seed's scenario: a file or the random generator.
pub(crate) struct FuzzSource {
    kind: SourceKind,
    disabled_rules: Vec<Rule>,
    protection: Option<Protection>,
    /// The failure that `--property` selects.
    pub(super) target: Option<ShrinkTarget>,
    /// The program that runs in place of the core.
    program: Option<Harness>,
    /// The scenario's header, if it is the failure of a program and the core runs instead.
    pub(super) saved_failure: Option<SavedFailure>,
}

enum SourceKind {
    Swarm(SwarmProfile),
    Scenario(Arc<Scenario>),
}

pub(crate) struct SeedResult {
    pub(crate) events: u64,
    pub(crate) digest: u64,
    pub(crate) coverage: Coverage,
    pub(crate) failures: Vec<FuzzFailure>,
    /// The run's part of the totals. For a program, it is empty until `ProgramSearch::on_seed`
    /// fills it in.
    pub(super) tally: Tally,
    /// `None` if the servers ran the core.
    pub(super) program: Option<Box<ProgramRun>>,
}

pub(super) struct ProgramRun {
    pub(super) summary: raftworks_harness::SeedResult,
    /// The whole run, if it failed.
    pub(super) trial: Option<Trial>,
}

impl FuzzSource {
    /// Returns whether each seed generates its own scenario.
    pub(super) fn is_random(&self) -> bool {
        matches!(self.kind, SourceKind::Swarm(_))
    }

    pub(super) fn has_program(&self) -> bool {
        self.program.is_some()
    }

    /// Makes later seeds run against a program. Returns its harness, with `--property` applied.
    pub(super) fn use_program(&mut self, mut harness: Harness) -> Result<Harness, String> {
        if let SourceKind::Scenario(scenario) = &self.kind {
            program::check_supported(&harness, scenario)?;
        }

        if let Some(target) = self.target {
            let capabilities = harness.implementation().capabilities();
            // `--property` names either a safety property or liveness.
            let missing = match self.property() {
                Some(property) => Requirement::missing_for(property, &capabilities),
                None => Requirement::missing_for_liveness(&capabilities),
            };
            if let Some(reason) = missing {
                return Err(format!("cannot check {}. {reason}", target.name()));
            }
            harness = harness.only(target);
        }

        self.program = Some(harness.clone());
        self.saved_failure = None;
        Ok(harness)
    }

    /// Identifies the source in result files. Only results with equal names can be merged.
    pub(crate) fn name(&self) -> String {
        let mut name = match &self.kind {
            SourceKind::Swarm(profile) if profile.membership => "swarm".to_owned(),
            SourceKind::Swarm(_) => "fixed".to_owned(),
            SourceKind::Scenario(scenario) => {
                let fingerprint = input::fingerprint(&scenario.to_string());
                format!("scenario {fingerprint:016x}")
            }
        };

        if let Some(harness) = &self.program {
            name.push_str(" on ");
            name.push_str(&program::source_name(harness));
        }
        if self.saved_failure.is_some() {
            name.push_str(" without its program");
        }
        for rule in &self.disabled_rules {
            name.push_str(" without ");
            name.push_str(rule.name());
        }
        if let Some(protection) = self.protection {
            name.push_str(" with protection ");
            name.push_str(protection.name());
        }
        if self.target.is_some() {
            name.push_str(" for ");
            name.push_str(self.property().map_or("liveness", Property::key));
        }
        name
    }

    /// Returns the safety property that `--property` selects.
    pub(super) fn property(&self) -> Option<Property> {
        match self.target {
            Some(ShrinkTarget::Violates(property)) => Some(property),
            _ => None,
        }
    }

    /// Returns the settings that the options apply to every cluster.
    fn settings(&self) -> Vec<Setting> {
        self.disabled_rules
            .iter()
            .map(|&rule| Setting::Rule(rule, false))
            .chain(self.protection.map(Setting::Protection))
            .collect()
    }

    /// Returns the core's scenario for a seed.
    pub(crate) fn scenario(&self, seed: u64) -> Scenario {
        match &self.kind {
            SourceKind::Swarm(profile) => {
                let (scenario, _) =
                    swarm::generate(seed, profile, &self.settings(), self.property());
                scenario
            }
            SourceKind::Scenario(scenario) => {
                let mut scenario = Scenario::clone(scenario);
                for setting in self.settings() {
                    scenario.cluster.set(setting);
                }
                scenario
            }
        }
    }

    /// Returns the scenario that the user named, unless each seed generates its own.
    pub(super) fn given_scenario(&self) -> Option<&Scenario> {
        match &self.kind {
            SourceKind::Swarm(_) => None,
            SourceKind::Scenario(scenario) => Some(scenario),
        }
    }

    pub(super) fn run_program(&self, harness: &Harness, seed: u64) -> Trial {
        match &self.kind {
            SourceKind::Swarm(_) => harness.run_seed(seed),
            SourceKind::Scenario(scenario) => harness.run_with_seed(scenario, seed),
        }
    }

    pub(crate) fn run_seed(&self, seed: u64) -> SeedResult {
        if let Some(harness) = &self.program {
            return program_result(self.run_program(harness, seed));
        }

        let run = match &self.kind {
            SourceKind::Swarm(profile) => {
                let (_, outcome) =
                    swarm::generate(seed, profile, &self.settings(), self.property());
                swarm_run(outcome)
            }
            SourceKind::Scenario(_) => {
                run_scenario_file(&Arc::new(self.scenario(seed)), seed, self.target)
            }
        };
        self.core_result(seed, run)
    }

    fn core_result(&self, seed: u64, run: CoreRun) -> SeedResult {
        let mut failures = run.failures;
        let mut inconclusive = run.inconclusive;
        if self.saved_failure.is_some() {
            inconclusive = Some(InconclusiveReason::WithoutProgram);
        }
        if let Some(target) = self.target {
            failures.retain(|failure| failure.target() == Some(target));
            inconclusive = inconclusive.filter(|reason| reason.matters_to(self.target));
        }

        let first = failures
            .first()
            .map(|first| FailingRuns::one(seed, &first.key, &first.property));
        let mut tally = Tally::of_run(seed, first, inconclusive);
        tally.account = run.account;
        if let Some(property) = self.property()
            && !exercises(&run.coverage, property)
        {
            tally.unexercised = Some(property.name().to_owned());
        }

        let liveness = run.liveness.as_ref();
        tally.excused = u64::from(liveness.is_some_and(is_waived));
        tally.unchecked_recovery = must_check_recovery(self.given_scenario(), self.target)
            && !liveness.is_some_and(|verdict| verdict.guaranteed);

        SeedResult {
            events: run.events,
            digest: run.digest,
            coverage: run.coverage,
            failures,
            tally,
            program: None,
        }
    }
}

fn exercises(coverage: &Coverage, property: Property) -> bool {
    let key = format!("property {}", property.number());
    coverage
        .counts()
        .any(|(name, count)| name == key && count > 0)
}

fn program_result(trial: Trial) -> SeedResult {
    let summary = trial.result.clone();
    let failures: Vec<FuzzFailure> = summary
        .failure
        .iter()
        .map(|failure| FuzzFailure {
            seed: summary.seed,
            property: failure.kind.name().to_owned(),
            key: failure.key(),
            event: failure.event,
            time_us: failure.time.0,
            detail: failure.detail.clone(),
        })
        .collect();

    SeedResult {
        events: summary.events,
        digest: summary.digest,
        coverage: summary.coverage.clone(),
        tally: Tally::default(),
        failures,
        program: Some(Box::new(ProgramRun {
            trial: summary.failure.is_some().then_some(trial),
            summary,
        })),
    }
}
