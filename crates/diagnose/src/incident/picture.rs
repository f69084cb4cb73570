//! Draws an incident: the leader at the top, and one lane for each member.
//!
//! The colors are those of the light theme. Each is also named by a class, such as `fill-ink`, so
//! that a page can apply its own theme.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use super::Incident;
use super::findings::{FindingKind, Occurrence};
use super::report::Report;
use super::windows::NEARBY_US;
use super::words::{duration, escape};
use crate::logs::civil;
use crate::observation::{Kind, MemberId, Observation, SECOND_US};

/// A class and its color.
type Color = (&'static str, &'static str);

const INK: Color = ("ink", "#17191d");
const MUTED: Color = ("muted", "#5b5f66");
const SOFT: Color = ("soft", "#e9e7e0");
const STAGE: Color = ("stage", "#f5f4f0");
const LINK: Color = ("link", "#cbc8be");
const BAD: Color = ("bad", "#c4161d");
const ON_COLOR: Color = ("on-term", "#ffffff");
const TERMS: [Color; 8] = [
    ("t8", "#9c3f8c"),
    ("t1", "#4659c9"),
    ("t2", "#0b7767"),
    ("t3", "#a15a05"),
    ("t4", "#7d42b0"),
    ("t5", "#5b7013"),
    ("t6", "#14709c"),
    ("t7", "#775a3e"),
];
/// The vertical center of the row of leaders, and the top of the first lane.
const LEADER_Y: f64 = 58.0;
const LANES_TOP: f64 = 84.0;
const LANE_HEIGHT: f64 = 84.0;
/// A generous estimate of the width of a character.
const CHAR_WIDTH: f64 = 7.0;

/// A period on the common clock, in microseconds.
type Span = (i64, i64);

/// The parts of an incident that are drawn.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct Picture {
    range: Span,
    /// The meaning of a gap, which depends on whether the logs are those of a majority.
    gap_label: &'static str,
    has_times: bool,
    lanes: Vec<Lane>,
    /// The known parts of each tenure, with its lane and term.
    leaders: Vec<(Span, usize, Option<u64>)>,
    /// Each period without a leader, with its label, the longest first.
    gaps: Vec<(Span, String)>,
    /// Each occurrence of a finding, with its lane, number and kind.
    marks: Vec<(Span, usize, usize, FindingKind)>,
}

#[derive(Clone, PartialEq, Debug)]
struct Lane {
    name: String,
    lacks_log: bool,
    outages: Vec<Span>,
    starts: Vec<i64>,
    campaigns: Vec<i64>,
}

