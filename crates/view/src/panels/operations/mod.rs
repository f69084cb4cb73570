//! Diagram of the clients' reads and writes over time, which shows how their operations overlap and
//! when each took effect.
//!
//! Each client has a lane, and each operation is a bar from its invocation to its response. A dot
//! on the bar marks the linearization point, at which the operation took effect.

mod draw;
mod linearization;
mod records;

use linearization::Writes;
use raftworks_check::history::OperationStatus;
use raftworks_check::{LinearizabilityResult, OperationRecord};
use raftworks_scenario::{Run, ScenarioWorld};
use raftworks_sim::{CommandResult, Invocation, ResponseBody};
pub use records::operation;
use records::operations;

use crate::describe::{client_name, outcome};
use crate::i18n::time;
use crate::sequence::axis::AXIS_HEIGHT;
use crate::sequence::viewport::ViewWindow;
use crate::{describe, t};

/// Height of a line of bars, in pixels.
const LINE_HEIGHT: f64 = 27.0;
/// Space for a lane's label, and padding below its last line, in pixels.
const LANE_HEADER_HEIGHT: f64 = 17.0;
const LANE_PADDING: f64 = 5.0;
/// Maximum number of lines in a lane. Further concurrent operations share the last line.
const MAX_LINES: usize = 8;
/// Weight of vertical distance relative to horizontal distance in hit testing.
const VERTICAL_WEIGHT: f64 = 4.0;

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
    /// The name of each client's lane.
    names: Vec<String>,
}

/// The vertical extent of a client's lane, in pixels.
struct Lane {
    client: u32,
    top: f64,
    height: f64,
}

/// A row of bars in a lane. Concurrent operations go on separate lines, up to [`MAX_LINES`].
#[derive(Clone, Copy)]
struct Line {
    busy_until_us: u64,
    /// The pixel column in which the line's last bar ends.
    last_column: Option<i64>,
}

fn occupy_line(lines: &mut Vec<Line>, from_us: u64, to_us: Option<u64>) -> usize {
    let free = lines.iter().position(|line| line.busy_until_us <= from_us);
    let index = free.unwrap_or(lines.len()).min(MAX_LINES - 1);
    if index == lines.len() {
        lines.push(Line {
            busy_until_us: 0,
            last_column: None,
        });
    }

    lines[index].busy_until_us = to_us.unwrap_or(u64::MAX);
    index
}

