task-rules = Die Regeln aus Abbildung 2 des Raft-Papers
task-rules-reads = Die Regeln aus Abschnitt 8 des Raft-Papers

task-election = Leader-Wahl
    .headline = Wähle einen Leader.
    .goal = Jeder Server führt eine eigene Kopie dieser Datei aus. Der Cluster soll einen Leader wählen, und nie zwei im selben Term. Nachrichten können verloren gehen, sich verspäten oder doppelt ankommen.
    .timeout = Wähle jedes Mal einen neuen zufälligen Election-Timeout.
    .term = Enthält eine Anfrage oder Antwort einen höheren Term, übernimm ihn, lösche deine Stimme und werde Follower.
    .campaign = Starte den Timer neu. Bist du nicht Leader, werde Kandidat im nächsten Term, stimme für dich und sende RequestVote an alle Peers, mit term, candidateId, lastLogIndex und lastLogTerm.
    .vote = Lehne ältere Terms ab. Vergib höchstens eine Stimme pro Term, halte sie in votedFor fest und starte den Timer neu. Antworte mit deinem currentTerm.
    .win = Zähle jeden Server einmal, und nur für deine aktuelle Wahl. Ein Kandidat mit den Stimmen der Mehrheit aller Server wird Leader.

task-heartbeats = Heartbeats
    .headline = Halte den Leader im Amt.
    .goal = Noch lösen Follower nach ihrem Timeout einen funktionierenden Leader ab. Sende Heartbeats, damit alle Server dem Leader folgen, solange er erreichbar ist.
    .announce = Sende sofort die ersten Heartbeats und setze den Heartbeat-Timer.
    .send = Solange du Leader bist, sende AppendEntries an alle Peers und setze den Timer erneut. Gib term, leaderId und ein leeres Array entries an; prevLogIndex, prevLogTerm und leaderCommit sind vorerst 0.
    .follow = Lehne ältere Terms ab, ohne den Timer zu ändern. Sonst übernimm den Term, werde Follower, starte den Election-Timer neu und melde Erfolg. Behalte deine Stimme innerhalb eines Terms.
    .term = Auch ein höherer Term in einer Antwort macht dich zum Follower.
    .stay = Ein Leader startet keine Wahl, braucht aber nach seinem Rücktritt einen laufenden Timer.

task-replication = Log-Replikation
    .headline = Repliziere das Log.
    .goal = Clients senden jetzt Befehle, die alle ins Log jedes Servers gelangen müssen. Anfragen und Antworten können doppelt oder in anderer Reihenfolge ankommen. In diesen Läufen wird nur Server 1 Leader.
    .reset = Setze für jeden Peer nextIndex auf deinen letzten Index plus 1 und matchIndex auf 0.
    .append = Ein Leader hängt einen Eintrag mit seinem Term und dem Befehl an und gibt true zurück. Jeder andere Server gibt false zurück.
    .send = Sende jedem Peer die Einträge ab seinem nextIndex. prevLogIndex und prevLogTerm beschreiben den Eintrag direkt davor.
    .check = Lehne ab, wenn dein Eintrag bei prevLogIndex fehlt oder nicht den Term prevLogTerm hat. Sonst hänge die Einträge an, die dir fehlen. Eine verspätete Anfrage darf dein Log nicht kürzen.
    .advance = Bei Erfolg hat der Peer alles bis zum letzten Eintrag dieser Anfrage. Setze matchIndex auf diesen Index und nextIndex auf den folgenden.

task-commit = Commit
    .headline = Committe Einträge und wende sie an.
    .goal = Ein Eintrag ist committet, sobald eine Mehrheit ihn speichert. Jeder Server soll die committeten Befehle anwenden, und keine anderen. Server 1 bleibt der einzige Leader.
    .majority = Erhöhe commitIndex auf den höchsten Index, den die Mehrheit aller Server speichert, dich eingeschlossen. Sende ihn in jedem AppendEntries als leaderCommit.
    .apply = Steigt commitIndex, rufe apply(index, command) für jeden neu committeten Eintrag auf, einmal und der Reihe nach. lastApplied ist der Index des zuletzt angewendeten Eintrags.
    .follow = Erhöhe commitIndex nach erfolgreicher Prüfung auf leaderCommit, aber höchstens auf prevLogIndex plus die Anzahl der Einträge. Wende die Einträge dann wie der Leader an.

