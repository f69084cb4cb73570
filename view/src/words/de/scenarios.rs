//! German: texts of the scenario language, what came out of them, and traces.

use raftworks_sim::check::liveness::Missing;
use raftworks_sim::scenario::{Expected, Instead, Limit, ParseError, Seen, Stage, State, Thing};
use raftworks_sim::{ServerId, Span};

use super::explanations::REFUSAL_TEXTS;
use crate::words::editor::Editor;
use crate::words::outcomes::Outcomes;
use crate::words::parse_errors::ParseErrors;
use crate::words::refusals::no_members;
use crate::words::text::text;
use crate::words::traces::{EvidenceWords, Needs, Traces, evidence_in};
use crate::words::{role_name, servers, span, time, violation};

/// Questions, and the editor of scenarios.
pub(in crate::words) const EDITOR: Editor = Editor {
    prediction: "Deine Vorhersage",
    go_on: "Weiter",
    go_on_title: "Die Zeit laufen lassen (Leertaste)",
    right: "Richtig.",
    wrong: "Nicht ganz.",
    your_answer: "deine Antwort",
    right_answer: "die richtige",
    title: "Das Szenario",
    hint: "Ein Szenario sagt, was der Cluster ist, was ihm geschieht und was herauskommen muss. Dieses ändern, ein anderes einfügen oder eine Datei wählen.",
    help: [
        (
            "book/write-a-scenario.html",
            "Sechs Schritte zu einem Szenario (englisch).",
        ),
        ("book/scenarios.html", "Alle Wörter der Sprache (englisch)."),
    ],
    my_run: "Der gezeigte Lauf:",
    field: "Der Text des Szenarios",
    may_follow: "Hier möglich",
    nothing_follows: "Hier erscheinen Wörter, die am Cursor stehen könnten; Strg + Leertaste nimmt das erste.",
    reads_well: "Keine Fehler.",
    one_error: text("Ein Fehler: {0}."),
    many_errors: text("{0} Fehler. Der erste: {1}."),
    more_errors: text("und {0} weitere"),
    file_too_large: text("Diese Datei hat {0} Bytes, ein Szenario höchstens {1}."),
    file_unreadable: "Diese Datei ist als Text nicht lesbar.",
    line_says: text("Zeile {0}: {1}"),
    properties_hold: "keine Eigenschaft wird unerwartet verletzt",
    came_out: text("{0}: so mit dem Seed des Szenarios"),
    came_out_with: text("{0}: so mit allen {1} Seeds"),
    did_not_come_out: text("{0}: nicht mit Seed {1} ({3} von {4} Seeds): {2}"),
    run: "Starten",
    run_title: "Dieses Szenario öffnen und die Zeit laufen lassen (Strg + Eingabe)",
    format: "Formatieren",
    format_title: "Den Text ordentlich schreiben",
    attempt: "Probieren",
    attempt_title: "Sehen, was herauskommt, mit diesem Seed und zwanzig anderen",
    save: "In Datei sichern",
    save_title: "Diesen Text als Datei aufbewahren",
    load: "Aus Datei…",
    as_scenario: "Als Szenario",
    as_scenario_title: "Den gezeigten Lauf hier einsetzen: seinen Seed und die eigenen Eingriffe als Schritte",
    as_test: "Als Rust-Test",
    as_test_title: "Einen Test sichern, der diesen Lauf wiederholt und seinen Digest vergleicht",
    as_trace: "Als Trace",
    open_trace: "Trace öffnen…",
    open_trace_title: "Einen Trace dieser Seite wiederholen und vergleichen oder einen von einem anderen Programm ansehen",
};

/// Why a text of the scenario language cannot be read.
pub(in crate::words) const PARSE_ERRORS: ParseErrors = ParseErrors { mistake, problem };

fn mistake(error: &ParseError) -> String {
    let (line, column, problem) = (error.line, error.column, problem(error));
    format!("Zeile {line}, Spalte {column}: {problem}")
}

fn problem(error: &ParseError) -> String {
    let expected = expected(&error.expected);
    let found = match &error.found {
        Some(found) => format!("„{found}“"),
        None => "das Ende der Zeile".to_owned(),
    };
    match &error.nearest {
        Some(word) => {
            format!("erwartet: {expected}; gefunden: {found}; ist „{word}“ gemeint?")
        }
        None => format!("erwartet: {expected}; gefunden: {found}"),
    }
}

