//! Exports the current state as an SVG or PNG image, for slides and documents.

use raftworks_labs::crdt::view as crdt;
use raftworks_sim::Time;
use raftworks_view::command::File;
use raftworks_view::picture::Room;
use raftworks_view::picture::film::{Cut, Subject, film};
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement, HtmlImageElement};

use crate::browser;
use crate::player::Player;

/// Width and height of the image, in CSS pixels. PNG files have twice this resolution.
const SIZE: (f64, f64) = (1_200.0, 800.0);

/// Renders `subject` at the playhead and downloads it in the given format.
pub(crate) fn save_picture(player: &Player, subject: Subject, file: File) {
    let svg = player.with(|run, head| {
        let now = Time(head.time_us);
        if subject == Subject::Cluster
            && let Some(both) = crdt::outcome(run)
        {
            return crdt::draw(&crdt::view(&both, now), SIZE).to_svg(&run.scenario().title);
        }
        let cut = Cut {
            subject,
            room: Room {
                width: SIZE.0,
                height: SIZE.1,
                ..Room::default()
            },
            from: now,
            until: now,
            has_captions: false,
            name: "f",
        };
        film(run.fork(), &cut).to_svg(None)
    });
    match file {
        File::Svg => browser::save_text("raftworks.svg", "image/svg+xml", &svg),
        File::Png => paint(&svg),
    }
}

/// Rasterizes an SVG document in the browser and downloads it as a PNG file.
fn paint(svg: &str) {
    let Some(document) = browser::document() else {
        return;
    };
    let create = |name: &str| document.create_element(name).ok();
    let image = create("img").and_then(|it| it.dyn_into::<HtmlImageElement>().ok());
    let canvas = create("canvas").and_then(|it| it.dyn_into::<HtmlCanvasElement>().ok());
    let (Some(image), Some(canvas)) = (image, canvas) else {
        return;
    };
    let drawn = {
        let image = image.clone();
        Closure::once_into_js(move || {
            canvas.set_width(2 * SIZE.0 as u32);
            canvas.set_height(2 * SIZE.1 as u32);
            let context = canvas.get_context("2d").ok().flatten();
            let context = context.and_then(|it| it.dyn_into::<CanvasRenderingContext2d>().ok());
            if let Some(context) = context {
                let (width, height) = (2.0 * SIZE.0, 2.0 * SIZE.1);
                let _ = context.draw_image_with_html_image_element_and_dw_and_dh(
                    &image, 0.0, 0.0, width, height,
                );
                browser::save_picture("raftworks.png", &canvas);
            }
        })
    };
    image.set_onload(Some(drawn.unchecked_ref()));
    let text = js_sys::encode_uri_component(svg);
    image.set_src(&format!("data:image/svg+xml;charset=utf-8,{text}"));
}
