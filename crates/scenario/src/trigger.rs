//! Matches events against a [`Trigger`], such as `commit 3 by leader`.

use raftworks_core::{CommitReason, ElectionReason, Note, ServerId};
use raftworks_sim::{Effect, Event, RequestRefusal, World};

use crate::{Trigger, TriggerKind};

/// Returns whether the last event of `world` matches `trigger`.
pub(crate) fn is_triggered(trigger: &Trigger, world: &World) -> bool {
    let at = trigger.at.as_ref();
    let matches_server = |server| at.is_none_or(|target| world.resolve(target).contains(&server));
    count_matches(trigger, world.event(), matches_server) > 0
}

impl TriggerKind {
    /// Returns whether this kind of event involves a client or its request.
    pub(super) fn concerns_clients(self) -> bool {
        matches!(
            self,
            TriggerKind::Redirect
                | TriggerKind::Reply(_)
                | TriggerKind::GiveUp
                | TriggerKind::Retry
                | TriggerKind::ReadRefused
                | TriggerKind::WriteRefused
        )
    }
}

/// Returns the number of notes and effects in `event` that match `trigger`. Of those that occur at
/// a server, only the ones that `matches_server` accepts count.
pub(super) fn count_matches(
    trigger: &Trigger,
    event: &Event,
    matches_server: impl Fn(ServerId) -> bool,
) -> usize {
    let Trigger { kind, client, .. } = *trigger;

    let notes = event
        .notes
        .iter()
        .filter(|(server, note)| note_matches(kind, note) && matches_server(*server));
    let effects = event
        .effects
        .iter()
        .filter(|effect| client.is_none() || effect.client() == client)
        .filter(|effect| match match_effect(kind, effect) {
            Some(EffectLocation::Server(server)) => matches_server(server),
            Some(EffectLocation::Client) => true,
            None => false,
        });
    notes.count() + effects.count()
}

fn note_matches(kind: TriggerKind, note: &Note) -> bool {
    match (kind, note) {
        (TriggerKind::SplitVote, Note::ElectionStarted { reason, .. }) => {
            *reason == ElectionReason::NoWinner
        }
        (TriggerKind::Commit(min_index), Note::CommitAdvanced { index, reason }) => {
            *index >= min_index && *reason == CommitReason::Majority
        }
        (TriggerKind::Election, Note::ElectionStarted { .. })
        | (TriggerKind::Vote, Note::VoteGranted { .. })
        | (TriggerKind::VoteRefused, Note::VoteRefused { .. })
        | (TriggerKind::Leader, Note::LeaderElected { .. })
        | (TriggerKind::StepDown, Note::SteppedDown { .. })
        | (TriggerKind::AppendRefused, Note::AppendRefused { .. })
        | (TriggerKind::Truncate, Note::EntriesRemoved { .. })
        | (TriggerKind::CommitWithheld, Note::CommitWithheld { .. })
        | (TriggerKind::PreVote, Note::PreElectionStarted { .. })
        | (TriggerKind::PreVoteRefused, Note::PreVoteRefused { .. })
        | (TriggerKind::Configuration, Note::ConfigurationCommitted { .. })
        | (TriggerKind::FallBack, Note::ConfigurationFellBack { .. })
        | (TriggerKind::CaughtUp, Note::CaughtUp { .. })
        | (TriggerKind::Transfer, Note::TransferStarted { .. })
        | (TriggerKind::Snapshot, Note::SnapshotTaken { .. })
        | (TriggerKind::Install, Note::SnapshotInstalled { .. })
        | (TriggerKind::Regressed, Note::FollowerRegressed { .. }) => true,
        _ => false,
    }
}

enum EffectLocation {
    Server(ServerId),
    Client,
}

/// Returns the location of `effect` if it matches `kind`.
fn match_effect(kind: TriggerKind, effect: &Effect) -> Option<EffectLocation> {
    match (kind, effect) {
        (TriggerKind::Apply(min_index), Effect::Applied { server, last, .. }) => {
            (*last >= min_index).then_some(EffectLocation::Server(*server))
        }
        (TriggerKind::Redirect, Effect::Redirected { by, .. }) => Some(EffectLocation::Server(*by)),
        (TriggerKind::ReadRefused, Effect::Refused { by, reason, .. }) => {
            matches!(reason, RequestRefusal::Read(_)).then_some(EffectLocation::Server(*by))
        }
        (TriggerKind::WriteRefused, Effect::Refused { by, reason, .. }) => {
            (!matches!(reason, RequestRefusal::Read(_))).then_some(EffectLocation::Server(*by))
        }
        (TriggerKind::Reply(wanted), Effect::Completed { reply, .. }) => wanted
            .is_none_or(|wanted| wanted == *reply)
            .then_some(EffectLocation::Client),
        (TriggerKind::GiveUp, Effect::Abandoned { .. }) => Some(EffectLocation::Client),
        (TriggerKind::Retry, Effect::Retried { to, .. }) => Some(EffectLocation::Server(*to)),
        _ => None,
    }
}
