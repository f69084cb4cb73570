//! Built-in demonstration scenario for each application, and its adaptation to other clusters.

use std::sync::Arc;

use raftworks_sim::scenario::{InitialLink, Order, ParseError, When};
use raftworks_sim::{
    Action, ClusterSettings, LinkChange, LinkSettings, Options, Rules, Scenario, Selector,
    ServerId, Span, Time, World,
};

use super::{APPS, App};

/// Maximum election timeout that the built-in scenarios allow for.
const TIMEOUT_US: u64 = 300_000;
/// Maximum factor by which a scenario is slowed down for a cluster with longer election timeouts.
const MOST_STRETCH: u64 = 100;

impl App {
    /// Returns the source text of the application's built-in scenario.
    pub fn text(self) -> &'static str {
        let name = match self {
            App::Cart => "cart",
            App::Likes => "likes",
            App::Bank => "bank",
            App::Seats => "seats",
            App::Name => "name",
            App::Configuration => "configuration",
        };
        raftworks_scenarios::WORLDS.get(name).unwrap_or_default()
    }

    /// Parses the application's built-in scenario.
    pub fn scenario(self) -> Result<Arc<Scenario>, ParseError> {
        Scenario::parse(self.text()).map(Arc::new)
    }

    /// Returns the application that `scenario` selects, if any.
    pub fn of(scenario: &Scenario) -> Option<App> {
        let name = scenario.cluster.application?;
        APPS.iter().find(|it| it.0 == name).map(|it| it.1)
    }

    /// Adapts the built-in scenario to the voters of `world`, with their current links, disks,
    /// timeouts and options.
    ///
    /// Returns `None` if there are fewer than three voters, because there is then no minority to
    /// partition off.
    pub fn on(self, world: &World) -> Option<Scenario> {
        let voters = world.resolve(&Selector::Voters);
        let servers = Some(voters.len() as u64).filter(|count| *count >= 3)?;
        let mut scenario = Scenario::parse(self.text()).ok()?;
        let own = world.settings().clone();
        let stretch = own
            .election_timeout
            .max_us
            .div_ceil(TIMEOUT_US)
            .clamp(1, MOST_STRETCH);
        let minority = (servers - 1) / 2;
        for client in &mut scenario.cluster.clients {
            let Span { min_us, max_us, .. } = client.pause;
            client.pause = Span::between(min_us * stretch, max_us * stretch);
            client.timeout_us *= stretch;
            // Keep each client on its side of the partition, which is `1 2 | 3 4 5` in the built-in
            // scenarios.
            client.near = client.near.map(|ServerId(id)| match id {
                ..=2 => ServerId(id.min(minority)),
                _ => ServerId((minority + id - 2).min(servers)),
            });
        }
        for step in &mut scenario.steps {
            if let When::At(time) = &mut step.when {
                time.0 *= stretch;
            }
            if let Order::Act(Action::Partition(sides)) = &mut step.order {
                let both = [1..=minority, minority + 1..=servers];
                *sides = both.map(|side| side.map(server).collect()).into();
            }
        }
        scenario.until = Time(scenario.until.0 * stretch);
        scenario.links = links(world, &voters);
        scenario.cluster = ClusterSettings {
            servers,
            options: Options {
                // Drop per-server settings because the servers are renumbered, and enable all rules
                // because the comparison is with correct Raft.
                priorities: Vec::new(),
                own: Vec::new(),
                rules: Rules::default(),
                ..own.options
            },
            election_timeout: own.election_timeout,
            heartbeat_us: own.heartbeat_us,
            link: own.link,
            disk: own.disk,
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
fn links(world: &World, servers: &[ServerId]) -> Vec<InitialLink> {
    let numbered = || servers.iter().copied().zip(1..);
    let pairs = numbered().flat_map(|from| numbered().map(move |to| (from, to)));
    let initial = |((a, from), (b, to))| {
        let change = difference(world.settings().link, world.link(a, b)?.settings);
        let (from, to) = (server(from), server(to));
        (change != LinkChange::default()).then_some(InitialLink { from, to, change })
    };
    let mut links: Vec<InitialLink> = pairs.filter_map(initial).collect();
    let are_alike = links.iter().all(|link| link.change == links[0].change);
    if are_alike && links.len() == servers.len() * (servers.len() - 1) {
        links.truncate(1);
        (links[0].from, links[0].to) = (Selector::All, Selector::All);
    }
    links
}

fn difference(usual: LinkSettings, own: LinkSettings) -> LinkChange {
    fn of<T: PartialEq>(both: [LinkSettings; 2], field: fn(LinkSettings) -> T) -> Option<T> {
        let [usual, own] = both.map(field);
        (usual != own).then_some(own)
    }
    let both = [usual, own];
    LinkChange {
        latency: of(both, |it| it.latency),
        loss_ppm: of(both, |it| it.loss_ppm),
        duplicate_ppm: of(both, |it| it.duplicate_ppm),
        corrupt_ppm: of(both, |it| it.corrupt_ppm),
        jitter_us: of(both, |it| it.jitter_us),
        stragglers: of(both, |it| (it.straggler_ppm, it.straggler)),
        bandwidth: of(both, |it| it.bandwidth),
        capacity: of(both, |it| it.capacity),
    }
}
