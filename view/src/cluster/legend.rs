//! Legend of the shapes in the cluster view and the log table.

use crate::t;

/// Returns the legend's entries, each as the CSS class that draws the shape and its description.
pub fn legend() -> [(&'static str, &'static str); 18] {
    [
        ("legend-leader", t!("help-legend-leader")),
        ("legend-candidate", t!("help-legend-candidate")),
        ("legend-follower", t!("help-legend-follower")),
        ("legend-learner", t!("help-legend-learner")),
        ("legend-witness", t!("help-legend-witness")),
        ("legend-outside", t!("help-legend-outside")),
        ("legend-timer", t!("help-legend-timer")),
        ("legend-request", t!("help-legend-request")),
        ("legend-reply", t!("help-legend-reply")),
        ("legend-committed", t!("help-legend-committed")),
        ("legend-uncommitted", t!("help-legend-uncommitted")),
        ("legend-unsynced", t!("help-legend-unsynced")),
        ("legend-configuration", t!("help-legend-configuration")),
        ("legend-compacted", t!("help-legend-compacted")),
        ("legend-commit", t!("help-legend-commit")),
        ("legend-applied", t!("help-legend-applied")),
        ("legend-match", t!("help-legend-match-index")),
        ("legend-next", t!("help-legend-next-index")),
    ]
}
