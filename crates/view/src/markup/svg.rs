//! Builds SVG markup from simple shapes and text, and finds the differences between two drawings.
//!
//! The playground and exported files use the same markup. [`edits`] compares two drawings with the
//! same structure, so that the front end can update DOM nodes in place.

use std::fmt::{Display, Write as _};

use crate::markup::escape;
use crate::markup::number::tenths;

/// The estimated width of a character, relative to the font size.
const AVERAGE_CHAR_WIDTH: f64 = 0.52;

/// A point, in CSS pixels.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Point {
    /// Distance from the left edge.
    pub x: f64,
    /// Distance from the top edge.
    pub y: f64,
}

impl Point {
    /// Interpolates linearly from `self` (at `fraction` 0) to `target` (at 1).
    #[must_use]
    pub fn lerp(self, target: Point, fraction: f64) -> Point {
        Point {
            x: self.x + (target.x - self.x) * fraction,
            y: self.y + (target.y - self.y) * fraction,
        }
    }

    /// Returns the Euclidean distance to `other`.
    pub fn distance(self, other: Point) -> f64 {
        let (dx, dy) = (self.x - other.x, self.y - other.y);
        (dx * dx + dy * dy).sqrt()
    }

    /// Returns the distance to the line segment from `a` to `b`.
    pub fn distance_to_segment(self, a: Point, b: Point) -> f64 {
        let (dx, dy) = (b.x - a.x, b.y - a.y);
        let along = (self.x - a.x) * dx + (self.y - a.y) * dy;
        let fraction = (along / (dx * dx + dy * dy).max(1.0)).clamp(0.0, 1.0);
        self.distance(a.lerp(b, fraction))
    }

    /// Returns this point translated by (`dx`, `dy`).
    #[must_use]
    pub fn offset(self, dx: f64, dy: f64) -> Point {
        Point {
            x: self.x + dx,
            y: self.y + dy,
        }
    }
}

/// Horizontal alignment of text relative to its position, as in SVG's `text-anchor`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Anchor {
    /// The text starts at the position.
    Start,
    /// The text is centered on the position.
    Middle,
    /// The text ends at the position.
    End,
}

impl Anchor {
    fn name(self) -> &'static str {
        match self {
            Anchor::Start => "start",
            Anchor::Middle => "middle",
            Anchor::End => "end",
        }
    }
}

/// A builder for SVG markup.
///
/// Elements carry CSS classes, and the style sheet determines their appearance. Text content is
/// escaped, but classes and path data are not.
#[derive(Default)]
pub struct Drawing {
    markup: String,
    words: String,
}

impl Drawing {
    /// Returns the elements in the order in which they were added, without an enclosing `<svg>`.
    pub fn into_markup(self) -> String {
        self.markup
    }

    /// Returns the contents of all [fitted text](Drawing::fitted_text), separated by spaces.
    pub fn words(&self) -> &str {
        self.words.trim_end()
    }

    fn begin(&mut self, tag: &str, class: &str) {
        let _ = write!(self.markup, "<{tag} class=\"{class}\"");
    }

    fn number(&mut self, name: &str, value: f64) {
        let _ = write!(self.markup, " {name}=\"{}\"", tenths(value));
    }

    /// Adds a circle. `stroke_width` is for outlines whose width the style sheet does not set.
    pub fn circle(&mut self, class: &str, at: Point, radius: f64, stroke_width: Option<f64>) {
        self.begin("circle", class);
        for (name, value) in [("cx", at.x), ("cy", at.y), ("r", radius)] {
            self.number(name, value);
        }
        self.end_shape(stroke_width);
    }

    /// Adds a line segment.
    pub fn line(&mut self, class: &str, from: Point, to: Point) {
        self.begin("line", class);
        let ends = [("x1", from.x), ("y1", from.y), ("x2", to.x), ("y2", to.y)];
        for (name, value) in ends {
            self.number(name, value);
        }
        self.end_shape(None);
    }