impl Picture {
    /// Collects the parts. `incidents` are the sorted times that the picture must include.
    pub(super) fn new(
        incident: &Incident<'_>,
        findings: &[Vec<Occurrence<'_>>],
        incidents: &[i64],
    ) -> Picture {
        let index = &incident.index;
        let range = range(incident, incidents);
        let gap_label = if incident.witnesses.is_none() {
            "no leader"
        } else {
            "no leader known"
        };
        let mut gaps = Vec::new();
        for gap in &incident.gaps {
            let label = match gap.at_least_us {
                0 => gap_label.to_owned(),
                us => format!("{gap_label}, \u{2265} {}", duration(us)),
            };
            gaps.push(((gap.start.at_us, gap.end.at_us), label));
        }
        gaps.sort_by_key(|((since_us, until_us), _)| since_us - until_us);

        let mut marks = Vec::new();
        for (number, parts) in (1..).zip(findings) {
            for found in parts {
                for (member, span) in marked_spans(found) {
                    marks.push((span, lane_of(incident, member), number, found.kind));
                }
            }
        }

        Picture {
            range,
            gap_label,
            has_times: index.input.list.iter().any(Observation::has_time),
            lanes: index
                .members
                .iter()
                .map(|member| lane(incident, member))
                .collect(),
            leaders: leaders(incident),
            gaps,
            marks,
        }
    }
}

/// Returns the period to draw, without the uneventful start and end of long logs.
fn range(incident: &Incident<'_>, incidents: &[i64]) -> Span {
    let index = &incident.index;
    let mut timed = index.input.list.iter().filter(|line| line.has_time());
    let mut first_us = timed
        .next()
        .map_or(0, |line| line.at_us)
        .max(index.input.since_us);
    let mut last_us = timed.next_back().map_or(0, |line| line.at_us);
    if let [since_us, .., until_us] | [since_us @ until_us] = *incidents {
        // Include the last sign of the leader before, since the incident may have begun then.
        let earlier = incident
            .tenures
            .iter()
            .rfind(|tenure| tenure.start.at_us <= since_us);
        let since_us = earlier
            .filter(|tenure| tenure.end.is_some_and(|end| end.is_launch))
            .map_or(since_us, |tenure| tenure.until_us.min(since_us));
        let padding_us = ((until_us - since_us) / 4).max(NEARBY_US);
        first_us = first_us.max(since_us - padding_us);
        last_us = last_us.min(until_us + padding_us);
    }
    (first_us, last_us.max(first_us + SECOND_US))
}

fn lane_of(incident: &Incident<'_>, member: MemberId) -> usize {
    incident
        .index
        .members
        .iter()
        .take_while(|&other| other != member)
        .count()
}

fn lane(incident: &Incident<'_>, member: MemberId) -> Lane {
    let index = &incident.index;
    let outages = incident.outages[member.index()]
        .iter()
        .filter(|outage| outage.is_certain && outage.start.has_time());
    let starts = index
        .own(member)
        .iter()
        .filter(|line| line.is_launch && line.has_time());
    let rounds = incident.streaks[member.index()]
        .iter()
        .flat_map(|streak| &streak.rounds);
    // A log that matches no voter may be this member's, under another name.
    let are_logs_matched =
        index.logged.without(index.all_voters).is_empty() && index.input.anonymous.is_empty();
    Lane {
        name: escape(index.name(member)),
        lacks_log: are_logs_matched && !index.logged.contains(member),
        outages: outages
            .map(|outage| {
                (
                    outage.start.at_us,
                    outage.end.map_or(i64::MAX, |end| end.at_us),
                )
            })
            .collect(),
        starts: starts.map(|line| line.at_us).collect(),
        campaigns: rounds
            .filter(|round| !round.is_won)
            .map(|round| round.line.at_us)
            .collect(),
    }
}

/// Returns the known time of each tenure, less the gaps in which it was not followed.
fn leaders(incident: &Incident<'_>) -> Vec<(Span, usize, Option<u64>)> {
    let mut leaders = Vec::new();
    // Gossip does not tell when the election was.
    for tenure in incident
        .tenures
        .iter()
        .filter(|tenure| tenure.start.kind != Kind::Announcement)
    {
        let lane = lane_of(incident, tenure.member);
        let mut since_us = tenure.start.at_us;
        let earlier = incident
            .gaps
            .partition_point(|gap| gap.start.order < tenure.start.order);
        for gap in incident.gaps[earlier..]
            .iter()
            .take_while(|gap| gap.start.at_us < tenure.until_us)
        {
            leaders.push(((since_us, gap.start.at_us), lane, tenure.term));
            since_us = gap.end.at_us;
        }
        if since_us <= tenure.until_us {
            leaders.push(((since_us, tenure.until_us), lane, tenure.term));
        }
    }
    leaders
}

/// Returns the members in whose lanes an occurrence is marked, each with its period.
fn marked_spans(found: &Occurrence<'_>) -> Vec<(MemberId, Span)> {
    let whole = (found.since_us, found.until_us);
    match found.kind {
        // A panic has no timestamp, and may come long after the line before it.
        _ if !found.evidence[0].has_time() => Vec::new(),
        FindingKind::CutLink | FindingKind::LateVotes => vec![(found.evidence[0].member, whole)],
        // These begin at a different time for each member.
        FindingKind::Sealed | FindingKind::NoQuorum | FindingKind::Rejected => {
            let spans = found.members.iter().filter_map(|member| {
                let mut own = found.evidence.iter().filter(|line| line.member == member);
                let first = own.next()?;
                Some((
                    member,
                    (first.at_us, own.next_back().unwrap_or(first).at_us),
                ))
            });
            spans.collect()
        }
        _ => found.members.iter().map(|member| (member, whole)).collect(),
    }
}

impl Report {
    /// Draws the incident as an SVG document that is `width` pixels wide, or at least 280. The
    /// marks of each finding are groups whose attribute `data-finding` is its number, from 1.
    pub fn svg(&self, width: u32) -> String {
        let picture = &self.picture;
        let width = f64::from(width.max(280));
        let longest = picture
            .lanes
            .iter()
            .map(|lane| lane.name.chars().count())
            .max();
        let name_chars = longest.unwrap_or(0).clamp(6, (width / 40.0) as usize);
        let mut canvas = Canvas {
            picture,
            left: 28.0 + name_chars as f64 * 8.0,
            right: width - 20.0,
            bottom: LANES_TOP + LANE_HEIGHT * picture.lanes.len() as f64,
            out: String::new(),
        };
        if picture.has_times {
            canvas.axis();
            canvas.unknown();
            canvas.gaps();
            canvas.lanes(name_chars);
            canvas.leaders();
            canvas.marks();
        } else {
            canvas.text(
                20.0,
                LEADER_Y,
                "There are no lines with timestamps to draw.",
                MUTED,
                "",
            );
        }
        let height = canvas.legend() + 24.0;
        format!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {width} {height}\" width=\"{width}\" \
             height=\"{height}\" font-family=\"Inter, Arial, sans-serif\" font-size=\"12\" role=\"img\">\
             <title>{}</title><pattern id=\"no-leader\" width=\"6\" height=\"6\" \
             patternUnits=\"userSpaceOnUse\" patternTransform=\"rotate(35)\"><rect width=\"6\" height=\"6\" {}/>\
             <rect width=\"1.5\" height=\"6\" {}/></pattern><rect width=\"{width}\" height=\"{height}\" \
             rx=\"20\" {}/>{}</svg>\n",
            xml(&self.headline),
            fill(SOFT),
            fill(MUTED),
            fill(STAGE),
            canvas.out
        )
    }
}

