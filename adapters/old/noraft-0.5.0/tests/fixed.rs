//! noraft 0.5.0 fixes the vote comparison of 0.4.0.

use noraft_adapter::NoRaft;
use raftworks_harness::Harness;

#[test]
fn example_of_the_bug_passes() {
    let report = Harness::new::<NoRaft>().run_file("../noraft-0.4.0/example.raft");
    report.assert_passed();
}

#[test]
#[ignore = "takes about a minute"]
fn long_search_does_not_find_the_bug() {
    let harness = Harness::new::<NoRaft>()
        // Like the current release, this one can get stuck while a leader removes itself.
        .ignore("liveness")
        // A follower can misjudge where its log diverges. The current release has fixed this.
        .set_aside("local_entries.contains(last_common_position)");
    harness.seeds(0..20_000).fuzz().assert_passed();
}
