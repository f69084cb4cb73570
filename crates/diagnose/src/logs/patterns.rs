//! The messages of each system, as regular expressions.
//!
//! Loggers, journald and container runtimes wrap a message in many ways, so a pattern matches
//! anywhere in a line. `\W+` between a key and its value matches `key=value`, `key: value` and
//! `"key":"value"` alike. The first pattern that matches wins.
//!
//! These placeholders capture the fields of an observation:
//!
//! | Placeholder | Value |
//! |---|---|
//! | `MEMBER` | The member that wrote the line |
//! | `PEER` | The other member |
//! | `TERM` | The term |
//! | `DURATION` | A duration as Go prints it, such as `1.5s` |

use crate::observation::Answer::{Granted, HasLeader, NotMember, Refused};
use crate::observation::ConnectionError::{ClusterId, Other, Timeout};
use crate::observation::{Kind, Phase, System};

/// The messages of one system.
pub(super) struct Dialect {
    pub(super) system: System,
    /// The regular expression for the ID or address of a member.
    pub(super) id: &'static str,
    /// A regular expression that may precede the ID of a peer.
    pub(super) peer_prefix: &'static str,
    /// The messages that become observations. For `Unreachable(Other)`, the text of the error
    /// decides the reason.
    pub(super) messages: &'static [(Kind, &'static str)],
    /// The messages that only name members or state settings.
    pub(super) facts: &'static [&'static str],
}

pub(super) const DIALECTS: [Dialect; 3] = [HASHICORP, RAFT_RS, ETCD];

/// etcd and its library. raft-rs used the same wording up to version 0.4.
#[rustfmt::skip]
const ETCD: Dialect = Dialect {
    system: System::Etcd,
    id: r"\b[0-9a-f]{1,16}\b",
    peer_prefix: "",
    messages: &[
        (Kind::TemporaryLaunch, r"starting an etcd server.*data-dir\W+[^,]*etcd-tmp.*force-new-cluster\W+true"),
        (Kind::Launch, r"starting an etcd server|etcd Version: \d|(?:msg\W+|\t)Running: "),
        (Kind::ForcedCluster, r"forcing restart (?:of )?member"),
        (Kind::Start, r"(?:newRaft MEMBER|MEMBER newRaft) \[.*?\bterm: TERM"),
        (Kind::Stop, r"received signal; shutting down|received \w+ signal, shutting down"),
        (Kind::Removed, r"(?:msg\W+server error.*|etcdserver: the )member has been permanently removed from the cluster"),
        (Kind::Configuration, r"MEMBER switched to configuration voters="),
        (Kind::Campaign(Phase::PreVote), r"MEMBER became pre-candidate at term TERM"),
        (Kind::Campaign(Phase::Vote), r"MEMBER became candidate at term TERM"),
        (Kind::Campaign(Phase::Timeout), r"MEMBER is starting a new election at term TERM"),
        (Kind::Transfer, r"MEMBER \[term TERM\] received MsgTimeoutNow from PEER"),
        (Kind::Handover, r"MEMBER \[term \d+\] starts to transfer leadership to PEER"),
        (Kind::Elected, r"MEMBER became leader at term TERM"),
        (Kind::Follower, r"MEMBER became follower at term TERM"),
        (Kind::Leader, r"raft\.node: MEMBER (?:elected leader|changed leader from \w+ to) PEER at term TERM"),
        (Kind::LostLeader, r"raft\.node: MEMBER lost leader PEER at term TERM"),
        (Kind::QuorumLost, r"MEMBER stepped down to follower since quorum is not active"),
        (Kind::Leader, r"MEMBER \[term: \d+\] received a Msg(?:App|Append|Heartbeat|Snap|Snapshot) message with higher term from PEER \[term: TERM\]"),
        (Kind::HigherTerm, r"MEMBER \[term: \d+\] received a \w+ message with higher term from PEER \[term: TERM\]"),
        (Kind::Request, r"MEMBER \[logterm: \d+, index: \d+\] sent \w+ request to PEER at term TERM"),
        (Kind::Vote(HasLeader), r"MEMBER \[logterm[^\]]*\] ignored \w+ from PEER .*lease is not expired"),
        (Kind::Vote(Refused), r"MEMBER \[logterm[^\]]*\] rejected \w+ from PEER \[[^\]]*\] at term TERM"),
        (Kind::Vote(Refused), r"MEMBER \[term: TERM\] ignored a Msg\w*Vote message with lower term from PEER"),
        (Kind::Vote(Granted), r"MEMBER \[logterm[^\]]*\] (?:cast \w+|voted) for PEER \[[^\]]*\] at term TERM"),
        (Kind::Reply { is_granted: false }, r"MEMBER received (?:Msg\w*VoteResp\w*|vote) rejection from PEER at term TERM"),
        (Kind::Reply { is_granted: true }, r"MEMBER received (?:Msg\w*VoteResp\w*|vote) from PEER at term TERM"),
        (Kind::LateReply, r"MEMBER \[term: TERM\] ignored a Msg\w*VoteResp\w* message with lower term from PEER"),
        (Kind::SlowSync, r"slow fdatasync.*took\W+DURATION|sync duration of DURATION"),
        (Kind::LateHeartbeat, r"failed to send out heartbeat on time.*(?:exceeded-duration\W+|timeout for )DURATION"),
        (Kind::LostEntries, r"tocommit\(\d+\) is out of range|state\.commit \d+ is out of range"),
        (Kind::Unreachable(Other), r"(?:peer became inactive|prober detected unhealthy|failed to get version|lost TCP streaming connection).*?\W(?:remote-peer|remote-member|peer)-id\W+PEER"),
        (Kind::Unreachable(Other), r"health check for peer PEER could not connect|failed to (?:dial|read|write) PEER on|cannot get the version of member PEER"),
        (Kind::Unreachable(ClusterId), r"cluster ID mismatch(?:.*(?:remote-peer-id\W+|\(peer\[|\(remote\[)PEER)?"),
        (Kind::Reachable, r"(?:peer became active|established TCP streaming connection).*peer-id\W+PEER|peer PEER became active"),
    ],
    facts: &[r"published .*\{Name:", r"added member", r"(?:embed|etcdserver): (?:election|initial cluster) = "],
};

