//! Tests the views of requests in a run with twice as many as its history keeps.

mod slow {
    use std::sync::Arc;

    use raftworks_scenario::significant::WriteFate;
    use raftworks_scenario::{Run, Scenario, parse_action};
    use raftworks_sim::{ClientId, Time};
    use raftworks_view::panels::operations::{
        BarStatus, HistoryDiagram, describe_operation, followed_time_us, operation, seek_target,
    };

    use crate::journal::{assert_story, history};

    /// S1 is isolated with the write of b = 1, and misses a = 2.
    const TEXT: &str = "servers 3\nlatency 1ms\nclient every 1ms outstanding 64 start 2s\n\
                        at 1ms campaign 1\nat 100ms write a=1\nat 200ms isolate 1\n\
                        at 300ms submit write b=1 near 1\nat 1s submit write a=2 near 2\n";

    fn long_run() -> Run {
        let mut run = Run::new(Arc::new(Scenario::parse(TEXT).unwrap()), 1).with_event_index();
        while run.world().history().len() <= 200_000 {
            run.step_forward().unwrap();
        }
        assert_eq!(run.world().history().evicted(), 150_000);
        run
    }

    /// Performs an action, and lets a second pass. Returns the number of the next operation.
    fn act(run: &mut Run, action: &str) -> u64 {
        let next = run.world().history().len();
        run.act(run.world().now(), parse_action(action).unwrap());
        run.seek_time(run.world().now().after_us(1_000_000));
        next
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn the_history_follows_old_requests_to_their_end() {
        let mut run = long_run();
        let read = act(&mut run, "read a stale to 1");
        assert!(history(&run).last().unwrap().contains("stale"));
        assert!(describe_operation(&run, read).unwrap().contains("is stale"));

        act(&mut run, "heal");
        assert_story(&run, &["The network heals", "Your write b = 1 is lost"]);
        assert_eq!(run.world().fate(ClientId::USER, 2), Some(WriteFate::Lost));

        let read = act(&mut run, "submit read a");
        assert!(history(&run).last().unwrap().ends_with("returns 2"));
        assert!(describe_operation(&run, read).unwrap().contains("as of"));
        assert_eq!(run.world().violations(), []);
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn the_diagram_has_every_request() {
        let mut run = long_run();
        let healed_us = run.world().now().0;
        act(&mut run, "heal");

        let diagram = HistoryDiagram::new(&run, 0, run.frontier_time().0, 1e12);
        let numbers = diagram.bars.iter().map(|bar| bar.number);
        // Before these, the client looks for the leader, and some bars cover others.
        let steady = 5_000..200_000;
        assert!(
            numbers
                .filter(|number| steady.contains(number))
                .eq(steady.clone())
        );
        for bar in &diagram.bars {
            let is_finished = bar.status == BarStatus::Succeeded && bar.linearized_at_us.is_some();
            assert!(
                is_finished || bar.client == 0 || bar.from_us > healed_us,
                "{bar:?}"
            );
        }
        let lost = &diagram.bars[1];
        assert!(lost.status == BarStatus::Unknown && lost.to_us > Some(healed_us));

        let old = operation(&run, 1_000).unwrap();
        assert_eq!(seek_target(&run, 1_000, 0), Some(old.invoked.event + 1));
        assert!(
            describe_operation(&run, 1_000)
                .unwrap()
                .contains("took effect")
        );

        run.seek_time(Time(0));
        assert_eq!(followed_time_us(&run, 0), 100_000);
    }
}
