//! Tests that the results of an earlier version are combined only with those of an unchanged search.

use std::fs;
use std::process::Output;

use serde_json::Value;

use crate::common::{
    assert_stderr_contains, assert_stdout_contains, file, json, json_lines, raftworks, temp_path,
    unused_path, words,
};

/// A search, as the arguments before and after those that select its seeds and its result file.
struct Search<'a> {
    options: &'a [&'a str],
    program: &'a [&'a str],
}

impl Search<'_> {
    fn run(&self, options: &str, results: &str) -> Output {
        let command = ["fuzz", "--json-lines", results];
        raftworks(&[&command, self.options, &words(options), self.program].concat())
    }

    /// Returns the path of the results for `seeds`.
    fn results(&self, seeds: &str) -> String {
        let path = unused_path(&format!("{seeds}.jsonl"));
        self.run(&format!("--seeds {seeds}"), &path);
        path
    }

    /// Returns the path of the results for `seeds`, with the engine and the fields of the records in
    /// `fixtures/0.1.0/`.
    fn earlier_results(&self, seeds: &str) -> String {
        let root = env!("CARGO_MANIFEST_DIR");
        let fixture = &json_lines(&format!("{root}/../../fixtures/0.1.0/passed.jsonl"))[0];

        let mut record = json_lines(&self.results(seeds)).remove(0);
        let fields = record.as_object_mut().unwrap();
        fields.retain(|name, _| fixture.get(name).is_some());
        record["engine"] = fixture["engine"].clone();
        file(
            &format!("earlier-{seeds}"),
            format!("{record}\n").as_bytes(),
        )
    }

    /// Checks that earlier results merge only with each other, and returns that summary.
    fn assert_changed(&self) -> Value {
        let [first, second] = ["0..1", "1..2"].map(|seeds| self.earlier_results(seeds));
        let current = self.results("2..3");
        let stored = fs::read(&first).unwrap();

        let resumed = self.run("--seeds 0..3 --resume", &first);
        assert_stderr_contains(&resumed, "name a new file after --json-lines");
        assert_eq!(fs::read(&first).unwrap(), stored);

        let merged = raftworks(&["merge", &second, &current]);
        assert_stderr_contains(&merged, "merge each search on its own");
        for output in [resumed, merged, raftworks(&["merge", &current, &second])] {
            assert_eq!(output.status.code(), Some(2));
            assert_stderr_contains(&output, "another version of Raftworks");
        }

        let summary = json(&["merge", &first, &second, "--json"]);
        assert_eq!(summary["seeds"], 2);
        summary
    }
}

#[test]
fn earlier_results_of_a_file_claim_no_count_of_skipped_faults() {
    let scenario = file("a.raft", b"servers 3\nuntil 1s\nat 1ms crash leader\n");
    let search = Search {
        options: &[&scenario],
        program: &[],
    };

    let summary = search.assert_changed();
    assert_eq!(summary.get("skipped_faults"), Some(&Value::Null));

    let merged = raftworks(&["merge", &search.earlier_results("0..1")]);
    assert_stderr_contains(&merged, "did not check for skipped faults");
}

#[test]
fn earlier_results_of_random_scenarios_count_toward_a_waiver() {
    let search = Search {
        options: &["--property", "liveness"],
        program: &[],
    };
    let is_waived = |seed: u64| {
        let results = search.results(&format!("{seed}..{}", seed + 1));
        json_lines(&results)[0]["excused"] == 1
    };
    let waived = (0..100)
        .find(|&seed| is_waived(seed) && !is_waived(seed + 1))
        .expect("a seed whose settings do not guarantee recovery");
    let [one, next, both] =
        [(0, 1), (1, 2), (0, 2)].map(|(from, to)| format!("{}..{}", waived + from, waived + to));

    for results in [search.results(&one), search.earlier_results(&one)] {
        assert_stdout_contains(
            &raftworks(&["merge", &results]),
            "INCONCLUSIVE: 1 seed, no failures; liveness waived in every run\n",
        );
    }

    for seeds in [one, next] {
        let earlier = search.earlier_results(&seeds);
        let resumed = search.run(&format!("--seeds {both} --resume"), &earlier);
        assert_stdout_contains(&resumed, "recovery waived in 1 of 2 runs");
        assert_stdout_contains(&resumed, "PASSED: 2 seeds, no failures\n");
    }
}

mod python {
    use raftworks_fuzz::external::SEARCH_FINGERPRINT;

    use super::*;
    use crate::common::python::{example, install};

    #[test]
    #[ignore = "needs Python"]
    fn earlier_results_of_a_program_merge_only_with_each_other() {
        install(&example(&[]));
        let program = ["--", "python3", "-S", &temp_path("raft.py")];
        let scenario = file("a.raft", b"servers 3\nuntil 500ms\n");

        for options in [&[][..], &[scenario.as_str()]] {
            let search = Search {
                options,
                program: &program,
            };
            assert_eq!(search.assert_changed()["verdict"], "passed");

            let record = &json_lines(&search.results("0..1"))[0];
            assert!(
                record["engine"]
                    .as_str()
                    .unwrap()
                    .ends_with(SEARCH_FINGERPRINT)
            );
        }
    }
}
