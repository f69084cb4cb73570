//! Tests that a screen does not depend on the way to it.

use raftworks_view::scenarios;
use serde_json::Value;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{Device, Page};

/// The run from which every route starts.
const OWN_RUN: &str = "#tab=explore&v=2&text=servers+4";

/// Lists the visible controls, panels and pictures. Their labels vary with the run's history.
const CONTROLS: &str = "[...document.querySelectorAll('main :is(\
    [data-command], [data-tab], [data-projection], [data-panel], .action-bar, .cluster, canvas)')]
    .filter((element) => element.checkVisibility({ visibilityProperty: true }))
    .map(({ dataset, tagName }) =>
        dataset.command ?? dataset.tab ?? dataset.projection ?? dataset.panel ?? dataset.part ?? tagName)";

/// The state in which the user leaves their own run.
#[derive(Clone, Copy, PartialEq, Debug)]
enum Earlier {
    MoreMenu,
    EventsPanel,
    SequenceView,
    HalfChosenPartition,
    SelectedServer,
}

impl Earlier {
    async fn enter(self, page: &Page) {
        match self {
            Earlier::MoreMenu => page.click("More controls").await,
            Earlier::EventsPanel => search(page, "Events").await,
            Earlier::SequenceView => page.press("v").await,
            Earlier::HalfChosenPartition => page.type_text("x1").await,
            Earlier::SelectedServer => page.press("1").await,
        }
    }
}

#[derive(Clone, Copy, PartialEq, Debug)]
enum Route {
    Link,
    Search,
    Editor,
    Undo,
    Redo,
    Back,
    Forward,
}

impl Route {
    /// Ends in the user's own run, with the histories that this route needs.
    async fn prepare(self, page: &Page, destination: Destination) {
        // Changing the tab clears whatever Explore has kept from the last attempt.
        page.navigate("#tab=labs").await;
        match self {
            Route::Link | Route::Search | Route::Editor => page.navigate(OWN_RUN).await,
            Route::Undo | Route::Back => {
                page.navigate(&destination.link()).await;
                page.navigate(OWN_RUN).await;
            }
            Route::Redo | Route::Forward => {
                page.navigate(OWN_RUN).await;
                page.navigate(&destination.link()).await;
                if self == Route::Redo {
                    page.press("u").await;
                } else {
                    page.back().await;
                }
            }
        }
    }

    async fn follow(self, page: &Page, destination: Destination) {
        let file = scenarios::find(destination.key()).unwrap();
        match self {
            Route::Link => page.navigate(&destination.link()).await,
            Route::Search => search(page, file.title()).await,
            Route::Editor => {
                search(page, "Edit scenario").await;
                page.fill("Scenario", file.text()).await;
                page.click("Play scenario").await;
            }
            Route::Undo => page.press("u").await,
            Route::Redo => page.press("Shift+U").await,
            Route::Back => page.back().await,
            Route::Forward => page.forward().await,
        }
    }
}

#[derive(Clone, Copy, PartialEq, Debug)]
enum Destination {
    Challenge,
    Scenario,
    Chapter,
}

impl Destination {
    fn key(self) -> &'static str {
        match self {
            Destination::Challenge => "challenge-two-leaders",
            Destination::Scenario => "slow-clock",
            Destination::Chapter => "earlier-terms",
        }
    }

    fn link(self) -> String {
        let tab = if self == Destination::Chapter {
            "learn"
        } else {
            "explore"
        };
        format!("#tab={tab}&v=2&scenario={}&play=1", self.key())
    }

    fn routes(self) -> &'static [Route] {
        use Route::{Back, Editor, Forward, Link, Redo, Search, Undo};
        match self {
            // The editor and Undo stay in Explore.
            Destination::Chapter => &[Link, Search, Back, Forward],
            _ => &[Link, Search, Editor, Undo, Redo, Back, Forward],
        }
    }

    /// Returns whether Explore deliberately keeps `earlier`.
    fn keeps(self, earlier: Earlier) -> bool {
        self == Destination::Scenario
            && matches!(earlier, Earlier::EventsPanel | Earlier::SequenceView)
    }
}

