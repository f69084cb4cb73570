//! Diagram of the clients' reads and writes over time, which shows how their operations overlap and
//! when each took effect.
//!
//! Each client has a lane, and each operation is a bar from its invocation to its response. A dot
//! on the bar marks the linearization point, at which the operation took effect.

use raftworks_check::history::OperationStatus;
use raftworks_check::{LinearizabilityResult, OperationRecord};
use raftworks_scenario::{Run, ScenarioWorld};
use raftworks_sim::{CommandResult, Index, Invocation, ResponseBody, Time};

use crate::describe::{client_name, outcome};
use crate::i18n::time;
use crate::selection::Selection;
use crate::sequence::Highlight;
use crate::sequence::axis::{AXIS_HEIGHT, draw_axis, draw_playhead};
use crate::sequence::display_list::{DisplayList, Paint, ShapeStyle};
use crate::sequence::viewport::ViewWindow;
use crate::{describe, t};

/// Height of a bar, and of the line that contains it, in pixels.
const BAR_HEIGHT: f64 = 20.0;
const LINE_HEIGHT: f64 = 27.0;
/// Space for a lane's label, and padding below its last line, in pixels.
const LANE_HEADER_HEIGHT: f64 = 17.0;
const LANE_PADDING: f64 = 5.0;
/// Maximum number of lines in a lane. Further concurrent operations share the last line.
const MAX_LINES: usize = 8;
/// Approximate width of a character, in pixels.
const CHAR_WIDTH: f64 = 6.6;

/// The status of an operation, which determines how its bar is drawn.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum BarStatus {
    /// The operation succeeded.
    Succeeded,
    /// The operation had no effect, because it failed or its compare-and-set did not match.
    NoEffect,
    /// The client gave up, so the outcome is unknown.
    Unknown,
    /// The client is still waiting for a response.
    Pending,
}

/// The bar that represents one operation.
#[derive(Clone, PartialEq, Debug)]
pub struct OperationBar {
    /// The operation's number in the history.
    pub number: u64,
    /// The id of the client that invoked it.
    pub client: u32,
    /// The line within the client's lane.
    line: usize,
    /// Virtual time of the invocation.
    pub from_us: u64,
    /// Virtual time at which the response arrived or the client gave up.
    pub to_us: Option<u64>,
    /// Virtual time of the linearization point, if known.
    pub linearized_at_us: Option<u64>,
    /// The operation's status.
    pub status: BarStatus,
    /// Whether the operation is a read.
    pub is_read: bool,
    /// Whether the operation is implicated in a linearizability violation.
    pub violating: bool,
    /// Short description, such as `x=5`.
    label: String,
}

/// The layout of the operations in a time window.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct HistoryDiagram {
    /// The bars, in order of invocation.
    pub bars: Vec<OperationBar>,
    /// Number of lines in each client's lane.
    lines: Vec<usize>,
}

fn status(record: &OperationRecord) -> BarStatus {
    match &record.status {
        OperationStatus::Pending => BarStatus::Pending,
        OperationStatus::Abandoned { .. } => BarStatus::Unknown,
        OperationStatus::Failed { .. } => BarStatus::NoEffect,
        OperationStatus::Completed { outcome, .. } => match outcome {
            CommandResult::Mismatch { .. } => BarStatus::NoEffect,
            _ => BarStatus::Succeeded,
        },
    }
}

/// Returns the log index and time of each command that took effect, in log order.
fn effects<'a>(records: impl Iterator<Item = &'a OperationRecord>) -> Vec<(Index, u64)> {
    let effects = records.filter_map(|record| record.effect.as_ref());
    let mut effects: Vec<_> = effects
        .map(|effect| (effect.index, effect.at.time.0))
        .collect();
    effects.sort_unstable();
    effects
}

/// Returns the time of an operation's linearization point.
///
/// For a command, this is when its entry was first applied. For a read that bypasses the log, it is
/// the earliest time during the read at which the returned value was current.
fn linearization_point(effects: &[(Index, u64)], record: &OperationRecord) -> Option<u64> {
    if let Some(effect) = &record.effect {
        return Some(effect.at.time.0);
    }
    let OperationStatus::Completed { at, index, .. } = &record.status else {
        return None;
    };
    if !matches!(record.invocation, Invocation::Read { .. }) {
        return None;
    }
    // Find the last command that the server had applied when it served the read.
    let before = effects.partition_point(|(applied, _)| applied <= index);
    let applied = before
        .checked_sub(1)
        .map_or(0, |position| effects[position].1);
    Some(applied.max(record.invoked.time.0).min(at.time.0))
}

