//! Text for the reasons why a server is unavailable, and labels for the actions that repair the
//! cluster.

use raftworks_sim::{Action, DiskFault, Fault, MemberChange, Selector, ServerId};

use crate::describe::{capital, number};
use crate::t;

/// The reason why a server is unavailable to the rest of the cluster.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Trouble {
    /// The server has crashed.
    Down,
    /// The server is paused.
    Paused,
    /// The server is unreachable.
    CutOff,
    /// One-way partition: the server can send to the leader but not receive from it.
    Deaf,
    /// One-way partition: the server can receive from the leader but not send to it.
    Mute,
    /// The server's disk does not complete writes.
    DiskStuck,
    /// The server's disk is full.
    DiskFull,
    /// The server has lost entries that it had acknowledged.
    Forgetful,
    /// Several servers are unavailable for different reasons.
    Missing,
}

/// Returns a sentence stating that the leader has `problem`.
pub fn leader_trouble(trouble: Trouble) -> &'static str {
    match trouble {
        Trouble::Down => t!("status-trouble-down.leader"),
        Trouble::Paused => t!("status-trouble-paused.leader"),
        Trouble::CutOff => t!("status-trouble-cut-off.leader"),
        Trouble::Deaf => t!("status-trouble-deaf.leader"),
        Trouble::Mute => t!("status-trouble-mute.leader"),
        Trouble::DiskStuck => t!("status-trouble-disk-stuck.leader"),
        Trouble::DiskFull => t!("status-trouble-disk-full.leader"),
        Trouble::Forgetful => t!("status-trouble-forgetful.leader"),
        Trouble::Missing => t!("status-trouble-missing.leader"),
    }
}

/// Returns a sentence stating that `server` has `problem`.
pub fn server_trouble(trouble: Trouble, server: ServerId) -> String {
    match trouble {
        Trouble::Down => t!("status-trouble-down", server),
        Trouble::Paused => t!("status-trouble-paused", server),
        Trouble::CutOff => t!("status-trouble-cut-off", server),
        Trouble::Deaf => t!("status-trouble-deaf", server),
        Trouble::Mute => t!("status-trouble-mute", server),
        Trouble::DiskStuck => t!("status-trouble-disk-stuck", server),
        Trouble::DiskFull => t!("status-trouble-disk-full", server),
        Trouble::Forgetful => t!("status-trouble-forgetful", server),
        Trouble::Missing => t!("status-trouble-missing", server),
    }
}

/// Returns a sentence stating that `affected` of `total` servers have `problem`.
pub fn shared_trouble(trouble: Trouble, affected: usize, total: usize) -> String {
    let (affected, total) = (number(affected), number(total));
    let text = match trouble {
        Trouble::Down => t!("status-trouble-down.several", affected, total),
        Trouble::Paused => t!("status-trouble-paused.several", affected, total),
        Trouble::CutOff => t!("status-trouble-cut-off.several", affected, total),
        Trouble::Deaf => t!("status-trouble-deaf.several", affected, total),
        Trouble::Mute => t!("status-trouble-mute.several", affected, total),
        Trouble::DiskStuck => t!("status-trouble-disk-stuck.several", affected, total),
        Trouble::DiskFull => t!("status-trouble-disk-full.several", affected, total),
        Trouble::Forgetful => t!("status-trouble-forgetful.several", affected, total),
        Trouble::Missing => t!("status-trouble-missing.several", affected, total),
    };
    capital(&text)
}

/// Returns the button label for an action that repairs the cluster.
pub fn remedy(action: &Action) -> String {
    match action {
        Action::Restart(who) => match who {
            Selector::Server(id) => t!("status-restart", server = id),
            _ => t!("status-restart-all").to_owned(),
        },
        Action::Resume(who) => match who {
            Selector::Server(id) => t!("status-resume", server = id),
            _ => t!("status-resume-all").to_owned(),
        },
        Action::Heal => t!("status-reconnect").to_owned(),
        Action::Fault(Fault::Unclog { .. }) => t!("status-release").to_owned(),
        Action::Fault(Fault::Disk {
            who,
            fault: DiskFault::Healthy,
        }) => match who {
            Selector::Server(id) => t!("status-repair-disk", server = id),
            _ => t!("status-repair-all-disks").to_owned(),
        },
        Action::Readmit(Selector::Server(id)) => t!("status-readmit", server = id),
        Action::Crash(Selector::Server(id)) => t!("status-stop", server = id),
        Action::Switch(_) => t!("status-switch-on").to_owned(),
        Action::Change {
            change: MemberChange::Leave,
            ..
        } => t!("status-end-joint").to_owned(),
        Action::SendAgain { .. } => t!("status-send-to-leader").to_owned(),
        // Fall back to scenario syntax, which can express every action.
        other => other.to_string(),
    }
}
