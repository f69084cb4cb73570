//! View model of the CRDT lab, which shows Raft and CRDTs side by side as they handle the same
//! requests.
//!
//! The comparison is computed once for the whole run, and [`view`] presents it as of a given time.
//! Every pair of values holds Raft first and CRDTs second.

mod picture;
mod verdicts;

use std::collections::BTreeSet;
use std::sync::Arc;

pub use crate::crdt::comparison::{App, Outcome};
use crate::crdt::comparison::{Counts, Cut, Shown, play};
use raftworks_sim::{ClientId, Run, ServerId, Time};

pub use picture::draw;
pub use verdicts::conflicts;

use crate::crdt::words::{self, AppWords};
use crate::t;
use raftworks_view::narration::reading_ms;
use raftworks_view::pace::APPLICATION_PLAYBACK_S;
use raftworks_view::words::situations::{capital, number};

/// The applications in display order, starting with one that needs Raft and one that does not.
pub const ORDER: [App; 6] = [
    App::Bank,
    App::Likes,
    App::Name,
    App::Seats,
    App::Cart,
    App::Configuration,
];

/// Everything that the CRDT lab displays at one point in time.
#[derive(Clone, PartialEq, Debug)]
pub struct WorldsView {
    /// Short description of the application.
    pub app: &'static str,
    /// The caption's headline, which summarizes the run so far.
    pub headline: &'static str,
    /// The rest of the caption: an explanation, or what happens next.
    pub more: String,
    /// The current state: the responses on each side of the partition, and the value that the
    /// servers agree on.
    pub rows: Vec<Row>,
    /// The final consistency and latency results.
    pub verdicts: Vec<Row>,
    /// Descriptions of the conflicts that the CRDT run ends with.
    pub conflicts: Vec<String>,
    /// The data for drawing each system.
    pub worlds: [WorldView; 2],
    /// Whether the network is currently partitioned.
    pub is_cut: bool,
    /// Whether every side of the partition has had a request accepted by the CRDTs, so that nothing
    /// new happens until it heals.
    pub is_told: bool,
    /// Whether the demonstration has finished.
    pub is_over: bool,
    /// The application to suggest next, and the label of its button.
    pub next: (App, &'static str),
}

/// A table row that compares the two systems.
#[derive(Clone, PartialEq, Debug)]
pub struct Row {
    /// The row's label.
    pub name: String,
    /// The values for Raft and for CRDTs.
    pub cells: [Fact; 2],
}

/// A displayed value that can be flagged as a violation.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Fact {
    /// The localized text.
    pub text: String,
    /// Whether the value violates the application's invariant.
    pub is_bad: bool,
}

/// The state of one system at one point in time.
#[derive(Clone, PartialEq, Debug)]
pub struct WorldView {
    /// The localized name of the system.
    pub name: &'static str,
    /// Each server's value, grouped by side of the partition.
    pub sides: Vec<Vec<Fact>>,
    /// A summary of the responses on each side of the partition.
    pub told: Vec<Fact>,
}

/// The phase of the demonstration, which selects the caption.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Stage {
    Before,
    Cut,
    /// Both sides of the partition have sent requests, which is where the systems diverge.
    Asked,
    Mended,
    After,
}

/// Limits on the size of a run, because the UI is blocked while the comparison is computed.
const MOST_EVENTS: u64 = 100_000;
const MOST_REQUESTS: usize = 500;

/// Replays `run` on both systems. Returns `None` if its scenario has no application or it is too
/// large to compute without freezing the UI.
pub fn outcome(run: &Run) -> Option<Outcome> {
    let (app, until) = (App::of(run.scenario())?, run.scenario().until);
    let again = Run::replay(
        Arc::clone(run.scenario()),
        run.seed(),
        run.actions().to_vec(),
    );
    let mut trial = again.fork();
    while trial.next_event_by(until).is_some() {
        if trial.moment() > MOST_EVENTS {
            return None;
        }
    }
    (trial.world().history().records().count() <= MOST_REQUESTS).then(|| play(app, again))
}