impl HistoryDiagram {
    /// Lays out the operations that overlap `from_us..=to_us` on a diagram `width` pixels wide.
    ///
    /// Uses the whole simulated history, regardless of the playhead. An operation that ends in the
    /// same pixel column as the previous one on its line is omitted, unless it is part of a
    /// violation.
    pub fn new(run: &Run, from_us: u64, to_us: u64, width: f64) -> HistoryDiagram {
        let world = run.latest();
        let clients = world.clients().len();
        let mut diagram = HistoryDiagram {
            bars: Vec::new(),
            lines: vec![1; clients],
        };
        // For each line of each lane: the time until which it is occupied, and the last pixel
        // column drawn.
        let mut taken: Vec<Vec<(u64, i64)>> = vec![Vec::new(); clients];
        let us_per_px = (to_us.saturating_sub(from_us)).max(1) as f64 / width.max(1.0);
        let violating = violating(world);
        for record in world.history().records() {
            let invoked_us = record.invoked.time.0;
            if invoked_us > to_us {
                break;
            }
            let ended_us = record.ended().map(|at| at.time.0);
            let client = record.client.0 as usize;
            // An abandoned operation can take effect at any later time, but counts as ended here.
            if ended_us.is_some_and(|at| at < from_us) || client >= clients {
                continue;
            }
            let lines = &mut taken[client];
            let free = lines.iter().position(|(until, _)| *until <= invoked_us);
            let line = free.unwrap_or(lines.len()).min(MAX_LINES - 1);
            if line == lines.len() {
                lines.push((0, -1));
            }
            lines[line].0 = ended_us.unwrap_or(u64::MAX);
            let column = (ended_us.unwrap_or(to_us) as f64 / us_per_px) as i64;
            let is_violating = violating.contains(&record.number);
            if column <= lines[line].1 && !is_violating {
                continue;
            }
            lines[line].1 = column;
            diagram.lines[client] = diagram.lines[client].max(line + 1);
            diagram.bars.push(OperationBar {
                number: record.number,
                client: record.client.0,
                line,
                from_us: invoked_us,
                to_us: ended_us,
                linearized_at_us: None,
                status: status(record),
                is_read: is_read(&record.invocation),
                violating: is_violating,
                label: record.invocation.to_string(),
            });
        }
        // Skip linearization points if the bars are too dense to show them.
        if (diagram.bars.len() as f64) < width {
            diagram.find_linearization_points(world, to_us);
        }
        diagram
    }

    fn find_linearization_points(&mut self, world: &ScenarioWorld, to_us: u64) {
        let history = world.history();
        let records = history.records();
        let effects = effects(records.take_while(|record| record.invoked.time.0 <= to_us));
        for bar in &mut self.bars {
            let record = history.get(bar.number);
            bar.linearized_at_us = record.and_then(|record| linearization_point(&effects, record));
        }
    }

    /// Returns the height of the diagram in pixels.
    pub fn height(&self) -> f64 {
        AXIS_HEIGHT
            + self
                .lines
                .iter()
                .map(|&lines| lane_height(lines))
                .sum::<f64>()
    }

