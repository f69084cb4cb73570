//! English: what happens, and what is done to the cluster.

use super::threats::ATTACKS;
use crate::words::actions::Actions;
use crate::words::events::Events;
use crate::words::extensions::Extensions;
use crate::words::notes::Notes;
use crate::words::planned::Planned;
use crate::words::text::{line, text};

const LOST: &str = "messages may be lost; Raft repeats what matters";
const REPLIES: &str = "the leader replies when the entry is applied";
const LEADER: &str = "clients talk to the leader";

/// What happened.
pub(in crate::words) const EVENTS: Events = Events {
    nothing_yet: line(
        "Nothing has happened yet: all servers are followers.",
        "initial state",
        "§5.2",
    ),
    sends_heartbeats: line(
        "Server {0} sends heartbeats, so that nobody starts an election.",
        "heartbeat",
        "§5.2",
    ),
    written: line(
        "Server {0}'s disk finished a write; what waited for it may leave.",
        "persistent state",
        "Figure 2",
    ),
    write_failed: line(
        "A write on server {0}'s disk failed. It stops: what it cannot write it must not promise.",
        "persistent state",
        "Figure 2",
    ),
    applied: line(
        "Server {0} is done with what it had to apply.",
        "state machine",
        "§5.3",
    ),
    narrated: line("The story goes on.", "scenario", ""),
    heartbeat: line(
        "Server {0} hears server {1}'s heartbeat and waits anew.",
        "heartbeat",
        "§5.2",
    ),
    has_all: line(
        "Server {0} has all that server {1} sent already.",
        "AppendEntries",
        "§5.3",
    ),
    confirms: line(
        "Server {0} confirms to server {1} that its log agrees up to {2}.",
        "AppendEntries reply",
        "§5.3",
    ),
    snapshot_part: line(
        "Server {0} receives bytes {1} to {2} of a snapshot of {3}.",
        "InstallSnapshot",
        "§7",
    ),
    snapshot_received: line(
        "Server {0} has {1} bytes of the snapshot on its disk.",
        "InstallSnapshot reply",
        "§7",
    ),
    asks_leader: line(
        "Server {0} asks the leader what a read has to see.",
        "ReadIndex",
        "dissertation 6.4",
    ),
    agree_on_key: line(
        "{0} and {1} agree on a key.",
        "what else they have to say waits for it",
        "RFC 7748",
    ),
    changes_nothing: line(
        "{0} from {1} reaches {2}; it changes nothing any more.",
        "replies of an older term or a closed election are ignored",
        "§5.1",
    ),
    redirects: line(
        "Server {0} does not lead: it sends the client with {1} to server {2}.",
        LEADER,
        "§8",
    ),
    refuses: line(
        "Server {0} has no answer for {1}: {2}.",
        "what cannot be done now is refused, and the client asks again",
        "§8",
    ),
    knows_no_leader: line(
        "Server {0} does not lead and knows no leader for {1}.",
        LEADER,
        "§8",
    ),
    takes: line("{0} takes {1} from a client.", "client request", "§5.3"),
    reads: line(
        "{0} reads {1}, the state after entry {2}.",
        "a read is answered when the state machine is recent enough",
        "§8",
    ),
    not_set: line(
        "{0} hears that nothing was set: the value is {1}.",
        REPLIES,
        "§5.3",
    ),
    write_done: line("{0} hears that its write is done.", REPLIES, "§5.3"),
    sent_on: line("{0} is sent on to server {1}.", LEADER, "§8"),
    try_later: line("{0} is told to try again later.", LEADER, "§8"),
    overwritten: line(
        "{0} hears that another leader's entry took the place of its write.",
        "an entry that was never committed can be replaced",
        "§5.3",
    ),
    failed: line(
        "{0} hears that its request has failed.",
        "an entry may still be committed when its leader has stepped down: nobody can know",
        "§8",
    ),
    article_before_vowel: "An ",
    article: "A ",
    a_message: text("{0} from {1} to {2}"),
    lost: line("{0}", LOST, "§5.1"),
    lost_in_network: text("{0} gets lost in the network."),
    cut: text("{0} dies where the link is cut."),
    dropped: text("{0} was dropped."),
    receiver_down: text("{0} finds nobody there: the server is down."),
    link_full: text("{0} finds the link full."),
    corrupt: text("{0} arrives damaged; its checksum shows that."),
    forged: text("{0} is refused: its tag does not fit, so somebody made or changed it."),
    repeated: text("{0} is refused: its number was there before."),
    too_old: text("{0} is refused: it left too long ago."),
    too_many: text("{0} is thrown away unread: its sender sends too many."),
    asks: line("{0} asks server {1}.", "client request", "§8"),
    asks_again: line(
        "{0} got no answer in time and asks server {1}.",
        "clients retry; a repeated command has no second effect",
        "§8",
    ),
    gives_up: line(
        "{0} gives up: it does not know whether its request was done or ever will be.",
        "without an answer, a command may or may not have been done",
        "§8",
    ),
    client_waits: line("A client waits.", "client", "§8"),
    server: text("Server {0}"),
    your_client: "Your client",
    client: text("Client {0}"),
    nobody: "nobody",
    one_server: text("server {0}"),
    one_client: text("client {0}"),
    many_servers: text("servers {0} and {1}"),
};

