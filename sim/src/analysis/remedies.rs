//! Suggests actions that would repair a cluster, ranked by their predicted effect on availability.

use raftworks_core::{Mode, ServerId};

use crate::check::availability::{Availability, QuorumAnalysis};
use crate::fault::{DiskFault, Fault};
use crate::node::disk::DiskState;
use crate::node::host::Host;
use crate::world::action::{Action, Selector};

/// Maximum number of suggestions.
const MAX_REMEDIES: usize = 3;

impl QuorumAnalysis<'_> {
    /// Returns up to three actions that would repair the cluster, best first, or none if it is
    /// healthy.
    ///
    /// If the cluster is unavailable, actions that by themselves restore a quorum or allow an
    /// election come before partial repairs.
    pub fn remedies(&self) -> Vec<Action> {
        let best = self.closest_to_quorum().and_then(|id| self.world.host(id));
        let members = best.map(|host| host.node().configuration());
        let is_member = |host: &&Host| members.is_some_and(|members| members.contains(host.id()));
        let hosts = self.world.hosts().iter();
        let mut single: Vec<Action> = hosts.filter(is_member).filter_map(repair).collect();
        single.extend(best.and_then(readmit));
        let mut cluster_wide = self.cluster_wide_remedies();
        if self.availability() != Availability::Unavailable {
            single.truncate(MAX_REMEDIES - cluster_wide.len().min(1));
            single.append(&mut cluster_wide);
            single.truncate(MAX_REMEDIES);
            return single;
        }
        let suffices =
            |action: &Action| self.after(action).availability() != Availability::Unavailable;
        let (mut best, mut rest): (Vec<Action>, Vec<Action>) =
            single.into_iter().partition(suffices);
        let (sufficient, partial): (Vec<Action>, Vec<Action>) =
            cluster_wide.into_iter().partition(suffices);
        best.truncate(MAX_REMEDIES - sufficient.len().min(1));
        best.extend(sufficient);
        best.extend(partial);
        best.append(&mut rest);
        best.truncate(MAX_REMEDIES);
        best
    }

    /// Returns the actions that repair all faults of one kind at once.
    fn cluster_wide_remedies(&self) -> Vec<Action> {
        let hosts = self.world.hosts();
        let several =
            |predicate: fn(&Host) -> bool| hosts.iter().filter(|h| predicate(h)).count() > 1;
        let ids = || hosts.iter().map(Host::id);
        let links = || ids().flat_map(|a| ids().filter_map(move |b| self.world.link(a, b)));
        let mut all = Vec::new();
        if links().any(|link| link.cut || link.flaps.is_some()) {
            all.push(Action::Heal);
        }
        if links().any(|link| link.clogged) {
            let (from, to) = (Selector::All, Selector::All);
            all.push(Action::Fault(Fault::Unclog { from, to }));
        }
        if several(|host| !host.is_up()) {
            all.push(Action::Restart(Selector::Down));
        }
        if several(Host::is_paused) {
            all.push(Action::Resume(Selector::Paused));
        }
        if several(is_disk_blocked) {
            let (target, fault) = (Selector::All, DiskFault::Healthy);
            all.push(Action::Fault(Fault::Disk { target, fault }));
        }
        all
    }
}

/// Returns the action that repairs a server's disk, crash or pause, if it needs one.
fn repair(host: &Host) -> Option<Action> {
    let target = Selector::Server(host.id());
    if host.disk().is_corrupt() || (host.is_up() && is_disk_blocked(host)) {
        let fault = DiskFault::Healthy;
        Some(Action::Fault(Fault::Disk { target, fault }))
    } else if !host.is_up() {
        Some(Action::Restart(target))
    } else {
        host.is_paused().then_some(Action::Resume(target))
    }
}

fn is_disk_blocked(host: &Host) -> bool {
    matches!(host.disk().state(), DiskState::Stuck | DiskState::Full)
}

/// Returns an action that readmits a follower whose log regressed, if `host` has one.
fn readmit(host: &Host) -> Option<Action> {
    let mut followers = host.node().followers();
    let regressed = followers.find(|follower| follower.mode == Mode::Regressed)?;
    let id: ServerId = regressed.id;
    Some(Action::Readmit(Selector::Server(id)))
}
