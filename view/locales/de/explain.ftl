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
        [one] { $servers } hat eine hängende Platte.
       *[other] { $servers } haben hängende Platten.
    }
status-disk-full =
    { $count ->
        [one] { $servers } hat eine volle Platte.
       *[other] { $servers } haben volle Platten.
    }
status-disk-failed =
    { $count ->
        [one] { $servers } hat eine defekte Platte.
       *[other] { $servers } haben defekte Platten.
    }
status-disk-slow =
    { $count ->
        [one] { $servers } hat eine langsame Platte.
       *[other] { $servers } haben langsame Platten.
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
        [one] { $servers } hat eine langsame State Machine.
       *[other] { $servers } haben langsame State Machines.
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
status-links-cut = Verbindungen { $route } sind unterbrochen.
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

status-healthy = Server { $leader } führt einen intakten Cluster.
status-single-voter = Server { $leader } ist Leader und der einzige Voter.
status-writes-continue = Server { $leader } ist Leader, und Writes laufen weiter.
status-leads = Server { $leader } ist Leader.
status-quorum-remains = Ein Quorum bleibt.
status-transferring = Writes warten, solange Server { $leader } an Server { $target } übergibt.
status-no-leader = Es gibt keinen Leader.
status-unnoticed = Die Follower halten Server { $leader } noch für den Leader, bis ein Election-Timeout abläuft.
status-stale-leader =
    { $count ->
        [one] { $servers } hält sich noch für den Leader, kann aber keine neuen Writes committen.
       *[other] { $servers } halten sich noch für Leader, können aber keine neuen Writes committen.
    }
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
status-rivals = { $servers } kandidieren im selben Term und teilen sich vielleicht die Stimmen.
status-logs-behind =
    { $count ->
        [one] { $servers } kann noch nicht gewinnen, weil sein Log veraltet ist.
       *[other] { $servers } können noch nicht gewinnen, weil ihre Logs veraltet sind.
    }
status-may-disrupt = Kandidaturen von { $servers } können ihn absetzen und Writes unterbrechen.

## Status: writes

status-writes-interrupted = Writes sind unterbrochen.
status-writes-stalled = Writes hängen.
status-writes-may-stall = Writes können hängen.
status-writes-unanswered = Writes werden committet, aber nicht beantwortet.
status-cannot-commit = Kein Write wird committet.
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
        [0] Jeder weitere Ausfall kann die Writes stoppen.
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

status-write = Write { $write }
status-read = Read von { $key }
status-your-request-waits = Dein { $request } wartet seit { $since }.
status-client-waits = Client { $client } wartet seit { $since }.
status-uncommitted = Server { $server } hat die Anfrage als Eintrag { $index } angehängt, der noch nicht committet ist.
status-unapplied = Server { $server } hat die Anfrage als Eintrag { $index } committet, aber noch nicht angewendet.
status-at-former-leader = Server { $server } hat die Anfrage angenommen, ist aber nicht der aktuelle Leader.
status-read-held = Server { $server } hält den Read zurück, bis er sicher antworten kann.
status-in-flight = Die Anfrage oder ihre Antwort ist unterwegs.
status-at-stopped-server = Die Anfrage ging an Server { $server }, der nicht läuft.
status-leases-disabled = Es ist ein Lease-Read, und Leases sind deaktiviert.
status-no-result = Der letzte Versuch wurde abgelehnt oder ging verloren.
status-retries-at = Ohne Antwort versucht es dein Client bei { $time } erneut.

## Status: suggested repairs

remedy-restart = { $servers } neu starten
remedy-resume = { $servers } fortsetzen
remedy-repair-disk =
    { $count ->
        [one] Platte von { $servers } reparieren
       *[other] Platten von { $servers } reparieren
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
remedy-heal = Alle verbinden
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
remedy-all = All das beheben
remedy-send-to-leader = An den aktuellen Leader senden

## Status: warnings before an action

preflight-writes-stop = Das würde alle Writes stoppen.
preflight-writes-may-stall = Das kann Writes blockieren.
preflight-may-lose-writes = Dabei können committete Writes verloren gehen.
preflight-why-lost = Zwei Leader könnten gleichzeitig committen, oder ein Server ohne alle committeten Einträge könnte Leader werden.
preflight-afterwards = Danach: { $state }
preflight-first = Zuerst: { $remedy }
preflight-anyway = Trotzdem: { $label }

## The report on the last action

report-downtime = Ausfallzeit für Writes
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

## Questions and their answers

why-go = Zu diesem Moment
why-asked = Warum { $question }
why-no-progress = hängt, steht still, kein Fortschritt, kein Leader
why-event = ist das geschehen?
why-election = hat Server { $server } eine Wahl begonnen?
why-refusal = hat Server { $server } abgelehnt?
why-not-elected = hat Server { $server } nicht gewonnen?
why-stepped-down = ist Server { $server } zurückgetreten?
why-entries-overwritten = wurden Einträge von Server { $server } ersetzt?
why-server-down = ist Server { $server } aus?
why-not-committed = ist Eintrag { $index } nicht committet?
why-waiting = wartet { $client } noch immer?
why-so-old = ist so alt, was { $client } gelesen hat?
why-silence = geschieht nichts?
why-your-client = dein Client
why-client = Client { $client }
why-your-client-first = Dein Client
why-client-first = Client { $client }
why-heard-nothing = Server { $server } hat seit { $time } von keinem Leader gehört; seitdem läuft sein Timeout.
    .paper = Wahl-Timeout
    .section = §5.2
why-old-term = Eine Mehrheit hat Eintrag { $index }, aber er stammt aus Term { $term }: ein anderer Leader könnte ihn noch ersetzen. Eintrag { $waits_for }, der erste eigene des Leaders, muss committet werden; dann ist es auch dieser.
    .paper = nur Einträge aus dem eigenen Term des Leaders werden durch Zählen committet
    .section = §5.4.2, Abbildung 8
why-committed = Eintrag { $index } ist committet.
    .paper = eine Mehrheit speichert ihn
    .section = §5.3
why-no-such-entry = Der Leader hat keinen Eintrag { $index }: er wird nie committet, außer es wird Leader, wer ihn hat.
    .paper = das Log des Leaders entscheidet
    .section = §5.3
why-not-accepting = Server { $leader } ist Leader, kann aber gerade keine Writes abschließen.
why-works = Server { $leader } ist Leader und erreicht ein Quorum.
    .paper = { "" }
    .section = { "" }
why-no-leader = Niemand führt, also kann nichts committet werden.
    .paper = Wahl eines Leaders
    .section = §5.2
why-never-leads = Server { $server } darf nicht führen und wählt niemanden, dessen Log älter ist als seines.
    .paper = Wahlbeschränkung
    .section = §5.4.1
why-nobody-can-win = Kein Server könnte jetzt eine Wahl gewinnen.
    .paper = eine Mehrheit gewinnt
    .section = §5.2
why-election-comes = Der Election-Timer von Server { $server } läuft voraussichtlich bei { $time } ab, und er könnte eine Wahl gewinnen.
    .paper = Wahl-Timeout
    .section = §5.2
why-log-behind = Server { $voter } würde Server { $candidate } seine Stimme verweigern: das eigene Log ist aktueller.
    .paper = Wahlbeschränkung
    .section = §5.4.1
why-client-asked = { $client } wartet seit { $since } und hat zuletzt Server { $server } gefragt{ $attempt }.
    .paper = { "" }
    .section = §8
why-times = , zum { $attempt }. Mal
why-in-log = Server { $server } hat es als Eintrag { $index } im Log und antwortet, wenn dieser angewendet ist.
    .paper = { "" }
    .section = §5.3
why-read-waits = Server { $server } beantwortet die Leseanfrage, wenn ein Quorum bestätigt hat, dass er noch führt.
    .paper = { "" }
    .section = Dissertation 6.4
why-waits-to-apply = Server { $server } antwortet, wenn er Eintrag { $index } angewendet hat; er ist bei { $applied }.
    .paper = { "" }
    .section = Dissertation 6.4
why-travelling = Die Anfrage oder die Antwort ist noch unterwegs.
    .paper = { "" }
    .section = { "" }
why-asks-again = Bei { $time } verliert er die Geduld und fragt einen anderen Server.
    .paper = { "" }
    .section = §8
why-read-saw = Der antwortende Server hatte Einträge bis { $applied } angewendet; committet war Eintrag { $committed }.
    .paper = { "" }
    .section = Dissertation 6.4
why-read-saw-unconfirmed = Der antwortende Server hatte Einträge bis { $applied } angewendet; committet war Eintrag { $committed }. Nichts hat sichergestellt, dass das der neueste ist.
    .paper = { "" }
    .section = Dissertation 6.4
why-takes-all = Damit es weitergeht, braucht es { $servers }.
    .paper = { "" }
    .section = { "" }
why-takes-any = Es genügen { $enough } von: { $servers }.
    .paper = { "" }
    .section = { "" }
why-elect = Server { $server } braucht { $needed } Stimmen zum Sieg: er kann auf { $have } zählen, und es fehlt { $missing }.
    .paper = eine Mehrheit gewinnt
    .section = §5.2
why-commit = Eintrag { $index } muss auf { $needed } Platten sein; er ist auf denen von { $have }, und von denen von { $missing } weiß es niemand.
    .paper = eine Mehrheit speichert ihn
    .section = §5.3
why-lead = Server { $server } ist Leader, braucht für einen Commit aber { $needed } Server. Er kann auf { $have } zählen, nicht aber auf { $missing }.
    .paper = eine Mehrheit speichert ihn
    .section = §5.3
why-missing = Server { $server } { $obstacle }.
why-down = ist aus
why-paused = ist angehalten
why-disk-stuck = kann nicht schreiben: seine Platte hängt
why-disk-full = hat keinen Platz für Einträge: seine Platte ist voll
why-cut-to = ist nicht erreichbar: Keine Nachricht kommt bei ihm an
why-cut-from = kann nicht antworten: Keine seiner Nachrichten kommt an
why-regressed = hat Bestätigtes verloren und zählt nicht, bis jemand es erlaubt
why-writing = schreibt noch auf seine Platte
why-not-arrived = hat noch nicht geantwortet: Nachrichten sind unterwegs
why-probing = liegt zurück: der Leader sucht, wo die Logs übereinstimmen
why-refused = hat abgelehnt
why-silent = hat noch nicht geantwortet
why-figure-2 = Abbildung 2

## Counterexamples

counterexample-two-leaders = Zwei Leader in Term { $term }.
    .consequence = Jeder wird ein eigenes Log schreiben.
counterexample-leader-lacks = Dem neuen Leader fehlt Eintrag { $index }.
    .consequence = Er war committet, und Clients verlassen sich darauf. Jetzt wird er überschrieben.
counterexample-disagree = Zwei Server sind sich über Eintrag { $index } uneins.
    .consequence = Was ein Client jetzt liest, hängt davon ab, wen er fragt.
counterexample-committed-removed = Eintrag { $index } war committet und wird entfernt.
    .consequence = Einem Client wurde vielleicht gesagt, er sei sicher.
counterexample-committed-early = Server { $server } nennt committet, was es nicht ist.
    .consequence = Es kann noch verloren gehen, obwohl einem Client vielleicht gesagt wurde, es sei sicher.
counterexample-logs-differ = Zwei Logs stimmen bei Eintrag { $index } überein, aber nicht davor.
    .consequence = Niemand wird es bemerken: Verglichen werden nur die letzten Einträge.
counterexample-leader-removed = Server { $leader } entfernt Einträge, während er führt.
    .consequence = Seine Follower machen damit weiter.
counterexample-copy-missing = Der Leader zählt Kopien, die Server { $follower } nicht hat.
    .consequence = So kann ein Eintrag mit zu wenigen Kopien committet werden und verloren gehen.
counterexample-loses-track = Der Leader weiß nicht mehr, was Server { $follower } hat.
    .consequence = Er wird noch einmal senden, was längst bestätigt ist.
counterexample-old-value = Ein Client liest einen alten Wert.
    .consequence = Er war ersetzt, bevor der Client fragte.
counterexample-impossible = Ein Client bekommt eine Antwort, die nicht stimmen kann.
    .consequence = Keine Reihenfolge aller Anfragen erklärt, was Clients gesagt wurde.
counterexample-twice = Eine Anfrage wird zweimal ausgeführt.
    .consequence = Was dazwischen kam, ist damit rückgängig gemacht.
counterexample-rule-forbids = Hier hätte die Regel nein gesagt ({ $section }).
counterexample-raft-forbids = Hier hätte Raft nein gesagt ({ $property }).
counterexample-believed = Raft kann nicht erkennen, dass das falsch ist.
counterexample-proven = Raft kann nicht erkennen, dass das falsch ist. Aber Server { $culprit } hat zwei Nachrichten signiert, die einander widersprechen: Das ist ein Beweis.
counterexample-is-violated = { $property } ist verletzt
counterexample-leads-too = Auch Server { $server } führt Term { $term }.
counterexample-applies-other = Server { $server } führt einen anderen Eintrag { $index } aus als die übrigen.
counterexample-applies-again = Eintrag { $index } führt eine Anfrage aus, die schon erledigt war.
counterexample-stays-so = So bleibt es bis zum Ende.
counterexample-heals-later = Das Netz ist { $delay } später wieder verbunden.
counterexample-restarts-later = Server { $server } startet { $delay } später neu.
counterexample-stands-still = Kein Fortschritt
counterexample-leader = Leader
counterexample-lacks = ohne Eintrag { $index }
counterexample-other-entry = hat einen anderen Eintrag { $index }
counterexample-a-vote = eine Stimme
counterexample-another-vote = und noch eine
counterexample-fault-vote-up-to-date = Server { $server } stimmt für einen Kandidaten, dem ein Eintrag fehlt, den er selbst hat.
    .mark = stimmte für weniger
counterexample-fault-vote-by-last-term = Server { $server } stimmt für ein Log, das länger ist als seines, aber älter.
    .mark = stimmte für ein älteres Log
counterexample-fault-save-vote = Server { $server } gibt seine Stimme, speichert sie aber nicht.
    .mark = vergaß seine Stimme
counterexample-fault-save-term = Server { $server } beginnt einen neuen Term und stimmt, speichert den Term aber nicht.
    .mark = vergaß den Term
counterexample-fault-vote-after-write = Server { $server } sendet seine Stimme, bevor sie auf der Platte ist.
    .mark = vergaß seine Stimme
counterexample-fault-one-vote = Server { $server } hat schon gestimmt und stimmt im selben Term noch einmal.
    .mark = stimmte zweimal
counterexample-fault-vote-for-self = Server { $server } bittet um Stimmen und hält seine eigene für andere frei.
    .mark = stimmte zweimal
counterexample-fault-keep-vote = Server { $server } hört vom Leader und hält seine Stimme wieder für frei.
    .mark = stimmte zweimal
counterexample-fault-votes-of-this-term = Server { $server } zählt eine Stimme, die in einem früheren Term gegeben wurde.
    .mark = zählte eine alte Stimme
counterexample-fault-count-voters-once = Server { $server } zählt dieselbe Stimme ein zweites Mal.
    .mark = zählte eine Stimme doppelt
counterexample-fault-strict-majority = Server { $server } gewinnt mit der Hälfte der Stimmen.
    .mark = gewann mit der Hälfte
counterexample-fault-both-majorities = Server { $server } gewinnt ohne eine Mehrheit der alten Mitglieder.
    .mark = gewann ohne die alten Mitglieder
counterexample-fault-timer-after-grant = Server { $server } verweigert seine Stimme und wartet trotzdem wieder von vorn.
    .mark = wartet wieder von vorn
counterexample-fault-timer-after-append = Server { $server } hört vom Leader, und seine Geduld läuft trotzdem ab.
    .mark = wartet nicht auf den Leader
counterexample-fault-random-timeouts = Server { $server } verliert die Geduld im selben Moment wie der andere.
    .mark = nicht geduldiger als der andere
counterexample-fault-terms-in-answers = Server { $server } sieht in einer Antwort einen neueren Term und beachtet ihn nicht.
    .mark = glaubt, dass er führt
counterexample-fault-match-previous = Server { $server } nimmt einen Eintrag an, obwohl der davor nicht der des Leaders ist.
    .mark = hat andere Einträge
counterexample-fault-match-first = Server { $server } nimmt Einträge an, obwohl sein erster nicht der des Leaders ist.
    .mark = hat einen anderen ersten Eintrag
counterexample-fault-keep-matching = Server { $server } bekommt eine alte Nachricht noch einmal und entfernt, was danach kam.
    .mark = entfernte einen Wert
counterexample-fault-remove-tail = Server { $server } ersetzt einen falschen Eintrag und behält die falschen dahinter.
    .mark = behielt falsche Einträge
counterexample-fault-refuse-old-terms = Server { $server } gehorcht einer Nachricht aus einem früheren Term.
    .mark = gehorchte einem alten Leader
counterexample-fault-ack-verified = Server { $server } bestätigt Einträge, die der Leader nicht verglichen hat.
    .mark = bestätigte zu viel
counterexample-fault-match-answered = Server { $server } hält die Antwort auf eine Nachricht auch für die auf die nächste.
    .mark = zählte zu viel
counterexample-fault-acks-of-this-term = Server { $server } zählt eine Bestätigung aus einem früheren Term.
    .mark = zählte zu viel
counterexample-fault-forget-match = Server { $server } zählt, was ein anderer Server hatte, als er früher führte.
    .mark = zählte zu viel
counterexample-fault-ignore-old-refusals = Server { $server } glaubt einer Ablehnung, die überholt ist.
    .mark = glaubte einer alten Antwort
counterexample-fault-next-moves-back = Server { $server } hört ein Nein und fragt dasselbe noch einmal.
    .mark = fragt immer dasselbe
counterexample-fault-leader-appends = Server { $server } führt nicht und macht trotzdem einen eigenen Eintrag.
    .mark = schrieb eigenmächtig
counterexample-fault-snapshot-matches = Server { $server } hält eine Frage nach seinem Snapshot für einen Widerspruch und entfernt Einträge.
    .mark = entfernte einen Wert
counterexample-fault-keep-unwritten = Server { $server } kann einen Eintrag nicht speichern und nimmt ihn zurück.
    .mark = nahm einen Eintrag zurück
counterexample-fault-commit-own-term = Server { $server } committet einen Eintrag aus einem früheren Term, weil ihn eine Mehrheit hat.
    .mark = committete zu früh
counterexample-fault-commit-majority = Server { $server } committet einen Eintrag, den keine Mehrheit hat.
    .mark = committete zu früh
counterexample-fault-commit-verified = Server { $server } committet weiter, als der Leader sein Log verglichen hat.
    .mark = committete zu viel
counterexample-fault-refusal-is-no-match = Server { $server } hält eine Ablehnung für eine Bestätigung.
    .mark = hielt ein Nein für ein Ja
counterexample-fault-apply-committed = Server { $server } führt einen Eintrag aus, der nicht committet ist.
    .mark = handelte zu früh
counterexample-fault-ack-after-write = Server { $server } bestätigt einen Eintrag, bevor er auf seiner Platte ist.
    .mark = bestätigte zu früh
counterexample-fault-count-own-writes = Server { $server } zählt seine eigene Kopie, bevor sie auf seiner Platte ist.
    .mark = zählte zu früh
counterexample-fault-restart-uncommitted = Server { $server } startet und hält sein ganzes Log für committet.
    .mark = handelte zu früh
counterexample-fault-noop = Server { $server } wird Leader und schreibt keinen eigenen Eintrag.
    .mark = kann nicht committen
counterexample-fault-damage-is-no-end = Server { $server } findet einen beschädigten Eintrag und startet ohne ihn.
    .mark = verlor einen Eintrag
counterexample-fault-confirm-reads = Server { $server } beantwortet eine Leseanfrage, ohne zu fragen, ob er noch führt.
    .mark = antwortete mit einem alten Wert
counterexample-fault-read-own-term = Server { $server } nimmt eine Leseanfrage an, bevor er einen eigenen Eintrag committet hat.
    .mark = antwortete zu früh
counterexample-fault-read-majority = Server { $server } genügt das Wort von zwei der fünf Server, dass er noch führt.
    .mark = antwortete mit einem alten Wert
counterexample-fault-lease-ends = Server { $server } beantwortet eine Leseanfrage, obwohl seine Lease abgelaufen ist.
    .mark = antwortete mit einem alten Wert
counterexample-fault-lease-ends-with-transfer = Server { $server } verlässt sich auf eine Lease, die mit der Übergabe endete.
    .mark = antwortete mit einem alten Wert
counterexample-fault-lease-outlives-restart = Server { $server } ist gerade neu gestartet und stimmt gegen sein Versprechen.
    .mark = brach sein Versprechen
counterexample-fault-apply-once = Server { $server } führt eine Anfrage aus und merkt sich nicht, dass sie erledigt ist.
    .mark = tat es zweimal
counterexample-fault-sessions-in-snapshot = Server { $server } lässt aus seinem Snapshot weg, welche Anfragen erledigt sind.
    .mark = vergaß, was erledigt ist
counterexample-fault-step-down-is-no-failure = Server { $server } nennt ein Schreiben fehlgeschlagen, das noch committet werden kann.
    .mark = sprach zu früh
counterexample-fault-change-in-own-term = Server { $server } ändert die Mitglieder, bevor er einen eigenen Eintrag committet hat.
    .mark = änderte Mitglieder zu früh
counterexample-fault-one-change = Server { $server } ändert die Mitglieder wieder, bevor die letzte Änderung committet ist.
    .mark = änderte Mitglieder zu früh
counterexample-fault-leave-committed = Server { $server } lässt die alten Mitglieder weg, bevor eine Mehrheit von ihnen zugestimmt hat.
    .mark = ließ sie zu früh weg
counterexample-fault-latest-configuration = Server { $server } richtet sich nach den alten Mitgliedern, obwohl die neuen in seinem Log stehen.
    .mark = richtet sich nach alten Mitgliedern
counterexample-fault-configuration-in-snapshot = Server { $server } vergisst die Mitglieder, die in seinem Snapshot stehen sollten.
    .mark = vergaß die Mitglieder
counterexample-fault-snapshot-drops-configuration = Server { $server } ersetzt sein Log durch einen Snapshot und behält die Mitglieder des alten.
    .mark = richtet sich nach alten Mitgliedern
counterexample-fault-newer-snapshots = Server { $server } übernimmt einen Snapshot, der älter ist als das, was er hat.
    .mark = ging zurück
counterexample-fault-removed-campaigns = Server { $server } wird gerade entfernt und bittet nicht um Stimmen.
    .mark = versucht es nicht
counterexample-prevents = Eine Regel verhindert das: { $rule }

## The tab for disabling rules

break-it-invitation = Eine Regel wegnehmen und sehen, wozu sie gut war.
break-it-what-happens = Ein kurzer Lauf ohne sie spielt ab und hält dort an, wo Schaden entsteht.
break-it-find = Eine Regel finden
break-it-none = Davon handelt keine Regel.
break-it-your-own = Im eigenen Cluster ohne die Regel gefunden und so weit wie möglich verkleinert.
break-it-put-back = Die Regel zurücklegen
break-it-holds = Mit der Regel entsteht kein Schaden.
break-it-holds-more = Das ist derselbe Lauf, nur gilt diesmal die Regel.
break-it-take-again = Wieder wegnehmen
break-it-back-to-the-course = Zurück zum Kurs
break-it-all-rules = Alle Regeln
break-it-in-your-cluster = Im eigenen Cluster ansehen
break-it-another-way = Ein anderer Weg zum Fehler
break-it-searching = Der eigene Cluster läuft ohne die Regel, immer wieder. Bisher { $count }-mal.
break-it-not-found = Der eigene Cluster hat so nicht versagt, wie oft er auch lief.
