//! Composes and draws the status line above a server's log.
//!
//! The line states the role and the faults. While the server has a label, such as "refuses: S2’s log
//! is behind", the label takes the place of the line, so that two labels can never collide.

use raftworks_scenario::analysis::faults::{ActiveFault, ServerFault};
use raftworks_scenario::{CaptionTopic, Details, ScenarioWorld};
use raftworks_sim::{Address, Configuration, DiskState, Host, Role, ServerId, Term};

use super::context::{Context, match_and_next};
use super::geometry::{RoundedBox, point};
use super::layout::Layout;
use super::server::{Badge, MIN_RADIUS_FOR_TERM};
use super::text::{self, TextBox};
use super::{SvgPart, classes};
use crate::describe::{Tone, cell_text, one_way_cuts, role_name};
use crate::markup::shorten;
use crate::markup::svg::{Anchor, Drawing};
use crate::markup::term_colors::term_class;
use crate::panels::members::{MemberRole, effective_configuration, member_role};
use crate::t;

/// Maximum number of characters shown of a value.
const MAX_VALUE_CHARS: usize = 12;
/// The most keys of a state machine that is shown as a whole.
const MAX_KEYS: usize = 3;

/// The facts about a server that the picture shows.
pub(super) struct Status {
    /// The role, or `None` if the server is down. Everyone is a follower while roles are hidden.
    pub(super) role: Option<Role>,
    /// The term, unless it is hidden or unknown.
    pub(super) term: Option<Term>,
    pub(super) membership: MemberRole,
    pub(super) joint: Option<JointRole>,
    pub(super) faults: Vec<(Badge, &'static str)>,
    /// The effect of a stuck disk or a one-way cut on the server.
    hindrance: Option<String>,
    /// The role in words. Empty if it is hidden or unknown.
    role_text: &'static str,
    /// A candidate's votes, or a leader's transfer.
    activity: Option<String>,
}

/// The sets of voters that a server belongs to in a joint configuration (§6): old, new or both.
#[derive(Clone, Copy)]
pub(super) struct JointRole {
    /// The short form, for the plate below the server.
    pub(super) tag: &'static str,
    /// The long form, for the status line and screen readers.
    words: &'static str,
}

impl Status {
    pub(super) fn new(cx: &Context<'_>, host: &Host, faults: &[ActiveFault]) -> Status {
        let id = host.id();
        let node = host.node();
        let configuration = configuration_for(cx.world, host);
        let membership =
            configuration.map_or(MemberRole::Voter, |members| member_role(members, id));

        let has_role = cx.shows(Details::ROLES) && node.reports_status();
        let role = if has_role {
            node.role()
        } else {
            Role::Follower
        };
        let role_text = match (role, membership) {
            _ if !host.is_up() => t!("cluster-down"),
            _ if !has_role => "",
            (Role::Follower, MemberRole::Learner) => t!("label-learner"),
            (Role::Follower, MemberRole::NonMember) => t!("drawing-outside"),
            _ => role_name(role),
        };

        Status {
            role: host.is_up().then_some(role),
            term: (node.reports_status() && cx.shows(Details::TERMS)).then_some(node.term()),
            membership,
            joint: configuration.and_then(|configuration| joint_role(configuration, id)),
            faults: marked_faults(host, faults),
            hindrance: hindrance(cx.world, host),
            role_text,
            activity: if has_role { activity(cx, host) } else { None },
        }
    }

