//! The picture in a lab's answer: sites and their servers, which the user can fail and restore.

use raftworks_sim::ServerId;
use raftworks_view::i18n::join;

use super::{Inputs, parse};
use crate::t;

/// The key of the hidden field that lists the failed servers.
pub(crate) const DOWN: &str = "down";

/// The servers of a cluster, grouped by site.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SitePicture {
    /// The sites, in the order in which the user entered them.
    pub sites: Vec<Site>,
    /// The voters that belong to no site.
    pub without_site: Vec<ServerId>,
    /// All voters, whether they run or not.
    pub voters: Vec<ServerId>,
    /// The number of voters in a quorum.
    pub quorum: usize,
    /// The voters that have failed.
    pub(crate) down: Vec<ServerId>,
}

/// A group of servers that fail together, such as a data center.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Site {
    /// The site's name. It is a letter, because numbers identify servers.
    pub letter: char,
    /// The site's servers, including any that do not vote.
    pub servers: Vec<ServerId>,
}

/// The state in which a server is drawn.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ServerState {
    /// A voter that is up.
    Running,
    /// A voter that is down.
    Failed,
    /// A server that is listed in a site, but does not vote. It cannot fail.
    NonVoter,
}

impl SitePicture {
    /// Returns the state of a server.
    pub fn state(&self, id: ServerId) -> ServerState {
        if !self.voters.contains(&id) {
            ServerState::NonVoter
        } else if self.down.contains(&id) {
            ServerState::Failed
        } else {
            ServerState::Running
        }
    }

    /// Returns the number of voters that are up.
    pub fn running(&self) -> usize {
        self.voters.len() - self.down.len()
    }

    /// Compares the number of running voters with a quorum, in words.
    pub fn summary(&self) -> String {
        t!(
            "quorum-running",
            running = self.running(),
            voters = self.voters.len(),
            needed = self.quorum
        )
    }

    /// Returns whether any of `servers` is in this state.
    pub fn has(&self, servers: &[ServerId], state: ServerState) -> bool {
        servers.iter().any(|&id| self.state(id) == state)
    }
}

/// Returns `inputs` after a press on a server or a site, which has these `voters`. The press fails
/// them, or restores them if they are all down.
pub fn toggle(inputs: &Inputs, voters: &[ServerId]) -> Inputs {
    let mut down = inputs.parse(DOWN, parse::servers).unwrap_or_default();
    let are_all_down = voters.iter().all(|id| down.contains(id));

    down.retain(|id| !voters.contains(id));
    if !are_all_down {
        down.extend(voters);
    }
    down.sort_unstable();
    inputs.with(&[(DOWN, &join(down, ","))])
}
