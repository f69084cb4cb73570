//! Formats and parses the URL parameters of the fault tolerance lab's sections:
//!
//! - `toggle=3 1-2`: what if server 3 and the link from server 1 to 2 fail (or recover, if they
//!   are down)? With `count=running`, only running servers count towards a majority.
//! - `delays=0 40`: which server should be the leader if server 2 is 40 ms further away?
//! - `voters=1 2 3`: how can the cluster change to these voters? With `strategy=joint`, it uses
//!   joint consensus.
//! - `quorums=2 2`: are these election and commit quorum sizes safe?

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Quorums, ServerId};
use raftworks_view::app::share_link::{ExpectedValue, LinkError, Pairs};
use raftworks_view::i18n::join;

use super::membership_plan::ChangeStrategy;
use super::view::{MAX_EXTRA_DELAY_MS, QuorumQuestion, WhatIf};
use crate::parameters::{InvalidValue, parse_parameter};

/// The name and the only value of the parameter that selects joint consensus.
const JOINT: (&str, &str) = ("strategy", "joint");
/// The name and the only value of the parameter that counts only running servers.
const EXCLUDE_DOWN: (&str, &str) = ("count", "running");

impl QuorumQuestion {
    /// Returns the names and values of the URL parameters.
    pub(super) fn to_query(&self) -> Vec<(&'static str, String)> {
        let (main, flag) = match self {
            QuorumQuestion::Failures(what_if) => {
                let servers = what_if.servers.iter().map(ServerId::to_string);
                let links = what_if
                    .links
                    .iter()
                    .map(|(from, to)| format!("{from}-{to}"));
                let toggled = join(servers.chain(links), " ");
                (
                    ("toggle", toggled),
                    what_if.exclude_down.then_some(EXCLUDE_DOWN),
                )
            }
            QuorumQuestion::Members { target, strategy } => {
                let is_joint = *strategy == ChangeStrategy::JointConsensus;
                (("voters", join(target, " ")), is_joint.then_some(JOINT))
            }
            QuorumQuestion::Leader { extra_delays_ms } => {
                (("delays", join(extra_delays_ms, " ")), None)
            }
            QuorumQuestion::Sizes(sizes) => {
                (("quorums", join([sizes.election, sizes.commit], " ")), None)
            }
        };
        let flag = flag.map(|(name, value)| (name, value.to_owned()));
        std::iter::once(main).chain(flag).collect()
    }

    /// Parses the URL parameters of this question's section, and validates them against the cluster
    /// in `world`. Returns `None` if there are none.
    pub(crate) fn with_query(
        &self,
        query: &Pairs,
        world: &ScenarioWorld,
    ) -> Result<Option<Self>, LinkError> {
        let servers = world.hosts().len() as u64;
        match self {
            QuorumQuestion::Failures(_) => {
                let exclude_down = has_flag(query, EXCLUDE_DOWN)?;
                let what_if =
                    parse_parameter(query, "toggle", |text| parse_toggles(text, servers))?;
                Ok(what_if.map(|what_if| {
                    QuorumQuestion::Failures(WhatIf {
                        exclude_down,
                        ..what_if
                    })
                }))
            }
            QuorumQuestion::Members { .. } => {
                let strategy = if has_flag(query, JOINT)? {
                    ChangeStrategy::JointConsensus
                } else {
                    ChangeStrategy::SingleServer
                };
                parse_parameter(query, "voters", |text| {
                    let target = sorted_ids(numbers(text, 1, servers)?);
                    Ok(QuorumQuestion::Members { target, strategy })
                })
            }
            QuorumQuestion::Leader { .. } => parse_parameter(query, "delays", |text| {
                let extra_delays_ms = numbers(text, 0, MAX_EXTRA_DELAY_MS)?;
                Ok(QuorumQuestion::Leader { extra_delays_ms })
            }),
            QuorumQuestion::Sizes(_) => parse_parameter(query, "quorums", |text| {
                let [election, commit] = numbers(text, 1, servers)?[..] else {
                    return Err((text, ExpectedValue::NumberLike("2 2")));
                };
                let (election, commit) = (election as usize, commit as usize);
                Ok(QuorumQuestion::Sizes(Quorums { election, commit }))
            }),
        }
    }
}

fn has_flag(query: &Pairs, (name, value): (&str, &'static str)) -> Result<bool, LinkError> {
    let flag = parse_parameter(query, name, |text| {
        (text == value)
            .then_some(())
            .ok_or((text, ExpectedValue::OneOf(value)))
    });
    Ok(flag?.is_some())
}

fn number(text: &str, min: u64, max: u64) -> Result<u64, InvalidValue<'_>> {
    let number = text
        .parse()
        .ok()
        .filter(|number| (min..=max).contains(number));
    number.ok_or((text, ExpectedValue::NumberBetween(min, max)))
}

fn numbers(text: &str, min: u64, max: u64) -> Result<Vec<u64>, InvalidValue<'_>> {
    text.split_whitespace()
        .map(|word| number(word, min, max))
        .collect()
}

fn sorted_ids(mut ids: Vec<u64>) -> Vec<ServerId> {
    ids.sort_unstable();
    ids.dedup();
    ids.into_iter().map(ServerId).collect()
}

fn parse_toggles(text: &str, servers: u64) -> Result<WhatIf, InvalidValue<'_>> {
    let (mut ids, mut links) = (Vec::new(), Vec::new());
    for word in text.split_whitespace() {
        if let Some((from, to)) = word.split_once('-') {
            let (from, to) = (number(from, 1, servers)?, number(to, 1, servers)?);
            links.push((ServerId(from), ServerId(to)));
        } else {
            ids.push(number(word, 1, servers)?);
        }
    }
    Ok(WhatIf {
        servers: sorted_ids(ids),
        links,
        exclude_down: false,
    })
}
