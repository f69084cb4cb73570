//! Shared test harness: constructors for messages and logs, and a [`Host`] that drives one server.
//!
//! Nothing happens in the background. The test decides when a write reaches the disk, when the
//! server is told that it has, and which messages arrive.

use std::collections::VecDeque;

use raftworks_core::{
    Body, Config, Configuration, Entry, HardState, Index, LogWrite, Message, Note, Observer,
    Output, Payload, Position, ReadId, ReadRefusal, ReceiveError, Round, Saved, Server, ServerId,
    SnapshotWrite, Term, Time, Write, WriteId,
};

use machine::StateMachine;

pub(crate) mod cluster;
pub(crate) mod invariants;
pub(crate) mod machine;

pub(crate) type Bytes = Vec<u8>;

/// An observer that records the server's notes while enabled.
#[derive(Clone, Debug, Default)]
pub(crate) struct NoteRecorder {
    pub(crate) enabled: bool,
    pub(crate) notes: Vec<Note>,
}

impl Observer for NoteRecorder {
    fn note(&mut self, note: Note) {
        if self.enabled {
            self.notes.push(note);
        }
    }
}

pub(crate) type TestServer = Server<Bytes, NoteRecorder>;
pub(crate) type TestMessage = Message<Bytes>;

pub(crate) fn at(term: u64, index: u64) -> Position {
    Position {
        term: Term(term),
        index: Index(index),
    }
}

pub(crate) fn voters(size: u64) -> Configuration {
    Configuration::new((1..=size).map(ServerId).collect()).expect("a configuration")
}

/// Builds entries with the given terms, starting at index `previous + 1`. Each command is derived
/// from the entry's term and index, so entries at the same position are equal.
pub(crate) fn entries_after(previous: u64, terms: &[u64]) -> Vec<Entry<Bytes>> {
    let entry = |(&term, index): (&u64, u64)| Entry {
        index: Index(index),
        term: Term(term),
        payload: Payload::Command(vec![term as u8, index as u8]),
    };
    terms
        .iter()
        .zip(previous.saturating_add(1)..)
        .map(entry)
        .collect()
}

/// Builds a persisted state with the given current term, no vote, and one entry per term in `log`.
pub(crate) fn saved(term: u64, log: &[u64]) -> Saved<Bytes> {
    Saved {
        hard_state: HardState {
            term: Term(term),
            voted_for: None,
        },
        entries: entries_after(0, log),
        ..Saved::default()
    }
}

pub(crate) fn append(previous: Position, terms: &[u64], commit: u64) -> Body<Bytes> {
    Body::AppendEntries {
        previous,
        entries: entries_after(previous.index.0, terms),
        commit: Index(commit),
        round: Round(0),
    }
}

pub(crate) fn request_vote(last: Position) -> Body<Bytes> {
    Body::RequestVote {
        last,
        transfer: false,
    }
}

pub(crate) fn vote(granted: bool) -> Body<Bytes> {
    Body::RequestVoteReply { granted }
}

pub(crate) fn accepted(match_index: u64) -> Body<Bytes> {
    Body::AppendEntriesAccepted {
        match_index: Index(match_index),
        round: Round(0),
    }
}

pub(crate) fn rejected(probed: u64, hint: Position) -> Body<Bytes> {
    Body::AppendEntriesRejected {
        probed: Index(probed),
        hint,
        round: Round(0),
    }
}

pub(crate) fn terms(server: &TestServer) -> Vec<u64> {
    let log = server.log();
    log.range(Index(1), log.last().index)
        .map(|entry| entry.term.0)
        .collect()
}

/// A write requested by the server, with a copy of its entries taken at the time of the request.
#[derive(Clone, Debug)]
pub(crate) struct DiskWrite {
    pub(crate) id: WriteId,
    pub(crate) hard_state: Option<HardState>,
    pub(crate) snapshot: Option<Box<SnapshotWrite>>,
    pub(crate) compact: Option<Index>,
    pub(crate) log: Option<(Index, Vec<Entry<Bytes>>)>,
}

impl DiskWrite {
    pub(crate) fn apply(&self, disk: &mut Saved<Bytes>) {
        let entries = self.log.iter().flat_map(|(_, entries)| entries);
        let last = entries.clone().last().map_or(Index(0), |entry| entry.index);
        let write = Write {
            id: self.id,
            hard_state: self.hard_state,
            snapshot: self.snapshot.clone(),
            compact: self.compact,
            log: self.log.as_ref().map(|&(first, _)| LogWrite {
                first,
                last: last.max(first.previous()),
            }),
        };
        disk.apply(&write, entries.cloned());
    }
}