/// Builds the view of `comparison` at time `now`.
pub fn view(outcome: &Outcome, now: Time) -> WorldsView {
    let place = place_of(outcome.app);
    let (app, next) = (&words::app_words(outcome.app), (place + 1) % ORDER.len());
    let stage = stage(outcome, now);
    let (headline, more) = sentence(outcome, stage);
    let (counts, is_cut_now) = (outcome.counts_by(now), is_cut(outcome.cut.as_ref(), now));
    let told = |side: usize, world: usize| {
        let counts = counts.get(side).map(|(_, counts)| counts[world]);
        Fact {
            text: told(app, counts.unwrap_or_default(), is_cut_now),
            is_bad: has_conflict(outcome, world, now, side_of(outcome.cut.as_ref(), side)),
        }
    };
    let sides = outcome.cut.iter().flat_map(|cut| &cut.sides).enumerate();
    let row = |(side, servers): (usize, &Vec<ServerId>)| Row {
        name: capital(&match servers.len() {
            1 => t!("crdt-side-of-one").to_owned(),
            count => t!("crdt-side", count = number(count)),
        }),
        cells: [told(side, 0), told(side, 1)],
    };
    let mut rows: Vec<Row> = sides.map(row).collect();
    let agreed = [0, 1].map(|world| agreed(outcome, world, now));
    let do_all_agree = agreed.iter().all(Option::is_some);
    let not_yet = Fact {
        text: t!("crdt-not-yet").to_owned(),
        is_bad: false,
    };
    rows.push(Row {
        name: t!("crdt-agree-on").to_owned(),
        cells: agreed.map(|fact| fact.unwrap_or_else(|| not_yet.clone())),
    });
    WorldsView {
        app: app.is,
        headline,
        more,
        rows,
        verdicts: verdicts::rows(outcome),
        conflicts: conflicts(outcome),
        worlds: [(0, t!("crdt-with-raft")), (1, t!("crdt-without"))].map(|(world, name)| {
            WorldView {
                name,
                sides: sides_of(outcome)
                    .iter()
                    .map(|side| servers(outcome, world, now, side))
                    .collect(),
                told: (0..counts.len()).map(|side| told(side, world)).collect(),
            }
        }),
        is_cut: is_cut_now,
        is_told: stage == Stage::Asked,
        // While clients keep sending requests, some server always lags. Wait until all agree,
        // unless they never converge.
        is_over: stage == Stage::After
            && now >= end(outcome)
            && (do_all_agree || !have_converged(outcome)),
        next: if headline == t!("crdt-in-time") {
            (outcome.app, t!("crdt-again"))
        } else {
            (ORDER[next], words::app_words(ORDER[next]).go)
        },
    }
}

/// Returns the headline and explanation for `stage`. Application-specific captions are used only if
/// the run matches what they describe.
fn sentence(outcome: &Outcome, stage: Stage) -> (&'static str, String) {
    let (app, without) = (words::app_words(outcome.app), &outcome.verdicts[1]);
    let askers: Vec<u32> = outcome.courses[1]
        .requests
        .iter()
        .map(|it| it.wish.client.0)
        .collect();
    let sides = sides_of(outcome);
    let are_rivals = app.gets.is_some() && askers.starts_with(&[1, 2]);
    let is_usual = sides.len() == 2 && (are_rivals || app.gets.is_none() && !askers.is_empty());
    let shows_it = is_usual
        && if are_rivals {
            askers.len() == 2 && !without.rule_held
        } else {
            without.rule_held
        };
    let (headline, more) = match stage {
        Stage::Before if is_usual => {
            return (
                app.before,
                t!(
                    "crdt-soon",
                    count = sides[0].len(),
                    other_count = sides[1].len()
                ),
            );
        }
        Stage::Before => (t!("crdt-same-requests"), t!("crdt-the-difference")),
        Stage::Asked if shows_it => (app.during, t!("crdt-the-difference")),
        Stage::Cut | Stage::Asked => (t!("crdt-is-cut"), t!("crdt-the-difference")),
        Stage::Mended => (t!("crdt-is-mended"), t!("crdt-the-difference")),
        Stage::After if !without.converged && without.conflicts.is_empty() => {
            (t!("crdt-not-equal"), t!("crdt-the-difference"))
        }
        Stage::After if shows_it && without.converged => (app.after, app.lesson),
        Stage::After if !without.rule_held => {
            let first = conflicts(outcome).into_iter().next();
            return (t!("crdt-rule-broken"), first.unwrap_or_default());
        }
        Stage::After if is_usual => (t!("crdt-in-time"), t!("crdt-nothing-lost")),
        Stage::After => (t!("crdt-rule-held"), t!("crdt-nothing-lost")),
    };
    (headline, more.to_owned())
}

