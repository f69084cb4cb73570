## The code editor. The editor replaces a lone dollar sign with a name or number.

code-name = Code-Editor
code-keys = Sobald du getippt hast, rückt Tab ein. Escape verlässt den Editor. F1 zeigt die Dokumentation zum Namen am Cursor.
code-show-documentation = Dokumentation zum Namen am Cursor anzeigen
code-loading = Der Editor wird geladen …
code-not-bundled = Diese Kopie des Playgrounds wurde ohne den Editor gebaut. Installiere Node.js mit npm und führe dann „cargo xtask serve“ oder „cargo xtask build“ aus.
code-disconnected = Der Editor ließ sich nicht laden. Bitte die Verbindung prüfen. Neuer Versuch läuft …
code-unsupported = Der Editor benötigt einen neueren Browser.
code-download = raft.js herunterladen
code-no-function = Diese Datei enthält keine Funktion namens $.
code-no-documentation = Der Cursor steht auf keinem Namen aus der API.
code-cannot-open = $ ist zu groß oder lässt sich nicht lesen.
code-completions = Vorschläge
code-control-character = Steuerzeichen
code-selection-deleted = Auswahl gelöscht
code-go-to-line = Gehe zu Zeile
    .go = Los
code-find = Suchen
    .next = Weiter
    .previous = Zurück
    .case = Groß/klein
    .pattern = Regex
    .word = Ganzes Wort
    .current = Aktueller Treffer
    .line = in Zeile
code-replace = Ersetzen durch
    .one = Ersetzen
    .all = Alle ersetzen
    .done-one = Treffer in Zeile $ ersetzt
    .done-all = Ersetzte Treffer: $

## The saved file

file-download = Meinen Code herunterladen
file-unsaved = Dein Code ist nicht gespeichert.
    .reason = Der Speicher dieses Browsers ist voll oder deaktiviert.
file-replaced = Dein bisheriger Code bleibt im Stufenmenü erhalten.
    .undo = Rückgängig
file-conflict = Ein anderer Browser-Tab hat abweichenden Code gespeichert, der jetzt angezeigt wird. Die Version dieses Tabs bleibt im Stufenmenü erhalten.
    .undo = Version dieses Tabs wiederherstellen
file-backup = Code vom { $time } wiederherstellen ({ $count ->
        [one] 1 Zeile
       *[other] { $count } Zeilen
    })

## Sharing code

share-code-title = Diesen Code teilen
share-code-copied = Link kopiert.
share-code-copy-this = Kopiere diesen Link.
share-code-with-failure = Der Link enthält den Code für Stufe { $stage } und den fehlgeschlagenen Lauf.
share-code-only = Der Link enthält den Code für Stufe { $stage }.
share-code-snapshot = Wer den Link hat, kann den Code lesen. Spätere Änderungen sind nicht enthalten.
share-code-too-large = Diese Datei ist zu groß für einen Link. Lade sie stattdessen über das Stufenmenü herunter.

## Code from a link

shared-tag = Geteilter Code
shared-origin = Dieser Code stammt aus einem Link und ist schreibgeschützt. Deine eigene Datei bleibt unverändert.
shared-trial = Klicke auf „Tests starten“, um den fehlgeschlagenen Lauf aus dem Link zu wiederholen.
shared-unknown-trial = Der fehlgeschlagene Lauf aus dem Link ist kein gültiger Test dieser Stufe und wird übersprungen.
shared-back = Zurück zu meinem Code
shared-replace = Meinen Code ersetzen …
shared-confirm = Deinen Code durch den geteilten Code ersetzen?
    .details = Selbst geschriebenen Code kannst du über das Stufenmenü wiederherstellen.
    .yes = Meinen Code ersetzen
shared-refused = Dieser Link lässt sich nicht öffnen: { $error }. Deine eigene Datei bleibt unverändert.
    .damaged = sein Code ist unvollständig oder beschädigt
    .too-large = sein Code ist größer als { $limit } kB
