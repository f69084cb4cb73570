//! Causes incidents in real clusters on this host, and checks the reports on their logs.
//!
//! `cargo xtask campaign --only logs` runs these tests. They need `etcd` and `nomad` on the path.

#![cfg(unix)]

use std::fs::{self, OpenOptions};
use std::io::{Read as _, Write as _};
use std::net::{TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Child, Command};
use std::thread::sleep;
use std::time::{Duration, Instant};

use raftworks_diagnose::incident::FindingKind;
use serde_json::{Value, json};

use crate::common::{Logs, findings, has_violation, leaders};

#[derive(Clone, Copy, PartialEq, Debug)]
enum Program {
    Etcd,
    Nomad,
    NomadJson,
}

#[derive(Clone, Copy, Debug)]
enum Incident {
    LeaderCrash,
    LeaderStall,
    QuorumLoss,
    RestartLoop,
    PlannedStop,
}

#[test]
#[ignore = "needs etcd"]
fn etcd() {
    check_all(Program::Etcd);
}

#[test]
#[ignore = "needs nomad"]
fn nomad_text() {
    check_all(Program::Nomad);
}

#[test]
#[ignore = "needs nomad"]
fn nomad_json() {
    check_all(Program::NomadJson);
}

#[test]
#[ignore = "builds the raft-rs adapter"]
fn raft_rs() {
    let manifest = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../adapters/raft-rs/Cargo.toml"
    );
    for seed in 0..50 {
        let folder = empty_folder(&format!("raft-rs-{seed}"));
        let mut example = Command::new(std::env::var("CARGO").unwrap_or("cargo".to_owned()));
        example.args(["run", "--manifest-path", manifest, "--example", "logs"]);
        let output = example
            .arg(&folder)
            .arg(seed.to_string())
            .output()
            .expect("cargo runs");
        assert!(output.status.success(), "seed {seed}: {output:?}");
        for format in ["text", "json"] {
            let report = Logs::read(&folder.join(format)).report();
            let line = |(id, term): (String, Option<u64>)| {
                format!("term {}: server {id}\n", term.unwrap_or(0))
            };
            let found: String = leaders(&report).into_iter().map(line).collect();
            assert_eq!(
                found,
                String::from_utf8_lossy(&output.stdout),
                "seed {seed}"
            );
            assert!(!has_violation(&report), "seed {seed}:\n{report}");
        }
    }
}

fn check_all(program: Program) {
    use Incident::{LeaderCrash, LeaderStall, PlannedStop, QuorumLoss, RestartLoop};
    for incident in [
        LeaderCrash,
        LeaderStall,
        QuorumLoss,
        RestartLoop,
        PlannedStop,
    ] {
        let mut cluster =
            Cluster::start(program, empty_folder(&format!("{program:?}-{incident:?}")));
        let mut expected = cluster.cause(incident);
        // Only etcd logs its own stall, and only if it sends a heartbeat before it learns of the
        // new term.
        expected.retain(|&(kind, index)| {
            let log = fs::read_to_string(cluster.folder.join(format!("m{}.log", index + 1)));
            kind != FindingKind::Stalled || log.expect("a log").contains("heartbeat on time")
        });
        let report = Logs::read(&cluster.folder).report();
        println!("=== {program:?}, {incident:?}\n{report}");
        let mut found = findings(&report);
        // Whether the others log enough errors about the faulty member depends on their timers.
        found.retain(|(kind, _)| {
            !matches!(
                (incident, kind),
                (QuorumLoss, FindingKind::Refused) | (LeaderStall, FindingKind::NoAnswer)
            )
        });
        found.sort();
        expected.sort();
        let named = |(kind, index): (FindingKind, usize)| (kind, vec![format!("m{}", index + 1)]);
        assert_eq!(found, expected.into_iter().map(named).collect::<Vec<_>>());
        for leader in &cluster.leaders {
            assert!(leaders(&report).contains(leader), "{leader:?}");
        }
    }
}

fn empty_folder(name: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR"))
        .join("incidents")
        .join(name);
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(&folder).expect("a folder");
    folder
}

struct Cluster {
    program: Program,
    folder: PathBuf,
    members: Vec<Member>,
    /// The leaders and terms that the program's API has reported.
    leaders: Vec<(String, Option<u64>)>,
}

struct Member {
    /// The ports for clients, for Raft, and for Nomad's gossip.
    ports: [u16; 3],
    process: Option<Child>,
}

impl Cluster {
    fn start(program: Program, folder: PathBuf) -> Cluster {
        let listeners = [(); 3]
            .map(|()| [(); 3].map(|()| TcpListener::bind("127.0.0.1:0").expect("a free port")));
        let member = |listeners: [TcpListener; 3]| Member {
            ports: listeners.map(|listener| listener.local_addr().expect("an address").port()),
            process: None,
        };
        let members = listeners.map(member).into();
        let mut cluster = Cluster {
            program,
            folder,
            members,
            leaders: Vec::new(),
        };
        (0..3).for_each(|index| cluster.launch(index));
        cluster
    }

