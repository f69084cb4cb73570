//! Makes the files of the Share dialog without blocking the page.

use futures_util::future::{AbortHandle, abortable};
use raftworks_view::export::{GIF_MAX_MS, Picture, SVG_MAX_MS, Snapshot};
use raftworks_view::t;
use raftworks_view::timeline::Position;
use yew::Callback;

use super::gif::GifWriter;
use crate::platform::{self, Raster};
use crate::player::SLICE_MS;

/// Size of a GIF in pixels.
const GIF_SIZE: (u16, u16) = (960, 540);
/// The time between two frames of a GIF, in the format's unit: hundredths of a second.
const FRAME_CS: u16 = 5;

/// A future that runs until it is complete, or this guard is dropped.
pub(super) struct Task(AbortHandle);

impl Task {
    pub(super) fn spawn(work: impl Future<Output = ()> + 'static) -> Task {
        let (work, handle) = abortable(work);
        wasm_bindgen_futures::spawn_local(async move {
            let _ = work.await;
        });
        Task(handle)
    }
}

impl Drop for Task {
    fn drop(&mut self) {
        self.0.abort();
    }
}

/// Returns a pause that lets the browser handle input whenever a slice of time is used up.
pub(super) fn pause() -> impl AsyncFnMut() {
    let mut slice_start_ms = platform::now_ms();
    async move || {
        if platform::now_ms() - slice_start_ms > SLICE_MS {
            platform::TimeoutFuture::new(0).await;
            slice_start_ms = platform::now_ms();
        }
    }
}

/// Makes an animated SVG. The error is a message for the user.
pub(super) async fn animated_svg(
    snapshot: &Snapshot,
    start: Position,
    speed: Option<u8>,
) -> Result<Picture, &'static str> {
    let pause = &mut pause();
    let cut = snapshot.fit(start, SVG_MAX_MS, speed, pause).await;
    let cut = cut.ok_or(t!("export-caption-too-long"))?;
    let footage = snapshot.record(&cut, pause).await;
    Ok(snapshot.animated_svg(&cut, &footage))
}

/// Makes a GIF, and reports its `progress` in percent. The error is a message for the user.
pub(super) async fn gif(
    snapshot: &Snapshot,
    start: Position,
    speed: Option<u8>,
    progress: Callback<u32>,
) -> Result<Vec<u8>, &'static str> {
    let pause = &mut pause();
    let cut = snapshot.fit(start, GIF_MAX_MS, speed, pause).await;
    let cut = cut.ok_or(t!("export-caption-too-long"))?;
    let footage = snapshot.record(&cut, pause).await;

    let failed = t!("export-failed");
    let (width, height) = GIF_SIZE;
    let raster = Raster::new(width.into(), height.into()).ok_or(failed)?;
    let mut writer = GifWriter::new(width, height).map_err(|_| failed)?;

    // The browser handles input while it loads each frame.
    let frame_ms = f64::from(FRAME_CS) * 10.0;
    let frames = (footage.duration_ms() / frame_ms) as u32;
    for number in 0..frames {
        let svg = snapshot.frame(&footage, (f64::from(number) + 0.5) * frame_ms);
        let pixels = raster.pixels(&svg).await.ok_or(failed)?;
        writer.add(pixels, FRAME_CS).map_err(|_| failed)?;
        progress.emit(100 * (number + 1) / frames);
    }
    writer.finish().map_err(|_| failed)
}
