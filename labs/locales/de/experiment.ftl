## Shared by the measuring labs

experiment-how = Wie gezählt wird (englisch)
experiment-half-never = Meistens gewinnt niemand.
experiment-use-these = Im Cluster verwenden
experiment-save = Speichern
experiment-save-chart = Diagramm (SVG)
experiment-save-table = Zahlen (CSV)
experiment-copy-command = Befehl kopieren, der es wiederholt
experiment-measures-without-leader = Zeit ohne Leader
    .description = Zeiten ohne Leader, die vorbei sind nach
experiment-measures-latency = Zeit bis zur Antwort
    .description = Anfragen, die beantwortet sind nach
experiment-measures-throughput = Antworten pro Sekunde
    .description = Läufe mit höchstens so vielen Antworten pro Sekunde
experiment-measures-elections = Wahlen in einem Lauf
    .description = Läufe mit höchstens so vielen Wahlen
experiment-measures-messages = Nachrichten pro Sekunde
    .description = Läufe mit höchstens so vielen Nachrichten pro Sekunde
experiment-by = { $measured }, je nach { $parameter_names }
experiment-of-2 = die Hälfte
experiment-of-100 = 99 von 100
experiment-stop = Anhalten
experiment-go-on = Weiter
experiment-save-scenario = Szenario, das gemessen wird
