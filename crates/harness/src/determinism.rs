//! Compares two runs of one scenario, and finds the first input at which they differ.
//!
//! The runs are compared [`Life`] by life: the steps of one server from a start to the next crash.

use raftworks_sim::external::{StepResult, TapeStep};
use raftworks_sim::notation::DisplayMicros;

use crate::layout::shorten;
use crate::trial::{Life, Trial};

const USUAL_CAUSES: &str = "The usual causes are iteration over a hash map or set, a random number \
    generator that is not seeded from the setup, the system clock, threads, and state that is \
    shared between servers or runs.";

struct Divergence {
    time_us: u64,
    /// A sentence with a leading space, to follow the first sentence of the explanation.
    description: String,
}

/// Explains how two runs of the same scenario and seed differ, if they do.
pub(crate) fn difference(first: &Trial, second: &Trial) -> Option<String> {
    let key = |life: &Life| (life.setup.id, life.setup.incarnation);
    let mut pairs = Vec::new();
    for ours in &first.lives {
        if let Some(theirs) = second.lives.iter().find(|life| key(life) == key(ours)) {
            pairs.push((ours, theirs));
        }
    }

    if first.result.digest == second.result.digest
        && pairs
            .iter()
            .all(|(ours, theirs)| behave_alike(ours, theirs))
    {
        return None;
    }

    // Later differences are usually consequences of the earliest one. There is no step to name if
    // the runs differ only in their inputs or lengths.
    let earliest = pairs
        .iter()
        .filter_map(|(ours, theirs)| first_divergence(ours, theirs))
        .min_by_key(|divergence| divergence.time_us)
        .map_or(String::new(), |divergence| divergence.description);
    Some(format!(
        "Two runs with the same seed differ.{earliest}\n{USUAL_CAUSES}"
    ))
}

/// Returns whether each step has the same effect in both lives. The text of a message or an error
/// may vary without any effect, so it only serves to locate a known difference.
fn behave_alike(ours: &Life, theirs: &Life) -> bool {
    ours.steps.iter().zip(&theirs.steps).all(|(ours, theirs)| {
        match (&ours.result, &theirs.result) {
            (Ok(ours), Ok(theirs)) => ours.is_like(theirs),
            (Err(ours), Err(theirs)) => ours.kind == theirs.kind,
            _ => false,
        }
    })
}

/// Returns the first step whose result differs. Returns `None` if an input differs first, because
/// the cause is then outside this life.
fn first_divergence(ours: &Life, theirs: &Life) -> Option<Divergence> {
    let timed_input = |step: &TapeStep| format!("{} {:?}", step.now_us, step.input);
    for (number, (step, other)) in ours.steps.iter().zip(&theirs.steps).enumerate() {
        if timed_input(step) != timed_input(other) {
            return None;
        }
        let Some([first, second]) = different_parts(step, other) else {
            continue;
        };

        let occasion = match &step.input {
            None => "when it starts".to_owned(),
            Some(input) => format!("for input {number}, {}", shorten(&format!("{input:?}"))),
        };
        let description = format!(
            " The first difference is on server {} at {}, {occasion}:\n  \
             first run:  {}\n  second run: {}",
            ours.setup.id,
            DisplayMicros(step.now_us),
            shorten(&first),
            shorten(&second)
        );
        return Some(Divergence {
            time_us: step.now_us,
            description,
        });
    }
    None
}

/// Returns the first output or report in which the results of two steps differ.
fn different_parts(ours: &TapeStep, theirs: &TapeStep) -> Option<[String; 2]> {
    let [ours, theirs] = [ours, theirs].map(|step| match &step.result {
        Ok(result) => parts(result),
        Err(error) => vec![error.to_string()],
    });

    let longest = ours.len().max(theirs.len());
    let index = (0..longest).find(|&index| ours.get(index) != theirs.get(index))?;
    Some([ours, theirs].map(|parts| {
        parts
            .into_iter()
            .nth(index)
            .unwrap_or_else(|| "nothing more".to_owned())
    }))
}

fn parts(result: &StepResult) -> Vec<String> {
    let outputs = result.outputs.iter().map(|output| format!("{output:?}"));
    let status = result.status.iter().map(|status| format!("{status:?}"));
    let log = result.log.iter().map(|change| format!("{change:?}"));
    outputs.chain(status).chain(log).collect()
}
