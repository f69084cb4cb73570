//! View models for the buttons, sliders and other controls that act on the current selection.
//!
//! Each [`Control`] carries its label, its current value, the [`ControlEffect`] of every value it
//! offers, and an optional hint about the [`Consequence`] of the current value. The front end can
//! therefore render controls without knowing anything about Raft. [`controls()`] returns the
//! controls for a selection, and [`options()`] those for the Raft options.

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

/// The value shown when the selected links, disks or clocks have different values.
pub const MIXED: &str = "";

/// A button, checkbox, drop-down, input field or slider.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Control {
    /// Key that identifies the control in the DOM, for tests and style sheets.
    pub key: String,
    /// The visible label.
    pub label: String,
    /// Short description, used as a tooltip.
    pub title: &'static str,
    /// Additional search keywords.
    pub also: &'static str,
    /// The kind of widget, with its values and effects.
    pub input: Input,
    /// Whether the control can be used now. A disabled control is still shown.
    pub enabled: bool,
    /// Hint about the effect of the current value.
    pub consequence: Option<Consequence>,
}

/// The kind of widget that a [`Control`] uses.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Input {
    /// A push button.
    Button(Effect),
    /// A button with a text field. The choice holds the default value, which the user can
    /// overwrite.
    Field(Choice),
    /// A checkbox.
    Checkbox {
        /// Whether the box is checked.
        on: bool,
        /// The effect of clicking it.
        toggle: Effect,
    },
    /// A drop-down list.
    Select {
        /// The current value.
        now: String,
        /// The available values.
        choices: Vec<Choice>,
    },
    /// A slider with preset values. The user can also type any other value.
    Slider {
        /// The current value.
        now: String,
        /// The preset values, in slider order.
        choices: Vec<Choice>,
    },
}

/// A value that a control offers.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Choice {
    /// The value in scenario syntax, as the user would type it, such as `5ms`.
    pub value: String,
    /// The visible label.
    pub name: String,
    /// The effect of choosing this value.
    pub effect: Effect,
}

/// The effect of using a control.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Effect {
    /// Applies these actions to the current run, in order.
    Act(Vec<Action>),
    /// Replays the same seed and actions with a changed setup, as a new branch.
    Restart(SetupChange),
}

/// A group of related controls.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Group {
    /// The group's heading. The primary controls of a selection have none.
    pub topic: Option<Topic>,
    /// Whether the group is expanded by default.
    pub open: bool,
    /// The controls, in display order.
    pub controls: Vec<Control>,
}

/// The heading of a group of controls.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Topic {
    /// Link settings, such as latency and loss.
    Network,
    /// Network partitions.
    Partitions,
    /// Crashes with partial writes, backups and data loss.
    Damage,
    /// Disk faults, disk latency and processing speed.
    Disk,
    /// Clock rate and clock jumps.
    Clock,
    /// The election timers of all servers.
    Timers,
    /// The initial setup, which takes a restart to change.
    Setup,
}

impl Topic {
    /// Returns the key that identifies the topic in the DOM.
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
    /// Returns the equivalent change to the initial setup. Only restarts and changes to a single
    /// Raft option have one.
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
    /// Creates a choice whose label is its value.
    fn new(value: impl Display, effect: Effect) -> Choice {
        let value = value.to_string();
        Choice {
            name: value.clone(),
            value,
            effect,
        }
    }

    /// Returns this choice's effect with its value replaced by one that the user typed.
    fn typed(&self, value: &str) -> Result<Effect, ParseError> {
        let actions = match &self.effect {
            Effect::Restart(change) => return change.typed(value).map(Effect::Restart),
            Effect::Act(actions) => actions,
        };
        let actions = actions.iter().map(|action| {
            // The value ends the action's text form, so replace that suffix and parse it again.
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

    /// Returns the values that the control offers. Buttons and checkboxes have none.
    pub fn choices(&self) -> &[Choice] {
        match &self.input {
            Input::Button(_) | Input::Checkbox { .. } => &[],
            Input::Field(choice) => std::slice::from_ref(choice),
            Input::Select { choices, .. } | Input::Slider { choices, .. } => choices,
        }
    }

    /// Returns the effect of `value`, which is either one of the choices or typed by the user.
    ///
    /// # Errors
    ///
    /// Fails if a typed value is not valid scenario syntax for this control.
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

/// Returns the value that all items share, or [`MIXED`] if they differ.
fn common<T: ToString>(mut all: impl Iterator<Item = T>) -> String {
    let first = all.next().map_or(String::new(), |first| first.to_string());
    let same = all.all(|other| other.to_string() == first);
    if same { first } else { MIXED.to_owned() }
}

/// Returns the controls for `selection`. If a link is selected, `scope` determines which links its
/// settings apply to.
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

/// Returns a slider's values and the index of `current` among them. If `current` is not a preset,
/// it is inserted according to its magnitude.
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

/// Estimates the magnitude of a value from its first number and unit. This is only precise enough
/// for ordering.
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
