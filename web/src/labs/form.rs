//! Renders a lab that consists of a [`Form`] and its answer: fault tolerance, failover or
//! performance.

use std::rc::Rc;

use raftworks_labs::export::LabChart;
use raftworks_labs::form::picture::toggle;
use raftworks_labs::form::{Answer, Field, Form, InputError, Inputs};
use raftworks_view::app::commands::UiCommand;
use web_sys::Element;
use yew::prelude::*;

use super::control::{Control, ERROR_ID};
use super::page::{ExploreButton, LabPage, library_note, table};
use super::save_buttons::SaveButtons;
use super::site_picture;
use super::trial_scheduler::{Status, use_answer};
use crate::components::caption::{prose, with_identifiers};
use crate::components::{UiContext, text_button, use_size};

/// Renders the lab.
pub(super) fn render(ui: &UiContext, form: Form) -> Html {
    // The key keeps one lab from showing the last answer of another.
    let key = form.tab.key();
    html! { <FormLab {key} ui={ui.clone()} form={Rc::new(form)} /> }
}

#[derive(Properties)]
struct FormLabProps {
    ui: UiContext,
    form: Rc<Form>,
}

impl PartialEq for FormLabProps {
    fn eq(&self, other: &Self) -> bool {
        self.ui == other.ui && self.form.tab == other.form.tab
    }
}

#[component]
fn FormLab(props: &FormLabProps) -> Html {
    let FormLabProps { ui, form } = props;
    let inputs = Inputs::of(form, &ui.state);
    let asked = use_memo(inputs.clone(), form.ask);
    let scenario = use_memo(inputs.clone(), |_| (*asked).as_ref().ok()?.scenario());
    let status = use_answer(&inputs, &asked);
    let is_busy = matches!(status, Status::Measuring(_));

    let error = (*asked).as_ref().err();
    let fields = form.fields.iter().filter(|field| field.is_shown(&inputs));
    let presets = form.presets.iter().map(|preset| {
        let values = preset.values;
        let change = Inputs::edit(form, move |inputs| inputs.with(values));
        text_button("button", "preset", preset.label, ui.change_on_click(change))
    });
    let controls = html! {
        <>
            // Yew keeps a field, and with it the focus, only if all of its siblings have keys.
            <>{ for fields.map(|field| control(props, &inputs, field, error)) }</>
            if !form.presets.is_empty() {
                <div class="lab-presets">{ for presets }</div>
            }
        </>
    };

    // While an input is invalid, the last picture stays.
    let last_picture = use_mut_ref(|| None);
    if let Status::Answered(answer) = &status {
        last_picture.replace(answer.picture.clone());
    }
    let picture = last_picture.borrow().as_ref().map(|picture| {
        site_picture::render(picture, error.is_some(), &|servers| {
            let mut voters = servers.to_vec();
            voters.retain(|id| picture.voters.contains(id));
            ui.change_on_click(Inputs::edit(form, move |inputs| toggle(inputs, &voters)))
        })
    });

    html! {
        <LabPage
            ui={ui.clone()}
            question={form.title}
            inputs={controls}
            action={html! { <ExploreButton ui={ui.clone()} scenario={(*scenario).clone()} /> }}
            book_page={form.book_page}
        >
            // The picture comes first, so that a longer headline cannot move it from under the pointer.
            { picture }
            <div data-part="answer" aria-busy={is_busy.to_string()}>
                if let Some(message) = error.map(|error| error_message(form, error)) {
                    <p id={ERROR_ID} class="lab-result" data-announce={message.clone()}>{ message }</p>
                } else if let Status::Measuring(percent) = status {
                    <p class="lab-result quiet">{ raftworks_labs::t!("form-measuring", percent) }</p>
                } else if let Status::Answered(answer) = &status {
                    { summary(form, answer) }
                }
            </div>
            if let Status::Answered(answer) = &status {
                { evidence(form, answer) }
            }
        </LabPage>
    }
}

fn control(
    props: &FormLabProps,
    inputs: &Inputs,
    field: &Field,
    error: Option<&InputError>,
) -> Html {
    let key = field.key;
    let choices: Vec<(AttrValue, AttrValue)> = field
        .choices
        .iter()
        .map(|&(value, label)| (value.into(), label.into()))
        .collect();
    let on_change = {
        let form = Rc::clone(&props.form);
        props.ui.run.reform(move |text: String| {
            let edit = move |inputs: &Inputs| inputs.with(&[(key, &text)]);
            UiCommand::Ui(Inputs::edit(&form, edit))
        })
    };

    let can_apply_early = {
        let form = Rc::clone(&props.form);
        let inputs = inputs.clone();
        Callback::from(move |text: String| inputs.with(&[(key, &text)]).can_apply_early(&form))
    };

    html! {
        <label {key}>
            <span>{ with_identifiers(field.label) }</span>
            <Control
                name={key}
                value={inputs.get(key).to_owned()}
                {choices}
                is_invalid={error.is_some_and(|error| error.key == key)}
                {on_change}
                can_apply_early={Some(can_apply_early)}
            />
        </label>
    }
}

fn error_message(form: &Form, error: &InputError) -> String {
    let field = form
        .fields
        .iter()
        .find(|field| field.key == error.key)
        .map_or(error.key, |field| field.label);
    raftworks_labs::t!("form-invalid", field, problem = error.message)
}

/// Renders the headline and the sentences that explain it.
fn summary(form: &Form, answer: &Answer) -> Html {
    html! {
        <>
            <h2 class="lab-result" data-announce={answer.headline.clone()}>{ prose(&answer.headline) }</h2>
            if let (true, Some(chart)) = (form.leads_with_chart, answer.chart.clone()) {
                <AnswerChart {chart} />
            }
            { for answer.details.iter().map(|detail| html! {
                <p data-announce={detail.clone()}>{ prose(detail) }</p>
            }) }
        </>
    }
}

/// Renders the chart, the tables and the assumptions.
fn evidence(form: &Form, answer: &Answer) -> Html {
    html! {
        <>
            if form.is_simulated {
                { library_note() }
            }
            if let (false, Some(chart)) = (form.leads_with_chart, answer.chart.clone()) {
                <AnswerChart {chart} />
            }
            { for answer.tables.iter().map(table) }
            if let Some(chart) = answer.chart.clone() {
                <SaveButtons name={form.tab.key()} chart={Callback::from(move |()| Rc::clone(&chart))} />
            }
            <p class="lab-method">{ answer.method }</p>
        </>
    }
}

#[derive(Properties)]
struct AnswerChartProps {
    chart: Rc<LabChart>,
}

impl PartialEq for AnswerChartProps {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.chart, &other.chart)
    }
}

/// Draws the chart at the size of its element.
#[component]
fn AnswerChart(props: &AnswerChartProps) -> Html {
    let node = use_node_ref();
    let size = use_size(&node);
    let chart = props.chart.draw(size);
    let name = chart.name.clone();

    use_effect_with((node.clone(), chart), |(node, chart)| {
        if let Some(svg) = node.cast::<Element>() {
            svg.set_inner_html(&chart.drawing);
        }
    });
    html! { <svg class="chart lab-chart" translate="no" ref={node} role="img" aria-label={name} /> }
}
