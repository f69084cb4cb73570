//! Leader election (§5.2) and the election restriction (§5.4.1).
//!
//! Only a leader creates log entries, so a cluster must replace a leader that fails. No server
//! can tell a crashed leader from a slow network, however. Raft therefore lets any voter start an
//! election, and ensures that even an unnecessary one is safe: time is divided into numbered
//! *terms*, each with at most one leader, and a higher term overrides a lower one (§5.1).
//!
//! # An election
//!
//! 1. A follower hears from no leader for its *election timeout*. It increments its term, becomes a
//!    candidate, votes for itself and sends RequestVote to the other voters.
//! 2. A voter grants its vote if it has not voted for another candidate in this term, and the
//!    candidate's log is at least as up to date as its own. It persists the vote before it replies.
//! 3. A candidate with the votes of a quorum, normally a majority, becomes leader. Its heartbeats
//!    then keep the other servers from timing out.
//! 4. If the vote is split, a candidate times out and tries again in the next term. Timeouts are
//!    random, so one server usually starts well before the others.
//!
//! # Why this is safe
//!
//! Any two majorities share a server. That server votes only once per term, so two candidates
//! cannot win the same term (Election Safety). Likewise, a committed entry is stored on a majority,
//! so the winner needs the vote of a server that has it. That server refuses a candidate whose log
//! is behind its own, so the winner has every committed entry (Leader Completeness, §5.4.3).
//!
//! # Example
//!
//! S1 led term 2, committed entry 3 with the help of S2, and crashed. Each entry is shown as its
//! term:
//!
//! ```text
//! index   1  2  3
//! S1      1  1  2   (crashed)
//! S2      1  1  2
//! S3      1  1
//! ```
//!
//! S3 times out first and requests votes for term 3. S2 refuses, because its own last entry has a
//! later term. Then S2 times out and requests votes for term 4. S3 grants its vote, so S2 leads
//! with two votes out of three, and entry 3 survives.
//!
//! # Optional extensions
//!
//! An isolated server times out again and again, and its high term deposes a healthy leader when it
//! returns. With *PreVote* (dissertation 9.6), a server first asks whether it could win, and only
//! then increments its term. With *leader stickiness* (dissertation 4.2.3), a server that has
//! recently heard from a leader refuses to vote, except in a leadership transfer.

use alloc::vec::Vec;

use crate::ablation::wins_without_majority;
use crate::config::Config;
use crate::configuration::Configuration;
use crate::entry::{Command, Payload};
use crate::message::{Body, Message};
use crate::note::{ElectionReason, Note, Observer, TimerReason, VoteRefusal};
use crate::progress::Progress;
use crate::role::{Leader, RoleState, VoteReply};
use crate::rule::Rule;
use crate::server::Server;
use crate::types::{Index, Position, Round, ServerId, Term};

/// Maximum number of times that exponential backoff doubles a candidate's timeout.
const MAX_DOUBLINGS: u32 = 6;

/// The standing of a candidate or pre-candidate.
struct Tally {
    /// Number of votes granted by voters.
    votes: u64,
    /// Total number of votes needed to win.
    needed: u64,
    has_won: bool,
    /// Whether there are at least half as many refusals as voters (incoming voters, if joint).
    half_refused: bool,
}

impl Tally {
    fn new(config: &Config, configuration: &Configuration, replies: &[VoteReply]) -> Tally {
        // A winner needs a quorum (§5.2). In a joint configuration, it needs one in each set of
        // voters (§6). `wins_without_majority` is `false` unless a rule has been disabled.
        let has_vote = |id| {
            replies
                .iter()
                .any(|reply| reply.voter == id && reply.granted)
        };
        let has_won = configuration.is_quorum(has_vote)
            || wins_without_majority(config, configuration, replies);

        // A candidate that is not a voter still votes for itself, but that vote does not count
        // (dissertation 4.2.2).
        let votes = replies
            .iter()
            .filter(|reply| reply.granted && configuration.is_voter(reply.voter))
            .count();
        let refusals = replies.iter().filter(|reply| !reply.granted).count();

        Tally {
            votes: votes as u64,
            needed: configuration.votes_needed(has_vote) as u64,
            has_won,
            half_refused: refusals.saturating_mul(2) >= configuration.voters().len(),
        }
    }
}

