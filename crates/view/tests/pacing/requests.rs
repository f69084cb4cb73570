//! Measures the screen time from a press of Write to its result.

use raftworks_scenario::{Run, parse_action};
use raftworks_view::app::sandbox::new_cluster;
use raftworks_view::timeline::{Pacer, Plan};

const FRAME_MS: f64 = 50.0;

/// Returns the screen time that `count` writes take, if they are sent `gap_ms` apart.
fn write_ms(mut run: Run, count: u32, gap_ms: f64) -> f64 {
    let mut pacer = Pacer::at(&run, run.world().now());
    let mut sent = 0;
    while sent < count || run.world().clients()[0].current().is_some() {
        assert!(pacer.screen_ms() < 60_000.0, "the writes never end");
        if sent < count && pacer.screen_ms() >= f64::from(sent) * gap_ms {
            pacer.skip_reading();
            run.act(pacer.now(), parse_action("submit write x=9").unwrap());
            pacer.observe(&run);
            sent += 1;
        }

        let mut frame_ms = FRAME_MS;
        while pacer
            .advance(&mut run, &mut frame_ms, Plan::default())
            .can_continue()
        {}
    }
    pacer.screen_ms()
}

#[test]
fn writes_are_quick_whichever_minority_is_down() {
    for servers in [3, 5, 7] {
        let subsets = 0..1_u32 << servers;
        for down in subsets.filter(|subset| u64::from(subset.count_ones()) <= servers / 2) {
            let mut run = new_cluster(servers).run;
            for id in (1..=servers).filter(|id| down & (1 << (id - 1)) != 0) {
                run.act(
                    run.world().now(),
                    parse_action(&format!("crash {id}")).unwrap(),
                );
            }
            run.seek_time(run.world().now().after_us(2_000_000));

            let one_ms = write_ms(run.fork(), 1, 0.0);
            assert!(
                one_ms <= 6_000.0,
                "{one_ms} ms with {down:b} of {servers} down"
            );
            let five_ms = write_ms(run, 5, 300.0);
            assert!(
                five_ms <= 8_000.0,
                "{five_ms} ms with {down:b} of {servers} down"
            );
        }
    }
}
