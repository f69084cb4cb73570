//! Encodes the inputs of the process protocol.

use raftworks_sim::external::{Change, Input, Opaque, Setup, Stall};
use serde::Serialize;
use serde_json::value::RawValue;

use super::{Json, VERSION};

/// The largest integer below which a double has no gaps.
const MAX_SAFE_INTEGER: u64 = (1 << 53) - 1;

/// An input, without its sequence number.
#[derive(Serialize)]
pub(in crate::process) struct Request<'a> {
    #[serde(flatten)]
    body: Body<'a>,
    #[serde(skip_serializing_if = "Option::is_none")]
    node: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    now_us: Option<u64>,
}

/// The kinds of input, which `docs/protocol.md` specifies.
#[derive(Serialize)]
#[serde(tag = "type", rename_all = "snake_case")]
enum Body<'a> {
    Hello {
        protocol: u64,
    },
    Start {
        #[serde(flatten)]
        setup: Setup,
        disk: Vec<&'a RawValue>,
    },
    Timer,
    Message {
        from: u64,
        message: &'a RawValue,
    },
    Flushed {
        token: u64,
    },
    Propose {
        command: u64,
    },
    Read {
        read: u64,
    },
    LeaseRead {
        read: u64,
    },
    ElectionTimeout,
    ChangeMembership {
        change: &'a Change,
    },
    TransferLeadership {
        target: u64,
    },
    Compact,
    PauseApply,
    ResumeApply,
    Stall(Stall),
    Stacks,
    Drop,
}

impl<'a> Request<'a> {
    pub(in crate::process) fn hello() -> Request<'a> {
        Request::untimed(None, Body::Hello { protocol: VERSION })
    }

    pub(in crate::process) fn start(node: u64, setup: &Setup, disk: &'a [Opaque]) -> Request<'a> {
        let mut setup = setup.clone();
        // Every language and every random number generator can take 32 bits.
        setup.seed >>= 32;
        setup.cluster_seed >>= 32;
        setup.max_entries_per_message = setup.max_entries_per_message.min(MAX_SAFE_INTEGER);

        let disk = disk.iter().map(Json::unwrap).collect();
        Request::untimed(Some(node), Body::Start { setup, disk })
    }

    pub(in crate::process) fn step(
        node: u64,
        now_us: u64,
        input: &'a Input<Opaque>,
    ) -> Request<'a> {
        let body = match *input {
            Input::Timer => Body::Timer,
            Input::Message { from, ref message } => Body::Message {
                from,
                message: Json::unwrap(message),
            },
            Input::Flushed(token) => Body::Flushed { token },
            Input::Propose(command) => Body::Propose { command },
            Input::Read(read) => Body::Read { read },
            Input::LeaseRead(read) => Body::LeaseRead { read },
            Input::ElectionTimeout => Body::ElectionTimeout,
            Input::ChangeMembership(ref change) => Body::ChangeMembership { change },
            Input::TransferLeadership(target) => Body::TransferLeadership { target },
            Input::Compact => Body::Compact,
            Input::PauseApply => Body::PauseApply,
            Input::ResumeApply => Body::ResumeApply,
            Input::Stall(stall) => Body::Stall(stall),
        };
        Request {
            body,
            node: Some(node),
            now_us: Some(now_us),
        }
    }

    pub(in crate::process) fn stacks(node: u64) -> Request<'a> {
        Request::untimed(Some(node), Body::Stacks)
    }

    pub(in crate::process) fn drop(node: u64) -> Request<'a> {
        Request::untimed(Some(node), Body::Drop)
    }

    fn untimed(node: Option<u64>, body: Body<'a>) -> Request<'a> {
        Request {
            body,
            node,
            now_us: None,
        }
    }
}

/// The input of the handler API, without its sequence number.
#[derive(Serialize)]
#[serde(tag = "type", rename = "call")]
pub(in crate::process) struct Call<T> {
    #[serde(flatten)]
    pub(in crate::process) fields: T,
}

/// Returns the line to send for `input`, including its line break.
pub(in crate::process) fn to_line(seq: u64, input: &impl Serialize) -> String {
    #[derive(Serialize)]
    struct Line<T> {
        seq: u64,
        #[serde(flatten)]
        input: T,
    }

    serde_json::to_string(&Line { seq, input }).expect("an input is plain data") + "\n"
}
