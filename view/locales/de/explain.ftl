## Cluster status

status-count = { $count } Server

## Status: faults and settings

status-down =
    { $count ->
        [one] { $servers } ist ausgefallen.
       *[other] { $servers } sind ausgefallen.
    }
status-voters-down = { $down } von { $voters } Votern sind ausgefallen.
status-all-voters-down = Alle Voter sind ausgefallen.
status-all-down = Alle Server sind ausgefallen.
status-paused =
    { $count ->
        [one] { $servers } ist pausiert.
       *[other] { $servers } sind pausiert.
    }
status-disk-stuck =
    { $count ->
        [one] { $servers } hat eine hängende Festplatte.
       *[other] { $servers } haben hängende Festplatten.
    }
status-disk-full =
    { $count ->
        [one] { $servers } hat eine volle Festplatte.
       *[other] { $servers } haben volle Festplatten.
    }
status-disk-failed =
    { $count ->
        [one] { $servers } hat eine defekte Festplatte.
       *[other] { $servers } haben defekte Festplatten.
    }
status-disk-slow =
    { $count ->
        [one] { $servers } hat eine langsame Festplatte.
       *[other] { $servers } haben langsame Festplatten.
    }
status-regressed =
    { $count ->
        [one] { $servers } hat bestätigte Einträge verloren.
       *[other] { $servers } haben bestätigte Einträge verloren.
    }
status-slow =
    { $count ->
        [one] { $servers } ist langsam.
       *[other] { $servers } sind langsam.
    }
status-clock =
    { $count ->
        [one] { $servers } hat eine fehlerhafte Uhr.
       *[other] { $servers } haben fehlerhafte Uhren.
    }
status-removed =
    { $count ->
        [one] { $servers } ist kein Mitglied mehr, kann aber noch kandidieren.
       *[other] { $servers } sind keine Mitglieder mehr, können aber noch kandidieren.
    }
status-may-not-campaign =
    { $count ->
        [one] { $servers } darf nicht kandidieren.
       *[other] { $servers } dürfen nicht kandidieren.
    }
status-slow-state-machine =
    { $count ->
        [one] { $servers } hat eine langsame Zustandsmaschine.
       *[other] { $servers } haben langsame Zustandsmaschinen.
    }
status-long-timer =
    { $count ->
        [one] { $servers } hat einen ungewöhnlich langen Election-Timer.
       *[other] { $servers } haben ungewöhnlich lange Election-Timer.
    }
status-isolated =
    { $count ->
        [one] { $servers } ist isoliert.
       *[other] { $servers } sind isoliert.
    }
status-partitioned =
    { $count ->
        [one] { $servers } ist vom Rest getrennt.
       *[other] { $servers } sind vom Rest getrennt.
    }
status-partitions = Das Netzwerk ist in { $groups } Partitionen geteilt.
status-cannot-reach =
    { $count ->
        [one] { $from } kann { $to } nicht erreichen.
       *[other] { $from } können { $to } nicht erreichen.
    }
status-cannot-reach-each-other = { $servers } können einander nicht erreichen.
status-route-from = von { $from } an { $to }
status-route-between = zwischen Server { $server } und { $others }
status-route-all = zwischen allen Mitgliedern
status-route-pairs = zwischen { $pairs } Serverpaaren
status-links-cut = Verbindungen { $route } sind getrennt.
status-links-clogged = Nachrichten { $route } werden zurückgehalten.
status-links-dropping = Jede Nachricht { $route } geht verloren.
status-links-flapping = Die Verbindung { $route } fällt immer wieder aus.
status-links-lossy = Manche Nachrichten { $route } gehen verloren.
status-links-slow = Nachrichten { $route } können langsam sein.
status-links-throttled = Der Verkehr { $route } ist gedrosselt.
status-timeout-too-short = Stimmen können nach dem Election-Timeout eintreffen. Eine Stimme kann { $vote } brauchen, der Timeout aber schon nach { $timeout } ablaufen.
status-timeout-not-random = Die Election-Timeouts streuen zu wenig, um Split Votes zu vermeiden.
status-log-full = Das Log des Leaders ist voll.
status-limit = Das Limit „{ $limit }“ ist niedrig.
status-attack = Ein Angreifer hat Nachrichten manipuliert.
status-rule-disabled = Eine Regel von Raft ist deaktiviert.
status-rules-disabled = { $rules } Regeln von Raft sind deaktiviert.
status-disabled-rule = Diese Regel gilt nicht: „{ $rule }“

## Status: leaders and elections

