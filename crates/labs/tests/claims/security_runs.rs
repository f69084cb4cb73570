//! Checks what Explore says and draws for each cell of the Security lab against the cell's run.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use raftworks_labs::security::view::{AttackCase, view};
use raftworks_labs::security::{AttackOutcome, Threat};
use raftworks_scenario::{Run, Scenario};
use raftworks_sim::{
    Action, Attack, EventKind, LossReason, MessageId, MessageKind, Note, Protection, ServerId,
    Setting, Tampering,
};
use raftworks_view::cluster::{DisplayOptions, Painter, Viewport};
use raftworks_view::explain::counterexample::find_counterexample;
use raftworks_view::timeline::Pacer;

use crate::security::cases;

/// A message of the attacker that has arrived, with the reason if it was rejected.
type Arrival = (MessageId, Tampering, Option<LossReason>);

/// A cell's run, played to its end.
struct Played {
    run: Run,
    /// The captions, joined.
    captions: String,
    /// The servers that the picture marks during the first caption.
    marked: BTreeSet<ServerId>,
    /// The servers whose keys were stolen.
    stolen: BTreeSet<ServerId>,
    arrivals: Vec<Arrival>,
    /// The server of each vote that was really granted, and of each that was refused.
    granted: Vec<ServerId>,
    refused: Vec<ServerId>,
}

impl Played {
    fn of(scenario: Scenario) -> Played {
        let (seed, until) = (scenario.seed, scenario.until);
        let mut played = Played {
            run: Run::new(Arc::new(scenario), seed),
            captions: String::new(),
            marked: BTreeSet::new(),
            stolen: BTreeSet::new(),
            arrivals: Vec::new(),
            granted: Vec::new(),
            refused: Vec::new(),
        };

        let mut hostile = BTreeMap::new();
        while played.run.next_event_by(until).is_some() {
            played.observe_messages(&mut hostile);
            played.observe_servers();
            played.observe_caption();
        }
        played
    }

    fn observe_messages(&mut self, hostile: &mut BTreeMap<MessageId, Tampering>) {
        let world = self.run.world();
        let arrival = match world.event().kind {
            EventKind::Delivered { message, .. } => Some((message, None)),
            EventKind::Lost {
                message, reason, ..
            } if is_rejection(reason) => Some((message, Some(reason))),
            _ => None,
        };
        if let Some((id, reason)) = arrival
            && let Some(tampering) = hostile.remove(&id)
        {
            self.arrivals.push((id, tampering, reason));
        }

        for id in &world.event().sent {
            let tampering = world.in_flight_message(*id).and_then(|sent| sent.tampering);
            hostile.extend(tampering.map(|tampering| (*id, tampering)));
        }
    }

    fn observe_servers(&mut self) {
        let event = self.run.world().event();
        if let EventKind::Acted {
            action: Action::Attack(Attack::StealKeys(_)),
            groups,
            ..
        } = &event.kind
        {
            self.stolen.extend(groups.iter().flatten());
        }

        for (server, note) in &event.notes {
            match note {
                Note::VoteGranted { .. } => self.granted.push(*server),
                Note::VoteRefused { .. } => self.refused.push(*server),
                _ => {}
            }
        }
    }

    fn observe_caption(&mut self) {
        let Some(caption) = self.run.world().caption() else {
            return;
        };
        if self.captions.is_empty() {
            self.marked = marked_servers(&self.run);
        }
        if !self.captions.ends_with(&*caption.text) {
            self.captions += &caption.text;
        }
    }

    /// Returns whether the attacker's messages were all of one sort, and rejected for `reason`.
    fn rejects_all(&self, how: Tampering, kind: MessageKind, reason: LossReason) -> bool {
        let is_expected = |(id, tampering, rejection): &Arrival| {
            (id.kind, *tampering, *rejection) == (kind, how, Some(reason))
        };
        !self.arrivals.is_empty() && self.arrivals.iter().all(is_expected)
    }

