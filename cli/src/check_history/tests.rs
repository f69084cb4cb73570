//! Compares the verdicts and conflicts for random histories with those of a brute-force search.

use std::fmt::Write as _;

use super::conflict::{Verdict, check};
use super::history::{History, Semantics};
use super::{edn, events};

/// A linear congruential generator.
struct Rng(u64);

impl Rng {
    fn below(&mut self, bound: usize) -> usize {
        self.0 = self
            .0
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1);
        (self.0 >> 33) as usize % bound
    }

    fn pick<'a>(&mut self, choices: &[&'a str]) -> &'a str {
        choices[self.below(choices.len())]
    }
}

/// An operation as the reference checker sees it. It shares no code with the command.
#[derive(Clone, Debug)]
struct Op {
    function: &'static str,
    /// The value that a read returned or that a compare-and-set expects.
    observed: String,
    new: &'static str,
    /// The type of the completion, or an empty string if there is none.
    outcome: &'static str,
    invoked: usize,
    completed: usize,
}

impl Op {
    fn event(&self, process: usize, kind: &str) -> String {
        let Op { observed, new, .. } = self;
        let value = match self.function {
            "get" => format!("{observed:?}"),
            "cas" => format!("[{observed:?} {new:?}]"),
            _ => format!("{new:?}"),
        };
        let function = self.function;
        format!("{{:process {process} :type :{kind} :f :{function} :value {value}}}\n")
    }

    fn apply(&self, value: &str) -> Option<String> {
        let matches = value == self.observed;
        match (self.function, self.outcome) {
            ("cas", "fail") => (!matches).then(|| value.to_owned()),
            ("get", _) => matches.then(|| value.to_owned()),
            ("cas", _) => matches.then(|| self.new.to_owned()),
            ("put", _) => Some(self.new.to_owned()),
            _ => Some(format!("{value}{}", self.new)),
        }
    }
}

/// Simulates three clients of a register that sometimes misbehaves.
fn generate(rng: &mut Rng, initial: &str) -> (String, Vec<Op>) {
    let functions = ["get", "get", "put", "cas", "append", "append"];
    let functions = &functions[..4 + 2 * rng.below(2)];
    let (mut text, mut ops) = (String::new(), Vec::<Op>::new());
    let mut states = vec![initial.to_owned()];
    let mut pending = [None; 3];
    for time in 0..6 + rng.below(12) {
        let process = rng.below(3);
        let Some(index) = pending[process].take() else {
            pending[process] = Some(ops.len());
            ops.push(Op {
                function: rng.pick(functions),
                observed: states[states.len() - 1 - rng.below(states.len().min(3))].clone(),
                new: rng.pick(&["a", "b", "c", "ab", "\"", ""]),
                outcome: "",
                invoked: time,
                completed: usize::MAX,
            });
            let op = &ops[ops.len() - 1];
            states.extend(op.apply(&states[states.len() - 1]));
            text += &op.event(process, "invoke");
            continue;
        };
        let op = &mut ops[index];
        op.outcome = rng.pick(&["ok", "ok", "ok", "ok", "fail", "info"]);
        if op.outcome != "info" {
            op.completed = time;
        }
        text += &op.event(process, op.outcome);
    }
    (text, ops)
}

/// Tries every order of every subset of `ops` that includes the required ones.
fn brute_force(ops: &[(&Op, bool)], value: &str) -> bool {
    let can_be_next = |op: &Op| {
        let mut others = ops.iter();
        others.all(|(other, required)| !required || other.completed > op.invoked)
    };
    let try_next = |(index, &(op, _)): (usize, &(&Op, bool))| {
        let mut rest = ops.to_vec();
        rest.remove(index);
        rest.retain(|(other, _)| other.completed > op.invoked);
        can_be_next(op) && op.apply(value).is_some_and(|new| brute_force(&rest, &new))
    };
    ops.iter().all(|(_, required)| !required) || ops.iter().enumerate().any(try_next)
}

fn verdict(text: &str, initial: &str, strict_cas: bool, max_steps: u64) -> Verdict {
    let (_, events) = events::read(text).expect(text).expect(text);
    let semantics = Semantics {
        initial,
        strict_cas,
    };
    check(
        &History::new(&events, semantics).expect(text).keys[0],
        max_steps,
    )
}

