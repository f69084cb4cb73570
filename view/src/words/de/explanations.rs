//! German: why something happened, or did not, and what can be said of a run.

use crate::words::refusals::{RefusalTexts, Refusals, denial_in, read_refusal_in, skipped_in};
use crate::words::text::{line, text};
use crate::words::verdicts::{Demands, Verdicts};
use crate::words::violations::{Details, Violations, detail_in};
use crate::words::why::Why;

/// Questions that begin with why.
pub(in crate::words) const WHY: Why = Why {
    title: "Warum …",
    pause: "zum Fragen anhalten oder etwas auswählen.",
    go: "Zu diesem Moment",
    asked: text("Warum {0}"),
    no_progress: "hängt, steht still, kein Fortschritt, kein Leader",
    event: "ist das geschehen?",
    election: text("hat Server {0} eine Wahl begonnen?"),
    refusal: text("hat Server {0} abgelehnt?"),
    not_elected: text("hat Server {0} nicht gewonnen?"),
    stepped_down: text("ist Server {0} zurückgetreten?"),
    entries_overwritten: text("wurden Einträge von Server {0} ersetzt?"),
    server_down: text("ist Server {0} aus?"),
    not_committed: text("ist Eintrag {0} nicht committet?"),
    waiting: text("wartet {0} noch immer?"),
    so_old: text("ist so alt, was {0} gelesen hat?"),
    silence: "geschieht nichts?",
    your_client: "dein Client",
    client: text("Client {0}"),
    your_client_first: "Dein Client",
    client_first: text("Client {0}"),
    heard_nothing: line(
        "Server {0} hat seit {1} von keinem Leader gehört; seitdem läuft sein Timeout.",
        "Wahl-Timeout",
        "§5.2",
    ),
    old_term: line(
        "Eine Mehrheit hat Eintrag {0}, aber er stammt aus Term {1}: ein anderer Leader könnte ihn noch ersetzen. Eintrag {2}, der erste eigene des Leaders, muss committet werden; dann ist es auch dieser.",
        "nur Einträge aus dem eigenen Term des Leaders werden durch Zählen committet",
        "§5.4.2, Abbildung 8",
    ),
    committed: line(
        "Eintrag {0} ist committet.",
        "eine Mehrheit speichert ihn",
        "§5.3",
    ),
    no_such_entry: line(
        "Der Leader hat keinen Eintrag {0}: er wird nie committet, außer es wird Leader, wer ihn hat.",
        "das Log des Leaders entscheidet",
        "§5.3",
    ),
    works: line(
        "Es fehlt nichts: Server {0} führt und erreicht ein Quorum.",
        "",
        "",
    ),
    no_leader: line(
        "Niemand führt, also kann nichts committet werden.",
        "Wahl eines Leaders",
        "§5.2",
    ),
    never_leads: line(
        "Server {0} darf nicht führen und wählt niemanden, dessen Log älter ist als seines.",
        "Wahlbeschränkung",
        "§5.4.1",
    ),
    nobody_can_win: line(
        "Kein Server könnte jetzt eine Wahl gewinnen.",
        "eine Mehrheit gewinnt",
        "§5.2",
    ),
    election_comes: line(
        "Server {0} beginnt bei {1} eine Wahl und könnte sie gewinnen.",
        "Wahl-Timeout",
        "§5.2",
    ),
    log_behind: line(
        "Server {0} würde Server {1} seine Stimme verweigern: das eigene Log ist aktueller.",
        "Wahlbeschränkung",
        "§5.4.1",
    ),
    client_asked: line(
        "{0} wartet seit {1} und hat zuletzt Server {2} gefragt{3}.",
        "",
        "§8",
    ),
    times: text(", zum {0}. Mal"),
    in_log: line(
        "Server {0} hat es als Eintrag {1} im Log und antwortet, wenn dieser angewendet ist.",
        "",
        "§5.3",
    ),
    read_waits: line(
        "Server {0} beantwortet die Leseanfrage, wenn ein Quorum bestätigt hat, dass er noch führt.",
        "",
        "Dissertation 6.4",
    ),
    waits_to_apply: line(
        "Server {0} antwortet, wenn er Eintrag {1} angewendet hat; er ist bei {2}.",
        "",
        "Dissertation 6.4",
    ),
    travelling: line("Die Anfrage oder die Antwort ist noch unterwegs.", "", ""),
    asks_again: line(
        "Bei {0} verliert er die Geduld und fragt einen anderen Server.",
        "",
        "§8",
    ),
    read_saw: line(
        "Der antwortende Server hatte Einträge bis {0} angewendet; committet war Eintrag {1}.",
        "",
        "Dissertation 6.4",
    ),
    read_saw_unconfirmed: line(
        "Der antwortende Server hatte Einträge bis {0} angewendet; committet war Eintrag {1}. Nichts hat sichergestellt, dass das der neueste ist.",
        "",
        "Dissertation 6.4",
    ),
    takes_all: line("Damit es weitergeht, braucht es {0}.", "", ""),
    takes_any: line("Es genügen {0} von: {1}.", "", ""),
    elect: line(
        "Server {0} braucht {1} Stimmen zum Sieg: er kann auf {2} zählen, und es fehlt {3}.",
        "eine Mehrheit gewinnt",
        "§5.2",
    ),
    commit: line(
        "Eintrag {0} muss auf {1} Platten sein; er ist auf denen von {2}, und von denen von {3} weiß es niemand.",
        "eine Mehrheit speichert ihn",
        "§5.3",
    ),
    lead: line(
        "Server {0} führt, aber für einen Commit braucht es {1} Server: er erreicht {2}, nicht aber {3}.",
        "eine Mehrheit speichert ihn",
        "§5.3",
    ),
    missing: text("Server {0} {1}."),
    down: "ist aus",
    paused: "ist angehalten",
    disk_stuck: "kann nicht schreiben: seine Platte hängt",
    disk_full: "hat keinen Platz für Einträge: seine Platte ist voll",
    cut_to: "ist nicht erreichbar: die Verbindung zu ihm ist getrennt",
    cut_from: "kann nicht antworten: die Verbindung von ihm ist getrennt",
    regressed: "hat Bestätigtes verloren und zählt nicht, bis jemand es erlaubt",
    writing: "schreibt noch auf seine Platte",
    not_arrived: "hat noch nicht geantwortet: Nachrichten sind unterwegs",
    probing: "liegt zurück: der Leader sucht, wo die Logs übereinstimmen",
    refused: "hat abgelehnt",
    silent: "hat noch nicht geantwortet",
    figure_2: "Abbildung 2",
};

