//! The quorum lab: fault tolerance, quorum sizes, leader placement and membership plans.
//!
//! Unlike the other labs, it draws on the cluster view, where a click marks a server or a link as
//! failed without affecting the run.

pub mod advice;
mod link;
pub mod overlap;
pub mod placement;
pub mod plan;
pub mod tolerance;
pub mod view;
pub mod words;

use raftworks_view::Selection;
use raftworks_view::page::{Change, Page, Room};

use crate::parameters::LabParameters;
use view::Asked;

/// Applies a change to the page like [`Page::after`], including its effect on the quorum lab.
#[must_use]
pub fn reduce(page: &Page, change: &Change) -> Page {
    let mut next = page.after(change);
    let mut asked = Asked::of(&next);
    match *change {
        // A question can be asked from any tab, and opens this lab rather than the last one used.
        Change::Lab(ref state) if state.room == Room::Labs => {
            next.lab = Room::Labs;
            return next.after(&Change::Room(Room::Labs));
        }
        Change::Room(_) => asked = Asked::default(),
        // The hypothetical failures have just been injected.
        Change::Done if matches!(asked, Asked::Failures(_)) => asked = Asked::default(),
        // The click belongs to the partition that is being drawn.
        Change::Select(Selection::Server(_)) if page.side.is_some() => return next,
        Change::Select(selection) if page.lab_handles_clicks() => asked.tap(selection),
        _ => return next,
    }
    next.set_lab_state(asked.into_state());
    next
}
