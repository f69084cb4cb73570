//! Draws a small bar chart below another chart, to show a second quantity for the same settings.

use raftworks_view::markup::svg::{Anchor, Drawing, Point};

use super::{Chart, ChartSize, TICK_FONT, TITLE_POSITION, ellipsize, text_width};

/// The height of the title and of each bar, in CSS pixels.
const ROW_HEIGHT: f64 = 28.0;
/// The space that the value at the end of the longest bar needs, in CSS pixels.
const VALUE_WIDTH: f64 = 60.0;

/// A labeled value.
pub struct Bar {
    /// The label before the bar.
    pub label: String,
    /// The value, which determines the length. An infinite value has no bar.
    pub value: f64,
    /// The formatted value with its unit, which follows the bar.
    pub text: String,
}

/// Draws `above`, and the bars below it on a linear scale. The first bar is highlighted.
pub fn with_bars(
    title: &str,
    bars: &[Bar],
    size: ChartSize,
    above: impl FnOnce(ChartSize) -> Chart,
) -> Chart {
    let top = size.1 - ROW_HEIGHT * (bars.len() + 1) as f64 - 20.0;
    let (mut chart, mut drawing) = (above((size.0, top)), Drawing::default());
    let (x, width) = (TITLE_POSITION.x, size.0 - 2.0 * TITLE_POSITION.x);
    let baseline = |row: usize| Point {
        x,
        y: top + ROW_HEIGHT * row as f64 + 24.0,
    };
    let title = ellipsize(title, TICK_FONT, width);
    drawing.text("title", baseline(0), TICK_FONT, Anchor::Start, title);
    let widths = bars.iter().map(|bar| text_width(&bar.label, TICK_FONT));
    let label_width = widths.fold(0.0, f64::max).min(0.7 * width);
    let finite = |bar: &Bar| {
        if bar.value.is_finite() {
            bar.value
        } else {
            0.0
        }
    };
    let longest = bars.iter().map(finite).fold(f64::MIN_POSITIVE, f64::max);
    for (index, bar) in bars.iter().enumerate() {
        let at = baseline(index + 1);
        let highlight = if index == 0 { " is-yours" } else { "" };
        let label = ellipsize(&bar.label, TICK_FONT, label_width);
        drawing.text("name", at, TICK_FONT, Anchor::Start, label);
        let start = at.offset(label_width + 20.0, 0.0);
        let length = (finite(bar) / longest * (width - label_width - 20.0 - VALUE_WIDTH)).max(2.0);
        let (corner, end) = (start.offset(0.0, -13.0), start.offset(length + 8.0, 0.0));
        drawing.rectangle(&format!("column{highlight}"), corner, (length, 17.0), 4.0);
        drawing.text(
            &format!("name{highlight}"),
            end,
            TICK_FONT,
            Anchor::Start,
            &bar.text,
        );
    }
    chart.drawing += &drawing.into_markup();
    chart.size = size;
    chart
}
