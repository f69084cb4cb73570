//! Built-in scenarios for comparing Raft with CRDTs. There is one for each example application,
//! such as a shopping cart or a bank. A scenario can be adapted to the servers, links and timeouts
//! of the user's cluster.

use std::sync::Arc;

use raftworks_scenario::{Directive, ParseError, Scenario, ScenarioWorld, Schedule};
use raftworks_sim::world::InitialLink;
use raftworks_sim::{
    Action, ClusterSettings, DelayDistribution, LinkChange, LinkSettings, Options, Rules, Selector,
    ServerId, Time,
};

use super::{APPS, ExampleApp};

/// Maximum election timeout that the built-in scenarios allow for.
const BASE_ELECTION_TIMEOUT_US: u64 = 300_000;
/// Maximum factor by which a scenario is slowed down for a cluster with longer election timeouts.
const MAX_TIME_SCALE: u64 = 100;

impl ExampleApp {
    /// Returns the source text of the application's built-in scenario.
    pub fn scenario_text(self) -> &'static str {
        let name = match self {
            ExampleApp::Cart => "cart",
            ExampleApp::Likes => "likes",
            ExampleApp::Bank => "bank",
            ExampleApp::Seats => "seats",
            ExampleApp::Name => "name",
            ExampleApp::Configuration => "configuration",
        };
        raftworks_builtin_scenarios::CRDT
            .get(name)
            .unwrap_or_default()
    }

    /// Parses the application's built-in scenario.
    pub fn scenario(self) -> Result<Arc<Scenario>, ParseError> {
        Scenario::parse(self.scenario_text()).map(Arc::new)
    }

    /// Returns the application that `scenario` selects, if any.
    pub fn from_scenario(scenario: &Scenario) -> Option<ExampleApp> {
        let name = scenario.cluster.application?;
        APPS.iter()
            .find(|entry| entry.0 == name)
            .map(|entry| entry.1)
    }

    /// Adapts the built-in scenario to the voters of `world`, with their current links, disks,
    /// timeouts and options.
    ///
    /// Returns `None` if there are fewer than three voters, because there is then no minority to
    /// partition off.
    pub fn adapt_to(self, world: &ScenarioWorld) -> Option<Scenario> {
        let voters = world.resolve(&Selector::Voters);
        let servers = Some(voters.len() as u64).filter(|count| *count >= 3)?;
        let mut scenario = Scenario::parse(self.scenario_text()).ok()?;
        let settings = world.settings().clone();
        let time_scale = settings
            .election_timeout
            .max_us
            .div_ceil(BASE_ELECTION_TIMEOUT_US)
            .clamp(1, MAX_TIME_SCALE);
        let minority = (servers - 1) / 2;
        for client in &mut scenario.cluster.clients {
            let DelayDistribution { min_us, max_us, .. } = client.think_time;
            client.think_time =
                DelayDistribution::between(min_us * time_scale, max_us * time_scale);
            client.timeout_us *= time_scale;
            // Keep each client on its side of the partition, which is `1 2 | 3 4 5` in the built-in
            // scenarios.
            client.colocated_with = client.colocated_with.map(|ServerId(id)| match id {
                ..=2 => ServerId(id.min(minority)),
                _ => ServerId((minority + id - 2).min(servers)),
            });
        }
        for step in &mut scenario.steps {
            if let Schedule::At(time) = &mut step.when {
                time.0 *= time_scale;
            }
            if let Directive::Act(Action::Partition(sides, _)) = &mut step.directive {
                let both = [1..=minority, minority + 1..=servers];
                *sides = both.map(|side| side.map(server).collect()).into();
            }
        }
        scenario.until = Time(scenario.until.0 * time_scale);
        scenario.links = links(world, &voters);
        scenario.cluster = ClusterSettings {
            servers,
            options: Options {
                // Drop per-server settings because the servers are renumbered, and enable all rules
                // because the comparison is with correct Raft.
                overrides: Vec::new(),
                rules: Rules::default(),
                ..settings.options
            },
            election_timeout: settings.election_timeout,
            heartbeat_us: settings.heartbeat_us,
            link: settings.link,
            disk: settings.disk,
            ..scenario.cluster
        };
        // Round-trip through text, so that a shared link reproduces exactly this scenario.
        Scenario::parse(&scenario.to_string()).ok()
    }
}

fn server(id: u64) -> Selector {
    Selector::Server(ServerId(id))
}

/// Returns the links between `servers` that differ from the default, with the servers renumbered
/// from 1.
fn links(world: &ScenarioWorld, servers: &[ServerId]) -> Vec<InitialLink> {
    let numbered = || servers.iter().copied().zip(1..);
    let pairs = numbered().flat_map(|from| numbered().map(move |to| (from, to)));
    let initial = |((a, from), (b, to))| {
        let change = link_overrides(world.settings().link, world.link(a, b)?.settings);
        let (from, to) = (server(from), server(to));
        (change != LinkChange::default()).then_some(InitialLink { from, to, change })
    };
    let mut links: Vec<InitialLink> = pairs.filter_map(initial).collect();
    let all_equal = links.iter().all(|link| link.change == links[0].change);
    if all_equal && links.len() == servers.len() * (servers.len() - 1) {
        links.truncate(1);
        (links[0].from, links[0].to) = (Selector::All, Selector::All);
    }
    links
}

fn link_overrides(default: LinkSettings, actual: LinkSettings) -> LinkChange {
    fn of<T: PartialEq>(both: [LinkSettings; 2], field: fn(LinkSettings) -> T) -> Option<T> {
        let [default, actual] = both.map(field);
        (default != actual).then_some(actual)
    }
    let both = [default, actual];
    LinkChange {
        latency: of(both, |link| link.latency),
        loss_ppm: of(both, |link| link.loss_ppm),
        duplicate_ppm: of(both, |link| link.duplicate_ppm),
        corrupt_ppm: of(both, |link| link.corrupt_ppm),
        jitter_us: of(both, |link| link.jitter_us),
        stragglers: of(both, |link| (link.straggler_ppm, link.straggler)),
        bandwidth: of(both, |link| link.bandwidth),
        capacity: of(both, |link| link.capacity),
    }
}
