//! The laboratory of quorums, as it is shown: how many servers may fail, who shall decide,
//! and whether less than a majority is enough.

mod cache;
mod downtime;
mod failures;
mod members;
mod placement;
mod question;
mod sizes;

pub use crate::quorum::plan::Way;
pub use cache::Known;
pub use downtime::{Outage, YEAR, advised, outages};
pub use question::{Asked, Turned, questions};

use crate::quorum::overlap::{Apart, Risk};
use raftworks_sim::{Quorums, Rule, World};

use crate::quorum::words;
use crate::t;
use raftworks_view::command::Command;
use raftworks_view::picture::Imagined;

/// What the laboratory says of a cluster.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct LabView {
    /// What was asked.
    pub question: &'static str,
    /// The answer.
    pub headline: String,
    /// What that means, or what can be done here.
    pub more: String,
    /// The cluster as it would be.
    pub picture: Imagined,
    /// How many vote.
    pub voters: usize,
    /// What stands below.
    pub facts: Facts,
    /// What can be done with the answer.
    pub main: Option<Button>,
    /// Why that cannot be done yet.
    pub waits: Option<String>,
    /// What else can be done.
    pub others: Vec<Button>,
}

/// Something that can be done with an answer.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Button {
    /// For tests.
    pub name: &'static str,
    /// What it is called.
    pub label: String,
    /// What it does.
    pub command: Command,
}

impl Button {
    fn new(name: &'static str, label: impl Into<String>, command: Command) -> Button {
        let label = label.into();
        Button {
            name,
            label,
            command,
        }
    }
}

/// What stands below an answer.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub enum Facts {
    /// How long clusters of several sizes are out of service.
    #[default]
    Outages,
    /// The way to other members.
    Steps {
        /// The two ways there are, and which one is shown.
        ways: Vec<(Button, bool)>,
        /// Its steps.
        steps: Vec<StepView>,
    },
    /// How many elect, and how many commit.
    Sizes(Quorums),
    /// All is said in the picture.
    Nothing,
}

/// A step on the way to other members.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StepView {
    /// What is done.
    pub does: String,
    /// How many may fail then.
    pub tolerates: String,
    /// What speaks against staying there.
    pub warning: Option<&'static str>,
}

/// The answer to what is asked.
pub fn lab(world: &World, asked: &Asked, known: &Known) -> LabView {
    let Some(configuration) = raftworks_view::settings::governing(world) else {
        return LabView {
            question: t!("quorum-title"),
            headline: t!("quorum-nobody").to_owned(),
            ..LabView::default()
        };
    };
    let view = match asked {
        Asked::Failures(turned) => failures::view(world, configuration, turned, known),
        Asked::Members { wanted, way } => {
            members::view(world, configuration, (wanted, *way), known)
        }
        Asked::Leader => placement::view(world, configuration),
        Asked::Sizes(sizes) => sizes::view(configuration, *sizes),
    };
    LabView {
        voters: configuration.voters().len(),
        ..view
    }
}

/// Marks two quorums that share no server, and leads to a run in which that does harm.
fn risk(mut view: LabView, apart: &Apart) -> LabView {
    let [first, second] = apart.quorums.each_ref().map(|ids| words::servers(ids));
    let (headline, more) = match apart.risk {
        Risk::TwoLeaders => (
            t!("quorum-two-leaders"),
            t!("quorum-elected-by", first, second),
        ),
        Risk::LostWrite => (
            t!("quorum-lost-write"),
            t!("quorum-unknown-to", first, second),
        ),
    };
    headline.clone_into(&mut view.headline);
    view.more = more;
    view.picture.together = apart.quorums.to_vec();
    view.picture.is_wrong = true;
    let watch = |rule| Button::new("watch", t!("quorum-watch"), Command::TakeAway(rule));
    let watch = Rule::find(apart.risk.rule()).map(watch);
    let before = std::mem::replace(&mut view.main, watch);
    view.others.splice(0..0, before);
    view
}

#[cfg(test)]
mod tests;
