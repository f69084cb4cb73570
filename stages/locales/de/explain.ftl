## Runs and progress

scenario =
    .first-leader = Erster Leader
    .split-vote = Split Vote
    .isolated-leader = Isolierter Leader
    .stable-leader = Stabiler Leader
    .deposed-leader = Abgelöster Leader
    .late-candidate = Verspäteter Kandidat
    .lagging-follower = Follower im Rückstand
    .idle-leader = Leader im Leerlauf
    .diverged-log = Abweichendes Log
    .figure-8 = Abbildung 8
    .disruptive-candidate = Störender Kandidat
    .power-failure = Stromausfall
    .stale-leader = Veralteter Leader
    .late-votes = Verspätete Stimmen
    .missing-entries = Fehlende Einträge
    .reelected-leader = Wiedergewählter Leader
    .outdated-candidate = Veralteter Kandidat
    .longer-log = Längeres Log
    .former-leader = Ehemaliger Leader
    .new-leader-read = Lesezugriff beim neuen Leader
    .minority-leader = Leader in der Minderheit
    .quick-failover = Schneller Failover
    .pending-read = Wartender Lesezugriff
    .late-replies = Verspätete Antworten
    .no-majority = Keine Mehrheit
    .extra-entry = Überzähliger Eintrag
    .late-request = Verspätete Anfrage
    .newer-conflict = Konflikt mit neuerem Eintrag
    .expired-timers = Abgelaufene Timer
    .long-repair = Lange Reparatur
    .silent-candidate = Verstummter Kandidat

label-seed = Seed { $seed }
label-passed = bestanden
label-failed = fehlgeschlagen
label-inconclusive = vorzeitig beendet
label-shrunk =
    { $count ->
        [one] auf 1 Schritt minimiert
       *[other] auf { $count } Schritte minimiert
    }
label-old = { $message } (alt)
progress-scenario = Szenario „{ $title }“ wird getestet
progress-retry = Der letzte Fehler aus Seed { $seed } wird getestet
progress-seed = Seed { $seed } von { $seeds } wird getestet
progress-shrinking = Der Fehler wird minimiert …
progress-finishing = Das Ergebnis wird vorbereitet …
thousands-separator = .

## Passes

pass-headline = Stufe { $stage } bestanden.
pass-scenarios =
    { $count ->
        [one] Szenario
       *[other] Szenarien
    }
pass-seeds =
    { $count ->
        [one] zufälliger Seed
       *[other] zufällige Seeds
    }
pass-calls = Handler-Aufrufe
pass-violations = Verletzungen
pass-inconclusive =
    { $count ->
        [one] Ein Lauf endete
       *[other] { $count } Läufe endeten
    } ohne Ergebnis, in einer Situation, die diese Stufe nicht behandelt{ $stage ->
        [5] , etwa einer Stimme für ein veraltetes Log.
       *[other] .
    }
pass-note-vote-timer = Im Szenario „{ $title }“ hat ein Server kurz nach seiner Stimmabgabe eine Wahl begonnen, weil er beim Abstimmen seinen Election-Timer nicht neu gestartet hat. Das ist sicher, kann aber die Wahl des Kandidaten stören, für den er gestimmt hat.
pass-note = Im Szenario „{ $title }“ wurde nicht rechtzeitig ein Leader gewählt. Dort bittet ein Server mit veraltetem Log immer wieder um Stimmen. Wenn eine abgelehnte Anfrage oder ein höherer Term den Election-Timer neu startet, kandidiert der Server, der gewinnen könnte, nie. Das ist sicher, kann aber Wahlen blockieren. Laut Abbildung 2 startet ein Follower seinen Timer nur bei einer vergebenen Stimme oder einer Anfrage des aktuellen Leaders neu.

pass-1 = Deine Server haben einen Leader gewählt, und nie zwei im selben Term.
    .outlook = Als Nächstes hält der Leader seine Follower mit Heartbeats von neuen Wahlen ab.

pass-2 = Dein Leader hat seine Follower behalten und wurde ersetzt, als er isoliert war.
    .outlook = Als Nächstes nimmt der Leader Befehle an und repliziert sie.

pass-3 = Dein Leader hat sein Log repliziert, auch an einen zuvor isolierten Follower.
    .outlook = Ein Eintrag ist erst committet, wenn dein Code `commitIndex` erhöht.

pass-4 = Deine Server haben die Befehle committet und in derselben Reihenfolge angewendet.
    .outlook = Bisher hat nur Server 1 Einträge repliziert. Als Nächstes wechseln die Leader, und die Logs weichen voneinander ab.

pass-5 = Deine Leader haben abweichende Logs repariert.
    .outlook = Bisher haben die Tests Server mit veraltetem Log am Kandidieren gehindert. Als Nächstes muss das deine Stimmvergabe leisten.

pass-6 = Kein committeter Eintrag ging verloren, egal welcher Server kandidierte.
    .outlook = Als Nächstes stürzen Server ab und behalten nur, was sie an `save` übergeben haben.

pass-7 = Terms, Stimmen und Einträge haben jeden Absturz überstanden.
    .outlook = Dein Server setzt jetzt Abbildung 2 um. Als Nächstes beantwortet er Lesezugriffe, ohne sie ins Log zu schreiben.

pass-8 = Dein Cluster hat Lesezugriffe beantwortet, und keine Antwort war veraltet.
    .outlook = Das war die letzte Stufe: Du hast einen Raft-Server geschrieben.

## Code that cannot be tested

notice-syntax = Zeile { $line } enthält einen Syntaxfehler.

notice-async = Zeile { $line } deklariert eine `async`-Funktion.
    .details = Ein Handler läuft ohne Warten bis zum Ende. `send` kehrt sofort zurück, und die Antwort kommt später in einem eigenen Handler an, etwa in `onRequestVoteReply`.

notice-large = Die Datei ist zu groß oder zu komplex.
    .details = Sie darf bis zu { $limit } kB groß sein und muss sich innerhalb der Limits der Engine kompilieren lassen.

notice-not-repeatable = Ein Fehler ließ sich nicht wiederholen.
    .details = Der Lauf „{ $title }“ hatte bei der Wiederholung ein anderes Ergebnis. Wahrscheinlich teilen sich deine Server eine Variable, nutzen eine Uhr oder Zufallszahlen, die nicht von den Tests stammen, oder hängen von der Reihenfolge einer Hashtabelle ab.

notice-error = Die Tests konnten deinen Code nicht ausführen.

## The call panel

panel-title = Server { $server } führte `{ $handler }` bei { $time } aus
panel-request = Anfrage
panel-reply = Antwort
panel-peer = Von
panel-disk = Gespeichert
panel-command = Befehl
panel-read = Lesezugriff
panel-result = Ergebnis
panel-effects = Wirkung
panel-empty-log = leer
panel-sent = { $rpc } an { $servers }
panel-election-timer = Election-Timer { $delay }
panel-heartbeat-timer = Heartbeat-Timer { $delay }
panel-saved = gespeichert
panel-applied = Eintrag { $index } angewendet
panel-answered = Lesezugriff { $read } beantwortet
panel-timer-held = Der Test hält den Election-Timer von Server { $server } zurück.
panel-timeout-skipped = Der Test überspringt einen erzwungenen Election-Timeout.
panel-client-writes = Ein Client sendet einen Befehl.
panel-client-reads = Ein Client sendet einen Lesezugriff.
panel-client-gives-up = Der Client wartet nicht länger auf eine Antwort.
panel-client-timer = Der Timer des Clients läuft ab.
panel-client-response = Eine Antwort erreicht den Client.
panel-reply-dropped = Eine Antwort von Server { $from } wird verworfen, weil Server { $server } seit der Anfrage neu gestartet ist.

## Messages, as the object of a sentence

message-vote-request = eine Stimmanfrage
    .old = die alte Stimmanfrage
    .label = Stimmanfrage

message-heartbeat = einen Heartbeat
    .old = den alten Heartbeat
    .label = Heartbeat

message-entries = { $entries }
    .old = die alte Anfrage
    .label = AppendEntries

message-request = eine { $rpc }-Anfrage
    .old = die alte Anfrage
    .label = Anfrage

message-vote = eine Stimme
    .old = die alte Stimme
    .label = Stimme

message-success = eine Heartbeat-Antwort
    .old = die alte Antwort
    .label = Antwort

message-ack = eine Bestätigung für Eintrag { $index }
    .old = die alte Bestätigung
    .label = Bestätigung

message-reply = eine { $rpc }-Antwort
    .old = die alte Antwort
    .label = Antwort

message-refusal = eine Ablehnung
    .old = die alte Ablehnung
    .label = Ablehnung

## Phrases

phrase-entry = Eintrag { $index }
phrase-entries =
    die Einträge { $first } { $is_pair ->
        [true] und
       *[other] bis
    } { $last }
phrase-entry-of-term = Eintrag { $index } aus Term { $term }
phrase-no-entry = kein Eintrag { $index }
phrase-log-end =
    { $count ->
        [0] ist leer
       *[other] endet mit Eintrag { $count } aus Term { $term }
    }
phrase-itself = sich selbst
phrase-nothing = nichts
phrase-exception = eine Exception
phrase-named-exception = eine Exception vom Typ { $name }
violates = Das verletzt { $property }.

## Steps

step-starts = Server { $server } startet.
step-restarts = Server { $server } startet neu.
step-times-out = Server { $server } erreicht seinen Election-Timeout.
step-heartbeat-due = Server { $server } erreicht seinen Heartbeat-Timeout.
step-command = Server { $server } erhält einen Befehl von einem Client.
step-read = Server { $server } erhält einen Lesezugriff von einem Client.
step-receives = Server { $server } erhält { $message } von Server { $from }.
step-receives-term = Server { $server } erhält { $message } von Server { $from } (Term { $term }).
step-receives-again = Server { $server } erhält { $message } von Server { $from } noch einmal, als Duplikat.
step-receives-old = Server { $server } erhält { $message }.
step-delays = Das Netzwerk verzögert { $message } von Server { $from } an Server { $to }.
step-elected = Server { $server } wird Leader von Term { $term }.
step-campaigns = Server { $server } wird Kandidat in Term { $term }.
step-votes = Server { $server } stimmt in Term { $term } für Server { $candidate }.
step-writes = Ein Client schreibt. Server { $server } hängt in Term { $term } Eintrag { $index } an.
step-replicated =
    { $servers } { $count ->
        [one] hat
       *[other] haben
    } jetzt Eintrag { $index } aus Term { $term }.