    /// Returns the server's name for screen readers, with as much as is known about it.
    pub(super) fn accessible_name(&self, cx: &Context<'_>, host: &Host) -> String {
        let server = host.id();
        let node = host.node();
        let name = if node.reports_status() {
            t!("cluster-server", server, term = node.term())
        } else {
            format!("S{server}")
        };
        let log = t!(
            "cluster-indexes",
            last = node.log().last().index,
            committed = host.committed()
        );

        let mut facts = vec![&*name, self.role_text];
        facts.extend(self.activity.as_deref());
        facts.extend(self.joint.map(|joint| joint.words));
        facts.extend(self.faults.iter().map(|(_, words)| words));
        facts.extend(self.hindrance.as_deref());
        facts.extend(
            cx.violation_label(server)
                .filter(|label| *label != self.role_text),
        );
        facts.extend(node.reports_log().then_some(&*log));
        list(facts)
    }
}

/// Returns the configuration that decides how `host` is drawn. Rival leaders can disagree about the
/// members, so the leader of the server's own term takes precedence.
fn configuration_for<'a>(world: &'a ScenarioWorld, host: &Host) -> Option<&'a Configuration> {
    world
        .hosts()
        .iter()
        .filter(|other| other.is_leader() && other.node().term() == host.node().term())
        .map(|leader| leader.node().configuration())
        .find(|configuration| configuration.contains(host.id()))
        .or_else(|| effective_configuration(world))
}

/// Joins the phrases that are not empty with commas.
pub(super) fn list(mut phrases: Vec<&str>) -> String {
    phrases.retain(|phrase| !phrase.is_empty());
    phrases.join(", ")
}

fn joint_role(configuration: &Configuration, id: ServerId) -> Option<JointRole> {
    let is_old = configuration.outgoing()?.voters().contains(&id);
    let is_new = configuration.members()?.voters().contains(&id);
    let (tag, words) = match (is_old, is_new) {
        (true, true) => (t!("drawing-tag-both"), t!("drawing-in-both")),
        (true, false) => (t!("drawing-tag-old"), t!("drawing-in-old")),
        (false, true) => (t!("drawing-tag-new"), t!("drawing-in-new")),
        (false, false) => return None,
    };
    Some(JointRole { tag, words })
}

/// Describes a leader's transfer, or the votes that a candidate has collected.
fn activity(cx: &Context<'_>, host: &Host) -> Option<String> {
    if !host.is_up() {
        return None;
    }

    let node = host.node();
    if let Some(server) = node.transfer_target() {
        return Some(t!("drawing-transferring", server));
    }
    if !matches!(node.role(), Role::Candidate | Role::PreCandidate) || !node.reports_votes() {
        return None;
    }

    // An external candidate's own vote is not a message.
    let has_granted = |&&voter: &&ServerId| {
        node.votes().any(|vote| vote == (voter, true)) || (node.is_external() && voter == host.id())
    };
    let electorate = node.configuration().voters();
    let votes = electorate.iter().filter(has_granted).count();
    let voters = electorate.len();

    // A joint configuration has two quorums, and an external server or one with a disabled rule may
    // count differently.
    let has_known_quorum = !node.configuration().is_joint()
        && !node.is_external()
        && cx.world.ever_disabled_rules().is_empty();
    // A term of two digits leaves a narrow lane room only for the shorter wording.
    let has_room = !cx.layout.is_narrow() || node.term() < Term(10);

    Some(match node.role() {
        // A candidate has voted for itself, but counts that vote only once it is durable.
        Role::Candidate if votes == 0 => return None,
        Role::PreCandidate => t!("drawing-pre-votes", votes, voters),
        _ if has_known_quorum && has_room => {
            let needed = node.configuration().members()?.quorums().election;
            t!("drawing-votes-needed", count = votes, needed)
        }
        _ => t!("drawing-votes", votes, voters),
    })
}

/// Describes what a one-way cut or a stuck disk keeps a running server from doing.
fn hindrance(world: &ScenarioWorld, host: &Host) -> Option<String> {
    if !host.is_up() {
        return None;
    }

    let mut peers = one_way_cuts(world, host.id());
    if let Some(peer) = peers.next() {
        return Some(match peers.count() {
            0 => t!("drawing-cannot-send", peer),
            others => t!("drawing-cannot-send.several", count = others + 1),
        });
    }

    if host.disk().state() != DiskState::Stuck || host.node().is_external() {
        return None;
    }
    let waiting = host.node().log().get(host.node().stable_index().next())?;
    let entry = cell_text(world, waiting);
    (waiting.command().is_some() && !entry.is_empty()).then(|| t!("drawing-not-stored", entry))
}