status-healthy = Server { $leader } ist Leader eines intakten Clusters.
status-single-voter = Server { $leader } ist Leader und der einzige Voter.
status-writes-continue = Server { $leader } ist Leader, Schreibzugriffe laufen weiter.
status-leads = Server { $leader } ist Leader.
status-quorum-remains = Ein Quorum ist weiterhin verfügbar.
status-transferring = Schreibzugriffe warten auf den Leader-Wechsel von Server { $leader } zu Server { $target }.
status-no-leader = Es gibt keinen Leader.
status-unnoticed = Die Follower halten Server { $leader } noch für den Leader, bis ein Election-Timeout abläuft.
status-stale-leader =
    { $count ->
        [one] { $servers } hält sich noch für den Leader, kann aber keine neuen Schreibzugriffe committen.
       *[other] { $servers } halten sich noch für Leader, können aber keine neuen Schreibzugriffe committen.
    }
status-locked-out-leader = Server { $leader } hält sich noch für den Leader, obwohl ihn die erzwungene Konfiguration von Server { $server } ausschließt.
status-leader-lacks-quorum =
    { $count ->
        [0] Server { $leader } braucht zum Committen { $needed } von { $voters } Votern, und keiner ist verfügbar.
        [one] Server { $leader } braucht zum Committen { $needed } von { $voters } Votern, und nur einer ist verfügbar.
       *[other] Server { $leader } braucht zum Committen { $needed } von { $voters } Votern, und nur { $available } sind verfügbar.
    }
status-still-follow =
    { $count ->
        [one] { $servers } folgt ihm noch.
       *[other] { $servers } folgen ihm noch.
    }
status-steps-down = Wegen CheckQuorum wird er zurücktreten.
status-election-follows = Es folgt eine Wahl.
status-rivals = { $servers } kandidieren im selben Term, was zu einem Split Vote führen kann.
status-logs-behind =
    { $count ->
        [one] { $servers } kann noch nicht gewinnen, weil sein Log veraltet ist.
       *[other] { $servers } können noch nicht gewinnen, weil ihre Logs veraltet sind.
    }
status-may-disrupt = Kandidaturen von { $servers } können ihn absetzen und Schreibzugriffe unterbrechen.

## Status: writes

status-writes-interrupted = Schreibzugriffe sind unterbrochen.
status-writes-stalled = Schreibzugriffe hängen.
status-writes-may-stall = Schreibzugriffe können hängen.
status-writes-unanswered = Schreibzugriffe werden committet, aber nicht beantwortet.
status-cannot-commit = Commits sind nicht möglich.
status-cannot-elect = Kein Leader ist wählbar.
status-nothing-committed-for = Seit etwa { $duration } wurde nichts committet.
status-cause-unknown = Die Ursache ist unbekannt.

## Status: quorums and members

status-commit-quorum = Ein Eintrag ist committet, sobald { $commit } von { $total } Votern ihn gespeichert haben.
status-quorums = Eine Wahl braucht { $elect } von { $total } Votern, ein Commit { $commit }.
status-votes-needed = Ein Kandidat braucht { $needed } von { $total } Stimmen.
status-joint = Der Cluster ist im Joint Consensus.
status-joint-quorums = Jede Entscheidung braucht zwei Quoren: eines aus { $old } und eines aus { $new }.
status-tolerates =
    { $count ->
        [0] Jeder weitere Ausfall kann die Schreibzugriffe stoppen.
        [one] Der Cluster verkraftet noch einen Ausfall.
       *[other] Der Cluster verkraftet noch { $failures } Ausfälle.
    }
status-no-successor = Fällt der Leader aus, kann ihn kein anderer Server ersetzen.
status-learners =
    { $count ->
        [one] { $servers } ist ein Learner und stimmt nicht ab.
       *[other] { $servers } sind Learner und stimmen nicht ab.
    }
status-witnesses =
    { $count ->
        [one] { $servers } ist ein Witness: Er stimmt ab, speichert aber keine Befehle.
       *[other] { $servers } sind Witnesses: Sie stimmen ab, speichern aber keine Befehle.
    }
status-end-joint = Joint Consensus beenden

## Status: pending requests

status-write = Schreibzugriff { $write }
status-read = Lesezugriff auf { $key }
status-your-request-waits = Dein { $request } wartet seit { $since }.
status-client-waits = Client { $client } wartet seit { $since }.
status-uncommitted = Server { $server } hat die Anfrage als Eintrag { $index } angehängt, der noch nicht committet ist.
status-unapplied = Server { $server } hat die Anfrage als Eintrag { $index } committet, aber noch nicht angewendet.
status-at-former-leader = Server { $server } hat die Anfrage angenommen, ist aber nicht der aktuelle Leader.
status-read-held = Server { $server } hält den Lesezugriff zurück, bis er sicher antworten kann.
status-in-flight = Die Anfrage oder ihre Antwort ist unterwegs.
status-at-stopped-server = Die Anfrage ging an Server { $server }, der nicht läuft.
status-leases-disabled = Der Lesezugriff braucht eine Lease, aber Leases sind deaktiviert.
status-no-result = Der letzte Versuch wurde abgelehnt oder ging verloren.
status-retries-at = Ohne Antwort versucht es dein Client bei { $time } erneut.

