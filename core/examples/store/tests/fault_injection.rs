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
use std::sync::atomic::{AtomicU64, Ordering::SeqCst};
use std::time::{Duration, Instant};
use std::{env, fs, io, process, thread};

use raftworks_core::ServerId;
use raftworks_sim::check::linearizability::{Call, Search, Step, Value, Verdict};
use store::client::Client;
use store::machine::Write;

const CLIENTS: usize = 4;

/// A timeout long enough that only a real failure exceeds it, even on a busy machine.
const PATIENCE: Duration = Duration::from_secs(30);

/// Number of logical clock ticks after which clients switch to new keys, to keep each key's history
/// short.
const MOMENTS_PER_KEY: u64 = 4000;

#[test]
fn clients_cannot_tell_that_servers_are_killed() {
    let seconds = env::var("STORE_SECONDS").map_or(10, |text| text.parse().expect("a number"));
    let mut cluster = Cluster::start();
    let addresses = cluster.addresses.clone();
    let clock = Clock {
        moments: AtomicU64::new(1),
        end: Instant::now() + Duration::from_secs(seconds),
    };
    let mut history = thread::scope(|scope| {
        let client = || ask(&addresses, &clock);
        let clients: Vec<_> = (0..CLIENTS).map(|_| scope.spawn(client)).collect();
        while clock.runs() {
            cluster.suffer(&clock);
        }
        let told = clients
            .into_iter()
            .map(|client| client.join().expect("a client that ends"));
        told.flatten().collect::<Vec<_>>()
    });
    // Read every key once more to check that old writes have survived.
    let keys: Vec<String> = by_key(&history).into_keys().collect();
    let mut client = Client::new(addresses, PATIENCE);
    for key in keys {
        let invoked = clock.next();
        let step = Step::Read(number(client.get(&key).expect("an answer")));
        let returned = Some(clock.next());
        history.push((
            key,
            Call {
                invoked,
                returned,
                step,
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
        cluster.suffered
    );
    for (key, calls) in by_key(&history) {
        let verdict = Search::new(&calls).finish(100_000_000);
        if let Verdict::NotLinearizable {
            order,
            stuck,
            value,
        } = &verdict
        {
            let last = &order[order.len().saturating_sub(10)..];
            let last: Vec<&Call> = last.iter().map(|&place| &calls[place]).collect();
            panic!(
                "{key} was {value} after {last:#?}, which does not explain {:?}",
                calls[*stuck]
            );
        }
        assert_eq!(verdict.name(), "linearizable", "the history of {key}");
    }
}

/// A logical clock that orders invocations and responses, and the test's end time.
struct Clock {
    moments: AtomicU64,
    end: Instant,
}

impl Clock {
    fn next(&self) -> u64 {
        self.moments.fetch_add(1, SeqCst)
    }

    fn runs(&self) -> bool {
        Instant::now() < self.end
    }

    /// Blocks until the clients have completed a random number of further requests.
    fn go_on(&self) {
        let start = Instant::now();
        let enough = self.moments.load(SeqCst) + 50 + draw(500);
        while self.runs() && self.moments.load(SeqCst) < enough {
            assert!(start.elapsed() < PATIENCE, "the clients wait in vain");
            thread::sleep(Duration::from_millis(5));
        }
    }
}

type History = Vec<(String, Call)>;

fn by_key(history: &History) -> BTreeMap<String, Vec<Call>> {
    let mut keys: BTreeMap<String, Vec<Call>> = BTreeMap::new();
    for (key, call) in history {
        keys.entry(key.clone()).or_default().push(*call);
    }
    keys
}

/// Runs a client that repeatedly reads and then writes a key, and returns its history.
fn ask(addresses: &[String], clock: &Clock) -> History {
    let mut client = Client::new(addresses.to_vec(), Duration::from_secs(3));
    let mut history = History::new();
    while clock.runs() {
        let key = format!("{}-{}", clock.next() / MOMENTS_PER_KEY, draw(3));
        // A write without a response may or may not have taken effect.
        let mut tell = |invoked, answer: io::Result<Step>, otherwise| {
            let returned = answer.is_ok().then(|| clock.next());
            let step = answer.unwrap_or(otherwise);
            history.push((
                key.clone(),
                Call {
                    invoked,
                    returned,
                    step,
                },
            ));
        };
        let invoked = clock.next();
        let before = client.get(&key).map(number);
        let seen = *before.as_ref().unwrap_or(&0);
        tell(invoked, before.map(Step::Read), Step::Read(0));

        let invoked = clock.next();
        // The timestamp makes each written value unique.
        let new = invoked as Value;
        if draw(2) == 0 {
            let found = client.write(Write::Set(key.clone(), text(new)));
            let step = found.map(|found| Step::Swapped(number(found), new));
            tell(invoked, step, Step::Write(new));
        } else {
            let found = client.write(Write::Swap(key.clone(), text(seen), text(new)));
            let step = found.map(number).map(|found| {
                if found == seen {
                    Step::Swapped(seen, new)
                } else {
                    Step::Kept(seen, found)
                }
            });
            tell(invoked, step, Step::MaybeSwapped(seen, new));
        }
    }
    history
}

fn number(value: Option<String>) -> Value {
    value.map_or(0, |value| value.parse().expect("only numbers are written"))
}

fn text(value: Value) -> Option<String> {
    (value != 0).then(|| value.to_string())
}

fn draw(below: u64) -> u64 {
    RandomState::new().hash_one(()) % below
}

/// A cluster of three server processes.
struct Cluster {
    folder: PathBuf,
    /// Server addresses, plus one spare for a replacement server.
    addresses: Vec<String>,
    servers: Vec<Member>,
    next: u64,
    suffered: BTreeMap<&'static str, u32>,
}

struct Member {
    id: ServerId,
    address: String,
    /// Command-line arguments for starting the server.
    words: Vec<String>,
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
        let addresses = (first..).map(|port| format!("127.0.0.1:{port}"));
        let free = addresses.filter(|address| TcpListener::bind(address).is_ok());
        let addresses: Vec<String> = free.take(4).collect();
        let mut cluster = Cluster {
            folder,
            addresses,
            servers: Vec::new(),
            next: 1,
            suffered: BTreeMap::new(),
        };
        let founders = cluster.addresses[..3].to_vec();
        for address in &founders {
            cluster.begin("start", address, &founders);
        }
        cluster
    }

    /// Starts a server with a new ID.
    fn begin(&mut self, how: &str, address: &str, addresses: &[String]) {
        let id = ServerId(self.next);
        self.next += 1;
        let mut words = vec![how.to_owned(), id.to_string()];
        words.extend_from_slice(addresses);
        let process = run(&self.folder, &words);
        self.servers.push(Member {
            id,
            address: address.to_owned(),
            words,
            process,
        });
    }

    /// Injects one random fault, recovers from it, and waits for the clients to make progress.
    fn suffer(&mut self, clock: &Clock) {
        let place = draw(3) as usize;
        let what = match draw(4) {
            0 => {
                self.kill(place);
                clock.go_on();
                self.restart(place);
                "a crash"
            }
            1 => {
                (0..3).for_each(|place| self.kill(place));
                (0..3).for_each(|place| self.restart(place));
                "a crash of all"
            }
            2 => {
                pause(&self.servers[place].process);
                "a pause"
            }
            _ => {
                self.replace(place);
                "another member"
            }
        };
        clock.go_on();
        *self.suffered.entry(what).or_default() += 1;
    }

    fn kill(&mut self, place: usize) {
        let server = &mut self.servers[place].process;
        server.kill().expect("a process of ours");
        server.wait().expect("a process of ours");
    }

    fn restart(&mut self, place: usize) {
        let server = &mut self.servers[place];
        server.process = run(&self.folder, &server.words);
    }

    /// Replaces the server at `index` with a new one through membership changes.
    fn replace(&mut self, place: usize) {
        let used = |address: &&String| {
            self.servers
                .iter()
                .any(|server| server.address == **address)
        };
        let free = self.addresses.iter().find(|address| !used(address));
        let free = free.expect("one more than there are servers").clone();
        self.begin("join", &free, std::slice::from_ref(&free));
        let mut client = Client::new(self.addresses.clone(), PATIENCE);
        let new = self.servers.last().expect("the new one").id;
        client.add(new, &free).expect("a new member");
        client
            .remove(self.servers[place].id)
            .expect("a member less");
        self.kill(place);
        self.servers.swap_remove(place);
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        (0..self.servers.len()).for_each(|place| self.kill(place));
        // Keep the journals for debugging if the test failed.
        if !thread::panicking() {
            fs::remove_dir_all(&self.folder).expect("a folder of ours");
        }
    }
}

fn run(folder: &Path, words: &[String]) -> Child {
    let mut command = Command::new(env!("CARGO_BIN_EXE_store"));
    command
        .current_dir(folder)
        .args(words)
        .stdout(Stdio::null());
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
