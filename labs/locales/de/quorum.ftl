## Quorum lab

quorum-tolerates-one = Dieser Cluster mit { $voters } Servern toleriert einen Ausfall.
quorum-tolerates-many = Dieser Cluster mit { $voters } Servern toleriert { $more } Ausfälle.
quorum-one-down = Ein Server ist ausgefallen.
quorum-many-down = { $off } Server sind ausgefallen.
quorum-one-more = Der Cluster toleriert einen weiteren Ausfall.
quorum-more = Der Cluster toleriert { $more } weitere Ausfälle.
quorum-all-are-needed = Dieser Cluster toleriert keinen Ausfall.
quorum-each-is-needed = Ein weiterer Ausfall würde den Cluster stoppen.
quorum-is-needed = Der Cluster ist auf { $servers } angewiesen.
quorum-are-needed = Der Cluster ist auf { $servers } angewiesen.
quorum-unavailable = Der Cluster ist nicht verfügbar.
quorum-no-quorum = Kein Voter erreicht ein Quorum, daher kann nichts committet werden.
quorum-writes-blocked = Schreibzugriffe sind blockiert.
quorum-leader-blocks-election = Server { $leader } kann keine Schreibzugriffe abschließen, aber seine Heartbeats verhindern die Wahl eines anderen Leaders.
quorum-no-candidate = Keiner der Server, die ein Quorum erreichen, kann gewählt werden.
quorum-log-behind =
    { $count ->
        [one] { $servers } kann keine Wahl gewinnen: Sein Log ist im Rückstand.
       *[other] { $servers } können keine Wahl gewinnen: Ihre Logs sind im Rückstand.
    }
quorum-too-few-votes =
    { $count ->
        [one] { $servers } kann keine Wahl gewinnen: Er erreicht zu wenige funktionierende Voter.
       *[other] { $servers } können keine Wahl gewinnen: Sie erreichen zu wenige funktionierende Voter.
    }
quorum-may-not-lead =
    { $count ->
        [one] { $servers } startet keine Wahlen.
       *[other] { $servers } starten keine Wahlen.
    }
