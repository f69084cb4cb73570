## Servers that run another implementation

external-start = Es ist noch nichts passiert.
external-election = Server { $server } startet eine Wahl für Term { $term }.
external-pre-election = Server { $server } fordert Pre-Votes für Term { $term } an.
external-elected = Server { $server } wird Leader von Term { $term }.
external-deposed = Server { $server } tritt als { $role } zurück und wechselt in Term { $term }.
external-stepped-down = Server { $server } tritt als { $role } zurück.
external-removed = Server { $server } entfernt { $entries } aus seinem Log.
external-commits = Server { $server } erhöht seinen Commit-Index auf { $index }.
external-configuration = Server { $server } verwendet ab jetzt die Konfiguration in Eintrag { $index }.
external-installed = Server { $server } installiert den Snapshot bis Index { $index }.
external-restored = Server { $server } setzt seine Zustandsmaschine auf den Stand von Index { $index }.
external-written = Server { $server } schließt einen Schreibvorgang auf die Festplatte ab.
external-timer = Der Timer von Server { $server } läuft ab.
external-timer-sends = Der Timer von Server { $server } läuft ab, und der Server sendet { $count ->
        [one] eine Nachricht
       *[other] { $count } Nachrichten
    }.
external-reaches = { $message } von { $from } erreicht { $to }.
external-with-entries = AppendEntries ({ $entries })
external-heartbeat = Ein Heartbeat
external-vote = Eine Stimme
external-pre-vote = Ein Pre-Vote
external-refusal = Eine Ablehnung ({ $request })
external-leads = Server { $server } ist Leader von Term { $term }.
external-leaders = { $servers } halten sich für Leader.
external-no-roles = Die Server melden ihre Rollen nicht.
external-links-cut = Einige Verbindungen sind getrennt.
external-no-log = Die Server melden ihre Logs nicht.
external-no-progress = Die Server melden matchIndex und nextIndex nicht.
external-server = Server { $server }, { $role } in Term { $term }{ $status }
external-running = läuft
external-membership-change = Mitgliedschaftsänderung
external-contents = Inhalt

## Opening a recording

command-open-recording = Aufzeichnung öffnen
    .also = raftrec Bibliothek Adapter Fehler Beispiel Datei
command-close-recording = Aufzeichnung schließen
    .also = zurück zu meinem Cluster
recording-hint = Eine Aufzeichnung ist ein Lauf einer anderen Raft-Implementierung. Der Fuzzer speichert eine für jeden Fehler, den er findet.
recording-help = Anleitung (englisch)
recording-choose = Datei auswählen…
recording-drop = oder irgendwo auf dieser Seite ablegen.
recording-examples = Inzwischen behobene Fehler
recording-example-noraft = Bei der Stimmabgabe wird der letzte Log-Index verglichen, aber nicht sein Term.
recording-example-raft-io = Ein verspäteter Snapshot setzt die Zustandsmaschine zurück.
recording-error-format = Diese Datei ist keine Aufzeichnung.
recording-error-size = Die Aufzeichnung ist größer als { $limit } MiB.
recording-error-length = Der aufgezeichnete Lauf ist zu lang zum Abspielen.
recording-error-version = Die Aufzeichnung hat die Formatversion { $version }, die diese Version von Raftworks nicht lesen kann.
recording-error-syntax = Die Aufzeichnung ist in Zeile { $line }, Spalte { $column } ungültig: { $message }.
recording-error-scenario = Das Szenario in der Aufzeichnung ist ungültig: { $error }
recording-error-simulator = Die Aufzeichnung stammt von Raftworks { $version } und läuft in dieser Version anders ab.
recording-error-damaged = Die Wiedergabe weicht vom aufgezeichneten Lauf ab. Die Datei ist möglicherweise beschädigt.
recording-error-read = Die Aufzeichnung konnte nicht geladen werden.
recording-not-in-link = Ein Link kann keine Aufzeichnung enthalten. Öffne ihre Datei, um sie anzusehen.
recording-share-file = Ein Link kann keine Aufzeichnung enthalten. Um diesen Lauf zu teilen, verschicke seine Datei. Sie lässt sich auf dem Playground ablegen.

## Watching a recording

recording-read-only = Aufzeichnung
recording-note = Dieser Lauf lässt sich abspielen, aber nicht ändern.
recording-seed = Seed { $seed }
recording-events = { $count ->
        [one] 1 aufgezeichnetes Ereignis
       *[other] { $count } aufgezeichnete Ereignisse
    }
recording-end = Ende der Aufzeichnung
recording-steps = Schritte
recording-no-violation = Es wurde keine Verletzung gefunden.
recording-unchecked-note = { $count } von { $total } Eigenschaften konnten nicht geprüft werden.
recording-cut-short = Der Lauf endete mit einem Fehler des Adapters.
recording-expectation = Eine Erwartung des Szenarios wurde nicht erfüllt.
recording-expectation-details = „{ $line }“ schlug fehl ({ $outcome }).
recording-step-caption = Schritt { $number }, bei { $time }: { $text }
recording-no-recovery = Der Cluster hat sich nicht rechtzeitig erholt.
recording-violates = { $property } ist verletzt: { $detail }.
recording-reported = Test fehlgeschlagen
recording-reported-headline = Der Test meldete: { $text }
recording-reported-step = Hier meldete der Test seinen Fehler.
recording-reported-note = Diese Meldung stammt vom Test. Die Wiedergabe prüft nur die folgenden Eigenschaften.
recording-panicked = Panic
recording-bad-snapshot = falscher Snapshot
recording-violated = { $count } verletzt
recording-checked = { $count } geprüft, keine Verletzung
recording-warnings = { $count ->
        [one] 1 Warnung
       *[other] { $count } Warnungen
    }
recording-unchecked = { $count } nicht prüfbar
recording-at = , bei { $time }
recording-and-more = und { $count } weitere
recording-never-evaluated = Der Lauf enthält kein Ereignis, für das die Prüfung gilt.
recording-no-recovery-phase = Der Lauf endet, bevor sich die Erholung beurteilen lässt.
recording-not-guaranteed = Die Störungen oder Einstellungen des Laufs garantieren keine Erholung.
recording-needs-status = Der Adapter meldet Term, Rolle und Commit-Index nicht.
recording-needs-log = Der Adapter meldet keine Log-Einträge.
recording-needs-messages = Der Adapter beschreibt keine Nachrichten.
recording-needs-progress = Der Adapter meldet matchIndex nicht.
recording-needs-persistence = Der Adapter schreibt nicht auf die Festplatte.
recording-needs-snapshots = Der Adapter deklariert keine Snapshots.
recording-needs-membership = Der Adapter deklariert keine Mitgliedschaftsänderungen.
recording-needs-on-append = Mitgliedschaftsänderungen gelten ab dem Anwenden, nicht ab dem Anhängen.
recording-needs-core = Diese Prüfungen gelten nur für raftworks-core.
