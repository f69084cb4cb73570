//! Works out which IDs and addresses belong to the same member, and what to call it.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::aliases::{Aliases, Servers};
use super::error::Problem;
use super::parser::Message;
use super::text::{between, field, quoted_field};
use crate::observation::{Kind, MAX_MEMBERS, MemberId, MemberSet, Observation, System};

/// Maximum number of entries in each table.
const MAX_NAMES: usize = 4_096;
/// Maximum length of a name, an ID or an address.
const MAX_NAME_BYTES: usize = 128;
/// The writer of those warnings in a mixed file that name none.
pub(super) const UNIDENTIFIED: &str = "unidentified members";

/// The IDs and addresses in the logs. While the logs are read, a [`MemberId`] indexes `ids`.
#[derive(Debug, Default)]
pub(super) struct Names {
    ids: Vec<String>,
    indexes: BTreeMap<String, MemberId>,
    pub(super) aliases: Aliases,
    /// The name for each etcd ID or peer URL.
    labels: BTreeMap<String, String>,
    /// The peer URL of each etcd ID.
    urls: BTreeMap<String, String>,
    /// For a member that wrote a file alone, the path of that file without its extensions.
    stems: BTreeMap<MemberId, String>,
    /// The entries of `ids` that stand for the unknown writer of a log.
    anonymous: Vec<MemberId>,
}

impl Names {
    pub(super) fn intern(&mut self, id: &str) -> Result<MemberId, Problem> {
        if let Some(&member) = self.indexes.get(id) {
            return Ok(member);
        }
        if self.ids.len() == MAX_NAMES {
            return Err(Problem::TooManyMembers);
        }
        let member = MemberId(self.ids.len() as u16);
        self.ids.push(id.to_owned());
        self.indexes.insert(id.to_owned(), member);
        Ok(member)
    }

    /// Returns a member for a log that does not name its writer.
    pub(super) fn anonymous(&mut self, label: &str) -> Result<MemberId, Problem> {
        let member = self.intern(label)?;
        if !self.anonymous.contains(&member) {
            self.anonymous.push(member);
        }
        Ok(member)
    }

    /// Records that `member` wrote the log called `stem`.
    pub(super) fn set_stem(&mut self, member: MemberId, stem: &str) {
        self.stems.entry(member).or_insert_with(|| stem.to_owned());
    }

    /// Returns the member for the name of a hashicorp/raft server.
    pub(super) fn intern_name(&mut self, name: &str) -> Result<MemberId, Problem> {
        let member = self.intern(name)?;
        self.aliases.names.insert(member);
        Ok(member)
    }

    /// Returns an alias for a process. It is unique even if another has its name or its address.
    pub(super) fn server_at(
        &mut self,
        name: MemberId,
        address: MemberId,
        period: Range<i64>,
    ) -> Result<MemberId, Problem> {
        let alias = self.intern(&format!(
            "{} at {}",
            self.ids[name.index()],
            self.ids[address.index()]
        ))?;
        self.aliases.link(name, alias, period.start);
        self.aliases.link(alias, address, period.start);
        self.aliases.add_run(name, address, period);
        Ok(alias)
    }

    /// Returns the text of an alias, without the address that [`Self::server_at`] has added.
    pub(super) fn name(&self, alias: MemberId) -> &str {
        self.ids[alias.index()]
            .split(' ')
            .next()
            .unwrap_or_default()
    }

    /// Returns whether the ID of `member` is the end of another one, as in a line that was cut.
    pub(super) fn is_fragment(&self, member: MemberId) -> bool {
        let id = &self.ids[member.index()];
        self.ids
            .iter()
            .any(|other| other != id && other.ends_with(id))
    }

