//! Chapter thumbnails for the table of contents.

use std::f64::consts::PI;

use super::layout::Layout;
use super::svg::{Anchor, Drawing, Point, path_through};

/// Width and height of a thumbnail, in CSS pixels.
pub const SIZE: (f64, f64) = (152.0, 104.0);

/// The contents of a thumbnail.
enum Sketch {
    /// Five servers with their terms, leaders and links. Indexes are zero-based.
    Servers {
        terms: [u8; 5],
        leaders: &'static [usize],
        links: &'static [(usize, usize)],
        also: Also,
    },
    /// Three logs with one digit per entry for its term, and optionally a row to highlight.
    Logs {
        rows: [&'static str; 3],
        about: Option<usize>,
    },
}

/// An addition to a thumbnail of servers.
enum Also {
    Nothing,
    /// An outline around these three servers.
    Majority([usize; 3]),
    /// A partition line that separates the first two servers from the rest.
    Cut,
    /// Servers 3 and 4 are drawn as new members.
    Newcomers,
    /// A client that issues a read.
    Reader,
}

const LEADER: &[(usize, usize)] = &[(1, 0), (1, 4), (1, 3)];

/// One thumbnail per chapter, in order.
const SKETCHES: [Sketch; 10] = [
    servers([2; 5], &[1], LEADER, Also::Nothing),
    servers([2, 1, 2, 2, 1], &[3], &[(3, 0), (3, 2)], Also::Nothing),
    logs(["1111", "1111", "1111"], None),
    servers([2; 5], &[1], LEADER, Also::Majority([1, 2, 3])),
    logs(["1122", "113", "11"], None),
    logs(["1122", "1123", "112"], Some(1)),
    logs(["1224", "122", "13"], None),
    servers(
        [2, 2, 3, 3, 3],
        &[1, 3],
        &[(1, 0), (3, 2), (3, 4)],
        Also::Cut,
    ),
    servers([2; 5], &[1], LEADER, Also::Newcomers),
    servers([2; 5], &[1], LEADER, Also::Reader),
];

const fn servers(
    terms: [u8; 5],
    leaders: &'static [usize],
    links: &'static [(usize, usize)],
    also: Also,
) -> Sketch {
    Sketch::Servers {
        terms,
        leaders,
        links,
        also,
    }
}

const fn logs(rows: [&'static str; 3], about: Option<usize>) -> Sketch {
    Sketch::Logs { rows, about }
}

/// Returns the SVG contents of a chapter's thumbnail, or `None` if there is no such chapter.
/// Chapters are numbered from 1.
pub fn sketch(chapter: usize) -> Option<String> {
    let sketch = SKETCHES.get(chapter.checked_sub(1)?)?;
    let mut drawing = Drawing::default();
    match sketch {
        Sketch::Logs { rows, about } => {
            for (row, terms) in rows.iter().enumerate() {
                let is_aside = about.is_some_and(|about| about != row);
                draw_log(&mut drawing, row, terms, is_aside);
            }
        }
        Sketch::Servers {
            terms,
            leaders,
            links,
            also,
        } => {
            draw_below(&mut drawing, also);
            for (from, to) in *links {
                drawing.line("line", place(*from), place(*to));
            }
            for (server, term) in terms.iter().enumerate() {
                let is_new = matches!(also, Also::Newcomers) && matches!(server, 2 | 3);
                let class = format!("{}t{term}", if is_new { "new " } else { "" });
                if leaders.contains(&server) {
                    let edge = Layout::hexagon(place(server), 11.5);
                    drawing.path(&class, &path_through(edge, true), None);
                } else {
                    drawing.circle(&class, place(server), 9.5, None);
                }
            }
        }
    }
    Some(drawing.into_text())
}

/// Returns the centre of a server. Index 0 is at the top.
fn place(server: usize) -> Point {
    let angle = server as f64 * PI / 2.5;
    Point { x: 76.0, y: 56.0 }.plus(37.0 * angle.sin(), -37.0 * angle.cos())
}

fn draw_below(drawing: &mut Drawing, also: &Also) {
    match also {
        Also::Majority(together) => {
            drawing.path("majority", &path_through(together.map(place), true), None);
        }
        Also::Cut => {
            let (from, to) = (Point { x: 26.0, y: 22.0 }, Point { x: 122.0, y: 72.0 });
            drawing.line("cut", from, to);
        }
        Also::Reader => {
            let corner = Point { x: 12.0, y: 12.0 };
            drawing.rectangle("reader", corner, (19.0, 19.0), 5.0);
            let middle = corner.plus(9.5, 14.8);
            drawing.text("asks", middle, 15.0, Anchor::Middle, "?");
        }
        Also::Nothing | Also::Newcomers => {}
    }
}

fn draw_log(drawing: &mut Drawing, row: usize, terms: &str, is_aside: bool) {
    let aside = if is_aside { "aside " } else { "" };
    for (column, term) in terms.chars().enumerate() {
        let corner = Point {
            x: 29.0 + 24.0 * column as f64,
            y: 17.0 + 24.0 * row as f64,
        };
        drawing.rectangle(&format!("{aside}t{term}"), corner, (21.0, 21.0), 5.0);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenarios::chapters;

    #[test]
    fn each_chapter_has_one_of_its_own() {
        let all: Vec<_> = (1..=chapters()).map(sketch).collect();
        for (place, one) in all.iter().enumerate() {
            assert!(
                one.as_ref()
                    .is_some_and(|text| text.contains("t2") || text.contains("t1"))
            );
            assert!(!all[..place].contains(one), "chapter {}", place + 1);
        }
        assert_eq!((sketch(0), sketch(chapters() + 1)), (None, None));
    }
}
