## Failover time lab

elections-runs = { $runs } Läufe
elections-median = Die Failover-Zeit beträgt im Median { $median }.
elections-mostly-incomplete = Die meisten Läufe schließen kein Failover ab.
elections-incomplete = In { $time } simulierter Zeit gab es entweder keinen stabilen Leader, oder nach seinem Absturz wurde nichts mehr committet.
elections-incomplete-before = Mit den vorherigen Einstellungen schlossen die meisten Läufe kein Failover ab.
elections-explanation = In jedem Lauf stürzt der Leader ab, ohne Clients und ohne weitere Fehler. Ein breiterer Timeout-Bereich macht Split Votes seltener. Kürzere Timeouts erkennen den Absturz früher, vertragen aber weniger verspätete Heartbeats.
elections-min-timeout = Minimaler Election-Timeout
elections-timeout-width = Breite des Bereichs
elections-round-trip = Round-Trip-Zeit
elections-disk = Festplattenlatenz
elections-from-to = { $duration } bis { $other_duration }
elections-elected-within = Abgeschlossene Wahlen (%)
elections-paper = Abbildung 16 des Papers
elections-as-published = wie veröffentlicht
elections-current = aktuell
elections-selected = ausgewählt
elections-in-use = Dein Cluster verwendet jetzt diese Timeouts.
elections-watch-one = Ein Failover ansehen, das { $time } dauert
elections-watch-never = Einen Lauf ohne abgeschlossenes Failover ansehen
elections-watch-median = Median ansehen
elections-watch-slowest = Langsamstes ansehen
elections-replay-title = Failover in { $time }
elections-replay-title-incomplete = Kein abgeschlossenes Failover
elections-compare = Vergleichen
elections-stop-comparing = Vergleich beenden
elections-before = vorher
elections-same = Bisher gibt es keinen signifikanten Unterschied. Verschiebe die Regler, um andere Einstellungen mit der vorherigen Kurve zu vergleichen.
elections-shorter = Das ist { $percent } % kürzer als vorher.
elections-spurious-risk = Allerdings lösen verspätete Heartbeats jetzt eher eine Wahl aus.
elections-longer = Das ist { $percent } % länger als vorher.

## Timeout tuning lab

timeouts-title = Timeouts wählen
timeouts-fields-round-trip = Round-Trip-Zeit, p50
timeouts-fields-slow-round-trip = Round-Trip-Zeit, p99
timeouts-fields-disk = Festplattenlatenz
timeouts-fields-heartbeat = Heartbeat-Intervall
timeouts-advice = Verwende Election-Timeouts von { $best }.
timeouts-keep = Behalte die Election-Timeouts von { $range }.
timeouts-no-advice = Es lässt sich kein Election-Timeout empfehlen.
timeouts-reason-best = In der Suche hatte dieser Bereich die kürzeste mittlere Failover-Zeit, bei höchstens einem unnötigen Timeout pro Jahr.
timeouts-reason-spurious = Mit dem aktuellen Bereich kann es trotz gesundem Leader mehr als einen unnötigen Timeout pro Jahr geben.
timeouts-reason-faster = Das Failover ist im Median schneller als mit dem aktuellen Bereich, bei höchstens einem unnötigen Timeout pro Jahr.
timeouts-reason-keep = Der aktuelle Bereich verursacht in diesem Netz höchstens einen unnötigen Timeout pro Jahr, und die Suche fand keinen deutlich schnelleren.
timeouts-reason-no-quorum = Ohne seinen Leader hat dieser Cluster kein Quorum, daher gelingt das Failover mit keinem Timeout.
timeouts-reason-unreliable = So viele Heartbeats gehen verloren oder verspäten sich, dass die Suche keinen Bereich mit höchstens einem unnötigen Timeout pro Jahr fand.
timeouts-reason-no-failover = Selbst mit dem besten geprüften Bereich schlossen die meisten Läufe kein Failover ab.
timeouts-failover = Mit Timeouts von { $range } beträgt die simulierte Failover-Zeit { $p50 } (p50) und { $p99 } (p99).
timeouts-remove-overrides = Entferne außerdem diese Einstellungen einzelner Server, die sonst Vorrang hätten: { $settings }.
timeouts-keep-overrides = Das Ergebnis berücksichtigt diese Einstellungen einzelner Server: { $settings }.
timeouts-recommended = empfohlen
timeouts-current = aktuell
timeouts-alternative = Alternative
timeouts-spurious-chart = Unnötige Timeouts pro Jahr, logarithmisch
timeouts-how = Election-Timeouts sollten kurz genug für ein schnelles Failover sein, aber lang genug, um keinen gesunden Leader abzusetzen. Das Formular zeigt die Werte des simulierten Clusters; du kannst eigene eingeben.

## Reproductions of published experiments

reproduction-title = Abbildung 16 des Papers
reproduction-crashes = { $finished } von { $total } Abstürzen
reproduction-all-agree = Alle { $total } Kurven liegen innerhalb der Toleranz um die veröffentlichten Werte.
reproduction-some-agree = { $matching } von { $total } Kurven liegen innerhalb der Toleranz um die veröffentlichten Werte.
reproduction-within-sampling-error = innerhalb des Stichprobenfehlers
reproduction-method = Jede Kurve zeigt bis zu 1000 Leader-Abstürze in einem Cluster mit fünf Servern. Wie im Paper endet die Messung mit der Wahl, nicht mit dem nächsten Commit. Unter jedem Ergebnis steht der veröffentlichte Wert.
reproduction-fitted = Zwei Parameter wurden angepasst: die Festplattenlatenz (Median 2,8 ms) und der Timer-Jitter beim festen Timeout von 150 ms (bis zu 60 µs). Alle anderen stammen aus dem Paper.
reproduction-wider-timeouts = Breitere Timeout-Bereiche
reproduction-shorter-timeouts = Kürzere Election-Timeouts
reproduction-p50 = p50
reproduction-p90 = p90
reproduction-p99 = p99
reproduction-agrees = wie veröffentlicht
reproduction-differs = weicht ab
reproduction-symbols = ✓ innerhalb der Toleranz, ≈ innerhalb des Stichprobenfehlers, ≠ weicht ab
timeouts-axis = Election-Timeout
timeouts-limit = Ziel: einer pro Jahr
timeouts-band = { $label }: höchstens { $count }
timeouts-failover-chart = Failover-Zeit im Median
timeouts-reading-change = Der empfohlene Bereich hat höchstens { $count } statt bis zu { $old_count } unnötige Timeouts pro Jahr und im Median { $median } statt { $old_median } Failover-Zeit.
timeouts-reading = Timeouts von { $range } laufen höchstens { $count } Mal pro Jahr unnötig ab, bei im Median { $median } Failover-Zeit.
timeouts-spurious-meaning = Ein Timeout ist unnötig, wenn er trotz gesundem Leader abläuft, weil Heartbeats verloren gingen oder zu spät kamen. Längere Timeouts machen das seltener, verlangsamen aber das Failover. Die Kurve gilt für einen festen Timeout. Server wählen ihren zufällig aus einem Bereich, daher hat jeder Bereich eine eigene Rate, die sein Balken markiert.
elections-election-time = Zeit bis zur Wahl eines neuen Leaders
