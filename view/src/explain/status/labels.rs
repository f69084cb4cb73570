//! Phrases for what is wrong with a server, and for the actions that would repair it.

use raftworks_sim::{Action, DiskFault, Fault, MemberChange, Selector, ServerId};

use crate::describe::{capital, number};
use crate::t;

/// What is wrong with a server, as others see it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Trouble {
    /// It has crashed.
    Down,
    /// It is paused.
    Paused,
    /// It cannot be reached.
    CutOff,
    /// It does not hear the leader, who hears it.
    Deaf,
    /// The leader does not hear it; it hears the leader.
    Mute,
    /// Its disk does not complete writes.
    DiskStuck,
    /// Its disk is full.
    DiskFull,
    /// It has lost entries that it had acknowledged.
    Forgetful,
    /// Not the same with each.
    Missing,
}

/// Says that the leader has `trouble`.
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

/// Says that `server` has `trouble`.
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

/// Says that `affected` of `total` servers have `trouble`.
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

/// What a button does that helps.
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
        // In the words of the scenario language, which names everything.
        other => other.to_string(),
    }
}