## Status: suggested repairs

remedy-restart = { $servers } neu starten
remedy-resume = { $servers } fortsetzen
remedy-repair-disk =
    { $count ->
        [one] Festplatte von { $servers } reparieren
       *[other] Festplatten von { $servers } reparieren
    }
remedy-remove = { $servers } entfernen und abschalten
remedy-speed-up = { $servers } beschleunigen
remedy-repair-clock =
    { $count ->
        [one] Uhr von { $servers } reparieren
       *[other] Uhren von { $servers } reparieren
    }
remedy-shut-down = { $servers } abschalten
remedy-allow-campaign = { $servers } kandidieren lassen
remedy-time-out = Timeout von { $servers } jetzt auslösen
remedy-heal = Netz wiederherstellen
remedy-unclog = Nachrichten freigeben
remedy-stop-loss = Nachrichtenverlust beenden
remedy-speed-up-links = Verbindungen beschleunigen
remedy-longer-timeout = Election-Timeout verlängern
remedy-wider-timeout = Bereich der Election-Timeouts vergrößern
remedy-raise-limit = Limit erhöhen
remedy-enable-rules =
    { $count ->
        [one] Regel aktivieren
       *[other] Regeln aktivieren
    }
remedy-all = Alles beheben
remedy-send-to-leader = An den aktuellen Leader senden

## Status: warnings before an action

preflight-writes-stop = Das würde alle Schreibzugriffe stoppen.
preflight-writes-may-stall = Das kann Schreibzugriffe blockieren.
preflight-may-lose-writes = Dabei können committete Schreibzugriffe verloren gehen.
preflight-why-lost = Zwei Leader könnten gleichzeitig committen, oder ein Server ohne alle committeten Einträge könnte Leader werden.
preflight-afterwards = Danach: { $state }
preflight-first = Zuerst: { $remedy }
preflight-anyway = Trotzdem: { $label }

## Significant events

news-earlier = Zuvor: { $event }
news-elected = Server { $leader } hat die Wahl für Term { $term } gewonnen.
news-deposed = Ein höherer Term von Server { $from } hat Server { $leader } abgesetzt.
news-no-quorum = Server { $leader } trat zurück: Er hörte von keinem Quorum.
news-disk-stalled = Server { $leader } trat zurück: Seine Festplatte war zu langsam.
news-stepped-down = Server { $leader } ist als Leader zurückgetreten.
news-pre-vote = PreVote hat eine Störung durch Server { $server } verhindert.
news-pre-vote-details = Server { $server } blieb trotz Timeout in Term { $term }, und Server { $leader } blieb Leader.
news-overwritten-entry = { $servers }: Eintrag { $first } wurde überschrieben.
news-overwritten-entries = { $servers }: Einträge { $first } bis { $last } wurden überschrieben.
news-overwritten-details = Die neuen Einträge kamen von Server { $leader }.
news-snapshot-started = Server { $leader } begann, Server { $follower } einen Snapshot zu senden.
news-snapshot-installed = Server { $follower } hat einen Snapshot von Server { $leader } installiert.
news-snapshot-details = Er umfasst das Log bis Eintrag { $last }.
news-dropped = { $message } wurde verworfen.
news-dropped-entry = Die Nachricht enthielt Eintrag { $index }.
news-entry-resent = Der Leader hat Eintrag { $index } erneut gesendet, diesmal mit Erfolg.
news-client-retried = Der Client hat es inzwischen erneut versucht.
news-later-message = Eine spätere Nachricht dieser Art ist angekommen.
news-appended-again = Deine wiederholte Anfrage wurde erneut an das Log angehängt.
news-applied-once = Sie wird höchstens einmal angewendet.
news-appended-again-details = Sie war Eintrag { $first } auf Server { $first_leader } und wurde Eintrag { $index } auf Server { $leader }.
news-redirected = Server { $from } hat deine Anfrage an Server { $to } verwiesen.
news-redirected-details = Nur der Leader nimmt Schreibzugriffe an.
news-abandoned = Du wartest nicht mehr auf deinen { $request }; bisher wurde er nicht angewendet.
news-abandoned-applied = Du wartest nicht mehr auf deinen { $request }, aber er wurde angewendet.
news-started = Server { $server } ist mit leerem Log gestartet.
news-started-details = Ein neuer Server wird erst Learner, dann Voter.
news-learner = Server { $server } wurde als Learner aufgenommen.
news-learner-details = Ein Learner erhält das Log, stimmt aber nicht ab.
news-caught-up = Server { $server } hat zum Leader aufgeholt.
news-caught-up-details = Ein Learner wird erst befördert, wenn er aufgeholt hat.
news-voter = Server { $server } ist Voter geworden.
news-voter-details = Das Quorum betrug damit { $quorum } von { $voters } Votern.
news-refused = Der Leader hat die Aufnahme von Server { $server } abgelehnt.

