//! Delivers held messages at awkward moments, and follows their arrival with a second fault.

use raftworks_core::{Term, Time};
use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Action, Fault, MessageId};

use super::{FaultInjector, Task};
use crate::swarm::faults::{FaultKind, Focus};

/// Probability that a held message is delivered at a moment when it is easily misread.
const STALE_DELIVERY_PERCENT: u64 = 40;

#[derive(Clone, Copy, Debug)]
pub(super) struct HeldMessage {
    pub(super) id: MessageId,
    /// The receiver's term and incarnation when the message was held.
    epoch: Option<(Term, u32)>,
}

impl HeldMessage {
    pub(super) fn new(world: &ScenarioWorld, id: MessageId) -> HeldMessage {
        let epoch = receiver_epoch(world, id);
        HeldMessage { id, epoch }
    }
}

impl FaultInjector {
    /// Makes held messages the most frequent fault, and follows each with a second fault.
    pub(in crate::swarm) fn focus_on_late_messages(
        &mut self,
        is_allowed: impl Fn(FaultKind) -> bool,
    ) {
        if !is_allowed(FaultKind::Hold) {
            return;
        }
        let holds = self.kinds.len().max(1);
        self.kinds.extend((0..holds).map(|_| FaultKind::Hold));

        let kinds = [FaultKind::Crash, FaultKind::Election, FaultKind::Partition];
        self.second_faults = kinds.into_iter().filter(|&kind| is_allowed(kind)).collect();
    }

    /// Sometimes delivers a held message just as its receiver, having since restarted or changed
    /// terms, contacts the sender again. That is when it is most easily mistaken for a current one.
    pub(super) fn plan_stale_delivery(&mut self, world: &ScenarioWorld, sent: MessageId) {
        let is_stale = |held: &HeldMessage| {
            (held.id.to, held.id.from) == (sent.from, sent.to)
                && held.id.kind.is_reply() != sent.kind.is_reply()
                && held.epoch != receiver_epoch(world, held.id)
        };
        if let Some(index) = self.held.iter().position(is_stale)
            && self.rng.percent(STALE_DELIVERY_PERCENT)
        {
            let stale = self.held.remove(index);
            let deliver = Action::Fault(Fault::Deliver(stale.id));
            let task = Task::Repair(vec![deliver], self.focus);
            self.plan(world.now(), task);
        }
    }

    /// Plans a fault for just after the arrival of a held message, if `repairs` let it continue.
    pub(super) fn follow_late_message(
        &mut self,
        world: &ScenarioWorld,
        now: Time,
        repairs: &[Action],
    ) {
        if self.second_faults.is_empty() {
            return;
        }

        let (id, transit_us) = match repairs {
            [Action::Fault(Fault::Deliver(id))] => (*id, 0),
            [Action::Release(id)] => {
                let Some(message) = world.in_flight_message(*id) else {
                    return;
                };
                let held_at = message.held_at.unwrap_or(now);
                (*id, message.arrives_at.0.saturating_sub(held_at.0))
            }
            _ => return,
        };

        let Some(kind) = self.rng.pick(&self.second_faults) else {
            return;
        };
        let focus = Focus {
            server: id.servers().map(|(_, to)| to),
            message: None,
        };
        let delay_us = transit_us + 1 + self.short_delay_us(world);
        self.plan(now.after_us(delay_us), Task::Inject(kind, focus));
    }
}

fn receiver_epoch(world: &ScenarioWorld, message: MessageId) -> Option<(Term, u32)> {
    let receiver = world.host(message.servers()?.1)?;
    Some((receiver.node().term(), receiver.incarnation()))
}
