//! The URL parameter of the security lab, such as `ask=replay-heartbeat keys`.

use raftworks_sim::{PROTECTIONS, World};
use raftworks_view::app::share_link::{ExpectedValue, LinkError, Pairs};
use raftworks_view::app::state::Tab;

use super::THREATS;
use super::view::AttackCase;
use crate::parameters::{ASK, LabParameters, parse_parameter};

impl LabParameters for AttackCase {
    const ROOM: Tab = Tab::Lab("threats");

    fn to_query(&self) -> Vec<(&'static str, String)> {
        vec![(ASK, format!("{} {}", self.threat.name(), self.protection))]
    }

    fn from_query(query: &Pairs, _: &World) -> Result<Option<Self>, LinkError> {
        parse_parameter(query, ASK, read_attack)
    }
}

fn read_attack(text: &str) -> Result<AttackCase, (&str, ExpectedValue)> {
    let (attack, protection) = text.split_once(' ').unwrap_or((text, ""));
    let threat = THREATS.iter().find(|threat| threat.name() == attack);
    let protection = PROTECTIONS.into_iter().find(|way| way.name() == protection);
    match (threat, protection) {
        (Some(&threat), Some(protection)) => Ok(AttackCase { threat, protection }),
        _ => Err((
            text,
            ExpectedValue::OneOf("replay-heartbeat keys, forge-votes signatures, \u{2026}"),
        )),
    }
}