outcome-appends = Er hängt { $entries } an.
outcome-truncates = Er kürzt sein Log ab Index { $index }.
outcome-retries = Er versucht es erneut mit `prevLogIndex` { $index }.
outcome-steps-down = Er tritt zurück.
outcome-leads = Er ist noch immer Leader.
outcome-commits = Er committet bis Eintrag { $index }.
outcome-adopts = Er wechselt in Term { $term }.
outcome-refuses = Er lehnt ab.
outcome-refuses-conflict = Er lehnt ab, und sein Eintrag { $index } stammt aus Term { $term }.
outcome-refuses-gap = Er lehnt ab, und er hat keinen Eintrag { $index }.
outcome-applies = Er wendet Eintrag { $index } an.
outcome-applies-other = Er wendet einen anderen Eintrag { $index } an.
outcome-saves = Er speichert seinen Zustand.
outcome-unsaved = Er ändert `{ $name }` und speichert den neuen Wert nicht.
outcome-clears-vote = Er setzt `votedFor` auf `{ $vote }`.
outcome-sends = Er sendet Server { $follower } eine Anfrage, die bei Index { $index } endet.
fault-crash =
    { $servers } { $count ->
        [one] stürzt
       *[other] stürzen
    } { $is_over ->
        [true] ab, mit { $time } Ausfallzeit.
       *[other] ab.
    }
fault-partition =
    { $servers } { $count ->
        [one] ist
       *[other] sind
    } { $is_over ->
        [true] für { $time } von den anderen getrennt.
       *[other] von den anderen getrennt.
    }
fault-cut =
    Die { $count ->
        [one] Verbindung von { $from } zu { $to } ist
       *[other] Verbindungen von { $from } zu { $to } sind
    } { $is_over ->
        [true] für { $time } getrennt.
       *[other] getrennt.
    }

## Rules, for the second hint

rule-terms = Sieht ein Server in einer Anfrage oder Antwort einen höheren Term, übernimmt er ihn, löscht seine Stimme und wird Follower. Ein gleicher oder niedrigerer Term bewirkt nichts davon (§5.1).
rule-stale-request = Ein Server lehnt jede Anfrage aus einem älteren Term ab und antwortet mit seinem eigenen Term (§5.1).
rule-first-timer = Jeder Server beginnt als Follower mit laufendem Election-Timer. Dessen Timeout ist zufällig und liegt zwischen `timing.electionMin` und `timing.electionMax` (§5.2).
rule-timers = Ein Timer läuft einmal ab, und erneutes Setzen ersetzt ihn. Jeder Follower und Kandidat braucht einen laufenden Election-Timer, auch ein ehemaliger Leader (§5.2).
rule-random-timeout = Jeder Election-Timeout ist ein neuer Zufallswert zwischen `timing.electionMin` und `timing.electionMax` Millisekunden. So läuft meist ein Timer deutlich vor den anderen ab (§5.2).
rule-restart-timer = Ein Follower startet seinen Election-Timer nur neu, wenn er eine Stimme vergibt oder AppendEntries vom Leader seines aktuellen Terms erhält (§5.2).
rule-campaign = Für eine Wahl wird ein Server Kandidat, erhöht seinen Term, stimmt für sich selbst, startet seinen Election-Timer neu und sendet RequestVote an alle anderen Server (§5.2).
rule-retry = Ein Kandidat startet seinen Election-Timer bei jeder Wahl neu. Läuft dieser ab, bevor es einen Sieger gibt, beginnt er eine neue Wahl im nächsten Term (§5.2).
rule-vote = Ein Server vergibt seine Stimme, wenn die Anfrage aus seinem aktuellen Term stammt, er darin für keinen anderen gestimmt hat und das Log des Kandidaten nicht hinter seinem zurückliegt (§5.2).
rule-one-vote = Ein Server stimmt pro Term für höchstens einen Kandidaten. Er vermerkt die Stimme in `votedFor` und löscht sie nur, wenn sein Term steigt (§5.2).
rule-majority = Ein Kandidat gewinnt, sobald mehr als die Hälfte aller Server, er selbst eingeschlossen, in seinem aktuellen Term für ihn gestimmt hat. Jeder Server zählt einmal (§5.2).
rule-up-to-date = Ein Server stimmt nur für ein Log, das mindestens so aktuell ist wie sein eigenes. Aktueller ist das Log, dessen letzter Eintrag den späteren Term hat. Nur bei gleichen Terms entscheidet die Länge (§5.4.1).
rule-vote-fields = RequestVote enthält den neuen Term des Kandidaten als `term`, seine ID als `candidateId` sowie Index und Term seines letzten Eintrags als `lastLogIndex` und `lastLogTerm`. Bei leerem Log sind beide 0 (Abbildung 2).
rule-append-fields = AppendEntries enthält `term` und `leaderId` des Leaders, seinen `commitIndex` als `leaderCommit` und einen Teil seines Logs als `entries`. `prevLogIndex` und `prevLogTerm` beschreiben den Eintrag direkt vor diesem Teil (Abbildung 2).
rule-replies = Jede Anfrage bekommt eine Antwort mit dem aktuellen Term des Empfängers als `term`, dazu `voteGranted` bei RequestVote oder `success` bei AppendEntries (Abbildung 2).
rule-heartbeats = Ein neuer Leader sendet sofort AppendEntries an alle anderen Server. Das wiederholt er alle `timing.heartbeat` Millisekunden, auch ohne neue Einträge (§5.2).
rule-follow = AppendEntries aus dem aktuellen Term kommt von dessen Leader. Der Empfänger wird Follower und startet seinen Election-Timer neu, auch wenn die Logs nicht übereinstimmen (§5.2).
rule-leader-timeout = Nur Follower und Kandidaten beginnen Wahlen. Ein Leader behält seine Rolle, bis er einen höheren Term sieht (§5.2).
rule-only-leader = Nur der Leader eines Terms sendet AppendEntries. Ein Server hört damit auf, sobald er zurücktritt (§5.2).
rule-leader-state = Nach jeder Wahl setzt der Leader für jeden Follower `nextIndex` direkt hinter den eigenen letzten Eintrag und `matchIndex` auf 0, bevor er etwas sendet (Abbildung 2).
rule-command = Ein Leader hängt den Befehl eines Clients in einem Eintrag mit seinem aktuellen Term an sein Log an und gibt `true` zurück. Jeder andere Server gibt `false` zurück und lässt sein Log unverändert (§5.3).
rule-append-only = Ein Leader hängt an sein Log nur Einträge an. Er entfernt oder überschreibt sie nie (§5.3).
rule-consistency = Ein Follower nimmt AppendEntries seines Leaders genau dann an, wenn er bei `prevLogIndex` einen Eintrag mit dem Term `prevLogTerm` hat. Das gilt auch für Heartbeats, und sein Log kann schon vorher enden (§5.3).
rule-append = Die Einträge einer Anfrage gehören an die Indizes direkt nach `prevLogIndex`. Ein Follower überspringt die, die er schon hat, ersetzt die widersprechenden und hängt den Rest an (§5.3).
rule-truncate = Ein Follower entfernt Einträge genau dann, wenn einer einem Eintrag der Anfrage widerspricht: gleicher Index, anderer Term. Dann entfernt er diesen Eintrag und alle folgenden (§5.3).
rule-send-entries = Ein Leader sendet jedem Follower die Einträge ab dessen `nextIndex` und wiederholt sie, bis sie bestätigt sind (§5.3).
rule-progress = Ein Erfolg aus dem aktuellen Term belegt, dass der Follower das Log bis zum letzten Eintrag dieser Anfrage hat, mehr nicht. Dieser Index wird sein `matchIndex`, der folgende sein `nextIndex` (§5.3).
rule-back-off = Nach einer Ablehnung senkt der Leader den `nextIndex` dieses Followers und versucht es erneut, bis die Logs übereinstimmen. Eine verspätete oder wiederholte Ablehnung darf ihn nicht weiter senken, und er liegt nie unter 1 (§5.3).
rule-leader-commit = Ein Leader committet einen Eintrag seines Terms, sobald mehr als die Hälfte aller Server, er selbst eingeschlossen, ihn speichert. Damit sind auch alle früheren Einträge committet (§5.3).
rule-follower-commit = Nach dem Annehmen einer Anfrage, auch eines Heartbeats, erhöht ein Follower `commitIndex` auf `leaderCommit`, aber nicht über den letzten Index hinaus, den diese Anfrage abdeckt (Abbildung 2).
rule-own-term = Ein Leader zählt Replikate nur für Einträge aus seinem aktuellen Term. Frühere Einträge werden zusammen mit einem solchen Eintrag committet (§5.4.2, Abbildung 8).
rule-apply = Wenn `commitIndex` steigt, wendet jeder Server jeden neu committeten Eintrag einmal an, der Reihe nach, mit Index und Befehl. Der erste Eintrag hat den Index 1 (§5.3).
rule-save = Ein Server speichert `currentTerm`, `votedFor` und `log` nach jeder Änderung, bevor der Handler zurückkehrt. `save` speichert die Werte, die sie in diesem Moment haben (Abbildung 2).
rule-restore = Nach einem Absturz macht ein Server als Follower mit den gespeicherten Werten von `currentTerm`, `votedFor` und `log` weiter, die `onStart` erhält (Abbildung 2).
rule-accept-read = Ein Leader nimmt einen Lesezugriff an, indem er `true` aus `onClientRead` zurückgibt. Genau diesen Lesezugriff übergibt er an `answer`, sobald das sicher ist (§8).
rule-read = Ein Leader nimmt einen Lesezugriff an und beantwortet ihn, sobald eine Mehrheit auf Anfragen geantwortet hat, die nach dessen Eintreffen gesendet wurden. Außerdem muss er einen Eintrag seines Terms und alles beim Eintreffen schon Committete angewendet haben (§8).
rule-no-op = Ein neuer Leader weiß erst, was committet ist, wenn ein Eintrag seines eigenen Terms committet ist. Clients schreiben vielleicht nie, also hängt er selbst einen No-op-Eintrag an. Danach beantwortet er die Lesezugriffe, die von einer Mehrheit bestätigt wurden (§8).
rule-liveness = Solange eine Mehrheit verbunden ist, müssen Timer den Cluster in Gang halten: Follower und Kandidaten beginnen Wahlen, und der Leader wiederholt seine Anfragen (§5.2, §5.3).
rule-flood = Ein Leader sendet bei neuen Einträgen, beim erneuten Versuch nach einer Ablehnung und einmal pro Heartbeat-Intervall. Andere Antworten erfordern keine neue Anfrage (§5.3).
rule-handlers = Jeder Timer, jede Anfrage, jede Antwort und jede Client-Operation ruft den Handler mit dem passenden Namen auf. Ein Handler muss existieren, auch wenn er noch nichts zu tun hat.
rule-virtual-time = Ein Handler läuft ohne Warten bis zum Ende. Um später zu handeln, setzt er mit `setTimer` den Election- oder Heartbeat-Timer oder überlässt die Arbeit dem Handler einer Antwort.
rule-return = Ein Handler erledigt wenig Arbeit und kehrt zurück. Während er läuft, kommt keine Antwort an, und es vergeht keine Zeit. Er kann also auf keins von beiden warten.
rule-any-input = Ein Handler muss in jeder Rolle und bei jeder Nachricht zurückkehren, auch bei verspäteten und doppelten. Gib die verwendeten Werte aus, um den unerwarteten zu finden.
rule-declarations = Dein Code läuft im Strict Mode, also muss jede Variable deklariert sein. Deklariere sie auf oberster Ebene, wenn mehrere Handler sie verwenden.
rule-variables = Die Tests lesen nach jedem Aufruf `role`, `currentTerm`, `votedFor`, `log` und `commitIndex`. Ein neuer Server ist Follower in Term 0, ohne Stimme, und sein Log enthält nur den Platzhalter bei Index 0 (Abbildung 2).
rule-send = `send` schickt eine Anfrage an einen Server. Der Empfänger ist ein Element von `peers`, der Liste mit den IDs der anderen Server.

