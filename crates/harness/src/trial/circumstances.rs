//! Describes the input that caused a failure, and the values that the checker cannot name.

use raftworks_check::ViolationDetail;
use raftworks_fuzz::external::{Failure, FailureKind};
use raftworks_scenario::ScenarioWorld;
use raftworks_sim::external::{Input, MessageInfo, Output, StalledThread};

use super::{Life, outputs};

/// The number of inputs of one event that are listed.
const MAX_INPUTS: usize = 3;

/// The number of pauses of threads that are listed.
const MAX_STALLS: usize = 5;

/// Returns sentences about `failure`, which has ended the run of `world`.
pub(super) fn describe(world: &ScenarioWorld, lives: &[Life], failure: &Failure) -> Vec<String> {
    let mut sentences = last_step(world, lives, failure);
    sentences.extend(pauses(world));
    sentences
}

/// Lists the pauses near the failure. A race on one server may first show on another, so all count.
fn pauses(world: &ScenarioWorld) -> Vec<String> {
    let count = world.stalls().count();
    let mut sentences = Vec::new();
    if count > MAX_STALLS {
        sentences.push(format!(
            "The {MAX_STALLS} of {count} pauses that end nearest to the failure:"
        ));
    }
    for stall in StalledThread::nearest(world.stalls(), world.now(), MAX_STALLS) {
        sentences.push(format!("At {:.3} s, {stall}.", stall.time.0 as f64 / 1e6));
    }
    sentences
}

fn last_step(world: &ScenarioWorld, lives: &[Life], failure: &Failure) -> Vec<String> {
    if !matches!(
        failure.kind,
        FailureKind::Violation(_) | FailureKind::Panic(_)
    ) {
        return Vec::new();
    }
    let inputs = world.hosts().iter().filter_map(|host| {
        let inputs = host.node().external()?.inputs_in(failure.event);
        let mut texts: Vec<String> = inputs.iter().take(MAX_INPUTS).map(input_text).collect();
        if inputs.len() > MAX_INPUTS {
            texts.push(format!("{} more", inputs.len() - MAX_INPUTS));
        }
        (!texts.is_empty()).then(|| format!("Input of S{}: {}", host.id(), texts.join(", then ")))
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
    let writes = world.hosts().iter().filter_map(|host| {
        let has_acted = !host.node().external()?.inputs_in(failure.event).is_empty();
        if !has_acted || !world.capabilities()?.stalls {
            return None;
        }
        overlapping_writes(lives.iter().rfind(|life| life.setup.id == host.id().0)?)
    });
    inputs.chain(conflict).chain(writes).collect()
}

/// Reports a disk write in the last step of `life` that began before the previous one had finished.
/// A thread that waits for the disk can lose a race without any pause.
fn overlapping_writes(life: &Life) -> Option<String> {
    let flush_token = |step| {
        outputs(step).iter().rev().find_map(|output| match output {
            Output::Flush(token) => Some(*token),
            _ => None,
        })
    };
    let (last, earlier) = life.steps.split_last()?;
    flush_token(last)?;
    let previous = earlier
        .iter()
        .rposition(|step| flush_token(step).is_some())?;
    let finished = flush_token(&earlier[previous]).map(Input::Flushed);
    if life.steps[previous + 1..]
        .iter()
        .any(|step| step.input == finished)
    {
        return None;
    }
    let cause = earlier[previous]
        .input
        .as_ref()?
        .map_message(|_| MessageInfo::Other);
    Some(format!(
        "S{} began a disk write while the one for an earlier input ({}) was in progress.",
        life.setup.id,
        input_text(&cause)
    ))
}

fn input_text(input: &Input<MessageInfo>) -> String {
    match input {
        Input::Message {
            from,
            message: MessageInfo::Other,
        } => format!("a message from S{from}"),
        Input::Message { from, message } => format!("{message:?} from S{from}"),
        Input::Stall(stall) if stall.duration_us == 0 => "the end of all pauses".to_owned(),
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
        Some(&(other, command)) => format!("{}, as on S{other}", name(command)),
        None => actual.map(|_| name(None))?,
    };
    Some(format!("Expected {expected}, but got {}.", name(actual)))
}
