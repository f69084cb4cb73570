//! The reasons for refusals, from the decision until the reply is sent.

use raftworks_scenario::{Details, ScenarioWorld};
use raftworks_sim::{
    AppendRefusal, Body, EventKind, InFlightMessage, MessageId, MessageKind, Note, Packet,
    ServerId, Tampering, Term, VoteRefusal,
};

use super::entries::Interest;
use super::{Label, LabelKind, Step, WordsKind, fitting};
use crate::t;

/// Maximum number of unsent refusals to remember. They pile up behind a stuck disk.
const MAX_UNSENT: usize = 256;

/// A server's decision to refuse a request of `peer`.
#[derive(Clone, Copy, Debug)]
pub(super) struct Refusal {
    server: ServerId,
    peer: ServerId,
    reply_term: Term,
    reply_kind: MessageKind,
    reason: Reason,
    /// The kind of routine message that the reply is shown as, if the refusal concerns only
    /// generated load or a hidden no-op.
    pub(super) routine: Option<WordsKind>,
}

#[derive(Clone, Copy, Debug)]
enum Reason {
    Vote(VoteRefusal),
    Append(AppendRefusal),
}

impl Refusal {
    /// Returns the refusal that a note of the latest event reports, if any.
    pub(super) fn of(world: &ScenarioWorld, server: ServerId, note: Note) -> Option<Refusal> {
        let (peer, reply_kind, reason) = match note {
            Note::VoteRefused {
                candidate, reason, ..
            } => (
                candidate,
                MessageKind::RequestVoteReply,
                Reason::Vote(reason),
            ),
            Note::PreVoteRefused {
                candidate, reason, ..
            } => (
                candidate,
                MessageKind::RequestPreVoteReply,
                Reason::Vote(reason),
            ),
            Note::AppendRefused { leader, reason } => (
                leader,
                MessageKind::AppendEntriesReply,
                Reason::Append(reason),
            ),
            _ => return None,
        };

        let is_gap = matches!(reason, Reason::Append(AppendRefusal::TooShort { .. }));
        let routine = if is_gap && delivers_only_load(world) {
            // These entries have merely overtaken earlier ones.
            Some(WordsKind::LoadReply)
        } else if world.lacks_hidden_noop(note) {
            Some(WordsKind::HeartbeatReply)
        } else {
            None
        };

        Some(Refusal {
            server,
            peer,
            reply_term: world.host(server)?.node().term(),
            reply_kind,
            reason,
            routine,
        })
    }

    /// Returns the reason as the reply gives it, such as "log is behind".
    pub(super) fn reason_text(self, details: Details) -> String {
        let shows_indexes = details.contains(Details::INDEXES);
        match self.reason {
            Reason::Vote(VoteRefusal::StaleTerm { .. })
            | Reason::Append(AppendRefusal::StaleTerm { .. }) => {
                if details.contains(Details::TERMS) {
                    t!("reason-old-term").into()
                } else {
                    t!("reason-outdated").into()
                }
            }
            Reason::Vote(VoteRefusal::AlreadyVoted { .. }) => t!("reason-voted").into(),
            // With a rule disabled, a voter compares only the lengths.
            Reason::Vote(VoteRefusal::LogBehind { candidate, voter }) if candidate > voter => {
                t!("reason-shorter").into()
            }
            Reason::Vote(VoteRefusal::LogBehind { .. }) => t!("reason-behind").into(),
            Reason::Vote(VoteRefusal::LeaderAlive { leader, .. }) if leader != self.server => {
                t!("reason-has-leader").into()
            }
            Reason::Vote(VoteRefusal::LeaderAlive { .. } | VoteRefusal::Leading) => {
                t!("reason-leading").into()
            }
            Reason::Vote(VoteRefusal::LeasePromised { .. }) => t!("reason-lease").into(),
            Reason::Append(AppendRefusal::TooShort { probed, .. }) if shows_indexes => {
                t!("reason-lacks", index = probed)
            }
            Reason::Append(AppendRefusal::TooShort { .. }) => t!("reason-lacks-some").into(),
            Reason::Append(AppendRefusal::TermMismatch { leader, .. }) if shows_indexes => {
                t!("reason-differs", index = leader.index)
            }
            Reason::Append(AppendRefusal::TermMismatch { .. }) => t!("reason-differs-some").into(),
        }
    }

