//! Tests the search of a program that leaves out an optional field, or has an optional feature.

use crate::common::file;
use crate::common::python::{assert_contains, example, exits_with, install, with_python};

/// Installs a subclass of the example Raft with this `body`.
fn install_subclass(body: &str) {
    install(&format!(
        "from example import Raft\nfrom raftworks import serve\n\
         class Variant(Raft):{body}\nserve(Variant, 'variant')\n"
    ));
    file("example.py", example(&[]).as_bytes());
}

#[test]
#[ignore = "needs Python; run by `cargo xtask test`"]
fn a_report_names_a_missing_match_index() {
    install_subclass(
        "
    def describe(self, message):
        info = super().describe(message)
        info.pop('match_index', None)
        return info
",
    );
    let report = exits_with(0, &with_python("fuzz --seeds 0..3"));
    assert_contains(
        &report,
        &[
            "Ack Durable and Truthful No reply was seen",
            "`match_index`",
        ],
    );
}

mod slow {
    use super::*;

    /// A leader that refuses writes during a transfer, until `GIVE_UP_US` has passed.
    const TRANSFERS: &str = "
    capabilities = {**Raft.capabilities, 'transfers': True}
    target = None

    def become_leader(self):
        self.target = None
        super().become_leader()

    def on_transfer_leadership(self, target):
        if self.role == 'leader' and target in self.peers:
            self.target, self.since_us = target, self.now_us
            if self.match_index[target] == self.last_index():
                self.post(target, 'timeout_now')

    def on_timeout_now(self, leader, request):
        self.on_election_timeout()

    def on_propose(self, command):
        if self.role == 'leader' and self.target and self.now_us < self.since_us + GIVE_UP_US:
            return self.reject(command)
        super().on_propose(command)

    def describe(self, message):
        if message['type'] == 'timeout_now':
            return dict(type='TimeoutNow')
        return super().describe(message)
";

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn a_transfer_to_a_dead_server_must_be_given_up() {
        install_subclass(&TRANSFERS.replace("GIVE_UP_US", "10**12"));
        let report = exits_with(1, &with_python("fuzz --seeds 0..20"));
        assert_contains(&report, &["FAILED: Liveness"]);

        install_subclass(&TRANSFERS.replace("GIVE_UP_US", "300_000"));
        exits_with(0, &with_python("fuzz --seeds 0..60"));
    }
}
