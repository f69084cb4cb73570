//! Adds actions and rules to a run's digest.
//!
//! Each is hashed as a numeric code followed by its arguments, so renaming a keyword or a rule
//! changes no digest. Never change or reuse a code. Selectors are left out, because the event's
//! hash covers the servers that they resolved to.

use raftworks_core::{Backoff, Quorums, Rule as CoreRule};

use crate::action::{
    Action, Attack, ClockFault, DiskFault, Fault, Forgery, InFlightPolicy, MemberChange, Topology,
};
use crate::digest::Digest;
use crate::hash::add_message;
use crate::kv::ClientId;
use crate::rng::DelayDistribution;
use crate::settings::{LinkChange, MemberSettings, Rule, ServerOverride, Setting};

/// Stands for an optional argument that was omitted.
const ABSENT: u64 = u64::MAX;

/// Hashes a set of rules, regardless of their order.
pub(crate) fn add_rules(digest: &mut Digest, rules: &[Rule]) {
    let mut codes: Vec<u64> = rules.iter().copied().map(rule_code).collect();
    codes.sort_unstable();
    digest.add_all(&codes);
}

pub(super) fn add_action(digest: &mut Digest, action: &Action) {
    match action {
        Action::Crash(_) => digest.add(1),
        Action::Restart(_) => digest.add(2),
        Action::Pause(_) => digest.add(3),
        Action::Resume(_) => digest.add(4),
        Action::TimeOut(_) => digest.add(5),
        Action::Cut {
            in_flight: InFlightPolicy::Deliver,
            ..
        } => digest.add(6),
        Action::Cut {
            in_flight: InFlightPolicy::Drop,
            ..
        } => digest.add(41),
        Action::Restore { .. } => digest.add(7),
        Action::SetLink { change, .. } => add_link_change(tagged(digest, 8), change),
        Action::Partition(_, InFlightPolicy::Deliver) => digest.add(9),
        Action::Partition(_, InFlightPolicy::Drop) => digest.add(42),
        Action::Heal => digest.add(10),
        Action::Write { key, value, .. } => {
            tagged(digest, 11).add_text(key);
            digest.add_text(value);
        }
        Action::Drop(id) => add_message(tagged(digest, 12), *id),
        Action::Duplicate(id) => add_message(tagged(digest, 13), *id),
        Action::Hold(id) => add_message(tagged(digest, 14), *id),
        Action::Release(id) => add_message(tagged(digest, 15), *id),
        Action::Campaign(_) => digest.add(16),
        Action::Settle => digest.add(17),
        Action::SettleAll => digest.add(40),
        Action::Read { key, mode, .. } => {
            digest.add_all(&[18, *mode as u64]);
            digest.add_text(key);
        }
        Action::CompareAndSet {
            key,
            expected,
            value,
            ..
        } => {
            digest.add_all(&[19, expected.is_some().into()]);
            digest.add_text(key);
            digest.add_text(expected.as_deref().unwrap_or_default());
            digest.add_text(value);
        }
        Action::SendAgain { .. } => digest.add(20),
        Action::Abandon(ClientId::USER) => digest.add(21),
        Action::Abandon(client) => digest.add_all(&[61, client.0.into()]),
        Action::WriteOnce {
            client, key, value, ..
        } => {
            digest.add_all(&[60, client.0.into()]);
            digest.add_text(key);
            digest.add_text(value);
        }
        Action::Transfer { .. } => digest.add(22),
        Action::Change { change, .. } => add_change(tagged(digest, 23), change),
        Action::ForceMembers { members, .. } => add_members(tagged(digest, 24), members),
        Action::Snapshot(_) => digest.add(25),
        Action::Wipe(_) => digest.add(26),
        Action::Readmit(_) => digest.add(27),
        Action::Switch(setting) => add_setting(tagged(digest, 28), *setting),
        Action::Fault(fault) => add_fault(tagged(digest, 29), fault),
        Action::Attack(attack) => add_attack(tagged(digest, 30), attack),
        Action::TakeOver => digest.add(31),
        Action::AddServer => digest.add(32),
    }
}

/// Adds `code` and returns the digest, ready for the arguments.
fn tagged(digest: &mut Digest, code: u64) -> &mut Digest {
    digest.add(code);
    digest
}

fn add_delay(digest: &mut Digest, delay: DelayDistribution) {
    digest.add_all(&[delay.min_us, delay.max_us, delay.shape as u64]);
}

