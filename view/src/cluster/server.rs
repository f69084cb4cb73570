//! Draws a server in the cluster view.
//!
//! The shape shows the role, the colour and number show the term, and a draining ring shows the
//! election timeout. A label beside the server shows its log, votes or stored value, depending on
//! the caption's topic.

use raftworks_sim::{
    Body, DeliveryOutcome, Host, Index, Message, Packet, Payload, Role, ServerId, Term, World,
};

use super::layout::{ClusterLayout, LabelSide};
use super::{CaptionTopic, DrawOptions, Motion};
use crate::describe::role_name;
use crate::markup::svg::{Anchor, Drawing, Point, polyline, split_in_half};
use crate::markup::term_colours::term_class;
use crate::panels::members::{MemberRole, effective_configuration, is_regressed, member_role};
use crate::selection::hover::HoverTarget;
use crate::selection::lane_of;
use crate::{markup, selection, t};

/// The status of one voter's vote for a candidate.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum VoteStatus {
    /// The candidate has received the vote.
    Received,
    /// The voter has granted the vote, which is being persisted or is on its way.
    InFlight,
    /// The candidate has received a refusal.
    Refused,
    /// No reply has arrived, and no vote is in flight. It may have been lost.
    Pending,
}

impl VoteStatus {
    fn class(self) -> &'static str {
        match self {
            VoteStatus::Received => "pip held",
            VoteStatus::InFlight => "pip sent",
            VoteStatus::Refused => "pip refused",
            VoteStatus::Pending => "pip",
        }
    }
}

/// Draws all servers.
pub(super) fn servers(
    world: &World,
    layout: &ClusterLayout,
    options: &DrawOptions<'_>,
) -> Vec<super::SvgPart> {
    let hosts = world.hosts().iter();
    let max_last_index = hosts.map(|host| host.node().log().last().index.0).max();
    let draw = |host| {
        let drawer = ServerDrawer {
            world,
            host,
            layout,
            options,
            max_last_index: max_last_index.unwrap_or(0),
        };
        let (id, node) = (host.id(), host.node());
        let log = (node.log().last().index, host.committed());
        super::SvgPart {
            key: format!("server-{id}"),
            class: drawer.class(),
            accessible_name: accessible_name(
                id,
                (node.role(), node.term()),
                &drawer.role_label(),
                log,
            ),
            selection: selection::Selection::Server(id),
            hover_target: HoverTarget::lane(lane_of(id)).to_string(),
            markup: drawer.draw(),
            motion: Motion::ElectionTimer(id),
        }
    };
    world.hosts().iter().map(draw).collect()
}

/// The context needed to draw one server.
struct ServerDrawer<'a> {
    world: &'a World,
    host: &'a Host,
    layout: &'a ClusterLayout,
    options: &'a DrawOptions<'a>,
    /// Highest last index among all logs, so that every log tail shows the same range of indexes.
    max_last_index: u64,
}

/// Returns the status of each voter's vote for `host`, in the order of the configuration. The
/// result is empty unless `host` is a running candidate or pre-candidate.
pub fn votes(world: &World, host: &Host) -> Vec<VoteStatus> {
    let node = host.node();
    if !matches!(node.role(), Role::Candidate | Role::PreCandidate) || !host.is_up() {
        return Vec::new();
    }
    let voters = node.configuration().voters().iter();
    let vote = |&voter: &ServerId| match node.votes().find(|(id, _)| *id == voter) {
        Some((_, true)) => VoteStatus::Received,
        Some((_, false)) => VoteStatus::Refused,
        None if is_vote_on_its_way(world, voter, host) => VoteStatus::InFlight,
        None => VoteStatus::Pending,
    };
    voters.map(vote).collect()
}

