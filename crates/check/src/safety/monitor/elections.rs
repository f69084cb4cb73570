//! Derives the term, vote, role and timer that a server must have after each input, and compares
//! them with the ones that it has.

use raftworks_core::{Backoff, Body, Index, Message, Position, Role, ServerId, Term, Time};
use raftworks_sim::Command;
use raftworks_sim::host::CoreNode;

use super::follower::ResponseKind;
use super::input::{Input, Received, Rpc, VoteRequest};
use super::{Monitor, Promise, Step};
use crate::safety::quorum::{ServerSet, server_bit};

/// Largest factor by which exponential backoff extends a timeout.
const MAX_BACKOFF: u64 = 64;

/// The history that determines how a server must act in elections.
#[derive(Clone, Debug)]
pub(super) struct Elections {
    started_at: Time,
    /// Time of the last request from a current leader, or else the start time.
    leader_contact: Time,
    /// Whether a candidate has requested a vote since the server last knew a leader.
    vote_requested: bool,
    /// Whether the server is waiting for its vote to become durable, and knows no leader.
    writing_vote: bool,
    /// The servers that have answered the current PreVote round, and those that granted it.
    answered: ServerSet,
    pre_votes: ServerSet,
    /// Term and last entry at the start of the latest election, and whether it is a transfer.
    candidacy: (Term, Position, bool),
    /// The commit index at which the server last was a voter in a committed configuration.
    voter_at: Option<Index>,
    /// The earliest and latest time that the timer may be set to.
    timer: (Time, Time),
}

impl Elections {
    pub(super) fn new(node: &CoreNode, now: Time) -> Elections {
        let config = node.config();
        Elections {
            started_at: now,
            leader_contact: now,
            vote_requested: false,
            writing_vote: false,
            answered: 0,
            pre_votes: 0,
            candidacy: (Term(0), Position::default(), false),
            voter_at: None,
            timer: (
                now.after_us(config.election_timeout_min_us),
                now.after_us(config.election_timeout_max_us),
            ),
        }
    }
}

impl Monitor {
    pub(super) fn check_elections(&mut self, step: &Step<'_>) {
        let (before, after) = (&step.before, &step.after);
        let (mut term, mut granted_to) = (before.term, None);
        if let Input::Message(message) = &step.input {
            if let Rpc::VoteRequest(request) = &message.rpc {
                (term, granted_to) = self.decide_vote(step, message, request);
            } else {
                term = term.max(message.term);
            }
        }
        let waits = self.elections.writing_vote && matches!(step.input, Input::Timer);
        let times_out = step.timer_fires(self.now) && !before.leads() && !waits;
        let campaigns = self.must_campaign(step, times_out);
        self.check(
            Promise::Campaign,
            campaigns == (after.term > term && after.role == Role::Candidate),
        );
        self.check(
            Promise::Term,
            after.term.0 == term.0.saturating_add(campaigns.into()),
        );

        let kept_vote = before.vote.filter(|_| term == before.term);
        let vote = if campaigns {
            Some(self.config.id)
        } else {
            granted_to.or(kept_vote)
        };
        self.check(Promise::Vote, after.vote == vote);

        let contact = step.leader_contact();
        let (role, leader) = match before.role {
            _ if campaigns => (Role::Candidate, None),
            _ if contact.is_some() || term > before.term => (Role::Follower, contact),
            _ if times_out => (Role::PreCandidate, None),
            // I5 checks the winner's votes, and `check_step_down` a leader's reason.
            Role::Candidate if after.leads() => (Role::Leader, Some(self.config.id)),
            Role::Leader if !after.leads() => (Role::Follower, None),
            role => (role, before.leader),
        };
        self.check(Promise::Role, (after.role, after.leader) == (role, leader));

        let restarts = campaigns || contact.is_some() || granted_to.is_some();
        self.check_timer(step, restarts);

        let undecided = contact.is_none() && vote.is_some() && !self.vote_is_durable();
        let elections = &mut self.elections;
        elections.writing_vote =
            undecided && (elections.writing_vote || campaigns || vote != kept_vote);
        if contact.is_some() {
            elections.leader_contact = self.now;
        }
        if contact.is_some() || after.leads() && !before.leads() {
            elections.vote_requested = false;
        }
        self.check_eligibility(step);
    }

