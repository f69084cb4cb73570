//! Links the call that handles a message to the call that sent it.

use std::cmp::Ordering;
use std::sync::Arc;

use serde_json::Value;

use super::{Call, EffectKind, Request, Trigger};

/// The identity of a request or reply, which the network's duplicates of it share.
///
/// Messages carry no number, and two of them may have equal contents, such as successive
/// heartbeats. But each has an allocation of its own, so IDs compare by address. An ID keeps that
/// allocation alive, so no other message can get the same address. The order of IDs is arbitrary.
pub(crate) enum MessageId {
    Request(Arc<Request>),
    Reply(Arc<Value>),
}

impl MessageId {
    pub(crate) fn received_by(call: &Call) -> Option<MessageId> {
        match &call.trigger {
            Trigger::Request { request, .. } => Some(MessageId::Request(Arc::clone(request))),
            Trigger::Reply { reply, .. } => Some(MessageId::Reply(Arc::clone(&reply.json))),
            _ => None,
        }
    }

    pub(crate) fn sent_by(call: &Call) -> impl Iterator<Item = MessageId> {
        let requests = call.effects.iter().filter_map(|effect| match &effect.kind {
            EffectKind::Send(_, request) => Some(MessageId::Request(Arc::clone(request))),
            _ => None,
        });
        let reply = call
            .reply
            .as_ref()
            .map(|reply| MessageId::Reply(Arc::clone(&reply.json)));
        requests.chain(reply)
    }

    fn address(&self) -> usize {
        match self {
            MessageId::Request(request) => Arc::as_ptr(request).addr(),
            MessageId::Reply(json) => Arc::as_ptr(json).addr(),
        }
    }
}

impl PartialEq for MessageId {
    fn eq(&self, other: &MessageId) -> bool {
        self.address() == other.address()
    }
}

impl Eq for MessageId {}

impl PartialOrd for MessageId {
    fn partial_cmp(&self, other: &MessageId) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for MessageId {
    fn cmp(&self, other: &MessageId) -> Ordering {
        self.address().cmp(&other.address())
    }
}
