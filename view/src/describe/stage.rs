//! The stage, its links and messages, and the logs.

use raftworks_sim::{Address, Index, MessageId, Role, ServerId, Term};

use super::{address, message_name, role_name};
use crate::panels::members::MemberRole;
use crate::t;

/// A server for those who hear the page: what it is, what else there is to say of it, and
/// its log.
pub fn server_name(
    id: ServerId,
    (role, term): (Role, Term),
    status: &str,
    (last, committed): (Index, Index),
) -> String {
    let role = role_name(role);
    // The status may begin with the role.
    let rest = status.strip_prefix(role).unwrap_or(status);
    let rest = rest.trim_start_matches(", ");
    let rest = if rest.is_empty() { "" } else { ", " }.to_owned() + rest;
    t!(
        "cluster-server",
        server = id,
        role,
        term,
        status = rest,
        last,
        committed
    )
}

/// A link, by its servers: which directions are cut?
pub fn link_name(a: ServerId, b: ServerId, a_to_b_cut: bool, b_to_a_cut: bool) -> String {
    let state = match (a_to_b_cut, b_to_a_cut) {
        (false, false) => t!("cluster-open").to_owned(),
        (true, true) => t!("cluster-cut-both-ways").to_owned(),
        (true, false) => t!("cluster-cut-one-way", from = a, to = b),
        (false, true) => t!("cluster-cut-one-way", from = b, to = a),
    };
    t!("cluster-link", a, b, state)
}

/// So many messages of one direction.
pub fn crowd(count: usize, (from, to): (Address, Address)) -> String {
    t!(
        "cluster-crowd",
        count,
        from = address(from),
        to = address(to)
    )
}

/// A message, by what it is and where it goes.
pub fn message(id: MessageId) -> String {
    let (from, to) = (address(id.from), address(id.to));
    t!("cluster-message", message = message_name(id.kind), from, to)
}

/// What a server is in a configuration.
pub fn part_name(part: MemberRole) -> &'static str {
    match part {
        MemberRole::Voter => t!("cluster-voter"),
        MemberRole::Witness => t!("cluster-witness"),
        MemberRole::Learner => t!("cluster-learner"),
        MemberRole::NonMember => t!("cluster-outside"),
    }
}
