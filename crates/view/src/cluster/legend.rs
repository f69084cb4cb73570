//! The legend of the cluster view and the log table.
//!
//! Each sample is drawn by the code that draws the mark itself, in a small cluster of four servers,
//! and then cropped. A test checks that the legend has exactly the marks that occur in runs.

use std::sync::Arc;

use raftworks_scenario::{Scenario, ScenarioWorld};
use raftworks_sim::{Address, MessageId, MessageKind, Role, ServerId, Term};

use super::cells::{CellLabel, CellStyle};
use super::links::{LinkView, link_endpoints, mark_position, violation_arrows};
use super::message::{MessageMarker, Symbol};
use super::message_groups::MessageGroup;
use super::outlines::outlines;
use super::partitions::draw_boundaries;
use super::server::{ServerShape, draw_votes};
use super::{ClusterLayout, DrawOptions, SvgPart, Viewport, VoteStatus, client};
use crate::markup::number::tenths;
use crate::markup::svg::{Anchor, Drawing, Point};
use crate::panels::logs::{EntryKind, EntryView, LogCell, LogWindow, SnapshotBlock};
use crate::panels::members::MemberRole;
use crate::selection::hover::HoverTarget;
use crate::t;

/// Width of a sample, and the heights of a large and a small one, in CSS pixels.
const WIDTH: f64 = 88.0;
const LARGE: f64 = 72.0;
const SMALL: f64 = 40.0;
/// The servers on the left and on the right of the ring, whose link is horizontal.
const LEFT: ServerId = ServerId(4);
const RIGHT: ServerId = ServerId(2);
const TERM: Term = Term(2);

/// A mark and its meaning.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LegendEntry {
    /// An `<svg>` element that shows the mark.
    pub svg: String,
    /// The meaning of the mark.
    pub description: &'static str,
}

