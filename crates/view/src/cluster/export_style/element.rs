//! Turns the CSS declarations for an SVG element into attributes that every renderer understands.

use std::collections::BTreeMap;
use std::f64::consts::TAU;
use std::fmt::{self, Display, Formatter};

use crate::cluster::geometry::point;
use crate::markup::number::Fixed;
use crate::markup::svg::Point;

/// The prefixes of the properties that become attributes. The others matter only in a page.
const PRESENTATION_PROPERTIES: [&str; 7] = [
    "fill",
    "stroke",
    "opacity",
    "paint-order",
    "font-family",
    "font-weight",
    "transform",
];
/// Common fonts on Linux. resvg omits text unless a font that it names is installed.
const FALLBACK_FONTS: &str = "'Liberation Sans', 'Noto Sans', 'DejaVu Sans', sans-serif";
/// The number of straight lines with which the length of a curve is measured.
const CURVE_SEGMENTS: u32 = 16;

/// The start tag of an element.
pub(super) struct Element<'a> {
    pub(super) name: &'a str,
    pub(super) classes: Vec<&'a str>,
    /// Whether the tag closes itself.
    pub(super) is_empty: bool,
    attributes: Vec<(&'a str, String)>,
    /// The CSS variables that are declared for this element.
    variables: BTreeMap<&'a str, String>,
}

impl<'a> Element<'a> {
    /// Parses the text between `<` and `>`.
    pub(super) fn parse(tag: &'a str) -> Element<'a> {
        let (name, rest) = tag.split_once(' ').unwrap_or((tag, ""));
        let mut element = Element {
            name,
            classes: Vec::new(),
            is_empty: tag.ends_with('/'),
            attributes: Vec::new(),
            variables: BTreeMap::new(),
        };

        // Splitting at quotation marks yields names and values alternately.
        let mut pieces = rest.split('"');
        while let Some(name) = pieces.next()
            && let Some(value) = pieces.next()
        {
            let name = name.trim_matches([' ', '=']);
            if name == "class" {
                element.classes = value.split(' ').collect();
            }
            element.set(name, value.to_owned());
        }
        element
    }

    pub(super) fn get(&self, name: &str) -> Option<&str> {
        let (_, value) = self.attributes.iter().find(|(other, _)| *other == name)?;
        Some(value)
    }

    fn set(&mut self, name: &'a str, value: String) {
        self.attributes.retain(|(other, _)| *other != name);
        self.attributes.push((name, value));
    }

    /// Sets an attribute for each of the `declarations` that affects an image.
    pub(super) fn apply(
        &mut self,
        declarations: &BTreeMap<&'a str, &str>,
        ancestors: &[Element<'_>],
    ) {
        // Names that start with `--` sort first, so variables are known before the properties that
        // use them.
        for (&property, value) in declarations {
            let Some(value) = self.substitute(value, ancestors) else {
                continue;
            };
            if property.starts_with("--") {
                self.variables.insert(property, value);
            } else if is_presentation_property(property) {
                self.set(property, attribute_value(property, value));
            }
        }

        if let Some(dashes) = self.dashes_in_pixels(ancestors) {
            self.set("stroke-dasharray", dashes);
        }
    }

    /// Replaces an attribute such as `fill="var(--ink)"` with its color. Returns the CSS rules that
    /// bring the variable back in a browser.
    pub(super) fn resolve_paints(&mut self, ancestors: &[Element<'_>]) -> Vec<String> {
        let mut rules = Vec::new();
        for (property, marker) in [("fill", "data-fill"), ("stroke", "data-stroke")] {
            if let Some(paint) = self.get(property)
                && let Some(name) = paint.strip_prefix("var(--")
                && let Some(color) = self.substitute(paint, ancestors)
            {
                let name = name.trim_end_matches(')').to_owned();
                rules.push(format!("[{marker}={name}]{{{property}:{paint}}}\n"));
                self.set(marker, name);
                self.set(property, color);
            }
        }
        rules
    }

    /// Replaces each `var()` in `value`. Returns `None` if a variable is undefined.
    fn substitute(&self, mut value: &str, ancestors: &[Element<'_>]) -> Option<String> {
        let mut result = String::new();
        while let Some((before, call)) = value.split_once("var(") {
            let (name, after) = call.split_once(')')?;
            result.push_str(before);
            result.push_str(self.variable(name, ancestors)?);
            value = after;
        }
        Some(result + value)
    }

    fn variable<'e>(&'e self, name: &str, ancestors: &'e [Element<'_>]) -> Option<&'e String> {
        self.variables.get(name).or_else(|| {
            ancestors
                .iter()
                .rev()
                .find_map(|ancestor| ancestor.variables.get(name))
        })
    }

    /// Converts the dashes of a path with `pathLength="1"`, which some renderers ignore.
    ///
    /// The pattern is listed twice: in fractions, and then in pixels. The fractions cover the whole
    /// path where `pathLength` counts, and only its first pixel elsewhere.
    fn dashes_in_pixels(&self, ancestors: &[Element<'_>]) -> Option<String> {
        self.get("pathLength")?;
        let length = path_length(self.get("d")?)?;
        let [dash, gap] = numbers(self.get("stroke-dasharray")?)[..] else {
            return None;
        };

        // A timer or a trail is a single dash, of which the group's offset hides a fraction.
        let offset = ancestors.last()?.get("stroke-dashoffset");
        let hidden: f64 = offset.unwrap_or("0").parse().ok()?;
        let periods = (1.0 / (dash + gap)).round().max(1.0) as usize;

        let gap_within_path = gap.min(1.0 + hidden - dash);
        let fractions = format!("{} {} ", Fixed(dash, 4), Fixed(gap_within_path, 4));
        let [dash, gap] = [dash - hidden, gap].map(|part| Fixed(part.max(0.0) * length, 2));
        let all = fractions.repeat(periods) + &format!("{dash} {gap} ").repeat(periods);
        Some(all.trim_end().to_owned())
    }
}

impl Display for Element<'_> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "<{}", self.name)?;
        for (name, value) in &self.attributes {
            write!(f, " {name}=\"{value}\"")?;
        }
        f.write_str(if self.is_empty { "/>" } else { ">" })
    }
}