/// A server under test, with its clock, its disk and a record of its outputs.
#[derive(Clone, Debug)]
pub(crate) struct Host {
    pub(crate) server: TestServer,
    /// The server's local time.
    pub(crate) now: Time,
    /// The configuration that the server starts with if its disk has none.
    pub(crate) initial: Configuration,
    /// The durable state, which survives a crash.
    pub(crate) disk: Saved<Bytes>,
    /// Whether [`Host::drive`] leaves writes pending.
    pub(crate) disk_is_stalled: bool,
    /// Whether the disk keeps the entries that it is allowed to delete.
    pub(crate) skips_compaction: bool,
    /// Without a state machine, snapshots are filler bytes that are never stored.
    pub(crate) machine: Option<StateMachine>,
    /// Writes that have been requested but have not reached the disk, oldest first.
    pub(crate) pending_writes: VecDeque<DiskWrite>,
    /// Writes that have reached the disk but have not been reported to the server.
    pub(crate) unreported_writes: Vec<WriteId>,
    pub(crate) sent: Vec<TestMessage>,
    /// Entries applied since the last restart or snapshot restore.
    pub(crate) applied: Vec<Entry<Bytes>>,
    /// The last position of each snapshot that the state machine was restored from.
    pub(crate) restored: Vec<Position>,
    /// Finished reads, each with its read index or the reason it was refused.
    pub(crate) reads: Vec<(ReadId, Result<Index, ReadRefusal>)>,
}

impl Host {
    pub(crate) fn new(config: Config, size: u64, disk: Saved<Bytes>, seed: u64) -> Host {
        Host::with_configuration(config, voters(size), disk, seed)
    }

    pub(crate) fn with_configuration(
        config: Config,
        configuration: Configuration,
        disk: Saved<Bytes>,
        seed: u64,
    ) -> Host {
        Host::starting_at(config, configuration, disk, seed, Time(0))
    }

    pub(crate) fn starting_at(
        config: Config,
        configuration: Configuration,
        disk: Saved<Bytes>,
        seed: u64,
        now: Time,
    ) -> Host {
        let server = Server::new(config, configuration.clone(), disk.clone(), seed, now);
        Host {
            server: server.expect("a disk that a server wrote"),
            now,
            initial: configuration,
            disk,
            disk_is_stalled: false,
            skips_compaction: false,
            machine: None,
            pending_writes: VecDeque::new(),
            unreported_writes: Vec::new(),
            sent: Vec::new(),
            applied: Vec::new(),
            restored: Vec::new(),
            reads: Vec::new(),
        }
    }

    /// Starts a server of a new cluster with an empty disk. If `bootstrap` does not contain it, it
    /// waits to be added.
    pub(crate) fn bootstrap(config: Config, bootstrap: &Configuration) -> Host {
        let initial = if bootstrap.contains(config.id) {
            bootstrap.clone()
        } else {
            Configuration::joining()
        };
        let seed = config.id.0;
        Host::with_configuration(config, initial, Saved::default(), seed)
    }

    /// Starts server `id` of a cluster of `size` from `disk`, with the default settings.
    pub(crate) fn start(id: u64, size: u64, disk: Saved<Bytes>) -> Host {
        Host::new(Config::new(ServerId(id)), size, disk, id)
    }

    /// Starts server 1 of a cluster of `size` with the given log and elects it in `term`. Discards
    /// the messages sent so far.
    pub(crate) fn leader(size: u64, term: u64, log: &[u64]) -> Host {
        Host::start(1, size, saved(term - 1, log)).elected()
    }

    /// Runs an election in which every voter grants its vote, then discards the messages sent.
    pub(crate) fn elected(mut self) -> Host {
        self.server.campaign(Time(0));
        self.flush();

        let term = self.server.term().0;
        for voter in 2..=self.server.configuration().voters().len() as u64 {
            self.receive(voter, term, vote(true));
        }
        self.flush();

        self.sent.clear();
        assert!(self.server.is_leader(), "all votes are a majority");
        self
    }

    /// Restarts the server from its disk, losing its volatile state and pending writes. The state
    /// machine's state survives only if `disk.applied` is set.
    pub(crate) fn restart(&mut self, seed: u64) {
        if let Some(machine) = &mut self.machine
            && self.disk.applied == Index::ZERO
        {
            machine.state.clear();
        }

        let config = self.server.config().clone();
        let initial = self.initial.clone();
        *self = Host {
            disk_is_stalled: self.disk_is_stalled,
            skips_compaction: self.skips_compaction,
            machine: self.machine.take(),
            ..Host::starting_at(config, initial, self.disk.clone(), seed, self.now)
        };
    }

    pub(crate) fn message_from(&self, from: u64, term: u64, body: Body<Bytes>) -> TestMessage {
        Message {
            from: ServerId(from),
            to: self.server.id(),
            term: Term(term),
            body,
        }
    }

    pub(crate) fn try_receive(
        &mut self,
        from: u64,
        term: u64,
        body: Body<Bytes>,
    ) -> Result<(), ReceiveError> {
        let message = self.message_from(from, term, body);
        self.server.receive(self.now, message)
    }

    /// Delivers a message and polls the outputs, leaving writes pending. Panics if the server
    /// returns an error.
    pub(crate) fn receive(&mut self, from: u64, term: u64, body: Body<Bytes>) {
        self.try_receive(from, term, body).expect("a fair message");
        self.poll();
    }

