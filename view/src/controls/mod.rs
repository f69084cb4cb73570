//! Everything that can be done to what is selected, as controls: which stands where, what
//! its value is now, what each of its values does, and what follows from it.
//!
//! The page draws these and knows nothing of Raft. `server`, `link`, `message`, `client`
//! and `cluster` say what there is, `options` does so for the options of Raft, `id` names
//! it, `consequence` computes what follows, and `setup` changes what is so from the start.

mod client;
mod cluster;
mod consequence;
mod id;
mod link;
mod message;
mod options;
mod server;
mod setup;
#[cfg(test)]
mod tests;

use std::fmt::Display;

use raftworks_sim::scenario::{ParseError, parse_action};
use raftworks_sim::{Action, Run, ServerId, World};

pub use consequence::Consequence;
pub use id::ControlId;
pub use link::{LatencyModel, SCOPES, Scope};
pub use options::{OptionGroup, OptionView, options};
pub use server::{DISK_CONDITIONS, DiskCondition};
pub use setup::SetupChange;

use super::Selection;

/// Where a value of a link, a disk or a clock is not the same everywhere.
pub const MIXED: &str = "";

/// A control, and what it does.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Control {
    /// Tells it from the others on the page; tests and styles find it by this.
    pub key: String,
    /// What it is called.
    pub label: String,
    /// What it does, in a few words.
    pub title: &'static str,
    /// What people type to find it, besides its name.
    pub also: &'static str,
    /// How it is used.
    pub input: Input,
    /// Whether it can be used now. What cannot keeps its place.
    pub enabled: bool,
    /// What follows from its value.
    pub consequence: Option<Consequence>,
}

/// How a control is used.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Input {
    /// It is pressed.
    Button(Effect),
    /// It is pressed, with a value in a field: this one, unless the reader types another.
    Field(Choice),
    /// It is on or off.
    Checkbox {
        /// What it is now.
        on: bool,
        /// What a click does.
        toggle: Effect,
    },
    /// One of some values.
    Select {
        /// The one that it is now.
        now: String,
        /// All of them.
        choices: Vec<Choice>,
    },
    /// It is moved through some values; any other can be typed.
    Slider {
        /// The value now.
        now: String,
        /// Those that it is moved through, in order.
        choices: Vec<Choice>,
    },
}

/// A value that a control offers.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Choice {
    /// As the scenario language writes it, and a reader types it: `5ms`.
    pub value: String,
    /// What it is called.
    pub name: String,
    /// What choosing it does.
    pub effect: Effect,
}

/// What a control does.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Effect {
    /// Actions of this run, one after the other.
    Act(Vec<Action>),
    /// The same seed and actions are played again with another start, beside this run.
    Restart(SetupChange),
}

/// Controls that belong together.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Group {
    /// What they are about; the first ones of a thing have no heading.
    pub topic: Option<Topic>,
    /// Whether they are shown before anybody asks.
    pub open: bool,
    /// The controls.
    pub controls: Vec<Control>,
}

/// What a group of controls is about.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Topic {
    /// How links treat messages.
    Network,
    /// Who hears whom.
    Partitions,
    /// Crashes of other kinds, and what is on the disk.
    Damage,
    /// How the disk writes, and how quick the server is.
    Disk,
    /// The clock.
    Clock,
    /// Election timeouts of all servers.
    Timers,
    /// What is so from the start.
    Setup,
}

impl Topic {
    /// Tells it from the others on the page.
    pub fn key(self) -> &'static str {
        match self {
            Topic::Network => "network",
            Topic::Partitions => "partitions",
            Topic::Damage => "damage",
            Topic::Disk => "disk",
            Topic::Clock => "clock",
            Topic::Timers => "timers",
            Topic::Setup => "setup",
        }
    }
}

impl Effect {
    /// The same from the start: what cannot change later, and any option of Raft.
    pub fn from_start(&self) -> Option<SetupChange> {
        match self {
            Effect::Restart(change) => Some(*change),
            Effect::Act(actions) => match actions.as_slice() {
                [Action::Switch(setting)] => Some(SetupChange::Setting(*setting)),
                _ => None,
            },
        }
    }
}

impl From<Action> for Effect {
    fn from(action: Action) -> Effect {
        Effect::Act(vec![action])
    }
}

impl Choice {
    /// A value that is called as the language writes it.
    fn new(value: impl Display, effect: Effect) -> Choice {
        let value = value.to_string();
        Choice {
            name: value.clone(),
            value,
            effect,
        }
    }

    /// What another value does that the reader typed.
    fn typed(&self, value: &str) -> Result<Effect, ParseError> {
        let actions = match &self.effect {
            Effect::Restart(change) => return change.typed(value).map(Effect::Restart),
            Effect::Act(actions) => actions,
        };
        let actions = actions.iter().map(|action| {
            // It takes the place of this one, at the end of the line.
            let line = action.to_string();
            let begin = line.strip_suffix(&self.value).unwrap_or(&line);
            parse_action(&format!("{begin}{value}"))
        });
        actions.collect::<Result<_, _>>().map(Effect::Act)
    }
}