fn add_link_change(digest: &mut Digest, change: &LinkChange) {
    let (straggler_ppm, straggler) = change.stragglers.unzip();
    for number in [
        change.loss_ppm,
        change.duplicate_ppm,
        change.corrupt_ppm,
        change.capacity,
        straggler_ppm,
    ] {
        digest.add(number.map_or(ABSENT, u64::from));
    }
    digest.add(change.jitter_us.unwrap_or(ABSENT));
    digest.add(change.bandwidth.unwrap_or(ABSENT));
    for delay in [change.latency, straggler] {
        add_delay(digest, delay.unwrap_or(DelayDistribution::exactly(ABSENT)));
    }
}

fn add_change(digest: &mut Digest, change: &MemberChange) {
    match change {
        MemberChange::AddVoter(_) => digest.add(1),
        MemberChange::AddLearner(_) => digest.add(2),
        MemberChange::Remove(_) => digest.add(4),
        MemberChange::Replace { members, stay } => {
            digest.add_all(&[5, (*stay).into()]);
            add_members(digest, members);
        }
        MemberChange::Leave => digest.add(6),
        MemberChange::Quorums(quorums) => add_quorums(tagged(digest, 7), *quorums),
    }
}

fn add_members(digest: &mut Digest, members: &MemberSettings) {
    for list in [&members.voters, &members.learners] {
        digest.add(list.len() as u64);
        for id in list {
            digest.add(id.0);
        }
    }
    if let Some(quorums) = members.quorums {
        add_quorums(digest, quorums);
    }
}

fn add_quorums(digest: &mut Digest, quorums: Quorums) {
    digest.add_all(&[quorums.election as u64, quorums.commit as u64]);
}

fn add_setting(digest: &mut Digest, setting: Setting) {
    match setting {
        Setting::PreVote(on) => digest.add_all(&[1, on.into()]),
        Setting::CheckQuorum(on) => digest.add_all(&[2, on.into()]),
        Setting::Stickiness(on) => digest.add_all(&[4, on.into()]),
        Setting::CatchUp(on) => digest.add_all(&[5, on.into()]),
        Setting::Lease(drift_ppm) => digest.add_all(&[6, drift_ppm.map_or(ABSENT, u64::from)]),
        Setting::Backoff(Backoff::Redraw) => digest.add_all(&[7, 1]),
        Setting::Backoff(Backoff::Exponential) => digest.add_all(&[7, 2]),
        Setting::Backoff(Backoff::CandidateRange { min_us, max_us }) => {
            digest.add_all(&[7, 3, min_us, max_us]);
        }
        Setting::Backoff(Backoff::Both { min_us, max_us }) => {
            digest.add_all(&[7, 4, min_us, max_us]);
        }
        Setting::Batch(entries) => digest.add_all(&[8, entries]),
        Setting::Window(messages) => digest.add_all(&[9, messages.into()]),
        Setting::Snapshots(every) => digest.add_all(&[10, every.unwrap_or(ABSENT)]),
        Setting::Trailing(entries) => digest.add_all(&[11, entries]),
        Setting::Chunk(bytes) => digest.add_all(&[12, bytes]),
        Setting::ReadTimeout(us) => digest.add_all(&[14, us]),
        Setting::Limit(limit, max) => digest.add_all(&[15, limit as u64, max]),
        Setting::Apply(us) => digest.add_all(&[16, us]),
        Setting::Load(us) => digest.add_all(&[17, us]),
        Setting::Override(server, custom) => {
            digest.add_all(&[18, server.0]);
            add_override(digest, custom);
        }
        Setting::Rule(rule, on) => digest.add_all(&[19, rule_code(rule), on.into()]),
        Setting::Protection(protection) => digest.add_all(&[20, protection as u64]),
        Setting::ElectionTimeout(timeout) => add_delay(tagged(digest, 21), timeout),
        Setting::Heartbeat(us) => digest.add_all(&[22, us]),
        Setting::PollDelay(us) => digest.add_all(&[23, us]),
        Setting::ApiFuzzing(on) => digest.add_all(&[24, on.into()]),
    }
}

fn add_override(digest: &mut Digest, custom: ServerOverride) {
    match custom {
        ServerOverride::ElectionTimeout(timeout) => add_delay(tagged(digest, 1), timeout),
        ServerOverride::Heartbeat(us) => digest.add_all(&[2, us]),
        ServerOverride::PreVote(on) => digest.add_all(&[3, on.into()]),
        ServerOverride::CheckQuorum(on) => digest.add_all(&[4, on.into()]),
        ServerOverride::Stickiness(on) => digest.add_all(&[5, on.into()]),
        ServerOverride::Campaign(on) => digest.add_all(&[6, on.into()]),
        ServerOverride::Apply(us) => digest.add_all(&[7, us]),
        ServerOverride::Load(us) => digest.add_all(&[8, us]),
        ServerOverride::Rule(rule, on) => {
            digest.add_all(&[9, rule_code(Rule::Raft(rule)), on.into()]);
        }
    }
}