fn is_presentation_property(property: &str) -> bool {
    PRESENTATION_PROPERTIES
        .iter()
        .any(|prefix| property.starts_with(prefix))
}

/// Rewrites a CSS value in the syntax of SVG 1.1.
fn attribute_value(property: &str, value: String) -> String {
    match property {
        "font-family" => value
            .replace('"', "'")
            .replace("sans-serif", FALLBACK_FONTS),
        // Weights between the hundreds would be drawn as regular.
        "font-weight" if value == "650" => "700".to_owned(),
        "transform" => value
            .replace("translateY(", "translate(0 ")
            .replace("px", "")
            .replace("deg", ""),
        _ => mixed_color(&value).unwrap_or(value),
    }
}

/// Evaluates a value such as `color-mix(in srgb, #4659c9 24%, #f5f4f0)`.
fn mixed_color(value: &str) -> Option<String> {
    let (first, rest) = value
        .strip_prefix("color-mix(in srgb, #")?
        .split_once(' ')?;
    let (percent, second) = rest.strip_suffix(')')?.split_once("%, #")?;

    let first = u32::from_str_radix(first, 16).ok()?.to_be_bytes();
    let second = u32::from_str_radix(second, 16).ok()?.to_be_bytes();
    let percent: u32 = percent.parse().ok()?;

    // Six hex digits leave the first of the four bytes empty.
    let [red, green, blue] = [1, 2, 3].map(|channel| {
        (u32::from(first[channel]) * percent + u32::from(second[channel]) * (100 - percent)) / 100
    });
    Some(format!("#{red:02x}{green:02x}{blue:02x}"))
}

/// Measures a ring, which is made of arcs, or a route, which is a quadratic Bézier curve.
fn path_length(path: &str) -> Option<f64> {
    match numbers(path)[..] {
        [_, _, radius, ..] if path.contains('A') => Some(TAU * radius),
        [x0, y0, x1, y1, x2, y2] => Some(curve_length(point(x0, y0), point(x1, y1), point(x2, y2))),
        _ => None,
    }
}

fn curve_length(from: Point, control: Point, to: Point) -> f64 {
    let corner = |step| {
        let position = f64::from(step) / f64::from(CURVE_SEGMENTS);
        let near = from.lerp(control, position);
        near.lerp(control.lerp(to, position), position)
    };
    (0..CURVE_SEGMENTS)
        .map(|step| corner(step).distance(corner(step + 1)))
        .sum()
}

fn numbers(text: &str) -> Vec<f64> {
    text.split([' ', 'M', 'A', 'Q'])
        .filter_map(|number| number.parse().ok())
        .collect()
}
