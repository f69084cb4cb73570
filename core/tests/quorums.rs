//! Checks quorum calculations against brute force over all subsets of servers.
//!
//! The tests cover majorities, flexible quorums and joint configurations of up to seven
//! voters on each side. They also show that concurrent single-server changes can produce disjoint
//! quorums.

use raftworks_core::{Configuration, DisjointQuorums, Index, Leave, Members, Quorums, ServerId};

/// A set of servers as a bit mask. Bit 0 is server 1.
type ServerMask = u32;

fn ids(set: ServerMask) -> Vec<ServerId> {
    (0..32)
        .filter(|bit| set >> bit & 1 == 1)
        .map(|bit| ServerId(u64::from(bit as u32) + 1))
        .collect()
}

fn has(set: ServerMask) -> impl Fn(ServerId) -> bool + Copy {
    move |id: ServerId| set >> (id.0 - 1) & 1 == 1
}

/// Returns the set of `count` consecutive servers starting at bit `first`.
fn consecutive(first: u32, count: u32) -> ServerMask {
    ((1 << count) - 1) << first
}

fn members(set: ServerMask, quorums: Option<(usize, usize)>) -> Option<Members> {
    let members = Members::new(ids(set)).ok()?;
    match quorums {
        Some((election, commit)) => members.with_quorums(Quorums { election, commit }).ok(),
        None => Some(members),
    }
}

/// Returns simple and joint configurations with up to `max_voters` voters on each side, in every
/// overlap. Each comes with the set of all its voters.
fn configurations(max_voters: u32) -> Vec<(Configuration, ServerMask)> {
    let mut all = Vec::new();
    for now in 1..=max_voters {
        for before in 0..=max_voters {
            for shared in 0..=now.min(before) {
                let incoming = consecutive(0, now);
                let outgoing = consecutive(now - shared, before);
                let new = members(incoming, None).expect("members");
                all.push(if before == 0 {
                    (Configuration::from(new), incoming)
                } else {
                    let old = members(outgoing, None).expect("members");
                    (
                        Configuration::joint(old, new, Leave::Automatic),
                        incoming | outgoing,
                    )
                });
            }
        }
    }
    all
}

#[derive(Clone, Copy)]
enum QuorumKind {
    Election,
    Commit,
}

fn is_quorum_by_counting(configuration: &Configuration, set: ServerMask, kind: QuorumKind) -> bool {
    let groups = [configuration.members(), configuration.outgoing()];
    groups.into_iter().flatten().all(|members| {
        let votes = members.voters().iter().filter(|&&id| has(set)(id)).count();
        let needed = match kind {
            QuorumKind::Election => members.quorums().election,
            QuorumKind::Commit => members.quorums().commit,
        };
        votes >= needed
    })
}

#[test]
fn is_quorum_and_votes_needed_match_brute_force() {
    let mut checked = 0_u64;
    for (configuration, all_voters) in configurations(7) {
        // For each subset, the size of the smallest quorum that contains it.
        let size = 1_usize << (32 - all_voters.leading_zeros());
        let mut smallest = vec![u32::MAX; size];
        for set in (0..size as ServerMask)
            .rev()
            .filter(|set| set & !all_voters == 0)
        {
            let quorum = is_quorum_by_counting(&configuration, set, QuorumKind::Election);
            assert_eq!(configuration.is_quorum(has(set)), quorum, "{set:b}");

            smallest[set as usize] = if quorum {
                set.count_ones()
            } else {
                (0..32)
                    .map(|bit| set | 1 << bit)
                    .filter(|&larger| larger != set && larger & !all_voters == 0)
                    .map(|larger| smallest[larger as usize])
                    .min()
                    .unwrap_or(u32::MAX)
            };
            let needed = configuration.votes_needed(has(set));
            assert_eq!(
                needed as u32, smallest[set as usize],
                "{set:b} of {configuration:?}"
            );
            checked += 1;
        }
    }
    assert!(checked > 125_000, "only {checked} sets");
}

#[test]
fn quorum_index_and_missing_voters_match_brute_force() {
    // Try every assignment of the indexes 0 to 3 to the voters.
    for (configuration, all_voters) in configurations(3) {
        let voters = ids(all_voters);
        for combination in 0..4_u32.pow(voters.len() as u32) {
            let reached = |id: ServerId| {
                let slot = voters.iter().position(|&voter| voter == id);
                slot.map_or(0, |slot| combination >> (2 * slot) & 3)
            };
            let voters_at = |index: u32| {
                voters
                    .iter()
                    .filter(|&&id| reached(id) >= index)
                    .map(|id| 1 << (id.0 - 1))
                    .sum::<ServerMask>()
            };

            let best = (0..=3)
                .filter(|&index| {
                    is_quorum_by_counting(&configuration, voters_at(index), QuorumKind::Commit)
                })
                .max();
            let found = configuration.quorum_index(|id| Index(reached(id).into()));
            assert_eq!(Some(found.0 as u32), best, "{configuration:?}");

            for index in 0..=3 {
                let missing = configuration.missing(|id| reached(id) >= index);
                let quorum =
                    is_quorum_by_counting(&configuration, voters_at(index), QuorumKind::Commit);
                assert_eq!(missing.is_empty(), quorum);
                assert!(missing.iter().all(|&id| reached(id) < index));
            }
        }
    }
}

