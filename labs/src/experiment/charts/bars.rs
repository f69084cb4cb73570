//! Draws a small bar chart below another chart, to show a second quantity for the same settings.

use raftworks_view::markup::svg::{Anchor, Drawing, Point};

use super::{Chart, ChartSize, LABEL_FONT, TICK_FONT, TITLE_POSITION, ellipsize, text_width};

/// The height of the title and of each bar, in CSS pixels.
const ROW_HEIGHT: f64 = 24.0;
/// The number of powers of ten that a bar of full length stands for.
const DECADES: f64 = 9.0;

/// A labeled count.
pub struct Bar {
    /// The label, including the formatted count.
    pub label: String,
    /// The count, which is drawn on a logarithmic scale.
    pub count: f64,
}

/// Draws `above`, and the bars below it. The first bar is highlighted.
pub fn with_bars(
    title: &str,
    bars: &[Bar],
    size: ChartSize,
    above: impl FnOnce(ChartSize) -> Chart,
) -> Chart {
    let top = size.1 - ROW_HEIGHT * (bars.len() + 1) as f64 - 12.0;
    let (mut chart, mut drawing) = (above((size.0, top)), Drawing::default());
    let (x, width) = (TITLE_POSITION.x, size.0 - 2.0 * TITLE_POSITION.x);
    let baseline = |row: usize| Point {
        x,
        y: top + ROW_HEIGHT * row as f64 + 16.0,
    };
    let title = ellipsize(title, LABEL_FONT, width);
    drawing.text("axis", baseline(0), LABEL_FONT, Anchor::Start, title);
    let widths = bars.iter().map(|bar| text_width(&bar.label, TICK_FONT));
    let label_width = widths.fold(0.0, f64::max).min(0.8 * width);
    for (index, bar) in bars.iter().enumerate() {
        let at = baseline(index + 1);
        let class = if index == 0 { "name is-yours" } else { "name" };
        let label = ellipsize(&bar.label, TICK_FONT, label_width);
        drawing.text(class, at, TICK_FONT, Anchor::Start, label);
        let fraction = ((1.0 + bar.count).log10() / DECADES).min(1.0);
        let length = (fraction * (width - label_width - 16.0)).max(2.0);
        let corner = at.offset(label_width + 16.0, -12.0);
        drawing.translucent_rectangle("heat", corner, (length, 14.0), 0.5);
    }
    chart.drawing += &drawing.into_markup();
    chart.size = size;
    chart
}
