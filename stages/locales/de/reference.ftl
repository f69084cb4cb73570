## Handlers

api-on-start = Wird beim Start des Servers und nach jedem Absturz aufgerufen, mit zurückgesetzten Variablen. Stelle den gespeicherten Zustand wieder her und setze den Election-Timer.
api-on-election-timeout = Wird aufgerufen, wenn der Election-Timer abläuft. Die Tests können ihn auch vorzeitig auslösen, außer beim Leader.
api-on-request-vote = Wird aufgerufen, wenn ein Kandidat um deine Stimme bittet. Die Anfrage enthält term, candidateId, lastLogIndex und lastLogTerm. Gib { "{" } term, voteGranted { "}" } zurück.
api-on-vote-reply = Wird mit der Antwort eines Peers auf RequestVote und der zugehörigen Anfrage aufgerufen. Eine Antwort kann doppelt oder erst nach der Wahl ankommen.
api-on-heartbeat-timeout = Wird aufgerufen, wenn der Heartbeat-Timer abläuft, auch wenn du nicht mehr Leader bist.
api-on-append-entries = Wird aufgerufen, wenn ein Leader Einträge oder einen Heartbeat sendet. Die Anfrage enthält term, leaderId, prevLogIndex, prevLogTerm, entries und leaderCommit. Gib { "{" } term, success { "}" } zurück.
api-on-append-reply = Wird mit der Antwort eines Peers auf AppendEntries und der zugehörigen Anfrage aufgerufen. Antworten können doppelt, in anderer Reihenfolge oder in einem späteren Term ankommen.
api-on-client-request = Wird aufgerufen, wenn ein Client einen Befehl sendet. Gib true zurück, wenn du ihn an dein Log angehängt hast. Nach false versucht es der Client bei einem anderen Server.
api-on-client-read = Wird aufgerufen, wenn ein Client lesen will. Gib true zurück, um den Lesezugriff anzunehmen, und rufe answer(read) auf, sobald das sicher ist. Nach false versucht es der Client bei einem anderen Server.

## Parameters

api-saved = Der Zustand, den dieser Server vor seinem Absturz an save() übergeben hat, oder null, wenn er nichts gespeichert hat.
api-request = Die Felder einer RequestVote- oder AppendEntries-Anfrage zum Zeitpunkt des Sendens.
api-reply = Das Objekt, das der Handler des Peers zurückgegeben hat: term sowie voteGranted oder success.
api-peer = Die ID eines anderen Servers. In einem Handler ist das der Absender der Anfrage oder Antwort.
api-read = Die Nummer, die den Lesezugriff eines Clients bezeichnet. Übergib sie an answer().

## Variables

api-current-term = Der höchste Term, den dieser Server gesehen hat. Er beginnt bei 0 und sinkt nie. Persistent.
api-voted-for = Der Kandidat, für den dieser Server in currentTerm gestimmt hat, oder null. Persistent.
api-log = Die Log-Einträge. log[0] ist ein Platzhalter mit Term 0, sodass der erste Eintrag wie im Paper den Index 1 hat. Persistent.
api-role = Die Rolle des Servers. Jeder Server startet als Follower.
api-commit-index = Der höchste Index, von dem dieser Server weiß, dass er committet ist. Er beginnt bei 0, auch nach einem Absturz.
api-last-applied = Der höchste Index, den dieser Server an apply() übergeben hat. Er beginnt bei 0, auch nach einem Absturz.
api-next-index = Beim Leader für jeden Peer der Index des nächsten zu sendenden Eintrags. Nach einer Wahl beginnt er beim letzten Index des Leaders plus 1.
api-match-index = Beim Leader für jeden Peer der höchste Index, bis zu dem dessen Log nachweislich übereinstimmt. Nach einer Wahl beginnt er bei 0.

## Provided

api-me = Die ID dieses Servers. IDs beginnen bei 1.
api-peers = Die IDs aller anderen Server. Der Cluster hat peers.length + 1 Server.
api-timing = Die zu verwendenden Timeouts in Millisekunden.
api-console = Gibt Werte aus. Beim Durchgehen eines Laufs erscheint die Ausgabe bei dem Aufruf, der sie erzeugt hat.
api-send = Sendet eine Anfrage namens "RequestVote" oder "AppendEntries" an einen Peer. Die Antwort geht an onRequestVoteReply oder onAppendEntriesReply. Beide können verloren gehen, sich verspäten oder doppelt ankommen. Zusätzliche Felder sind erlaubt.
api-set-timer = Setzt den Timer "election" oder "heartbeat". Er läuft einmal ab, nach ms Millisekunden. Ein erneuter Aufruf ersetzt den bisherigen Zeitpunkt.
api-save = Schreibt eine Kopie des persistenten Zustands auf die Festplatte. Ein weggelassenes Feld behält seinen gespeicherten Wert. onStart erhält den Zustand nach einem Absturz. Er ist persistiert, bevor eine Nachricht desselben Aufrufs den Server verlässt.
api-apply = Wendet den committeten Eintrag bei index auf die Zustandsmaschine an und antwortet seinem Client. Rufe die Funktion für jeden Eintrag einmal auf, der Reihe nach. Der Befehl null ist ein No-op.
api-answer = Beantwortet einen von onClientRead angenommenen Lesezugriff anhand der Einträge, die dieser Server bisher angewendet hat.
api-random = Liefert eine Zahl von 0 bis unter 1. Sie hängt vom Seed ab, sodass sich jeder Lauf wiederholen lässt.
api-now = Liefert die simulierte Zeit auf der Uhr dieses Servers in Millisekunden. Während eines Aufrufs steht sie still.

## Fields

api-election-min = Der kürzeste Election-Timeout in Millisekunden.
api-election-max = Der längste Election-Timeout in Millisekunden.
api-heartbeat = Der Abstand zwischen Heartbeats in Millisekunden.
api-term = In einer Anfrage oder Antwort der currentTerm des Absenders. In einem Log-Eintrag der Term, in dem ein Leader ihn erzeugt hat.
api-command = Der Befehl eines Clients, etwa "cmd3". Speichere ihn unverändert. Bei einem No-op-Eintrag ist er null.
api-candidate-id = RequestVote: die ID des Kandidaten.
api-last-log-index = RequestVote: der Index des letzten Eintrags des Kandidaten, oder 0, wenn er keinen hat.
api-last-log-term = RequestVote: der Term des letzten Eintrags des Kandidaten, oder 0, wenn er keinen hat.
api-leader-id = AppendEntries: die ID des Leaders.
api-prev-log-index = AppendEntries: der Index direkt vor dem ersten Eintrag in entries. Der Follower muss diesen Eintrag schon haben.
api-prev-log-term = AppendEntries: der Term des Eintrags, den der Leader bei prevLogIndex hat.
api-entries = AppendEntries: die zu speichernden Einträge ab Index prevLogIndex + 1. In einem Heartbeat ist das Array leer.
api-leader-commit = AppendEntries: der commitIndex des Leaders.
api-vote-granted = Antwort auf RequestVote: ob der Kandidat die Stimme erhalten hat.
api-success = Antwort auf AppendEntries: ob das Log des Followers nun bis zum Ende der Anfrage mit dem des Leaders übereinstimmt.
