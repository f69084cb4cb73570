//! Draws a server in the cluster view.
//!
//! The shape shows the role, the colour and number show the term, and a draining ring shows the
//! election timeout. A label beside the server shows its role, the end of its log and, during an
//! election, its votes. While the caption is about values, they replace the role.

use raftworks_scenario::{Details, ScenarioWorld};
use raftworks_sim::external::MessageInfo;
use raftworks_sim::{Body, DeliveryOutcome, Host, Message, Packet, Role, ServerId, Term};

use super::cells::VisibleColumns;
use super::layout::{ClusterLayout, LabelPosition, LabelSide};
use super::rows::Rows;
use super::{CaptionTopic, DrawOptions, Motion};
use crate::markup::svg::{Anchor, Drawing, Point, polyline, split_in_half, text_width};
use crate::markup::term_colours::term_class;
use crate::mentions::Mentions;
use crate::panels::logs::EntryView;
use crate::panels::members::{
    MemberRole, effective_configuration, is_regressed, member_role, role_in_cluster,
};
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

/// Draws one dot per vote, in a row that is anchored at `at` and no wider than a log.
pub(super) fn draw_votes(
    drawing: &mut Drawing,
    layout: &ClusterLayout,
    votes: &[VoteStatus],
    at: Point,
    anchor: Anchor,
) {
    let count = votes.len().max(1) as f64;
    let available_width = layout.log_tail_width().min(120.0 * layout.scale.max(0.7)) / count;
    let radius = (6.0 * layout.scale).max(4.5).min(available_width * 0.4);
    let step = available_width.min(radius * 2.7);
    let left = anchor.left_edge(at.x, step * count);
    for (index, vote) in votes.iter().enumerate() {
        let x = left + step * (index as f64 + 0.5);
        drawing.circle(vote.class(), Point { x, y: at.y }, radius, None);
    }
}

/// The appearance of a server, without its label.
#[derive(Clone, Copy, Debug)]
pub(super) struct ServerShape {
    pub(super) id: ServerId,
    /// The term, or `None` if the server does not report it.
    pub(super) term: Option<Term>,
    /// The role, or `None` if the server is down.
    pub(super) role: Option<Role>,
    pub(super) membership: MemberRole,
    pub(super) is_paused: bool,
    /// Whether the server is involved in a violation.
    pub(super) is_violator: bool,
    /// Width of the election timeout ring at scale 1, if it is shown.
    pub(super) ring_width: Option<f64>,
}

impl ServerShape {
    /// Returns the CSS classes for the server's term and status.
    pub(super) fn class(self) -> String {
        let states = [
            (self.role.is_none(), " down"),
            (self.is_paused, " paused"),
            (self.membership == MemberRole::Learner, " learner"),
            (self.membership == MemberRole::NonMember, " outside"),
            (self.is_violator, " wrong"),
        ];
        let term = term_class(self.term.unwrap_or_default());
        super::with_states(["server ", &term].concat(), &states)
    }

    pub(super) fn draw(self, drawing: &mut Drawing, layout: &ClusterLayout) {
        let (at, k, r) = (layout.server(self.id).0, layout.scale, layout.radius);
        let hexagon = |radius| polyline(ClusterLayout::hexagon(at, radius), true);
        drawing.circle("mark", at, r + 12.0 * k, None);
        match self.role {
            Some(Role::Leader) => {
                if self.is_violator {
                    drawing.path("violation-edge", &hexagon(r * 1.34), None);
                }
                drawing.path("body", &hexagon(r * 1.02), Some(6.0 * k));
            }
            Some(Role::Candidate | Role::PreCandidate) => {
                drawing.circle("body", at, (r - 5.0 * k).max(r / 2.0), None);
                drawing.circle("edge", at, r - 0.5 * k, Some(3.5 * k));
            }
            Some(Role::Follower) | None => drawing.circle("body", at, r, None),
        }
        if let Some(width) = self.ring_width {
            for class in ["track", "election-timer"] {
                drawing.circle(class, at, r + 6.5 * k, Some(width * k));
            }
        }
        self.draw_name(drawing, layout, at);
    }

