//! Draws a small SVG picture for each chapter of the tutorial. The pictures appear in the
//! tutorial's table of contents.

use std::f64::consts::PI;

use super::layout::ClusterLayout;
use crate::markup::svg::{Anchor, Drawing, Point, polyline};

/// Width and height of a thumbnail, in CSS pixels.
pub const SIZE: (f64, f64) = (152.0, 104.0);

/// The contents of a thumbnail.
enum Thumbnail {
    /// Five servers with their terms, leaders and links. Indexes are zero-based.
    Servers {
        terms: [u8; 5],
        leaders: &'static [usize],
        links: &'static [(usize, usize)],
        decoration: Decoration,
    },
    /// Three logs with one digit per entry for its term, or `#` if a snapshot has replaced it, and
    /// optionally a row to highlight.
    Logs {
        rows: [&'static str; 3],
        highlighted: Option<usize>,
    },
}

/// An addition to a thumbnail of servers.
enum Decoration {
    Nothing,
    /// An outline around these three servers.
    Majority([usize; 3]),
    /// A partition line that separates the first two servers from the rest.
    Partition,
    /// Servers 3 and 4 are drawn as new members.
    NewMembers,
    /// A client that issues a read.
    ReadingClient,
}

const LEADER_LINKS: &[(usize, usize)] = &[(1, 0), (1, 4), (1, 3)];

/// One thumbnail per chapter, in order.
const THUMBNAILS: [Thumbnail; 11] = [
    servers([2; 5], &[1], LEADER_LINKS, Decoration::Nothing),
    servers(
        [2, 1, 2, 2, 1],
        &[3],
        &[(3, 0), (3, 2)],
        Decoration::Nothing,
    ),
    logs(["1111", "1111", "1111"], None),
    servers([2; 5], &[1], LEADER_LINKS, Decoration::Majority([1, 2, 3])),
    logs(["1122", "113", "11"], None),
    logs(["1122", "1123", "112"], Some(1)),
    logs(["1224", "122", "13"], None),
    servers(
        [2, 2, 3, 3, 3],
        &[1, 3],
        &[(1, 0), (3, 2), (3, 4)],
        Decoration::Partition,
    ),
    servers([2; 5], &[1], LEADER_LINKS, Decoration::NewMembers),
    servers([2; 5], &[1], LEADER_LINKS, Decoration::ReadingClient),
    logs(["###2", "1122", "###2"], None),
];

const fn servers(
    terms: [u8; 5],
    leaders: &'static [usize],
    links: &'static [(usize, usize)],
    decoration: Decoration,
) -> Thumbnail {
    Thumbnail::Servers {
        terms,
        leaders,
        links,
        decoration,
    }
}

const fn logs(rows: [&'static str; 3], highlighted: Option<usize>) -> Thumbnail {
    Thumbnail::Logs { rows, highlighted }
}

/// Returns the SVG contents of a chapter's thumbnail, or `None` if there is no such chapter.
/// Chapters are numbered from 1.
pub fn thumbnail(chapter: usize) -> Option<String> {
    let thumbnail = THUMBNAILS.get(chapter.checked_sub(1)?)?;
    let mut drawing = Drawing::default();
    match thumbnail {
        Thumbnail::Logs { rows, highlighted } => {
            for (row, terms) in rows.iter().enumerate() {
                let is_dimmed = highlighted.is_some_and(|highlighted| highlighted != row);
                draw_log(&mut drawing, row, terms, is_dimmed);
            }
        }
        Thumbnail::Servers {
            terms,
            leaders,
            links,
            decoration,
        } => {
            draw_decoration(&mut drawing, decoration);
            for (from, to) in *links {
                drawing.line("line", server_position(*from), server_position(*to));
            }
            for (server, term) in terms.iter().enumerate() {
                let is_new =
                    matches!(decoration, Decoration::NewMembers) && matches!(server, 2 | 3);
                let class = format!("{}t{term}", if is_new { "new " } else { "" });
                if leaders.contains(&server) {
                    let edge = ClusterLayout::hexagon(server_position(server), 11.5);
                    drawing.path(&class, &polyline(edge, true), None);
                } else {
                    drawing.circle(&class, server_position(server), 9.5, None);
                }
            }
        }
    }
    Some(drawing.into_markup())
}

/// Returns the centre of a server. Index 0 is at the top.
fn server_position(server: usize) -> Point {
    let angle = server as f64 * PI / 2.5;
    Point { x: 76.0, y: 56.0 }.offset(37.0 * angle.sin(), -37.0 * angle.cos())
}

fn draw_decoration(drawing: &mut Drawing, decoration: &Decoration) {
    match decoration {
        Decoration::Majority(members) => {
            drawing.path(
                "majority",
                &polyline(members.map(server_position), true),
                None,
            );
        }
        Decoration::Partition => {
            let (from, to) = (Point { x: 26.0, y: 22.0 }, Point { x: 122.0, y: 72.0 });
            drawing.line("cut", from, to);
        }
        Decoration::ReadingClient => {
            let corner = Point { x: 12.0, y: 12.0 };
            drawing.rectangle("reader", corner, (19.0, 19.0), 5.0);
            let middle = corner.offset(9.5, 14.8);
            drawing.text("asks", middle, 15.0, Anchor::Middle, "?");
        }
        Decoration::Nothing | Decoration::NewMembers => {}
    }
}

fn draw_log(drawing: &mut Drawing, row: usize, terms: &str, is_dimmed: bool) {
    let dimmed_class = if is_dimmed { "aside " } else { "" };
    let corner = |column: usize| Point {
        x: 29.0 + 24.0 * column as f64,
        y: 17.0 + 24.0 * row as f64,
    };
    let compacted = terms.matches('#').count();
    if compacted > 0 {
        drawing.rectangle("t0", corner(0), (24.0 * compacted as f64 - 3.0, 21.0), 5.0);
    }
    for (column, term) in terms.chars().enumerate().skip(compacted) {
        drawing.rectangle(
            &format!("{dimmed_class}t{term}"),
            corner(column),
            (21.0, 21.0),
            5.0,
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenarios::chapter_count;

    #[test]
    fn each_chapter_has_a_distinct_thumbnail() {
        let all: Vec<_> = (1..=chapter_count()).map(thumbnail).collect();
        for (index, one) in all.iter().enumerate() {
            assert!(
                one.as_ref()
                    .is_some_and(|text| text.contains("t2") || text.contains("t1"))
            );
            assert!(!all[..index].contains(one), "chapter {}", index + 1);
        }
        assert_eq!((thumbnail(0), thumbnail(chapter_count() + 1)), (None, None));
    }
}