fn expected(expected: &Expected) -> String {
    match expected {
        Expected::Word(word) => format!("„{word}“"),
        Expected::Once(word) => format!("nur eine Zeile, die mit „{word}“ beginnt"),
        Expected::Thing(what) => thing(*what).to_owned(),
        Expected::Within(what, number) => {
            let (before, after) = limit(*what);
            format!("{before}{number}{after}")
        }
        Expected::BeforeTheEnd(end) => {
            // As it is written in a scenario.
            let end = Span::exactly(end.0);
            format!("eine Zeit vor dem Ende des Szenarios, spätestens {end}")
        }
        Expected::Members(error) => {
            let why = no_members(&REFUSAL_TEXTS, error);
            format!("Mitglieder, die entscheiden können ({why})")
        }
    }
}

fn thing(thing: Thing) -> &'static str {
    match thing {
        Thing::EndOfLine => "das Ende der Zeile",
        Thing::ClosingMark => "ein Anführungszeichen am Ende",
        Thing::Escape => "\\\", \\\\, \\n oder \\r",
        Thing::Statement => "der Anfang einer Zeile",
        Thing::Servers => "Server: eine Zahl, ein Wort wie leader oder majority, oder ein Name",
        Thing::NamedServers => {
            "Server: eine Zahl, ein Wort wie leader oder majority, oder ein Name, den eine Zeile dieses Szenarios gibt"
        }
        Thing::NewName => {
            "ein neuer Name: kleine Buchstaben, Ziffern und Bindestriche, kein Wort der Sprache"
        }
        Thing::AnotherGroup => "„|“ und noch eine Gruppe",
        Thing::Direction => "„->“ oder „<->“",
        Thing::FreshLog => "ein Server, dessen Log keine andere Zeile angibt",
        Thing::ClientNumber => "die Nummer eines Clients",
        Thing::HowManyServers => "wie viele Server",
        Thing::ElectionQuorum => "wie viele Wähler einen Leader wählen",
        Thing::CommitQuorum => "wie viele Wähler einen Eintrag committen",
        Thing::MemberKind => "voter, learner oder witness",
        Thing::PositiveTime => "eine Zeit, die länger als nichts ist",
        Thing::HeartbeatTime => "eine Zeit, die länger als nichts ist, etwa 50ms",
        Thing::ShortHeartbeat => "eine Zeit, die kürzer als das Wahl-Timeout ist, etwa 50ms",
        Thing::LongTimeout => {
            "eine Spanne, die länger als der Abstand der Heartbeats ist, etwa 150ms..300ms"
        }
        Thing::Time => "eine Zeit wie 150ms, höchstens 3600s",
        Thing::Span => "eine Zeit wie 10ms oder eine Spanne wie 8ms..12ms",
        Thing::PositiveSpan => "eine Spanne, die länger als nichts ist, etwa 23ms..46ms",
        Thing::LaterTime => "eine Zeit nach der ersten",
        Thing::Percentage => "ein Prozentsatz wie 2% oder 0.5%",
        Thing::Rate => "eine Rate wie 120% oder 99.5%, höchstens 1000%",
        Thing::Number => "eine Zahl",
        Thing::EventNumber => "die Nummer eines Ereignisses",
        Thing::TermNumber => "ein Term",
        Thing::Index => "ein Index",
        Thing::EntryIndex => "der Index eines Eintrags",
        Thing::FirstLost => "der erste Eintrag, der verloren ist",
        Thing::Entries => "wie viele Einträge",
        Thing::Priority => "eine Priorität",
        Thing::Most => "die Grenze, mindestens 1",
        Thing::Times => "wie viele Male",
        Thing::WhichMessage => "die wievielte solche Nachricht, ab 1",
        Thing::Survivors => "wie viele Schreibvorgänge überleben, oder all",
        Thing::Bandwidth => "Bytes pro Sekunde, mindestens 1, oder off",
        Thing::Capacity => "Nachrichten auf einmal, mindestens 1, oder off",
        Thing::Rule => "eine Regel, etwa one-vote",
        Thing::Option => "eine Option",
        Thing::OnOrOff => "on oder off",
        Thing::Lease => "drift und ein Prozentsatz, oder off",
        Thing::Backoff => "redraw, exponential, candidates oder both",
        Thing::Own => "was dieser Server für sich hat, wie campaign off",
        Thing::Limited => "was begrenzt wird",
        Thing::Application => "cart, likes, bank, seats, name oder configuration",
        Thing::Protection => "off, keys, numbers, encryption oder signatures",
        Thing::LinkChange => "was sich ändert: latency, loss, duplicate, …",
        Thing::MessageKind => "eine Art von Nachricht",
        Thing::ForgedKind => {
            "eine Nachricht, die sich fälschen lässt: append, append-reply, vote-request, vote-reply, pre-vote-request, pre-vote-reply oder timeout-now, oder eine Änderung der Mitglieder"
        }
        Thing::DiskFault => "was einer Platte geschieht",
        Thing::ClockFault => "was einer Uhr geschieht",
        Thing::AboutClient => {
            "etwas über den Client, jedes einmal, und pause oder every, aber nicht beides"
        }
        Thing::EveryFirst => "„every“ vor „outstanding“",
        Thing::ReadsAndCas => "reads und cas, die zusammen nicht mehr als 100% sind",
        Thing::Action => "eine Aktion",
        Thing::Order => "etwas, das zu tun ist",
        Thing::Happening => "etwas, das geschieht, etwa leader oder commit 3",
        Thing::Condition => "eine Bedingung, etwa leader, commit 3 oder x=7",
        Thing::ByOrAt => "„by“ oder „at“ und eine Zeit („from“ gehört zu always und never)",
        Thing::Property => "eine Eigenschaft wie log-matching",
        Thing::HowOften => "wie oft",
        Thing::RightOrWrong => "right oder wrong",
        Thing::WrongChoice => "wrong und eine Antwort",
        Thing::RightChoice => "eine Antwort, die richtig ist",
        Thing::Because => "„because“ und der Grund, oder noch eine falsche Antwort",
        Thing::Topic => "wovon der Text handelt, etwa logs",
        Thing::TextAbove => "darüber eine Zeile, die dem Leser etwas sagt",
        Thing::LanguageCode => "das Kürzel einer Sprache, etwa de",
        Thing::OneTranslation => "eine einzige Übersetzung für jeden Text",
    }
}

