//! Executes the steps of a scenario during a simulation: performs its actions, displays its
//! narration and prompts the user to act.
//!
//! An [`Invitation`] asks the user to perform an action. If the user performs an equivalent one, it
//! replaces the scripted step. Otherwise the scenario performs the action itself.

use std::sync::Arc;

use raftworks_core::{ServerId, Time};
use raftworks_sim::{Action, Author, ClientId, EventKind, Host, Observer, Selector, World};

use crate::scheduler::SavedAction;
use crate::{Bet, CaptionTopic, Details, Directive, QuizQuestion, Scenario, StepScheduler};

/// The narration that a scenario is currently displaying.
#[derive(Clone, Debug)]
pub struct Caption {
    /// The text to display.
    pub text: Arc<str>,
    /// The topic to highlight in the cluster view, if any.
    pub about: Option<CaptionTopic>,
    /// The quiz question that this caption asks, if any.
    pub question: Option<Arc<QuizQuestion>>,
    /// The groups of servers to draw an outline around.
    pub outlines: Vec<Vec<ServerId>>,
    /// The prediction that this caption asks for, if any.
    pub bet: Option<Arc<Bet>>,
    /// The servers that the user can bet on. Empty if there is no bet.
    pub bet_choices: Vec<ServerId>,
    /// The previous caption's bet, which this caption decides.
    pub decided_bet: Option<Arc<Bet>>,
    /// The correct answers to `decided_bet`.
    pub winners: Vec<ServerId>,
    /// Whether this caption states a key takeaway.
    pub is_takeaway: bool,
    /// Whether this is a [`RunCaption`](crate::RunCaption), whose text has no markup.
    pub is_by_user: bool,
    /// The caption's position among those shown so far, starting at 1. The script's captions and
    /// the user's are counted separately.
    pub number: u32,
    /// The time at which the caption appeared.
    pub time: Time,
}

impl Caption {
    /// Creates a caption that has only a text.
    pub(crate) fn plain(text: Arc<str>, number: u32, time: Time) -> Caption {
        Caption {
            text,
            about: None,
            question: None,
            outlines: Vec::new(),
            bet: None,
            bet_choices: Vec::new(),
            decided_bet: None,
            winners: Vec::new(),
            is_takeaway: false,
            is_by_user: false,
            number,
            time,
        }
    }
}

/// An action that the scenario asks the user to perform.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Invitation {
    /// The action, as written in the scenario.
    pub action: Action,
    /// The servers that the user can choose from with [`Action::with_target`]. Empty if the action
    /// has no target.
    pub servers: Vec<ServerId>,
}

/// A scenario in progress: its pending steps and its current caption.
///
/// The script interleaves its steps with the events of a [`World`]. A step runs before any event
/// that is due at the same time. Only a saved action can come between such events.
#[derive(Clone, Debug)]
pub struct Script {
    pub(crate) scheduler: StepScheduler,
    caption: Option<Caption>,
    /// The number of captions shown so far. It outlasts `caption`, which a `take-over` clears.
    pub(crate) caption_count: u32,
    /// The number of the user's first action that no step has invited.
    pub(crate) departure: Option<u64>,
    /// The time and the number of the event that showed the latest caption.
    pub(crate) caption_event: Option<(Time, u64)>,
    /// The parts of the cluster view that are drawn now.
    pub(crate) details: Details,
    /// The index of the step that ran last, or `None` if the user has acted since.
    pub(crate) last_step: Option<usize>,
}

impl Script {
    /// Creates the scenario's cluster at time zero, and the script that drives it.
    pub fn start(
        scenario: Arc<Scenario>,
        seed: u64,
        observer: &mut dyn Observer,
    ) -> (Script, World) {
        let settings = scenario.cluster.clone();
        let implementation = scenario.implementation.clone();
        let mut world = World::new(settings, &scenario.links, implementation, seed, observer);

        let mut script = Script {
            details: scenario.details,
            scheduler: StepScheduler::new(scenario),
            caption: None,
            caption_count: 0,
            departure: None,
            caption_event: None,
            last_step: None,
        };
        script.bind_names(&mut world);
        (script, world)
    }

