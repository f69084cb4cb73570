//! Reads and writes the URL parameter that selects an attack and a protection level in the security
//! lab. For example, `ask=replay-heartbeat mac` selects the attack `replay-heartbeat` and the
//! level `mac`.

use raftworks_sim::{PROTECTIONS, World};
use raftworks_view::app::share_link::{ExpectedValue, LinkError, Pairs};
use raftworks_view::app::state::Tab;

use super::THREATS;
use super::view::AttackCase;
use crate::parameters::{LabParameters, MAIN_PARAM, parse_parameter};

impl LabParameters for AttackCase {
    const TAB: Tab = Tab::Lab("threats");

    fn to_query(&self) -> Vec<(&'static str, String)> {
        vec![(
            MAIN_PARAM,
            format!("{} {}", self.threat.name(), self.protection),
        )]
    }

    fn from_query(query: &Pairs, _: &World) -> Result<Option<Self>, LinkError> {
        parse_parameter(query, MAIN_PARAM, parse_attack)
    }
}

fn parse_attack(text: &str) -> Result<AttackCase, (&str, ExpectedValue)> {
    let (attack, protection) = text.split_once(' ').unwrap_or((text, ""));
    let threat = THREATS.iter().find(|threat| threat.name() == attack);
    let protection = PROTECTIONS
        .into_iter()
        .find(|level| level.name() == protection);
    match (threat, protection) {
        (Some(&threat), Some(protection)) => Ok(AttackCase { threat, protection }),
        _ => Err((
            text,
            ExpectedValue::OneOf("replay-heartbeat mac, forge-votes signatures, \u{2026}"),
        )),
    }
}
