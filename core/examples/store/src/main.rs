//! Command-line interface for running the store's servers and sending requests to them.

use std::path::PathBuf;
use std::time::Duration;
use std::{env, io, process, thread};

use raftworks_core::{Configuration, Members, Position, ServerId};
use store::client::Client;
use store::disk::Disk;
use store::machine::Write;
use store::server;

const USAGE: &str = "\
store start ID ADDRESS...   Start server ID of a new cluster with these addresses
store join ID ADDRESS       Start a server that will be added to a running cluster
store add ID ADDRESS        Add a server to the cluster
store remove ID             Remove a server from the cluster
store alone ID ADDRESS...   Recover from the permanent loss of a majority: make the stopped server
                            ID the only member, then start it and add new servers. Entries that
                            only the other servers had are lost
store get KEY               Read a key
store set KEY [VALUE]       Write a key, or remove it if no value is given
store swap KEY OLD NEW      Write NEW if the current value is OLD

To restart a server, run the same command again. Its persistent state is in the directory
server-ID. If that directory is lost, never reuse the ID. Clients connect to the addresses in
the environment variable STORE, or else to ports 7001, 7002 and 7003 on localhost.";

const DEFAULT_ADDRESSES: &str = "127.0.0.1:7001 127.0.0.1:7002 127.0.0.1:7003";

/// Time for which a request is retried, which is long enough for several elections.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);

fn main() {
    if let Err(error) = run_command() {
        eprintln!("store: {error}");
        process::exit(1);
    }
}

fn run_command() -> io::Result<()> {
    let args: Vec<String> = env::args().skip(1).collect();
    let args: Vec<&str> = args.iter().map(String::as_str).collect();
    match args[..] {
        ["start", id, ref addresses @ ..] if !addresses.is_empty() => {
            let id = parse_id(id)?;
            let members = initial_members(addresses)?;
            match members.address(id).cloned() {
                Some(address) => serve(id, &address, members.into()),
                None => Err(io::Error::other(
                    "the ID must be a position in the list of addresses, starting at 1",
                )),
            }
        }
        ["alone", id, ref addresses @ ..] if !addresses.is_empty() => {
            force_single_member(parse_id(id)?, initial_members(addresses)?)
        }
        ["join", id, address] => serve(parse_id(id)?, address, Configuration::joining()),
        ["add", id, address] => client()?.add(parse_id(id)?, address),
        ["remove", id] => client()?.remove(parse_id(id)?),
        ["get", key] => client()?.get(key).map(print),
        ["set", key] => write(Write::Set(key.into(), None)),
        ["set", key, value] => write(Write::Set(key.into(), Some(value.into()))),
        ["swap", key, old, new] => {
            write(Write::Swap(key.into(), Some(old.into()), Some(new.into())))
        }
        _ => {
            eprintln!("{USAGE}");
            process::exit(2);
        }
    }
}

/// Builds the cluster's initial members from their addresses, with IDs starting at 1.
fn initial_members(addresses: &[&str]) -> io::Result<Members> {
    let ids = (1..=addresses.len() as u64).map(ServerId);
    let mut members = Members::new(ids.clone().collect()).map_err(io::Error::other)?;
    for (id, &address) in ids.zip(addresses) {
        members = members.with_address(id, address.into());
    }
    Ok(members)
}

/// Forces a configuration in which server `id` is the only member. The server must be stopped.
fn force_single_member(id: ServerId, initial_members: Members) -> io::Result<()> {
    let folder = folder(id);
    let no_data_error =
        || io::Error::other(format!("{} contains no server data", folder.display()));
    if !folder.is_dir() {
        return Err(no_data_error());
    }
    let (mut disk, saved) = Disk::open(&folder)?;
    if saved.last() == Position::default() {
        return Err(no_data_error());
    }

    let alone = Members::new(vec![id]).map_err(io::Error::other)?;
    let (write, entry) = saved
        .force_members(&initial_members.into(), alone)
        .map_err(io::Error::other)?;
    disk.write(write, vec![entry])?;
    disk.sync().map(drop)
}

fn serve(id: ServerId, address: &str, initial_configuration: Configuration) -> io::Result<()> {
    if env::var_os("END_WITH_INPUT").is_some() {
        // Exit when stdin closes, so that the server cannot outlive a parent process such as the
        // test.
        thread::spawn(|| {
            let _ = io::copy(&mut io::stdin(), &mut io::sink());
            process::exit(0);
        });
    }
    server::run(id, address, initial_configuration, &folder(id))
}

fn folder(id: ServerId) -> PathBuf {
    PathBuf::from(format!("server-{id}"))
}

fn client() -> io::Result<Client> {
    let addresses = env::var("STORE").unwrap_or_else(|_| DEFAULT_ADDRESSES.to_owned());
    let servers: Vec<String> = addresses.split_whitespace().map(str::to_owned).collect();
    if servers.is_empty() {
        return Err(io::Error::other("STORE contains no address"));
    }
    Ok(Client::new(servers, REQUEST_TIMEOUT))
}

fn write(write: Write) -> io::Result<()> {
    client()?
        .write(write)
        .map(|before| println!("was {}", display_value(before)))
}

fn print(value: Option<String>) {
    println!("{}", display_value(value));
}

fn display_value(value: Option<String>) -> String {
    value.unwrap_or_else(|| "nothing".to_owned())
}

fn parse_id(id: &str) -> io::Result<ServerId> {
    id.parse().map(ServerId).map_err(io::Error::other)
}
