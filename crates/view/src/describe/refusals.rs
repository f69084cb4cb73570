//! Produces the text that tells the user why a server refused a request, or why an action had no
//! effect. For example, the action may have targeted a server that is down.

use raftworks_sim::{
    AdminRefusal, ChangeRefusal, ConfigError, ConfigurationError, DisjointQuorums,
    FailedPrecondition, ProposeRefusal, ReadRefusal, RequestRefusal, ServerId, SkipReason,
    TransferRefusal,
};

use crate::{i18n, t};

/// Explains why an action was skipped.
pub fn skip_reason(skipped: &SkipReason) -> String {
    match skipped {
        SkipReason::NoMatch(selector) => t!("refusal-matches-none", selector),
        SkipReason::Ambiguous(selector) => t!("refusal-matches-several", selector),
        SkipReason::NoSuchServer(id) => t!("refusal-no-such-server", server = id),
        SkipReason::NoSuchMessage(id) => t!("refusal-no-such-message", message = id),
        SkipReason::NothingToDo => t!("refusal-nothing-to-do").to_owned(),
        SkipReason::NotPossible(precondition) => match precondition {
            FailedPrecondition::Down(id) => t!("refusal-is-down", server = id),
            FailedPrecondition::Paused(id) => t!("refusal-is-paused", server = id),
            FailedPrecondition::IsLeader(id) => t!("refusal-leads", server = id),
            FailedPrecondition::MayNotLead(id) => t!("refusal-may-not-lead", server = id),
            FailedPrecondition::LeaseActive(id) => t!("refusal-promised", server = id),
            FailedPrecondition::NothingApplied(id) => t!("refusal-nothing-applied", server = id),
            FailedPrecondition::SelfLink(id) => t!("refusal-no-link", server = id),
            FailedPrecondition::NoViableQuorum => t!("refusal-too-few-may-lead").to_owned(),
            FailedPrecondition::NoBackup(id) => t!("refusal-no-copy", server = id),
            FailedPrecondition::NoRequest => t!("refusal-no-pending-request").to_owned(),
            FailedPrecondition::ClientUnavailable(client) => {
                t!("refusal-client-unavailable", client = client.0)
            }
            FailedPrecondition::NoSuchMessage => t!("refusal-nothing-to-attack").to_owned(),
            FailedPrecondition::ServerLimit(max) => t!("refusal-server-limit", max),
            FailedPrecondition::Unsupported => t!("refusal-unsupported").to_owned(),
        },
        SkipReason::CorruptDisk(id) => t!("refusal-unreadable", server = id),
        SkipReason::ClientBusy => t!("refusal-client-busy").to_owned(),
        SkipReason::Refused(reason) => admin_refusal(reason),
    }
}

fn admin_refusal(refusal: &AdminRefusal) -> String {
    match refusal {
        AdminRefusal::Transfer(TransferRefusal::NotLeader { leader }) => not_leader(*leader),
        AdminRefusal::Transfer(TransferRefusal::LeadsAlready) => {
            t!("refusal-leads-already").to_owned()
        }
        AdminRefusal::Transfer(TransferRefusal::CannotLead) => t!("refusal-cannot-lead").to_owned(),
        AdminRefusal::Change(refusal) => change_refusal(refusal),
        AdminRefusal::Members(error) => members_error(error),
        AdminRefusal::Settings(error) => settings_error(*error).to_owned(),
    }
}

fn not_leader(leader: Option<ServerId>) -> String {
    match leader {
        None => t!("refusal-no-leader").to_owned(),
        Some(leader) => t!("refusal-other-leads", leader),
    }
}

