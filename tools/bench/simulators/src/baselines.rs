//! Runs a heartbeat workload on two other simulators, madsim and turmoil, so that their speed can
//! be compared with that of Raftworks. One node sends heartbeats, and the other nodes reply. The
//! messages contain only dummy bytes.

use std::cell::Cell;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::rc::Rc;
use std::time::Duration;

use crate::heartbeats::{HEARTBEAT_INTERVAL, MAX_LATENCY, MIN_LATENCY, NODES};

/// Size of a Raft heartbeat.
const MESSAGE_BYTES: usize = 48;

/// Runs the workload for the simulated duration and returns the number of messages delivered.
#[cfg(madsim)]
pub fn madsim(simulated: Duration) -> u64 {
    use std::sync::Arc;
    use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

    use madsim::net::Endpoint;
    use madsim::runtime::Runtime;

    const TAG: u64 = 1;

    let address = |node: usize| SocketAddr::from(([10, 0, 0, node as u8 + 1], 1));
    let mut config = madsim::Config::default();
    config.net.send_latency = MIN_LATENCY..MAX_LATENCY;
    let runtime = Runtime::with_seed_and_config(1, config);
    let received = Arc::new(AtomicU64::new(0));

    for node in 1..NODES {
        let received = Arc::clone(&received);
        let host = runtime.create_node().ip(address(node).ip()).build();
        host.spawn(async move {
            let socket = Endpoint::bind(address(node))
                .await
                .expect("the address is free");
            let mut buffer = [0; MESSAGE_BYTES];
            while let Ok((_, from)) = socket.recv_from(TAG, &mut buffer).await {
                received.fetch_add(1, Relaxed);
                let _ = socket.send_to(from, TAG, &[1; MESSAGE_BYTES]).await;
            }
        });
    }

    let leader = runtime.create_node().ip(address(0).ip()).build();
    let responses = Arc::clone(&received);
    leader.spawn(async move {
        let socket = Arc::new(
            Endpoint::bind(address(0))
                .await
                .expect("the address is free"),
        );

        let receiver = Arc::clone(&socket);
        madsim::task::spawn(async move {
            let mut buffer = [0; MESSAGE_BYTES];
            while receiver.recv_from(TAG, &mut buffer).await.is_ok() {
                responses.fetch_add(1, Relaxed);
            }
        });

        let mut clock = madsim::time::interval(HEARTBEAT_INTERVAL);
        loop {
            clock.tick().await;
            for node in 1..NODES {
                let _ = socket
                    .send_to(address(node), TAG, &[0; MESSAGE_BYTES])
                    .await;
            }
        }
    });

    runtime.block_on(async move { madsim::time::sleep(simulated).await });
    received.load(Relaxed)
}

/// Placeholder for builds without `--cfg madsim`, in which `main` exits with an error.
#[cfg(not(madsim))]
pub fn madsim(_: Duration) -> u64 {
    0
}

/// Runs the workload for the simulated duration and returns the number of messages delivered.
pub fn turmoil(simulated: Duration) -> u64 {
    use turmoil::net::UdpSocket;

    const PORT: u16 = 1_234;

    let any_address = SocketAddr::from((IpAddr::V4(Ipv4Addr::UNSPECIFIED), PORT));
    let mut simulation = turmoil::Builder::new()
        .simulation_duration(simulated + Duration::from_secs(1))
        .tick_duration(Duration::from_millis(1))
        .min_message_latency(MIN_LATENCY)
        .max_message_latency(MAX_LATENCY)
        .rng_seed(1)
        .build();
    let received = Rc::new(Cell::new(0_u64));
    let count = |received: &Cell<u64>| received.set(received.get() + 1);

    for node in 1..NODES {
        let received = Rc::clone(&received);
        simulation.host(format!("node-{node}"), move || {
            let received = Rc::clone(&received);
            async move {
                let socket = UdpSocket::bind(any_address).await?;
                let mut buffer = [0; MESSAGE_BYTES];
                loop {
                    let (_, from) = socket.recv_from(&mut buffer).await?;
                    count(&received);
                    socket.send_to(&[1; MESSAGE_BYTES], from).await?;
                }
            }
        });
    }

    let responses = Rc::clone(&received);
    simulation.client("leader", async move {
        let socket = UdpSocket::bind(any_address).await?;
        let mut clock = tokio::time::interval(HEARTBEAT_INTERVAL);
        let start = turmoil::elapsed();
        let mut buffer = [0; MESSAGE_BYTES];
        while turmoil::elapsed() - start < simulated {
            tokio::select! {
                _ = clock.tick() => {
                    for node in 1..NODES {
                        let to = (format!("node-{node}"), PORT);
                        socket.send_to(&[0; MESSAGE_BYTES], to).await?;
                    }
                }
                result = socket.recv_from(&mut buffer) => {
                    result?;
                    count(&responses);
                }
            }
        }
        Ok(())
    });

    simulation.run().expect("the simulation succeeds");
    received.get()
}
