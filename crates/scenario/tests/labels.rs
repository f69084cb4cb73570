//! Tests the help for lines that use the servers' labels.

use raftworks_scenario::{Expected, Scenario, SyntaxElement, warnings};

/// Returns `lines` in a scenario whose servers have `labels`, which are defined last.
fn labeled(labels: &[&str], lines: &str) -> String {
    let mut text = vec![lines.to_owned(), format!("servers {}", labels.len())];
    for (label, server) in labels.iter().zip(1..) {
        text.push(format!("server {server} label \"{label}\""));
    }
    text.join("\n")
}

/// Returns the message about `action`, which is the same in a file and for a typed action.
fn refusal(labels: &[&str], action: &str) -> String {
    let text = labeled(labels, &format!("at 1s {action}"));
    let in_file = Scenario::parse(&text).expect_err(action);
    assert_eq!(Scenario::check(&text)[0], in_file);

    let scenario = Scenario::parse(&labeled(labels, "")).unwrap();
    let typed = scenario.parse_actions(action).expect_err(action);
    assert_eq!(typed.message(), in_file.message());
    typed.message()
}

#[test]
fn a_server_that_is_added_later_can_have_a_label() {
    for steps in ["at 1s add server", "at 1s event 9 add server", ""] {
        let scenario = Scenario::parse(&format!("server 6 label \"Oslo\"\n{steps}")).expect(steps);
        let printed = Scenario::parse(&scenario.to_string()).unwrap();
        let [(server, label)] = &printed.server_labels[..] else {
            panic!("{printed}");
        };
        assert_eq!((server.0, &**label), (6, "Oslo"));
    }
    Scenario::parse("server 6 campaign off\nat 1s add server").expect_err("only a label can wait");
}

#[test]
fn a_label_in_any_spelling_is_told_its_number() {
    for (label, typed) in [
        ("Virginia", "Virginia"),
        ("Virginia", "virginia"),
        ("Virginia", "\"Virginia\""),
        ("Virginia", "'VIRGINIA'"),
        ("infra0", "infra0"),
        ("São Paulo", "SÃO PAULO"),
        ("New York", "new york"),
        ("New York", "“New York”"),
        ("kafka-broker-01", "kafka-broker-01"),
        ("10.0.0.12", "10.0.0.12"),
        ("db 2", "db 2"),
        ("db:2379", "db:2379"),
        ("db#2", "db#2"),
        ("東京", "東京"),
        ("Server C", "Server C"),
        ("A", "a"),
        ("0", "0"),
        ("S0", "S0"),
        ("DB", "DB"),
    ] {
        assert_eq!(
            refusal(&["db", "10.0.0.1", label], &format!("crash {typed}")),
            format!(
                "expected a server's number, found “{typed}”; that is the label of server 3, so \
                 write “3”"
            )
        );
    }
}

#[test]
fn a_label_is_told_its_number_wherever_a_server_can_stand() {
    for label in ["Virginia", "infra2", "node 7"] {
        for line in [
            "at 1s crash 1 @",
            "at 1s crash @, 1",
            "at 1s cut @->1",
            "at 1s partition 1 2|@",
            "at 1s write x=1 to @",
            "at 1s transfer @",
            "when leader by @ heal",
            "at 1s say \"Hello\" outline @",
            "server @ campaign off",
            "link 1 <-> @ loss 5%",
            "members 1 @",
            "log @: 1 1",
            "expect leader @ by 2s",
        ] {
            let text = labeled(&["a", "b", label], &line.replace('@', label));
            let [error] = &Scenario::check(&text)[..] else {
                panic!("{:?} in {text}", Scenario::check(&text));
            };
            assert!(error.message().ends_with("write “3”"), "{error} in {text}");
            assert_eq!(error.column as usize, line.find('@').unwrap() + 1, "{text}");
        }
    }
}

#[test]
fn a_shared_label_is_told_all_its_numbers() {
    let message = refusal(&["east", "west", "east"], "isolate east");
    assert!(message.contains("the label of servers 1, 3,"), "{message}");
}

#[test]
fn other_errors_do_not_mention_a_label() {
    for line in [
        "at 1s crash db-2",
        "at 1s db",
        "seed db",
        "at 1s say db",
        "members 1 1",
    ] {
        let error = Scenario::parse(&labeled(&["db", "1", "c"], line)).expect_err(line);
        assert!(!error.message().contains("label"), "{error}");
    }
}

#[test]
fn an_article_is_not_taken_for_a_label() {
    let scenario = Scenario::parse(&labeled(&["A", "B", "C"], "")).unwrap();
    scenario.parse_actions("crash a follower").unwrap();
    assert!(refusal(&["A", "B", "C"], "cut a -> 2").ends_with("write “1”"));
}

#[test]
fn a_number_that_is_another_servers_label_is_pointed_out() {
    for (labels, typed) in [
        (["S0", "S1", "S2"], "S1"),
        (["S0", "S1", "S2"], "s1"),
        (["Server 0", "Server 1", "Server 2"], "server 1"),
    ] {
        let text = labeled(&labels, &format!("at 1s crash {typed}"));
        let scenario = Scenario::parse(&text).unwrap();
        assert_eq!(scenario.steps[0].to_string(), "at 1s crash 1");

        let found: Vec<String> = warnings(&text).iter().map(ToString::to_string).collect();
        let expected = format!(
            "line 1, column 13: in a line, “{typed}” means server 1, but it is the label of server \
             2, so write only the number that you mean"
        );
        assert_eq!(found, [expected]);

        let action = format!("cut 3 -> {typed}");
        let error = scenario.parse_actions(&action).expect_err(&action);
        let expected = Expected::Element(SyntaxElement::UnambiguousNumber);
        assert_eq!(error.expected, expected);
    }
}

#[test]
fn a_number_that_cannot_mislead_is_accepted() {
    for (labels, action) in [
        (["S0", "S1", "S2"], "crash 1"),
        (["S0", "S1", "S2"], "crash S3"),
        (["S0", "S1", "S2"], "write owner=S1"),
        (["S1", "S2", "S3"], "crash S1"),
        (["0", "1", "2"], "crash 1"),
    ] {
        let text = labeled(&labels, &format!("at 1s {action}"));
        assert_eq!(warnings(&text), [], "{text}");
        let scenario = Scenario::parse(&text).unwrap();
        scenario.parse_actions(action).expect(action);
    }
}
