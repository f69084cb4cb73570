//! Fault tolerance view: shows how many more servers can fail after the user has hypothetically
//! stopped servers or cut links.

use crate::quorum::overlap::recounted;
use crate::quorum::tolerance::TooMany;
use raftworks_sim::check::availability::Outlook;
use raftworks_sim::{Action, Configuration, Host, Selector, ServerId, World};

use super::{Asked, Button, Facts, Known, LabView, Turned, risk};
use crate::parameters::LabParameters;
use crate::quorum::words;
use crate::t;
use raftworks_view::command::Command;
use raftworks_view::picture::Imagined;

/// Returns the actions that would apply `what_if` to the cluster.
fn actions(world: &World, turned: &Turned) -> Vec<Action> {
    let servers = turned.servers.iter().filter_map(|&id| {
        let (host, it) = (world.host(id)?, Selector::Server(id));
        Some(match (host.is_up(), host.is_paused()) {
            (false, _) => Action::Restart(it),
            (true, true) => Action::Resume(it),
            (true, false) => Action::Crash(it),
        })
    });
    let links = turned.links.iter().map(|&(from, to)| {
        let is_cut = world.link(from, to).is_some_and(|link| link.cut);
        let (from, to) = (Selector::Server(from), Selector::Server(to));
        if is_cut {
            Action::Restore { from, to }
        } else {
            Action::Cut { from, to }
        }
    });
    servers.chain(links).collect()
}

/// Builds the view of the cluster's fault tolerance under `what_if`.
pub(super) fn view(
    world: &World,
    configuration: &Configuration,
    turned: &Turned,
    known: &Known,
) -> LabView {
    let actions = actions(world, turned);
    // Apply the actions to a clone, so that the simulator determines their effect.
    let tried = (!actions.is_empty()).then(|| {
        let mut tried = world.clone();
        for action in &actions {
            tried.act(tried.now(), action.clone());
        }
        tried
    });
    let tried = tried.as_ref().unwrap_or(world);
    let runs = |host: &&Host| host.is_up() && !host.is_paused();
    let off = tried.hosts().iter().filter(|host| !runs(host));
    let off: Vec<ServerId> = off.map(Host::id).collect();
    let mut view = LabView {
        question: t!("quorum-title"),
        more: t!("quorum-tap").to_owned(),
        facts: Facts::Outages,
        picture: Imagined {
            labels: off
                .iter()
                .map(|&id| (id, t!("quorum-off").to_owned()))
                .collect(),
            links: turned.links.clone(),
            ..Imagined::default()
        },
        ..LabView::default()
    };
    let put_back = Command::Page(Asked::default().into_change());
    if !actions.is_empty() || turned.recounts {
        view.main = Some(Button::new("turn-back", t!("quorum-put-back"), put_back));
    }
    if !actions.is_empty() && !turned.recounts {
        let do_it = Button::new("do-it", t!("quorum-do-it"), Command::Act(actions));
        view.others.push(do_it);
    }
    let all = configuration.all().into_iter();
    let voters = all.filter(|&id| configuration.is_voter(id));
    let (silent, heard): (Vec<ServerId>, Vec<ServerId>) = voters.partition(|id| off.contains(id));
    view.picture.off = off;
    let outlook = match known.outlook(configuration, tried) {
        Ok(outlook) => outlook,
        Err(TooMany(voters)) => {
            view.headline = t!("quorum-too-many", count = voters);
            return view;
        }
    };
    if outlook.works {
        let all = silent.len() + heard.len();
        view.headline = words::may_fail(all, silent.len(), outlook.more, &outlook.needed);
        let needed = outlook
            .needed
            .iter()
            .map(|&id| (id, t!("quorum-needed").to_owned()));
        view.picture.labels.extend(needed);
        view.picture.together = vec![outlook.needed];
        if let Some(winners) = winners(tried, &heard) {
            view.more = raftworks_view::about_servers!(&winners, "status-only-can-win");
        }
        return view;
    }
    t!("quorum-nobody").clone_into(&mut view.headline);
    t!("quorum-no-quorum").clone_into(&mut view.more);
    match recounted(&heard, &silent) {
        Some(apart) if turned.recounts => {
            view.picture.off.clear();
            view.picture.labels.clear();
            let mut view = risk(view, &apart);
            view.more.push(' ');
            view.more.push_str(t!("quorum-only-cut-off"));
            view
        }
        Some(_) => {
            let asked = Asked::Failures(Turned {
                recounts: true,
                ..turned.clone()
            });
            let recount = Command::Page(asked.into_change());
            view.others
                .push(Button::new("recount", t!("quorum-recount"), recount));
            view
        }
        None => view,
    }
}

/// Returns the running voters that could win an election, if network faults leave only some of them
/// able to.
fn winners(tried: &World, heard: &[ServerId]) -> Option<Vec<ServerId>> {
    let now = Outlook::new(tried);
    let ids = || tried.hosts().iter().map(Host::id);
    let is_cut = ids().any(|from| ids().any(|to| from != to && !now.gets_through(from, to)));
    let winners = heard.iter().copied().filter(|id| now.could_win(*id));
    let winners: Vec<ServerId> = winners.collect();
    (is_cut && !winners.is_empty() && winners.len() < heard.len()).then_some(winners)
}