## Calls without a valid result

exception =
    Server { $server } hat { $has_line ->
        [true] in Zeile { $line }
       *[other] in `{ $handler }`
    } { $exception } ausgelöst.
    .details = `{ $handler }` wurde nicht zu Ende ausgeführt.
    .step = Er löst { $exception } aus.
    .mark = Exception
    .question = Vergleiche die Fehlermeldung mit den Argumenten und dem Zustand vor diesem Aufruf. Welcher Name oder Wert ist anders, als dein Code erwartet?

question-undeclared = Ist der Name in der Fehlermeldung richtig geschrieben und deklariert, bevor diese Zeile läuft?

cause-beyond-log = Der `prevLogIndex` der Anfrage ist { $index }, aber das Log von Server { $server } endet bei Index { $last }.
    .question = Das Log eines Followers kann kürzer sein, als der Leader annimmt. Lehnt dein Code eine solche Anfrage ab, auch einen Heartbeat, bevor er einen fehlenden Eintrag liest?

cause-commit-beyond-log = Der `leaderCommit` der Anfrage ist { $commit }, aber der Follower hat nur Einträge bis Index { $last }.
    .question = Der Leader kann Einträge committet haben, die diesem Follower fehlen. Versucht dein Code, sie anzuwenden?

cause-conflict = Die Anfrage widerspricht dem Log bei Index { $index }.
    .question = Wie lang ist das Log, nachdem dein Code den Konflikt beseitigt hat, und bei welchem Index landet der nächste Eintrag?

cause-nothing-saved = Der Server startet zum ersten Mal, also wurde noch nichts gespeichert.
    .question = Verwendet dein Code den gespeicherten Zustand, ohne zu prüfen, ob es einen gibt, oder eine Variable, die noch keinen Wert hat?

cause-restarted-as-leader = Der Server war als Leader neu gestartet.
    .question = Welche Variablen sind laut Abbildung 2 persistent, und welche Rolle hat ein Server nach einem Absturz?

cause-new-leader = Mit dieser Antwort hatte der Kandidat die Stimmen einer Mehrheit.
    .question = Welche Werte braucht der erste Heartbeat? Sind sie vorher für jeden Peer gesetzt, und zeigen sie ins Log?

cause-outdated-refusal = Die Ablehnung von `prevLogIndex` { $index } durch Server { $peer } war überholt: Eine frühere Antwort hatte diesen Index schon geklärt.
    .question = Mehrere Anfragen können aus demselben Grund abgelehnt werden. Senkt jede Ablehnung `nextIndex`? Wie klein kann er werden?

cause-refusal = Server { $peer } hatte `prevLogIndex` { $index } abgelehnt, und das Log des Leaders endet bei Index { $last }.
    .question = Welchen Wert hat `nextIndex` nach dieser Ablehnung? Steht der Eintrag direkt davor im Log?

cause-large-hint = Server { $peer } hatte mit `{ $hint }` abgelehnt, aber das Log des Leaders endet bei Index { $last }.
    .question = Das Log eines Followers kann länger sein als das des Leaders. Kann dieses Feld `nextIndex` vor- statt zurücksetzen?

cause-not-the-leader = Server { $server } war nicht Leader.
    .question = Dieser Handler kann in jeder Rolle laufen. Verwendet er einen Wert, den nur ein Leader hat, ohne vorher `role` zu prüfen?

cause-higher-term = Die Antwort hatte Term { $higher }, also einen höheren als der Leader.
    .question = Eine Ablehnung kann auch bedeuten, dass dieser Leader abgelöst wurde. Tritt er zurück, bevor dein Code die Antwort weiter verarbeitet?

cause-wrong-refusal = Zuvor hatte Server { $peer } eine Anfrage abgelehnt, die zu seinem Log passte.
    .question = Nach einer Ablehnung geht der Leader in seinem Log zurück. Welche Bedingung in `onAppendEntries` hat eine Anfrage abgelehnt, die angenommen werden musste?

cause-last-reply = Seit der letzten Antwort von Server { $peer } hatte der Leader ihm keine Anfrage gesendet.
    .question = Welchen Wert hat `nextIndex` für diesen Follower nach `onAppendEntriesReply`? Ist er eine Zahl, und steht der Eintrag direkt davor im Log?

missing-handler = Server { $server } hatte keinen Handler `{ $handler }`.
    .details = Der Simulator musste `{ $handler }` aufrufen, aber dein Code definiert diesen Handler nicht.
    .step = Er hat dafür keinen Handler.
    .mark = kein Handler
    .question = Ist `{ $handler }` genau so geschrieben und neben den anderen Handlern definiert?

cause-custom-rpc = Server { $from } hatte den Namen `"{ $rpc }"` an `send` übergeben.
    .question = Ist dieser Name richtig geschrieben? Falls es ein eigener RPC ist: Wo ist sein Handler?

unavailable = Server { $server } hat `{ $name }` verwendet, das nicht verfügbar ist.
    .details = Der Cluster läuft in virtueller Zeit, also kann zwischen zwei Handler-Aufrufen nichts laufen. Verwende `setTimer`, um später zu handeln.
    .step = Er verwendet `{ $name }`.
    .mark = Fehler
    .question = Was soll später geschehen, und welcher Timer oder welche Antwort markiert diesen Zeitpunkt?

endless-loop = `{ $handler }` ist auf Server { $server } nicht zurückgekehrt.
    .details = Der Handler wurde nach { $millions } Millionen Durchläufen oder Aufrufen gestoppt. Prüfe seine Schleifen.
    .step = Sein Handler kehrt nicht zurück.
    .mark = Endlosschleife
    .question = Ändert jede Schleife in diesem Handler und in den aufgerufenen Funktionen den Wert, den ihre Bedingung prüft?

aborted = `{ $handler }` hat auf Server { $server } kein Ergebnis geliefert.
    .details = Dein Programm ist bei diesem Aufruf ausgefallen, daher konnte der Lauf nicht weitergehen.
    .step = Er liefert kein Ergebnis.
    .mark = kein Ergebnis
    .question = Endet jede Schleife und jede Rekursion in diesem Handler, und kehrt er zurück, ohne zu warten oder das Programm zu beenden?

out-of-memory = Server { $server } ist in `{ $handler }` der Speicher ausgegangen.
    .details = Alle Server zusammen dürfen { $limit } MiB belegen. Suche nach Arrays oder Strings, die immer weiter wachsen.
    .step = Ihm geht der Speicher aus.
    .mark = Speicher voll
    .question = Verlängert eine Schleife das Array, über das sie gerade läuft?

stack-overflow = Server { $server } hatte in `{ $handler }` einen Stapelüberlauf.
    .details = Die Aufrufe waren zu tief verschachtelt. Suche Funktionen, die sich selbst oder einander aufrufen.
    .step = Sein Stapel läuft über.
    .mark = Stapelüberlauf
    .question = Welche Funktion wird erneut aufgerufen, bevor sie zurückgekehrt ist, und was soll diese Rekursion beenden?

too-much-output = Server { $server } hat in `{ $handler }` zu viel ausgegeben.
    .details = Ein Aufruf hat die API zu oft verwendet, oder seine Nachrichten und sein Zustand waren zu groß. Prüfe seine Schleifen.
    .step = Er überschreitet das Limit für einen Aufruf.
    .mark = zu viel Ausgabe
    .question = Wird in einer Schleife endlos gesendet, angewendet oder angehängt?

invalid-value = `{ $path }` ist `{ $found }`, erwartet wird aber { $expected }.
invalid-undefined = `{ $path }` fehlt oder ist undefined, erwartet wird aber { $expected }.
invalid-nothing = `{ $path }` fehlt oder ist null oder NaN, erwartet wird aber { $expected }.

expected =
    .number = eine ganze Zahl, die nicht negativ ist
    .boolean = `true` oder `false`
    .object = ein Objekt
    .array = ein Array
    .role = `"follower"`, `"candidate"` oder `"leader"`
    .vote = die ID eines Servers oder `null`
    .peer = eine der Zahlen in `peers`
    .entry = ein Eintrag mit `term` und `command`
    .placeholder = der Platzhalter-Eintrag mit Term 0
    .rpc = der Name eines RPC, etwa `"RequestVote"` oder `"AppendEntries"`
    .timer = `"election"` oder `"heartbeat"`
    .delay = eine Dauer in Millisekunden, mindestens 1
    .read = das Argument von `onClientRead`
    .index =
        der Index eines Eintrags, und das Log { $count ->
            [0] ist leer
            [1] hat nur Eintrag 1
           *[other] hat die Einträge 1 bis { $count }
        }

invalid-variable = Server { $server } hatte einen ungültigen Wert in `{ $path }`.
    .details = { $problem } Der Simulator hat den Wert nach `{ $handler }` gelesen.
    .step = Er hat danach einen ungültigen Wert in `{ $path }`.
    .mark = ungültiger Zustand
    .question =
        { $is_start ->
            [true] Ist die Variable unter genau diesem Namen deklariert, und was weist dieser Aufruf ihr zu?
           *[other] Was weist dieser Aufruf `{ $path }` zu? Ist jedes Feld, aus dem der Wert stammt, richtig geschrieben?
        }

invalid-argument = Server { $server } hat `{ $function }` einen ungültigen Wert übergeben.
    .details = { $problem }
    .step = Er ruft `{ $function }` mit einem ungültigen Wert für `{ $path }` auf.
    .mark = ungültiger Aufruf
    .question = Stehen die Argumente in der richtigen Reihenfolge? Woher kommt der Wert von `{ $path }`, und ist dort alles richtig geschrieben?

cause-reply-sent = Ein Handler antwortet mit seinem Rückgabewert, nicht mit `send`.
    .question = Was gibt der Handler auf diesem Pfad zurück?

cause-placeholder = Index 0 ist nur ein Platzhalter.
    .question = `lastApplied` ist der letzte Eintrag, der schon angewendet wurde. Welcher Index ist als Nächstes dran?

cause-not-an-entry = Jedes Element muss ein einzelner Eintrag sein.
    .question = Was genau legt dein Code dort ab: einen Eintrag mit Term und Befehl, einen bloßen Befehl oder eine ganze Liste von Einträgen?