/// Returns each caption's start time in microseconds, and the time needed to read its new text in
/// milliseconds.
pub fn cues(outcome: &Outcome) -> Vec<(u64, f64)> {
    let cut = outcome.cut.iter().flat_map(|cut| {
        let read = cut.from.after_us(passed_us(outcome.until, CUT_S));
        [Some(cut.from), Some(read), cut.until]
    });
    let answers = outcome.courses[1].requests.iter().map(|it| it.told_at);
    let mut times: BTreeSet<Time> = cut.chain(answers).flatten().collect();
    times.extend([Time(0), decided_at(outcome)]);
    let (mut cues, mut before) = (Vec::new(), ("", String::new()));
    for time in times {
        let said = sentence(outcome, stage(outcome, time));
        if said != before {
            let more = if said.1 == before.1 { "" } else { &said.1 };
            cues.push((time.0, reading_ms(&[said.0, more].join(" "))));
            before = said;
        }
    }
    cues
}

/// Returns the servers on each side of the partition, or one group of all servers if there is no
/// partition.
fn sides_of(outcome: &Outcome) -> Vec<Vec<ServerId>> {
    let last = outcome.courses[1].shown.iter().map(|it| it.1.0).max();
    let all = || vec![(1..=last.unwrap_or(0)).map(ServerId).collect()];
    outcome
        .cut
        .as_ref()
        .map_or_else(all, |cut| cut.sides.clone())
}

fn have_converged(outcome: &Outcome) -> bool {
    outcome.verdicts.iter().all(|it| it.converged)
}

fn place_of(app: App) -> usize {
    ORDER.iter().position(|other| *other == app).unwrap_or(0)
}

/// Minimum real time for which the caption about the partition is shown.
const CUT_S: u64 = 2;
/// Real time for which the last caption is shown before playback stops.
const LAST_S: u64 = 4;

/// Converts `seconds` of playback into simulated microseconds, for a scenario that ends at `until`.
fn passed_us(until: Time, seconds: u64) -> u64 {
    until.0 * seconds / APPLICATION_PLAYBACK_S
}

/// Returns the earliest time at which the final result is known.
fn decided_at(outcome: &Outcome) -> Time {
    let [with_raft, without] = &outcome.courses;
    let agreed = with_raft.agreed_at.zip(without.agreed_at);
    // If requests can conflict, the result is not known until the last response.
    let may_conflict = words::app_words(outcome.app).gets.is_some();
    let done = without
        .requests
        .iter()
        .filter_map(|it| it.told_at.filter(|_| may_conflict));
    done.fold(agreed.map_or(outcome.until, |(a, b)| a.max(b)), Time::max)
}

fn end(outcome: &Outcome) -> Time {
    decided_at(outcome).after_us(passed_us(outcome.until, LAST_S))
}

fn is_cut(cut: Option<&Cut>, now: Time) -> bool {
    let until = |cut: &Cut| cut.until.unwrap_or(Time(u64::MAX));
    cut.is_some_and(|cut| (cut.from..until(cut)).contains(&now))
}

fn stage(outcome: &Outcome, now: Time) -> Stage {
    if now >= decided_at(outcome) {
        return Stage::After;
    }
    if outcome.cut.as_ref().is_none_or(|cut| now < cut.from) {
        return Stage::Before;
    }
    let counts = outcome.counts_by(now);
    let have_all_asked = counts.iter().all(|(_, [_, without])| without.accepted > 0);
    let is_cut_read = outcome
        .cut
        .as_ref()
        .is_none_or(|cut| now >= cut.from.after_us(passed_us(outcome.until, CUT_S)));
    if have_all_asked && is_cut_read {
        Stage::Asked
    } else if is_cut(outcome.cut.as_ref(), now) {
        Stage::Cut
    } else {
        Stage::Mended
    }
}

