//! The brief: the text next to the editor, which has the task, the progress of a test or its
//! result.

mod buttons;
mod steps;
mod task;

use raftworks_stages::explain::{Explanation, Notice, PassSummary, Text, progress_text};
use raftworks_stages::{Progress, Totals, t};
use yew::prelude::*;

use super::bundles::Unavailable;
use super::editor::JumpTarget;
use super::scenario_list::{self, Tests};
use super::state::{Brief, Hint, Outcome, State, Test, TestResult};
use super::tested_run::LANGUAGE;
use super::text::{quote, rich};
use super::view::Frame;
use crate::components::caption::notices;
use crate::components::icons::{Icon, icon};

/// The number of characters above which a headline is set smaller.
const LONG_HEADLINE_CHARS: usize = 44;

/// Renders the brief. `jump` moves the editor to a part of the code.
pub(super) fn render(frame: &Frame<'_>, jump: &Callback<JumpTarget>) -> Html {
    let (name, id, content) = match frame.state.brief() {
        Brief::Task => (
            "task",
            frame.code.stage.number().into(),
            task::render(frame, jump),
        ),
        Brief::Progress(test) => ("progress", test.id, progress(test)),
        Brief::Result(result) => match &*result.outcome {
            Outcome::Passed(pass, run) => {
                let note_steps = run
                    .explanation()
                    .map(|explanation| steps::render(frame, result, explanation, jump));
                ("pass", result.id, passed(pass, note_steps.as_ref()))
            }
            Outcome::Failed(run) => {
                let explained = run
                    .explanation()
                    .map(|explanation| failure(frame, result, explanation, jump));
                ("failure", result.id, explained.unwrap_or_default())
            }
            outcome => ("notice", result.id, render_notice(outcome)),
        },
    };

    // The key makes new text start at the top.
    let text = html! {
        <div key={format!("{name}-{id}")} class="brief-text" tabindex="0" role="group"
            aria-labelledby="brief-headline">{ content }{ scenario_results(frame) }</div>
    };

    html! {
        <section class="brief" data-part="brief" data-brief={name}>
            { notices(&frame.ui.player, frame.notice, None) }
            <>{ for [text] }</>
            <div class="button-row">{ for buttons::render(frame) }</div>
        </section>
    }
}

/// Lists the scenarios, unless the code could not be tested at all.
fn scenario_results(frame: &Frame<'_>) -> Html {
    let stage = frame.code.stage;
    let result = frame
        .state
        .result()
        .filter(|result| result.outcome.run().is_some());

    match (frame.state.brief(), result) {
        (Brief::Progress(test), _) => scenario_list::render(stage, &test.scenarios, Tests::Running),
        (_, Some(result)) => scenario_list::render(stage, &result.scenarios, Tests::Idle),
        (Brief::Task, None) => scenario_list::render(stage, &[], Tests::Idle),
        (Brief::Result(_), None) => Html::default(),
    }
}

/// Returns the sentence with which a screen reader announces the state of the tests.
pub(super) fn announcement(state: &State) -> Option<String> {
    if let Some(test) = state.test() {
        let text = match state.brief() {
            Brief::Progress(_) if test.is_disconnected => t!("tab-disconnected"),
            Brief::Progress(_) => t!("tab-testing"),
            // A test is not announced until it has lasted long enough to show its progress.
            Brief::Task | Brief::Result(_) => "",
        };
        return Some(text.to_owned());
    }

    let result = state.result().filter(|result| state.is_latest(result))?;
    let text = match &*result.outcome {
        Outcome::Passed(pass, _) => PassSummary::new(pass, LANGUAGE).headline,
        Outcome::Failed(run) => run.explanation()?.headline.to_string(),
        outcome => {
            let notice = notice(outcome)?;
            format!("{} {}", notice.headline, notice.quote.unwrap_or_default())
        }
    };
    Some(text)
}

