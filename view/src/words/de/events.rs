//! German: what happens, and what is done to the cluster.

use super::threats::ATTACKS;
use crate::words::actions::Actions;
use crate::words::events::Events;
use crate::words::extensions::Extensions;
use crate::words::notes::Notes;
use crate::words::planned::Planned;
use crate::words::text::{line, text};

const LOST: &str = "Nachrichten dürfen verloren gehen; Raft wiederholt, worauf es ankommt";
const REPLIES: &str = "der Leader antwortet, wenn der Eintrag angewendet ist";
const LEADER: &str = "Clients sprechen mit dem Leader";

/// What happened.
pub(in crate::words) const EVENTS: Events = Events {
    nothing_yet: line(
        "Noch ist nichts geschehen: alle Server sind Follower.",
        "Anfangszustand",
        "§5.2",
    ),
    sends_heartbeats: line(
        "Server {0} sendet Heartbeats, damit niemand eine Wahl beginnt.",
        "Heartbeat",
        "§5.2",
    ),
    written: line(
        "Die Platte von Server {0} hat fertig geschrieben; was darauf gewartet hat, darf hinaus.",
        "dauerhafter Zustand",
        "Abbildung 2",
    ),
    write_failed: line(
        "Auf der Platte von Server {0} ist ein Schreiben misslungen. Er hält an: was er nicht schreiben kann, darf er nicht versprechen.",
        "dauerhafter Zustand",
        "Abbildung 2",
    ),
    applied: line(
        "Server {0} hat fertig angewendet, woran er gearbeitet hat.",
        "Zustandsmaschine",
        "§5.3",
    ),
    narrated: line("Die Geschichte geht weiter.", "Szenario", ""),
    heartbeat: line(
        "Server {0} hört den Heartbeat von Server {1} und wartet von Neuem.",
        "Heartbeat",
        "§5.2",
    ),
    has_all: line(
        "Server {0} hat schon alles, was Server {1} gesendet hat.",
        "AppendEntries",
        "§5.3",
    ),
    confirms: line(
        "Server {0} bestätigt Server {1}, dass sein Log bis {2} übereinstimmt.",
        "AppendEntries-Antwort",
        "§5.3",
    ),
    snapshot_part: line(
        "Server {0} empfängt die Bytes {1} bis {2} eines Snapshots von {3} Bytes.",
        "InstallSnapshot",
        "§7",
    ),
    snapshot_received: line(
        "Server {0} hat {1} Bytes des Snapshots auf der Platte.",
        "InstallSnapshot-Antwort",
        "§7",
    ),
    asks_leader: line(
        "Server {0} fragt den Leader, was eine Leseanfrage sehen muss.",
        "ReadIndex",
        "Dissertation 6.4",
    ),
    agree_on_key: line(
        "{0} und {1} einigen sich auf einen Schlüssel.",
        "was sie sonst zu sagen haben, wartet darauf",
        "RFC 7748",
    ),
    changes_nothing: line(
        "{0} von {1} erreicht {2}; sie ändert nichts mehr.",
        "Antworten aus einem älteren Term oder zu einer beendeten Wahl werden ignoriert",
        "§5.1",
    ),
    redirects: line(
        "Server {0} führt nicht: er schickt den Client ({1}) zu Server {2}.",
        LEADER,
        "§8",
    ),
    refuses: line(
        "Server {0} hat keine Antwort für {1}: {2}.",
        "was gerade nicht geht, wird abgelehnt, und der Client fragt wieder",
        "§8",
    ),
    knows_no_leader: line(
        "Server {0} führt nicht und kennt keinen Leader für {1}.",
        LEADER,
        "§8",
    ),
    takes: line(
        "{0} nimmt {1} von einem Client entgegen.",
        "Client-Anfrage",
        "§5.3",
    ),
    reads: line(
        "{0} liest {1}, den Zustand nach Eintrag {2}.",
        "eine Leseanfrage wird beantwortet, wenn die Zustandsmaschine aktuell genug ist",
        "§8",
    ),
    not_set: line(
        "{0} erfährt, dass nichts gesetzt wurde: der Wert ist {1}.",
        REPLIES,
        "§5.3",
    ),
    write_done: line(
        "{0} erfährt, dass das Schreiben erledigt ist.",
        REPLIES,
        "§5.3",
    ),
    sent_on: line("{0} wird an Server {1} verwiesen.", LEADER, "§8"),
    try_later: line("{0} soll es später noch einmal versuchen.", LEADER, "§8"),
    overwritten: line(
        "{0} erfährt, dass der Eintrag eines anderen Leaders an die Stelle des eigenen getreten ist.",
        "ein Eintrag, der nie committet wurde, kann ersetzt werden",
        "§5.3",
    ),
    failed: line(
        "{0} erfährt, dass die Anfrage fehlgeschlagen ist.",
        "ein Eintrag kann noch committet werden, wenn sein Leader zurückgetreten ist: wissen kann das niemand",
        "§8",
    ),
    article_before_vowel: "",
    article: "",
    a_message: text("{0} von {1} an {2}"),
    lost: line("{0}", LOST, "§5.1"),
    lost_in_network: text("{0} geht im Netz verloren."),
    cut: text("{0} endet dort, wo die Verbindung getrennt ist."),
    dropped: text("{0} wurde verworfen."),
    receiver_down: text("{0} trifft niemanden an: der Server ist aus."),
    link_full: text("{0} trifft auf eine volle Verbindung."),
    corrupt: text("{0} kommt beschädigt an; die Prüfsumme zeigt es."),
    forged: text("{0} wird abgewiesen: jemand hat die Nachricht erfunden oder geändert."),
    repeated: text("{0} wird abgewiesen: diese Nummer war schon da."),
    too_old: text("{0} wird abgewiesen: die Nachricht war zu lange unterwegs."),
    too_many: text("{0} wird ungelesen weggeworfen: der Absender sendet zu viel."),
    asks: line("{0} fragt Server {1}.", "Client-Anfrage", "§8"),
    asks_again: line(
        "{0} hat rechtzeitig keine Antwort bekommen und fragt Server {1}.",
        "Clients versuchen es erneut; ein wiederholter Befehl wirkt kein zweites Mal",
        "§8",
    ),
    gives_up: line(
        "{0} gibt auf, ohne zu wissen, ob die Anfrage ausgeführt wurde oder noch wird.",
        "ohne Antwort kann ein Befehl ausgeführt worden sein oder nicht",
        "§8",
    ),
    client_waits: line("Ein Client wartet.", "Client", "§8"),
    server: text("Server {0}"),
    your_client: "Dein Client",
    client: text("Client {0}"),
    nobody: "niemand",
    one_server: text("Server {0}"),
    one_client: text("Client {0}"),
    many_servers: text("Server {0} und {1}"),
};

