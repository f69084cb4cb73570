//! Draws an SVG heatmap that shows how a measurement varies across the combinations of two
//! parameters. Darker cells have larger values.

use raftworks_view::markup::svg::{Anchor, Point};

use super::{
    AxisScale, AxisTitles, AxisUnit, BOTTOM_MARGIN, Chart, ChartSize, LABEL_FONT, TICK_FONT,
    TITLE_POSITION, TOP_MARGIN, ellipsize, text_width,
};

const MIN_OPACITY: f64 = 0.04;
/// The opacity of the darkest cell, on which text is still legible.
const MAX_OPACITY: f64 = 0.4;

/// Draws a heatmap of `quantity` in which larger values are darker. `cells` is in row-major order.
pub fn heatmap(
    quantity: &str,
    titles: &AxisTitles,
    [columns, rows]: [&[String]; 2],
    cells: &[f64],
    unit: AxisUnit,
    (width, height): ChartSize,
) -> Chart {
    let scale = AxisScale::fitting(cells, unit);
    let label_widths = rows.iter().map(|label| text_width(label, TICK_FONT));
    let left = 36.0 + label_widths.fold(20.0, f64::max).min(width / 4.0);
    let (top, bottom) = (TOP_MARGIN, height - BOTTOM_MARGIN);
    let column_count = columns.len().max(1);
    let cell_width = (width - 28.0 - left) / column_count as f64;
    let cell_height = (bottom - top) / rows.len().max(1) as f64;
    let corner = |column: usize, row: usize| Point {
        x: left + cell_width * column as f64,
        y: top + cell_height * row as f64,
    };
    let mut drawing = titles.draw((width, height));
    let legend = Point {
        x: width - 28.0,
        ..TITLE_POSITION
    };
    drawing.text("axis", legend, TICK_FONT, Anchor::End, quantity);
    for (column, label) in columns.iter().enumerate() {
        let at = corner(column, rows.len()).offset(cell_width / 2.0, 20.0);
        let label = ellipsize(label, TICK_FONT, cell_width);
        drawing.text("axis", at, TICK_FONT, Anchor::Middle, label);
    }
    for (row, label) in rows.iter().enumerate() {
        let at = corner(0, row).offset(-12.0, cell_height / 2.0 + 4.5);
        let label = ellipsize(label, TICK_FONT, left - 36.0);
        drawing.text("axis", at, TICK_FONT, Anchor::End, label);
    }
    for (index, &value) in cells.iter().enumerate() {
        let corner = corner(index % column_count, index / column_count);
        let intensity = if value.is_nan() {
            0.0
        } else {
            scale.position(value)
        };
        let opacity = MIN_OPACITY + intensity * (MAX_OPACITY - MIN_OPACITY);
        let size = (cell_width - 3.0, cell_height - 3.0);
        drawing.translucent_rectangle("heat", corner.offset(1.5, 1.5), size, opacity);
        let label = unit.format(value);
        if text_width(&label, LABEL_FONT) < cell_width && cell_height > 18.0 {
            let center = corner.offset(cell_width / 2.0, cell_height / 2.0 + 5.0);
            drawing.text("heat", center, LABEL_FONT, Anchor::Middle, label);
        }
    }
    Chart::new(quantity, drawing, (width, height))
}
