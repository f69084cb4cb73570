//! Shortens the periods in which nothing new happens (rule 5).

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::world::availability::QuorumAnalysis;
use raftworks_sim::{Address, ClientId, Host, PendingOperation, Time};

use super::WAIT_MS;
use super::clock::{Claim, Instant};

/// Maximum extra screen time for reaching a stop, after waiting for a timer that did not expire.
const OVERTIME_MS: f64 = 900.0;
/// A wait with less screen time left than this no longer makes a timer its goal.
const MIN_TIMER_WAIT_MS: f64 = 1.0;

/// The goal of the current wait, and the screen time spent on it. News starts a new wait.
///
/// The goal of a wait can move, as when a late heartbeat resets a timer. The new goal then gets
/// only the time that is left, so that false alarms cannot add up.
///
/// The pacer calls [`Wait::choose_goal`] before a stretch, and then [`Wait::start_spending`] if the
/// wait determines the speed. After the stretch, [`Wait::settle`] charges its time to that goal.
#[derive(Clone, Debug, Default)]
pub(super) struct Wait {
    goal: Option<Goal>,
    spent_ms: f64,
    /// The part of `spent_ms` during which the goal was a timer.
    spent_on_timers_ms: f64,
    /// The start of the current stretch, if it counts as waiting.
    spending_since_ms: Option<f64>,
}

/// The end of a wait, with its virtual time.
#[derive(Clone, Copy, Debug)]
enum Goal {
    /// A change of the narration, a scripted action that is news, or the end of playback.
    Stop(f64),
    /// An election timeout, or the retry of a stuck request.
    Timer(f64),
}

impl Wait {
    /// Makes the next timer or stop the goal, and returns the slowest speed that reaches it in
    /// time. Returns `None` if neither becomes the goal.
    ///
    /// `stop_us` and `timer_us` are infinite if there is no stop or timer.
    pub(super) fn choose_goal(
        &mut self,
        now: Instant,
        stop_us: f64,
        timer_us: f64,
    ) -> Option<Claim> {
        let has_stop = stop_us.is_finite() && stop_us > now.virtual_us;

        // After a timer, the same wait continues to the stop, if there is one.
        let is_over = match self.goal.take() {
            Some(Goal::Stop(time_us)) => time_us <= now.virtual_us,
            Some(Goal::Timer(time_us)) => time_us <= now.virtual_us && !has_stop,
            None => true,
        };
        if is_over {
            *self = Wait::default();
        }

        let left_ms = WAIT_MS - self.spent_ms;
        if timer_us < stop_us && left_ms >= MIN_TIMER_WAIT_MS {
            self.goal = Some(Goal::Timer(timer_us));
            return Some(Claim::spread(left_ms, now, timer_us));
        }
        if !has_stop {
            return None;
        }

        self.goal = Some(Goal::Stop(stop_us));
        let left_ms = left_ms + self.spent_on_timers_ms.min(OVERTIME_MS);
        Some(Claim::spread(left_ms.max(0.0), now, stop_us))
    }

    /// Counts the stretch that starts at `screen_ms` as waiting.
    pub(super) fn start_spending(&mut self, screen_ms: f64) {
        self.spending_since_ms = Some(screen_ms);
    }

    /// Accounts for the stretch that ends at `screen_ms`.
    pub(super) fn settle(&mut self, screen_ms: f64) {
        let Some(since_ms) = self.spending_since_ms.take() else {
            return;
        };
        self.spent_ms += screen_ms - since_ms;
        if matches!(self.goal, Some(Goal::Timer(_))) {
            self.spent_on_timers_ms += screen_ms - since_ms;
        }
    }
}

/// The election timer of each server, in order of ID.
#[derive(Clone, Debug, Default)]
pub(super) struct Timers(Vec<Timer>);

#[derive(Clone, Copy, Debug, Default)]
struct Timer {
    deadline: Option<Time>,
    /// The virtual time at which `deadline` was last seen to change.
    reset_us: f64,
}

impl Timers {
    /// Records the timers that the last event has reset.
    pub(super) fn observe(&mut self, world: &ScenarioWorld) {
        self.0.resize(world.hosts().len(), Timer::default());
        for (timer, host) in self.0.iter_mut().zip(world.hosts()) {
            let deadline = election_deadline(host);
            if deadline != timer.deadline {
                let reset_us = world.now().0 as f64;
                *timer = Timer { deadline, reset_us };
            }
        }
    }

    /// Returns the next deadline of the timers that have been running for at least `min_age_us`.
    pub(super) fn next_deadline_us(&self, now: Instant, min_age_us: f64) -> f64 {
        self.0
            .iter()
            .filter(|timer| now.virtual_us - timer.reset_us >= min_age_us)
            .filter_map(|timer| Some(timer.deadline?.0 as f64))
            .filter(|deadline_us| *deadline_us > now.virtual_us)
            .fold(f64::INFINITY, f64::min)
    }
}

/// Returns the virtual time at which `host` starts an election, unless it hears from a leader.
fn election_deadline(host: &Host) -> Option<Time> {
    let node = host.node();
    if !host.is_running() || node.is_leader() || !node.may_campaign() {
        return None;
    }
    let deadline = host.clock().virtual_time(node.timer()?)?;
    Some(deadline.after_us(host.slow_us()))
}

/// Returns the time at which a manual client next retries a stuck request, or else infinity.
pub(super) fn next_retry_us(world: &ScenarioWorld) -> f64 {
    let mut next_us = f64::INFINITY;
    for client in world
        .clients()
        .iter()
        .filter(|client| !client.is_generated())
    {
        for request in client.in_flight() {
            if let Some(retry_at) = request.wakes_at()
                && is_stuck(world, client.id(), request)
            {
                next_us = next_us.min(retry_at.0 as f64);
            }
        }
    }
    next_us
}

/// Returns whether no message of `client` is moving, and no working server has its `request`.
fn is_stuck(world: &ScenarioWorld, client: ClientId, request: &PendingOperation) -> bool {
    let is_moving = world.in_flight_messages().any(|message| {
        [message.id.from, message.id.to].contains(&Address::Client(client))
            && message.held_at.is_none()
            && message.arrives_at > world.now()
    });
    let is_served = world.host(request.target).is_some_and(|host| {
        let lacks_quorum = host.is_leader() && !QuorumAnalysis::new(world).can_commit(host);
        host.is_running() && host.is_serving(client, request.invocation.sequence()) && !lacks_quorum
    });
    !is_moving && !is_served
}
