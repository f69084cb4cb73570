//! Prints actions, and the reasons for skipping them.

use std::fmt::{self, Display, Formatter};

use crate::action::{
    Action, FailedPrecondition, InFlightPolicy, MemberChange, Recipient, Selector, SkipReason,
};
use crate::kv::ClientId;
use crate::message::{Address, MessageId};
use crate::notation::{
    DROP_IN_FLIGHT, MESSAGE_KEYWORDS, MaybeQuoted, NOTHING, Quoted, READ_MODES, SELECTORS, VERBS,
    keyword_for,
};

impl Display for Action {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Action::Crash(target) => write!(f, "crash {target}"),
            Action::Restart(target) => write!(f, "restart {target}"),
            Action::Pause(target) => write!(f, "pause {target}"),
            Action::Resume(target) => write!(f, "resume {target}"),
            Action::TimeOut(target) => write!(f, "timeout {target}"),
            Action::Campaign(target) => write!(f, "campaign {target}"),
            Action::Cut {
                from,
                to,
                in_flight,
            } => {
                write!(f, "cut {from} -> {to}")?;
                write_in_flight(f, *in_flight)
            }
            Action::Restore { from, to } => write!(f, "restore {from} -> {to}"),
            Action::SetLink { from, to, change } => write!(f, "set {from} -> {to} {change}"),
            Action::Partition(groups, in_flight) => {
                write_partition(f, groups)?;
                write_in_flight(f, *in_flight)
            }
            Action::Heal => f.write_str("heal"),
            Action::Settle => f.write_str("settle"),
            Action::SettleAll => f.write_str("settle all"),
            Action::TakeOver => f.write_str("take-over"),
            Action::Write { key, value, to } => {
                write!(f, "write {}={}", MaybeQuoted(key), MaybeQuoted(value))?;
                write_target(f, " to ", to.as_ref())
            }
            Action::Read { key, mode, to } => {
                let mode = keyword_for(&READ_MODES, mode);
                write!(f, "read {} {mode}", MaybeQuoted(key))?;
                write_target(f, " to ", to.as_ref())
            }
            Action::CompareAndSet {
                key,
                expected,
                value,
                to,
            } => {
                write!(f, "cas {} ", MaybeQuoted(key))?;
                match expected.as_deref() {
                    None => f.write_str(NOTHING)?,
                    // Quotes tell this value from the keyword for an absent one.
                    Some(NOTHING) => Quoted(NOTHING).fmt(f)?,
                    Some(expected) => MaybeQuoted(expected).fmt(f)?,
                }
                write!(f, " {}", MaybeQuoted(value))?;
                write_target(f, " to ", to.as_ref())
            }
            Action::SendAgain { to } => {
                f.write_str("duplicate request")?;
                write_target(f, " to ", to.as_ref())
            }
            Action::Abandon(ClientId::USER) => f.write_str("abandon"),
            Action::Abandon(client) => write!(f, "abandon from client {}", client.0),
            Action::WriteOnce {
                client,
                key,
                value,
                to,
            } => {
                let key = MaybeQuoted(key);
                let value = MaybeQuoted(value);
                write!(f, "write {key}={value} to {to} from client {}", client.0)
            }
            Action::ReadOnce {
                client,
                key,
                mode,
                to,
            } => {
                let key = MaybeQuoted(key);
                let mode = keyword_for(&READ_MODES, mode);
                write!(f, "read {key} {mode} to {to} from client {}", client.0)
            }
            Action::Submit {
                client,
                key,
                value,
                to,
            } => {
                let key = MaybeQuoted(key);
                match value {
                    Some(value) => write!(f, "submit write {key}={}", MaybeQuoted(value))?,
                    None => write!(f, "submit read {key}")?,
                }
                match to {
                    Recipient::Leader => {}
                    Recipient::LeaderNear(server) => write!(f, " near {server}")?,
                    Recipient::Server(server) => write!(f, " to {server}")?,
                }
                if *client != ClientId::USER {
                    write!(f, " from client {}", client.0)?;
                }
                Ok(())
            }
            Action::StopRetrying => f.write_str("stop-retrying"),
            Action::Load(true) => f.write_str("load on"),
            Action::Load(false) => f.write_str("load off"),
            Action::Transfer { to, by } => {
                write!(f, "transfer {to}")?;
                write_target(f, " by ", by.as_ref())
            }
            Action::Change { change, by } => {
                change.fmt(f)?;
                write_target(f, " by ", by.as_ref())
            }
            Action::AddServer => f.write_str("add server"),
            Action::Snapshot(target) => write!(f, "snapshot {target}"),
            Action::Wipe(target) => write!(f, "wipe {target}"),
            Action::Readmit(target) => write!(f, "readmit {target}"),
            Action::ForceMembers { members, on } => write!(f, "force members {members} on {on}"),
            Action::Switch(setting) => write!(f, "switch {setting}"),
            Action::Drop(id) => write!(f, "drop {id}"),
            Action::Duplicate(id) => write!(f, "duplicate {id}"),
            Action::Hold(id) => write!(f, "hold {id}"),
            Action::Release(id) => write!(f, "release {id}"),
            Action::Fault(fault) => fault.fmt(f),
            Action::Attack(attack) => attack.fmt(f),
        }
    }
}