## Report on the last action

report-title = Wirkung von „{ $action }“
report-downtime = Ausfallzeit für Schreibzugriffe
report-none = keine
report-caught-up = Aufgeholt
report-not-yet = noch nicht
report-immediately = sofort
report-after = nach { $duration }
report-max-latency = Langsamste Anfrage
report-replicas = Logs und Werte
report-agree = stimmen überein
report-diverged = { $servers } haben verschiedene Befehle angewendet
report-conflicting =
    { $count ->
        [one] { $servers } weicht von Server { $reference } ab, beginnend bei Eintrag { $index }
       *[other] { $servers } weichen von Server { $reference } ab, beginnend bei Eintrag { $index }
    }
report-behind =
    { $count ->
        [one] { $servers } hat nicht alle committeten Einträge
       *[other] { $servers } haben nicht alle committeten Einträge
    }
report-unapplied =
    { $count ->
        [one] { $servers } hat noch nicht alle committeten Einträge angewendet
       *[other] { $servers } haben noch nicht alle committeten Einträge angewendet
    }
report-not-compared =
    { $count ->
        [one] { $servers } läuft nicht und wurde nicht verglichen
       *[other] { $servers } laufen nicht und wurden nicht verglichen
    }

## "Why?" questions and their explanations

why-go = Zu diesem Ereignis springen
why-asked = Warum { $question }
why-no-progress = hängt, steht still, kein Fortschritt, kein Leader
why-event = ist das passiert?
why-election = hat Server { $server } eine Wahl gestartet?
why-refusal = hat Server { $server } die Anfrage abgelehnt?
why-not-elected = wurde Server { $server } nicht gewählt?
why-stepped-down = ist Server { $server } zurückgetreten?
why-entries-overwritten = wurden Einträge auf Server { $server } überschrieben?
why-server-down = ist Server { $server } ausgefallen?
why-not-committed = ist Eintrag { $index } nicht committet?
why-waiting = wartet { $client } noch?
why-stale-read = hat { $client } diesen Wert gelesen?
why-stalled = passiert nichts?
why-your-client = dein Client
why-client = Client { $client }
why-your-client-first = Dein Client
why-client-first = Client { $client }
why-timed-out = Server { $server } hat von keinem Leader gehört, seit sein Election-Timer bei { $time } gestartet wurde.
    .paper = Election-Timeout
    .section = §5.2
why-old-term = Eintrag { $index } ist auf einer Mehrheit gespeichert, stammt aber aus Term { $term }. Ein anderer Leader könnte ihn noch überschreiben. Er wird zusammen mit Eintrag { $waits_for } committet, dem ersten aus dem aktuellen Term des Leaders.
    .paper = nur Einträge aus dem aktuellen Term des Leaders werden durch Zählen der Replikate committet
    .section = §5.4.2, Abbildung 8
why-committed = Eintrag { $index } ist committet.
    .paper = auf eine Mehrheit repliziert
    .section = §5.3
why-no-such-entry = Das Log des Leaders enthält keinen Eintrag { $index }. Der Eintrag kann nur committet werden, wenn ein Server Leader wird, der ihn hat.
    .paper = das Log des Leaders ist maßgeblich
    .section = §5.3
why-not-accepting = Server { $leader } ist Leader, kann aber gerade keine Schreibzugriffe abschließen.
why-works = Server { $leader } ist Leader und erreicht ein Quorum.
    .paper = { "" }
    .section = { "" }
why-no-leader = Es gibt keinen Leader, daher kann nichts committet werden.
    .paper = Leader-Wahl
    .section = §5.2
why-may-not-campaign = Server { $server } darf nicht kandidieren und stimmt für keinen Kandidaten, dessen Log weniger aktuell ist als sein eigenes.
    .paper = Wahlbeschränkung
    .section = §5.4.1
why-no-electable-server = Derzeit kann kein Server eine Wahl gewinnen.
    .paper = ein Kandidat braucht eine Mehrheit
    .section = §5.2
why-election-pending = Der Election-Timer von Server { $server } läuft voraussichtlich bei { $time } ab. Der Server könnte die Wahl gewinnen.
    .paper = Election-Timeout
    .section = §5.2
why-log-behind = Server { $voter } würde nicht für Server { $candidate } stimmen, weil sein eigenes Log aktueller ist.
    .paper = Wahlbeschränkung
    .section = §5.4.1
why-request-pending = { $client } wartet seit { $since }. Die Anfrage ging zuletzt an Server { $server }{ $attempt }.
    .paper = { "" }
    .section = §8
