//! Cluster settings: size, initial members, timeouts, latencies and Raft options.
//!
//! [`ClusterSettings`] describes a cluster at time zero. A [`Setting`] changes one option or
//! timeout, either before a run or during it.
//!
//! ```
//! use raftworks_sim::{ClusterSettings, Setting};
//!
//! let mut settings = ClusterSettings::default();
//! settings.set(Setting::PreVote(true));
//! assert_eq!(settings.changed_options(), [Setting::PreVote(true)]);
//! ```

mod client;
mod initial_log;
mod limit;
mod link;
mod protection;
mod rule;
mod server;

pub use client::{ClientSettings, KeyDistribution, MAX_KEYS};
pub use initial_log::{INITIAL_KEY, InitialLog};
pub use limit::{LIMITS, ResourceLimit};
pub use link::{LinkChange, LinkSettings};
pub use protection::{PROTECTIONS, Protection};
pub use rule::{Rule, Rules};
pub use server::ServerOverride;

use raftworks_core::{Backoff, Configuration, ConfigurationError, Members, Quorums, ServerId};

use crate::rng::DelayDistribution;

/// The maximum number of servers in a scenario.
pub const MAX_SERVERS: u64 = 100;

/// The applications that can run both with Raft and, for comparison, without it.
///
/// While one is selected, latency and loss are keyed by link and time instead of by message, so
/// that both versions see the same network conditions.
pub const APPLICATIONS: [&str; 3] = ["bank", "likes", "seats"];

/// The description of a cluster at time zero.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ClusterSettings {
    /// The number of servers. Their IDs are consecutive, starting at 1.
    pub servers: u64,
    /// The initial members, or `None` to make every server a voter.
    pub members: Option<MemberSettings>,
    /// The Raft options.
    pub options: Options,
    /// The range from which election timeouts are chosen.
    pub election_timeout: DelayDistribution,
    /// The heartbeat interval, in microseconds.
    pub heartbeat_us: u64,
    /// The initial settings of every link.
    pub link: LinkSettings,
    /// Whether random latency lets a message overtake earlier ones on its link. It always does if
    /// the servers run an external implementation.
    pub reorder: bool,
    /// The latency of disk writes.
    pub disk: DelayDistribution,
    /// The clients that generate a workload automatically.
    pub clients: Vec<ClientSettings>,
    /// The initial logs. A server without one starts with an empty log.
    pub logs: Vec<InitialLog>,
    /// The application that the clients run, if any: one of
    /// [`APPLICATIONS`].
    pub application: Option<&'static str>,
}

impl Default for ClusterSettings {
    /// Returns five servers with the paper's timeouts, a round-trip time of about 20 ms, fast
    /// disks, no faults and no clients.
    fn default() -> Self {
        ClusterSettings {
            servers: 5,
            members: None,
            options: Options::default(),
            election_timeout: DelayDistribution::between(150_000, 300_000),
            heartbeat_us: 50_000,
            link: LinkSettings::default(),
            reorder: false,
            disk: DelayDistribution::between(500, 2_000),
            clients: Vec::new(),
            logs: Vec::new(),
            application: None,
        }
    }
}

impl ClusterSettings {
    /// Applies `setting`, replacing its previous value.
    pub fn set(&mut self, setting: Setting) {
        let options = &mut self.options;
        match setting {
            Setting::PreVote(on) => options.pre_vote = on,
            Setting::CheckQuorum(on) => options.check_quorum = on,
            Setting::Stickiness(on) => options.stickiness = on,
            Setting::CatchUp(on) => options.catch_up = on,
            Setting::Lease(drift) => options.lease_drift_ppm = drift,
            Setting::Backoff(backoff) => options.backoff = backoff,
            Setting::Batch(entries) => options.batch = entries,
            Setting::Window(messages) => options.window = messages,
            Setting::Snapshots(every) => options.snapshot_every = every,
            Setting::Trailing(entries) => options.trailing = entries,
            Setting::Chunk(bytes) => options.chunk_bytes = bytes,
            Setting::ReadTimeout(us) => options.read_timeout_us = Some(us),
            Setting::Limit(limit, max) => {
                options.limits.retain(|(other, _)| *other != limit);
                options.limits.push((limit, max));
            }
            Setting::Apply(us) => options.apply_latency.apply_us = us,
            Setting::Load(us) => options.apply_latency.load_us = us,
            Setting::PollDelay(us) => options.poll_delay_us = us,
            Setting::ApiFuzzing(on) => options.api_fuzzing = on,
            Setting::Override(server, custom) => options.set_override(server, custom),
            Setting::Rule(rule, on) => options.rules.set_enabled(rule, on),
            Setting::Protection(protection) => options.protection = protection,
            Setting::ElectionTimeout(timeout) => self.election_timeout = timeout,
            Setting::Heartbeat(us) => self.heartbeat_us = us,
        }
    }

