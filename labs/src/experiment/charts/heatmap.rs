//! What comes of the values of two dials: a cell for each pair, darker where there is more.

use super::{Chart, LETTERS, SMALL, Scale, Unit, head, shortened, width_of};
use raftworks_view::picture::Point;
use raftworks_view::picture::svg::{Anchor, Drawing};

/// How dark the darkest cell is: what is written on it can still be read.
const DARKEST: f64 = 0.4;

/// The chart: the values of the first dial to the right, those of the second down, and the
/// cells line by line.
pub fn heat(
    title: &str,
    [across, down]: [&[String]; 2],
    cells: &[f64],
    unit: Unit,
    (width, height): (f64, f64),
) -> Chart {
    let scale = Scale::of(cells, unit);
    let longest = down.iter().map(|label| width_of(label, SMALL));
    let left = 24.0 + 12.0 + longest.fold(20.0, f64::max).min(width / 4.0);
    let (top, bottom) = (60.0, height - 44.0);
    let step = (width - 28.0 - left) / across.len().max(1) as f64;
    let high = (bottom - top) / down.len().max(1) as f64;
    let at = |column: usize, row: usize| Point {
        x: left + step * column as f64,
        y: top + high * row as f64,
    };
    let mut drawing = Drawing::default();
    head(&mut drawing, title);
    for (column, label) in across.iter().enumerate() {
        let below = at(column, down.len()).plus(step / 2.0, 24.0);
        let label = shortened(label, SMALL, step);
        drawing.text("axis", below, SMALL, Anchor::Middle, label);
    }
    for (row, label) in down.iter().enumerate() {
        let beside = at(0, row).plus(-12.0, high / 2.0 + 4.5);
        let label = shortened(label, SMALL, left - 36.0);
        drawing.text("axis", beside, SMALL, Anchor::End, label);
    }
    for (place, value) in cells.iter().enumerate() {
        let corner = at(place % across.len().max(1), place / across.len().max(1));
        let part = if value.is_nan() {
            0.0
        } else {
            scale.part(*value)
        };
        let size = (step - 3.0, high - 3.0);
        drawing.shade(
            "heat",
            corner.plus(1.5, 1.5),
            size,
            0.04 + part * (DARKEST - 0.04),
        );
        let said = unit.say(*value);
        if width_of(&said, LETTERS) < step && high > 18.0 {
            let middle = corner.plus(step / 2.0, high / 2.0 + 5.0);
            drawing.text("heat", middle, LETTERS, Anchor::Middle, said);
        }
    }
    Chart::new(title, drawing, (width, height))
}
