//! View model for "why" questions, such as why a server was elected. An answer is a chain of
//! causes, each linked to its event.

use raftworks_sim::analysis::causes::{
    CausalFact, CausalQuery, client_queries, cluster_queries, explain, server_queries,
};
use raftworks_sim::{ClientId, Run};

use crate::Selection;
use crate::describe;
use crate::describe::Sentence;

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
        describe::fact(&self.fact)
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

#[cfg(test)]
mod tests {
    use crate::run_of;
    use super::*;
    use raftworks_sim::ServerId;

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
                    let words = describe::question(question);
                    assert!(words.ends_with('?') && words.len() < 60, "{words}");
                }
            }
        }
    }
}
