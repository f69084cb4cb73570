//! The observer that runs the safety checks and counts coverage.

#[cfg(feature = "monitor")]
use raftworks_core::Output;
use raftworks_core::{Entry, Index, Message, ReadKind, Role, ServerId, Snapshot, Term, Time};
use raftworks_sim::external::Capabilities;
#[cfg(feature = "monitor")]
use raftworks_sim::host::{CoreNode, NodeInput, NodeReply};
use raftworks_sim::host::{ExternalNode, host_index};
use raftworks_sim::kv::ApplyResult;
use raftworks_sim::message::MessageInfo;
use raftworks_sim::{
    AbortReason, ClientId, ClusterSettings, Command, Event, Host, Invocation, Observer,
    PendingWrite, ResponseBody, Store,
};

use crate::coverage::Coverage;
use crate::history::History;
use crate::safety::{
    ApplySummary, Checker, CommitFault, Linearizability, ObservedProgress, ObservedState,
    PROPERTIES, Property, Suspicion, Violation,
};

/// The checks that run during every event, and their results so far.
///
/// Pass this to each call that creates or advances a [`World`](raftworks_sim::World), and clone it
/// with the world.
#[derive(Clone, Debug)]
pub struct Checks {
    pub(crate) safety: Checker,
    coverage: Coverage,
    has_forced_reconfiguration: bool,
}

impl Checks {
    /// Creates the checks for a cluster that is about to be created with `settings`.
    pub fn new(settings: &ClusterSettings) -> Checks {
        let initial: Vec<_> = (1..=settings.servers)
            .map(|id| settings.initial_configuration(ServerId(id)))
            .collect();
        Checks {
            safety: Checker::new(&settings.initial_members().into(), initial.iter()),
            coverage: Coverage::default(),
            has_forced_reconfiguration: false,
        }
    }

    /// Returns the property violations found so far.
    pub fn violations(&self) -> &[Violation] {
        self.safety.violations()
    }

    /// Explains why an external node caused the violation at `position` in
    /// [`Checks::violations`], if more is known than the violation itself says.
    pub fn violation_cause(&self, position: usize) -> Option<(CommitFault, &str)> {
        self.safety.cause(position)
    }

    /// Returns warnings about violations that have become possible but have not occurred.
    pub fn warnings(&self) -> &[Violation] {
        self.safety.warnings()
    }

    /// Returns the number of times that `property` has been evaluated. If this is zero, the absence
    /// of violations proves nothing.
    pub fn evaluations(&self, property: Property) -> u64 {
        self.safety.evaluations(property)
    }

    /// Returns the coverage of the run so far.
    pub fn coverage(&self) -> Coverage {
        let mut coverage = self.coverage.clone();
        let evaluations = PROPERTIES
            .iter()
            .map(|&property| self.safety.evaluations(property));
        coverage.set_evaluations(evaluations);
        coverage
    }

    /// Returns the history of client operations and their results.
    pub fn history(&self) -> &History {
        self.safety.history()
    }

    /// Returns the client responses that are inconsistent with the order of the log.
    pub fn suspicions(&self) -> &[Suspicion] {
        self.safety.suspicions()
    }

    /// Checks whether the client history so far is linearizable.
    ///
    /// Searches at most `budget` steps for each key whose responses are inconsistent with the order
    /// of the log.
    pub fn linearizability(&self, budget: u64) -> Linearizability {
        self.safety.linearizability(budget)
    }

    /// Returns whether an external node has reported the success of a command.
    pub fn has_acknowledged_command(&self) -> bool {
        self.safety.acknowledged.is_reported
    }

    /// Returns whether an acknowledged command is neither applied nor known to be lost.
    pub fn awaits_acknowledged_command(&self) -> bool {
        self.safety.acknowledged.has_unapplied()
    }

    /// Returns whether an external node has acknowledged a command, but its loss would be excused,
    /// as it is after a disk has lost durable data.
    pub fn waives_acknowledged_commands(&self) -> bool {
        self.safety.waives_acknowledged_commands()
    }

    /// Returns whether a configuration has been forced on a server.
    pub fn has_forced_reconfiguration(&self) -> bool {
        self.has_forced_reconfiguration
    }
}

#[cfg_attr(
    not(feature = "monitor"),
    expect(unused_variables, reason = "only the monitor needs some parameters")
)]
impl Observer for Checks {
    fn on_cluster_created(&mut self, hosts: &[Host]) {
        for host in hosts {
            self.safety
                .on_first_start(host.id(), host.disk().hard_state(), host.disk().entries());
        }

        for host in hosts {
            self.safety
                .on_restart(host.id(), observed_state(host), host.node().configuration());
            #[cfg(feature = "monitor")]
            self.safety.start_monitor(host, Time(0));
        }
    }

    fn on_host_added(&mut self, host: &Host, now: Time) {
        let configuration = host.node().configuration();
        self.safety.add_server(configuration);
        self.safety
            .on_first_start(host.id(), host.disk().hard_state(), host.disk().entries());
        self.safety
            .on_restart(host.id(), observed_state(host), configuration);
        #[cfg(feature = "monitor")]
        self.safety.start_monitor(host, now);
    }