fn add_fault(digest: &mut Digest, fault: &Fault) {
    match *fault {
        Fault::Clog { .. } => digest.add(1),
        Fault::Unclog { .. } => digest.add(2),
        Fault::Flap { duty_cycle, .. } => {
            digest.add_all(&[3, duty_cycle.period_us, duty_cycle.up_ppm.into()]);
        }
        Fault::Shape(Topology::Bridge(_)) => digest.add_all(&[4, 1]),
        Fault::Shape(Topology::Ring) => digest.add_all(&[4, 2]),
        Fault::Shape(Topology::Chain) => digest.add_all(&[4, 3]),
        Fault::Delay(id, us) => add_message(tagged(tagged(digest, 5), us), id),
        Fault::Deliver(id) => add_message(tagged(digest, 6), id),
        Fault::Crash { surviving, .. } => {
            digest.add_all(&[7, surviving.writes.into(), surviving.torn.into()]);
        }
        Fault::Slow { us, .. } => digest.add_all(&[8, us]),
        Fault::PauseApply(_) => digest.add(13),
        Fault::ResumeApply(_) => digest.add(14),
        Fault::Stall(_, stall) => {
            digest.add_all(&[15, stall.duration_us, stall.first_point, stall.last_point]);
        }
        Fault::Backup(_) => digest.add(9),
        Fault::RollBack(_) => digest.add(10),
        Fault::Disk { fault, .. } => add_disk_fault(tagged(digest, 11), fault),
        Fault::Clock { fault, .. } => match fault {
            ClockFault::Rate(permille) => digest.add_all(&[12, 1, permille.into()]),
            ClockFault::Ahead(us) => digest.add_all(&[12, 2, us]),
            ClockFault::Back(us) => digest.add_all(&[12, 3, us]),
            ClockFault::Reset => digest.add_all(&[12, 4]),
        },
    }
}

fn add_disk_fault(digest: &mut Digest, fault: DiskFault) {
    match fault {
        DiskFault::Latency(latency) => add_delay(tagged(digest, 1), latency),
        DiskFault::Stuck => digest.add(2),
        DiskFault::Full => digest.add(3),
        DiskFault::Failing => digest.add(4),
        DiskFault::Lying => digest.add(5),
        DiskFault::Corrupt => digest.add(6),
        DiskFault::Truncate(first) => digest.add_all(&[7, first.0]),
        DiskFault::Healthy => digest.add(8),
    }
}

fn add_attack(digest: &mut Digest, attack: &Attack) {
    match attack {
        Attack::Tap { .. } => digest.add(1),
        Attack::Replay(message) => digest.add_all(&[2, message.kind as u64]),
        Attack::Redirect { message, .. } => digest.add_all(&[3, message.kind as u64]),
        Attack::Alter { message, forgery } => {
            digest.add_all(&[4, message.kind as u64]);
            add_forgery(digest, forgery);
        }
        Attack::Forge { message, forgery } => {
            digest.add_all(&[5, message.kind as u64]);
            add_forgery(digest, forgery);
        }
        Attack::ForgeChange(change) => add_change(tagged(digest, 6), change),
        Attack::Hold(message) => digest.add_all(&[7, message.kind as u64]),
        Attack::Release(message) => digest.add_all(&[8, message.kind as u64]),
        Attack::StealKeys(_) => digest.add(9),
        Attack::RenewKeys => digest.add(10),
    }
}

fn add_forgery(digest: &mut Digest, forgery: &Forgery) {
    digest.add(forgery.term.map_or(ABSENT, |term| term.0));
    digest.add(forgery.committed.into());
    if let Some((key, value)) = &forgery.entry {
        digest.add_text(key);
        digest.add_text(value);
    }
}

