//! Why something was refused, or changed nothing. The simulator says it itself in English.

use raftworks_sim::{
    ChangeRefusal, ConfigError, ConfigurationError, Denial, DisjointQuorums, Hindrance,
    ProposeRefusal, ReadRefusal, Refusal, ServerId, Skipped, TransferRefusal,
};

use super::refusals;
use super::text::Text;

/// How a language says it.
pub struct Refusals {
    pub skipped: fn(&Skipped) -> String,
    pub read: fn(&ReadRefusal) -> String,
    pub denied: fn(&Denial) -> String,
}

/// The same in texts: of every language but English.
pub(super) struct RefusalTexts {
    pub means_nobody: Text<1>,
    pub means_several: Text<1>,
    pub no_such_server: Text<1>,
    pub no_such_message: Text<1>,
    pub so_already: &'static str,
    pub is_down: Text<1>,
    pub is_paused: Text<1>,
    pub leads: Text<1>,
    pub may_not_lead: Text<1>,
    pub promised: Text<1>,
    pub nothing_applied: Text<1>,
    pub no_link: Text<1>,
    pub too_few_may_lead: &'static str,
    pub no_copy: Text<1>,
    pub nothing_asked: &'static str,
    pub nothing_to_attack: &'static str,
    pub not_signed: &'static str,
    /// How many bytes a command has.
    pub too_large: Text<1>,
    pub too_many_uncommitted: &'static str,
    pub log_full: &'static str,
    pub disk_full: &'static str,
    pub unreadable: Text<1>,
    pub client_busy: &'static str,
    pub no_leader: &'static str,
    pub other_leads: Text<1>,
    pub too_many_reads: &'static str,
    pub lease_disabled: &'static str,
    pub lease_expired: &'static str,
    pub transferred: &'static str,
    pub leadership_lost: &'static str,
    pub leader_refused: Text<1>,
    pub timed_out: &'static str,
    pub leads_already: &'static str,
    pub cannot_lead: &'static str,
    /// The leader's first entry.
    pub nothing_committed: Text<1>,
    /// The entry of the change before.
    pub another_under_way: Text<1>,
    pub transfer_under_way: &'static str,
    pub learner_first: Text<1>,
    /// A server, the round in which it is.
    pub not_caught_up: Text<2>,
    pub no_effect: &'static str,
    pub joint: &'static str,
    pub not_joint: &'static str,
    pub witness_stays: Text<1>,
    pub nobody_could_lead: &'static str,
    /// What two quorums would be.
    pub takes_joint: Text<1>,
    /// Two quorums.
    pub disjoint: Text<2>,
    pub no_voters: &'static str,
    pub id_is_zero: &'static str,
    pub twice: &'static str,
    pub locked_out: Text<1>,
    pub witness_without_vote: &'static str,
    pub only_witnesses: &'static str,
    pub quorum_size: &'static str,
    pub timeouts_reversed: &'static str,
    pub heartbeat_is_zero: &'static str,
    pub heartbeat_too_slow: &'static str,
    pub lease_without_stickiness: &'static str,
    pub limit_is_zero: &'static str,
    pub id_changes: &'static str,
}

/// Why an action changes nothing.
pub fn why_skipped(skipped: &Skipped) -> String {
    (refusals().skipped)(skipped)
}

/// Why a read is refused.
pub(super) fn read_refusal(reason: &ReadRefusal) -> String {
    (refusals().read)(reason)
}

/// Why a client gets no answer.
pub(super) fn denial(why: &Denial) -> String {
    (refusals().denied)(why)
}

/// Why an action changes nothing, in these texts.
pub(super) fn skipped_in(words: &RefusalTexts, skipped: &Skipped) -> String {
    match skipped {
        Skipped::Nobody(who) => words.means_nobody.with([who]),
        Skipped::Several(who) => words.means_several.with([who]),
        Skipped::NoSuchServer(id) => words.no_such_server.with([id]),
        Skipped::NoSuchMessage(id) => words.no_such_message.with([id]),
        Skipped::NothingToDo => words.so_already.to_owned(),
        Skipped::NotPossible(hindrance) => match hindrance {
            Hindrance::Down(id) => words.is_down.with([id]),
            Hindrance::Paused(id) => words.is_paused.with([id]),
            Hindrance::Leads(id) => words.leads.with([id]),
            Hindrance::MayNotLead(id) => words.may_not_lead.with([id]),
            Hindrance::Promised(id) => words.promised.with([id]),
            Hindrance::NothingApplied(id) => words.nothing_applied.with([id]),
            Hindrance::NoLink(id) => words.no_link.with([id]),
            Hindrance::TooFewMayLead => words.too_few_may_lead.to_owned(),
            Hindrance::NoCopy(id) => words.no_copy.with([id]),
            Hindrance::NothingAsked => words.nothing_asked.to_owned(),
            Hindrance::NoSuchMessage => words.nothing_to_attack.to_owned(),
            Hindrance::NotSigned => words.not_signed.to_owned(),
        },
        Skipped::Unreadable(id) => words.unreadable.with([id]),
        Skipped::ClientBusy => words.client_busy.to_owned(),
        Skipped::Refused(why) => refusal(words, why),
    }
}