/// The decisions of a server.
pub(in crate::words) const NOTES: Notes = Notes {
    timed_out: "hat zu lange von keinem Leader gehört",
    no_winner: "hat in der Zeit keine Mehrheit gewonnen",
    asked: "soll sein Wahl-Timeout ablaufen lassen",
    pre_vote_won: "weiß, dass eine Mehrheit für ihn stimmen würde",
    transfer: "soll der nächste Leader werden",
    election: line(
        "Server {0} {1} und bittet um Stimmen in Term {2}.",
        "Wahl-Timeout, RequestVote",
        "§5.2",
    ),
    vote_granted: line(
        "Server {0} stimmt in Term {2} für Server {1}.",
        "eine Stimme je Term, wer zuerst kommt, bekommt sie",
        "§5.2",
    ),
    own_vote: line(
        "Die Stimme von Server {0} für sich selbst ist auf der Platte und zählt: {1} von {2}.",
        "eine Mehrheit gewinnt",
        "§5.2",
    ),
    vote_received: line(
        "Server {0} erhält die Stimme von Server {1}: {2} von {3}.",
        "eine Mehrheit gewinnt",
        "§5.2",
    ),
    vote_denied: line(
        "Server {0} erfährt, dass Server {1} seine Stimme verweigert: weiterhin {2} von {3}.",
        "eine Mehrheit gewinnt",
        "§5.2",
    ),
    elected: line(
        "Server {0} hat genug Stimmen: er führt Term {1}.",
        "Wahl eines Leaders",
        "§5.2",
    ),
    recognized: line(
        "Server {0} erkennt Server {1} als Leader von Term {2} an.",
        "Heartbeat",
        "§5.2",
    ),
    term_adopted: line(
        "Server {0} erfährt von Server {2} von Term {1}.",
        "aktuelle Terms werden ausgetauscht",
        "§5.1",
    ),
    stepped_down: line(
        "Server {0} ist nicht mehr {1}: {2}.",
        "ein höherer Term oder der Leader des Terms beendet es",
        "§5.1",
    ),
    higher_term: text("Server {0} ist in Term {1}"),
    leader_exists: text("Server {0} hat diesen Term gewonnen"),
    no_quorum: "er hört von keiner Mehrheit",
    disk_stalled: "seine Platte schreibt nicht",
    removed: text("Eintrag {0}, der ihn ausschließt, ist committet"),
    others_can_lead: "er soll nicht führen, und jetzt können es andere",
    one_entry: text("Eintrag {0}"),
    many_entries: text("die Einträge {0} bis {1}"),
    appended: line(
        "Server {0} hängt {1} an sein Log an.",
        "Replikation des Logs",
        "§5.3",
    ),
    entries_removed: line(
        "Server {0} entfernt {1}: das Log des Leaders hat dort andere.",
        "widersprechende Einträge werden gelöscht",
        "§5.3",
    ),
    match_advanced: line(
        "Server {0} erfährt, dass Server {1} alles bis Eintrag {2} hat.",
        "matchIndex",
        "§5.3",
    ),
    next_moved_back: line(
        "Server {0} geht bis Eintrag {1} zurück, um zu finden, bis wohin das Log von Server {2} übereinstimmt.",
        "nextIndex wird verringert",
        "§5.3",
    ),
    committed: line(
        "Eintrag {0} ist auf einer Mehrheit der Platten: Server {1} committet ihn.",
        "commitIndex",
        "§5.3, §5.4.2",
    ),
    learned_commit: line(
        "Server {0} erfährt, dass alles bis Eintrag {1} committet ist.",
        "leaderCommit",
        "§5.3",
    ),
    withheld: line(
        "Eine Mehrheit hat Eintrag {0}, aber er stammt aus Term {1}: Server {2} committet ihn nicht durch Zählen.",
        "nur Einträge aus dem eigenen Term des Leaders werden durch Zählen committet",
        "§5.4.2, Abbildung 8",
    ),
    waits_anew: line("Server {0} wartet von Neuem.", "Wahl-Timeout", "§5.2"),
    refuses_vote: text("Server {0} verweigert Server {1} seine Stimme"),
    stale_term: line(
        "{0}: jener Term ist vorbei, es ist Term {1}.",
        "eine Anfrage aus einem älteren Term wird abgelehnt",
        "§5.1",
    ),
    already_voted: line(
        "{0}: er hat schon für Server {1} gestimmt.",
        "eine Stimme je Term, wer zuerst kommt, bekommt sie",
        "§5.2",
    ),
    log_behind: line(
        "{0}: das Log des Kandidaten endet mit Eintrag {1} aus Term {2}, das eigene mit Eintrag {3} aus Term {4}.",
        "Wahlbeschränkung: das Log muss mindestens so aktuell sein",
        "§5.4.1",
    ),
    leading: line(
        "{0}: er führt diesen Term selbst.",
        "Election Safety",
        "§5.2",
    ),
    leader_alive: line(
        "{0}: er hat eben erst von Server {1}, dem Leader, gehört.",
        "Anfragen werden ignoriert, solange ein Leader lebt",
        "Dissertation 4.2.3",
    ),
    lower_priority: line(
        "{0}: die eigene Priorität ist {1}, die des Kandidaten {2}, und das eigene Log ist ebenso lang.",
        "Prioritäten",
        "",
    ),
    lease_promised: line(
        "{0}: er hat vielleicht einem Leader versprochen zu warten.",
        "Leases brauchen Wähler, die stillhalten",
        "Dissertation 6.4.1",
    ),
    refuses_entries: text("Server {0} lehnt Einträge von Server {1} ab"),
    too_short: line(
        "{0}: er hat keinen Eintrag {1}, sein Log endet bei {2}.",
        "Konsistenzprüfung",
        "§5.3",
    ),
    term_mismatch: line(
        "{0}: sein Eintrag {1} stammt aus Term {2}, der des Leaders aus Term {3}.",
        "Konsistenzprüfung",
        "§5.3",
    ),
};

