//! Proptest strategy that generates network attacks, such as forged Raft messages, for random
//! scenarios.

use proptest::prelude::*;
use raftworks_core::Term;
use raftworks_sim::action::FORGEABLE_KINDS;
use raftworks_sim::{Attack, Forgery, MessageFilter, MessageKind};

use super::{member_change, selector};

pub(super) fn attack() -> impl Strategy<Value = Attack> {
    let of = |kind| (Just(kind), selector(), selector());
    let kind = || prop::sample::select(FORGEABLE_KINDS.to_vec());
    let filter = move || {
        kind()
            .prop_flat_map(of)
            .prop_map(|(kind, from, to)| MessageFilter { kind, from, to })
    };
    let forgery = move || {
        let entry = prop::option::of(("(?s).{0,12}", "(?s).{0,12}"));
        let parts = (prop::option::of(0..99_u64), entry, any::<bool>());
        (filter(), parts).prop_map(|(message, (term, entry, committed))| {
            let appends = message.kind == MessageKind::AppendEntries;
            let forgery = Forgery {
                term: term.map(Term),
                entry: entry.filter(|_| appends),
                committed: committed && appends,
            };
            (message, forgery)
        })
    };

    prop_oneof![
        (selector(), selector()).prop_map(|(from, to)| Attack::Tap { from, to }),
        filter().prop_map(Attack::Replay),
        (filter(), selector()).prop_map(|(message, to)| Attack::Redirect { message, to }),
        forgery().prop_map(|(message, forgery)| Attack::Alter { message, forgery }),
        forgery().prop_map(|(message, forgery)| Attack::Forge { message, forgery }),
        member_change().prop_map(Attack::ForgeChange),
        filter().prop_map(Attack::Hold),
        filter().prop_map(Attack::Release),
        selector().prop_map(Attack::StealKeys),
        Just(Attack::RenewKeys),
    ]
}