impl Control {
    fn new(id: ControlId, input: Input) -> Control {
        let text = crate::words::control_text(id);
        Control {
            key: id.key().to_owned(),
            label: text.label.to_owned(),
            title: text.title,
            also: text.also,
            input,
            enabled: true,
            consequence: None,
        }
    }

    fn button(id: ControlId, effect: impl Into<Effect>) -> Control {
        Control::new(id, Input::Button(effect.into()))
    }

    fn field(id: ControlId, value: impl Display, effect: impl Into<Effect>) -> Control {
        Control::new(id, Input::Field(Choice::new(value, effect.into())))
    }

    fn select(id: ControlId, now: String, choices: Vec<Choice>) -> Control {
        Control::new(id, Input::Select { now, choices })
    }

    fn slider<T: Display + Copy>(
        id: ControlId,
        now: String,
        values: &[T],
        effect: impl Fn(T) -> Effect,
    ) -> Control {
        let choice = |&value: &T| Choice::new(value, effect(value));
        let choices = values.iter().map(choice).collect();
        Control::new(id, Input::Slider { now, choices })
    }

    fn only_if(mut self, enabled: bool) -> Control {
        self.enabled = enabled;
        self
    }

    fn with_consequence(mut self, consequence: impl Into<Option<Consequence>>) -> Control {
        self.consequence = consequence.into();
        self
    }

    /// The values that it offers; a button and a checkbox have none.
    pub fn choices(&self) -> &[Choice] {
        match &self.input {
            Input::Button(_) | Input::Checkbox { .. } => &[],
            Input::Field(choice) => std::slice::from_ref(choice),
            Input::Select { choices, .. } | Input::Slider { choices, .. } => choices,
        }
    }

    /// What a value does: one that it offers, or one that the reader typed.
    pub fn effect_of(&self, value: &str) -> Result<Effect, ParseError> {
        let choices = self.choices();
        let offered = choices.iter().find(|choice| choice.value == value);
        match (offered, choices.first(), &self.input) {
            (Some(choice), ..) => Ok(choice.effect.clone()),
            (None, Some(choice), _) => choice.typed(value),
            (None, None, Input::Button(effect) | Input::Checkbox { toggle: effect, .. }) => {
                Ok(effect.clone())
            }
            (None, None, _) => Ok(Effect::Act(Vec::new())),
        }
    }
}

/// The value that all of these have, or [`MIXED`].
fn common<T: ToString>(mut all: impl Iterator<Item = T>) -> String {
    let first = all.next().map_or(String::new(), |first| first.to_string());
    let same = all.all(|other| other.to_string() == first);
    if same { first } else { MIXED.to_owned() }
}

/// Everything that can be done to what is selected. A link's controls are about one
/// direction, both, or all links.
pub fn controls(run: &Run, selection: Selection, scope: Scope) -> Vec<Group> {
    let world = run.world();
    match selection {
        Selection::Nothing => Vec::new(),
        Selection::Server(id) => match world.host(id) {
            Some(host) => server::groups(world, host),
            None => Vec::new(),
        },
        Selection::Message(id) => message::groups(world, id),
        Selection::Link(a, b) => link::groups(world, a, b, scope),
        Selection::Client(id) => client::groups(run, id),
        Selection::Cluster => cluster::groups(run),
    }
}

fn group(topic: Option<Topic>, open: bool, controls: Vec<Control>) -> Group {
    Group {
        topic,
        open,
        controls,
    }
}

fn ids(world: &World) -> impl Iterator<Item = ServerId> + '_ {
    world.hosts().iter().map(raftworks_sim::Host::id)
}

/// The values of a slider with the one that it has now among them, and its place.
pub fn place_among(now: &str, choices: &[Choice]) -> (Vec<String>, usize) {
    let mut values: Vec<String> = choices.iter().map(|choice| choice.value.clone()).collect();
    if let Some(place) = values.iter().position(|value| value == now) {
        return (values, place);
    }
    let after = |value: &String| size_of(value) > size_of(now);
    let place = values.iter().position(after).unwrap_or(values.len());
    values.insert(place, now.to_owned());
    (values, place)
}

/// How large a value is, by the first number in it: enough to put it in its place.
fn size_of(value: &str) -> u64 {
    let start = value.find(|c: char| c.is_ascii_digit());
    let Some(rest) = start.and_then(|start| value.get(start..)) else {
        return 0;
    };
    let end = rest
        .find(|c: char| !c.is_ascii_digit())
        .unwrap_or(rest.len());
    let (digits, unit) = rest.split_at(end);
    let scale = match unit {
        unit if unit.starts_with("ms") => 1_000,
        unit if unit.starts_with("us") => 1,
        unit if unit.starts_with('s') => 1_000_000,
        _ => 1_000,
    };
    digits
        .parse::<u64>()
        .unwrap_or(u64::MAX)
        .saturating_mul(scale)
}
