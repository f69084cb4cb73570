//! What a link asks in a laboratory: `ask=turned 3 1-2`, `ask=voters 1 2 3`, or `ask=quorums 2 2`
//! of the cluster, `ask=latency` of what the reader plays, `ask=election-timeout 50ms..100ms` of elections,
//! `ask=round-trip 12ms` of timeouts, and `ask=replay-heartbeat keys` of attacks.

use std::fmt::Display;

use form_urlencoded::Serializer;
use raftworks_labs::plan::Way;
use raftworks_sim::{PROTECTIONS, Quorums, ServerId, World};

use super::{LinkError, Wanted, pairs, shorten, value};
use crate::elections::{Experiment, Told, read_timing};
use crate::labs::{Asked, Turned};
use crate::page::{Change, Page, Room};
use crate::speed::{self, What};
use crate::threats::{THREATS, Tested};
use crate::timeouts;

const ASK: &str = "ask";
/// What the setting is compared with.
const BEFORE: &str = "before";
/// Other settings that are measured, and those of which the best are looked for.
const WITH: &str = "with";
const TUNE: &str = "tune";
/// How the servers that shall vote are joined to the others in one step.
const AT_ONCE: &str = "at-once";
/// Only those that run are counted.
const RECOUNTED: &str = "recounted";
const KNOWN: &str = "turned, voters, leader, quorums";

