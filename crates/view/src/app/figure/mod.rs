//! Divides the scenario of a *figure*, an embed with one button, into the steps at which it waits.
//!
//! A caption that is followed by an invitation (an `invite` line) labels the button. Any other
//! caption describes the picture.
//!
//! While a figure waits, the cluster keeps exchanging heartbeats where possible. Captions are
//! written for one exact run, so these heartbeats must not become part of it. They are a *detour*:
//! an [`Action::TakeOver`] cancels the script, and the button later discards all events since then.

mod poster;
mod prerendered;
mod user_captions;

use std::ops::Range;
use std::sync::Arc;

pub use poster::Poster;
pub use prerendered::Prerendered;
use raftworks_scenario::{Details, Run, ScenarioWorld};
use raftworks_sim::{Action, Host, ServerId, Time};

use crate::explain::status::cluster_status;
use crate::markup::emphasis;
use crate::server_names;
use crate::t;
use crate::timeline::steps::{Hold, Steps};
use crate::timeline::{Clip, Position, join_sentences};

/// Maximum number of captions, as the message `figure-invalid` states.
const MAX_CAPTIONS: usize = 30;
/// Maximum number of heartbeat intervals in a detour.
const MAX_IDLE_INTERVALS: u64 = 20;
/// Maximum number of events in a detour.
const MAX_IDLE_EVENTS: u64 = 1_000;

/// The script of a figure.
#[derive(Debug)]
pub struct Figure {
    /// The steps, of which there are at least two.
    pub steps: Vec<FigureStep>,
}

/// A position at which a figure waits for its button.
#[derive(Debug)]
pub struct FigureStep {
    /// The position in the scripted run.
    pub hold: Hold,
    /// The text below the picture, which may be empty.
    pub caption: String,
    /// Whether the user has added the caption to a run, so that it has no markup.
    pub is_by_user: bool,
    /// The label of the button.
    pub label: String,
    /// The action on a single server that is equivalent to the button.
    pub invited: Option<Action>,
    /// The times to repeat while waiting, or `None` if the picture has to stand still.
    pub idle: Option<Range<Time>>,
}

/// The relation between a run and the script of its figure.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Phase {
    /// The run waits at the step with this index.
    At(usize),
    /// The run has yet to reach the step with this index.
    Before(usize),
    /// The user has left the script, so none of its text applies.
    Unscripted,
}

impl Figure {
    /// Finds the steps of the scenario of `run` within `clip`, or explains what a figure needs.
    pub fn new(run: &Run, clip: Clip) -> Result<Figure, &'static str> {
        let mut run = scripted_run(run);
        let holds = Steps::find(&run, clip);
        Figure::of_steps(FigureStep::find(&mut run, &holds)?)
    }

    fn of_steps(mut steps: Vec<FigureStep>) -> Result<Figure, &'static str> {
        // A figure needs two steps, and ends with a caption. Its button then starts over.
        match &mut steps[..] {
            [_, .., last] if !last.caption.is_empty() => last.label = t!("player-replay").into(),
            _ => return Err(t!("figure-invalid")),
        }
        Ok(Figure { steps })
    }

    /// Returns the phase at the playhead of `run`.
    pub fn phase(&self, run: &Run) -> Phase {
        let actions = run.actions();
        let performed = actions.partition_point(|action| action.number < run.moment());
        let moment = match &actions[..performed] {
            [] => run.moment(),
            // During a detour, the figure still waits at the step where the detour began.
            [detour] if detour.action == Action::TakeOver => detour.number,
            _ => return Phase::Unscripted,
        };

        match self
            .steps
            .iter()
            .position(|step| step.hold.moment >= moment)
        {
            Some(index) if self.steps[index].hold.moment == moment => Phase::At(index),
            Some(index) => Phase::Before(index),
            None => Phase::At(self.steps.len() - 1),
        }
    }
}

impl FigureStep {
    /// Returns the steps at the `holds` of `run`.
    fn find(run: &mut Run, holds: &Steps) -> Result<Vec<FigureStep>, &'static str> {
        if holds.count().is_none_or(|count| count > MAX_CAPTIONS) {
            return Err(t!("figure-invalid"));
        }

        let mut steps: Vec<FigureStep> = Vec::new();
        for hold in (1..).map_while(|number| holds.numbered(number)) {
            Position::from(hold).seek(run);
            let step = FigureStep::new(run, hold)?;
            match steps.last_mut() {
                // A label and the caption directly before it are shown together, as one step.
                Some(last) if step.caption.is_empty() && last.hold.moment + 1 == hold.moment => {
                    *last = FigureStep {
                        caption: std::mem::take(&mut last.caption),
                        is_by_user: last.is_by_user,
                        ..step
                    };
                }
                _ => steps.push(step),
            }
        }

