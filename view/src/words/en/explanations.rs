//! English: why something happened, or did not, and what can be said of a run.

use raftworks_sim::{Denial, Detail, ReadRefusal, Skipped};

use crate::words::refusals::Refusals;
use crate::words::text::{line, text};
use crate::words::verdicts::{Demands, Verdicts};
use crate::words::violations::Violations;
use crate::words::why::Why;

/// Questions that begin with why.
pub(in crate::words) const WHY: Why = Why {
    title: "Why …",
    pause: "pause, or select something, to ask.",
    go: "Go to this moment",
    asked: text("Why {0}"),
    no_progress: "stuck, hangs, no progress, no leader",
    event: "did this happen?",
    election: text("did server {0} start an election?"),
    refusal: text("did server {0} refuse?"),
    not_elected: text("has server {0} not won?"),
    stepped_down: text("did server {0} step down?"),
    entries_overwritten: text("were entries of server {0} overwritten?"),
    server_down: text("is server {0} down?"),
    not_committed: text("is entry {0} not committed?"),
    waiting: text("is {0} still waiting?"),
    so_old: text("is what {0} read so old?"),
    silence: "does nothing happen?",
    your_client: "your client",
    client: text("client {0}"),
    your_client_first: "Your client",
    client_first: text("Client {0}"),
    heard_nothing: line(
        "Server {0} has heard from no leader since {1}, when its timer began to run.",
        "election timeout",
        "§5.2",
    ),
    old_term: line(
        "A majority has entry {0}, but it is of term {1}: another leader could still replace it. Entry {2}, the leader's first own, has to be committed; then this one is, too.",
        "only entries of the leader's own term are committed by counting",
        "§5.4.2, Figure 8",
    ),
    committed: line("Entry {0} is committed.", "a majority stores it", "§5.3"),
    no_such_entry: line(
        "The leader has no entry {0}: it will never be committed unless it becomes leader who has it.",
        "the leader's log is what counts",
        "§5.3",
    ),
    works: line(
        "Nothing is missing: server {0} leads and reaches a quorum.",
        "",
        "",
    ),
    no_leader: line(
        "There is no leader, so nothing can be committed.",
        "leader election",
        "§5.2",
    ),
    never_leads: line(
        "Server {0} may not lead, and votes for nobody whose log is behind its own.",
        "election restriction",
        "§5.4.1",
    ),
    nobody_can_win: line(
        "No server could win an election now.",
        "a majority wins",
        "§5.2",
    ),
    election_comes: line(
        "Server {0} will start an election at {1}, and could win it.",
        "election timeout",
        "§5.2",
    ),
    log_behind: line(
        "Server {0} would refuse server {1} its vote: its own log is more up to date.",
        "election restriction",
        "§5.4.1",
    ),
    client_asked: line(
        "{0} waits since {1}; it asked server {2} last{3}.",
        "",
        "§8",
    ),
    times: text(" (attempt {0})"),
    in_log: line(
        "Server {0} has it in its log as entry {1}, and answers when that is applied.",
        "",
        "§5.3",
    ),
    read_waits: line(
        "Server {0} answers the read when a quorum has confirmed that it still leads.",
        "",
        "dissertation 6.4",
    ),
    waits_to_apply: line(
        "Server {0} answers when it has applied entry {1}; it is at {2}.",
        "",
        "dissertation 6.4",
    ),
    travelling: line("The request, or the answer, is still on its way.", "", ""),
    asks_again: line(
        "At {0} it loses its patience and asks another server.",
        "",
        "§8",
    ),
    read_saw: line(
        "The server that answered had applied entries to {0}; committed was entry {1}.",
        "",
        "dissertation 6.4",
    ),
    read_saw_unconfirmed: line(
        "The server that answered had applied entries to {0}; committed was entry {1}. Nothing made sure that this is the latest.",
        "",
        "dissertation 6.4",
    ),
    takes_all: line("It takes {0} to go on.", "", ""),
    takes_any: line("Any {0} of {1} would do.", "", ""),
    elect: line(
        "Server {0} needs {1} votes to win: it can count on {2}, and lacks {3}.",
        "a majority wins",
        "§5.2",
    ),
    commit: line(
        "Entry {0} has to be on {1} disks; it is on those of {2}, and not known to be on those of {3}.",
        "a majority stores it",
        "§5.3",
    ),
    lead: line(
        "Server {0} leads, but to commit anything it takes {1} servers: it reaches {2}, and not {3}.",
        "a majority stores it",
        "§5.3",
    ),
    missing: text("Server {0} {1}."),
    down: "is down",
    paused: "is stalled",
    disk_stuck: "cannot write: its disk is stuck",
    disk_full: "has no room for entries: its disk is full",
    cut_to: "cannot be reached: the link to it is cut",
    cut_from: "cannot answer: the link from it is cut",
    regressed: "lost what it had confirmed and does not count until somebody says so",
    writing: "has not finished writing to its disk",
    not_arrived: "has not answered yet: messages are on their way",
    probing: "is behind: the leader looks for where their logs agree",
    refused: "refused",
    silent: "has not answered yet",
    figure_2: "Figure 2",
};

