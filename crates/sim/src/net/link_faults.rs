//! Injects faults into network links. A partition cuts links. A clogged link holds messages back
//! until it is unclogged. A flapping link goes down and up repeatedly. A link with limited capacity
//! drops messages when too many are in flight.

use raftworks_core::{ServerId, Time};

use crate::action::{DutyCycle, Topology};
use crate::context::Context;
use crate::host::host_index;
use crate::kv::ClientId;
use crate::message::{Address, DeliveryOutcome, MessageId};
use crate::net::Network;
use crate::net::link::Link;
use crate::rng::Purpose;
use crate::settings::LinkChange;

impl Network {
    /// Calls `act` on each link from the first of `groups` to the second. Returns whether any call
    /// reported a change.
    pub(crate) fn for_each_link(
        &mut self,
        groups: &[Vec<ServerId>],
        mut act: impl FnMut(&mut Link) -> bool,
    ) -> bool {
        let mut changed = false;
        for (from, to) in address_pairs(groups) {
            let link = self.link_mut(from, to);
            changed |= act(link);
            link.refresh_fast_path();
        }
        changed
    }

    /// Changes the settings of the links from the first of `groups` to the second. Returns whether
    /// any link changed.
    pub(crate) fn change_links(&mut self, groups: &[Vec<ServerId>], change: LinkChange) -> bool {
        self.for_each_link(groups, |link| {
            let before = link.settings;
            let mut after = before;
            after.change(change);
            link.configure(after);
            after != before
        })
    }

    /// Cuts the links between `groups`, and restores those within each. A single group is only cut
    /// off from the other servers. Returns whether any link changed.
    pub(crate) fn partition(&mut self, groups: &[Vec<ServerId>]) -> bool {
        let group_of = |server| groups.iter().position(|group| group.contains(&server));
        if groups.len() == 1 {
            return self.rewire(|from, to| (group_of(from) != group_of(to)).then_some(true));
        }
        self.rewire(|from, to| Some(group_of(from)? != group_of(to)?))
    }

    /// Cuts or restores each link between servers for which `is_cut` has an answer, and stops its
    /// flapping. Returns whether any link changed.
    fn rewire(&mut self, is_cut: impl Fn(ServerId, ServerId) -> Option<bool>) -> bool {
        let mut changed = false;
        for from in self.server_ids() {
            for to in self.server_ids().filter(|&to| to != from) {
                let Some(cut) = is_cut(from, to) else {
                    continue;
                };
                let link = self.link_mut(Address::Server(from), Address::Server(to));
                changed |= link.cut != cut || link.flaps.is_some();
                link.cut = cut;
                link.flaps = None;
                link.refresh_fast_path();
            }
        }
        changed
    }

    pub(crate) fn clog(&mut self, cx: &Context, groups: &[Vec<ServerId>]) -> bool {
        let mut changed = false;
        for (from, to) in address_pairs(groups) {
            let link_index = self.link_index(from, to);
            let newly_clogged = !std::mem::replace(&mut self.links[link_index].clogged, true);
            self.links[link_index].refresh_fast_path();
            if newly_clogged {
                for slot in self.slots_on(from, to) {
                    self.hold_on_clogged_link(cx, slot);
                }
            }
            changed |= newly_clogged;
        }
        changed
    }

    pub(crate) fn unclog(&mut self, cx: &Context, groups: &[Vec<ServerId>]) -> bool {
        let mut changed = false;
        for (from, to) in address_pairs(groups) {
            changed |= self.unclog_link(cx, from, to);
        }
        changed
    }

    /// Unclogs a link and releases its held messages in the order in which they were sent. Returns
    /// whether it was clogged.
    fn unclog_link(&mut self, cx: &Context, from: Address, to: Address) -> bool {
        let now = cx.now;
        let link_index = self.link_index(from, to);
        let link = &mut self.links[link_index];
        let was_clogged = std::mem::take(&mut link.clogged);
        link.refresh_fast_path();
        let cut = link.is_cut(now);
        let mut held: Vec<(Time, MessageId, u32)> = Vec::new();
        for slot in self.slots_on(from, to) {
            let message = self.queue.get(slot).filter(|message| message.clogged);
            held.extend(message.map(|message| (message.sent_at, message.id, slot)));
        }
        held.sort_unstable();
        let mut latest = now;
        for (_, _, slot) in held {
            let Some(message) = self.queue.get_mut(slot) else {
                continue;
            };
            let waited_us = now.0 - message.held_at.take().unwrap_or(now).0;
            message.clogged = false;
            message.sent_at = message.sent_at.after_us(waited_us);
            message.arrives_at = message.arrives_at.after_us(waited_us).max(latest);
            latest = message.arrives_at;
            message.ends_at = message.ends_at.after_us(waited_us);
            if cut {
                message.outcome = DeliveryOutcome::Cut;
            } else if matches!(
                message.outcome,
                DeliveryOutcome::Arrives | DeliveryOutcome::Corrupt
            ) {
                message.ends_at = message.arrives_at;
            }
            self.queue.reschedule(slot);
        }
        was_clogged
    }