/// Returns whether some `a` servers from `first_set` and some `b` servers from `second_set` are
/// disjoint.
fn disjoint(first_set: ServerMask, a: u32, second_set: ServerMask, b: u32) -> bool {
    let all_voters = first_set | second_set;
    let subsets = |of: ServerMask, size: u32| {
        (0..=all_voters).filter(move |set| set & !of == 0 && set.count_ones() == size)
    };
    subsets(first_set, a).any(|one| subsets(second_set & !one, b).next().is_some())
}

#[test]
fn flexible_quorums_are_accepted_only_if_they_intersect() {
    for voters in 1..=7 {
        let all = consecutive(0, voters);
        for election in 0..=voters + 1 {
            for commit in 0..=voters + 1 {
                let sizes = (1..=voters).contains(&election) && (1..=voters).contains(&commit);
                let intersect = sizes
                    && !disjoint(all, election, all, election)
                    && !disjoint(all, election, all, commit);

                let quorums = Some((election as usize, commit as usize));
                let found = members(all, quorums).is_some();
                assert_eq!(
                    found, intersect,
                    "{voters} voters, {election} elect, {commit} commit"
                );
            }
        }
    }
}

#[test]
fn disjoint_from_matches_brute_force() {
    for (now, before) in (1..=5).flat_map(|now| (1..=5).map(move |before| (now, before))) {
        for shared in 0..=now.min(before) {
            let here = consecutive(0, now);
            let there = consecutive(now - shared, before);
            let old = members(here, None).expect("members");
            let new = members(there, None).expect("members");

            let are_disjoint = disjoint(here, now / 2 + 1, there, before / 2 + 1);
            let found = old.disjoint_from(&new);
            assert_eq!(found.is_some(), are_disjoint, "{old:?} {new:?}");
            if let Some(DisjointQuorums(of_old, of_new)) = found {
                assert!(of_old.iter().all(|id| old.voters().contains(id)));
                assert!(of_new.iter().all(|id| new.voters().contains(id)));
                assert!(of_old.iter().all(|id| !of_new.contains(id)));
            }
        }
    }

    // Dissertation §4.1: adding or removing one server is always safe.
    for size in 1..=7 {
        let of = |count| members(consecutive(0, count), None).expect("members");
        assert_eq!(of(size).disjoint_from(&of(size + 1)), None);
    }

    // Figure 4.2: going directly from three servers to five is unsafe.
    let three = members(consecutive(0, 3), None).expect("members");
    let five = members(consecutive(0, 5), None).expect("members");
    assert!(three.disjoint_from(&five).is_some());
}

/// The single-server change bug that Ongaro reported on 10 July 2015. Each change overlaps with its
/// parent configuration, but two changes to the same parent can have disjoint quorums if the parent
/// has an even number of voters.
///
/// The transcript `change_waits_for_an_entry_of_the_term.txt` tests the fix, and
/// `unguarded_change_*.txt` show the failure without it.
#[test]
fn concurrent_changes_to_an_even_sized_cluster_can_have_disjoint_quorums() {
    for size in 2..=7_u32 {
        let parent = consecutive(0, size);
        let (added, also_added) = (parent | 1 << size, parent | 1 << (size + 1));
        let (removed, also_removed) = (parent & !1, parent & !2);
        let pairs = [
            (added, removed),
            (added, also_added),
            (removed, also_removed),
        ];

        for (one, other) in pairs {
            let of = |set| members(set, None).expect("members");
            assert_eq!(of(parent).disjoint_from(&of(one)), None);
            assert_eq!(of(parent).disjoint_from(&of(other)), None);
            let are_disjoint = of(one).disjoint_from(&of(other)).is_some();
            assert_eq!(
                are_disjoint,
                size % 2 == 0,
                "{size} voters, {one:b} and {other:b}"
            );
        }
    }
}

#[test]
fn a_joint_configuration_lists_each_locked_out_server_once() {
    let locking_out = |ids: [u64; 2]| {
        let members = Members::new(vec![ServerId(1)]).unwrap();
        members.with_locked_out(ids.map(ServerId).to_vec()).unwrap()
    };
    let joint = Configuration::joint(locking_out([3, 4]), locking_out([2, 3]), Leave::Automatic);

    let listed: Vec<ServerId> = joint.locked_out().collect();
    assert_eq!(listed, [2, 3, 4].map(ServerId));
}
