//! Defines buttons and pickers as lines of the scenario language.
//!
//! Semicolons separate lines. The selection fills gaps such as `{server}`, and the value of a
//! choice fills `{}`. The compiler cannot check the lines, so the tests perform all of them.

#![expect(
    clippy::redundant_closure_for_method_calls,
    reason = "a method of `Target` is not generic over its lifetime"
)]

use raftworks_sim::ServerId;

use super::button::ButtonRow;
use super::picker::{ChoiceRow, PickerRow};
use super::target::Target;
use super::values;
use crate::panels::members::MemberRole::{Learner, NonMember, Voter};
use crate::server_names::server_name;
use crate::setup::is_setup_write;
use crate::{command_name, describe, t};

macro_rules! button {
    ($message:literal, $lines:literal) => {
        ButtonRow::new($message, || command_name!($message), $lines)
    };
}

macro_rules! choices {
    ($($message:literal => $value:literal,)+) => {
        &[$(ChoiceRow { label: || t!($message), value: $value },)+]
    };
}

macro_rules! picker {
    ($message:literal, $lines:literal, $current:expr, $choices:expr) => {
        PickerRow {
            message: $message,
            name: || command_name!($message),
            purpose: || t!(concat!($message, ".purpose")),
            lines: $lines,
            current: $current,
            choices: $choices,
        }
    };
}

/// The faults that Explore shows while nothing is selected.
pub(super) const COMMON_FAULTS: &[ButtonRow] = &[
    button!("command-crash-leader", "crash leader"),
    button!("command-isolate-leader", "isolate leader drop-in-flight"),
    button!("command-lossy-network", "set all -> all loss 30%")
        .when(|cluster| !cluster.is_lossy())
        .switch(false),
    button!("command-lossy-network", "set all -> all loss 0%")
        .when(|cluster| cluster.is_lossy())
        .switch(true),
];

pub(super) const SERVER_BUTTONS: &[ButtonRow] = &[
    button!("command-crash", "crash {server}")
        .shortcut("C")
        .when(|server| server.is_up()),
    button!("command-restart", "restart {server}")
        .shortcut("C")
        .when(|server| !server.is_up()),
    button!("command-pause", "pause {server}")
        .shortcut("P")
        .when(|server| !server.is_paused()),
    button!("command-resume", "resume {server}")
        .shortcut("P")
        .when(|server| server.is_paused()),
    button!(
        "command-isolate",
        "cut {server} -> all drop-in-flight; cut all -> {server} drop-in-flight"
    )
    .shortcut("I")
    .when(|server| !server.is_isolated()),
    button!(
        "command-rejoin",
        "restore {server} -> all; restore all -> {server}"
    )
    .shortcut("I")
    .when(|server| server.is_isolated()),
    button!("command-start-election", "campaign {server}").shortcut("T"),
    button!("command-snapshot", "snapshot {server}").minor(),
    button!("command-wipe", "wipe {server}").minor(),
    button!("command-remove", "remove {server}")
        .minor()
        .when(|server| server.role() != NonMember),
    button!("command-add-learner", "add learner {server}")
        .minor()
        .when(|server| server.role() == NonMember),
    button!("command-promote", "add voter {server}")
        .minor()
        .when(|server| server.role() == Learner),
    button!("command-transfer", "transfer {server}")
        .minor()
        .when(|server| server.role() == Voter && !server.is_leader()),
    button!("command-readmit", "readmit {server}")
        .minor()
        .when(|server| server.is_regressed()),
];

pub(super) const LINK_BUTTONS: &[ButtonRow] = &[
    button!(
        "command-cut",
        "cut {a} -> {b} drop-in-flight; cut {b} -> {a} drop-in-flight"
    )
    .shortcut("C")
    .when(|link| !link.is_interrupted()),
    button!("command-restore", "restore {a} -> {b}; restore {b} -> {a}")
        .shortcut("C")
        .when(|link| link.is_interrupted()),
    button!("command-cut-direction", "cut {a} -> {b} drop-in-flight")
        .label(|link| link.ends().map(|(a, b)| one_way_cut(a, b)))
        .when(allows_one_way_cuts),
    button!("command-cut-direction", "cut {b} -> {a} drop-in-flight")
        .label(|link| link.ends().map(|(a, b)| one_way_cut(b, a)))
        .when(allows_one_way_cuts),
];

