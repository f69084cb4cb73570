//! Reads a chart as a person would, from its shapes and axis labels, so that tests can compare it
//! with the sentences and tables beside it.

use crate::experiment::charts::{Chart, ChartSize};

pub(crate) const SIZE: ChartSize = (800.0, 600.0);

/// The coordinate and the value of an axis's first and last tick.
struct Axis {
    ends: [(f64, f64); 2],
    is_logarithmic: bool,
}

impl Axis {
    fn horizontal(drawing: &str) -> Axis {
        let ticks: Vec<_> = elements(drawing, "text class=\"axis\"")
            .into_iter()
            .filter(|label| attribute_text(label, "text-anchor") == "middle")
            .map(|label| (attribute(label, "x"), tick_value(label)))
            .collect();
        Axis {
            ends: [ticks[0], ticks[ticks.len() - 1]],
            is_logarithmic: drawing.contains("(ms), log scale<"),
        }
    }

    fn vertical(drawing: &str) -> Axis {
        // The vertical axis is drawn first, so the first labels are those of the grid lines.
        let ticks: Vec<_> = elements(drawing, "line class=\"grid\"")
            .into_iter()
            .zip(elements(drawing, "text class=\"axis\""))
            .map(|(line, label)| (attribute(line, "y1"), tick_value(label)))
            .collect();
        Axis {
            ends: [ticks[0], ticks[ticks.len() - 1]],
            is_logarithmic: false,
        }
    }

    fn value(&self, coordinate: f64) -> f64 {
        let [(start, low), (end, high)] = self.ends;
        let position = (coordinate - start) / (end - start);
        if self.is_logarithmic {
            low * (high / low).powf(position)
        } else {
            low + (high - low) * position
        }
    }
}

fn tick_value(label: &str) -> f64 {
    content(label).parse().unwrap()
}

/// Returns the vertices of each curve in the units of the axes, in the order of drawing.
pub(crate) fn curves(drawing: &str) -> Vec<Vec<(f64, f64)>> {
    let x_axis = Axis::horizontal(drawing);
    let y_axis = Axis::vertical(drawing);

    let vertex = |pair: &str| {
        let (x, y) = pair.split_once(' ').unwrap();
        (
            x_axis.value(x.parse().unwrap()),
            y_axis.value(y.parse().unwrap()),
        )
    };
    let vertices = |path| {
        attribute_text(path, "d")
            .split(['M', 'L'])
            .skip(1)
            .map(vertex)
            .collect()
    };

    elements(drawing, "path class=\"curve")
        .into_iter()
        .map(vertices)
        .collect()
}

/// Returns the time at which a CDF reaches `percent`.
pub(crate) fn time_at(curve: &[(f64, f64)], percent: f64) -> f64 {
    // The slack of 0.1 allows for the rounding of coordinates.
    let (time, _) = curve
        .iter()
        .find(|(_, reached)| *reached > percent - 0.1)
        .unwrap();
    *time
}

/// Returns the heights of the dots on the p99 line and on the median line of a sweep chart.
pub(crate) fn plotted_lines(chart: &Chart) -> [Vec<f64>; 2] {
    let axis = Axis {
        is_logarithmic: chart.name.contains("log scale by"),
        ..Axis::vertical(&chart.drawing)
    };

    let (p99, median) = chart.drawing.split_once("curve is-yours").unwrap();
    [p99, median].map(|line| {
        elements(line, "circle")
            .iter()
            .map(|dot| axis.value(attribute(dot, "cy")))
            .collect()
    })
}

/// Returns the heights of the dots on the median line of a sweep chart.
pub(crate) fn plotted_medians(chart: &Chart) -> Vec<f64> {
    let [_, medians] = plotted_lines(chart);
    medians
}

/// Returns the height of the dot at which the mark of a sweep chart crosses the median line.
pub(crate) fn marked_median(chart: &Chart) -> f64 {
    let mark = elements(&chart.drawing, "line class=\"guide\"")[0];
    let (_, line) = chart.drawing.split_once("curve is-yours").unwrap();
    let index = elements(line, "circle")
        .iter()
        .position(|dot| attribute_text(dot, "cx") == attribute_text(mark, "x1"))
        .expect("a dot on the mark");
    plotted_medians(chart)[index]
}

/// Returns the baseline of each text that starts with `start`, and of each other text and dot.
pub(crate) fn rows_of(chart: &Chart, start: &str) -> (Vec<f64>, Vec<f64>) {
    let (mut found, mut others) = (Vec::new(), Vec::new());
    for text in elements(&chart.drawing, "text") {
        if content(text).starts_with(start) {
            found.push(attribute(text, "y"));
        } else {
            others.push(attribute(text, "y"));
        }
    }
    let dots = elements(&chart.drawing, "circle");
    others.extend(dots.iter().map(|dot| attribute(dot, "cy")));
    (found, others)
}

/// Returns the SVG elements whose markup starts with `start`, such as `line class="grid"`.
fn elements<'a>(drawing: &'a str, start: &str) -> Vec<&'a str> {
    drawing
        .split('<')
        .filter(|element| element.starts_with(start))
        .collect()
}

fn content(element: &str) -> &str {
    element.split_once('>').unwrap().1
}

fn attribute_text<'a>(element: &'a str, name: &str) -> &'a str {
    let (_, rest) = element.split_once(&format!(" {name}=\"")).unwrap();
    rest.split('"').next().unwrap()
}

fn attribute(element: &str, name: &str) -> f64 {
    attribute_text(element, name).parse().unwrap()
}