    /// Returns `(client, top, height)` for each lane.
    pub fn lanes(&self) -> impl Iterator<Item = (u32, f64, f64)> + '_ {
        let mut top = AXIS_HEIGHT;
        self.lines.iter().zip(0_u32..).map(move |(lines, client)| {
            let height = lane_height(*lines);
            top += height;
            (client, top - height, height)
        })
    }

    fn y_of(&self, bar: &OperationBar) -> f64 {
        let lane = self.lanes().find(|(client, ..)| *client == bar.client);
        lane.map_or(0.0, |(_, top, _)| {
            top + LANE_HEADER_HEIGHT + (bar.line as f64 + 0.5) * LINE_HEIGHT
        })
    }

    /// Returns the bar nearest to `(x, y)`, if one is within `tolerance` pixels.
    pub fn hit_test(
        &self,
        window: ViewWindow,
        width: f64,
        (x, y): (f64, f64),
        tolerance: f64,
    ) -> Option<&OperationBar> {
        let x_of = |us: u64| window.x_of(us, width);
        let near = |bar: &&OperationBar| {
            let right = bar.to_us.map_or(width, x_of);
            let inside = x_of(bar.from_us) - tolerance <= x && x <= right + tolerance;
            inside && (self.y_of(bar) - y).abs() <= LINE_HEIGHT / 2.0 + tolerance / 2.0
        };
        let distance = |bar: &&OperationBar| {
            let right = bar.to_us.map_or(width, x_of);
            let outside = (x_of(bar.from_us) - x).max(x - right).max(0.0);
            (outside + (self.y_of(bar) - y).abs() * 4.0) as u64
        };
        self.bars.iter().filter(near).min_by_key(distance)
    }

    /// Draws the diagram with the playhead at `now`.
    pub fn draw(
        &self,
        window: ViewWindow,
        (width, height): (f64, f64),
        highlight: Highlight,
        now: Time,
    ) -> DisplayList {
        let mut list = DisplayList::new(width, height);
        let x_of = |us: u64| window.x_of(us, width);
        draw_axis(&mut list, window);
        for (client, top, lane_height) in self.lanes() {
            if highlight.selection == Selection::Client(client) {
                list.rect(
                    ShapeStyle::fill(0, Paint::Soft, 100),
                    [0.0, top, width, lane_height],
                );
            }
            list.line(
                ShapeStyle::stroke(1, Paint::Line, 10, 100),
                [0.0, top, width, top],
            );

            let text = describe::lane(client as usize, 0);
            list.label(Paint::Muted, 6.0, top + 13.0, text).has_halo = true;
        }
        for bar in &self.bars {
            self.draw_bar(&mut list, bar, &x_of, highlight.hover == Some(bar.number));
        }
        draw_playhead(&mut list, window, now);
        list.finish();
        list
    }

    /// Draws one bar: filled for a write, hollow for a read, dashed if it had no effect, and open
    /// on the right if it is pending or its outcome is unknown.
    fn draw_bar(
        &self,
        list: &mut DisplayList,
        bar: &OperationBar,
        x_of: &impl Fn(u64) -> f64,
        is_highlighted: bool,
    ) {
        let y = self.y_of(bar) - BAR_HEIGHT / 2.0;
        let left = x_of(bar.from_us).max(-20.0);
        let right = bar.to_us.map_or(list.width + 20.0, x_of);
        let right = right.clamp(left + 2.0, list.width + 20.0);
        let paint = if bar.violating {
            Paint::Bad
        } else {
            Paint::Ink
        };
        let stroke_width = if is_highlighted || bar.violating {
            26
        } else {
            13
        };
        let mut stroke =
            ShapeStyle::stroke(if is_highlighted { 5 } else { 3 }, paint, stroke_width, 100);
        if bar.status == BarStatus::NoEffect {
            stroke = stroke.dashed();
        }
        if !bar.is_read {
            list.rect(
                ShapeStyle::fill(2, paint, 16),
                [left, y, right - left, BAR_HEIGHT],
            );
        }
        match bar.status {
            BarStatus::Succeeded | BarStatus::NoEffect => {
                list.rect(stroke, [left, y, right - left, BAR_HEIGHT]);
            }
            BarStatus::Pending | BarStatus::Unknown => {
                // An abandoned operation may still take effect, so extend its bar with dashes.
                let open = if bar.status == BarStatus::Unknown {
                    list.line(stroke, [right, y, right, y + BAR_HEIGHT]);
                    list.width + 20.0
                } else {
                    right
                };
                list.line(stroke, [left, y, left, y + BAR_HEIGHT]);
                for edge in [y, y + BAR_HEIGHT] {
                    list.line(stroke, [left, edge, right, edge]);
                    list.line(stroke.dashed(), [right, edge, open.min(right + 60.0), edge]);
                }
            }
        }
        if let Some(linearization_point) = bar.linearized_at_us {
            let x = x_of(linearization_point);
            list.line(
                ShapeStyle::stroke(4, Paint::Muted, 16, 100),
                [x, y - 3.0, x, y + BAR_HEIGHT + 3.0],
            );
            list.dot(
                ShapeStyle::fill(5, Paint::Muted, 100),
                x,
                y + BAR_HEIGHT / 2.0,
                4.2,
            );
        }
        if (right - left) > bar.label.chars().count() as f64 * CHAR_WIDTH + 14.0 {
            let text = bar.label.clone();
            list.label(paint, left.max(0.0) + 6.0, y + BAR_HEIGHT / 2.0 + 4.0, text)
                .has_halo = true;
        }
    }
}

