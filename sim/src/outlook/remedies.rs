//! What would help a cluster, as actions: each is tried on its outlook first.

use raftworks_core::{Mode, ServerId};

use super::{Outlook, Standing};
use crate::action::{Action, Selector};
use crate::disk::DiskState;
use crate::fault::{DiskFault, Fault};
use crate::host::Host;

/// The most that are offered.
const MOST: usize = 3;

impl Outlook<'_> {
    /// What would mend the cluster, the best first: what brings back a quorum by itself, or
    /// the next leader, before what is only a part of it. Empty when nothing is wrong.
    pub fn remedies(&self) -> Vec<Action> {
        let best = self.best_placed().and_then(|id| self.world.host(id));
        let members = best.map(|host| host.node().configuration());
        let counts = |host: &&Host| members.is_some_and(|members| members.contains(host.id()));
        let hosts = self.world.hosts().iter();
        let mut single: Vec<Action> = hosts.filter(counts).filter_map(mend).collect();
        single.extend(best.and_then(readmit));
        let mut whole = self.for_all();
        if self.standing() != Standing::Stuck {
            single.truncate(MOST - whole.len().min(1));
            single.append(&mut whole);
            single.truncate(MOST);
            return single;
        }
        let suffices = |action: &Action| self.after(action).standing() != Standing::Stuck;
        let (mut best, mut rest): (Vec<Action>, Vec<Action>) =
            single.into_iter().partition(suffices);
        let (enough, part): (Vec<Action>, Vec<Action>) = whole.into_iter().partition(suffices);
        best.truncate(MOST - enough.len().min(1));
        best.extend(enough);
        best.extend(part);
        best.append(&mut rest);
        best.truncate(MOST);
        best
    }

    /// What mends everything of its kind.
    fn for_all(&self) -> Vec<Action> {
        let hosts = self.world.hosts();
        let several = |is_it: fn(&Host) -> bool| hosts.iter().filter(|h| is_it(h)).count() > 1;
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
        if several(stands) {
            let (who, fault) = (Selector::All, DiskFault::Well);
            all.push(Action::Fault(Fault::Disk { who, fault }));
        }
        all
    }
}

/// What makes a server's own machine work again.
fn mend(host: &Host) -> Option<Action> {
    let who = Selector::Server(host.id());
    if host.disk().is_rotten() || (host.is_up() && stands(host)) {
        let fault = DiskFault::Well;
        Some(Action::Fault(Fault::Disk { who, fault }))
    } else if !host.is_up() {
        Some(Action::Restart(who))
    } else {
        host.is_paused().then_some(Action::Resume(who))
    }
}

fn stands(host: &Host) -> bool {
    matches!(host.disk().state(), DiskState::Stuck | DiskState::Full)
}

/// Lets a server count again that its leader does not believe any more.
fn readmit(host: &Host) -> Option<Action> {
    let mut followers = host.node().followers();
    let forgetful = followers.find(|follower| follower.mode == Mode::Regressed)?;
    let id: ServerId = forgetful.id;
    Some(Action::Readmit(Selector::Server(id)))
}
