//! View model of the playground's header: the scenario's title, the seed, and a warning if the run
//! deviates from standard Raft.

use raftworks_scenario::Run;

use crate::controls::rule_switches;
use crate::markup::emphasis;
use crate::t;

/// Contents of the playground's header.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct HeaderView {
    /// The scenario's title.
    pub title: String,
    /// The run's seed.
    pub seed: u64,
    /// Warning label for a run that deviates from Raft, for example because a rule is disabled.
    pub modified: Option<String>,
}

/// Returns the header contents for `run`.
pub fn header(run: &Run) -> HeaderView {
    HeaderView {
        title: emphasis::plain(&run.scenario().title),
        seed: run.seed(),
        modified: rule_switches::modified_badge(run.world()),
    }
}

/// Returns `title`, or a name for a scenario that has none.
pub fn title_or_default(title: &str) -> &str {
    if title.is_empty() {
        t!("player-own-scenario")
    } else {
        title
    }
}

/// The product name.
pub const NAME: &str = "Raftworks";
