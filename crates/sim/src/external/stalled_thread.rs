//! The pauses that a node reports after a [`Stall`](super::Stall).

use raftworks_core::{ServerId, Time};

/// A pause of one thread of an external node.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StalledThread {
    /// The time at which the pause began.
    pub time: Time,
    /// The server whose thread was paused.
    pub server: ServerId,
    /// The length of the pause, in microseconds.
    pub duration_us: u64,
    /// The scheduling point, in the node's words.
    pub place: String,
}

impl StalledThread {
    /// Returns the `count` pauses whose ends are nearest to `time`, in their original order.
    ///
    /// A race shows when a thread resumes or while it is still paused, however long ago that began.
    pub fn nearest<'a>(
        stalls: impl IntoIterator<Item = &'a StalledThread>,
        time: Time,
        count: usize,
    ) -> Vec<&'a StalledThread> {
        let distance_us = |stall: &Self| stall.time.after_us(stall.duration_us).0.abs_diff(time.0);

        let mut nearest = Vec::new();
        for stall in stalls {
            nearest.push(stall);
            if nearest.len() > count
                && let Some(farthest) = (0..nearest.len()).max_by_key(|&i| distance_us(nearest[i]))
            {
                nearest.remove(farthest);
            }
        }
        nearest
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_pause_that_has_just_ended_is_nearer_than_later_ones() {
        let stall = |start_us, duration_us| StalledThread {
            time: Time(start_us),
            server: ServerId(1),
            duration_us,
            place: String::new(),
        };
        // The pauses end at 500, 110, 510 and 990.
        let stalls = [
            stall(0, 500),
            stall(100, 10),
            stall(480, 30),
            stall(490, 500),
        ];
        let nearest = StalledThread::nearest(&stalls, Time(500), 2);
        assert_eq!(nearest, [&stalls[0], &stalls[2]]);
    }
}
