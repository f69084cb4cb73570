//! View model of the quorum lab.
//!
//! The lab answers four questions about the user's cluster: how many servers can fail, how to
//! change the voters, which server should be leader, and whether given quorum sizes are safe.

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

/// The quorum lab's answer to one question about a cluster.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct LabView {
    /// The question being answered.
    pub question: &'static str,
    /// The answer, in one sentence.
    pub headline: String,
    /// An explanation of the answer, or a hint about what to try next.
    pub more: String,
    /// The hypothetical state to draw over the cluster view.
    pub picture: Imagined,
    /// Number of voters in the current configuration.
    pub voters: usize,
    /// Supporting data shown below the answer.
    pub facts: Facts,
    /// The primary button, if there is one.
    pub main: Option<Button>,
    /// The reason that the primary button is disabled, if it is.
    pub waits: Option<String>,
    /// Secondary buttons.
    pub others: Vec<Button>,
}

/// A button shown with an answer in the quorum lab.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Button {
    /// Language-independent identifier, used by tests.
    pub name: &'static str,
    /// The localized label.
    pub label: String,
    /// The command to run when the button is pressed.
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

/// Supporting data shown below an answer.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub enum Facts {
    /// Annual downtime for several cluster sizes.
    #[default]
    Outages,
    /// The plan for a membership change.
    Steps {
        /// One button for each change strategy, and whether that strategy is selected.
        ways: Vec<(Button, bool)>,
        /// The steps of the selected plan.
        steps: Vec<StepView>,
    },
    /// The election and commit quorum sizes.
    Sizes(Quorums),
    /// Nothing beyond the cluster view.
    Nothing,
}

/// One step of a membership change plan, as localized text.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StepView {
    /// Description of the change.
    pub does: String,
    /// The fault tolerance after the step.
    pub tolerates: String,
    /// A caveat about the resulting configuration, if there is one.
    pub warning: Option<&'static str>,
}

/// Builds the view that answers `question` for the cluster in `world`.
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

/// Highlights two disjoint quorums in `view`, and adds a button that demonstrates the resulting
/// violation.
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
