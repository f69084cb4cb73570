//! Draws a server in the cluster view.
//!
//! The shape shows the role, the colour and number show the term, and a draining ring shows the
//! election timeout. A label beside the server shows its log, votes or stored value, depending on
//! the caption's topic.

use raftworks_sim::{Host, Index, Payload, Role, ServerId, World};

use super::layout::{Layout, Side};
use super::svg::{Anchor, Drawing, Point, halves, path_through};
use super::{Look, Moves, Topic};
use crate::diagram::lane_of;
use crate::pointed::Pointed;
use crate::settings::{Part, governing, part, regressed};
use crate::t;
use crate::term_class;
use crate::words;

/// The status of one voter's vote for a candidate.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Vote {
    /// The candidate has received the vote.
    Held,
    /// The voter has granted the vote, but the candidate has not received it.
    Travelling,
    /// The candidate has received a refusal.
    Refused,
    /// The voter has not granted the vote, and no refusal has arrived.
    Open,
}

impl Vote {
    fn class(self) -> &'static str {
        match self {
            Vote::Held => "pip held",
            Vote::Travelling => "pip sent",
            Vote::Refused => "pip refused",
            Vote::Open => "pip",
        }
    }
}

/// Draws all servers.
pub(super) fn servers(world: &World, layout: &Layout, look: &Look<'_>) -> Vec<super::Part> {
    let lasts = world.hosts().iter();
    let last = lasts.map(|host| host.node().log().last().index.0).max();
    let one = |host| {
        let shown = Shown {
            world,
            host,
            layout,
            look,
            last: last.unwrap_or(0),
        };
        let (id, core) = (host.id(), host.node());
        let log = (core.log().last().index, host.committed());
        super::Part {
            key: format!("server-{id}"),
            class: shown.class(),
            name: words::server_name(id, (core.role(), core.term()), &shown.role(), log),
            selection: crate::Selection::Server(id),
            of: Pointed::lane(lane_of(id)).to_string(),
            inside: shown.draw(),
            moves: Moves::Patience(id),
        }
    };
    world.hosts().iter().map(one).collect()
}

/// The context needed to draw one server.
struct Shown<'a> {
    world: &'a World,
    host: &'a Host,
    layout: &'a Layout,
    look: &'a Look<'a>,
    /// Highest last index among all logs, so that every log tail shows the same range of indexes.
    last: u64,
}

/// Returns the status of each voter's vote for `host`, in the order of the configuration. The
/// result is empty unless `host` is a running candidate or pre-candidate.
pub fn votes(world: &World, host: &Host) -> Vec<Vote> {
    let core = host.node();
    if !matches!(core.role(), Role::Candidate | Role::PreCandidate) || !host.is_up() {
        return Vec::new();
    }
    let voters = core.configuration().voters().iter();
    let vote = |&voter: &ServerId| match core.votes().find(|(id, _)| *id == voter) {
        Some((_, true)) => Vote::Held,
        Some((_, false)) => Vote::Refused,
        None if vote_travels(world, voter, host) => Vote::Travelling,
        None => Vote::Open,
    };
    voters.map(vote).collect()
}

/// Returns whether `voter` has voted for `candidate` in the candidate's term. If the candidate has
/// not counted the vote, it is still being persisted, in flight or lost.
fn vote_travels(world: &World, voter: ServerId, candidate: &Host) -> bool {
    world.host(voter).is_some_and(|host| {
        let server = host.node();
        let is_same_term = server.term() == candidate.node().term();
        host.is_up() && is_same_term && server.voted_for() == Some(candidate.id())
    })
}