/// Returns the faults of `host` that its shape and role do not show.
fn marked_faults(host: &Host, faults: &[ActiveFault]) -> Vec<(Badge, &'static str)> {
    // `faults` covers only members, but any server can be paused.
    let mut marks = Vec::new();
    if host.is_paused() {
        marks.push((Badge::Paused, t!("drawing-paused")));
    }

    for fault in faults {
        if let ActiveFault::Servers(fault, servers) = fault
            && servers.contains(&host.id())
        {
            marks.push(match fault {
                ServerFault::Down | ServerFault::Paused | ServerFault::Removed => continue,
                ServerFault::DiskStuck => (Badge::Disk, t!("drawing-disk-stuck")),
                ServerFault::DiskFull => (Badge::Disk, t!("drawing-disk-full")),
                ServerFault::DiskFailed => (Badge::Disk, t!("drawing-disk-faulty")),
                ServerFault::DiskSlow => (Badge::Disk, t!("drawing-disk-slow")),
                ServerFault::DiskLying => (Badge::Disk, t!("drawing-disk-lying")),
                ServerFault::Regressed => (Badge::Disk, t!("drawing-forgot")),
                ServerFault::LogFull => (Badge::Other, t!("drawing-log-full")),
                ServerFault::Slow => (Badge::Other, t!("drawing-slow")),
                // At the normal rate, a clock is faulty only because it has been set back.
                ServerFault::Clock => match host.clock().rate_permille() {
                    ..1_000 => (Badge::Clock, t!("drawing-clock-slow")),
                    1_000 => (Badge::Clock, t!("drawing-clock-set-back")),
                    _ => (Badge::Clock, t!("drawing-clock-fast")),
                },
            });
        }
    }
    marks
}

/// The contents of the line.
#[derive(Clone, PartialEq, Debug)]
enum Line {
    /// The role, and after it a fact that is emphasized.
    Role {
        role: String,
        fact: String,
        is_leader: bool,
    },
    /// A label on a plate, whose colors `class` gives.
    Label {
        text: String,
        class: String,
        is_round: bool,
    },
}

/// The text in a server's lane.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct StatusView {
    id: ServerId,
    line: Line,
    /// Whether a label or a leader's progress has taken the place of the role and the term.
    pub(super) displaces_term: bool,
    /// The state machine's value, if it takes the place of the log.
    value: Option<StoreText>,
    has_log: bool,
}

/// A description of a server's state machine.
#[derive(Clone, PartialEq, Debug)]
struct StoreText {
    text: String,
    /// Whether the text reads as an assignment, rather than as a note that a key is not set.
    is_assignment: bool,
}

impl StatusView {
    pub(super) fn new(cx: &Context<'_>, host: &Host, status: &Status) -> StatusView {
        let has_log = cx.shows_logs();
        let is_about_values = cx.is_about(CaptionTopic::Values);
        let has_value = (cx.shows(Details::VALUES) || is_about_values) && host.is_up();
        let store = has_value.then(|| store_text(cx.world, host));

        // A lane without a log has room for the value. Otherwise the value goes into this line,
        // unless the caption is about terms and the server is too small to show its own.
        let is_about_term =
            cx.is_about(CaptionTopic::Terms) && cx.layout.radius < MIN_RADIUS_FOR_TERM;
        let (value, fact) = if !has_log && cx.layout.ring.is_none() {
            (store, None)
        } else if is_about_term {
            (None, None)
        } else {
            (None, store.map(|store| store.text))
        };

        let progress = progress(cx, host);
        let has_marks = progress.is_some() && cx.selected_leader().is_some();
        let is_topic = is_about_term
            || (progress.is_some() && cx.is_about(CaptionTopic::Progress))
            || (is_about_values && fact.is_some());

        let line = label_line(cx, host, is_topic)
            .unwrap_or_else(|| role_line(cx.layout, status, progress.or(fact).as_deref()));
        StatusView {
            id: host.id(),
            displaces_term: has_marks || matches!(line, Line::Label { .. }),
            line,
            value,
            has_log,
        }
    }