fn bar_status(record: &OperationRecord) -> BarStatus {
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
            names: (0..clients as u32)
                .map(|client| describe::client_in(world, client))
                .collect(),
        };
        let mut lanes: Vec<Vec<Line>> = vec![Vec::new(); clients];
        let us_per_px = to_us.saturating_sub(from_us).max(1) as f64 / width.max(1.0);
        let violating = violating_operations(world);

        for record in operations(run) {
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

            let lines = &mut lanes[client];
            let line = occupy_line(lines, invoked_us, ended_us);
            let column = (ended_us.unwrap_or(to_us) as f64 / us_per_px) as i64;
            let is_violating = violating.contains(&record.number);
            let is_covered = lines[line].last_column.is_some_and(|last| column <= last);
            if is_covered && !is_violating {
                continue;
            }
            lines[line].last_column = Some(column);

            diagram.lines[client] = diagram.lines[client].max(line + 1);
            diagram.bars.push(OperationBar {
                number: record.number,
                client: record.client.0,
                line,
                from_us: invoked_us,
                to_us: ended_us,
                linearized_at_us: None,
                status: bar_status(record),
                is_read: is_read(&record.invocation),
                violating: is_violating,
                label: record.invocation.to_string(),
            });
        }

        // Skip linearization points if the bars are too dense to show them.
        if (diagram.bars.len() as f64) < width {
            diagram.find_linearization_points(run, to_us);
        }
        diagram
    }

    fn find_linearization_points(&mut self, run: &Run, to_us: u64) {
        let writes = Writes::new(run, to_us);
        for bar in &mut self.bars {
            let record = operation(run, bar.number);
            bar.linearized_at_us = record.and_then(|record| writes.linearization_point(record));
        }
    }

    /// Returns the height of the diagram in pixels.
    pub fn height(&self) -> f64 {
        let lanes_height: f64 = self.lines.iter().map(|&lines| lane_height(lines)).sum();
        AXIS_HEIGHT + lanes_height
    }

    fn lanes(&self) -> impl Iterator<Item = Lane> + '_ {
        let mut bottom = AXIS_HEIGHT;
        self.lines.iter().zip(0_u32..).map(move |(lines, client)| {
            let height = lane_height(*lines);
            bottom += height;
            Lane {
                client,
                top: bottom - height,
                height,
            }
        })
    }

    /// Returns the y coordinate of the middle of a bar.
    fn y_of(&self, bar: &OperationBar) -> f64 {
        // The search cannot fail: `new` skips the operations of clients that have no lane.
        let Some(lane) = self.lanes().find(|lane| lane.client == bar.client) else {
            return 0.0;
        };
        lane.top + LANE_HEADER_HEIGHT + (bar.line as f64 + 0.5) * LINE_HEIGHT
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
        let is_near = |bar: &&OperationBar| {
            let right = bar.to_us.map_or(width, x_of);
            let inside = x_of(bar.from_us) - tolerance <= x && x <= right + tolerance;
            inside && (self.y_of(bar) - y).abs() <= LINE_HEIGHT / 2.0 + tolerance / 2.0
        };
        let distance = |bar: &&OperationBar| {
            let right = bar.to_us.map_or(width, x_of);
            let outside = (x_of(bar.from_us) - x).max(x - right).max(0.0);
            (outside + (self.y_of(bar) - y).abs() * VERTICAL_WEIGHT) as u64
        };

        self.bars.iter().filter(is_near).min_by_key(distance)
    }
}

fn is_read(invocation: &Invocation) -> bool {
    match invocation {
        Invocation::Command(command) => matches!(command.kind(), raftworks_sim::CommandKind::Get),
        Invocation::Read { .. } => true,
    }
}

/// Returns the numbers of the operations implicated in a linearizability violation.
fn violating_operations(world: &ScenarioWorld) -> Vec<u64> {
    world
        .suspicions()
        .iter()
        .filter(|suspicion| suspicion.analysis.result == LinearizabilityResult::NotLinearizable)
        .flat_map(|suspicion| [suspicion.analysis.stuck, suspicion.analysis.conflict])
        .flatten()
        .collect()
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
        None => operation(run, 0).map(|first| first.invoked),
    };
    at.map_or(now_us, |at| at.time.0)
}

/// Returns the position to seek to when operation `number` is clicked: just after its invocation,
/// its effect or its end, whichever is nearest to `near_us`.
pub fn seek_target(run: &Run, number: u64, near_us: u64) -> Option<u64> {
    let record = operation(run, number)?;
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
    let record = operation(run, number)?;
    let writes = Writes::new(run, u64::MAX);
    let point = writes.linearization_point(record);
    let effect = match (point, &record.effect) {
        (Some(at), Some(effect)) => t!("panel-took-effect", time = time(at), index = effect.index),
        (Some(at), None) => t!("panel-saw", time = time(at)),
        (None, _) => String::new(),
    };

    let sentence = t!(
        "panel-operation",
        client = client_name(record.client.0),
        invocation = record.invocation,
        asked = time(record.invoked.time.0),
        effect,
        end = describe_end(record)
    );
    if writes.is_stale(record) {
        return Some(sentence + " " + t!("panel-stale-read"));
    }
    Some(sentence)
}

fn describe_end(record: &OperationRecord) -> String {
    match &record.status {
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
    }
}

fn lane_height(lines: usize) -> f64 {
    LANE_HEADER_HEIGHT + lines as f64 * LINE_HEIGHT + LANE_PADDING
}

#[cfg(test)]
mod tests;
