//! The rules on the election timer.

use raftworks_sim::Role;

use super::RuleChecker;
use crate::api::{Call, Rpc, STOPPED_US, State, Timer, Trigger};
use crate::check::Mistake;
use crate::stage::Stage;

impl RuleChecker {
    /// Checks that a follower that has just voted gives the candidate time to win (§5.2).
    pub(super) fn check_vote_timer(&self, call: &Call, after: &State) -> Result<(), Mistake> {
        if let Some((candidate, time)) = self.record(call).volatile.untimed_vote
            && call.trigger == (Trigger::ElectionTimeout { is_forced: false })
            && after.term > call.before.term
            && call.time < time.after_us(self.election_timeout_min_us)
        {
            return Err(Mistake::VoteKeptTimer(candidate));
        }
        Ok(())
    }

    pub(super) fn record_untimed_vote(&mut self, call: &Call) {
        if call.timer_delay_us(Timer::Election).is_some() {
            self.record_mut(call).volatile.untimed_vote = None;
        } else if let Trigger::Request { from, request } = &call.trigger
            && matches!(request.rpc, Rpc::RequestVote(_))
            && call.agrees()
            && self.checks_vote_timer
        {
            self.record_mut(call).volatile.untimed_vote = Some((*from, call.time));
        }
    }

    pub(super) fn record_timers(&mut self, call: &Call, after: &State) {
        let is_timeout = matches!(call.trigger, Trigger::ElectionTimeout { .. });
        let volatile = &mut self.record_mut(call).volatile;

        let election = TimerChange::of(call, Timer::Election);
        if election != TimerChange::Unchanged {
            // A timer fires before the call, but is stopped during it.
            let state = if is_timeout { &call.before } else { after };
            volatile.lost_election_timer =
                election == TimerChange::Ended && state.role == Role::Leader;
        }
        match TimerChange::of(call, Timer::Heartbeat) {
            TimerChange::Started => volatile.has_heartbeat_timer = true,
            TimerChange::Ended => volatile.has_heartbeat_timer = false,
            TimerChange::Unchanged => {}
        }
    }

    /// Checks that a former leader can still start an election (§5.2). The liveness check notices
    /// only if no other server can win.
    pub(super) fn check_former_leader_timer(
        &self,
        call: &Call,
        after: &State,
    ) -> Result<(), Mistake> {
        let volatile = &self.record(call).volatile;
        // Some designs start their elections from the heartbeat timer.
        let has_no_timer = volatile.lost_election_timer && !volatile.has_heartbeat_timer;
        if has_no_timer && after.role != Role::Leader && self.stage >= Stage::Heartbeats {
            return Err(Mistake::NoTimerAfterLeading);
        }
        Ok(())
    }
}

#[derive(Clone, Copy, PartialEq)]
enum TimerChange {
    Started,
    /// The timer was stopped, or has fired and was not set again.
    Ended,
    Unchanged,
}

impl TimerChange {
    fn of(call: &Call, timer: Timer) -> TimerChange {
        let has_fired = match timer {
            Timer::Election => matches!(call.trigger, Trigger::ElectionTimeout { .. }),
            Timer::Heartbeat => call.trigger == Trigger::HeartbeatTimeout,
        };
        match call.timer_delay_us(timer) {
            Some(STOPPED_US) => TimerChange::Ended,
            Some(_) => TimerChange::Started,
            None if has_fired => TimerChange::Ended,
            None => TimerChange::Unchanged,
        }
    }
}
