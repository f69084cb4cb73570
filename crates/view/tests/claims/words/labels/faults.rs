//! The oracles for the labels of faults.

use raftworks_sim::{
    Action, Attack, ClockFault, DiskFault, DiskState, EventKind, Fault, Index, LossReason,
};

use super::Claim;

impl Claim<'_> {
    pub(super) fn fault(&self) -> Option<bool> {
        let Claim { old_host, host, .. } = self;
        let disk = host.disk();
        let rate_permille = host.clock().rate_permille();

        Some(
            match (self.phrase.template, &self.facts.world.event().kind) {
                ("crashes", _) | ("stops: disk write failed", EventKind::WriteFailed { .. }) => {
                    old_host.is_up() && !host.is_up()
                }
                ("restarts", _) => !old_host.is_up() && host.is_up(),
                ("regains its link to S#", EventKind::Acted { .. }) => {
                    !self.facts.world.link(self.id, self.phrase.server())?.cut
                }
                ("is reconnected", EventKind::Acted { .. }) => {
                    let world = self.facts.world;
                    let is_open = |from, to| world.link(from, to).is_none_or(|link| !link.cut);
                    world
                        .hosts()
                        .iter()
                        .all(|peer| is_open(self.id, peer.id()) && is_open(peer.id(), self.id))
                }
                ("is paused", _) => host.is_paused(),
                ("resumes", _) => old_host.is_paused() && host.is_running(),
                ("loses its disk", _) => disk.last().index == Index::ZERO,
                ("becomes slow", _) => host.slow_us() > 0,
                ("runs at full speed", _) => host.slow_us() == 0,
                ("stops applying entries", _) => host.is_apply_paused(),
                ("applies entries again", _) => !host.is_apply_paused(),
                ("has a healthy disk", _) => {
                    disk.state() == DiskState::default() && !disk.is_lying() && !disk.is_corrupt()
                }
                ("has a slow disk", _) => disk.latency().is_some_and(|latency| {
                    latency.max_us > self.facts.world.settings().disk.max_us
                }),
                ("has a new disk latency", _) => disk.latency().is_some(),
                ("has a stuck disk", _) => disk.state() == DiskState::Stuck,
                ("has a full disk", _) => disk.state() == DiskState::Full,
                ("has a failing disk", _) => disk.state() == DiskState::Failing,
                ("has a lying disk", _) => disk.is_lying(),
                ("has a corrupt disk", _) => disk.is_corrupt(),
                ("has a steady clock", _) => rate_permille == 1_000,
                ("has a stopped clock", _) => rate_permille == 0,
                ("has a slow clock", _) => rate_permille < 1_000,
                ("has a fast clock", _) => rate_permille > 1_000,
                ("rejects: not authentic", EventKind::Lost { reason, .. }) => {
                    *reason == LossReason::Forged
                }
                ("rejects a possible replay", EventKind::Lost { reason, .. }) => {
                    *reason == LossReason::Replayed
                }
                ("rejects: too many messages", EventKind::Lost { reason, .. }) => {
                    *reason == LossReason::RateLimited
                }
                _ => return None,
            },
        )
    }

    pub(super) fn injected_fault(&self) -> Option<bool> {
        let template = match self.facts.action()? {
            Action::ForceMembers { .. } => "gets new members by force",
            Action::Attack(Attack::StealKeys(_)) => "has its keys stolen",
            Action::Fault(Fault::RollBack(_)) if !self.host.is_up() => "is reset to its backup",
            Action::Fault(Fault::Disk {
                fault: DiskFault::Truncate(_),
                ..
            }) => "has its log cut off",
            Action::Fault(Fault::Clock { fault, .. }) => match fault {
                ClockFault::Ahead(_) => "has its clock set ahead",
                ClockFault::Back(_) => "has its clock set back",
                _ => return None,
            },
            _ => return None,
        };
        Some(template == self.phrase.template)
    }
}
