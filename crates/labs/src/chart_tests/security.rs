//! Checks the sentences of the security lab against every cell of its table.

use std::sync::Arc;

use raftworks_scenario::Run;
use raftworks_sim::{PROTECTIONS, Protection};

use crate::security::labels::outcome_name;
use crate::security::view::{
    AttackCase, AttackResult, Attacker, THREATS, Threat, captioned_scenario, first_visible_attack,
    run_attack, view,
};
use crate::t;

fn result(threat: Threat, protection: Protection) -> AttackResult {
    let scenario = threat.scenario(protection).unwrap();
    run_attack(&scenario, scenario.seed)
}

/// Returns whether `row` supports the reason given for its cell in the column `protection`.
fn supports(row: [&str; 5], protection: Protection, reason: &str) -> bool {
    let cell = row[protection as usize];
    let is_safe = |level: Protection| row[level as usize] == "safe";
    // A defense explains a cell only if the column has it, and the column before it fails.
    let is_stopped_by = |level: Protection| {
        protection >= level
            && is_safe(level)
            && is_safe(protection)
            && row[level as usize - 1] != "safe"
    };
    let lacks = |level: Protection| protection < level && !is_safe(protection) && is_safe(level);
    let never_safe = !row.contains(&"safe");
    let claims = [
        (
            t!("security-forged"),
            protection >= Protection::Mac && cell == "safe",
        ),
        (t!("security-keys-rotated"), is_stopped_by(Protection::Mac)),
        (
            t!("security-repeated"),
            is_stopped_by(Protection::AntiReplay),
        ),
        (t!("security-hidden"), is_stopped_by(Protection::Encryption)),
        (
            t!("security-delay-expired"),
            is_stopped_by(Protection::Encryption),
        ),
        (
            t!("security-not-signed"),
            is_stopped_by(Protection::Signatures),
        ),
        (
            t!("security-unauthenticated"),
            protection == Protection::Off && cell != "safe",
        ),
        (
            t!("security-genuine"),
            protection == Protection::Mac && cell == "outage",
        ),
        (t!("security-plaintext"), lacks(Protection::Encryption)),
        (t!("security-readable"), lacks(Protection::Encryption)),
        (
            t!("security-never-arrived"),
            protection == Protection::AntiReplay && cell == "outage",
        ),
        (
            t!("security-change-unauthenticated"),
            lacks(Protection::Signatures),
        ),
        (t!("security-not-preventable"), never_safe),
        (t!("security-valid-keys"), never_safe),
        (t!("security-no-proof"), row[4] == "unsafe"),
        (
            t!("security-equivocation-proven"),
            cell == "caught" && protection == Protection::Signatures,
        ),
        (t!("security-too-many"), row == ["safe"; 5]),
        (t!("security-tolerated"), row == ["safe"; 5]),
    ];
    claims.contains(&(reason, true))
}

#[test]
fn the_sentences_about_each_cell_agree_with_its_row() {
    let mut beats_every_protection = Vec::new();
    for &threat in THREATS {
        let results = PROTECTIONS.map(|protection| result(threat, protection));
        let row = results
            .each_ref()
            .map(|result| outcome_name(result.outcome));
        for (protection, cell) in PROTECTIONS.into_iter().zip(row) {
            let view = view(threat, protection, &results).unwrap();
            let ending = match cell {
                "safe" => "The attack fails.",
                "leak" => "has read client data.",
                "outage" => "is unavailable.",
                _ => "property is violated.",
            };
            assert!(view.headline.ends_with(ending), "{view:?} {row:?}");
            assert!(
                supports(row, protection, &view.reason),
                "{protection:?} {view:?} {row:?}"
            );
            if let Some((case, _)) = view.mitigation {
                let better = outcome_name(result(case.threat, case.protection).outcome);
                assert!(
                    better != cell && ["safe", "caught"].contains(&better),
                    "{view:?}"
                );
            }
        }
        if row[4] != "safe" {
            beats_every_protection.push((threat, row[4]));
        }
    }
    // The table's caption: a network attacker can only cut links, and a server can still break Raft.
    let (network, insiders): (Vec<_>, Vec<_>) = beats_every_protection
        .into_iter()
        .partition(|(threat, _)| threat.attacker() == Attacker::Network);
    assert_eq!(network, [(Threat::CutLinks, "outage")]);
    assert!(insiders.iter().any(|(_, cell)| *cell == "unsafe"));
}

#[test]
fn an_attack_opens_with_a_caption_and_the_attackers_message_in_view() {
    let mut without_messages = Vec::new();
    for &threat in THREATS {
        let protection = AttackCase::default().protection;
        let scenario = captioned_scenario(
            AttackCase { threat, protection },
            &result(threat, protection),
        )
        .unwrap();
        let Some(time) = first_visible_attack(&scenario) else {
            without_messages.push(threat.name());
            continue;
        };
        let seed = scenario.seed;
        let mut run = Run::new(Arc::new(scenario), seed);
        run.seek_time(time);
        let mut messages = run.world().in_flight_messages();
        let is_visible = messages.any(|message| {
            message.held_at.is_some()
                || (message.tampering.is_some() && message.progress_permille(time) > 200)
        });
        assert!(is_visible && run.world().caption().is_some(), "{threat:?}");
    }
    assert_eq!(
        without_messages,
        ["eavesdrop", "cut-links", "sybil", "silent", "disk-rollback"]
    );
}