invalid-request = Server { $server } hat { $rpc } mit einem ungültigen Wert für `{ $path }` gesendet.
    .details = { $problem }
    .step = Er sendet eine ungültige Anfrage.
    .mark = ungültige Anfrage
    .question = Hat die Anfrage ein Feld mit genau diesem Namen, und wird sein Wert aus Variablen berechnet, die gesetzt sind?

missing-reply = Server { $server } hat aus `{ $handler }` keine Antwort zurückgegeben.
    .details = Der Rückgabewert des Handlers ist die Antwort. Jede Anfrage braucht eine, auch wenn sie abgelehnt wird.
    .step = Er gibt nichts zurück.
    .mark = keine Antwort
    .question = Welchen Weg nimmt diese Anfrage durch den Handler, und was gibt dieser Weg zurück?

invalid-reply = Server { $server } hat aus `{ $handler }` eine ungültige Antwort zurückgegeben.
    .details = { $problem }
    .step = Er gibt eine ungültige Antwort zurück.
    .mark = ungültige Antwort
    .question = Gibt jeder Weg durch den Handler einen gültigen Wert für `{ $path }` zurück, unter genau diesem Namen?

flood = Server { $server } hat den Cluster überlastet.
    .details = Der Lauf wurde nach { $time } gestoppt. Auf diesem Server war `{ $handler }` { $calls }-mal gelaufen und hatte { $sent } Anfragen gesendet.
    .step = Er führt `{ $handler }` ein weiteres Mal aus.
    .mark = Überlast
    .question = Warum läuft dieser Handler so oft? Löst jede Antwort eine neue Anfrage aus, auch wenn es nichts Neues gibt, oder ist ein Timer zu kurz?

## Terms and messages

term-ignored = Server { $server } hat Term { $higher } ignoriert.
    .details = Die Nachricht von Server { $peer } hatte Term { $higher }, aber nach `{ $handler }` war `currentTerm` { $term }. Laut Abbildung 2 muss ein Server jeden höheren Term übernehmen.
    .step =
        Er { $has_moved ->
            [true] ist danach
           *[other] bleibt
        } in Term { $term }.
    .mark = in Term { $term }
    .question =
        { $has_moved ->
            [true] Der Term hat sich geändert. Ein Server kann mehrere Terms zurückliegen: Welchen Wert muss `currentTerm` also erhalten?
           *[other] Vergleicht `{ $handler }` den Term der Nachricht mit dem eigenen, bevor irgendetwas anderes geschieht?
        }

candidate-keeps-role = Server { $server } ist zu Term { $term } gewechselt, aber Kandidat geblieben.
    .details = Seine Wahl galt für Term { $old }. Laut Abbildung 2 wird ein Server Follower, wenn er einen höheren Term sieht.
    .step = Er bleibt Kandidat.
    .mark = kein Follower
    .question = Was muss mit `role` geschehen, wenn ein Server einen höheren Term übernimmt? Tut dein Code das auch bei einem Kandidaten?

term-decreased = Server { $server } ist von Term { $before } auf Term { $term } zurückgegangen.
    .details = `{ $handler }` hat `currentTerm` gesenkt.
    .step = Er geht auf Term { $term } zurück.
    .mark = Term gesunken
    .question = Eine Nachricht kann aus einem älteren Term stammen. Prüft dein Code das, bevor er `currentTerm` zuweist?

wrong-field = Server { $server } hat { $rpc } mit falschem `{ $field }` gesendet.
    .details =
        Er hat { $found } gesendet, aber { $field ->
            [term] sein `currentTerm` ist nach dem Aufruf
            [lastLogIndex] sein Log endet bei Index
            [prevLogIndex] sein Log endet bei Index
            [lastLogTerm] der Term seines letzten Eintrags ist
            [prevLogTerm] der Term seines Eintrags bei `prevLogIndex` ist
            [leaderCommit] sein `commitIndex` ist erst
           *[other] seine eigene ID ist
        } { $expected }. Laut Abbildung 2 beschreibt eine Anfrage den Zustand ihres Absenders.
    .step = Er sendet `{ $field }` { $found }.
    .mark = falsche Anfrage
    .question =
        { $field ->
            [term] Ändert sich der Term, nachdem die Anfrage erstellt wurde?
            [lastLogIndex] Das Log hat einen Platzhalter bei Index 0. Wie hängen seine Länge und sein letzter Index zusammen?
            [prevLogIndex] `prevLogIndex` ist der Index direkt vor `nextIndex`. Kann einer der beiden zu weit hinter das Ende des Logs geraten?
            [lastLogTerm] Ist das der Term im letzten Eintrag oder der aktuelle Term des Servers?
            [prevLogTerm] Ist das der Term im Eintrag bei `prevLogIndex` oder ein anderer Term?
            [leaderCommit] Ist das der letzte committete Index oder nur der letzte im Log?
           *[other] Wessen ID gehört in die Anfrage: die des Absenders oder die des Empfängers?
        }

wrong-reply-term = Server { $server } hat mit dem falschen Term geantwortet.
    .details = Die Antwort hat Term { $found }, aber `currentTerm` ist { $term }. Laut Abbildung 2 trägt eine Antwort den Term des Empfängers, damit ein veralteter Absender davon erfährt.
    .step = Er antwortet mit Term { $found }.
    .mark = falsche Antwort
    .question = Wessen Term enthält deine Antwort: den der Anfrage oder den dieses Servers?

stale-request = Server { $server } hat eine Anfrage aus einem älteren Term angenommen.
    .details = Die Anfrage von Server { $peer } hat Term { $old }, aber Server { $server } war schon in Term { $term }. Abbildung 2 verlangt eine Ablehnung.
    .step = Er nimmt die Anfrage an.
    .mark = alter Term akzeptiert
    .question = Was tut `{ $handler }`, wenn der Term der Anfrage niedriger ist als `currentTerm`?

## Elections

own-vote-missing = Server { $server } hat um Stimmen gebeten, ohne für sich selbst zu stimmen.
    .details = Sein `votedFor` ist `{ $vote }`, also ist seine eigene Stimme in Term { $term } nicht vermerkt. Laut Abbildung 2 stimmt ein Kandidat für sich selbst.
    .step = Er bittet um Stimmen, während `votedFor` auf `{ $vote }` steht.
    .mark = eigene Stimme fehlt
    .question = Ein Kandidat zählt seine eigene Stimme. Was hindert ihn daran, sie auch einem Rivalen zu geben?

vote-not-recorded = Server { $server } hat eine Stimme vergeben, ohne sie zu vermerken.
    .details = Er hat für Server { $candidate } gestimmt, aber sein `votedFor` ist `{ $vote }`. Laut Abbildung 2 nennt diese Variable den Kandidaten, der seine Stimme hat.
    .step = Er vergibt seine Stimme, und `votedFor` ist `{ $vote }`.
    .mark = Stimme nicht vermerkt
    .question = Woher weiß dieser Server, für wen er gestimmt hat, wenn der nächste Kandidat fragt?

two-votes = Server { $server } hat in Term { $term } zweimal abgestimmt.
    .details = Er hat für { $first } gestimmt und dann für { $second }.
    .step = Er stimmt für { $second }.
    .mark = zweimal abgestimmt
    .question = Merkt sich der Server seine Stimme für den ganzen Term?

cause-vote-cleared = `{ $handler }` hat dazwischen `votedFor` auf `{ $vote }` gesetzt.
    .question = Sieh dir den Schritt an, der `votedFor` ändert. Hat dort ein neuer Term begonnen?

cause-vote-overwritten = `votedFor` verwies noch auf { $first }, als die zweite Anfrage ankam.
    .question = Prüft der Handler `votedFor`, bevor er eine Stimme vergibt? Könnte er die Stimme löschen, obwohl der Term derselbe ist?

cause-same-term = Er hat eine Wahl begonnen, ohne diesen Term zu verlassen.
    .question = Der Server hat in diesem Term schon abgestimmt. Was muss sich ändern, bevor er für sich selbst stimmen kann?

two-leaders = Server { $server } wurde zum zweiten Leader von Term { $term }.
    .details = Server { $first } hatte die Wahl in diesem Term schon gewonnen.
    .step = Er wird ebenfalls Leader von Term { $term }.
    .mark = zweiter Leader
    .question = Welche Server haben in diesem Term für ihn gestimmt, und welche Antworten zählt er als Stimmen?

no-quorum =
    Server { $server } wurde { $count ->
        [0] ohne
       *[other] mit nur { $count } von { $size }
    } Stimmen Leader.
    .details =
        In Term { $term } hatte er { $count ->
            [0] nicht einmal seine eigene Stimme
            [one] nur seine eigene Stimme
           *[other] die Stimmen von { $voters }
        }, aber die Mehrheit liegt bei { $majority }.
    .step = Er wird Leader.
    .mark = { $count } von { $size } Stimmen
    .question = Wie viele Stimmen verlangt dein Code in einem Cluster aus { $size } Servern? Bedenke, dass `peers` den Server selbst nicht enthält.

cause-not-a-candidate = Vor diesem Aufruf war er Follower.
    .question = Nur ein Kandidat kann eine Wahl gewinnen. Warum macht dieser Aufruf einen Follower zum Leader?

cause-duplicate-vote = Eine dieser Stimmen kam mehrfach an.
    .question = Das Netzwerk kann eine Nachricht duplizieren. Zählst du Antworten oder die Server, die sie gesendet haben?

cause-late-vote = Außerdem hatte er eine verspätete Stimme für einen früheren Term erhalten.
    .question = Eine Antwort kann zu einer früheren Wahl gehören. Wie erkennst du das an der mitgelieferten Anfrage?

cause-refusal-counted = Die letzte Antwort war eine Ablehnung.
    .question = Ist jede Antwort eine Stimme?

cause-earlier-votes = In einem früheren Term hatte er die Stimme eines weiteren Servers erhalten.
    .question = Was geschieht mit den gesammelten Stimmen eines Kandidaten, wenn er eine neue Wahl beginnt?

outdated-vote = Server { $server } hat für einen Kandidaten mit veraltetem Log gestimmt.
    .details = Sein eigenes Log { $own }, aber das von Server { $candidate } { $theirs }.
    .step = Er vergibt seine Stimme.
    .mark = hat neueres Log
    .question =
        { $is_same_term ->
            [true] Beide Logs enden im selben Term. Was entscheidet dann, welches aktueller ist?
           *[other] Gewinnt dieser Kandidat, überschreibt er den letzten Eintrag des Voters. Vergleicht dein Code die beiden Logs, und was vergleicht er zuerst?
        }

append-from-non-leader = Server { $server } hat AppendEntries mit der Rolle „{ $role }“ gesendet.
    .details = Er ist nicht der Leader von Term { $term }, aber `{ $handler }` hat in diesem Term die Anfrage eines Leaders gesendet.
    .step = Er sendet AppendEntries.
    .mark = nicht der Leader
    .question = Timer und Antworten kommen auch nach dem Rücktritt eines Leaders noch an. Prüft `{ $handler }` die Rolle vor dem Senden?

