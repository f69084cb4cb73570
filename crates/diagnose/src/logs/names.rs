//! Works out which IDs and addresses belong to the same member, and what to call it.

use std::collections::BTreeMap;

use super::error::Problem;
use super::parser::Message;
use super::text::{between, field, quoted_field};
use crate::observation::{Kind, MAX_MEMBERS, MemberId, MemberSet, Observation, System};

/// Maximum number of entries in each table.
const MAX_NAMES: usize = 4_096;

/// The IDs and addresses in the logs. While the logs are read, a [`MemberId`] indexes `ids`.
#[derive(Debug, Default)]
pub(super) struct Names {
    ids: Vec<String>,
    indexes: BTreeMap<String, MemberId>,
    /// The address for each ID or name of a hashicorp/raft server.
    addresses: BTreeMap<String, String>,
    /// The name for an ID, an address or a peer URL.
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

    /// Returns the member for the address of a server that is known by its ID or name. Any other
    /// member is returned unchanged.
    pub(super) fn address(&mut self, member: MemberId) -> Result<MemberId, Problem> {
        let id = self.ids.get(member.index());
        match id.and_then(|id| self.addresses.get(id)).cloned() {
            Some(address) => self.intern(&address),
            None => Ok(member),
        }
    }

    /// Returns the address of the server with this name.
    pub(super) fn address_of(&self, name: &str) -> Option<String> {
        let (address, _) = self.labels.iter().find(|(_, label)| *label == name)?;
        Some(address.clone())
    }

    /// Returns whether the ID of `member` is the end of another one, as in a line that was cut.
    pub(super) fn is_fragment(&self, member: MemberId) -> bool {
        let id = &self.ids[member.index()];
        self.ids
            .iter()
            .any(|other| other != id && other.ends_with(id))
    }

    /// Learns the names in a line. Returns the address or name of a server that it discovers.
    pub(super) fn learn(&mut self, message: &Message<'_>, line: &str) -> Option<String> {
        if message.system == System::Hashicorp {
            return self.learn_hashicorp(line);
        }
        if message.kind.is_some_and(|kind| kind != Kind::Launch) {
            return None;
        }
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
        None
    }

    fn learn_hashicorp(&mut self, line: &str) -> Option<String> {
        for (_, id, address) in servers(line) {
            insert(&mut self.addresses, id, address);
            // Operators often choose the IDs of Vault's servers.
            if line.contains("storage.raft") && !is_random(id) {
                insert(&mut self.labels, address, id);
            }
        }
        if line.contains("EventMemberJoin") {
            let (name, _datacenter) = between(line, "EventMemberJoin: ", " ")?.rsplit_once('.')?;
            return Some(name.to_owned());
        }
        if !line.contains("dding server") && !line.contains("dding LAN server") {
            return None;
        }
        // Either `NAME (Addr: tcp/ADDRESS)`, or the fields `name` and `addr`.
        let (name, address) = if let Some((before, after)) = line.split_once(" (Addr: ") {
            let address = after.split_once(')')?.0.trim_start_matches("tcp/");
            (before.rsplit([' ', '"']).next()?, address.to_owned())
        } else if let Some((ip, port)) = field(line, "IP").zip(field(line, "Port")) {
            (field(line, "name")?, format!("{ip}:{port}"))
        } else {
            (field(line, "name")?, field(line, "addr")?.to_owned())
        };
        insert(&mut self.labels, &address, name.trim_end_matches(".global"));
        insert(&mut self.addresses, name, &address);
        // Consul adds its servers in any order, but is the first member of its WAN gossip.
        (!line.contains("LAN server")).then_some(address)
    }