    /// Returns the options that differ from their defaults, followed by the disabled rules.
    /// Excludes the cluster-wide election timeout and heartbeat interval.
    pub fn changed_options(&self) -> Vec<Setting> {
        let defaults = ClusterSettings::default().all_options();
        let mut changed = self.all_options();
        changed.retain(|setting| !defaults.contains(setting));

        for rule in self.options.rules.disabled() {
            changed.push(Setting::Rule(rule, false));
        }
        changed
    }

    /// Returns the current value of every option. Limits are included only if overridden.
    pub fn all_options(&self) -> Vec<Setting> {
        let options = &self.options;
        let mut all = vec![
            Setting::PreVote(options.pre_vote),
            Setting::CheckQuorum(options.check_quorum),
            Setting::Stickiness(options.stickiness),
            Setting::CatchUp(options.catch_up),
            Setting::Lease(options.lease_drift_ppm),
            Setting::Backoff(options.backoff),
            Setting::Batch(options.batch),
            Setting::Window(options.window),
            Setting::Snapshots(options.snapshot_every),
            Setting::Trailing(options.trailing),
            Setting::Chunk(options.chunk_bytes),
            Setting::Apply(options.apply_latency.apply_us),
            Setting::Load(options.apply_latency.load_us),
            Setting::PollDelay(options.poll_delay_us),
            Setting::ApiFuzzing(options.api_fuzzing),
            Setting::Protection(options.protection),
        ];

        all.extend(options.read_timeout_us.map(Setting::ReadTimeout));
        for &(limit, max) in &options.limits {
            all.push(Setting::Limit(limit, max));
        }
        for &(server, custom) in &options.overrides {
            all.push(Setting::Override(server, custom));
        }
        all
    }

    /// Returns the value of `limit` if it has been overridden.
    pub fn limit_override(&self, limit: ResourceLimit) -> Option<u64> {
        self.options
            .limits
            .iter()
            .find(|(other, _)| *other == limit)
            .map(|&(_, max)| max)
    }

    /// Returns the cluster's initial members.
    ///
    /// # Panics
    ///
    /// Panics if `members` is invalid, or if there are no servers.
    pub fn initial_members(&self) -> Members {
        let members = match &self.members {
            Some(members) => members.build(),
            None => Members::new((1..=self.servers).map(ServerId).collect()),
        };
        members.expect("the initial members form a configuration")
    }

    /// Returns the configuration that a server starts with. It has no members if the server joins
    /// later.
    pub fn initial_configuration(&self, id: ServerId) -> Configuration {
        let members = self.initial_members();
        if members.contains(id) {
            Configuration::from(members)
        } else {
            Configuration::joining()
        }
    }
}

/// The members of a configuration, before validation.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct MemberSettings {
    /// The voters.
    pub voters: Vec<ServerId>,
    /// The learners, which receive the log but do not vote.
    pub learners: Vec<ServerId>,
    /// The quorum sizes, or `None` for majorities.
    pub quorums: Option<Quorums>,
}

impl MemberSettings {
    /// Builds the validated [`Members`].
    ///
    /// # Errors
    ///
    /// Returns an error if the servers and quorum sizes do not form a valid configuration.
    pub fn build(&self) -> Result<Members, ConfigurationError> {
        let members = Members::new(self.voters.clone())?.with_learners(self.learners.clone())?;
        match self.quorums {
            Some(quorums) => members.with_quorums(quorums),
            None => Ok(members),
        }
    }
}

