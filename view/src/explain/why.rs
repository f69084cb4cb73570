//! View model for "why" questions, such as why a server was elected. An answer is a chain of
//! causes, each linked to its event.

use raftworks_sim::analysis::causes::{
    CausalFact, CausalQuery, Obstacle, QuorumPurpose, client_queries, cluster_queries, explain,
    server_queries,
};
use raftworks_sim::{ClientId, Run, ServerId};

use crate::describe::{Sentence, event_sentence, sentence, servers};
use crate::explain::status::Claim;
use crate::i18n::time;
use crate::selection::Selection;
use crate::t;

/// One step in a chain of causes.
#[derive(Clone, Debug)]
pub struct CauseStep {
    /// The number of the step's event and its virtual time in microseconds, if the step has an
    /// event.
    pub event: Option<(u64, u64)>,
    fact: CausalFact,
}

impl CauseStep {
    /// Returns the step's description in the current language.
    pub fn sentence(&self) -> Sentence {
        fact_sentence(&self.fact)
    }
}

/// The answer to a question, as of the position at which it was asked.
#[derive(Clone, Debug)]
pub struct WhyAnswer {
    /// The question.
    pub question: CausalQuery,
    /// The steps, from the effect back to its root cause.
    pub steps: Vec<CauseStep>,
    /// The seed and branch of the run that the answer applies to.
    pub run_id: (u64, u32),
    /// The event index at which the question was asked.
    moment: u64,
}

/// The question, run and position determine the answer, so the steps need not be compared.
impl PartialEq for WhyAnswer {
    fn eq(&self, other: &WhyAnswer) -> bool {
        let key = |view: &WhyAnswer| (view.question, view.run_id, view.moment);
        key(self) == key(other)
    }
}

/// Returns the questions that can be asked about `selection`.
pub fn questions(run: &Run, selection: Selection) -> Vec<CausalQuery> {
    match selection {
        // The answers rely on the reasons that only the core gives for its decisions.
        _ if run.world().capabilities().is_some() => Vec::new(),
        Selection::Server(id) => {
            let mut questions = server_queries(run, id);
            // For a follower, also offer the question of how its leader was elected.
            let host = run
                .world()
                .host(id)
                .filter(|host| host.is_up() && !host.is_leader());
            if let Some(leader) = host.and_then(|host| host.node().leader()) {
                let elected = CausalQuery::Election(leader);
                questions.extend(
                    server_queries(run, leader)
                        .into_iter()
                        .find(|it| *it == elected),
                );
            }
            questions
        }
        Selection::Client(id) => client_queries(run, ClientId(id)),
        Selection::Message(_) | Selection::Link(..) | Selection::Cluster | Selection::Nothing => {
            cluster_queries(run)
        }
    }
}

/// Answers `question` at the playhead. `branch` identifies the branch that `run` belongs to.
pub fn answer(run: &Run, question: CausalQuery, branch: u32) -> WhyAnswer {
    let summaries = run.event_index().map(raftworks_sim::EventIndex::summaries);
    let time = |number: u64| {
        let summary = summaries.and_then(|summaries| summaries.get(number as usize));
        summary.map(|summary| (number, summary.time.0))
    };
    let steps = explain(run, question).into_iter().map(|step| CauseStep {
        event: step.event.and_then(time),
        fact: step.fact,
    });
    WhyAnswer {
        question,
        steps: steps.collect(),
        run_id: (run.seed(), branch),
        moment: run.moment(),
    }
}

/// Returns the text of a question, without the leading "Why".
pub fn question_text(question: CausalQuery) -> String {
    match question {
        CausalQuery::Event(_) => t!("why-event").to_owned(),
        CausalQuery::Election(id) => t!("why-election", server = id),
        CausalQuery::Refusal(id) => t!("why-refusal", server = id),
        CausalQuery::NotElected(id) => t!("why-not-elected", server = id),
        CausalQuery::SteppedDown(id) => t!("why-stepped-down", server = id),
        CausalQuery::Overwritten(id) => t!("why-entries-overwritten", server = id),
        CausalQuery::Down(id) => t!("why-server-down", server = id),
        CausalQuery::Entry(index) => t!("why-not-committed", index),
        CausalQuery::Waiting(id) => t!("why-waiting", client = client_name(id.0, false)),
        CausalQuery::Stale(id) => t!("why-stale-read", client = client_name(id.0, false)),
        CausalQuery::NoProgress => t!("why-stalled").to_owned(),
    }
}

/// Returns the sentence that states `fact`.
fn fact_sentence(fact: &CausalFact) -> Sentence {
    match fact {
        CausalFact::Happened(event) => event_sentence(event),
        CausalFact::TimedOut { server, since } => {
            sentence!("why-timed-out", server, time = time(since.0))
        }
        CausalFact::Quorum {
            need: purpose,
            have,
            missing,
            needed,
        } => quorum_sentence(*purpose, have, missing, *needed),
        CausalFact::Missing { server, obstacle } => Sentence {
            text: t!("why-missing", server, obstacle = obstacle_text(*obstacle)),
            paper: "",
            section: obstacle_section(*obstacle),
        },
        CausalFact::OldTerm {
            index,
            term,
            waits_for,
        } => sentence!("why-old-term", index, term, waits_for),
        CausalFact::Committed { index } => sentence!("why-committed", index),
        CausalFact::NoSuchEntry { index } => sentence!("why-no-such-entry", index),
        CausalFact::Available { leader } => sentence!("why-works", leader),
        CausalFact::Cause(problem) => plain(Claim::Problem(problem.clone()).text()),
        CausalFact::UnexplainedStall => {
            plain([Claim::WritesMayStall.text(), Claim::CauseUnknown.text()].join(" "))
        }
        CausalFact::NotAccepting { leader } => plain(t!("why-not-accepting", leader)),
        CausalFact::NoLeader => sentence!("why-no-leader"),
        CausalFact::MayNotLead(server) => sentence!("why-may-not-campaign", server),
        CausalFact::NoElectableServer => sentence!("why-no-electable-server"),
        CausalFact::ElectionPending { server, at } => {
            sentence!("why-election-pending", server, time = time(at.0))
        }
        CausalFact::LogBehind { candidate, voter } => sentence!("why-log-behind", voter, candidate),
        other => client_fact_sentence(other),
    }
}