    fn draw_name(self, drawing: &mut Drawing, layout: &ClusterLayout, at: Point) {
        let (k, name) = (layout.scale, format!("S{}", self.id));
        let Some(term) = self.term.filter(|_| layout.has_terms()) else {
            let size = (layout.radius * 0.8).clamp(11.0, (22.0 * k).max(16.0));
            return drawing.text(
                "name",
                at.offset(0.0, size * 0.36),
                size,
                Anchor::Middle,
                name,
            );
        };
        let (name_size, term_size) = ((21.0 * k).max(16.0), (12.0 * k).max(11.0));
        let lift = if layout.narrow { 2.0 } else { 3.0 };
        drawing.text(
            "name",
            at.offset(0.0, lift * k),
            name_size,
            Anchor::Middle,
            name,
        );
        let below = at.offset(0.0, 8.0 * k + term_size * 0.82);
        let term = t!("drawing-term", term);
        drawing.text("term", below, term_size, Anchor::Middle, term);
    }
}

/// Draws all servers.
pub(super) fn servers(
    world: &ScenarioWorld,
    layout: &ClusterLayout,
    options: &DrawOptions<'_>,
) -> Vec<super::SvgPart> {
    let columns = VisibleColumns::new(world, layout);
    let mentions = &Mentions::of(world);
    let draw = |host| {
        let drawer = ServerDrawer {
            world,
            host,
            layout,
            options,
            columns,
            mentions,
        };
        let id = host.id();
        super::SvgPart {
            key: format!("server-{id}"),
            class: drawer.class(),
            accessible_name: accessible_name(world, host, &drawer.role_label()),
            selection: selection::Selection::Server(id),
            hover_target: HoverTarget::server(lane_of(id)).to_string(),
            markup: drawer.draw(),
            motion: Motion::ElectionTimer(id),
        }
    };
    world.hosts().iter().map(draw).collect()
}

/// The context needed to draw one server.
struct ServerDrawer<'a> {
    world: &'a ScenarioWorld,
    host: &'a Host,
    layout: &'a ClusterLayout,
    options: &'a DrawOptions<'a>,
    columns: VisibleColumns,
    mentions: &'a Mentions,
}

/// Returns the status of each voter's vote for `host`, in the order of the configuration. The
/// result is empty unless `host` is a running candidate or pre-candidate whose votes are known.
pub fn votes(world: &ScenarioWorld, host: &Host) -> Vec<VoteStatus> {
    let node = host.node();
    let is_candidate = matches!(node.role(), Role::Candidate | Role::PreCandidate);
    if !is_candidate || !host.is_up() || !node.reports_votes() {
        return Vec::new();
    }
    let voters = node.configuration().voters().iter();
    let vote = |&voter: &ServerId| match node.votes().find(|(id, _)| *id == voter) {
        Some((_, true)) => VoteStatus::Received,
        Some((_, false)) => VoteStatus::Refused,
        // An external candidate's own vote is not a message.
        None if node.is_external() && voter == host.id() => VoteStatus::Received,
        None if is_vote_on_its_way(world, voter, host) => VoteStatus::InFlight,
        None => VoteStatus::Pending,
    };
    voters.map(vote).collect()
}

/// Returns whether `voter` has granted a vote in the current round of `candidate` that is waiting
/// for a disk write or is going to be delivered.
fn is_vote_on_its_way(world: &ScenarioWorld, voter: ServerId, candidate: &Host) -> bool {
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
                && match &in_flight.packet {
                    Packet::Raft(message) => is_vote(message),
                    Packet::External(message) => {
                        let (term, granted) = (node.term().0, true);
                        in_flight.id.servers() == Some((voter, id))
                            && message.info == MessageInfo::RequestVoteReply { term, granted }
                    }
                    _ => false,
                }
        })
}