why-attempt = { " " }({ $attempt }. Versuch)
why-in-log = Server { $server } hat die Anfrage als Eintrag { $index } angehängt und antwortet, sobald er ihn angewendet hat.
    .paper = { "" }
    .section = §5.3
why-read-waits = Server { $server } beantwortet den Lesezugriff, sobald ein Quorum bestätigt, dass er noch Leader ist.
    .paper = { "" }
    .section = Dissertation 6.4
why-waits-to-apply = Server { $server } antwortet, sobald er Eintrag { $index } angewendet hat. Bisher hat er das Log bis Index { $applied } angewendet.
    .paper = { "" }
    .section = Dissertation 6.4
why-in-flight = Die Anfrage oder ihre Antwort ist noch unterwegs.
    .paper = { "" }
    .section = { "" }
why-will-retry = Der Client versucht es bei { $time } erneut.
    .paper = { "" }
    .section = §8
why-read-saw = Der antwortende Server hatte sein Log bis Index { $applied } angewendet. Der höchste Commit-Index im Cluster war { $committed }.
    .paper = { "" }
    .section = Dissertation 6.4
why-read-saw-unconfirmed = Der antwortende Server hatte sein Log bis Index { $applied } angewendet und nicht geprüft, ob dieser Stand aktuell ist. Der höchste Commit-Index im Cluster war { $committed }.
    .paper = { "" }
    .section = Dissertation 6.4
why-needs-all = Um weiterzuarbeiten, braucht der Cluster { $servers }.
    .paper = { "" }
    .section = { "" }
why-needs-any = Um weiterzuarbeiten, braucht der Cluster { $enough } der folgenden Server: { $servers }.
    .paper = { "" }
    .section = { "" }
why-elect = Server { $server } braucht { $needed } Stimmen, um zu gewinnen. Sicher: { $have }. Es fehlen: { $missing }.
    .paper = ein Kandidat braucht eine Mehrheit
    .section = §5.2
why-commit = Eintrag { $index } muss für den Commit auf { $needed } Servern gespeichert sein. Bestätigt: { $have }. Ausstehend: { $missing }.
    .paper = auf eine Mehrheit repliziert
    .section = §5.3
why-lead = Server { $server } ist Leader, braucht für einen Commit aber { $needed } Server. Verfügbar: { $have }. Nicht verfügbar: { $missing }.
    .paper = auf eine Mehrheit repliziert
    .section = §5.3
why-missing = Server { $server } { $obstacle }.
why-down = ist ausgefallen
why-paused = ist pausiert
why-disk-stuck = kann nichts persistieren, weil seine Festplatte hängt
why-disk-full = kann keine Einträge speichern, weil seine Festplatte voll ist
why-cut-to = ist nicht erreichbar: Nachrichten an ihn kommen nicht an
why-cut-from = kann nicht antworten: Seine Nachrichten kommen nicht an
why-regressed = hat bestätigte Einträge verloren und zählt erst nach einem manuellen Eingriff wieder zum Quorum
why-writing = schreibt noch auf die Festplatte
why-not-arrived = hat noch nicht geantwortet: Es sind noch Nachrichten unterwegs
why-probing = liegt zurück, und der Leader sucht noch den letzten Index, an dem ihre Logs übereinstimmen
why-refused = hat die Anfrage abgelehnt
why-silent = hat noch nicht geantwortet
why-figure-2 = Abbildung 2

## Counterexamples

counterexample-two-leaders = Zwei Leader in Term { $term }.
    .consequence = Jeder Leader nimmt eigene Schreibzugriffe an, sodass die Logs auseinanderlaufen.
counterexample-leader-lacks = Dem neuen Leader fehlt Eintrag { $index }.
    .consequence = Der Eintrag war committet und Clients verlassen sich darauf, doch nun wird er überschrieben.
counterexample-disagree = Zwei Server widersprechen sich bei Eintrag { $index }.
    .consequence = Das Ergebnis eines Lesezugriffs hängt nun davon ab, welcher Server ihn beantwortet.
counterexample-committed-removed = Der committete Eintrag { $index } wurde entfernt.
    .consequence = Einem Client wurde der Schreibzugriff möglicherweise schon bestätigt.
counterexample-committed-early = Server { $server } committet einen Eintrag zu früh.
    .consequence = Der Eintrag kann noch verloren gehen, selbst wenn der Schreibzugriff einem Client schon bestätigt wurde.
counterexample-logs-differ = Zwei Logs stimmen bei Eintrag { $index } überein, aber nicht davor.
    .consequence = Raft erkennt das nicht, weil die Konsistenzprüfung nur einen Eintrag vergleicht.
counterexample-leader-removed = Server { $leader } entfernt Einträge, während er Leader ist.
    .consequence = Seine Follower behalten diese Einträge.
