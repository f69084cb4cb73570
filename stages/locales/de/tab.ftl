## Commands and keys of the Build tab

tab-invitation = Eigenes Raft bauen
tab-open = Bauen: ein eigenes Raft schreiben
    .also = implementieren Code JavaScript Übung
tab-run = Tests starten
tab-download = raft.js herunterladen
tab-keys-title = Tastenkürzel in „Bauen“
tab-key-run = Strg+Eingabe
tab-key-leave = Editor verlassen
tab-key-next-step = Nächster nummerierter Schritt
tab-key-previous-step = Vorheriger nummerierter Schritt
tab-open-stage = Bauen, Stufe { $stage }: { $title }
tab-stop = Tests stoppen
tab-play = Mit deinem Cluster spielen
tab-code = Code

## The stage menu

tab-stage-menu = { $title }: Stufenmenü
tab-stage-of = Stufe { $stage } von { $stages }
tab-stage-passed = bestanden
tab-reset = Auf die Startdatei zurücksetzen
tab-show-solution = Lösung zeigen
tab-solution = Lösung
tab-solution-note = Dieser Code besteht Stufe { $stage }. Deine eigene Datei bleibt unverändert.

## The brief

tab-tutorial = Tutorial
tab-testing = Die Tests laufen …
tab-show-task = Aufgabe zeigen
tab-show-result = Ergebnis zeigen
tab-show-hint = Hinweis zeigen
tab-show-next-hint = Nächster Hinweis
tab-hide-hint = Hinweis ausblenden
tab-hint = Hinweis { $number } von { $hints }.
tab-earlier-steps = { $count ->
        [one] 1 früheren Schritt zeigen
       *[other] { $count } frühere Schritte zeigen
    }
tab-start-stage = Weiter mit Stufe { $stage }: { $title }
tab-disconnected = Die JavaScript-Engine ließ sich nicht laden. Bitte die Verbindung prüfen. Neuer Versuch läuft …
tab-unavailable = Die Tests können hier nicht laufen.
    .not-bundled = Dieser Playground wurde ohne die JavaScript-Engine gebaut. Installiere Node.js mit npm und starte dann `cargo xtask serve` oder `cargo xtask build`.
    .unsupported = Nötig ist ein neuerer Browser, der Web Worker erlaubt.
tab-unresponsive = Ein Test hat nicht mehr reagiert.
    .details = Er wurde beendet, bevor er sich aufzeichnen ließ. Suche nach einer sehr langsamen Operation, etwa dem Durchsuchen oder Sortieren eines riesigen Arrays in einer Schleife.

## The call panel, the cluster view and the clock

tab-call = Aufruf des Handlers
tab-no-call = Bei diesem Ereignis lief kein Handler.
tab-console = Konsole
tab-state = Zustand
tab-before = Vorher
tab-after = Nachher
tab-log = Letzter Index: { $count }. Terms: { $terms }
tab-idle = Dein Cluster
    .status = läuft noch nicht
tab-before-edit = vor deiner Änderung
tab-no-events = noch keine Ereignisse
tab-at-start = am Anfang pausiert
tab-at-event = bei Ereignis { $moment } von { $events }