    pub(crate) fn flap(
        &mut self,
        cx: &Context,
        groups: &[Vec<ServerId>],
        duty_cycle: DutyCycle,
    ) -> bool {
        let now = cx.now;
        let mut changed = false;
        for (from, to) in address_pairs(groups) {
            let link = self.link_mut(from, to);
            changed |= link.flaps.is_none_or(|(other, _)| other != duty_cycle);
            link.flaps = Some((duty_cycle, now));
            link.refresh_fast_path();
        }
        changed
    }

    /// Restores and unclogs every link. Returns whether any link changed.
    pub(crate) fn heal_links(&mut self, cx: &Context) -> bool {
        let mut changed = false;
        for from in self.all_endpoints() {
            for to in self.all_endpoints() {
                let link_index = self.link_index(from, to);
                if self.links[link_index].clogged {
                    changed |= self.unclog_link(cx, from, to);
                }
                changed |= self.links[link_index].restore();
                self.links[link_index].refresh_fast_path();
            }
        }
        changed
    }

    fn all_endpoints(&self) -> Vec<Address> {
        let servers = self.server_ids().map(Address::Server);
        let clients = (0..self.clients as u32).map(ClientId).map(Address::Client);
        servers.chain(clients).collect()
    }

    /// Cuts and restores the links between servers to form `shape`. Returns whether any link
    /// changed.
    pub(crate) fn shape_links(&mut self, shape: &Topology, bridge: &[ServerId]) -> bool {
        let ids: Vec<ServerId> = self.server_ids().collect();
        let count = ids.len();
        let others: Vec<ServerId> = ids
            .iter()
            .copied()
            .filter(|id| !bridge.contains(id))
            .collect();
        let half_of = |id: ServerId| {
            let position = others.iter().position(|&other| other == id);
            position.map(|position| position < others.len() / 2)
        };
        // In a ring, each server reaches enough neighbors on each side to form a majority with
        // them.
        let reach = (count / 2).div_ceil(2);
        let connected = |a: usize, b: usize| match shape {
            Topology::Bridge(_) => match (half_of(ids[a]), half_of(ids[b])) {
                (Some(a), Some(b)) => a == b,
                _ => true,
            },
            Topology::Ring => a.abs_diff(b).min(count - a.abs_diff(b)) <= reach,
            Topology::Chain => a.abs_diff(b) <= 1,
        };
        self.rewire(|from, to| Some(!connected(host_index(from), host_index(to))))
    }

    /// Applies link faults to a newly sent message: holds it if the link is clogged, and evicts a
    /// random message if the link is over capacity.
    pub(crate) fn apply_link_faults(&mut self, cx: &Context, link_index: usize, slot: u32) {
        let link = &self.links[link_index];
        let clogged = link.clogged;
        let capacity = match link.settings.capacity {
            0 => crate::net::link::DEFAULT_CAPACITY,
            capacity => capacity,
        };
        if clogged {
            self.hold_on_clogged_link(cx, slot);
        }
        if self.links[link_index].in_flight <= capacity {
            return;
        }
        let Some(newest) = self.queue.get(slot) else {
            return;
        };
        let (id, key) = (newest.id, self.message_rng_key(newest.id));
        let mut candidates = self.slots_on(id.from, id.to);
        let not_evicted = |slot: &u32| {
            let message = self.queue.get(*slot);
            message.is_some_and(|message| message.outcome != DeliveryOutcome::Evicted)
        };
        candidates.retain(not_evicted);
        if candidates.len() as u32 <= capacity {
            return;
        }
        candidates.sort_by_key(|&slot| self.queue.get(slot).map(|message| message.id));
        let victim_index =
            cx.rng
                .between(Purpose::OverflowDrop, key, 0, candidates.len() as u64 - 1);
        let victim = candidates[victim_index as usize];
        self.buffered.retain(|&other| other != victim);
        let now = cx.now;
        if let Some(message) = self.queue.get_mut(victim) {
            message.outcome = DeliveryOutcome::Evicted;
            message.held_at = None;
            message.clogged = false;
            message.ends_at = now;
        }
        self.queue.reschedule(victim);
    }

    fn hold_on_clogged_link(&mut self, cx: &Context, slot: u32) {
        let now = cx.now;
        let buffered = self.is_buffered(slot);
        if let Some(message) = self.queue.get_mut(slot)
            && message.held_at.is_none()
            && !message.was_queued
            && !buffered
        {
            message.held_at = Some(now);
            message.clogged = true;
            self.queue.suspend(slot);
        }
    }

    fn slots_on(&self, from: Address, to: Address) -> Vec<u32> {
        let mut slots = self.queue.slots();
        slots.retain(|&slot| {
            let message = self.queue.get(slot);
            message.is_some_and(|message| message.id.from == from && message.id.to == to)
        });
        slots
    }
}

/// Returns every pair of a sender from the first group and a different receiver from the second.
pub(super) fn server_pairs(groups: &[Vec<ServerId>]) -> Vec<(ServerId, ServerId)> {
    let [from, to, ..] = groups else {
        return Vec::new();
    };
    let pairs_from = |&from: &ServerId| {
        let to = to.iter().copied().filter(move |&to| to != from);
        to.map(move |to| (from, to))
    };
    from.iter().flat_map(pairs_from).collect()
}

fn address_pairs(groups: &[Vec<ServerId>]) -> impl Iterator<Item = (Address, Address)> {
    let pairs = server_pairs(groups).into_iter();
    pairs.map(|(from, to)| (Address::Server(from), Address::Server(to)))
}