/// What the dissertation adds to the paper.
pub(in crate::words) const EXTENSIONS: Extensions = Extensions {
    pre_election: line(
        "Server {0} {1} und fragt, wer in Term {2} für ihn stimmen würde.",
        "PreVote: nichts ändert sich, bevor eine Wahl zu gewinnen ist",
        "Dissertation 9.6",
    ),
    pre_vote_granted: line(
        "Server {0} würde für Server {1} stimmen; das verspricht nichts.",
        "PreVote",
        "Dissertation 9.6",
    ),
    refuses_pre_vote: text("Server {0} würde nicht für Server {1} stimmen"),
    would_vote: line(
        "Server {0} erfährt, dass Server {1} für ihn stimmen würde: {2} von {3}.",
        "PreVote",
        "Dissertation 9.6",
    ),
    would_not_vote: line(
        "Server {0} erfährt, dass Server {1} nicht für ihn stimmen würde: {2} von {3}.",
        "PreVote",
        "Dissertation 9.6",
    ),
    regressed: line(
        "Server {0} stellt fest, dass Server {1} Einträge verloren hat: bestätigt war alles bis {2}. Er zählt nicht mehr.",
        "eine Platte, die vergisst, bricht ihre Versprechen",
        "Dissertation 3.8",
    ),
    configuration_appended: line(
        "Ab jetzt richtet sich Server {0} nach den Mitgliedern in Eintrag {1}, committet oder nicht.",
        "eine Konfiguration gilt, sobald sie im Log steht",
        "Dissertation 4.1",
    ),
    configuration_fell_back: line(
        "Server {0} richtet sich wieder nach den Mitgliedern in Eintrag {1}: die späteren wurden nie committet.",
        "ein entfernter Eintrag nimmt seine Konfiguration mit",
        "Dissertation 4.1",
    ),
    configuration_committed: line(
        "Server {0} erfährt, dass die Mitglieder in Eintrag {1} feststehen.",
        "die nächste Änderung darf beginnen",
        "Dissertation 4.1",
    ),
    caught_up: line(
        "Server {0} hält Server {1} für bereit zu wählen, nach {2} Runden von Einträgen.",
        "neue Server holen auf, bevor sie zählen",
        "Dissertation 4.2.1",
    ),
    transfer_started: line(
        "Server {0} nimmt keine Schreibzugriffe mehr an: er übergibt die Führung an Server {1}.",
        "Übergabe der Führung",
        "Dissertation 3.10",
    ),
    transfer_asked: line(
        "Server {1} hat das ganze Log: Server {0} fordert ihn auf, sofort eine Wahl zu beginnen.",
        "TimeoutNow",
        "Dissertation 3.10",
    ),
    transfer_ended: line(
        "Server {0} übergibt die Führung nicht an Server {1}: {2}.",
        "Übergabe der Führung",
        "Dissertation 3.10",
    ),
    took_too_long: "es hat zu lange gedauert",
    replaced: "ein anderer Server wurde genannt",
    snapshot_taken: line(
        "Server {0} hat einen Snapshot des Zustands nach Eintrag {1} und entfernt die Einträge bis {2}.",
        "Verdichtung des Logs",
        "§7",
    ),
    snapshot_started: line(
        "Server {0} braucht Einträge, die Server {1} nicht mehr hat: er bekommt den Snapshot bis Eintrag {2}.",
        "InstallSnapshot",
        "§7",
    ),
    snapshot_sent: line(
        "Server {1} erfährt, dass Server {0} den Snapshot bis Eintrag {2} hat.",
        "InstallSnapshot",
        "§7",
    ),
    installed_log_kept: line(
        "Server {0} übernimmt den Snapshot bis Eintrag {1} und behält die Einträge danach.",
        "InstallSnapshot",
        "§7",
    ),
    installed_log_dropped: line(
        "Server {0} übernimmt den Snapshot bis Eintrag {1} und verwirft sein Log, das eine andere Geschichte hatte.",
        "InstallSnapshot",
        "§7",
    ),
    read_waits: line(
        "Bevor Server {0} den Zustand bei Eintrag {1} liest, fragt er eine Mehrheit, ob er noch führt.",
        "ReadIndex",
        "Dissertation 6.4",
    ),
    read_confirmed: line(
        "Server {0} darf eine Leseanfrage beantworten, sobald er Eintrag {1} angewendet hat.",
        "ReadIndex",
        "Dissertation 6.4",
    ),
    read_refused: line(
        "Server {0} beantwortet eine Leseanfrage nicht: {1}.",
        "jede Leseanfrage endet mit einer Antwort oder einer Ablehnung",
        "Dissertation 6.4",
    ),
    decides: line("Server {0} entscheidet.", "", ""),
};

