//! *Labs*: how fast is it? What the reader plays runs again and again, beside the page, with its
//! own settings or with others.

use std::rc::Rc;

use raftworks_labs::LabParameters;
use raftworks_labs::experiment::charts::Chart;
use raftworks_labs::performance::{
    Asked, Experiment, Measuring, Results, WORTH_TRYING, What, experiment,
};
use raftworks_labs::{experiment, performance};
use raftworks_view::command::Command;
use raftworks_view::page::{Change, Room};
use web_sys::{HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

use super::experiment::{Answer, told, use_chart, use_results};
use super::save::{SAVED, Save, Saved};
use crate::browser::unless_typed;
use crate::player::{Pace, Player};
use crate::ui::{Ui, use_view};

/// The room.
pub(crate) fn room(ui: &Ui) -> Html {
    html! { <HowFast ..ui.clone() /> }
}

/// Settings that many ask for.
const OFTEN_ASKED: [&str; 6] = [
    "latency 1ms,5ms,20ms,50ms",
    "disk 1ms,5ms,20ms",
    "loss 0%,1%,5%,10%",
    "servers 3,5,7,9",
    "election-timeout 100ms..200ms,150ms..300ms,300ms..600ms",
    "latency 1ms,5ms,20ms; disk 1ms,5ms,20ms",
];
const SETTINGS: &str = "other-settings";
/// The file in which the scenario is saved, without its end.
const FILE: &str = "measured";

/// How fast is it?
#[component]
fn HowFast(ui: &Ui) -> Html {
    let (player, words) = (&ui.player, performance::words::measuring());
    // Nobody sees the cluster meanwhile.
    use_effect_with(player.clone(), Player::pause);
    let asked = Asked::of(&ui.page);
    let experiment = use_view(player, Pace::Calm, asked.clone(), |asked, run, _| {
        experiment(run, asked)
    });
    let (results, turn_off, is_off) = use_results::<Measuring>(&experiment);
    let (place, _) = use_chart(&results, Results::chart);
    let mistake = experiment.mistake();
    let is_over = results.is_over || mistake.is_some();
    let said = results.said().filter(|_| mistake.is_none());
    let said = said.unwrap_or_default();
    let more = match asked.what {
        _ if !said.more.is_empty() => &said.more,
        What::Load => words.more_and_more,
        What::Of(_) => words.again_and_again,
    };
    let far = match results.of {
        _ if mistake.is_some() => String::new(),
        Some(of) => words.runs.with([&results.over, &of]),
        None if is_over => String::new(),
        None => words.under_way.to_owned(),
    };
    let answer = Answer {
        question: words.question,
        far,
        is_over,
        headline: if said.headline.is_empty() {
            words.question
        } else {
            &said.headline
        },
        more: [more, " ", &experiment.added].concat(),
    };
    html! {
        <>
            { told(ui, answer, (turn_off, is_off)) }
            <section class="facts lab" data-part="speed">
                { settings_form(ui, &asked, mistake) }
                if !said.tried.is_empty() {
                    <ul class="tried">{ for said.tried.iter().map(|(line, came)| html! { <li><code>{ line }</code><span>{ came }</span></li> }) }</ul>
                }
                <div class="do">
                    { next(ui, &asked, &experiment, &results) }
                    if !said.headline.is_empty() {
                        <Save name={FILE} again={experiment.command(&format!("{FILE}.raft"))} made={made(&experiment, &results)} />
                    }
                    <a class="plain" href="book/measure.html" target="_blank" rel="noopener">{ experiment::words::experiment().how }</a>
                </div>
            </section>
            <section class="picture">
                <svg class="chart" ref={place} role="img" aria-label={said.headline.clone()} />
            </section>
        </>
    }
}

/// What is measured, and with which settings.
fn settings_form(ui: &Ui, asked: &Asked, mistake: Option<String>) -> Html {
    let words = performance::words::measuring();
    let ask = ui
        .run
        .reform(|asked: Asked| Command::Page(asked.into_change()));
    let onchange = ask.reform({
        let asked = asked.clone();
        move |event: Event| {
            let list = event.target_dyn_into::<HtmlSelectElement>();
            let place = list.map_or(0, |list| list.selected_index());
            let what = What::all().nth(usize::try_from(place).unwrap_or(0));
            Asked {
                what: what.map_or(asked.what, |it| it.1),
                ..asked.clone()
            }
        }
    });
    let onsettings = ask.reform({
        let what = asked.what;
        move |event: Event| {
            let field = event.target_dyn_into::<HtmlInputElement>();
            Asked {
                what,
                settings: field.map_or(String::new(), |field| field.value()),
                tunes: false,
            }
        }
    });
    let option = |(_, what): (&'static str, What)| {
        let name = match what {
            What::Of(measure) => experiment::words::measured(measure).0,
            What::Load => words.load,
        };
        html! { <option selected={what == asked.what}>{ name }</option> }
    };
    html! {
        <div class="asks">
            <label><span>{ words.measured }</span><select data-part="measured" {onchange}>{ for What::all().map(option) }</select></label>
            if asked.what != What::Load {
                <label>
                    <span>{ words.settings }</span>
                    <input type="text" id={SETTINGS} list="often-asked" placeholder={words.example} autocomplete="off" spellcheck="false"
                        value={unless_typed(SETTINGS, &asked.settings)} onchange={onsettings} />
                </label>
                <datalist id="often-asked">{ for OFTEN_ASKED.map(|line| html! { <option value={line} /> }) }</datalist>
            }
            if let Some(mistake) = mistake {
                <p role="alert">{ mistake }</p>
            }
        </div>
    }
}

/// What is done with the answer: better settings are looked for, and then used.
fn next(ui: &Ui, asked: &Asked, experiment: &Rc<Experiment>, results: &Results) -> Html {
    let words = performance::words::measuring();
    if let Some(better) = results.better() {
        let (ui, experiment) = (ui.clone(), Rc::clone(experiment));
        let onclick = Callback::from(move |_: MouseEvent| {
            if let Some(scenario) = experiment.with(&better) {
                let name = better.clone();
                ui.player.play_apart(scenario, &name);
                ui.run.emit(Command::Page(Change::Room(Room::Explore)));
            }
        });
        return html! { <button type="button" class="pill" data-does="use-them" {onclick}>{ words.use_them }</button> };
    }
    if asked.what == What::Load || asked.tunes {
        return Html::default();
    }
    let has_lists = asked.settings.contains(',');
    let tuned = Asked {
        tunes: true,
        settings: if has_lists {
            asked.settings.clone()
        } else {
            WORTH_TRYING.to_owned()
        },
        ..asked.clone()
    };
    html! { <button type="button" class="pill" data-does="find-better" onclick={ui.change(tuned.into_change())}>{ words.find_better }</button> }
}

/// Results, and the scenario that they come from.
struct Made(Rc<Experiment>, Rc<Results>);

fn made(experiment: &Rc<Experiment>, results: &Rc<Results>) -> Rc<dyn Saved> {
    Rc::new(Made(Rc::clone(experiment), Rc::clone(results)))
}

impl Saved for Made {
    fn chart(&self) -> Option<Chart> {
        self.1.chart(SAVED)
    }

    fn table(&self) -> String {
        self.1.table()
    }

    fn scenario(&self) -> Option<String> {
        Some(self.0.text.clone())
    }
}
