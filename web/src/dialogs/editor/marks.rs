//! The layer below the editor's text area, which numbers the lines and underlines errors.
//!
//! Drawing thousands of lines at once would block the page. So the lines are in blocks, and each
//! frame draws the first block that has changed.

use std::rc::Rc;

use raftworks_view::editor::{EditorView, Segment};
use yew::prelude::*;

use crate::platform;

const LINES_PER_BLOCK: usize = 200;
/// Time after which the next block is drawn, in milliseconds. The browser paints in between.
const FRAME_MS: u32 = 16;

type Lines = Rc<[Vec<Segment>]>;

/// Properties of [`Marks`].
#[derive(Properties, PartialEq)]
pub(super) struct MarksProps {
    pub(super) view: Rc<EditorView>,
}

/// The layer. It is a component, so that moving the cursor does not render it again.
#[component]
pub(super) fn Marks(props: &MarksProps) -> Html {
    let drawn = use_mut_ref(Vec::new);
    let has_drawn = draw_next_block(&mut drawn.borrow_mut(), &props.view.lines);

    let update = use_force_update();
    use_effect(move || {
        let timer =
            has_drawn.then(|| platform::Timeout::new(FRAME_MS, move || update.force_update()));
        move || drop(timer)
    });

    let blocks = drawn.borrow();
    html! {
        <pre class="editor-marks" aria-hidden="true" translate="no">
            { for blocks.iter().enumerate().map(|(key, lines)| html! {
                <Block {key} lines={Rc::clone(lines)} />
            }) }
        </pre>
    }
}

/// Brings the first outdated block of `drawn` up to date. Returns whether there was one.
fn draw_next_block(drawn: &mut Vec<Lines>, lines: &[Vec<Segment>]) -> bool {
    drawn.truncate(lines.len().div_ceil(LINES_PER_BLOCK));
    for (index, block) in lines.chunks(LINES_PER_BLOCK).enumerate() {
        match drawn.get_mut(index) {
            Some(old) if **old == *block => continue,
            Some(old) => *old = block.into(),
            None => drawn.push(block.into()),
        }
        return true;
    }
    false
}

/// Properties of [`Block`].
#[derive(Properties, PartialEq)]
struct BlockProps {
    lines: Lines,
}

#[component]
fn Block(props: &BlockProps) -> Html {
    html! { <div>{ for props.lines.iter().map(|line| marked_line(line)) }</div> }
}

/// Renders a line of [`Marks`]. The style sheet numbers it.
fn marked_line(segments: &[Segment]) -> Html {
    let segment = |Segment { text, is_error }: &Segment| {
        if *is_error {
            html! { <span class="wrong">{ text }</span> }
        } else {
            html! { { text } }
        }
    };
    html! { <span class="editor-line">{ for segments.iter().map(segment) }</span> }
}
