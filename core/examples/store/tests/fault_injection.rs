//! Kills, pauses and replaces server processes under client load, then checks the clients' history
//! with the simulator's linearizability checker.
//!
//! The test runs for about ten seconds, or for `STORE_SECONDS` if that is set. It cannot detect a
//! missing `fsync`, because the page cache survives when a process is killed.

use std::collections::BTreeMap;
use std::hash::{BuildHasher, RandomState};
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::SeqCst;
use std::time::{Duration, Instant};
use std::{env, fs, io, process, thread};

use raftworks_check::linearizability::{
    LinearizabilitySearch, RegisterCall, RegisterOp, RegisterValue, SearchVerdict,
};
use raftworks_core::ServerId;
use store::client::Client;
use store::machine::Write;

const CLIENTS: usize = 4;

/// A timeout long enough that only a real failure exceeds it, even on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(30);

/// Number of logical clock ticks after which clients switch to new keys, to keep each key's history
/// short.
const TICKS_PER_KEY: u64 = 4000;

#[test]
fn an_empty_list_of_addresses_is_an_error() {
    let output = Command::new(env!("CARGO_BIN_EXE_store"))
        .args(["get", "x"])
        .env("STORE", " ")
        .output()
        .expect("the command runs");

    assert_eq!(output.status.code(), Some(1));
    assert_eq!(output.stderr, b"store: STORE contains no address\n");
}

#[test]
fn history_is_linearizable_under_crashes_pauses_and_replacements() {
    let seconds = env::var("STORE_SECONDS").map_or(10, |text| text.parse().expect("a number"));
    let mut cluster = Cluster::start();
    let addresses = cluster.addresses.clone();
    let clock = Clock {
        ticks: AtomicU64::new(1),
        end: Instant::now() + Duration::from_secs(seconds),
    };

    let mut history = thread::scope(|scope| {
        let client = || run_client(&addresses, &clock);
        let clients: Vec<_> = (0..CLIENTS).map(|_| scope.spawn(client)).collect();
        while clock.is_running() {
            cluster.inject_fault(&clock);
        }
        clients
            .into_iter()
            .flat_map(|client| client.join().expect("a client that ends"))
            .collect::<Vec<_>>()
    });

    // Read every key once more to check that old writes have survived.
    let keys: Vec<String> = by_key(&history).into_keys().collect();
    let mut client = Client::new(addresses, TIMEOUT);
    for key in keys {
        let invoked = clock.next();
        let op = RegisterOp::Read(parse_value(client.get(&key).expect("an answer")));
        let returned = Some(clock.next());
        history.push((
            key,
            RegisterCall {
                invoked,
                returned,
                op,
            },
        ));
    }

    let answered = history
        .iter()
        .filter(|(_, call)| call.returned.is_some())
        .count();
    println!(
        "{answered} of {} requests were answered, during {:?}",
        history.len(),
        cluster.fault_counts
    );
    for (key, calls) in by_key(&history) {
        assert_linearizable(&key, &calls);
    }
}

fn assert_linearizable(key: &str, calls: &[RegisterCall]) {
    let verdict = LinearizabilitySearch::new(calls).finish(100_000_000);
    if let SearchVerdict::NotLinearizable {
        order,
        stuck,
        value,
    } = &verdict
    {
        let last = &order[order.len().saturating_sub(10)..];
        let last: Vec<&RegisterCall> = last.iter().map(|&index| &calls[index]).collect();
        panic!(
            "{key} was {value} after {last:#?}, which does not explain {:?}",
            calls[*stuck]
        );
    }
    assert_eq!(verdict.name(), "linearizable", "the history of {key}");
}

/// A logical clock that orders invocations and responses, and the test's end time.
struct Clock {
    ticks: AtomicU64,
    end: Instant,
}

impl Clock {
    fn next(&self) -> u64 {
        self.ticks.fetch_add(1, SeqCst)
    }

    fn is_running(&self) -> bool {
        Instant::now() < self.end
    }

    /// Blocks until the clients have completed a random number of further requests.
    fn wait_for_progress(&self) {
        let start = Instant::now();
        let enough = self.ticks.load(SeqCst) + 50 + random_below(500);
        while self.is_running() && self.ticks.load(SeqCst) < enough {
            assert!(start.elapsed() < TIMEOUT, "the clients wait in vain");
            thread::sleep(Duration::from_millis(5));
        }
    }
}

type History = Vec<(String, RegisterCall)>;

fn by_key(history: &History) -> BTreeMap<String, Vec<RegisterCall>> {
    let mut keys: BTreeMap<String, Vec<RegisterCall>> = BTreeMap::new();
    for (key, call) in history {
        keys.entry(key.clone()).or_default().push(*call);
    }
    keys
}

/// Runs a client that repeatedly reads and then writes a key, and returns its history.
fn run_client(addresses: &[String], clock: &Clock) -> History {
    let mut client = Client::new(addresses.to_vec(), Duration::from_secs(3));
    let mut history = History::new();
    while clock.is_running() {
        let key = format!("{}-{}", clock.next() / TICKS_PER_KEY, random_below(3));
        // A write without a response may or may not have taken effect.
        let mut record = |invoked, answer: io::Result<RegisterOp>, otherwise| {
            let returned = answer.is_ok().then(|| clock.next());
            let op = answer.unwrap_or(otherwise);
            history.push((
                key.clone(),
                RegisterCall {
                    invoked,
                    returned,
                    op,
                },
            ));
        };

        let invoked = clock.next();
        let before = client.get(&key).map(parse_value);
        let seen = *before.as_ref().unwrap_or(&0);
        record(invoked, before.map(RegisterOp::Read), RegisterOp::Read(0));

        let invoked = clock.next();
        // The timestamp makes each written value unique.
        let new = invoked as RegisterValue;
        if random_below(2) == 0 {
            let found = client.write(Write::Set(key.clone(), text(new)));
            let op = found.map(|found| RegisterOp::CasSucceeded(parse_value(found), new));
            record(invoked, op, RegisterOp::Write(new));
        } else {
            let found = client.write(Write::Swap(key.clone(), text(seen), text(new)));
            let op = found.map(parse_value).map(|found| {
                if found == seen {
                    RegisterOp::CasSucceeded(seen, new)
                } else {
                    RegisterOp::CasFailed(seen, found)
                }
            });
            record(invoked, op, RegisterOp::CasUnknown(seen, new));
        }
    }
    history
}

