//! A minimal cluster: three threads that communicate over channels and keep their state in
//! memory. Run it with `cargo run --package raftworks-core --example smallest`

use std::error::Error;
use std::hash::{BuildHasher, RandomState};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::thread;
use std::time::{Duration, Instant};

use raftworks_core::{Config, Configuration, Message, Output, Saved, Server, ServerId, Time};

/// An input to a server thread.
enum Input {
    Message(Message<Vec<u8>>),
    Command(Vec<u8>),
}

/// A notification from a server thread to the main thread.
enum Event {
    Elected(ServerId),
    Applied(ServerId, Vec<u8>),
}

fn main() -> Result<(), Box<dyn Error>> {
    let ids = [1, 2, 3].map(ServerId);
    let (network, mailboxes): (Vec<_>, Vec<_>) = ids.iter().map(|_| channel()).unzip();
    let (notify, events) = channel();

    for (id, mailbox) in ids.into_iter().zip(mailboxes) {
        let network = network.clone();
        let notify = notify.clone();
        thread::spawn(move || serve(id, &mailbox, &network, &notify).expect("server failed"));
    }

    let mut applied = 0;
    while applied < ids.len() {
        match events.recv_timeout(Duration::from_secs(10))? {
            Event::Elected(leader) => {
                println!("server {leader} is the leader");
                network[leader.0 as usize - 1].send(Input::Command(b"x=7".to_vec()))?;
            }
            Event::Applied(id, command) => {
                println!("server {id} applied {}", String::from_utf8_lossy(&command));
                applied += 1;
            }
        }
    }
    Ok(())
}

/// Runs one server. IDs start at 1, so `network[n - 1]` reaches server `n`.
fn serve(
    id: ServerId,
    mailbox: &Receiver<Input>,
    network: &[Sender<Input>],
    notify: &Sender<Event>,
) -> Result<(), Box<dyn Error>> {
    let start = Instant::now();
    let now = || Time(start.elapsed().as_micros() as u64);
    let voters = Configuration::new((1..=network.len() as u64).map(ServerId).collect())?;
    let config = Config::recommended(id);
    // Every start of a server needs a new seed.
    let seed = RandomState::new().hash_one(id);
    let mut server: Server<Vec<u8>> = Server::new(config, voters, Saved::default(), seed, now())?;

    let mut was_leader = false;
    loop {
        // Every server in this cluster is a voter, so it always has a deadline.
        let deadline = server.deadline().unwrap_or_default();
        let timeout = Duration::from_micros(deadline.0.saturating_sub(now().0));
        match mailbox.recv_timeout(timeout) {
            Ok(Input::Message(message)) => server.receive(now(), message)?,
            // A command takes effect only if `poll` later returns it in an `Apply`.
            Ok(Input::Command(command)) => {
                if let Err(refusal) = server.propose(now(), command) {
                    eprintln!("server {id} refused a command: {refusal}");
                }
            }
            Err(RecvTimeoutError::Timeout) => {}
            Err(RecvTimeoutError::Disconnected) => return Ok(()),
        }

        // Advance on every iteration so that a busy mailbox cannot starve the timers.
        server.advance(now());
        while let Some(output) = server.poll() {
            match output {
                // This example has no disk, so writes complete immediately. A real server
                // must persist the data before it calls `written`.
                Output::Write(write) => server.written(now(), write.id)?,
                Output::Send(message) => {
                    let to = &network[message.to.0 as usize - 1];
                    // Ignore send errors: Raft tolerates message loss.
                    let _ = to.send(Input::Message(message));
                }
                Output::Apply { first, last } => {
                    for entry in server.log().range(first, last) {
                        if let Some(command) = entry.command() {
                            notify.send(Event::Applied(id, command.clone()))?;
                        }
                    }
                }
                // This example does not use snapshots or reads.
                _ => {}
            }
        }

        if server.is_leader() && !was_leader {
            notify.send(Event::Elected(id))?;
        }
        was_leader = server.is_leader();
    }
}
