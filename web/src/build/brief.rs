//! The brief: the text next to the editor, which has the task, the progress of a test or its result.

use raftworks_stages::explain::{Explanation, Notice, PassSummary, Step, Text, progress_text};
use raftworks_stages::task::{HANDLERS, Task, TaskRule};
use raftworks_stages::{Progress, Stage, Totals, t};
use raftworks_view::app::commands::UiCommand;
use raftworks_view::scenarios;
use yew::prelude::*;

use super::bundles::Unavailable;
use super::controller::{self, change};
use super::scenario_list::Tests;
use super::state::{Brief, HINTS, Outcome, State, Test, TestResult};
use super::tested_run::LANGUAGE;
use super::text::{quote, rich};
use super::view::Frame;
use super::{file, scenario_list};
use crate::components::caption::notices;
use crate::components::icons::{Icon, icon};

/// The number of characters above which a headline is set smaller.
const LONG_HEADLINE_CHARS: usize = 44;
/// The tutorial's suggestions for after the last stage.
const NEXT_STEPS_URL: &str = "book/write-your-own-raft.html#next-steps";

/// Renders the brief. `jump` moves the editor to a function, or to its mark for `None`.
pub(super) fn render(frame: &Frame<'_>, jump: &Callback<Option<&'static str>>) -> Html {
    let (name, id, content) = match frame.state.brief() {
        Brief::Task => ("task", frame.code.stage.number().into(), task(frame, jump)),
        Brief::Progress(test) => ("progress", test.id, progress(test)),
        Brief::Result(result) => match &*result.outcome {
            Outcome::Passed(pass, run) => {
                let steps = run
                    .explanation()
                    .map(|explanation| steps(frame, result, explanation, jump));
                ("pass", result.id, passed(pass, steps.as_ref()))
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
            <div class="button-row">{ for buttons(frame) }</div>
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

/// Returns the sentence with which a screen reader announces the state of the tests, and its ID.
pub(super) fn announcement(state: &State) -> Option<(u64, String)> {
    if let Some(test) = state.test() {
        let text = match state.brief() {
            Brief::Progress(_) if test.is_disconnected => t!("tab-disconnected"),
            Brief::Progress(_) => t!("tab-testing"),
            // A test is not announced until it has lasted long enough to show its progress.
            Brief::Task | Brief::Result(_) => "",
        };
        return Some((test.id, text.to_owned()));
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
    Some((result.id, text))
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

fn task(frame: &Frame<'_>, jump: &Callback<Option<&'static str>>) -> Html {
    let stage = frame.code.stage;
    let task = Task::of(stage);
    let open_chapter = frame
        .ui
        .run_on_click(UiCommand::OpenScenario(task.chapter.key));

    html! {
        <>
            { headline(None, &Text::new(task.headline, LANGUAGE)) }
            <p class="more">{ rich(&Text::new(task.goal, LANGUAGE)) }</p>
            <div class="rules-heading">
                <h2>{ task.rules_heading }</h2>
                <p>
                    if let Some(chapter) = scenarios::chapter(task.chapter.key) {
                        <button
                            type="button"
                            data-command="open-chapter"
                            title={task.chapter.title()}
                            onclick={open_chapter}
                        >
                            { raftworks_view::t!("recap-chapter", chapter) }
                        </button>
                    }
                    <a href={task.book_url.clone()} target="_blank" rel="noopener">
                        { t!("tab-tutorial") }
                    </a>
                </p>
            </div>
            <dl class="task-rules">
                { for task.rules.iter().map(|rule| task_rule(rule, stage, jump)) }
            </dl>
        </>
    }
}

fn task_rule(rule: &TaskRule, stage: Stage, jump: &Callback<Option<&'static str>>) -> Html {
    let function = rule.function;
    let is_new = stage != Stage::Election && HANDLERS.contains(&(function, stage));
    let onclick = jump.reform(move |_: MouseEvent| Some(function));

    html! {
        <div>
            <dt>
                <button type="button" data-function={function} {onclick}>
                    <code>{ function }</code>
                </button>
                { scenario_list::new_tag(is_new) }
            </dt>
            <dd>
                { rich(&Text::new(rule.text, LANGUAGE)) }{ " " }
                <span class="muted">{ rule.section }</span>
            </dd>
        </div>
    }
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

    html! {
        <>
            <h1 id="brief-headline" class="headline is-long">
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

/// Renders a pass. `steps` are those of the run that its first note is about.
fn passed(pass: &Totals, steps: Option<&Html>) -> Html {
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
                    { steps.filter(|_| index == 0).cloned() }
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
    jump: &Callback<Option<&'static str>>,
) -> Html {
    // Hints are numbered from 1, and 0 means that none is shown.
    let hints = [&explanation.hint.question, &explanation.hint.rule];
    let hint = result
        .hint
        .checked_sub(1)
        .and_then(|index| hints.get(index));

    html! {
        <>
            { headline(Some("is-failure"), &explanation.headline) }
            { quote(explanation.quote.as_ref()) }
            <p class="more">{ rich(&explanation.details) }</p>
            <div aria-live="polite">
                if let Some(hint) = hint {
                    <p class="aside" data-part="hint">
                        <b>{ t!("tab-hint", number = result.hint, hints = HINTS) }</b>{ " " }
                        { rich(hint) }
                    </p>
                }
            </div>
            { steps(frame, result, explanation, jump) }
        </>
    }
}

fn steps(
    frame: &Frame<'_>,
    result: &TestResult,
    explanation: &Explanation,
    jump: &Callback<Option<&'static str>>,
) -> Html {
    let current = frame.moment.and_then(|moment| explanation.step_at(moment));

    // A folded step is listed as soon as the playhead is at it.
    let folded = if result.is_unfolded {
        0
    } else {
        explanation
            .folded_steps()
            .min(current.unwrap_or(usize::MAX))
    };

    let item = |(index, step): (usize, &Step)| {
        let player = frame.ui.player.clone();
        let moment = step.moment;
        let onclick = jump.reform(move |_: MouseEvent| {
            player.pause_at(moment);
            None
        });

        let is_last = index + 1 == explanation.steps.len();
        html! {
            <li key={index} class={is_last.then_some("decisive")}>
                <button
                    type="button"
                    data-step={(index + 1).to_string()}
                    aria-current={(current == Some(index)).then_some("step")}
                    {onclick}
                >
                    <span class="number">{ index + 1 }</span><span>{ rich(&step.text) }</span>
                </button>
            </li>
        }
    };

    let unfold = |_: MouseEvent| change(State::unfold_steps);
    html! {
        <>
            if folded > 0 {
                <button
                    type="button"
                    class="plain unfold"
                    data-command="unfold-steps"
                    onclick={unfold}
                >
                    { t!("tab-earlier-steps", count = folded) }
                </button>
            }
            <ol class="cause-steps" start={(folded + 1).to_string()}>
                { for explanation.steps.iter().enumerate().skip(folded).map(item) }
            </ol>
        </>
    }
}

fn buttons(frame: &Frame<'_>) -> Vec<Html> {
    let toggle = |label| link("toggle-task", label, || change(State::toggle_task));
    let result = match frame.state.brief() {
        Brief::Result(result) => result,
        Brief::Task if frame.state.result().is_some() => {
            return vec![toggle(t!("tab-show-result"))];
        }
        Brief::Task | Brief::Progress(_) => return Vec::new(),
    };

    let mut buttons = match &*result.outcome {
        Outcome::Failed(_) => vec![hint_button(result.hint)],
        Outcome::Passed(..) if result.code.stage.next().is_none() => {
            let source = result.code.source.clone();
            vec![
                next_steps_link(),
                link("play-with-cluster", t!("tab-play"), frame.play()),
                link("download-code", t!("tab-download"), move || {
                    file::download(&source);
                }),
            ]
        }
        Outcome::Passed(..) => {
            let play = link("play-with-cluster", t!("tab-play"), frame.play());
            next_stage_button(frame).into_iter().chain([play]).collect()
        }
        _ => Vec::new(),
    };
    buttons.push(toggle(t!("tab-show-task")));
    buttons
}

fn next_steps_link() -> Html {
    html! {
        <a
            key="next-steps"
            class="pill is-line"
            data-command="next-steps"
            href={NEXT_STEPS_URL}
            target="_blank"
            rel="noopener"
        >
            { t!("tab-next-steps") }
        </a>
    }
}

fn hint_button(shown: usize) -> Html {
    let label = match shown {
        0 => t!("tab-show-hint"),
        HINTS => t!("tab-hide-hint"),
        _ => t!("tab-show-next-hint"),
    };
    link("hint", label, || change(State::next_hint))
}

fn next_stage_button(frame: &Frame<'_>) -> Option<Html> {
    let stage = frame.next_stage()?;
    let class = classes!("pill", frame.is_edited.then_some("is-line"));
    let onclick = move |_: MouseEvent| controller::open_stage(stage);
    Some(html! {
        <button type="button" key="next-stage" {class} data-command="next-stage" {onclick}>
            { t!("tab-start-stage", stage, title = Task::of(stage).title) }
        </button>
    })
}

/// Renders a link-like button. It keeps the focus while its label changes.
fn link(name: &'static str, label: &str, act: impl Fn() + 'static) -> Html {
    let onclick = move |_: MouseEvent| act();
    html! {
        <button type="button" key={name} class="plain" data-command={name} {onclick}>
            { label }
        </button>
    }
}