    /// Draws the text, with the middle of its row at height 0.
    pub(super) fn draw(&self, layout: &Layout) -> SvgPart {
        let mut line = self.text_box(layout);
        let mut drawing = Drawing::default();
        let class = match &self.line {
            Line::Role {
                role,
                fact,
                is_leader,
            } => {
                self.draw_role(&mut drawing, line, role, fact, *is_leader);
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
            layout.logs_left - 8.0
        } else {
            layout.width - layout.margin - 2.0
        };
        TextBox::new(Anchor::Start, at, layout.font, right - layout.status_left)
    }

    fn draw_role(
        &self,
        drawing: &mut Drawing,
        mut line: TextBox,
        role: &str,
        fact: &str,
        is_leader: bool,
    ) {
        let name = format!("S{}", self.id);
        let fits = |words: &str| text::width(words, line.size) <= line.max_width + 4.0;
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
            if words.is_empty() || line.max_width < 1.5 * line.size {
                continue;
            }

            let width = text::width(words, line.size).min(line.max_width);
            TextBox {
                max_width: width,
                ..line
            }
            .draw(drawing, class, words);

            line.at.x += width + 0.3 * line.size;
            line.max_width -= width + 0.3 * line.size;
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
        let padding = if layout.is_narrow() { 0.8 } else { 1.1 } * line.size;
        let named = format!("S{} {label}", self.id);
        let has_room =
            !layout.is_narrow() && text::width(&named, line.size) + padding <= line.max_width;
        let words = if has_room || layout.ring.is_some() {
            &named
        } else {
            label
        };

        let width = (text::width(words, line.size) + padding).min(line.max_width);
        let radius = if is_round { line.size } else { 3.0 };
        let plate = RoundedBox::new(
            line.at.offset(width / 2.0 - 1.0, 0.0),
            width,
            layout.label_height(),
            radius,
        );
        plate.draw(drawing, "plate");
        TextBox::centered(plate.center, line.size, width - 0.7 * line.size).draw(
            drawing,
            "words decision",
            words,
        );
    }
}

fn draw_value(drawing: &mut Drawing, layout: &Layout, value: &StoreText) {
    let (class, ems) = if value.is_assignment {
        ("value", 1.6)
    } else {
        ("note", 1.2)
    };
    let size = (ems * layout.font).min(0.85 * layout.cell_height);

    let (_, cells_y) = layout.row_lines();
    let at = point(layout.logs_left, cells_y);
    TextBox::new(Anchor::Start, at, size, layout.logs_width()).draw(drawing, class, &value.text);
}

/// Returns the label of a server, if it has one. `is_topic` says that the label would hide a fact
/// that the caption is about.
fn label_line(cx: &Context<'_>, host: &Host, is_topic: bool) -> Option<Line> {
    if let Some(text) = cx.violation_label(host.id()) {
        return Some(Line::Label {
            text: text.to_owned(),
            class: "status-line is-wrong".to_owned(),
            is_round: false,
        });
    }

    let shown = cx.label(Address::Server(host.id()))?;
    if is_topic && !cx.viewport.is_playing {
        return None;
    }

    let hides_log = cx.layout.ring.is_some() && cx.layout.is_narrow();
    let hides_votes = host.is_up() && host.node().role() == Role::Candidate;
    if !shown.is_prominent && (is_topic || hides_log || hides_votes) {
        return None;
    }

    // A pause would keep an old label forever, although the caption has moved on.
    if !shown.is_prominent && !cx.viewport.is_playing && cx.world.caption().is_some() {
        return None;
    }

    let is_round = shown.label.tone != Tone::Refusal;
    let look = match (shown.is_prominent, is_round) {
        (false, _) => "is-read",
        (true, true) => "request",
        (true, false) => "refusal",
    };
    let class = classes(
        &["status-line", &term_class(cx.color(shown.label.term)), look],
        &[],
    );
    Some(Line::Label {
        text: shown.label.text.clone(),
        class,
        is_round,
    })
}

/// Returns the line of a server without a label: its role, and `fact` followed by its faults.
fn role_line(layout: &Layout, status: &Status, fact: Option<&str>) -> Line {
    let faults = status
        .faults
        .iter()
        .map(|(_, words)| *words)
        .chain(status.hindrance.as_deref());
    let facts = list(fact.into_iter().chain(faults).collect());

    // A small server has no room for its term.
    let needs_term = layout.radius < MIN_RADIUS_FOR_TERM && status.role.is_some();
    let term = match status.term {
        Some(term) if needs_term => Some(t!("drawing-term", term)),
        _ => None,
    };
    let joint = match status.joint {
        Some(joint) if !layout.is_narrow() => Some(joint.words),
        _ => None,
    };

    // The line has room for one detail, and only if it has no facts.
    let detail = if facts.is_empty() {
        status
            .activity
            .as_deref()
            .or(joint)
            .or(term.as_deref())
            .unwrap_or_default()
    } else {
        ""
    };

    // The votes imply the role, which leaves room for the term.
    let shows_votes =
        status.role == Some(Role::Candidate) && status.activity.is_some() && facts.is_empty();
    let role = match term.as_deref() {
        Some(term) if shows_votes => term,
        _ => status.role_text,
    };

    Line::Role {
        role: list(vec![role, detail]),
        fact: facts,
        is_leader: status.role == Some(Role::Leader),
    }
}

/// Formats a leader's `nextIndex` and `matchIndex` for a server, if that leader is selected or the
/// caption is about them.
fn progress(cx: &Context<'_>, host: &Host) -> Option<String> {
    let id = host.id();

    // This wording doubles as the key to the marks on the log.
    if let Some(leader) = cx.selected_leader() {
        // A narrow lane has room for one fact, and "down" or a rival's role matters more.
        if cx.layout.is_narrow() && (!host.is_up() || host.is_leader()) {
            return None;
        }
        let (matched, next) = match_and_next(leader, id)?;
        if cx.layout.is_narrow() || cx.layout.ring.is_some() {
            return Some(t!("drawing-marks-short", matched, next));
        }
        return Some(t!("drawing-marks", matched, next));
    }

    if !cx.is_about(CaptionTopic::Progress) {
        return None;
    }
    let (matched, next) = match_and_next(cx.world.host(cx.world.leader()?)?, id)?;
    if cx.layout.is_narrow() {
        return Some(t!("drawing-progress-short", next, matched));
    }
    Some(t!("drawing-progress", next, matched))
}

/// Formats a small state machine as a whole, such as `x=3 y=2`. Of any other, formats the key that
/// clients used most recently.
fn store_text(world: &ScenarioWorld, host: &Host) -> StoreText {
    let store = host.store();
    let pairs: Vec<String> = store
        .values()
        .take(MAX_KEYS + 1)
        .map(|(key, value)| format!("{key}={value}"))
        .collect();
    if (2..=MAX_KEYS).contains(&pairs.len()) {
        return StoreText {
            text: pairs.join(" "),
            is_assignment: true,
        };
    }

    let latest_request = world
        .clients()
        .iter()
        .filter_map(|client| match client.current() {
            Some(operation) => Some(&operation.invocation),
            None => client.last_completed().map(|(invocation, _)| invocation),
        })
        .max_by_key(|request| request.sequence());
    let key = match (latest_request, store.values().next()) {
        (Some(request), _) => request.key(),
        (None, Some((key, _))) => key,
        // Nothing has been requested or stored, so there is no key to name.
        (None, None) => {
            return StoreText {
                text: String::new(),
                is_assignment: false,
            };
        }
    };

    match store.get(key) {
        Some(value) => StoreText {
            text: t!(
                "drawing-value-is",
                key,
                value = shorten(value, MAX_VALUE_CHARS)
            ),
            is_assignment: true,
        },
        None => StoreText {
            text: t!("drawing-no-value", key),
            // A quoted key may itself look like an assignment.
            is_assignment: key.contains('='),
        },
    }
}
