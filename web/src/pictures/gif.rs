//! Encodes the frames of a drawing as a looping GIF.
//!
//! Little changes from one frame to the next, so a frame holds only the pixels that differ. It has
//! a palette of its own for them. A drawing has few flat colors, which stay exact, and many blends
//! along its edges, for which a near color will do.

use std::borrow::Cow;
use std::cmp::Reverse;

use gif::{DisposalMethod, Encoder, EncodingError, Frame, Repeat};

/// The palette index of a pixel that stays as it was.
const UNCHANGED: u8 = 0;
/// Number of pixels of one color that make it a flat color. So does one pixel inside an area.
const FLAT_PIXELS: usize = 200;
/// The greatest error in a channel of a blend, unless the palette is too small for that.
const TOLERANCE: u8 = 8;

type Color = [u8; 3];

/// A GIF in progress.
pub(super) struct GifWriter {
    encoder: Encoder<Vec<u8>>,
    width: u16,
    /// The RGBA pixels of the last frame. Empty before the first.
    shown: Vec<u8>,
    /// The last frame. It is written when the next differs, since only then is its delay known.
    pending: Option<Frame<'static>>,
}

/// A pixel that differs from the frame before.
struct Change {
    x: u16,
    y: u16,
    color: Color,
    /// Whether a pixel beside it and one above or below it have its color. An error in the color of
    /// such an area would stay behind as a ghost of what was there.
    is_in_area: bool,
}

impl GifWriter {
    pub(super) fn new(width: u16, height: u16) -> Result<GifWriter, EncodingError> {
        let mut encoder = Encoder::new(Vec::new(), width, height, &[])?;
        encoder.set_repeat(Repeat::Infinite)?;
        Ok(GifWriter {
            encoder,
            width,
            shown: Vec::new(),
            pending: None,
        })
    }

    /// Appends a frame of opaque RGBA `pixels`, which stays for `delay_cs` hundredths of a second.
    pub(super) fn add(&mut self, pixels: Vec<u8>, delay_cs: u16) -> Result<(), EncodingError> {
        let changes = self.changes(&pixels);
        self.shown = pixels;

        if let Some(frame) = frame_of(&changes)
            && let Some(finished) = self.pending.replace(frame)
        {
            self.encoder.write_frame(&finished)?;
        }
        if let Some(frame) = &mut self.pending {
            frame.delay += delay_cs;
        }
        Ok(())
    }

    /// Returns the file.
    pub(super) fn finish(mut self) -> Result<Vec<u8>, EncodingError> {
        if let Some(frame) = &self.pending {
            self.encoder.write_frame(frame)?;
        }
        self.encoder.into_inner()
    }

    fn changes(&self, pixels: &[u8]) -> Vec<Change> {
        let (pixels, _) = pixels.as_chunks::<4>();
        let (shown, _) = self.shown.as_chunks::<4>();
        let width = usize::from(self.width);

        let mut changes = Vec::new();
        for (index, &pixel) in pixels.iter().enumerate() {
            let is_same = shown
                .get(index)
                .is_some_and(|&old| u32::from_ne_bytes(old) == u32::from_ne_bytes(pixel));
            if !is_same {
                let is_alike = |distance: usize| {
                    let neighbors = [index.wrapping_sub(distance), index + distance];
                    neighbors
                        .iter()
                        .any(|&other| pixels.get(other) == Some(&pixel))
                };
                changes.push(Change {
                    is_in_area: is_alike(1) && is_alike(width),
                    x: (index % width) as u16,
                    y: (index / width) as u16,
                    color: [pixel[0], pixel[1], pixel[2]],
                });
            }
        }
        changes
    }
}

/// Returns the smallest frame that makes the `changes`, or `None` if there are none.
fn frame_of(changes: &[Change]) -> Option<Frame<'static>> {
    let top = changes.first()?.y;
    let left = changes.iter().map(|change| change.x).min()?;
    let width = changes.iter().map(|change| change.x).max()? + 1 - left;
    let height = changes.last()?.y + 1 - top;

    let counts = color_counts(changes);
    let palette = Palette::fit(&counts);
    let indexes: Vec<u8> = counts
        .iter()
        .map(|&(color, _)| palette.nearest(color).0)
        .collect();

    let mut buffer = vec![UNCHANGED; usize::from(width) * usize::from(height)];
    for change in changes {
        let known = counts.partition_point(|&(color, _)| key(color) < key(change.color));
        let row = usize::from(change.y - top) * usize::from(width);
        buffer[row + usize::from(change.x - left)] = indexes[known];
    }

    Some(Frame {
        left,
        top,
        width,
        height,
        delay: 0,
        dispose: DisposalMethod::Keep,
        transparent: Some(UNCHANGED),
        palette: Some(
            [&[Color::default()], &palette.0[..]]
                .concat()
                .into_flattened(),
        ),
        buffer: Cow::Owned(buffer),
        ..Frame::default()
    })
}

/// Returns each color of `changes` with its weight in pixels, in the order of their [`key`].
fn color_counts(changes: &[Change]) -> Vec<(Color, usize)> {
    // Runs of one color are common, and much fewer to sort than pixels.
    let mut runs: Vec<(Color, usize)> = changes
        .chunk_by(|a, b| key(a.color) == key(b.color))
        .map(|run| {
            let is_in_area = run.iter().any(|change| change.is_in_area);
            (
                run[0].color,
                run.len() + FLAT_PIXELS * usize::from(is_in_area),
            )
        })
        .collect();
    runs.sort_unstable_by_key(|&(color, _)| key(color));

    runs.chunk_by(|a, b| key(a.0) == key(b.0))
        .map(|same| (same[0].0, same.iter().map(|(_, count)| count).sum()))
        .collect()
}

