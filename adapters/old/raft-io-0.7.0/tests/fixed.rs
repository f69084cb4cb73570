//! raft-io 0.7.0 is the first published release that ignores the late snapshot of 0.5.0.

use raft_io_adapter::RaftIo;
use raftworks_harness::Harness;

#[test]
fn example_of_the_bug_passes() {
    let report = Harness::new::<RaftIo>().run_file("../raft-io-0.5.0/example.raft");
    report.assert_passed();
}

#[test]
#[ignore = "takes about a minute"]
fn long_search_does_not_find_the_bug() {
    // This release appends no no-op entry, so followers can lag until the next write.
    let harness = Harness::new::<RaftIo>().ignore("liveness");
    harness.seeds(0..20_000).fuzz().assert_passed();
}