leader-of-other-term = Server { $server } trat als Leader von Term { $term } auf, ohne dafür gewählt zu sein.
    .details = Er wurde in einem früheren Term gewählt und war nach dem Wechsel des Terms immer noch Leader.
    .step = Er tritt als Leader von Term { $term } auf.
    .mark = nicht gewählt
    .question = Was muss sich noch ändern, wenn ein Leader in einen höheren Term wechselt?

## Logs

sent-wrong-entry = Server { $server } hat für Index { $index } den falschen Eintrag gesendet.
    .details = Laut Abbildung 2 beginnt `entries` direkt nach `prevLogIndex`. So gezählt ist Eintrag { $index } der Anfrage nicht der aus dem Log des Leaders.
    .step = Er sendet für Index { $index } den falschen Eintrag.
    .mark = falsche Anfrage
    .question = Bei welchem Index des Logs beginnen die gesendeten Einträge, und ist `prevLogIndex` genau um eins kleiner?

mismatch-term = Server { $server } hat eine Anfrage angenommen, die nicht zu seinem Log passte.
    .details = Die Anfrage erwartet Eintrag { $index } aus Term { $expected }, aber der des Followers stammt aus Term { $found }. Abbildung 2 verlangt eine Ablehnung.
    .step = Er nimmt die Anfrage an, obwohl sein Eintrag { $index } abweicht.
    .mark = Eintrag { $index } weicht ab
    .question =
        { $is_heartbeat ->
            [true] Ein Erfolg sagt dem Leader, dass die Logs übereinstimmen. Vergleichst du den Term bei `prevLogIndex` auch bei einer Anfrage ohne Einträge?
           *[other] Das Log ist lang genug. Vergleichst du auch den Term bei `prevLogIndex`, bevor du etwas änderst?
        }

mismatch-gap = Server { $server } hat eine Anfrage angenommen, die nicht zu seinem Log passte.
    .details = Der `prevLogIndex` der Anfrage ist { $index }, aber das Log des Followers endete bei Index { $last }. Abbildung 2 verlangt eine Ablehnung.
    .step = Er nimmt die Anfrage an, obwohl ihm Eintrag { $index } fehlte.
    .mark = Eintrag { $index } fehlte
    .question =
        { $is_heartbeat ->
            [true] Ein Erfolg sagt dem Leader, dass die Logs übereinstimmen. Prüfst du `prevLogIndex` auch bei einer Anfrage ohne Einträge?
           *[other] Was tut dein Code, wenn das Log bei `prevLogIndex` keinen Eintrag hat?
        }

mismatch-stored = Server { $server } hat Einträge aus einer Anfrage übernommen, die nicht zu seinem Log passte.
    .details = Er hat die Anfrage abgelehnt, sein Log aber trotzdem geändert. Laut Abbildung 2 werden zuerst `prevLogIndex` und `prevLogTerm` geprüft.
    .step = Er ändert sein Log und lehnt ab.
    .mark = Log geändert
    .question = Übernimmt dein Code die Einträge, bevor er entschieden hat, die Anfrage anzunehmen?

conflict-kept = Server { $server } hat einen widersprechenden Eintrag behalten.
    .details = Er hat Erfolg gemeldet, aber sein Eintrag { $index } stammt aus Term { $found } und der des Leaders aus Term { $expected }. Laut Abbildung 2 ersetzt ihn der Eintrag des Leaders.
    .step = Er behält seinen eigenen Eintrag { $index }.
    .mark = Eintrag { $index } behalten
    .question = Der Follower hat an diesem Index schon einen Eintrag. Vergleichst du dessen Term, und entfernst du die Einträge genau ab diesem Index?

entry-not-stored = Server { $server } hat einen Eintrag bestätigt, der nicht in seinem Log stand.
    .details = Er hat Erfolg gemeldet, hatte nach dem Aufruf aber keinen Eintrag { $index }. Laut Abbildung 2 hängt ein Follower jeden fehlenden Eintrag an.
    .step = Er meldet Erfolg ohne Eintrag { $index }.
    .mark = Eintrag { $index } fehlt
    .question = An welchen Index gehört jeder Eintrag der Anfrage, und speichert dein Code sie alle?

entry-duplicated = Server { $server } hat Eintrag { $proper } ein zweites Mal angehängt.
    .details = Er hatte diesen Eintrag schon und hat ihn jetzt auch bei Index { $index }. Laut Abbildung 2 hängt ein Follower nur fehlende Einträge an.
    .step = Er speichert Eintrag { $proper } erneut, bei Index { $index }.
    .mark = Eintrag { $proper } doppelt
    .question = Ein Leader wiederholt Einträge, bis sie bestätigt sind. Was tut dein Code mit einem Eintrag, der schon im Log steht?

entry-misplaced = Server { $server } hat einen Eintrag am falschen Index gespeichert.
    .details = Er hat Eintrag { $proper } der Anfrage bei Index { $index } abgelegt. Laut Abbildung 2 hat ein Eintrag in jedem Log denselben Index.
    .step = Er speichert Eintrag { $proper } bei Index { $index }.
    .mark = Eintrag { $index } falsch
    .question = Wie berechnest du den Index eines Eintrags aus `prevLogIndex`, und was, wenn das Log dort schon einen anderen Eintrag hat?

entry-altered = Server { $server } hat einen Eintrag gespeichert, den der Leader nicht gesendet hatte.
    .details = Sein neuer Eintrag { $index } unterscheidet sich von jedem Eintrag der Anfrage. Laut Abbildung 2 speichert ein Follower die Einträge des Leaders unverändert.
    .step = Er speichert einen anderen Eintrag { $index }.
    .mark = Eintrag { $index } falsch
    .question = Ein Eintrag behält den Term, in dem er entstanden ist. Speicherst du Term und Befehl des jeweiligen Eintrags?

cause-entry-moved = Vor diesem Aufruf stand dieser Eintrag in seinem eigenen Log bei Index { $old }.
    .question = Wird ein einzelnes Element entfernt oder eingefügt, verschiebt sich der Rest des Arrays. Was soll mit den Einträgen nach einem Konflikt geschehen?

entry-with-wrong-term = Server { $server } hat einen Eintrag mit falschem Term erzeugt.
    .details = Sein neuer Eintrag { $index } hat Term { $found }, aber der Server ist Leader von Term { $term }. Ein Eintrag vermerkt den Term, in dem er entstanden ist (§5.3).
    .step = Er erzeugt Eintrag { $index } mit Term { $found }.
    .mark = Eintrag { $index } falsch
    .question = Woher kommt der Term des neuen Eintrags?

entry-without-leader = Server { $server } hat mit der Rolle „{ $role }“ einen Eintrag erzeugt.
    .details = `{ $handler }` hat seinem Log Eintrag { $index } hinzugefügt. Laut Abbildung 2 erzeugt nur ein Leader Einträge.
    .step = Er erzeugt Eintrag { $index }.
    .mark = nicht der Leader
    .question = `{ $handler }` kann auf jedem Server laufen. Wird die Rolle geprüft, bevor sich das Log ändert?

removed-acknowledged = Server { $server } hat einen Eintrag entfernt, den er bestätigt hatte.
    .details = Der Leader von Term { $term } darf sich beim Commit auf Eintrag { $index } verlassen. Deshalb darf ein Follower laut Abbildung 2 nur widersprechende Einträge entfernen.
    .step = Er entfernt Eintrag { $index }.
    .mark = Eintrag { $index } verloren
    .question = Ab welchem Index entfernt dein Code Einträge, und ist das der erste widersprechende?

removed-committed = Server { $server } hat einen committeten Eintrag entfernt.
    .details = Eintrag { $index } war committet und muss deshalb im Log bleiben.
    .step = Er entfernt Eintrag { $index }.
    .mark = Eintrag { $index } verloren
    .question = Ab welchem Index entfernt dein Code Einträge, und ist das der erste widersprechende?

leader-removed = Server { $server } hat als Leader einen Eintrag entfernt.
    .details = `{ $handler }` hat seinen Eintrag { $index } entfernt oder ersetzt.
    .step = Er entfernt Eintrag { $index }.
    .mark = Eintrag { $index } verloren
    .question = Wird das Log von einer Operation verändert, die es nur lesen sollte, etwa beim Holen der zu sendenden Einträge?

cause-no-conflict = Kein Eintrag der Anfrage widersprach seinem Log.
    .question = Anfragen können verspätet oder doppelt ankommen. Enthält diese einen Eintrag, der dem Log des Followers widerspricht?

cause-removed-on-refusal = Er hat den Eintrag entfernt, als er eine Anfrage mit `prevLogIndex` { $index } ablehnte.
    .question = Ändert dein Code das Log, bevor er entschieden hat, die Anfrage anzunehmen?

tail-kept = Server { $server } hat Einträge behalten, die auf einen Eintrag mit Konflikt folgten.
    .details = Er hat Eintrag { $conflict } ersetzt, hat aber noch seinen alten Eintrag { $index } aus Term { $term }.
    .step = Er ersetzt Eintrag { $conflict }, behält aber Eintrag { $index }.
    .mark = Eintrag { $index } behalten
    .question = Was geschieht mit den folgenden Einträgen, wenn du einen Eintrag wegen eines Konflikts ersetzt?

command-not-appended = Server { $server } hat einen Befehl angenommen, ohne ihn anzuhängen.
    .details = `{ $handler }` hat `true` zurückgegeben, aber kein Eintrag im Log enthält diesen Befehl.
    .step = Er gibt `true` zurück.
    .mark = Befehl verloren
    .question =
        { $has_grown ->
            [true] Das Log hat einen neuen Eintrag. Enthält er den Befehl unverändert, in einem Feld namens `command`?
           *[other] Was verspricht `true` dem Client, und welcher Server kann dieses Versprechen halten?
        }

cause-sent-but-gone = Der Aufruf hat aber einen Eintrag jenseits des Log-Endes gesendet.
    .question = Entfernt die Operation, die die Einträge für eine Anfrage holt, sie auch aus dem Log?

command-not-accepted = Server { $server } hat einen Befehl angehängt, ohne ihn anzunehmen.
    .details = `{ $handler }` hat { $result } statt `true` zurückgegeben. Dem Client wurde also eine Ablehnung gemeldet.
    .step = Er hängt den Befehl an und gibt { $result } zurück.
    .mark = falsches Ergebnis
    .question = Was gibt der Handler zurück, nachdem er den Eintrag angehängt hat?

