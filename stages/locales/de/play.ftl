## A cluster of the learner's servers in Explore

play-title = Dein Code, Stufe { $stage }
play-back = Zum Code
play-close = Schließen und zum eigenen Lauf zurückkehren
play-hint-select = Wähle einen Server, eine Verbindung oder eine Nachricht, um einzugreifen.
play-hint-heartbeats = Ohne die Heartbeats aus Stufe 2 starten die Follower immer wieder Wahlen.
play-hint-writes = Schreibzugriffe kommen in Stufe 3.
play-hint-responses = Ohne die Commits aus Stufe 4 erhält der Client keine Antwort und wiederholt seinen Schreibzugriff.
play-hint-elections = Hier kann jeder Server eine Wahl starten, was erst ab Stufe 6 sicher ist.
play-hint-restarts = Abgestürzte Server können ab Stufe 7 neu starten.
play-hint-edits = Dieser Cluster ignoriert spätere Änderungen an deinem Code und zeigt keine Ausgaben von console.log.
play-later-stage = Die Ursache kann eine Regel sein, die in Stufe { $stage } noch fehlt: Hier kann jeder Server eine Wahl starten, was erst ab Stufe 6 sicher ist.
play-share = Ein Link kann diesen Lauf nicht enthalten, weil dafür dein Code nötig ist. Den Code kannst du im Tab „Bauen“ teilen.

## Properties

play-properties-note = Die Ergebnisse gelten für die Ereignisse bis zur aktuellen Position. Die Tests prüfen zusätzlich jeden Aufruf gegen Abbildung 2.
play-unchecked-yet = Bisher ist kein Ereignis für die Prüfung relevant.
play-unchecked-liveness = Nur die Tests prüfen, ob sich der Cluster erholt.
play-unchecked-persistence = Die Festplatte wird ab Stufe 7 verwendet.
play-unchecked-features = Die Stufen haben keine Snapshots und keine Mitgliedschaftsänderungen.
play-unchecked-core = Diese Prüfungen gelten nur für unsere eigene Implementierung.

## The end of a run

play-invalid = Ein Server hat etwas getan, dem der Simulator nicht folgen kann.
play-endless = Der Lauf wurde abgebrochen, weil er nie enden würde.
    .details = Der Simulator meldet: { $reason }.
play-too-long = Der Lauf hat seine Grenze von { $thousands }.000 Ereignissen erreicht.
    .details = Du kannst zurückgehen und anders eingreifen oder ihn neu starten.
play-unresponsive = Dein Code reagiert nicht mehr.
    .details = Ein Handler lief etwa zehn Sekunden und wurde beendet. Suche nach einem langsamen Aufruf einer eingebauten Funktion.
play-unrepeatable = Dein Code lieferte für dieselben Aufrufe verschiedene Ergebnisse.
    .details = Speichere den gesamten Zustand in Variablen auf oberster Ebene deiner Datei, nicht in eingebauten Objekten wie `Math`.
play-full = Dieser Cluster hat seine Speichergrenze erreicht.
play-unavailable = Die JavaScript-Engine konnte nicht geladen werden.
play-engine = Die JavaScript-Engine ist ausgefallen.
play-reopen = Öffne im Tab „Bauen“ einen neuen Cluster, um fortzufahren.
play-refused = Der Lauf kann hier nicht fortgesetzt werden. { $reason }