    /// Decides a request for a vote or pre-vote. Returns the term that the server must be in
    /// afterwards, and the candidate if it must receive a binding vote.
    fn decide_vote(
        &mut self,
        step: &Step<'_>,
        message: &Received,
        request: &VoteRequest,
    ) -> (Term, Option<ServerId>) {
        let before = &step.before;
        let applies =
            request.proposed.is_some() || self.config.leader_stickiness && !request.transfer;
        let protects = applies && self.protects_leader(step, message.from);
        let term = if protects {
            before.term
        } else {
            before.term.max(message.term)
        };
        let is_new_term = term > before.term;
        let available = match request.proposed {
            Some(proposed) => proposed > term,
            None => {
                message.term == term
                    && (is_new_term || before.vote.is_none_or(|id| id == message.from))
            }
        };
        let rank = |last: Position| (last.term, last.index);
        let grants = !protects
            && available
            && (is_new_term || !before.leads())
            && rank(request.last) >= rank(before.last);
        // A candidate whose older log diverges may count this learner as a voter, and then the
        // learner may be the only server that can win.
        let (node, id) = (step.node, self.config.id);
        if !protects
            && available
            && rank(request.last) < rank(before.last)
            && !node.log().contains(request.last)
            && node.configuration().contains(id)
        {
            self.check(
                Promise::Eligibility,
                step.after.may_campaign || !self.config.campaigns,
            );
        }
        self.elections.vote_requested = true;
        self.expect_response(message.from, ResponseKind::Vote(request.proposed), grants);
        (
            term,
            (grants && request.proposed.is_none()).then_some(message.from),
        )
    }

    /// Returns whether the server must ignore `candidate`, because a leader is alive or may hold a
    /// lease (dissertation 4.2.3, 6.4.1).
    fn protects_leader(&self, step: &Step<'_>, candidate: ServerId) -> bool {
        let timeout_us = self.config.election_timeout_min_us;
        let is_recent = |time: Time| self.now < time.after_us(timeout_us);
        let leases = self.config.lease_reads;
        match step.before.leader {
            None => leases && is_recent(self.elections.leader_contact),
            Some(_) if leases && is_recent(self.elections.started_at) => true,
            Some(_) if step.before.leads() => self.heard_from_quorum(timeout_us),
            Some(leader) => leader != candidate && is_recent(self.elections.leader_contact),
        }
    }

    /// Returns whether the input must start an election.
    fn must_campaign(&mut self, step: &Step<'_>, times_out: bool) -> bool {
        let before = &step.before;
        if matches!(step.input, Input::Campaign | Input::TimeOut) {
            let promised_until = self
                .elections
                .leader_contact
                .after_us(self.config.election_timeout_min_us);
            let promised =
                self.config.lease_reads && before.term > Term(0) && self.now < promised_until;
            let allowed = before.may_campaign && !before.leads() && !promised;
            self.check(Promise::Campaign, step.accepted() == allowed);
        }
        let elections = &mut self.elections;
        let mut transfer = false;
        let campaigns = match step.input {
            Input::Campaign => step.accepted(),
            Input::Message(Received {
                from, term, rpc, ..
            }) if term == before.term => match rpc {
                Rpc::TimeoutNow => {
                    transfer = true;
                    before.leader == Some(from) && before.may_campaign
                }
                Rpc::PreVote {
                    term: proposed,
                    granted,
                } if before.role == Role::PreCandidate
                    && proposed.0.checked_sub(1) == Some(term.0) =>
                {
                    if granted {
                        elections.pre_votes |= server_bit(from) & !elections.answered;
                    }
                    elections.answered |= server_bit(from);
                    self.quorums.is_election_quorum(elections.pre_votes)
                }
                _ => false,
            },
            _ if times_out => {
                (elections.answered, elections.pre_votes) = (0, server_bit(self.config.id));
                !self.config.pre_vote || self.quorums.is_election_quorum(elections.pre_votes)
            }
            _ => false,
        };
        if campaigns {
            elections.candidacy = (step.after.term, before.last, transfer);
        }
        campaigns
    }