/// hashicorp/raft. Before version 1.1.2, messages were sentences without fields.
#[rustfmt::skip]
const HASHICORP: Dialect = Dialect {
    system: System::Hashicorp,
    id: r"(?:\[[0-9a-f:]*\]:\d+|[\w][\w.:-]{0,120}\w|\w)",
    // A peer may be logged as `{Voter ID ADDRESS}`, or as a JSON object.
    peer_prefix: r#"(?:\{(?:Voter|Nonvoter|Staging) \S+ |\{[^}]*?"Address\W+)?"#,
    messages: &[
        (Kind::Start, r"raft.{0,4}[Ii]nitial configuration|@message\W+initial configuration"),
        (Kind::Initialized, r"security barrier initialized"),
        (Kind::Launch, r"Cluster Address: https://MEMBER|Starting (?:Consul|Nomad) agent\.\.\."),
        (Kind::SealedLaunch, r"proxy environment\W.*http_proxy"),
        (Kind::Identity, r"creating Raft.*LocalID:\W+MEMBER"),
        (Kind::Sealed, r"marked as sealed"),
        (Kind::Unsealed, r"vault is unsealed"),
        (Kind::Recovery, r"found peers\.json file|raft recovery initiated"),
        (Kind::Removed, r"removed ourself"),
        (Kind::Deposed, r"cluster leadership lost|leadership lost, stopping active operation"),
        (Kind::Handover, r"stepping down from active operation to standby"),
        (Kind::Stop, r"Caught(?: signal: |\W+signal\W+|.{0,90}\Wsignal\W+)(?:interrupt|terminated)|agent: [Rr]equesting shutdown|server starting leave|Vault shutdown triggered"),
        (Kind::Campaign(Phase::Vote), r"Node at MEMBER \[Candidate\](?:.*\bterm\W+TERM)?"),
        (Kind::Campaign(Phase::Vote), r"entering candidate state.*\bterm\W+TERM"),
        (Kind::Campaign(Phase::Timeout), r"[Ee]lection timeout reached, restarting election"),
        (Kind::Elected, r"Node at MEMBER \[Leader\]"),
        (Kind::Elected, r"entering leader state\W+(?:@|leader\W+\{\})"),
        (Kind::Leader, r#"(?:Node at MEMBER \[Follower\]|entering follower state\W+@).*\b[Ll]eader(?:-address)?(?:="?|: "|\\?":\\?")PEER"#),
        (Kind::Announcement, r"New leader elected\W+(?:payload=|@.*payload\W+)?PEER"),
        (Kind::Follower, r"Node at MEMBER \[Follower\]|entering follower state\W+@"),
        (Kind::LostLeader, r#"[Hh]eartbeat timeout (?:from "PEER|.*?reached, starting election(?:.*last-leader(?:-addr)?(?:="?|\\?":\\?")PEER)?)"#),
        (Kind::LostLeader, r"[Hh]eartbeat timeout reached, starting election"),
        (Kind::QuorumLost, r"[Ff]ailed to contact quorum of nodes"),
        (Kind::HigherTerm, r"peer has newer term, stopping replication.*\bpeer(?:=|\W\W?:)\\?.??PEER|peer PEER\}? has newer term"),
        (Kind::Vote(HasLeader), r"rejecting (?:pre-)?vote request since we have a leader.*\bfrom\W+?PEER|Rejecting vote (?:request )?from PEER since we have a leader"),
        (Kind::Vote(NotMember), r"rejecting (?:pre-)?vote request since node is not (?:in configuration|a voter).*\bfrom\W+?PEER"),
        (Kind::Vote(Refused), r"rejecting (?:pre-)?vote request since our last.*[^-]\bcandidate\W+?PEER|Rejecting vote (?:request )?from PEER since our last"),
        (Kind::Reply { is_granted: true }, r"pre-vote successful"),
        (Kind::Reply { is_granted: false }, r"pre-vote campaign failed"),
        (Kind::Unreachable(Other), r"failed to (?:heartbeat to|appendEntries to|make requestVote RPC).*\b(?:peer|target)(?:=|\W\W?:)\\?.??PEER"),
        (Kind::Unreachable(Other), r"Failed to (?:heartbeat|AppendEntries|make RequestVote RPC) to PEER"),
        (Kind::Unreachable(Timeout), r"failed to contact\W.*server-id\W+PEER(?:.*\Wtime=DURATION)?|Failed to contact PEER in DURATION"),
        (Kind::Reachable, r"pipelining replication(?: to peer |.*\bpeer(?:=|\W\W?:)\\?.??)PEER"),
    ],
    facts: &[r"[Aa]dding (?:LAN )?server\W", r"serf\.wan: serf: EventMemberJoin|EventMemberJoin.*serf\.wan", r"expected number of peers, attempting", r"^Version: ", r"updating configuration.*servers"],
};

/// raft-rs 0.6 and later. Each record names its member in a field, `raft_id`.
#[rustfmt::skip]
const RAFT_RS: Dialect = Dialect {
    system: System::RaftRs,
    id: r"\b\d{1,20}\b",
    peer_prefix: "",
    messages: &[
        (Kind::Start, r#"newRaft.*(?:, |["\[])term\W+TERM"#),
        (Kind::Configuration, r"switched to configuration.*incoming"),
        (Kind::Campaign(Phase::PreVote), r"became pre-candidate at term TERM"),
        (Kind::Campaign(Phase::Vote), r"became candidate at term TERM"),
        (Kind::Transfer, r"received MsgTimeoutNow from PEER"),
        (Kind::Elected, r"became leader at term TERM"),
        (Kind::Follower, r"became follower at term TERM"),
        (Kind::QuorumLost, r"stepped down to follower since quorum is not active"),
        (Kind::HigherTerm, r"received a message with higher term from PEER.*message_term\W+TERM"),
        (Kind::Vote(HasLeader), r"\] ignored vote from PEER .*lease is not expired"),
        (Kind::Vote(Refused), r"\] rejected vote from PEER \[[^\]]*\] at term TERM"),
        (Kind::Vote(Granted), r"\] cast vote for PEER \[[^\]]*\] at term TERM"),
        (Kind::Reply { is_granted: true }, r"received votes response.*\bvote\W+true"),
        (Kind::Reply { is_granted: false }, r"received votes response"),
        (Kind::LostEntries, r"to_commit \d+ is out of range|hs\.commit \d+ is out of range"),
    ],
    facts: &[r"^raft_id: \d"],
};

/// Text that identifies the log of a system for which there is no reader, and that system's name.
pub(super) const UNSUPPORTED: [(&str, &str); 14] = [
    ("nats-server", "NATS"),
    ("JetStream", "NATS"),
    ("kafka.", "Kafka"),
    ("KafkaRaft", "Kafka"),
    ("RaftInstance", "ClickHouse Keeper or NuRaft"),
    ("KeeperServer", "ClickHouse Keeper or NuRaft"),
    ("QuorumPeer", "ZooKeeper"),
    ("apache.ratis", "Apache Ratis"),
    ("jraft", "SOFAJRaft"),
    ("braft", "braft"),
    ("openraft", "openraft"),
    ("dragonboat", "Dragonboat"),
    ("RabbitMQ", "RabbitMQ"),
    ("redpanda", "Redpanda"),
];

/// Text that identifies the log of a supported system, even if it has no message about Raft.
pub(super) const SUPPORTED: [(&str, System); 6] = [
    ("etcd", System::Etcd),
    ("mvcc", System::Etcd),
    ("consul", System::Hashicorp),
    ("nomad", System::Hashicorp),
    ("vault", System::Hashicorp),
    ("tikv", System::RaftRs),
];

/// The starts of the tested versions, as etcd, Consul, Nomad and Vault print them.
pub(super) const TESTED_VERSIONS: [&str; 6] =
    ["3.4.", "3.5.", "3.6.", "'v1.7.", "1.11.", "Vault v2.0."];