entry-resent = Server { $server } hat einen bestätigten Eintrag immer wieder gesendet.
    .details = Server { $follower } hatte Eintrag { $index } längst bestätigt. Laut Abbildung 2 erhöht ein Erfolg `nextIndex`, sodass jede Anfrage nur enthält, was dem Follower fehlt.
    .step = Er sendet Eintrag { $index } erneut an Server { $follower }.
    .mark = wiederholt Eintrag { $index }
    .question = Welchen Wert hat `nextIndex`, nachdem `onAppendEntriesReply` die Bestätigung verarbeitet hat, und beginnt die nächste Anfrage dort?

wrong-match = Server { $server } hat einen Eintrag gezählt, den Server { $follower } nicht hatte.
    .details = Sein `matchIndex` für Server { $follower } ist { $index }, aber dessen Log stimmte nie bis zu diesem Index mit dem des Leaders überein.
    .step = Er hat danach `matchIndex` { $index } für Server { $follower }.
    .mark = matchIndex falsch
    .question = Was belegt, dass der Follower diesen Eintrag hat?

cause-match-at-election = Er war gerade erst gewählt worden.
    .question = Was weiß ein neuer Leader über die Logs seiner Follower? Wird `matchIndex` nach jeder Wahl zurückgesetzt?

cause-match-old-term = Die Antwort gehörte zu einer Anfrage aus Term { $old }, aber der Server war schon in Term { $term }.
    .question = Die Logs können sich seit diesem Term geändert haben. Prüfst du, aus welchem Term die Anfrage stammt?

cause-match-on-refusal = Die Antwort war eine Ablehnung.
    .question = Was sagt eine Ablehnung über das Log des Followers aus?

cause-match-beyond-request = Die bestätigte Anfrage endete bei Index { $index }.
    .question = Antworten können verspätet oder doppelt kommen, und das Log kann inzwischen gewachsen sein. Berechnest du `matchIndex` allein aus der Anfrage?

## Committing and applying

old-term-commit = Server { $server } hat einen Eintrag aus einem früheren Term durch Zählen der Replikate committet.
    .details = Eintrag { $index } stammt aus Term { $old }, und der Leader ist in Term { $term }. Wie Abbildung 8 zeigt, kann ein solcher Eintrag noch überschrieben werden, selbst wenn eine Mehrheit ihn speichert.
    .step = Er committet Eintrag { $index }.
    .mark = zu früh committet
    .question = Ein Server, dessen letzter Eintrag einen späteren Term hat, könnte noch eine Wahl gewinnen. Für welche Einträge genügt eine Mehrheit?

minority-commit = Server { $server } hat Eintrag { $index } ohne Mehrheit committet.
    .details =
        Nur { $holders } { $count ->
            [one] hatte
           *[other] hatten
        } den Eintrag, aber die Mehrheit liegt bei { $majority } von { $size } Servern.
    .step = Er committet Eintrag { $index }.
    .mark = zu früh committet
    .question = Welche Server zählt dein Code für genau diesen Index, und wie viele verlangt er?

cause-text-sort = Dieses Ergebnis entstünde, wenn seine `matchIndex`-Werte und sein letzter Index ({ $indexes }) als Strings sortiert würden.
    .question = Sortiert dein Code diese Indizes als Zahlen? Ohne Vergleichsfunktion stellt `sort` 10 vor 9.

follower-commit = Server { $server } hat Eintrag { $index } zu früh committet.
    .details = Seinen Eintrag an diesem Index hatte kein Leader committet.
    .step = Er committet Eintrag { $index }.
    .mark = zu früh committet
    .question = Wie erfährt ein Server, der nicht Leader ist, was committet ist?

commit-beyond-log = Server { $server } hat einen Eintrag committet, den er nicht hatte.
    .details = Sein `commitIndex` ist { $commit }, aber sein Log endet bei Index { $last }.
    .step = Danach ist sein `commitIndex` { $commit }.
    .mark = Eintrag { $commit } fehlt
    .question = Was begrenzt `commitIndex` auf das Ende des Logs?

applied-differently = Server { $server } hat bei Index { $index } den falschen Eintrag angewendet.
    .details = Server { $other } hatte dort einen anderen angewendet.
    .step = Er wendet seinen eigenen Eintrag { $index } an.
    .mark = Eintrag { $index } falsch
    .question = Weshalb hielt dieser Server seinen Eintrag für committet?

cause-commit-on-refusal = Dieser Aufruf hat die Anfrage abgelehnt.
    .question = Wenn die Logs nicht übereinstimmen, bezieht sich `leaderCommit` dann auf die Einträge dieses Followers?

cause-beyond-leader-commit = Der `leaderCommit` der Anfrage war erst { $commit }.
    .question = Ist ein Eintrag committet, sobald dieser Follower ihn speichert?

cause-unverified = Die Anfrage deckte das Log nur bis Index { $index } ab.
    .question = Bis zu welchem Index belegt diese Anfrage, dass das Log des Followers dem des Leaders gleicht?

apply-skipped = Server { $server } hat Eintrag { $index } zu früh angewendet.
    .details = Er hat { $skipped } übersprungen. Laut Abbildung 2 wendet ein Server jeden Eintrag der Reihe nach an.
    .step = Er wendet Eintrag { $index } an.
    .mark = Eintrag übersprungen
    .question = `commitIndex` kann um mehrere Einträge auf einmal steigen, und ein Neustart leert die Zustandsmaschine. Wendest du jeden Eintrag nach `lastApplied` an?

applied-again = Server { $server } hat Eintrag { $index } erneut angewendet.
    .details = Er hatte die Einträge bis Index { $previous } schon angewendet. Laut Abbildung 2 wendet ein Server jeden Eintrag einmal an.
    .step = Er wendet Eintrag { $index } erneut an.
    .mark = doppelt angewendet
    .question = Wie merkt sich der Server, was er angewendet hat? Kann dieser Wert zurückbleiben oder sinken?

applied-uncommitted = Server { $server } hat Eintrag { $index } vor dem Commit angewendet.
    .details = Sein `commitIndex` ist erst { $commit }. Laut Abbildung 2 wendet ein Server Einträge nur bis zu diesem Index an.
    .step = Er wendet Eintrag { $index } an.
    .mark = zu früh angewendet
    .question = Ein nicht committeter Eintrag kann noch ersetzt werden. Bei welchem Index hört dein Code mit dem Anwenden auf?

applied-wrong-command = Server { $server } hat für Eintrag { $index } den falschen Befehl angewendet.
    .details = Der Befehl dieses Eintrags ist `{ $expected }`, aber `apply` hat etwas anderes erhalten.
    .step = Er wendet den falschen Befehl an.
    .mark = falscher Befehl
    .question = Übergibst du den Befehl oder den ganzen Eintrag, und stammt er vom selben Index?

## Persistence and reads

not-saved = Server { $server } hat `{ $name }` nicht gespeichert.
    .details = Er hat sich auf einen Wert verlassen, der bei einem Absturz verloren ginge (Speicher: { $memory }; Festplatte: { $disk }). Laut Abbildung 2 muss er ihn vorher speichern.
    .step =
        Er { $action ->
            [reply] antwortet
            [commit] committet einen Eintrag
           *[other] sendet eine Anfrage
        }, bevor er `{ $name }` gespeichert hat.
    .mark = nicht gespeichert
    .question = Was würde dieser Server vergessen, wenn er jetzt abstürzte?

cause-never-saved = `{ $handler }` hat `{ $name }` geändert, ohne `save` aufzurufen.
    .question = Was würde dieser Server vergessen, wenn er jetzt abstürzte? Folgt auf jede Änderung ein Aufruf von `save`?

cause-saved-too-early = `{ $handler }` hat `save` aufgerufen, aber nicht mit dem aktuellen Wert von `{ $name }`.
    .question = Läuft `save` nach der letzten Änderung noch einmal, und übergibst du alle drei Variablen?

not-restored = Server { $server } hat `{ $name }` nach einem Absturz nicht wiederhergestellt.
    .details = Nach `{ $handler }` weicht der Wert vom gespeicherten ab (Speicher: { $memory }; Festplatte: { $disk }). Laut Abbildung 2 ist er persistent.
    .step = Er stellt `{ $name }` nicht wieder her.
    .mark = nicht wiederhergestellt
    .question = Ein neu gestarteter Server beginnt mit zurückgesetzten Variablen. Übernimmt `{ $handler }` den Wert für `{ $name }` aus dem Argument und lässt ihn so?

read-not-accepted = Server { $server } hat einen Lesezugriff beantwortet, den er nicht angenommen hatte.
    .details = Er hat { $read } an `answer` übergeben, aber `onClientRead` hatte für einen solchen Lesezugriff nicht `true` zurückgegeben.
    .step = Er beantwortet Lesezugriff { $read }.
    .mark = unerwartete Antwort
    .question = Gibt `onClientRead` für jeden vorgemerkten Lesezugriff `true` zurück, und übergibst du genau das erhaltene Argument an `answer`?

stale-read = Server { $server } hat einen Lesezugriff mit veralteten Daten beantwortet.
    .details = Er hatte das Log bis Index { $applied } angewendet, aber ein Client hatte schon das Ergebnis von Eintrag { $acknowledged } gesehen.
    .step = Er beantwortet den Lesezugriff ohne Eintrag { $acknowledged }.
    .mark = veraltete Antwort
    .question = Was muss ein Server wissen, bevor er einen Lesezugriff beantwortet?

cause-read-by-follower = Server { $server } war nicht der Leader.
    .question = Kann ein Server, der nicht Leader ist, wissen, was committet ist? Was geschieht mit wartenden Lesezugriffen, wenn ein Leader zurücktritt?

cause-read-from-old-term = Er hatte den Lesezugriff in Term { $accepted } angenommen, also vor seiner Wahl in Term { $term }.
    .question = Was geschieht mit wartenden Lesezugriffen, wenn ein Leader zurücktritt und erneut gewählt wird?

cause-read-old-replies = Server { $leader } hatte ihn abgelöst, und eine inzwischen erhaltene Antwort gehörte zu einer Anfrage aus der Zeit vor dem Lesezugriff.
    .question = Eine Antwort zeigt, dass der Follower diesen Leader irgendwann zuvor anerkannt hat. Wie erkennst du, ob das nach dem Eintreffen des Lesezugriffs war?

cause-read-unconfirmed = Server { $leader } hatte Server { $server } als Leader abgelöst.
    .question = Ein Leader kann abgelöst worden sein, ohne es zu wissen. Wie findet er das heraus, bevor er antwortet?

cause-read-minority = Server { $leader } hatte ihn abgelöst. Seit dem Lesezugriff hatten ihn nur { $confirmed } als Leader bestätigt, aber die Mehrheit liegt bei { $majority }.
    .question = Welche Follower zählt dein Code für diesen Lesezugriff? Kann einer doppelt zählen oder wegen einer Antwort aus der Zeit vor dem Lesezugriff?

cause-read-higher-term = Er hat in genau dem Aufruf geantwortet, in dem er von Term { $term } erfuhr.
    .question = Bestätigt eine Antwort mit höherem Term diesen Leader? Was muss dein Code zuerst prüfen?