    fn on_start_aborted(&mut self, reason: &AbortReason) {
        self.safety.end_event(Some(reason));
    }

    fn on_event_started(&mut self, number: u64, time: Time) {
        self.safety.begin_event(number, time);
    }

    fn on_event_finished(&mut self, event: &Event, abort_reason: Option<&AbortReason>) {
        self.safety.end_event(abort_reason);
        self.coverage.record_event(event);
    }

    fn on_role_changed(&mut self, from: Role, to: Role) {
        self.coverage.record_role_change(from, to);
    }

    fn on_timing_changed(&mut self) {
        self.safety.on_timing_changed();
    }

    fn on_attack(&mut self) {
        self.safety.on_attack();
    }

    fn on_forced_reconfiguration(&mut self, server: ServerId) {
        self.has_forced_reconfiguration = true;
        self.safety.on_forced_reconfiguration(server);
    }

    fn on_disk_replaced(&mut self, host: &Host) {
        let disk = host.disk();
        let entries: Vec<Entry<Command>> = if disk.has_stale_log() {
            Vec::new()
        } else {
            disk.entries().cloned().collect()
        };
        let snapshot = disk.snapshot().map(|snapshot| &**snapshot);
        self.safety
            .on_disk_replaced(host.id(), disk.hard_state(), snapshot, &entries);
    }

    fn on_startup_truncation(&mut self, server: ServerId, first: Index) {
        self.safety.on_startup_truncation(server, first);
    }

    fn on_invoke(&mut self, operation: u64, client: ClientId, invocation: &Invocation) {
        let number = self.safety.on_invoke(client, invocation);
        debug_assert_eq!(number, operation, "the history has every operation");
    }

    fn on_request_sent(&mut self, operation: u64, to: ServerId) {
        self.safety.on_request_sent(operation, to);
    }

    fn on_response(&mut self, operation: u64, by: ServerId, response: &ResponseBody) {
        self.safety.on_response(operation, by, response);
    }

    fn on_failure_response(&mut self, operation: u64, by: ServerId) {
        self.safety.on_failure_response(operation, by);
    }

    fn on_abandon(&mut self, operation: u64) {
        self.safety.on_abandon(operation);
    }

    fn on_recovered(&mut self, host: &Host, now: Time) {
        self.safety
            .on_restart(host.id(), observed_state(host), host.node().configuration());
        self.safety
            .on_state_recovered(host.id(), host.disk().applied());
        #[cfg(feature = "monitor")]
        self.safety.start_monitor(host, now);
    }

    fn on_delivered(&mut self, message: &Message<Command>) {
        self.safety.on_delivered(message);
    }

    fn on_read_requested(&mut self, server: ServerId, hosts: &[Host], kind: ReadKind) {
        if is_stale_leader(&hosts[host_index(server)], hosts) {
            self.coverage.record_near_miss(kind);
        }
    }

    #[cfg(feature = "monitor")]
    fn before_input(&mut self, server: ServerId, node: &CoreNode, input: &NodeInput) {
        self.safety.monitor_mut(server).before_input(node, input);
    }

    #[cfg(feature = "monitor")]
    fn after_input(&mut self, server: ServerId, node: &CoreNode, now: Time, reply: &NodeReply) {
        self.safety
            .monitor_mut(server)
            .after_input(node, now, reply);
    }

    fn on_elected(&mut self, leader: ServerId, term: Term) {
        self.safety.on_elected(leader, term);
    }

    #[cfg(feature = "monitor")]
    fn on_polled(&mut self, server: ServerId, node: &CoreNode, output: Option<&Output<Command>>) {
        self.safety.monitor_mut(server).after_poll(node, output);
    }

    fn on_log_changed(
        &mut self,
        server: ServerId,
        term: Term,
        is_leader: bool,
        first: Index,
        entries: &[Entry<Command>],
    ) {
        self.safety
            .on_log_changed(server, term, is_leader, first, entries);
    }

    fn on_log_current(&mut self, host: &Host, led_term: Option<Term>) {
        let node = host.node().core();
        let log = node.log();
        if self.safety.last_log_position(host.id()) == log.last() {
            return;
        }

        let is_still_leader = led_term == Some(node.term()) && node.is_leader();
        let base = log.base().index;
        let entries =
            (base.next().0..=log.last().index.0).filter_map(|index| log.get(Index(index)));
        self.safety
            .resync_log(host.id(), node.term(), is_still_leader, base, entries);
    }

    fn on_write_completed(&mut self, server: ServerId, write: &PendingWrite) {
        self.safety.on_write_completed(server, write);
    }

    fn on_sent(&mut self, message: &Message<Command>) {
        self.safety.on_sent(message);
    }

    fn on_applied(
        &mut self,
        server: ServerId,
        entry: &Entry<Command>,
        result: Option<&ApplyResult>,
        store: &Store,
    ) {
        let summary = result.map_or_default(ApplySummary::from);
        self.safety
            .on_applied(server, entry, summary, store.digest());
    }

