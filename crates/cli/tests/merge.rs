//! Tests `raftworks merge` with many failing results.

use crate::common::{
    assert_stderr_contains, file, json, json_lines, raftworks, temp_path, unused_path, words,
};

#[test]
fn the_order_of_the_lines_does_not_matter() {
    let scenario = b"servers 1\nuntil 10ms\nexpect leader by 1ms\nexpect leader by 2ms\n";
    let scenario = file("failing.raft", scenario);
    let results = temp_path("results.jsonl");
    let fuzz = |options| {
        let command = [
            "fuzz",
            &scenario,
            "--json-lines",
            &unused_path("results.jsonl"),
        ];
        raftworks(&[&command[..], &words(options)].concat());
        json_lines(&results)
    };

    let records = fuzz("--seeds 0..60 --chunk 2");
    let sorted = json(&["merge", "--json", &results]);
    let failures: Vec<_> = records
        .iter()
        .flat_map(|record| record["failures"].as_array().unwrap().clone())
        .collect();
    assert!(failures.len() >= 60);
    assert_eq!(sorted["failures"].as_array(), Some(&failures));

    // Seven has no factor in common with 30, so each line occurs once.
    let shuffled: Vec<String> = (0..30)
        .map(|line| records[(line * 7 + 29) % 30].to_string())
        .collect();
    let shuffled = file("shuffled.jsonl", shuffled.join("\n").as_bytes());
    assert_eq!(json(&["merge", "--json", &shuffled]), sorted);

    for options in ["--seeds 10..11", "--seeds 11..12", "--seeds 59..70"] {
        fuzz(options);
        assert_stderr_contains(&raftworks(&["merge", &shuffled, &results]), "overlap");
        assert_stderr_contains(&raftworks(&["merge", &results, &shuffled]), "overlap");
    }
}