    /// Learns the names in a line. Returns the name of a server that it discovers.
    pub(super) fn learn<'a>(
        &mut self,
        message: &Message<'_>,
        line: &'a str,
        at_us: i64,
    ) -> Result<Option<&'a str>, Problem> {
        if message.system == System::Hashicorp {
            return self.learn_hashicorp(line, at_us);
        }
        if matches!(message.kind, None | Some(Kind::Launch)) {
            self.learn_etcd(message, line);
        }
        Ok(None)
    }

    fn learn_etcd(&mut self, message: &Message<'_>, line: &str) {
        let cluster = quoted_field(line, "initial-cluster");
        let cluster = cluster.or(line.split_once("initial cluster = ").map(|parts| parts.1));
        for member in cluster.unwrap_or_default().split(',') {
            if let Some((name, url)) = member.split_once('=') {
                insert(&mut self.labels, url, name);
            }
        }
        if let (Some(id), Some(name)) = (message.member, between(line, "{Name:", " ClientURLs")) {
            insert(&mut self.labels, id, name);
        }
        let added = field(line, "added-peer-id").zip(field(line, "added-peer-peer-urls"));
        let text = || between(line, "added member ", "]")?.split_once(" [");
        if let Some((id, url)) = added.or_else(text) {
            insert(&mut self.urls, id, url);
        }
    }

    fn learn_hashicorp<'a>(
        &mut self,
        line: &'a str,
        at_us: i64,
    ) -> Result<Option<&'a str>, Problem> {
        for (_, id, address) in servers(line) {
            // Operators often choose the IDs of Vault's servers.
            let is_name = line.contains("storage.raft") && !is_random(id);
            let owner = if is_name {
                self.intern_name(id)?
            } else {
                self.intern(id)?
            };
            let address = self.intern(address)?;
            self.aliases.link(owner, address, at_us);
        }

        let Some((name, address)) = discovery(line).filter(|(name, _)| is_plausible(name)) else {
            return Ok(None);
        };
        let name = name.trim_end_matches(".global");
        let owner = self.intern_name(name)?;
        if let Some(address) = address.filter(|address| is_plausible(address)) {
            let address = self.intern(&address)?;
            self.aliases.link(owner, address, at_us);
        }
        // Consul adds its servers in any order, but is the first member of its WAN gossip.
        Ok((!line.contains("LAN server")).then_some(name))
    }

    /// Numbers the members in the order of their names, and rewrites `list` to use these numbers.
    /// Returns the names, and the members whose ID is unknown.
    pub(super) fn resolve(
        &self,
        list: &mut [Observation],
    ) -> Result<(Vec<String>, MemberSet), Problem> {
        let Servers {
            mut canonical,
            ambiguous,
        } = self.aliases.servers(self.ids.len());
        for &writer in &self.anonymous {
            if let Some(known) = self.known_writer(writer, &canonical) {
                canonical[writer.index()] = known;
            }
        }
        // A name without an address belongs to the writer of the file of that name.
        for (writer, stem) in &self.stems {
            if let Some(name) = self.named_after(stem)
                && is_only_alias(name, &canonical)
            {
                canonical[name.index()] = canonical[writer.index()];
            }
        }

        let mut members = BTreeSet::new();
        for line in &mut *list {
            line.peer.take_if(|peer| ambiguous.contains(peer));
            for member in mentions(line) {
                *member = canonical[member.index()];
                members.insert(*member);
            }
        }
        if members.len() > MAX_MEMBERS {
            return Err(Problem::TooManyMembers);
        }

        let mut labeled: Vec<(&str, MemberId)> = members
            .into_iter()
            .map(|member| (self.label(member, &canonical), member))
            .collect();
        labeled.sort_unstable();
        let mut names = Vec::new();
        let mut numbers = BTreeMap::new();
        let mut anonymous = MemberSet::default();
        for (number, &(label, member)) in (0..).map(MemberId).zip(&labeled) {
            // A member that was replaced often passes its name on.
            let id = &self.ids[member.index()];
            let is_shared = labeled.iter().filter(|(other, _)| *other == label).count() > 1;
            names.push(if is_shared && label != id {
                format!("{label} ({id})")
            } else {
                label.to_owned()
            });
            numbers.insert(member, number);

            if is_only_alias(member, &canonical)
                && (self.anonymous.contains(&member) || self.aliases.names.contains(&member))
            {
                anonymous.insert(number);
            }
        }
        for member in list.iter_mut().flat_map(mentions) {
            *member = numbers[member];
        }
        Ok((names, anonymous))
    }

    /// Returns the writer of an anonymous log, if the name of its file tells.
    fn known_writer(&self, anonymous: MemberId, canonical: &[MemberId]) -> Option<MemberId> {
        // A rotated file, such as `m1.log.1`, has the same writer as `m1.log`.
        let stem = &self.ids[anonymous.index()];
        let namesakes = self.stems.iter().filter(|(_, other)| *other == stem);
        let writers: BTreeSet<MemberId> = namesakes
            .map(|(writer, _)| canonical[writer.index()])
            .collect();
        if writers.len() == 1 {
            return writers.first().copied();
        }

        self.named_after(stem)
    }

    /// Returns the server that has the same name as a file.
    fn named_after(&self, stem: &str) -> Option<MemberId> {
        let server = self.indexes.get(file_name(stem))?;
        self.aliases.names.get(server).copied()
    }

    /// Removes the folders from a stem, unless they are what tells it apart from another.
    fn shorten<'a>(&self, stem: &'a str) -> &'a str {
        let anonymous = self
            .anonymous
            .iter()
            .map(|member| &self.ids[member.index()]);
        let mut others = self.stems.values().chain(anonymous);
        let is_shared = others.any(|other| other != stem && file_name(other) == file_name(stem));
        if is_shared { stem } else { file_name(stem) }
    }

    fn label(&self, member: MemberId, canonical: &[MemberId]) -> &str {
        let id = self.ids[member.index()].as_str();
        if self.aliases.names.contains(&member) || id == UNIDENTIFIED {
            return id;
        }

        let by_url = || self.labels.get(self.urls.get(id)?);
        let mut stems = self.stems.iter();
        let stem = stems
            .find(|(writer, _)| canonical[writer.index()] == member)
            .map(|(_, stem)| stem);
        // The name of a file is a name for its writer only if it tells several writers apart.
        let stem = stem.filter(|&stem| {
            !self.anonymous.is_empty() || self.stems.values().any(|other| other != stem)
        });
        if let Some(label) = self.labels.get(id).or_else(by_url) {
            return label;
        }
        if let Some(stem) = stem {
            return self.shorten(stem);
        }
        if self.anonymous == [member] && self.stems.is_empty() {
            return "this member";
        }
        if self.anonymous.contains(&member) {
            return self.shorten(id);
        }
        if is_random(id) { &id[..8] } else { id }
    }
}

