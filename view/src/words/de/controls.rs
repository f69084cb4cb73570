//! German: what can be done to the cluster.

use crate::controls::ControlTexts;
use crate::words::controls::{Controls, DiskText, DiskTexts, LatencyModels, Topics, control};

/// The controls, and their values.
pub(in crate::words) const CONTROLS: Controls = Controls {
    controls: ControlTexts {
        crash: control(
            "Absturz",
            "Speicher und unfertige Schreibvorgänge gehen verloren (C)",
            "abschießen, ausschalten, Stromausfall, Server fällt aus",
        ),
        crash_keeping: control(
            "Absturz, manche Schreibvorgänge bleiben",
            "So viele der laufenden Schreibvorgänge erreichen die Platte, die ältesten zuerst; oder all",
            "teilweise geschrieben, Stromausfall, fsync",
        ),
        crash_torn: control(
            "Absturz mitten im Schreiben",
            "Ein Teil des letzten Schreibvorgangs ist da; eine Prüfsumme bemerkt das",
            "halb geschrieben, Stromausfall, torn write",
        ),
        restart: control(
            "Neustart",
            "Von der Platte neu starten (C)",
            "hochfahren, starten, wiederherstellen",
        ),
        pause: control(
            "Anhalten",
            "Eine Pause: der Speicher bleibt, nichts geschieht (P)",
            "einfrieren, hängen, GC-Pause, steckt fest",
        ),
        resume: control(
            "Fortsetzen",
            "Was fällig war, geschieht jetzt (P)",
            "weiter, auftauen",
        ),
        start_election: control(
            "Wahl starten",
            "Jetzt alle anderen um ihre Stimme bitten (T)",
            "Timeout, kandidieren, abstimmen, neuer Leader",
        ),
        isolate: control(
            "Abschneiden",
            "Alle seine Verbindungen in beiden Richtungen trennen",
            "isolieren, Partition, Split Brain, Netzwerkausfall",
        ),
        transfer: control(
            "Führung übergeben",
            "Der Leader übergibt an ihn, ohne Wahl-Timeout",
            "zum Leader machen, Leader wechseln, Transfer",
        ),
        add_voter: control(
            "Zum Wähler machen",
            "Er wählt, sobald der Eintrag in einem Log steht",
            "Server hinzufügen, beitreten, befördern, Mitglieder ändern",
        ),
        add_learner: control(
            "Zum Learner machen",
            "Er erhält das Log ohne Stimme",
            "Server hinzufügen, beitreten, ohne Stimmrecht, Replikat",
        ),
        add_witness: control(
            "Zum Witness machen",
            "Er wählt und behält keine Befehle",
            "Server hinzufügen, Schiedsrichter, Arbiter",
        ),
        remove: control(
            "Entfernen",
            "Er verlässt den Cluster",
            "stilllegen, austreten, verkleinern, Mitglieder ändern",
        ),
        snapshot: control(
            "Snapshot erstellen",
            "Den Zustand behalten und die Einträge entfernen, aus denen er entstand",
            "Log kompaktieren, kürzen, Checkpoint",
        ),
        wipe: control(
            "Platte löschen",
            "Er stürzt ab, und alles, was er je geschrieben hat, ist verloren",
            "Datenverlust, neue Platte, Plattenausfall",
        ),
        force_members: control(
            "Ohne die fehlenden weitermachen",
            "Erzwingt neue Mitglieder: die Wähler, die er noch erreicht. Bestätigte Schreibzugriffe können verloren gehen",
            "Mitglieder erzwingen, Quorum für immer weg, Notfall",
        ),
        may_lead: control(
            "Darf führen",
            "Sonst speichert und wählt er, beginnt aber keine Wahl",
            "führt nie, kandidiert nicht",
        ),
        own_timeout: control(
            "Sein Wahl-Timeout",
            "Wie lange nur dieser Server auf einen Leader wartet",
            "eigener Timeout, ferner Server",
        ),
        readmit: control(
            "Wieder zählen lassen",
            "Ihn wieder wählen lassen, obwohl er Bestätigtes vergessen hat",
            "zulassen, wieder vertrauen, Datenverlust",
        ),
        backup: control(
            "Platte sichern",
            "Um die Kopie später zurückzubringen",
            "Kopie, Backup, Abbild",
        ),
        roll_back: control(
            "Sicherung zurückspielen",
            "Er stürzt ab, und seine Platte ist, wie sie beim Kopieren war",
            "alte Daten, Rollback, Kopie",
        ),
        disk_state: control(
            "Platte",
            "Was mit ihr nicht stimmt",
            "voll, hängt, kaputt, beschädigt, verlorenes Schreiben, fsync lügt",
        ),
        disk_takes: control(
            "Zeit je Schreibvorgang",
            "Wie lange ein Schreibvorgang dauert",
            "langsame Platte, fsync, Speicher",
        ),
        disk_loses: control(
            "Einträge verlieren ab",
            "Er stürzt ab und verwirft seine Einträge ab diesem",
            "verlorenes Schreiben, Datenverlust, abgeschnittenes Log",
        ),
        slow: control(
            "Zeit je Nachricht",
            "Wie lange der Server für jede Nachricht braucht",
            "langsamer Server, Überlast, CPU",
        ),
        clock_rate: control(
            "Gang der Uhr",
            "Wie schnell die Uhr läuft; 0% hält sie an",
            "Drift, Uhr geht vor, Uhr geht nach",
        ),
        clock_ahead: control(
            "Vorstellen um",
            "Die Uhr springt vor",
            "Zeitsprung, NTP, Schaltsekunde",
        ),
        clock_back: control(
            "Zurückstellen um",
            "Die Uhr springt zurück; die Zeit des Servers wartet",
            "Zeitsprung, NTP",
        ),
        clock_right: control(
            "Uhr richtig stellen",
            "Von jetzt an läuft sie, wie sie soll",
            "reparieren, synchronisieren",
        ),
        priority: control(
            "Priorität",
            "Von Servern mit gleichem Log führt eher der mit der höchsten",
            "bevorzugter Leader, Gewicht",
        ),
        drop: control(
            "Verwerfen",
            "Diese Nachricht verlieren",
            "verlieren, Paketverlust",
        ),
        duplicate: control(
            "Verdoppeln",
            "Eine Kopie hinterhersenden",
            "zweimal, wiederholen",
        ),
        hold: control(
            "Festhalten",
            "Sie anhalten, wo sie ist",
            "verzögern, anhalten, Reihenfolge",
        ),
        release: control("Freigeben", "Sie weiterreisen lassen", "weiter, loslassen"),
        delay: control(
            "Verzögern um",
            "Sie kommt um so viel später an",
            "spät, langsam, Reihenfolge",
        ),
        deliver: control(
            "Jetzt zustellen",
            "Sie kommt sofort an, vor denen, die vor ihr sind",
            "überholen, Reihenfolge, zuerst",
        ),
        cut: control(
            "Trennen",
            "Nur diese Richtung",
            "einseitige Partition, Netzwerkausfall",
        ),
        restore: control(
            "Verbinden",
            "Nur diese Richtung",
            "wiederherstellen, reparieren",
        ),
        clog: control(
            "Zurückhalten",
            "Alles, was hier unterwegs ist, bleibt stehen und wartet",
            "verstopfen, Stau, steckt fest",
        ),
        unclog: control(
            "Loslassen",
            "Was wartete, reist in seiner Reihenfolge weiter",
            "freigeben, öffnen",
        ),
        flap: control(
            "Wackeln alle",
            "Immer wieder trennen; Verbinden beendet es",
            "Wackelkontakt, instabil, an und aus",
        ),
        latency_model: control(
            "Verteilung",
            "Wie Latenzen gezogen werden",
            "log-normal, gleichmäßig",
        ),
        latency: control(
            "Latenz",
            "Wie lange eine Nachricht reist",
            "langsames Netz, Ping, Entfernung",
        ),
        jitter: control(
            "Jitter",
            "Wie viel früher oder später eine Nachricht kommen kann",
            "Reihenfolge, überholen",
        ),
        loss: control(
            "Verlust",
            "Wie viele Nachrichten verloren gehen",
            "Paketverlust, unzuverlässiges Netz",
        ),
        repeat: control(
            "Verdopplung",
            "Wie viele Nachrichten doppelt ankommen",
            "doppelt, zweimal",
        ),
        corrupt: control(
            "Beschädigung",
            "Wie viele Nachrichten beschädigt ankommen",
            "Bitfehler, Prüfsumme",
        ),
        stragglers: control(
            "Nachzügler",
            "Wie viele Nachrichten länger brauchen, und um wie viel",
            "verspätet, alte Nachrichten",
        ),
        bandwidth: control(
            "Bandbreite",
            "Wie viele Bytes pro Sekunde abgehen",
            "langsames Netz, Durchsatz, Stau",
        ),
        capacity: control(
            "Warteschlange",
            "Wie viele Nachrichten zugleich unterwegs sind",
            "Puffer, Überlauf, Kapazität",
        ),
        plain_link: control(
            "Wieder normal",
            "Latenz von 8 bis 12 ms, und alles in Ordnung",
            "zurücksetzen, reparieren",
        ),
        isolate_leader: control(
            "Leader abschneiden",
            "Alle seine Verbindungen in beiden Richtungen trennen",
            "isolieren, Partition, Split Brain, zwei Leader",
        ),
        majority: control(
            "Mehrheit von Minderheit trennen",
            "Ein Quorum auf der einen Seite, die anderen auf der anderen",
            "Partition, Split Brain, geteiltes Netz",
        ),
        leader_mute: control(
            "Niemand hört den Leader",
            "Nur eine Richtung: er hört die anderen noch",
            "einseitige Partition, asymmetrisch",
        ),
        leader_deaf: control(
            "Der Leader hört niemanden",
            "Nur eine Richtung: die anderen hören ihn noch",
            "einseitige Partition, asymmetrisch, steckt fest",
        ),
        leader_flaps: control(
            "Wackelkontakt des Leaders",
            "Was er sendet, kommt durch, dann nicht, dann wieder",
            "instabil, an und aus",
        ),
        bridge: control(
            "Zwei Hälften, eine Brücke",
            "Ein Server sieht beide Hälften, die einander nicht sehen",
            "teilweise Partition",
        ),
        ring: control(
            "Ring",
            "Jeder sieht eine Mehrheit, und keine zwei dieselbe",
            "teilweise Partition",
        ),
        chain: control(
            "Kette",
            "Jeder sieht nur seine Nachbarn",
            "teilweise Partition, Reihe",
        ),
        heal_all: control(
            "Alle verbinden",
            "Alle Verbindungen wiederherstellen (H)",
            "heilen, reparieren, Partition beenden",
        ),
        timers_together: control(
            "Alle Timeouts zugleich",
            "Alle Wahl-Timeouts enden im selben Moment: Uhren springen",
            "geteilte Stimmen, Gleichstand",
        ),
        timers_apart: control(
            "Timeouts weit auseinander",
            "Wahl-Timeouts enden eines nach dem anderen: Uhren springen",
            "keine geteilten Stimmen, schnelle Wahl",
        ),
        all_start_election: control(
            "Alle starten eine Wahl",
            "Jeder Server bittet jetzt um Stimmen",
            "geteilte Stimmen, Gleichstand, Timeout",
        ),
        send_again: control(
            "Noch einmal senden",
            "Die letzte Anfrage noch einmal senden: sie wirkt kein zweites Mal",
            "wiederholen, doppelte Anfrage",
        ),
        abandon: control(
            "Nicht mehr warten",
            "Was aus der Anfrage wurde, bleibt unbekannt",
            "aufgeben, abbrechen, Timeout",
        ),
        servers: control(
            "Server",
            "Wie viele es gibt",
            "Größe des Clusters, Knoten, mehr Server",
        ),
        add_client: control("Client hinzufügen", "Er fragt wie der letzte", "mehr Last"),
        remove_client: control("Client entfernen", "Der letzte geht", "weniger Last"),
        client_loop: control(
            "Last",
            "Ob er auf Antworten wartet",
            "offene Schleife, geschlossene Schleife",
        ),
        client_pause: control(
            "Zeit zwischen Anfragen",
            "Nach einer Antwort; oder, in einer offenen Schleife, nach der letzten Anfrage",
            "Last, Anfragen pro Sekunde",
        ),
        client_open: control(
            "Anfragen zugleich",
            "Wie viele er höchstens laufen hat",
            "Nebenläufigkeit, Pipelining",
        ),
        client_timeout: control(
            "Timeout der Anfragen",
            "Wie lange er wartet, bevor er einen anderen Server fragt",
            "Geduld, wiederholen",
        ),
        client_keys: control("Schlüssel", "Nach wie vielen er fragt", "Konflikte"),
        client_spread: control(
            "Wahl der Schlüssel",
            "Wie er unter ihnen wählt",
            "Hotspot, Zipf",
        ),
        client_reads: control(
            "Leseanfragen",
            "Wie viele seiner Anfragen lesen",
            "Anteil, lesen",
        ),
        client_read_mode: control(
            "Lesen geschieht",
            "Was die Antworten aktuell macht",
            "veraltete Antwort, linearisierbar, ReadIndex, Lease, Konsistenz",
        ),
        client_cas: control(
            "Compare-and-set",
            "Wie viele seiner Anfragen",
            "CAS, bedingtes Schreiben, Sperre",
        ),
        client_retry: control(
            "Ohne Antwort wiederholen",
            "Sonst wartet er nicht länger und weiß es nie",
            "noch einmal fragen",
        ),
        client_duplicate: control(
            "Doppelt gesendete Anfragen",
            "Wie viele seiner Anfragen",
            "Duplikate, genau einmal",
        ),
        client_gives_up: control(
            "Früh aufgegebene Anfragen",
            "Wie viele seiner Anfragen",
            "abbrechen, unbekannter Ausgang",
        ),
    },
    topics: Topics {
        network: "Wie Nachrichten reisen",
        partitions: "Wer wen hört",
        damage: "Absturz und Schaden",
        disk: "Platte, Tempo, Priorität",
        clock: "Uhr",
        timers: "Wahl-Timeouts",
        setup: "Von Anfang an: derselbe Seed, neben diesem Lauf noch einmal gespielt",
    },
    cluster: "Der ganze Cluster",
    differs: "verschieden",
    scope: "Diese Regler ändern",
    both_ways: "beide Richtungen",
    all_links: "alle Verbindungen",
    when: "Wann es geschieht",
    now: "Jetzt, in diesem Lauf",
    from_start: "Derselbe Seed, von Anfang an",
    beside_hint: "Derselbe Seed und alles, was du getan hast, wird mit der einen geänderten Option noch einmal gespielt; beide Läufe stehen nebeneinander.",
    latency_models: LatencyModels {
        constant: "immer gleich",
        uniform: "gleichmäßig in Grenzen",
        log_normal: "log-normal: wenige weit darüber",
    },
    disks: DiskTexts {
        well: DiskText {
            name: "in Ordnung",
            consequence: "Was sie bestätigt, steht auf ihr.",
        },
        stuck: DiskText {
            name: "hängt: kein Schreiben endet",
            consequence: "Kein Schreiben endet: er bestätigt nichts und zählt wie ein Server weniger.",
        },
        full: DiskText {
            name: "voll: kein Eintrag passt",
            consequence: "Er kann noch wählen; Einträge warten, und Clients sollen später wiederkommen.",
        },
        failing: DiskText {
            name: "versagt beim nächsten Schreiben",
            consequence: "Das nächste Schreiben scheitert, und der Server stoppt: er verspricht nichts, was er nicht hat.",
        },
        lying: DiskText {
            name: "lügt: vergisst beim Absturz",
            consequence: "Sie sagt, sie habe geschrieben, und vergisst es beim Absturz: mehr, als Raft ertragen kann.",
        },
        rotten: DiskText {
            name: "verdorben: nicht lesbar",
            consequence: "Eine Prüfsumme stimmt nicht: der Server kann nicht von ihr starten.",
        },
    },
    backoff_redraw: "ein neues Timeout ziehen",
    backoff_exponential: "nach einer Absage verdoppeln",
    backoff_range: "eine kürzere Spanne",
    backoff_both: "eine kürzere, die sich verdoppelt",
    closed_loop: "geschlossen: eine nach der anderen",
    open_loop: "offen: fragt nach Plan",
    spread_uniform: "jeder gleich oft",
    spread_zipf: "Zipf: der erste am meisten",
    spread_hot: "neun von zehn der erste",
    read_index: "mit ReadIndex",
    read_lease: "mit Lease",
    read_stale: "wie der Server es hat",
    read_log: "durch das Log",
};