/// Why something was refused, as the simulator says it.
pub(in crate::words) const REFUSALS: Refusals = Refusals {
    skipped: Skipped::to_string,
    read: ReadRefusal::to_string,
    denied: Denial::to_string,
};

/// What is said of a whole run.
pub(in crate::words) const VERDICTS: Verdicts = Verdicts {
    title: "Properties of this run",
    linearizability: "Linearizability: could clients tell?",
    recovery: "Liveness: does it recover when faults end?",
    recovery_hint: "A core of servers is healed for good, the others stay broken for good. What the core owes then, and by when, follows from the settings. It happens on a branch: this run stays as it is.",
    settle: "End all faults, and see whether it recovers",
    coverage: "Coverage: what did this run exercise?",
    coverage_hint: "That nothing was violated says little about a run in which little happened.",
    never: text("Never: {0}"),
    done: "done",
    nothing: "nothing",
    not_set: text("not set, it is {0}"),
    done_long_ago: "done long ago",
    by_log: text(
        "✓ Linearizable: the order of the log explains the answers to all {0} operations. That is the proof; no search was needed.",
    ),
    by_search: text(
        "✓ Linearizable: not by the order of the log, but a search found another that explains the answers to all {0} operations.",
    ),
    not_linear: "✗ Not linearizable: no order of the operations explains what clients were told.",
    unknown_linear: "? Unknown: the order of the log does not explain every answer, and the search for another was given up. It may be right or wrong.",
    asked: text("client {0}: {1}"),
    answered: text("client {0}: {1} → {2}"),
    unanswered: text("client {0}: {1} (no answer)"),
    order: text("Key {0}: the longest order that explains its answers ({1} steps of search): {2}."),
    stuck: text(" Then nothing explains “{0}”, asked at {1}."),
    stuck_by: text(" Then nothing explains “{0}”, asked at {1}: “{2}” had to come before it."),
    recovered: text("✓ It recovers: {0} were healed, and everything came within its bound."),
    missing: text("✗ It does not recover: {0} were healed, and something is missing. Seen: {1}."),
    not_promised: text(
        "{0} were healed; with these settings nothing is promised: election timeouts must be drawn from a span much wider than an election takes.",
    ),
    no_core: "No core can be healed: too few servers have a disk that is still whole, or it was healed already.",
    unknown_recovery: text(
        "? Unknown: {0} were healed, and it was not clear after a great many events.",
    ),
    demands: Demands {
        leader: "a leader that all of them acknowledge",
        stable_leader: "it goes on leading",
        answers: "clients are answered",
        convergence: "all apply the same",
        leaves_joint: "no configuration stays joint",
    },
    met: text("after {0} (bound: {1})"),
    late: text("not within {0}"),
    event: text("event {0}"),
    exercised_messages: "Messages, and what became of them",
    exercised_decisions: "Decisions of servers by the rules, and their reasons",
    exercised_roles: "Changes of role",
    exercised_actions: "Faults and other actions",
    exercised_events: "Kinds of events",
    exercised_effects: "What clients and state machines saw",
    exercised_properties: "Properties that were looked at",
    exercised_dangers: "What nearly went wrong",
    exercised: text("{0}: {1} of {2}"),
};

/// What was seen when a property failed, as the simulator says it, and why a run was
/// stopped.
pub(in crate::words) const VIOLATIONS: Violations = Violations {
    seen: Detail::to_string,
};
