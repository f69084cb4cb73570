//! What comes of each value of a dial: a curve, with a band where the truth is.

use super::{Chart, LETTERS, SMALL, Scale, Unit, head, shortened, width_of};
use crate::experiment::words;
use raftworks_view::picture;
use raftworks_view::picture::svg::{Anchor, Drawing, path_through};

/// One value of the dial, and what came out.
#[derive(Clone, PartialEq, Debug)]
pub struct Point {
    /// The value, as it was asked for.
    pub label: String,
    /// What came out in the middle.
    pub value: f64,
    /// Where the truth is with 95 % confidence.
    pub between: (f64, f64),
    /// What 99 of 100 stay below, where there is such a thing.
    pub slow: Option<f64>,
}

/// The chart.
pub fn sweep(title: &str, points: &[Point], unit: Unit, (width, height): (f64, f64)) -> Chart {
    let values = points.iter().flat_map(|point| {
        let (low, high) = point.between;
        [point.value, low, high, point.slow.unwrap_or(point.value)]
    });
    let scale = Scale::from_zero(&values.collect::<Vec<f64>>(), unit);
    let (left, right, top, bottom) = (76.0, width - 36.0, 66.0, height - 44.0);
    let step = (right - left) / points.len().max(1) as f64;
    let at = |place: usize, value: f64| picture::Point {
        x: left + step * (place as f64 + 0.5),
        y: bottom - (bottom - top) * scale.part(value),
    };
    let mut drawing = Drawing::default();
    head(&mut drawing, title);
    for tick in &scale.ticks {
        let y = at(0, *tick).y;
        let ends = [left, right].map(|x| picture::Point { x, y });
        drawing.line("grid", ends[0], ends[1]);
        let label = ends[0].plus(-10.0, 4.5);
        drawing.text("axis", label, SMALL, Anchor::End, unit.say(*tick));
    }
    let longest = points.iter().map(|point| width_of(&point.label, SMALL));
    let every = (longest.fold(0.0, f64::max).min(140.0) / step)
        .ceil()
        .max(1.0) as usize;
    for (place, point) in points.iter().enumerate().step_by(every) {
        let below = picture::Point {
            x: at(place, 0.0).x,
            y: bottom + 24.0,
        };
        let label = shortened(&point.label, SMALL, step * every as f64);
        drawing.text("axis", below, SMALL, Anchor::Middle, label);
    }
    for (place, point) in points
        .iter()
        .enumerate()
        .filter(|it| it.1.value.is_infinite())
    {
        let above = at(place, f64::INFINITY).plus(0.0, -6.0);
        drawing.text(
            "name is-yours",
            above,
            LETTERS,
            Anchor::Middle,
            unit.say(point.value),
        );
    }
    // A value that is missing, or that nothing ends, leaves a gap in no curve: the others are
    // joined.
    let line = |value: &dyn Fn(&Point) -> f64| {
        let places = points.iter().enumerate();
        let known = places.filter(|(_, point)| value(point).is_finite());
        known
            .map(|(place, point)| at(place, value(point)))
            .collect::<Vec<_>>()
    };
    let (low, mut high) = (line(&|it| it.between.0), line(&|it| it.between.1));
    high.reverse();
    drawing.path("doubt", &path_through([low, high].concat(), true), None);
    let slow = line(&|it| it.slow.unwrap_or(f64::NAN));
    let middle = line(&|it| it.value);
    let words = words::experiment();
    let named = [
        ("curve", "name", slow, words.of_100),
        ("curve is-yours", "name is-yours", middle, words.of_2),
    ];
    let has_both = points.iter().any(|point| point.slow.is_some());
    for (class, name, places, says) in named {
        drawing.path(class, &path_through(places.iter().copied(), false), None);
        for place in &places {
            drawing.circle("dot", *place, 4.0, None);
        }
        if let Some(first) = places.first().filter(|_| has_both) {
            let above = first.plus(-8.0, -12.0);
            drawing.text(name, above, LETTERS, Anchor::Start, says);
        }
    }
    Chart::new(title, drawing, (width, height))
}
