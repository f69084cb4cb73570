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
label-key-request = Schlüsselanfrage
label-key-reply = Schlüsselantwort
label-nothing = nichts
label-unequal = nicht gesetzt, in Eintrag { $index }: der Wert ist { $current }
label-forgotten = längst erledigt; Eintrag { $index } hat nichts geändert
label-done = erledigt, in Eintrag { $index }
label-value-is = der Wert ist { $value }
label-no-value = es gibt keinen Wert
label-ask-server = nicht der Leader; Server { $leader } fragen
label-ask-nobody = nicht der Leader, und keiner ist bekannt
label-overwritten = der Eintrag eines anderen Leaders steht an seiner Stelle
label-busy = überlastet, später versuchen
label-failed = es ist fehlgeschlagen
label-set-if-unset = { $key } = { $value }, falls es keinen Wert hat
label-set-if = { $key } = { $value }, falls es { $expected } ist
label-read-of = eine Leseanfrage nach { $key }
label-by-index = von einer Mehrheit bestätigt
label-by-lease = im Vertrauen auf die Lease des Leaders
label-stale = so, wie der Server es hat
label-by-log = als Eintrag des Logs
label-noop = No-op
label-voters = Wähler { $configuration }
label-omitted = ein Befehl, hier nicht aufbewahrt
label-nobody-yet = noch niemand
label-until-agreed = bis zur Einigung auch { $voters }
label-witness = Witness
label-learner = Learner
label-quorums = { $election } wählen, { $commit } committen
label-probing = , sucht
label-gets-snapshot = , Snapshot: { $received } von { $size_bytes } Bytes
label-needs-snapshot = , Snapshot
label-lost-entries = , hat Einträge verloren: zählt nicht
label-arrives = kommt an
label-lost = geht im Netz verloren
label-cut = endet dort, wo die Verbindung getrennt ist
label-corrupt = kommt beschädigt an und wird verworfen
label-crowded = muss weichen: die Verbindung ist voll
label-link-refused = Dieser Link lässt sich nicht öffnen: { $error }. Alles bleibt, wie es war.
label-embed-refused = Dieser Player kann nicht starten: { $error }.
label-properties-note = Nach jedem Ereignis geprüft. Abschnitte (§) und Abbildungen sind die des Raft-Papers.
label-holds = { " " }gilt
label-warns = { " " }warnt
label-violated = { " " }ist verletzt

## Labels in the cluster drawing; keep them to a word or two

picture-term = Term { $term }
picture-leader = Leader
picture-follower = Follower
picture-candidate = Kandidat
picture-pre-candidate = fragt vor
picture-transferring = übergibt
picture-crashed = abgestürzt
picture-paused = angehalten
picture-forgot = Einträge verloren
picture-learner = Learner
picture-witness = Witness
picture-outside = kein Mitglied
picture-votes-for = stimmt für S{ $candidate }
picture-value-is = { $key } = { $value }
picture-no-value = kein { $key }
picture-in-flight = der Schreibauftrag
picture-you = du
picture-a-client = ein Client
picture-client = Client { $client }
picture-writes = schreibt { $key } = { $value }
picture-reads = liest { $key }
picture-heard = hörte { $key } = { $value }
picture-heard-nothing = hörte: kein { $key }
picture-done = schrieb { $key }

## Accessible names in the cluster drawing and the logs

cluster-cluster = Der Cluster
cluster-down = aus
cluster-server = Server { $server }, { $role } in Term { $term }{ $status }, Log bis { $last }, committet bis { $committed }
cluster-open = offen
cluster-cut-both-ways = in beiden Richtungen getrennt
cluster-cut-one-way = von { $from } nach { $to } getrennt
cluster-link = Verbindung zwischen Server { $a } und { $b }, { $state }
cluster-message = { $message } von { $from } an { $to }
cluster-crowd = { $count } Nachrichten von { $from } an { $to }
cluster-held = , angehalten
cluster-will-not-arrive = , kommt nicht an
cluster-forged = , von einem Angreifer
cluster-logs = Logs
cluster-first-entries = Die ersten Einträge
cluster-earlier-entries = Frühere Einträge
cluster-later-entries = Spätere Einträge
cluster-latest-entries = Die neuesten Einträge, dem Ende folgend
cluster-range = { $first } bis { $last } von { $total }
cluster-server-head = Server
cluster-in-snapshot = im Snapshot
cluster-short-candidate = Kand.
cluster-short-pre-candidate = Vork.
cluster-committed = committet
cluster-uncommitted = nicht als committet bekannt
cluster-unsynced = noch nicht auf der Platte
cluster-entry = Eintrag { $index } aus Term { $term }: { $payload }, { $state }
cluster-voter = Wähler
cluster-witness = Witness
cluster-learner = Learner
cluster-outside = kein Mitglied
