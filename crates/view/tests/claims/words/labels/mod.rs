//! The oracles for labels. Each function returns `None` for a phrase that it does not know, or whose
//! event is of the wrong kind.

mod faults;
mod requests;

use raftworks_sim::external::MessageInfo;
use raftworks_sim::host::host_index;
use raftworks_sim::{Action, Address, Body, Host, Index, Mode, Packet, Role, ServerId, SimNode};
use raftworks_view::describe::Label;

use super::messages::{cell_says, is_shown, names_entries, reasons};
use super::phrases::Phrase;
use super::{Facts, sent};

pub(super) fn is_true(facts: &Facts<'_>, label: &Label) -> bool {
    let id = match label.at {
        Address::Server(id) => id,
        Address::Client(client) => {
            return requests::client_result(facts, client, &label.text) == Some(true);
        }
    };

    let phrase = facts.phrases.parse(&label.text);
    let Some(old_host) = facts.before.get(host_index(id)) else {
        return phrase.template == "starts";
    };
    let host = facts.world.host(id).unwrap();
    let claim = Claim {
        facts,
        label,
        phrase,
        id,
        old_host,
        host,
        old: old_host.node(),
        new: host.node(),
    };

    // Another implementation gives no reasons, so the phrases that state one are false of it.
    let specific = if claim.new.is_external() {
        vec![claim.observed()]
    } else {
        vec![
            claim.election(),
            claim.vote(),
            claim.refusal(),
            claim.step_down(),
            claim.commit(),
            claim.request(),
        ]
    };
    let common = [
        claim.log(),
        claim.membership(),
        claim.response(),
        claim.fault(),
        claim.injected_fault(),
    ];
    specific.contains(&Some(true)) || common.contains(&Some(true))
}

/// The label of a server, with the server before and after the event.
struct Claim<'a> {
    facts: &'a Facts<'a>,
    label: &'a Label,
    phrase: Phrase<'a>,
    id: ServerId,
    old_host: &'a Host,
    host: &'a Host,
    old: &'a SimNode,
    new: &'a SimNode,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Membership {
    Absent,
    Learner,
    Voter,
}