/// Why something was refused.
pub(in crate::words) const REFUSALS: Refusals = Refusals {
    skipped: |skipped| skipped_in(&REFUSAL_TEXTS, skipped),
    read: |reason| read_refusal_in(&REFUSAL_TEXTS, reason),
    denied: |why| denial_in(&REFUSAL_TEXTS, why),
};

pub(super) const REFUSAL_TEXTS: RefusalTexts = RefusalTexts {
    means_nobody: text("„{0}“ meint jetzt keinen Server"),
    means_several: text("„{0}“ meint jetzt mehrere Server, und Mitglieder ändern sich einzeln"),
    no_such_server: text("es gibt keinen Server {0}"),
    no_such_message: text("die Nachricht „{0}“ ist nicht unterwegs"),
    so_already: "es ist schon so",
    is_down: text("Server {0} ist aus"),
    is_paused: text("Server {0} ist angehalten"),
    leads: text("Server {0} führt und wartet auf kein Wahl-Timeout"),
    may_not_lead: text("Server {0} darf nicht führen und beginnt keine Wahl"),
    promised: text("Server {0} beginnt keine Wahl, solange die Lease seines Leaders gelten kann"),
    nothing_applied: text(
        "Server {0} hat nichts Neues angewendet oder kennt noch keine Mitglieder",
    ),
    no_link: text("Server {0} hat keine Verbindung zu sich selbst"),
    too_few_may_lead: "wer führen darf, bildet kein Quorum; sie zu heilen verspricht also nichts",
    no_copy: text("von der Platte von Server {0} gibt es keine Kopie"),
    nothing_asked: "dein Client wartet auf keine Antwort",
    nothing_to_attack: "dafür ist keine solche Nachricht da",
    not_signed: "kein Administrator hat es signiert",
    too_large: text("ein Befehl von {0} Bytes ist zu groß"),
    too_many_uncommitted: "zu viel wartet auf den Commit",
    log_full: "das Log ist voll und braucht einen Snapshot",
    disk_full: "die Platte ist voll",
    unreadable: text(
        "auf der Platte von Server {0} besteht ein Datensatz die Prüfsumme nicht: damit darf er nicht starten",
    ),
    client_busy: "zu viele Anfragen warten schon",
    no_leader: "dieser Server führt nicht und kennt keinen Leader",
    other_leads: text("dieser Server führt nicht, sondern Server {0}"),
    too_many_reads: "zu viele Leseanfragen warten",
    lease_disabled: "Leases sind ausgeschaltet",
    lease_expired: "die Lease ist abgelaufen: kein Quorum hat geantwortet",
    transferred: "die Führung wird übergeben, und die Lease mit ihr",
    leadership_lost: "der Leader hat die Führung verloren",
    leader_refused: text("Server {0} konnte nicht helfen"),
    timed_out: "keine Antwort in der Zeit",
    leads_already: "dieser Server führt schon",
    cannot_lead: "das Ziel ist kein Wähler, der alle Befehle hat",
    nothing_committed: text("Eintrag {0}, der erste des Leaders, ist noch nicht committet"),
    another_under_way: text("die Änderung in Eintrag {0} ist noch nicht committet"),
    transfer_under_way: "die Führung wird gerade übergeben",
    learner_first: text("Server {0} muss erst Learner sein und aufholen"),
    not_caught_up: text("Server {0} hat noch nicht aufgeholt (Runde {1})"),
    no_effect: "die Konfiguration ist schon so",
    joint: "erst muss eine gemeinsame Konfiguration enden",
    not_joint: "die Konfiguration ist nicht gemeinsam",
    witness_stays: text("Server {0} kann nicht zum Witness werden, und auch nicht umgekehrt"),
    nobody_could_lead: "keiner der Wähler, die es dann gäbe, hat alle Befehle: niemand könnte führen",
    takes_joint: text("{0}: dazu braucht es Joint Consensus"),
    disjoint: text("die Quoren ({0}) und ({1}) haben keinen Server gemeinsam"),
    no_voters: "eine Konfiguration braucht mindestens einen Wähler",
    id_is_zero: "Server sind ab 1 nummeriert",
    twice: "ein Server ist zweimal genannt",
    locked_out: text("Server {0} wurde ausgeschlossen und kommt nie zurück"),
    witness_without_vote: "ein Witness muss einer der Wähler sein",
    only_witnesses: "mindestens ein Wähler muss die Befehle behalten",
    quorum_size: "ein Quorum braucht mindestens einen Wähler und höchstens alle",
    timeouts_reversed: "das kürzeste Wahl-Timeout ist länger als das längste",
    heartbeat_is_zero: "der Abstand der Heartbeats darf nicht null sein",
    heartbeat_too_slow: "der Abstand der Heartbeats muss kürzer sein als das kürzeste Wahl-Timeout",
    lease_without_stickiness: "Lesen mit Lease braucht Leader-Stickiness",
    limit_is_zero: "Grenzen dürfen nicht null sein",
    id_changes: "ein Server behält seinen Namen",
};

