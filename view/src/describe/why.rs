//! Questions that begin with why, and the facts of the answers.

use raftworks_sim::ServerId;
use raftworks_sim::analysis::causes::{CausalFact, CausalQuery, Obstacle, QuorumPurpose};

use super::Sentence;
use super::sentence::sentence;
use super::{event_sentence, servers};
use crate::i18n::time;
use crate::t;

fn client(id: u32, first: bool) -> String {
    match (id, first) {
        (0, false) => t!("why-your-client").to_owned(),
        (0, true) => t!("why-your-client-first").to_owned(),
        (id, false) => t!("why-client", client = id),
        (id, true) => t!("why-client-first", client = id),
    }
}

/// A question, as it follows after “Why”.
pub fn question(question: CausalQuery) -> String {
    match question {
        CausalQuery::Event(_) => t!("why-event").to_owned(),
        CausalQuery::Election(id) => t!("why-election", server = id),
        CausalQuery::Refusal(id) => t!("why-refusal", server = id),
        CausalQuery::NotElected(id) => t!("why-not-elected", server = id),
        CausalQuery::SteppedDown(id) => t!("why-stepped-down", server = id),
        CausalQuery::Overwritten(id) => t!("why-entries-overwritten", server = id),
        CausalQuery::Down(id) => t!("why-server-down", server = id),
        CausalQuery::Entry(index) => t!("why-not-committed", index),
        CausalQuery::Waiting(id) => t!("why-waiting", client = client(id.0, false)),
        CausalQuery::Stale(id) => t!("why-so-old", client = client(id.0, false)),
        CausalQuery::NoProgress => t!("why-silence").to_owned(),
    }
}

/// A fact.
pub fn fact(fact: &CausalFact) -> Sentence {
    match fact {
        CausalFact::Happened(event) => event_sentence(event),
        CausalFact::TimedOut { server, since } => {
            sentence!("why-heard-nothing", server, time = time(since.0))
        }
        CausalFact::Quorum {
            need,
            have,
            missing,
            needed,
        } => quorum(*need, have, missing, *needed),
        CausalFact::Missing { server, obstacle } => Sentence {
            text: t!("why-missing", server, obstacle = obstacle_text(*obstacle)),
            paper: "",
            section: obstacle_section(*obstacle),
        },
        CausalFact::OldTerm {
            index,
            term,
            waits_for,
        } => sentence!("why-old-term", index, term, waits_for),
        CausalFact::Committed { index } => sentence!("why-committed", index),
        CausalFact::NoSuchEntry { index } => sentence!("why-no-such-entry", index),
        CausalFact::Available { leader } => sentence!("why-works", leader),
        CausalFact::NoLeader => sentence!("why-no-leader"),
        CausalFact::MayNotLead(server) => sentence!("why-never-leads", server),
        CausalFact::NoElectableServer => sentence!("why-nobody-can-win"),
        CausalFact::ElectionPending { server, at } => {
            sentence!("why-election-comes", server, time = time(at.0))
        }
        CausalFact::LogBehind { candidate, voter } => sentence!("why-log-behind", voter, candidate),
        other => of_client(other),
    }
}

fn of_client(fact: &CausalFact) -> Sentence {
    match fact {
        CausalFact::RequestPending {
            client: id,
            server,
            since,
            attempts,
        } => {
            let times = match attempts {
                0 | 1 => String::new(),
                n => t!("why-times", attempt = n),
            };
            let (who, since) = (client(id.0, true), time(since.0));
            sentence!(
                "why-client-asked",
                client = who,
                since,
                server,
                attempt = times
            )
        }
        CausalFact::InLog { server, index } => sentence!("why-in-log", server, index),
        CausalFact::ReadWaits { server } => sentence!("why-read-waits", server),
        CausalFact::WaitsToApply {
            server,
            index,
            applied,
        } => sentence!("why-waits-to-apply", server, index, applied),
        CausalFact::InFlight => sentence!("why-travelling"),
        CausalFact::WillRetry { at } => sentence!("why-asks-again", time = time(at.0)),
        CausalFact::ReadObserved {
            applied,
            committed,
            unconfirmed,
        } => {
            if *unconfirmed {
                sentence!("why-read-saw-unconfirmed", applied, committed)
            } else {
                sentence!("why-read-saw", applied, committed)
            }
        }
        CausalFact::Remedy {
            servers: ids,
            enough,
        } => {
            if *enough >= ids.len() {
                sentence!("why-takes-all", servers = servers(ids))
            } else {
                sentence!("why-takes-any", enough, servers = servers(ids))
            }
        }
        _ => Sentence {
            text: String::new(),
            paper: "",
            section: "",
        },
    }
}

fn quorum(need: QuorumPurpose, have: &[ServerId], missing: &[ServerId], needed: usize) -> Sentence {
    let (have, missing) = (servers(have), servers(missing));
    match need {
        QuorumPurpose::Elect(id) => sentence!("why-elect", server = id, needed, have, missing),
        QuorumPurpose::Commit(index) => sentence!("why-commit", index, needed, have, missing),
        QuorumPurpose::Lead(id) => sentence!("why-lead", server = id, needed, have, missing),
    }
}

fn obstacle_text(obstacle: Obstacle) -> &'static str {
    match obstacle {
        Obstacle::Down => t!("why-down"),
        Obstacle::Paused => t!("why-paused"),
        Obstacle::DiskStuck => t!("why-disk-stuck"),
        Obstacle::DiskFull => t!("why-disk-full"),
        Obstacle::CutTo => t!("why-cut-to"),
        Obstacle::CutFrom => t!("why-cut-from"),
        Obstacle::Regressed => t!("why-regressed"),
        Obstacle::Writing => t!("why-writing"),
        Obstacle::InFlight => t!("why-not-arrived"),
        Obstacle::Probing => t!("why-probing"),
        Obstacle::Refused => t!("why-refused"),
        Obstacle::NoResponse => t!("why-silent"),
    }
}

fn obstacle_section(obstacle: Obstacle) -> &'static str {
    match obstacle {
        Obstacle::Writing => t!("why-figure-2"),
        Obstacle::Probing => "§5.3",
        Obstacle::Down | Obstacle::CutTo | Obstacle::CutFrom | Obstacle::NoResponse => "§5.1",
        _ => "",
    }
}
