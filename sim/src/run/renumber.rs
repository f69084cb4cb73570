//! Converts the event numbers in version 1 links.
//!
//! In version 1, a caption was part of the preceding event. Now it is an event of its own,
//! which shifts the numbers of all later events.

use std::sync::Arc;

use super::RunAction;
use crate::event::EventKind;
use crate::scenario::Scenario;
use crate::world::World;

/// Maximum number of events that [`renumber`] simulates, because links are untrusted.
pub const MAX_RENUMBERED: u64 = 20_000;

/// Converts `actions` to the current numbering, and returns the converted `moment`.
///
/// Returns `None` if a caption could still shift them after [`MAX_RENUMBERED`] events.
pub fn renumber(
    scenario: &Arc<Scenario>,
    seed: u64,
    actions: &mut [RunAction],
    moment: u64,
) -> Option<u64> {
    let has_captions = scenario.steps.iter().any(|it| !it.order.texts().is_empty());
    let mut world = World::new(Arc::clone(scenario), seed);
    world.leave_packets_out();
    let mut actions = actions.iter_mut().peekable();
    let (mut counted, mut was_text) = (0, false);
    let mut converted = None;
    while has_captions && world.has_script() {
        if world.events() > MAX_RENUMBERED {
            return None;
        }
        if world.goes_on_at_once(was_text) {
            world.step();
            was_text &= is_text(&world);
            continue;
        }
        if counted >= moment {
            converted.get_or_insert(world.events());
        }
        if let Some(action) = actions.next_if(|action| action.number <= counted) {
            action.number = world.events();
            world.act(action.time, action.action.clone());
            was_text = false;
        } else if (actions.peek().is_none() && converted.is_some()) || world.step().is_none() {
            break;
        } else {
            was_text = is_text(&world);
        }
        counted += 1;
    }
    // No caption follows, so all later events are shifted by the same amount.
    let shift = world.events().saturating_sub(counted);
    for action in actions {
        action.number = action.number.saturating_add(shift);
    }
    Some(converted.unwrap_or(moment.saturating_add(shift)))
}

fn is_text(world: &World) -> bool {
    let event = world.last_event();
    event.is_some_and(|event| matches!(event.kind, EventKind::Narrated))
}