    /// Advances the clock to the server's next deadline and polls the outputs.
    pub(crate) fn time_out(&mut self) {
        // A non-voter has no deadline.
        self.now = self.server.deadline().unwrap_or(self.now).max(self.now);
        self.server.advance(self.now);
        self.poll();
    }

    pub(crate) fn propose(&mut self, command: &[u8]) -> Position {
        let proposed = self.server.propose(self.now, command.to_vec());
        self.poll();
        proposed.expect("a leader takes commands")
    }

    /// Drains the server's outputs, leaving writes pending.
    pub(crate) fn poll(&mut self) {
        while let Some(output) = self.server.poll() {
            match output {
                Output::Write(write) => {
                    let entries = self.server.entries_of(&write).cloned();
                    let log = write.log.map(|log| (log.first, entries.collect()));
                    self.pending_writes.push_back(DiskWrite {
                        id: write.id,
                        hard_state: write.hard_state,
                        snapshot: write.snapshot,
                        compact: write.compact,
                        log,
                    });
                }
                Output::Send(message) => self.sent.push(message),
                Output::SendSnapshot {
                    message,
                    snapshot,
                    offset,
                    size_bytes,
                } => {
                    let chunk = match &self.machine {
                        Some(machine) => machine.read_chunk(&snapshot, offset, size_bytes),
                        None => vec![7; size_bytes as usize],
                    };
                    self.sent.push(message.with_data(chunk));
                }
                Output::Restore(snapshot) => {
                    if let Some(machine) = &mut self.machine {
                        machine.restore(&snapshot);
                    }
                    self.applied.clear();
                    self.restored.push(snapshot.last);
                }
                Output::Read { read, index } => {
                    if let Some(machine) = &self.machine {
                        machine.check_read(read);
                    }
                    self.reads.push((read, Ok(index)));
                }
                Output::ReadRefused { read, reason } => self.reads.push((read, Err(reason))),
                Output::Apply { first, last } => {
                    for entry in self.server.log().range(first, last) {
                        if let Some(machine) = &mut self.machine {
                            machine.apply(entry);
                        }
                        self.applied.push(entry.clone());
                    }
                }
            }
        }
    }

    /// Persists the oldest pending write without telling the server. Returns `false` if there is
    /// none.
    pub(crate) fn persist_next_write(&mut self) -> bool {
        let Some(mut write) = self.pending_writes.pop_front() else {
            return false;
        };

        if let Some(machine) = &mut self.machine
            && let Some(snapshot) = &write.snapshot
        {
            machine.write_chunk(snapshot);
        }
        if self.skips_compaction {
            write.compact = None;
        }
        write.apply(&mut self.disk);
        self.unreported_writes.push(write.id);
        true
    }

    /// Reports a persisted write to the server, chosen by `index` modulo the number of unreported
    /// writes. Returns `false` if there is none.
    pub(crate) fn report_write(&mut self, index: usize) -> bool {
        if self.unreported_writes.is_empty() {
            return false;
        }

        let id = self
            .unreported_writes
            .remove(index % self.unreported_writes.len());
        self.server.written(self.now, id).expect("an issued write");
        self.poll();
        true
    }

    /// Persists the oldest pending write and reports the oldest unreported one.
    pub(crate) fn complete_write(&mut self) {
        assert!(self.persist_next_write(), "a write is under way");
        assert!(self.report_write(0));
    }

    /// Polls the outputs and completes writes until none remain.
    pub(crate) fn flush(&mut self) {
        self.poll();
        while self.persist_next_write() || self.report_write(0) {}
    }

    /// Polls the outputs, and completes writes unless the disk is stalled.
    pub(crate) fn drive(&mut self) {
        if self.disk_is_stalled {
            self.poll();
        } else {
            self.flush();
        }
    }

    /// Completes all writes, then drains the sent messages as `(recipient, term, body)`.
    pub(crate) fn flush_and_take_sent(&mut self) -> Vec<(u64, u64, Body<Bytes>)> {
        self.flush();
        self.take_sent()
    }

    /// Drains the sent messages as `(recipient, term, body)`, with round numbers zeroed.
    pub(crate) fn take_sent(&mut self) -> Vec<(u64, u64, Body<Bytes>)> {
        std::mem::take(&mut self.sent)
            .into_iter()
            .map(|message| (message.to.0, message.term.0, without_round(message.body)))
            .collect()
    }
}

/// Zeroes the round number in `body`, so that tests that are not about rounds can compare messages.
pub(crate) fn without_round(mut body: Body<Bytes>) -> Body<Bytes> {
    match &mut body {
        Body::AppendEntries { round, .. }
        | Body::AppendEntriesAccepted { round, .. }
        | Body::AppendEntriesRejected { round, .. }
        | Body::InstallSnapshot { round, .. }
        | Body::InstallSnapshotReply { round, .. } => *round = Round(0),
        _ => {}
    }
    body
}