    /// Causes the incident, and returns the findings that it must have, each with its member.
    fn cause(&mut self, incident: Incident) -> Vec<(FindingKind, usize)> {
        let pause = |seconds| sleep(Duration::from_secs(seconds));
        self.await_leader();
        pause(8);
        let leader = self.await_leader();
        let (first, second) = ((leader + 1) % 3, (leader + 2) % 3);
        let findings = match incident {
            Incident::LeaderCrash => {
                self.stop(leader, "KILL");
                pause(8);
                self.launch(leader);
                vec![(FindingKind::Restart, leader)]
            }
            Incident::LeaderStall => {
                self.signal(leader, "STOP");
                pause(12);
                self.signal(leader, "CONT");
                vec![(FindingKind::Stalled, leader)]
            }
            Incident::QuorumLoss => {
                self.stop(first, "KILL");
                self.stop(second, "KILL");
                pause(15);
                return vec![(FindingKind::NoQuorum, leader)];
            }
            Incident::RestartLoop => {
                for _ in 0..3 {
                    self.stop(first, "KILL");
                    self.launch(first);
                    pause(4);
                }
                vec![(FindingKind::Restart, first)]
            }
            Incident::PlannedStop => {
                self.stop(leader, "TERM");
                pause(4);
                self.launch(leader);
                Vec::new()
            }
        };
        pause(5);
        self.await_leader();
        findings
    }

    fn launch(&mut self, index: usize) {
        let name = format!("m{}", index + 1);
        let mut command = match self.program {
            Program::Etcd => self.etcd(index, &name),
            Program::Nomad | Program::NomadJson => self.nomad(index, &name),
        };
        let path = self.folder.join(format!("{name}.log"));
        let log = || {
            OpenOptions::new()
                .create(true)
                .append(true)
                .open(&path)
                .expect("a log file")
        };
        let process = command
            .current_dir(&self.folder)
            .stdout(log())
            .stderr(log())
            .spawn();
        self.members[index].process = Some(process.expect("the program is on the path"));
    }

    fn etcd(&self, index: usize, name: &str) -> Command {
        let url = |index: usize, port: usize| {
            format!("http://127.0.0.1:{}", self.members[index].ports[port])
        };
        let peers = [0, 1, 2].map(|index| format!("m{}={}", index + 1, url(index, 1)));
        let mut command = Command::new("etcd");
        command
            .args(["--name", name, "--initial-cluster", &peers.join(",")])
            .args([
                "--listen-peer-urls",
                &url(index, 1),
                "--initial-advertise-peer-urls",
                &url(index, 1),
            ])
            .args([
                "--listen-client-urls",
                &url(index, 0),
                "--advertise-client-urls",
                &url(index, 0),
            ]);
        command
    }

    fn nomad(&self, index: usize, name: &str) -> Command {
        let [http, rpc, serf] = self.members[index].ports;
        let peers = self
            .members
            .iter()
            .map(|member| format!("127.0.0.1:{}", member.ports[2]));
        let settings = json!({
            "name": name,
            "data_dir": self.folder.join(name),
            "bind_addr": "127.0.0.1",
            "ports": { "http": http, "rpc": rpc, "serf": serf },
            "advertise": { "http": "127.0.0.1", "rpc": "127.0.0.1", "serf": "127.0.0.1" },
            "log_json": self.program == Program::NomadJson,
            "disable_update_check": true,
            "consul": { "auto_advertise": false, "server_auto_join": false, "client_auto_join": false },
            "autopilot": { "cleanup_dead_servers": false },
            "server": {
                "enabled": true,
                "bootstrap_expect": 3,
                "num_schedulers": 1,
                "server_join": { "retry_join": peers.collect::<Vec<_>>(), "retry_interval": "1s" },
            },
        });
        let path = self.folder.join(format!("{name}.json"));
        fs::write(&path, settings.to_string()).expect("a file");
        let mut command = Command::new("nomad");
        command.args(["agent", "-config"]).arg(path);
        command
    }

    fn signal(&self, index: usize, signal: &str) {
        if let Some(process) = &self.members[index].process {
            let script = format!("kill -{signal} {}", process.id());
            Command::new("sh")
                .args(["-c", &script])
                .status()
                .expect("a shell");
        }
    }

    fn stop(&mut self, index: usize, signal: &str) {
        self.signal(index, signal);
        if let Some(mut process) = self.members[index].process.take() {
            let _ = process.wait();
        }
    }

    /// Waits until a member reports that it leads, and returns its index.
    fn await_leader(&mut self) -> usize {
        let deadline = Instant::now() + Duration::from_secs(60);
        loop {
            if let Some((index, term)) =
                (0..3).find_map(|index| Some((index, self.led_term(index)?)))
            {
                self.leaders.push((format!("m{}", index + 1), Some(term)));
                return index;
            }
            assert!(Instant::now() < deadline, "there is no leader");
            sleep(Duration::from_millis(100));
        }
    }

    fn led_term(&self, index: usize) -> Option<u64> {
        let request = match self.program {
            Program::Etcd => "POST /v3/maintenance/status HTTP/1.0\r\nContent-Length: 2\r\n\r\n{}",
            Program::Nomad | Program::NomadJson => "GET /v1/agent/self HTTP/1.0\r\n\r\n",
        };
        let mut stream = TcpStream::connect(("127.0.0.1", self.members[index].ports[0])).ok()?;
        stream.set_read_timeout(Some(Duration::from_secs(2))).ok()?;
        stream.write_all(request.as_bytes()).ok()?;
        let mut response = String::new();
        stream.read_to_string(&mut response).ok()?;
        let status: Value = serde_json::from_str(response.split_once("\r\n\r\n")?.1).ok()?;
        let raft = &status["stats"]["raft"];
        let term = match self.program {
            Program::Etcd if status["leader"] == status["header"]["member_id"] => {
                &status["raftTerm"]
            }
            _ if raft["state"] == "Leader" => &raft["term"],
            _ => return None,
        };
        term.as_str()?.parse().ok()
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        (0..3).for_each(|index| self.stop(index, "KILL"));
    }
}