fn refusal(words: &RefusalTexts, refusal: &Refusal) -> String {
    match refusal {
        Refusal::Transfer(TransferRefusal::NotLeader { leader }) => not_leader(words, *leader),
        Refusal::Transfer(TransferRefusal::LeadsAlready) => words.leads_already.to_owned(),
        Refusal::Transfer(TransferRefusal::CannotLead) => words.cannot_lead.to_owned(),
        Refusal::Change(refusal) => no_change(words, refusal),
        Refusal::Members(error) => no_members(words, error),
        Refusal::Settings(error) => no_settings(words, *error).to_owned(),
    }
}

fn not_leader(words: &RefusalTexts, leader: Option<ServerId>) -> String {
    match leader {
        None => words.no_leader.to_owned(),
        Some(leader) => words.other_leads.with([&leader]),
    }
}

fn no_change(words: &RefusalTexts, refusal: &ChangeRefusal) -> String {
    match refusal {
        ChangeRefusal::NotLeader { leader } => not_leader(words, *leader),
        ChangeRefusal::NothingCommittedYet { first } => words.nothing_committed.with([first]),
        ChangeRefusal::AnotherUnderWay { index } => words.another_under_way.with([index]),
        ChangeRefusal::TransferUnderWay => words.transfer_under_way.to_owned(),
        ChangeRefusal::NotCaughtUp {
            server,
            round: None,
        } => words.learner_first.with([server]),
        ChangeRefusal::NotCaughtUp {
            server,
            round: Some(round),
        } => words.not_caught_up.with([server, round]),
        ChangeRefusal::NoEffect => words.no_effect.to_owned(),
        ChangeRefusal::Joint => words.joint.to_owned(),
        ChangeRefusal::NotJoint => words.not_joint.to_owned(),
        ChangeRefusal::WitnessStays { server } => words.witness_stays.with([server]),
        ChangeRefusal::NobodyCouldLead => words.nobody_could_lead.to_owned(),
        ChangeRefusal::Disjoint(pair) => words.takes_joint.with([&disjoint(words, pair)]),
        ChangeRefusal::Configuration(error) => no_members(words, error),
    }
}

fn disjoint(words: &RefusalTexts, DisjointQuorums(first, second): &DisjointQuorums) -> String {
    let list = |ids: &[ServerId]| {
        let ids: Vec<String> = ids.iter().map(ToString::to_string).collect();
        ids.join(", ")
    };
    words.disjoint.with([&list(first), &list(second)])
}

/// Why these would be no members, in these texts.
pub(super) fn no_members(words: &RefusalTexts, error: &ConfigurationError) -> String {
    let text = match error {
        ConfigurationError::NoVoters => words.no_voters,
        ConfigurationError::IdIsZero => words.id_is_zero,
        ConfigurationError::Twice => words.twice,
        ConfigurationError::WitnessWithoutVote => words.witness_without_vote,
        ConfigurationError::OnlyWitnesses => words.only_witnesses,
        ConfigurationError::QuorumSize => words.quorum_size,
        ConfigurationError::LockedOut { server } => return words.locked_out.with([server]),
        ConfigurationError::Disjoint(pair) => return disjoint(words, pair),
    };
    text.to_owned()
}

fn no_settings(words: &RefusalTexts, error: ConfigError) -> &'static str {
    match error {
        ConfigError::IdIsZero => words.id_is_zero,
        ConfigError::TimeoutsReversed => words.timeouts_reversed,
        ConfigError::HeartbeatIsZero => words.heartbeat_is_zero,
        ConfigError::HeartbeatTooSlow => words.heartbeat_too_slow,
        ConfigError::LeaseWithoutStickiness => words.lease_without_stickiness,
        ConfigError::LimitIsZero => words.limit_is_zero,
        ConfigError::IdChanges => words.id_changes,
    }
}

/// Why a client gets no answer, in these texts.
pub(super) fn denial_in(words: &RefusalTexts, why: &Denial) -> String {
    let text = match why {
        Denial::Read(refusal) => return read_refusal_in(words, refusal),
        Denial::Write(ProposeRefusal::NotLeader { leader }) => return not_leader(words, *leader),
        Denial::Write(ProposeRefusal::TooLarge { size_bytes }) => {
            return words.too_large.with([size_bytes]);
        }
        Denial::Write(
            ProposeRefusal::TooManyUncommitted | ProposeRefusal::TooManyUncommittedBytes,
        ) => words.too_many_uncommitted,
        Denial::Write(ProposeRefusal::LogFull) => words.log_full,
        Denial::Write(ProposeRefusal::TransferUnderWay { .. }) => words.transfer_under_way,
        Denial::DiskFull => words.disk_full,
    };
    text.to_owned()
}

/// Why a read is refused, in these texts.
pub(super) fn read_refusal_in(words: &RefusalTexts, reason: &ReadRefusal) -> String {
    let text = match reason {
        ReadRefusal::NotLeader { leader } => return not_leader(words, *leader),
        ReadRefusal::LeaderRefused { leader } => return words.leader_refused.with([leader]),
        ReadRefusal::TooManyReads => words.too_many_reads,
        ReadRefusal::LeaseDisabled => words.lease_disabled,
        ReadRefusal::LeaseExpired => words.lease_expired,
        ReadRefusal::LeadershipTransferred => words.transferred,
        ReadRefusal::LeadershipLost => words.leadership_lost,
        ReadRefusal::TimedOut => words.timed_out,
    };
    text.to_owned()
}