fn one_way_cut(from: ServerId, to: ServerId) -> String {
    let (from, to) = (server_name(from), server_name(to));
    format!("{} {from} → {to}", t!("command-cut-direction"))
}

pub(super) const MESSAGE_BUTTONS: &[ButtonRow] = &[
    button!("command-drop", "drop {message}").shortcut("C"),
    button!("command-delay", "delay {message} by 100ms").shortcut("D"),
    button!("command-hold", "hold {message}")
        .shortcut("G")
        .when(|message| !message.is_held()),
    button!("command-release", "release {message}")
        .shortcut("G")
        .when(|message| message.is_held()),
    button!("command-deliver", "deliver {message}").minor(),
    button!("command-duplicate", "duplicate {message}").minor(),
];

pub(super) const CLIENT_BUTTONS: &[ButtonRow] = &[
    button!("command-stop-waiting", "abandon from client {client}"),
    button!("command-send-again", "duplicate request")
        .label(resend_label)
        .when(|client| client.is_user()),
];

fn resend_label(target: Target<'_>) -> Option<String> {
    let user = target.world.clients().first()?;
    let request = user.request_to_resend()?;
    if is_setup_write(target.world.scenario(), user, request.sequence()) {
        return None;
    }
    let request = describe::request(request);
    Some(t!("command-send-again.named", request))
}

pub(super) const SERVER_PICKERS: &[PickerRow] = &[
    picker!(
        "picker-disk",
        "{repair-disk}; disk {server} {}",
        values::disk,
        choices![
            "choice-normal" => "ok",
            "choice-slow" => "latency {slow-disk}",
            "choice-stuck" => "stuck",
            "choice-full" => "full",
        ]
    ),
    picker!(
        "picker-network",
        "set {server} -> all {repair-links} {}; set all -> {server} {repair-links} {}",
        values::network,
        NETWORK
    ),
    picker!(
        "picker-clock",
        "clock {server} {}",
        values::clock,
        choices![
            "choice-normal" => "reset",
            "choice-slow" => "rate 25%",
            "choice-fast" => "rate 400%",
        ]
    ),
];

pub(super) const LINK_PICKERS: &[PickerRow] = &[picker!(
    "picker-quality",
    "set {a} -> {b} {repair-links} {}; set {b} -> {a} {repair-links} {}",
    values::network,
    NETWORK
)];

pub(super) const CLUSTER_PICKERS: &[PickerRow] = &[
    picker!(
        "picker-pre-vote",
        "switch pre-vote {}",
        values::pre_vote,
        OFF_OR_ON
    ),
    picker!(
        "picker-check-quorum",
        "switch check-quorum {}",
        values::check_quorum,
        OFF_OR_ON
    ),
    picker!(
        "picker-lease",
        "switch lease {}",
        values::lease,
        choices![
            "choice-off" => "off",
            "choice-on" => "drift 1%",
        ]
    ),
    picker!(
        "picker-snapshots",
        "switch snapshots {}",
        values::snapshots,
        choices![
            "choice-off" => "off",
            "choice-on" => "5",
        ]
    ),
    picker!(
        "picker-election-timeout",
        "switch election-timeout {}",
        values::election_timeout,
        choices![
            "choice-normal" => "150ms..300ms",
            "choice-narrow" => "150ms..155ms",
            "choice-long" => "1s..2s",
        ]
    ),
    picker!(
        "picker-heartbeat",
        "switch heartbeat {}",
        values::heartbeat,
        choices![
            "choice-normal" => "50ms",
            "choice-short" => "20ms",
            "choice-long" => "140ms",
        ]
    ),
    picker!(
        "picker-network",
        "set all -> all {repair-links} {}",
        values::network,
        NETWORK
    ),
];

const NETWORK: &[ChoiceRow] = choices![
    "choice-normal" => "",
    "choice-slow" => "latency {slow-link}",
    "choice-lossy" => "loss 30%",
];

const OFF_OR_ON: &[ChoiceRow] = choices![
    "choice-off" => "off",
    "choice-on" => "on",
];

/// The par of a challenge, its target number of moves, assumes that links are cut in both
/// directions.
fn allows_one_way_cuts(link: Target<'_>) -> bool {
    !link.world.scenario().is_challenge()
}
