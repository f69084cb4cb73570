//! Finds the crashes and cut links of a run by playing its recording.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Action, EventKind, Host, ServerId, Time};

use crate::Replay;

/// A crash, or a set of links that is cut.
pub(super) struct Fault {
    pub(super) moment: u64,
    pub(super) time: Time,
    pub(super) kind: FaultKind,
    /// The time at which the first of its links or servers works again.
    pub(super) end: Option<Time>,
}

#[derive(PartialEq)]
pub(super) enum FaultKind {
    Crash(Vec<ServerId>),
    /// These servers, the smallest side of a partition, are separated from all others.
    Partition(Vec<ServerId>),
    /// The links from the first servers to the second are cut.
    Cut(Vec<ServerId>, Vec<ServerId>),
}

pub(super) fn find_faults(replay: &Replay, last_moment: u64) -> Vec<Fault> {
    let recording = &replay.recording;
    let mut world = ScenarioWorld::new(recording.scenario(), recording.seed());
    let mut faults: Vec<Fault> = Vec::new();

    while world.events() < last_moment {
        let Some(event) = world.step() else { break };
        let EventKind::Acted {
            action,
            groups,
            skipped: None,
            ..
        } = &event.kind
        else {
            continue;
        };
        let kind = FaultKind::new(action, groups);

        let moment = world.events();
        let time = world.now();
        for fault in &mut faults {
            if !fault.kind.is_active(&world) {
                fault.end.get_or_insert(time);
            }
        }
        if let Some(kind) = kind.filter(|kind| kind.is_active(&world)) {
            add_fault(&mut faults, moment, time, kind);
        }
    }

    // A cut that is restored at once is not worth a step, but any crash loses state.
    faults
        .retain(|fault| fault.end != Some(fault.time) || matches!(fault.kind, FaultKind::Crash(_)));
    faults
}

/// Adds a fault, unless it continues an earlier one. Simultaneous cuts of the links to one server
/// become a single fault.
fn add_fault(faults: &mut Vec<Fault>, moment: u64, time: Time, kind: FaultKind) {
    let is_same =
        |fault: &&mut Fault| fault.kind == kind && fault.end.is_none_or(|end| end == time);
    if let Some(earlier) = faults.iter_mut().find(is_same)
        && !matches!(kind, FaultKind::Crash(_))
    {
        earlier.end = None;
        return;
    }

    if let Some(last) = faults.last_mut().filter(|fault| fault.time == time)
        && let (FaultKind::Cut(senders, old_to), FaultKind::Cut(from, to)) = (&mut last.kind, &kind)
        && old_to == to
    {
        senders.extend(from);
        last.moment = moment;
        return;
    }

    faults.push(Fault {
        moment,
        time,
        kind,
        end: None,
    });
}

impl FaultKind {
    fn new(action: &Action, groups: &[Vec<ServerId>]) -> Option<FaultKind> {
        Some(match (action, groups) {
            (Action::Crash(_), [servers]) => FaultKind::Crash(servers.clone()),
            (Action::Cut { .. }, [from, to]) => FaultKind::Cut(from.clone(), to.clone()),
            (Action::Partition(..), _) => {
                let sides = groups.iter().filter(|side| !side.is_empty());
                FaultKind::Partition(sides.min_by_key(|side| side.len())?.clone())
            }
            _ => return None,
        })
    }

    fn is_active(&self, world: &ScenarioWorld) -> bool {
        let is_cut = |from, to| from == to || world.link(from, to).is_some_and(|link| link.cut);
        let are_cut = |senders: &[ServerId], receivers: &[ServerId]| {
            senders
                .iter()
                .all(|&from| receivers.iter().all(|&to| is_cut(from, to)))
        };

        match self {
            FaultKind::Crash(servers) => servers
                .iter()
                .filter_map(|&id| world.host(id))
                .all(|host| !host.is_up()),
            FaultKind::Cut(from, to) => are_cut(from, to),
            FaultKind::Partition(side) => {
                let rest: Vec<_> = world
                    .hosts()
                    .iter()
                    .map(Host::id)
                    .filter(|id| !side.contains(id))
                    .collect();
                !rest.is_empty() && are_cut(side, &rest) && are_cut(&rest, side)
            }
        }
    }
}
