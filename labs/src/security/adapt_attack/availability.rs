//! The attacks on availability, and eavesdropping, for any cluster. All intervals are fractions of
//! the cluster's own timeouts.

#![allow(clippy::unnecessary_wraps, reason = "all attacks have one signature")]

use raftworks_sim::{DeliveryOutcome, Host, InFlightMessage, MessageKind, ServerId, World};

use super::recorder::{Progress, Recorder, list};
use super::safety::require;
use crate::security::NotApplicable;
use crate::security::attack_outcome::is_commit_quorum;

/// Maximum number of times that an attack repeats a step, which keeps its scenario small.
const MAX_ROUNDS: u64 = 200;
/// Maximum number of messages in a flood, which keeps its simulation short.
const MAX_FLOOD_MESSAGES: u64 = 40_000;

pub(super) fn eavesdrop(it: &mut Recorder) -> Progress {
    it.full_follower()?;
    it.strike("tap all -> all");
    it.commit_write();
    Ok(())
}

pub(super) fn cut_links(it: &mut Recorder) -> Progress {
    let leader = it.leader;
    let commits_alone = is_commit_quorum(&it.configuration, |id| id == leader);
    if commits_alone && !it.node(leader).config().check_quorum {
        return Err(NotApplicable::LeaderCommitsAlone);
    }
    it.strike("cut all -> all");
    it.observe_availability();
    Ok(())
}

pub(super) fn silent(it: &mut Recorder) -> Progress {
    it.strike(&format!("cut {} -> all", it.followers()[0]));
    it.observe_availability();
    Ok(())
}

pub(super) fn reflect(it: &mut Recorder) -> Progress {
    let (leader, follower) = (it.leader, it.followers()[0]);
    it.act(&format!("tap {leader} -> {follower}"));
    let reflect = format!("redirect append from {leader} to {follower} to {leader}");
    it.strike_every(it.heartbeat_us(), &reflect);
    it.observe_availability();
    Ok(())
}

pub(super) fn forge_term(it: &mut Recorder) -> Progress {
    raise_terms(it, "all")
}

pub(super) fn inflate_terms(it: &mut Recorder) -> Progress {
    let liar = take_over_follower(it);
    raise_terms(it, &liar.to_string())
}

pub(super) fn stale_keys(it: &mut Recorder) -> Progress {
    let (leader, followers) = (it.leader, it.followers());
    let removed = followers[followers.len() - 1];
    it.act(&format!("steal-keys {removed}"));
    let rotations = it.world.key_rotations();
    it.act(&format!("remove {removed}"));
    if it.node(leader).configuration().contains(removed)
        && !it.node(leader).configuration().is_joint()
    {
        return Err(NotApplicable::RemovalRefused);
    }
    require(it.wait_until(3 * it.timeout_us(), |world| {
        world.key_rotations() > rotations
    }))?;
    it.act(&format!("crash {removed}"));
    // The old keys remain valid for 100 ms.
    it.wait(100_000);
    raise_terms(it, &removed.to_string())
}

/// Forges heartbeats in ever higher terms. Unlike vote requests, these also get past leader
/// stickiness and leases.
fn raise_terms(it: &mut Recorder, sender: &str) -> Progress {
    let interval_us = (it.shortest_timeout_us() / 4).max(it.duration_us() / MAX_ROUNDS);
    for round in 0..it.duration_us() / interval_us.max(1) {
        let term = it.fresh_term().0.saturating_add(2 * round);
        let forge = format!("forge append from {sender} to all in term {term}");
        it.strike_after(round * interval_us, &forge);
    }
    it.observe_availability();
    Ok(())
}

pub(super) fn replay_heartbeat(it: &mut Recorder) -> Progress {
    let leader = it.leader;
    it.act(&format!("tap {leader} -> all"));
    it.wait(2 * it.heartbeat_us());
    require(it.world.leader() == Some(leader))?;
    it.act(&format!("crash {leader}"));
    let replay = format!("replay append from {leader} to all");
    it.strike_every(it.shortest_timeout_us() / 8, &replay);
    it.observe_availability();
    Ok(())
}

