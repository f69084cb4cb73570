//! Tests `check-trace` on fresh logs of a real etcd cluster and of raft-rs.
//!
//! `cargo xtask campaign --only logs` runs these tests. They need etcd 3.4 on the path, or else in
//! the environment variable `ETCD`.

#![cfg(unix)]

use std::collections::BTreeMap;
use std::fs::{self, OpenOptions};
use std::io::{Read as _, Write as _};
use std::net::{TcpListener, TcpStream};
use std::process::{Child, Command};
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use crate::common::{raftworks, stdout, temp_path};
use crate::trace_logs::{Logs, assert_robust, leaders};

#[test]
#[ignore = "needs etcd"]
fn etcd_json_logs() {
    check_etcd(&["--logger=zap", "--log-outputs=stderr", "--pre-vote"]);
}

#[test]
#[ignore = "needs etcd"]
fn etcd_text_logs() {
    // Text is the default up to etcd 3.4, and no longer exists in later versions.
    check_etcd(&[]);
}

#[test]
#[ignore = "builds the raft-rs adapter"]
fn raft_rs_logs() {
    let manifest = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../adapters/raft-rs/Cargo.toml"
    );
    for seed in 0..50 {
        let folder = temp_path(&seed.to_string());
        let mut example = Command::new(std::env::var("CARGO").unwrap_or("cargo".to_owned()));
        example.args(["run", "--manifest-path", manifest, "--example", "logs"]);
        let output = example.args([&folder, &seed.to_string()]).output();
        let output = output.expect("cargo runs");
        assert!(output.status.success(), "seed {seed}: {output:?}");
        for format in ["text", "json"] {
            let logs = Logs::read((1..=3).map(|id| format!("{folder}/{format}/{id}.log")));
            let found = leaders(&logs).into_iter();
            let found = found.map(|(term, id)| format!("term {term}: server {id}\n"));
            assert_eq!(
                found.collect::<Vec<_>>().concat(),
                stdout(&output),
                "seed {seed}"
            );
            assert_robust(&logs, 20);
        }
    }
}

/// Kills, restarts and pauses leaders, changes the membership, and checks the logs.
fn check_etcd(flags: &'static [&'static str]) {
    let mut cluster = Cluster::start(flags);
    for _ in 0..3 {
        let killed = cluster.await_leader();
        cluster.kill(killed);
        cluster.await_leader();
        cluster.launch(killed);
        let paused = cluster.await_leader();
        cluster.signal(paused, "-STOP");
        cluster.await_leader();
        cluster.signal(paused, "-CONT");
    }
    cluster.add_member();
    cluster.remove_leader();
    cluster.await_leader();
    let (reported, paths) = (cluster.leaders.clone(), cluster.log_paths());
    drop(cluster);

    let mut arguments = vec!["check-trace"];
    arguments.extend(paths.iter().map(String::as_str));
    let output = raftworks(&arguments);
    println!("{}", stdout(&output));
    assert!(output.status.success(), "{output:?}");
    let logs = Logs::read(paths);
    let found = leaders(&logs);
    assert!(reported.len() >= 8, "{reported:?}");
    for leader in reported {
        assert!(found.contains(&leader), "{leader:?} is not in {found:?}");
    }
    assert_robust(&logs, 200);
}

struct Cluster {
    flags: &'static [&'static str],
    members: Vec<Member>,
    /// The leader of each term, according to etcd's status API.
    leaders: BTreeMap<u64, String>,
}

struct Member {
    peer_url: String,
    client_address: String,
    process: Option<Child>,
    is_paused: bool,
}

impl Member {
    fn new() -> Member {
        let listeners = [(); 2].map(|()| TcpListener::bind("127.0.0.1:0").expect("a free port"));
        let [peer, client] = listeners.map(|listener| listener.local_addr().expect("an address"));
        Member {
            peer_url: format!("http://{peer}"),
            client_address: client.to_string(),
            process: None,
            is_paused: false,
        }
    }

    /// Calls etcd's HTTP gateway. Returns `None` unless the call succeeds in time.
    fn call(&self, method: &str, request: &Value) -> Option<Value> {
        self.process.as_ref().filter(|_| !self.is_paused)?;
        let mut stream = TcpStream::connect(&self.client_address).ok()?;
        stream.set_read_timeout(Some(Duration::from_secs(2))).ok()?;
        let (body, mut response) = (request.to_string(), String::new());
        let head = format!(
            "POST /v3beta/{method} HTTP/1.0\r\nContent-Length: {}",
            body.len()
        );
        write!(stream, "{head}\r\n\r\n{body}").ok()?;
        stream.read_to_string(&mut response).ok()?;
        let (head, body) = response.split_once("\r\n\r\n")?;
        serde_json::from_str(body)
            .ok()
            .filter(|_| head.contains(" 200 "))
    }

