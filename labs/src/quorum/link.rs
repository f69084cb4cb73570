//! The URL parameter of the quorum lab: `ask=turned 3 1-2`, `ask=voters 1 2 3`, `ask=leader` or
//! `ask=quorums 2 2`.

use std::fmt::Display;

use raftworks_sim::{Quorums, ServerId, World};
use raftworks_view::link::{LinkError, Pairs, Wanted};
use raftworks_view::page::Room;

use super::plan::Way;
use super::view::{Asked, Turned};
use crate::parameters::{ASK, LabParameters, parse_parameter};

/// How the servers that shall vote are joined to the others in one step.
const AT_ONCE: &str = "at-once";
/// Only those that run are counted.
const RECOUNTED: &str = "recounted";
const KNOWN: &str = "turned, voters, leader, quorums";

impl LabParameters for Asked {
    const ROOM: Room = Room::Labs;

    fn to_query(&self) -> Vec<(&'static str, String)> {
        vec![(ASK, asked(self))]
    }

    fn from_query(query: &Pairs, world: &World) -> Result<Option<Self>, LinkError> {
        parse_parameter(query, ASK, |text| read(text, world))
    }
}

fn asked(asked: &Asked) -> String {
    match asked {
        Asked::Failures(turned) => {
            let links = turned.links.iter().map(|(from, to)| format!("{from}-{to}"));
            let recounted = turned.recounts.then(|| RECOUNTED.to_owned());
            let servers = turned.servers.iter().map(ServerId::to_string);
            line("turned", servers.chain(links).chain(recounted))
        }
        Asked::Members { wanted, way } => {
            let at_once = (*way == Way::AtOnce).then(|| AT_ONCE.to_owned());
            line(
                "voters",
                wanted.iter().map(ServerId::to_string).chain(at_once),
            )
        }
        Asked::Leader => "leader".to_owned(),
        Asked::Sizes(sizes) => line("quorums", [sizes.election, sizes.commit]),
    }
}

fn line(name: &str, values: impl IntoIterator<Item = impl Display>) -> String {
    let add = |line: String, value| format!("{line} {value}");
    values.into_iter().fold(name.to_owned(), add)
}

fn read<'a>(text: &'a str, world: &World) -> Result<Asked, (&'a str, Wanted)> {
    let (name, values) = text.split_once(' ').unwrap_or((text, ""));
    let values = values.split_whitespace();
    let servers = world.hosts().len() as u64;
    let number = |text: &'a str| {
        let number = text
            .parse()
            .ok()
            .filter(|number| (1..=servers).contains(number));
        number.ok_or((text, Wanted::NumberBetween(1, servers)))
    };
    let server = |text: &'a str| number(text).map(ServerId);
    match name {
        "turned" => {
            let mut turned = Turned::default();
            for value in values {
                if value == RECOUNTED {
                    turned.recounts = true;
                } else if let Some((from, to)) = value.split_once('-') {
                    turned.links.push((server(from)?, server(to)?));
                } else {
                    turned.servers.push(server(value)?);
                }
            }
            turned.servers.sort_unstable();
            turned.servers.dedup();
            Ok(Asked::Failures(turned))
        }
        "voters" => {
            let (mut wanted, mut way) = (Vec::new(), Way::OneByOne);
            for value in values {
                if value == AT_ONCE {
                    way = Way::AtOnce;
                } else {
                    wanted.push(server(value)?);
                }
            }
            wanted.sort_unstable();
            wanted.dedup();
            Ok(Asked::Members { wanted, way })
        }
        "leader" => Ok(Asked::Leader),
        "quorums" => {
            let sizes: Vec<u64> = values.map(number).collect::<Result<_, _>>()?;
            let [election, commit] = sizes[..] else {
                return Err((text, Wanted::NumberLike("quorums 2 2")));
            };
            let (election, commit) = (election as usize, commit as usize);
            Ok(Asked::Sizes(Quorums { election, commit }))
        }
        _ => Err((name, Wanted::OneOf(KNOWN))),
    }
}
