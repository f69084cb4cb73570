//! Checks the answers of the fault tolerance lab against formulas and against the simulator.

use raftworks_sim::Selector;
use raftworks_view::i18n::join;

use super::form;
use crate::{ids, run_of};

#[test]
fn the_headline_counts_the_failures_that_leave_a_majority() {
    for (query, headline) in [
        ("", "The cluster tolerates 2 server failures."),
        ("voters=1,2,3,4", "The cluster tolerates 1 server failure."),
        ("voters=1,2", "The cluster tolerates no server failure."),
        (
            "voters=1,2,3,4,5,6,7&down=4",
            "With S4 down, the cluster tolerates 2 more failures.",
        ),
        (
            "down=4",
            "With S4 down, the cluster tolerates 1 more failure.",
        ),
        (
            "down=4,5",
            "With S4 and S5 down, the cluster keeps running, but tolerates no further failure.",
        ),
        (
            "down=3,4,5",
            "With S3, S4 and S5 down, the cluster has no quorum.",
        ),
    ] {
        assert_eq!(form().answer(&format!("sites=&{query}")).headline, headline);
    }
}

#[test]
fn the_headline_names_a_single_point_of_failure() {
    for (query, ending) in [
        ("sites=1,2|3,4|5", "Losing any one site leaves a quorum."),
        ("sites=9", "2 server failures."),
        (
            "sites=1,2,3|4,5",
            "2 server failures. Losing site A stops it.",
        ),
        ("down=5", "Losing site A or B stops it."),
        ("down=3,4,5", "has no quorum."),
    ] {
        let headline = form().answer(query).headline;
        assert!(headline.ends_with(ending), "{headline}");
    }
}

#[test]
fn the_larger_of_two_sites_is_a_single_point_of_failure() {
    let answer = form().answer("voters=1,2,3&sites=1,2|3|4");

    // The first site must be up, with both of its servers, or with one of them and the third.
    let percent = 100.0 * 0.999 * (0.99 * 0.99 + 2.0 * 0.99 * 0.01 * 0.999 * 0.99);
    let hours_per_year = 8_766.0;
    let hours = (1.0 - percent / 100.0) * hours_per_year;
    let availability =
        format!("Availability is {percent:.4}%, which is {hours:.1} h of downtime per year.");
    assert!(answer.details[0].starts_with("With two sites"));
    assert_eq!(answer.details[1..], [availability]);

    assert_eq!(
        answer.tables[0].rows,
        [["Site A", "1", "No quorum"], ["Site B", "2", "0"]]
    );
    assert_eq!(
        answer.tables[1].rows,
        [
            ["1", "0", "3.7 days"],
            ["3", "1", "2.6 h"],
            ["4", "1", "5.2 h"],
            ["5", "2", "5 min"],
            ["7", "3", "11 s"]
        ]
    );
}

#[test]
fn a_dead_voter_is_removed_first() {
    // Two servers must be up until the end, which they are 0.99² of the time.
    assert_eq!(
        form().answer("voters=1,2,3&sites=&down=3&to=1,2,4").tables[0].rows,
        [
            ["1. Remove S3", "0", "98.0100%"],
            ["2. Add S4 as a learner", "0", "98.0100%"],
            ["3. Promote S4 to voter", "1", "99.9702%"],
        ]
    );

    let growth = form().answer("voters=1,2,3&to=1,2,3,4,5");
    assert_eq!(growth.tables[0].rows[2][0], "3. Add S5 as a learner");

    let stuck = form().answer("voters=1,2,3&down=3&to=2,3");
    assert_eq!(
        stuck.details[2],
        "There is no membership plan: the new voters could not commit entries."
    );
}

#[test]
fn the_scenario_for_explore_completes_the_plan() {
    for (query, target) in [
        ("voters=1,2,3&down=3&to=1,2,4", ids([1, 2, 4])),
        ("voters=1,2,3&to=4,5,6", ids(4..=6)),
        ("down=1,5&to=2,6,7", ids([2, 6, 7])),
        ("to=1", ids([1])),
    ] {
        let text = explore_text(query);
        let run = run_of(&text, 4_000_000);

        let leader = run
            .world()
            .host(run.world().leader().expect(&text))
            .unwrap();
        assert_eq!(
            leader.node().configuration().members().unwrap().voters(),
            target,
            "{text}"
        );
    }
}

fn explore_text(query: &str) -> String {
    let question = form().question(query).unwrap();
    question.scenario().unwrap().to_string()
}

#[test]
fn the_scenario_for_explore_labels_each_server_with_its_site() {
    // S4 is at no site, and S9 is not part of the cluster.
    let run = run_of(&explore_text("voters=1,2,3,4&sites=3,1|9|2"), 0);
    let mut labels: Vec<(u64, &str)> = Vec::new();
    for (id, label) in &run.scenario().server_labels {
        labels.push((id.0, label));
    }
    labels.sort_unstable();
    assert_eq!(labels, [(1, "Site A"), (2, "Site C"), (3, "Site A")]);
}