    pub(super) fn check_vote_request(&mut self, message: &Message<Command>) {
        let candidacy = self.elections.candidacy;
        let truthful = match message.body {
            Body::RequestVote { last, transfer, .. } => {
                message.term < candidacy.0 || (message.term, last, transfer) == candidacy
            }
            Body::RequestPreVote { term, .. } => term.0.checked_sub(1) == Some(message.term.0),
            _ => true,
        };
        self.check(Promise::VoteRequest, truthful);
    }

    /// Checks that the timer restarts when it must, and otherwise keeps running.
    fn check_timer(&mut self, step: &Step<'_>, restarts: bool) {
        let (before, after, config) = (&step.before, &step.after, &self.config);
        let usual = (
            config.election_timeout_min_us,
            config.election_timeout_max_us,
        );
        let (min_us, max_us) = match (after.role, config.backoff) {
            (Role::Leader, _) => (config.heartbeat_interval_us, config.heartbeat_interval_us),
            (Role::Candidate, Backoff::CandidateRange { min_us, max_us }) => (min_us, max_us),
            (Role::Candidate, Backoff::Both { min_us, max_us }) => {
                (min_us, max_us.saturating_mul(MAX_BACKOFF))
            }
            (Role::Candidate, Backoff::Exponential) => {
                (usual.0, usual.1.saturating_mul(MAX_BACKOFF))
            }
            _ => usual,
        };
        let restarted = (self.now.after_us(min_us), self.now.after_us(max_us));
        // A leader announces a committed configuration at once, a non-voter may delay its
        // election in favor of a candidate, and a slow write of the vote extends an election.
        let may_restart = match step.input {
            Input::Message(Received {
                rpc: Rpc::VoteRequest(_),
                ..
            }) => !step.node.configuration().is_voter(config.id),
            Input::Written(..) if self.elections.writing_vote => self.vote_is_durable(),
            _ => after.leads() && after.commit > before.commit,
        };
        let (earliest, latest) = &mut self.elections.timer;
        if restarts || step.timer_fires(self.now) || before.leads() != after.leads() {
            (*earliest, *latest) = restarted;
        } else if may_restart {
            (*earliest, *latest) = (restarted.0.min(*earliest), restarted.1.max(*latest));
        }
        let on_time = match after.timer {
            Some(at) => {
                (std::mem::replace(earliest, at)..=std::mem::replace(latest, at)).contains(&at)
            }
            None => !after.may_campaign && !after.leads(),
        };
        let wakes_up = after.timer.is_none_or(|at| wakes_by(step.node, at));
        self.check(Promise::Timer, on_time && wakes_up);
    }

    /// Checks that voters may campaign, and that other servers do so only while
    /// a configuration in which they vote may still be in use (dissertation 4.2.2).
    fn check_eligibility(&mut self, step: &Step<'_>) {
        let after = &step.after;
        let is_voter = step.node.configuration().is_voter(self.config.id);
        let committed = after.configuration <= after.commit;
        if committed {
            self.elections.voter_at = is_voter.then_some(after.commit);
        }
        let holds = if after.may_campaign {
            self.config.campaigns && (is_voter || !committed || self.elections.vote_requested)
        } else {
            let needed = is_voter || self.elections.voter_at == Some(after.commit);
            !(needed && self.config.campaigns)
        };
        self.check(Promise::Eligibility, holds);
    }
}

/// Returns whether the node asks to be woken at or before `time`.
pub(super) fn wakes_by(node: &CoreNode, time: Time) -> bool {
    node.deadline().is_some_and(|deadline| deadline <= time)
}
