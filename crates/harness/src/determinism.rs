//! Compares two runs of one scenario, and finds the first input at which they differ.

use std::fmt::Write as _;

use raftworks_sim::external::{StepResult, TapeStep};
use raftworks_sim::notation::DisplayMicros;

use crate::layout::shorten;
use crate::trial::{Life, Trial};

const USUAL_CAUSES: &str = "The usual causes are iteration over a hash map or set, a random number \
    generator that is not seeded from the setup, the system clock, threads, and state that is \
    shared between servers or runs.";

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
    // Later differences are usually consequences of the earliest one.
    let differences = pairs
        .iter()
        .filter_map(|(ours, theirs)| first_difference(ours, theirs));
    let earliest = differences.min_by_key(|(time_us, _)| *time_us);
    let place = earliest.map_or(String::new(), |(_, text)| text);
    Some(format!(
        "Two runs with the same seed differ.{place}\n{USUAL_CAUSES}"
    ))
}

/// Returns whether each step has the same effect in both lives. The text of a message or an error
/// may vary without any effect, so it only serves to locate a known difference.
fn behave_alike(ours: &Life, theirs: &Life) -> bool {
    let mut steps = ours.steps.iter().zip(&theirs.steps);
    steps.all(|(ours, theirs)| match (&ours.result, &theirs.result) {
        (Ok(ours), Ok(theirs)) => ours.is_like(theirs),
        (Err(ours), Err(theirs)) => ours.kind == theirs.kind,
        _ => false,
    })
}

/// Returns the time and a description of the first step that differs, unless its input differs too,
/// which means that the cause is on another server.
fn first_difference(ours: &Life, theirs: &Life) -> Option<(u64, String)> {
    let input = |step: &TapeStep| format!("{} {:?}", step.now_us, step.input);
    let pairs = ours.steps.iter().zip(&theirs.steps).enumerate();
    let mut pairs = pairs.take_while(|(_, (ours, theirs))| input(ours) == input(theirs));
    let (number, step, [a, b]) = pairs.find_map(|(number, (ours, theirs))| {
        Some((number, ours, different_parts(ours, theirs)?))
    })?;
    let mut text = format!(" The first difference is on server {}", ours.setup.id);
    _ = write!(text, " at {}, ", DisplayMicros(step.now_us));
    _ = match &step.input {
        None => write!(text, "when it starts:"),
        Some(input) => write!(
            text,
            "for input {number}, {}:",
            shorten(&format!("{input:?}"))
        ),
    };
    _ = write!(
        text,
        "\n  first run:  {}\n  second run: {}",
        shorten(&a),
        shorten(&b)
    );
    Some((step.now_us, text))
}

/// Returns the first output or report in which the results of two steps differ.
fn different_parts(ours: &TapeStep, theirs: &TapeStep) -> Option<[String; 2]> {
    let [ours, theirs] = [ours, theirs].map(|step| match &step.result {
        Ok(result) => parts(result),
        Err(error) => vec![error.to_string()],
    });
    let index =
        (0..ours.len().max(theirs.len())).find(|&index| ours.get(index) != theirs.get(index))?;
    let part = |parts: Vec<String>| parts.into_iter().nth(index);
    Some([ours, theirs].map(|parts| part(parts).unwrap_or_else(|| "nothing more".to_owned())))
}

fn parts(result: &StepResult) -> Vec<String> {
    let outputs = result.outputs.iter().map(|output| format!("{output:?}"));
    let status = result.status.iter().map(|status| format!("{status:?}"));
    let log = result.log.iter().map(|change| format!("{change:?}"));
    outputs.chain(status).chain(log).collect()
}