/// Returns whether `voter` has granted a vote in the current round of `candidate` that is waiting
/// for a disk write or is going to be delivered.
fn is_vote_on_its_way(world: &World, voter: ServerId, candidate: &Host) -> bool {
    let (id, node) = (candidate.id(), candidate.node());
    let is_vote = |message: &Message<_>| {
        let grants = match (&message.body, node.role()) {
            (Body::RequestVoteReply { granted }, Role::Candidate) => {
                *granted && message.term == node.term()
            }
            (Body::RequestPreVoteReply { granted, term }, Role::PreCandidate) => {
                *granted && *term > node.term()
            }
            _ => false,
        };
        grants && (message.from, message.to) == (voter, id)
    };
    let is_persisting = |host: &Host| {
        let mut pending = host.disk().pending().filter_map(|write| write.hard_state);
        node.role() == Role::Candidate
            && pending.any(|state| (state.term, state.voted_for) == (node.term(), Some(id)))
    };
    world.host(voter).is_some_and(is_persisting)
        || world.in_flight_messages().any(|in_flight| {
            in_flight.outcome == DeliveryOutcome::Arrives
                && matches!(&in_flight.packet, Packet::Raft(message) if is_vote(message))
        })
}

impl ServerDrawer<'_> {
    /// Returns the CSS classes for the server's term, status and highlighting.
    fn class(&self) -> String {
        let (host, id) = (self.host, self.host.id());
        let mut class = ["server ", &term_class(host.node().term())].concat();
        let membership =
            effective_configuration(self.world).map_or(MemberRole::Voter, |it| member_role(it, id));
        let is_selected = self.options.selection == selection::Selection::Server(id);
        let states = [
            (!self.is_up(), " down"),
            (host.is_paused(), " paused"),
            (membership == MemberRole::Learner, " learner"),
            (membership == MemberRole::Witness, " witness"),
            (membership == MemberRole::NonMember, " outside"),
            (is_selected, " chosen"),
            (self.options.invited.contains(&id), " invited"),
            (self.options.partition_side.contains(&id), " on-side"),
            (self.violation_label().is_some(), " wrong"),
        ];
        for (_, name) in states.into_iter().filter(|(is_set, _)| *is_set) {
            class.push_str(name);
        }
        class
    }

    fn violation_label(&self) -> Option<&str> {
        let violators = self.options.violators.iter();
        let mut matching = violators.filter(|(id, _)| *id == self.host.id());
        matching.next().map(|(_, label)| label.as_str())
    }

    /// Returns whether the server is up, taking the what-if overlay into account.
    fn is_up(&self) -> bool {
        let overlay = self.options.what_if;
        overlay.map_or(self.host.is_up(), |it| !it.down.contains(&self.host.id()))
    }

    fn is_leader(&self) -> bool {
        self.is_up() && self.host.node().role() == Role::Leader
    }

    fn is_candidate(&self) -> bool {
        let role = self.host.node().role();
        self.is_up() && matches!(role, Role::Candidate | Role::PreCandidate)
    }

    /// Returns a short label for the server's role or status.
    fn role_label(&self) -> String {
        let (host, node) = (self.host, self.host.node());
        if let Some(labels) = self.violation_label() {
            return labels.to_owned();
        }
        if let Some(overlay) = self.options.what_if {
            let mut labels = overlay.labels.iter();
            let labels = labels.find(|(id, _)| *id == host.id());
            return labels.map_or(String::new(), |(_, labels)| labels.clone());
        }
        if !self.is_up() {
            return t!("picture-crashed").to_owned();
        }
        if host.is_paused() {
            return t!("picture-paused").to_owned();
        }
        if is_regressed(self.world, host.id()) {
            return t!("picture-forgot").to_owned();
        }
        let membership = effective_configuration(self.world)
            .map_or(MemberRole::Voter, |it| member_role(it, host.id()));
        match (node.role(), node.voted_for(), membership) {
            (Role::Leader, ..) if node.transfer_target().is_some() => {
                t!("picture-transferring").to_owned()
            }
            (Role::Leader, ..) => t!("picture-leader").to_owned(),
            (Role::Candidate, ..) => t!("picture-candidate").to_owned(),
            (Role::PreCandidate, ..) => t!("picture-pre-candidate").to_owned(),
            (_, _, MemberRole::Learner) => t!("picture-learner").to_owned(),
            (_, _, MemberRole::NonMember) => t!("picture-outside").to_owned(),
            (_, _, MemberRole::Witness) => t!("picture-witness").to_owned(),
            (_, Some(candidate), _) if node.leader().is_none() && candidate != host.id() => {
                t!("picture-votes-for", candidate)
            }
            _ => t!("picture-follower").to_owned(),
        }
    }

    /// Renders the server and its label as SVG.
    fn draw(&self) -> String {
        let mut drawing = Drawing::default();
        let (at, side) = self.layout.server(self.host.id());
        self.draw_body(&mut drawing, at);
        let needs_label = self.layout.labels_all()
            || self.is_leader()
            || self.options.selection == selection::Selection::Server(self.host.id())
            || self.violation_label().is_some();
        if needs_label && self.layout.has_labels {
            self.draw_label(&mut drawing, at, side);
        }
        drawing.into_markup()
    }

    fn draw_body(&self, drawing: &mut Drawing, at: Point) {
        let (k, r) = (self.layout.scale, self.layout.radius);
        drawing.circle("mark", at, r + 12.0 * k, None);
        if self.violation_label().is_some() && self.is_leader() {
            let edge = polyline(ClusterLayout::hexagon(at, r * 1.34), true);
            drawing.path("violation-edge", &edge, None);
        }
        if self.is_leader() {
            let shape = polyline(ClusterLayout::hexagon(at, r * 1.02), true);
            drawing.path("body", &shape, Some(6.0 * k));
        } else if self.is_candidate() {
            drawing.circle("body", at, r - 5.0 * k, None);
            drawing.circle("edge", at, r - 0.5 * k, Some(3.5 * k));
        } else {
            drawing.circle("body", at, r, None);
        }
        if self.is_up() && !self.is_leader() && self.options.what_if.is_none() {
            let stroke_width = if self.options.topic == Some(CaptionTopic::ElectionTimer) {
                6.0 * k
            } else {
                3.0 * k
            };
            let ring = r + 6.5 * k;
            drawing.circle("track", at, ring, Some(stroke_width));
            drawing.circle("election-timer", at, ring, Some(stroke_width));
        }
        let id = self.host.id();
        if self.layout.has_terms() {
            let term_size = (12.0 * k).max(11.0);
            let name_size = (21.0 * k).max(16.0);
            let lift = if self.layout.narrow { 2.0 } else { 3.0 };
            let term = t!("picture-term", term = self.host.node().term());
            drawing.text(
                "name",
                at.offset(0.0, lift * k),
                name_size,
                Anchor::Middle,
                format_args!("S{id}"),
            );
            let below = at.offset(0.0, 8.0 * k + term_size * 0.82);
            drawing.text("term", below, term_size, Anchor::Middle, term);
        } else {
            let size = (r * 0.8).clamp(11.0, 16.0);
            drawing.text(
                "name",
                at.offset(0.0, size * 0.36),
                size,
                Anchor::Middle,
                format_args!("S{id}"),
            );
        }
    }

    /// Draws the label: a line of text, and a row of votes or log cells.
    fn draw_label(&self, drawing: &mut Drawing, at: Point, side: LabelSide) {
        let (layout, k) = (self.layout, self.layout.scale);
        let (cell_height, tail) = (layout.cell_height(), layout.log_tail_width());
        let size = (14.5 * k).max(13.0);
        let topic = self.options.topic;
        let (is_up, is_leader) = (self.is_up(), self.is_leader());
        let in_lab = self.options.what_if.is_some();
        let votes = if !in_lab && matches!(topic, None | Some(CaptionTopic::Votes)) {
            votes(self.world, self.host)
        } else {
            Vec::new()
        };
        let rings_only = topic == Some(CaptionTopic::ElectionTimer) && is_up && !in_lab;
        let has_log = topic != Some(CaptionTopic::ElectionTimer);
        let has_second_row = match self.options.what_if {
            Some(overlay) => overlay.shows_logs,
            None => !votes.is_empty() || has_log,
        };
        let class = if self.violation_label().is_some() {
            "role is-wrong"
        } else if (in_lab && is_up) || is_leader || self.is_candidate() {
            "role is-strong"
        } else {
            "role"
        };
        let x = at.x + layout.label_shift(at);
        // Position and anchor of the text, and left and top edges of the row.
        let (line, anchor, from, top) = match side {
            LabelSide::Right | LabelSide::Left => {
                let direction = if side == LabelSide::Right { 1.0 } else { -1.0 };
                let edge = at.x + direction * layout.label_offset();
                let (anchor, from) = if side == LabelSide::Right {
                    (Anchor::Start, edge)
                } else {
                    (Anchor::End, edge - tail)
                };
                let lift = if has_second_row { -8.0 * k } else { 5.0 * k };
                let line = Point {
                    x: edge,
                    y: at.y + lift,
                };
                (line, anchor, from, at.y + 1.0)
            }
            LabelSide::Above => {
                let top = at.y - layout.radius - 14.0 - cell_height;
                let y = if has_second_row {
                    top - 7.0
                } else {
                    top + cell_height
                };
                (Point { x, y }, Anchor::Middle, x - tail / 2.0, top)
            }
            LabelSide::Below => {
                let top = at.y + layout.radius + 14.0;
                let y = if has_second_row {
                    top + cell_height + 15.0
                } else {
                    top + 12.0
                };
                (Point { x, y }, Anchor::Middle, x - tail / 2.0, top)
            }
        };
        let role = self.role_label();
        // Labels above and below are short of space, so they omit ordinary roles such as follower.
        let is_plain =
            class == "role" && is_up && matches!(side, LabelSide::Above | LabelSide::Below);
        let is_plain = is_plain || role.is_empty();
        if topic == Some(CaptionTopic::Values) && is_up && !in_lab {
            drawing.text("value", line, size, anchor, self.value_label());
        } else if !rings_only && !is_plain {
            let available_width = match side {
                LabelSide::Right => layout.viewport.width - line.x,
                LabelSide::Left => line.x,
                LabelSide::Above | LabelSide::Below => layout.viewport.width,
            };
            let fits = role.chars().count() as f64 * 0.56 * size <= available_width - 8.0;
            let split = split_in_half(&role).filter(|_| !fits);
            if let Some((above, _)) = split {
                drawing.text(class, line.offset(0.0, -1.15 * size), size, anchor, above);
            }
            let rest = split.map_or(&*role, |(_, rest)| rest);
            drawing.text(class, line, size, anchor, rest);
        }
        if rings_only || !has_second_row {
            return;
        }
        if !votes.is_empty() {
            return self.draw_votes(drawing, &votes, side, Point { x: from, y: top });
        }
        self.draw_log(drawing, Point { x: from, y: top });
    }

    fn draw_votes(
        &self,
        drawing: &mut Drawing,
        votes: &[VoteStatus],
        side: LabelSide,
        from: Point,
    ) {
        let count = votes.len().max(1) as f64;
        let available_width = self.layout.log_tail_width() / count;
        let radius = (6.5 * self.layout.scale)
            .max(4.5)
            .min(available_width * 0.4);
        let step = available_width.min(radius * 2.7);
        let width = step * count;
        let first = match side {
            LabelSide::Right => from.x,
            LabelSide::Left => from.x + self.layout.log_tail_width() - width,
            LabelSide::Above | LabelSide::Below => {
                from.x + (self.layout.log_tail_width() - width) / 2.0
            }
        };
        for (index, vote) in votes.iter().enumerate() {
            let x = first + step * (index as f64 + 0.5);
            let y = from.y + self.layout.cell_height() / 2.0;
            drawing.circle(vote.class(), Point { x, y }, radius, None);
        }
    }

    /// Draws the tail of the log, covering the same indexes for every server.
    fn draw_log(&self, drawing: &mut Drawing, from: Point) {
        let (cell, cell_height, columns) = (
            self.layout.cell_width,
            self.layout.cell_height(),
            self.layout.columns,
        );
        let first = (self.max_last_index + 1).saturating_sub(columns).max(1);
        let log = self.host.node().log();
        let size = (12.0 * self.layout.scale).max(11.0);
        // Show the indexes if the caption is about logs, since it may refer to them.
        let shows_indexes = self.options.topic == Some(CaptionTopic::Logs) && !self.layout.narrow;
        drawing.group("tail", |drawing| {
            for column in 0..columns {
                let index = Index(first + column);
                let at = from.offset(column as f64 * (cell + 2.0), 0.0);
                let has_more = column == 0 && first > 1 && log.last().index >= Index(1);
                if has_more {
                    // An ellipsis stands for earlier entries that do not fit.
                    let middle = at.offset(cell / 2.0, cell_height / 2.0 + 0.2 * size);
                    drawing.text("cell-n more", middle, size, Anchor::Middle, "\u{2026}");
                    continue;
                }
                let Some(entry) = log.get(index) else {
                    let class = if index <= log.base().index && index.0 > 0 {
                        "cell packed"
                    } else {
                        "cell gap"
                    };
                    drawing.rectangle(class, at, (cell, cell_height), cell / 4.4);
                    continue;
                };
                let is_uncommitted = index > self.host.committed();
                let term = term_class(entry.term);
                let (class, inset) = if is_uncommitted {
                    (" open", 1.0)
                } else {
                    ("", 0.0)
                };
                let rect_size = (cell - 2.0 * inset, cell_height - 2.0 * inset);
                let rectangle = ["cell ", &term, class].concat();
                drawing.rectangle(&rectangle, at.offset(inset, inset), rect_size, cell / 4.4);
                let symbol = match entry.payload {
                    Payload::Configuration(_) => "±".to_owned(),
                    _ => entry.term.to_string(),
                };
                let middle = at.offset(cell / 2.0, cell_height / 2.0 + 0.35 * size);
                if shows_indexes {
                    let below = at.offset(cell / 2.0, cell_height + 12.0);
                    drawing.text("note", below, 11.0, Anchor::Middle, index);
                }
                let number = ["cell-n ", &term, class].concat();
                drawing.text(&number, middle, size, Anchor::Middle, symbol);
            }
        });
    }

    /// Formats this server's value for the key that clients used most recently, or for its first
    /// key if there was no request.
    fn value_label(&self) -> String {
        let clients = self.world.clients().iter();
        let latest = clients.filter_map(|client| {
            let current = client.current().map(|operation| &operation.invocation);
            let invocation =
                current.or(client.last_completed().map(|(invocation, _)| invocation))?;
            Some((invocation.sequence(), invocation.key()))
        });
        let key = latest.max().map(|(_, key)| key);
        let store = self.host.store();
        let key = key.or_else(|| store.values().next().map(|(key, _)| key));
        let Some(key) = key else {
            return String::new();
        };
        match store.get(key) {
            Some(value) => t!("picture-value-is", key, value = markup::shorten(value, 12)),
            None => t!("picture-no-value", key),
        }
    }
}

/// Returns the accessible name of a server: its role, term and status, and the last and committed
/// indexes of its log.
fn accessible_name(
    id: ServerId,
    (role, term): (Role, Term),
    status: &str,
    (last, committed): (Index, Index),
) -> String {
    let role = role_name(role);
    // The status may begin with the role.
    let rest = status.strip_prefix(role).unwrap_or(status);
    let rest = rest.trim_start_matches(", ");
    let rest = if rest.is_empty() { "" } else { ", " }.to_owned() + rest;
    t!(
        "cluster-server",
        server = id,
        role,
        term,
        status = rest,
        last,
        committed
    )
}
