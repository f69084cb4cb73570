//! Derives the term, vote, role and timer that a server must have after each input, and compares
//! them with the ones that it has.

use raftworks_core::{Backoff, Body, Config, Index, Message, Position, Role, ServerId, Term, Time};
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
    candidacy: Candidacy,
    /// The commit index at which the server last was a voter in a committed configuration.
    voter_at: Option<Index>,
    /// The earliest and latest time that the timer may be set to.
    timer_earliest: Time,
    timer_latest: Time,
}

/// The start of the server's latest election, which its vote requests must describe.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
struct Candidacy {
    term: Term,
    last: Position,
    /// Whether the election is part of a leadership transfer.
    transfer: bool,
}

/// The required outcome of an election timeout.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Expiry {
    /// The server starts an election or a PreVote round.
    TimesOut,
    /// The server ends its candidacy.
    GivesUp,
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
            candidacy: Candidacy::default(),
            voter_at: None,
            timer_earliest: now.after_us(config.election_timeout_min_us),
            timer_latest: now.after_us(config.election_timeout_max_us),
        }
    }
}

impl Monitor {
    pub(super) fn check_elections(&mut self, step: &Step<'_>) {
        let (before, after) = (&step.before, &step.after);
        let (term, granted_to) = match &step.input {
            Input::Message(message) => match &message.rpc {
                Rpc::VoteRequest(request) => self.on_vote_request(step, message, request),
                // Any other message makes the server adopt a higher term (§5.1).
                _ => (before.term.max(message.term), None),
            },
            _ => (before.term, None),
        };

        if matches!(step.input, Input::Campaign | Input::TimeOut) {
            self.check_forced_election(step);
        }
        let expiry = self.expiry(step);
        let campaigns = self.advance_candidacy(step, expiry == Some(Expiry::TimesOut));
        let has_campaigned = after.term > term && after.role == Role::Candidate;
        self.check(Promise::Campaign, has_campaigned == campaigns);
        let expected_term = term.0.saturating_add(campaigns.into());
        self.check(Promise::Term, after.term.0 == expected_term);

        // A vote lasts for exactly one term, and a candidate votes for itself (§5.2).
        let kept_vote = if term == before.term {
            before.vote
        } else {
            None
        };
        let vote = if campaigns {
            Some(self.config.id)
        } else {
            granted_to.or(kept_vote)
        };
        self.check(Promise::Vote, after.vote == vote);

        let (role, leader) = if campaigns {
            (Role::Candidate, None)
        } else {
            self.role_without_campaign(step, term, expiry)
        };
        self.check(Promise::Role, (after.role, after.leader) == (role, leader));

        // A refused vote or a pre-vote does not restart the timer (Figure 2).
        let restarts = campaigns || step.leader_contact().is_some() || granted_to.is_some();
        self.check_timer(step, restarts);

        let is_new_vote = campaigns || vote != kept_vote;
        self.record_election_history(step, vote, is_new_vote);
        self.check_eligibility(step);
    }

    fn expiry(&self, step: &Step<'_>) -> Option<Expiry> {
        if !step.timer_fires(self.now) || step.before.leads() {
            return None;
        }
        // A slow write of the vote extends the election instead of starting another.
        if self.elections.writing_vote && matches!(step.input, Input::Timer) {
            return None;
        }

        // A candidate that is not a member may give up, unless `check_eligibility` needs it.
        let gives_up = step.before.role != Role::Follower
            && !step.after.may_campaign
            && !step.node.configuration().contains(self.config.id);
        if gives_up {
            Some(Expiry::GivesUp)
        } else {
            Some(Expiry::TimesOut)
        }
    }

