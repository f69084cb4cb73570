//! German.
//!
//! The glossary that all of it keeps to. Names stay as the paper, the dissertation and
//! the scenario language have them: messages (`AppendEntries`), variables
//! (`commitIndex`), properties (Election Safety), rules and settings (`pre-vote`).
//!
//! | English | German |
//! |---|---|
//! | server, leader, follower | der Server, Leader, Follower |
//! | candidate, pre-candidate | der Kandidat, Vorkandidat |
//! | learner, witness, voter, member | der Learner, Witness, Wähler; das Mitglied |
//! | term, log, entry, index | der Term, das Log, der Eintrag, der Index |
//! | commit, committed | committen, der Commit, committet |
//! | apply | anwenden |
//! | majority, quorum | die Mehrheit, das Quorum |
//! | election, vote, to vote | die Wahl, die Stimme, stimmen für |
//! | election timeout, heartbeat | das Wahl-Timeout, der Heartbeat |
//! | to lead, leadership, to hand it on | führen, die Führung, übergeben |
//! | to step down | zurücktreten |
//! | snapshot, lease | der Snapshot, die Lease |
//! | configuration, joint configuration | die (gemeinsame) Konfiguration |
//! | joint consensus | Joint Consensus |
//! | client, request, answer | der Client, die Anfrage, die Antwort |
//! | a read, a write | die Leseanfrage, das Schreiben |
//! | stale | veraltet |
//! | state machine, command | die Zustandsmaschine, der Befehl |
//! | disk | die Platte |
//! | link, cut, reconnected, held back | die Verbindung, getrennt, verbunden, zurückgehalten |
//! | message: drop, hold, release | die Nachricht: verwerfen, festhalten, freigeben |
//! | crash, down, paused | der Absturz, aus, angehalten |
//! | event, moment, run, branch | das Ereignis, der Moment, der Lauf, der Zweig |
//! | scenario, seed, action | das Szenario, der Seed, die Aktion |
//! | property, violated, rule, option | die Eigenschaft, verletzt, die Regel, die Option |
//!
//! Readers are not addressed where an infinitive or a neutral form does; else with
//! „du“. Numbers have a decimal comma, quotes are „so“.

mod broken;
mod controls;
mod events;
mod explanations;
mod options;
mod page;
mod player;
mod rules;
mod scenarios;
mod situations;
mod threats;
mod views;

use super::Words;

pub(super) static WORDS: Words = Words {
    actions: events::ACTIONS,
    branches: page::BRANCHES,
    break_it: broken::BREAK_IT,
    broken: broken::BROKEN,
    commands: player::COMMANDS,
    diagram: views::DIAGRAM,
    extensions: events::EXTENSIONS,
    editor: scenarios::EDITOR,
    events: events::EVENTS,
    consequences: options::CONSEQUENCES,
    controls: controls::CONTROLS,
    help: page::HELP,
    inspector: views::INSPECTOR,
    links: views::LINKS,
    logs: views::LOGS,
    parse_errors: scenarios::PARSE_ERRORS,
    members: options::MEMBERS,
    names: page::NAMES,
    notes: events::NOTES,
    options: options::OPTIONS,
    outcomes: scenarios::OUTCOMES,
    page: page::PAGE,
    palette: page::PALETTE,
    picture: player::PICTURE,
    planned: events::PLANNED,
    player: player::PLAYER,
    properties: rules::PROPERTIES,
    panels: views::PANELS,
    refusals: explanations::REFUSALS,
    rules: rules::RULES,
    situations: situations::SITUATIONS,
    stage: views::STAGE,
    traces: scenarios::TRACES,
    verdicts: explanations::VERDICTS,
    violations: explanations::VIOLATIONS,
    why: explanations::WHY,
};
