//! An adapter for our own core. Its rules can be disabled, which makes it a source of known bugs.

mod describe;
mod storage;

use std::collections::BTreeMap;

use raftworks_core::{
    Config, Configuration, Index, Leave, Members, Message, Output, ReadId, ReadKind, Server,
    ServerId, Time, WriteId,
};
use raftworks_harness::{
    Adapter, Capabilities, Change, EntryInfo, Input, Io, MembershipModel, MessageInfo, RaftNode,
    Setup, Status,
};
use raftworks_scenario::Scenario;
use raftworks_sim::external::External;
use raftworks_sim::{ClusterSettings, Rules};

use self::storage::{Record, Storage};

/// A command from the simulator.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Command(u64);

impl raftworks_core::Command for Command {
    fn size_bytes(&self) -> u64 {
        8
    }
}

pub(crate) struct CoreNode {
    server: Server<Command, ()>,
    storage: Storage,
    /// The simulator's number for each pending read.
    reads: BTreeMap<ReadId, u64>,
}

/// Returns `scenario` with its servers behind the adapter.
///
/// The adapter takes over the settings that the trait cannot carry: disabled rules, initial logs
/// and the core's own options.
pub(crate) fn behind_adapter(mut scenario: Scenario) -> Scenario {
    scenario.implementation = Some(External::new(with_settings(scenario.cluster.clone())));
    scenario.cluster.options.rules = Rules::default();
    scenario.cluster.logs.clear();
    scenario
}

/// Returns an adapter whose servers use `settings` for everything that `Setup` does not say.
pub(crate) fn with_settings(settings: ClusterSettings) -> Adapter<CoreNode> {
    Adapter::with_start(move |setup, disk, io| CoreNode::start_with(&settings, setup, disk, io))
}

impl RaftNode for CoreNode {
    type Message = Message<Command>;
    type Record = Record;

    const NAME: &'static str = "raftworks-core";
    const CAPABILITIES: Capabilities = Capabilities {
        reports_status: true,
        reports_log: true,
        reports_messages: true,
        reports_progress: true,
        persistence: true,
        forced_elections: true,
        reads: true,
        lease_reads: true,
        snapshots: true,
        transfers: true,
        pre_vote: true,
        check_quorum: true,
        membership: MembershipModel::OnAppend,
        learners: true,
        joint_changes: true,
        ..Capabilities::NONE
    };

    fn start(setup: &Setup, disk: &[Record], io: &mut Io<Self>) -> Self {
        let mut settings = ClusterSettings::default();
        settings.options.catch_up = false;
        CoreNode::start_with(&settings, setup, disk, io)
    }

    fn step(&mut self, input: Input<Self::Message>, io: &mut Io<Self>) {
        let server = &mut self.server;
        let now = Time(io.now_us());
        match input {
            Input::Timer => server.advance(now),
            Input::Message { message, .. } => _ = server.receive(now, message),
            Input::Flushed(write) => server.written(now, WriteId(write)).expect("it was issued"),
            Input::Propose(command) => {
                if server.propose(now, Command(command)).is_err() {
                    io.reject(command);
                }
            }
            Input::Read(number) => self.read(number, ReadKind::Index, io),
            Input::LeaseRead(number) => self.read(number, ReadKind::Lease, io),
            Input::ElectionTimeout => _ = server.time_out(now),
            Input::ChangeMembership(change) => {
                _ = server.change_configuration(now, convert(change));
            }
            Input::TransferLeadership(to) => _ = server.transfer_leadership(now, ServerId(to)),
            Input::Compact => self.compact(io),
            Input::PauseApply | Input::ResumeApply | Input::Stall(_) => {
                unreachable!("not declared")
            }
        }

        self.poll(io);
    }

    fn status(&self) -> Status {
        describe::status(&self.server)
    }

    fn entry(&self, index: u64) -> Option<EntryInfo> {
        self.server.log().get(Index(index)).map(describe::entry)
    }

    fn describe(message: &Self::Message) -> MessageInfo {
        describe::message(message)
    }
}

