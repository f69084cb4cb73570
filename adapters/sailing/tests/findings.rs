//! Reproduces the bug in `docs/findings.md` with the library's public API, without the simulator.

use std::convert::Infallible;
use std::time::Duration;

use sailing_adapter::store::{self, Log, Stable};
use sailing_proto::{Config, Endpoint, Index, Instant, Message, PoisonReason, StateMachine};

struct Machine;
impl StateMachine for Machine {
    type Command = u64;
    type Response = ();
    type Snapshot = u64;
    type Error = Infallible;
    fn apply(&mut self, _: Index, _: u64) -> Result<(), Infallible> {
        Ok(())
    }
    fn snapshot(&self) -> Result<u64, Infallible> {
        Ok(0)
    }
    fn restore(&mut self, _: u64) -> Result<(), Infallible> {
        Ok(())
    }
}

#[test]
fn a_late_append_stops_a_follower_that_has_compacted_its_log() {
    let ms = Duration::from_millis;
    let mut servers = [1u64, 2].map(|id| {
        let config = Config::try_new(id, vec![1, 2], ms(150), ms(50))
            .unwrap()
            .with_snapshot_threshold(3);
        (
            Endpoint::new(config, Instant::from_origin(ms(0)), id, Machine),
            Log::default(),
            Stable::default(),
        )
    });
    let mut first = None;
    for tick in 0..100 {
        let now = Instant::from_origin(ms(tick * 10));
        let (raft, log, stable) = &mut servers[0];
        raft.handle_timeout(now, log, stable);
        let _ = raft.propose(now, log, stable, &tick);
        for from in [0, 1, 0, 1] {
            let (raft, log, stable) = &mut servers[from];
            for record in stable
                .writes
                .drain(..)
                .chain(log.writes.drain(..))
                .collect::<Vec<_>>()
            {
                store::complete(record, log, stable);
            }
            raft.handle_storage(now, log, stable);
            raft.flush_appends(now, log, stable);
            while let Some(outgoing) = servers[from].0.poll_message() {
                let message = outgoing.into_parts().1;
                if matches!(&message, Message::AppendEntries(request) if !request.entries().is_empty())
                {
                    first.get_or_insert(message.clone());
                }
                let (raft, log, stable) = &mut servers[1 - from];
                raft.handle_message(now, log, stable, from as u64 + 1, message);
            }
        }
    }
    let (raft, log, stable) = &mut servers[1];
    assert!(log.base > 1 && !raft.is_poisoned());
    raft.handle_message(
        Instant::from_origin(ms(1000)),
        log,
        stable,
        1,
        first.unwrap(),
    );
    assert_eq!(
        raft.poison_reason(),
        Some(PoisonReason::CommittedTruncation)
    );
}