    /// Returns the role and the leader that a server must have after a step that leaves it in
    /// `term` and starts no election.
    fn role_without_campaign(
        &self,
        step: &Step<'_>,
        term: Term,
        expiry: Option<Expiry>,
    ) -> (Role, Option<ServerId>) {
        let (before, after) = (&step.before, &step.after);
        let contact = step.leader_contact();
        if contact.is_some() || term > before.term {
            return (Role::Follower, contact);
        }

        match (expiry, before.role) {
            (Some(Expiry::GivesUp), _) => (Role::Follower, None),
            // A timeout that starts no election starts a PreVote round (dissertation §9.6).
            (Some(Expiry::TimesOut), _) => (Role::PreCandidate, None),
            // I5 checks the winner's votes, and `check_step_down` a leader's reason.
            (None, Role::Candidate) if after.leads() => (Role::Leader, Some(self.config.id)),
            (None, Role::Leader) if !after.leads() => (Role::Follower, None),
            (None, role) => (role, before.leader),
        }
    }

    /// Updates the history after a step that must leave the server with `vote`.
    fn record_election_history(&mut self, step: &Step<'_>, vote: Option<ServerId>, is_new: bool) {
        if step.leader_contact().is_some() {
            self.elections.leader_contact = self.now;
            self.elections.vote_requested = false;
            self.elections.writing_vote = false;
            return;
        }

        if vote.is_none() || self.vote_is_durable() {
            self.elections.writing_vote = false;
        } else if is_new {
            self.elections.writing_vote = true;
        }
        if step.after.leads() && !step.before.leads() {
            self.elections.vote_requested = false;
        }
    }

    /// Records the response that a request for a vote or pre-vote must get. Returns the term that
    /// the server must be in afterward, and the candidate if it must receive a binding vote.
    fn on_vote_request(
        &mut self,
        step: &Step<'_>,
        message: &Received,
        request: &VoteRequest,
    ) -> (Term, Option<ServerId>) {
        let before = &step.before;
        let response = match request.proposed {
            Some(proposed) => ResponseKind::PreVote(proposed),
            None => ResponseKind::Vote,
        };
        let is_pre_vote = request.proposed.is_some();
        self.elections.vote_requested = true;

        // A refusal that protects the leader leaves even the term unchanged. A transfer is exempt,
        // because the leader itself has asked for the election (dissertation §4.2.3).
        let is_sticky = is_pre_vote || (self.config.leader_stickiness && !request.transfer);
        if is_sticky && self.protects_leader(step, message.from) {
            self.expect_response(message.from, response);
            return (before.term, None);
        }

        let term = before.term.max(message.term);
        let is_new_term = term > before.term;
        let is_available = match request.proposed {
            // A pre-vote is not binding, so any number of candidates can have one.
            Some(proposed) => proposed > term,
            // There is one vote per term, but the same candidate may ask again (§5.2).
            None => {
                message.term == term
                    && (is_new_term || before.vote.is_none_or(|id| id == message.from))
            }
        };

        // The later last term wins, and then the longer log (§5.4.1).
        let rank = |last: Position| (last.term, last.index);
        let is_up_to_date = rank(request.last) >= rank(before.last);
        if is_available && !is_up_to_date {
            self.check_non_voter_eligibility(step, request.last);
        }

        let still_leads = before.leads() && !is_new_term;
        let grants = is_available && is_up_to_date && !still_leads;
        if !grants {
            self.expect_response(message.from, response);
            return (term, None);
        }

        self.expect_grant(message.from, response);
        if is_pre_vote {
            (term, None)
        } else {
            (term, Some(message.from))
        }
    }

    /// Checks that a server may campaign once it has refused a candidate for its older log.
    fn check_non_voter_eligibility(&mut self, step: &Step<'_>, candidate_last: Position) {
        // A candidate whose log diverges may count this server as a voter, and then this server
        // may be the only one that can win.
        let diverges = !step.node.log().contains(candidate_last);
        if diverges && step.node.configuration().members().is_some() {
            let holds = step.after.may_campaign || !self.config.campaigns;
            self.check(Promise::Eligibility, holds);
        }
    }

