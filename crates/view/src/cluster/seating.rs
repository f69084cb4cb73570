//! Decides the order of the servers from top to bottom.
//!
//! A partition moves the servers of each side together, so that one wall separates two sides.
//! Healing moves nobody, because the repair of the logs is what to watch then.

use std::ops::Range;

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::ServerId;

/// The order of the servers, and the walls between them. Rows are counted from 0.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct Seating {
    pub(super) order: Vec<ServerId>,
    /// The first row of each side but the topmost, in the latest partition.
    boundaries: Vec<usize>,
    is_partitioned: bool,
    /// The number of events after which the servers last changed seats.
    changed_in: u64,
}

impl Seating {
    /// Returns the seating for `world` that differs least from this one.
    pub(super) fn updated(&self, world: &ScenarioWorld) -> Seating {
        // Rewinding to before a partition also undoes its seating.
        let event = world.events();
        let is_rewound = event < self.changed_in || world.hosts().len() < self.order.len();
        let mut next = if is_rewound {
            Seating::default()
        } else {
            self.clone()
        };

        for host in &world.hosts()[next.order.len()..] {
            next.order.push(host.id());
        }

        let sides = world.sides();
        next.is_partitioned = sides.len() > 1;
        if next.is_partitioned {
            next.group(sides);
            if next.order != self.order || next.boundaries != self.boundaries {
                next.changed_in = event;
            }
        }
        next
    }

    /// Seats the sides in the order of their mean rows, so that the servers do not move far.
    fn group(&mut self, mut sides: Vec<Vec<ServerId>>) {
        let mut order = Vec::new();
        self.boundaries.clear();
        while let Some(topmost) = (0..sides.len()).min_by_key(|&side| self.mean_row(&sides[side])) {
            if !order.is_empty() {
                self.boundaries.push(order.len());
            }
            let side = sides.remove(topmost);
            order.extend(self.order.iter().filter(|id| side.contains(id)));
        }
        self.order = order;
    }

    /// Returns the mean row of `servers`, in hundredths.
    fn mean_row(&self, servers: &[ServerId]) -> usize {
        100 * servers.iter().map(|&id| self.row(id)).sum::<usize>() / servers.len()
    }

    pub(super) fn row(&self, id: ServerId) -> usize {
        self.order
            .iter()
            .position(|&other| other == id)
            .unwrap_or(0)
    }

    /// Returns the rows that have a wall above them.
    pub(super) fn walls(&self) -> &[usize] {
        if self.is_partitioned {
            &self.boundaries
        } else {
            &[]
        }
    }

    /// Returns the first wall on the way from one row to another.
    pub(super) fn wall_between(&self, from: usize, to: usize) -> Option<usize> {
        let crossed = self
            .walls()
            .iter()
            .copied()
            .filter(|&wall| (from < wall) != (to < wall));
        if from < to {
            crossed.min()
        } else {
            crossed.max()
        }
    }

    /// Returns the rows of the side that a server was on in the latest partition.
    pub(super) fn side_of(&self, id: ServerId) -> Range<usize> {
        let row = self.row(id);
        let start = self.boundaries.iter().rfind(|&&boundary| boundary <= row);
        let end = self.boundaries.iter().find(|&&boundary| boundary > row);
        start.copied().unwrap_or(0)..end.copied().unwrap_or(self.order.len())
    }
}