task-repair = Log-Reparatur
    .headline = Repariere abweichende Logs.
    .goal = Leader wechseln jetzt und können nicht committete Einträge hinterlassen. Gleiche jedes Log an das des neuen Leaders an. Server mit veraltetem Log starten vorerst keine Wahl.
    .truncate = Hat einer deiner Einträge den Index eines neuen Eintrags, aber einen anderen Term, entferne ihn und alle folgenden. Behalte übereinstimmende Einträge. Prüfe prevLogIndex auch bei Heartbeats; er kann hinter dem Ende deines Logs liegen.
    .retry = Senke nextIndex bei einer Ablehnung um 1 und versuche es erneut, aber nur, wenn der prevLogIndex der Anfrage noch nextIndex minus 1 ist. Sonst ist die Ablehnung verspätet oder doppelt.
    .stale = Prüfe den Term jeder Antwort. Werte sie danach nur aus, wenn du Leader bist und die Anfrage in deinem aktuellen Term gesendet hast.

task-restriction = Wahlbeschränkung
    .headline = Verliere nie einen committeten Eintrag.
    .goal = Jetzt kann jeder Server eine Wahl starten, auch mit veraltetem Log. Sorge dafür, dass jeder neue Leader alle committeten Einträge hat.
    .vote = Stimme nur für einen Kandidaten, dessen Log mindestens so aktuell ist wie deines: Sein letzter Eintrag hat einen höheren Term, oder denselben Term und mindestens denselben Index.
    .timer = Übernimm auch bei einer Ablehnung einen höheren Term, aber starte den Election-Timer nicht neu.
    .commit = Zähle Replikate nur für einen Eintrag aus deinem aktuellen Term. Frühere Einträge werden mit ihm committet. Abbildung 8 des Papers zeigt den Grund.

task-persistence = Persistenz
    .headline = Überstehe Abstürze.
    .goal = Server stürzen jetzt ab und verlieren alle Variablen. Übergib in jedem Handler, der currentTerm, votedFor oder log ändert, ein Objekt mit diesen Werten an save().
    .restore = Ist saved nicht null, stelle alle drei wieder her. Starte als Follower mit laufendem Election-Timer; commitIndex und lastApplied beginnen wieder bei 0.
    .term = Speichere einen neuen Term.
    .campaign = Speichere deinen neuen Term und deine Stimme für dich selbst.
    .vote = Speichere die Stimme, die du vergibst.
    .append = Speichere den neuen Eintrag, denn du zählst bei der Mehrheit mit.
    .store = Speichere das Log, nachdem du Einträge angehängt oder entfernt hast.

task-reads = Linearisierbare Lesezugriffe
    .headline = Beantworte Lesezugriffe ohne veraltete Daten.
    .goal = Clients lesen jetzt und müssen jeden zuvor abgeschlossenen Schreibzugriff sehen. Ein Leader kann abgelöst worden sein, ohne es zu wissen, und muss das erst prüfen.
    .accept = Ein Leader merkt sich den Lesezugriff und gibt true zurück. Jeder andere Server gibt false zurück.
    .index = Hat dein Log noch keinen Eintrag aus deinem Term, hänge einen No-op-Eintrag mit dem Befehl null an und speichere ihn. Dein letzter Index ist dann der Read-Index.
    .confirm = Sende eine Runde AppendEntries. Nummeriere die Runden in einem zusätzlichen Feld der Anfrage, damit du Antworten auf frühere Runden erkennst.
    .answer = Rufe answer(read) auf, sobald du alle Einträge bis zum Read-Index angewendet hast und eine Mehrheit, dich eingeschlossen, in deinem Term auf diese oder eine spätere Runde geantwortet hat.
    .forget = Verwirf die Lesezugriffe aus deinen früheren Terms. Ihre Clients versuchen es erneut.
