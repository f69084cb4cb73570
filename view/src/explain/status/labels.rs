//! Provides the localized text for the cluster's status summary. The text says why a server is
//! unavailable, for example because its disk is full, and labels the suggested repairs.

use raftworks_sim::{Action, DiskFault, Fault, MemberChange, Selector, ServerId};

use crate::describe::{capitalize, number_word};
use crate::t;

/// The reason why a server is unavailable to the rest of the cluster.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ServerProblem {
    /// The server has crashed.
    Down,
    /// The server is paused.
    Paused,
    /// The server is unreachable.
    Unreachable,
    /// One-way partition: the server can send to the leader but not receive from it.
    CannotReceive,
    /// One-way partition: the server can receive from the leader but not send to it.
    CannotSend,
    /// The server's disk does not complete writes.
    DiskStuck,
    /// The server's disk is full.
    DiskFull,
    /// The server has lost entries that it had acknowledged.
    Regressed,
    /// Several servers are unavailable for different reasons.
    Mixed,
}

/// Returns a sentence stating that the leader has `problem`.
pub fn leader_problem_text(problem: ServerProblem) -> &'static str {
    match problem {
        ServerProblem::Down => t!("status-trouble-down.leader"),
        ServerProblem::Paused => t!("status-trouble-paused.leader"),
        ServerProblem::Unreachable => t!("status-trouble-cut-off.leader"),
        ServerProblem::CannotReceive => t!("status-trouble-deaf.leader"),
        ServerProblem::CannotSend => t!("status-trouble-mute.leader"),
        ServerProblem::DiskStuck => t!("status-trouble-disk-stuck.leader"),
        ServerProblem::DiskFull => t!("status-trouble-disk-full.leader"),
        ServerProblem::Regressed => t!("status-trouble-forgetful.leader"),
        ServerProblem::Mixed => t!("status-trouble-missing.leader"),
    }
}

/// Returns a sentence stating that `server` has `problem`.
pub fn server_problem_text(problem: ServerProblem, server: ServerId) -> String {
    match problem {
        ServerProblem::Down => t!("status-trouble-down", server),
        ServerProblem::Paused => t!("status-trouble-paused", server),
        ServerProblem::Unreachable => t!("status-trouble-cut-off", server),
        ServerProblem::CannotReceive => t!("status-trouble-deaf", server),
        ServerProblem::CannotSend => t!("status-trouble-mute", server),
        ServerProblem::DiskStuck => t!("status-trouble-disk-stuck", server),
        ServerProblem::DiskFull => t!("status-trouble-disk-full", server),
        ServerProblem::Regressed => t!("status-trouble-forgetful", server),
        ServerProblem::Mixed => t!("status-trouble-missing", server),
    }
}

/// Returns a sentence stating that `affected` of `total` servers have `problem`.
pub fn shared_problem_text(problem: ServerProblem, affected: usize, total: usize) -> String {
    let (affected, total) = (number_word(affected), number_word(total));
    let text = match problem {
        ServerProblem::Down => t!("status-trouble-down.several", affected, total),
        ServerProblem::Paused => t!("status-trouble-paused.several", affected, total),
        ServerProblem::Unreachable => t!("status-trouble-cut-off.several", affected, total),
        ServerProblem::CannotReceive => t!("status-trouble-deaf.several", affected, total),
        ServerProblem::CannotSend => t!("status-trouble-mute.several", affected, total),
        ServerProblem::DiskStuck => t!("status-trouble-disk-stuck.several", affected, total),
        ServerProblem::DiskFull => t!("status-trouble-disk-full.several", affected, total),
        ServerProblem::Regressed => t!("status-trouble-forgetful.several", affected, total),
        ServerProblem::Mixed => t!("status-trouble-missing.several", affected, total),
    };
    capitalize(&text)
}

/// Returns the button label for an action that repairs the cluster.
pub fn remedy(action: &Action) -> String {
    match action {
        Action::Restart(target) => match target {
            Selector::Server(id) => t!("status-restart", server = id),
            _ => t!("status-restart-all").to_owned(),
        },
        Action::Resume(target) => match target {
            Selector::Server(id) => t!("status-resume", server = id),
            _ => t!("status-resume-all").to_owned(),
        },
        Action::Heal => t!("status-reconnect").to_owned(),
        Action::Fault(Fault::Unclog { .. }) => t!("status-release").to_owned(),
        Action::Fault(Fault::Disk {
            target,
            fault: DiskFault::Healthy,
        }) => match target {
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