cause-read-not-applied =
    Server { $server } war beim Eintreffen des Lesezugriffs nicht abgelöst, { $is_new ->
        [true] hatte aber noch keinen Eintrag aus seinem eigenen Term committet
       *[other] hatte aber noch nicht aufgeholt
    }.
    .question = Der `commitIndex` eines neuen Leaders kann zurückliegen. Welchen Eintrag muss er angewendet haben, bevor er antwortet?

violation = Der Cluster hat eine Safety-Eigenschaft verletzt.
    .step = Die Prüfung schlägt fehl.
    .label = Verletzung
    .question = Gehe die letzten Aufrufe des beteiligten Servers zurück. Welche Änderung erlaubt Abbildung 2 nicht?

wrong-start = Server { $server } ist mit einem falschen Wert in `{ $name }` gestartet.
    .details = Nach `{ $handler }` war der Wert `{ $value }`. Laut Abbildung 2 ist ein neuer Server ein Follower, der nichts committet hat.
    .step = Er hat einen falschen Wert in `{ $name }`.
    .mark = falscher Zustand
    .question = Mit welchem Wert wird `{ $name }` deklariert, und ändert `{ $handler }` ihn?

## Stuck clusters: symptoms

stuck-no-election = Innerhalb von { $seconds } Sekunden wurde kein Leader gewählt.
stuck-no-successor = Innerhalb von { $seconds } Sekunden wurde kein neuer Leader gewählt.
stuck-no-recovery = Der Cluster hat sich nicht innerhalb von { $seconds } Sekunden erholt.
stuck-unstable = Kein Leader blieb im Amt: In { $seconds } Sekunden wurden { $count } gewählt.
stuck-challenged = Server { $leader } konnte nicht Leader bleiben, obwohl nichts ausfiel.
stuck-follower = Server { $server } folgte Leader { $leader } nicht innerhalb von { $seconds } Sekunden.
stuck-read = Innerhalb von { $seconds } Sekunden wurde kein Lesezugriff beantwortet.
stuck-append = Server { $leader } hat innerhalb von { $seconds } Sekunden keinen neuen Befehl angehängt.
stuck-replicate = Server { $server } hat nicht innerhalb von { $seconds } Sekunden aufgeholt.
stuck-commit = Server { $server } hat den letzten Befehl nicht innerhalb von { $seconds } Sekunden committet.
stuck-apply = Server { $server } hat den letzten Befehl nicht innerhalb von { $seconds } Sekunden angewendet.

no-pattern = Die Aufrufe zeigen keine eindeutige Ursache.
    .details = Nach seinem letzten Aufruf hatte Server { $server } die Rolle „{ $role }“ in Term { $term }.
    .step = Er hat die Rolle „{ $role }“ in Term { $term }.
    .mark = kein Fortschritt
    .question = Gehe die letzten Aufrufe rückwärts durch. Auf welche Nachricht oder welchen Timer wartet jeder Server, und wer müsste dafür sorgen?

## Stuck clusters: elections

timer-never-set = Server { $server } ist gestartet, hat aber seinen Election-Timer nie gesetzt.
    .details = `onStart` hat dafür `setTimer` nicht aufgerufen, also hat der Server nur gewartet, statt eine Wahl zu beginnen.
    .step = Er setzt seinen Election-Timer nicht.
    .mark = kein Timer
    .question = Jeder Server beginnt als Follower und wartet. Was bringt einen von ihnen dazu, die erste Wahl zu beginnen?

cause-heartbeat-timer = Er hat nur seinen Heartbeat-Timer gesetzt.
    .question = Welcher Timer soll eine Wahl auslösen? Falls es der Heartbeat-Timer ist: Setzt `onHeartbeatTimeout` ihn jedes Mal neu, und wird der Timeout je erreicht?

timer-not-reset = Server { $server } hat seinen Election-Timer nach dem Ablauf nicht wieder gesetzt.
    .details = Ein Timer läuft nur einmal ab, also hat der Server nie eine weitere Wahl begonnen.
    .step = Er setzt seinen Election-Timer nicht wieder.
    .mark = kein Timer
    .question = Wenn diese Wahl keinen Sieger hat, was löst die nächste aus?

leader-timer-not-reset = Server { $server } hatte nach seinem Rücktritt keinen Election-Timer.
    .details = Der Timer lief ab, als er Leader war, und wurde nie wieder gesetzt.
    .step = Er ist Leader und setzt den Timer nicht wieder.
    .mark = kein Timer
    .question = Ein Leader ignoriert seinen Election-Timer, kann aber später Follower werden. Was startet den Timer dann?

timer-restarted = Bei Server { $server } lief der Timer nicht mehr ab: `{ $handler }` hat ihn immer wieder neu gestartet.
    .details = Das geschah { $count }-mal.
    .step = Er startet seinen Election-Timer neu.
    .mark = Timer neu gestartet
    .question = Zeigt dieser Aufruf, dass es einen funktionierenden Leader gibt?

cause-old-leader = Die gezeigte Anfrage stammt von Server { $peer } aus Term { $old }, der aktuelle Term ist aber { $term }.
    .question = Der Absender ist nicht mehr Leader. Prüfst du den Term der Anfrage vor oder nach dem Neustart des Timers?

cause-refused-candidate = Jedes Mal hat er seine Stimme verweigert.
    .question = Soll ein Kandidat, der diese Stimme nicht bekommt, den Server von einer eigenen Wahl abhalten?

timeout-too-long = Server { $server } hat seinen Election-Timer auf { $delay } gesetzt.
    .details = Das liegt weit über `timing.electionMax`.
    .step = Er setzt seinen Election-Timer auf { $delay }.
    .mark = Timeout zu lang
    .question = `setTimer` erwartet eine Dauer in Millisekunden. Welche Werte liefert deine Formel mindestens und höchstens?

timeout-too-short = Server { $server } hat seinen Election-Timer auf nur { $delay } gesetzt.
    .details = Das liegt unter `timing.electionMin` und lässt Stimmen und Heartbeats zu wenig Zeit.
    .step = Er setzt seinen Election-Timer auf { $delay }.
    .mark = Timeout zu kurz
    .question = Welche Werte liefert deine Formel für den Timeout mindestens und höchstens?

equal-timeouts = Die Server liefen immer wieder gleichzeitig in den Timeout und erzeugten Split Votes.
    .details =
        Jeder Election-Timeout { $is_equal ->
            [true] betrug { $shortest }
           *[other] lag zwischen { $shortest } und { $longest }
        }.
    .step = Er wird ebenfalls Kandidat in Term { $term }.
    .mark = Split Vote
    .question = Jeder Kandidat stimmt für sich selbst. Wie könnte ein Server um Stimmen bitten, bevor bei den anderen der Timer abläuft?

no-new-election = Server { $server } erreichte als Kandidat seinen Timeout, begann aber keine neue Wahl.
    .details = `{ $handler }` hat ihn in Term { $term } gelassen.
    .step = Er bleibt in Term { $term }.
    .mark = keine neue Wahl
    .question = Die Stimmen dieses Terms sind vergeben. Was tut dein Handler, wenn der Server schon Kandidat ist?

no-new-term = Bei Server { $server } lief der Timer ab, aber er begann keinen neuen Term.
    .details = Nach `{ $handler }` war sein `currentTerm` immer noch { $term }.
    .step = Er bleibt in Term { $term }.
    .mark = keine Wahl
    .question = Dieser Follower hat nichts von einem Leader gehört. Was muss er tun, um selbst einer zu werden?

no-candidate = Server { $server } begann einen neuen Term, wurde aber nicht Kandidat.
    .details = Nach `{ $handler }` war `role` bei ihm `"{ $role }"`.
    .step = Er wird nicht Kandidat.
    .mark = kein Kandidat
    .question = Welche Rolle braucht ein Server, um Stimmen zu zählen, und wo setzt du sie?

votes-not-requested =
    Server { $server } wurde Kandidat, bat aber { $count ->
        [0] um keine Stimmen
       *[other] nur { $asked } um eine Stimme
    }.
    .details = `{ $handler }` hat RequestVote nicht an jeden Peer gesendet.
    .step = Er beginnt Term { $term }, ohne jeden Peer zu fragen.
    .mark = Stimmanfrage fehlt
    .question = Wie erfahren die anderen Server von dieser Wahl?

votes-ignored = Server { $server } erhielt { $count } von { $size } Stimmen, wurde aber nicht Leader.
    .details = Mit seiner eigenen Stimme ist das eine Mehrheit in Term { $term }. Nach `{ $handler }` war `role` bei ihm `"{ $role }"`.
    .step = Er hat eine Mehrheit, wird aber nicht Leader.
    .mark = { $count } von { $size } Stimmen
    .question = Gib aus, wie viele Stimmen dein Code nach dieser Antwort gezählt hat und wie viele er bei { $size } Servern verlangt. Zählt er diese Stimme und die eigene des Kandidaten?

cause-candidate-quit = `{ $handler }` hatte ihn innerhalb dieses Terms zum Follower gemacht.
    .question = Dieser Aufruf sah weder einen höheren Term noch eine Anfrage eines Leaders. Warum ist der Kandidat zurückgetreten?

vote-refused = Server { $server } hat eine Stimme verweigert, die er hätte vergeben können.
    .details = Er hatte in Term { $term } noch nicht abgestimmt, und das Log von Server { $candidate } lag nicht hinter seinem zurück.
    .step = Er verweigert seine Stimme.
    .mark = abgelehnt
    .question = Welche Bedingung in `{ $handler }` führt zu dieser Ablehnung? Prüfe sie anhand der Anfrage und des Zustands.

cause-old-vote = Sein `votedFor` war noch `{ $vote }`, aus einem früheren Term.
    .question = Eine Stimme gilt für einen Term. Was geschieht mit `votedFor`, wenn der Server in einen höheren Term wechselt?

cause-logs = Sein eigenes Log { $own }, und das des Kandidaten { $theirs }.
    .question = Welche Bedingung führt zu dieser Ablehnung? Falls es der Vergleich der Logs ist: Verwendet er den Term deines letzten Eintrags? Akzeptiert er ein gleiches Log und ein kürzeres, das in einem späteren Term endet?

no-campaign = Bei Server { $server } lief der Timer ab, aber es folgte keine Wahl.
    .details = `{ $handler }` hat { $rpc } gesendet, und danach wurde kein Server Kandidat.
    .step = Er wird nicht Kandidat.
    .mark = keine Wahl
    .question = Gehe von hier aus vorwärts. Was antworten die anderen Server, und welche Antworten braucht dein Code, bevor er eine Wahl beginnt?

## Stuck clusters: heartbeats

