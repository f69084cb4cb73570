## Commands and keys of the Build tab

tab-invitation = Eigenes Raft bauen
tab-open = Bauen: ein eigenes Raft schreiben
    .also = implementieren Code JavaScript Übung
tab-run = Tests starten
tab-download = raft.js herunterladen
tab-keys-title = Tastenkürzel in „Bauen“
tab-key-run = Strg+Enter
tab-key-leave = Editor verlassen
tab-key-next-step = Nächster nummerierter Schritt
tab-key-previous-step = Vorheriger nummerierter Schritt