/// What is done to the cluster.
pub(in crate::words) const ACTIONS: Actions = Actions {
    from_outside: line("{0}", "Fehler oder Anfrage von außen", ""),
    skipped: line("„{0}“ ändert nichts: {1}.", "übergangen", ""),
    crash: text("Absturz von {0}: Speicher und unfertige Schreibvorgänge sind verloren."),
    restart: text("Neustart von {0} mit dem, was auf der Platte ist."),
    pause: text("Pause von {0}: der Speicher bleibt, nichts geschieht dort."),
    resume: text("Ende der Pause von {0}: was fällig war, geschieht jetzt."),
    time_out: text("Das Wahl-Timeout von {0} läuft jetzt ab."),
    campaign: text("{0} beginnt eine Wahl, erzwungen."),
    cut: text("Keine Nachricht gelangt mehr von {0} zu {1}."),
    restore: text("Nachrichten gelangen wieder von {0} zu {1}."),
    set_link: text("Verbindung von {0} zu {1}: „{2}“."),
    all_servers: "allen Servern",
    cut_all: "Auf keiner Verbindung gelangt mehr eine Nachricht ans Ziel.",
    restore_all: "Auf allen Verbindungen gelangen wieder Nachrichten ans Ziel.",
    set_all_links: text("Alle Verbindungen: „{0}“."),
    partition: text("Eine Partition zwischen {0}."),
    isolate: text("Von allen anderen abgeschnitten: {0}."),
    and: " und ",
    heal: "Alle Verbindungen sind wiederhergestellt.",
    settle: text("Kein Fehler trifft mehr {0}; der Rest bleibt gestört."),
    take_over: "Übernommen: das Szenario tut und sagt nichts mehr.",
    write: text("Geschrieben wird {0} = {1}."),
    write_to: text("Geschrieben wird {0} = {1}, über {2}."),
    compare_and_set: text("{0} wird auf {1} gesetzt, falls es {2} ist."),
    send_again: "Die letzte Anfrage wird noch einmal gesendet.",
    abandon: "Nicht mehr gewartet: was aus der Anfrage wurde, bleibt für immer ungewiss.",
    read: text("Gelesen wird {0}."),
    read_log: text("Gelesen wird {0} über das Log."),
    read_lease: text("Gelesen wird {0} im Vertrauen auf die Lease des Leaders."),
    read_stale: text("Gelesen wird {0}, wie alt die Antwort auch sein mag."),
    transfer: text("Die Führung soll zu {0} wechseln."),
    snapshot: text("Ein Snapshot von {0}; was er abdeckt, verlässt das Log."),
    wipe: text("Alles auf der Platte von {0} ist verloren."),
    readmit: text("Die Aussagen von {0} zählen wieder."),
    force_members: text("Die Mitglieder sind jetzt {0}, erzwungen auf {1}."),
    switch: text("Ab jetzt gilt: „{0}“."),
    dropped: text("Verworfen: „{0}“."),
    duplicated: text("Doppelt gesendet: „{0}“."),
    held: text("Angehalten: „{0}“."),
    released: text("Freigegeben: „{0}“."),
    fault: text("Ein Fehler: „{0}“."),
    outside_contract: text("Außerhalb dessen, was Raft voraussetzt: „{0}“."),
    attacks: ATTACKS,
    add_voter: text("Aus {0} soll ein Wähler werden."),
    add_learner: text("Aus {0} soll ein Learner werden: er erhält das Log ohne Stimme."),
    add_witness: text("Aus {0} soll ein Witness werden: er wählt, ohne Befehle zu behalten."),
    remove: text("Der Cluster soll sich von {0} trennen."),
    replace: text("Durch Joint Consensus sollen Mitglieder sein: „{0}“."),
    leave: "Die gemeinsame Konfiguration soll enden.",
    quorums: text("Ab jetzt wählen {0} Wähler, und {1} committen."),
};

/// What is going to be done. Whom it means stands in the dative.
pub(in crate::words) const PLANNED: Planned = Planned {
    scenario: text("Szenario · {0}"),
    scenario_when: text("Szenario, „{0}“ · {1}"),
    scenario_says: text("Das Szenario sagt „{0}“."),
    scenario_asks: text("Das Szenario fragt „{0}“."),
    scenario_line: text("Das Szenario: „{0}“."),
    yours: text("Was du dann getan hast · {0}"),
    leader: "dem Leader",
    follower: "einem Follower",
    followers: "allen Followern",
    down: "den Servern, die aus sind",
    up: "den Servern, die laufen",
    paused: "den angehaltenen Servern",
    candidates: "den Kandidaten",
    voters: "den Wählern",
    learners: "den Learnern",
    witnesses: "den Witnesses",
    majority: "einer Mehrheit",
    minority: "einer Minderheit",
    newest: "dem Server mit dem neuesten Log",
    oldest: "dem Server mit dem ältesten Log",
    with_entry: text("den Servern mit Eintrag {0}"),
    without_entry: text("den Servern ohne Eintrag {0}"),
    rest: "dem Rest",
    core: "einen Kern von Servern",
    named: text("„{0}“"),
};