    /// Returns the time of the next step or event, or `None` if the run was aborted or nothing is
    /// pending.
    #[inline]
    pub fn next_time(&self, world: &World) -> Option<Time> {
        if world.abort_reason().is_some() {
            return None;
        }
        let saved = self.scheduler.next_saved().map(|saved| saved.time);
        earliest(
            earliest(self.next_step_time(world), saved),
            world.next_time(),
        )
    }

    /// Runs the next step or event if it happens before `limit`, and returns whether it did.
    #[inline]
    pub fn step_before(
        &mut self,
        world: &mut World,
        limit: Option<Time>,
        observer: &mut dyn Observer,
    ) -> bool {
        match self.scheduler.next_saved() {
            Some(saved) if limit.is_none_or(|limit| saved.time < limit) => {
                self.step_up_to_saved(world, saved, observer)
            }
            _ => self.step_written_before(world, limit, observer),
        }
    }

    /// Runs whatever precedes the saved action `next`, or else that action. Returns `false` if the
    /// run was aborted.
    #[cold]
    fn step_up_to_saved(
        &mut self,
        world: &mut World,
        next: SavedAction,
        observer: &mut dyn Observer,
    ) -> bool {
        if self.next_time(world) == Some(next.time)
            && let Some(saved) = self.scheduler.saved_at(next.time, world.events())
        {
            self.run_saved(world, saved, observer);
            return true;
        }

        // Events at the action's own time go first, for as long as it is not its turn.
        let is_early = world.events() < next.event;
        let limit = next.time.after_us(u64::from(is_early));
        if self.step_written_before(world, Some(limit), observer) {
            return true;
        }
        if world.abort_reason().is_some() {
            return false;
        }

        self.run_saved(world, next, observer);
        true
    }

    fn run_saved(&mut self, world: &mut World, saved: SavedAction, observer: &mut dyn Observer) {
        world.wait_until(saved.time);
        let step = &self.scheduler.scenario().steps[saved.index];
        let action = step.directive.action().cloned();
        let action = action.expect("the parser requires an action after `event`");

        // The step's successor is armed last, so that it cannot hide a pending invitation.
        self.yield_to_user(world, &action, saved.index);
        self.scheduler.finish_saved(saved.index, world.now());

        self.last_step = Some(saved.index);
        self.perform(world, action, Author::User, observer);
        self.observe(world);
    }

    /// Like [`Script::step_before`], but ignores saved actions.
    #[inline]
    fn step_written_before(
        &mut self,
        world: &mut World,
        limit: Option<Time>,
        observer: &mut dyn Observer,
    ) -> bool {
        let step_at = self
            .next_step_time(world)
            .filter(|&time| limit.is_none_or(|limit| time < limit));

        // The world stops short of the step's time, so a step precedes simultaneous events.
        if !world.step_before(step_at.or(limit), observer) {
            let Some(time) = step_at else {
                return false;
            };
            if world.abort_reason().is_some() {
                return false;
            }
            self.run_step(world, time, observer);
        }

        self.observe(world);
        true
    }

    /// Performs a user action. `at` is clamped to lie between the last event and the next one.
    pub(crate) fn act(
        &mut self,
        world: &mut World,
        at: Time,
        action: Action,
        observer: &mut dyn Observer,
    ) {
        world.wait_until(self.next_time(world).map_or(at, |next| at.min(next)));

        // The playground adds `stop-retrying` to a partition, even to one that was invited.
        if !self.fulfills_invitation(world, &action) && action != Action::StopRetrying {
            self.departure.get_or_insert(world.events());
        }
        self.yield_to_user(world, &action, self.scheduler.scenario().steps.len());

        self.last_step = None;
        self.perform(world, action, Author::User, observer);
        self.observe(world);
    }

    /// Removes the steps that the user's `action` replaces. A `take-over` cancels those before
    /// step `index`.
    fn yield_to_user(&mut self, world: &World, action: &Action, index: usize) {
        if self.fulfills_invitation(world, action) {
            // The user's action replaces the step, so the step's directive is dropped.
            self.scheduler.take_next(world.now());
        } else if *action == Action::TakeOver {
            self.scheduler.cancel_before(index);
        }
    }

