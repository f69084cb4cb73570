//! The driver that connects each sans-IO Raft server to its simulated environment.
//!
//! After every input, the driver polls the server until it has no more output. It routes writes to
//! the disk, messages to the network and committed entries to the state machine, and reports each
//! change to the property checker.

use std::ops::Range;
use std::sync::Arc;

use raftworks_core::{Index, Message, Output, Role, ServerId, Snapshot, Term, Write};

use crate::check::safety::Effected;
use crate::node::command::Command;
use crate::node::disk::{DiskState, PendingWrite};
use crate::node::kv_store::Store;
use crate::node::raft::{NodeInput, NodeReply};
use crate::rng::Purpose;
use crate::world::World;
use crate::world::event::{Effect, EventKind};
use crate::world::rule::Rule;

impl World {
    /// Passes `input` to a node, then handles all of the node's outputs.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(crate) fn drive(&mut self, place: usize, input: NodeInput) -> NodeReply {
        let host = &mut self.hosts[place];
        let led = host.node.is_leader().then(|| host.node.term());
        let was = host.node.role();
        let reply = host.step(self.now, input);
        self.follow(place, led, was);
        reply
    }

    /// Handles a node's pending outputs. Callers that must record a reply before any output is
    /// handled use `Host::step` followed by this function instead of [`World::drive`].
    pub(crate) fn drain_outputs(&mut self, place: usize) {
        let node = &self.hosts[place].node;
        self.follow(place, node.is_leader().then(|| node.term()), node.role());
    }

    /// Handles a node's outputs and reports its new state to the checkers. `led` is the term
    /// that the node led before the input, if any, and `was` is its previous role.
    fn follow(&mut self, place: usize, led: Option<Term>, was: Role) {
        let id = self.hosts[place].id;
        let server = &self.hosts[place].node;
        if server.is_leader() && led != Some(server.term()) {
            self.checks.elected(id, server.term());
        }
        // The server emits writes first. After them, the checker's copy of the log is current and
        // can be used to validate sent messages and applied entries.
        let mut compared = false;
        loop {
            let host = &mut self.hosts[place];
            let Some(output) = host.node.poll() else {
                if host.begin_to_apply(self.now) {
                    continue;
                }
                break;
            };
            if !compared && !matches!(output, Output::Write(_)) {
                self.compare_log(place, led);
                compared = true;
            }
            match output {
                Output::Write(write) => self.begin_write(place, write, led),
                Output::Send(message) => self.send_message(message),
                Output::SendSnapshot {
                    message,
                    snapshot,
                    offset,
                    size_bytes,
                } => {
                    let part = offset..offset.saturating_add(size_bytes);
                    self.send_part(place, message, &snapshot, part);
                }
                Output::Restore(snapshot) => self.restore_store(place, &snapshot),
                Output::Apply { first, last } => self.apply(place, first, last),
                Output::Read { read, .. } => self.answer_read(place, read, None),
                Output::ReadRefused { read, reason } => {
                    self.answer_read(place, read, Some(reason));
                }
            }
        }
        if !compared {
            self.compare_log(place, led);
        }
        let is = self.hosts[place].node.role();
        if is != was {
            self.coverage.role_changed(was, is);
            if was == Role::Leader {
                self.stepped_down(place);
            }
        }
        let host = &self.hosts[place];
        let configuration = host.node.configuration();
        self.checks
            .observe(id, host.seen(), configuration, host.followed());
        self.hosts[place].node.drain_notes(&mut self.event.notes);
    }

    /// Reports log changes that no write has revealed. A server stops issuing writes while too many
    /// are pending, so its log can change without one.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn compare_log(&mut self, place: usize, led: Option<Term>) {
        let host = &self.hosts[place];
        if self.checks.log_seen(host.id) != host.node.log().last() {
            self.find_change(place, led);
        }
    }

    fn find_change(&mut self, place: usize, led: Option<Term>) {
        let host = &self.hosts[place];
        let log = host.node.log();
        let term = host.node.term();
        let leads = led == Some(term) && host.node.is_leader();
        let entries: Vec<_> = log
            .range(log.base().index.next(), log.last().index)
            .collect();
        self.checks
            .log_found(host.id, term, leads, entries.into_iter());
    }

    /// Queues a write on the server's disk. `led_term` is the term in which the server was leader
    /// before the current input, if any.
    fn begin_write(&mut self, place: usize, write: Write, led: Option<Term>) {
        let host = &mut self.hosts[place];
        let term = host.node.term();
        let mut entries = self.spare_entries.pop().unwrap_or_default();
        if let Some(log) = write.log {
            entries.extend(host.node.log().range(log.first, log.last).cloned());
        }
        let latency = host.disk.takes.unwrap_or(self.settings.disk);
        let key = [host.id.0, u64::from(host.incarnation), write.id.0, 0];
        let curve = &mut host.disk.curve;
        let latency_us = self.draw.span(Purpose::DiskLatency, key, latency, curve);
        let latency_us = host
            .disk
            .most_us
            .map_or(latency_us, |most| most.min(latency_us));
        let write = PendingWrite {
            id: write.id,
            hard_state: write.hard_state,
            snapshot: write.snapshot,
            compact: write.compact,
            log: write.log,
            done_at: self.now.after_us(latency_us),
            entries,
            term,
            asked_in: self.events,
        };
        if let Some(snapshot) = write.installed() {
            self.checks.installed(host.id, snapshot);
        }
        if let Some(log) = write.log {
            let leads = led == Some(term) && host.node.is_leader();
            self.checks
                .log_changed(host.id, term, leads, log.first, &write.entries);
        }
        host.disk.begin(write);
    }

    pub(crate) fn finish_write(&mut self, place: usize) {
        if self.hosts[place].disk.state() == DiskState::Failing {
            return self.fail_write(place);
        }
        let host = &mut self.hosts[place];
        let told = |write: &_| self.checks.written(host.id, write);
        let Some(write) = host.disk.finish(told) else {
            return;
        };
        self.event.cause = Some(write.asked_in);
        self.event.kind = EventKind::Written {
            server: self.hosts[place].id,
            write: write.id,
        };
        let reply = self.drive(place, NodeInput::Written(write.id));
        debug_assert_eq!(
            reply,
            NodeReply::Accepted,
            "the disk reports writes that were issued"
        );
        self.spare_entries.push(write.entries);
    }

    /// Handles a host's deadline: completes the state machine's work if that is due, and otherwise
    /// fires the server's timer.
    pub(crate) fn pass_deadline(&mut self, place: usize) {
        let now = self.now;
        let host = &mut self.hosts[place];
        if let Some((_, last)) = host.applying.take_if(|(done_at, _)| *done_at <= now) {
            self.event.kind = EventKind::Applied { server: host.id };
            host.apply_up_to(now, last);
            return self.drain_outputs(place);
        }
        self.event.kind = EventKind::DeadlinePassed {
            server: self.hosts[place].id,
        };
        self.drive(place, NodeInput::Timer);
    }

    /// Reads a snapshot chunk from the disk into `message` and sends it.
    fn send_part(
        &mut self,
        place: usize,
        message: Message<Command>,
        snapshot: &Snapshot,
        part: Range<u64>,
    ) {
        let image = self.hosts[place].disk.image(snapshot);
        let bytes = image.and_then(|image| image.get(part.start as usize..part.end as usize));
        if bytes.is_none() && !part.is_empty() {
            debug_assert!(false, "snapshots in use stay on the disk");
            return;
        }
        self.send_message(message.with_data(bytes.unwrap_or_default().to_vec()));
    }

    /// Replaces the state machine with the contents of a snapshot.
    fn restore_store(&mut self, place: usize, snapshot: &Snapshot) {
        let host = &mut self.hosts[place];
        let image = host.disk.image(snapshot);
        host.store = image
            .and_then(|image| Store::from_image(image))
            .unwrap_or_default();
        // The results of commands covered by the snapshot are unknown, so their clients get no
        // response.
        host.waiting = host.waiting.split_off(&snapshot.last.index.next());
        let digest = (!snapshot.omitted).then(|| host.store.digest());
        self.checks.restored(host.id, snapshot, digest);
        self.event.effects.push(Effect::Restored {
            server: host.id,
            last: snapshot.last.index,
        });
    }

    /// Takes a snapshot of a server's state machine. Returns `false` if there is nothing new to
    /// include.
    pub(crate) fn take_snapshot(&mut self, place: usize) -> bool {
        let host = &mut self.hosts[place];
        let witness = !host.node.has_commands();
        let image: Arc<[u8]> = if witness {
            Arc::default()
        } else {
            let sessions = self.settings.options.rules.keep(Rule::SessionsInSnapshot);
            host.store.image(sessions).into()
        };
        let index = host.node.last_applied();
        let size_bytes = image.len() as u64;
        let reply = host.step(self.now, NodeInput::Compact { index, size_bytes });
        let NodeReply::Compacted(snapshot) = reply else {
            return false;
        };
        let digest = Store::from_image(&image).map(|store| store.digest());
        let digest = digest.filter(|_| !witness);
        self.checks.snapshot_taken(host.id, &snapshot, digest);
        let in_use: Vec<Arc<Snapshot>> = host.node.snapshots_in_use().cloned().collect();
        host.disk.keep_image(snapshot, image, |old| {
            in_use.iter().any(|s| s.last == old.last)
        });
        true
    }

    fn apply(&mut self, place: usize, first: Index, last: Index) {
        let once = self.settings.options.rules.keep(Rule::ApplyOnce);
        let host = &mut self.hosts[place];
        for entry in host.node.log().range(first, last) {
            let mut effect = Effected::default();
            if let Some(command) = entry.command() {
                let applied = host.store.apply(command, once);
                effect = Effected::from(&applied);
                if let Some(waiting) = host.waiting.get_mut(&entry.index) {
                    waiting.outcome = Some(applied.outcome);
                }
            }
            self.checks
                .applied(host.id, entry, effect, host.store.digest());
        }
        let server = host.id;
        self.event.effects.push(Effect::Applied {
            server,
            first,
            last,
        });
        self.answer_clients(place, first, last);
        let server = &self.hosts[place].node;
        let covered = server
            .snapshot()
            .map_or(0, |snapshot| snapshot.last.index.0);
        let every = self.settings.options.snapshot_every;
        if every.is_some_and(|every| last.0.saturating_sub(covered) >= every) {
            self.take_snapshot(place);
        }
    }

    pub(crate) fn place_of(server: ServerId) -> usize {
        server.0 as usize - 1
    }
}
