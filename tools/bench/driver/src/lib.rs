//! A minimal application that uses `raftworks-core`. `cargo xtask size` compiles it to WebAssembly
//! to measure the library's code size.
//!
//! It connects three servers through a message queue and exercises each of their operations, so
//! that the linker cannot discard them.

use std::cell::RefCell;
use std::collections::VecDeque;

use raftworks_core::{
    Change, Config, Configuration, Leave, Members, Message, Output, ReadKind, Saved, Server,
    ServerId, Time,
};

struct Cluster {
    servers: Vec<Server<Vec<u8>>>,
    queue: VecDeque<Message<Vec<u8>>>,
    checksum: u64,
}

thread_local! {
    static CLUSTER: RefCell<Cluster> = RefCell::new(start());
}

fn start() -> Cluster {
    let voters: Vec<ServerId> = (1..=3).map(ServerId).collect();
    let server = |&id: &ServerId| {
        let configuration = Configuration::new(voters.clone()).ok()?;
        Server::new(
            Config::recommended(id),
            configuration,
            Saved::default(),
            id.0,
            Time(0),
        )
        .ok()
    };

    Cluster {
        servers: voters.iter().filter_map(server).collect(),
        queue: VecDeque::new(),
        checksum: 0,
    }
}

/// Performs an operation on one server and delivers all resulting messages. Returns a checksum of
/// the outputs, which keeps them from being optimized away.
#[unsafe(no_mangle)]
pub extern "C" fn step(operation: u32, server: u32, value: u64) -> u64 {
    CLUSTER.with_borrow_mut(|cluster| {
        let now = Time(value);
        if let Some(server) = cluster.servers.get_mut(server as usize) {
            cluster.checksum += u64::from(perform(server, operation, now, value));
        }
        deliver_all(cluster, now);
        cluster.checksum
    })
}

/// Calls one method of the server, and returns whether it succeeded.
///
/// The numbers of the operations are arbitrary. They only keep the compiler from knowing which
/// method is called.
fn perform(server: &mut Server<Vec<u8>>, operation: u32, now: Time, value: u64) -> bool {
    let other = ServerId(value % 5 + 1);
    let voters = Members::new(vec![ServerId(1), ServerId(2), other]);
    let change = match operation % 4 {
        0 => Change::AddLearner(other),
        1 => Change::Remove(other),
        2 => Change::AddVoter(other),
        _ => match voters {
            Ok(members) => Change::Replace {
                members,
                leave: Leave::Automatic,
            },
            Err(_) => Change::Leave,
        },
    };

    match operation {
        0 => {
            server.advance(now);
            true
        }
        1 => server.propose(now, value.to_le_bytes().to_vec()).is_ok(),
        2 => server.read(now, ReadKind::Index).is_ok(),
        3 => server.read(now, ReadKind::Lease).is_ok(),
        4 => server.transfer_leadership(now, other).is_ok(),
        5 => server.snapshot_taken(server.last_applied(), value).is_ok(),
        6 => server.readmit(other),
        _ => server.change_configuration(now, change).is_ok(),
    }
}

fn deliver_all(cluster: &mut Cluster, now: Time) {
    loop {
        for server in &mut cluster.servers {
            while let Some(output) = server.poll() {
                match output {
                    Output::Write(write) => {
                        cluster.checksum += u64::from(server.written(now, write.id).is_ok())
                    }
                    Output::Send(message) => cluster.queue.push_back(message),
                    Output::SendSnapshot {
                        message,
                        size_bytes,
                        ..
                    } => {
                        let chunk = vec![0; size_bytes as usize];
                        cluster.queue.push_back(message.with_data(chunk));
                    }
                    Output::Apply { first, last } => {
                        cluster.checksum += server.log().range(first, last).count() as u64;
                    }
                    Output::Read { index, .. } => cluster.checksum += index.0,
                    Output::ReadRefused { .. } | Output::Restore(_) => cluster.checksum += 1,
                }
            }
        }

        let Some(message) = cluster.queue.pop_front() else {
            return;
        };
        let to = message.to.0 as usize;
        if let Some(server) = cluster.servers.get_mut(to.saturating_sub(1)) {
            cluster.checksum += u64::from(server.receive(now, message).is_ok());
        }
    }
}
