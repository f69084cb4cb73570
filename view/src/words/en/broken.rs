//! English: what went wrong, and how it came to that.

use crate::words::broken::{BreakIt, Broken};
use crate::words::rules::{FaultTexts, fault};
use crate::words::text::text;

pub(in crate::words) const BROKEN: Broken = Broken {
    two_leaders: (
        text("Two leaders in term {0}."),
        "Each will write a log of its own.",
    ),
    leader_lacks: (
        text("The new leader lacks entry {0}."),
        "It was committed, and clients rely on it. Now it will be overwritten.",
    ),
    disagree: (
        text("Two servers disagree about entry {0}."),
        "What a client reads now depends on whom it asks.",
    ),
    committed_removed: (
        text("Entry {0} was committed, and is removed."),
        "A client may have been told that it is safe.",
    ),
    committed_early: (
        text("Server {0} calls committed what is not."),
        "It can still be lost, though a client may have been told that it is safe.",
    ),
    logs_differ: (
        text("Two logs agree on entry {0}, and not on those before it."),
        "Nobody will notice: only the last entries are ever compared.",
    ),
    leader_removed: (
        text("Server {0} removes entries while it leads."),
        "Its followers go on with them.",
    ),
    copy_missing: (
        text("The leader counts copies that server {0} does not have."),
        "So an entry can be committed with too few of them, and be lost.",
    ),
    loses_track: (
        text("The leader does not know any more what server {0} has."),
        "It will send again what was confirmed long ago.",
    ),
    old_value: (
        "A client reads an old value.",
        "It had been replaced before the client asked.",
    ),
    impossible: (
        "A client gets an answer that cannot be true.",
        "No order of all requests explains what clients were told.",
    ),
    twice: (
        "A request is carried out twice.",
        "What came in between is undone.",
    ),
    prevents: text("One rule prevents it: {0}"),
    colon_capital: false,
    says_no: text("Here the rule would have said no ({0})."),
    raft_says_no: text("Here Raft would have said no ({0})."),
    believed: "Raft cannot tell that this is false.",
    proven: text(
        "Raft cannot tell that this is false. But server {0} signed two messages that contradict each other: that is a proof.",
    ),
    is_violated: text("{0} is violated"),
    leads_too: text("Server {0} leads term {1}, too."),
    applies_other: text("Server {0} carries out another entry {1} than the others."),
    applies_again: text("Entry {0} carries out a request that was done before."),
    stays_so: "It stays like this to the end.",
    stands_still: "No progress",
    leader: "leader",
    lacks: text("lacks entry {0}"),
    other_entry: text("has another entry {0}"),
    a_vote: "a vote",
    another_vote: "and another",
    faults: FaultTexts {
        vote_up_to_date: fault(
            "Server {0} votes for a candidate that lacks an entry which it has itself.",
            "voted for less",
        ),
        vote_by_last_term: fault(
            "Server {0} votes for a log that is longer than its own, but older.",
            "voted for an older log",
        ),
        save_vote: fault(
            "Server {0} votes, but does not save its vote.",
            "forgot its vote",
        ),
        save_term: fault(
            "Server {0} enters a new term and votes, but does not save the term.",
            "forgot the term",
        ),
        vote_after_write: fault(
            "Server {0} sends its vote before it is on the disk.",
            "forgot its vote",
        ),
        one_vote: fault(
            "Server {0} has voted already, and votes again in the same term.",
            "voted twice",
        ),
        vote_for_self: fault(
            "Server {0} asks for votes, and keeps its own free for others.",
            "voted twice",
        ),
        keep_vote: fault(
            "Server {0} hears from the leader, and takes its vote for free again.",
            "voted twice",
        ),
        votes_of_this_term: fault(
            "Server {0} counts a vote that was given in an earlier term.",
            "counted an old vote",
        ),
        count_voters_once: fault(
            "Server {0} counts the same vote a second time.",
            "counted one vote twice",
        ),
        strict_majority: fault("Server {0} wins with half of the votes.", "won with half"),
        both_majorities: fault(
            "Server {0} wins without a majority of the old members.",
            "won without the old members",
        ),
        timer_after_grant: fault(
            "Server {0} refuses its vote, and still begins to wait all over again.",
            "waits all over again",
        ),
        timer_after_append: fault(
            "Server {0} hears from the leader, and its patience runs out all the same.",
            "does not wait for the leader",
        ),
        random_timeouts: fault(
            "Server {0} loses patience at the same moment as the other one.",
            "no longer patience than the other",
        ),
        terms_in_answers: fault(
            "Server {0} sees a newer term in an answer, and ignores it.",
            "thinks that it leads",
        ),
        match_previous: fault(
            "Server {0} takes an entry although the one before it is not the leader's.",
            "has other entries",
        ),
        match_first: fault(
            "Server {0} takes entries although its first one is not the leader's.",
            "has another first entry",
        ),
        keep_matching: fault(
            "Server {0} gets an old message again, and removes what came after it.",
            "removed a write",
        ),
        remove_tail: fault(
            "Server {0} replaces a wrong entry, and keeps the wrong ones behind it.",
            "kept wrong entries",
        ),
        refuse_old_terms: fault(
            "Server {0} obeys a message from an earlier term.",
            "obeyed an old leader",
        ),
        ack_verified: fault(
            "Server {0} confirms entries that the leader has not compared.",
            "confirmed too much",
        ),
        match_answered: fault(
            "Server {0} takes the answer to one message for an answer to the next, too.",
            "counted too much",
        ),
        acks_of_this_term: fault(
            "Server {0} counts a confirmation from an earlier term.",
            "counted too much",
        ),
        forget_match: fault(
            "Server {0} counts what another server had when it led before.",
            "counted too much",
        ),
        ignore_old_refusals: fault(
            "Server {0} believes a refusal that is out of date.",
            "believed an old answer",
        ),
        next_moves_back: fault(
            "Server {0} hears a no, and asks the same again.",
            "asks the same again",
        ),
        leader_appends: fault(
            "Server {0} does not lead, and still makes an entry of its own.",
            "wrote by itself",
        ),
        snapshot_matches: fault(
            "Server {0} takes a question about its snapshot for a conflict, and removes entries.",
            "removed a write",
        ),
        keep_unwritten: fault(
            "Server {0} cannot save an entry, and takes it back.",
            "took an entry back",
        ),
        commit_own_term: fault(
            "Server {0} commits an entry of an earlier term because a majority has it.",
            "committed too early",
        ),
        commit_majority: fault(
            "Server {0} commits an entry that no majority has.",
            "committed too early",
        ),
        commit_verified: fault(
            "Server {0} commits further than the leader has compared its log.",
            "committed too much",
        ),
        refusal_is_no_match: fault(
            "Server {0} takes a refusal for a confirmation.",
            "took a no for a yes",
        ),
        apply_committed: fault(
            "Server {0} carries out an entry that is not committed.",
            "acted too early",
        ),
        ack_after_write: fault(
            "Server {0} confirms an entry before it is on its disk.",
            "confirmed too early",
        ),
        count_own_writes: fault(
            "Server {0} counts its own copy before it is on its disk.",
            "counted too early",
        ),
        restart_uncommitted: fault(
            "Server {0} starts, and takes all of its log for committed.",
            "acted too early",
        ),
        noop: fault(
            "Server {0} becomes leader, and writes no entry of its own.",
            "cannot commit",
        ),
        damage_is_no_end: fault(
            "Server {0} finds a damaged entry, and starts without it.",
            "lost an entry",
        ),
        confirm_reads: fault(
            "Server {0} answers a read without asking whether it still leads.",
            "answered with an old value",
        ),
        read_own_term: fault(
            "Server {0} takes on a read before it has committed an entry of its own.",
            "answered too early",
        ),
        read_majority: fault(
            "Server {0} takes the word of two servers of five that it still leads.",
            "answered with an old value",
        ),
        lease_ends: fault(
            "Server {0} answers a read although its lease is over.",
            "answered with an old value",
        ),
        lease_ends_with_transfer: fault(
            "Server {0} relies on a lease that ended with the handover.",
            "answered with an old value",
        ),
        lease_outlives_restart: fault(
            "Server {0} has just restarted, and votes against its promise.",
            "broke its promise",
        ),
        apply_once: fault(
            "Server {0} carries out a request, and does not note that it is done.",
            "did it twice",
        ),
        sessions_in_snapshot: fault(
            "Server {0} leaves out of its snapshot which requests are done.",
            "forgot what is done",
        ),
        step_down_is_no_failure: fault(
            "Server {0} calls a write failed that may still be committed.",
            "spoke too early",
        ),
        change_in_own_term: fault(
            "Server {0} changes the members before it has committed an entry of its own.",
            "changed members too early",
        ),
        one_change: fault(
            "Server {0} changes the members again before the last change is committed.",
            "changed members too early",
        ),
        leave_committed: fault(
            "Server {0} leaves the old members out before a majority of them has agreed.",
            "left them out too early",
        ),
        latest_configuration: fault(
            "Server {0} goes by the old members, though the new ones are in its log.",
            "goes by old members",
        ),
        configuration_in_snapshot: fault(
            "Server {0} forgets the members that its snapshot should hold.",
            "forgot the members",
        ),
        snapshot_drops_configuration: fault(
            "Server {0} replaces its log by a snapshot, and keeps the members of the old one.",
            "goes by old members",
        ),
        newer_snapshots: fault(
            "Server {0} installs a snapshot that is older than what it has.",
            "went back",
        ),
        removed_campaigns: fault(
            "Server {0} is being removed, and does not ask for votes.",
            "does not try",
        ),
    },
};

pub(in crate::words) const BREAK_IT: BreakIt = BreakIt {
    invitation: "Take a rule away, and see what it was for.",
    what_happens: "A short run without it plays, and stops where harm is done.",
    find: "Find a rule",
    none: "No rule is about that.",
    your_own: "Found in your own cluster without the rule, and made as small as it gets.",
    put_back: "Put the rule back",
    holds: "With the rule, no harm is done.",
    holds_more: "This is the same run, but the rule holds.",
    take_again: "Take it away again",
    back_to_the_course: "Back to the course",
    all_rules: "All rules",
    in_your_cluster: "See it in your own cluster",
    another_way: "Another way it fails",
    searching: text("Your own cluster runs without the rule, again and again. Runs so far: {0}."),
    not_found: "Your own cluster did not fail like this, however often it was tried.",
};
