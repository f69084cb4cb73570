//! Turns SVG documents into pixels with the browser's renderer, and copies pictures.

use js_sys::{Object, Promise, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::{JsFuture, future_to_promise};
use web_sys::{Blob, CanvasRenderingContext2d, HtmlCanvasElement, HtmlImageElement};

use super::clipboard::write_item;
use super::document;

/// Width of a PNG in pixels: that of a full HD slide.
const PNG_WIDTH: u32 = 1920;

/// A canvas that is not on the page.
pub struct Raster {
    canvas: HtmlCanvasElement,
    context: CanvasRenderingContext2d,
}

impl Raster {
    /// Creates a canvas of this size in pixels. Returns `None` if its pixels cannot be read.
    pub fn new(width: u32, height: u32) -> Option<Raster> {
        let canvas: HtmlCanvasElement = document()?.create_element("canvas").ok()?.unchecked_into();
        canvas.set_width(width);
        canvas.set_height(height);

        // The pixels are read after every drawing, which is slow if they are on the GPU.
        let options = Object::new();
        Reflect::set(&options, &"willReadFrequently".into(), &true.into()).ok()?;
        let context = canvas
            .get_context_with_context_options("2d", &options)
            .ok()??;
        let raster = Raster {
            canvas,
            context: context.unchecked_into(),
        };
        raster.is_readable().then_some(raster)
    }

    /// Returns whether a pixel reads as it was drawn. Against fingerprinting, some browsers return a
    /// pattern instead, and others add a little noise.
    fn is_readable(&self) -> bool {
        const TOLERANCE: u8 = 8;

        self.context.set_fill_style_str("#2080e0");
        self.context.fill_rect(0.0, 0.0, 1.0, 1.0);
        let pixel = self.context.get_image_data(0.0, 0.0, 1.0, 1.0);
        self.context.clear_rect(0.0, 0.0, 1.0, 1.0);
        pixel.is_ok_and(|pixel| {
            let mut channels = pixel.data().0.into_iter().zip([0x20, 0x80, 0xe0, 0xff]);
            channels.all(|(read, drawn)| read.abs_diff(drawn) <= TOLERANCE)
        })
    }

    /// Draws an SVG document over the whole canvas, and returns the pixels as RGBA.
    pub async fn pixels(&self, svg: &str) -> Option<Vec<u8>> {
        self.draw(&load(svg).await?)?;
        let (width, height) = self.size();
        let image = self.context.get_image_data(0.0, 0.0, width, height).ok()?;
        Some(image.data().0)
    }

    fn draw(&self, image: &HtmlImageElement) -> Option<()> {
        let (width, height) = self.size();
        self.context
            .draw_image_with_html_image_element_and_dw_and_dh(image, 0.0, 0.0, width, height)
            .ok()
    }

    fn size(&self) -> (f64, f64) {
        (self.canvas.width().into(), self.canvas.height().into())
    }
}

/// Returns a URL that shows an SVG document. The Content Security Policy allows no `blob:` image.
pub fn svg_url(svg: &str) -> String {
    let encoded = String::from(js_sys::encode_uri_component(svg));
    ["data:image/svg+xml,", &encoded].concat()
}

async fn load(svg: &str) -> Option<HtmlImageElement> {
    let image = HtmlImageElement::new().ok()?;

    // `decode` waits for the next frame of the page, and a page in the background has none.
    let loaded = Promise::new(&mut |resolve, reject| {
        image.set_onload(Some(&resolve));
        image.set_onerror(Some(&reject));
    });
    image.set_src(&svg_url(svg));
    JsFuture::from(loaded).await.ok()?;
    Some(image)
}

/// Renders an SVG document as a PNG for a slide. Returns `None` if the browser fails.
pub async fn svg_to_png(svg: &str) -> Option<Blob> {
    let image = load(svg).await?;
    let height = (PNG_WIDTH * image.natural_height()).checked_div(image.natural_width())?;
    let raster = Raster::new(PNG_WIDTH, height)?;
    raster.draw(&image)?;

    let encoded = Promise::new(&mut |resolve, reject| {
        if let Err(error) = raster.canvas.to_blob(&resolve) {
            let _ = reject.call1(&JsValue::NULL, &error);
        }
    });
    JsFuture::from(encoded).await.ok()?.dyn_into().ok()
}

/// Copies an SVG document to the clipboard as a PNG, and returns whether that succeeded.
///
/// Call it in the handler of a click. Safari allows the copy only there, so the clipboard receives
/// a promise of the PNG before the result is awaited.
pub fn copy_picture(svg: String) -> impl Future<Output = bool> {
    let png = future_to_promise(async move {
        let png = svg_to_png(&svg).await;
        png.map(JsValue::from).ok_or(JsValue::NULL)
    });
    let written = write_item("image/png", &png);
    async move {
        match written {
            Some(written) => written.await.is_ok(),
            None => false,
        }
    }
}