    pub(crate) fn caption(&self) -> Option<&Caption> {
        // A caption describes the run that its author saw. Even one write shifts every later index.
        if self.departure.is_some() {
            return None;
        }
        self.caption.as_ref()
    }

    /// Returns the pending invitation if it is due next, and can be performed or is refused.
    pub(crate) fn invitation(&self, world: &World) -> Option<Invitation> {
        let action = self.scheduler.invited()?;
        if self.next_time(world) != self.next_step_time(world) {
            return None;
        }
        // The user has already had their turn here.
        if self.scheduler.next_saved().map(|saved| saved.time) == self.next_step_time(world) {
            return None;
        }

        let mut servers = eligible_targets(world, action);
        if servers.is_empty() {
            // To see a server refuse is as much a lesson as to see it comply.
            match world.skip_reason(action) {
                None if action.target().is_none() => {}
                Some(reason) if reason.is_refusal() => {
                    servers = action
                        .target()
                        .map_or_default(|target| world.resolve(&target));
                    servers.truncate(1);
                }
                _ => return None,
            }
        }

        Some(Invitation {
            action: action.clone(),
            servers,
        })
    }

    pub(crate) fn fulfills_invitation(&self, world: &World, action: &Action) -> bool {
        let Some(wanted) = self.scheduler.invited() else {
            return false;
        };
        wanted.verb() == action.verb()
            && is_equivalent(world, wanted, action)
            && world.has_effect(action)
    }

    #[inline]
    fn next_step_time(&self, world: &World) -> Option<Time> {
        Some(self.scheduler.next_time()?.max(world.now()))
    }

    /// Schedules the steps that the last event has triggered.
    #[inline]
    fn observe(&mut self, world: &mut World) {
        self.scheduler.observe(world);
        if self.next_step_time(world) == Some(world.now()) {
            self.bind_names(world);
        }
    }

    /// Runs the step that is due at `time`, which is one action or one caption.
    fn run_step(&mut self, world: &mut World, time: Time, observer: &mut dyn Observer) {
        world.wait_until(time);
        debug_assert_eq!(world.now(), time, "no event comes before the step");
        self.bind_names(world);

        self.last_step = self.scheduler.next().map(|(_, index)| index);
        match self.scheduler.take_due(time) {
            Some(Directive::Act(action)) => {
                self.perform(world, action, Author::Scenario, observer);
            }
            Some(Directive::Invite(action)) => {
                let action = default_action(world, action);
                self.perform(world, action, Author::Scenario, observer);
            }
            Some(Directive::Say {
                text,
                about,
                reveals,
                outlines,
                bet,
            }) => {
                self.details |= reveals;
                self.say(world, text, about, &outlines, bet);
                world.narrate(observer);
            }
            Some(Directive::Ask(question)) => {
                let caption = self.show_caption(world, Arc::clone(&question.text));
                caption.about = question.topic;
                caption.question = Some(question);
                world.narrate(observer);
            }
            Some(Directive::Takeaway(text)) => {
                self.show_caption(world, text).is_takeaway = true;
                world.narrate(observer);
            }
            Some(Directive::Name { .. }) | None => {
                world.narrate(observer);
            }
        }
    }

    fn say(
        &mut self,
        world: &World,
        text: Arc<str>,
        mut about: Option<CaptionTopic>,
        groups: &[Selector],
        bet: Option<Arc<Bet>>,
    ) {
        let mut outlines: Vec<_> = groups.iter().map(|group| world.resolve(group)).collect();

        // A figure (an embed with one button) uses a caption before an invitation as the button's
        // label, and keeps showing the previous caption. The label therefore inherits the previous
        // caption's highlight and outlines, unless it has its own.
        if about.is_none()
            && outlines.is_empty()
            && self.is_between_caption_and_invitation(world)
            && let Some(previous) = &mut self.caption
        {
            about = previous.about;
            outlines = std::mem::take(&mut previous.outlines);
        }

        let caption = self.show_caption(world, text);
        caption.about = about;
        caption.outlines = outlines;

        if let Some(bet) = bet {
            caption.bet_choices = bet_choices(world, &bet);
            // Playback would wait forever for a bet that offers no choice.
            if !caption.bet_choices.is_empty() {
                caption.bet = Some(bet);
            }
        }
    }

