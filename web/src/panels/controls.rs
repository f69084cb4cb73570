//! Renders each `Control`, which describes an action or a setting, as an HTML button, text field,
//! checkbox, drop-down or slider.
//!
//! Each completed edit, such as releasing a slider, is recorded as one action in the run.

use raftworks_view::controls::{
    Control, ControlChoice, ControlEffect, ControlGroup, ControlInput, SetupChange, slider_values,
};
use raftworks_view::{controls, t};
use web_sys::{Element, HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

use crate::components::UiContext;
use crate::platform;
use crate::platform::Timeout;

/// Debounce interval for sliders, so that repeated arrow keys produce one action.
const DEBOUNCE_MS: u32 = 250;

/// Properties of [`ControlRow`].
#[derive(Properties, PartialEq)]
pub(crate) struct ControlProps {
    pub ui: UiContext,
    pub control: Control,
    /// Whether a change reruns the scenario from the start on a new branch, instead of applying
    /// now.
    #[prop_or_default]
    pub reruns: bool,
}

/// Renders either the initially expanded control groups or the collapsed ones, depending on `open`.
pub(crate) fn groups(ui: &UiContext, groups: &[ControlGroup], open: bool) -> Html {
    let shown = groups
        .iter()
        .enumerate()
        .filter(|(_, group)| group.expanded == open);
    let draw = |(index, group): (usize, &ControlGroup)| {
        let simple = |control: &&Control| matches!(control.input, ControlInput::Button(_));
        let (buttons, others): (Vec<&Control>, Vec<&Control>) =
            group.controls.iter().partition(simple);
        let body = html! {
            <>
                <div class="actions">{ rows(ui, &buttons) }</div>
                <div class="controls">{ rows(ui, &others) }</div>
            </>
        };
        match group.topic {
            None => html! { <div key={index}>{ body }</div> },
            Some(topic) => html! {
                <details class="folded" key={index} {open} data-group={topic.key()}>
                    <summary>{ controls::labels::topic(topic) }</summary>
                    { body }
                </details>
            },
        }
    };
    shown.map(draw).collect()
}

/// Pairs of an inverse action and the action that it undoes. Both get the same Yew key, so that the
/// button keeps the focus when it flips.
const INVERSE_ACTIONS: [(&str, &str); 5] = [
    ("restart-server", "crash"),
    ("resume", "pause"),
    ("release", "hold"),
    ("restore", "cut"),
    ("unclog", "clog"),
];

/// Returns the Yew key for a control. An inverse action shares the key of the action that it
/// undoes.
fn stable_key(key: &str) -> String {
    let undone = INVERSE_ACTIONS
        .iter()
        .find_map(|(inverse, action)| Some((action, key.strip_prefix(inverse)?)));
    undone.map_or_else(
        || key.to_owned(),
        |(action, rest)| format!("{action}{rest}"),
    )
}

fn rows(ui: &UiContext, controls: &[&Control]) -> Html {
    let draw = |&control: &&Control| {
        html! { <ControlRow key={stable_key(&control.key)} ui={ui.clone()} control={control.clone()} /> }
    };
    controls.iter().map(draw).collect()
}

/// A single control. It is a component so that an edit in progress survives re-renders during
/// playback.
#[component]
pub(crate) fn ControlRow(props: &ControlProps) -> Html {
    let control = &props.control;
    let error = use_state_eq(|| None::<String>);
    // Slider position while dragging, kept until the view model changes.
    let dragged = use_state_eq(|| None::<usize>);
    let pending = use_mut_ref(|| None::<Timeout>);
    {
        let (dragged, error) = (dragged.setter(), error.setter());
        use_effect_with((control.key.clone(), control.input.clone()), move |_| {
            dragged.set(None);
            error.set(None);
        });
    }
    let act = {
        let (ui, control, reruns) = (props.ui.clone(), control.clone(), props.reruns);
        let (error, dragged) = (error.setter(), dragged.setter());
        Callback::from(move |value: String| {
            let result = apply_value(&ui, &control, &value, reruns);
            if result.is_err() || reruns {
                dragged.set(None);
            }
            error.set(result.err());
        })
    };
    let input = match &control.input {
        ControlInput::Button(_) => button(control, &act),
        ControlInput::Field(initial) => field(control, &initial.value, &act),
        ControlInput::Checkbox { on, .. } => checkbox(control, *on, &act),
        ControlInput::Select { current, choices } => select(control, current, choices, &act),
        ControlInput::Slider { current, choices } => {
            let debounced = {
                let (act, dragged) = (act.clone(), dragged.setter());
                Callback::from(move |(index, value): (usize, String)| {
                    dragged.set(Some(index));
                    let act = act.clone();
                    *pending.borrow_mut() =
                        Some(Timeout::new(DEBOUNCE_MS, move || act.emit(value)));
                })
            };
            let dragged = (*dragged, dragged.setter());
            slider(control, (current, choices), dragged, &act, &debounced)
        }
    };
    html! {
        <>
            { input }
            if let Some(message) = &*error {
                <p class="notice" role="alert" data-part="setting-error">{ message.clone() }</p>
            }
        </>
    }
}

/// Applies a control's new value. Returns an error message if the value is invalid or none of its
/// actions succeeded.
fn apply_value(ui: &UiContext, control: &Control, value: &str, reruns: bool) -> Result<(), String> {
    let effect = control.effect_of(value);
    let effect = effect.map_err(|error| error.message())?;
    let change = match &effect {
        ControlEffect::Act(_) if !reruns => None,
        effect => effect.as_setup_change(),
    };
    match (change, effect) {
        (Some(change), _) => {
            let name = match change {
                SetupChange::Setting(setting) => setting.to_string(),
                _ => format!("{} {value}", control.label),
            };
            let result = ui.player.rerun_with(change, name);
            result.map_err(|error| error.message())
        }
        (None, ControlEffect::Act(actions)) => {
            let results = actions
                .into_iter()
                .map(|action| ui.player.try_action(action))
                .collect::<Vec<_>>();
            let done = results.iter().any(Result::is_ok);
            let error = results.into_iter().find_map(Result::err);
            match error {
                Some(error) if !done => Err(error.to_string()),
                _ => Ok(()),
            }
        }
        (None, ControlEffect::Restart(_)) => Ok(()),
    }
}

fn button(control: &Control, act: &Callback<String>) -> Html {
    let onclick = act.reform(|()| String::new());
    crate::components::button_if(
        control.enabled,
        &control.label,
        &control.key,
        control.title,
        onclick,
    )
}

fn element_id(control: &Control) -> String {
    format!("dial-{}", control.key.replace(' ', "-"))
}

/// Renders a button with a text field for its argument.
fn field(control: &Control, initial: &str, act: &Callback<String>) -> Html {
    let id = element_id(control);
    let onclick = {
        let (act, id) = (act.clone(), id.clone());
        Callback::from(move |()| act.emit(input_value_by_id(&id)))
    };
    html! {
        <div class="control with-button">
            { crate::components::button(&control.label, &control.key, control.title, onclick) }
            <input
                type="text"
                id={id.clone()}
                size="12"
                value={platform::value_unless_focused(&id, initial)}
                aria-label={control.label.clone()}
                data-setting={control.key.clone()}
                autocomplete="off"
                spellcheck="false"
            />
        </div>
    }
}

fn input_value_by_id(id: &str) -> String {
    use wasm_bindgen::JsCast;
    let element = platform::document().and_then(|document| document.get_element_by_id(id));
    let input = element.and_then(|element: Element| element.dyn_into::<HtmlInputElement>().ok());
    input.map_or(String::new(), |input| input.value().trim().to_owned())
}

fn checkbox(control: &Control, on: bool, act: &Callback<String>) -> Html {
    let act = act.clone();
    let onchange = Callback::from(move |event: Event| {
        if let Some(input) = event.target_dyn_into::<HtmlInputElement>() {
            // Revert the checkbox. If the action succeeds, the next render shows the new state.
            input.set_checked(on);
            act.emit(String::new());
        }
    });
    let id = element_id(control);
    html! {
        <div class="control">
            <label for={id.clone()} title={control.title}>{ &control.label }</label>
            <input type="checkbox" {id} data-setting={control.key.clone()} checked={on} {onchange} />
        </div>
    }
}

fn select(
    control: &Control,
    current: &str,
    choices: &[ControlChoice],
    act: &Callback<String>,
) -> Html {
    let (act, before) = (act.clone(), current.to_owned());
    let onchange = Callback::from(move |event: Event| {
        if let Some(select) = event.target_dyn_into::<HtmlSelectElement>() {
            let value = select.value();
            select.set_value(&before);
            act.emit(value);
        }
    });
    let is_listed = choices.iter().any(|choice| choice.value == current);
    let id = element_id(control);
    html! {
        <div class="control">
            <label for={id.clone()} title={control.title}>{ &control.label }</label>
            <select {id} data-setting={control.key.clone()} {onchange}>
                if !is_listed {
                    <option value={current.to_owned()} selected=true>
                        { if current.is_empty() { t!("controls-differs") } else { current } }
                    </option>
                }
                { for choices.iter().map(|ControlChoice { value, name, .. }| html! {
                    <option key={value.clone()} value={value.clone()} selected={value == current}>{ name }</option>
                }) }
            </select>
        </div>
    }
}

fn slider(
    control: &Control,
    (current, choices): (&str, &[ControlChoice]),
    (dragged, set_dragged): (Option<usize>, UseStateSetter<Option<usize>>),
    act: &Callback<String>,
    debounced: &Callback<(usize, String)>,
) -> Html {
    let (values, index) = slider_values(current, choices);
    let shown = dragged.unwrap_or(index).min(values.len() - 1);
    let value = values[shown].clone();
    let onchange = {
        let (act, before) = (act.clone(), current.to_owned());
        Callback::from(move |event: Event| {
            let input = event.target_dyn_into::<HtmlInputElement>();
            let typed_value = input.map_or(String::new(), |input| input.value().trim().to_owned());
            if typed_value != before && !typed_value.is_empty() {
                act.emit(typed_value);
            }
        })
    };
    let slider_index = |input: Option<HtmlInputElement>| {
        let index = input.and_then(|input| input.value().parse::<usize>().ok());
        index.unwrap_or_default()
    };
    let oninput = Callback::from(move |event: InputEvent| {
        set_dragged.set(Some(slider_index(event.target_dyn_into())));
    });
    let on_release = {
        let (debounced, values) = (debounced.clone(), values.clone());
        Callback::from(move |event: Event| {
            let index = slider_index(event.target_dyn_into());
            if let Some(value) = values.get(index) {
                debounced.emit((index, value.clone()));
            }
        })
    };
    let (id, last) = (element_id(control), values.len() - 1);
    html! {
        <div class="control turn">
            <label for={id.clone()} title={control.title}>{ &control.label }</label>
            <input
                type="text"
                id={id.clone()}
                data-setting={control.key.clone()}
                value={platform::value_unless_focused(&id, &value)}
                size="12"
                placeholder={t!("controls-differs")}
                autocomplete="off"
                spellcheck="false"
                {onchange}
            />
            <input
                type="range"
                data-control={control.key.clone()}
                aria-label={control.label.clone()}
                min="0"
                max={last.to_string()}
                step="1"
                value={shown.to_string()}
                aria-valuetext={value}
                {oninput}
                onchange={on_release}
            />
        </div>
    }
}
