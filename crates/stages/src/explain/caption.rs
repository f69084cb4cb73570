//! Captions for the events of a replay that have no call panel.

use raftworks_sim::{Action, Address, Event, EventKind};
use raftworks_view::describe;

use crate::t;

/// Describes an event of a replay that called no handler.
pub fn event_caption(event: &Event) -> String {
    // The usual captions address the user as the client, but here the test sends the requests.
    let caption = match &event.kind {
        EventKind::DeadlinePassed { server } => return t!("panel-timer-held", server),
        EventKind::Acted {
            action,
            skipped: None,
            ..
        } => match action {
            Action::TimeOut(_) => Some(t!("panel-timeout-skipped")),
            Action::Write { .. } => Some(t!("panel-client-writes")),
            Action::Read { .. } => Some(t!("panel-client-reads")),
            Action::Abandon(_) => Some(t!("panel-client-gives-up")),
            _ => None,
        },
        EventKind::ClientActed { .. } => Some(t!("panel-client-timer")),
        EventKind::Delivered { message, .. } => match message.servers() {
            Some((from, server)) => return t!("panel-reply-dropped", from, server),
            None if matches!(message.to, Address::Client(_)) => Some(t!("panel-client-response")),
            None => None,
        },
        _ => None,
    };
    caption.map_or_else(|| describe::event_sentence(event).text, str::to_owned)
}
