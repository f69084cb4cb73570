//! English: the rules of Raft, and the properties that are checked.

use crate::words::properties::{Properties, property};
use crate::words::rules::{RuleTexts, Rules, rule};

/// The rules of Raft that can be switched off.
pub(in crate::words) const RULES: Rules = Rules {
    first: "Good ones to start with",
    elections: "Elections",
    replication: "Replication",
    commitment: "Commitment",
    clients: "Clients",
    membership: "Members and snapshots",
    rules: RuleTexts {
        vote_up_to_date: rule(
            "A voter refuses any candidate whose log is less up to date than its own.",
            "§5.4.1",
            "two leaders, lost write, outdated log wins",
        ),
        vote_by_last_term: rule(
            "Voters compare logs by last term first, and by length only if the terms are equal.",
            "§5.4.1",
            "lost write, longer log wins, log comparison",
        ),
        save_vote: rule(
            "A server persists its vote across restarts.",
            "Figure 2",
            "two leaders, split brain, double vote, power loss, votedFor",
        ),
        save_term: rule(
            "A server persists its current term across restarts.",
            "Figure 2",
            "two leaders, split brain, power loss, currentTerm",
        ),
        vote_after_write: rule(
            "A server persists its term and vote before it sends a vote or a vote request.",
            "§5.2, Figure 2",
            "two leaders, split brain, double vote, power loss, fsync",
        ),
        one_vote: rule(
            "A server votes for at most one candidate per term.",
            "§5.2",
            "two leaders, split brain, double vote, votedFor",
        ),
        vote_for_self: rule(
            "A candidate votes for itself, so it cannot vote for another server in that term.",
            "§5.2",
            "two leaders, split brain, double vote, candidate",
        ),
        keep_vote: rule(
            "A server keeps its vote for the whole term, even after it hears from the leader.",
            "§5.2",
            "two leaders, split brain, double vote, votedFor",
        ),
        votes_of_this_term: rule(
            "A candidate counts only votes from its current term.",
            "§5.1",
            "two leaders, split brain, old vote, late message",
        ),
        count_voters_once: rule(
            "A candidate counts each voter once, even if a response is duplicated.",
            "§5.2",
            "two leaders, split brain, duplicate message, retransmission",
        ),
        strict_majority: rule(
            "A candidate needs a strict majority: exactly half of the votes is not enough.",
            "§5.2",
            "two leaders, split brain, quorum, half, even number of servers",
        ),
        both_majorities: rule(
            "During joint consensus, a candidate needs a majority of both the old and the new configuration.",
            "§6",
            "two leaders, split brain, joint consensus, membership change",
        ),
        timer_after_grant: rule(
            "A vote request resets the election timer only if the vote is granted.",
            "Figure 2",
            "stuck, no leader, no progress, election timer",
        ),
        timer_after_append: rule(
            "A follower resets its election timer whenever it hears from the current leader.",
            "§5.2",
            "stuck, no leader lasts, endless elections, heartbeat",
        ),
        random_timeouts: rule(
            "Election timeouts are randomized.",
            "§5.2",
            "stuck, split vote, tie, endless elections, livelock",
        ),
        terms_in_answers: rule(
            "A server adopts a higher term from responses as well as from requests.",
            "§5.1",
            "stuck, no leader, no progress, old term",
        ),
        match_previous: rule(
            "A follower accepts entries only if its log matches the leader's at the preceding index and term.",
            "§5.3",
            "different logs, gap, prevLogIndex, diverge",
        ),
        match_first: rule(
            "The log consistency check also applies when the preceding entry is at index 1.",
            "Figure 2",
            "different logs, lost write, prevLogIndex",
        ),
        keep_matching: rule(
            "A follower truncates its log only if an entry conflicts with the leader's.",
            "Figure 2",
            "lost write, data loss, truncated log, late message",
        ),
        remove_tail: rule(
            "A follower deletes a conflicting entry and every entry after it.",
            "Figure 2",
            "different logs, conflict, diverge",
        ),
        refuse_old_terms: rule(
            "A server rejects requests from an earlier term.",
            "§5.1",
            "two leaders, split brain, partition, lost write, data loss, old leader, stale leader, late message",
        ),
        ack_verified: rule(
            "A follower acknowledges only the entries that the request verified, not its whole log.",
            "§5.3",
            "lost write, data loss, wrong acknowledgement, matchIndex",
        ),
        match_answered: rule(
            "The leader sets matchIndex from the acknowledged request, not from what it has sent since.",
            "Figure 2",
            "lost write, different states, wrong acknowledgement, matchIndex",
        ),
        acks_of_this_term: rule(
            "The leader ignores acknowledgements from earlier terms.",
            "§5.1",
            "lost write, different states, old acknowledgement, late message",
        ),
        forget_match: rule(
            "A new leader resets matchIndex to 0 for every follower.",
            "Figure 2",
            "lost write, different states, new leader, matchIndex",
        ),
        ignore_old_refusals: rule(
            "The leader ignores stale rejections, and always keeps nextIndex above matchIndex.",
            "§5.3",
            "wrong matchIndex, late message, nextIndex",
        ),
        next_moves_back: rule(
            "After a rejection, the leader lowers nextIndex until it finds where the logs match.",
            "§5.3",
            "stuck, follower never catches up, no progress, nextIndex",
        ),
        leader_appends: rule(
            "Only the leader creates log entries.",
            "§5.3",
            "different logs, different states, two writers",
        ),
        snapshot_matches: rule(
            "A follower treats the entries in its snapshot as matching the leader's log.",
            "§7",
            "lost write, data loss, compaction",
        ),
        keep_unwritten: rule(
            "If a disk write fails, the leader shuts down instead of removing the entry from its log.",
            "§5.3",
            "lost write, different states, disk full, disk error",
        ),
        commit_own_term: rule(
            "The leader commits by counting replicas only for entries from its current term.",
            "§5.4.2, Figure 8",
            "lost write, Figure 8, old term, committed entry overwritten",
        ),
        commit_majority: rule(
            "An entry is committed only after a majority has stored it.",
            "§5.3",
            "lost write, data loss, quorum, acknowledged too early",
        ),
        commit_verified: rule(
            "A follower never advances its commit index past the last entry that the request verified.",
            "Figure 2",
            "different states, commitIndex, commits too much",
        ),
        refusal_is_no_match: rule(
            "The leader never advances matchIndex in response to a rejection.",
            "§5.3",
            "wrong matchIndex, wrong acknowledgement",
        ),
        apply_committed: rule(
            "A server applies an entry only after it is committed.",
            "§5.3",
            "different states, applied too early, lastApplied",
        ),
        ack_after_write: rule(
            "A follower persists entries before it acknowledges them.",
            "§5.3; dissertation 10.2.1",
            "lost write, data loss, power loss, fsync",
        ),
        count_own_writes: rule(
            "The leader counts itself toward a majority only for entries that it has persisted.",
            "dissertation 10.2.1",
            "lost write, data loss, power loss, fsync",
        ),
        restart_uncommitted: rule(
            "A restarted server does not assume that the entries in its log are committed.",
            "Figure 2",
            "different states, restart, commitIndex",
        ),
        noop: rule(
            "A new leader appends a no-op entry at the start of its term.",
            "§8",
            "stuck, new leader commits nothing, no progress, empty entry",
        ),
        damage_is_no_end: rule(
            "A server that finds a corrupt log record refuses to start instead of truncating its log.",
            "Figure 2",
            "lost write, data loss, corrupt disk, bit rot, checksum",
        ),
        confirm_reads: rule(
            "The leader confirms its leadership with a majority before it serves a read.",
            "§8; dissertation 6.4",
            "stale read, old value, ReadIndex, not linearizable",
        ),
        read_own_term: rule(
            "A new leader serves reads only after it has committed an entry from its own term.",
            "§8; dissertation 6.4",
            "stale read, old value, new leader, ReadIndex",
        ),
        read_majority: rule(
            "The leadership check for a read requires responses from a majority.",
            "dissertation 6.4",
            "stale read, old value, quorum, ReadIndex",
        ),
        lease_ends: rule(
            "A lease expires within one election timeout of the last heartbeat that a majority acknowledged.",
            "dissertation 6.4.1",
            "stale read, old value, two leaders, lease",
        ),
        lease_ends_with_transfer: rule(
            "The leader gives up its lease when it transfers leadership.",
            "dissertation 6.4.1",
            "stale read, old value, handover, lease",
        ),
        lease_outlives_restart: rule(
            "With lease reads enabled, a restarted server waits one election timeout before it votes.",
            "dissertation 6.4.1",
            "stale read, old value, restart, lease",
        ),
        apply_once: rule(
            "A command is applied only once, even if the client retries it.",
            "§8; dissertation 6.3",
            "applied twice, exactly once, duplicate write, retry, session",
        ),
        sessions_in_snapshot: rule(
            "Snapshots include the client sessions used to detect duplicate commands.",
            "dissertation 6.3",
            "applied twice, exactly once, different states, session",
        ),
        step_down_is_no_failure: rule(
            "A leader that steps down does not report pending writes as failed, because they may still commit.",
            "§8",
            "wrong answer, unknown outcome, write comes true later",
        ),
        change_in_own_term: rule(
            "A leader starts a membership change only after it has committed an entry from its own term.",
            "dissertation 4.1, corrected 2015",
            "two leaders, lost write, membership change, reconfiguration",
        ),
        one_change: rule(
            "A membership change starts only after the previous one is committed.",
            "dissertation 4.1",
            "two leaders, lost write, membership change, reconfiguration",
        ),
        leave_committed: rule(
            "The leader leaves joint consensus only after the joint configuration is committed.",
            "§6",
            "two leaders, lost write, joint consensus, membership change",
        ),
        latest_configuration: rule(
            "A server uses the latest configuration in its log, whether or not it is committed.",
            "§6",
            "lost write, wrong quorum, membership change",
        ),
        configuration_in_snapshot: rule(
            "Snapshots include the cluster configuration.",
            "§7",
            "two leaders, split brain, forgotten members, compaction",
        ),
        snapshot_drops_configuration: rule(
            "When a snapshot replaces the log, the server also discards the configurations in that log.",
            "§7",
            "two leaders, split brain, old members, compaction",
        ),
        newer_snapshots: rule(
            "A follower ignores a snapshot that ends at or before its commit index.",
            "§7",
            "lost write, data loss, state goes back, late message",
        ),
        removed_campaigns: rule(
            "A server that is being removed can still start elections until its removal is committed.",
            "dissertation 4.2.2",
            "stuck, no leader, remove a server, membership change",
        ),
    },
};