counterexample-copy-missing = Der Leader zählt Einträge mit, die Server { $follower } nicht hat.
    .consequence = So kann ein Eintrag mit zu wenigen Replikaten committet werden und später verloren gehen.
counterexample-loses-track = Der Leader kennt den Log-Stand von Server { $follower } nicht mehr.
    .consequence = Er wird bereits bestätigte Einträge erneut senden.
counterexample-stale-read = Ein Client liest einen veralteten Wert.
    .consequence = Der Wert war schon vor Beginn des Lesezugriffs überschrieben.
counterexample-impossible = Ein Client erhält ein unmögliches Ergebnis.
    .consequence = Keine Reihenfolge der Anfragen erklärt die Antworten, die die Clients erhalten haben.
counterexample-twice = Eine Anfrage wird zweimal angewendet.
    .consequence = Das Duplikat macht zwischenzeitliche Schreibzugriffe rückgängig.
counterexample-rule-forbids = Die Regel hätte diesen Schritt verhindert ({ $section }).
counterexample-raft-forbids = Raft erlaubt diesen Schritt nicht ({ $property }).
counterexample-believed = Raft kann nicht erkennen, dass diese Information falsch ist.
counterexample-only-cause = Der Fehler tritt auch auf, wenn nur diese Regel deaktiviert ist.
counterexample-proven = Raft kann nicht erkennen, dass diese Information falsch ist. Server { $culprit } hat jedoch zwei widersprüchliche Nachrichten signiert, was sein Fehlverhalten beweist.
counterexample-is-violated = { $property } ist verletzt
counterexample-second-leader = Auch Server { $server } wird Leader in Term { $term }.
counterexample-applies-other = Server { $server } wendet an Index { $index } einen anderen Eintrag an als die übrigen Server.
counterexample-applies-again = Eintrag { $index } wiederholt eine bereits angewendete Anfrage.
counterexample-stall-persists = Das Problem bleibt bis zum Ende des Laufs bestehen.
counterexample-heals-later = Die Netzwerkpartition wird { $delay } später behoben.
counterexample-restarts-later = Server { $server } startet { $delay } später neu.
counterexample-no-progress = Kein Fortschritt
counterexample-leader = Leader
counterexample-lacks = Eintrag { $index } fehlt
counterexample-other-entry = Eintrag { $index } weicht ab
counterexample-vote = Stimme
counterexample-second-vote = zweite Stimme
counterexample-fault-vote-up-to-date = Server { $server } stimmt für einen Kandidaten, dessen Log weniger aktuell ist als sein eigenes.
    .mark = stimmte für veraltetes Log
counterexample-fault-vote-by-last-term = Server { $server } stimmt für einen Kandidaten, dessen Log länger ist als sein eigenes, aber in einem früheren Term endet.
    .mark = stimmte für veraltetes Log
counterexample-fault-save-vote = Server { $server } gibt seine Stimme ab, ohne sie zu persistieren.
    .mark = vergaß seine Stimme
counterexample-fault-save-term = Server { $server } stimmt in einem neuen Term ab, ohne den Term zu persistieren.
    .mark = vergaß seinen Term
counterexample-fault-vote-after-write = Server { $server } sendet seine Stimme, bevor sie persistiert ist.
    .mark = vergaß seine Stimme
counterexample-fault-one-vote = Server { $server } stimmt im selben Term ein zweites Mal ab.
    .mark = stimmte zweimal ab
counterexample-fault-vote-for-self = Server { $server } wird Kandidat, ohne die Stimme für sich selbst zu vermerken.
    .mark = stimmte zweimal ab
counterexample-fault-keep-vote = Server { $server } setzt seine Stimme zurück, als er vom Leader hört.
    .mark = stimmte zweimal ab
counterexample-fault-votes-of-this-term = Server { $server } zählt eine Stimme aus einem früheren Term.
    .mark = zählte eine veraltete Stimme
counterexample-fault-count-voters-once = Server { $server } zählt dieselbe Stimme doppelt.
    .mark = zählte eine Stimme doppelt
counterexample-fault-strict-majority = Server { $server } gewinnt die Wahl ohne Mehrheit der Stimmen.
    .mark = gewann ohne Mehrheit
counterexample-fault-both-majorities = Server { $server } gewinnt die Wahl ohne eine Mehrheit der alten Konfiguration.
    .mark = gewann ohne alte Mehrheit
counterexample-fault-timer-after-grant = Server { $server } verweigert seine Stimme, setzt aber trotzdem seinen Election-Timer zurück.
    .mark = setzte seinen Timer zurück
counterexample-fault-timer-after-append = Server { $server } hört vom Leader, setzt aber seinen Election-Timer nicht zurück.
    .mark = Timer nicht zurückgesetzt