    /// Returns the reply in one word. After a mismatch, "no" would seem to reject the leader.
    pub(super) fn short_text(self) -> &'static str {
        match self.reason {
            Reason::Append(AppendRefusal::TooShort { .. }) => t!("reason-lacks.short"),
            Reason::Append(AppendRefusal::TermMismatch { .. }) => t!("reason-differs.short"),
            _ => t!("says-no"),
        }
    }

    /// Returns the label of the server that refuses.
    pub(super) fn label(self, step: &Step<'_>) -> Label {
        // The reasons are about the apparent sender's term and log.
        if step.world.event().tampering.is_some() {
            return step.label(LabelKind::AttackRejected, t!("does-reject.request"));
        }

        let index = match self.reason {
            Reason::Vote(reason) => return self.vote_label(step, reason),
            Reason::Append(AppendRefusal::StaleTerm { .. }) => return self.old_term_label(step),
            Reason::Append(AppendRefusal::TooShort { probed, .. }) => probed,
            Reason::Append(AppendRefusal::TermMismatch { leader, .. }) => leader.index,
        };

        let text = t!(
            "does-refuse",
            reason = self.reason_text(step.world.details())
        );
        let plain = t!("does-refuse", reason = self.reason_text(Details::empty()));
        Label {
            outlined: vec![(self.peer, index), (self.server, index)],
            ..step.label(LabelKind::Mismatch, &fitting(text, &plain))
        }
    }

    fn vote_label(self, step: &Step<'_>, reason: VoteRefusal) -> Label {
        let Refusal { server, peer, .. } = self;
        let text = match reason {
            VoteRefusal::StaleTerm { .. } => return self.old_term_label(step),
            VoteRefusal::LogBehind { candidate, voter } => {
                let text = if candidate > voter {
                    t!("reason-shorter.label", peer)
                } else {
                    t!("reason-behind.label", peer)
                };
                let mut label = step.label(LabelKind::LogBehind, &text);
                label.outlined = vec![(peer, candidate.index), (server, voter.index)];
                // An empty log has no last cell.
                label.outlined.retain(|(_, index)| index.0 > 0);
                return label;
            }
            VoteRefusal::AlreadyVoted { for_candidate } if for_candidate == server => {
                t!("reason-voted.itself", peer)
            }
            VoteRefusal::AlreadyVoted { for_candidate } => {
                t!("reason-voted.label", peer, other = for_candidate)
            }
            VoteRefusal::LeaderAlive { leader, .. } if leader != server => {
                t!("reason-has-leader.label", peer, leader)
            }
            VoteRefusal::LeaderAlive { .. } | VoteRefusal::Leading => {
                t!("reason-leading.label", peer)
            }
            VoteRefusal::LeasePromised { .. } => t!("reason-lease.label", peer),
        };
        step.label(LabelKind::VoteRefused, &text)
    }

    /// Returns the label for a request from an earlier term. The text calls the message outdated
    /// rather than its sender, which may have reached the new term by now.
    fn old_term_label(self, step: &Step<'_>) -> Label {
        let mut text = t!("reason-outdated.label", peer = self.peer);
        if let EventKind::Delivered { packet, .. } = &step.world.event().kind
            && let Some(term) = packet.as_ref().map(Packet::term)
            && step.shows(Details::TERMS)
        {
            text = fitting(t!("reason-old-term.label", peer = self.peer, term), &text);
        }
        step.label(LabelKind::OldTerm, &text)
    }

    fn is_sent_as(&self, id: MessageId) -> bool {
        id.servers() == Some((self.server, self.peer))
            && id.term == self.reply_term
            && id.kind == self.reply_kind
    }
}

/// Matches refusals with their replies, which a server sends in the order of its decisions.
#[derive(Clone, Debug, Default)]
pub(super) struct Refusals {
    /// The refusals whose replies have not been sent yet, oldest first.
    unsent: Vec<Refusal>,
    /// The refusals that the latest event has sent.
    sent: Vec<(MessageId, Refusal)>,
}

impl Refusals {
    pub(super) fn observe(&mut self, world: &ScenarioWorld) {
        self.sent.clear();
        for &(server, note) in &world.event().notes {
            self.unsent.extend(Refusal::of(world, server, note));
        }

        for &id in &world.event().sent {
            if let Some(position) = self
                .unsent
                .iter()
                .position(|refusal| refusal.is_sent_as(id))
                && world.in_flight_message(id).is_some_and(was_sent_as_refusal)
            {
                self.sent.push((id, self.unsent.remove(position)));
            }
        }

        // A crash or a new term discards the replies that wait for the disk.
        self.unsent.retain(|refusal| {
            let host = world.host(refusal.server);
            host.is_some_and(|host| host.is_up() && host.node().term() == refusal.reply_term)
        });
        self.unsent.truncate(MAX_UNSENT);
    }

    /// Returns the decision behind a message of the latest event.
    pub(super) fn behind(&self, message: &InFlightMessage) -> Option<Refusal> {
        let original = message.original().unwrap_or(message.id);
        self.sent
            .iter()
            .find(|(id, _)| *id == original)
            .map(|&(_, refusal)| refusal)
    }
}

/// Returns whether a server itself sent `message`, and may have meant it as a refusal.
fn was_sent_as_refusal(message: &InFlightMessage) -> bool {
    match (&message.packet, message.copy_of, message.tampering) {
        // The attacker may have turned a refusal into something else.
        (_, None, Some(Tampering::Altered)) => true,
        (Packet::Raft(reply), None, None) => matches!(
            reply.body,
            Body::RequestVoteReply { granted: false }
                | Body::RequestPreVoteReply { granted: false, .. }
                | Body::AppendEntriesRejected { .. }
        ),
        _ => false,
    }
}

/// Returns whether the latest event delivered entries, all of them generated load.
fn delivers_only_load(world: &ScenarioWorld) -> bool {
    if let EventKind::Delivered { packet, .. } = &world.event().kind
        && let Some(Packet::Raft(message)) = packet
        && let Body::AppendEntries { entries, .. } = &message.body
    {
        let interests = entries.iter().map(|entry| Interest::of(world, entry));
        return interests.max() == Some(Interest::Load);
    }
    false
}
