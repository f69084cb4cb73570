//! A text box or a menu of a lab. Except while the user is typing, it shows the stored value, for
//! which the lab answers.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use js_sys::Reflect;
use raftworks_labs::form::MAX_INPUT_CHARS;
use wasm_bindgen::JsValue;
use yew::prelude::*;

use crate::platform::TaskTimer;

/// The ID of the message about an invalid input.
pub(super) const ERROR_ID: &str = "lab-error";
/// The pause in typing after which the answer follows a text box.
const TYPING_PAUSE_MS: u32 = 500;

#[derive(Clone, Properties, PartialEq)]
pub(super) struct ControlProps {
    pub(super) name: &'static str,
    pub(super) value: String,
    /// The value and the label of each choice of a menu. A text box has none.
    pub(super) choices: Vec<(AttrValue, AttrValue)>,
    pub(super) is_invalid: bool,
    pub(super) on_change: Callback<String>,
    /// Returns whether a pause in typing is enough to store a text. Otherwise it is stored when the
    /// user presses Enter or leaves the text box.
    #[prop_or_default]
    pub(super) can_apply_early: Option<Callback<String, bool>>,
}

/// A text box, or a menu if there are choices.
#[component]
pub(super) fn Control(props: &ControlProps) -> Html {
    let node = use_node_ref();
    let render = use_force_update();
    let entry = use_memo((), |()| Entry {
        node: node.clone(),
        props: RefCell::new(props.clone()),
        expected: RefCell::default(),
        is_typing: Cell::new(false),
        pause: TaskTimer::default(),
        render,
    });
    entry.props.replace(props.clone());

    // Yew would set a `value` attribute on every render, so each update of the progress would erase
    // what the user is typing.
    use_effect({
        let entry = Rc::clone(&entry);
        move || entry.show_stored_value()
    });

    let onchange = {
        let entry = Rc::clone(&entry);
        move |_: Event| entry.store()
    };
    if !props.choices.is_empty() {
        let options = props.choices.iter().map(
            |(value, label)| html! { <option value={value.clone()}>{ label.clone() }</option> },
        );
        return html! { <select ref={node} name={props.name} {onchange}>{ for options }</select> };
    }

    // There is no `change` event for the text that the box had when it got the focus, although a
    // pause may have stored another one since.
    let onblur = {
        let entry = Rc::clone(&entry);
        move |_: FocusEvent| {
            if entry.is_typing.get() {
                entry.store();
            }
        }
    };
    let oninput = move |_: InputEvent| entry.store_after_pause();
    html! {
        <input
            ref={node}
            type="text"
            name={props.name}
            maxlength={MAX_INPUT_CHARS.to_string()}
            autocomplete="off"
            autocapitalize="off"
            spellcheck="false"
            aria-invalid={props.is_invalid.to_string()}
            aria-describedby={props.is_invalid.then_some(ERROR_ID)}
            {onchange}
            {onblur}
            {oninput}
        />
    }
}

/// The state of a control between two renders.
struct Entry {
    node: NodeRef,
    /// The properties of the latest render.
    props: RefCell<ControlProps>,
    /// The value that is stored, unless another control has changed it.
    expected: RefCell<String>,
    /// Whether the text box has a text that is not stored yet.
    is_typing: Cell<bool>,
    pause: TaskTimer,
    render: UseForceUpdateHandle,
}

impl Entry {
    fn shown_value(&self) -> Option<String> {
        let element = self.node.get()?;
        Reflect::get(&element, &"value".into()).ok()?.as_string()
    }

    fn show_stored_value(&self) {
        let value = self.props.borrow().value.clone();
        let is_expected = self.expected.replace(value.clone()) == value;
        if is_expected && self.is_typing.get() {
            return;
        }

        self.end_typing();
        if self.shown_value().as_ref() != Some(&value)
            && let Some(element) = self.node.get()
        {
            let _ = Reflect::set(&element, &"value".into(), &JsValue::from(value));
        }
    }

    fn store(&self) {
        self.end_typing();
        let Some(value) = self.shown_value() else {
            return;
        };

        self.expected.replace(value.clone());
        let on_change = self.props.borrow().on_change.clone();
        on_change.emit(value);

        // If a preset restores the old value before the next render, no property changes.
        self.render.force_update();
    }

    fn store_after_pause(self: &Rc<Self>) {
        self.is_typing.set(true);
        self.pause.cancel();

        let entry = Rc::downgrade(self);
        self.pause.schedule(TYPING_PAUSE_MS, move || {
            if let Some(entry) = entry.upgrade()
                && entry.can_apply_early()
            {
                entry.store();
            }
        });
    }

    fn can_apply_early(&self) -> bool {
        let check = self.props.borrow().can_apply_early.clone();
        check
            .zip(self.shown_value())
            .is_some_and(|(check, text)| check.emit(text))
    }

    fn end_typing(&self) {
        self.is_typing.set(false);
        self.pause.cancel();
    }
}
