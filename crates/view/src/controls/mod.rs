//! Builds the view models for the playground's buttons, sliders and other controls. The controls
//! act on whatever the user has selected, such as a server, a link or a message.
//!
//! Each [`Control`] carries its label, its current value and the [`ControlEffect`] of every value it
//! offers. The front end can therefore render controls without knowing anything about Raft.
//! [`controls()`] returns the controls for a selection, and [`options()`] those for the Raft options.
//!
//! - `server`, `link`, `message`, `client`, `cluster`: the controls for each kind of selection.
//! - `options`, `setup`, `rule_switches`: Raft options, the initial setup, and rules that can be
//!   disabled.
//! - `id`, `labels`: the identifier and the text of each control.

mod client;
mod cluster;
mod id;
pub mod labels;
mod link;
mod message;
mod options;
pub mod rule_switches;
mod server;
mod setup;
#[cfg(test)]
mod tests;

use std::fmt::Display;

pub use id::ControlId;
pub use link::{LINK_SCOPES, LatencyModel, LinkScope};
pub use options::{OptionGroup, OptionView, options};
use raftworks_scenario::{ParseError, Run, ScenarioWorld, parse_action};
use raftworks_sim::{Action, ServerId};
pub use server::{DISK_CONDITIONS, DiskCondition};
pub use setup::SetupChange;

use crate::selection::Selection;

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
    pub keywords: &'static str,
    /// The kind of widget, with its values and effects.
    pub input: ControlInput,
    /// Whether the control can be used now. A disabled control is still shown.
    pub enabled: bool,
}

/// The kind of widget that a [`Control`] uses.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ControlInput {
    /// A push button.
    Button(ControlEffect),
    /// A button with a text field. The choice holds the default value, which the user can
    /// overwrite.
    Field(ControlChoice),
    /// A checkbox.
    Checkbox {
        /// Whether the box is checked.
        on: bool,
        /// The effect of clicking it.
        toggle: ControlEffect,
    },
    /// A drop-down list.
    Select {
        /// The current value.
        current: String,
        /// The available values.
        choices: Vec<ControlChoice>,
    },
    /// A slider with preset values. The user can also type any other value.
    Slider {
        /// The current value.
        current: String,
        /// The preset values, in slider order.
        choices: Vec<ControlChoice>,
    },
}

/// A value that a control offers.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ControlChoice {
    /// The value in scenario syntax, as the user would type it, such as `5ms`.
    pub value: String,
    /// The visible label.
    pub name: String,
    /// The effect of choosing this value.
    pub effect: ControlEffect,
}

/// The effect of using a control.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ControlEffect {
    /// Applies these actions to the current run, in order.
    Act(Vec<Action>),
    /// Replays the same seed and actions with a changed setup, as a new branch.
    Restart(SetupChange),
}

/// A group of related controls.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ControlGroup {
    /// The group's heading. The primary controls of a selection have none.
    pub topic: Option<ControlTopic>,
    /// Whether the group is expanded by default.
    pub expanded: bool,
    /// The controls, in display order.
    pub controls: Vec<Control>,
}

/// The heading of a group of controls.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ControlTopic {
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

impl ControlTopic {
    /// Returns the key that identifies the topic in the DOM.
    pub fn key(self) -> &'static str {
        match self {
            ControlTopic::Network => "network",
            ControlTopic::Partitions => "partitions",
            ControlTopic::Damage => "damage",
            ControlTopic::Disk => "disk",
            ControlTopic::Clock => "clock",
            ControlTopic::Timers => "timers",
            ControlTopic::Setup => "setup",
        }
    }
}

impl ControlEffect {
    /// Returns the equivalent change to the initial setup. Only restarts and changes to a single
    /// Raft option have one.
    pub fn as_setup_change(&self) -> Option<SetupChange> {
        match self {
            ControlEffect::Restart(change) => Some(*change),
            ControlEffect::Act(actions) => match actions.as_slice() {
                [Action::Switch(setting)] => Some(SetupChange::Setting(*setting)),
                _ => None,
            },
        }
    }
}

impl From<Action> for ControlEffect {
    fn from(action: Action) -> ControlEffect {
        ControlEffect::Act(vec![action])
    }
}

impl ControlChoice {
    /// Creates a choice whose label is its value.
    fn new(value: impl Display, effect: ControlEffect) -> ControlChoice {
        let value = value.to_string();
        ControlChoice {
            name: value.clone(),
            value,
            effect,
        }
    }

    /// Returns this choice's effect with its value replaced by one that the user typed.
    fn effect_of_typed(&self, value: &str) -> Result<ControlEffect, ParseError> {
        let actions = match &self.effect {
            ControlEffect::Restart(change) => {
                return change.with_typed_value(value).map(ControlEffect::Restart);
            }
            ControlEffect::Act(actions) => actions,
        };
        let actions = actions.iter().map(|action| {
            // The value ends the action's text form, so replace that suffix and parse it again.
            let line = action.to_string();
            let prefix = line.strip_suffix(&self.value).unwrap_or(&line);
            parse_action(&format!("{prefix}{value}"))
        });
        actions.collect::<Result<_, _>>().map(ControlEffect::Act)
    }
}

impl Control {
    fn new(id: ControlId, input: ControlInput) -> Control {
        let text = labels::control_text(id);
        Control {
            key: id.key().to_owned(),
            label: text.label.to_owned(),
            title: text.title,
            keywords: text.keywords,
            input,
            enabled: true,
        }
    }

