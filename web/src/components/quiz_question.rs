//! Multiple-choice questions that ask the user for a prediction, and then reveal and explain the
//! answer.

use std::sync::Arc;

use raftworks_scenario::QuizQuestion;
use raftworks_view::explain::answer_feedback;
use raftworks_view::explain::narration::split_cue;
use raftworks_view::markup::direction::direction;
use raftworks_view::t;
use raftworks_view::timeline::join_sentences;
use web_sys::HtmlElement;
use yew::prelude::*;

use super::caption::{cue_line, emphasized};
use super::step_controls::focus_next_button;
use super::use_player;
use crate::platform::{self, label_id};
use crate::player::{Answer, Playback, Player};

/// Renders the choices for the current caption's question, if any. The question's text is the
/// caption itself.
#[hook]
pub(crate) fn use_question(player: &Player) -> Html {
    let view = use_player(player, |player, run, _| {
        let replayed = player.read(Playback::replayed_run);
        let run = replayed.as_deref().unwrap_or(run);
        let caption = run.world().caption()?;
        let question = caption.question.clone()?;
        let answer = player.read(|playback| playback.prompts.answer(&question));
        Some((question, answer))
    });

    let container = use_node_ref();
    let shown = (*view)
        .as_ref()
        .map(|(question, answer)| (Arc::clone(question), answer.is_some()));
    use_effect_with(shown, {
        let container = container.clone();
        move |shown| match shown {
            Some((_, is_answered)) if *is_answered => scroll_to_verdict(&container),
            Some(_) => focus_first_choice(&container),
            None => {}
        }
    });

    let Some((question, answer)) = &*view else {
        return html! { <div ref={container} class="question-place" /> };
    };
    let (explanation, cue) = split_cue(&question.explanation);
    let feedback = match answer {
        Some(Answer::Chosen(chosen)) => {
            Some(answer_feedback::feedback(*chosen == question.correct_index))
        }
        _ => None,
    };
    let spoken = join_sentences(&[
        feedback.unwrap_or_default(),
        &answer_feedback::spoken_answer(question),
    ]);
    let spoken_choices = answer
        .is_none()
        .then(|| answer_feedback::spoken_choices(&question.choices));
    let choices = question
        .choices
        .iter()
        .enumerate()
        .map(|(index, text)| choice(player, question, index, text, *answer));
    html! {
        <div ref={container} class="question-place">
            <div class="question" data-part="question" role="group" aria-labelledby={label_id(t!("editor-prediction"))}>
                <div class="choices" dir={direction(&question.text)} data-announce={spoken_choices}>
                    { for choices }
                </div>
                <div class="verdict">
                    if answer.is_some() {
                        <p data-part="verdict" dir={direction(explanation)} data-announce={spoken}>
                            if let Some(feedback) = feedback {
                                <b>{ feedback }</b>{ " " }
                            }
                            { emphasized(explanation) }
                        </p>
                        { cue_line(cue) }
                    }
                </div>
            </div>
        </div>
    }
}

fn focus_first_choice(container: &NodeRef) {
    if let Some(container) = container.cast::<HtmlElement>()
        && !platform::has_focus_elsewhere(&container)
        // An audience would take the focus ring for a hint.
        && container.closest(".presenting") == Ok(None)
        && let Ok(Some(first)) = container.query_selector("button:not(:disabled)")
    {
        platform::focus(&first);
    }
}

/// Scrolls the caption's pane down until the choices are at its top, unless everything fits. Unlike
/// `scrollIntoView`, this never scrolls the page that embeds the player.
fn scroll_to_verdict(container: &NodeRef) {
    if let Some(question) = container.cast::<web_sys::Element>()
        && let Some(pane) = question.parent_element()
    {
        // The attribute adds space below, so that scrolling does not stop in the middle of a line.
        let _ = question.remove_attribute("data-overflows");
        if pane.scroll_height() > pane.client_height() {
            let _ = question.set_attribute("data-overflows", "");
        }

        let top = |element: &web_sys::Element| element.get_bounding_client_rect().top();
        pane.set_scroll_top(pane.scroll_top() + (top(&question) - top(&pane)) as i32);
    }
}

/// Renders one choice as a button, which is disabled once the question is answered.
fn choice(
    player: &Player,
    question: &Arc<QuizQuestion>,
    index: usize,
    text: &str,
    answer: Option<Answer>,
) -> Html {
    let onclick = {
        let player = player.clone();
        let question = Arc::clone(question);
        Callback::from(move |_: MouseEvent| {
            let chosen = Answer::Chosen(index);
            player.update(|playback| playback.set_answer(&question, chosen));
            focus_next_button();
        })
    };

    let is_correct = index == question.correct_index;
    let is_chosen = answer == Some(Answer::Chosen(index));
    let (class, mark) = match answer {
        Some(_) if is_correct => ("choice right", '✓'),
        Some(_) if is_chosen => ("choice wrong", '✗'),
        _ => ("choice", char::from(b'A' + index as u8)),
    };

    html! {
        <button type="button" key={index} {class} data-choice={index.to_string()}
            disabled={answer.is_some()} aria-pressed={answer.map(|_| is_chosen.to_string())} {onclick}>
            <span class="letter" aria-hidden="true">
                { mark.to_string() }
            </span>
            <span>{ emphasized(text) }</span>
            if is_chosen || (answer.is_some() && is_correct) {
                <span class="mine">{ answer_feedback::choice_note(is_chosen, is_correct) }</span>
            }
        </button>
    }
}