pub(super) fn delay_heartbeats(it: &mut Recorder) -> Progress {
    let (leader, heartbeat_us) = (it.leader, it.heartbeat_us());
    let followers = it.voting_followers();
    let interval_us = (it.shortest_timeout_us() * 3 / 5).max(1);
    let rounds = (it.duration_us() / interval_us).min(MAX_ROUNDS);
    let is_heartbeat = |message: &InFlightMessage, to| {
        message.id.kind == MessageKind::AppendEntries
            && message.id.servers() == Some((leader, to))
            && message.outcome == DeliveryOutcome::Arrives
    };
    let held = |world: &World, to| {
        let messages = world.in_flight_messages();
        let held = messages.filter(|it| is_heartbeat(it, to) && it.held_at.is_some());
        held.count() as u64
    };
    // Withhold a heartbeat only if the next one arrives before the follower times out.
    let can_spare = |world: &World, to| {
        let deadline = world.host(to).and_then(Host::deadline);
        let messages = world.in_flight_messages();
        let mut fresh = messages.filter(|it| it.sent_at == world.now() && it.held_at.is_none());
        fresh.any(|it| {
            is_heartbeat(it, to) && Some(it.arrives_at.after_us(heartbeat_us * 5 / 4)) < deadline
        }) && held(world, to) < rounds
    };
    while followers.iter().any(|&to| held(&it.world, to) < rounds) {
        let is_possible = |world: &World| followers.iter().any(|&to| can_spare(world, to));
        require(it.wait_until(it.duration_us(), is_possible))?;
        let mut targets = followers.clone();
        targets.retain(|&to| can_spare(&it.world, to));
        require(!targets.is_empty() && it.world.leader() == Some(leader))?;
        it.strike(&format!("hold append from {leader} to {}", list(&targets)));
        // A quick collection stays within the replay window, but with CheckQuorum the leader must
        // keep hearing from its followers. So every other attempt lets the next heartbeat through.
        it.wait(1 + it.attempt % 2 * heartbeat_us * 3 / 2);
    }
    it.act(&format!("crash {leader}"));
    it.strike_every(interval_us, &format!("release append from {leader} to all"));
    it.observe_availability();
    Ok(())
}

pub(super) fn flood(it: &mut Recorder) -> Progress {
    // Each link has a limited capacity, so use all links.
    let hosts = it.world.hosts().iter();
    flood_from(it, &hosts.map(Host::id).collect::<Vec<_>>())
}

pub(super) fn insider_flood(it: &mut Recorder) -> Progress {
    let liar = take_over_follower(it);
    flood_from(it, &[liar])
}

pub(super) fn limited_flood(it: &mut Recorder) -> Progress {
    let rate = 3_000_000_u64.div_ceil(it.heartbeat_us().max(1));
    it.act(&format!("switch limit messages-per-second {rate}"));
    insider_flood(it)
}

fn flood_from(it: &mut Recorder, senders: &[ServerId]) -> Progress {
    // Choose a processing time with which heartbeats alone keep the leader half busy.
    let servers = it.world.hosts().len() as u64;
    let cost_us = (it.heartbeat_us() / (2 * servers)).max(1);
    it.act(&format!("slow all {cost_us}us"));
    let gap_us = (cost_us / 8).max(it.duration_us() * servers / MAX_FLOOD_MESSAGES);
    let gap_us = gap_us * senders.len() as u64;
    // A step repeats at most once per millisecond, so a faster flood takes several steps.
    let steps = 1_000_u64.div_ceil(gap_us.max(1)).min(MAX_ROUNDS);
    for _ in 0..steps {
        let forge = format!("forge append from {} to all in term 0", list(senders));
        it.strike_every(gap_us * steps, &forge);
    }
    it.observe_availability();
    Ok(())
}

/// Stops a follower, so that the attacker can speak in its name. Prefers one that does not vote.
fn take_over_follower(it: &mut Recorder) -> ServerId {
    let followers = it.followers();
    let liar = followers[followers.len() - 1];
    it.act(&format!("steal-keys {liar}"));
    it.act(&format!("pause {liar}"));
    liar
}