/// The decisions of a server.
pub(in crate::words) const NOTES: Notes = Notes {
    timed_out: "heard from no leader in time",
    no_winner: "won no majority in time",
    asked: "was told to time out",
    pre_vote_won: "knows that a majority would vote for it",
    transfer: "is to be the next leader",
    election: line(
        "Server {0} {1} and asks for votes in term {2}.",
        "election timeout, RequestVote",
        "§5.2",
    ),
    vote_granted: line(
        "Server {0} votes for server {1} in term {2}.",
        "one vote per term, first come, first served",
        "§5.2",
    ),
    own_vote: line(
        "Server {0}'s vote for itself is on its disk and counts: {1} of {2}.",
        "a majority wins",
        "§5.2",
    ),
    vote_received: line(
        "Server {0} receives server {1}'s vote: {2} of {3}.",
        "a majority wins",
        "§5.2",
    ),
    vote_denied: line(
        "Server {0} hears that server {1} refuses its vote: still {2} of {3}.",
        "a majority wins",
        "§5.2",
    ),
    elected: line(
        "Server {0} has enough votes: it leads term {1}.",
        "leader election",
        "§5.2",
    ),
    recognized: line(
        "Server {0} recognizes server {1} as the leader of term {2}.",
        "heartbeat",
        "§5.2",
    ),
    term_adopted: line(
        "Server {0} learns of term {1} from server {2}.",
        "current terms are exchanged",
        "§5.1",
    ),
    stepped_down: line(
        "Server {0} is {1} no longer: {2}.",
        "a higher term, or the term's leader, ends it",
        "§5.1",
    ),
    higher_term: text("server {0} is in term {1}"),
    leader_exists: text("server {0} won this term"),
    no_quorum: "it hears from no majority",
    disk_stalled: "its disk does not write",
    removed: text("entry {0}, which leaves it out, is committed"),
    others_can_lead: "it is not meant to lead, and others can now",
    one_entry: text("entry {0}"),
    many_entries: text("entries {0} to {1}"),
    appended: line(
        "Server {0} appends {1} to its log.",
        "log replication",
        "§5.3",
    ),
    entries_removed: line(
        "Server {0} removes {1}: the leader's log has others there.",
        "conflicting entries are deleted",
        "§5.3",
    ),
    match_advanced: line(
        "Server {0} learns that server {1} has everything to entry {2}.",
        "matchIndex",
        "§5.3",
    ),
    next_moved_back: line(
        "Server {0} goes back to entry {1} to find where server {2}'s log agrees.",
        "nextIndex is decremented",
        "§5.3",
    ),
    committed: line(
        "Entry {0} is on a majority of disks: server {1} commits it.",
        "commitIndex",
        "§5.3, §5.4.2",
    ),
    learned_commit: line(
        "Server {0} learns that everything to entry {1} is committed.",
        "leaderCommit",
        "§5.3",
    ),
    withheld: line(
        "A majority has entry {0}, but it is of term {1}: server {2} does not commit it by counting.",
        "only entries of the leader's own term are committed by counting",
        "§5.4.2, Figure 8",
    ),
    waits_anew: line("Server {0} waits anew.", "election timeout", "§5.2"),
    refuses_vote: text("Server {0} refuses server {1} its vote"),
    stale_term: line(
        "{0}: that term is over, it is term {1}.",
        "a request of an older term is rejected",
        "§5.1",
    ),
    already_voted: line(
        "{0}: it voted for server {1} already.",
        "one vote per term, first come, first served",
        "§5.2",
    ),
    log_behind: line(
        "{0}: the candidate's log ends with entry {1} of term {2}, its own with entry {3} of term {4}.",
        "election restriction: the log must be at least as up to date",
        "§5.4.1",
    ),
    leading: line("{0}: it leads this term itself.", "election safety", "§5.2"),
    leader_alive: line(
        "{0}: it heard from server {1}, the leader, a moment ago.",
        "requests are ignored while a leader is alive",
        "dissertation 4.2.3",
    ),
    lower_priority: line(
        "{0}: its own priority is {1}, the candidate's {2}, and its log is as long.",
        "priorities",
        "",
    ),
    lease_promised: line(
        "{0}: it may have promised a leader to wait.",
        "leases need voters that keep quiet",
        "dissertation 6.4.1",
    ),
    refuses_entries: text("Server {0} refuses entries from server {1}"),
    too_short: line(
        "{0}: it has no entry {1}, its log ends at {2}.",
        "consistency check",
        "§5.3",
    ),
    term_mismatch: line(
        "{0}: its entry {1} is of term {2}, the leader's of term {3}.",
        "consistency check",
        "§5.3",
    ),
};