/// Campaigning.
impl<C: Command, O: Observer> Server<C, O> {
    pub(crate) fn election_timed_out(&mut self) {
        let reason = match self.role {
            RoleState::Candidate { .. } => ElectionReason::NoWinner,
            _ => ElectionReason::TimedOut,
        };
        if self.config.pre_vote {
            self.start_pre_election(reason);
        } else {
            self.start_election(reason);
        }
    }

    /// Starts a PreVote round (dissertation 9.6). The term is not incremented, so a server that
    /// cannot win does not disrupt the cluster.
    fn start_pre_election(&mut self, reason: ElectionReason) {
        let Some(term) = self.hard_state.term.checked_next() else {
            // The term would overflow, so there is no next term to ask about.
            return self.reset_election_timer(TimerReason::ElectionStarted);
        };

        self.note(Note::PreElectionStarted { term, reason });
        self.leave_role();
        self.role = RoleState::PreCandidate { votes: Vec::new() };
        self.reset_election_timer(TimerReason::ElectionStarted);

        let last = self.log.last();
        for peer in self.peers() {
            self.send(peer, Body::RequestPreVote { term, last });
        }

        // A pre-vote is not persisted, so our own counts immediately.
        self.count_vote(self.config.id, true);
    }

    /// Starts an election (§5.2): increments the term, votes for this server, resets the election
    /// timer and requests votes.
    pub(crate) fn start_election(&mut self, reason: ElectionReason) {
        let Some(term) = self.hard_state.term.checked_next() else {
            // The term would overflow. Only a malicious message can cause this.
            return self.reset_election_timer(TimerReason::ElectionStarted);
        };

        self.note(Note::ElectionStarted { term, reason });
        self.leave_role();
        self.enter_term(term);
        if self.config.rule_enabled(Rule::VoteForSelf) {
            self.hard_state.voted_for = Some(self.config.id);
        }
        self.unwritten_vote = Some(self.now);
        self.role = RoleState::Candidate { votes: Vec::new() };
        self.reset_election_timer(TimerReason::ElectionStarted);

        // `send` holds the requests until the new term and our vote are durable (Figure 2).
        // `count_own_vote` waits for the same write.
        let last = self.log.last();
        let transfer = matches!(reason, ElectionReason::Transfer { .. });
        for peer in self.peers() {
            self.send(peer, Body::RequestVote { last, transfer });
        }
    }

    /// Counts the candidate's own vote once it is durable, as is required of every vote.
    pub(crate) fn count_own_vote(&mut self) {
        let me = self.config.id;
        let already_counted = self.votes().any(|(voter, _)| voter == me);
        let durable = self.durability.hard_state_barrier() <= self.durability.durable();
        if durable && !already_counted {
            self.count_vote(me, true);
        }
    }

    #[inline(never)]
    pub(crate) fn on_pre_vote_reply(&mut self, voter: ServerId, term: Term, granted: bool) {
        // A reply about any other term belongs to an earlier PreVote round.
        let is_for_next_term = self.hard_state.term.checked_next() == Some(term);
        if matches!(self.role, RoleState::PreCandidate { .. }) && is_for_next_term {
            self.record_vote_reply(voter, granted);
        }
    }

    pub(crate) fn on_vote_reply(&mut self, voter: ServerId, granted: bool) {
        if matches!(self.role, RoleState::Candidate { .. }) {
            self.record_vote_reply(voter, granted);
        }
    }

    fn record_vote_reply(&mut self, voter: ServerId, granted: bool) {
        // The network can duplicate a reply, but each voter has only one vote (§5.2).
        let already_counted = self.config.rule_enabled(Rule::CountVotersOnce)
            && self.votes().any(|(other, _)| other == voter);
        if !already_counted && self.configuration().is_voter(voter) {
            self.count_vote(voter, granted);
        }
    }

