//! Saves a view of the simulation, such as the cluster drawing, as an SVG or PNG image for slides
//! and documents. The image shows the run at the current playback position.

use raftworks_sim::Time;
use raftworks_view::app::commands::ImageFormat;
use raftworks_view::cluster::Viewport;
use raftworks_view::cluster::animated_svg::{ImageSubject, RecordOptions, record};
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement, HtmlImageElement};

use crate::platform;
use crate::player::Player;

/// Width and height of the image, in CSS pixels. PNG files have twice this resolution.
const IMAGE_SIZE_PX: (f64, f64) = (1_200.0, 800.0);

/// Renders `subject` at the playhead and downloads it in the given format.
pub(crate) fn export_image(player: &Player, subject: ImageSubject, format: ImageFormat) {
    let svg = player.with(|run, playhead| {
        let now = Time(playhead.time_us);
        let options = RecordOptions {
            subject,
            viewport: Viewport {
                width: IMAGE_SIZE_PX.0,
                height: IMAGE_SIZE_PX.1,
                ..Viewport::default()
            },
            from: now,
            until: now,
            has_captions: false,
            css_prefix: "f",
        };
        record(run.fork(), &options).to_svg(None)
    });
    match format {
        ImageFormat::Svg => platform::save_text("raftworks.svg", "image/svg+xml", &svg),
        ImageFormat::Png => save_as_png(&svg),
    }
}

/// Rasterizes an SVG document in the browser and downloads it as a PNG file.
fn save_as_png(svg: &str) {
    let Some(document) = platform::document() else {
        return;
    };
    let create = |name: &str| document.create_element(name).ok();
    let image = create("img").and_then(|element| element.dyn_into::<HtmlImageElement>().ok());
    let canvas = create("canvas").and_then(|element| element.dyn_into::<HtmlCanvasElement>().ok());
    let (Some(image), Some(canvas)) = (image, canvas) else {
        return;
    };
    let on_load = {
        let image = image.clone();
        Closure::once_into_js(move || {
            canvas.set_width(2 * IMAGE_SIZE_PX.0 as u32);
            canvas.set_height(2 * IMAGE_SIZE_PX.1 as u32);
            let context = canvas.get_context("2d").ok().flatten();
            let context =
                context.and_then(|context| context.dyn_into::<CanvasRenderingContext2d>().ok());
            if let Some(context) = context {
                let (width, height) = (2.0 * IMAGE_SIZE_PX.0, 2.0 * IMAGE_SIZE_PX.1);
                let _ = context.draw_image_with_html_image_element_and_dw_and_dh(
                    &image, 0.0, 0.0, width, height,
                );
                platform::save_png("raftworks.png", &canvas);
            }
        })
    };
    image.set_onload(Some(on_load.unchecked_ref()));
    let text = js_sys::encode_uri_component(svg);
    image.set_src(&format!("data:image/svg+xml;charset=utf-8,{text}"));
}