counterexample-fault-random-timeouts = Server { $server } erreicht seinen Election-Timeout gleichzeitig mit dem anderen Server.
    .mark = gleicher Election-Timeout
counterexample-fault-terms-in-replies = Server { $server } ignoriert einen höheren Term in einer Antwort.
    .mark = hält sich noch für den Leader
counterexample-fault-match-previous = Server { $server } nimmt einen Eintrag an, obwohl der vorherige Eintrag nicht mit dem des Leaders übereinstimmt.
    .mark = Log weicht ab
counterexample-fault-match-first = Server { $server } nimmt Einträge an, obwohl sein erster Eintrag nicht mit dem des Leaders übereinstimmt.
    .mark = erster Eintrag weicht ab
counterexample-fault-keep-matching = Server { $server } erhält ein Duplikat einer alten Nachricht und löscht die seitdem angehängten Einträge.
    .mark = kürzte sein Log
counterexample-fault-remove-tail = Server { $server } ersetzt einen abweichenden Eintrag, behält aber die Einträge danach.
    .mark = behielt abweichende Einträge
counterexample-fault-refuse-old-terms = Server { $server } akzeptiert eine Anfrage aus einem früheren Term.
    .mark = folgte einem alten Leader
counterexample-fault-ack-verified = Server { $server } bestätigt Einträge, die nie mit dem Log des Leaders abgeglichen wurden.
    .mark = bestätigte zu viel
counterexample-fault-match-acknowledged = Server { $server } wertet die Antwort auf eine Anfrage auch als Bestätigung der nächsten.
    .mark = matchIndex zu hoch
counterexample-fault-acks-of-this-term = Server { $server } zählt eine Bestätigung aus einem früheren Term.
    .mark = matchIndex zu hoch
counterexample-fault-forget-match = Server { $server } übernimmt einen matchIndex aus einem früheren Term, in dem er Leader war.
    .mark = matchIndex zu hoch
counterexample-fault-ignore-old-refusals = Server { $server } reagiert auf eine veraltete Ablehnung.
    .mark = nutzte eine veraltete Antwort
counterexample-fault-next-moves-back = Server { $server } erhält eine Ablehnung, versucht es aber erneut, ohne nextIndex zu verringern.
    .mark = wiederholt dieselbe Anfrage
counterexample-fault-leader-appends = Server { $server } erzeugt einen Log-Eintrag, obwohl er nicht Leader ist.
    .mark = erzeugte eigenen Eintrag
counterexample-fault-snapshot-matches = Server { $server } wertet einen Eintrag, den sein Snapshot abdeckt, als Konflikt und kürzt sein Log.
    .mark = kürzte sein Log
counterexample-fault-keep-unwritten = Server { $server } kann einen Eintrag nicht persistieren und entfernt ihn aus seinem Log.
    .mark = entfernte einen Eintrag
counterexample-fault-commit-own-term = Server { $server } committet einen Eintrag aus einem früheren Term, weil eine Mehrheit ihn gespeichert hat.
    .mark = committete zu früh
counterexample-fault-commit-majority = Server { $server } committet einen Eintrag, bevor eine Mehrheit ihn gespeichert hat.
    .mark = committete zu früh
counterexample-fault-commit-verified = Server { $server } committet Einträge, die nie mit dem Log des Leaders abgeglichen wurden.
    .mark = Commit-Index zu hoch
counterexample-fault-refusal-is-no-match = Server { $server } wertet eine Ablehnung als Bestätigung.
    .mark = zählte eine Ablehnung mit
counterexample-fault-apply-committed = Server { $server } wendet einen Eintrag an, der nicht committet ist.
    .mark = zu früh angewendet
counterexample-fault-ack-after-write = Server { $server } bestätigt einen Eintrag, bevor er ihn persistiert hat.
    .mark = bestätigte zu früh
counterexample-fault-count-own-writes = Server { $server } zählt sich selbst zur Mehrheit, bevor er den Eintrag persistiert hat.
    .mark = zählte sich zu früh mit
counterexample-fault-restart-uncommitted = Server { $server } startet neu und behandelt sein gesamtes Log als committet.
    .mark = zu früh angewendet
counterexample-fault-noop = Server { $server } wird Leader, hängt aber keinen No-op-Eintrag an.
    .mark = kann nicht committen
counterexample-fault-detect-corruption = Server { $server } findet einen beschädigten Eintrag und startet ohne ihn.
    .mark = verlor einen Eintrag
counterexample-fault-confirm-reads = Server { $server } beantwortet einen Lesezugriff, ohne zu prüfen, ob er noch Leader ist.
    .mark = lieferte veralteten Wert
counterexample-fault-read-own-term = Server { $server } nimmt einen Lesezugriff an, bevor er einen Eintrag aus seinem eigenen Term committet hat.
    .mark = antwortete zu früh