struct Canvas<'a> {
    picture: &'a Picture,
    left: f64,
    right: f64,
    bottom: f64,
    out: String,
}

const HATCHED: &str = "fill=\"url(#no-leader)\"";
const BOLD: &str = "font-weight=\"600\"";
const CENTERED: &str = "text-anchor=\"middle\"";

impl Canvas<'_> {
    fn x(&self, us: i64) -> f64 {
        let (first_us, last_us) = self.picture.range;
        let fraction =
            (us.clamp(first_us, last_us) - first_us) as f64 / (last_us - first_us) as f64;
        self.left + fraction * (self.right - self.left)
    }

    /// Returns the horizontal extent of a period, unless it is outside the picture.
    fn extent(&self, (since_us, until_us): Span) -> Option<(f64, f64)> {
        let (first_us, last_us) = self.picture.range;
        (until_us >= first_us && since_us <= last_us).then(|| (self.x(since_us), self.x(until_us)))
    }

    fn axis(&mut self) {
        let (first_us, last_us) = self.picture.range;
        let max_ticks = ((self.right - self.left) / 90.0) as i64;
        let steps = [
            100, 200, 500, 1_000, 2_000, 5_000, 10_000, 15_000, 30_000, 60_000, 300_000, 900_000,
        ];
        let hours = (0..30).map(|doublings| 3_600_000 << doublings);
        let mut steps = steps.into_iter().chain(hours).map(|ms: i64| ms * 1_000);
        let step_us = steps.find(|step_us| (last_us - first_us) / step_us < max_ticks.max(2));
        let step_us = step_us.unwrap_or(i64::MAX);
        for tick in first_us.div_euclid(step_us) + 1..=last_us.div_euclid(step_us) {
            let (us, time) = (tick * step_us, civil(tick * step_us));
            let (hour, minute) = (time.hour(), time.minute());
            let label = match step_us / SECOND_US {
                0 => format!(
                    "{hour:02}:{minute:02}:{:02}.{}",
                    time.second(),
                    time.millisecond() / 100
                ),
                1..3_600 => format!("{hour:02}:{minute:02}:{:02}", time.second()),
                _ => format!("{:02}-{:02} {hour:02}:00", time.month(), time.day()),
            };
            let x = self.x(us);
            self.path(&format!("M{x:.1} {LANES_TOP}V{}", self.bottom), SOFT, "");
            self.text(
                x.min(self.right - 22.0),
                self.bottom + 18.0,
                &label,
                MUTED,
                CENTERED,
            );
        }
    }

    /// Outlines the parts of the top row that neither a leader nor a gap covers.
    fn unknown(&mut self) {
        let leaders = self.picture.leaders.iter().map(|leader| leader.0);
        let mut known: Vec<Span> = leaders
            .chain(self.picture.gaps.iter().map(|gap| gap.0))
            .collect();
        known.sort_unstable();
        known.push((i64::MAX, i64::MAX));

        let mut from = self.left;
        for (since_us, until_us) in known {
            let to = self.x(since_us);
            if to - from > 3.0 {
                self.outline((from, to), LEADER_Y, 27.0);
                self.label(
                    (from, to),
                    LEADER_Y,
                    &["unknown".to_owned(), "?".to_owned()],
                    MUTED,
                );
            }
            from = from.max(self.x(until_us));
        }
    }

    fn gaps(&mut self) {
        self.text(20.0, LEADER_Y + 4.0, "Leader", INK, BOLD);
        let mut drawn = BTreeSet::new();
        // The extent of each label so far, together with its gap.
        let mut taken: Vec<(f64, f64)> = Vec::new();
        for (span, label) in &self.picture.gaps {
            let Some((from, to)) = self
                .extent(*span)
                .filter(|&(from, to)| drawn.insert((from as i64, to as i64)))
            else {
                continue;
            };
            let (middle, height) = (f64::midpoint(LEADER_Y, self.bottom), self.bottom - LEADER_Y);
            self.bar(
                (from, to),
                middle,
                height,
                &format!("{} opacity=\".06\"", fill(INK)),
            );
            self.bar((from, to), LEADER_Y, 28.0, HATCHED);
            let half = label.chars().count() as f64 * CHAR_WIDTH / 2.0;
            let center = f64::midpoint(from, to).min(self.right + 12.0 - half);
            let is_free = taken
                .iter()
                .all(|&(start, end)| center + half < start || center - half > end);
            if is_free && (to - from > 12.0 || taken.is_empty()) {
                self.text(
                    center,
                    LEADER_Y - 22.0,
                    label,
                    INK,
                    &format!("{BOLD} {CENTERED}"),
                );
                taken.push((from.min(center - half), to.max(center + half)));
            }
        }
    }

    fn lanes(&mut self, name_chars: usize) {
        for (number, lane) in self.picture.lanes.iter().enumerate() {
            let y = lane_y(number);
            let name = abbreviate(&lane.name, &self.picture.lanes, name_chars);
            self.text(
                20.0,
                y + 5.0,
                &name,
                INK,
                "font-size=\"14\" font-weight=\"700\"",
            );
            if lane.lacks_log {
                self.text(20.0, y + 21.0, "no lines", MUTED, "");
            }
            // Only a guide for the eye: a killed process logs nothing, so none is drawn as running.
            self.bar((self.left, self.right), y, 1.0, &fill(LINK));
            let mut drawn = BTreeSet::new();
            for &span in &lane.outages {
                if let Some(extent) = self
                    .extent(span)
                    .filter(|&(from, to)| drawn.insert((from as i64, to as i64)))
                {
                    self.bar(extent, y, 6.0, &fill(STAGE));
                    self.outage(extent, y);
                }
            }
            for x in self.distinct(&lane.starts) {
                self.start(x, y);
            }
            let campaigns = self.distinct(&lane.campaigns);
            let is_crowded = campaigns.len() as f64 > (self.right - self.left) / 12.0;
            for &x in &campaigns {
                self.campaign(x, y, if is_crowded { 2.2 } else { 4.5 });
            }
        }
    }

    /// Returns the positions of those `times` that are visible, with at most one for each pixel.
    fn distinct(&self, times: &[i64]) -> Vec<f64> {
        let extents = times.iter().filter_map(|&us| self.extent((us, us)));
        let mut positions: Vec<f64> = extents.map(|(x, _)| x).collect();
        positions.dedup_by_key(|x| *x as i64);
        positions
    }

    fn leaders(&mut self) {
        let mut drawn = BTreeSet::new();
        for (position, &(span, lane, term)) in self.picture.leaders.iter().enumerate() {
            let Some((from, to)) = self
                .extent(span)
                .filter(|&(from, to)| drawn.insert((lane, from as i64, to as i64)))
            else {
                continue;
            };
            // A leader of which only the election is known must still be visible.
            let to = to.max(from + 3.0);
            let color = fill(TERMS[term.map_or(position, |term| (term % 8) as usize) % 8]);
            self.bar((from, to), LEADER_Y, 28.0, &color);
            self.label(
                (from, to),
                LEADER_Y,
                &[self.picture.lanes[lane].name.clone()],
                ON_COLOR,
            );
            self.bar((from, to), lane_y(lane), 28.0, &format!("{color} rx=\"6\""));
            let labels = match term {
                Some(term) => vec![
                    format!("leader, term {term}"),
                    format!("term {term}"),
                    term.to_string(),
                ],
                None => vec!["leader".to_owned()],
            };
            self.label((from, to), lane_y(lane), &labels, ON_COLOR);
        }
    }

    /// Writes the first of `labels` that fits into a bar.
    fn label(&mut self, (from, to): (f64, f64), y: f64, labels: &[String], color: Color) {
        let fits = |label: &&String| label.chars().count() as f64 * CHAR_WIDTH + 12.0 < to - from;
        if let Some(label) = labels.iter().find(fits) {
            self.text(from + 8.0, y + 4.0, label, color, BOLD);
        }
    }

    fn marks(&mut self) {
        // The extent of each label so far, and its vertical position.
        let mut taken: Vec<(f64, f64, f64)> = Vec::new();
        for &(span, lane, number, kind) in &self.picture.marks {
            let Some((from, to)) = self.extent(span) else {
                continue;
            };
            let width = 26.0 + label(kind).len() as f64 * CHAR_WIDTH;
            let left = (from - 9.0).min(self.right + 12.0 - width);
            let is_free = |y: f64| {
                taken.iter().all(|&(start, end, other)| {
                    (other - y).abs() > 1.0 || left > end || left + width < start
                })
            };
            // A label goes above its lane, or else below it. More than two would not be legible.
            let Some(offset) = [-32.0, 28.0]
                .into_iter()
                .find(|offset| is_free(lane_y(lane) + offset))
            else {
                continue;
            };
            let (y, color) = (
                lane_y(lane) + offset,
                if kind.is_violation() { BAD } else { INK },
            );
            taken.push((left, left + width, y));
            let _ = write!(self.out, "<g data-finding=\"{number}\">");
            let (edge, hook) = (y - 11.0 * offset.signum(), -3.0 * offset.signum());
            self.path(
                &format!("M{from:.1} {}v{}H{to:.1}v{hook}", edge + hook, -hook),
                color,
                "",
            );
            let _ = write!(
                self.out,
                "<circle cx=\"{:.1}\" cy=\"{y}\" r=\"9\" {}/>",
                left + 9.0,
                fill(color)
            );
            self.text(
                left + 9.0,
                y + 4.0,
                &number.to_string(),
                ON_COLOR,
                &format!("{BOLD} {CENTERED}"),
            );
            self.text(left + 23.0, y + 4.0, label(kind), color, BOLD);
            self.out.push_str("</g>");
        }
    }

    /// Draws the legend, and returns the vertical position of its last row.
    fn legend(&mut self) -> f64 {
        let (mut x, mut y) = (20.0, self.bottom + 48.0);
        for (item, text) in [
            "leader",
            self.picture.gap_label,
            "unknown",
            "campaign",
            "Raft not running",
            "start",
        ]
        .into_iter()
        .enumerate()
        {
            let width = 44.0 + text.len() as f64 * 6.5;
            if x + width > self.right + 20.0 {
                (x, y) = (20.0, y + 22.0);
            }
            match item {
                0 => self.bar((x, x + 20.0), y, 12.0, &fill(TERMS[1])),
                1 => self.bar((x, x + 20.0), y, 12.0, HATCHED),
                2 => self.outline((x, x + 20.0), y, 12.0),
                3 => self.campaign(x + 12.0, y, 4.5),
                4 => self.outage((x, x + 22.0), y),
                _ => self.start(x + 10.0, y),
            }
            self.text(x + 27.0, y + 4.0, text, MUTED, "");
            x += width;
        }
        y
    }

    fn outline(&mut self, (from, to): (f64, f64), y: f64, height: f64) {
        let data = format!(
            "M{from:.1} {}H{to:.1}v{height}H{from:.1}z",
            y - height / 2.0
        );
        self.path(&data, MUTED, "stroke-dasharray=\"2 3\"");
    }

    fn outage(&mut self, (from, to): (f64, f64), y: f64) {
        let dotted = "stroke-width=\"2\" stroke-linecap=\"round\" stroke-dasharray=\"0 6\"";
        self.path(&format!("M{from:.1} {y}H{to:.1}"), MUTED, dotted);
    }

    fn start(&mut self, x: f64, y: f64) {
        let _ = write!(
            self.out,
            "<path d=\"M{x:.1} {}l10 6-10 6z\" {}/>",
            y - 6.0,
            fill(INK)
        );
    }

    fn campaign(&mut self, x: f64, y: f64, radius: f64) {
        let _ = write!(
            self.out,
            "<circle cx=\"{x:.1}\" cy=\"{y}\" r=\"{radius}\" class=\"fill-stage stroke-ink\" fill=\"{}\" \
             stroke=\"{}\" stroke-width=\"1.5\"/>",
            STAGE.1, INK.1
        );
    }

    fn bar(&mut self, (from, to): (f64, f64), y: f64, height: f64, attributes: &str) {
        let (top, width) = (y - height / 2.0, (to - from).max(1.5));
        let _ = write!(
            self.out,
            "<rect x=\"{from:.1}\" y=\"{top:.1}\" width=\"{width:.1}\" height=\"{height}\" {attributes}/>"
        );
    }

    fn path(&mut self, data: &str, (class, color): Color, attributes: &str) {
        let _ = write!(
            self.out,
            "<path d=\"{data}\" fill=\"none\" class=\"stroke-{class}\" stroke=\"{color}\" {attributes}/>"
        );
    }

    fn text(&mut self, x: f64, y: f64, text: &str, color: Color, attributes: &str) {
        let _ = write!(
            self.out,
            "<text x=\"{x:.1}\" y=\"{y:.1}\" {} {attributes}>{}</text>",
            fill(color),
            xml(text)
        );
    }
}

