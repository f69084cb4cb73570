//! Runs one seed of a fuzzing campaign and collects the failures, such as violated safety
//! properties. The scenario is either generated from the seed or read from a file.

use std::path::Path;
use std::sync::Arc;

use clap::{Args, ValueEnum};
use raftworks_check::liveness::{LivenessVerdict, RecoveryMonitor};
use raftworks_check::{
    Coverage, PROPERTIES, Property, PropertyClass, Requirement, Violation, liveness,
};
use raftworks_fuzz::shrink::ShrinkTarget;
use raftworks_fuzz::swarm::SwarmResult;
use raftworks_fuzz::{InconclusiveReason, SwarmProfile, Verdict, swarm};
use raftworks_harness::{Cause, FailingRuns, Harness, Tally, Trial};
use raftworks_scenario::{
    Directive, ExpectationChecker, ExpectationResult, Run, Scenario, ScenarioWorld,
};
use raftworks_sim::{Action, Protection, Rule, Setting};
use serde::{Deserialize, Serialize};

use crate::{input, program};

/// The `property` of a failure that is an unmet expectation.
pub(super) const EXPECTATION: &str = "Expectation";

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
    #[arg(long, value_name = "KIND", value_parser = input::protection(), conflicts_with = "command")]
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
    Rule::find(name).ok_or_else(|| {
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

        let kind = match file {
            Some(path) => SourceKind::Scenario(Arc::new(input::scenario(path)?)),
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
}

enum SourceKind {
    Swarm(SwarmProfile),
    Scenario(Arc<Scenario>),
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) struct FuzzFailure {
    pub(crate) seed: u64,
    /// The name under which result files store the failure: that of a property, or for example
    /// [`EXPECTATION`].
    pub(crate) property: String,
    /// The text by which failures are grouped, such as the key of a [`Cause`].
    pub(crate) key: String,
    pub(crate) event: u64,
    pub(crate) time_us: u64,
    pub(crate) detail: String,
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

/// A run of the core, before `--property` is applied.
struct CoreRun {
    events: u64,
    digest: u64,
    coverage: Coverage,
    failures: Vec<FuzzFailure>,
    /// Reason why the run is inconclusive, which matters only if it has no failures.
    inconclusive: Option<InconclusiveReason>,
    /// Whether the run had a recovery phase, but did not have to recover.
    is_excused: bool,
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
            SourceKind::Scenario(_) => run_scenario_file(&Arc::new(self.scenario(seed)), seed),
        };
        self.core_result(seed, run)
    }

    /// Drops what `--property` excludes from `run`, and tallies the rest.
    fn core_result(&self, seed: u64, run: CoreRun) -> SeedResult {
        let mut failures = run.failures;
        let mut inconclusive = run.inconclusive;
        if let Some(target) = self.target {
            failures.retain(|failure| failure.target() == Some(target));
            inconclusive = inconclusive.filter(|reason| reason.matters_to(self.target));
        }

        let first = failures
            .first()
            .map(|first| FailingRuns::one(seed, &first.key, &first.property));
        let mut tally = Tally::of_run(seed, first, inconclusive);
        tally.excused = u64::from(run.is_excused);
        if let Some(property) = self.property()
            && !exercises(&run.coverage, property)
        {
            tally.unexercised = Some(property.name().to_owned());
        }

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

/// Returns whether a failure with this `name` is a broken rule.
pub(super) fn is_rule(name: &str) -> bool {
    Property::from_name(name).is_some_and(|property| property.class() == PropertyClass::Rule)
}

fn exercises(coverage: &Coverage, property: Property) -> bool {
    let key = format!("property {}", property.number());
    coverage
        .counts()
        .any(|(name, count)| name == key && count > 0)
}

fn program_result(trial: Trial) -> SeedResult {
    let result = trial.result.clone();
    let trial = result.failure.is_some().then_some(trial);
    let failures: Vec<FuzzFailure> = result
        .failure
        .iter()
        .map(|failure| FuzzFailure {
            seed: result.seed,
            property: failure.kind.name().to_owned(),
            key: failure.key(),
            event: failure.event,
            time_us: failure.time.0,
            detail: failure.detail.clone(),
        })
        .collect();

    SeedResult {
        events: result.events,
        digest: result.digest,
        coverage: result.coverage.clone(),
        tally: Tally::default(),
        failures,
        program: Some(Box::new(ProgramRun {
            summary: result,
            trial,
        })),
    }
}

fn swarm_run(outcome: SwarmResult) -> CoreRun {
    let seed = outcome.seed;
    let mut failures: Vec<FuzzFailure> = outcome
        .violations
        .iter()
        .map(|violation| FuzzFailure::of_violation(seed, violation))
        .collect();
    if let Some(verdict) = &outcome.liveness
        && !verdict.holds()
    {
        failures.push(FuzzFailure::of_recovery(
            seed,
            verdict,
            outcome.events,
            outcome.time.0,
        ));
    }

    // An abort normally comes with a violation, which describes it better.
    if let Some(reason) = &outcome.abort_reason
        && failures.is_empty()
    {
        failures.push(FuzzFailure {
            seed,
            property: "Aborted".to_owned(),
            key: "aborted".to_owned(),
            event: outcome.events,
            time_us: outcome.time.0,
            detail: reason.to_string(),
        });
    }

    CoreRun {
        events: outcome.events,
        digest: outcome.digest.value(),
        inconclusive: outcome.inconclusive_reason(),
        is_excused: outcome.liveness.is_some_and(|verdict| !verdict.guaranteed),
        coverage: outcome.coverage,
        failures,
    }
}

/// Runs a scenario from a file, and also checks its expectations.
fn run_scenario_file(scenario: &Arc<Scenario>, seed: u64) -> CoreRun {
    let mut world = ScenarioWorld::new(Arc::clone(scenario), seed);
    world.omit_packets();
    let mut checker = ExpectationChecker::new(Arc::clone(scenario));
    checker.observe(&world);
    let mut recovery = RecoveryMonitor::default();

    while world.events() < Run::MAX_EVENTS {
        if world.next_event_by(scenario.until).is_none() {
            break;
        }
        checker.observe(&world);
        recovery.observe(&world);
    }
    let expectations = checker.finish(&world);
    let is_cut_short = world.events() >= Run::MAX_EVENTS;

    // Violations that the scenario expects are not failures.
    let mut failures: Vec<FuzzFailure> = scenario
        .unexpected_violations(world.violations())
        .map(|violation| FuzzFailure::of_violation(seed, violation))
        .collect();
    if let Some(verdict) = recovery.verdict()
        && !verdict.holds()
    {
        failures.push(FuzzFailure::of_recovery(
            seed,
            verdict,
            world.events(),
            world.now().0,
        ));
    }
    for expectation in &expectations {
        if !is_cut_short && Verdict::of_expectation(expectation) == Verdict::Failed {
            failures.push(FuzzFailure::of_expectation(seed, expectation, &world));
        }
    }

    CoreRun {
        events: world.events(),
        digest: world.digest().value(),
        coverage: world.coverage(),
        is_excused: recovery
            .verdict()
            .is_some_and(|verdict| !verdict.guaranteed),
        inconclusive: if is_cut_short {
            Some(InconclusiveReason::EventLimit)
        } else {
            InconclusiveReason::of_run(&world, &recovery, &expectations)
        },
        failures,
    }
}

impl FuzzFailure {
    fn of_violation(seed: u64, violation: &Violation) -> FuzzFailure {
        FuzzFailure {
            seed,
            property: violation.property.name().to_owned(),
            key: Cause::of_violation(violation, None).to_string(),
            event: violation.event,
            time_us: violation.time.0,
            detail: violation.detail.to_string(),
        }
    }

    fn of_recovery(seed: u64, verdict: &LivenessVerdict, event: u64, time_us: u64) -> FuzzFailure {
        FuzzFailure {
            seed,
            property: liveness::NAME.to_owned(),
            key: Cause::of_recovery(verdict)
                .map_or("liveness".to_owned(), |cause| cause.to_string()),
            event,
            time_us,
            detail: verdict.to_string(),
        }
    }

    fn of_expectation(
        seed: u64,
        expectation: &ExpectationResult,
        world: &ScenarioWorld,
    ) -> FuzzFailure {
        FuzzFailure {
            seed,
            property: EXPECTATION.to_owned(),
            key: "expectation".to_owned(),
            event: world.events(),
            time_us: expectation.decided_at.map_or(world.now().0, |time| time.0),
            detail: format!(
                "line {}: {}: {}",
                expectation.line,
                expectation.text,
                expectation.detail()
            ),
        }
    }

    /// Returns the target that preserves this failure, or `None` if it cannot be shrunk.
    pub(crate) fn target(&self) -> Option<ShrinkTarget> {
        ShrinkTarget::from_name(&self.property)
    }
}