    /// Returns whether the server must ignore `candidate`, because a leader is alive or may hold a
    /// lease (dissertation 4.2.3, 6.4.1).
    fn protects_leader(&self, step: &Step<'_>, candidate: ServerId) -> bool {
        let timeout_us = self.config.election_timeout_min_us;
        let is_recent = |time: Time| self.now < time.after_us(timeout_us);
        let uses_leases = self.config.lease_reads;
        let Some(leader) = step.before.leader else {
            // A higher term makes the server forget the leader, but not its promise to it.
            return uses_leases && is_recent(self.elections.leader_contact);
        };

        // The server may have supported another leader's lease before it restarted.
        if uses_leases && is_recent(self.elections.started_at) {
            return true;
        }
        if step.before.leads() {
            return self.heard_from_quorum(timeout_us);
        }
        // A leader that requests votes has already stepped down.
        leader != candidate && is_recent(self.elections.leader_contact)
    }

    /// Returns whether the input must start an election. If so, records the candidacy.
    fn advance_candidacy(&mut self, step: &Step<'_>, times_out: bool) -> bool {
        let before = &step.before;
        let wins_pre_vote = self.advance_pre_vote(step, times_out);
        let is_forced = matches!(step.input, Input::Campaign) && step.accepted();
        // The target of a transfer skips PreVote (dissertation §3.10).
        let is_transfer = match &step.input {
            Input::Message(message) if matches!(message.rpc, Rpc::TimeoutNow) => {
                message.term == before.term
                    && before.leader == Some(message.from)
                    && before.may_campaign
            }
            _ => false,
        };
        let campaigns =
            wins_pre_vote || is_forced || is_transfer || (times_out && !self.config.pre_vote);

        if campaigns {
            self.elections.candidacy = Candidacy {
                term: step.after.term,
                last: before.last,
                transfer: is_transfer,
            };
        }
        campaigns
    }

    /// Checks that the server accepts an operator's call for an election exactly when it may.
    fn check_forced_election(&mut self, step: &Step<'_>) {
        let before = &step.before;
        // Campaigning would break the promise that a lease rests on. Term 0 has no leader.
        let timeout_us = self.config.election_timeout_min_us;
        let promised = self.config.lease_reads
            && before.term > Term(0)
            && self.now < self.elections.leader_contact.after_us(timeout_us);
        let allowed = before.may_campaign && !before.leads() && !promised;
        self.check(Promise::Campaign, step.accepted() == allowed);
    }

    /// Starts a PreVote round on a timeout, or counts a reply in the current round. Returns whether
    /// the input wins the round, which a sole voter does at once.
    fn advance_pre_vote(&mut self, step: &Step<'_>, times_out: bool) -> bool {
        let before = &step.before;
        let elections = &mut self.elections;
        if times_out {
            elections.answered = 0;
            elections.pre_votes = server_bit(self.config.id);
            return self.quorums.is_election_quorum(elections.pre_votes);
        }

        let Input::Message(message) = &step.input else {
            return false;
        };
        let Rpc::PreVote { term, granted } = message.rpc else {
            return false;
        };
        let is_for_next_term = term.0.checked_sub(1) == Some(before.term.0);
        if before.role != Role::PreCandidate || message.term != before.term || !is_for_next_term {
            return false;
        }

        // Only a voter's first reply counts.
        let voter = server_bit(message.from);
        if granted && elections.answered & voter == 0 {
            elections.pre_votes |= voter;
        }
        elections.answered |= voter;
        self.quorums.is_election_quorum(elections.pre_votes)
    }

    /// Checks that a request for a vote or pre-vote describes the election that it belongs to.
    pub(super) fn check_vote_request(&mut self, message: &Message<Command>) {
        let candidacy = self.elections.candidacy;
        let truthful = match message.body {
            // A request from an earlier election may still have been waiting to be sent.
            Body::RequestVote { last, transfer, .. } => {
                let described = Candidacy {
                    term: message.term,
                    last,
                    transfer,
                };
                message.term < candidacy.term || described == candidacy
            }
            Body::RequestPreVote { term, .. } => term.0.checked_sub(1) == Some(message.term.0),
            _ => true,
        };
        self.check(Promise::VoteRequest, truthful);
    }