    /// Returns the member's term and ID if it is the leader and can commit a write.
    fn leadership(&self) -> Option<(u64, u64)> {
        let status = self.call("maintenance/status", &json!({}))?;
        let number = |value: &Value| value.as_str()?.parse::<u64>().ok();
        let id = number(&status["leader"])
            .filter(|_| status["leader"] == status["header"]["member_id"])?;
        self.call("kv/put", &json!({ "key": "eA==", "value": "MQ==" }))?;
        Some((number(&status["raftTerm"])?, id))
    }
}

impl Cluster {
    fn start(flags: &'static [&'static str]) -> Cluster {
        fs::remove_dir_all(temp_path("")).expect("the folder exists");
        let mut cluster = Cluster {
            flags,
            members: (0..3).map(|_| Member::new()).collect(),
            leaders: BTreeMap::new(),
        };
        (0..3).for_each(|index| cluster.launch(index));
        cluster
    }

    fn log_paths(&self) -> Vec<String> {
        let numbers = 1..=self.members.len();
        numbers
            .map(|number| temp_path(&format!("m{number}.log")))
            .collect()
    }

    fn launch(&mut self, index: usize) {
        let peers = self.members.iter().zip(1..);
        let peers: Vec<String> = peers
            .map(|(member, n)| format!("m{n}={}", member.peer_url))
            .collect();
        let (member, name) = (&self.members[index], format!("m{}", index + 1));
        let client_url = format!("http://{}", member.client_address);
        let state = if index < 3 { "new" } else { "existing" };
        let path = &self.log_paths()[index];
        let log = OpenOptions::new().create(true).append(true).open(path);
        let process = Command::new(std::env::var("ETCD").unwrap_or("etcd".to_owned()))
            .env_remove("ETCD")
            .args(["--name", &name, "--data-dir", &temp_path(&name)])
            .args(["--listen-peer-urls", &member.peer_url])
            .args(["--initial-advertise-peer-urls", &member.peer_url])
            .args(["--listen-client-urls", &client_url])
            .args(["--advertise-client-urls", &client_url])
            .args(["--initial-cluster", &peers.join(",")])
            .args(["--initial-cluster-state", state])
            .args(["--heartbeat-interval=50", "--election-timeout=500"])
            .args(["--strict-reconfig-check=false", "--snapshot-count=10"])
            .args(self.flags)
            .stderr(log.expect("a log file"))
            .spawn();
        self.members[index].process = Some(process.expect("etcd is installed"));
    }

    fn kill(&mut self, index: usize) {
        if let Some(mut process) = self.members[index].process.take() {
            let _ = process.kill();
            let _ = process.wait();
        }
    }

    fn signal(&mut self, index: usize, signal: &str) {
        let member = &mut self.members[index];
        let pid = member.process.as_ref().expect("it runs").id();
        let script = format!("kill {signal} {pid}");
        let status = Command::new("sh").args(["-c", &script]).status();
        assert!(status.expect("a shell").success());
        member.is_paused = signal == "-STOP";
    }

    /// Waits until all running members respond and one leads them. Returns its index.
    fn await_leader(&mut self) -> usize {
        let (index, (term, id)) = wait_for("a leader", || {
            let mut running = self
                .members
                .iter()
                .filter(|member| member.process.is_some() && !member.is_paused);
            let read = json!({ "key": "eA==" });
            running.try_for_each(|member| member.call("kv/range", &read).map(drop))?;
            let mut members = self.members.iter().enumerate();
            members.find_map(|(index, member)| Some((index, member.leadership()?)))
        });
        self.leaders.insert(term, format!("{id:x}"));
        index
    }

    fn add_member(&mut self) {
        let (leader, member) = (self.await_leader(), Member::new());
        let request = json!({ "peerURLs": [member.peer_url] });
        let response = self.members[leader].call("cluster/member/add", &request);
        response.expect("the member is added");
        self.members.push(member);
        self.launch(self.members.len() - 1);
    }

    fn remove_leader(&mut self) {
        let leader = self.await_leader();
        let (_, id) = self.members[leader].leadership().expect("it still leads");
        let request = json!({ "ID": id.to_string() });
        // The leader may stop before it responds.
        self.members[leader].call("cluster/member/remove", &request);
        let process = self.members[leader].process.as_mut().expect("it runs");
        wait_for("the removed member to exit", || process.try_wait().ok()?);
        self.kill(leader);
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        (0..self.members.len()).for_each(|index| self.kill(index));
    }
}

fn wait_for<T>(what: &str, mut poll: impl FnMut() -> Option<T>) -> T {
    let deadline = Instant::now() + Duration::from_secs(60);
    loop {
        if let Some(result) = poll() {
            return result;
        }
        assert!(Instant::now() < deadline, "timed out waiting for {what}");
        std::thread::sleep(Duration::from_millis(100));
    }
}
