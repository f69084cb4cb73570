//! Process faults: crashes, restarts, pauses and slow servers.

use raftworks_core::Time;

use crate::fault::Keeps;
use crate::net::message::{Address, Fate};
use crate::node::host::start_node;
use crate::node::kv_store::Store;
use crate::world::World;

impl World {
    pub(crate) fn crash(&mut self, place: usize) -> bool {
        let now = self.now;
        let host = &mut self.hosts[place];
        if !host.up {
            return false;
        }
        host.knew_committed = host.committed();
        host.up = false;
        host.paused = false;
        let forgot = host.disk.lose_pending();
        host.store = Store::default();
        host.waiting.clear();
        host.reading.clear();
        // Buffered messages are released below and lost, because the receiver is down.
        host.busy_until = now;
        let backlog = std::mem::take(&mut host.backlog);
        if forgot {
            self.disk_is_another(place);
        }
        self.start_from_disk(place);
        self.release_backlog(backlog, now);
        true
    }

    /// Crashes a server after letting some of its pending writes reach the disk.
    pub(super) fn crash_keeping(&mut self, place: usize, keeps: Keeps) -> bool {
        if !self.hosts[place].up {
            return false;
        }
        for _ in 0..keeps.writes {
            let host = &mut self.hosts[place];
            let told = |write: &_| self.checks.written(host.id, write);
            if host.disk.finish(told).is_none() {
                break;
            }
        }
        if keeps.torn {
            self.tear_write(place);
        }
        self.crash(place)
    }

    pub(crate) fn restart(&mut self, place: usize) -> bool {
        if self.hosts[place].up || !self.accept_disk(place) {
            return false;
        }
        let host = &mut self.hosts[place];
        host.up = true;
        host.incarnation += 1;
        self.start_from_disk(place);
        if !self.settings.options.rules.never_any() {
            // With rules disabled, a server may treat its whole log as committed and apply it
            // before hearing from a leader.
            self.drain_outputs(place);
        }
        true
    }

    pub(super) fn start_from_disk(&mut self, place: usize) {
        let host = &mut self.hosts[place];
        let settings = &*self.settings;
        host.node = start_node(
            settings,
            host.id,
            host.incarnation,
            &host.disk,
            self.draw,
            host.clock.shows(self.now),
        );
        host.applying = None;
        host.set_pace(self.now, settings.pace_of(host.id));
        self.checks
            .restarted(host.id, host.seen(), host.node.configuration());
    }

    pub(crate) fn pause(&mut self, place: usize) -> bool {
        let host = &mut self.hosts[place];
        let news = host.up && !host.paused;
        host.paused |= news;
        news
    }

    pub(crate) fn resume(&mut self, place: usize) -> bool {
        let now = self.now;
        let host = &mut self.hosts[place];
        let news = std::mem::take(&mut host.paused);
        let backlog = std::mem::take(&mut host.backlog);
        self.release_backlog(backlog, now);
        news
    }

    /// Schedules the messages buffered during a pause for immediate delivery.
    fn release_backlog(&mut self, backlog: Vec<u32>, now: Time) {
        for slot in backlog {
            if let Some(flight) = self.queue.get_mut(slot) {
                flight.ends_at = now;
                self.queue.reschedule(slot);
            }
        }
    }

    /// Delays a message that arrives at a slow server until it and all earlier messages have been
    /// processed. Returns whether the message was delayed.
    pub(crate) fn waits_for_its_turn(&mut self, slot: u32) -> bool {
        let Some(flight) = self.queue.get(slot) else {
            return false;
        };
        let (Address::Server(to), Fate::Arrives, false) =
            (flight.id.to, flight.fate, flight.waited)
        else {
            return false;
        };
        let now = self.now;
        let host = &mut self.hosts[World::place_of(to)];
        if host.slow_us == 0 || !host.up || host.paused {
            return false;
        }
        // Messages rejected by transport security are dropped without consuming processing time.
        if self.refuses(slot).is_some() {
            return false;
        }
        let host = &mut self.hosts[World::place_of(to)];
        host.busy_until = host.busy_until.max(now).after_us(host.slow_us);
        let turn = host.busy_until;
        if let Some(flight) = self.queue.get_mut(slot) {
            flight.waited = true;
            flight.ends_at = turn;
        }
        self.queue.reschedule(slot);
        true
    }
}
