## Election lab

elections-question = Wie lange ohne Leader?
elections-runs = { $runs } Läufe
elections-half = In der Hälfte der Fälle wird nach spätestens { $median } wieder committet.
elections-mostly-incomplete = Die meisten Läufe schließen kein Failover ab.
elections-incomplete = In { $time } simulierter Zeit gab es entweder keinen stabilen Leader, oder nach seinem Absturz wurde nichts mehr committet.
elections-incomplete-before = Vorher schlossen die meisten Läufe kein Failover ab.
elections-chance = In jedem Lauf stürzt der Leader deines Clusters ab, ohne Clients und ohne weitere Fehler. Ein breiterer Timeout-Bereich macht Split Votes seltener. Kürzere Timeouts erkennen den Absturz früher, vertragen aber weniger verspätete Heartbeats.
elections-shortest = Wahl-Timeout, mindestens
elections-random-part = und zufällig mehr, bis zu
elections-round-trip = Hin und zurück
elections-disk = Schreiben auf die Platte
elections-from-to = { $duration } bis { $other_duration }
elections-over-after = Abstürze des Leaders, die überstanden sind nach
elections-paper = Abbildung 16 des Papers
elections-as-published = wie veröffentlicht
elections-yours-now = deine
elections-selected = gewählt
elections-in-use = Ihr Cluster verwendet ab jetzt diese Timeouts.
elections-watch-one = Einen Absturz ansehen, der { $time } dauert
elections-watch-never = Einen Lauf ohne abgeschlossenes Failover ansehen
elections-without = Failover in { $time }
elections-without-end = Kein abgeschlossenes Failover
elections-compare = Vergleichen
elections-compare-no-more = Nicht mehr vergleichen
elections-before = vorher
elections-same = Dreh an den Reglern: Die Kurve von vorher bleibt stehen. Noch ist kein klarer Unterschied zu sehen.
elections-less = Das ist { $percent } % kürzer als vorher.
elections-hasty = Aber bei verspäteten Heartbeats läuft der Timeout der Follower auch früher ab.
elections-more-time = Das ist { $percent } % länger als vorher.

## Timeout lab

timeouts-question = Welche Timeouts?
timeouts-fields-round-trip = Round Trip, Median
timeouts-fields-slow-round-trip = 99 von 100 höchstens
timeouts-fields-disk = Ein Schreibvorgang
timeouts-fields-heartbeat = Heartbeat alle
timeouts-advice = Nimm Wahl-Timeouts von { $best }.
timeouts-keep = Behalte deine Wahl-Timeouts von { $range }.
timeouts-no-advice = Es lässt sich kein Wahl-Timeout empfehlen.
timeouts-reason-best = In der Suche hatte dieser Bereich die kürzeste mittlere Failover-Zeit, bei höchstens einem unnötigen Timeout pro Jahr.
timeouts-reason-spurious = Mit dem aktuellen Bereich kann es trotz gesundem Leader mehr als einen unnötigen Timeout pro Jahr geben.
timeouts-reason-faster = Das Failover ist im Median schneller als mit dem aktuellen Bereich, bei höchstens einem unnötigen Timeout pro Jahr.
timeouts-reason-keep = Der aktuelle Bereich verursacht in diesem Netz höchstens einen unnötigen Timeout pro Jahr, und die Suche fand keinen deutlich schnelleren.
timeouts-reason-no-quorum = Ohne seinen Leader hat dieser Cluster kein Quorum, daher gelingt das Failover mit keinem Timeout.
timeouts-reason-unreliable = So viele Heartbeats gehen verloren oder verspäten sich, dass die Suche keinen Bereich mit höchstens einem unnötigen Timeout pro Jahr fand.
timeouts-reason-no-failover = Selbst mit dem besten geprüften Bereich schlossen die meisten Läufe kein Failover ab.
timeouts-failover = Simulierte Failover-Zeit: p50 { $p50 }, p99 { $p99 }.
timeouts-remove-overrides = Entferne außerdem diese Einstellungen einzelner Server, die sonst Vorrang hätten: { $settings }.
timeouts-keep-overrides = Das Ergebnis berücksichtigt diese Einstellungen einzelner Server: { $settings }.
timeouts-recommended = empfohlen
timeouts-current = aktuell
timeouts-alternative = Alternative
timeouts-spurious-chart = Unnötige Timeouts pro Jahr, höchstens (logarithmisch)
timeouts-how = Sie sollen so kurz sein, dass ein Absturz bald überstanden ist, und so lang, dass ein gesunder Leader bleibt. Zuerst steht hier, wie dein Cluster ist; du kannst auch eingeben, wie es bei euch ist.

## Reproductions of published experiments

reproduction-question = Abbildung 16 des Papers
reproduction-crashes = { $finished } von { $total } Abstürzen
reproduction-all-agree = Alle { $total } Linien liegen innerhalb der Toleranz um die veröffentlichten Werte.
reproduction-some-agree = { $matching } von { $total } Linien liegen innerhalb der Toleranz um die veröffentlichten Werte.
reproduction-within-sampling-error = innerhalb des Stichprobenfehlers
reproduction-what = Der Leader von fünf Servern stürzt ab, bis zu tausendmal für jede Linie. Wie im Paper endet die Messung mit der Wahl, nicht mit dem nächsten Commit. Unter jeder Zahl steht die veröffentlichte.
reproduction-fitted = Zwei Zahlen wurden angepasst: wie lange ein Schreibvorgang dauert (in der Mitte 2,8 ms), und um wie viel sich Timer verspäten, wo alle 150 ms warten (bis zu 60 µs). Alle anderen sind die des Papers.
reproduction-wider-timeouts = Wahl-Timeouts weiter auseinander
reproduction-shorter-timeouts = Kürzere Wahl-Timeouts
reproduction-p50 = die Hälfte
reproduction-p90 = 9 von 10
reproduction-p99 = 99 von 100
reproduction-agrees = wie veröffentlicht
reproduction-differs = weicht ab