/// Shortens a name to about `max_chars`, keeping the part that differs from the most similar one.
fn abbreviate(name: &str, lanes: &[Lane], max_chars: usize) -> String {
    let chars: Vec<char> = name.chars().collect();
    if chars.len() <= max_chars {
        return name.to_owned();
    }

    let others = lanes.iter().filter(|lane| lane.name != name);
    let shared = others.map(|lane| {
        lane.name
            .chars()
            .zip(&chars)
            .take_while(|(a, b)| a == *b)
            .count()
    });
    let shared = shared.max().unwrap_or(0);
    // End with the word or number that differs, as far as it fits.
    let room = max_chars - 2;
    let word = chars[shared..]
        .iter()
        .take_while(|c| c.is_alphanumeric())
        .count();
    let end = (shared + word.clamp(1, room)).clamp(room, chars.len());
    let start = end - room;

    let before = if start > 0 { "\u{2026}" } else { "" };
    let after = if end < chars.len() { "\u{2026}" } else { "" };
    format!(
        "{before}{}{after}",
        String::from_iter(&chars[start..end]).trim_matches('.')
    )
}

fn lane_y(lane: usize) -> f64 {
    LANES_TOP + LANE_HEIGHT * (lane as f64 + 0.55)
}

fn fill((class, color): Color) -> String {
    format!("class=\"fill-{class}\" fill=\"{color}\"")
}

/// Escapes text for the content of an element.
fn xml(text: &str) -> String {
    text.replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('>', "&gt;")
}

fn label(kind: FindingKind) -> &'static str {
    match kind {
        FindingKind::Fatal => "fatal error",
        FindingKind::Sealed => "sealed",
        FindingKind::LostEntries => "entries lost",
        FindingKind::TwoLeaders => "two leaders",
        FindingKind::FallingTerm => "term falls",
        FindingKind::Rejected => "connections fail",
        FindingKind::NotMember => "not a voter",
        FindingKind::NoQuorum => "no majority",
        FindingKind::Disruptive => "deposes the leader",
        FindingKind::LateVotes => "votes arrive late",
        FindingKind::SlowDisk => "slow writes",
        FindingKind::Stalled => "stalled",
        FindingKind::Restart => "restart",
        FindingKind::CutOff | FindingKind::CutLink => "unheard by the leader",
        FindingKind::NoHeartbeats => "keeps campaigning",
        FindingKind::Refused => "connections refused",
        FindingKind::NoAnswer => "no reply in time",
        FindingKind::LateHeartbeats => "late heartbeats",
    }
}