async fn search(page: &Page, text: &str) {
    page.press("/").await;
    page.fill("Search commands and answers", text).await;
    page.press("Enter").await;
}

/// Returns the controls as they are, and once S2 has been selected.
async fn controls(page: &Page) -> [Value; 2] {
    let before = page.eval(CONTROLS);
    page.press("2").await;
    [before, page.eval(CONTROLS)]
}

async fn check_routes(device: Device, states: &[Earlier]) {
    for destination in [
        Destination::Challenge,
        Destination::Scenario,
        Destination::Chapter,
    ] {
        for &earlier in states {
            let page = Page::open_on(device, &destination.link()).await;
            if destination.keeps(earlier) {
                earlier.enter(&page).await;
            }
            let expected = controls(&page).await;

            for &route in destination.routes() {
                route.prepare(&page, destination).await;
                let plain = page.eval(CONTROLS);
                earlier.enter(&page).await;
                assert_ne!(page.eval(CONTROLS), plain, "{earlier:?} changes nothing");

                route.follow(&page, destination).await;
                let case = (earlier, route, destination);
                assert_eq!(controls(&page).await, expected, "{case:?}");
            }
        }
    }
}

#[wasm_bindgen_test]
async fn every_choice_closes_a_phones_menu() {
    let choices: [&[&str]; 7] = [
        &["All chapters and scenarios", "Lease reads"],
        &["Edit scenario", "Play scenario"],
        &["3 servers"],
        &["Replay this run"],
        &["Sequence"],
        &["Add server"],
        &["Steady load"],
    ];
    for presses in choices {
        let page = Page::open_on(Device::PHONE, "#tab=explore").await;
        page.click("More controls").await;
        for name in presses {
            page.click(name).await;
        }
        assert_eq!(page.count("[data-panel]"), 0, "{presses:?}");
    }
}

#[wasm_bindgen_test]
async fn a_challenge_from_the_title_menu_leaves_the_sequence_view_for_good() {
    let page = Page::open("#tab=explore").await;
    page.click("Sequence").await;
    page.click("My cluster").await;
    page.click("Get two leaders at once").await;

    // The challenge has no button that would lead back from the sequence view.
    page.press("v").await;
    page.click_server(2).await;
    assert!(page.has_control("Start election"));
}

#[wasm_bindgen_test]
async fn editing_a_scenario_keeps_the_presentation() {
    let page = Page::open(&format!("{OWN_RUN}&present=1")).await;
    page.click("Sequence").await;
    page.click("Events").await;
    Route::Editor.follow(&page, Destination::Scenario).await;

    // The user's own scenario has captions, so its panel waits until the presentation ends.
    let kept = [
        ".is-presenting",
        "[data-panel=events]",
        "[data-part=diagram]",
    ];
    assert_eq!(kept.map(|selector| page.count(selector)), [1, 0, 1]);
    page.press("f").await;
    assert_eq!(kept.map(|selector| page.count(selector)), [0, 1, 1]);
}

mod slow {
    use super::*;

    #[wasm_bindgen_test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    async fn every_route_leads_to_the_same_controls_on_a_phone() {
        use Earlier::{EventsPanel, HalfChosenPartition, MoreMenu, SequenceView};
        let states = [MoreMenu, EventsPanel, SequenceView, HalfChosenPartition];
        check_routes(Device::PHONE, &states).await;
    }

    #[wasm_bindgen_test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    async fn every_route_leads_to_the_same_controls_on_a_laptop() {
        use Earlier::{EventsPanel, HalfChosenPartition, SelectedServer, SequenceView};
        let states = [
            EventsPanel,
            SequenceView,
            HalfChosenPartition,
            SelectedServer,
        ];
        check_routes(Device::LAPTOP, &states).await;
    }

    #[wasm_bindgen_test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    async fn every_challenge_in_a_phones_menu_opens_as_its_link_does() {
        for file in scenarios::challenges::LIST {
            let page = Page::open_on(Device::PHONE, &format!("#v=2&scenario={}", file.key)).await;
            let expected = controls(&page).await;

            page.navigate(OWN_RUN).await;
            page.click("More controls").await;
            page.click(file.title()).await;
            assert_eq!(controls(&page).await, expected, "{}", file.key);
        }
    }
}
