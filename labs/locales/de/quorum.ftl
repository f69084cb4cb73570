## Quorum lab

quorum-title = Wie viele dürfen ausfallen?
quorum-yours = dein Cluster, jetzt
quorum-any-one-may-fail = Von { $voters } Servern darf jeder ausfallen, aber nur einer.
quorum-any-may-fail = Beliebige { $more } von { $voters } dürfen ausfallen.
quorum-one-is-off = Einer ist aus.
quorum-are-off = { $off } sind aus.
quorum-one-more = Noch einer darf ausfallen, egal welcher.
quorum-more = Noch { $more } dürfen ausfallen, egal welche.
quorum-all-are-needed = Keiner darf ausfallen: Jeder wird gebraucht.
quorum-each-is-needed = Jetzt wird jeder der anderen gebraucht.
quorum-is-needed = Jetzt wird { $servers } gebraucht.
quorum-are-needed = Jetzt werden { $servers } gebraucht.
quorum-nobody = Niemand kann mehr führen.
quorum-no-quorum = Kein Wähler erreicht ein Quorum funktionierender Wähler, also kann nichts committet werden.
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
        [one] { $servers } kann keine Wahl gewinnen: Er erreicht zu wenige funktionierende Wähler.
       *[other] { $servers } können keine Wahl gewinnen: Sie erreichen zu wenige funktionierende Wähler.
    }
quorum-may-not-lead =
    { $count ->
        [one] { $servers } startet keine Wahlen.
       *[other] { $servers } starten keine Wahlen.
    }
quorum-depends-on-chance = Unzuverlässige Verbindungen oder knappe Timeouts können dieses Ergebnis ändern.
quorum-assumes-equal-logs = Die Zählung setzt voraus, dass die Follower des Leaders Schritt halten.
quorum-too-many = { $count } Server stimmen ab. So viele Mengen lassen sich nicht alle durchprobieren.
quorum-tap = Tippe auf einen Server, um ihn auszuschalten, oder auf eine Verbindung, um sie zu trennen. Dein Cluster läuft weiter wie bisher.
quorum-needed = nötig
quorum-off = aus
quorum-outage = Ausfallzeit in einem Jahr
quorum-each-down = Wie lange jeder Server ausfällt
quorum-percent = jeder { $percent } % der Zeit aus
quorum-of-servers = { $servers } Server
quorum-longer-than = länger als { $duration }
quorum-put-back = Alle zurückholen
quorum-do-it = Im Cluster ausführen
quorum-members = Andere Änderungen
quorum-who-decides = Wer soll entscheiden?
    .also = Wähler aufnehmen entfernen Server Joint Consensus Umbau Plan
quorum-is-less-enough = Genügt weniger als eine Mehrheit?
    .also = Quorum Größe unsicher Hälfte
quorum-who-leads = Wer sollte führen?
    .also = Leader Latenz Region Rechenzentrum Standort Commit übergeben wo
quorum-any-may-lead = Alle geeigneten Leader sind etwa gleich schnell.
quorum-no-suitable-leader = Kein Server kann Leader werden und zugleich ein Commit-Quorum erreichen.
quorum-only-suitable-leader = { $server } ist der einzige geeignete Leader.
quorum-leads-well = { $server } ist ein guter Leader.
quorum-should-lead = { $server } sollte führen.
quorum-commits-after = Ein Schreibzugriff ist nach etwa { $duration } committet.
quorum-others-take = Mit ihm ist ein Schreiben nach etwa { $duration } committet, mit anderen nach bis zu { $slowest }.
quorum-instead-of = Mit ihm ist ein Schreiben nach etwa { $duration } committet, statt nach { $current } mit { $leader }.
quorum-how-soon = So lange braucht das schnellste Quorum, für das Speichern.
quorum-two-leaders = Zwei Leader sind möglich.
quorum-elected-by = Der eine könnte von { $first } gewählt werden, der andere von { $second }. Kein Server gehört zu beiden Quoren.
quorum-lost-write = Einem Leader kann ein Schreiben fehlen.
quorum-unknown-to = Wer von { $first } gewählt wird, kennt vielleicht nicht, was auf { $second } committet ist.
quorum-only-cut-off = Die anderen sind vielleicht nur abgeschnitten und zählen sich auch.
quorum-recount = Nur zählen, wer läuft?
quorum-watch = Zeigen, was passiert
quorum-all-meet = Jede Wahl hat einen Server mit jeder anderen gemeinsam und einen mit jedem Commit.
quorum-votes-elect = Stimmen für einen Leader
quorum-copies-commit = Server für einen Commit
quorum-one-by-one = Einzeln
quorum-at-once = Alle zugleich
quorum-one-decides = Ein Server entscheidet.
quorum-decide = { $voters } Server entscheiden.
quorum-tap-members = Tippe auf einen Server, um ihn herauszunehmen oder aufzunehmen. Zuerst siehst du den Weg dorthin.
quorum-one-step = Noch ein Schritt.
quorum-steps = Noch { $count } Schritte.
quorum-on-the-way = Zu jeder Zeit gilt: { $may_fail }.
quorum-no-way = So geht es nicht.
quorum-plan-has-no-margin = Zumindest zeitweise kann während der Änderung ein weiterer Ausfall den Cluster anhalten.
quorum-plan-unavailable = In seinem jetzigen Zustand kann der Cluster keine Mitgliederänderung committen.
quorum-plan-loses-quorum = Mit den jetzigen Störungen verlöre der Cluster bei dieser Änderung sein Quorum.
quorum-plan-cannot-catch-up = Server { $server } kann das Log nicht empfangen und deshalb nicht aufholen.
quorum-comes = kommt
quorum-goes = geht
quorum-teach = Log an { $servers } schicken
quorum-add = { $server } aufnehmen
quorum-remove = { $server } entfernen
quorum-all-change = Alle zugleich wechseln
quorum-by-itself = Dann von selbst
quorum-none-fails = keiner darf ausfallen
quorum-one-fails = einer darf ausfallen
quorum-many-fail = { $failures } dürfen ausfallen
quorum-fewer = weniger als vorher
quorum-even-buys-nothing = eine gerade Zahl bringt nichts
quorum-while-both = solange beide Konfigurationen entscheiden
quorum-better-without = Ohne { $server } dürfen ebenso viele ausfallen, und der Cluster arbeitet { $after } % der Zeit statt { $before } %.
quorum-better-with = Mit { $server } gilt: { $may_fail }, und der Cluster arbeitet { $after } % der Zeit statt { $before } %.
quorum-guess = Welcher Cluster fällt am längsten aus?
quorum-guessed = Der mit vier Servern. Wie bei dreien darf nur einer ausfallen, und es gibt einen mehr, der das kann.
quorum-in-seconds = { $value } s
quorum-in-minutes = { $value } min
quorum-in-hours = { $value } h
quorum-in-days = { $value } Tage
