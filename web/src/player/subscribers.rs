//! The views that observe the player, and the choice of which to notify in a frame.
//!
//! During playback, throttled listeners are notified in *rounds*, so that no frame has to re-render
//! all views. A round marks them all as due, and each frame then notifies the next few.

use std::rc::{Rc, Weak};

use raftworks_scenario::Run;
use raftworks_view::timeline::Pacer;
use yew::Callback;

use super::{Inner, Player};

/// Minimum interval between notifications of a throttled listener during playback.
const THROTTLE_INTERVAL_MS: f64 = 100.0;
/// Number of throttled listeners notified per frame during playback.
const THROTTLED_PER_FRAME: usize = 2;

/// Rate at which a view is notified of changes during playback.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum UpdateRate {
    /// On every frame that has an event.
    EveryFrame,
    /// A few times a second.
    Throttled,
}

/// A reason to notify the views, in increasing order of urgency.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Change {
    /// The run or some work in the background has advanced. Throttled views may lag behind.
    Progress,
    /// The user has done something, or playback has stopped. All views follow at once.
    Command,
}

/// Guard that unsubscribes its listener when dropped.
pub struct Subscription {
    id: u64,
    player: Weak<Inner>,
}

type FrameSink = Rc<dyn Fn(&Run, &Pacer)>;

struct Listener {
    id: u64,
    rate: UpdateRate,
    callback: Callback<()>,
    /// Whether this throttled listener has yet to be notified in the current round.
    is_due: bool,
}

/// The subscribers, and the change that they have yet to learn of.
#[derive(Default)]
pub(super) struct Subscribers {
    listeners: Vec<Listener>,
    /// The frame subscribers, each with the ID of its [`Subscription`].
    sinks: Vec<(u64, FrameSink)>,
    last_id: u64,
    /// The most urgent change since the last frame.
    change: Option<Change>,
    /// Time since the last round of throttled listeners began.
    round_age_ms: f64,
}

impl Subscribers {
    /// During playback, starts a round if the last one has ended and is old enough. Waiting for its
    /// end keeps the listeners at the back of the list from starving.
    fn advance_round(&mut self, elapsed_ms: f64, is_playing: bool) {
        self.round_age_ms += elapsed_ms;

        let is_round_over = !self.listeners.iter().any(|listener| listener.is_due);
        if is_playing && is_round_over && self.round_age_ms >= THROTTLE_INTERVAL_MS {
            self.round_age_ms = 0.0;
            for listener in &mut self.listeners {
                listener.is_due = listener.rate == UpdateRate::Throttled;
            }
        }
    }

    /// Returns the listeners to notify in this frame, and counts them as notified.
    fn take_due(&mut self, elapsed_ms: f64, is_playing: bool) -> Vec<Callback<()>> {
        self.advance_round(elapsed_ms, is_playing);

        // While playback is paused, no round starts that would deliver the change later.
        let change = self.change.take();
        let is_urgent = change == Some(Change::Command) || (change.is_some() && !is_playing);

        let mut turns = 0;
        let mut due = Vec::new();
        for listener in &mut self.listeners {
            let has_turn = listener.is_due && turns < THROTTLED_PER_FRAME;
            if has_turn {
                turns += 1;
            }

            let follows_change = change.is_some() && listener.rate == UpdateRate::EveryFrame;
            if is_urgent || has_turn || follows_change {
                listener.is_due = false;
                due.push(listener.callback.clone());
            }
        }
        due
    }
}

impl Drop for Subscription {
    fn drop(&mut self) {
        let Some(player) = self.player.upgrade() else {
            return;
        };

        let mut subscribers = player.subscribers.borrow_mut();
        let listener = subscribers
            .listeners
            .extract_if(.., |other| other.id == self.id)
            .next();
        let sink = subscribers
            .sinks
            .extract_if(.., |(id, _)| *id == self.id)
            .next();

        // A callback may own another subscription, so the borrow has to end first.
        drop(subscribers);
        drop((listener, sink));
    }
}

impl Player {
    /// Subscribes to discrete changes.
    #[must_use]
    pub fn on_change(&self, rate: UpdateRate, callback: Callback<()>) -> Subscription {
        let subscription = self.new_subscription();
        self.0.subscribers.borrow_mut().listeners.push(Listener {
            id: subscription.id,
            rate,
            callback,
            is_due: false,
        });
        subscription
    }

    /// Subscribes to frames. `sink` is called on every frame during playback, and once after each
    /// change. It must not change the player.
    #[must_use]
    pub fn on_frame(&self, sink: FrameSink) -> Subscription {
        self.request_redraw();
        let subscription = self.new_subscription();
        let sinks = &mut self.0.subscribers.borrow_mut().sinks;
        sinks.push((subscription.id, sink));
        subscription
    }

    /// Calls all frame subscribers immediately, for example to position newly mounted elements.
    pub fn redraw_now(&self) {
        let sinks = self.0.subscribers.borrow().sinks.clone();
        for (_, sink) in sinks {
            self.with_pacer(&*sink);
        }
    }

    /// Records a change, and requests the frame that will notify the listeners.
    pub(super) fn mark_changed(&self, change: Change) {
        self.request_redraw();
        self.schedule_save();
        let mut subscribers = self.0.subscribers.borrow_mut();
        subscribers.change = subscribers.change.max(Some(change));
    }

    /// Notifies the listeners that are due. Nothing is borrowed meanwhile, so they may change the
    /// player.
    pub(super) fn notify_listeners(&self, elapsed_ms: f64) {
        let mut subscribers = self.0.subscribers.borrow_mut();
        let due = subscribers.take_due(elapsed_ms, self.is_playing());
        drop(subscribers);

        for callback in due {
            callback.emit(());
        }
    }

    fn new_subscription(&self) -> Subscription {
        let mut subscribers = self.0.subscribers.borrow_mut();
        subscribers.last_id += 1;
        Subscription {
            id: subscribers.last_id,
            player: Rc::downgrade(&self.0),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_listener_may_own_a_subscription() {
        let player = Player::new();
        let inner = player.on_change(UpdateRate::EveryFrame, Callback::noop());
        let owner = Callback::from(move |()| {
            let _owned = &inner;
        });
        drop(player.on_change(UpdateRate::EveryFrame, owner));
        assert!(player.0.subscribers.borrow().listeners.is_empty());
    }
}