fn key([red, green, blue]: Color) -> u32 {
    u32::from_be_bytes([0, red, green, blue])
}

/// The colors of a frame, from index 1 on.
struct Palette(Vec<Color>);

impl Palette {
    /// Chooses colors by popularity, and skips each blend that is near one already chosen.
    fn fit(counts: &[(Color, usize)]) -> Palette {
        let mut popular = counts.to_vec();
        popular.sort_unstable_by_key(|&(color, count)| (Reverse(count), key(color)));

        let mut coarseness = 1;
        loop {
            if let Some(palette) = Palette::with_coarseness(&popular, coarseness) {
                return palette;
            }
            coarseness *= 2;
        }
    }

    /// Returns `None` if the colors do not fit into one byte at this coarseness.
    fn with_coarseness(popular: &[(Color, usize)], coarseness: usize) -> Option<Palette> {
        let mut palette = Palette(Vec::new());
        for &(color, count) in popular {
            let (_, error) = palette.nearest(color);
            let is_flat = count >= FLAT_PIXELS * coarseness;
            if palette.0.is_empty()
                || is_flat
                || usize::from(error) > usize::from(TOLERANCE) * coarseness
            {
                palette.0.push(color);
            }
            if palette.0.len() > usize::from(u8::MAX) {
                return None;
            }
        }
        Some(palette)
    }

    /// Returns the index of the color nearest to `color`, and the greatest error in a channel.
    fn nearest(&self, [red, green, blue]: Color) -> (u8, u8) {
        let mut best = (1, u8::MAX);
        for (other, index) in self.0.iter().zip(1..=u8::MAX) {
            let error = (red.abs_diff(other[0]))
                .max(green.abs_diff(other[1]))
                .max(blue.abs_diff(other[2]));
            if error < best.1 {
                best = (index, error);
            }
        }
        best
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SIDE: u16 = 64;
    const BACKGROUND: Color = [245, 244, 240];

    fn pixels(color_at: impl Fn(u8, u8) -> Color) -> Vec<u8> {
        let side = 0..SIDE as u8;
        let points = side.clone().flat_map(|y| side.clone().map(move |x| (x, y)));
        points
            .flat_map(|(x, y)| color_at(x, y).into_iter().chain([255]))
            .collect()
    }

    /// Encodes `frames`, and returns the picture and the delay after each frame of the file.
    fn round_trip(frames: &[Vec<u8>]) -> Vec<(Vec<u8>, u16)> {
        let mut writer = GifWriter::new(SIDE, SIDE).unwrap();
        for frame in frames {
            writer.add(frame.clone(), 5).unwrap();
        }
        let file = writer.finish().unwrap();

        let mut options = gif::DecodeOptions::new();
        options.set_color_output(gif::ColorOutput::RGBA);
        let mut decoder = options.read_info(&file[..]).unwrap();
        assert_eq!(decoder.repeat(), Repeat::Infinite);

        let mut screen = vec![0; frames[0].len()];
        let mut shown = Vec::new();
        while let Some(frame) = decoder.read_next_frame().unwrap() {
            for (index, pixel) in frame.buffer.chunks(4).enumerate() {
                let x = usize::from(frame.left) + index % usize::from(frame.width);
                let y = usize::from(frame.top) + index / usize::from(frame.width);
                if pixel[3] != 0 {
                    screen[(y * usize::from(SIDE) + x) * 4..][..4].copy_from_slice(pixel);
                }
            }
            shown.push((screen.clone(), frame.delay));
        }
        shown
    }

    #[test]
    fn a_moving_square_leaves_no_trace_and_equal_frames_are_joined() {
        let square_at = |left: u8| {
            pixels(|x, y| {
                let is_inside = (left..left + 20).contains(&x) && (9..29).contains(&y);
                // The two colors are closer than the tolerance for blends.
                if is_inside {
                    [247, 246, 242]
                } else {
                    BACKGROUND
                }
            })
        };
        let frames = [0, 30, 30, 30, 44].map(square_at);
        let expected = [(0, 5), (30, 15), (44, 5)].map(|(left, delay)| (square_at(left), delay));
        assert!(round_trip(&frames) == expected);
    }

    #[test]
    fn a_small_label_leaves_no_ghost_beside_a_large_change() {
        let label = pixels(|x, y| if x < 6 && y < 6 { [0; 3] } else { BACKGROUND });
        // The large area is closer to the background than the tolerance for blends.
        let after = pixels(|_, y| if y > 30 { [240, 239, 236] } else { BACKGROUND });
        assert!(round_trip(&[label, after.clone()])[1].0 == after);
    }

    #[test]
    fn a_frame_with_thousands_of_colors_stays_close_to_them() {
        let gradient = pixels(|x, y| [x * 4, y * 4, 128]);
        let shown = round_trip(std::slice::from_ref(&gradient));
        let errors = gradient
            .iter()
            .zip(&shown[0].0)
            .map(|(a, b)| a.abs_diff(*b));
        assert!(errors.max().unwrap() <= 2 * TOLERANCE);
    }
}