quorum-depends-on-chance = Unzuverlässige Verbindungen oder knappe Timeouts können dieses Ergebnis ändern.
quorum-assumes-equal-logs = Dabei wird angenommen, dass die Follower mit dem Leader Schritt halten.
quorum-too-many = { $count } Voter sind zu viele für die Analyse.
quorum-tap = Wähle einen Server, um seinen Ausfall oder Neustart durchzuspielen, oder eine Verbindung, um sie zu trennen.
quorum-critical = kritisch
quorum-down = ausgefallen
quorum-outage = Ausfallzeit nach Clustergröße
quorum-each-down = Ausfallzeit jedes Servers
quorum-percent = je Server { $percent } %
quorum-of-servers = { $servers } Server
quorum-reset = Zurücksetzen
quorum-members = Weitere Mitgliedschaftsoptionen
quorum-leaders-equal = Alle geeigneten Leader sind etwa gleich schnell.
quorum-no-suitable-leader = Kein Server kann Leader werden und zugleich ein Commit-Quorum erreichen.
quorum-only-suitable-leader = { $server } ist der einzige geeignete Leader.
quorum-good-leader = { $server } ist als Leader eine gute Wahl.
quorum-should-lead = { $server } sollte Leader sein.
quorum-commits-after = Die Commit-Latenz beträgt etwa { $duration }.
quorum-others-take = Seine Commit-Latenz beträgt etwa { $duration }, bei anderen Servern bis zu { $slowest }.
quorum-instead-of = Die Commit-Latenz sänke auf etwa { $duration }, gegenüber { $current } mit { $leader }.
quorum-equally-fast = Genauso schnell: { $servers }.
quorum-commit-explanation = An jedem geeigneten Server steht die Commit-Latenz, die er als Leader hätte.
quorum-two-leaders = Zwei Leader sind möglich.
quorum-elected-by = Der eine könnte von { $first } gewählt werden, der andere von { $second }. Kein Server gehört zu beiden Quoren.
quorum-lost-write = Ein committeter Eintrag kann verloren gehen.
quorum-lost-write-explanation = Einem von { $first } gewählten Leader können Einträge fehlen, die auf { $second } committet wurden.
quorum-only-partitioned = Scheinbar ausgefallene Server sind vielleicht nur isoliert und würden ein eigenes Quorum bilden.
quorum-recount = Nur laufende Server zählen
quorum-watch = Ablauf ansehen
quorum-all-overlap = Jedes Wahlquorum überschneidet sich mit jedem anderen Wahlquorum und mit jedem Commit-Quorum.
quorum-election-size = Wahlquorum
quorum-commit-size = Commit-Quorum
quorum-one-by-one = Einzeln
quorum-joint-consensus = Joint Consensus
quorum-one-voter = Der Cluster hat einen Voter.
quorum-voters = Der Cluster hat { $voters } Voter.
quorum-tap-members = Wähle einen Server, um ihn hinzuzufügen oder zu entfernen. Du kannst die Schritte prüfen, bevor du sie ausführst.
quorum-one-step = Noch ein Schritt.
quorum-steps = Noch { $count } Schritte.
quorum-during-change = Der Cluster { $may_fail } während der gesamten Änderung.
quorum-plan-impossible = Diese Änderung ist nicht möglich.
quorum-plan-has-no-margin = Zumindest zeitweise kann während der Änderung ein weiterer Ausfall den Cluster anhalten.
quorum-plan-unavailable = In seinem aktuellen Zustand kann der Cluster keine Mitgliedschaftsänderung committen.
quorum-plan-loses-quorum = Mit den aktuellen Fehlern würde der Cluster bei dieser Änderung sein Quorum verlieren.
quorum-plan-cannot-catch-up = Server { $server } kann das Log nicht empfangen und deshalb nicht aufholen.
quorum-joining = tritt bei
quorum-leaving = tritt aus
quorum-add-learners = Log auf { $servers } replizieren
quorum-add = { $server } hinzufügen
quorum-remove = { $server } entfernen
quorum-enter-joint = Joint Consensus starten
quorum-automatic-step = Joint Consensus endet automatisch
quorum-none-fails = toleriert keinen Ausfall
quorum-one-fails = toleriert einen Ausfall
quorum-many-fail = toleriert { $failures } Ausfälle
quorum-fewer = weniger als vorher
quorum-even-no-gain = kein Gewinn durch eine gerade Voter-Zahl
quorum-during-joint = während Joint Consensus
quorum-better-without = Ohne { $server } bleibt die Fehlertoleranz gleich, und die Verfügbarkeit steigt von { $before } % auf { $after } %.
quorum-better-with = Füge { $server } hinzu: Der Cluster { $may_fail }, und die Verfügbarkeit steigt von { $before } % auf { $after } %.
quorum-in-seconds = { $value } s
quorum-in-minutes = { $value } min
quorum-in-hours = { $value } h
quorum-in-days = { $value } Tage
quorum-leader = Leader
quorum-new-leader = neuer Leader
quorum-has-write = hat den Eintrag
quorum-demo-two-leaders = Zwei Quoren wählen zwei Leader
quorum-demo-lost-write = Einem neuen Leader fehlt ein committeter Eintrag
quorum-strategy = Verfahren der Änderung
quorum-extra-delays = Was, wenn ein Server weiter entfernt wäre?
quorum-extra-delay = Zusatzlatenz von S{ $server }
quorum-link-latencies = Latenz von Zeile zu Spalte, einfacher Weg (ms)
quorum-downtime-axis = Ausfallzeit pro Jahr, logarithmisch
quorum-downtime-reading = Ein vierter Server erhöht die Ausfallzeit von { $three } auf { $four } pro Jahr, ein fünfter senkt sie auf { $five }.
