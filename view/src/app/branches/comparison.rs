//! Compares two branches of a simulation, such as one in which the user crashed the leader and one
//! in which they did not. It finds the event at which they diverge, and lists how the servers
//! differ. Each branch is compared at its own playback position.

use raftworks_sim::{ClusterSettings, DelayDistribution, Host, Run, ServerId, Setting};

use crate::app::branches::{Branch, BranchTree, SavedRun};
use crate::{describe, t};

/// An entry in the list of branches.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct BranchView {
    /// Unique ID of the branch.
    pub id: u32,
    /// Display name.
    pub name: String,
    /// Number of ancestors in the branch tree.
    pub depth: usize,
    /// Name of the parent branch and time of the fork, in microseconds.
    pub forked_from: Option<(String, u64)>,
    /// Whether this is the current branch.
    pub current: bool,
}

/// Lists all branches, oldest first. `run` is the run of the current branch.
pub fn branches(tree: &BranchTree<SavedRun>, run: &Run) -> Vec<BranchView> {
    let branches = tree.branches().iter();
    let view = branches.map(|branch| {
        let run = branch.stored.as_ref().map_or(run, |stored| &stored.run);
        let forked_from = branch.fork.and_then(|fork| {
            let summary = run.event_index()?.summaries().get(fork.moment as usize)?;
            Some((branch_name(tree.get(fork.parent)?), summary.time.0))
        });
        BranchView {
            id: branch.id,
            name: branch_name(branch),
            depth: tree.depth(branch.id),
            forked_from,
            current: branch.id == tree.current(),
        }
    });
    view.collect()
}

/// Returns a branch's display name, or the localized word for "original" if it is unnamed.
fn branch_name<R>(branch: &Branch<R>) -> String {
    if branch.name.is_empty() {
        t!("branch-original").to_owned()
    } else {
        branch.name.clone()
    }
}

/// A field of a server's state that differs between the two runs.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StateDifference {
    /// The server whose state differs.
    pub server: ServerId,
    /// Name of the field.
    pub field: &'static str,
    /// Value in the first run.
    pub here: String,
    /// Value in the second run.
    pub there: String,
}

/// The result of comparing two runs.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CompareView {
    /// Index of the first event that differs, if any.
    pub first_divergence: Option<u64>,
    /// State differences at the playheads, grouped by server.
    pub differences: Vec<StateDifference>,
}

/// Compares two runs, each at its own playhead.
pub fn compare(here: &Run, there: &Run) -> CompareView {
    let indexes = here.event_index().zip(there.event_index());
    let first_divergence = indexes.and_then(|(here, there)| here.first_difference(there));
    let pairs = here.world().hosts().iter().zip(there.world().hosts());
    let differences = pairs.flat_map(|(here, there)| {
        let fields = fields(here).into_iter().zip(fields(there));
        let different = fields.filter(|((_, here), (_, there))| here != there);
        let server = here.id();
        let rows = different.map(|((field, here), (_, there))| StateDifference {
            server,
            field,
            here,
            there,
        });
        rows.collect::<Vec<_>>()
    });
    CompareView {
        first_divergence,
        differences: differences.collect(),
    }
}

fn fields(host: &Host) -> Vec<(&'static str, String)> {
    let server = host.node();
    let role = match (host.is_up(), host.is_paused()) {
        (false, _) => t!("branch-down").to_owned(),
        (true, true) => t!("branch-paused").to_owned(),
        (true, false) => describe::role_name(server.role()).to_owned(),
    };
    let last = server.log().last();
    let voted = server
        .voted_for()
        .map_or(t!("branch-no-vote").to_owned(), |id| id.to_string());
    vec![
        (t!("branch-role"), role),
        ("currentTerm", server.term().to_string()),
        ("votedFor", voted),
        (
            t!("branch-log-end"),
            position_label(last.index.0, last.term.0),
        ),
        ("commitIndex", server.commit_index().to_string()),
        ("lastApplied", server.last_applied().to_string()),
    ]
}

/// Returns setting changes worth comparing against `settings`: pre-vote, check-quorum, stickiness
/// and batching toggled, and the election timeout doubled or halved.
pub fn variants(settings: &ClusterSettings) -> Vec<Setting> {
    let options = &settings.options;
    let timeout = settings.election_timeout;
    let scaled = |n: u64, divisor: u64| {
        DelayDistribution::between(timeout.min_us * n / divisor, timeout.max_us * n / divisor)
    };
    vec![
        Setting::PreVote(!options.pre_vote),
        Setting::CheckQuorum(!options.check_quorum),
        Setting::Stickiness(!options.stickiness),
        Setting::ElectionTimeout(scaled(2, 1)),
        Setting::ElectionTimeout(scaled(1, 2)),
        Setting::Batch(if options.batch == 1 { 64 } else { 1 }),
    ]
}

/// Formats the index and term of a log's last entry.
fn position_label(index: u64, term: u64) -> String {
    t!("branch-position", index, term)
}

/// Returns the heading of the current branch's side of the comparison.
pub fn current_label(name: &str) -> String {
    t!("branch-here").to_owned() + name
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_variant_changes_the_settings() {
        let settings = ClusterSettings::default();
        for setting in variants(&settings) {
            let mut varied = settings.clone();
            varied.set(setting);
            assert_ne!(varied, settings, "{setting}");
        }
    }
}
