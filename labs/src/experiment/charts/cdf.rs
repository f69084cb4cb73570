//! How large a part of the values lies below each place: a curve for each sample. Of one
//! alone, which needs no name, bars show where they lie, too.

use crate::experiment::statistics::Sample;
use crate::failover::presets::{Line, Outcome};

use super::{Chart, HEAD_Y, LETTERS, SMALL, Scale, head, shortened, width_of};
use raftworks_view::picture::Point;
use raftworks_view::picture::svg::{Anchor, Drawing, path_through};

/// How many bars there are.
const BARS: usize = 30;
/// At most so many places of a curve are drawn.
const PLACES: usize = 100;
/// At which height curves have their names.
const NAMES: [f64; 6] = [0.78, 0.3, 0.6, 0.9, 0.44, 0.16];

/// So much of the margin a name may take.
const BESIDE: f64 = 20.0;

/// What a curve is about.
pub struct Curve<'a> {
    /// What is different in it.
    pub name: String,
    /// What was measured.
    pub sample: &'a Sample,
    /// What others found: up to which value which part lies.
    pub published: Vec<(f64, f64)>,
}

impl<'a> Curve<'a> {
    /// What came of a line of an experiment, beside what was published.
    pub fn of(name: String, line: &Line, outcome: &'a Outcome) -> Curve<'a> {
        let published = line.published.iter();
        Curve {
            name,
            sample: &outcome.took,
            published: published.filter_map(|it| Some((it.ms, it.part?))).collect(),
        }
    }
}

/// The room between the axes.
pub struct Field<'a> {
    scale: &'a Scale,
    left: f64,
    right: f64,
    top: f64,
    bottom: f64,
}

