//! *Labs*: which election timeouts suit a network and its disks? Crashes are measured with
//! several.

use std::rc::Rc;

use raftworks_labs::LabParameters;
use raftworks_labs::experiment::charts::Chart;
use raftworks_labs::failover::timeouts::{
    Asked, Experiment, FIELDS, Field, Measuring, Results, experiment,
};
use raftworks_labs::{experiment, failover};
use raftworks_view::command::Command;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::adopt_timeouts;
use super::experiment::{Answer, told, use_chart, use_results};
use super::save::{SAVED, Save, Saved};
use crate::browser::unless_typed;
use crate::player::{Pace, Player};
use crate::ui::{Ui, use_view};

/// The room.
pub(crate) fn room(ui: &Ui) -> Html {
    html! { <Suitable ..ui.clone() /> }
}

/// Which timeouts?
#[component]
fn Suitable(ui: &Ui) -> Html {
    let (player, words) = (&ui.player, failover::words::timeouts());
    // Nobody sees the cluster meanwhile.
    use_effect_with(player.clone(), Player::pause);
    let asked = &Asked::of(&ui.page);
    let experiment = use_view(player, Pace::Calm, asked.clone(), |asked, run, _| {
        experiment(run.world(), asked)
    });
    let (results, turn_off, is_off) = use_results::<Measuring>(&experiment);
    let (place, _) = use_chart(&results, Results::chart);
    let said = results.said().filter(|_| experiment.mistake.is_none());
    let is_over = said.is_some() || experiment.mistake.is_some();
    let far = match results.of {
        0 => String::new(),
        of => failover::words::published()
            .crashes
            .with([&results.over, &of]),
    };
    let (title, more) = said.clone().unwrap_or_default();
    let answer = Answer {
        question: words.question,
        far,
        is_over,
        headline: if title.is_empty() {
            words.question
        } else {
            &title
        },
        more: if more.is_empty() {
            words.how.to_owned()
        } else {
            more
        },
    };
    html! {
        <>
            { told(ui, answer, (turn_off, is_off)) }
            <section class="facts lab" data-part="timeouts">
                <div class="asks">
                    { for FIELDS.into_iter().map(|(name, field)| input(ui, name, field, &experiment)) }
                    if let Some(mistake) = &experiment.mistake {
                        <p role="alert">{ mistake }</p>
                    }
                </div>
                <div class="do">
                    { use_these(ui, &results) }
                    if said.is_some() {
                        <Save name="timeouts" again={experiment.command()} made={Rc::clone(&results) as Rc<dyn Saved>} />
                    }
                    <a class="plain" href="book/election-timeouts.html" target="_blank" rel="noopener">{ experiment::words::experiment().how }</a>
                </div>
            </section>
            <section class="picture">
                <svg class="chart" ref={place} role="img" aria-label={title} />
            </section>
        </>
    }
}

/// What the reader can say of their network: what is typed, or else what their cluster is like.
fn input(ui: &Ui, name: &'static str, field: Field, experiment: &Experiment) -> Html {
    let asked = Asked::of(&ui.page);
    let typed = &asked.0[field as usize];
    let own = experiment.value(field);
    let value = if typed.is_empty() { own } else { typed.clone() };
    let value = unless_typed(name, &value);
    let onchange = ui.run.reform(move |event: Event| {
        let input = event.target_dyn_into::<HtmlInputElement>();
        let text = input.map_or(String::new(), |input| input.value());
        Command::Page(Asked::with(&asked, field, &text).into_change())
    });
    html! {
        <label key={name}>
            <span>{ field.name() }</span>
            <input type="text" id={name} {value} {onchange} autocomplete="off" spellcheck="false" />
        </label>
    }
}

/// Lets the reader's cluster wait like that.
fn use_these(ui: &Ui, results: &Results) -> Html {
    let Some(actions) = results.actions() else {
        return Html::default();
    };
    let ui = ui.clone();
    let onclick = Callback::from(move |_: MouseEvent| adopt_timeouts(&ui, actions.clone()));
    html! { <button type="button" class="pill" data-does="use-these" {onclick}>{ experiment::words::experiment().use_these }</button> }
}

impl Saved for Results {
    fn chart(&self) -> Option<Chart> {
        Results::chart(self, SAVED)
    }

    fn table(&self) -> String {
        Results::table(self)
    }
}
