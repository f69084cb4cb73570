//! Describes the input that caused a failure, and the values that the checker cannot name.

use raftworks_check::ViolationDetail;
use raftworks_fuzz::external::{Failure, FailureKind};
use raftworks_scenario::ScenarioWorld;
use raftworks_sim::external::{Input, MessageInfo, Output};

use super::{Life, outputs};

/// The number of inputs of one event that are listed.
const MAX_INPUTS: usize = 3;

/// The number of the latest pauses of threads that are listed.
const MAX_STALLS: usize = 5;

/// Returns sentences about `failure`, which has ended the run of `world`.
pub(super) fn describe(world: &ScenarioWorld, lives: &[Life], failure: &Failure) -> Vec<String> {
    let mut sentences = last_step(world, lives, failure);
    sentences.extend(pauses(world, failure));
    sentences
}

/// Lists the pauses that ended last. If one server's step has caused the failure, only its own count.
fn pauses(world: &ScenarioWorld, failure: &Failure) -> Vec<String> {
    let has_acted = |server| {
        let node = world.host(server).and_then(|host| host.node().external());
        node.is_some_and(|node| !node.inputs_in(failure.event).is_empty())
    };
    let is_immediate = is_immediate(failure);
    let mut stalls: Vec<_> = world
        .stalls()
        .filter(|stall| !is_immediate || has_acted(stall.server))
        .collect();
    stalls.sort_by_key(|stall| stall.time.after_us(stall.duration_us));
    let earlier = stalls.len().saturating_sub(MAX_STALLS);
    let mut sentences = Vec::new();
    if earlier > 0 {
        let count = stalls.len();
        sentences.push(format!("The last {MAX_STALLS} of {count} pauses:"));
    }
    for stall in &stalls[earlier..] {
        sentences.push(format!("At {:.3} s, {stall}.", stall.time.0 as f64 / 1e6));
    }
    sentences
}

/// Returns whether the last event has caused `failure`, and not the lack of some event.
fn is_immediate(failure: &Failure) -> bool {
    matches!(
        failure.kind,
        FailureKind::Violation(_) | FailureKind::Panic(_)
    )
}

fn last_step(world: &ScenarioWorld, lives: &[Life], failure: &Failure) -> Vec<String> {
    if !is_immediate(failure) {
        return Vec::new();
    }
    let inputs = world.hosts().iter().filter_map(|host| {
        let inputs = host.node().external()?.inputs_in(failure.event);
        let mut texts: Vec<String> = inputs.iter().take(MAX_INPUTS).map(input_text).collect();
        if inputs.len() > MAX_INPUTS {
            texts.push(format!("{} more", inputs.len() - MAX_INPUTS));
        }
        (!texts.is_empty())
            .then(|| format!("Input of server {}: {}", host.id(), texts.join(", then ")))
    });
    let conflict = world
        .violations()
        .iter()
        .find_map(|violation| match violation.detail {
            ViolationDetail::AppliedDifferently { server, index }
                if violation.detail.to_string() == failure.detail =>
            {
                applied_commands(lives, server.0, index.0)
            }
            _ => None,
        });
    inputs.chain(conflict).collect()
}

fn input_text(input: &Input<MessageInfo>) -> String {
    match input {
        Input::Message {
            from,
            message: MessageInfo::Other,
        } => format!("a message from server {from}"),
        Input::Message { from, message } => format!("{message:?} from server {from}"),
        _ => format!("{input:?}"),
    }
}

/// Compares the last command that `server` has applied at `index` with a different one.
fn applied_commands(lives: &[Life], server: u64, index: u64) -> Option<String> {
    let mut applied = Vec::new();
    for life in lives {
        for output in life.steps.iter().flat_map(outputs) {
            match *output {
                Output::Apply { index: at, command } if at == index => {
                    applied.push((life.setup.id, command));
                }
                _ => {}
            }
        }
    }
    let &(_, actual) = applied.iter().rfind(|(id, _)| *id == server)?;
    let name = |command: Option<u64>| {
        command.map_or("no command".to_owned(), |number| {
            format!("command {number}")
        })
    };
    // A node need not pass on an entry without a command.
    let expected = match applied.iter().find(|(_, command)| *command != actual) {
        Some(&(other, command)) => format!("{}, as on server {other}", name(command)),
        None => actual.map(|_| name(None))?,
    };
    Some(format!("Expected {expected}, but got {}.", name(actual)))
}
