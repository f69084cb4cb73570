//! Draws the status line, and fits its words into the lane.

use raftworks_sim::ServerId;

use super::line::{Line, StatusView, StoreText};
use crate::cluster::SvgPart;
use crate::cluster::geometry::{RoundedBox, point};
use crate::cluster::layout::Layout;
use crate::cluster::server::{has_names_on_discs, is_name_needless};
use crate::cluster::text::{self, TextBox};
use crate::markup::svg::{Anchor, Drawing};

/// The space after the line, if it ends at the log or at the picture's margin.
const LOG_GAP_PX: f64 = 8.0;
const MARGIN_GAP_PX: f64 = 2.0;
/// The width by which the line may be too long before the role is left out.
const MAX_EXCESS_PX: f64 = 4.0;
/// The space between the name, the role and the fact, and the least room in which one is drawn.
const PHRASE_GAP_EM: f64 = 0.3;
const MIN_PHRASE_WIDTH_EM: f64 = 1.5;

/// The width that a label's plate adds to its text.
const PLATE_PADDING_EM: f64 = 1.1;
const NARROW_PLATE_PADDING_EM: f64 = 0.8;
/// The padding that remains when the text is too long for the plate.
const MIN_PLATE_PADDING_EM: f64 = 0.7;
/// The distance by which a plate starts to the left of the line.
const PLATE_OUTDENT_PX: f64 = 1.0;
const SQUARE_PLATE_RADIUS_PX: f64 = 3.0;

/// The font sizes of a value that takes the place of the log.
const ASSIGNMENT_FONT_EM: f64 = 1.6;
const NOTE_FONT_EM: f64 = 1.2;
/// The limit on those sizes, as a fraction of a cell's height.
const MAX_VALUE_HEIGHT: f64 = 0.85;

impl StatusView {
    /// Draws the text, with the middle of its row at height 0.
    pub(in crate::cluster) fn draw(&self, layout: &Layout) -> SvgPart {
        let mut line = self.text_box(layout);
        let mut drawing = Drawing::default();
        let class = match &self.line {
            Line::Role {
                role,
                short_role,
                fact,
                is_leader,
            } => {
                let name = layout.material.names.get(self.id);
                let is_too_long =
                    |name| text::width(&format!("{name} {role}"), line.size) > line.max_width;
                let role = if name.is_some_and(is_too_long) {
                    short_role
                } else {
                    role
                };
                self.draw_role(&mut drawing, layout, line, role, fact, *is_leader);
                "status-line"
            }
            Line::Label {
                text,
                class,
                is_round,
            } => {
                // Beside a ring, a label that has no column of its own covers the log.
                if self.is_beside_log(layout) && !line.fits(text) {
                    let lane = layout.lane(self.id);
                    lane.at(point(lane.center.x, 0.0))
                        .draw(&mut drawing, "behind");
                    line.max_width = layout.width - layout.margin - layout.status_left;
                }
                self.draw_label(&mut drawing, layout, line, text, *is_round);
                class
            }
        };

        if let Some(value) = &self.value {
            draw_value(&mut drawing, layout, value);
        }
        SvgPart::decorative(format!("status-{}", self.id), class, drawing)
    }

    /// Returns whether the line is to the left of the log, as in a ring, rather than above it.
    fn is_beside_log(&self, layout: &Layout) -> bool {
        layout.ring.is_some() && self.has_log
    }

    fn text_box(&self, layout: &Layout) -> TextBox {
        let (status_y, _) = layout.row_lines();
        let shares_row = self.has_log || self.value.is_some();
        let at = point(layout.status_left, if shares_row { status_y } else { 0.0 });

        let right = if self.is_beside_log(layout) {
            layout.logs_left - LOG_GAP_PX
        } else {
            layout.width - layout.margin - MARGIN_GAP_PX
        };
        TextBox::new(Anchor::Start, at, layout.font, right - layout.status_left)
    }