fn change_refusal(refusal: &ChangeRefusal) -> String {
    match refusal {
        ChangeRefusal::NotLeader { leader } => not_leader(*leader),
        ChangeRefusal::NothingCommittedYet { first } => {
            t!("refusal-nothing-committed", index = first)
        }
        ChangeRefusal::AnotherUnderWay { index } => t!("refusal-change-in-progress", index),
        ChangeRefusal::TransferUnderWay => t!("refusal-transfer-in-progress").to_owned(),
        ChangeRefusal::NotCaughtUp {
            server,
            round: None,
        } => t!("refusal-learner-first", server),
        ChangeRefusal::NotCaughtUp {
            server,
            round: Some(round),
        } => t!("refusal-not-caught-up", server, round),
        ChangeRefusal::NoEffect => t!("refusal-no-effect").to_owned(),
        ChangeRefusal::Joint => t!("refusal-joint").to_owned(),
        ChangeRefusal::NotJoint => t!("refusal-not-joint").to_owned(),
        ChangeRefusal::Disjoint(pair) => t!("refusal-requires-joint", problem = disjoint(pair)),
        ChangeRefusal::Configuration(error) => members_error(error),
    }
}

fn disjoint(DisjointQuorums(first, second): &DisjointQuorums) -> String {
    t!(
        "refusal-disjoint",
        first = i18n::join(first, ", "),
        second = i18n::join(second, ", ")
    )
}

/// Explains why a configuration is invalid.
pub(super) fn members_error(error: &ConfigurationError) -> String {
    let text = match error {
        ConfigurationError::NoVoters => t!("refusal-no-voters"),
        ConfigurationError::IdIsZero => t!("refusal-id-is-zero"),
        ConfigurationError::Twice => t!("refusal-twice"),
        ConfigurationError::QuorumSize => t!("refusal-quorum-size"),
        ConfigurationError::LockedOut { server } => return t!("refusal-locked-out", server),
        ConfigurationError::Disjoint(pair) => return disjoint(pair),
    };
    text.to_owned()
}

fn settings_error(error: ConfigError) -> &'static str {
    match error {
        ConfigError::IdIsZero => t!("refusal-id-is-zero"),
        ConfigError::TimeoutsReversed => t!("refusal-timeouts-reversed"),
        ConfigError::HeartbeatIsZero => t!("refusal-heartbeat-is-zero"),
        ConfigError::BackoffIsZero => t!("refusal-backoff-is-zero"),
        ConfigError::HeartbeatTooSlow => t!("refusal-heartbeat-too-slow"),
        ConfigError::LeaseWithoutStickiness => t!("refusal-lease-without-stickiness"),
        ConfigError::LimitIsZero => t!("refusal-limit-is-zero"),
        ConfigError::IdChanges => t!("refusal-id-changes"),
    }
}

/// Explains why a server refused a client request.
pub(super) fn request_refusal(reason: &RequestRefusal) -> String {
    let text = match reason {
        RequestRefusal::Read(refusal) => return read_refusal(refusal),
        RequestRefusal::Write(ProposeRefusal::NotLeader { leader }) => return not_leader(*leader),
        RequestRefusal::Write(ProposeRefusal::TooLarge { size_bytes }) => {
            return t!("refusal-too-large", size_bytes);
        }
        RequestRefusal::Write(ProposeRefusal::TooManyUncommittedBytes) => {
            t!("refusal-too-many-uncommitted-bytes")
        }
        RequestRefusal::Write(ProposeRefusal::TooManyUncommitted) => {
            t!("refusal-too-many-uncommitted")
        }
        RequestRefusal::Write(ProposeRefusal::LogFull) => t!("refusal-log-full"),
        RequestRefusal::Write(ProposeRefusal::TransferUnderWay { target }) => {
            return t!("refusal-transfer-to", target);
        }
        RequestRefusal::DiskFull => t!("refusal-disk-full"),
    };
    text.to_owned()
}

/// Explains why a server refused a read.
pub(super) fn read_refusal(reason: &ReadRefusal) -> String {
    let text = match reason {
        ReadRefusal::NotLeader { leader } => return not_leader(*leader),
        ReadRefusal::LeaderRefused { leader } => return t!("refusal-leader-refused", leader),
        ReadRefusal::TooManyReads => t!("refusal-too-many-reads"),
        ReadRefusal::LeaseDisabled => t!("refusal-lease-disabled"),
        ReadRefusal::LeaseExpired => t!("refusal-lease-expired"),
        ReadRefusal::LeadershipTransferred => t!("refusal-transferred"),
        ReadRefusal::LeadershipLost => t!("refusal-leadership-lost"),
        ReadRefusal::TimedOut => t!("refusal-timed-out"),
    };
    text.to_owned()
}