no-heartbeats = Server { $server } wurde Leader, sendete aber keine Heartbeats.
    .details = Er hat { $gap } lang kein AppendEntries an Server { $follower } gesendet und seinen Heartbeat-Timer nicht gesetzt.
    .step = Er wird Leader und setzt keinen Heartbeat-Timer.
    .mark = keine Heartbeats
    .question = Die Election-Timer der Follower laufen weiter. Was sendet die ersten Heartbeats, sobald `role` auf Leader gesetzt ist, und was plant die nächsten?

heartbeat-timer-not-set = Server { $server } hat als Leader seinen Heartbeat-Timer nicht gesetzt.
    .details = Nach seiner letzten Anfrage hat er { $gap } lang nichts an Server { $follower } gesendet.
    .step = Er wird Leader und setzt keinen Heartbeat-Timer.
    .mark = kein Heartbeat-Timer
    .question = Ein Heartbeat verzögert eine Wahl nur kurz. Was sorgt dafür, dass `onHeartbeatTimeout` läuft?

heartbeat-timer-not-reset = Server { $server } hat seinen Heartbeat-Timer nach dem Ablauf nicht wieder gesetzt.
    .details = Danach hat er { $gap } lang nichts an Server { $follower } gesendet.
    .step = Er setzt den Timer nicht wieder.
    .mark = kein Heartbeat-Timer
    .question = Ein Timer läuft nur einmal ab. Was löst den nächsten Heartbeat aus?

heartbeat-not-sent = `{ $handler }` lief auf Leader { $server }, sendete Server { $follower } aber nichts.
    .details = Der Leader hat diesem Follower { $gap } lang keine Anfrage gesendet.
    .step = Er sendet keinen Heartbeat an Server { $follower }.
    .mark = kein Heartbeat
    .question = Bekommt jeder Peer eine Anfrage, auch einer, der schon alle Einträge hat?

heartbeat-too-late = Server { $server } hat seine Heartbeats zu selten gesendet.
    .details = Er hat seinen Heartbeat-Timer auf { $delay } gesetzt und { $gap } lang nichts an Server { $follower } gesendet.
    .step = Er setzt seinen Heartbeat-Timer auf { $delay }.
    .mark = Heartbeat zu spät
    .question = Kommt der nächste Heartbeat deutlich vor dem Ende des kürzesten Election-Timeouts an?

heartbeat-ignored = Server { $server } hatte Kontakt zu Leader { $leader }, startete aber seinen Election-Timer nicht neu.
    .details = Nur { $gap } später hat er eine Wahl begonnen.
    .step = Er startet seinen Election-Timer nicht neu.
    .mark = Timer läuft weiter
    .question = Wozu dient ein Heartbeat, und was soll er mit dem Election-Timer des Empfängers machen?

cause-leader-refused = Er hat die Anfrage abgelehnt, die aus dem aktuellen Term stammte.
    .question = Welchen Weg nimmt diese Anfrage durch den Handler? Der Absender ist auch dann der Leader, wenn sie abgelehnt wird.

stays-candidate = Server { $server } hatte Kontakt zu Leader { $leader }, behielt aber die Rolle „{ $role }“.
    .details = Beide waren in Term { $term }, also war diese Wahl entschieden.
    .step = Er behält die Rolle „{ $role }“.
    .mark = kein Follower
    .question = Der Term der Anfrage ist gleich dem dieses Servers, nicht höher. Was geschieht in diesem Fall mit `role`?

leader-times-out = Server { $server } hat die Leader-Rolle aufgegeben, als sein eigener Election-Timer ablief.
    .details = Er war Leader von Term { $term } und hatte keinen höheren Term gesehen.
    .step = Er gibt die Leader-Rolle auf.
    .mark = Timeout als Leader
    .question = Der Timer aus der Wahl läuft noch, wenn ein Kandidat gewinnt. Was soll `{ $handler }` auf einem Leader tun?

leader-resigns = Server { $server } ist in `{ $handler }` ohne Grund zurückgetreten.
    .details = Er war Leader von Term { $term }, und dieser Aufruf zeigte ihm keinen höheren Term.
    .step = Er gibt die Leader-Rolle auf.
    .mark = zurückgetreten
    .question = Unter welcher Bedingung ändert dein Code `role`? Trifft sie auch bei gleichem oder niedrigerem Term zu?

## Stuck clusters: commands and reads

command-refused = Leader { $server } hat den Befehl des Clients abgelehnt.
    .details = `{ $handler }` hat { $result } zurückgegeben und nichts angehängt.
    .step = Er lehnt den Befehl ab.
    .mark = abgelehnt
    .question = Wo muss ein Befehl stehen, bevor der Leader ihn replizieren kann, und wie erfährt der Client, dass er angenommen wurde?

append-refused = Server { $server } hat eine Anfrage abgelehnt, die zu seinem Log passte.
    .details = Sie kam vom aktuellen Leader, Server { $leader }, mit `prevLogIndex` { $index } und `prevLogTerm` { $term }.
    .step = Er lehnt ab.
    .mark = abgelehnt
    .question = Welche Bedingung in `{ $handler }` führt zu dieser Ablehnung? Das Log darf bei `prevLogIndex` enden oder darüber hinausgehen.

no-back-off = Leader { $server } ging in seinem Log nie weit genug zurück.
    .details = Server { $follower } hat { $count } Anfragen in Folge abgelehnt, und keine hatte einen `prevLogIndex` unter { $index }. Dort stimmen die Logs nicht überein.
    .step = Er versucht nie einen früheren Index.
    .mark = geht nicht zurück
    .question = Dieselbe Anfrage wird wieder abgelehnt werden. Was soll der Leader nach einer Ablehnung für diesen Follower ändern?

cause-unacknowledged = Der Follower hatte Eintrag { $index } nie bestätigt.
    .question = Beginnt jede Anfrage beim `nextIndex` dieses Followers, und wächst `nextIndex` erst nach einem Erfolg?

entry-not-sent = Leader { $server } hatte Eintrag { $index }, sendete Server { $follower } aber immer wieder Anfragen ohne ihn.
    .details = Die letzten { $count } Anfragen, die der Follower erhielt, endeten alle vor diesem Eintrag.
    .step = Er sendet Server { $follower } eine Anfrage ohne Einträge.
    .mark = Eintrag { $index } nicht gesendet
    .question = Welche Einträge enthält eine Anfrage? Wenn ein Follower einen Eintrag verpasst hat, was sendet ihn erneut?

no-advance = Leader { $server } hatte Eintrag { $index }, sendete Server { $follower } aber immer wieder Anfragen ohne ihn.
    .details = Der Follower hat Eintrag { $acknowledged } bestätigt, aber die letzten { $count } Anfragen an ihn endeten alle vor Eintrag { $index }.
    .step = Er sendet Eintrag { $index } weiterhin nicht.
    .mark = Eintrag { $index } nicht gesendet
    .question = Welchen Wert hat `nextIndex` für diesen Follower nach der Antwort, und reicht die nächste Anfrage bis zum Ende des Logs?

not-committed = Leader { $server } wusste, dass { $count } von { $size } Servern Eintrag { $index } hatten.
    .details = Das ist eine Mehrheit, aber `{ $handler }` hat `commitIndex` bei { $commit } gelassen.
    .step = Er committet Eintrag { $index } nicht.
    .mark = nicht committet
    .question = Zählt der Leader nach einer Bestätigung für jeden Eintrag die Server, die ihn haben? Berücksichtigt er sich selbst und seinen letzten Eintrag?

cause-match-behind = Sein `matchIndex` für Server { $follower } war erst { $found }.
    .question = Bis zu welchem Index belegt diese Antwort, dass der Follower das Log hat, und wo vermerkst du das?

cause-old-entry-first = Der erste nicht committete Eintrag, Eintrag { $index }, stammt aus einem früheren Term.
    .question = Ein solcher Eintrag wird nur zusammen mit einem späteren committet. Geht deine Suche über ihn hinaus?

commit-ignored = Er hat eine Anfrage mit `leaderCommit` { $sent } angenommen.
    .details = `{ $handler }` hat seinen `commitIndex` bei { $own } gelassen.
    .step = Er lässt `commitIndex` bei { $own }.
    .mark = nicht committet
    .question =
        Wie erfährt ein Follower, was committet ist{ $is_heartbeat ->
            [true] , auch aus einer Anfrage ohne Einträge?
           *[other] ?
        }

commit-not-sent = Leader { $server } hatte Eintrag { $index } committet, teilte es Server { $follower } aber nicht mit.
    .details = Seine Anfrage hatte `leaderCommit` { $sent }.
    .step = Er sendet `leaderCommit` { $sent }.
    .mark = Commit nicht gesendet
    .question = Follower erfahren nur aus den Anfragen des Leaders, was committet ist. Woher kommt `leaderCommit`?

commit-not-covered = Leader { $server } hatte Eintrag { $index } committet, aber seine Anfragen deckten diesen Eintrag nicht ab.
    .details = Server { $follower } darf nur so weit committen, wie eine Anfrage sein Log abdeckt, und diese endete bei Index { $covered }.
    .step = Er sendet eine Anfrage, die bei Index { $covered } endet.
    .mark = Anfrage zu kurz
    .question = Wird `prevLogIndex` bei einem Heartbeat aus `nextIndex` berechnet, wie bei jeder anderen Anfrage?

not-applied = Er hat Eintrag { $index } committet, aber nie angewendet.
    .details = `{ $handler }` hat `commitIndex` auf { $commit } erhöht, ohne `apply` für diesen Eintrag aufzurufen.
    .step = Er committet Eintrag { $index } und wendet ihn nicht an.
    .mark = nicht angewendet
    .question = Wendet dein Code überall, wo `commitIndex` steigt, die Einträge an, einschließlich dieses Index?

read-refused = Server { $server } war Leader, hat aber jeden Lesezugriff abgelehnt.
    .details = `{ $handler }` hat { $result } zurückgegeben.
    .step = Er lehnt den Lesezugriff ab.
    .mark = abgelehnt
    .question =
        Ein Leader kann nicht sofort antworten. Wie kann er den Lesezugriff vormerken, bis die Antwort sicher ist{ $lacks_entry ->
            [true] , auch wenn in seinem Term nie ein Client einen Eintrag schreibt?
           *[other] ?
        }

read-not-answered = Leader { $server } hat einen Lesezugriff angenommen, aber nie an `answer` übergeben.
    .details = Eine Mehrheit hat ihn nach dem Eintreffen des Lesezugriffs als Leader bestätigt.
    .step = Er hat eine Mehrheit, antwortet aber nicht.
    .mark = Lesezugriff wartet
    .question = Worauf wartet der Lesezugriff noch? Zählt diese Antwort für ihn, zählt der Leader sich selbst, und prüfst du die wartenden Lesezugriffe nach jeder Antwort?

cause-no-own-entry = Sein Log hatte nie einen Eintrag aus Term { $term }.
    .question = Worauf wartet der Lesezugriff noch? Falls auf einen Eintrag aus dem Term des Leaders: Wer hängt einen an, wenn kein Client schreibt?