/// What each property says.
pub(in crate::words) const PROPERTIES: Properties = Properties {
    election_safety: property(
        "At most one leader can be elected in a given term (§5.2).",
        "two leaders, split brain",
    ),
    one_vote_per_term: property(
        "A server votes for one candidate in a term, also across restarts (§5.2).",
        "double vote, two votes, two leaders, split brain",
    ),
    vote_durable: property(
        "A vote leaves a server when it is on its disk (Figure 2).",
        "forgotten vote, power loss, fsync, two leaders",
    ),
    up_to_date_vote: property(
        "A vote goes to a candidate whose log is at least as up to date (§5.4.1).",
        "outdated log wins, wrong leader, lost write",
    ),
    leadership_quorum: property(
        "A leader has the votes of a majority; while joint, of both groups (§5.2).",
        "leader without a majority, split brain, quorum",
    ),
    term_monotonicity: property(
        "A server's term never goes back, and is on its disk before it is spoken (§5.1).",
        "term goes back, forgotten term, power loss",
    ),
    leader_append_only: property(
        "A leader never overwrites or deletes entries in its log (§5.3).",
        "leader overwrites its log, lost write",
    ),
    log_matching: property(
        "If two logs have an entry with the same index and term, they agree up to it (§5.3).",
        "different logs, diverge, conflict",
    ),
    commit_justified: property(
        "What a server takes for committed is on the disks of a majority, stored in its own term (§5.4.2).",
        "committed too early, lost write, no majority, Figure 8",
    ),
    commit_consistent: property(
        "No two majorities commit different entries at one index (§5.4).",
        "two values, two histories, lost write, split brain",
    ),
    leader_completeness: property(
        "What is committed in a term is in the logs of all leaders of later terms (§5.4).",
        "lost write, data loss, committed entry missing",
    ),
    no_committed_truncation: property(
        "No server removes a committed entry (§5.4).",
        "lost write, data loss, overwritten, truncated log",
    ),
    state_machine_safety: property(
        "No two servers ever apply different entries at the same index, or come to different states (§5.4.3).",
        "different states, replicas differ, diverge, inconsistent",
    ),
    index_order: property(
        "lastApplied never exceeds commitIndex, nor that the log; both only grow while a server runs (Figure 2).",
        "applied too early, commitIndex, lastApplied",
    ),
    ack_truthful: property(
        "Who acknowledges entries has them on its disk, as the leader has them (§5.3).",
        "false acknowledgement, lost write, power loss, fsync",
    ),
    match_truthful: property(
        "A leader counts only what was acknowledged to it in its term (§5.3).",
        "wrong matchIndex, false acknowledgement, lost write",
    ),
    appends_from_leaders: property(
        "Only the leader of a term sends its AppendEntries, and only of its own log (§5.3).",
        "two leaders, forged entries, old leader",
    ),
    configuration_rules: property(
        "Members change one step at a time, each step committed before the next (§6).",
        "membership change, reconfiguration, joint consensus, two changes",
    ),
    overlap_hazard: property(
        "A warning: two configurations are in use whose majorities need not meet (§6).",
        "two majorities, split brain, membership change",
    ),
    snapshot_consistency: property(
        "A snapshot is exactly what the committed log up to its last entry made (§7).",
        "wrong snapshot, lost data, compaction",
    ),
    exactly_once: property(
        "A client's command changes the state at most once, however often it is sent (§8).",
        "applied twice, duplicate write, exactly once, retry",
    ),
    real_time_order: property(
        "A write that was answered before another one began comes before it in the log (§8).",
        "order of writes, linearizable",
    ),
    linearizability: property(
        "A read sees every write and read that was answered before it began (§8).",
        "stale read, old value, not linearizable, inconsistent",
    ),
    runs_on: property(
        "No server fails, no link is flooded, and time goes on.",
        "stuck, crash, panic, endless loop, flood",
    ),
};
