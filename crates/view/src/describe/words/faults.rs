//! The labels for faults and attacks that strike one server.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{
    Action, Address, Attack, ClockFault, ClusterSettings, DiskFault, EventKind, Fault, Host,
    LossReason, ServerId,
};

use super::LabelKind::{self, Reconnection, Recovery};
use super::{Label, Step};
use crate::describe::STEADY_PERMILLE;
use crate::t;

type Words = (LabelKind, &'static str);

pub(super) fn label(step: &Step<'_>) -> Option<Label> {
    let (kind, text) = event_words(step).or_else(|| process_words(step))?;
    Some(step.label(kind, text))
}

fn fault(text: &'static str) -> Words {
    (LabelKind::Fault, text)
}

fn event_words(step: &Step<'_>) -> Option<Words> {
    let id = step.host.id();
    match &step.world.event().kind {
        EventKind::Acted {
            action,
            groups,
            skipped: None,
            ..
        } if groups.first()?.contains(&id) => action_words(step, action),
        EventKind::WriteFailed { server, .. } if *server == id && !step.host.is_up() => {
            Some(fault(t!("does-stop")))
        }
        EventKind::Lost {
            message, reason, ..
        } if message.to == Address::Server(id) => {
            let text = match reason {
                LossReason::Forged => t!("does-reject"),
                // The receiver cannot tell a replay from a duplicate or a very late message.
                LossReason::Replayed => t!("does-reject.replay"),
                LossReason::RateLimited => t!("does-reject.flood"),
                _ => return None,
            };
            Some((LabelKind::AttackRejected, text))
        }
        _ => None,
    }
}

/// Reports a crash, a restart, a pause or a resumption. It compares the server's states, because
/// many actions stop or start servers, and an action need not affect all of its targets.
fn process_words(step: &Step<'_>) -> Option<Words> {
    match (step.before.is_up, step.host.is_up()) {
        (true, false) => Some(fault(t!("does-crash"))),
        (false, true) => Some((Recovery, t!("does-restart"))),
        _ if step.before.is_paused == step.host.is_paused() => None,
        _ if step.host.is_paused() => Some(fault(t!("does-pause"))),
        _ => Some((Recovery, t!("does-resume"))),
    }
}

fn action_words(step: &Step<'_>, action: &Action) -> Option<Words> {
    // An action on several servers may leave some of them unaffected.
    match action {
        Action::Fault(Fault::RollBack(_)) if !step.host.has_backup() => None,
        Action::Fault(Fault::PauseApply(_) | Fault::ResumeApply(_)) if !step.host.is_up() => None,
        _ => fault_label(action, step.world.settings()),
    }
}

/// Returns the label of a server on which `action` has had an effect. `normal` has the latency of a
/// healthy disk.
pub(crate) fn fault_label(action: &Action, normal: &ClusterSettings) -> Option<Words> {
    Some(match action {
        Action::Wipe(_) => fault(t!("does-lose-disk")),
        Action::ForceMembers { .. } => fault(t!("does-force-members")),
        Action::Attack(Attack::StealKeys(_)) => fault(t!("does-lose-keys")),
        Action::Fault(Fault::RollBack(_)) => fault(t!("does-roll-back")),
        Action::Fault(Fault::Slow { us: 0, .. }) => (Recovery, t!("does-speed-up")),
        Action::Fault(Fault::Slow { .. }) => fault(t!("does-slow-down")),
        Action::Fault(Fault::PauseApply(_)) => fault(t!("does-pause-apply")),
        Action::Fault(Fault::ResumeApply(_)) => (Recovery, t!("does-resume-apply")),
        Action::Fault(Fault::Disk { fault, .. }) => disk_words(fault, normal),
        Action::Fault(Fault::Clock { fault, .. }) => clock_words(*fault),
        _ => return None,
    })
}

fn disk_words(disk: &DiskFault, normal: &ClusterSettings) -> Words {
    fault(match disk {
        DiskFault::Healthy => return (Recovery, t!("has-disk")),
        DiskFault::Latency(latency) if latency.max_us > normal.disk.max_us => t!("has-disk.slow"),
        DiskFault::Latency(_) => t!("has-disk.latency"),
        DiskFault::Stuck => t!("has-disk.stuck"),
        DiskFault::Full => t!("has-disk.full"),
        DiskFault::Failing => t!("has-disk.failing"),
        DiskFault::Lying => t!("has-disk.lying"),
        DiskFault::Corrupt => t!("has-disk.corrupt"),
        DiskFault::Truncate(_) => t!("does-truncate"),
    })
}

fn clock_words(clock: ClockFault) -> Words {
    fault(match clock {
        ClockFault::Reset | ClockFault::Rate(STEADY_PERMILLE) => {
            return (Recovery, t!("has-clock"));
        }
        ClockFault::Rate(0) => t!("has-clock.stopped"),
        ClockFault::Rate(1..STEADY_PERMILLE) => t!("has-clock.slow"),
        ClockFault::Rate(_) => t!("has-clock.fast"),
        ClockFault::Ahead(_) => t!("has-clock.ahead"),
        ClockFault::Back(_) => t!("has-clock.back"),
    })
}

/// Returns the servers that `from` cannot send to, although they can send to it. A flapping link
/// does not count.
pub(crate) fn one_way_cuts(
    world: &ScenarioWorld,
    from: ServerId,
) -> impl Iterator<Item = ServerId> {
    world.hosts().iter().map(Host::id).filter(move |&to| {
        let link = world.link(from, to);
        link.is_some_and(|link| link.cut && link.flaps.is_none()) && is_open(world, to, from)
    })
}

fn is_open(world: &ScenarioWorld, from: ServerId, to: ServerId) -> bool {
    world.link(from, to).is_some_and(|link| !link.cut)
}

/// Counts the servers whose link to or from `id` is cut or flapping.
pub(crate) fn cut_peers(world: &ScenarioWorld, id: ServerId) -> usize {
    let is_cut = |from, to| {
        let link = world.link(from, to);
        link.is_some_and(|link| link.cut || link.flaps.is_some())
    };
    world
        .hosts()
        .iter()
        .map(Host::id)
        .filter(|&peer| is_cut(id, peer) || is_cut(peer, id))
        .count()
}

/// Notices the end of a partition or a one-way cut. That gets a label, because the cluster view
/// otherwise shows it only by no longer drawing the cut, which is easy to miss.
#[derive(Clone, Debug)]
pub(super) struct CutTracker {
    /// The cuts as of the latest action.
    current: Cuts,
    /// The cuts that the latest event has ended. A server counts only if all its links are back.
    ended: Cuts,
}

#[derive(Clone, Debug, Default)]
struct Cuts {
    /// The [one-way cuts](one_way_cuts), as pairs of sender and receiver.
    one_way: Vec<(ServerId, ServerId)>,
    /// The servers that are cut off from at least half of the cluster.
    cut_off: Vec<ServerId>,
}

impl Cuts {
    fn of(world: &ScenarioWorld) -> Cuts {
        let mut cuts = Cuts::default();
        for from in world.hosts().iter().map(Host::id) {
            cuts.one_way
                .extend(one_way_cuts(world, from).map(|to| (from, to)));
            if 2 * cut_peers(world, from) >= world.hosts().len() {
                cuts.cut_off.push(from);
            }
        }
        cuts
    }

    fn ended_in(mut self, world: &ScenarioWorld) -> Cuts {
        self.one_way.retain(|&(from, to)| is_open(world, from, to));
        self.cut_off.retain(|&id| cut_peers(world, id) == 0);
        self
    }
}

impl CutTracker {
    pub(super) fn new(world: &ScenarioWorld) -> CutTracker {
        CutTracker {
            current: Cuts::of(world),
            ended: Cuts::default(),
        }
    }

    pub(super) fn observe(&mut self, world: &ScenarioWorld) {
        if matches!(world.event().kind, EventKind::Acted { .. }) {
            let previous = std::mem::replace(&mut self.current, Cuts::of(world));
            self.ended = previous.ended_in(world);
        } else {
            self.ended = Cuts::default();
        }
    }

    pub(super) fn label(&self, step: &Step<'_>) -> Option<Label> {
        let id = step.host.id();
        let text = if self.ended.cut_off.contains(&id) {
            t!("does-reconnect")
        } else {
            let &(_, peer) = self.ended.one_way.iter().find(|(from, _)| *from == id)?;
            &t!("does-regain-link", peer)
        };
        // A server that is down would seem to be back.
        step.host.is_up().then(|| step.label(Reconnection, text))
    }
}
