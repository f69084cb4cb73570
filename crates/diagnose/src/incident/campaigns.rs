//! The periods in which a member knew no leader, and its campaigns in them.

use super::index::Index;
use super::windows::{ELECTION, MOMENT, ROUND};
use crate::observation::{Kind, MemberId, MemberSet, Observation, Phase};

/// A period in which a member knew no leader.
#[derive(Debug)]
pub(super) struct Streak<'a> {
    pub(super) start: &'a Observation,
    /// The line that names the next leader, or else the last sign that there was none.
    pub(super) end: &'a Observation,
    pub(super) rounds: Vec<Round<'a>>,
    /// Whether the member still knew no leader when its log ends.
    pub(super) is_open: bool,
}

/// One campaign, with or without PreVote.
#[derive(Debug)]
pub(super) struct Round<'a> {
    /// The line with which the latest phase began.
    pub(super) line: &'a Observation,
    phase: Phase,
    /// The members whose votes were requested, if the system logs that.
    pub(super) asked: MemberSet,
    /// The members that replied before the next round.
    pub(super) answered: MemberSet,
    /// The members to which a request failed.
    pub(super) failed: MemberSet,
    /// The line with which the member's next round began, if this one timed out.
    pub(super) timeout: Option<&'a Observation>,
    pub(super) is_won: bool,
}

/// Returns the streaks of `member`.
pub(super) fn streaks<'a>(index: &Index<'a>, member: MemberId) -> Vec<Streak<'a>> {
    let mut builder = Builder::default();
    let mut previous = Kind::Boundary;
    for &line in index.own(member) {
        if builder
            .current
            .as_ref()
            .is_some_and(|streak| line.at_us - streak.end.at_us > index.us(ELECTION))
        {
            builder.close();
        }
        match line.kind {
            _ if line.is_launch => builder.close(),
            Kind::Warning | Kind::Boundary => continue,
            Kind::Campaign(phase) => {
                let is_prompted = previous == Kind::Transfer;
                builder.on_campaign(line, phase, is_prompted, index.us(ROUND));
            }
            Kind::LostLeader | Kind::QuorumLost => {
                // hashicorp/raft names a leader that it followed only when it loses that leader.
                if !index.names_leaders && line.peer.is_some() {
                    builder.close();
                }
                builder.is_following = false;
                builder.extend(line);
            }
            Kind::Follower if !index.names_leaders && previous != Kind::QuorumLost => {
                builder.on_follower(line);
            }
            Kind::Request | Kind::Reply { .. } | Kind::LateReply => builder.on_message(line),
            Kind::Elected | Kind::Leader => builder.on_leader(line),
            Kind::Start => builder.close(),
            Kind::Announcement if builder.is_following => builder.close(),
            Kind::Unreachable(_) if line.text.contains("Vote RPC") => builder.on_message(line),
            _ => {}
        }
        previous = line.kind;
    }
    if let (Some(streak), Some(last)) = (&mut builder.current, index.own(member).last()) {
        // At the warning level, hashicorp/raft logs timeouts but neither campaigns nor wins.
        let would_log_leader = index.names_leaders
            || streak
                .rounds
                .iter()
                .any(|round| round.phase > Phase::Timeout);
        let ends_at_once = last.at_us - streak.end.at_us < index.us(MOMENT);
        if (would_log_leader || ends_at_once) && !builder.is_following {
            streak.is_open = true;
            streak.end = last;
        }
    }
    builder.close();
    builder.finished
}

#[derive(Default)]
struct Builder<'a> {
    finished: Vec<Streak<'a>>,
    current: Option<Streak<'a>>,
    /// Whether the member has become a follower, and may have found a leader without logging it.
    is_following: bool,
}

impl<'a> Builder<'a> {
    fn close(&mut self) {
        self.finished.extend(self.current.take());
        self.is_following = false;
    }

    /// Records a sign that the member knows no leader.
    fn extend(&mut self, line: &'a Observation) -> &mut Streak<'a> {
        let streak = self.current.get_or_insert(Streak {
            start: line,
            end: line,
            rounds: Vec::new(),
            is_open: false,
        });
        streak.end = line;
        streak
    }

    fn on_campaign(
        &mut self,
        line: &'a Observation,
        phase: Phase,
        is_prompted: bool,
        round_us: i64,
    ) {
        if self.is_following {
            self.close();
        }
        let rounds = &mut self.extend(line).rounds;
        if let Some(round) = rounds.last_mut() {
            let is_prompt = line.at_us - round.line.at_us <= round_us;
            if phase > round.phase && is_prompt {
                (round.line, round.phase) = (line, phase);

                return;
            }
            round.timeout = (!is_prompted).then_some(line);
        }
        rounds.push(Round {
            line,
            phase,
            asked: MemberSet::default(),
            answered: MemberSet::default(),
            failed: MemberSet::default(),
            timeout: None,
            is_won: false,
        });
    }

    fn on_message(&mut self, line: &Observation) {
        let round = self
            .current
            .as_mut()
            .and_then(|streak| streak.rounds.last_mut());
        match (round, line.peer) {
            (Some(round), Some(peer)) if line.kind == Kind::Request => round.asked.insert(peer),
            (Some(round), Some(peer)) if matches!(line.kind, Kind::Unreachable(_)) => {
                round.failed.insert(peer);
            }
            (Some(round), Some(peer)) => round.answered.insert(peer),
            _ => {}
        }
    }

    fn on_follower(&mut self, line: &'a Observation) {
        if let Some(streak) = self.current.as_mut().filter(|_| !self.is_following) {
            streak.end = line;
            self.is_following = true;
        }
    }

    fn on_leader(&mut self, line: &'a Observation) {
        if let Some(streak) = self.current.as_mut().filter(|_| !self.is_following) {
            streak.end = line;
            if let Some(round) = streak.rounds.last_mut() {
                round.is_won = line.kind == Kind::Elected;
            }
        }
        self.close();
    }
}