    /// Checks that the timer restarts when it must, and otherwise keeps running.
    fn check_timer(&mut self, step: &Step<'_>, restarts: bool) {
        let (before, after) = (&step.before, &step.after);
        let (min_us, max_us) = timeout_range_us(&self.config, after.role);

        let mut earliest = self.elections.timer_earliest;
        let mut latest = self.elections.timer_latest;
        if restarts || step.timer_fires(self.now) || before.leads() != after.leads() {
            earliest = self.now.after_us(min_us);
            latest = self.now.after_us(max_us);
        } else if self.may_restart_timer(step) {
            earliest = earliest.min(self.now.after_us(min_us));
            latest = latest.max(self.now.after_us(max_us));
        }

        let Some(at) = after.timer else {
            self.elections.timer_earliest = earliest;
            self.elections.timer_latest = latest;
            return self.check(Promise::Timer, !after.may_campaign && !after.leads());
        };

        // The server has drawn its timeout, so the timer must keep this value until it restarts.
        self.elections.timer_earliest = at;
        self.elections.timer_latest = at;
        let on_time = (earliest..=latest).contains(&at);
        self.check(Promise::Timer, on_time && wakes_by(step.node, at));
    }

    /// Returns whether the server is free to restart its timer in this step.
    fn may_restart_timer(&self, step: &Step<'_>) -> bool {
        match step.input {
            // A non-voter may delay its election in favor of a candidate.
            Input::Message(Received {
                rpc: Rpc::VoteRequest(_),
                ..
            }) => !step.node.configuration().is_voter(self.config.id),
            // A slow write of the vote extends an election.
            Input::Written { .. } if self.elections.writing_vote => self.vote_is_durable(),
            // A leader announces a committed configuration at once.
            _ => step.after.leads() && step.after.commit > step.before.commit,
        }
    }

    /// Checks that voters may campaign, and that other servers do so only while
    /// a configuration in which they vote may still be in use (dissertation 4.2.2).
    fn check_eligibility(&mut self, step: &Step<'_>) {
        let after = &step.after;
        let is_voter = step.node.configuration().is_voter(self.config.id);
        let committed = after.configuration <= after.commit;
        if committed {
            self.elections.voter_at = if is_voter { Some(after.commit) } else { None };
        }

        // A server that is allowed but not needed may decide either way.
        let is_allowed = is_voter || !committed || self.elections.vote_requested;
        let is_needed = is_voter || self.elections.voter_at == Some(after.commit);
        let holds = if after.may_campaign {
            self.config.campaigns && is_allowed
        } else {
            !(self.config.campaigns && is_needed)
        };
        self.check(Promise::Eligibility, holds);
    }
}

/// Returns the shortest and longest time for which a server in `role` may set its timer.
fn timeout_range_us(config: &Config, role: Role) -> (u64, u64) {
    let min_us = config.election_timeout_min_us;
    let max_us = config.election_timeout_max_us;
    match (role, config.backoff) {
        (Role::Leader, _) => (config.heartbeat_interval_us, config.heartbeat_interval_us),
        (Role::Candidate, Backoff::CandidateRange { min_us, max_us }) => (min_us, max_us),
        (Role::Candidate, Backoff::Both { min_us, max_us }) => {
            (min_us, max_us.saturating_mul(MAX_BACKOFF))
        }
        (Role::Candidate, Backoff::Exponential) => (min_us, max_us.saturating_mul(MAX_BACKOFF)),
        _ => (min_us, max_us),
    }
}

/// Returns whether the node asks to be woken at or before `time`.
pub(super) fn wakes_by(node: &CoreNode, time: Time) -> bool {
    node.deadline().is_some_and(|deadline| deadline <= time)
}