/// Returns the explanation of a test that has neither passed nor failed.
pub(super) fn notice(outcome: &Outcome) -> Option<Notice> {
    Some(match outcome {
        Outcome::Passed(..) | Outcome::Failed(_) => return None,
        Outcome::Inconclusive(totals, _) => Notice::inconclusive(totals),
        Outcome::NotLoaded(error) => Notice::load_error(error),
        Outcome::NotRepeatable(trial) => Notice::not_repeatable(trial),
        Outcome::Error(error) => Notice::program_error(error),
        Outcome::Unavailable(reason) => {
            let details = match reason {
                Unavailable::NotBundled => t!("tab-unavailable.not-bundled"),
                Unavailable::Disconnected => t!("tab-disconnected"),
                Unavailable::Unsupported => t!("tab-unavailable.unsupported"),
            };
            Notice {
                headline: Text::new(t!("tab-unavailable"), LANGUAGE),
                details: Text::new(details, LANGUAGE),
                quote: None,
            }
        }
    })
}

fn headline(class: Option<&'static str>, text: &Text) -> Html {
    let is_long = text.to_string().chars().count() > LONG_HEADLINE_CHARS;
    let class = classes!("headline", class, is_long.then_some("is-long"));
    html! { <h1 id="brief-headline" {class}>{ rich(text) }</h1> }
}

fn progress(test: &Test) -> Html {
    let (done, total) = match test.progress {
        // The total is not known yet, so the bar is empty.
        None => (0, 1),
        Some(Progress::Testing { done, total, .. }) => (done, total),
        // No trial is left to count, so the bar is full.
        Some(Progress::Shrinking | Progress::Finishing) => (1, 1),
    };
    let text = test.progress.as_ref().map(progress_text);
    // The count changes faster than a translation arrives.
    let translate = matches!(test.progress, Some(Progress::Testing { .. })).then_some("no");

    html! {
        <>
            <h1 id="brief-headline" class="headline is-long" {translate}>
                { text.as_deref().unwrap_or(t!("tab-testing")) }
            </h1>
            <progress
                aria-label={t!("tab-testing")}
                max={total.to_string()}
                value={done.to_string()}
            />
            if test.is_disconnected {
                <p class="more" data-part="engine-disconnected">{ t!("tab-disconnected") }</p>
            }
        </>
    }
}

/// Renders a pass. `note_steps` are those of the run that its first note is about.
fn passed(pass: &Totals, note_steps: Option<&Html>) -> Html {
    let summary = PassSummary::new(pass, LANGUAGE);
    html! {
        <>
            <h1 id="brief-headline" class="headline">{ icon(Icon::Check) }{ &summary.headline }</h1>
            <p class="more">{ rich(&summary.details) }</p>
            <ul class="counts" data-digest={format!("{:016x}", pass.digest)}>
                { for summary.counts.iter().map(|(count, label)| html! {
                    <li><b>{ count }</b>{ " " }{ label }</li>
                }) }
            </ul>
            { for summary.notes.iter().enumerate().map(|(index, note)| html! {
                <>
                    <p class="aside" data-part="note">{ rich(note) }</p>
                    { note_steps.filter(|_| index == 0).cloned() }
                </>
            }) }
            <p class="more outlook">{ rich(&summary.outlook) }</p>
        </>
    }
}

fn render_notice(outcome: &Outcome) -> Html {
    let Some(notice) = notice(outcome) else {
        return Html::default();
    };
    html! {
        <>
            { headline(None, &notice.headline) }
            { quote(notice.quote.as_ref()) }
            <p class="more">{ rich(&notice.details) }</p>
        </>
    }
}

fn failure(
    frame: &Frame<'_>,
    result: &TestResult,
    explanation: &Explanation,
    jump: &Callback<JumpTarget>,
) -> Html {
    let hint_text = |hint: Hint| match hint {
        Hint::Question => &explanation.hint.question,
        Hint::Rule => &explanation.hint.rule,
    };

    html! {
        <>
            { headline(Some("is-failure"), &explanation.headline) }
            { quote(explanation.quote.as_ref()) }
            <p class="more">{ rich(&explanation.details) }</p>
            <div>
                if let Some(hint) = result.hint {
                    <p class="aside" data-part="hint" data-announce={hint_text(hint).to_string()}>
                        <b>{ t!("tab-hint", number = hint.number(), hints = Hint::COUNT) }</b>{ " " }
                        { rich(hint_text(hint)) }
                    </p>
                }
            </div>
            { steps::render(frame, result, explanation, jump) }
        </>
    }
}