/// What stands before and after the number.
fn limit(limit: Limit) -> (&'static str, &'static str) {
    match limit {
        Limit::TextBytes => ("höchstens ", " Bytes"),
        Limit::Steps => ("höchstens ", " Schritte"),
        Limit::Expectations => ("höchstens ", " Erwartungen"),
        Limit::Clients => ("höchstens ", " Clients"),
        Limit::LogEntries => ("höchstens ", " Einträge"),
        Limit::Words => ("Worte in Anführungszeichen, höchstens ", " Zeichen"),
        Limit::Key => ("ein Schlüssel von höchstens ", " Bytes"),
        Limit::Value => ("ein Wert von höchstens ", " Bytes"),
        Limit::ExpectedValue => ("der erwartete Wert, oder nothing, von höchstens ", " Bytes"),
        Limit::Servers => ("eine Zahl von 1 bis ", ""),
        Limit::Server => ("ein Server von 1 bis ", ""),
        Limit::Pause => (
            "mindestens ",
            " ms, oder weniger Server: so viele Nachrichten füllen den Speicher",
        ),
        Limit::Client => ("ein Client von 0, dem des Lesers, bis ", ""),
        Limit::Term => ("ein Term ab ", ""),
        Limit::Operations => ("wie viele Operationen auf einmal, von 1 bis ", ""),
        Limit::Keys => ("wie viele Schlüssel, von 1 bis ", ""),
        Limit::Batch => ("wie viele Einträge, von 1 bis ", ""),
        Limit::Window => ("wie viele Nachrichten, von 1 bis ", ""),
        Limit::Snapshots => ("wie viele Einträge, von 1 bis ", ", oder off"),
        Limit::Chunk => ("wie viele Bytes, von 1 bis ", ""),
    }
}

/// What did not come out.
pub(in crate::words) const OUTCOMES: Outcomes = Outcomes { seen, missing };

fn seen(seen: &Seen) -> String {
    match seen {
        Seen::At(when, what) => format!("bei {}: {}", time(when.0), instead(what)),
        Seen::ToTheEnd(what) => format!("bis zum Ende: {}", instead(what)),
        Seen::TooShort(end) => {
            let end = time(end.0);
            format!("der Lauf endete nach {end}, bevor dies sicher war")
        }
    }
}

