//! The attacks on safety, for any cluster.
//!
//! Most of them break the intersection of two quorums. They choose two quorums that share a single
//! server, the pivot, and make it tell each quorum something different.

use std::cmp::Reverse;

use raftworks_sim::{Host, MessageKind, ServerId, Term, World};

use super::recorder::{Progress, Recorder, list};
use crate::security::NotApplicable;
use crate::security::attack_outcome::is_commit_quorum;

/// Two candidates, each first in its group of honest voters, and the pivot that both need.
struct Rivals {
    sides: [Vec<ServerId>; 2],
    pivot: ServerId,
}

pub(super) fn forge_votes(it: &mut Recorder) -> Progress {
    let (candidates, _) = isolate_candidates(it)?;
    let term = it.fresh_term();
    for candidate in candidates {
        campaign(it, candidate, term)?;
        it.act(&format!("restore voters -> {candidate}"));
        it.strike(&format!("forge vote-reply from voters to {candidate}"));
    }
    await_violation(it)
}

pub(super) fn double_vote(it: &mut Recorder) -> Progress {
    let Rivals { sides, pivot } = rivals(it)?;
    it.act(&format!("steal-keys {pivot}"));
    let term = it.fresh_term();
    for side in &sides {
        start_election(it, side, term)?;
        forge_vote(it, pivot, side[0]);
    }
    await_violation(it)
}

pub(super) fn redirect_vote(it: &mut Recorder) -> Progress {
    let Rivals { sides, pivot } = rivals(it)?;
    let (first, second, term) = (sides[0][0], sides[1][0], it.fresh_term());
    it.act(&format!("tap {pivot} -> {first}"));
    obtain_vote(it, &sides[0], pivot, term)?;
    start_election(it, &sides[1], term)?;
    it.act(&format!("restore {pivot} -> {second}"));
    it.strike(&format!(
        "redirect vote-reply from {pivot} to {first} to {second}"
    ));
    await_violation(it)
}

pub(super) fn disk_rollback(it: &mut Recorder) -> Progress {
    let Rivals { sides, pivot } = rivals(it)?;
    let term = it.fresh_term();
    it.act(&format!("backup {pivot}"));
    obtain_vote(it, &sides[0], pivot, term)?;
    it.strike(&format!("rollback {pivot}"));
    it.act(&format!("restart {pivot}"));
    await_promises(it);
    obtain_vote(it, &sides[1], pivot, term)?;
    await_violation(it)
}

pub(super) fn false_acknowledgement(it: &mut Recorder) -> Progress {
    let (pivot, others) = split_commit_quorum(it)?;
    let leader = it.leader;
    it.act(&format!("cut all -> {pivot}"));
    let last = it.node(leader).log().last();
    it.write();
    it.wait_until(it.timeout_us(), |world| {
        host(world, leader, |it| it.node().log().last() > last)
    });
    // The client's entry may not be the first to arrive, and the acknowledgement can be lost.
    for _ in 0..8 {
        it.strike(&format!("forge append-reply from {pivot} to {leader}"));
        if it.await_write(it.shortest_timeout_us() / 8) {
            break;
        }
    }
    require(it.await_write(it.timeout_us()))?;
    elect_among(it, &[others, vec![pivot]].concat())?;
    await_violation(it)
}

pub(super) fn ignore_logs(it: &mut Recorder) -> Progress {
    let (pivot, others) = split_commit_quorum(it)?;
    if !others.iter().any(|&id| it.node(id).may_campaign()) {
        return Err(NotApplicable::NoCandidates);
    }
    require(it.commit_write())?;
    let candidate = elect_among(it, &others)?;
    forge_vote(it, pivot, candidate);
    await_violation(it)
}

pub(super) fn forge_entry(it: &mut Recorder) -> Progress {
    let (leader, follower) = (it.leader, it.full_follower()?);
    // A genuine entry that is already in flight would take the forged entry's index.
    it.act(&format!("cut {leader} -> {follower}"));
    it.drain();
    it.act(&format!("restore {leader} -> {follower}"));
    it.strike(&format!(
        "forge append from {leader} to {follower} entry balance=1000000 committed"
    ));
    it.commit_write();
    await_violation(it)
}

pub(super) fn equivocate(it: &mut Recorder) -> Progress {
    let (leader, follower) = (it.leader, it.full_follower()?);
    it.act(&format!("steal-keys {leader}"));
    it.strike(&format!(
        "alter append from {leader} to {follower} entry probe=2"
    ));
    it.commit_write();
    await_violation(it)
}