        Ok(steps)
    }

    fn new(run: &Run, hold: Hold) -> Result<FigureStep, &'static str> {
        let text = run.world().caption().map_or("", |caption| &caption.text);
        let is_by_user = run
            .world()
            .caption()
            .is_some_and(|caption| caption.is_by_user);
        let idle = idle_range(run.world(), MAX_IDLE_INTERVALS);

        let Some(invitation) = run.world().invitation().filter(|_| !is_by_user) else {
            return Ok(FigureStep {
                hold,
                caption: text.to_owned(),
                is_by_user,
                label: t!("figure-next").to_owned(),
                invited: None,
                idle,
            });
        };

        let invited = match invitation.servers[..] {
            [] => None,
            [server] => Some(invitation.action.with_target(server)),
            // The button would act only on the first server, whatever its label promises.
            _ => return Err(t!("figure-several-servers")),
        };
        Ok(FigureStep {
            hold,
            caption: String::new(),
            is_by_user,
            label: emphasis::plain(text),
            invited,
            idle,
        })
    }
}

/// Returns `run` at its start, without the user's actions and captions.
pub fn scripted_run(run: &Run) -> Run {
    let mut scripted = Run::new(Arc::clone(run.scenario()), run.seed()).with_event_index();
    scripted.set_captions(&[]);
    scripted
}

/// Says who leads, and what is broken.
fn status(run: &Run) -> String {
    let _names = server_names::enter(run.scenario());
    let status = cluster_status(run.world());
    join_sentences(&[&status.headline, &status.reason])
}

/// Returns the action for a tap on `server`.
pub fn crash_or_restart(world: &ScenarioWorld, server: ServerId) -> Action {
    if world.host(server).is_some_and(Host::is_up) {
        Action::Crash(server.into())
    } else {
        Action::Restart(server.into())
    }
}

/// Returns the shortest loop of heartbeats after `start`.
fn shortest_idle_range(start: &ScenarioWorld) -> Option<Range<Time>> {
    (2..=MAX_IDLE_INTERVALS).find_map(|intervals| idle_range(start, intervals))
}

/// Returns whole heartbeat intervals, among the first `intervals` after `start`, in which nothing
/// else happens without the script.
fn idle_range(start: &ScenarioWorld, intervals: u64) -> Option<Range<Time>> {
    // Stopping the script would remove whatever its caption marks in the picture.
    let caption = start.caption()?;
    let has_marks = caption.about.is_some() || !caption.outlines.is_empty();
    if has_marks || start.leader().is_none() || !start.details().contains(Details::HEARTBEATS) {
        return None;
    }

    let mut world = start.clone();
    if world.has_script() {
        world.act(start.now(), Action::TakeOver);
    }

    // The first interval is not repeated, because it still has the labels of the last step.
    let interval_us = start.settings().heartbeat_us;
    let first = start.now().after_us(interval_us);
    let mut range = None;
    for count in 1..intervals {
        let end = first.after_us(count * interval_us);
        while world.next_event_by(end).is_some() {
            if world.events() > start.events() + MAX_IDLE_EVENTS || !looks_alike(start, &world) {
                return range;
            }
        }
        if has_come_round(start, &world) {
            range = Some(first..end);
        }
    }
    range
}

/// Returns whether the servers, the logs and the clients are unchanged.
fn looks_alike(start: &ScenarioWorld, now: &ScenarioWorld) -> bool {
    fn server(host: &Host) -> impl PartialEq {
        let node = host.node();
        let indexes = (node.log().last(), node.commit_index(), node.last_applied());
        (node.role(), node.term(), node.voted_for(), indexes)
    }
    fn client(client: &raftworks_sim::Client) -> impl PartialEq {
        let target = client.current().map(|request| request.target);
        (client.sequence, target)
    }

    let servers = start.hosts().iter().map(server);
    let clients = start.clients().iter().map(client);
    servers.eq(now.hosts().iter().map(server))
        && clients.eq(now.clients().iter().map(client))
        && start.overwritten_entries().len() == now.overwritten_entries().len()
}

/// Returns whether the picture can loop from `now` back without a visible jump: no drawn timer has
/// been running down since `start`, and at least as many messages are in flight.
fn has_come_round(start: &ScenarioWorld, now: &ScenarioWorld) -> bool {
    let is_timing_out = start
        .hosts()
        .iter()
        .zip(now.hosts())
        .any(|(before, after)| {
            let timer = after.node().timer();
            after.is_up() && timer.is_some() && timer == before.node().timer()
        });
    let would_jump = is_timing_out && start.details().contains(Details::TIMERS);
    !would_jump && start.in_flight_messages().count() <= now.in_flight_messages().count()
}