impl Shown<'_> {
    /// Returns the CSS classes for the server's term, status and highlighting.
    fn class(&self) -> String {
        let (host, id) = (self.host, self.host.id());
        let mut class = ["server ", &term_class(host.node().term())].concat();
        let part = governing(self.world).map_or(Part::Voter, |it| part(it, id));
        let chosen = self.look.selection == crate::Selection::Server(id);
        let states = [
            (!self.is_up(), " down"),
            (host.is_paused(), " paused"),
            (part == Part::Learner, " learner"),
            (part == Part::Witness, " witness"),
            (part == Part::Outside, " outside"),
            (chosen, " chosen"),
            (self.look.invited.contains(&id), " invited"),
            (self.look.side.contains(&id), " on-side"),
            (self.is_wrong().is_some(), " wrong"),
        ];
        for (_, name) in states.into_iter().filter(|(so, _)| *so) {
            class.push_str(name);
        }
        class
    }

    fn is_wrong(&self) -> Option<&str> {
        let wrong = self.look.wrong.iter();
        let mut mine = wrong.filter(|(id, _)| *id == self.host.id());
        mine.next().map(|(_, labels)| labels.as_str())
    }

    /// Returns whether the server is up, taking the what-if overlay into account.
    fn is_up(&self) -> bool {
        let imagined = self.look.what_if;
        imagined.map_or(self.host.is_up(), |it| !it.off.contains(&self.host.id()))
    }

    fn leads(&self) -> bool {
        self.is_up() && self.host.node().role() == Role::Leader
    }

    fn asks_for_votes(&self) -> bool {
        let role = self.host.node().role();
        self.is_up() && matches!(role, Role::Candidate | Role::PreCandidate)
    }

    /// Returns a short label for the server's role or status.
    fn role(&self) -> String {
        let (host, core) = (self.host, self.host.node());
        if let Some(labels) = self.is_wrong() {
            return labels.to_owned();
        }
        if let Some(imagined) = self.look.what_if {
            let mut labels = imagined.labels.iter();
            let labels = labels.find(|(id, _)| *id == host.id());
            return labels.map_or(String::new(), |(_, labels)| labels.clone());
        }
        if !self.is_up() {
            return t!("picture-crashed").to_owned();
        }
        if host.is_paused() {
            return t!("picture-paused").to_owned();
        }
        if regressed(self.world, host.id()) {
            return t!("picture-forgot").to_owned();
        }
        let part = governing(self.world).map_or(Part::Voter, |it| part(it, host.id()));
        match (core.role(), core.voted_for(), part) {
            (Role::Leader, ..) if core.transfer_target().is_some() => {
                t!("picture-transferring").to_owned()
            }
            (Role::Leader, ..) => t!("picture-leader").to_owned(),
            (Role::Candidate, ..) => t!("picture-candidate").to_owned(),
            (Role::PreCandidate, ..) => t!("picture-pre-candidate").to_owned(),
            (_, _, Part::Learner) => t!("picture-learner").to_owned(),
            (_, _, Part::Outside) => t!("picture-outside").to_owned(),
            (_, _, Part::Witness) => t!("picture-witness").to_owned(),
            (_, Some(candidate), _) if core.leader().is_none() && candidate != host.id() => {
                t!("picture-votes-for", candidate)
            }
            _ => t!("picture-follower").to_owned(),
        }
    }

    /// Renders the server and its label as SVG.
    fn draw(&self) -> String {
        let mut drawing = Drawing::default();
        let (at, side) = self.layout.server(self.host.id());
        self.body(&mut drawing, at);
        let matters = self.layout.labels_all()
            || self.leads()
            || self.look.selection == crate::Selection::Server(self.host.id())
            || self.is_wrong().is_some();
        if matters && self.layout.has_labels {
            self.beside(&mut drawing, at, side);
        }
        drawing.into_text()
    }

    fn body(&self, drawing: &mut Drawing, at: Point) {
        let (k, r) = (self.layout.scale, self.layout.radius);
        drawing.circle("mark", at, r + 12.0 * k, None);
        if self.is_wrong().is_some() && self.leads() {
            let edge = path_through(Layout::hexagon(at, r * 1.34), true);
            drawing.path("harm", &edge, None);
        }
        if self.leads() {
            let shape = path_through(Layout::hexagon(at, r * 1.02), true);
            drawing.path("body", &shape, Some(6.0 * k));
        } else if self.asks_for_votes() {
            drawing.circle("body", at, r - 5.0 * k, None);
            drawing.circle("edge", at, r - 0.5 * k, Some(3.5 * k));
        } else {
            drawing.circle("body", at, r, None);
        }
        if self.is_up() && !self.leads() && self.look.what_if.is_none() {
            let thick = if self.look.about == Some(Topic::Patience) {
                6.0 * k
            } else {
                3.0 * k
            };
            let ring = r + 6.5 * k;
            drawing.circle("track", at, ring, Some(thick));
            drawing.circle("patience", at, ring, Some(thick));
        }
        let id = self.host.id();
        if self.layout.has_terms() {
            let small = (12.0 * k).max(11.0);
            let name = (21.0 * k).max(16.0);
            let lift = if self.layout.narrow { 2.0 } else { 3.0 };
            let term = t!("picture-term", term = self.host.node().term());
            drawing.text(
                "name",
                at.plus(0.0, lift * k),
                name,
                Anchor::Middle,
                format_args!("S{id}"),
            );
            let below = at.plus(0.0, 8.0 * k + small * 0.82);
            drawing.text("term", below, small, Anchor::Middle, term);
        } else {
            let size = (r * 0.8).clamp(11.0, 16.0);
            drawing.text(
                "name",
                at.plus(0.0, size * 0.36),
                size,
                Anchor::Middle,
                format_args!("S{id}"),
            );
        }
    }

    /// Draws the label: a line of text, and a row of votes or log cells.
    fn beside(&self, drawing: &mut Drawing, at: Point, side: Side) {
        let (layout, k) = (self.layout, self.layout.scale);
        let (high, tail) = (layout.cell_height(), layout.tail());
        let size = (14.5 * k).max(13.0);
        let about = self.look.about;
        let (is_up, leads) = (self.is_up(), self.leads());
        let votes = if about == Some(Topic::Votes) || about.is_none() {
            votes(self.world, self.host)
        } else {
            Vec::new()
        };
        let in_lab = self.look.what_if.is_some();
        let rings_only = about == Some(Topic::Patience) && is_up && !in_lab;
        let has_log = about != Some(Topic::Patience);
        let has_second = !in_lab && (!votes.is_empty() || has_log);
        let class = if self.is_wrong().is_some() {
            "role is-wrong"
        } else if (in_lab && is_up) || leads || self.asks_for_votes() {
            "role is-strong"
        } else {
            "role"
        };
        let x = at.x + layout.lean(at);
        // Position and anchor of the text, and left and top edges of the row.
        let (line, anchor, from, top) = match side {
            Side::Right | Side::Left => {
                let out = if side == Side::Right { 1.0 } else { -1.0 };
                let edge = at.x + out * layout.off();
                let (anchor, from) = if side == Side::Right {
                    (Anchor::Start, edge)
                } else {
                    (Anchor::End, edge - tail)
                };
                let lift = if has_second { -8.0 * k } else { 5.0 * k };
                let line = Point {
                    x: edge,
                    y: at.y + lift,
                };
                (line, anchor, from, at.y + 1.0)
            }
            Side::Above => {
                let top = at.y - layout.radius - 14.0 - high;
                let y = if has_second { top - 7.0 } else { top + high };
                (Point { x, y }, Anchor::Middle, x - tail / 2.0, top)
            }
            Side::Below => {
                let top = at.y + layout.radius + 14.0;
                let y = if has_second {
                    top + high + 15.0
                } else {
                    top + 12.0
                };
                (Point { x, y }, Anchor::Middle, x - tail / 2.0, top)
            }
        };
        let role = self.role();
        // Labels above and below are short of space, so they omit ordinary roles such as follower.
        let is_plain = class == "role" && is_up && matches!(side, Side::Above | Side::Below);
        let is_plain = is_plain || role.is_empty();
        if about == Some(Topic::Values) && is_up && !in_lab {
            drawing.text("value", line, size, anchor, self.value());
        } else if !rings_only && !is_plain {
            let room = match side {
                Side::Right => layout.room.width - line.x,
                Side::Left => line.x,
                Side::Above | Side::Below => layout.room.width,
            };
            let fits = role.chars().count() as f64 * 0.56 * size <= room - 8.0;
            let two = halves(&role).filter(|_| !fits);
            if let Some((above, _)) = two {
                drawing.text(class, line.plus(0.0, -1.15 * size), size, anchor, above);
            }
            let rest = two.map_or(&*role, |(_, rest)| rest);
            drawing.text(class, line, size, anchor, rest);
        }
        if rings_only || !has_second {
            return;
        }
        if !votes.is_empty() {
            return self.draw_votes(drawing, &votes, side, Point { x: from, y: top });
        }
        self.draw_log(drawing, Point { x: from, y: top });
    }

    fn draw_votes(&self, drawing: &mut Drawing, votes: &[Vote], side: Side, from: Point) {
        let count = votes.len().max(1) as f64;
        let room = self.layout.tail() / count;
        let radius = (6.5 * self.layout.scale).max(4.5).min(room * 0.4);
        let step = room.min(radius * 2.7);
        let wide = step * count;
        let first = match side {
            Side::Right => from.x,
            Side::Left => from.x + self.layout.tail() - wide,
            Side::Above | Side::Below => from.x + (self.layout.tail() - wide) / 2.0,
        };
        for (place, vote) in votes.iter().enumerate() {
            let x = first + step * (place as f64 + 0.5);
            let y = from.y + self.layout.cell_height() / 2.0;
            drawing.circle(vote.class(), Point { x, y }, radius, None);
        }
    }

    /// Draws the tail of the log, covering the same indexes for every server.
    fn draw_log(&self, drawing: &mut Drawing, from: Point) {
        let (cell, high, columns) = (
            self.layout.cell,
            self.layout.cell_height(),
            self.layout.columns,
        );
        let first = (self.last + 1).saturating_sub(columns).max(1);
        let log = self.host.node().log();
        let size = (12.0 * self.layout.scale).max(11.0);
        // Show the indexes if the caption is about logs, since it may refer to them.
        let is_counted = self.look.about == Some(Topic::Logs) && !self.layout.narrow;
        drawing.group("tail", |drawing| {
            for column in 0..columns {
                let index = Index(first + column);
                let at = from.plus(column as f64 * (cell + 2.0), 0.0);
                let has_more = column == 0 && first > 1 && log.last().index >= Index(1);
                if has_more {
                    // An ellipsis stands for earlier entries that do not fit.
                    let middle = at.plus(cell / 2.0, high / 2.0 + 0.2 * size);
                    drawing.text("cell-n more", middle, size, Anchor::Middle, "\u{2026}");
                    continue;
                }
                let Some(entry) = log.get(index) else {
                    let class = if index <= log.base().index && index.0 > 0 {
                        "cell packed"
                    } else {
                        "cell gap"
                    };
                    drawing.rectangle(class, at, (cell, high), cell / 4.4);
                    continue;
                };
                let is_open = index > self.host.committed();
                let term = term_class(entry.term);
                let (class, inset) = if is_open { (" open", 1.0) } else { ("", 0.0) };
                let size_of = (cell - 2.0 * inset, high - 2.0 * inset);
                let rectangle = ["cell ", &term, class].concat();
                drawing.rectangle(&rectangle, at.plus(inset, inset), size_of, cell / 4.4);
                let sign = match entry.payload {
                    Payload::Configuration(_) => "±".to_owned(),
                    _ => entry.term.to_string(),
                };
                let middle = at.plus(cell / 2.0, high / 2.0 + 0.35 * size);
                if is_counted {
                    let below = at.plus(cell / 2.0, high + 12.0);
                    drawing.text("note", below, 11.0, Anchor::Middle, index);
                }
                let number = ["cell-n ", &term, class].concat();
                drawing.text(&number, middle, size, Anchor::Middle, sign);
            }
        });
    }

    /// Formats this server's value for the key that clients used most recently, or for its first
    /// key if there was no request.
    fn value(&self) -> String {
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
            Some(value) => t!("picture-value-is", key, value = crate::shorten(value, 12)),
            None => t!("picture-no-value", key),
        }
    }
}