impl ServerDrawer<'_> {
    fn shape(&self) -> ServerShape {
        let (id, node) = (self.host.id(), self.host.node());
        let is_timer_known = !node.is_external() || node.timer().is_some();
        let has_timers = self.shows(Details::TIMERS);
        let has_ring = self.host.is_up() && !self.is_leader() && has_timers && is_timer_known;
        let is_about_timers = self.options.topic == Some(CaptionTopic::ElectionTimer);
        ServerShape {
            id,
            term: node.reports_status().then(|| node.term()),
            role: self.host.is_up().then_some(self.role()),
            membership: effective_configuration(self.world)
                .map_or(MemberRole::Voter, |configuration| {
                    member_role(configuration, id)
                }),
            is_paused: self.host.is_paused(),
            is_violator: self.violation_label().is_some(),
            ring_width: has_ring.then_some(if is_about_timers { 6.0 } else { 3.0 }),
        }
    }

    /// Returns the CSS classes for the server's term, status and highlighting.
    fn class(&self) -> String {
        let id = self.host.id();
        let states = [
            (
                self.options.selection == selection::Selection::Server(id),
                " chosen",
            ),
            (self.mentions.servers.contains(&id), " named"),
            (self.options.invited.contains(&id), " invited"),
            (self.options.partition_side.contains(&id), " on-side"),
        ];
        super::with_states(self.shape().class(), &states)
    }

    fn shows(&self, detail: Details) -> bool {
        self.layout.details.contains(detail)
    }

    fn violation_label(&self) -> Option<&str> {
        let violators = self.options.violators.iter();
        let mut matching = violators.filter(|(id, _)| *id == self.host.id());
        matching.next().map(|(_, label)| label.as_str())
    }

    /// Returns the server's role, unless the picture hides roles.
    fn role(&self) -> Role {
        if !self.shows(Details::ROLES) {
            return Role::Follower;
        }
        self.host.node().role()
    }

    fn is_leader(&self) -> bool {
        self.host.is_up() && self.role() == Role::Leader
    }

    fn is_candidate(&self) -> bool {
        self.host.is_up() && matches!(self.role(), Role::Candidate | Role::PreCandidate)
    }

    /// Returns a short label for the server's role or status.
    fn role_label(&self) -> String {
        self.notable_role_label()
            .unwrap_or_else(|| t!("drawing-follower").to_owned())
    }

    /// Returns the role label, or `None` for a follower about which there is nothing else to say.
    fn notable_role_label(&self) -> Option<String> {
        let (host, node) = (self.host, self.host.node());
        if let Some(labels) = self.violation_label() {
            return Some(labels.to_owned());
        }
        if !self.host.is_up() {
            return Some(t!("cluster-down").to_owned());
        }
        if host.is_paused() {
            return Some(t!("drawing-paused").to_owned());
        }
        if !node.reports_status() || !self.shows(Details::ROLES) {
            return Some(String::new());
        }
        if is_regressed(self.world, host.id()) {
            return Some(t!("drawing-forgot").to_owned());
        }
        let membership = effective_configuration(self.world)
            .map_or(MemberRole::Voter, |configuration| {
                member_role(configuration, host.id())
            });
        let label = match (node.role(), node.voted_for(), membership) {
            (Role::Leader, ..) if node.transfer_target().is_some() => {
                t!("drawing-transferring").to_owned()
            }
            (Role::Leader, ..) => t!("drawing-leader").to_owned(),
            (Role::Candidate, ..) => t!("drawing-candidate").to_owned(),
            (Role::PreCandidate, ..) => t!("drawing-pre-candidate").to_owned(),
            (_, _, MemberRole::Learner) => t!("drawing-learner").to_owned(),
            (_, _, MemberRole::NonMember) => t!("drawing-outside").to_owned(),
            (_, Some(candidate), _) if node.leader().is_none() && candidate != host.id() => {
                t!("drawing-votes-for", candidate)
            }
            _ => return None,
        };
        Some(label)
    }

    /// Renders the server and its label as SVG.
    fn draw(&self) -> String {
        let mut drawing = Drawing::default();
        self.shape().draw(&mut drawing, self.layout);
        let needs_label = self.layout.labels_all()
            || self.is_leader()
            || self.options.selection == selection::Selection::Server(self.host.id())
            || self.violation_label().is_some();
        if let Some(rows) = &self.layout.rows {
            self.draw_row(&mut drawing, rows);
        } else if needs_label && self.layout.has_labels {
            self.draw_label(&mut drawing);
        }
        drawing.into_markup()
    }

    /// Draws the label: a line of text, the votes of a candidate, and the log.
    fn draw_label(&self, drawing: &mut Drawing) {
        let (layout, id) = (self.layout, self.host.id());
        let (at, side) = layout.server(id);
        let mut label = layout.label(id);
        let size = (14.5 * layout.scale).max(13.0);
        let is_beside = matches!(side, LabelSide::Left | LabelSide::Right);
        if !self.shows(Details::LOGS) {
            if self.shows(Details::VALUES) && self.host.is_up() {
                let at = Point {
                    x: label.text.x,
                    y: label.log.y + 0.8 * size,
                };
                drawing.text("role", at, size, label.anchor, self.value_label());
            }
        } else if self.host.node().reports_log() {
            self.draw_log(drawing, label.log);
        } else {
            label.text.y = match side {
                LabelSide::Left | LabelSide::Right => at.y + 0.35 * size,
                LabelSide::Above => at.y - layout.radius - 14.0,
                LabelSide::Below => at.y + layout.radius + 12.0 + size,
            };
        }
        let votes = if self.violation_label().is_none() && self.is_candidate() {
            votes(self.world, self.host)
        } else {
            Vec::new()
        };
        // Above and below a server there is room for only one line, which the votes take.
        let lift = if is_beside { 1.55 } else { 0.35 };
        draw_votes(
            drawing,
            layout,
            &votes,
            label.text.offset(0.0, -lift * size),
            label.anchor,
        );
        if is_beside || votes.is_empty() {
            self.draw_text(drawing, label, size);
        }
    }

    /// Draws the rest of the server's row: its log or value, the entries that it has overwritten,
    /// its role and its votes.
    fn draw_row(&self, drawing: &mut Drawing, rows: &Rows) {
        let (layout, cell) = (self.layout, rows.cell);
        let mut label = layout.label(self.host.id());
        let size = (14.5 * layout.scale).clamp(13.0, 17.0);
        let overwritten = self.columns.overwritten(self.world, self.host);
        if self.shows(Details::LOGS) && self.host.node().reports_log() {
            drawing.group("tail", |drawing| {
                cell.draw_log(drawing, label.log, &self.columns.log(self.host));
            });
        } else if self.shows(Details::VALUES) && self.host.is_up() {
            let at = label.log.offset(0.0, cell.height / 2.0 + 0.5 * size);
            drawing.text("value", at, 1.5 * size, Anchor::Start, self.value_label());
        }
        let is_about_progress = self.options.topic == Some(CaptionTopic::Progress);
        let is_contested = rows.has_text_below_log() && !overwritten.is_empty();
        if self.shows(Details::LOGS) && !(is_contested && is_about_progress) {
            self.draw_overwritten(drawing, rows, label.log, &overwritten);
        }
        if (is_contested && !is_about_progress) || !rows.has_room_for_text() {
            return;
        }
        if self.is_candidate() {
            // The votes go above the role if it is before the log, and otherwise after it.
            let is_before_log = label.text.x < label.log.x;
            let offset = if is_before_log {
                (0.0, -1.55 * size)
            } else {
                (6.0 * size, -0.35 * size)
            };
            let at = label.text.offset(offset.0, offset.1);
            draw_votes(
                drawing,
                layout,
                &votes(self.world, self.host),
                at,
                Anchor::Start,
            );
        }
        if is_about_progress && label.text.x < label.log.x {
            label.text.y += 0.5 * size;
        }
        self.draw_text(drawing, label, size);
    }

    /// Draws overwritten entries below the log at `log`, and says what they are if there is room.
    fn draw_overwritten(
        &self,
        drawing: &mut Drawing,
        rows: &Rows,
        log: Point,
        entries: &[(u64, EntryView)],
    ) {
        let (cell, height) = (rows.cell, rows.overwritten_height());
        let corner = |column: u64| log.offset(column as f64 * cell.pitch, cell.height + 3.0);
        for (column, entry) in entries {
            cell.draw_overwritten(drawing, corner(*column), height, entry);
        }
        let size = (14.5 * self.layout.scale).clamp(11.0, 15.0);
        let word = t!("drawing-overwritten");
        if let Some(&(first, _)) = entries.first()
            && first as f64 * cell.pitch >= text_width(word, size) * 1.15 + 8.0
        {
            let at = corner(first).offset(-8.0, height / 2.0 + 0.35 * size);
            drawing.text("role is-strong", at, size, Anchor::End, word);
        }
    }

    /// Draws the role, or the values or replication progress if the caption is about them.
    fn draw_text(&self, drawing: &mut Drawing, label: LabelPosition, size: f64) {
        let (mut at, anchor) = (label.text, label.anchor);
        let is_up = self.host.is_up();
        let has_value_line = self.shows(Details::VALUES) && !self.shows(Details::LOGS);
        if self.options.topic == Some(CaptionTopic::Values) && is_up && !has_value_line {
            let fits = |all: &String| text_width(all, size) <= self.layout.log_tail_width();
            let values = self.all_values().filter(fits);
            let values = values.unwrap_or_else(|| self.value_label());
            return drawing.text("value", at, size, anchor, values);
        }
        if self.options.topic == Some(CaptionTopic::Progress)
            && let Some(leader) = self.world.leader().and_then(|id| self.world.host(id))
            && let Some(progress) = leader.node().follower(self.host.id())
            && let Some(next) = leader.node().next_index(progress.id)
        {
            let (next, matched) = (next.0, progress.match_index.0);
            return self.draw_progress(drawing, label, size, (next, matched));
        }
        let class = if self.violation_label().is_some() {
            "role is-wrong"
        } else if self.is_leader() || self.is_candidate() {
            "role is-strong"
        } else {
            "role"
        };
        // Labels above and below are short of space, so they omit the most common role.
        let role = match self.notable_role_label() {
            Some(role) => role,
            None if anchor == Anchor::Middle || self.has_text_below_log() => return,
            None => t!("drawing-follower").to_owned(),
        };
        if role.is_empty() {
            return;
        }
        let available_width = match anchor {
            Anchor::Start => self.layout.viewport.width - at.x,
            Anchor::End => at.x,
            Anchor::Middle => self.layout.viewport.width,
        };
        let width = role.chars().count() as f64 * 0.56 * size;
        let fits = width <= available_width - 8.0;
        if fits && anchor == Anchor::Middle && self.violation_label().is_some() {
            // The label is bold, and so wider than the estimate.
            let margin = (0.55 * width + 4.0).min(available_width / 2.0);
            at.x = at.x.min(available_width - margin).max(margin);
        }
        let split = split_in_half(&role).filter(|_| !fits);
        if let Some((above, _)) = split {
            drawing.text(class, at.offset(0.0, -1.15 * size), size, anchor, above);
        }
        drawing.text(
            class,
            at,
            size,
            anchor,
            split.map_or(&*role, |(_, rest)| rest),
        );
    }

    fn has_text_below_log(&self) -> bool {
        let rows = self.layout.rows.as_ref();
        rows.is_some_and(Rows::has_text_below_log)
    }

    /// Draws the leader's `nextIndex` and `matchIndex` for this server. Above and below a server,
    /// they share one abbreviated line.
    fn draw_progress(
        &self,
        drawing: &mut Drawing,
        label: LabelPosition,
        size: f64,
        (next, matched): (u64, u64),
    ) {
        let (mut at, anchor) = (label.text, label.anchor);
        if self.layout.rows.is_some() && at.x >= label.log.x {
            let text = format!("nextIndex {next}, matchIndex {matched}");
            return drawing.text("value", at, size - 1.0, anchor, text);
        }
        if anchor == Anchor::Middle {
            let text = format!("next {next}, match {matched}");
            let margin = text_width(&text, size) / 2.0;
            at.x = at.x.min(self.layout.viewport.width - margin).max(margin);
            return drawing.text("value", at, size, anchor, text);
        }
        // Between a server and its row of cells, the width is fixed.
        let size = if self.layout.is_in_rows() {
            size.min(14.0)
        } else {
            size
        };
        let above = at.offset(0.0, -1.15 * size);
        drawing.text("value", above, size, anchor, format!("nextIndex {next}"));
        drawing.text("value", at, size, anchor, format!("matchIndex {matched}"));
    }

    /// Draws the tail of the log and its indexes, which are the same for every server.
    fn draw_log(&self, drawing: &mut Drawing, from: Point) {
        let (style, columns) = (self.layout.cell_style(), self.columns);
        let height = style.height + self.layout.index_height();
        drawing.group("tail", |drawing| {
            if columns.has_indexes {
                let named = self.mentions.indexes.iter();
                for column in named.filter_map(|&index| columns.column_of(self.host, index)) {
                    let corner = from.offset(column as f64 * style.pitch - 2.0, -3.0);
                    drawing.rectangle("named", corner, (style.width + 4.0, height + 6.0), 5.0);
                }
                let baseline = from.offset(0.0, height - 1.0);
                style.draw_indexes(drawing, baseline, columns.first, columns.count);
            }
            style.draw_log(drawing, from, &columns.log(self.host));
        });
    }

    /// Formats the whole state machine, such as `x=3 y=2`, if it has two to four keys.
    fn all_values(&self) -> Option<String> {
        let values = self.host.store().values().take(5);
        let values: Vec<String> = values
            .map(|(key, value)| format!("{key}={value}"))
            .collect();
        (2..=4).contains(&values.len()).then(|| values.join(" "))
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
            Some(value) => t!("drawing-value-is", key, value = markup::shorten(value, 12)),
            None => t!("drawing-no-value", key),
        }
    }
}

/// Returns the accessible name of a server: its role, term and status, and the last and committed
/// indexes of its log, as far as they are known.
fn accessible_name(world: &ScenarioWorld, host: &Host, status: &str) -> String {
    let (server, node) = (host.id(), host.node());
    let (role, term) = (role_in_cluster(world, host), node.term());
    // The status may begin with the role.
    let rest = status.strip_prefix(role).unwrap_or(status);
    let rest = rest.trim_start_matches(", ");
    let status = if rest.is_empty() { "" } else { ", " }.to_owned() + rest;
    let (last, committed) = (node.log().last().index, host.committed());
    if node.reports_log() {
        t!(
            "cluster-server",
            server,
            role,
            term,
            status,
            last,
            committed
        )
    } else if node.reports_status() {
        t!("external-server", server, role, term, status)
    } else {
        t!("event-one-server", server) + &status
    }
}