    /// Adds a reply to the tally, and moves on to the next role if it completes a quorum.
    fn count_vote(&mut self, voter: ServerId, granted: bool) {
        let (replies, is_pre_vote) = match &mut self.role {
            RoleState::PreCandidate { votes } => (votes, true),
            RoleState::Candidate { votes } => (votes, false),
            _ => return,
        };
        replies.push(VoteReply { voter, granted });

        let (_, configuration) = self.configurations.latest();
        let tally = Tally::new(&self.config, configuration, replies);
        let Tally { votes, needed, .. } = tally;

        if is_pre_vote {
            self.note(Note::PreVoteCounted {
                voter,
                granted,
                votes,
                needed,
            });
            if tally.has_won {
                self.start_election(ElectionReason::PreVoteWon);
            }
            return;
        }

        self.note(Note::VoteCounted {
            voter,
            granted,
            votes,
            needed,
        });
        if tally.has_won {
            self.become_leader();
        } else if tally.half_refused {
            self.back_off();
        }
    }

    /// Raises the backoff for an election that is probably lost, at most once per election.
    fn back_off(&mut self) {
        if !self.refused_by_half {
            self.refused_by_half = true;
            self.backoff_exponent = self.backoff_exponent.saturating_add(1).min(MAX_DOUBLINGS);
        }
    }

    /// Becomes leader and sends heartbeats immediately, to prevent further elections (§5.2).
    fn become_leader(&mut self) {
        let last = self.log.last();
        self.note(Note::LeaderElected {
            term: self.hard_state.term,
            last,
        });
        self.backoff_exponent = 0;
        self.stop_campaigning_as_non_voter();
        if !self.config.rule_enabled(Rule::LatestConfiguration) {
            self.configurations.truncate_from(self.commit.next());
        }

        let followers = self
            .configurations
            .others(self.commit, self.config.id)
            .into_iter()
            .map(|id| self.initial_progress(id, last.index))
            .collect();
        let uncommitted_bytes = self.log.command_bytes(self.commit.next(), last.index);
        let leader = Leader::new(followers, last.index.next(), uncommitted_bytes);
        self.role = RoleState::Leader(leader);

        // Entries from earlier terms are committed only along with one from this term (§5.4.2).
        // Append a no-op entry, so that they need not wait for a client's command (§8).
        if self.config.rule_enabled(Rule::Noop) {
            self.append_as_leader(Payload::Noop);
        }
        self.send_heartbeats();
    }

    /// Returns a new leader's state for follower `id`. Nothing is known to match yet, because the
    /// follower's log may have changed since any earlier term that this server led (Figure 2).
    fn initial_progress(&self, id: ServerId, last: Index) -> Progress {
        #[allow(unused_mut, reason = "mutated only with the `ablation` feature")]
        let mut follower = Progress::new(id, last, Round(0), self.now);
        #[cfg(feature = "ablation")]
        if !self.config.rule_enabled(Rule::ForgetMatch)
            && let Some((_, match_index)) = self.past_match.iter().find(|(past, _)| *past == id)
        {
            follower.on_accepted(*match_index, Round(0));
        }
        follower
    }

    /// Returns the range for the next election timeout in microseconds (§5.2), with backoff applied
    /// for a candidate.
    pub(crate) fn timeout_range(&self) -> (u64, u64) {
        let config = &self.config;
        let follower_range = (
            config.election_timeout_min_us,
            config.election_timeout_max_us,
        );
        if !matches!(self.role, RoleState::Candidate { .. }) {
            return follower_range;
        }

        let (min_us, max_us) = config.backoff.range().unwrap_or(follower_range);
        let factor = if config.backoff.is_exponential() {
            1_u64 << self.backoff_exponent.min(MAX_DOUBLINGS)
        } else {
            1
        };
        (min_us.saturating_mul(factor), max_us.saturating_mul(factor))
    }

