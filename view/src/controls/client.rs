//! Controls for a selected client.
//!
//! Client 0 belongs to the user, and its controls act immediately. The other clients generate a
//! workload defined by the scenario, so changing their settings restarts the run.

use raftworks_sim::scenario::{Percent, Us};
use raftworks_sim::{Action, ClientSettings, ReadMode, Run, Span, Spread};

use super::consequence::{pace, round_trip_us};
use super::setup::SetupChange;
use super::{Choice, Control, ControlId, Effect, Group, Input, Topic, group};
use crate::t;

const MILLION: u32 = 1_000_000;

pub(super) fn groups(run: &Run, id: u32) -> Vec<Group> {
    if id == 0 {
        let controls = vec![
            Control::button(ControlId::SendAgain, Action::SendAgain { to: None }),
            Control::button(ControlId::Abandon, Action::Abandon),
        ];
        return vec![group(None, true, controls)];
    }
    let Some(&now) = run.scenario().cluster.clients.get(id as usize - 1) else {
        return Vec::new();
    };
    let client = Client { id, now };
    let mut controls = client.rhythm(round_trip_us(run.world()));
    controls.extend(client.requests());
    controls.extend(client.patience());
    vec![group(Some(Topic::Setup), true, controls)]
}

/// A workload client and its current settings.
struct Client {
    id: u32,
    now: ClientSettings,
}

impl Client {
    /// Returns an effect that restarts the run with `change` applied to this client. `keyword`
    /// precedes the value in the scenario language, and is empty if the value cannot be typed.
    fn with(&self, word: &'static str, change: impl FnOnce(&mut ClientSettings)) -> Effect {
        let mut settings = self.now;
        change(&mut settings);
        let id = self.id;
        Effect::Restart(SetupChange::Client { id, settings, word })
    }

    fn share(
        &self,
        id: ControlId,
        word: &'static str,
        (now_ppm, most_ppm): (u32, u32),
        set: fn(&mut ClientSettings, u32),
    ) -> Control {
        let fits = |Percent(ppm): &Percent| *ppm <= most_ppm;
        let shares = [0, 1, 5, 10, 20, 50, 80, 100].map(|percent| Percent(percent * 10_000));
        let shares: Vec<Percent> = shares.into_iter().filter(fits).collect();
        let change = |Percent(ppm)| self.with(word, |client| set(client, ppm));
        Control::slider(id, Percent(now_ppm).to_string(), &shares, change)
    }

    /// Builds a drop-down from `(value, key, label)` triples.
    fn select<T: Copy + PartialEq>(
        &self,
        id: ControlId,
        values: &[(T, &'static str, &'static str)],
        now: T,
        set: fn(&mut ClientSettings, T),
    ) -> Control {
        let choice = |&(value, key, name): &(T, &str, &str)| Choice {
            value: key.to_owned(),
            name: name.to_owned(),
            effect: self.with("", |client| set(client, value)),
        };
        let key = values.iter().find(|(value, ..)| *value == now);
        let key = key.map_or("", |(_, key, _)| key).to_owned();
        Control::select(id, key, values.iter().map(choice).collect())
    }

    /// Returns the controls for the request rate: open or closed loop, pause, and outstanding
    /// requests.
    fn rhythm(&self, round_trip_us: u64) -> Vec<Control> {
        const OUTSTANDING: u32 = 8;
        let now = &self.now;
        let loops = [
            (false, "closed", t!("controls-closed-loop")),
            (true, "open", t!("controls-open-loop")),
        ];
        let set_loop = |client: &mut ClientSettings, open: bool| {
            client.open = open.then_some(OUTSTANDING);
        };
        let pauses = [1, 5, 10, 20, 50, 100, 500, 1_000];
        let pauses = pauses.map(|ms| Span::exactly(ms * 1_000));
        let word = if now.open.is_some() { "every" } else { "pause" };
        let pause = |pause| self.with(word, |client| client.pause = pause);
        let mut controls = vec![
            self.select(ControlId::ClientLoop, &loops, now.open.is_some(), set_loop),
            Control::slider(
                ControlId::ClientPause,
                now.pause.to_string(),
                &pauses,
                pause,
            )
            .with_consequence(pace(now, round_trip_us)),
        ];
        if let Some(most) = now.open {
            let steps = [1, 2, 4, 8, 16, 32, 64];
            let open = |most| self.with("outstanding", |client| client.open = Some(most));
            let most = most.to_string();
            controls.push(Control::slider(ControlId::ClientOpen, most, &steps, open));
        }
        controls
    }

    /// Returns the controls for the operation mix and the keys. Any request that is neither a read
    /// nor a compare-and-set is a write.
    fn requests(&self) -> [Control; 5] {
        let now = &self.now;
        let modes = [
            (ReadMode::Index, "index", t!("controls-read-index")),
            (ReadMode::Lease, "lease", t!("controls-read-lease")),
            (ReadMode::Stale, "stale", t!("controls-read-stale")),
            (ReadMode::Log, "log", t!("controls-read-log")),
        ];
        let spreads = [
            (Spread::Uniform, "uniform", t!("controls-spread-uniform")),
            (Spread::Zipf, "zipf", t!("controls-spread-zipf")),
            (Spread::Hot, "hot", t!("controls-spread-hot")),
        ];
        let keys = |keys| self.with("keys", |client| client.keys = keys);
        let reads = (now.reads_ppm, MILLION - now.cas_ppm);
        let compare_and_sets = (now.cas_ppm, MILLION - now.reads_ppm);
        [
            self.share(ControlId::ClientReads, "reads", reads, |client, ppm| {
                client.reads_ppm = ppm;
            }),
            self.select(
                ControlId::ClientReadMode,
                &modes,
                now.read_mode,
                |client, mode| client.read_mode = mode,
            ),
            self.share(
                ControlId::ClientCas,
                "cas",
                compare_and_sets,
                |client, ppm| {
                    client.cas_ppm = ppm;
                },
            ),
            Control::slider(
                ControlId::ClientKeys,
                now.keys.to_string(),
                &[1, 2, 3, 5, 10, 30, 100],
                keys,
            ),
            self.select(
                ControlId::ClientSpread,
                &spreads,
                now.spread,
                |client, spread| client.spread = spread,
            ),
        ]
    }

    /// Returns the controls for the request timeout, retries, duplicate requests and abandoned
    /// requests.
    fn patience(&self) -> [Control; 4] {
        let now = &self.now;
        let timeouts = [50, 100, 200, 400, 1_000, 5_000].map(|ms| Us(ms * 1_000));
        let timeout = |Us(us)| self.with("timeout", |client| client.timeout_us = us);
        let retry = Input::Checkbox {
            on: now.retry,
            toggle: self.with("retry", |client| client.retry = !client.retry),
        };
        [
            Control::slider(
                ControlId::ClientTimeout,
                Us(now.timeout_us).to_string(),
                &timeouts,
                timeout,
            ),
            Control::new(ControlId::ClientRetry, retry),
            self.share(
                ControlId::ClientDuplicate,
                "duplicate",
                (now.duplicate_ppm, MILLION),
                |client, ppm| client.duplicate_ppm = ppm,
            ),
            self.share(
                ControlId::ClientGivesUp,
                "abandon",
                (now.abandon_ppm, MILLION),
                |client, ppm| client.abandon_ppm = ppm,
            ),
        ]
    }
}