impl Action {
    /// Returns the keyword that starts this action in scenario syntax.
    pub fn verb(&self) -> &'static str {
        // The verb can depend on the arguments, as with `isolate` and `partition`. Taking it from
        // the printed form keeps those rules in one place.
        let text = self.to_string();
        let first = text.split(' ').next();
        let known = VERBS.iter().find(|verb| first == Some(**verb));
        debug_assert!(known.is_some(), "`VERBS` lacks the first word of `{text}`");
        known.copied().unwrap_or_default()
    }
}

/// Writes `isolate 1 2` for a single group, or else `partition 1 2 | 3 4 5`.
fn write_partition(f: &mut Formatter<'_>, groups: &[Vec<Selector>]) -> fmt::Result {
    let verb = if groups.len() == 1 {
        "isolate"
    } else {
        "partition"
    };
    f.write_str(verb)?;

    for (index, group) in groups.iter().enumerate() {
        if index > 0 {
            f.write_str(" |")?;
        }
        for target in group {
            write!(f, " {target}")?;
        }
    }
    Ok(())
}

/// Writes the suffix that selects `policy`. The default has none.
fn write_in_flight(f: &mut Formatter<'_>, policy: InFlightPolicy) -> fmt::Result {
    match policy {
        InFlightPolicy::Deliver => Ok(()),
        InFlightPolicy::Drop => write!(f, " {DROP_IN_FLIGHT}"),
    }
}

fn write_target(f: &mut Formatter<'_>, word: &str, target: Option<&Selector>) -> fmt::Result {
    target.map_or(Ok(()), |target| write!(f, "{word}{target}"))
}

impl Display for MemberChange {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            MemberChange::AddVoter(id) => write!(f, "add voter {id}"),
            MemberChange::AddLearner(id) => write!(f, "add learner {id}"),
            MemberChange::Remove(id) => write!(f, "remove {id}"),
            MemberChange::Leave => f.write_str("leave"),
            MemberChange::Quorums(quorums) => {
                write!(f, "quorums {} {}", quorums.election, quorums.commit)
            }
            MemberChange::Replace { members, stay } => {
                let stay = if *stay { " stay" } else { "" };
                write!(f, "reconfigure {members}{stay}")
            }
        }
    }
}

/// Formats the ID as, for example, `append 3 from 2 to 5 in term 4`.
impl Display for MessageId {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let kind = keyword_for(&MESSAGE_KEYWORDS, &self.kind);
        write!(
            f,
            "{kind} {} from {} to {}",
            self.number,
            DisplayAddress(self.from),
            DisplayAddress(self.to)
        )?;
        match (self.from, self.to) {
            (Address::Server(_), Address::Server(_)) => write!(f, " in term {}", self.term),
            _ => Ok(()),
        }
    }
}

/// An address in scenario syntax. Unlike in its own `Display`, a server is a bare number.
struct DisplayAddress(Address);

