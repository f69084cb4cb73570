//! Reads and writes the URL parameters that select an attack and a protection level in the security
//! lab, as in `attack=forge-votes&protection=mac`.

use raftworks_sim::PROTECTIONS;
use raftworks_view::app::share_link::{ExpectedValue, LinkError, Pairs};
use raftworks_view::app::state::Tab;

use super::THREATS;
use super::view::AttackCase;
use crate::parameters::{LabParameters, parse_parameter};

const ATTACK_PARAM: &str = "attack";
const PROTECTION_PARAM: &str = "protection";

impl LabParameters for AttackCase {
    const TAB: Tab = Tab::Lab("security");

    fn to_query(&self) -> Vec<(&'static str, String)> {
        vec![
            (ATTACK_PARAM, self.threat.name().to_owned()),
            (PROTECTION_PARAM, self.protection.name().to_owned()),
        ]
    }

    fn from_query(query: &Pairs) -> Result<Self, LinkError> {
        let threat = parse_parameter(query, ATTACK_PARAM, |name| {
            let expected = ExpectedValue::OneOf("replay-heartbeat, forge-votes, \u{2026}");
            THREATS
                .iter()
                .copied()
                .find(|threat| threat.name() == name)
                .ok_or((name, expected))
        })?;
        let protection = parse_parameter(query, PROTECTION_PARAM, |name| {
            let expected = ExpectedValue::OneOf("off, mac, anti-replay, encryption");
            PROTECTIONS
                .into_iter()
                .find(|protection| protection.name() == name)
                .ok_or((name, expected))
        })?;

        let default = AttackCase::default();
        Ok(AttackCase {
            threat: threat.unwrap_or(default.threat),
            protection: protection.unwrap_or(default.protection),
        })
    }
}