fn is_read(invocation: &Invocation) -> bool {
    match invocation {
        Invocation::Command(command) => matches!(command.kind(), raftworks_sim::CommandKind::Get),
        Invocation::Read { .. } => true,
    }
}

/// Returns the numbers of the operations implicated in a linearizability violation.
fn violating(world: &ScenarioWorld) -> Vec<u64> {
    let suspicions = world.suspicions().iter();
    let proven = suspicions
        .filter(|suspicion| suspicion.analysis.result == LinearizabilityResult::NotLinearizable);
    let both = proven.flat_map(|suspicion| [suspicion.analysis.stuck, suspicion.analysis.conflict]);
    both.flatten().collect()
}

/// Returns the time that the diagram keeps in view while it follows the playhead at `now_us`.
///
/// While the clients are idle, this is the end of the last operation, or before any has started,
/// the start of the first. The diagram would otherwise be empty.
pub fn followed_time_us(run: &Run, now_us: u64) -> u64 {
    let history = run.world().history();
    let last = history
        .len()
        .checked_sub(1)
        .and_then(|index| history.get(index));
    let at = match last {
        Some(record) => record.ended(),
        None => run.latest().history().get(0).map(|first| first.invoked),
    };
    at.map_or(now_us, |at| at.time.0)
}

/// Returns the position to seek to when operation `number` is clicked: just after its invocation,
/// its effect or its end, whichever is nearest to `near_us`.
pub fn seek_target(run: &Run, number: u64, near_us: u64) -> Option<u64> {
    let record = run.latest().history().get(number)?;
    let mut moments = vec![record.invoked];
    moments.extend(record.effect.as_ref().map(|effect| effect.at));
    moments.extend(record.ended());
    let nearest = moments
        .into_iter()
        .min_by_key(|moment| moment.time.0.abs_diff(near_us))?;
    Some(nearest.event + 1)
}

/// Describes operation `number` in one sentence, for tooltips and screen readers.
pub fn describe_operation(run: &Run, number: u64) -> Option<String> {
    let record = run.latest().history().get(number)?;
    let effects = effects(run.latest().history().records());
    let point = linearization_point(&effects, record);
    let effect = match (point, &record.effect) {
        (Some(at), Some(effect)) => t!("panel-took-effect", time = time(at), index = effect.index),
        (Some(at), None) => t!("panel-saw", time = time(at)),
        (None, _) => String::new(),
    };
    let end = match &record.status {
        OperationStatus::Pending => t!("panel-no-answer").to_owned(),
        OperationStatus::Abandoned { at } => t!("panel-abandoned", time = time(at.time.0)),
        OperationStatus::Failed { at, by } => {
            let failed = describe::response_name(&ResponseBody::Failed);
            t!(
                "panel-answered",
                server = by,
                time = time(at.time.0),
                outcome = failed
            )
        }
        OperationStatus::Completed {
            at,
            by,
            outcome: result,
            ..
        } => t!(
            "panel-answered",
            server = by,
            time = time(at.time.0),
            outcome = outcome(result)
        ),
    };
    let name = client_name(record.client.0);
    let asked = time(record.invoked.time.0);
    Some(t!(
        "panel-operation",
        client = name,
        invocation = record.invocation,
        asked,
        effect,
        end
    ))
}

/// Returns the height of a lane with `lines` lines, in pixels.
fn lane_height(lines: usize) -> f64 {
    LANE_HEADER_HEIGHT + lines as f64 * LINE_HEIGHT + LANE_PADDING
}

#[cfg(test)]
mod tests;