/// What the reader asks in the laboratory where they are, for a link; nothing where the room
/// says it all.
pub fn lab_query(page: &Page) -> String {
    let mut pairs = Serializer::new(String::new());
    match page.room {
        Room::Labs if page.asked != Asked::default() => {
            pairs.append_pair(ASK, &asked(&page.asked));
        }
        Room::Speed if page.measured != speed::Asked::default() => {
            let speed::Asked {
                what,
                settings,
                tunes,
            } = &page.measured;
            pairs.append_pair(ASK, what.key());
            if !settings.is_empty() {
                pairs.append_pair(if *tunes { TUNE } else { WITH }, settings);
            }
        }
        Room::Elections if page.experiment != Experiment::default() => {
            let Experiment { now, before } = page.experiment;
            pairs.append_pair(ASK, &Told(now).to_string());
            if let Some(before) = before {
                pairs.append_pair(BEFORE, &Told(before).to_string());
            }
        }
        Room::Timeouts if page.conditions != timeouts::Asked::default() => {
            pairs.append_pair(ASK, &page.conditions.to_string());
        }
        Room::Threats if page.tested != Tested::default() => {
            let Tested { threat, protection } = page.tested;
            pairs.append_pair(ASK, &line(threat.name(), [protection]));
        }
        _ => {}
    }
    pairs.finish()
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

/// Asks what a link asks of this cluster; nothing where it asks nothing.
pub fn recall(fragment: &str, world: &World) -> Result<Change, LinkError> {
    let pairs = pairs(fragment)?;
    let room = value(&pairs, "room").and_then(Room::find);
    let bad = |name: &str, (found, expected)| LinkError::BadPart {
        name: name.to_owned(),
        found: shorten(found),
        expected,
    };
    let timing = |name| {
        let timing = value(&pairs, name).map(read_timing).transpose();
        timing.map_err(|wrong| bad(name, wrong))
    };
    Ok(match (room, value(&pairs, ASK)) {
        (Some(Room::Labs), Some(text)) => {
            Change::Lab(read(text, world).map_err(|wrong| bad(ASK, wrong))?)
        }
        (Some(Room::Speed), asked) => Change::Try(speed::Asked {
            what: asked.map_or(Ok(speed::Asked::default().what), |text| {
                let known = What::all().find(|it| it.0 == text).map(|it| it.1);
                let names = "latency, failover, load, \u{2026}";
                known.ok_or_else(|| bad(ASK, (text, Wanted::OneOf(names))))
            })?,
            settings: value(&pairs, TUNE)
                .or(value(&pairs, WITH))
                .unwrap_or_default()
                .to_owned(),
            tunes: value(&pairs, TUNE).is_some(),
        }),
        (Some(Room::Elections), _) => Change::Measure(Experiment {
            now: timing(ASK)?.unwrap_or(Experiment::default().now),
            before: timing(BEFORE)?,
        }),
        (Some(Room::Timeouts), Some(text)) => {
            let asked = timeouts::Asked::read(text);
            Change::Suit(asked.map_err(|wrong| bad(ASK, wrong))?)
        }
        (Some(Room::Threats), Some(text)) => {
            Change::Test(read_attack(text).map_err(|wrong| bad(ASK, wrong))?)
        }
        _ => Change::Follow(None),
    })
}

fn read_attack(text: &str) -> Result<Tested, (&str, Wanted)> {
    let (attack, protection) = text.split_once(' ').unwrap_or((text, ""));
    let threat = THREATS.iter().find(|threat| threat.name() == attack);
    let protection = PROTECTIONS.into_iter().find(|way| way.name() == protection);
    match (threat, protection) {
        (Some(&threat), Some(protection)) => Ok(Tested { threat, protection }),
        _ => Err((
            text,
            Wanted::OneOf("replay-heartbeat keys, forge-votes signatures, \u{2026}"),
        )),
    }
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::link::in_room;
    use crate::threats::Threat;
    use raftworks_labs::bench::Timing;
    use raftworks_sim::Protection;

    fn page(changes: impl IntoIterator<Item = Change>) -> Page {
        let start = Page::default();
        changes.into_iter().fold(start, |page, it| page.after(&it))
    }

    #[test]
    fn a_laboratory_is_found_again_as_it_was() {
        let run = crate::run_of("servers 5\n", 600_000);
        let ids = |ids: &[u64]| ids.iter().copied().map(ServerId).collect::<Vec<_>>();
        let way = Way::AtOnce;
        let turned = Turned {
            servers: ids(&[3, 5]),
            links: vec![(ServerId(1), ServerId(2))],
            recounts: true,
        };
        let sizes = Quorums {
            election: 2,
            commit: 4,
        };
        let now = Timing {
            round_trip: 30_000,
            ..Timing::PAPER
        };
        let before = Some(Timing::PAPER);
        for (there, lab_query) in [
            (vec![Change::Room(Room::Labs)], ""),
            (
                vec![Change::Lab(Asked::Failures(turned))],
                "ask=turned+3+5+1-2+recounted",
            ),
            (
                vec![Change::Lab(Asked::Members {
                    wanted: ids(&[1, 4]),
                    way,
                })],
                "ask=voters+1+4+at-once",
            ),
            (vec![Change::Lab(Asked::Leader)], "ask=leader"),
            (vec![Change::Lab(Asked::Sizes(sizes))], "ask=quorums+2+4"),
            (vec![Change::Room(Room::Speed)], ""),
            (
                vec![
                    Change::Room(Room::Speed),
                    Change::Try(speed::Asked {
                        what: What::Load,
                        settings: "latency 1ms,5ms".to_owned(),
                        tunes: true,
                    }),
                ],
                "ask=load&tune=latency+1ms%2C5ms",
            ),
            (vec![Change::Room(Room::Elections)], ""),
            (
                vec![
                    Change::Room(Room::Elections),
                    Change::Measure(Experiment { now, before }),
                ],
                "ask=election-timeout+150ms..300ms+round-trip+30ms+disk+2780us&before=election-timeout+150ms..300ms+round-trip+250us+disk+2780us",
            ),
            (vec![Change::Room(Room::Timeouts)], ""),
            (
                vec![
                    Change::Room(Room::Timeouts),
                    Change::Suit(timeouts::Asked(["80ms", "", "5ms", ""].map(str::to_owned))),
                ],
                "ask=round-trip+80ms+disk+5ms",
            ),
            (vec![Change::Room(Room::Figure16)], ""),
            (vec![Change::Room(Room::Threats)], ""),
            (
                vec![
                    Change::Room(Room::Threats),
                    Change::Test(Tested {
                        threat: Threat::VotesTwice,
                        protection: Protection::Signatures,
                    }),
                ],
                "ask=double-vote+signatures",
            ),
        ] {
            let there = page(there);
            assert_eq!(self::lab_query(&there), lab_query);
            let link = in_room(there.room, lab_query, "v=2");
            let again = recall(&link, run.world()).unwrap();
            assert_eq!(page([Change::Room(there.room), again]), there);
        }
    }

    #[test]
    fn what_cannot_be_asked_is_told() {
        let run = crate::run_of("servers 3\n", 600_000);
        for (link, why) in [
            (
                "room=labs&ask=turned+9",
                "\u{201c}9\u{201d}; expected a number from 1 to 3",
            ),
            ("room=labs&ask=voters+x", "a number from"),
            ("room=labs&ask=quorums+2", "such as quorums 2 2"),
            (
                "room=labs&ask=nothing",
                "one of turned, voters, leader, quorums",
            ),
            ("room=elections&ask=disk+1min", "a time from 50"),
            ("room=elections&before=disk", "a time from 50"),
            ("room=speed&ask=speed", "one of latency"),
            ("room=timeouts&ask=ping+5ms", "one of round-trip"),
            (
                "room=threats&ask=forge-votes",
                "one of replay-heartbeat keys",
            ),
        ] {
            let refused = recall(link, run.world()).unwrap_err().to_string();
            assert!(refused.contains(why), "{refused}");
        }
    }
}