    /// Returns all voters except this server.
    pub(crate) fn peers(&self) -> Vec<ServerId> {
        let mut peers = self.configuration().all();
        peers.retain(|&id| id != self.config.id && self.configuration().is_voter(id));
        peers
    }
}

/// Voting.
impl<C: Command, O: Observer> Server<C, O> {
    /// Returns the reason to refuse a vote request in order to protect a live leader, if any
    /// (dissertation 4.2.3).
    ///
    /// A request that is refused here changes no state, not even the term. Elections started by a
    /// leadership transfer are exempt.
    pub(crate) fn stickiness_refusal(&self, message: &Message<C>) -> Option<VoteRefusal> {
        let applies = match message.body {
            Body::RequestPreVote { .. } => true,
            Body::RequestVote { transfer, .. } => self.config.leader_stickiness && !transfer,
            _ => false,
        };
        if !applies || message.term < self.hard_state.term {
            return None;
        }

        self.promise_refusal()
            .or_else(|| self.live_leader_refusal(message.from))
    }

    /// Returns a refusal if a leader that we have forgotten may still hold a lease (dissertation
    /// 6.4.1), which depends on our promise not to vote.
    fn promise_refusal(&self) -> Option<VoteRefusal> {
        if !self.config.lease_reads || !self.config.rule_enabled(Rule::LeaseOutlivesRestart) {
            return None;
        }

        // We forget a leader when we restart or see a higher term. If we know the current leader,
        // `live_leader_refusal` protects it, which leaves only a promise from before the restart.
        let promised_at = if self.leader().is_some() {
            self.started_at
        } else {
            self.last_leader_contact
        };
        let until = promised_at.after_us(self.config.election_timeout_min_us);
        (self.now < until).then_some(VoteRefusal::LeasePromised { until })
    }

    /// A leader counts as alive for the minimum election timeout after we have heard from it or, if
    /// we lead, from a quorum (dissertation 4.2.3).
    fn live_leader_refusal(&self, candidate: ServerId) -> Option<VoteRefusal> {
        let (leader, last_contact) = match &self.role {
            // If our own leader is requesting votes, it has already stepped down.
            RoleState::Follower {
                leader: Some(leader),
            } if *leader != candidate => (*leader, self.last_leader_contact),
            RoleState::Leader(_) => (self.config.id, self.last_quorum_contact()),
            _ => return None,
        };
        let until = last_contact.after_us(self.config.election_timeout_min_us);
        (self.now < until).then_some(VoteRefusal::LeaderAlive { leader, until })
    }

    /// Refuses a vote or pre-vote request without processing it.
    #[inline(never)]
    pub(crate) fn refuse_vote_request(&mut self, message: &Message<C>, reason: VoteRefusal) {
        let candidate = message.from;
        match message.body {
            Body::RequestPreVote { term, .. } => {
                self.reply_to_pre_vote(candidate, term, Some(reason));
            }
            // `stickiness_refusal` refuses only one other kind of message: RequestVote.
            _ => self.reply_to_vote(candidate, message.term, Some(reason)),
        }
    }

    /// Tells a candidate whether we would vote for it in `term`, without casting that vote
    /// (dissertation 9.6).
    #[inline(never)]
    pub(crate) fn on_request_pre_vote(&mut self, candidate: ServerId, term: Term, last: Position) {
        let refusal = if term <= self.hard_state.term {
            Some(VoteRefusal::StaleTerm {
                current: self.hard_state.term,
            })
        } else if self.is_leader() {
            Some(VoteRefusal::Leading)
        } else {
            self.log_refusal(last)
        };

        self.reply_to_pre_vote(candidate, term, refusal);
        self.consider_campaigning(refusal);
    }

    fn reply_to_pre_vote(&mut self, candidate: ServerId, term: Term, refusal: Option<VoteRefusal>) {
        let granted = refusal.is_none();
        // A pre-vote is not binding, so it does not reset the election timer.
        self.note(match refusal {
            None => Note::PreVoteGranted { candidate, term },
            Some(reason) => Note::PreVoteRefused {
                candidate,
                term,
                reason,
            },
        });
        self.send(candidate, Body::RequestPreVoteReply { term, granted });
    }

