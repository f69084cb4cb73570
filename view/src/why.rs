//! View model for "why" questions, such as why a server was elected. An answer is a chain of
//! causes, each linked to its event.

use raftworks_sim::analysis::causes::{
    Fact, Question, about_client, about_cluster, about_server, ask,
};
use raftworks_sim::{ClientId, Run};

use super::Selection;
use crate::words::{self, Sentence};

/// One step in a chain of causes.
#[derive(Clone, Debug)]
pub struct StepView {
    /// The number of the step's event and its virtual time in microseconds, if the step has an
    /// event.
    pub event: Option<(u64, u64)>,
    fact: Fact,
}

impl StepView {
    /// Returns the step's description in the current language.
    pub fn sentence(&self) -> Sentence {
        words::fact(&self.fact)
    }
}

/// The answer to a question, as of the position at which it was asked.
#[derive(Clone, Debug)]
pub struct AnswerView {
    /// The question.
    pub question: Question,
    /// The steps, from the effect back to its root cause.
    pub steps: Vec<StepView>,
    /// The seed and branch of the run that the answer applies to.
    pub about: (u64, u32),
    /// The event index at which the question was asked.
    moment: u64,
}

/// The question, run and position determine the answer, so the steps need not be compared.
impl PartialEq for AnswerView {
    fn eq(&self, other: &AnswerView) -> bool {
        let key = |view: &AnswerView| (view.question, view.about, view.moment);
        key(self) == key(other)
    }
}

/// Returns the questions that can be asked about `selection`.
pub fn questions(run: &Run, selection: Selection) -> Vec<Question> {
    match selection {
        Selection::Server(id) => {
            let mut questions = about_server(run, id);
            // For a follower, also offer the question of how its leader was elected.
            let host = run
                .world()
                .host(id)
                .filter(|host| host.is_up() && !host.leads());
            if let Some(leader) = host.and_then(|host| host.node().leader()) {
                let elected = Question::Election(leader);
                questions.extend(
                    about_server(run, leader)
                        .into_iter()
                        .find(|it| *it == elected),
                );
            }
            questions
        }
        Selection::Client(id) => about_client(run, ClientId(id)),
        Selection::Message(_) | Selection::Link(..) | Selection::Cluster | Selection::Nothing => {
            about_cluster(run)
        }
    }
}

/// Answers `question` at the playhead. `branch` identifies the branch that `run` belongs to.
pub fn answer(run: &Run, question: Question, branch: u32) -> AnswerView {
    let briefs = run.outline().map(raftworks_sim::Outline::briefs);
    let time = |number: u64| {
        let brief = briefs.and_then(|briefs| briefs.get(number as usize));
        brief.map(|brief| (number, brief.time.0))
    };
    let steps = ask(run, question).into_iter().map(|step| StepView {
        event: step.event.and_then(time),
        fact: step.fact,
    });
    AnswerView {
        question,
        steps: steps.collect(),
        about: (run.seed(), branch),
        moment: run.moment(),
    }
}

#[cfg(test)]
mod tests {
    use super::super::run_of;
    use super::*;
    use raftworks_sim::ServerId;

    #[test]
    fn every_answer_of_every_scenario_is_made_of_sentences() {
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
                    let words = words::question(question);
                    assert!(words.ends_with('?') && words.len() < 60, "{words}");
                }
            }
        }
    }
}