impl<'a> Field<'a> {
    /// In a chart of this size.
    pub fn new(scale: &'a Scale, (width, height): (f64, f64)) -> Field<'a> {
        Field {
            scale,
            left: 56.0,
            right: width - 28.0,
            top: 66.0,
            bottom: height - 44.0,
        }
    }

    /// The value above or below which a place is.
    pub fn value_at(&self, x: f64) -> f64 {
        let part = (x - self.left) / (self.right - self.left);
        self.scale.value(part.clamp(0.0, 1.0))
    }

    /// Where a curve is that reaches this part of all values here.
    pub fn at(&self, value: f64, part: f64) -> Point {
        Point {
            x: self.left + (self.right - self.left) * self.scale.part(value),
            y: self.bottom - (self.bottom - self.top) * part,
        }
    }

    fn axes(&self, drawing: &mut Drawing) {
        let ends = (self.scale.ticks.first(), self.scale.ticks.last());
        let (Some(&from), Some(&to)) = ends else {
            return;
        };
        for quarter in 0..=4 {
            let part = f64::from(quarter) / 4.0;
            drawing.line("grid", self.at(from, part), self.at(to, part));
            let at = self.at(from, part).plus(-10.0, 4.5);
            let label = format!("{} %", quarter * 25);
            drawing.text("axis", at, SMALL, Anchor::End, label);
        }
        let room = (self.right - self.left) / self.scale.ticks.len() as f64;
        for (place, tick) in self.scale.ticks.iter().enumerate() {
            // On a phone there is room for every second one.
            if room > 48.0 || place % 2 == 0 {
                let below = self.at(*tick, 0.0).plus(0.0, 24.0);
                let label = self.scale.unit.say(*tick);
                drawing.text("axis", below, SMALL, Anchor::Middle, label);
            }
        }
    }

    /// How many of all values lie where: their heights add up to that of the curve.
    fn bars(&self, drawing: &mut Drawing, sample: &Sample) {
        let mut counts = [0_u32; BARS];
        let known = sample
            .values()
            .iter()
            .filter(|it| !self.scale.ends_before(**it));
        for value in known {
            let place = (self.scale.part(*value) * BARS as f64) as usize;
            counts[place.min(BARS - 1)] += 1;
        }
        let width = (self.right - self.left) / BARS as f64;
        let (all, whole) = (sample.values().len() as f64, self.bottom - self.top);
        for (place, count) in counts
            .into_iter()
            .enumerate()
            .filter(|(_, count)| *count > 0)
        {
            let height = whole * f64::from(count) / all;
            let at = Point {
                x: self.left + width * place as f64 + 1.0,
                y: self.bottom - height,
            };
            drawing.rectangle("share", at, (width - 2.0, height), 1.0);
        }
    }

    fn curve(&self, drawing: &mut Drawing, curve: &Curve<'_>, place: usize) {
        let is_first = place == 0;
        let values = curve.sample.values();
        let step = values.len().div_ceil(PLACES).max(1);
        let known = values.iter().enumerate().step_by(step);
        let known = known.take_while(|(_, value)| !self.scale.ends_before(**value));
        let places = known.map(|(rank, value)| self.at(*value, rank as f64 / values.len() as f64));
        let last = values.last().filter(|last| !self.scale.ends_before(**last));
        let places = places.chain(last.map(|last| self.at(*last, 1.0)));
        let class = if is_first { "curve is-yours" } else { "curve" };
        drawing.path(class, &path_through(places, false), None);
        for (value, part) in &curve.published {
            drawing.circle("dot", self.at(*value, *part), 5.0, None);
        }
    }

    /// A name beside its curve, at this height, on one side of it.
    fn beside(&self, curve: &Curve<'_>, part: f64, is_after: bool) -> Name {
        let on_curve = self.at(curve.sample.quantile(part), part);
        let (anchor, away, room) = if is_after {
            (Anchor::Start, 12.0, self.right + BESIDE - on_curve.x)
        } else {
            (Anchor::End, -12.0, on_curve.x - self.left)
        };
        let text = shortened(&curve.name, LETTERS, room - 12.0);
        let (at, width) = (on_curve.plus(away, 5.0), width_of(&text, LETTERS));
        let from = if is_after { at.x } else { at.x - width };
        Name {
            is_whole: text == curve.name,
            text,
            at,
            anchor,
            part,
            span: (from, from + width),
        }
    }

    /// Whether a curve goes through a name.
    fn crosses(&self, curve: &Curve<'_>, name: &Name) -> bool {
        let half = 0.7 * LETTERS / (self.bottom - self.top);
        let x = |part: f64| self.at(curve.sample.quantile(part.clamp(0.0, 1.0)), 0.0).x;
        x(name.part - half) < name.span.1 && name.span.0 < x(name.part + half)
    }

    /// Names each curve where no other name is, and if possible no other curve either; the first
    /// ones have the choice.
    fn names(&self, drawing: &mut Drawing, curves: &[Curve<'_>]) {
        let mut taken: Vec<Name> = Vec::new();
        let known = curves.iter().enumerate();
        let known = known.filter(|(_, it)| !it.name.is_empty() && !it.sample.values().is_empty());
        for (place, curve) in known.clone() {
            let heights = NAMES.iter().cycle().skip(place % NAMES.len());
            let places = heights
                .take(NAMES.len())
                .flat_map(|part| [true, false].map(|is_after| self.beside(curve, *part, is_after)));
            let mut free = places.filter(|name| !taken.iter().any(|other| name.meets(other)));
            let others = known.clone().filter(|(other, _)| *other != place);
            let is_clear =
                |name: &Name| name.is_whole && !others.clone().any(|it| self.crosses(it.1, name));
            let Some(first) = free.next() else { continue };
            let name = if is_clear(&first) {
                first
            } else {
                free.find(is_clear).unwrap_or(first)
            };
            let class = if place == 0 { "name is-yours" } else { "name" };
            drawing.text(class, name.at, LETTERS, name.anchor, &*name.text);
            taken.push(name);
        }
    }
}

/// A name beside a curve.
struct Name {
    text: String,
    is_whole: bool,
    at: Point,
    anchor: Anchor,
    /// At which height of the curve.
    part: f64,
    /// From where to where it goes.
    span: (f64, f64),
}

impl Name {
    fn meets(&self, other: &Name) -> bool {
        let is_beside = self.span.1 < other.span.0 || other.span.1 < self.span.0;
        (self.at.y - other.at.y).abs() <= LETTERS && !is_beside
    }
}

/// The chart; the first curve is the one that it is about. `source` says who published what the
/// circles are.
pub fn shares(
    title: &str,
    source: &str,
    curves: &[Curve<'_>],
    scale: &Scale,
    (width, height): (f64, f64),
) -> Chart {
    let field = Field::new(scale, (width, height));
    let mut drawing = Drawing::default();
    head(&mut drawing, title);
    field.axes(&mut drawing);
    if let [alone] = curves
        && alone.name.is_empty()
    {
        field.bars(&mut drawing, alone.sample);
    }
    for (place, curve) in curves.iter().enumerate().rev() {
        field.curve(&mut drawing, curve, place);
    }
    field.names(&mut drawing, curves);
    if curves.iter().any(|curve| !curve.published.is_empty()) && width > 560.0 {
        let mark = Point {
            x: field.right,
            y: HEAD_Y,
        };
        let text = format!("\u{25cb} {source}");
        drawing.text("axis", mark, LETTERS, Anchor::End, text);
    }
    Chart::new(title, drawing, (width, height))
}