counterexample-fault-read-majority = Server { $server } lässt sich seine Leader-Rolle von nur zwei der fünf Server bestätigen.
    .mark = lieferte veralteten Wert
counterexample-fault-lease-ends = Server { $server } beantwortet einen Lesezugriff, obwohl seine Lease abgelaufen ist.
    .mark = lieferte veralteten Wert
counterexample-fault-lease-ends-with-transfer = Server { $server } verlässt sich weiter auf seine Lease, obwohl er die Übertragung der Leader-Rolle begonnen hat.
    .mark = lieferte veralteten Wert
counterexample-fault-lease-outlives-restart = Server { $server } stimmt direkt nach einem Neustart ab, obwohl die Lease des Leaders noch gelten kann.
    .mark = stimmte trotz Lease ab
counterexample-fault-apply-once = Server { $server } wendet eine Anfrage an, ohne sie für die Duplikaterkennung zu vermerken.
    .mark = doppelt angewendet
counterexample-fault-sessions-in-snapshot = Server { $server } nimmt die Client-Sessions nicht in seinen Snapshot auf.
    .mark = verlor die Client-Sessions
counterexample-fault-step-down-is-no-failure = Server { $server } meldet einen Schreibzugriff als fehlgeschlagen, obwohl er noch committet werden kann.
    .mark = meldete Fehler zu früh
counterexample-fault-change-in-own-term = Server { $server } beginnt eine Mitgliedschaftsänderung, bevor er einen Eintrag aus seinem eigenen Term committet hat.
    .mark = zu früh umkonfiguriert
counterexample-fault-one-change = Server { $server } beginnt eine Mitgliedschaftsänderung, bevor die vorherige committet ist.
    .mark = zu früh umkonfiguriert
counterexample-fault-leave-committed = Server { $server } beendet den Joint Consensus, bevor die Joint-Konfiguration committet ist.
    .mark = Joint Consensus zu früh beendet
counterexample-fault-latest-configuration = Server { $server } verwendet die alte Konfiguration, obwohl sein Log eine neuere enthält.
    .mark = nutzt alte Konfiguration
counterexample-fault-configuration-in-snapshot = Server { $server } verliert die Konfiguration, die sein Snapshot enthalten sollte.
    .mark = verlor die Konfiguration
counterexample-fault-snapshot-drops-configuration = Server { $server } ersetzt sein Log durch einen Snapshot, behält aber die Konfiguration aus dem verworfenen Log.
    .mark = nutzt alte Konfiguration
counterexample-fault-newer-snapshots = Server { $server } installiert einen Snapshot, der älter ist als sein aktueller Zustand.
    .mark = fiel auf alten Zustand zurück
counterexample-fault-removed-campaigns = Server { $server } startet keine Wahl, weil er gerade entfernt wird.
    .mark = kandidiert nicht
counterexample-prevents = Diese Regel verhindert den Fehler: { $rule }

## The "Break it" tab

break-it-invitation = Deaktiviere eine Regel und sieh, wozu Raft sie braucht.
break-it-what-happens = Eine kurze Simulation läuft ohne die Regel und hält beim Fehler an.
break-it-find = Regeln durchsuchen
break-it-none = Keine Treffer.
break-it-found = Dieser Fehler wurde durch Fuzzing deines Clusters ohne die Regel gefunden und dann minimiert.
break-it-enable = Regel aktivieren
break-it-holds = Mit der Regel tritt der Fehler nicht auf.
break-it-holds-more = Dies ist dasselbe Szenario mit aktivierter Regel.
break-it-disable = Regel deaktivieren
break-it-back-to-the-course = Zurück zum Kurs
break-it-all-rules = Alle Regeln
break-it-in-your-cluster = In meinem Cluster reproduzieren
break-it-another-way = Weiteren Fehler suchen
break-it-searching = Fuzzing deines Clusters ohne die Regel. Bisherige Läufe: { $count }.
break-it-not-found = Das Fuzzing konnte diesen Fehler in deinem Cluster nicht reproduzieren.
break-it-disable-row = Deaktivieren
break-it-enable-row = Aktivieren
break-it-disable-another = Weitere Regel deaktivieren
break-it-disabled-rules = Deaktivierte Regeln
break-it-add-invitation = Wähle eine weitere Regel zum Deaktivieren.
break-it-stay-disabled =
    { $count ->
        [one] Die durchgestrichene Regel bleibt deaktiviert.
       *[other] Die { $count } durchgestrichenen Regeln bleiben deaktiviert.
    }
break-it-several = Raft läuft ohne { $count } seiner Regeln.
break-it-several-more = Die Simulation hält beim Fehler an und erklärt ihn.
break-it-masked = In diesem Szenario wird kein Fehler erkannt. Das heißt nicht, dass Raft ohne diese Regeln korrekt ist.
