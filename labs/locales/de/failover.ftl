## Election lab

elections-question = Wie lange ohne Leader?
elections-crashes = { $runs } Abstürze
elections-half = In der Hälfte der Fälle ist nach { $median } ein neuer Leader da.
elections-chance = Der Zufall macht es schnell. Warten alle gleich lang, fragen alle zugleich, und niemand bekommt eine Mehrheit. Kurze Timeouts sind auch schnell, aber dann verliert ein guter Leader sein Amt, weil ein Heartbeat sich verspätet.
elections-shortest = Wahl-Timeout, mindestens
elections-random-part = und zufällig mehr, bis zu
elections-round-trip = Hin und zurück
elections-disk = Schreiben auf die Platte
elections-from-to = { $duration } bis { $other_duration }
elections-over-after = Abstürze des Leaders, die überstanden sind nach
elections-paper = Abbildung 16 des Papers
elections-as-published = wie veröffentlicht
elections-yours-now = deine
elections-in-use = Ihr Cluster verwendet ab jetzt diese Timeouts.
elections-watch-one = Einen Absturz ansehen, der { $time } dauert
elections-watch-never = Einen Absturz ansehen, nach dem niemand gewinnt
elections-without = { $time } ohne Leader
elections-without-end = Niemand wird gewählt
elections-compare = Vergleichen
elections-compare-no-more = Nicht mehr vergleichen
elections-before = vorher
elections-same = Dreh an den Reglern: Die Kurve von vorher bleibt stehen. Noch ist kein klarer Unterschied zu sehen.
elections-less = Das ist { $percent } % kürzer als vorher.
elections-hasty = Aber auch ein Leader, dessen Heartbeat sich nur verspätet, wird früher abgelöst.
elections-more-time = Das ist { $percent } % länger als vorher.

## Timeout lab

timeouts-question = Welche Timeouts?
timeouts-fields-round-trip = Hin und zurück, im Mittel
timeouts-fields-slow-round-trip = 99 von 100 höchstens
timeouts-fields-disk = Ein Schreibvorgang
timeouts-fields-heartbeat = Heartbeat alle
timeouts-advice = Nimm Wahl-Timeouts von { $best }.
timeouts-more = Stürzt der Leader ab, ist in der Hälfte der Fälle nach { $quantile } ein neuer da, in 99 von 100 nach { $other_quantile }. Höchstens { $spurious } Wahlen im Jahr gibt es nur, weil Heartbeats zu spät kommen oder verloren gehen.
timeouts-so-already = Dein Cluster hat sie schon.
timeouts-hasty = Bei deinen, { $range }, genügt ein Heartbeat, der zu spät kommt.
timeouts-too-many = Bei deinen, { $range }, kann es alle { $interval } eine geben.
timeouts-enough = Deine, { $range }, sind auch lang genug.
timeouts-these = diese
timeouts-too-lossy = Es gehen so viele Nachrichten verloren, dass kein Timeout lang genug ist.
timeouts-how = Sie sollen so kurz sein, dass ein Absturz bald überstanden ist, und so lang, dass ein gesunder Leader bleibt. Zuerst steht hier, wie dein Cluster ist; du kannst auch eingeben, wie es bei euch ist.

## Reproductions of published experiments

reproduction-question = Abbildung 16 des Papers
reproduction-crashes = { $finished } von { $total } Abstürzen
reproduction-all-agree = Alle { $total } Linien kommen heraus wie veröffentlicht.
reproduction-some-agree = { $matching } von { $total } Linien kommen heraus wie veröffentlicht.
reproduction-what = Der Leader von fünf Servern stürzt ab, bis zu tausendmal für jede Linie. Wie lange hat der Cluster keinen? Unter jeder Zahl steht die veröffentlichte.
reproduction-fitted = Zwei Zahlen wurden angepasst: wie lange ein Schreibvorgang dauert (in der Mitte 2,8 ms), und um wie viel sich Timer verspäten, wo alle 150 ms warten (bis zu 60 µs). Alle anderen sind die des Papers.
reproduction-wider-timeouts = Wahl-Timeouts weiter auseinander
reproduction-shorter-timeouts = Kürzere Wahl-Timeouts
reproduction-p50 = die Hälfte
reproduction-p90 = 9 von 10
reproduction-p99 = 99 von 100
reproduction-agrees = wie veröffentlicht
reproduction-differs = weicht ab