    /// Adds a rounded rectangle with its top left corner at `at`.
    pub fn rectangle(
        &mut self,
        class: &str,
        at: Point,
        (width, height): (f64, f64),
        corner_radius: f64,
    ) {
        self.begin("rect", class);
        let sizes = [
            ("x", at.x),
            ("y", at.y),
            ("width", width),
            ("height", height),
            ("rx", corner_radius),
        ];
        for (name, value) in sizes {
            self.number(name, value);
        }
        self.end_shape(None);
    }

    /// Adds a path from SVG path data.
    pub fn path(&mut self, class: &str, path: &str, stroke_width: Option<f64>) {
        self.begin("path", class);
        let _ = write!(self.markup, " d=\"{path}\"");
        self.end_shape(stroke_width);
    }

    /// Adds a path whose dashes are measured in fractions of its length.
    pub fn unit_path(&mut self, class: &str, path: &str, stroke_width: f64) {
        self.begin("path", class);
        let _ = write!(self.markup, " d=\"{path}\" pathLength=\"1\"");
        self.end_shape(Some(stroke_width));
    }

    /// Adds a path with a `transform` attribute.
    pub fn transformed_path(&mut self, class: &str, path: &str, transform: &str) {
        self.begin("path", class);
        let _ = write!(self.markup, " d=\"{path}\" transform=\"{transform}\"/>");
    }

    fn end_shape(&mut self, stroke_width: Option<f64>) {
        if let Some(stroke_width) = stroke_width {
            self.number("stroke-width", stroke_width);
        }
        self.markup.push_str("/>");
    }

    /// Adds a line of text with font size `size`, escaping its content.
    pub fn text(
        &mut self,
        class: &str,
        at: Point,
        size: f64,
        anchor: Anchor,
        content: impl Display,
    ) {
        self.begin("text", class);
        self.end_text(at, size, anchor, &content.to_string());
    }

    /// Adds a centered line of a paragraph, which has the given [`direction`](super::direction).
    pub fn paragraph_line(
        &mut self,
        class: &str,
        at: Point,
        size: f64,
        direction: Option<&str>,
        content: &str,
    ) {
        self.begin("text", class);
        if let Some(direction) = direction {
            let _ = write!(self.markup, " direction=\"{direction}\"");
        }
        self.end_text(at, size, Anchor::Middle, content);
    }

    /// Adds a line of text that is exactly `length` wide in any font, if a length is given.
    pub fn fitted_text(
        &mut self,
        class: &str,
        at: Point,
        size: f64,
        anchor: Anchor,
        content: &str,
        length: Option<f64>,
    ) {
        self.begin("text", class);
        if let Some(length) = length {
            self.number("textLength", length);
            self.markup.push_str(" lengthAdjust=\"spacingAndGlyphs\"");
        }
        self.end_text(at, size, anchor, content);

        // Without a space, assistive technology would run two lines together.
        self.markup.push(' ');
        self.words.extend([content, " "]);
    }

    fn end_text(&mut self, at: Point, size: f64, anchor: Anchor, content: &str) {
        for (name, value) in [("x", at.x), ("y", at.y), ("font-size", size)] {
            self.number(name, value);
        }
        let _ = write!(self.markup, " text-anchor=\"{}\">", anchor.name());
        self.markup.push_str(&escape::xml(content));
        self.markup.push_str("</text>");
    }

    /// Adds a group that contains the elements drawn by `children`.
    pub fn group(&mut self, class: &str, children: impl FnOnce(&mut Drawing)) {
        self.begin("g", class);
        self.markup.push('>');
        children(self);
        self.markup.push_str("</g>");
    }
}

/// A change to one element of a drawing.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SvgEdit<'a> {
    /// Sets the attribute with this name to this value.
    Attribute(&'a str, &'a str),
    /// Replaces the text content. The new text is still XML-escaped.
    Text(&'a str),
}

