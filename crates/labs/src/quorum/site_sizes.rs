//! Recognizes sites that are written as their sizes, such as `3|2`, instead of their servers.

use raftworks_sim::ServerId;
use raftworks_view::i18n::join;

use crate::t;

/// Returns advice on how to write the sites, if `text` can be read as their sizes. They must add up
/// to at most `max_servers`, and to the number of `voters` unless `|` separates them.
pub(super) fn advice(text: &str, voters: &[ServerId], max_servers: u64) -> Option<String> {
    let has_bars = text.contains('|');
    let items: Vec<&str> = if has_bars {
        text.split('|').collect()
    } else {
        text.split(|c: char| c == ',' || c.is_whitespace())
            .collect()
    };

    let mut sizes = Vec::new();
    for item in items
        .into_iter()
        .map(str::trim)
        .filter(|item| !item.is_empty())
    {
        sizes.push(usize::from(
            item.parse::<u8>().ok().filter(|&size| size > 0)?,
        ));
    }

    let total: usize = sizes.iter().sum();
    let servers: Vec<ServerId> = if total == voters.len() {
        voters.to_vec()
    } else if has_bars && (1..=max_servers).contains(&(total as u64)) {
        (1..=total as u64).map(ServerId).collect()
    } else {
        return None;
    };

    let mut servers = servers.iter();
    let sites = sizes
        .iter()
        .map(|&size| join(servers.by_ref().take(size), ","));
    Some(t!("quorum-site-sizes", example = join(sites, " | ")))
}