    /// Handles RequestVote (Figure 2). If the request had a higher term, we have already adopted
    /// it.
    pub(crate) fn on_request_vote(&mut self, candidate: ServerId, term: Term, last: Position) {
        let refusal = self.vote_refusal(candidate, term, last);
        if refusal.is_none() && self.hard_state.voted_for != Some(candidate) {
            // The vote must be persisted, or we could vote again after a restart (Figure 2).
            self.hard_state.voted_for = Some(candidate);
            self.durability.hard_state_changed();
            self.unwritten_vote = Some(self.now);
        }

        self.reply_to_vote(candidate, term, refusal);

        // These two steps are not in the paper. They affect only a server that is not a voter.
        self.yield_to_rival(refusal, last);
        self.consider_campaigning(refusal);
    }

    /// Restarts our election timer if we are not a voter, and refused a candidate with an
    /// up-to-date log only because we had already voted for ourselves.
    ///
    /// A candidate that is not a voter may be unable to reach a quorum. By voting for itself term
    /// after term, it could block the only server that can win.
    fn yield_to_rival(&mut self, refusal: Option<VoteRefusal>, last: Position) {
        let me = self.config.id;
        let blocked_rival = refusal == Some(VoteRefusal::AlreadyVoted { for_candidate: me });
        if blocked_rival && !self.configuration().is_voter(me) && self.log_refusal(last).is_none() {
            self.reset_election_timer(TimerReason::GaveWay);
        }
    }

    fn reply_to_vote(&mut self, candidate: ServerId, term: Term, refusal: Option<VoteRefusal>) {
        let granted = refusal.is_none();
        match refusal {
            None => {
                self.note(Note::VoteGranted { candidate, term });
                // A granted vote resets the election timer (Figure 2). If every refusal did too, a
                // candidate that cannot win could keep the others from starting an election.
                self.reset_election_timer(TimerReason::VoteGranted);
            }
            Some(reason) => {
                self.note(Note::VoteRefused {
                    candidate,
                    term,
                    reason,
                });
                #[cfg(feature = "ablation")]
                if !self.config.rule_enabled(Rule::TimerAfterGrant) && !self.is_leader() {
                    self.reset_election_timer(TimerReason::VoteRefused);
                }
            }
        }

        // `send` holds the reply until the vote is durable.
        self.send(candidate, Body::RequestVoteReply { granted });
    }

    /// Returns the reason to refuse a vote, or `None` to grant it (Figure 2, RequestVote receiver).
    fn vote_refusal(&self, candidate: ServerId, term: Term, last: Position) -> Option<VoteRefusal> {
        // The term in our reply will make a stale candidate step down (§5.1).
        if term < self.hard_state.term {
            return Some(VoteRefusal::StaleTerm {
                current: self.hard_state.term,
            });
        }
        if self.is_leader() {
            return Some(VoteRefusal::Leading);
        }

        // One vote per term, first come, first served (§5.2). The same candidate may ask again.
        if let Some(other) = self.hard_state.voted_for
            && other != candidate
            && self.config.rule_enabled(Rule::OneVote)
        {
            return Some(VoteRefusal::AlreadyVoted {
                for_candidate: other,
            });
        }

        self.log_refusal(last)
    }

    /// Returns a refusal if the candidate's log is less up to date than ours, because it could then
    /// lack a committed entry (§5.4.1).
    fn log_refusal(&self, candidate: Position) -> Option<VoteRefusal> {
        // Positions compare by term and then by index: the log with the later last term is more up
        // to date, and length only breaks a tie.
        let own = self.log.last();
        let behind = if self.config.rule_enabled(Rule::VoteByLastTerm) {
            candidate < own
        } else {
            candidate.index < own.index
        };

        if behind && self.config.rule_enabled(Rule::VoteUpToDate) {
            return Some(VoteRefusal::LogBehind {
                candidate,
                voter: own,
            });
        }
        None
    }
}