#[test]
fn the_scenario_for_explore_fails_the_leaders_site_after_the_first_election() {
    for (query, failed, recovers) in [
        ("", ids([1, 2]), true),
        ("down=3,4", ids([3, 4]), true),
        ("down=5", ids([5]), true),
        ("sites=1,2|3,4,5", ids(3..=5), false),
        ("voters=1,2,3&sites=7,8,9,1|2,3", ids([2, 3]), false),
        ("down=1,2,3,4,5", ids(1..=5), false),
    ] {
        let text = explore_text(query);
        let before = run_of(&text, 100_000);
        assert_eq!(before.world().resolve(&Selector::Down), [], "{text}");
        assert!(failed.contains(&before.world().leader().unwrap()), "{text}");

        let after = run_of(&text, 4_000_000);
        assert_eq!(after.world().resolve(&Selector::Down), failed, "{text}");
        assert_eq!(after.world().leader().is_some(), recovers, "{text}");
    }
}

#[test]
fn the_scenario_for_explore_fails_nothing_without_sites_or_during_a_plan() {
    for query in ["sites=", "to=1,2,3"] {
        let run = run_of(&explore_text(query), 4_000_000);
        assert_eq!(run.world().resolve(&Selector::Down), [], "{query}");
        assert!(run.world().leader().is_some(), "{query}");
    }
}

#[test]
fn the_advice_about_two_sites_holds_for_every_layout() {
    // Each of up to six voters is at one of three sites, or at none.
    for count in 1..=6 {
        for layout in 0..4_u64.pow(count) {
            let sites = [0, 1, 2].map(|site| {
                let at_site = |id: &u32| layout / 4_u64.pow(id - 1) % 4 == site;
                (1..=count).filter(at_site).collect::<Vec<u32>>()
            });
            let voters = join(1..=count, ",");
            let groups = join(sites.iter().map(|site| join(site, ",")), "|");
            let answer = form().answer(&format!("voters={voters}&sites={groups}"));

            let sizes = sites.map(|site| site.len() as u32);
            let is_placed = sizes.iter().sum::<u32>() == count;
            let used = sizes.iter().filter(|&&size| size > 0).count();
            let has_advice = answer.details[0].starts_with("With two sites");
            assert_eq!(has_advice, is_placed && used == 2, "{groups}");

            let survives_any_site = !answer.headline.contains("stops it");
            assert_eq!(survives_any_site, sizes.iter().all(|size| 2 * size < count));
            assert!(!(has_advice && survives_any_site), "{groups}");
        }
    }
}

#[test]
fn sizes_in_place_of_sites_get_the_text_that_was_meant() {
    for (voters, sites, meant) in [
        ("1,2,3,4,5", "3|2", "1,2,3 | 4,5"),
        ("1,2,3,4,5", "3,2", "1,2,3 | 4,5"),
        ("1,2,3,4,5", "5", "1,2,3,4,5"),
        ("1,2,3,4,5", "2,2,1", "1,2 | 3,4 | 5"),
        ("1,2,3,4,5", "2+2+1", "1,2 | 3,4 | 5"),
        ("1,2,3,4,5", "2+|+2+|+1", "1,2 | 3,4 | 5"),
        ("1,2,3,4,5", "3|3", "1,2,3 | 4,5,6"),
        ("2,4,6", "1|1|1", "2 | 4 | 6"),
    ] {
        let query = format!("voters={voters}&sites={sites}");
        let message = match form().question(&query) {
            Ok(question) => question.answer(&[]).details.remove(0),
            Err(error) => error.message + ".",
        };
        let advice = format!("server IDs, not counts: for sites of those sizes, write {meant}.");
        assert!(message.ends_with(&advice), "{query}: {message}");

        let corrected = form().answer(&format!("voters={voters}&sites={meant}"));
        assert!(
            !corrected.details.concat().contains("not counts"),
            "{meant}"
        );
    }
}

#[test]
fn sites_that_are_valid_as_server_ids_keep_their_answer() {
    let answer = form().answer("sites=3|2");
    assert_eq!(answer.picture, form().answer("sites=S3|S2").picture);
    assert!(answer.details[0].starts_with("No site has S1, S4 and S5. "));

    for query in [
        "voters=1,2,3&sites=1|2|3",
        "sites=S3|S2",
        "sites=1,2|3",
        "sites=1,2",
        "sites=|",
        "sites=",
    ] {
        let details = form().answer(query).details.concat();
        assert!(!details.contains("not counts"), "{query}: {details}");
    }
}