fn instead(instead: &Instead) -> String {
    match instead {
        Instead::Leader(Some(leader)) => format!("Server {leader} führt"),
        Instead::Leader(None) => "niemand führt".to_owned(),
        Instead::Servers(servers) => all_of(servers),
        Instead::Leaderless(servers) => format!("niemand führt; {}", all_of(servers)),
        Instead::Wrote(write) => {
            format!("die letzte Antwort galt einem Schreiben, {write}, und keiner Leseanfrage")
        }
        Instead::Answer(Some(answer)) => answer.clone(),
        Instead::Answer(None) => "keine Antwort".to_owned(),
        Instead::Violations(violations) if violations.is_empty() => "keine Verletzung".to_owned(),
        Instead::Violations(violations) => {
            let each: Vec<String> = violations.iter().map(violation).collect();
            each.join("; ")
        }
        Instead::Happened(count) => format!("es geschah {count}-mal"),
    }
}

fn all_of(servers: &[(ServerId, Option<State>)]) -> String {
    let each = servers.iter().map(|(id, state)| {
        let state = state.as_ref().map_or("aus".to_owned(), self::state);
        format!("Server {id}: {state}")
    });
    each.collect::<Vec<_>>().join("; ")
}

fn state(state: &State) -> String {
    match state {
        State::Committed(index) => format!("committet bis {index}"),
        State::Value(value) => value.clone(),
        State::Log(last, applied) => {
            let (index, term) = (last.index, last.term);
            format!("Log bis {index} aus Term {term}, angewendet bis {applied}")
        }
        State::Terms(terms) if terms.is_empty() => "leeres Log".to_owned(),
        State::Terms(terms) => {
            let terms = terms.iter().map(|term| format!(" {term}"));
            ["Log".to_owned()].into_iter().chain(terms).collect()
        }
        State::Term(term) => format!("Term {term}"),
        State::Voters(voters, stage) => {
            let stage = match stage {
                Stage::Committed => "",
                Stage::Uncommitted => ", nicht committet",
                Stage::Joint => ", gemeinsam",
            };
            format!("Wähler: {}{stage}", servers(voters))
        }
    }
}

fn missing(missing: &Missing) -> String {
    match missing {
        Missing::Leader {
            within_us,
            returns,
            roles,
        } => {
            let roles = roles.iter().map(|(id, role, term)| {
                let role = role_name(*role);
                format!("; Server {id}: {role} in Term {term}")
            });
            let livelock = returns.map(|times| {
                format!(", und ein Livelock: der Cluster kam {times}-mal in einen Zustand zurück")
            });
            let (within, livelock) = (span(*within_us), livelock.unwrap_or_default());
            format!(
                "kein Leader innerhalb von {within}{livelock}{}",
                roles.collect::<String>()
            )
        }
        Missing::Answers { asked, within_us } => {
            let (asked, within) = (time(asked.0), span(*within_us));
            format!("gefragt nach {asked}, innerhalb von {within}")
        }
        Missing::Convergence { last, applied } => {
            let applied = applied
                .iter()
                .map(|(id, index)| format!("; Server {id}: bis {index}"));
            format!(
                "Eintrag {last} ist nicht überall angewendet, oder Zustandsmaschinen sind verschieden{}",
                applied.collect::<String>()
            )
        }
        Missing::LeavesJoint(leader) => {
            format!("die Konfiguration von Server {leader} ist noch gemeinsam")
        }
    }
}