/// Returns the servers on the given side of the partition.
fn side_of(cut: Option<&Cut>, side: usize) -> &[ServerId] {
    let side = cut.and_then(|cut| cut.sides.get(side));
    side.map_or(&[], Vec::as_slice)
}

/// Returns whether one of `servers` has executed a conflicting request by `now`.
fn has_conflict(outcome: &Outcome, world: usize, now: Time, servers: &[ServerId]) -> bool {
    let course = &outcome.courses[world];
    let mut conflicts = outcome.verdicts[world].conflicts.iter();
    conflicts.any(|request| {
        let request = &course.requests[*request];
        let is_done = request
            .effect
            .as_ref()
            .is_some_and(|effect| effect.at <= now);
        is_done && servers.contains(&request.near)
    })
}

/// Summarizes the responses on one side of the partition as localized text.
fn told(app: &AppWords, counts: Counts, is_cut: bool) -> String {
    match (counts.waiting, counts.accepted, counts.refused) {
        (0, 0, 0) => t!("crdt-nobody").to_owned(),
        (0, 0, _) => t!("crdt-refused").to_owned(),
        (0, 1, _) if app.gets.is_some() => app.gets.unwrap_or_default().to_owned(),
        (0, done, _) => t!("crdt-answered", count = done),
        (1, ..) if is_cut => t!("crdt-waits").to_owned(),
        (waiting, ..) if is_cut => t!("crdt-wait", count = waiting),
        (1, ..) if counts.refused_late > 0 => t!("crdt-waited-in-vain").to_owned(),
        (1, ..) => t!("crdt-waited").to_owned(),
        (waiting, ..) if counts.refused_late > 0 => t!(
            "crdt-have-waited-in-vain",
            count = waiting,
            refused = counts.refused_late
        ),
        (waiting, ..) => t!("crdt-have-waited", count = waiting),
    }
}

fn servers(outcome: &Outcome, world: usize, now: Time, ids: &[ServerId]) -> Vec<Fact> {
    let course = &outcome.courses[world];
    let (has_ended, sides) = (now >= decided_at(outcome), sides_of(outcome));
    let fact = |id: ServerId| {
        let mut own = sides.iter().filter(|side| side.contains(&id) || has_ended);
        Fact {
            text: course.shown_at(id, now).map(shown).unwrap_or_default(),
            is_bad: own.any(|side| has_conflict(outcome, world, now, side)),
        }
    };
    ids.iter().copied().map(fact).collect()
}

/// Returns the value that all servers display, or `None` if they differ or the network is
/// partitioned.
fn agreed(outcome: &Outcome, world: usize, now: Time) -> Option<Fact> {
    let servers = servers(outcome, world, now, &outcome.verdicts[world].servers);
    let first = servers.first().cloned().unwrap_or_default();
    let is_same = servers.iter().all(|server| server.text == first.text);
    (is_same && !is_cut(outcome.cut.as_ref(), now)).then_some(first)
}

fn person(client: ClientId) -> String {
    // Client 0 is the user, so the named people start at client 1.
    let place = (client.0 as usize).checked_sub(1);
    let people = [t!("crdt-person-first"), t!("crdt-person-second")];
    let person = place.and_then(|place| people.get(place));
    person.map_or_else(|| words::client_name(client.0), |name| (*name).to_owned())
}

fn shown(value: &Shown) -> String {
    match value {
        Shown::Number(number) => number.to_string(),
        Shown::Money(money) => {
            let sign = if *money < 0 { "\u{2212}" } else { "" };
            t!(
                "crdt-money",
                amount = format!("{sign}{}", money.unsigned_abs())
            )
        }
        Shown::Of(clients) => match &clients[..] {
            [] => t!("crdt-nobody").to_owned(),
            [one] => person(*one),
            _ => t!("crdt-both").to_owned(),
        },
    }
}

#[cfg(test)]
mod tests;
