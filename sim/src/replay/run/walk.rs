//! A cursor for replaying the simulated part of a run without moving its playhead.
//!
//! A search through a long run can keep its cursor and advance it a few events at a time. A cursor
//! becomes invalid when the run's history changes, for example through a new user action.

use super::{CHECKPOINT_EVENTS, Run};
use crate::world::World;

/// A position in a run, with the cluster state at that position.
#[derive(Clone, Debug)]
pub struct Walk {
    world: World,
}

impl Run {
    /// Returns a cursor positioned after `moment` events, clamped to the frontier.
    pub fn walk(&self, moment: u64) -> Walk {
        let moment = moment.min(self.frontier);
        let mut walk = Walk {
            world: World::clone(self.checkpoint(moment)),
        };
        // Start from the playhead if it is closer than the checkpoint.
        if self.moment() <= moment && self.moment() > walk.moment() {
            walk.world = self.world.clone();
        }
        while walk.moment() < moment && walk.step(self).is_some() {}
        walk
    }

    /// Finds the event at which each of `count` conditions last became true.
    ///
    /// `holds(world, i)` evaluates condition `i`, which must be true at the playhead. The result is
    /// `None` for a condition that has held since the start. The search samples checkpoints, so it
    /// misses an interruption that begins and ends between two of them.
    pub fn since(&self, count: usize, so: impl Fn(&World, usize) -> bool) -> Vec<Option<u64>> {
        let moment = self.moment();
        let before = |world: &World| world.events() <= moment;
        let reached = self.checkpoints.partition_point(|world| before(world));
        // For each condition, find the last checkpoint at which it was false.
        let bases = (0..count).map(|thing| {
            let checkpoints = self.checkpoints[..reached].iter();
            checkpoints.rev().find(|world| !so(world, thing))
        });
        let bases: Vec<Option<u64>> = bases.map(|base| base.map(|world| world.events())).collect();
        let mut since = vec![None; count];
        let mut walked = Vec::new();
        for base in bases.iter().flatten().copied() {
            if walked.contains(&base) {
                continue;
            }
            walked.push(base);
            let mut walk = self.walk(base);
            let mut was = vec![false; count];
            while walk.moment() < moment.min(base + CHECKPOINT_EVENTS)
                && let Some(world) = walk.step(self)
            {
                for thing in (0..count).filter(|thing| bases[*thing] == Some(base)) {
                    let is = so(world, thing);
                    if is && !was[thing] {
                        since[thing] = Some(world.events() - 1);
                    }
                    was[thing] = is;
                }
            }
        }
        since
    }

    /// Returns the last checkpoint at or before `moment`.
    pub(super) fn checkpoint(&self, moment: u64) -> &World {
        let place = (moment / CHECKPOINT_EVENTS) as usize;
        &self.checkpoints[place.min(self.checkpoints.len() - 1)]
    }
}

impl Walk {
    /// Returns the number of events before the cursor.
    pub fn moment(&self) -> u64 {
        self.world.events()
    }

    /// Returns the cluster state at the cursor.
    pub fn world(&self) -> &World {
        &self.world
    }

    /// Advances by one event and returns the new state, or `None` at the frontier of `run`.
    pub fn step(&mut self, run: &Run) -> Option<&World> {
        let moment = self.moment();
        if moment >= run.frontier {
            return None;
        }
        match run.action_at(moment) {
            Some(action) => {
                self.world.act(action.time, action.action.clone());
            }
            None => {
                self.world.step()?;
            }
        }
        Some(&self.world)
    }

    /// Skips ahead to the last checkpoint at or before `moment`, if that is after the cursor.
    pub fn leap(&mut self, run: &Run, moment: u64) {
        let checkpoint = run.checkpoint(moment.min(run.frontier));
        if checkpoint.events() > self.moment() {
            self.world = World::clone(checkpoint);
        }
    }
}