    fn draw_role(
        &self,
        drawing: &mut Drawing,
        layout: &Layout,
        mut line: TextBox,
        role: &str,
        fact: &str,
        is_leader: bool,
    ) {
        let fits = |words: &str| text::width(words, line.size) <= line.max_width + MAX_EXCESS_PX;

        // The names are shortened for the fact, or for the role if there is none. Beside a small
        // ring, only a name is drawn anyway.
        let names = &layout.material.names;
        let needed = if fact.is_empty() { role } else { fact };
        let is_alone = self.is_beside_log(layout) && layout.labels_cover_logs();
        let has_room = |name: &str, rest: &str| {
            fits(&if is_alone {
                name.to_owned()
            } else {
                format!("{name} {rest}")
            })
        };
        let needed = names.abbreviate(needed);
        let name = names.fit(&names.name(self.id), &|name| has_room(name, &needed));
        let fitted = |words| names.fit(words, &|words| has_room(&name, words));
        let (role, fact) = (&*fitted(role), &*fitted(fact));

        let role = if role.is_empty() || fact.is_empty() {
            role.to_owned()
        } else if fits(&format!("{name} {role}, {fact}")) {
            format!("{role},")
        } else {
            // The role gives way to the fact, because the server's shape shows it too.
            String::new()
        };

        let role_class = if is_leader { "role is-strong" } else { "role" };
        for (class, words) in [("row-name", &*name), (role_class, &role), ("value", fact)] {
            if words.is_empty() || line.max_width < MIN_PHRASE_WIDTH_EM * line.size {
                continue;
            }

            let width = text::width(words, line.size).min(line.max_width);
            TextBox {
                max_width: width,
                ..line
            }
            .draw(drawing, class, words);

            let advance = width + PHRASE_GAP_EM * line.size;
            line.at.x += advance;
            line.max_width -= advance;
        }
    }

    fn draw_label(
        &self,
        drawing: &mut Drawing,
        layout: &Layout,
        line: TextBox,
        label: &str,
        is_round: bool,
    ) {
        let padding_em = if layout.is_narrow() {
            NARROW_PLATE_PADDING_EM
        } else {
            PLATE_PADDING_EM
        };
        let padding = padding_em * line.size;

        let names = &layout.material.names;
        let has_room = |words: &str| text::width(words, line.size) + padding <= line.max_width;
        let words = &if layout.ring.is_some() {
            names.fit(&[&names.name(self.id), " ", label].concat(), &has_room)
        } else {
            // The lane says whose label it is, so the subject gives way first.
            let fits = |named: &str| {
                let max_width = line.max_width - MIN_PLATE_PADDING_EM * line.size;
                TextBox { max_width, ..line }.fits(named)
            };
            let label = names.fit(label, &fits);
            let with_subject = [&names.name(self.id), " ", &label].concat();
            let has_subject =
                !layout.is_narrow() || layout.is_column() || names.get(self.id).is_some();
            if has_subject && has_room(&with_subject) {
                with_subject
            } else {
                label
            }
        };

        let width = (text::width(words, line.size) + padding).min(line.max_width);
        let radius = if is_round {
            line.size
        } else {
            SQUARE_PLATE_RADIUS_PX
        };
        let plate = RoundedBox::new(
            line.at.offset(width / 2.0 - PLATE_OUTDENT_PX, 0.0),
            width,
            layout.label_height(),
            radius,
        );
        plate.draw(drawing, "plate");

        let text_width = width - MIN_PLATE_PADDING_EM * line.size;
        TextBox::centered(plate.center, line.size, text_width).draw(
            drawing,
            "words decision",
            words,
        );
    }
}

/// Returns whether a `label` would leave the name of server `id` nowhere in the picture.
pub(super) fn hides_name(layout: &Layout, id: ServerId, label: &str) -> bool {
    let words = [&layout.material.names.name(id), " ", label].concat();
    let room = layout.width - layout.margin - MARGIN_GAP_PX - layout.status_left;
    is_name_needless(layout, id)
        && !has_names_on_discs(layout)
        && text::width(&words, layout.font) + PLATE_PADDING_EM * layout.font > room
}

fn draw_value(drawing: &mut Drawing, layout: &Layout, value: &StoreText) {
    let (class, ems) = if value.is_assignment {
        ("value", ASSIGNMENT_FONT_EM)
    } else {
        ("note", NOTE_FONT_EM)
    };
    let size = (ems * layout.font).min(MAX_VALUE_HEIGHT * layout.cell_height);

    let (_, cells_y) = layout.row_lines();
    let at = point(layout.logs_left, cells_y);
    TextBox::new(Anchor::Start, at, size, layout.logs_width()).draw(drawing, class, &value.text);
}