/// What is said of a whole run.
pub(in crate::words) const VERDICTS: Verdicts = Verdicts {
    title: "Eigenschaften dieses Laufs",
    linearizability: "Linearisierbarkeit: könnten Clients etwas merken?",
    recovery: "Liveness: erholt er sich, wenn Fehler enden?",
    recovery_hint: "Ein Kern von Servern ist von da an heil, die anderen bleiben gestört. Was der Kern dann schuldet, und bis wann, folgt aus den Einstellungen. Es geschieht auf einem Zweig: dieser Lauf bleibt, wie er ist.",
    settle: "Fehler beenden und sehen, ob er sich erholt",
    coverage: "Abdeckung: was hat dieser Lauf ausgeübt?",
    coverage_hint: "Dass nichts verletzt wurde, sagt wenig über einen Lauf, in dem wenig geschah.",
    never: text("Nie: {0}"),
    done: "fertig",
    nothing: "nichts",
    not_set: text("nicht gesetzt, es ist {0}"),
    done_long_ago: "längst geschehen",
    by_log: text(
        "✓ Linearisierbar: die Reihenfolge des Logs erklärt die Antworten auf alle {0} Operationen. Das ist der Beweis; keine Suche war nötig.",
    ),
    by_search: text(
        "✓ Linearisierbar: nicht durch die Reihenfolge des Logs, aber eine Suche fand eine andere, die die Antworten auf alle {0} Operationen erklärt.",
    ),
    not_linear: "✗ Nicht linearisierbar: keine Reihenfolge der Operationen erklärt, was Clients erfuhren.",
    unknown_linear: "? Unbekannt: die Reihenfolge des Logs erklärt nicht jede Antwort, und die Suche nach einer anderen wurde aufgegeben. Es kann richtig oder falsch sein.",
    asked: text("Client {0}: {1}"),
    answered: text("Client {0}: {1} → {2}"),
    unanswered: text("Client {0}: {1} (keine Antwort)"),
    order: text(
        "Schlüssel {0}: die längste Reihenfolge, die seine Antworten erklärt ({1} Schritte Suche): {2}.",
    ),
    stuck: text(" Dann erklärt nichts „{0}“, gefragt bei {1}."),
    stuck_by: text(" Dann erklärt nichts „{0}“, gefragt bei {1}: „{2}“ musste davor kommen."),
    recovered: text(
        "✓ Er erholt sich: geheilt wurden {0}, und alles kam innerhalb seiner Schranke.",
    ),
    missing: text("✗ Er erholt sich nicht: geheilt wurden {0}, und etwas fehlt. Gesehen: {1}."),
    not_promised: text(
        "Geheilt wurden {0}; mit diesen Einstellungen ist nichts versprochen: Wahl-Timeouts müssen aus einer Spanne kommen, die viel weiter ist, als eine Wahl dauert.",
    ),
    no_core: "Kein Kern kann geheilt werden: zu wenige Server haben eine Platte, die noch ganz ist, oder er ist es schon.",
    unknown_recovery: text(
        "? Unbekannt: geheilt wurden {0}, und nach sehr vielen Ereignissen war es nicht klar.",
    ),
    demands: Demands {
        leader: "ein Leader, den alle anerkennen",
        stable_leader: "er führt weiter",
        answers: "Clients erhalten Antworten",
        convergence: "alle wenden dasselbe an",
        leaves_joint: "keine Konfiguration bleibt gemeinsam",
    },
    met: text("nach {0} (Schranke: {1})"),
    late: text("nicht innerhalb von {0}"),
    event: text("Ereignis {0}"),
    exercised_messages: "Nachrichten, und was aus ihnen wurde",
    exercised_decisions: "Entscheidungen der Server nach den Regeln, und ihre Gründe",
    exercised_roles: "Rollenwechsel",
    exercised_actions: "Fehler und andere Aktionen",
    exercised_events: "Arten von Ereignissen",
    exercised_effects: "Was Clients und Zustandsmaschinen sahen",
    exercised_properties: "Eigenschaften, die geprüft wurden",
    exercised_dangers: "Was beinahe schiefging",
    exercised: text("{0}: {1} von {2}"),
};

