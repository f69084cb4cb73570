//! Membership change view: the user picks the target voters, sees the plan and executes it step by
//! step.

use crate::quorum::plan::{NoWay, Step, Warning, Way};
use raftworks_sim::{
    Action, Configuration, EventKind, Host, MemberChange, Refusal, Selector, ServerId, Skipped,
    World,
};

use super::{Asked, Button, Facts, Known, LabView, StepView};
use crate::parameters::LabParameters;
use crate::quorum::words::{self, servers};
use crate::t;
use raftworks_view::command::Command;
use raftworks_view::page::{Change, Panel};
use raftworks_view::picture::Imagined;
use raftworks_view::words::situations::{capital, number};

/// Fraction of the time that each server is assumed to be down when evaluating a step.
const DOWN: f64 = 0.01;

/// Builds the view of the plan that leads to the `target` voters.
pub(super) fn view(
    world: &World,
    configuration: &Configuration,
    (wanted, way): (&[ServerId], Way),
    known: &Known,
) -> LabView {
    let ways = [
        (Way::OneByOne, "one-by-one", t!("quorum-one-by-one")),
        (Way::AtOnce, "at-once", t!("quorum-at-once")),
    ];
    let ways = ways.into_iter().map(|(other, name, label)| {
        let wanted = wanted.to_vec();
        let asked = Asked::Members { wanted, way: other };
        let command = Command::Page(asked.into_change());
        (Button::new(name, label, command), other == way)
    });
    let mut view = LabView {
        question: t!("quorum-who-decides"),
        picture: picture(world, configuration.voters(), wanted),
        ..LabView::default()
    };
    let asked = (configuration.clone(), wanted.to_vec(), way, world.leader());
    let steps = known.steps(asked, DOWN);
    let other = Command::Page(Change::Panel(Panel::Members));
    let other = Button::new("members", t!("quorum-members"), other);
    match &steps {
        Ok(steps) if steps.is_empty() => {
            view.headline = match wanted.len() {
                1 => t!("quorum-one-decides").to_owned(),
                voters => capital(&t!("quorum-decide", voters = number(voters))),
            };
            t!("quorum-tap-members").clone_into(&mut view.more);
        }
        Ok(steps) => {
            let asked = steps.iter().filter(|step| step.change.is_some()).count();
            view.headline = match asked {
                0 | 1 => t!("quorum-one-step").to_owned(),
                _ => capital(&t!("quorum-steps", count = number(asked))),
            };
            let least = steps.iter().map(|step| step.failures).min();
            view.more = t!("quorum-on-the-way", may_fail = may_fail(least.unwrap_or(0)));
            if let Some(change) = steps[0].change.clone() {
                let label = does(&steps[0]);
                let action = Action::Change { change, by: None };
                view.waits = refused(world, &action);
                view.main = Some(Button::new("next-step", label, Command::Act(vec![action])));
            }
        }
        Err(why) => {
            t!("quorum-no-way").clone_into(&mut view.headline);
            view.more = match why {
                NoWay::Members(error) => {
                    let refusal = Refusal::Members(error.clone());
                    words::why_skipped(&Skipped::Refused(refusal))
                }
                NoWay::TooMany(too_many) => t!("quorum-too-many", count = too_many.0),
            };
        }
    }
    view.others.push(other);
    let steps = steps.unwrap_or_default();
    view.facts = Facts::Steps {
        ways: ways.collect(),
        steps: steps.iter().map(told).collect(),
    };
    view
}

/// Returns an overlay that highlights the target voters and labels the servers that join or leave.
fn picture(world: &World, now: &[ServerId], wanted: &[ServerId]) -> Imagined {
    let labels = |id: &ServerId| match (now.contains(id), wanted.contains(id)) {
        (false, true) => Some((*id, t!("quorum-comes").to_owned())),
        (true, false) => Some((*id, t!("quorum-goes").to_owned())),
        _ => None,
    };
    let ids: Vec<ServerId> = world.hosts().iter().map(Host::id).collect();
    let takes_part = |id: &ServerId| wanted.contains(id);
    Imagined {
        off: ids.iter().copied().filter(|id| !takes_part(id)).collect(),
        labels: ids.iter().filter_map(labels).collect(),
        together: vec![wanted.to_vec()],
        ..Imagined::default()
    }
}

/// Returns the reason that the leader would refuse `action` now, for example because the previous
/// change is not yet committed.
fn refused(world: &World, action: &Action) -> Option<String> {
    let mut tried = world.clone();
    match &tried.act(tried.now(), action.clone()).kind {
        EventKind::Acted { skipped, .. } => skipped.as_ref().map(words::why_skipped),
        _ => None,
    }
}

fn told(step: &Step) -> StepView {
    let warning = step.warning.map(|warning| match warning {
        Warning::Fewer => t!("quorum-fewer"),
        Warning::Even => t!("quorum-even-buys-nothing"),
    });
    StepView {
        does: does(step),
        tolerates: may_fail(step.failures),
        warning: warning.or(step.is_joint.then_some(t!("quorum-while-both"))),
    }
}

/// Returns a mid-sentence phrase such as "any one may fail".
fn may_fail(failures: usize) -> String {
    match failures {
        0 => t!("quorum-none-fails").to_owned(),
        1 => t!("quorum-one-fails").to_owned(),
        _ => t!("quorum-many-fail", failures = number(failures)),
    }
}

/// Returns the label that describes a step.
fn does(step: &Step) -> String {
    let one = |who: &Selector| match who {
        Selector::Server(id) => servers(&[*id]),
        other => other.to_string(),
    };
    match &step.change {
        None => t!("quorum-by-itself").to_owned(),
        Some(MemberChange::AddLearner(who)) => t!("quorum-teach", servers = one(who)),
        Some(MemberChange::AddVoter(who)) => t!("quorum-add", server = one(who)),
        Some(MemberChange::Remove(who)) => t!("quorum-remove", server = one(who)),
        Some(MemberChange::Replace { members, .. }) if !step.is_joint => {
            t!("quorum-teach", servers = servers(&members.learners))
        }
        Some(MemberChange::Leave) => raftworks_view::t!("status-end-joint").to_owned(),
        Some(_) => t!("quorum-all-change").to_owned(),
    }
}
