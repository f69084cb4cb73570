//! Works out which names, IDs and addresses of hashicorp/raft belong to the same server.
//!
//! Most lines mention only an address, and a pod gets a new one whenever it is recreated. Other
//! lines link two aliases, as in `{Voter ID ADDRESS}`. Linked aliases form one server, except that
//! a server has only one name: if `m1` and `m2` swap their addresses, they remain two servers.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use crate::observation::MemberId;

/// Maximum number of links, and of runs.
const MAX_ENTRIES: usize = 8_192;

/// The known links between aliases.
#[derive(Debug, Default)]
pub(super) struct Aliases {
    /// The aliases that are names, which an operator has chosen.
    pub(super) names: BTreeSet<MemberId>,
    /// Each link, and the time at which it was first logged.
    links: BTreeMap<(MemberId, MemberId), i64>,
    /// The name, the address and the period of each process that has stated both.
    runs: Vec<(MemberId, MemberId, Range<i64>)>,
}

/// The servers that the aliases form.
pub(super) struct Servers {
    /// For each alias, the one that stands for its server. That is the name, if there is one.
    pub(super) canonical: Vec<MemberId>,
    /// The aliases that several servers have used. Each counts as one of its first user.
    pub(super) ambiguous: BTreeSet<MemberId>,
}

impl Aliases {
    /// Records that the server `owner` had `alias` at a time.
    pub(super) fn link(&mut self, owner: MemberId, alias: MemberId, at_us: i64) {
        if self.links.len() < MAX_ENTRIES {
            let first_us = self.links.entry((owner, alias)).or_insert(at_us);
            *first_us = at_us.min(*first_us);
        }
    }

    /// Records that a process ran with this name and address.
    pub(super) fn add_run(&mut self, name: MemberId, address: MemberId, period: Range<i64>) {
        if self.runs.len() < MAX_ENTRIES {
            self.runs.push((name, address, period));
        }
    }

    /// Groups the first `count` aliases into servers.
    pub(super) fn servers(&self, count: usize) -> Servers {
        let mut canonical: Vec<MemberId> = (0..count as u16).map(MemberId).collect();
        let mut ambiguous = self.shared_names();

        // A configuration may list stale addresses, so the links of names take precedence.
        let mut links: Vec<_> = self.links.iter().collect();
        links.retain(|((owner, _), _)| !ambiguous.contains(owner));
        links.sort_by_key(|&((owner, _), at_us)| (!self.names.contains(owner), at_us));

        for (&(owner, alias), _) in links {
            let first = canonical[owner.index()];
            let second = canonical[alias.index()];
            let (kept, merged) = match (self.names.contains(&first), self.names.contains(&second)) {
                (true, true) if first != second => {
                    ambiguous.insert(alias);
                    continue;
                }
                (true, _) => (first, second),
                (false, _) => (second, first),
            };
            for server in canonical.iter_mut().filter(|server| **server == merged) {
                *server = kept;
            }
        }
        Servers {
            canonical,
            ambiguous,
        }
    }

    /// Returns the names that ran at two addresses at once, as after a host was cloned.
    fn shared_names(&self) -> BTreeSet<MemberId> {
        let mut shared = BTreeSet::new();
        for (name, address, period) in &self.runs {
            for (other_name, other_address, other) in &self.runs {
                if name == other_name && address != other_address && period.contains(&other.start) {
                    shared.insert(*name);
                }
            }
        }
        shared
    }
}
