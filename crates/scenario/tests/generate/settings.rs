//! Proptest strategies for Raft options and per-server overrides.

use proptest::prelude::*;
use raftworks_core::{Rule as CoreRule, ServerId};
use raftworks_sim::{
    Backoff, DelayDistribution, LIMITS, PROTECTIONS, Rule, ServerOverride, Setting,
};

use super::MIN_SERVERS;

pub(super) fn setting() -> impl Strategy<Value = Setting> {
    let backoff = prop_oneof![
        Just(Backoff::Redraw),
        Just(Backoff::Exponential),
        (1..99_u64, 99..999_u64)
            .prop_map(|(min_us, max_us)| Backoff::CandidateRange { min_us, max_us }),
        (1..99_u64, 99..999_u64).prop_map(|(min_us, max_us)| Backoff::Both { min_us, max_us }),
    ];

    prop_oneof![
        any::<bool>().prop_map(Setting::PreVote),
        any::<bool>().prop_map(Setting::CheckQuorum),
        any::<bool>().prop_map(Setting::Stickiness),
        any::<bool>().prop_map(Setting::CatchUp),
        prop::option::of(0..=1_000_000_u32).prop_map(Setting::Lease),
        backoff.prop_map(Setting::Backoff),
        (1..=10_000_u64).prop_map(Setting::Batch),
        (1..=1_000_u32).prop_map(Setting::Window),
        prop::option::of(1..=100_000_u64).prop_map(Setting::Snapshots),
        (0..99_u64).prop_map(Setting::Trailing),
        (1..=65_536_u64).prop_map(Setting::Chunk),
        (1..9_000_u64).prop_map(Setting::ReadTimeout),
        (0..9_000_u64).prop_map(Setting::Apply),
        (0..9_000_u64).prop_map(Setting::Load),
        (0..9_000_u64).prop_map(Setting::PollDelay),
        any::<bool>().prop_map(Setting::ApiFuzzing),
        (prop::sample::select(&LIMITS[..]), 1..=99_u64)
            .prop_map(|(limit, max)| Setting::Limit(limit, max)),
        prop::sample::select(&PROTECTIONS[..]).prop_map(Setting::Protection),
        prop::sample::select(Rule::all()).prop_map(|rule| Setting::Rule(rule, false)),
        (1..=MIN_SERVERS, server_override())
            .prop_map(|(id, value)| Setting::Override(ServerId(id), value)),
    ]
}

/// Generates a per-server override. Its election timeout exceeds every generated heartbeat
/// interval.
fn server_override() -> impl Strategy<Value = ServerOverride> {
    let switches: [fn(bool) -> ServerOverride; 4] = [
        ServerOverride::PreVote,
        ServerOverride::CheckQuorum,
        ServerOverride::Stickiness,
        ServerOverride::Campaign,
    ];
    let switch = prop::sample::select(switches.to_vec());
    prop_oneof![
        (switch, any::<bool>()).prop_map(|(switch, on)| switch(on)),
        (0..9_000_u64).prop_map(ServerOverride::Apply),
        (0..9_000_u64).prop_map(ServerOverride::Load),
        prop::sample::select(CoreRule::ALL.to_vec())
            .prop_map(|rule| ServerOverride::Rule(rule, false)),
        (6_000_000..9_000_000_u64)
            .prop_map(|us| ServerOverride::ElectionTimeout(DelayDistribution::exactly(us))),
    ]
}