fn parse_value(value: Option<String>) -> RegisterValue {
    value.map_or(0, |value| value.parse().expect("only numbers are written"))
}

fn text(value: RegisterValue) -> Option<String> {
    (value != 0).then(|| value.to_string())
}

fn random_below(below: u64) -> u64 {
    RandomState::new().hash_one(()) % below
}

/// A cluster of three server processes.
struct Cluster {
    folder: PathBuf,
    /// Server addresses, plus one spare for a replacement server.
    addresses: Vec<String>,
    servers: Vec<Member>,
    next_id: u64,
    fault_counts: BTreeMap<&'static str, u32>,
}

struct Member {
    id: ServerId,
    address: String,
    /// Command-line arguments for starting the server.
    args: Vec<String>,
    process: Child,
}

impl Cluster {
    fn start() -> Cluster {
        let folder =
            Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("store-{}", process::id()));
        fs::create_dir_all(&folder).expect("a folder for the servers");

        // Stay below the ephemeral port range, so that no outgoing connection takes a port while
        // its server is down.
        let first = 20_000 + process::id() % 10_000;
        let addresses: Vec<String> = (first..)
            .map(|port| format!("127.0.0.1:{port}"))
            .filter(|address| TcpListener::bind(address).is_ok())
            .take(4)
            .collect();

        let mut cluster = Cluster {
            folder,
            addresses,
            servers: Vec::new(),
            next_id: 1,
            fault_counts: BTreeMap::new(),
        };
        let initial_addresses = cluster.addresses[..3].to_vec();
        for address in &initial_addresses {
            cluster.add_server("start", address, &initial_addresses);
        }
        cluster
    }

    /// Starts a server with a new ID.
    fn add_server(&mut self, subcommand: &str, address: &str, addresses: &[String]) {
        let id = ServerId(self.next_id);
        self.next_id += 1;
        let mut args = vec![subcommand.to_owned(), id.to_string()];
        args.extend_from_slice(addresses);
        let process = spawn_server(&self.folder, &args);
        self.servers.push(Member {
            id,
            address: address.to_owned(),
            args,
            process,
        });
    }

    /// Injects one random fault, recovers from it, and waits for the clients to make progress.
    fn inject_fault(&mut self, clock: &Clock) {
        let index = random_below(3) as usize;
        let fault = match random_below(4) {
            0 => {
                self.kill(index);
                clock.wait_for_progress();
                self.restart(index);
                "a crash"
            }
            1 => {
                (0..3).for_each(|index| self.kill(index));
                (0..3).for_each(|index| self.restart(index));
                "a crash of all"
            }
            2 => {
                pause(&self.servers[index].process);
                "a pause"
            }
            _ => {
                self.replace(index);
                "another member"
            }
        };
        clock.wait_for_progress();
        *self.fault_counts.entry(fault).or_default() += 1;
    }

    fn kill(&mut self, index: usize) {
        let server = &mut self.servers[index].process;
        server.kill().expect("a process of ours");
        server.wait().expect("a process of ours");
    }

    fn restart(&mut self, index: usize) {
        let server = &mut self.servers[index];
        server.process = spawn_server(&self.folder, &server.args);
    }

    /// Replaces the server at `index` with a new one through membership changes.
    fn replace(&mut self, index: usize) {
        let used = |address: &&String| {
            self.servers
                .iter()
                .any(|server| server.address == **address)
        };
        let free = self
            .addresses
            .iter()
            .find(|address| !used(address))
            .expect("one more than there are servers")
            .clone();
        self.add_server("join", &free, std::slice::from_ref(&free));

        let mut client = Client::new(self.addresses.clone(), TIMEOUT);
        let new = self.servers.last().expect("the new one").id;
        client.add(new, &free).expect("a new member");
        client
            .remove(self.servers[index].id)
            .expect("a member less");

        self.kill(index);
        self.servers.swap_remove(index);
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        (0..self.servers.len()).for_each(|index| self.kill(index));
        // Keep the journals for debugging if the test failed.
        if !thread::panicking() {
            fs::remove_dir_all(&self.folder).expect("a folder of ours");
        }
    }
}

fn spawn_server(folder: &Path, args: &[String]) -> Child {
    let mut command = Command::new(env!("CARGO_BIN_EXE_store"));
    command.current_dir(folder).args(args).stdout(Stdio::null());
    // Make the server exit with the test, even if the test is killed.
    command.env("END_WITH_INPUT", "yes").stdin(Stdio::piped());
    command.spawn().expect("a server that starts")
}

/// Suspends a process long enough for another server to be elected. A separate shell resumes it, in
/// case the test is killed in the meantime.
fn pause(process: &Child) {
    let script = "kill -STOP $0; sleep 0.5; kill -CONT $0";
    let id = process.id().to_string();
    let status = Command::new("sh").args(["-c", script, &id]).status();
    assert!(status.expect("a shell").success());
}