    fn on_snapshot_taken(&mut self, server: ServerId, snapshot: &Snapshot, digest: u64) {
        self.safety.on_snapshot_taken(server, snapshot, digest);
    }

    fn on_snapshot_installed(&mut self, server: ServerId, snapshot: &Snapshot) {
        self.safety.on_snapshot_installed(server, snapshot);
    }

    fn on_snapshot_restored(&mut self, server: ServerId, snapshot: &Snapshot, digest: u64) {
        self.safety.on_snapshot_restored(server, snapshot, digest);
    }

    fn on_step_finished(&mut self, server: ServerId, hosts: &[Host], settings: &ClusterSettings) {
        let host = &hosts[host_index(server)];
        let node = host.node().core();
        let followers = node
            .followers()
            .map(|progress| ObservedProgress::from(&progress));
        self.safety.observe(
            server,
            observed_state(host),
            node.configuration(),
            followers,
        );

        // The core promises nothing once a rule has been disabled.
        #[cfg(feature = "monitor")]
        if settings.options.rules.never_disabled() {
            self.safety.check_promises(host, hosts);
        }
    }

    #[cfg(feature = "monitor")]
    fn on_api_used(&mut self, server: ServerId, item: &'static str, holds: bool) {
        self.safety.check_contract(server, item, holds);
    }

    #[cfg(feature = "monitor")]
    fn on_state_sampled(&mut self, host: &Host, is_thorough: bool) {
        self.safety.check_api(host, is_thorough);
    }

    #[cfg(feature = "monitor")]
    fn on_write_sampled(&mut self, host: &Host, settings: &ClusterSettings) {
        self.safety.check_crash_recovery(host, settings);
    }

    fn on_external_cluster(&mut self, capabilities: Capabilities) {
        self.safety.set_external(capabilities);
    }

    fn on_external_stop(&mut self, server: ServerId) {
        self.safety.on_external_stop(server);
    }

    fn on_external_start(&mut self, node: &ExternalNode, is_bootstrap: bool) {
        self.safety.on_external_start(node, is_bootstrap);
    }

    fn on_external_delivery(
        &mut self,
        from: ServerId,
        to: ServerId,
        info: MessageInfo,
        sequence: u64,
    ) {
        self.safety.merge_message_clock(to, sequence);
        self.safety.on_external_delivery(from, to, info);
    }

    fn on_external_report(&mut self, node: &ExternalNode, first: Option<Index>) {
        self.safety.on_external_report(node, first);
    }

    fn on_external_write(&mut self, server: ServerId, write: &PendingWrite) {
        self.safety.on_external_write(server, write);
    }

    fn on_external_snapshot_durable(&mut self, node: &ExternalNode) {
        self.safety.on_external_snapshot_durable(node);
    }

    fn on_external_send(&mut self, from: ServerId, to: ServerId, info: MessageInfo) {
        self.safety.on_external_send(from, to, info);
    }

    fn on_external_apply(
        &mut self,
        node: &ExternalNode,
        entry: &Entry<Command>,
        result: Option<&ApplyResult>,
        store: &Store,
    ) {
        let summary = result.map_or_default(ApplySummary::from);
        self.safety
            .on_external_apply(node, entry, summary, store.digest());
    }

    fn on_external_command_applied(&mut self, command: u64) {
        self.safety.on_external_command_applied(command);
    }

    fn on_external_acknowledge(&mut self, server: ServerId, command: u64, requests: u64) {
        self.safety.acknowledged.add(server, command, requests);
    }

    fn on_external_read(
        &mut self,
        server: ServerId,
        arrived_at: Time,
        sent_before: u64,
        has_leases: bool,
    ) {
        // Only the library knows how long its lease lasts, so such reads are left to
        // Linearizability.
        if !has_leases {
            self.safety
                .on_external_read(server, arrived_at, sent_before);
        }
    }

    fn on_external_restore(&mut self, node: &ExternalNode, previous: Index, index: Index) {
        self.safety.on_external_restore(node, previous, index);
    }

    fn on_external_step_finished(&mut self, node: &ExternalNode) {
        self.safety.on_external_step_finished(node);
    }
}

#[inline]
fn observed_state(host: &Host) -> ObservedState {
    let node = host.node().core();
    ObservedState {
        term: node.term(),
        voted_for: node.voted_for(),
        role: node.role(),
        commit: node.commit_index(),
        applied: node.last_applied(),
        last: node.log().last().index,
        configuration: node.configuration_index(),
    }
}

/// Returns whether `host` considers itself leader, although a leader of a higher term has committed
/// more entries.
fn is_stale_leader(host: &Host, hosts: &[Host]) -> bool {
    let supersedes = |other: &Host| {
        other.is_leader()
            && other.node().term() > host.node().term()
            && other.node().commit_index() > host.node().commit_index()
    };
    host.is_leader() && hosts.iter().any(supersedes)
}