/// Raft extensions and tuning options for a cluster.
#[derive(Clone, PartialEq, Eq, Debug)]
// The flags are independent of each other.
#[allow(clippy::struct_excessive_bools)]
pub struct Options {
    /// Whether servers run a pre-vote before each election (dissertation §9.6).
    pub pre_vote: bool,
    /// Whether a leader steps down when it loses contact with a quorum (dissertation §6.2).
    pub check_quorum: bool,
    /// Whether servers refuse votes while they have a live leader (dissertation §4.2.3).
    pub stickiness: bool,
    /// Whether new voters must first catch up as learners (dissertation §4.2.1).
    pub catch_up: bool,
    /// The maximum clock drift assumed by lease reads, in parts per million, or `None` to disable
    /// leases (dissertation §6.4.1).
    pub lease_drift_ppm: Option<u32>,
    /// The backoff strategy for candidates' election timeouts.
    pub backoff: Backoff,
    /// The maximum number of entries per message.
    pub batch: u64,
    /// The maximum number of unacknowledged messages with entries, per follower.
    pub window: u32,
    /// The number of applied entries between automatic snapshots, or `None` to disable them.
    pub snapshot_every: Option<u64>,
    /// The number of entries to keep in the log although a snapshot covers them.
    pub trailing: u64,
    /// The maximum size of a snapshot chunk, in bytes.
    pub chunk_bytes: u64,
    /// The time after which a pending read is refused, in microseconds. Defaults to the maximum
    /// election timeout.
    pub read_timeout_us: Option<u64>,
    /// Overrides of the default resource limits.
    pub limits: Vec<(ResourceLimit, u64)>,
    /// The latency of the state machines.
    pub apply_latency: ApplyLatency,
    /// The maximum time from an input until the server is polled for its outputs, in microseconds.
    /// Inputs that arrive in the meantime are batched.
    pub poll_delay_us: u64,
    /// Whether hosts use the freedoms of the core's API at random, and check its results.
    pub api_fuzzing: bool,
    /// Per-server overrides of cluster-wide settings.
    pub overrides: Vec<(ServerId, ServerOverride)>,
    /// The Raft rules that are disabled. With any rule disabled, Raft's guarantees no longer apply.
    pub rules: Rules,
    /// The transport protection for messages between servers.
    pub protection: Protection,
}

impl Options {
    fn set_override(&mut self, server: ServerId, custom: ServerOverride) {
        self.overrides
            .retain(|&(id, earlier)| id != server || !custom.replaces(earlier));
        self.overrides.push((server, custom));

        if let ServerOverride::Rule(rule, false) = custom {
            self.rules.mark_disabled_on_one_server(rule);
        }
    }
}

impl Default for Options {
    /// Returns the options for basic Raft, as described in the paper.
    fn default() -> Self {
        Options {
            pre_vote: false,
            check_quorum: false,
            stickiness: false,
            catch_up: true,
            lease_drift_ppm: None,
            backoff: Backoff::Redraw,
            batch: 64,
            window: 64,
            snapshot_every: None,
            trailing: 0,
            chunk_bytes: 256,
            read_timeout_us: None,
            limits: Vec::new(),
            apply_latency: ApplyLatency::default(),
            poll_delay_us: 0,
            api_fuzzing: false,
            overrides: Vec::new(),
            rules: Rules::default(),
            protection: Protection::Off,
        }
    }
}

/// The simulated latency of a state machine.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct ApplyLatency {
    /// The time to apply one entry, in microseconds.
    pub apply_us: u64,
    /// The time to load a snapshot, in microseconds.
    pub load_us: u64,
}

/// A new value for one option or timeout.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Setting {
    /// Sets [`Options::pre_vote`].
    PreVote(bool),
    /// Sets [`Options::check_quorum`].
    CheckQuorum(bool),
    /// Sets [`Options::stickiness`].
    Stickiness(bool),
    /// Sets [`Options::catch_up`].
    CatchUp(bool),
    /// Sets [`Options::lease_drift_ppm`].
    Lease(Option<u32>),
    /// Sets [`Options::backoff`].
    Backoff(Backoff),
    /// Sets [`Options::batch`].
    Batch(u64),
    /// Sets [`Options::window`].
    Window(u32),
    /// Sets [`Options::snapshot_every`].
    Snapshots(Option<u64>),
    /// Sets [`Options::trailing`].
    Trailing(u64),
    /// Sets [`Options::chunk_bytes`].
    Chunk(u64),
    /// Sets [`Options::read_timeout_us`].
    ReadTimeout(u64),
    /// Sets one of [`Options::limits`].
    Limit(ResourceLimit, u64),
    /// Sets [`ApplyLatency::apply_us`] for all servers.
    Apply(u64),
    /// Sets [`ApplyLatency::load_us`] for all servers.
    Load(u64),
    /// Sets [`Options::poll_delay_us`].
    PollDelay(u64),
    /// Sets [`Options::api_fuzzing`].
    ApiFuzzing(bool),
    /// Sets one of [`Options::overrides`].
    Override(ServerId, ServerOverride),
    /// Enables (`true`) or disables one of [`Options::rules`].
    Rule(Rule, bool),
    /// Sets [`Options::protection`].
    Protection(Protection),
    /// Sets [`ClusterSettings::election_timeout`].
    ElectionTimeout(DelayDistribution),
    /// Sets [`ClusterSettings::heartbeat_us`].
    Heartbeat(u64),
}
