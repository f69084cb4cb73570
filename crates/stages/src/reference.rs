//! The documentation of the JavaScript API, for the editor's completion and hover.

use crate::t;

/// A documented name.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ApiItem {
    /// The identifier, without an object: `random` for `Math.random`. No two items share one.
    pub name: &'static str,
    /// The use of the name in code, such as `setTimer(name, ms)`.
    pub signature: &'static str,
    /// The kind.
    pub kind: ApiKind,
    /// The description, as plain text.
    pub documentation: &'static str,
}

/// The kind of an [`ApiItem`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ApiKind {
    /// A function that the learner writes and we call.
    Handler,
    /// A parameter of the handlers, by its name in the starting files.
    Parameter,
    /// A top-level variable that the learner declares.
    Variable,
    /// A function that we provide.
    Function,
    /// A value that we provide.
    Constant,
    /// A field of the objects with these usual names, such as `request` or `timing`.
    Field(&'static [&'static str]),
    /// A function of this built-in object that behaves differently in the simulator.
    Method(&'static str),
}

macro_rules! items {
    ($($kind:expr => { $($name:ident $signature:literal $id:literal)+ })+) => {
        vec![$($(ApiItem {
            name: stringify!($name),
            signature: $signature,
            kind: $kind,
            documentation: t!($id),
        }),+),+]
    };
}

/// Returns everything that we provide, and every name in the learner's code that we rely on.
pub fn api_items() -> Vec<ApiItem> {
    items! {
        ApiKind::Handler => {
            onStart "onStart(saved)" "api-on-start"
            onElectionTimeout "onElectionTimeout()" "api-on-election-timeout"
            onRequestVote "onRequestVote(request, peer)" "api-on-request-vote"
            onRequestVoteReply "onRequestVoteReply(reply, request, peer)" "api-on-vote-reply"
            onHeartbeatTimeout "onHeartbeatTimeout()" "api-on-heartbeat-timeout"
            onAppendEntries "onAppendEntries(request, peer)" "api-on-append-entries"
            onAppendEntriesReply "onAppendEntriesReply(reply, request, peer)" "api-on-append-reply"
            onClientRequest "onClientRequest(command)" "api-on-client-request"
            onClientRead "onClientRead(read)" "api-on-client-read"
        }
        ApiKind::Parameter => {
            saved "saved: { currentTerm, votedFor, log } | null" "api-saved"
            request "request: object" "api-request"
            reply "reply: object" "api-reply"
            peer "peer: number" "api-peer"
            read "read: number" "api-read"
        }
        ApiKind::Variable => {
            currentTerm "currentTerm: number" "api-current-term"
            votedFor "votedFor: number | null" "api-voted-for"
            log "log: { term, command }[]" "api-log"
            role "role: \"follower\" | \"candidate\" | \"leader\"" "api-role"
            commitIndex "commitIndex: number" "api-commit-index"
            lastApplied "lastApplied: number" "api-last-applied"
            nextIndex "nextIndex[peer]: number" "api-next-index"
            matchIndex "matchIndex[peer]: number" "api-match-index"
        }
        ApiKind::Constant => {
            me "me: number" "api-me"
            peers "peers: number[]" "api-peers"
            timing "timing: { electionMin, electionMax, heartbeat }" "api-timing"
            console "console.log(...values)" "api-console"
        }
        ApiKind::Function => {
            send "send(peer, name, request)" "api-send"
            setTimer "setTimer(name, ms)" "api-set-timer"
            save "save({ currentTerm, votedFor, log })" "api-save"
            apply "apply(index, command)" "api-apply"
            answer "answer(read)" "api-answer"
        }
        ApiKind::Method("Math") => { random "Math.random()" "api-random" }
        ApiKind::Method("Date") => { now "Date.now()" "api-now" }
        ApiKind::Field(&["timing"]) => {
            electionMin "timing.electionMin: number" "api-election-min"
            electionMax "timing.electionMax: number" "api-election-max"
            heartbeat "timing.heartbeat: number" "api-heartbeat"
        }
        ApiKind::Field(&["request", "reply", "entry"]) => { term "term: number" "api-term" }
        ApiKind::Field(&["entry"]) => { command "command: string | null" "api-command" }
        ApiKind::Field(&["request"]) => {
            candidateId "candidateId: number" "api-candidate-id"
            lastLogIndex "lastLogIndex: number" "api-last-log-index"
            lastLogTerm "lastLogTerm: number" "api-last-log-term"
            leaderId "leaderId: number" "api-leader-id"
            prevLogIndex "prevLogIndex: number" "api-prev-log-index"
            prevLogTerm "prevLogTerm: number" "api-prev-log-term"
            entries "entries: { term, command }[]" "api-entries"
            leaderCommit "leaderCommit: number" "api-leader-commit"
        }
        ApiKind::Field(&["reply"]) => {
            voteGranted "voteGranted: boolean" "api-vote-granted"
            success "success: boolean" "api-success"
        }
    }
}