    fn button(id: ControlId, effect: impl Into<ControlEffect>) -> Control {
        Control::new(id, ControlInput::Button(effect.into()))
    }

    fn field(id: ControlId, value: impl Display, effect: impl Into<ControlEffect>) -> Control {
        Control::new(
            id,
            ControlInput::Field(ControlChoice::new(value, effect.into())),
        )
    }

    fn select(id: ControlId, current: String, choices: Vec<ControlChoice>) -> Control {
        Control::new(id, ControlInput::Select { current, choices })
    }

    fn slider<T: Display + Copy>(
        id: ControlId,
        current: String,
        values: &[T],
        effect: impl Fn(T) -> ControlEffect,
    ) -> Control {
        let choice = |&value: &T| ControlChoice::new(value, effect(value));
        let choices = values.iter().map(choice).collect();
        Control::new(id, ControlInput::Slider { current, choices })
    }

    fn enabled_if(mut self, enabled: bool) -> Control {
        self.enabled = enabled;
        self
    }

    /// Returns whether the external servers of `world` support all of the control's effects.
    fn is_supported(&self, world: &ScenarioWorld) -> bool {
        let is_supported = |effect: &ControlEffect| match effect {
            ControlEffect::Act(actions) => actions.iter().all(|action| world.supports(action)),
            ControlEffect::Restart(_) => false,
        };
        match &self.input {
            ControlInput::Button(effect) | ControlInput::Checkbox { toggle: effect, .. } => {
                is_supported(effect)
            }
            _ => self
                .choices()
                .iter()
                .all(|choice| is_supported(&choice.effect)),
        }
    }

    /// Returns the values that the control offers. Buttons and checkboxes have none.
    pub fn choices(&self) -> &[ControlChoice] {
        match &self.input {
            ControlInput::Button(_) | ControlInput::Checkbox { .. } => &[],
            ControlInput::Field(choice) => std::slice::from_ref(choice),
            ControlInput::Select { choices, .. } | ControlInput::Slider { choices, .. } => choices,
        }
    }

    /// Returns the effect of `value`, which is either one of the choices or typed by the user.
    ///
    /// # Errors
    ///
    /// Fails if a typed value is not valid scenario syntax for this control.
    pub fn effect_of(&self, value: &str) -> Result<ControlEffect, ParseError> {
        let choices = self.choices();
        let offered = choices.iter().find(|choice| choice.value == value);
        match (offered, choices.first(), &self.input) {
            (Some(choice), ..) => Ok(choice.effect.clone()),
            (None, Some(choice), _) => choice.effect_of_typed(value),
            (
                None,
                None,
                ControlInput::Button(effect) | ControlInput::Checkbox { toggle: effect, .. },
            ) => Ok(effect.clone()),
            (None, None, _) => Ok(ControlEffect::Act(Vec::new())),
        }
    }
}

/// Returns the value that all items share, or [`MIXED`] if they differ.
fn common_value<T: ToString>(mut values: impl Iterator<Item = T>) -> String {
    let first = values
        .next()
        .map_or(String::new(), |first| first.to_string());
    let same = values.all(|other| other.to_string() == first);
    if same { first } else { MIXED.to_owned() }
}

/// Returns the controls for `selection`. If a link is selected, `scope` determines which links its
/// settings apply to.
pub fn controls(run: &Run, selection: Selection, scope: LinkScope) -> Vec<ControlGroup> {
    let world = run.world();
    let mut groups = match selection {
        _ if world.is_recording() => Vec::new(),
        Selection::Nothing => Vec::new(),
        Selection::Server(id) => match world.host(id) {
            Some(host) => server::groups(world, host),
            None => Vec::new(),
        },
        Selection::Message(id) => message::groups(world, id),
        Selection::Link(a, b) => link::groups(world, a, b, scope),
        Selection::Client(id) => client::groups(run, id),
        Selection::Cluster => cluster::groups(run),
    };
    if world.is_live_external() {
        groups.retain_mut(|group| {
            group.controls.retain(|control| control.is_supported(world));
            !group.controls.is_empty()
        });
    }
    groups
}

fn group(topic: Option<ControlTopic>, expanded: bool, controls: Vec<Control>) -> ControlGroup {
    ControlGroup {
        topic,
        expanded,
        controls,
    }
}

fn server_ids(world: &ScenarioWorld) -> impl Iterator<Item = ServerId> + '_ {
    world.hosts().iter().map(raftworks_sim::Host::id)
}

/// Returns a slider's values and the index of `current` among them. If `current` is not a preset,
/// it is inserted according to its magnitude.
pub fn slider_values(current: &str, choices: &[ControlChoice]) -> (Vec<String>, usize) {
    let mut values: Vec<String> = choices.iter().map(|choice| choice.value.clone()).collect();
    if let Some(index) = values.iter().position(|value| value == current) {
        return (values, index);
    }
    // The sliders for limits start with "off", and then descend.
    let descends = matches!(&values[..], [.., a, b] if magnitude(a) > magnitude(b));
    let after = |value: &String| {
        if descends {
            (1..magnitude(current)).contains(&magnitude(value))
        } else {
            magnitude(value) > magnitude(current)
        }
    };
    let index = values.iter().position(after).unwrap_or(values.len());
    values.insert(index, current.to_owned());
    (values, index)
}

/// Estimates the magnitude of a value from its first number and unit. This is only precise enough
/// for ordering.
fn magnitude(value: &str) -> u64 {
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
