//! The oracle for the rows about a message that an attacker has made or changed.

use raftworks_sim::{Body, EventKind, MessageId, Tampering};
use raftworks_view::describe::{address, message_name};

use super::Row;

/// Returns whether `text` says how the attacker has tampered with the row's message, names its
/// apparent sender only as such, and is otherwise true.
pub(super) fn is_true<'a>(row: &Row<'a>, text: &'a str, tampering: Tampering) -> bool {
    let how = match tampering {
        Tampering::Forged => "a forged",
        Tampering::Altered => "an altered",
        Tampering::Replayed => "a replayed",
        Tampering::Redirected => "a redirected",
    };

    match row.event().kind {
        EventKind::Delivered { message, .. } => is_delivery(row, text, how, message),
        EventKind::Lost { message, .. } => {
            let (name, to) = (message_name(message.kind), address(message.to));
            let subject = format!("A{} {name} to {to} {}", &how[1..], in_name(message));
            text.starts_with(&subject) && row.holds(text)
        }
        _ => false,
    }
}

fn is_delivery<'a>(row: &Row<'a>, text: &'a str, how: &str, id: MessageId) -> bool {
    let (name, to) = (message_name(id.kind), address(id.to));
    let in_name = in_name(id);

    if let Some(tally) = text.strip_prefix(&format!("{to} counts {how} vote {in_name}: ")) {
        let node = row.node();
        let votes = node.votes();
        let granted = votes.filter(|(id, granted)| *granted && node.configuration().is_voter(*id));
        return row.body() == Some(&Body::RequestVoteReply { granted: true })
            && tally.starts_with(&format!("{} of ", granted.count()));
    }

    match text.strip_prefix(&format!("{to} receives {how} {name} {in_name}.")) {
        Some("") => true,
        Some(decision) => row.holds(decision.trim_start()),
        None => false,
    }
}

fn in_name(id: MessageId) -> String {
    format!("in {}'s name", address(id.from))
}
