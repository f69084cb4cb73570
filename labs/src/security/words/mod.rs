//! The laboratory of attacks on messages.

#![allow(missing_docs, reason = "the fields are messages")]

mod de;
mod en;

use raftworks_view::i18n::{Language, language};

use crate::security::{Alarm, Outcome, Threat};
use raftworks_sim::Protection;

use crate::text::Text;

/// The texts of this file.
pub struct Threats {
    pub question: &'static str,
    pub attack: &'static str,
    pub stranger: &'static str,
    pub insider: &'static str,
    pub names: ThreatNames,
    pub outcomes: OutcomeNames,
    /// What protects messages.
    pub protections: ProtectionNames,
    /// What each adds to the one before it.
    pub adds: ProtectionNames,
    /// Their buttons.
    pub protect: ProtectionNames,
    /// Its button, too.
    pub limit: &'static str,
    pub play: &'static str,
    pub play_here: &'static str,
    /// What an attack needs, and does not find.
    pub needs_leader: &'static str,
    pub needs_servers: Text<1>,
    pub needs_strangers: &'static str,
    pub needs_odd: &'static str,
    pub show_all: &'static str,
    pub show_few: &'static str,
    pub lesson: &'static str,
    pub legend: &'static str,
    /// What comes of an attack that is played.
    pub is_stuck: &'static str,
    pub was_read: &'static str,
    pub fails: &'static str,
    /// Why an attack ends as it does.
    pub forged: &'static str,
    pub repeated: &'static str,
    pub too_old: &'static str,
    pub too_many: &'static str,
    pub not_signed: &'static str,
    pub nobody_signs: &'static str,
    pub hidden: &'static str,
    pub readable: &'static str,
    pub renewed: &'static str,
    pub unhidden: &'static str,
    pub nothing_protects: &'static str,
    pub genuine: &'static str,
    pub never_arrived: &'static str,
    pub no_key_helps: &'static str,
    pub insider_may: &'static str,
    pub insider_signs: &'static str,
    pub no_proof: &'static str,
    pub tolerated: &'static str,
    /// How many runs were attacked, and not.
    pub alarmed: Text<1>,
    /// What stands above how good an alarm is.
    pub alarm: &'static str,
    pub recall: &'static str,
    pub precision: &'static str,
    pub delay: &'static str,
    pub alarms: AlarmNames,
    /// A server.
    pub convicted: Text<1>,
    /// What it signed: a term, and a server, or an index and a command.
    pub i_vote: Text<2>,
    pub entry_is: Text<3>,
    pub no_command: Text<2>,
    pub evidence: &'static str,
    pub save_evidence: &'static str,
}

texts_of! { ThreatNames(&'static str) for Threat {
    reads: Threat::Reads,
    cuts: Threat::Cuts,
    later_term: Threat::LaterTerm,
    votes: Threat::Votes,
    entries: Threat::Entries,
    commit: Threat::Commit,
    heartbeat: Threat::Heartbeat,
    held: Threat::Held,
    redirected: Threat::Redirected,
    reflected: Threat::Reflected,
    flood: Threat::Flood,
    phantoms: Threat::Phantoms,
    removed: Threat::Removed,
    votes_twice: Threat::VotesTwice,
    false_acknowledgement: Threat::FalseAcknowledgement,
    two_stories: Threat::TwoStories,
    ignores_logs: Threat::IgnoresLogs,
    inflates_terms: Threat::InflatesTerms,
    floods: Threat::Floods,
    floods_limited: Threat::FloodsLimited,
    silent: Threat::Silent,
    old_disk: Threat::OldDisk,
} }

texts_of! { OutcomeNames(&'static str) for Outcome {
    broken: Outcome::Broken,
    caught: Outcome::Caught,
    no_leader: Outcome::NoLeader,
    read: Outcome::Read,
    stopped: Outcome::Stopped,
    harmless: Outcome::Harmless,
} }

texts_of! { ProtectionNames(&'static str) for Protection {
    nothing: Protection::Nothing,
    keys: Protection::Keys,
    numbers: Protection::Numbers,
    encryption: Protection::Encryption,
    signatures: Protection::Signatures,
} }

texts_of! { AlarmNames(&'static str) for Alarm {
    forged: Alarm::Forged,
    repeated: Alarm::Repeated,
    too_old: Alarm::TooOld,
    no_leader: Alarm::NoLeader,
    contradiction: Alarm::Contradiction,
} }

/// Returns the messages in the current language.
pub fn threats() -> &'static Threats {
    match language() {
        Language::English => &en::THREATS,
        Language::German => &de::THREATS,
    }
}
