## Roles, messages, responses and configurations

label-follower = Follower
label-candidate = Kandidat
label-pre-candidate = Vorkandidat
label-leader = Leader
label-letter-follower = F
label-letter-candidate = K
label-letter-pre-candidate = V
label-letter-leader = L
label-request-vote-reply = RequestVote-Antwort
label-append-entries-reply = AppendEntries-Antwort
label-pre-vote-reply = RequestPreVote-Antwort
label-install-snapshot-reply = InstallSnapshot-Antwort
label-read-index-reply = ReadIndex-Antwort
label-client-request = Client-Anfrage
label-client-reply = Client-Antwort
label-key-request = Schlüsselaustausch-Anfrage
label-key-reply = Schlüsselaustausch-Antwort
label-nothing = nil
label-unequal = Vergleich bei Index { $index } fehlgeschlagen: Der Wert ist { $current }
label-forgotten = veraltete Anfrage; Eintrag { $index } hatte keine Wirkung
label-done = erfolgreich bei Index { $index }
label-value-is = der Wert ist { $value }
label-no-value = der Schlüssel ist nicht gesetzt
label-ask-server = nicht der Leader; Verweis auf Server { $leader }
label-leader-unknown = nicht der Leader; Leader unbekannt
label-overwritten = vom Eintrag eines anderen Leaders überschrieben
label-busy = überlastet; später erneut versuchen
label-failed = fehlgeschlagen
label-set-if-unset = { $key } = { $value }, falls nicht gesetzt
label-set-if = { $key } = { $value }, falls aktuell { $expected }
label-read-of = ein Lesezugriff auf { $key }
label-by-index = per ReadIndex
label-by-lease = per Lease des Leaders
label-stale = aus dem lokalen Zustand (evtl. veraltet)
label-by-log = über das Log
label-noop = No-op
label-voters = Voter { $configuration }
label-omitted = Befehl nicht gespeichert
label-no-members = noch keine
label-joint-with = Joint Consensus mit { $voters }
label-witness = Witness
label-learner = Learner
label-quorums = Wahl-Quorum { $election }, Commit-Quorum { $commit }
label-probing = , Probing
label-gets-snapshot = , Snapshot: { $received } von { $size_bytes } Bytes
label-needs-snapshot = , Snapshot
label-lost-entries = , Einträge verloren (zählt nicht)
label-arrives = kommt an
label-lost = geht im Netzwerk verloren
label-cut = wird verworfen: Die Verbindung ist getrennt
label-corrupt = kommt beschädigt an und wird verworfen
label-link-full = wird verworfen: Die Verbindung ist überlastet
label-link-refused = Dieser Link lässt sich nicht öffnen: { $error }. Der aktuelle Lauf bleibt unverändert.
label-embed-refused = Dieser Player kann nicht starten: { $error }.
label-properties-note = Diese Eigenschaften werden nach jedem Ereignis geprüft. Abschnitte (
label-holds = { " " }gilt
label-warns = { " " }hat eine Warnung
label-violated = { " " }ist verletzt

## Labels in the cluster view; keep them to a word or two

drawing-term = Term { $term }
drawing-leader = Leader
drawing-follower = Follower
drawing-candidate = Kandidat
drawing-pre-candidate = Vorkandidat
drawing-transferring = übergibt
drawing-crashed = abgestürzt
drawing-paused = pausiert
drawing-forgot = Einträge verloren
drawing-learner = Learner
drawing-witness = Witness
drawing-outside = kein Mitglied
drawing-votes-for = stimmt für S{ $candidate }
drawing-value-is = { $key } = { $value }
drawing-no-value = kein { $key }
drawing-in-flight = Schreibzugriff
drawing-you = du
drawing-a-client = ein Client
drawing-client = Client { $client }
drawing-writes = { $key } = { $value } schreiben
drawing-reads = { $key } lesen
drawing-read-result = gelesen: { $key } = { $value }
drawing-read-unset = { $key } nicht gefunden
drawing-wrote = { $key } = { $value } gesetzt
drawing-done = { $key } geschrieben

## Accessible names in the cluster view and the logs

cluster-cluster = Cluster-Ansicht
cluster-down = aus
cluster-server = Server { $server }, { $role } in Term { $term }{ $status }, letzter Index { $last }, Commit-Index { $committed }
cluster-open = verbunden
cluster-cut-both-ways = in beiden Richtungen getrennt
cluster-cut-one-way = von { $from } nach { $to } getrennt
cluster-slow = , langsam: { $latency }
cluster-link = Verbindung zwischen Server { $a } und { $b }, { $state }
cluster-message = { $message } von { $from } an { $to }
cluster-crowd = { $count } Nachrichten von { $from } an { $to }
cluster-held = , zurückgehalten
cluster-will-not-arrive = , kommt nicht an
cluster-forged = , von einem Angreifer
cluster-logs = Logs
cluster-first-entries = Erste Einträge
cluster-earlier-entries = Frühere Einträge
cluster-later-entries = Spätere Einträge
cluster-latest-entries = Den neuesten Einträgen folgen
cluster-range = { $first } bis { $last } von { $total }
cluster-server-head = Server
cluster-short-candidate = Kand.
cluster-short-pre-candidate = Vork.
cluster-committed = committet
cluster-uncommitted = nicht als committet bekannt
cluster-unsynced = noch nicht persistiert
cluster-entry = Eintrag { $index } aus Term { $term }: { $payload }, { $state }
cluster-voter = Voter
cluster-witness = Witness
cluster-learner = Learner
cluster-outside = kein Mitglied

## Legend

legend-title = Legende
legend-servers = Server
legend-logs = Log-Einträge
legend-messages = Nachrichten
legend-network = Netzwerk
legend-leader = Leader. Die Farbe zeigt den Term.
legend-follower = Follower. Der Ring zeigt die Zeit bis zum Election-Timeout.
legend-candidate = Kandidat oder Vorkandidat
legend-down = Abgestürzter Server
legend-paused = Pausierter Server
legend-learner = Learner: erhält Einträge, stimmt aber nicht ab
legend-witness = Witness: stimmt ab, speichert aber keine Befehle
legend-non-member = Server, der kein Mitglied ist
legend-violator = Leader, der an einer Verletzung beteiligt ist
legend-votes = Stimmen für einen Kandidaten: erhalten, unterwegs, ausstehend, verweigert
legend-client = Client
legend-quorum = Server, die ein Quorum bilden
legend-outline = Server, von denen der Text spricht
legend-second-outline = Eine zweite Gruppe, von der der Text spricht
legend-cause = Nachricht, die zu einer Verletzung führte
legend-decisive-cause = Nachricht, die eine deaktivierte Regel verhindert hätte
legend-committed = Committeter Eintrag aus Term 2 an Index 7
legend-uncommitted = Eintrag, den dieser Server nicht als committet kennt
legend-unsynced = Noch nicht persistierter Eintrag
legend-command = Eintrag mit seinem Befehl unter dem Term
legend-noop = No-op-Eintrag (abgerundet)
legend-configuration = Konfigurationseintrag: eine Mitgliedschaftsänderung
legend-gap = Kein Eintrag an diesem Index
legend-snapshot = Snapshot, der die Einträge bis Index 6 ersetzt
legend-heartbeat = Heartbeat: AppendEntries ohne Einträge
legend-entries = AppendEntries mit drei Einträgen
legend-entries-with-command = AppendEntries mit dem Befehl des letzten Eintrags
legend-request-vote = RequestVote
legend-request-pre-vote = RequestPreVote
legend-accepted = Antwort: Stimme erteilt oder Anfrage angenommen
legend-refused = Antwort: abgelehnt
legend-install-snapshot = InstallSnapshot
legend-timeout-now = TimeoutNow: überträgt die Leader-Rolle
legend-write = Schreibzugriff eines Clients
legend-compare-and-set = Compare-and-set eines Clients
legend-read = Lesezugriff eines Clients oder ReadIndex zwischen Servern
legend-succeeded = Antwort: Die Anfrage war erfolgreich
legend-redirect = Antwort: Dieser Server ist nicht der Leader
legend-key = Schlüsselaustausch
legend-lost = Nachricht, die verloren geht
legend-held = Zurückgehaltene Nachricht
legend-forged = Nachricht eines Angreifers
legend-group = 40 Nachrichten auf einer Verbindung, bei hoher Last
legend-link = Verbindung
legend-active-link = Verbindung zu einem Leader oder Kandidaten
legend-slow-link = Langsame Verbindung: mindestens die doppelte Latenz des Clusters
legend-cut-link = Getrennte Verbindung
legend-one-way-link = Verbindung, die nur in Pfeilrichtung funktioniert
legend-partition = Die Seiten einer Netzwerkpartition
