### The recap at the end of the course.

recap-title = Zusammenfassung: Raft auf einer Seite
recap-complete = Du hast den Kurs abgeschlossen.
recap-introduction = Das Raft-Paper fasst den Algorithmus in Abbildung 2 zusammen und seine Garantien in Abbildung 3. Jede Zeile verweist auf das Kapitel, das sie erklärt.
recap-chapter = Kapitel { $chapter }

recap-state = Abbildung 2: Zustand
recap-term-and-vote = Ein Server persistiert currentTerm und votedFor, bevor er antwortet.
recap-log = Auch das Log wird persistiert. Jeder Eintrag enthält einen Befehl und den Term, in dem er entstanden ist.
recap-commit-index = commitIndex ist der höchste bekanntermaßen committete Index. Er wird nicht persistiert.
recap-progress = Ein neuer Leader setzt jeden nextIndex auf seinen letzten Index plus eins und jeden matchIndex auf 0.

recap-request-vote = Abbildung 2: RequestVote
recap-one-vote = Kandidaten mit niedrigerem Term ablehnen. Pro Term für höchstens einen Kandidaten stimmen.
recap-up-to-date = Nur zustimmen, wenn das Log des Kandidaten mindestens so aktuell ist wie das eigene.

recap-append-entries = Abbildung 2: AppendEntries
recap-lower-term = Einen Leader mit niedrigerem Term ablehnen.
recap-check = Ablehnen, wenn das Log an prevLogIndex keinen Eintrag mit dem Term prevLogTerm hat.
recap-truncate = Bei einem Konflikt den vorhandenen Eintrag und alle folgenden löschen.
recap-append = Alle Einträge anhängen, die noch nicht im Log stehen.
recap-leader-commit = commitIndex auf leaderCommit erhöhen, aber nicht über den letzten neuen Eintrag hinaus.

recap-servers = Abbildung 2: Regeln für Server
recap-apply = Jeder Server wendet committete Einträge der Reihe nach an und erhöht lastApplied.
recap-higher-term = Sieht ein Server einen höheren Term, übernimmt er ihn und wird Follower.
recap-timeout = Ein Follower startet eine Wahl, wenn sein Election-Timeout abläuft.
recap-candidate = Ein Kandidat erhöht seinen Term, stimmt für sich, setzt seinen Timeout zurück und fordert Stimmen an.
recap-outcome = Ein Kandidat gewinnt mit einem Quorum, folgt einem neuen Leader oder versucht es nach dem Timeout erneut.
recap-heartbeats = Ein Leader sendet Heartbeats, um Wahlen zu verhindern.
recap-command = Ein Leader hängt jeden Befehl eines Clients an und antwortet nach dem Anwenden.
recap-retry = Ein Leader sendet die Einträge ab nextIndex. Scheitert die Prüfung, senkt er nextIndex und versucht es erneut.
recap-commit = Ein Leader committet Index N, wenn ein Quorum Eintrag N speichert und dieser aus seinem aktuellen Term stammt.

recap-properties = Abbildung 3: Safety-Eigenschaften
recap-election-safety = Election Safety: Pro Term wird höchstens ein Leader gewählt.
recap-append-only = Leader Append-Only: Ein Leader überschreibt oder löscht nie Einträge im eigenen Log.
recap-log-matching = Log Matching: Logs mit einem Eintrag gleichen Indexes und Terms sind bis zu diesem Eintrag identisch.
recap-completeness = Leader Completeness: Der Leader jedes späteren Terms hat jeden committeten Eintrag.
recap-state-machine-safety = State Machine Safety: Nie wenden zwei Server am selben Index verschiedene Einträge an.

recap-beyond = Über den Kern hinaus
recap-membership = Immer nur einen Voter ändern oder Joint Consensus nutzen (§6).
recap-snapshots = Das Log mit Snapshots kompaktieren und weit zurückliegenden Followern InstallSnapshot senden (§7).
recap-reads = Lesezugriffe per ReadIndex, Log oder Lease linearisierbar machen (§8).
