//! An implementation whose behavior has no reasons, so that any reason given for it is invented.

use raftworks_scenario::Scenario;
use raftworks_sim::external::{
    Capabilities, External, Implementation, Input, MessageInfo, Node, NodeError, NodeRole, Opaque,
    Output, Setup, Status, StepResult,
};

const TICK_US: u64 = 20_000;
const ROLES: [NodeRole; 4] = [
    NodeRole::Follower,
    NodeRole::PreCandidate,
    NodeRole::Candidate,
    NodeRole::Leader,
];

pub(super) fn scenario() -> Scenario {
    let text =
        "servers 2\nuntil 200ms\nat 1ms write x=1\nat 5ms pause-apply 1\nat 9ms resume-apply 1\n";
    Scenario {
        implementation: Some(External::new(Erratic { peer: 0 })),
        ..Scenario::parse(text).unwrap()
    }
}

/// A server that takes the next role or sends the next messages at each tick, and rejects all writes.
struct Erratic {
    peer: u64,
}

impl Implementation for Erratic {
    fn name(&self) -> &'static str {
        "erratic"
    }

    fn capabilities(&self) -> Capabilities {
        Capabilities {
            reports_status: true,
            reports_messages: true,
            background_apply: true,
            ..Capabilities::NONE
        }
    }

    fn start(&self, setup: &Setup, _: &[Opaque]) -> Result<(Box<dyn Node>, StepResult), NodeError> {
        let mut node = Erratic { peer: 3 - setup.id };
        let result = node.step(0, &Input::Timer)?;
        Ok((Box::new(node), result))
    }
}

impl Node for Erratic {
    fn step(&mut self, now_us: u64, input: &Input<Opaque>) -> Result<StepResult, NodeError> {
        let tick = (now_us / TICK_US) as usize;
        let mut outputs = Vec::new();
        match *input {
            Input::Timer => {
                outputs.push(Output::WakeAt(now_us + TICK_US));
                for info in messages(tick) {
                    outputs.push(Output::Send {
                        to: self.peer,
                        message: Opaque::new(()),
                        info,
                    });
                }
            }
            Input::Propose(number) => outputs.push(Output::Reject(number)),
            _ => {}
        }

        let status = Status {
            term: 1,
            role: ROLES.get(tick).copied().unwrap_or_default(),
            ..Status::default()
        };
        Ok(StepResult {
            outputs,
            status: Some(status),
            log: None,
        })
    }
}

fn messages(tick: usize) -> Vec<MessageInfo> {
    let term = 1;
    match tick {
        5 => vec![MessageInfo::RequestVoteReply {
            term,
            granted: false,
        }],
        6 | 7 => vec![MessageInfo::RequestPreVoteReply { granted: tick == 6 }],
        8 => vec![
            MessageInfo::AppendEntries {
                term,
                prev_log_index: 4,
                prev_log_term: 1,
                entries: 2,
                leader_commit: 0,
            },
            MessageInfo::AppendEntriesReply {
                term,
                success: true,
                match_index: Some(u64::MAX),
            },
            MessageInfo::RequestPreVote,
            MessageInfo::Heartbeat { term },
            MessageInfo::HeartbeatReply,
            MessageInfo::TimeoutNow,
            MessageInfo::ReadIndex,
            MessageInfo::ReadIndexReply,
            MessageInfo::Other,
        ],
        _ => Vec::new(),
    }
}