    /// Numbers the members in the order of their names, and rewrites `list` to use these numbers.
    /// Returns the names, and the members whose ID is unknown.
    pub(super) fn resolve(
        &self,
        list: &mut [Observation],
    ) -> Result<(Vec<String>, MemberSet), Problem> {
        let mut ids: BTreeMap<MemberId, &str> = BTreeMap::new();
        for observation in &*list {
            let others = observation.peer.iter().chain(&observation.voters);
            for &member in others.chain([&observation.member]) {
                ids.entry(member).or_insert_with(|| self.canonical(member));
            }
        }
        let mut members: Vec<&str> = ids.values().copied().collect();
        members.sort_unstable();
        members.dedup();
        if members.len() > MAX_MEMBERS {
            return Err(Problem::TooManyMembers);
        }
        let labels: Vec<&str> = members.iter().map(|id| self.label(id)).collect();
        let mut named: Vec<(String, &str)> = Vec::new();
        for (&id, &label) in members.iter().zip(&labels) {
            // A member that was replaced often passes its name on.
            let is_shared = labels.iter().filter(|&&other| other == label).count() > 1;
            let name = if is_shared && label != id {
                format!("{label} ({id})")
            } else {
                label.to_owned()
            };
            named.push((name, id));
        }
        named.sort();

        let number = |id: &str| named.iter().position(|&(_, other)| other == id);
        let numbers: BTreeMap<MemberId, MemberId> = ids
            .iter()
            .filter_map(|(&member, id)| Some((member, MemberId(number(id)? as u16))))
            .collect();
        for observation in list {
            let others = observation.peer.iter_mut().chain(&mut observation.voters);
            for member in others.chain([&mut observation.member]) {
                *member = numbers[member];
            }
        }
        let anonymous = self.anonymous.iter();
        let anonymous =
            anonymous.filter(|&&member| self.canonical(member) == self.ids[member.index()]);
        let anonymous = anonymous.filter_map(|member| numbers.get(member).copied());
        let anonymous = anonymous.collect();
        Ok((named.into_iter().map(|(name, _)| name).collect(), anonymous))
    }

    /// Returns the ID or address that identifies `member` in all logs.
    fn canonical(&self, member: MemberId) -> &str {
        let id = &self.ids[member.index()];
        if !self.anonymous.contains(&member) {
            return self.addresses.get(id).unwrap_or(id);
        }
        // A rotated file, such as `m1.log.1`, has the same writer as `m1.log`.
        let mut writers = self.stems.iter().filter(|(_, stem)| *stem == id);
        match (writers.next(), writers.next()) {
            (Some((writer, _)), None) => &self.ids[writer.index()],
            _ => id,
        }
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

    fn label<'a>(&'a self, id: &'a str) -> &'a str {
        let by_url = || self.labels.get(self.urls.get(id)?);
        let stem = self
            .indexes
            .get(id)
            .and_then(|member| self.stems.get(member));
        // The name of a file is a name for its writer only if it tells several writers apart.
        let stem = stem.filter(|&stem| self.stems.values().any(|other| other != stem));
        if let Some(label) = self.labels.get(id).or_else(by_url) {
            return label;
        }
        if let Some(stem) = stem {
            return self.shorten(stem);
        }
        let is_anonymous = |&member: &MemberId| self.ids[member.index()] == id;
        if matches!(&self.anonymous[..], [only] if is_anonymous(only)) && self.stems.is_empty() {
            return "this member";
        }
        if self.anonymous.iter().any(is_anonymous) {
            return self.shorten(id);
        }
        if is_random(id) { &id[..8] } else { id }
    }
}

fn is_random(id: &str) -> bool {
    id.len() > 13 && id.chars().all(|c| c.is_ascii_hexdigit() || c == '-')
}

fn file_name(path: &str) -> &str {
    path.rsplit(['/', '\\']).next().unwrap_or(path)
}

fn insert(table: &mut BTreeMap<String, String>, key: &str, value: &str) {
    let is_plausible = |text: &str| (1..=128).contains(&text.len());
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
        ["Voter", "Nonvoter"].contains(&suffrage).then(|| {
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
        (System::Hashicorp, None | Some(Kind::Start)) if line.contains("bootstrap cluster") => {
            let peers = quoted_field(line, "peers").unwrap_or_default();
            let peers = peers
                .split(',')
                .filter(|peer| (1..=128).contains(&peer.len()));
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