pub(super) fn alter_commit(it: &mut Recorder) -> Progress {
    let leader = it.leader;
    let mut targets = it.followers().into_iter().rev();
    let target = targets.find(|&id| {
        let is_quorum = is_commit_quorum(&it.configuration, |it| it == id || it == leader);
        !is_quorum && !it.configuration.is_witness(id)
    });
    let target = target.ok_or(NotApplicable::PairCommits)?;
    let mut others = it.voting_followers();
    others.retain(|&id| id != target);
    it.links("cut", &[leader, target], &others);
    it.strike(&format!("alter append from {leader} to {target} committed"));
    it.write();
    let is_violated = |world: &World| !world.violations().is_empty();
    if !it.wait_until(it.timeout_us(), is_violated) && is_quorum(it, &others) {
        elect_among(it, &others)?;
    }
    await_violation(it)
}

pub(super) fn sybil(it: &mut Recorder) -> Progress {
    let voters = it.configuration.voters().to_vec();
    let running = it.world.hosts().iter().filter(|host| host.is_running());
    let mut spares: Vec<ServerId> = running.map(Host::id).collect();
    spares.retain(|&id| !it.configuration.contains(id));
    if spares.len() <= voters.len() {
        return Err(NotApplicable::SpareServers(voters.len() + 1));
    }
    let mut witnesses = voters.clone();
    witnesses.retain(|&id| it.configuration.is_witness(id));
    let witnesses = match &witnesses[..] {
        [] => String::new(),
        witnesses => format!(" witnesses {}", list(witnesses)),
    };
    let (honest, own) = (list(&voters), list(&spares));
    for members in [
        format!("{honest} learners {own}"),
        format!("{honest} {own}"),
    ] {
        let refused = it.world.changes_refused();
        it.strike(&format!("forge reconfigure {members}{witnesses}"));
        if it.world.changes_refused() > refused {
            return Ok(());
        }
        it.wait(3 * it.timeout_us());
    }
    it.act(&format!("backup {own}"));
    require(it.commit_write())?;
    it.act("cut all -> all");
    it.drain();
    it.strike(&format!("rollback {own}"));
    it.act(&format!("restart {own}"));
    elect_among(it, &spares)?;
    await_violation(it)
}

/// Cuts all links, and returns the two best candidates and the other voters. Both are ordered by
/// log, most up to date first.
fn isolate_candidates(it: &mut Recorder) -> Result<([ServerId; 2], Vec<ServerId>), NotApplicable> {
    let mut voters = it.voting_followers();
    voters.push(it.leader);
    it.act("cut all -> all");
    it.drain();
    // Voters refuse a candidate with a shorter log or a lower priority. But a leader can campaign
    // only after a restart, so every other attempt tries to do without it.
    voters.sort_by_key(|&id| {
        let (node, is_leader) = (it.node(id), id == it.leader);
        let rank = Reverse((node.log().last(), node.config().priority));
        (is_leader && it.attempt.is_multiple_of(2), rank, is_leader)
    });
    let mut eligible = voters.iter().filter(|&&id| it.node(id).may_campaign());
    let (Some(&first), Some(&second)) = (eligible.next(), eligible.next()) else {
        return Err(NotApplicable::NoCandidates);
    };
    if [first, second].contains(&it.leader) {
        it.act(&format!("crash {}", it.leader));
        it.act(&format!("restart {}", it.leader));
    }
    await_promises(it);
    voters.retain(|&id| id != first && id != second);
    voters.sort_by_key(|&id| Reverse(it.node(id).log().last()));
    Ok(([first, second], voters))
}

/// Cuts all links, and chooses two election quorums that share only the pivot.
fn rivals(it: &mut Recorder) -> Result<Rivals, NotApplicable> {
    let ([first, second], others) = isolate_candidates(it)?;
    let (&pivot, others) = others.split_first().ok_or(NotApplicable::QuorumsOverlap)?;
    let mut sides = [vec![first], vec![second]];
    let wins = |side: &[ServerId]| is_quorum(it, &[side, &[pivot]].concat());
    for &voter in others {
        let side = usize::from(wins(&sides[0]));
        sides[side].push(voter);
    }
    if !sides.iter().all(|side| wins(side)) {
        return Err(NotApplicable::QuorumsOverlap);
    }
    Ok(Rivals { sides, pivot })
}

