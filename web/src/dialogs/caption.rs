//! The dialog that adds a caption at the playhead, and edits or removes the user's other captions.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use raftworks_scenario::{MAX_TEXT_CHARS, RunCaption};
use raftworks_sim::Time;
use raftworks_view::app::caption_form::CaptionForm;
use raftworks_view::markup::direction::direction;
use raftworks_view::{i18n, t};
use web_sys::HtmlTextAreaElement;
use yew::prelude::*;

use crate::components::{button, use_player};
use crate::platform::{self, is_composing};
use crate::player::{Playback, Player};

/// Properties of [`CaptionDialog`].
#[derive(Properties, PartialEq)]
pub(super) struct CaptionDialogProps {
    pub(super) player: Player,
    pub(super) close: Callback<()>,
}

/// The form for one caption, and the list of the others.
#[component]
pub(super) fn CaptionDialog(props: &CaptionDialogProps) -> Html {
    let component = use_force_update();
    let editor = use_memo((), |()| CaptionEditor::new(props, component));

    let run_id = *use_player(&props.player, |player, _, _| player.read(Playback::run_id));
    use_effect_with(run_id, {
        let editor = Rc::clone(&editor);
        move |_| editor.show_playhead()
    });

    // Unlike the editor's draft, typed text is not stored.
    use_effect_with(editor.has_typed_text(), |has_typed_text| {
        let question = has_typed_text.then(platform::confirm_leaving);
        move || drop(question)
    });

    let save = handler(&editor, |editor, ()| editor.save());
    let remove = handler(&editor, |editor, ()| editor.remove());
    let choose = handler(&editor, CaptionEditor::choose);
    let oninput = handler(&editor, |_, _: InputEvent| {});
    let onkeydown = save_on_enter(&save);

    let form = editor.form.borrow();
    let captions = props.player.with(|run, _| run.captions().to_vec());
    let time = i18n::time(form.caption.time.0);
    let save_label = if form.is_new {
        t!("caption-add")
    } else {
        t!("caption-save")
    };
    html! {
        <div class="caption-form">
            <label>
                { t!("caption-at", time) }
                <textarea ref={editor.area.clone()} rows="3" dir={direction(&editor.text())} autofocus=true aria-describedby="caption-hint"
                    data-part="caption-text" data-unfinished={editor.has_typed_text().then_some("")} {oninput} {onkeydown} />
            </label>
            <p id="caption-hint" class="quiet">{ t!("caption-hint", limit = MAX_TEXT_CHARS) }</p>
            <div role="alert">
                if let Some(problem) = editor.problem.borrow().clone() {
                    <p class="notice" data-part="caption-problem">{ problem }</p>
                }
            </div>
            <div>
                { button(save_label, "save-caption", "", save) }
                if !form.is_new {
                    { button(t!("caption-remove"), "remove-caption", "", remove) }
                }
            </div>
            { caption_list(&captions, &form, &choose) }
        </div>
    }
}

/// The state of the dialog, which each press reads again.
struct CaptionEditor {
    player: Player,
    close: Callback<()>,
    component: UseForceUpdateHandle,
    area: NodeRef,
    form: RefCell<CaptionForm>,
    /// The ID of the run whose captions the form indexes, or `None` once the dialog is closing.
    run_id: Cell<Option<u64>>,
    /// The reason why the text could not be saved.
    problem: RefCell<Option<String>>,
}

impl CaptionEditor {
    fn new(props: &CaptionDialogProps, component: UseForceUpdateHandle) -> CaptionEditor {
        CaptionEditor {
            player: props.player.clone(),
            close: props.close.clone(),
            component,
            area: NodeRef::default(),
            form: RefCell::new(form_at_playhead(&props.player)),
            run_id: Cell::default(),
            problem: RefCell::default(),
        }
    }

    fn text(&self) -> String {
        let area = self.area.cast::<HtmlTextAreaElement>();
        area.map_or_default(|area| area.value())
    }