    /// Returns the servers in whose names the attacker's messages were delivered.
    fn impersonated(&self) -> BTreeSet<ServerId> {
        self.arrivals
            .iter()
            .filter(|(_, _, rejection)| rejection.is_none())
            .map(|(id, ..)| id.servers().unwrap().0)
            .collect()
    }

    /// Returns each phrase that a caption can have about the outcome, and whether it is true.
    fn claims(&self) -> Vec<(&'static str, bool)> {
        use MessageKind::{AppendEntries, RequestVote, RequestVoteReply};
        use Tampering::{Altered, Forged, Redirected, Replayed};

        let world = self.run.world();
        let lacks_mac = |how, kind| self.rejects_all(how, kind, LossReason::Forged);
        let is_replay = self.rejects_all(Replayed, AppendEntries, LossReason::Replayed);
        let is_hidden = world.commands_hidden() > 0 && world.commands_read() == 0;
        let is_paused = |id: &ServerId| world.host(*id).unwrap().is_paused();
        let holds = |id| self.stolen == BTreeSet::from([ServerId(id)]);
        let votes_of_s3 = self.granted.iter().filter(|id| id.0 == 3).count();
        let has_one_term = world.hosts().iter().all(|host| host.node().term().0 == 1);
        let values: Vec<Option<&str>> = world
            .hosts()
            .iter()
            .map(|host| host.store().get("x"))
            .collect();

        vec![
            ("reads the writes in plaintext", world.commands_read() > 0),
            ("encryption hides", is_hidden),
            (
                "reject the forged vote requests",
                lacks_mac(Forged, RequestVote),
            ),
            (
                "reject the forged votes",
                lacks_mac(Forged, RequestVoteReply),
            ),
            ("rejects the forged entry", lacks_mac(Forged, AppendEntries)),
            (
                "rejects each altered message",
                lacks_mac(Altered, AppendEntries),
            ),
            ("sequence numbers were already used", is_replay),
            (
                "rejects the copied vote",
                lacks_mac(Redirected, RequestVoteReply),
            ),
            (
                "rejects its reflected heartbeats",
                lacks_mac(Redirected, AppendEntries),
            ),
            ("reject the junk messages", lacks_mac(Forged, AppendEntries)),
            (
                "have rotated theirs",
                world.key_rotations() > 0 && lacks_mac(Forged, RequestVote),
            ),
            (
                "drops all but one in twenty",
                (0.04..0.06).contains(&self.accepted_share()),
            ),
            (
                "the leader keeps leading",
                has_one_term && world.leader().is_some(),
            ),
            ("still form a majority", values.contains(&Some("1"))),
            ("S2 never received that entry", values[1].is_none()),
            (
                "receives x = 2, and the other x = 1",
                values.contains(&Some("2")) && values.contains(&Some("1")),
            ),
            ("the keys of S2", holds(2)),
            ("the keys of S3", holds(3)),
            (
                "the keys of the paused server",
                self.stolen.iter().all(is_paused),
            ),
            ("S3 itself votes only once", votes_of_s3 == 1),
            ("S2 itself refuses", self.refused.contains(&ServerId(2))),
        ]
    }

    fn accepted_share(&self) -> f64 {
        let accepted = self
            .arrivals
            .iter()
            .filter(|(_, _, rejection)| rejection.is_none());
        accepted.count() as f64 / self.arrivals.len() as f64
    }
}

fn is_rejection(reason: LossReason) -> bool {
    matches!(
        reason,
        LossReason::Forged | LossReason::Replayed | LossReason::RateLimited
    )
}

fn marked_servers(run: &Run) -> BTreeSet<ServerId> {
    let viewport = Viewport {
        width: 876.0,
        height: 590.0,
        is_playing: false,
        reduced_motion: false,
    };
    let pacer = Pacer::at(run, run.world().now());
    let parts = Painter::default().paint(run.world(), &pacer, viewport, &DisplayOptions::default());
    parts
        .iter()
        .filter(|part| part.accessible_name.contains("keys stolen"))
        .map(|part| ServerId(part.key["server-".len()..].parse().unwrap()))
        .collect()
}

