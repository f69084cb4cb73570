//! Tests of the cluster view and of its export as still and animated SVG.

mod elements;
mod export;
mod geometry;
mod hidden_entries;
mod material;
mod motion;
mod stolen_keys;

use std::rc::Rc;

use raftworks_scenario::{Run, parse_action};
use raftworks_sim::Time;

use super::{DisplayOptions, Painter, Pose, SvgPart, Viewport};
use crate::run_of;
use crate::timeline::{Pacer, Plan};

const PHONE: Viewport = viewport(374.0, 380.0);
const LAPTOP: Viewport = viewport(876.0, 590.0);

/// Server 1 leads, and commits a no-op entry and two writes.
const WRITES: &str =
    "servers 3; at 1ms timeout 1; at 100ms write x=8 to 1; at 200ms write y=2 to 1";

const fn viewport(width: f64, height: f64) -> Viewport {
    Viewport {
        width,
        height,
        is_playing: false,
        reduced_motion: false,
    }
}

/// A run and its picture.
struct Screen {
    run: Run,
    pacer: Pacer,
    painter: Painter,
    viewport: Viewport,
    options: DisplayOptions,
    parts: Vec<Rc<SvgPart>>,
}

impl Screen {
    /// Shows a scenario, whose lines may be separated by semicolons, paused at a time.
    fn new(viewport: Viewport, scenario: &str, at_ms: u64) -> Screen {
        let run = run_of(&scenario.replace("; ", "\n"), at_ms * 1_000);
        let mut screen = Screen {
            pacer: Pacer::at(&run, Time(at_ms * 1_000)),
            run,
            painter: Painter::default(),
            viewport,
            options: DisplayOptions::default(),
            parts: Vec::new(),
        };
        screen.paint();
        screen
    }

    fn paint(&mut self) {
        self.parts =
            self.painter
                .paint(self.run.world(), &self.pacer, self.viewport, &self.options);
    }

    fn play(&mut self, mut screen_ms: f64) {
        self.viewport.is_playing = true;
        while self
            .pacer
            .advance(&mut self.run, &mut screen_ms, Plan::default())
            .can_continue()
        {}

        if !self
            .painter
            .is_current(self.run.world(), &self.pacer, self.viewport)
        {
            self.paint();
        }
    }

    fn play_until(&mut self, is_done: impl Fn(&Screen) -> bool) {
        while !is_done(self) {
            assert!(self.pacer.screen_ms() < 60_000.0, "it never happens");
            self.play(100.0);
        }
    }

    fn seek(&mut self, ms: u64) {
        self.run.seek_time(Time(ms * 1_000));
        self.pacer.reset(&self.run, Time(ms * 1_000));
        self.paint();
    }

    fn act(&mut self, action: &str) {
        self.run
            .act(self.pacer.now(), parse_action(action).unwrap());
        self.pacer.observe(&self.run);
        self.paint();
    }

    fn position(&self, key: &str) -> usize {
        self.parts
            .iter()
            .position(|part| part.key == key)
            .unwrap_or_else(|| panic!("no {key}"))
    }

    fn part(&self, key: &str) -> &SvgPart {
        &self.parts[self.position(key)]
    }

    fn pose(&self, key: &str) -> Pose {
        self.painter.poses(self.run.world(), &self.pacer)[self.position(key)]
    }

    /// Returns the parts that have a CSS class.
    fn all(&self, class: &str) -> Vec<&SvgPart> {
        self.parts
            .iter()
            .map(|part| &**part)
            .filter(|part| part.class.split(' ').any(|name| name == class))
            .collect()
    }

    /// Returns the visible text of a part.
    fn text(&self, key: &str) -> String {
        self.part(key)
            .markup
            .split('<')
            .filter_map(|tag| Some(tag.split_once('>')?.1))
            .collect::<String>()
            .trim()
            .to_owned()
    }
}