    /// Returns whether the text area holds words that the run does not have.
    fn has_typed_text(&self) -> bool {
        let text = self.text();
        !text.trim().is_empty() && text != *self.form.borrow().caption.text
    }

    /// Turns to the caption at the playhead of the current run. Typed text outlasts a change of
    /// run, as when a file is dropped.
    fn show_playhead(&self) {
        let typed = self.has_typed_text().then(|| self.text());
        self.run_id.set(Some(self.player.read(Playback::run_id)));
        self.show(form_at_playhead(&self.player), typed.as_deref());
    }

    fn show(&self, form: CaptionForm, typed: Option<&str>) {
        if let Some(area) = self.area.cast::<HtmlTextAreaElement>() {
            area.set_value(typed.unwrap_or(&form.caption.text));
            let _ = area.focus();
        }
        self.form.replace(form);
        self.problem.take();
        self.component.force_update();
    }

    /// Puts the text into the run. Returns `false`, and shows the problem, if it is not valid.
    fn store(&self) -> bool {
        let edit = self.form.borrow().save(&self.text());
        match edit {
            Ok(Some(edit)) => self.player.update(|playback| playback.edit_caption(edit)),
            Ok(None) => {}
            Err(message) => {
                self.problem.replace(Some(message));
                return false;
            }
        }
        true
    }

    fn save(&self) {
        if self.store() {
            self.finish();
        }
    }

    fn remove(&self) {
        let edit = self.form.borrow().remove();
        self.player.update(|playback| playback.edit_caption(edit));
        self.finish();
    }

    fn finish(&self) {
        self.run_id.set(None);
        self.close.emit(());
    }

    /// Saves any typed text, and turns to the caption at `index`.
    fn choose(&self, mut index: usize) {
        if self.has_typed_text() {
            if !self.store() {
                return;
            }
            // A new caption moves those behind it.
            let form = self.form.borrow();
            if form.is_new && form.index <= index {
                index += 1;
            }
        }

        let captions = self.player.with(|run, _| run.captions().to_vec());
        if index < captions.len() {
            self.show(CaptionForm::editing(&captions, index), None);
        }
    }
}

fn form_at_playhead(player: &Player) -> CaptionForm {
    player.with(|run, playhead| CaptionForm::at_playhead(run, Time(playhead.time_us)))
}

/// Returns a callback that calls `handle` and renders the dialog again. It ignores input for a form
/// that is closing, or whose run has just been replaced.
fn handler<E: 'static>(editor: &Rc<CaptionEditor>, handle: fn(&CaptionEditor, E)) -> Callback<E> {
    let editor = Rc::clone(editor);
    Callback::from(move |event| {
        if editor.run_id.get() == Some(editor.player.read(Playback::run_id)) {
            handle(&editor, event);
            editor.component.force_update();
        }
    })
}

/// Returns the key handler. Shift+Enter breaks the line, and an input method keeps its Enter.
fn save_on_enter(save: &Callback<()>) -> Callback<KeyboardEvent> {
    let save = save.clone();
    Callback::from(move |event: KeyboardEvent| {
        if event.key() == "Enter" && !event.shift_key() && !is_composing(&event) {
            event.prevent_default();
            save.emit(());
        }
    })
}

fn caption_list(captions: &[RunCaption], form: &CaptionForm, choose: &Callback<usize>) -> Html {
    let row = |(index, caption): (usize, &RunCaption)| {
        let is_current = (!form.is_new && form.index == index).then_some("true");
        let onclick = choose.reform(move |_: MouseEvent| index);
        html! {
            <button type="button" data-part="caption-row" aria-current={is_current} {onclick}>
                <span class="quiet">{ i18n::time(caption.time.0) }</span>
                <span class="by-user" dir={direction(&caption.text)}>{ &*caption.text }</span>
            </button>
        }
    };
    html! {
        if !captions.is_empty() {
            <div class="caption-list">
                <h3>{ t!("caption-list") }</h3>
                { for captions.iter().enumerate().map(row) }
            </div>
        }
    }
}
