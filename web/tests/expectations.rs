//! Tests that Explore reports a scenario's unmet `expect` lines.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{Device, Page};

const UNMET: &str = "[data-part=unmet] b";
const TEXT: &str = "servers 3\nexpect leader by 2s\nexpect y=9 on 3 at 3s\nexpect term 9 by 5s\n";

#[wasm_bindgen_test]
async fn an_unmet_line_is_shown_from_its_time_until_the_user_acts() {
    for device in [Device::LAPTOP, Device::PHONE] {
        let page = Page::scenario_on(device, TEXT).await;
        let button = "document.querySelector('.faults button').getBoundingClientRect().y";
        page.skip(2_990).await;
        let top = page.eval(button);
        assert_eq!(page.count(UNMET), 0);

        page.skip(20).await;
        assert!(page.shows("Line 3 is not met: expect y=9 on 3 at 3s"));
        assert!(page.shows("S3: y=nothing"));
        assert_eq!((page.count(UNMET), page.eval(button)), (1, top));

        page.api("seekTime(2990000)").await;
        assert_eq!(page.count(UNMET), 0);

        page.api("seekTime(6000000)").await;
        assert_eq!(
            page.texts(UNMET),
            ["Line 3 is not met:", "Line 4 is not met:"]
        );
        page.click("Crash the leader").await;
        assert_eq!(page.count(UNMET), 0);
        page.click("Undo").await;
        assert_eq!(page.count(UNMET), 2);

        page.api("open('servers 3\\nexpect leader by 2s')").await;
        page.skip(6_000).await;
        assert_eq!(page.count(UNMET), 0);
    }
}

#[wasm_bindgen_test]
async fn an_unmet_line_is_spoken_and_accompanies_captions() {
    let captions = "at 0s say \"First.\"\nat 9s say \"Last.\"\n";
    let page = Page::scenario(&[TEXT, captions].concat()).await;
    page.listen().await;

    page.skip(3_010).await;
    assert_eq!(page.count(UNMET), 1);
    assert!(
        page.listen()
            .await
            .contains("Line 3 is not met: expect y=9 on 3 at 3s")
    );
}

#[wasm_bindgen_test]
async fn the_check_catches_up_after_a_long_seek() {
    let page = Page::scenario("heartbeat 1ms\nexpect term 9 by 9s\n").await;
    page.skip(9_500).await;
    page.wait_for_text("Line 2 is not met").await;
}