impl Claim<'_> {
    fn voters(&self) -> Vec<ServerId> {
        self.facts
            .world
            .hosts()
            .iter()
            .map(Host::id)
            .filter(|&id| self.new.configuration().is_voter(id))
            .collect()
    }

    fn has_become(&self, role: Role) -> bool {
        self.new.role() == role && (self.old.role(), self.old.term()) != (role, self.new.term())
    }

    fn is_tampered(&self) -> bool {
        self.facts.world.event().tampering.is_some()
    }

    fn is_deposed(&self) -> bool {
        self.old.is_leader() && !self.new.is_leader()
    }

    fn election(&self) -> Option<bool> {
        let now = self.host.clock().local_time(self.facts.world.now());
        let is_due = self.old.timer().is_some_and(|timer| timer <= now);
        let runs = self.has_become(Role::Candidate);
        let asks = self.new.role() == Role::PreCandidate;

        Some(match self.phrase.template {
            "times out, now candidate" => is_due && runs,
            "times out, tries again" => is_due && runs && self.old.role() == Role::Candidate,
            "times out, asks pre-votes" => is_due && asks,
            "times out early, candidate" => {
                runs && matches!(self.facts.action()?, Action::TimeOut(_))
            }
            "times out early, asks first" => {
                asks && matches!(self.facts.action()?, Action::TimeOut(_))
            }
            "is told to run for leader" => {
                runs && (self.is_tampered() || matches!(self.facts.action()?, Action::Campaign(_)))
            }
            "wins pre-vote, now runs" => {
                runs && (self.old.role() == Role::PreCandidate || self.old.config().pre_vote)
            }
            "runs at S#’s request" => {
                let request = self.facts.delivered()?;
                runs && !self.is_tampered()
                    && request.body == Body::TimeoutNow
                    && request.from == self.phrase.server()
            }
            "wins with # of # votes" => {
                let votes = self.winning_votes()?;
                let voters = self.voters();
                let distinct = voters.iter().filter(|id| votes.contains(id)).count();
                (distinct as u64, voters.len() as u64)
                    == (self.phrase.number(0), self.phrase.number(1))
            }
            "counts 1 vote and wins" => self.winning_votes()?.len() == 1,
            "counts # votes and wins" => {
                self.winning_votes()?.len() as u64 == self.phrase.number(0)
            }
            _ => return None,
        })
    }

    fn winning_votes(&self) -> Option<Vec<ServerId>> {
        let mut votes: Vec<_> = self
            .old
            .votes()
            .filter_map(|(id, granted)| granted.then_some(id))
            .collect();
        // A candidate counts its own vote when it is on disk.
        votes.push(self.facts.delivered().map_or(self.id, |reply| reply.from));
        votes.retain(|&id| self.old.configuration().is_voter(id));
        self.has_become(Role::Leader).then_some(votes)
    }

    fn vote(&self) -> Option<bool> {
        let request = self.facts.delivered()?;
        let has_voted = self.new.voted_for() == Some(request.from);
        let is_granted = match (self.phrase.template, &request.body) {
            ("votes for S#", Body::RequestVote { .. }) => has_voted,
            ("steps down, votes for S#", Body::RequestVote { .. }) => {
                has_voted && self.is_deposed()
            }
            ("would vote for S#", Body::RequestPreVote { term, .. }) => {
                *term > self.new.term() && !self.new.is_leader()
            }
            _ => return None,
        };
        Some(is_granted && request.from == self.phrase.server())
    }

    fn refusal(&self) -> Option<bool> {
        let request = self.facts.delivered()?;
        if self.is_tampered() {
            let is_refused = !reasons(self.facts).is_empty();
            return Some(self.phrase.template == "refuses attacker’s message" && is_refused);
        }

        let second = || self.phrase.number(1);
        let reason = match self.phrase.template {
            "refuses S#: term # is over" if request.term.0 == second() => "old term",
            "refuses S#’s old message" => "out of date",
            "refuses: S#’s log is behind" => "log is behind",
            "refuses: S#’s log is short" => "log is shorter",
            "refuses S#: voted for S#" if self.old.voted_for()?.0 == second() => "already voted",
            "refuses S#: voted for self" if self.old.voted_for()? == self.id => "already voted",
            "refuses S#: follows S#" if self.new.leader()?.0 == second() => "have a leader",
            "refuses S#: still leads" => "I lead",
            "refuses S#: lease may hold" => "lease may hold",
            "refuses: #" => self.phrase.arguments[0],
            _ => return None,
        };

        let compared = match request.body {
            Body::RequestVote { last, .. } | Body::RequestPreVote { last, .. } => [
                (request.from, last.index),
                (self.id, self.old.log().last().index),
            ],
            Body::AppendEntries { previous, .. } => {
                [(request.from, previous.index), (self.id, previous.index)]
            }
            _ => return None,
        };

        Some(
            reasons(self.facts).iter().any(|known| known == reason)
                && (self.phrase.template == "refuses: #" || request.from == self.phrase.server())
                && self
                    .label
                    .outlined
                    .iter()
                    .all(|cell| compared.contains(cell)),
        )
    }

    fn step_down(&self) -> Option<bool> {
        let has_reason = match self.phrase.template {
            "sees term #, steps down" => {
                self.new.term() > self.old.term()
                    && self.facts.delivered()?.term.0 == self.phrase.number(0)
            }
            "is out of date, steps down" => self.new.term() > self.old.term(),
            "steps down for S#" => self.new.leader()? == self.phrase.server(),
            "hears too few, steps down" => {
                self.old.config().check_quorum && self.new.term() == self.old.term()
            }
            "is no voter, steps down" => !self.voters().contains(&self.id),
            _ => return None,
        };
        Some(has_reason && self.is_deposed())
    }

    fn commit(&self) -> Option<bool> {
        let &(_, index) = self.label.outlined.first()?;
        let term = self.new.log().term_at(index);
        let holders: Vec<ServerId> = self.label.outlined.iter().map(|&(id, _)| id).collect();
        let all_hold = holders.iter().all(|&id| {
            let log = self.facts.node(id).log();
            log.term_at(index) == term || index <= log.base().index
        });
        let is_majority = |voters: &[ServerId]| {
            2 * voters.iter().filter(|id| holders.contains(id)).count() > voters.len()
        };
        let configuration = self.new.configuration();
        let commits = self.old.commit_index() < index && index <= self.new.commit_index();

        let is_true = match self.phrase.template {
            "commits: a majority has it" => commits && is_majority(&self.voters()),
            "commits: majority has #" => {
                commits
                    && is_majority(&self.voters())
                    && cell_says(
                        self.facts,
                        self.new.log().get(index)?,
                        self.phrase.arguments[0],
                    )
            }
            "commits the no-op entry" => {
                let entry = self.new.log().get(index)?;
                commits && is_majority(&self.voters()) && cell_says(self.facts, entry, "no-op")
            }
            "commits duplicate of #" => {
                let entry = self.new.log().get(index)?;
                let log = self.new.log().range(Index(1), index);
                let copies = log.filter(|other| other.command() == entry.command());
                commits
                    && copies.count() > 1
                    && cell_says(self.facts, entry, self.phrase.arguments[0])
            }
            "commits: both majorities" => {
                commits
                    && is_majority(configuration.members()?.voters())
                    && is_majority(configuration.outgoing()?.voters())
            }
            "commits with # of # copies" => {
                commits
                    && holders.len() as u64 == self.phrase.number(0)
                    && self.voters().len() as u64 == self.phrase.number(1)
            }
            "cannot commit: old term" | "cannot commit an old entry" => {
                term? < self.new.term() && self.new.commit_index() < index
            }
            _ => return None,
        };
        Some(is_true && all_hold && self.new.is_leader())
    }

    fn log(&self) -> Option<bool> {
        let covered = |node: &SimNode| node.snapshot().map(|snapshot| snapshot.last.index);
        let commit = self.new.commit_index();
        Some(match self.phrase.template {
            "overwrites #" | "drops #" => self.has_removed(),
            "steps down, drops #" => self.has_removed() && self.is_deposed(),
            "takes a snapshot" => {
                covered(self.new) > covered(self.old) && self.new.snapshot()?.taken_by == self.id
            }
            "installs the snapshot" => match self.facts.delivered().map(|message| &message.body) {
                Some(Body::InstallSnapshot { snapshot, .. }) => self.new.snapshot()? == snapshot,
                _ => self.new.snapshot() != self.old.snapshot(),
            },
            "commits #" => {
                let first = self.old.commit_index().next();
                let what = self.phrase.arguments[0];
                what == format!("entries {first}–{commit}")
                    || (first == commit && what == format!("entry {commit}"))
                    || self
                        .new
                        .log()
                        .range(first, commit)
                        .any(|entry| cell_says(self.facts, entry, what))
            }
            _ => return None,
        })
    }

    fn has_removed(&self) -> bool {
        let (old, new) = (self.old.log(), self.new.log());
        let entries: Vec<_> = old.range(Index(1), old.last().index).collect();
        // A snapshot in the same event hides where the logs began to differ.
        let kept = entries
            .iter()
            .take_while(|entry| new.contains(entry.position()))
            .count();
        let certainly_kept = if new.base() == old.base() { kept } else { 0 };

        (certainly_kept..=kept).any(|kept| {
            let mut removed = entries[kept..].to_vec();
            let counts_all = self.phrase.arguments[0] == format!("{} entries", removed.len());
            removed.retain(|&entry| {
                is_shown(self.facts, entry) && new.get(entry.index) != Some(entry)
            });
            counts_all || names_entries(self.facts, self.phrase.arguments[0], &removed)
        })
    }

    fn membership(&self) -> Option<bool> {
        use Membership::{Absent, Learner, Voter};

        let (old, new) = (self.old.configuration(), self.new.configuration());
        let change = || {
            let server = self.phrase.server();
            [old, new].map(|members| {
                if members.is_voter(server) {
                    Voter
                } else if members.contains(server) {
                    Learner
                } else {
                    Absent
                }
            })
        };

        let is_true = match self.phrase.template {
            "adds S# as a learner" => change() == [Absent, Learner],
            "adds S# as a voter" => change() == [Absent, Voter],
            "makes S# a voter" => change() == [Learner, Voter],
            "makes S# a learner" => change() == [Voter, Learner],
            "removes S#" => matches!(change(), [Learner | Voter, Absent]),
            "starts joint consensus" => new.is_joint(),
            "ends joint consensus" => {
                // With a rule disabled, it starts and ends in the same event.
                let previous = self
                    .new
                    .log()
                    .get(Index(self.new.configuration_index().0 - 1));
                !new.is_joint() && (old.is_joint() || previous?.configuration()?.is_joint())
            }
            "changes the configuration" => {
                self.new.configuration_index() > self.old.configuration_index()
            }
            "sees S# has caught up" => self.new.has_caught_up(self.phrase.server()),
            "finds S# lost entries" => {
                self.new.follower(self.phrase.server())?.mode == Mode::Regressed
            }
            "sends S# a snapshot" => {
                self.new.follower(self.phrase.server())?.mode == Mode::Snapshot
            }
            "starts a transfer to S#" => self.new.transfer_target()? == self.phrase.server(),
            "gives up transfer to S#" => {
                self.old.transfer_target()? == self.phrase.server()
                    && self.new.transfer_target().is_none()
            }
            _ => return None,
        };
        Some(is_true && self.new.is_leader())
    }

    fn observed(&self) -> Option<bool> {
        match self.phrase.template {
            "becomes a candidate" => return Some(self.has_become(Role::Candidate)),
            "becomes a pre-candidate" => return Some(self.has_become(Role::PreCandidate)),
            "becomes the leader" => return Some(self.has_become(Role::Leader)),
            "steps down" => return Some(self.is_deposed()),
            _ => {}
        }

        sent(self.facts).find_map(|message| {
            let Packet::External(reply) = &message.packet else {
                return None;
            };
            let template = match reply.info {
                MessageInfo::RequestVoteReply { granted: true, .. } => "votes for S#",
                MessageInfo::RequestVoteReply { .. } => "refuses to vote for S#",
                MessageInfo::RequestPreVoteReply { granted: true } => "would vote for S#",
                MessageInfo::RequestPreVoteReply { .. } => "would not vote for S#",
                MessageInfo::AppendEntriesReply { success: false, .. } => "refuses S#’s request",
                _ => return None,
            };
            (template == self.phrase.template
                && message.id.servers()? == (self.id, self.phrase.server()))
                .then_some(true)
        })
    }
}