/// Returns the sections of the legend, each with its heading.
pub fn legend() -> [(&'static str, Vec<LegendEntry>); 4] {
    let viewport = Viewport {
        width: 528.0,
        height: 396.0,
        ..Viewport::default()
    };
    let layout = ClusterLayout::new(viewport, 4, 0..1);
    [
        (
            t!("legend-servers"),
            [servers(&layout), overlays(&layout)].concat(),
        ),
        (t!("legend-logs"), logs(&layout)),
        (
            t!("legend-messages"),
            [messages(&layout), message_states(&layout)].concat(),
        ),
        (t!("legend-network"), network(&layout)),
    ]
}

/// The part of a drawing that a sample shows.
#[derive(Clone, Copy)]
struct Crop {
    centre: Point,
    /// Height of the sample, in CSS pixels.
    height: f64,
    /// Factor by which the drawing is reduced. Only marks without text may be reduced.
    reduction: f64,
}

impl Crop {
    fn new(centre: Point, height: f64) -> Crop {
        Crop {
            centre,
            height,
            reduction: 1.0,
        }
    }

    /// Returns a crop that shows the whole ring.
    fn ring(layout: &ClusterLayout) -> Crop {
        Crop {
            centre: layout.centre,
            height: LARGE,
            reduction: 5.4,
        }
    }

    fn entry(self, class: &str, markup: &str, description: &'static str) -> LegendEntry {
        let (width, height) = (WIDTH * self.reduction, self.height * self.reduction);
        let corner = self.centre.offset(-width / 2.0, -height / 2.0);
        let [x, y, width, height] = [corner.x, corner.y, width, height].map(tenths);
        let svg = format!(
            "<svg class=\"sample\" aria-hidden=\"true\" width=\"{WIDTH}\" height=\"{}\" viewBox=\"{x} {y} {width} {height}\"><g class=\"{class}\">{markup}</g></svg>",
            self.height
        );
        LegendEntry { svg, description }
    }

    fn part(self, part: &SvgPart, description: &'static str) -> LegendEntry {
        self.entry(&part.class, &part.markup, description)
    }
}

fn servers(layout: &ClusterLayout) -> Vec<LegendEntry> {
    let plain = ServerShape {
        id: RIGHT,
        term: Some(TERM),
        role: Some(Role::Follower),
        membership: MemberRole::Voter,
        is_paused: false,
        is_violator: false,
        ring_width: None,
    };
    let with_role = |role| ServerShape { role, ..plain };
    let member = |membership| ServerShape {
        membership,
        ..plain
    };
    let leader = with_role(Some(Role::Leader));
    let shapes = [
        (leader, t!("legend-leader")),
        (
            ServerShape {
                ring_width: Some(4.0),
                ..plain
            },
            t!("legend-follower"),
        ),
        (with_role(Some(Role::Candidate)), t!("legend-candidate")),
        (with_role(None), t!("legend-down")),
        (
            ServerShape {
                is_paused: true,
                ..plain
            },
            t!("legend-paused"),
        ),
        (member(MemberRole::Learner), t!("legend-learner")),
        (member(MemberRole::NonMember), t!("legend-non-member")),
        (
            ServerShape {
                is_violator: true,
                ..leader
            },
            t!("legend-violator"),
        ),
    ];
    let entries = shapes.map(|(shape, description)| {
        let mut drawing = Drawing::default();
        shape.draw(&mut drawing, layout);
        Crop::new(layout.server(RIGHT).0, LARGE).entry(
            &shape.class(),
            &drawing.into_markup(),
            description,
        )
    });
    let mut drawing = Drawing::default();
    let votes = [
        VoteStatus::Received,
        VoteStatus::InFlight,
        VoteStatus::Pending,
        VoteStatus::Refused,
    ];
    draw_votes(
        &mut drawing,
        layout,
        &votes,
        Point::default(),
        Anchor::Middle,
    );
    let votes = Crop::new(Point::default(), LARGE).entry(
        &plain.class(),
        &drawing.into_markup(),
        t!("legend-votes"),
    );
    entries.into_iter().chain([votes]).collect()
}

/// Returns the marks that are drawn from a whole cluster: clients, outlines and causes.
fn overlays(layout: &ClusterLayout) -> Vec<LegendEntry> {
    let Ok(scenario) = Scenario::parse("servers 4") else {
        return Vec::new();
    };
    let world = ScenarioWorld::new(Arc::new(scenario), 0);
    let arrows = [false, true].map(|breaks_rule| (LEFT, RIGHT, String::new(), breaks_rule));
    let options = DrawOptions {
        violation_arrows: &arrows,
        ..DrawOptions::default()
    };
    let tip = Crop::new(
        link_endpoints(layout, LEFT, RIGHT).1.offset(-32.0, 0.0),
        LARGE,
    );
    let parts = [
        client::clients(&world, layout, &options),
        outlines(&[vec![ServerId(1), LEFT], vec![ServerId(1), RIGHT]], layout),
        violation_arrows(&world, layout, &options),
    ];
    let samples = [
        (Crop::new(layout.client(0), LARGE), t!("legend-client")),
        (Crop::ring(layout), t!("legend-outline")),
        (Crop::ring(layout), t!("legend-second-outline")),
        (tip, t!("legend-cause")),
        (tip, t!("legend-decisive-cause")),
    ];
    let parts = parts.iter().flatten().zip(samples);
    parts
        .map(|(part, (crop, description))| crop.part(part, description))
        .collect()
}

fn logs(layout: &ClusterLayout) -> Vec<LegendEntry> {
    let terms = CellStyle {
        width: 18.0,
        height: 21.0,
        pitch: 20.0,
        ..layout.cell_style()
    };
    let commands = CellStyle {
        width: 32.0,
        height: 32.0,
        label: CellLabel::TermAndCommand,
        ..terms
    };
    let draw = |style: CellStyle, log: LogWindow, has_index: bool, description| {
        let (mut drawing, origin) = (Drawing::default(), Point::default());
        style.draw_log(&mut drawing, origin, &log);
        if has_index {
            style.draw_indexes(&mut drawing, origin.offset(0.0, style.height + 12.0), 7, 1);
        }
        let extra_columns = log
            .snapshot
            .map_or(0.0, |snapshot| snapshot.columns as f64 - 1.0);
        let height = style.height + if has_index { 13.0 } else { 0.0 };
        let centre = origin.offset(
            f64::midpoint(extra_columns * style.pitch, style.width),
            height / 2.0,
        );
        Crop::new(centre, SMALL).entry("log", &drawing.into_markup(), description)
    };
    let cell = |entry| LogWindow {
        snapshot: None,
        cells: vec![LogCell {
            index: 7,
            entry,
            title: String::new(),
        }],
    };
    let entry = |kind, command: &str, committed, durable| {
        cell(Some(EntryView {
            term: TERM,
            kind,
            command: command.to_owned(),
            committed,
            durable,
        }))
    };
    let write = |committed, durable| entry(EntryKind::Command, "x=8", committed, durable);
    let snapshot = LogWindow {
        snapshot: Some(SnapshotBlock {
            columns: 4,
            last: 6,
        }),
        cells: Vec::new(),
    };
    vec![
        draw(terms, write(true, true), true, t!("legend-committed")),
        draw(terms, write(false, true), false, t!("legend-uncommitted")),
        draw(terms, write(false, false), false, t!("legend-unsynced")),
        draw(commands, write(true, true), false, t!("legend-command")),
        draw(
            terms,
            entry(EntryKind::Noop, "", true, true),
            false,
            t!("legend-noop"),
        ),
        draw(
            terms,
            entry(EntryKind::Configuration, "±", true, true),
            false,
            t!("legend-configuration"),
        ),
        overwritten(commands),
        named(terms),
        draw(terms, cell(None), false, t!("legend-gap")),
        draw(terms, snapshot, false, t!("legend-snapshot")),
    ]
}

fn overwritten(style: CellStyle) -> LegendEntry {
    let entry = EntryView {
        term: TERM,
        kind: EntryKind::Command,
        command: "x=8".to_owned(),
        committed: false,
        durable: true,
    };
    let (mut drawing, origin, height) = (Drawing::default(), Point::default(), 22.0);
    style.draw_overwritten(&mut drawing, origin, height, &entry);
    let crop = Crop::new(origin.offset(style.width / 2.0, height / 2.0), SMALL);
    crop.entry("log", &drawing.into_markup(), t!("legend-overwritten"))
}

fn named(style: CellStyle) -> LegendEntry {
    let (mut drawing, origin) = (Drawing::default(), Point::default());
    drawing.rectangle(
        "named",
        origin.offset(-3.0, -16.0),
        (style.width + 6.0, 32.0),
        5.0,
    );
    style.draw_indexes(&mut drawing, origin.offset(0.0, 4.0), 7, 1);
    let crop = Crop::new(origin.offset(style.width / 2.0, 0.0), SMALL);
    crop.entry("log", &drawing.into_markup(), t!("legend-named"))
}

fn marker(kind: MessageKind, symbol: Symbol) -> MessageMarker {
    let id = MessageId {
        kind,
        from: Address::Server(LEFT),
        to: Address::Server(RIGHT),
        term: TERM,
        number: 0,
    };
    MessageMarker::new(id, symbol, HoverTarget::server(0))
}

/// Returns a crop that shows a message and its trail.
fn message_crop() -> Crop {
    Crop::new(Point { x: -12.0, y: 0.0 }, SMALL)
}

fn messages(layout: &ClusterLayout) -> Vec<LegendEntry> {
    use MessageKind::{AppendEntries, AppendEntriesReply, Request, Response};
    let entries = |label: &str| Symbol::Entries(label.to_owned(), TERM);
    let samples = [
        (AppendEntries, Symbol::Heartbeat, t!("legend-heartbeat")),
        (AppendEntries, entries("2"), t!("legend-entries")),
        (
            AppendEntries,
            entries("x=8"),
            t!("legend-entries-with-command"),
        ),
        (
            MessageKind::RequestVote,
            Symbol::RequestVote,
            t!("legend-request-vote"),
        ),
        (
            MessageKind::RequestPreVote,
            Symbol::RequestPreVote,
            t!("legend-request-pre-vote"),
        ),
        (AppendEntriesReply, Symbol::Accepted, t!("legend-accepted")),
        (AppendEntriesReply, Symbol::Refused, t!("legend-refused")),
        (
            MessageKind::InstallSnapshot,
            Symbol::InstallSnapshot,
            t!("legend-install-snapshot"),
        ),
        (
            MessageKind::TimeoutNow,
            Symbol::TimeoutNow,
            t!("legend-timeout-now"),
        ),
        (Request, Symbol::Write, t!("legend-write")),
        (Request, Symbol::CompareAndSet, t!("legend-compare-and-set")),
        (Request, Symbol::Read, t!("legend-read")),
        (Response, Symbol::Succeeded, t!("legend-succeeded")),
        (Response, Symbol::Redirect, t!("legend-redirect")),
    ];
    let draw = |(kind, symbol, description)| {
        message_crop().part(&marker(kind, symbol).draw(layout), description)
    };
    samples.map(draw).to_vec()
}

fn message_states(layout: &ClusterLayout) -> Vec<LegendEntry> {
    let plain = || marker(MessageKind::RequestVote, Symbol::RequestVote);
    let group = MessageGroup {
        endpoints: (Address::Server(LEFT), Address::Server(RIGHT)),
        count: 40,
        term: TERM,
        hover_target: HoverTarget::server(0),
    };
    let parts = [
        (
            MessageMarker {
                will_be_lost: true,
                ..plain()
            }
            .draw(layout),
            t!("legend-lost"),
        ),
        (
            MessageMarker {
                held: true,
                ..plain()
            }
            .draw(layout),
            t!("legend-held"),
        ),
        (
            MessageMarker {
                forged: true,
                ..plain()
            }
            .draw(layout),
            t!("legend-forged"),
        ),
        (group.draw(layout), t!("legend-group")),
    ];
    parts
        .map(|(part, description)| message_crop().part(&part, description))
        .to_vec()
}

fn network(layout: &ClusterLayout) -> Vec<LegendEntry> {
    let idle = LinkView {
        ends: (RIGHT, LEFT),
        is_cut: (false, false),
        is_flapping: (false, false),
        loss_ppm: (None, None),
        slow_us: (None, None),
        has_label: false,
        is_active: false,
        is_selected: false,
    };
    let links = [
        (idle, t!("legend-link")),
        (
            LinkView {
                is_active: true,
                ..idle
            },
            t!("legend-active-link"),
        ),
        (
            LinkView {
                slow_us: (Some(1), None),
                ..idle
            },
            t!("legend-slow-link"),
        ),
        (
            LinkView {
                loss_ppm: (Some(1), None),
                ..idle
            },
            t!("legend-lossy-link"),
        ),
        (
            LinkView {
                is_flapping: (true, true),
                ..idle
            },
            t!("legend-flapping-link"),
        ),
        (
            LinkView {
                is_cut: (true, true),
                ..idle
            },
            t!("legend-cut-link"),
        ),
        (
            LinkView {
                is_cut: (true, false),
                ..idle
            },
            t!("legend-one-way-link"),
        ),
    ];
    let (from, to) = link_endpoints(layout, RIGHT, LEFT);
    let mark = from.lerp(to, mark_position(layout, from, to));
    let links = links
        .map(|(link, description)| Crop::new(mark, SMALL).part(&link.draw(layout), description));
    let sides = draw_boundaries(layout, &[0, 0, 1, 1]);
    let sides =
        sides.map(|part| Crop::new(layout.centre, SMALL).part(&part, t!("legend-partition")));
    links.into_iter().chain(sides).collect()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::cluster::{Picture, draw_cluster};
    use crate::run_of;
    use crate::scenarios::{chapter_count, chapter_file};

    /// Classes that are not marks: wrappers, and labels that explain themselves.
    const NOT_MARKS: [&str; 11] = [
        "value",
        "sample",
        "log",
        "tail",
        "role",
        "is-strong",
        "is-wrong",
        "note",
        "behind",
        "asks",
        "waiting",
    ];

    /// Scenarios that, together with the chapters, draw everything.
    const SCENARIOS: [&str; 7] = [
        "servers 3\nat 0s cut 1 -> 2\nthen cut 2 -> 1\n",
        "servers 3\nlink 1 -> 2 loss 10%\nat 0s flap 2 -> 3 every 200ms up 60%\n",
        "servers 5\nmembers 1 2 3 learners 4\noption pre-vote on\nat 1ms campaign 1\nat 100ms pause 2\n\
         at 110ms cas x 1 2 to 1\nat 300ms resume 2\nat 400ms transfer 2\nat 600ms crash 2\n",
        "servers 3\nat 1ms timeout 1\nat 100ms crash 3\nat 110ms write x=1 to 1\nat 200ms snapshot 1\n\
         at 250ms restart 3\n",
        "servers 3\nat 1ms timeout 1\nat 2ms hold vote-request from 1 to 2\n\
         at 50ms forge vote-reply from 3 to 1\n",
        "servers 3\noption protection encryption\n",
        "servers 9\nlatency 100ms\nheartbeat 5ms\nelection-timeout 1s..2s\nat 1ms timeout 1\nuntil 500ms\n",
    ];

    /// Adds the marks in `markup`: CSS classes other than term colours, and message symbols.
    fn collect(marks: &mut BTreeSet<String>, markup: &str) {
        for element in markup.split("class=\"").skip(1) {
            let (classes, rest) = element.split_once('"').unwrap();
            let is_term = |class: &str| class.len() == 2 && class.starts_with('t');
            let names = classes
                .split(' ')
                .filter(|class| !is_term(class) && !NOT_MARKS.contains(class));
            marks.extend(names.map(str::to_owned));
            if classes == "sign" {
                let symbol = rest.split(['>', '<']).nth(1).unwrap();
                marks.insert(match symbol {
                    _ if symbol.parse::<u32>().is_ok() => "a term".to_owned(),
                    _ if symbol.chars().count() > 1 || symbol == "±" => "a command".to_owned(),
                    _ => format!("the symbol {symbol}"),
                });
            }
        }
    }

    fn collect_from_run(
        marks: &mut BTreeSet<String>,
        text: &str,
        options: &DrawOptions<'_>,
        events: u64,
    ) {
        let mut run = run_of(text, 0);
        let viewport = Viewport {
            width: 816.0,
            height: 656.0,
            ..Viewport::default()
        };
        while run.moment() < events && run.step_forward().is_some() {
            let world = run.world();
            let mut picture = Picture {
                has_user: true,
                ..Picture::of(world)
            };
            if run.moment().is_multiple_of(2) {
                picture.details = picture.details | raftworks_scenario::Details::COMMANDS;
            }
            let layout = ClusterLayout::of(world, viewport, picture);
            for part in draw_cluster(world, &layout, options) {
                collect(
                    marks,
                    &format!("<g class=\"{}\">{}", part.class, part.markup),
                );
            }
        }
    }

    #[test]
    fn legend_has_exactly_the_marks_that_are_drawn() {
        let mut drawn = BTreeSet::new();
        let plain = DrawOptions::default();
        let chapters = (1..=chapter_count()).map(|number| chapter_file(number).unwrap().text());
        for text in chapters.chain(SCENARIOS) {
            collect_from_run(&mut drawn, text, &plain, 500);
        }
        let highlights = DrawOptions {
            violators: &[(ServerId(1), "second leader".to_owned())],
            violation_arrows: &[(RIGHT, ServerId(1), String::new(), true)],
            ..plain
        };
        collect_from_run(
            &mut drawn,
            "servers 4\nat 1ms timeout 1\nat 0s partition 2 | rest\n",
            &highlights,
            40,
        );
        collect_from_run(
            &mut drawn,
            "servers 4\nat 0s partition 1 3 | rest\n",
            &plain,
            3,
        );

        let mut explained = BTreeSet::new();
        for entry in legend().iter().flat_map(|(_, entries)| entries) {
            collect(&mut explained, &entry.svg);
        }
        let difference = |a: &BTreeSet<String>, b| a.difference(b).cloned().collect::<Vec<_>>();
        let (missing, unused) = (
            difference(&drawn, &explained),
            difference(&explained, &drawn),
        );
        assert!(
            missing.is_empty() && unused.is_empty(),
            "not in the legend: {missing:?}; never drawn: {unused:?}"
        );
    }
}
