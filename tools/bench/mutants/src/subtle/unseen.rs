//! Mutants that were written without knowledge of the fuzzer, to measure how well it finds bugs
//! that it was not designed for.
//!
//! Each has a witness: a test of the same name in `core/tests/mutant_witnesses.rs` that passes on
//! the real core and fails with the mutant. To add a mutant, append it here and write its witness.

use super::catalog::HandwrittenMutant;

/// All unseen mutants. A mutant's ID is its position in this list, starting from 1.
pub const UNSEEN: &[HandwrittenMutant] = &[
    HandwrittenMutant {
        name: "vote-in-known-term-not-persisted",
        description: "A vote is persisted only if it is written together with a new term.",
        file: "election",
        original: "self.durability.hard_state_changed()",
        replacement: "()",
    },
    HandwrittenMutant {
        name: "ineligible-voter-keeps-priority",
        description: "A voter that may not campaign still refuses candidates with a lower priority.",
        file: "election",
        original: "self.may_campaign && !self.has_campaigned",
        replacement: "!self.has_campaigned",
    },
    HandwrittenMutant {
        name: "requested-election-is-a-transfer",
        description: "An election that the application requests overrides leader stickiness and leases.",
        file: "election",
        original: "matches!(reason, ElectionReason::Transfer { .. })",
        replacement: "matches!(reason, ElectionReason::Transfer { .. } | ElectionReason::Asked)",
    },
    HandwrittenMutant {
        name: "outgoing-voters-not-asked",
        description: "During joint consensus, a candidate requests votes only from the new voters.",
        file: "election",
        original: "id != self.config.id && self.configuration().is_voter(id)",
        replacement: "id != self.config.id && self.configuration().voters().contains(&id)",
    },
    HandwrittenMutant {
        name: "reordered-rejection-is-data-loss",
        description: "A rejection that is overtaken by an acknowledgement in the same round counts as data loss.",
        file: "progress",
        original: "round > self.match_round",
        replacement: "round >= self.match_round",
    },
    HandwrittenMutant {
        name: "truncation-keeps-cut-chunk",
        description: "Truncating the log inside a full chunk leaves that chunk in place.",
        file: "log",
        original: "self.chunks.truncate(chunk)",
        replacement: "self.chunks.truncate(chunk.saturating_add(1))",
    },
    HandwrittenMutant {
        name: "abandoned-bytes-stay-in-flight",
        description: "Requests that are abandoned when the pipeline is reset still count as bytes in flight.",
        file: "progress",
        original: "self.bytes_in_flight = 0",
        replacement: "()",
    },
    HandwrittenMutant {
        name: "repeated-report-completes-write",
        description: "Reporting a batch of writes again marks the next pending write as durable.",
        file: "durability",
        original: "position.map_or(0, |position| position.saturating_add(1))",
        replacement: "position.unwrap_or(0).saturating_add(1)",
    },
    HandwrittenMutant {
        name: "snapshot-keeps-unwritten-log",
        description: "A snapshot keeps the log on disk even if the entries that it covers were never written.",
        file: "snapshot",
        original: "if written { install } else { Install::DropLog }",
        replacement: "install",
    },
    HandwrittenMutant {
        name: "long-stale-log-stays-on-disk",
        description: "After a crash during a snapshot installation, stale entries are deleted only if they end before the snapshot.",
        file: "server",
        original: "end != last",
        replacement: "end.index < last.index",
    },
    HandwrittenMutant {
        name: "durable-state-skips-restore",
        description: "After a restart, the snapshot is restored only if the state machine is empty.",
        file: "server",
        original: "applied < covered",
        replacement: "applied == Index::ZERO",
    },
    HandwrittenMutant {
        name: "chunks-of-two-snapshots-mixed",
        description: "A follower combines the chunks of different snapshots that end at the same entry.",
        file: "snapshot",
        original: "i.snapshot == snapshot",
        replacement: "i.snapshot.last == snapshot.last",
    },
    HandwrittenMutant {
        name: "snapshot-transfer-never-rewinds",
        description: "The leader does not resend acknowledged chunks that the follower has since discarded.",
        file: "snapshot_transfer",
        original: "received < self.received && round > self.round",
        replacement: "false",
    },
    HandwrittenMutant {
        name: "old-snapshot-replaces-unapplied",
        description: "A delayed snapshot is installed if it is ahead of the applied index, even if it is behind the commit index.",
        file: "snapshot",
        original: "snapshot.last.index <= self.commit",
        replacement: "snapshot.last.index <= self.applied",
    },
    HandwrittenMutant {
        name: "new-commit-quorum-unchecked",
        description: "A change of quorum sizes does not compare the new commit quorum with the old election quorum.",
        file: "configuration",
        original: "(ours.election, theirs.commit)",
        replacement: "(ours.election, ours.commit)",
    },
    HandwrittenMutant {
        name: "inherited-joint-never-left",
        description: "A new leader does not leave a joint configuration that it already knew to be committed.",
        file: "membership",
        original: "!latest.is_joint()",
        replacement: "true",
    },
    HandwrittenMutant {
        name: "old-round-starts-longer-lease",
        description: "After the election timeout is raised, a round from before the change starts a lease of the new length.",
        file: "config",
        original: "leader.round_starts.clear()",
        replacement: "()",
    },
    HandwrittenMutant {
        name: "lease-read-before-first-commit",
        description: "A lease read uses the commit index of a leader that has not committed an entry in its term.",
        file: "read",
        original: "match self.lease_refusal() {\n                None => ReadStage::Applying {\n                    index: self.read_index(),\n                },\n                // The target of an aborted transfer may still receive TimeoutNow at any time in\n                // this term. The lease is unsafe, so fall back to ReadIndex.\n                Some(ReadRefusal::LeadershipTransferred) if leader.transfer.is_none() => {\n                    self.start_confirmation()\n                }\n                Some(refusal) => return Err(refusal),\n            }",
        replacement: "match self.lease_refusal() { None => ReadStage::Applying { index: self.commit }, Some(ReadRefusal::LeadershipTransferred) if leader.transfer.is_none() => self.start_confirmation(), Some(refusal) => return Err(refusal) }",
    },
    HandwrittenMutant {
        name: "idle-pass-reopens-round",
        description: "A replication pass that sends nothing lets new reads join a round that is already in use.",
        file: "replication",
        original: "leader.round_in_use |= sent",
        replacement: "leader.round_in_use = sent",
    },
    HandwrittenMutant {
        name: "ineligible-target-takes-over",
        description: "A server obeys TimeoutNow even if it may not campaign.",
        file: "transfer",
        original: "self.leader() == Some(from) && self.may_campaign && !self.is_leader()",
        replacement: "self.leader() == Some(from) && !self.is_leader()",
    },
];
