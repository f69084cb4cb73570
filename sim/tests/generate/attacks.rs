//! Proptest strategy for network attacks.

use proptest::prelude::*;
use raftworks_core::Term;
use raftworks_sim::security::attack::FORGED_KINDS;
use raftworks_sim::{Attack, Lie, MessageKind, Passing};

use super::{member_change, selector};

pub(super) fn attack() -> impl Strategy<Value = Attack> {
    let of = |kind| (Just(kind), selector(), selector());
    let kind = || prop::sample::select(FORGED_KINDS.to_vec());
    let passing = move || {
        let parts = kind().prop_flat_map(of);
        parts.prop_map(|(kind, from, to)| Passing { kind, from, to })
    };
    let lie = move || {
        let entry = prop::option::of(("(?s).{0,12}", "(?s).{0,12}"));
        let parts = (prop::option::of(0..99_u64), entry, any::<bool>());
        (passing(), parts).prop_map(|(message, (term, entry, committed))| {
            let appends = message.kind == MessageKind::AppendEntries;
            let lie = Lie {
                term: term.map(Term),
                entry: entry.filter(|_| appends),
                committed: committed && appends,
            };
            (message, lie)
        })
    };
    prop_oneof![
        (selector(), selector()).prop_map(|(from, to)| Attack::Tap { from, to }),
        passing().prop_map(Attack::Replay),
        (passing(), selector()).prop_map(|(message, to)| Attack::Redirect { message, to }),
        lie().prop_map(|(message, lie)| Attack::Alter { message, lie }),
        lie().prop_map(|(message, lie)| Attack::Forge { message, lie }),
        member_change().prop_map(Attack::ForgeChange),
        passing().prop_map(Attack::Hold),
        passing().prop_map(Attack::Release),
        selector().prop_map(Attack::StealKeys),
        Just(Attack::RenewKeys),
    ]
}
