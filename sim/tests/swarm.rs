//! Runs the fuzzer (swarm testing) over a range of seeds. No property may fail, the healed quorum
//! must recover, and each seed must be reproducible.
//!
//! To run 10,000 seeds, use `SWARM_SEEDS=0..10000 cargo test --release -p raftworks-sim swarm::`.

use std::sync::Arc;

use raftworks_sim::check::liveness::Verdict;
use raftworks_sim::fuzz::swarm::{self, Outcome};
use raftworks_sim::{
    ClusterSettings, Coverage, Own, Profile, Property, Protection, Rule, Scenario, ServerId,
    Setting, Span,
};

/// Returns the seed range from `SWARM_SEEDS`, or `0..120` by default.
fn seeds() -> std::ops::Range<u64> {
    let given = std::env::var("SWARM_SEEDS").ok();
    let given = given.as_deref().and_then(|range| range.split_once(".."));
    let both = given.and_then(|(from, to)| Some((from.parse().ok()?, to.parse().ok()?)));
    let (from, to) = both.unwrap_or((0, 120));
    from..to
}

/// Describes the failures in `outcome` on one line.
fn complaint(outcome: &Outcome) -> String {
    let violations = outcome.violations.iter().map(ToString::to_string);
    let finding = outcome.finding.iter().map(ToString::to_string);
    let proofs = outcome.proofs.iter().map(ToString::to_string);
    let liveness = match &outcome.liveness {
        Some(verdict) => verdict.to_string(),
        None => "the healing was never reached".to_owned(),
    };
    let all = violations.chain(finding).chain(proofs).chain([liveness]);
    all.collect::<Vec<_>>().join("; ")
}

#[test]
fn no_seed_fails() {
    let profile = Profile::default();
    let mut coverage = Coverage::default();
    let (mut events, mut unpromised) = (0, 0);
    let mut failures = Vec::new();
    for seed in seeds() {
        let run = || swarm::run(seed, &profile);
        let Ok(outcome) = std::panic::catch_unwind(run) else {
            failures.push(format!("seed {seed}: a panic"));
            continue;
        };
        events += outcome.events;
        coverage.merge(&outcome.coverage);
        unpromised += u64::from(outcome.liveness.as_ref().is_some_and(|v| !v.promised));
        if !outcome.is_good() {
            failures.push(format!("seed {seed}: {}", complaint(&outcome)));
        }
    }
    println!("{events} events, {unpromised} seeds without a promise");
    for (what, times) in coverage.counts() {
        println!("{times:>9} {what}");
    }
    assert!(
        failures.is_empty(),
        "{} failed:\n{}",
        failures.len(),
        failures.join("\n")
    );
    let exercised = |word| coverage.counts().any(|(what, _)| what == word);
    for word in [
        "decision leader-elected",
        "action crash done",
        "action partition done",
        "action settle done",
        "message append lost",
        "message append cut-off",
    ] {
        assert!(exercised(word), "no seed exercised {word}");
    }
    let few = (seeds().end - seeds().start) / 50;
    assert!(unpromised <= few, "{unpromised} seeds without a promise");
}

/// Returns the scenario for `seed` with message signatures enabled.
fn signed(seed: u64) -> Scenario {
    let mut scenario = swarm::scenario(seed, &Profile::default());
    let signatures = Setting::Protection(Protection::Signatures);
    scenario.cluster.set(signatures);
    scenario
}

/// `raftworks fuzz --protection signatures` runs the same check with more seeds.
#[test]
fn signatures_convict_nobody_who_is_honest() {
    let mut failures = Vec::new();
    for seed in seeds() {
        let outcome = swarm::play(Arc::new(signed(seed)), seed);
        if !outcome.is_good() {
            failures.push(format!("seed {seed}: {}", complaint(&outcome)));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn signatures_convict_who_votes_twice() {
    let convicts = |seed: &u64| {
        let mut scenario = signed(*seed);
        let rule = Rule::find("one-vote").unwrap();
        scenario.cluster.set(Setting::Rule(rule, false));
        // The second vote is still in flight when the violation is detected, so target another
        // property to keep the run going.
        let goes_on = Some(Property::LogMatching);
        let outcome = swarm::play_for(Arc::new(scenario), *seed, goes_on);
        !outcome.proofs.is_empty() && !outcome.is_good()
    };
    assert!((0..40).any(|seed| convicts(&seed)));
}

/// Gives servers differing settings and slow state machines, without changing the rest of the
/// generated scenario.
fn diversify(cluster: &mut ClusterSettings, seed: u64) {
    let server = |number: u64| ServerId(number % cluster.servers + 1);
    let (one, other) = (server(seed), server(seed / 3));
    let mut all = vec![
        Setting::CheckDisk(seed.is_multiple_of(2)),
        Setting::Apply(seed % 4 * 500),
        Setting::Load(seed % 3 * 50_000),
        Setting::Own(one, Own::Apply(5_000)),
        Setting::Own(other, Own::CheckQuorum(seed.is_multiple_of(5))),
    ];
    if cluster.servers > 2 {
        all.push(Setting::Own(one, Own::Campaign(false)));
    }
    // Leases require the same election timeout on every server.
    if cluster.options.lease_drift_ppm.is_none() {
        let patient = Span::between(300_000, 700_000);
        all.push(Setting::Own(other, Own::ElectionTimeout(patient)));
        all.push(Setting::Own(other, Own::PreVote(seed.is_multiple_of(3))));
    }
    for setting in all {
        cluster.set(setting);
    }
}

#[test]
fn servers_of_different_kinds_keep_every_promise() {
    let (mut failures, mut promised) = (Vec::new(), 0);
    for seed in seeds() {
        let mut scenario = swarm::scenario(seed, &Profile::default());
        diversify(&mut scenario.cluster, seed);
        let outcome = swarm::play(Arc::new(scenario), seed);
        promised += u64::from(outcome.liveness.as_ref().is_some_and(|v| v.promised));
        // There is no liveness verdict if too few of the remaining servers may start elections.
        let recovered = outcome.liveness.as_ref().is_none_or(Verdict::holds);
        if !recovered || !outcome.violations.is_empty() || outcome.finding.is_some() {
            failures.push(format!("seed {seed}: {}", complaint(&outcome)));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
    let half = (seeds().end - seeds().start) / 2;
    assert!(promised >= half, "{promised} seeds with a promise");
}

#[test]
fn a_seed_is_the_same_run_for_ever_and_from_its_text() {
    let profile = Profile::default();
    for seed in 0..10 {
        let outcome = swarm::run(seed, &profile);
        assert_eq!(swarm::run(seed, &profile), outcome);
        let text = swarm::scenario(seed, &profile).to_string();
        let read = Scenario::parse(&text).unwrap_or_else(|error| panic!("{error}\n{text}"));
        let again = swarm::play(Arc::new(read), seed);
        assert_eq!(again.digest, outcome.digest, "{text}");
    }
}

#[test]
fn seeds_differ() {
    let profile = Profile::default();
    let mut sizes: Vec<u64> = (0..60)
        .map(|seed| swarm::scenario(seed, &profile).cluster.servers)
        .collect();
    sizes.sort_unstable();
    sizes.dedup();
    assert!(sizes.len() >= 5, "{sizes:?}");
}
