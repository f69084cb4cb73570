//! Generates the faults of links and of single messages.

use raftworks_sim::{Action, DutyCycle, Fault, InFlightPolicy, LinkChange, Selector, Topology};

use super::victims::Links;
use super::{FaultGenerator, Injection};
use crate::swarm::cluster_settings;

#[derive(Clone, Copy)]
enum Shape {
    Bridge,
    Ring,
    Chain,
}

#[derive(Clone, Copy)]
enum MessageFault {
    Duplicate,
    DeliverEarly,
    Delay,
    Drop,
}

const MESSAGE_FAULTS: [(MessageFault, u64); 4] = [
    (MessageFault::Duplicate, 1),
    (MessageFault::DeliverEarly, 1),
    (MessageFault::Delay, 1),
    (MessageFault::Drop, 2),
];

impl FaultGenerator<'_> {
    pub(super) fn cut(&mut self) -> Option<Injection> {
        let Links { victim, from, to } = self.pick_links()?;
        let cut = Action::Cut {
            from: from.clone(),
            to: to.clone(),
            in_flight: InFlightPolicy::Deliver,
        };
        Some(Injection::new(cut, [Action::Restore { from, to }]).aimed_at(victim))
    }

    pub(super) fn clog(&mut self) -> Option<Injection> {
        let Links { victim, from, to } = self.pick_links()?;
        let clog = Action::Fault(Fault::Clog {
            from: from.clone(),
            to: to.clone(),
        });
        let unclog = Action::Fault(Fault::Unclog { from, to });
        Some(Injection::new(clog, [unclog]).aimed_at(victim))
    }

    pub(super) fn flap(&mut self) -> Option<Injection> {
        let Links { victim, from, to } = self.pick_links()?;
        let flap = Action::Fault(Fault::Flap {
            from: from.clone(),
            to: to.clone(),
            duty_cycle: DutyCycle {
                period_us: self.rng.log_uniform(20_000, 1_000_000),
                up_ppm: self.rng.between(1, 9) as u32 * 100_000,
            },
        });
        Some(Injection::new(flap, [Action::Restore { from, to }]).aimed_at(victim))
    }

    pub(super) fn degrade(&mut self) -> Option<Injection> {
        let Links { victim, from, to } = self.pick_links()?;
        let change = cluster_settings::degraded_link(self.rng);
        let repair = Action::SetLink {
            from: from.clone(),
            to: to.clone(),
            change: self.revert(&change),
        };
        let degrade = Action::SetLink { from, to, change };
        Some(Injection::new(degrade, [repair]).aimed_at(victim))
    }

    /// Returns the change that resets what `change` sets to the cluster's link settings.
    fn revert(&self, change: &LinkChange) -> LinkChange {
        let link = self.world.settings().link;
        LinkChange {
            latency: change.latency.and(Some(link.latency)),
            loss_ppm: change.loss_ppm.and(Some(link.loss_ppm)),
            duplicate_ppm: change.duplicate_ppm.and(Some(link.duplicate_ppm)),
            corrupt_ppm: change.corrupt_ppm.and(Some(link.corrupt_ppm)),
            jitter_us: change.jitter_us.and(Some(link.jitter_us)),
            stragglers: change
                .stragglers
                .and(Some((link.straggler_ppm, link.straggler))),
            bandwidth: change.bandwidth.and(Some(link.bandwidth)),
            capacity: change.capacity.and(Some(link.capacity)),
        }
    }

    /// Separates one server, sometimes with a few others, from the rest.
    pub(super) fn partition(&mut self) -> Option<Injection> {
        let id = self.pick_host(|_| true)?.id();
        let mut side = self.eligible(|host| host.id() != id);

        // Reserve one server for the other side, which must not be empty.
        let opposite = self.rng.pick(&side)?;
        let join_percent = self.rng.choose([0, 40]);
        side.retain(|&other| other != opposite && self.rng.percent(join_percent));
        side.push(id);
        side.sort_unstable();

        let side = side.into_iter().map(Selector::Server).collect();
        let partition =
            Action::Partition(vec![side, vec![Selector::Rest]], InFlightPolicy::Deliver);
        Some(Injection::new(partition, [Action::Heal]).aimed_at(id))
    }

    pub(super) fn shape(&mut self) -> Option<Injection> {
        let shape = self.rng.choose([Shape::Bridge, Shape::Ring, Shape::Chain]);
        let (topology, victim) = match shape {
            Shape::Bridge => {
                let bridge = self.pick_host(|_| true)?.id();
                (Topology::Bridge(bridge.into()), Some(bridge))
            }
            Shape::Ring => (Topology::Ring, None),
            Shape::Chain => (Topology::Chain, None),
        };

        // Two servers have only one link, so every shape leaves them connected.
        if self.servers.len() <= 2 {
            return None;
        }
        let action = Action::Fault(Fault::Shape(topology));
        Some(Injection {
            victim,
            ..Injection::new(action, [Action::Heal])
        })
    }

    pub(super) fn hold(&mut self) -> Option<Injection> {
        let id = self.pick_message()?;
        let mut hold = Injection::new(Action::Hold(id), [Action::Release(id)]);
        // If a copy arrives on time, the protocol moves on and the original becomes stale.
        if self.rng.percent(30) {
            hold.actions.insert(0, Action::Duplicate(id));
        }
        Some(hold)
    }

    pub(super) fn message_fault(&mut self) -> Option<Injection> {
        let id = self.pick_message()?;
        let action = match self.rng.weighted(&MESSAGE_FAULTS) {
            MessageFault::Duplicate => Action::Duplicate(id),
            MessageFault::DeliverEarly => Action::Fault(Fault::Deliver(id)),
            MessageFault::Delay => {
                Action::Fault(Fault::Delay(id, self.rng.log_uniform(1_000, 300_000)))
            }
            MessageFault::Drop => Action::Drop(id),
        };
        Some(Injection::without_repair(action))
    }
}