fn client_name(id: u32, starts_sentence: bool) -> String {
    match (id, starts_sentence) {
        (0, false) => t!("why-your-client").to_owned(),
        (0, true) => t!("why-your-client-first").to_owned(),
        (id, false) => t!("why-client", client = id),
        (id, true) => t!("why-client-first", client = id),
    }
}

fn client_fact_sentence(fact: &CausalFact) -> Sentence {
    match fact {
        CausalFact::RequestPending {
            client: id,
            server,
            since,
            attempts,
        } => {
            let times = match attempts {
                0 | 1 => String::new(),
                n => t!("why-attempt", attempt = n),
            };
            let (name, since) = (client_name(id.0, true), time(since.0));
            sentence!(
                "why-request-pending",
                client = name,
                since,
                server,
                attempt = times
            )
        }
        CausalFact::InLog { server, index } => sentence!("why-in-log", server, index),
        CausalFact::ReadWaits { server } => sentence!("why-read-waits", server),
        CausalFact::WaitsToApply {
            server,
            index,
            applied,
        } => sentence!("why-waits-to-apply", server, index, applied),
        CausalFact::InFlight => sentence!("why-in-flight"),
        CausalFact::WillRetry { at } => sentence!("why-will-retry", time = time(at.0)),
        CausalFact::ReadObserved {
            applied,
            committed,
            unconfirmed,
        } => {
            if *unconfirmed {
                sentence!("why-read-saw-unconfirmed", applied, committed)
            } else {
                sentence!("why-read-saw", applied, committed)
            }
        }
        CausalFact::Remedy {
            servers: ids,
            enough,
        } => {
            if *enough >= ids.len() {
                sentence!("why-needs-all", servers = servers(ids))
            } else {
                sentence!("why-needs-any", enough, servers = servers(ids))
            }
        }
        _ => plain(String::new()),
    }
}

/// Returns a sentence that cites no part of the paper.
fn plain(text: String) -> Sentence {
    Sentence {
        text,
        paper: "",
        section: "",
    }
}

fn quorum_sentence(
    purpose: QuorumPurpose,
    have: &[ServerId],
    missing: &[ServerId],
    needed: usize,
) -> Sentence {
    let (have, missing) = (servers(have), servers(missing));
    match purpose {
        QuorumPurpose::Elect(id) => sentence!("why-elect", server = id, needed, have, missing),
        QuorumPurpose::Commit(index) => sentence!("why-commit", index, needed, have, missing),
        QuorumPurpose::Lead(id) => sentence!("why-lead", server = id, needed, have, missing),
    }
}

fn obstacle_text(obstacle: Obstacle) -> &'static str {
    match obstacle {
        Obstacle::Down => t!("why-down"),
        Obstacle::Paused => t!("why-paused"),
        Obstacle::DiskStuck => t!("why-disk-stuck"),
        Obstacle::DiskFull => t!("why-disk-full"),
        Obstacle::CutTo => t!("why-cut-to"),
        Obstacle::CutFrom => t!("why-cut-from"),
        Obstacle::Regressed => t!("why-regressed"),
        Obstacle::Writing => t!("why-writing"),
        Obstacle::InFlight => t!("why-not-arrived"),
        Obstacle::Probing => t!("why-probing"),
        Obstacle::Refused => t!("why-refused"),
        Obstacle::NoResponse => t!("why-silent"),
    }
}

fn obstacle_section(obstacle: Obstacle) -> &'static str {
    match obstacle {
        Obstacle::Writing => t!("why-figure-2"),
        Obstacle::Probing => "§5.3",
        Obstacle::Down | Obstacle::CutTo | Obstacle::CutFrom | Obstacle::NoResponse => "§5.1",
        _ => "",
    }
}

#[cfg(test)]
mod tests {
    use raftworks_sim::ServerId;

    use super::*;
    use crate::run_of;

    #[test]
    fn answers_in_all_scenarios_are_short_sentences() {
        for file in crate::scenarios::LIST {
            let until = run_of(file.text(), 0).scenario().until.0.min(3_000_000);
            for part in 1..=3 {
                let run = run_of(file.text(), until * part / 3);
                let servers = run.world().hosts().len() as u64;
                let servers = (1..=servers).map(|id| Selection::Server(ServerId(id)));
                let selections = servers.chain([Selection::Nothing, Selection::Client(1)]);
                for question in selections.flat_map(|selection| questions(&run, selection)) {
                    let answer = answer(&run, question, 0);
                    assert!(!answer.steps.is_empty(), "{}: {question:?}", file.key);
                    for step in answer.steps {
                        let text = &step.sentence().text;
                        let good = text.ends_with('.') && text.len() < 230;
                        assert!(good, "{}: {question:?}: {text:?}", file.key);
                    }
                    let text = question_text(question);
                    assert!(text.ends_with('?') && text.len() < 60, "{text}");
                }
            }
        }
    }
}
