//! Benchmarks the cryptography for sending and receiving one message (authentication, encryption or
//! signing) at each protection level. The simulated costs in `Protection::cost_us` are based on its
//! results.

use std::time::Instant;

use raftworks_labs::security::Keyring;
use raftworks_sim::{PROTECTIONS, Seal, ServerId, Time};

const MESSAGES: u64 = 20_000;

fn main() {
    let keys = Keyring::new(1);
    let message = [7; 200];
    println!("one message of {} bytes, sealed and opened", message.len());
    for protection in PROTECTIONS {
        let start = Instant::now();
        let mut opened = 0_u64;
        for number in 0..MESSAGES {
            let seal = Seal {
                protection,
                endpoints: (ServerId(1), ServerId(2)),
                key_generation: 0,
                sequence: number,
                time: Time(number),
                intact: true,
            };
            let sealed = keys.seal(&seal, &message);
            opened += u64::from(keys.open(&seal, &sealed).is_some());
        }
        assert_eq!(opened, MESSAGES);
        let measured_us = start.elapsed().as_secs_f64() * 1e6 / MESSAGES as f64;
        let simulated_us = protection.cost_us();
        println!(
            "{:<12} {measured_us:>7.2} µs, simulated as {simulated_us} µs",
            protection.to_string()
        );
    }
}
