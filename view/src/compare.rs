//! Side-by-side comparison of two runs: the event at which they diverge, and the server state that
//! differs at their playheads.

use raftworks_sim::{ClusterSettings, Host, Run, ServerId, Setting, Span};

use crate::t;
use crate::tree::{Branch, SavedRun, Tree};
use crate::words;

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
    pub left: Option<(String, u64)>,
    /// Whether this is the current branch.
    pub current: bool,
}

/// Lists all branches, oldest first. `run` is the run of the current branch.
pub fn branches(tree: &Tree<SavedRun>, run: &Run) -> Vec<BranchView> {
    let branches = tree.branches().iter();
    let view = branches.map(|branch| {
        let run = branch.stored.as_ref().map_or(run, |stored| &stored.run);
        let left = branch.fork.and_then(|fork| {
            let brief = run.outline()?.briefs().get(fork.moment as usize)?;
            Some((name_of(tree.get(fork.of)?), brief.time.0))
        });
        BranchView {
            id: branch.id,
            name: name_of(branch),
            depth: tree.depth(branch.id),
            left,
            current: branch.id == tree.current(),
        }
    });
    view.collect()
}

/// Returns a branch's display name, or the localized word for "original" if it is unnamed.
pub fn name_of<R>(branch: &Branch<R>) -> String {
    if branch.name.is_empty() {
        t!("branch-original").to_owned()
    } else {
        branch.name.clone()
    }
}

/// A field of a server's state that differs between the two runs.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Difference {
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
    pub first: Option<u64>,
    /// State differences at the playheads, grouped by server.
    pub now: Vec<Difference>,
}

/// Compares two runs, each at its own playhead.
pub fn compare(here: &Run, there: &Run) -> CompareView {
    let outlines = here.outline().zip(there.outline());
    let first = outlines.and_then(|(here, there)| here.first_difference(there));
    let pairs = here.world().hosts().iter().zip(there.world().hosts());
    let now = pairs.flat_map(|(here, there)| {
        let fields = fields(here).into_iter().zip(fields(there));
        let different = fields.filter(|((_, here), (_, there))| here != there);
        let server = here.id();
        let rows = different.map(|((field, here), (_, there))| Difference {
            server,
            field,
            here,
            there,
        });
        rows.collect::<Vec<_>>()
    });
    CompareView {
        first,
        now: now.collect(),
    }
}

fn fields(host: &Host) -> Vec<(&'static str, String)> {
    let server = host.node();
    let role = match (host.is_up(), host.is_paused()) {
        (false, _) => t!("branch-down").to_owned(),
        (true, true) => t!("branch-paused").to_owned(),
        (true, false) => words::role_name(server.role()).to_owned(),
    };
    let last = server.log().last();
    let voted = server
        .voted_for()
        .map_or(t!("branch-nobody").to_owned(), |id| id.to_string());
    vec![
        (t!("branch-role"), role),
        ("currentTerm", server.term().to_string()),
        ("votedFor", voted),
        (
            t!("branch-log-end"),
            words::position(last.index.0, last.term.0),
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
    let times = |n: u64, by: u64| Span::between(timeout.min_us * n / by, timeout.max_us * n / by);
    vec![
        Setting::PreVote(!options.pre_vote),
        Setting::CheckQuorum(!options.check_quorum),
        Setting::Stickiness(!options.stickiness),
        Setting::ElectionTimeout(times(2, 1)),
        Setting::ElectionTimeout(times(1, 2)),
        Setting::Batch(if options.batch == 1 { 64 } else { 1 }),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_variant_is_another_cluster() {
        let settings = ClusterSettings::default();
        for setting in variants(&settings) {
            let mut varied = settings.clone();
            varied.set(setting);
            assert_ne!(varied, settings, "{setting}");
        }
    }
}