#[test]
fn verdicts_and_conflicts_agree_with_brute_force() {
    let mut rng = Rng(1);
    let (mut conflict_sizes, mut not_minimal) = ([0; 4], 0);
    for _ in 0..10_000 {
        let (initial, strict_cas) = (rng.pick(&["", "a"]), rng.below(2) == 0);
        let (text, ops) = generate(&mut rng, initial);
        let is_explained = |is_required: &dyn Fn(usize) -> bool| {
            let counts = |op: &Op| op.outcome != "fail" || strict_cas && op.function == "cas";
            let ops = ops.iter().enumerate().filter(|(_, op)| counts(op));
            let ops = ops.map(|(index, op)| (op, op.completed != usize::MAX && is_required(index)));
            brute_force(&ops.collect::<Vec<_>>(), initial)
        };
        let context = format!("initial {initial:?}, strict {strict_cas}\n{text}");
        for max_steps in [1_000_000, rng.below(60) as u64] {
            let is_ample = max_steps > 60;
            match verdict(&text, &format!("{initial:?}"), strict_cas, max_steps) {
                Verdict::Unknown => assert!(!is_ample, "{context}"),
                Verdict::Linearizable => assert!(is_explained(&|_| true), "{context}"),
                Verdict::Conflict(set) => {
                    assert!(!is_explained(&|it| set.contains(&it)), "{set:?} {context}");
                    let is_spare =
                        |&spare: &usize| !is_explained(&|it| it != spare && set.contains(&it));
                    not_minimal += usize::from(is_ample && set.iter().any(is_spare));
                    conflict_sizes[set.len().min(3)] += usize::from(is_ample);
                }
            }
        }
    }
    let [empty, one, two, more] = conflict_sizes;
    assert!(
        empty == 0 && one > 100 && two > 100 && more > 0,
        "{conflict_sizes:?}"
    );
    assert!(one + two + more < 7_000, "{conflict_sizes:?}");
    assert!(not_minimal * 20 < one + two + more, "{not_minimal}");
}

#[test]
fn a_lost_append_among_many_concurrent_ones_is_found_in_few_steps() {
    let history = |lost: usize| {
        let mut text = String::new();
        for kind in ["invoke", "ok"] {
            for process in 0..60 {
                let _ = writeln!(text, "{process} :{kind} :append \"<{process}>\"");
            }
        }
        let kept = (0..60).rev().filter(|&process| process != lost);
        let value = kept
            .map(|it| format!("<{it}>"))
            .collect::<Vec<_>>()
            .concat();
        text + &format!("0 :invoke :get nil\n0 :ok :get \"{value}\"\n")
    };
    let verdict = |lost| verdict(&history(lost), "nil", false, 200_000);
    assert_eq!(verdict(usize::MAX), Verdict::Linearizable);
    assert_eq!(verdict(17), Verdict::Conflict(vec![17, 60]));
}

#[test]
fn a_stale_read_after_many_concurrent_appends_is_narrowed_down() {
    let (mut text, mut value) = (String::new(), String::new());
    for round in 0..50 {
        let stale = value.clone();
        for kind in ["invoke", "ok"] {
            for process in 0..20 {
                let _ = writeln!(text, "{process} :{kind} :append \"<{round} {process}>\"");
            }
        }
        for process in 0..20 {
            let _ = write!(value, "<{round} {process}>");
        }
        let found = if round == 40 { &stale } else { &value };
        let _ = writeln!(text, "0 :invoke :get nil\n0 :ok :get \"{found}\"");
    }
    let read = 41 * 21 - 1;
    let conflict = Verdict::Conflict(vec![read - 1, read]);
    assert_eq!(verdict(&text, "nil", false, 1_000_000), conflict);
}

#[test]
fn equal_values_have_the_same_canonical_form() {
    for (text, canonical) in [
        ("+7N", "7"),
        ("(1, #_ 2 [3])", "[1 [3]]"),
        ("{:b 1 :a #{2 1}}", "{:a #{1 2} :b 1}"),
        ("#my.Record{:a ##NaN} ; comment", "{:a ##NaN}"),
        (r#""\u0041\"\\\n""#, r#""A\"\\\n""#),
        (r#"[\] #"\d" #'a/b]"#, r#"[\] "\\d" 'a/b]"#),
    ] {
        assert_eq!(edn::parse_value(text).as_deref(), Ok(canonical));
    }
}

#[test]
fn damaged_histories_never_panic() {
    let mut rng = Rng(2);
    let pieces = [
        "#", "#_", "\\", "\\u", "\"", "[", "]", "{", "}", "é", ";", " ", "\n", ":key",
    ];
    let plain = "INFO - 0\t:invoke\t:cas\t[1 [2 3]]\nINFO - 0\t:fail\t:cas\t[1 [2 3]]\t:é\n";
    for _ in 0..5_000 {
        let mut text = rng.pick(&[plain, &generate(&mut Rng(3), "").0]).to_owned();
        for _ in 0..=rng.below(3) {
            let (start, piece) = (rng.below(text.len()), rng.pick(&pieces));
            let end = start + rng.below(4);
            if text.get(start..end).is_some() {
                text.replace_range(start..end, piece);
            }
        }
        let semantics = Semantics {
            initial: "nil",
            strict_cas: true,
        };
        let history = events::read(&text)
            .and_then(|events| History::new(&events.map(|it| it.1).unwrap_or_default(), semantics));
        match history {
            Ok(history) => history.keys.iter().for_each(|key| drop(check(key, 1_000))),
            Err(error) => assert!(text.is_char_boundary(error.offset), "{text}"),
        }
    }
}