/// Traces.
pub(in crate::words) const TRACES: Traces = Traces {
    title: "Traces",
    hint: "Ein Trace ist ein aufgeschriebener Lauf, eine Zeile JSON für jeden Schritt. Einer von dieser Seite oder von raftworks trace wird wiederholt und Zeile für Zeile verglichen. Einer von etcd/raft oder von irgendeinem Programm, das Beobachtungen schreibt, wird gezeigt und beurteilt, soweit er genug sagt.",
    help: ("book/trace.html", "Was in einem Trace steht (englisch)."),
    choose: "Datei wählen…",
    drop: "oder eine hier ablegen.",
    paste: "Oder einen Trace einfügen",
    read: "Lesen",
    save: "Den gezeigten Lauf sichern",
    save_title: "Alles, was bisher simuliert wurde, als Trace, der sich wieder öffnen lässt",
    cancel: "Abbrechen",
    another: "Ein anderer Trace…",
    another_title: "Diesen schließen und einen anderen öffnen",
    reading: text("Lesen: bisher {0} Zeilen"),
    saving: text("Schreiben: bisher {0} Ereignisse"),
    saved: text("{0} Ereignisse als {1} gesichert."),
    stopped: "Abgebrochen. Der Lauf ist, wie er war.",
    run: text("{0}, Seed {1}"),
    untitled: "Ein Lauf ohne Titel",
    same: text("✓ Wiederholt: alle {0} Ereignisse sind gleich."),
    differs: text("✗ Zeile {0} weicht ab, nach {1} gleichen Ereignissen: {2}."),
    other_engine: "Das Programm, das ihn schrieb, verhält sich anders als dieses: Der Lauf lässt sich lesen und beurteilen, aber nicht wiederholen.",
    opened: "Die Seite spielt jetzt diesen Lauf.",
    to_event: text("Zu Ereignis {0}"),
    what_it_says: "Was der Trace selbst sagt",
    other: text("{0}, {1} Beobachtungen"),
    left_out: text(
        "Gezeigt werden nur die ersten {0} Beobachtungen; {1} weitere sind weggelassen. Beurteilt sind auch sie, und wiederholt, soweit sie herauskamen.",
    ),
    of_raftworks: "Ein Trace von Raftworks",
    of_etcd: "Ein Trace von etcd/raft",
    of_another_program: "Ein Trace von einem anderen Programm",
    claims: "Was von dem Lauf behauptet wird",
    held: text("gilt, {0}× geprüft"),
    not_judged: text("nicht beurteilt, es fehlt: {0}"),
    violated: "verletzt",
    needs: Needs {
        election_safety: "Rollen und Terms",
        elected_by_majority: "wer abstimmt und für wen, vom Start eines Servers an",
        one_vote: "Stimmen und Terms",
        terms_grow: "Terms, mehr als einer von einem Server",
        leader_append_only: "die Logs von Leadern oder wo sie enden, mehr als einmal",
        log_matching: "Terms von Einträgen, die aufeinander folgen",
        leader_completeness: "Terms committeter Einträge und die Logs von Leadern späterer Terms",
        committed_by_majority: "was Leader committen und wie weit die Logs der Wähler reichen, von deren Start an",
        commits_agree: "Terms von Einträgen, die zwei Server committet nennen",
        commit_grows: "was ein Server committet nennt, mehr als einmal",
        indices_in_order: "was committet ist und wo Logs enden, oder was angewendet ist",
        state_machine_safety: "was zwei Server angewendet haben",
    },
    line: text("Zeile {0}:"),
    here: text("Zeile {0} (Beobachtung {1} von {2})"),
    playhead: "Gezeigte Beobachtung",
    view: "Der Trace, Zeile für Zeile",
    first: "Zur ersten Zeile (Pos1)",
    last: "Zur letzten Zeile (Ende)",
    previous: "Zur Zeile davor (←)",
    next: "Zur nächsten Zeile (→)",
    previous_breach: "Zur Verletzung davor (Umschalt + ←)",
    next_breach: "Zur nächsten Verletzung (Umschalt + →)",
    keys: "← und → gehen von Zeile zu Zeile, mit Umschalt zu Verletzungen.",
    servers: "Die Server nach dieser Zeile",
    lines: "Zeilen",
    server: "Server",
    term: text("Term {0}"),
    vote: text("Stimme: {0}"),
    commit: text("Commit {0}"),
    applied: text("angewendet {0}"),
    none: "keine",
    more: text("{0} weitere Server sind nicht gezeichnet."),
    earlier: "Frühere Einträge",
    later: "Spätere Einträge",
    ends: "Zu den Enden der Logs",
    entry: text("Eintrag {0} aus Term {1}"),
    unknown: text("Eintrag {0}: sein Term ist nicht bekannt"),
    in_snapshot: text("Eintrag {0} ist in einem Snapshot"),
    a_follower: "Follower",
    a_candidate: "Kandidat",
    the_leader: "Leader",
    unknown_role: "Rolle nicht bekannt",
    starts: "startet",
    wiped: "verliert seine Platte",
    is_role: text("ist {0}"),
    in_term: text("ist in Term {0}"),
    voted: text("hat für {0} gestimmt"),
    no_vote: "hat nicht gestimmt",
    snapshot: text("hat einen Snapshot bis Eintrag {0} aus Term {1}"),
    log: text("sein Log hat ab {0} die Terms {1}"),
    log_ends: text("sein Log endet bei {0}"),
    has: text("hat Eintrag {0} aus Term {1}"),
    committed: text("nennt Eintrag {0} committet"),
    applied_to: text("hat bis {0} angewendet"),
    applies: text("wendet an: {0}"),
    seen: |evidence| evidence_in(&EVIDENCE, evidence),
    wrong: text("Zeile {0}: {1}"),
    too_large: text(
        "Diese Datei hat {0} MiB, die Seite liest höchstens {1}. Die Kommandozeile liest größere: raftworks check-trace.",
    ),
    too_many: text(
        "Dieser Trace hat mehr als {0} Beobachtungen, so viele zeigt die Seite nicht. Die Kommandozeile beurteilt ihn: raftworks check-trace.",
    ),
    nothing_said: "Keine Zeile dieses Traces sagt etwas über einen Server.",
    unreadable: "Diese Datei ist nicht lesbar.",
    run_too_long: text(
        "Als Trace hätte dieser Lauf mehr als {0} MiB. Die Kommandozeile schreibt längere: raftworks trace.",
    ),
    empty: "Erwartet: ein Trace; es ist nichts da.",
    line_too_long: "erwartet: höchstens ein Mebibyte in einer Zeile",
    too_many_lines: text("erwartet: höchstens {0} Zeilen"),
    too_deep: "erwartet: Listen und Objekte höchstens 32-fach ineinander",
    not_json: text("erwartet: JSON; bei Spalte {0} ist es keines"),
    no_object: "erwartet: ein Objekt: { … }",
    lacks: text("erwartet: etwas mit dem Namen „{0}“"),
    odd: text("„{0}“ ist nicht, was es sein soll: {1}"),
    no_role: text("erwartet: eine Rolle; gefunden: „{0}“"),
    neither: "erwartet: ein „event“ oder das „end“",
    after_end: "erwartet: nichts nach dem Ende des Traces",
    other_program: "erwartet: ein Trace von Raftworks; dieser ist von einem anderen Programm",
    other_version: text("erwartet: Version {1} des Formats; dies ist Version {0}"),
    in_scenario: text("in seinem Szenario: {0}"),
    too_many_actions: text("erwartet: höchstens {0} Aktionen"),
    actions_no_text: "erwartet: Wörter als „actions“",
    in_actions: text("in seinen Aktionen: {0}"),
    seed_no_digits: "erwartet: Ziffern als „seed“",
    breaks_off: "der Trace bricht vor seinem Ende ab",
    run_is_over: "wiederholt ist der Lauf hier zu Ende",
    event_follows: "wiederholt folgt hier noch ein Ereignis",
    value_differs: text("{0} ist {1}, erwartet war {2}"),
    nothing: "nichts",
};