impl Display for DisplayAddress {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self.0 {
            Address::Server(id) => id.fmt(f),
            Address::Client(client) => write!(f, "client {}", client.0),
        }
    }
}

impl Display for Selector {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Selector::Server(id) => id.fmt(f),
            Selector::Named(name) => f.write_str(name),
            Selector::With(index) => write!(f, "with {index}"),
            Selector::Without(index) => write!(f, "without {index}"),
            Selector::Several(all) => {
                let words: Vec<String> = all.iter().map(ToString::to_string).collect();
                f.write_str(&words.join(" "))
            }
            // The other selectors have no arguments, and are listed in `SELECTORS`.
            word => f.write_str(keyword_for(&SELECTORS, word)),
        }
    }
}

impl Display for SkipReason {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            // An action such as `remove 1` goes to the leader without naming it.
            SkipReason::NoMatch(Selector::Leader) => f.write_str(
                "there is no leader at this time; wait for one, for example with \
                 \u{201c}then when commit\u{201d}",
            ),
            SkipReason::NoMatch(target) => {
                write!(f, "\u{201c}{target}\u{201d} matches no server at this time")
            }
            SkipReason::Ambiguous(target) => write!(
                f,
                "\u{201c}{target}\u{201d} matches several servers, but this membership change \
                 takes only one"
            ),
            SkipReason::NoSuchServer(id) => write!(f, "there is no server {id}"),
            SkipReason::NoSuchMessage(id) => write!(f, "message {id} is not in flight"),
            SkipReason::NothingToDo => f.write_str("the action would change nothing"),
            SkipReason::NotPossible(reason) => reason.fmt(f),
            SkipReason::CorruptDisk(id) => write!(
                f,
                "S{id} cannot start, because a record on its disk fails its checksum"
            ),
            SkipReason::CorruptDisks(ids) => {
                for (position, &id) in ids.iter().enumerate() {
                    let separator = if position == 0 { "" } else { "; " };
                    write!(f, "{separator}{}", SkipReason::CorruptDisk(id))?;
                }
                Ok(())
            }
            SkipReason::ClientBusy => f.write_str("too many requests are pending"),
            SkipReason::Refused(refusal) => refusal.fmt(f),
        }
    }
}

impl Display for FailedPrecondition {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            FailedPrecondition::Down(id) => write!(f, "S{id} is down"),
            FailedPrecondition::Paused(id) => write!(f, "S{id} is paused"),
            FailedPrecondition::IsLeader(id) => {
                write!(f, "S{id} is the leader and has no election timer")
            }
            FailedPrecondition::LeaseActive(id) => write!(
                f,
                "S{id} cannot start an election while its leader’s lease may be valid"
            ),
            FailedPrecondition::NothingApplied(id) => write!(
                f,
                "S{id} has no newly applied entries to snapshot, or no configuration yet"
            ),
            FailedPrecondition::ServerLimit(max) => {
                write!(f, "the simulator supports at most {max} servers")
            }
            FailedPrecondition::Unsupported => {
                f.write_str("the implementation does not support this")
            }
            FailedPrecondition::SelfLink(id) => write!(f, "S{id} has no link to itself"),
            FailedPrecondition::NoViableQuorum => write!(
                f,
                "the servers eligible to be leader do not form a quorum, so recovery is not \
                 guaranteed"
            ),
            FailedPrecondition::MayNotLead(id) => {
                write!(
                    f,
                    "S{id} is not eligible to be leader, so it cannot start an election"
                )
            }
            FailedPrecondition::NoBackup(id) => {
                write!(f, "there is no backup of S{id}'s disk")
            }
            FailedPrecondition::NoRequest => f.write_str("your client has no pending request"),
            FailedPrecondition::ClientUnavailable(client) => {
                write!(f, "client {} is not free to send a request", client.0)
            }
            FailedPrecondition::ClientOutOfOrder(next) => {
                write!(f, "client {} must be used first", next.0)
            }
            FailedPrecondition::NoSuchMessage => f.write_str("there is no matching message"),
        }
    }
}