/// Returns all members that a line mentions.
fn mentions(line: &mut Observation) -> impl Iterator<Item = &mut MemberId> {
    let others = line.peer.iter_mut().chain(&mut line.voters);
    others.chain([&mut line.member])
}

/// Returns the name of the server that Consul or Nomad has discovered, and its address if stated.
fn discovery(line: &str) -> Option<(&str, Option<String>)> {
    if line.contains("EventMemberJoin") {
        let (name, _datacenter) = between(line, "EventMemberJoin: ", " ")?.rsplit_once('.')?;
        return Some((name, None));
    }
    if !line.contains("dding server") && !line.contains("dding LAN server") {
        return None;
    }

    // Either `NAME (Addr: tcp/ADDRESS)`, or the fields `name` and `addr`.
    if let Some((before, after)) = line.split_once(" (Addr: ") {
        let address = after.split_once(')')?.0.trim_start_matches("tcp/");
        return Some((before.rsplit([' ', '"']).next()?, Some(address.to_owned())));
    }
    let address = match field(line, "IP").zip(field(line, "Port")) {
        Some((ip, port)) => format!("{ip}:{port}"),
        None => field(line, "addr")?.to_owned(),
    };
    Some((field(line, "name")?, Some(address)))
}

fn is_only_alias(member: MemberId, canonical: &[MemberId]) -> bool {
    canonical.iter().filter(|&&other| other == member).count() == 1
}

fn is_plausible(name: &str) -> bool {
    (1..=MAX_NAME_BYTES).contains(&name.len())
}

fn is_random(id: &str) -> bool {
    id.len() > 13 && id.chars().all(|c| c.is_ascii_hexdigit() || c == '-')
}

fn file_name(path: &str) -> &str {
    path.rsplit(['/', '\\']).next().unwrap_or(path)
}

fn insert(table: &mut BTreeMap<String, String>, key: &str, value: &str) {
    if table.len() < MAX_NAMES && is_plausible(key) && is_plausible(value) {
        table.insert(key.to_owned(), value.to_owned());
    }
}

/// Returns for each hashicorp/raft server in a line whether it votes, its ID and its address.
fn servers(line: &str) -> impl Iterator<Item = (bool, &str, &str)> {
    line.split('{').skip(1).filter_map(|rest| {
        let server = rest.split_once('}')?.0;
        if let Some(suffrage) = field(server, "Suffrage") {
            return Some((
                suffrage == "0",
                field(server, "ID")?,
                field(server, "Address")?,
            ));
        }
        let (suffrage, server) = server.trim_start_matches("Suffrage:").split_once(' ')?;
        let (id, address) = server.split_once(' ')?;
        let is_server =
            ["Voter", "Nonvoter"].contains(&suffrage) && is_plausible(id) && is_plausible(address);
        is_server.then(|| {
            (
                suffrage == "Voter",
                id.trim_start_matches("ID:"),
                address.trim_start_matches("Address:"),
            )
        })
    })
}

/// Returns the voters, if a line lists them all. For a joint configuration, these are the new ones.
pub(super) fn voters(message: &Message<'_>, line: &str) -> Vec<String> {
    let decimal = |list: Option<&str>| -> Vec<u64> {
        let ids = list.unwrap_or_default().split([' ', ',']);
        ids.filter_map(|id| id.parse().ok()).collect()
    };
    match (message.system, message.kind) {
        (System::Hashicorp, None | Some(Kind::Start)) if line.contains("number of peers") => {
            let peers = quoted_field(line, "peers").unwrap_or_default();
            let peers = peers.split(',').filter(|peer| is_plausible(peer));
            peers.map(str::to_owned).collect()
        }
        (System::Hashicorp, None | Some(Kind::Start)) => servers(line)
            .filter(|&(is_voter, ..)| is_voter)
            .map(|(.., address)| address.to_owned())
            .collect(),
        (_, Some(Kind::Configuration)) if line.contains("voters=(") => {
            let ids = decimal(between(line, "voters=(", ")"));
            ids.iter().map(|id| format!("{id:x}")).collect()
        }
        (_, Some(Kind::Configuration)) => {
            let ids = decimal(between(line, "incoming: Configuration { voters: {", "}"));
            ids.iter().map(u64::to_string).collect()
        }
        _ => Vec::new(),
    }
}