fn rule_code(rule: Rule) -> u64 {
    match rule {
        Rule::Raft(CoreRule::VoteUpToDate) => 1,
        Rule::Raft(CoreRule::VoteByLastTerm) => 2,
        Rule::Raft(CoreRule::SaveVote) => 3,
        Rule::Raft(CoreRule::SaveTerm) => 4,
        Rule::Raft(CoreRule::VoteAfterWrite) => 5,
        Rule::Raft(CoreRule::OneVote) => 6,
        Rule::Raft(CoreRule::VoteForSelf) => 7,
        Rule::Raft(CoreRule::KeepVote) => 8,
        Rule::Raft(CoreRule::VotesOfThisTerm) => 9,
        Rule::Raft(CoreRule::CountVotersOnce) => 10,
        Rule::Raft(CoreRule::StrictMajority) => 11,
        Rule::Raft(CoreRule::BothMajorities) => 12,
        Rule::Raft(CoreRule::TimerAfterGrant) => 13,
        Rule::Raft(CoreRule::TimerAfterAppend) => 14,
        Rule::Raft(CoreRule::RandomTimeouts) => 15,
        Rule::Raft(CoreRule::TermsInReplies) => 16,
        Rule::Raft(CoreRule::MatchPrevious) => 17,
        Rule::Raft(CoreRule::MatchFirst) => 18,
        Rule::Raft(CoreRule::KeepMatching) => 19,
        Rule::Raft(CoreRule::RemoveTail) => 20,
        Rule::Raft(CoreRule::RefuseOldTerms) => 21,
        Rule::Raft(CoreRule::AckVerified) => 22,
        Rule::Raft(CoreRule::MatchAcknowledged) => 23,
        Rule::Raft(CoreRule::AcksOfThisTerm) => 24,
        Rule::Raft(CoreRule::ForgetMatch) => 25,
        Rule::Raft(CoreRule::IgnoreOldRefusals) => 26,
        Rule::Raft(CoreRule::NextMovesBack) => 27,
        Rule::Raft(CoreRule::LeaderAppends) => 28,
        Rule::Raft(CoreRule::SnapshotMatches) => 29,
        Rule::Raft(CoreRule::CommitOwnTerm) => 30,
        Rule::Raft(CoreRule::CommitMajority) => 31,
        Rule::Raft(CoreRule::CommitVerified) => 32,
        Rule::Raft(CoreRule::RefusalIsNoMatch) => 33,
        Rule::Raft(CoreRule::ApplyCommitted) => 34,
        Rule::Raft(CoreRule::AckAfterWrite) => 35,
        Rule::Raft(CoreRule::CountOwnWrites) => 36,
        Rule::Raft(CoreRule::RestartUncommitted) => 37,
        Rule::Raft(CoreRule::Noop) => 38,
        Rule::Raft(CoreRule::ConfirmReads) => 39,
        Rule::Raft(CoreRule::ReadOwnTerm) => 40,
        Rule::Raft(CoreRule::ReadMajority) => 41,
        Rule::Raft(CoreRule::LeaseEnds) => 42,
        Rule::Raft(CoreRule::LeaseEndsWithTransfer) => 43,
        Rule::Raft(CoreRule::LeaseOutlivesRestart) => 44,
        Rule::Raft(CoreRule::ChangeInOwnTerm) => 45,
        Rule::Raft(CoreRule::OneChange) => 46,
        Rule::Raft(CoreRule::LeaveCommitted) => 47,
        Rule::Raft(CoreRule::LatestConfiguration) => 48,
        Rule::Raft(CoreRule::ConfigurationInSnapshot) => 49,
        Rule::Raft(CoreRule::SnapshotDropsConfiguration) => 50,
        Rule::Raft(CoreRule::NewerSnapshots) => 51,
        Rule::Raft(CoreRule::RemovedCampaigns) => 52,
        Rule::KeepUnwritten => 53,
        Rule::DetectCorruption => 54,
        Rule::ApplyOnce => 55,
        Rule::SessionsInSnapshot => 56,
        Rule::StepDownIsNoFailure => 57,
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::action::Selector;

    #[test]
    fn rule_codes_are_unique() {
        let codes: BTreeSet<u64> = Rule::all().into_iter().map(rule_code).collect();
        assert_eq!(codes.len(), Rule::all().len());
    }

    #[test]
    fn actions_hash_as_numbers() {
        let (target, fault) = (Selector::Leader, DiskFault::Healthy);
        let rule = Setting::Rule(Rule::Raft(CoreRule::OneVote), false);
        let cases: [(Action, &[u64]); 3] = [
            (Action::Settle, &[17]),
            (Action::Fault(Fault::Disk { target, fault }), &[29, 11, 8]),
            (Action::Switch(rule), &[28, 19, 6, 0]),
        ];
        for (action, words) in cases {
            let mut digest = Digest::new();
            add_action(&mut digest, &action);
            assert_eq!(digest, Digest::new().with_words(words), "{action}");
        }
    }
}
