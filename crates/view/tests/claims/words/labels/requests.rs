//! The oracles for the labels of requests, at servers and at clients.

use raftworks_sim::{
    Address, ClientId, CommandResult, DiskState, Effect, Invocation, Packet, ReadMode, Request,
    ResponseBody,
};

use super::super::messages::request_text;
use super::super::{Facts, abbreviates, sent};
use super::Claim;
use crate::claims::requests::is_applied;

impl Claim<'_> {
    /// Returns the responses that the event has sent to manual clients, with the modes of reads.
    fn responses(&self) -> impl Iterator<Item = (&ResponseBody, Option<ReadMode>)> {
        let world = self.facts.world;
        sent(self.facts).filter_map(|message| {
            let (Address::Client(client), Packet::Response(response)) =
                (message.id.to, &message.packet)
            else {
                return None;
            };
            let record = world.history().get_by_sequence(client, response.sequence);
            let mode = match record.map(|record| &record.invocation) {
                Some(Invocation::Read { mode, .. }) => Some(*mode),
                _ => None,
            };
            world
                .is_manual_client(client)
                .then_some((&response.body, mode))
        })
    }

    pub(super) fn response(&self) -> Option<bool> {
        self.responses()
            .find_map(|(body, mode)| match (self.phrase.template, body) {
                ("answers the read", ResponseBody::Value { .. })
                | ("refuses the request", ResponseBody::Busy | ResponseBody::NotLeader { .. }) => {
                    Some(true)
                }
                ("answers without checking", ResponseBody::Value { .. }) => {
                    Some(mode? == ReadMode::Stale)
                }
                ("redirects the client to S#", ResponseBody::NotLeader { leader }) => {
                    Some(*leader == Some(self.phrase.server()))
                }
                _ => None,
            })
    }

    pub(super) fn request(&self) -> Option<bool> {
        self.responses()
            .find_map(|(body, mode)| match (self.phrase.template, body) {
                ("checked who leads: answers", ResponseBody::Value { .. }) => {
                    Some(mode? == ReadMode::Index)
                }
                ("trusts its lease: answers", ResponseBody::Value { .. }) => {
                    Some(mode? == ReadMode::Lease)
                }
                ("refuses: knows no leader", ResponseBody::NotLeader { .. }) => {
                    Some(self.new.leader().is_none())
                }
                (_, ResponseBody::Busy) => self.is_busy(mode),
                _ => None,
            })
    }

    fn is_busy(&self, mode: Option<ReadMode>) -> Option<bool> {
        Some(match self.phrase.template {
            "refuses: disk is full" => self.host.disk().state() == DiskState::Full,
            "refuses: log is full" => self.new.log().len() >= self.new.config().max_log_entries,
            "refuses: write is too large" => match self.facts.packet()? {
                Packet::Request(Request {
                    invocation: Invocation::Command(command),
                    ..
                }) => {
                    raftworks_core::Command::size_bytes(command)
                        > self.new.config().max_command_bytes
                }
                _ => false,
            },
            "refuses: too much pending" => {
                self.new.log().last().index > self.new.commit_index()
                    || self.new.pending_reads() > 0
            }
            "refuses: transfer pending" => self.new.transfer_target().is_some(),
            "refuses: has no lease" => {
                let now = self.host.clock().local_time(self.facts.world.now());
                mode? == ReadMode::Lease && self.new.lease_until().is_none_or(|until| until <= now)
            }
            "refuses: the read timed out" | "cannot confirm the read" => {
                self.old_host.pending_reads().len() > self.host.pending_reads().len()
            }
            _ => return None,
        })
    }
}

pub(super) fn client_result(facts: &Facts<'_>, client: ClientId, text: &str) -> Option<bool> {
    let history = facts.world.history();
    let (sequence, body) = match facts.packet() {
        Some(Packet::Response(response)) => (response.sequence, Some(&response.body)),
        _ => match *facts.world.event().effects.first()? {
            Effect::Abandoned { sequence, .. } | Effect::Retried { sequence, .. } => {
                (sequence, None)
            }
            _ => return None,
        },
    };

    let record = history.get_by_sequence(client, sequence)?;
    let request = request_text(&record.invocation);
    let phrase = facts.phrases.parse(text.trim_start_matches("read "));
    let pending = facts.world.clients()[client.0 as usize]
        .in_flight()
        .iter()
        .find(|operation| operation.invocation.sequence() == sequence);

    let is_true = match (phrase.template, body) {
        ("# retried at S#", None) => pending?.target.0 == phrase.number(1),
        _ if pending.is_some() => false,
        ("# succeeded", Some(ResponseBody::Done { outcome, .. })) => {
            *outcome == CommandResult::Done
        }
        ("# changed nothing", Some(ResponseBody::Done { outcome, .. })) => {
            matches!(outcome, CommandResult::Mismatch { .. })
        }
        ("# got #" | "# got stale #", Some(ResponseBody::Value { value, applied })) => {
            let has_missed = history
                .records()
                .filter(|write| write.invocation.key() == record.invocation.key())
                .any(|write| {
                    write
                        .effect
                        .as_ref()
                        .is_some_and(|effect| effect.index > *applied)
                });
            abbreviates(phrase.arguments[1], value.as_deref().unwrap_or("nil"))
                && (has_missed || phrase.template == "# got #")
        }
        ("# was lost", None) => !is_applied(facts.world, record),
        ("# was applied", None) => is_applied(facts.world, record),
        ("# outcome unknown", None)
        | ("# was overwritten", Some(ResponseBody::Overwritten))
        | ("# was refused", Some(ResponseBody::Busy | ResponseBody::NotLeader { .. }))
        | ("# reported failed", Some(ResponseBody::Failed)) => true,
        _ => false,
    };
    Some(is_true && abbreviates(phrase.arguments[0], request.trim_start_matches("read ")))
}