    fn is_between_caption_and_invitation(&self, world: &World) -> bool {
        matches!(world.event().kind, EventKind::Narrated) && self.invitation(world).is_some()
    }

    fn perform(
        &mut self,
        world: &mut World,
        action: Action,
        author: Author,
        observer: &mut dyn Observer,
    ) {
        let takes_over = action == Action::TakeOver;
        let event = world.act(action, author, observer);
        if takes_over && matches!(event.kind, EventKind::Acted { skipped: None, .. }) {
            self.caption = None;
        }
    }

    /// Binds the server names that are due. They are resolved against the state after the previous
    /// event, so binding needs no event of its own.
    fn bind_names(&mut self, world: &mut World) {
        while let Some((target, name)) = self.scheduler.take_name(world.now()) {
            world.bind_name(name, &target);
        }
    }

    /// Replaces the caption with a plain one, which decides the bet of its predecessor.
    fn show_caption(&mut self, world: &World, text: Arc<str>) -> &mut Caption {
        let mut decided_bet = None;
        let mut winners = Vec::new();
        if let Some(previous) = self.caption.take()
            && let Some(bet) = previous.bet
        {
            winners = world.resolve(&bet.winners);
            winners.retain(|id| previous.bet_choices.contains(id));
            decided_bet = Some(bet);
        }

        self.caption_count += 1;
        self.caption_event = Some((world.now(), world.events()));
        self.caption.insert(Caption {
            decided_bet,
            winners,
            ..Caption::plain(text, self.caption_count, world.now())
        })
    }
}

#[inline]
fn earliest(one: Option<Time>, other: Option<Time>) -> Option<Time> {
    match (one, other) {
        (Some(one), Some(other)) => Some(one.min(other)),
        _ => one.or(other),
    }
}

/// Returns whether `action` can stand in for `wanted`, given that they have the same verb.
fn is_equivalent(world: &World, wanted: &Action, action: &Action) -> bool {
    if let Some(target) = wanted.target() {
        // If the action names no server, assume the one that the user's client takes for the
        // leader.
        let chosen = match action.target() {
            Some(selector) => world.resolve(&selector),
            None => vec![world.clients()[ClientId::USER.0 as usize].leader_hint()],
        };
        return matches!(chosen[..], [one] if world.resolve(&target).contains(&one));
    }

    match (wanted, action) {
        (Action::Switch(wanted), Action::Switch(setting)) => wanted == setting,
        (Action::Change { change: wanted, .. }, Action::Change { change, .. }) => wanted == change,
        _ => {
            // If the invitation resolves to no groups, any action with the same verb will do.
            let wanted = resolved_groups(world, wanted);
            wanted.is_empty() || wanted == resolved_groups(world, action)
        }
    }
}

/// Returns the groups of servers to which `action` resolves, in an order that can be compared.
/// There are no groups if it cannot be resolved.
fn resolved_groups(world: &World, action: &Action) -> Vec<Vec<ServerId>> {
    let mut groups = world.resolve_action(action).unwrap_or_default();
    // The order of a partition's groups is irrelevant.
    if matches!(action, Action::Partition(..)) {
        groups.sort_unstable();
    }
    groups
}

/// Returns the action that the scenario performs if the user does not. If there is a choice of
/// servers, it targets the first.
fn default_action(world: &World, action: Action) -> Action {
    match eligible_targets(world, &action)[..] {
        [first, _, ..] => action.with_target(first),
        _ => action,
    }
}

/// Returns the selected servers on which the action would have an effect.
fn eligible_targets(world: &World, action: &Action) -> Vec<ServerId> {
    let mut servers = action
        .target()
        .map_or(Vec::new(), |target| world.resolve(&target));
    servers.retain(|&server| world.has_effect(&action.clone().with_target(server)));
    servers
}

/// Returns the servers on offer. The user cannot pick a server that is down.
fn bet_choices(world: &World, bet: &Bet) -> Vec<ServerId> {
    let mut choices = world.resolve(bet.among.as_ref().unwrap_or(&Selector::All));
    choices.retain(|&id| world.host(id).is_some_and(Host::is_up));
    choices
}
