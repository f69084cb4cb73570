//! Groups the servers that can reach each other, directly or through other servers. The drawing of
//! the cluster uses these groups to show network partitions.

use raftworks_sim::{ServerId, World};

/// Returns, for each server, the lowest ID in its connected component. Only links that work in both
/// directions count.
pub(super) fn connected_components(world: &World) -> Vec<u64> {
    let count = world.hosts().len();
    let mut component: Vec<u64> = (1..=count as u64).collect();
    let is_connected = |a: u64, b: u64| {
        let (a, b) = (ServerId(a), ServerId(b));
        let cut = |from, to| world.link(from, to).is_none_or(|link| link.cut);
        !cut(a, b) && !cut(b, a)
    };
    for lowest in 1..=count as u64 {
        let mut reached = vec![lowest];
        reached.retain(|&id| component[id as usize - 1] == id);
        while let Some(from) = reached.pop() {
            for to in lowest + 1..=count as u64 {
                if component[to as usize - 1] == to && is_connected(from, to) {
                    component[to as usize - 1] = lowest;
                    reached.push(to);
                }
            }
        }
    }
    component
}