/// Returns the edits that turn one [`Drawing`]'s markup into another's, each with the index of its
/// element in document order.
///
/// Returns `None` unless both have the same elements with the same attribute names.
pub fn edits<'a>(before: &str, after: &'a str) -> Option<Vec<(u32, SvgEdit<'a>)>> {
    // Text is escaped, so each piece is one tag and the text that follows it.
    let mut old_pieces = before.split('<').skip(1);
    let mut edits = Vec::new();
    let mut index = 0;
    for new in after.split('<').skip(1) {
        let old = old_pieces.next()?;
        if old != new {
            add_element_edits(&mut edits, index, old, new)?;
        }

        let is_end_tag = new.starts_with('/');
        if !is_end_tag {
            index += 1;
        }
    }

    if old_pieces.next().is_some() {
        return None;
    }
    Some(edits)
}

/// Adds the edits for the element at `index`, whose versions have the form `tag>text`. Returns
/// `None` if they differ in more than attribute values and text.
fn add_element_edits<'a>(
    edits: &mut Vec<(u32, SvgEdit<'a>)>,
    index: u32,
    old: &str,
    new: &'a str,
) -> Option<()> {
    let (old_tag, old_text) = old.split_once('>')?;
    let (new_tag, new_text) = new.split_once('>')?;

    // Splitting at quotation marks yields attribute names and values alternately.
    let mut old_pieces = old_tag.split('"');
    let mut new_pieces = new_tag.split('"');
    while let Some(before_value) = new_pieces.next() {
        if old_pieces.next()? != before_value {
            return None;
        }
        if let Some(value) = new_pieces.next()
            && old_pieces.next()? != value
        {
            let name = before_value.rsplit(' ').next()?.strip_suffix('=')?;
            edits.push((index, SvgEdit::Attribute(name, value)));
        }
    }

    if old_text != new_text {
        edits.push((index, SvgEdit::Text(new_text)));
    }
    Some(())
}

/// Returns SVG path data for a polyline through `points`, or for a polygon if `closed` is set.
pub fn polyline(points: impl IntoIterator<Item = Point>, closed: bool) -> String {
    let mut path = String::new();
    for (index, at) in points.into_iter().enumerate() {
        let command = if index == 0 { 'M' } else { 'L' };
        let _ = write!(path, "{command}{} {}", tenths(at.x), tenths(at.y));
    }
    if closed {
        path.push('Z');
    }
    path
}

/// Returns SVG path data that continues a path to `to`, along a quadratic Bézier curve.
pub fn curve_to(control: Point, to: Point) -> String {
    let [a, b, x, y] = [control.x, control.y, to.x, to.y].map(tenths);
    format!("Q{a} {b} {x} {y}")
}

/// Estimates the width of `text` in a sans-serif font of size `size`.
pub fn text_width(text: &str, size: f64) -> f64 {
    text.chars().count() as f64 * AVERAGE_CHAR_WIDTH * size
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn edits_require_identical_structure() {
        let markup = |class, stroke, text| {
            let mut drawing = Drawing::default();
            drawing.group("tail", |drawing| {
                drawing.text("n", Point::default(), 11.0, Anchor::End, text);
            });
            drawing.circle(class, Point::default(), 3.0, stroke);
            drawing.into_markup()
        };
        let before = markup("a", None, "1");
        let after = markup("a b", None, "<\"2>");

        let expected = vec![
            (1, SvgEdit::Text("&lt;&quot;2&gt;")),
            (2, SvgEdit::Attribute("class", "a b")),
        ];
        assert_eq!(edits(&before, &after), Some(expected));
        assert_eq!(edits(&before, &before), Some(Vec::new()));

        for other in [markup("a", Some(2.0), "1"), before.repeat(2), String::new()] {
            assert_eq!(
                (edits(&before, &other), edits(&other, &before)),
                (None, None)
            );
        }
    }

    #[test]
    fn text_content_is_escaped() {
        let mut drawing = Drawing::default();
        let at = Point { x: 1.25, y: 2.0 };
        drawing.text("note", at, 13.0, Anchor::End, "<b>\"x\" & y</b>");
        let text = drawing.into_markup();
        assert_eq!(
            text,
            "<text class=\"note\" x=\"1.3\" y=\"2\" font-size=\"13\" text-anchor=\"end\">&lt;b&gt;&quot;x&quot; &amp; y&lt;/b&gt;</text>"
        );
    }
}