const EVIDENCE: EvidenceWords = EvidenceWords {
    two_leaders: text("Server {1} und Server {2} führen beide Term {0}"),
    not_elected: text("Server {0} führt Term {1} ohne die Stimmen von {2} ({3} von {4})"),
    not_on_majority: text("Server {0} committet Eintrag {1}, der auf {2} fehlt ({3} von {4})"),
    two_votes: text("Server {0} stimmt in Term {1} für {3} und hat für {2} gestimmt"),
    older_term: text("Server {0} geht von Term {1} zu Term {2}"),
    leader_removed: text("Server {0}, Leader von Term {1}, hat seinen Eintrag {2} entfernt"),
    logs_differ: text(
        "Server {0} hat Eintrag {1} aus Term {2} nach einem Eintrag {3} aus Term {4}, ein anderer Server nach einem aus Term {5}",
    ),
    leader_lacks: text(
        "Server {0}, Leader von Term {1}, hat Eintrag {2} nicht, der in Term {3} committet genannt wurde",
    ),
    commits_differ: text(
        "Server {0} nennt Eintrag {1} aus Term {2} committet, Server {3} den aus Term {4}",
    ),
    commit_fell: text("Server {0} geht von Commit-Index {1} zurück zu {2}"),
    committed_not_there: text("Server {0} nennt Eintrag {1} committet, endet aber bei {2}"),
    applied_not_committed: text("Server {0} hat Eintrag {1} angewendet und nennt {2} committet"),
    applied_fell: text("Server {0} hat Eintrag {1} angewendet und danach {2}"),
    applied_differ: text("Server {0} hat einen anderen Eintrag {1} angewendet als Server {2}"),
};
