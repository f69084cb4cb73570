//! Defines the controls that appear when the user selects an in-flight message. They let the user
//! drop, duplicate, hold, delay or immediately deliver the message.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::notation::DisplayMicros;
use raftworks_sim::{Action, Fault, MessageId};

use super::{Control, ControlGroup, ControlId, group};

/// Default value of the delay field.
const DEFAULT_DELAY_US: u64 = 50_000;

pub(super) fn groups(world: &ScenarioWorld, id: MessageId) -> Vec<ControlGroup> {
    let Some(message) = world.in_flight_message(id) else {
        return Vec::new();
    };
    let hold_or_release = if message.held_at.is_some() {
        Control::button(ControlId::Release, Action::Release(id))
    } else {
        Control::button(ControlId::Hold, Action::Hold(id))
    };
    let delay = Action::Fault(Fault::Delay(id, DEFAULT_DELAY_US));
    let controls = vec![
        Control::button(ControlId::Drop, Action::Drop(id)),
        Control::button(ControlId::Duplicate, Action::Duplicate(id)),
        hold_or_release,
        Control::button(ControlId::Deliver, Action::Fault(Fault::Deliver(id))),
        Control::field(ControlId::Delay, DisplayMicros(DEFAULT_DELAY_US), delay),
    ];
    vec![group(None, true, controls)]
}