/// What the dissertation adds to the paper.
pub(in crate::words) const EXTENSIONS: Extensions = Extensions {
    pre_election: line(
        "Server {0} {1} and asks who would vote for it in term {2}.",
        "PreVote: nothing changes before an election can be won",
        "dissertation 9.6",
    ),
    pre_vote_granted: line(
        "Server {0} would vote for server {1}; that promises nothing.",
        "PreVote",
        "dissertation 9.6",
    ),
    refuses_pre_vote: text("Server {0} would not vote for server {1}"),
    would_vote: line(
        "Server {0} hears that server {1} would vote for it: {2} of {3}.",
        "PreVote",
        "dissertation 9.6",
    ),
    would_not_vote: line(
        "Server {0} hears that server {1} would not vote for it: {2} of {3}.",
        "PreVote",
        "dissertation 9.6",
    ),
    regressed: line(
        "Server {0} finds that server {1} lost entries: it had confirmed everything to {2}. It does not count any more.",
        "a disk that forgets breaks its promises",
        "dissertation 3.8",
    ),
    configuration_appended: line(
        "From now on server {0} goes by the members in entry {1}, committed or not.",
        "a configuration counts as soon as it is in the log",
        "dissertation 4.1",
    ),
    configuration_fell_back: line(
        "Server {0} goes by the members in entry {1} again: the later ones were never committed.",
        "a removed entry takes its configuration with it",
        "dissertation 4.1",
    ),
    configuration_committed: line(
        "Server {0} learns that the members in entry {1} are certain.",
        "the next change may begin",
        "dissertation 4.1",
    ),
    caught_up: line(
        "Server {0} finds server {1} ready to vote, after {2} rounds of entries.",
        "new servers catch up before they count",
        "dissertation 4.2.1",
    ),
    transfer_started: line(
        "Server {0} takes no more writes: it hands leadership to server {1}.",
        "leadership transfer",
        "dissertation 3.10",
    ),
    transfer_asked: line(
        "Server {1} has the whole log: server {0} asks it to start an election now.",
        "TimeoutNow",
        "dissertation 3.10",
    ),
    transfer_ended: line(
        "Server {0} does not hand leadership to server {1}: {2}.",
        "leadership transfer",
        "dissertation 3.10",
    ),
    took_too_long: "it took too long",
    replaced: "another server was named",
    snapshot_taken: line(
        "Server {0} has a snapshot of the state after entry {1}, and removes the entries to {2}.",
        "log compaction",
        "§7",
    ),
    snapshot_started: line(
        "Server {0} needs entries that server {1} has no more: it gets the snapshot to entry {2}.",
        "InstallSnapshot",
        "§7",
    ),
    snapshot_sent: line(
        "Server {1} learns that server {0} has the snapshot to entry {2}.",
        "InstallSnapshot",
        "§7",
    ),
    installed_log_kept: line(
        "Server {0} takes over the snapshot to entry {1} and keeps the entries after it.",
        "InstallSnapshot",
        "§7",
    ),
    installed_log_dropped: line(
        "Server {0} takes over the snapshot to entry {1} and drops its log, which was of another history.",
        "InstallSnapshot",
        "§7",
    ),
    read_waits: line(
        "Before it reads the state at entry {1}, server {0} asks a majority whether it still leads.",
        "ReadIndex",
        "dissertation 6.4",
    ),
    read_confirmed: line(
        "Server {0} may answer a read as soon as it has applied entry {1}.",
        "ReadIndex",
        "dissertation 6.4",
    ),
    read_refused: line(
        "Server {0} does not answer a read: {1}.",
        "every read ends in an answer or a refusal",
        "dissertation 6.4",
    ),
    decides: line("Server {0} decides.", "", ""),
};

