//! Generates the runs whose statements are checked.
//!
//! Half are the fuzzer's own scenarios. The others start from a plain cluster, as a user would.
//! Both get a few lasting faults and settings, including those that the fuzzer avoids because Raft
//! does not tolerate them.

use raftworks_fuzz::{SwarmProfile, swarm};
use raftworks_scenario::{Scenario, ScenarioStep, ScenarioWorld, parse_action};
use raftworks_sim::{Action, Rule, SplitMix64, Time};

/// A source of random choices.
pub(crate) struct Rng(SplitMix64);

impl Rng {
    pub(crate) fn new(seed: u64) -> Rng {
        Rng(SplitMix64::new(seed))
    }

    pub(crate) fn between(&mut self, min: u64, max: u64) -> u64 {
        self.0.between(min, max)
    }

    /// Returns one of the `;`-separated `choices`.
    pub(crate) fn pick<'a>(&mut self, choices: &'a str) -> &'a str {
        let choices: Vec<&str> = choices.split(';').collect();
        choices[self.between(0, choices.len() as u64 - 1) as usize].trim()
    }
}

/// Each line of a plain cluster is one of these choices, which may be empty.
const SETTINGS: &[&str] = &[
    ";;;;latency 1ms; latency 20ms..60ms; latency 5ms~20ms; latency 200ms..250ms",
    ";;;;;election-timeout 1s..2s; election-timeout 200ms; election-timeout 60ms..90ms",
    ";;;;;;disk 10ms..40ms; disk 400ms",
    ";;;;;loss 2%; loss 30%; loss 80%",
    ";client pause 50ms; client every 20ms reads 30% cas 10%; client reads 50% lease",
    ";option pre-vote on",
    ";option check-quorum on",
    ";;;option stickiness on; option lease drift 1%",
    ";;;option snapshots 5; option limit log-entries 20; option limit uncommitted-entries 2",
    ";;;;;option backoff exponential; option backoff candidates 23ms..46ms",
    ";;;;;;option apply 30ms; option protection encryption; server 1 campaign off",
];

const MEMBERS: &str = "servers 1; servers 2; servers 3; servers 3; servers 4; servers 5; servers 5; \
    servers 7; servers 4\nmembers 1 2 3 learners 4; servers 5\nmembers 1 2 3; \
    servers 5\nmembers 1 2 3 4 5 quorums 4 2";

/// Actions, in which `A` and `B` stand for servers and `S` for a selector. `+` joins simultaneous
/// actions.
const ACTIONS: &str = "crash S; crash S; crash A; crash leader; pause S; restart down; heal; \
    isolate S; isolate leader; partition A B | rest; cut A -> B; cut A -> B + cut B -> A; \
    cut S -> leader; cut leader -> S; bridge A; chain; ring; clog S -> all; \
    flap S -> all every 400ms up 30%; set S -> all loss 100%; set all -> S loss 100%; \
    set all -> all loss 70%; set all -> all corrupt 90%; set S -> all latency 400ms; \
    set all -> all bandwidth 300; set all -> all capacity 1; set all -> all jitter 300ms; \
    disk S stuck; disk S full; disk S latency 320ms; disk S latency 2s; disk S failing; \
    disk leader stuck; disk leader full; disk A corrupt + crash A; disk S lying; \
    wipe A + restart A; slow S 80ms; clock S rate 0%; clock S rate 500%; clock S back 10s; \
    switch server A campaign off + switch server B campaign off; switch limit log-entries 3; switch limit command-bytes 1; wipe A; \
    switch limit messages-per-second 2; switch election-timeout 55ms..60ms; switch apply 1s; \
    transfer A; crash A + transfer A; remove A; remove leader; add learner A; add voter A; \
    reconfigure A stay; snapshot all; write x=1; write x=2 to A; read x to A; cas y nothing 1; \
    crash followers + force members A on A; isolate A + force members A on A; \
    forge append from A to B in term 99; steal-keys A; switch rule R off";

/// Returns one or more random actions for a cluster of this many servers.
fn actions(rng: &mut Rng, servers: u64) -> Vec<Action> {
    let (a, b) = (rng.between(1, servers), rng.between(1, servers));
    let rules = Rule::all();
    let rule = rules[rng.between(0, rules.len() as u64 - 1) as usize];
    let selector = rng.pick("A; A; A B; leader; followers; majority; minority; all");

    let text = rng
        .pick(ACTIONS)
        .replace('S', selector)
        .replace('R', rule.name())
        .replace('A', &a.to_string())
        .replace('B', &b.to_string());
    let parse =
        |text: &str| parse_action(text.trim()).unwrap_or_else(|error| panic!("{text}: {error}"));
    text.split('+').map(parse).collect()
}

/// Returns actions that a user might try next.
pub(crate) fn action(rng: &mut Rng, world: &ScenarioWorld) -> Vec<Action> {
    actions(rng, world.hosts().len() as u64)
}

/// Returns the scenario for `seed`, and the time up to which to check it.
pub(crate) fn generate(seed: u64, rng: &mut Rng) -> (Scenario, Time) {
    let (mut scenario, until_us, faults) = if seed.is_multiple_of(2) {
        let profile = SwarmProfile {
            chaos_us: 3_000_000,
            ..SwarmProfile::default()
        };
        let scenario = swarm::scenario(seed, &profile);
        let until_us = scenario.until.0.min(profile.chaos_us);
        (scenario, until_us, rng.between(0, 3).saturating_sub(1))
    } else {
        let mut lines = vec![rng.pick(MEMBERS)];
        lines.extend(SETTINGS.iter().map(|choices| rng.pick(choices)));
        let scenario = Scenario::parse(&lines.join("\n")).unwrap();
        let until_us = 14 * scenario.cluster.election_timeout.max_us;
        (scenario, until_us, rng.between(1, 4))
    };

    for _ in 0..faults {
        let at = Time(rng.between(until_us / 8, until_us * 2 / 3));
        for action in actions(rng, scenario.cluster.servers) {
            scenario.steps.push(ScenarioStep::at(at, action));
        }
    }
    (scenario, Time(until_us))
}

/// Adds one or two servers to `scenario`, and a disturbance at about the same time.
pub(crate) fn add_servers(scenario: &mut Scenario, until: Time, rng: &mut Rng) {
    let at = Time(rng.between(0, until.0 * 2 / 3));
    let added = rng.between(1, 2);
    for _ in 0..added {
        scenario.steps.push(ScenarioStep::at(at, Action::AddServer));
    }

    let later = at.after_us(rng.between(0, 4 * scenario.cluster.heartbeat_us));
    for action in actions(rng, scenario.cluster.servers + added) {
        scenario.steps.push(ScenarioStep::at(later, action));
    }
}