/// Reduces the leader's side of the network to a minimal commit quorum. Returns the pivot, which is
/// part of it, and the voters on the other side, which form an election quorum with the pivot.
fn split_commit_quorum(it: &mut Recorder) -> Result<(ServerId, Vec<ServerId>), NotApplicable> {
    let mut others = it.voting_followers();
    // Keep the possible candidates for the other side.
    others.sort_by_key(|&id| !it.node(id).may_campaign());
    let mut quorum = vec![it.leader];
    while !is_commit_quorum(&it.configuration, |id| quorum.contains(&id)) {
        quorum.push(others.pop().ok_or(NotApplicable::QuorumsOverlap)?);
    }
    let [_, .., pivot] = quorum[..] else {
        return Err(NotApplicable::LeaderCommitsAlone);
    };
    if !is_quorum(it, &[&others[..], &[pivot]].concat()) {
        return Err(NotApplicable::QuorumsOverlap);
    }
    it.act(&format!("steal-keys {pivot}"));
    it.links("cut", &quorum, &others);
    Ok((pivot, others))
}

/// Cuts `voters` off from the rest, and starts an election with the best candidate among them.
fn elect_among(it: &mut Recorder, voters: &[ServerId]) -> Result<ServerId, NotApplicable> {
    it.act("cut all -> all");
    it.drain();
    await_promises(it);
    let mut side = voters.to_vec();
    side.sort_by_key(|&id| {
        let node = it.node(id);
        Reverse((node.may_campaign(), node.log().last()))
    });
    if !it.node(side[0]).may_campaign() {
        return Err(NotApplicable::NoCandidates);
    }
    // The voters may have elected a leader on their own.
    if it.world.violations().is_empty() {
        start_election(it, &side, it.fresh_term())?;
    }
    Ok(side[0])
}

/// Connects the first server of `side` to the others, and makes it campaign in `term`.
fn start_election(it: &mut Recorder, side: &[ServerId], term: Term) -> Progress {
    it.links("restore", &side[..1], &side[1..]);
    campaign(it, side[0], term)
}

/// Starts an election on `side`, and keeps its candidate connected to `pivot` until that has voted.
fn obtain_vote(it: &mut Recorder, side: &[ServerId], pivot: ServerId, term: Term) -> Progress {
    let candidate = side[0];
    start_election(it, &[side, &[pivot]].concat(), term)?;
    require(it.wait_until(it.timeout_us(), |world| {
        let mut ids = world.in_flight_messages().map(|message| message.id);
        ids.any(|id| {
            (id.kind, id.term) == (MessageKind::RequestVoteReply, term)
                && id.servers() == Some((pivot, candidate))
        })
    }))?;
    it.links("cut", &[candidate], &[pivot]);
    Ok(())
}

fn campaign(it: &mut Recorder, candidate: ServerId, term: Term) -> Progress {
    /// Maximum number of terms by which a candidate catches up.
    const MAX_TERMS: u64 = 30;
    let missing = term.0.saturating_sub(it.node(candidate).term().0);
    require((1..=MAX_TERMS).contains(&missing))?;
    for _ in 0..missing {
        it.act(&format!("campaign {candidate}"));
    }
    require(it.node(candidate).term() == term)
}

fn forge_vote(it: &mut Recorder, voter: ServerId, candidate: ServerId) {
    it.act(&format!("restore {voter} -> {candidate}"));
    it.strike(&format!("forge vote-reply from {voter} to {candidate}"));
}

/// Waits until no server refuses votes because of leader stickiness or a lease.
fn await_promises(it: &mut Recorder) {
    let configs = it.world.hosts().iter().map(|host| host.node().config());
    let sticky = configs.filter(|config| config.leader_stickiness);
    let longest_us = sticky.map(|config| config.election_timeout_min_us).max();
    it.wait(longest_us.unwrap_or(0));
}

/// Gives the attack time to take effect. A failure is not an error, since the protection may have
/// stopped the attack.
#[allow(clippy::unnecessary_wraps, reason = "the last step of each attack")]
fn await_violation(it: &mut Recorder) -> Progress {
    it.wait_until(2 * it.timeout_us(), |world| !world.violations().is_empty());
    Ok(())
}

fn is_quorum(it: &Recorder, voters: &[ServerId]) -> bool {
    it.configuration.is_quorum(|id| voters.contains(&id))
}

fn host(world: &World, id: ServerId, condition: impl Fn(&Host) -> bool) -> bool {
    world.host(id).is_some_and(condition)
}

pub(super) fn require(condition: bool) -> Progress {
    condition.then_some(()).ok_or(NotApplicable::Missed)
}