/// What is done to the cluster.
pub(in crate::words) const ACTIONS: Actions = Actions {
    from_outside: line("{0}", "fault or request from outside", ""),
    skipped: line("“{0}” changes nothing: {1}.", "skipped", ""),
    crash: text("Crash of {0}: memory and unfinished disk writes are gone."),
    restart: text("Restart of {0} from what the disk holds."),
    pause: text("Pause of {0}: memory stays, nothing happens there."),
    resume: text("End of the pause of {0}: what was due happens now."),
    time_out: text("The election timeout of {0} runs out now."),
    campaign: text("{0} starts an election, by force."),
    cut: text("No message gets from {0} to {1} any more."),
    restore: text("Messages get from {0} to {1} again."),
    set_link: text("Link from {0} to {1}: {2}."),
    all_servers: "all servers",
    cut_all: "No message gets through on any link any more.",
    restore_all: "Messages get through on all links again.",
    set_all_links: text("All links: {0}."),
    partition: text("A partition between {0}."),
    isolate: text("Cut off from all others: {0}."),
    and: " and ",
    heal: "All links are restored.",
    settle: text("No fault reaches {0} any more; the rest stays broken."),
    take_over: "You take over: the scenario does and says nothing any more.",
    write: text("You write {0} = {1}."),
    write_to: text("You write {0} = {1}, asking {2}."),
    compare_and_set: text("You set {0} to {1} if it is {2}."),
    send_again: "You send your last request once more.",
    abandon: "You stop waiting: what became of your request, you will never know.",
    read: text("You read {0}."),
    read_log: text("You read {0} through the log."),
    read_lease: text("You read {0}, trusting the leader's lease."),
    read_stale: text("You read {0}, however old the answer may be."),
    transfer: text("Leadership is to go to {0}."),
    snapshot: text("A snapshot of {0}; what it covers leaves the log."),
    wipe: text("Everything on the disk of {0} is lost."),
    readmit: text("What {0} says counts again."),
    force_members: text("The members are {0} now, forced on {1}."),
    switch: text("From now on: {0}."),
    dropped: text("Dropped: {0}."),
    duplicated: text("Sent twice: {0}."),
    held: text("Held: {0}."),
    released: text("Released: {0}."),
    fault: text("A fault: {0}."),
    outside_contract: text("Outside the contract of Raft: {0}."),
    attacks: ATTACKS,
    add_voter: text("New voter: {0}."),
    add_learner: text("New learner, which receives the log without a vote: {0}."),
    add_witness: text("New witness, which votes without keeping commands: {0}."),
    remove: text("The cluster is to go on without {0}."),
    replace: text("By joint consensus, the cluster is to be: {0}."),
    leave: "The joint configuration is to end.",
    quorums: text("From now on {0} voters elect, and {1} commit."),
};

/// What is going to be done.
pub(in crate::words) const PLANNED: Planned = Planned {
    scenario: text("Scenario · {0}"),
    scenario_when: text("Scenario, “{0}” · {1}"),
    scenario_says: text("The scenario says “{0}”."),
    scenario_asks: text("The scenario asks “{0}”."),
    scenario_line: text("The scenario: {0}."),
    yours: text("What you did then · {0}"),
    leader: "the leader",
    follower: "a follower",
    followers: "all followers",
    down: "the servers that are down",
    up: "the servers that are up",
    paused: "the paused servers",
    candidates: "the candidates",
    voters: "the voters",
    learners: "the learners",
    witnesses: "the witnesses",
    majority: "a majority",
    minority: "a minority",
    newest: "the server with the newest log",
    oldest: "the server with the oldest log",
    with_entry: text("the servers with entry {0}"),
    without_entry: text("the servers without entry {0}"),
    rest: "the rest",
    core: "a core of servers",
    named: text("“{0}”"),
};