/// What was seen when a property failed.
pub(in crate::words) const VIOLATIONS: Violations = Violations {
    seen: |detail| detail_in(&DETAILS, detail),
};

const DETAILS: Details = Details {
    stands_still: text("{0} Ereignisse geschahen bei {1} µs, und die Zeit vergeht nicht"),
    link_flooded: text("{0} Nachrichten sind von {1} nach {2} unterwegs"),
    two_leaders: text("Server {0} und Server {1} führen beide Term {2}"),
    two_votes: text("Server {0} hat in Term {3} für Server {1} und für Server {2} gestimmt"),
    vote_not_durable: text(
        "die Stimme von Server {0} für Server {1} in Term {2} ging hinaus, bevor sie auf der Platte war",
    ),
    vote_for_outdated: text(
        "Server {0}, dessen Log mit Eintrag {1} aus Term {2} endet, hat für Server {3} gestimmt, dessen Log mit Eintrag {4} aus Term {5} endet",
    ),
    no_votes: text("Server {0} führt Term {1} ganz ohne Stimmen"),
    few_votes: text("Server {0} führt Term {1} nur mit den Stimmen von {2}"),
    term_wrong: text("Server {0} ist in Term {1}, nach Term {2}"),
    term_not_durable: text("Server {0} spricht in Term {1}, und seine Platte kennt nur Term {2}"),
    leader_removed: text("Server {0}, Leader von Term {1}, hat seinen Eintrag {2} entfernt"),
    logs_differ: text(
        "Server {0} hat Eintrag {1} aus Term {2}, wie ein anderer Server auch, aber ihre Logs bis dorthin sind verschieden",
    ),
    leader_lacks: text(
        "Server {0}, Leader von Term {1}, fehlt Eintrag {2}, der in Term {3} committet wurde",
    ),
    committed_twice: text(
        "Eintrag {0} wurde in Term {1} committet, aber dort war schon ein anderer Eintrag committet",
    ),
    commit_unjustified: text(
        "Server {0} hält Eintrag {1} für committet; was ein Quorum in seinem eigenen Term gespeichert hat, endet bei Eintrag {2} oder ist ein anderes Log",
    ),
    given_up: text(
        "Was nach Eintrag {0} committet war, ist bis Eintrag {1} verloren: Server {2}, auf dem die Mitglieder erzwungen wurden, hat es nicht",
    ),
    committed_removed: text(
        "Server {0} hat Eintrag {1} entfernt; er wusste, dass Einträge bis {2} committet sind, und sie sind es bis {3}",
    ),
    out_of_order: text(
        "Server {0} hat bis {1} angewendet, bis {2} committet, und sein Log endet bei {3}",
    ),
    went_back: text("commitIndex oder lastApplied von Server {0} ging von {1} auf {2} zurück"),
    ack_untrue: text(
        "Server {0} sagt Server {1}, dem Leader von Term {2}, er habe alles bis Eintrag {3}; auf seiner Platte steht das nicht",
    ),
    match_untrue: text(
        "Leader {0} zählt Server {1} bis Eintrag {2}, der in diesem Term wahrheitsgemäß Einträge bis {3} bestätigt hat",
    ),
    match_went_back: text(
        "was Server {1} nach Wissen von Leader {0} hat, ging von {2} auf {3} zurück",
    ),
    next_out_of_range: text(
        "Leader {0}, dessen Log bei {1} endet, würde Server {2} als Nächstes Eintrag {3} senden und weiß, dass er Einträge bis {4} hat",
    ),
    append_from_stranger: text("Server {0} sendet AppendEntries für Term {1}, den er nicht führt"),
    append_not_in_log: text(
        "Server {0}, Leader von Term {1}, sendet einen Eintrag {2}, der nicht in seinem Log steht",
    ),
    configuration_wrong: text("die Konfiguration in Eintrag {0} von Server {1}: {2}"),
    one_at_a_time: "die Konfiguration davor ist nicht committet",
    own_term_first: "ihr Leader hat noch keinen Eintrag aus seinem eigenen Term committet",
    one_voter: "sie ist mehr als einen Schritt von der vorigen entfernt",
    joint_committed: "sie beendet eine gemeinsame Konfiguration, die nicht committet ist",
    counts_when_appended: "sie ist die neueste im Log, und der Server richtet sich nach einer anderen",
    disjoint_quorums: text(
        "die Konfigurationen in Eintrag {0} von Server {1} und in Eintrag {2} von Server {3} haben Quoren ohne gemeinsamen Server",
    ),
    snapshot_wrong: text("der Snapshot von Server {0} bis Eintrag {1} aus Term {2}: {3}"),
    last_entry: "kein solcher Eintrag ist committet",
    configuration: "seine Konfiguration ist nicht die an diesem Eintrag",
    state: "sein Zustand ist nicht, was das Log bis dorthin ergibt",
    lowers_indices: "er bringt den Server hinter das zurück, was er angewendet hatte",
    suffix: "das Log, das danach weitergeht, hat eine andere Geschichte",
    applied_differently: text(
        "Server {0} hat einen anderen Eintrag {1} angewendet als ein Server vor ihm",
    ),
    states_differ: text(
        "die Zustandsmaschine von Server {0} ist nach Eintrag {1} eine andere als die eines Servers vor ihm",
    ),
    applied_out_of_turn: text("Server {0} hat Eintrag {1} nach Eintrag {2} angewendet"),
    changed_twice: text(
        "Befehl {1} von Client {0} hat den Zustand in Eintrag {2} noch einmal geändert",
    ),
    answered_differently: text(
        "Befehl {1} von Client {0}, in Eintrag {2} wiederholt, bekam eine andere Antwort als beim ersten Mal",
    ),
    answered_without_effect: text(
        "Client {0} erfuhr, sein Befehl {1} sei erledigt, und kein Eintrag hat das getan",
    ),
    write_out_of_order: text(
        "Befehl {1} von Client {0} wirkte in Eintrag {2}, obwohl Eintrag {3} schon beantwortet war, bevor nach ihm gefragt wurde",
    ),
    wrong_answer: text(
        "Client {0} erfuhr über seine Operation {1} etwas anderes, als das Log bei Eintrag {2} sagt",
    ),
    no_order: text(
        "keine Reihenfolge der Operationen auf dem Schlüssel erklärt alle Antworten, seit Client {0} die Antwort auf seine Operation {1} hat",
    ),
    stale_read: text(
        "Client {0} hat den Zustand nach Eintrag {1} gelesen, obwohl Eintrag {2}, der den Schlüssel ändert, schon beantwortet war, bevor er fragte",
    ),
};
