//! Formats and parses the `ask` URL parameter. It records which analysis the user chose in the
//! quorum lab, so that a link can open the same analysis:
//!
//! - `ask=turned 3 1-2`: what if server 3 and the link from server 1 to 2 fail (or recover, if they
//!   are down)?
//! - `ask=voters 1 2 3`: how can the cluster change to these voters?
//! - `ask=leader`: which server should be leader?
//! - `ask=quorums 2 2`: are these election and commit quorum sizes safe?

use std::fmt::Display;

use raftworks_sim::{Quorums, ServerId, World};
use raftworks_view::app::share_link::{ExpectedValue, LinkError, Pairs};
use raftworks_view::app::state::Tab;

use super::membership_plan::ChangeStrategy;
use super::view::{QuorumQuestion, WhatIf};
use crate::parameters::{LabParameters, MAIN_PARAM, parse_parameter};

/// Keyword that selects joint consensus instead of single-server changes.
const JOINT: &str = "at-once";
/// Keyword that counts majorities among the running servers only.
const EXCLUDE_DOWN: &str = "recounted";
const QUESTION_NAMES: &str = "turned, voters, leader, quorums";

impl LabParameters for QuorumQuestion {
    const TAB: Tab = Tab::Labs;

    fn to_query(&self) -> Vec<(&'static str, String)> {
        vec![(MAIN_PARAM, format_question(self))]
    }

    fn from_query(query: &Pairs, world: &World) -> Result<Option<Self>, LinkError> {
        parse_parameter(query, MAIN_PARAM, |text| parse_question(text, world))
    }
}

fn format_question(question: &QuorumQuestion) -> String {
    match question {
        QuorumQuestion::Failures(what_if) => {
            let links = what_if
                .links
                .iter()
                .map(|(from, to)| format!("{from}-{to}"));
            let exclude_down = what_if.exclude_down.then(|| EXCLUDE_DOWN.to_owned());
            let servers = what_if.servers.iter().map(ServerId::to_string);
            join_words("turned", servers.chain(links).chain(exclude_down))
        }
        QuorumQuestion::Members { target, strategy } => {
            let joint = (*strategy == ChangeStrategy::JointConsensus).then(|| JOINT.to_owned());
            join_words(
                "voters",
                target.iter().map(ServerId::to_string).chain(joint),
            )
        }
        QuorumQuestion::Leader => "leader".to_owned(),
        QuorumQuestion::Sizes(sizes) => join_words("quorums", [sizes.election, sizes.commit]),
    }
}

fn join_words(name: &str, values: impl IntoIterator<Item = impl Display>) -> String {
    let add = |text: String, value| format!("{text} {value}");
    values.into_iter().fold(name.to_owned(), add)
}

fn parse_question<'a>(
    text: &'a str,
    world: &World,
) -> Result<QuorumQuestion, (&'a str, ExpectedValue)> {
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
            let mut what_if = WhatIf::default();
            for value in values {
                if value == EXCLUDE_DOWN {
                    what_if.exclude_down = true;
                } else if let Some((from, to)) = value.split_once('-') {
                    what_if.links.push((server(from)?, server(to)?));
                } else {
                    what_if.servers.push(server(value)?);
                }
            }
            what_if.servers.sort_unstable();
            what_if.servers.dedup();
            Ok(QuorumQuestion::Failures(what_if))
        }
        "voters" => {
            let (mut target, mut strategy) = (Vec::new(), ChangeStrategy::SingleServer);
            for value in values {
                if value == JOINT {
                    strategy = ChangeStrategy::JointConsensus;
                } else {
                    target.push(server(value)?);
                }
            }
            target.sort_unstable();
            target.dedup();
            Ok(QuorumQuestion::Members { target, strategy })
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
        _ => Err((name, ExpectedValue::OneOf(QUESTION_NAMES))),
    }
}
