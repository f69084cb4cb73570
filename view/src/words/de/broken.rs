//! German: what went wrong, and how it came to that.

use crate::words::broken::{BreakIt, Broken};
use crate::words::rules::{FaultTexts, fault};
use crate::words::text::text;

pub(in crate::words) const BROKEN: Broken = Broken {
    two_leaders: (
        text("Zwei Leader in Term {0}."),
        "Jeder wird ein eigenes Log schreiben.",
    ),
    leader_lacks: (
        text("Dem neuen Leader fehlt Eintrag {0}."),
        "Er war committet, und Clients verlassen sich darauf. Jetzt wird er überschrieben.",
    ),
    disagree: (
        text("Zwei Server sind sich über Eintrag {0} uneins."),
        "Was ein Client jetzt liest, hängt davon ab, wen er fragt.",
    ),
    committed_removed: (
        text("Eintrag {0} war committet und wird entfernt."),
        "Einem Client wurde vielleicht gesagt, er sei sicher.",
    ),
    committed_early: (
        text("Server {0} nennt committet, was es nicht ist."),
        "Es kann noch verloren gehen, obwohl einem Client vielleicht gesagt wurde, es sei sicher.",
    ),
    logs_differ: (
        text("Zwei Logs stimmen bei Eintrag {0} überein, aber nicht davor."),
        "Niemand wird es bemerken: Verglichen werden nur die letzten Einträge.",
    ),
    leader_removed: (
        text("Server {0} entfernt Einträge, während er führt."),
        "Seine Follower machen damit weiter.",
    ),
    copy_missing: (
        text("Der Leader zählt Kopien, die Server {0} nicht hat."),
        "So kann ein Eintrag mit zu wenigen Kopien committet werden und verloren gehen.",
    ),
    loses_track: (
        text("Der Leader weiß nicht mehr, was Server {0} hat."),
        "Er wird noch einmal senden, was längst bestätigt ist.",
    ),
    old_value: (
        "Ein Client liest einen alten Wert.",
        "Er war ersetzt, bevor der Client fragte.",
    ),
    impossible: (
        "Ein Client bekommt eine Antwort, die nicht stimmen kann.",
        "Keine Reihenfolge aller Anfragen erklärt, was Clients gesagt wurde.",
    ),
    twice: (
        "Eine Anfrage wird zweimal ausgeführt.",
        "Was dazwischen kam, ist damit rückgängig gemacht.",
    ),
    prevents: text("Eine Regel verhindert das: {0}"),
    colon_capital: true,
    says_no: text("Hier hätte die Regel nein gesagt ({0})."),
    raft_says_no: text("Hier hätte Raft nein gesagt ({0})."),
    believed: "Raft kann nicht erkennen, dass das falsch ist.",
    proven: text(
        "Raft kann nicht erkennen, dass das falsch ist. Aber Server {0} hat zwei Nachrichten signiert, die einander widersprechen: Das ist ein Beweis.",
    ),
    is_violated: text("{0} ist verletzt"),
    leads_too: text("Auch Server {0} führt Term {1}."),
    applies_other: text("Server {0} führt einen anderen Eintrag {1} aus als die übrigen."),
    applies_again: text("Eintrag {0} führt eine Anfrage aus, die schon erledigt war."),
    stays_so: "So bleibt es bis zum Ende.",
    stands_still: "Kein Fortschritt",
    leader: "Leader",
    lacks: text("ohne Eintrag {0}"),
    other_entry: text("hat einen anderen Eintrag {0}"),
    a_vote: "eine Stimme",
    another_vote: "und noch eine",
    faults: FaultTexts {
        vote_up_to_date: fault(
            "Server {0} stimmt für einen Kandidaten, dem ein Eintrag fehlt, den er selbst hat.",
            "stimmte für weniger",
        ),
        vote_by_last_term: fault(
            "Server {0} stimmt für ein Log, das länger ist als seines, aber älter.",
            "stimmte für ein älteres Log",
        ),
        save_vote: fault(
            "Server {0} gibt seine Stimme, speichert sie aber nicht.",
            "vergaß seine Stimme",
        ),
        save_term: fault(
            "Server {0} beginnt einen neuen Term und stimmt, speichert den Term aber nicht.",
            "vergaß den Term",
        ),
        vote_after_write: fault(
            "Server {0} sendet seine Stimme, bevor sie auf der Platte ist.",
            "vergaß seine Stimme",
        ),
        one_vote: fault(
            "Server {0} hat schon gestimmt und stimmt im selben Term noch einmal.",
            "stimmte zweimal",
        ),
        vote_for_self: fault(
            "Server {0} bittet um Stimmen und hält seine eigene für andere frei.",
            "stimmte zweimal",
        ),
        keep_vote: fault(
            "Server {0} hört vom Leader und hält seine Stimme wieder für frei.",
            "stimmte zweimal",
        ),
        votes_of_this_term: fault(
            "Server {0} zählt eine Stimme, die in einem früheren Term gegeben wurde.",
            "zählte eine alte Stimme",
        ),
        count_voters_once: fault(
            "Server {0} zählt dieselbe Stimme ein zweites Mal.",
            "zählte eine Stimme doppelt",
        ),
        strict_majority: fault(
            "Server {0} gewinnt mit der Hälfte der Stimmen.",
            "gewann mit der Hälfte",
        ),
        both_majorities: fault(
            "Server {0} gewinnt ohne eine Mehrheit der alten Mitglieder.",
            "gewann ohne die alten Mitglieder",
        ),
        timer_after_grant: fault(
            "Server {0} verweigert seine Stimme und wartet trotzdem wieder von vorn.",
            "wartet wieder von vorn",
        ),
        timer_after_append: fault(
            "Server {0} hört vom Leader, und seine Geduld läuft trotzdem ab.",
            "wartet nicht auf den Leader",
        ),
        random_timeouts: fault(
            "Server {0} verliert die Geduld im selben Moment wie der andere.",
            "nicht geduldiger als der andere",
        ),
        terms_in_answers: fault(
            "Server {0} sieht in einer Antwort einen neueren Term und beachtet ihn nicht.",
            "glaubt, dass er führt",
        ),
        match_previous: fault(
            "Server {0} nimmt einen Eintrag an, obwohl der davor nicht der des Leaders ist.",
            "hat andere Einträge",
        ),
        match_first: fault(
            "Server {0} nimmt Einträge an, obwohl sein erster nicht der des Leaders ist.",
            "hat einen anderen ersten Eintrag",
        ),
        keep_matching: fault(
            "Server {0} bekommt eine alte Nachricht noch einmal und entfernt, was danach kam.",
            "entfernte einen Wert",
        ),
        remove_tail: fault(
            "Server {0} ersetzt einen falschen Eintrag und behält die falschen dahinter.",
            "behielt falsche Einträge",
        ),
        refuse_old_terms: fault(
            "Server {0} gehorcht einer Nachricht aus einem früheren Term.",
            "gehorchte einem alten Leader",
        ),
        ack_verified: fault(
            "Server {0} bestätigt Einträge, die der Leader nicht verglichen hat.",
            "bestätigte zu viel",
        ),
        match_answered: fault(
            "Server {0} hält die Antwort auf eine Nachricht auch für die auf die nächste.",
            "zählte zu viel",
        ),
        acks_of_this_term: fault(
            "Server {0} zählt eine Bestätigung aus einem früheren Term.",
            "zählte zu viel",
        ),
        forget_match: fault(
            "Server {0} zählt, was ein anderer Server hatte, als er früher führte.",
            "zählte zu viel",
        ),
        ignore_old_refusals: fault(
            "Server {0} glaubt einer Ablehnung, die überholt ist.",
            "glaubte einer alten Antwort",
        ),
        next_moves_back: fault(
            "Server {0} hört ein Nein und fragt dasselbe noch einmal.",
            "fragt immer dasselbe",
        ),
        leader_appends: fault(
            "Server {0} führt nicht und macht trotzdem einen eigenen Eintrag.",
            "schrieb eigenmächtig",
        ),
        snapshot_matches: fault(
            "Server {0} hält eine Frage nach seinem Snapshot für einen Widerspruch und entfernt Einträge.",
            "entfernte einen Wert",
        ),
        keep_unwritten: fault(
            "Server {0} kann einen Eintrag nicht speichern und nimmt ihn zurück.",
            "nahm einen Eintrag zurück",
        ),
        commit_own_term: fault(
            "Server {0} committet einen Eintrag aus einem früheren Term, weil ihn eine Mehrheit hat.",
            "committete zu früh",
        ),
        commit_majority: fault(
            "Server {0} committet einen Eintrag, den keine Mehrheit hat.",
            "committete zu früh",
        ),
        commit_verified: fault(
            "Server {0} committet weiter, als der Leader sein Log verglichen hat.",
            "committete zu viel",
        ),
        refusal_is_no_match: fault(
            "Server {0} hält eine Ablehnung für eine Bestätigung.",
            "hielt ein Nein für ein Ja",
        ),
        apply_committed: fault(
            "Server {0} führt einen Eintrag aus, der nicht committet ist.",
            "handelte zu früh",
        ),
        ack_after_write: fault(
            "Server {0} bestätigt einen Eintrag, bevor er auf seiner Platte ist.",
            "bestätigte zu früh",
        ),
        count_own_writes: fault(
            "Server {0} zählt seine eigene Kopie, bevor sie auf seiner Platte ist.",
            "zählte zu früh",
        ),
        restart_uncommitted: fault(
            "Server {0} startet und hält sein ganzes Log für committet.",
            "handelte zu früh",
        ),
        noop: fault(
            "Server {0} wird Leader und schreibt keinen eigenen Eintrag.",
            "kann nicht committen",
        ),
        damage_is_no_end: fault(
            "Server {0} findet einen beschädigten Eintrag und startet ohne ihn.",
            "verlor einen Eintrag",
        ),
        confirm_reads: fault(
            "Server {0} beantwortet eine Leseanfrage, ohne zu fragen, ob er noch führt.",
            "antwortete mit einem alten Wert",
        ),
        read_own_term: fault(
            "Server {0} nimmt eine Leseanfrage an, bevor er einen eigenen Eintrag committet hat.",
            "antwortete zu früh",
        ),
        read_majority: fault(
            "Server {0} genügt das Wort von zwei der fünf Server, dass er noch führt.",
            "antwortete mit einem alten Wert",
        ),
        lease_ends: fault(
            "Server {0} beantwortet eine Leseanfrage, obwohl seine Lease abgelaufen ist.",
            "antwortete mit einem alten Wert",
        ),
        lease_ends_with_transfer: fault(
            "Server {0} verlässt sich auf eine Lease, die mit der Übergabe endete.",
            "antwortete mit einem alten Wert",
        ),
        lease_outlives_restart: fault(
            "Server {0} ist gerade neu gestartet und stimmt gegen sein Versprechen.",
            "brach sein Versprechen",
        ),
        apply_once: fault(
            "Server {0} führt eine Anfrage aus und merkt sich nicht, dass sie erledigt ist.",
            "tat es zweimal",
        ),
        sessions_in_snapshot: fault(
            "Server {0} lässt aus seinem Snapshot weg, welche Anfragen erledigt sind.",
            "vergaß, was erledigt ist",
        ),
        step_down_is_no_failure: fault(
            "Server {0} nennt ein Schreiben fehlgeschlagen, das noch committet werden kann.",
            "sprach zu früh",
        ),
        change_in_own_term: fault(
            "Server {0} ändert die Mitglieder, bevor er einen eigenen Eintrag committet hat.",
            "änderte Mitglieder zu früh",
        ),
        one_change: fault(
            "Server {0} ändert die Mitglieder wieder, bevor die letzte Änderung committet ist.",
            "änderte Mitglieder zu früh",
        ),
        leave_committed: fault(
            "Server {0} lässt die alten Mitglieder weg, bevor eine Mehrheit von ihnen zugestimmt hat.",
            "ließ sie zu früh weg",
        ),
        latest_configuration: fault(
            "Server {0} richtet sich nach den alten Mitgliedern, obwohl die neuen in seinem Log stehen.",
            "richtet sich nach alten Mitgliedern",
        ),
        configuration_in_snapshot: fault(
            "Server {0} vergisst die Mitglieder, die in seinem Snapshot stehen sollten.",
            "vergaß die Mitglieder",
        ),
        snapshot_drops_configuration: fault(
            "Server {0} ersetzt sein Log durch einen Snapshot und behält die Mitglieder des alten.",
            "richtet sich nach alten Mitgliedern",
        ),
        newer_snapshots: fault(
            "Server {0} übernimmt einen Snapshot, der älter ist als das, was er hat.",
            "ging zurück",
        ),
        removed_campaigns: fault(
            "Server {0} wird gerade entfernt und bittet nicht um Stimmen.",
            "versucht es nicht",
        ),
    },
};

pub(in crate::words) const BREAK_IT: BreakIt = BreakIt {
    invitation: "Eine Regel wegnehmen und sehen, wozu sie gut war.",
    what_happens: "Ein kurzer Lauf ohne sie spielt ab und hält dort an, wo Schaden entsteht.",
    find: "Eine Regel finden",
    none: "Davon handelt keine Regel.",
    your_own: "Im eigenen Cluster ohne die Regel gefunden und so weit wie möglich verkleinert.",
    put_back: "Die Regel zurücklegen",
    holds: "Mit der Regel entsteht kein Schaden.",
    holds_more: "Das ist derselbe Lauf, nur gilt diesmal die Regel.",
    take_again: "Wieder wegnehmen",
    back_to_the_course: "Zurück zum Kurs",
    all_rules: "Alle Regeln",
    in_your_cluster: "Im eigenen Cluster ansehen",
    another_way: "Ein anderer Weg zum Fehler",
    searching: text("Der eigene Cluster läuft ohne die Regel, immer wieder. Bisher {0}-mal."),
    not_found: "Der eigene Cluster hat so nicht versagt, wie oft er auch lief.",
};
