//! Questions that begin with why, and the facts of the answers.

use raftworks_sim::ServerId;
use raftworks_sim::analysis::causes::{Fact, Need, Obstacle, Question};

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
pub fn question(question: Question) -> String {
    match question {
        Question::Event(_) => t!("why-event").to_owned(),
        Question::Election(id) => t!("why-election", server = id),
        Question::Refusal(id) => t!("why-refusal", server = id),
        Question::NotElected(id) => t!("why-not-elected", server = id),
        Question::SteppedDown(id) => t!("why-stepped-down", server = id),
        Question::Overwritten(id) => t!("why-entries-overwritten", server = id),
        Question::Down(id) => t!("why-server-down", server = id),
        Question::Entry(index) => t!("why-not-committed", index),
        Question::Waiting(id) => t!("why-waiting", client = client(id.0, false)),
        Question::Stale(id) => t!("why-so-old", client = client(id.0, false)),
        Question::Silence => t!("why-silence").to_owned(),
    }
}

/// A fact.
pub fn fact(fact: &Fact) -> Sentence {
    match fact {
        Fact::Happened(event) => event_sentence(event),
        Fact::HeardNothing { server, since } => {
            sentence!("why-heard-nothing", server, time = time(since.0))
        }
        Fact::Quorum {
            need,
            have,
            missing,
            needed,
        } => quorum(*need, have, missing, *needed),
        Fact::Missing { server, obstacle } => Sentence {
            text: t!("why-missing", server, obstacle = obstacle_text(*obstacle)),
            paper: "",
            section: obstacle_section(*obstacle),
        },
        Fact::OldTerm {
            index,
            term,
            waits_for,
        } => sentence!("why-old-term", index, term, waits_for),
        Fact::Committed { index } => sentence!("why-committed", index),
        Fact::NoSuchEntry { index } => sentence!("why-no-such-entry", index),
        Fact::Works { leader } => sentence!("why-works", leader),
        Fact::NoLeader => sentence!("why-no-leader"),
        Fact::MayNotLead(server) => sentence!("why-never-leads", server),
        Fact::NobodyCanWin => sentence!("why-nobody-can-win"),
        Fact::ElectionComes { server, at } => {
            sentence!("why-election-comes", server, time = time(at.0))
        }
        Fact::LogBehind { candidate, voter } => sentence!("why-log-behind", voter, candidate),
        other => of_client(other),
    }
}

fn of_client(fact: &Fact) -> Sentence {
    match fact {
        Fact::Asked {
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
        Fact::InLog { server, index } => sentence!("why-in-log", server, index),
        Fact::ReadWaits { server } => sentence!("why-read-waits", server),
        Fact::WaitsToApply {
            server,
            index,
            applied,
        } => sentence!("why-waits-to-apply", server, index, applied),
        Fact::StillTravelling => sentence!("why-travelling"),
        Fact::AsksAgain { at } => sentence!("why-asks-again", time = time(at.0)),
        Fact::ReadSaw {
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
        Fact::Remedy {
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

fn quorum(need: Need, have: &[ServerId], missing: &[ServerId], needed: usize) -> Sentence {
    let (have, missing) = (servers(have), servers(missing));
    match need {
        Need::Elect(id) => sentence!("why-elect", server = id, needed, have, missing),
        Need::Commit(index) => sentence!("why-commit", index, needed, have, missing),
        Need::Lead(id) => sentence!("why-lead", server = id, needed, have, missing),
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
        Obstacle::Travelling => t!("why-not-arrived"),
        Obstacle::Probing => t!("why-probing"),
        Obstacle::Refused => t!("why-refused"),
        Obstacle::Silent => t!("why-silent"),
    }
}

fn obstacle_section(obstacle: Obstacle) -> &'static str {
    match obstacle {
        Obstacle::Writing => t!("why-figure-2"),
        Obstacle::Probing => "§5.3",
        Obstacle::Down | Obstacle::CutTo | Obstacle::CutFrom | Obstacle::Silent => "§5.1",
        _ => "",
    }
}
