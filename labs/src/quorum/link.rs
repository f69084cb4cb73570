//! Formats and parses the quorum lab's URL parameter: `ask=turned 3 1-2`, `ask=voters 1 2 3`,
//! `ask=leader` or `ask=quorums 2 2`.

use std::fmt::Display;

use raftworks_sim::{Quorums, ServerId, World};
use raftworks_view::app::share_link::{ExpectedValue, LinkError, Pairs};
use raftworks_view::app::state::Tab;

use super::plan::ChangeStrategy;
use super::view::{QuorumQuestion, WhatIf};
use crate::parameters::{ASK, LabParameters, parse_parameter};

/// Keyword that selects joint consensus instead of single-server changes.
const AT_ONCE: &str = "at-once";
/// Keyword that counts majorities among the running servers only.
const RECOUNTED: &str = "recounted";
const KNOWN: &str = "turned, voters, leader, quorums";

impl LabParameters for QuorumQuestion {
    const ROOM: Tab = Tab::Labs;

    fn to_query(&self) -> Vec<(&'static str, String)> {
        vec![(ASK, asked(self))]
    }

    fn from_query(query: &Pairs, world: &World) -> Result<Option<Self>, LinkError> {
        parse_parameter(query, ASK, |text| read(text, world))
    }
}

fn asked(asked: &QuorumQuestion) -> String {
    match asked {
        QuorumQuestion::Failures(turned) => {
            let links = turned.links.iter().map(|(from, to)| format!("{from}-{to}"));
            let recounted = turned.exclude_down.then(|| RECOUNTED.to_owned());
            let servers = turned.servers.iter().map(ServerId::to_string);
            line("turned", servers.chain(links).chain(recounted))
        }
        QuorumQuestion::Members {
            target: wanted,
            strategy: way,
        } => {
            let at_once = (*way == ChangeStrategy::JointConsensus).then(|| AT_ONCE.to_owned());
            line(
                "voters",
                wanted.iter().map(ServerId::to_string).chain(at_once),
            )
        }
        QuorumQuestion::Leader => "leader".to_owned(),
        QuorumQuestion::Sizes(sizes) => line("quorums", [sizes.election, sizes.commit]),
    }
}

fn line(name: &str, values: impl IntoIterator<Item = impl Display>) -> String {
    let add = |line: String, value| format!("{line} {value}");
    values.into_iter().fold(name.to_owned(), add)
}

fn read<'a>(text: &'a str, world: &World) -> Result<QuorumQuestion, (&'a str, ExpectedValue)> {
    let (name, values) = text.split_once(' ').unwrap_or((text, ""));
    let values = values.split_whitespace();
    let servers = world.hosts().len() as u64;
    let number = |text: &'a str| {
        let number = text
            .parse()
            .ok()
            .filter(|number| (1..=servers).contains(number));
        number.ok_or((text, ExpectedValue::NumberBetween(1, servers)))
    };
    let server = |text: &'a str| number(text).map(ServerId);
    match name {
        "turned" => {
            let mut turned = WhatIf::default();
            for value in values {
                if value == RECOUNTED {
                    turned.exclude_down = true;
                } else if let Some((from, to)) = value.split_once('-') {
                    turned.links.push((server(from)?, server(to)?));
                } else {
                    turned.servers.push(server(value)?);
                }
            }
            turned.servers.sort_unstable();
            turned.servers.dedup();
            Ok(QuorumQuestion::Failures(turned))
        }
        "voters" => {
            let (mut wanted, mut way) = (Vec::new(), ChangeStrategy::SingleServer);
            for value in values {
                if value == AT_ONCE {
                    way = ChangeStrategy::JointConsensus;
                } else {
                    wanted.push(server(value)?);
                }
            }
            wanted.sort_unstable();
            wanted.dedup();
            Ok(QuorumQuestion::Members {
                target: wanted,
                strategy: way,
            })
        }
        "leader" => Ok(QuorumQuestion::Leader),
        "quorums" => {
            let sizes: Vec<u64> = values.map(number).collect::<Result<_, _>>()?;
            let [election, commit] = sizes[..] else {
                return Err((text, ExpectedValue::NumberLike("quorums 2 2")));
            };
            let (election, commit) = (election as usize, commit as usize);
            Ok(QuorumQuestion::Sizes(Quorums { election, commit }))
        }
        _ => Err((name, ExpectedValue::OneOf(KNOWN))),
    }
}
