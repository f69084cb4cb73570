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

picture-term = Term { $term }
picture-leader = Leader
picture-follower = Follower
picture-candidate = Kandidat
picture-pre-candidate = Vorkandidat
picture-transferring = übergibt
picture-crashed = abgestürzt
picture-paused = pausiert
picture-forgot = Einträge verloren
picture-learner = Learner
picture-witness = Witness
picture-outside = kein Mitglied
picture-votes-for = stimmt für S{ $candidate }
picture-value-is = { $key } = { $value }
picture-no-value = kein { $key }
picture-in-flight = Schreibzugriff
picture-you = du
picture-a-client = ein Client
picture-client = Client { $client }
picture-writes = { $key } = { $value } schreiben
picture-reads = { $key } lesen
picture-read-result = gelesen: { $key } = { $value }
picture-read-unset = { $key } nicht gefunden
picture-done = { $key } geschrieben

## Accessible names in the cluster view and the logs

cluster-cluster = Cluster-Ansicht
cluster-down = ausgefallen
cluster-server = Server { $server }, { $role } in Term { $term }{ $status }, letzter Index { $last }, Commit-Index { $committed }
cluster-open = verbunden
cluster-cut-both-ways = in beiden Richtungen getrennt
cluster-cut-one-way = von { $from } nach { $to } getrennt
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
cluster-in-snapshot = im Snapshot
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
