//! Plays seeds of the swarm until something fails, and says how long that took:
//! `watch FIRST-SEED SECONDS`. It is built with a copy of the core that has mistakes in
//! it, and so small that this takes little time.

use std::panic::catch_unwind;
use std::process::ExitCode;

use cpu_time::ProcessTime;
use raftworks_sim::Profile;
use raftworks_sim::shrink::Target;
use raftworks_sim::swarm;

fn main() -> ExitCode {
    let words: Vec<String> = std::env::args().skip(1).collect();
    let numbers: Vec<u64> = words.iter().filter_map(|word| word.parse().ok()).collect();
    let &[first, seconds] = &numbers[..] else {
        eprintln!("usage: fuzzer FIRST-SEED SECONDS");
        return ExitCode::from(2);
    };
    std::panic::set_hook(Box::new(|_| {}));
    let begin = ProcessTime::now();
    for seed in first.. {
        let outcome = catch_unwind(|| swarm::run(seed, &Profile::default()));
        let found = match &outcome {
            Ok(outcome) => Target::reached_in(outcome).map(Target::name),
            Err(_) => Some("a panic"),
        };
        let spent = begin.elapsed().as_secs_f64();
        if let Some(name) = found {
            println!("{seed} {spent:.2} {name}");
            return ExitCode::SUCCESS;
        }
        if spent >= seconds as f64 {
            break;
        }
    }
    ExitCode::SUCCESS
}