impl CoreNode {
    fn start_with(
        settings: &ClusterSettings,
        setup: &Setup,
        disk: &[Record],
        io: &mut Io<Self>,
    ) -> CoreNode {
        let id = ServerId(setup.id);
        let members = members(&setup.voters, &setup.learners);
        let initial = if members.contains(id) {
            members.into()
        } else {
            Configuration::joining()
        };

        let initial_log = settings.logs.iter().find(|log| log.server == id);
        let (storage, saved) = Storage::recover(initial_log, disk);
        let config = config(setup, &settings.server_config(id));
        let server = Server::new(config, initial, saved, setup.seed, Time(setup.now_us));

        let mut node = CoreNode {
            server: server.expect("the disk holds only what a server wrote"),
            storage,
            reads: BTreeMap::new(),
        };
        node.poll(io);
        node
    }

    fn read(&mut self, number: u64, kind: ReadKind, io: &mut Io<Self>) {
        match self.server.read(Time(io.now_us()), kind) {
            Ok(read) => _ = self.reads.insert(read, number),
            Err(_) => io.reject(number),
        }
    }

    fn compact(&mut self, io: &mut Io<Self>) {
        let image = storage::encode(io.applied(), self.server.id());
        if let Ok(snapshot) = self
            .server
            .snapshot_taken(Index(io.applied()), image.len() as u64)
        {
            self.write(Record::Image(snapshot, image), io);
        }
    }

    fn write(&mut self, record: Record, io: &mut Io<Self>) {
        self.storage.add(&record);
        io.write(record);
    }

    fn poll(&mut self, io: &mut Io<Self>) {
        while let Some(output) = self.server.poll() {
            self.perform(output, io);
        }
        if let Some(deadline) = self.server.deadline() {
            io.wake_at(deadline.0);
        }
    }

    fn perform(&mut self, output: Output<Command>, io: &mut Io<Self>) {
        match output {
            Output::Write(write) => {
                let token = write.id.0;
                let entries = self.server.entries_of(&write).cloned().collect();
                self.write(Record::Write(write, entries), io);
                io.flush(token);
            }
            Output::Send(message) => io.send(message.to.0, message),
            Output::SendSnapshot {
                message,
                snapshot,
                offset,
                size_bytes,
            } => {
                let chunk =
                    &self.storage.image(&snapshot)[offset as usize..][..size_bytes as usize];
                io.send(message.to.0, message.with_data(chunk.to_vec()));
            }
            Output::Restore(snapshot) => io.restore(storage::decode(self.storage.image(&snapshot))),
            Output::Apply { first, last } => {
                for entry in self.server.log().range(first, last) {
                    if let Some(command) = entry.command() {
                        io.acknowledge(command.0);
                    }
                    io.apply(entry.index.0, entry.command().map(|command| command.0));
                }
            }
            Output::Read { read, .. } => io.read_at(self.take_read(read), 0),
            Output::ReadRefused { read, .. } => io.reject(self.take_read(read)),
        }
    }

    fn take_read(&mut self, read: ReadId) -> u64 {
        self.reads.remove(&read).expect("each read ends once")
    }
}

fn config(setup: &Setup, other: &Config) -> Config {
    Config {
        election_timeout_min_us: setup.election_timeout_min_us,
        election_timeout_max_us: setup.election_timeout_max_us,
        heartbeat_interval_us: setup.heartbeat_us,
        pre_vote: setup.pre_vote,
        check_quorum: setup.check_quorum,
        max_entries_per_message: setup.max_entries_per_message,
        leader_stickiness: other.leader_stickiness || setup.lease_drift_ppm.is_some(),
        lease_reads: setup.lease_drift_ppm.is_some(),
        max_clock_drift_ppm: setup.lease_drift_ppm.map_or(0, u64::from),
        ..other.clone()
    }
}

fn members(voters: &[u64], learners: &[u64]) -> Members {
    let ids = |ids: &[u64]| ids.iter().copied().map(ServerId).collect();
    Members::new(ids(voters))
        .and_then(|members| members.with_learners(ids(learners)))
        .expect("the simulator names valid members")
}

fn convert(change: Change) -> raftworks_core::Change {
    match change {
        Change::AddVoter(id) => raftworks_core::Change::AddVoter(ServerId(id)),
        Change::AddLearner(id) => raftworks_core::Change::AddLearner(ServerId(id)),
        Change::Remove(id) => raftworks_core::Change::Remove(ServerId(id)),
        Change::Replace { voters, learners } => raftworks_core::Change::Replace {
            members: members(&voters, &learners),
            leave: Leave::Automatic,
        },
    }
}