fn check_captions(case: AttackCase, played: &Played, used: &mut BTreeSet<&'static str>) {
    let captions = &played.captions;
    let mut claims = played.claims();
    claims.retain(|(phrase, _)| captions.contains(phrase));
    for &(phrase, is_true) in &claims {
        assert!(is_true, "{case:?}: {phrase}");
        used.insert(phrase);
    }

    let world = played.run.world();
    let is_rejected = played
        .arrivals
        .iter()
        .any(|(_, _, reason)| reason.is_some());
    let is_stopped = is_rejected || world.commands_hidden() > 0;
    let is_safe = case.threat.outcome(case.protection) == AttackOutcome::Safe;
    let says_stopped = captions.starts_with("The attack is stopped");
    let says_failed = captions.contains("attack fails");

    assert_eq!(says_stopped, is_stopped, "{case:?}: {captions}");
    assert_eq!(says_stopped || says_failed, is_safe, "{case:?}: {captions}");
    assert!(!is_safe || !claims.is_empty(), "{case:?}: {captions}");
    assert_eq!(
        captions.contains("is exposed"),
        world.commands_read() > 0,
        "{case:?}"
    );
}

fn check_keys(case: AttackCase, headline: &str, played: &Played) {
    let has_keys = !played.stolen.is_empty();
    assert_eq!(played.marked, played.stolen, "{case:?}");
    assert_eq!(headline.contains("keys"), has_keys, "{case:?}: {headline}");
    assert_eq!(
        played.captions.contains("attacker holds"),
        has_keys,
        "{case:?}"
    );
    assert!(
        !has_keys || played.impersonated().is_subset(&played.stolen),
        "{case:?}"
    );
}

fn check_assumptions(case: AttackCase, played: &Played) {
    let Some(found) = find_counterexample(&played.run) else {
        assert_ne!(case.threat.outcome(case.protection), AttackOutcome::Unsafe);
        return;
    };
    let text: String = found.further_assumptions().collect();

    let is_unauthenticated = !played.impersonated().is_subset(&played.stolen);
    assert_eq!(
        text.contains("tampered"),
        is_unauthenticated,
        "{case:?}: {text}"
    );
    assert!(
        !is_unauthenticated || case.protection == Protection::Off,
        "{case:?}"
    );
    assert_eq!(
        text.contains("keys"),
        !played.stolen.is_empty(),
        "{case:?}: {text}"
    );
    for server in &played.stolen {
        assert!(
            text.contains(&format!("held the keys of S{server},")),
            "{case:?}: {text}"
        );
    }
    assert_eq!(
        text.contains("administrator"),
        case.threat == Threat::Sybil,
        "{text}"
    );
}

#[test]
fn the_words_and_the_picture_of_each_cell_agree_with_its_run() {
    let mut used = BTreeSet::new();
    let mut known = BTreeSet::new();
    for case in cases() {
        let shown = view(case).unwrap();
        // A share link carries the scenario as text.
        let played = Played::of(Scenario::parse(&shown.scenario.to_string()).unwrap());

        check_captions(case, &played, &mut used);
        check_keys(case, &shown.headline, &played);
        check_assumptions(case, &played);
        known.extend(played.claims().into_iter().map(|(phrase, _)| phrase));
    }
    assert_eq!(used, known);
}

#[test]
fn a_stopped_attack_is_the_run_of_its_file_with_another_caption() {
    for case in cases().filter(|case| case.threat.defense() == Some(case.protection)) {
        let mut file = Scenario::parse(case.threat.text()).unwrap();
        file.cluster.set(Setting::Protection(case.protection));
        let original = Played::of(file);
        let stopped = Played::of(case.threat.scenario(case.protection).unwrap());

        assert_eq!(stopped.run.world().digest(), original.run.world().digest());
        assert!(!stopped.captions.contains(&original.captions), "{case:?}");
    }
}
