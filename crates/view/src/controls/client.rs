//! Builds the controls that appear when the user selects a simulated client, such as its request
//! rate and timeout.
//!
//! Client 0 belongs to the user, and its controls act immediately. The other clients generate a
//! workload defined by the scenario, so changing their settings restarts the run.

use raftworks_scenario::Run;
use raftworks_sim::notation::{DisplayMicros, Percent};
use raftworks_sim::{
    Action, ClientId, ClientSettings, DelayDistribution, KeyDistribution, ReadMode,
};

use super::setup::SetupChange;
use super::{
    Control, ControlChoice, ControlEffect, ControlGroup, ControlId, ControlInput, ControlTopic,
    group,
};
use crate::t;

const MILLION: u32 = 1_000_000;

pub(super) fn groups(run: &Run, id: u32) -> Vec<ControlGroup> {
    if id == 0 {
        let controls = vec![
            Control::button(ControlId::Resend, Action::SendAgain { to: None }),
            Control::button(ControlId::Abandon, Action::Abandon(ClientId::USER)),
        ];
        return vec![group(None, true, controls)];
    }
    let Some(&current) = run.scenario().cluster.clients.get(id as usize - 1) else {
        return Vec::new();
    };
    let client = WorkloadClient { id, current };
    let mut controls = client.rate_controls();
    controls.extend(client.request_mix_controls());
    controls.extend(client.retry_controls());
    vec![group(Some(ControlTopic::Setup), true, controls)]
}

/// A workload client and its current settings.
struct WorkloadClient {
    id: u32,
    current: ClientSettings,
}

impl WorkloadClient {
    /// Returns an effect that restarts the run with `change` applied to this client. `keyword`
    /// precedes the value in the scenario language, and is empty if the value cannot be typed.
    fn restart_with(
        &self,
        keyword: &'static str,
        change: impl FnOnce(&mut ClientSettings),
    ) -> ControlEffect {
        let mut settings = self.current;
        change(&mut settings);
        let id = self.id;
        ControlEffect::Restart(SetupChange::Client {
            id,
            settings,
            keyword,
        })
    }

    fn percent_slider(
        &self,
        id: ControlId,
        keyword: &'static str,
        (current_ppm, max_ppm): (u32, u32),
        set: fn(&mut ClientSettings, u32),
    ) -> Control {
        let fits = |Percent(ppm): &Percent| *ppm <= max_ppm;
        let presets = [0, 1, 5, 10, 20, 50, 80, 100].map(|percent| Percent(percent * 10_000));
        let presets: Vec<Percent> = presets.into_iter().filter(fits).collect();
        let change = |Percent(ppm)| self.restart_with(keyword, |client| set(client, ppm));
        Control::slider(id, Percent(current_ppm).to_string(), &presets, change)
    }

    /// Builds a drop-down from `(value, key, label)` triples.
    fn select<T: Copy + PartialEq>(
        &self,
        id: ControlId,
        values: &[(T, &'static str, &'static str)],
        current: T,
        set: fn(&mut ClientSettings, T),
    ) -> Control {
        let choice = |&(value, key, name): &(T, &str, &str)| ControlChoice {
            value: key.to_owned(),
            name: name.to_owned(),
            effect: self.restart_with("", |client| set(client, value)),
        };
        let key = values.iter().find(|(value, ..)| *value == current);
        let key = key.map_or("", |(_, key, _)| key).to_owned();
        Control::select(id, key, values.iter().map(choice).collect())
    }

    /// Returns the controls for the request rate: open or closed loop, pause, and outstanding
    /// requests.
    fn rate_controls(&self) -> Vec<Control> {
        const OUTSTANDING: u32 = 8;
        let current = &self.current;
        let loops = [
            (false, "closed", t!("controls-closed-loop")),
            (true, "open", t!("controls-open-loop")),
        ];
        let set_loop = |client: &mut ClientSettings, open: bool| {
            client.open_loop_limit = open.then_some(OUTSTANDING);
        };
        let pauses = [1, 5, 10, 20, 50, 100, 500, 1_000];
        let pauses = pauses.map(|ms| DelayDistribution::exactly(ms * 1_000));
        let keyword = if current.open_loop_limit.is_some() {
            "every"
        } else {
            "pause"
        };
        let pause = |pause| self.restart_with(keyword, |client| client.think_time = pause);
        let mut controls = vec![
            self.select(
                ControlId::ClientLoop,
                &loops,
                current.open_loop_limit.is_some(),
                set_loop,
            ),
            Control::slider(
                ControlId::ClientPause,
                current.think_time.to_string(),
                &pauses,
                pause,
            ),
        ];
        if let Some(max_outstanding) = current.open_loop_limit {
            let presets = [1, 2, 4, 8, 16, 32, 64];
            let open = |max_outstanding| {
                self.restart_with("outstanding", |client| {
                    client.open_loop_limit = Some(max_outstanding);
                })
            };
            let max_outstanding = max_outstanding.to_string();
            controls.push(Control::slider(
                ControlId::ClientOutstanding,
                max_outstanding,
                &presets,
                open,
            ));
        }
        controls
    }

    /// Returns the controls for the operation mix and the keys. Any request that is neither a read
    /// nor a compare-and-set is a write.
    fn request_mix_controls(&self) -> [Control; 5] {
        let current = &self.current;
        let modes = [
            (ReadMode::Index, "index", t!("controls-read-index")),
            (ReadMode::Lease, "lease", t!("controls-read-lease")),
            (ReadMode::Stale, "stale", t!("controls-read-stale")),
            (ReadMode::Log, "log", t!("controls-read-log")),
        ];
        let distributions = [
            (
                KeyDistribution::Uniform,
                "uniform",
                t!("controls-spread-uniform"),
            ),
            (KeyDistribution::Zipf, "zipf", t!("controls-spread-zipf")),
            (KeyDistribution::Hot, "hot", t!("controls-spread-hot")),
        ];
        let keys = |keys| self.restart_with("keys", |client| client.keys = keys);
        let reads = (current.reads_ppm, MILLION - current.cas_ppm);
        let compare_and_sets = (current.cas_ppm, MILLION - current.reads_ppm);
        [
            self.percent_slider(ControlId::ClientReads, "reads", reads, |client, ppm| {
                client.reads_ppm = ppm;
            }),
            self.select(
                ControlId::ClientReadMode,
                &modes,
                current.read_mode,
                |client, mode| client.read_mode = mode,
            ),
            self.percent_slider(
                ControlId::ClientCas,
                "cas",
                compare_and_sets,
                |client, ppm| {
                    client.cas_ppm = ppm;
                },
            ),
            Control::slider(
                ControlId::ClientKeys,
                current.keys.to_string(),
                &[1, 2, 3, 5, 10, 30, 100],
                keys,
            ),
            self.select(
                ControlId::ClientKeyDistribution,
                &distributions,
                current.key_distribution,
                |client, distribution| client.key_distribution = distribution,
            ),
        ]
    }

    /// Returns the controls for the request timeout, retries, duplicate requests and abandoned
    /// requests.
    fn retry_controls(&self) -> [Control; 4] {
        let current = &self.current;
        let timeouts = [50, 100, 200, 400, 1_000, 5_000].map(|ms| DisplayMicros(ms * 1_000));
        let timeout =
            |DisplayMicros(us)| self.restart_with("timeout", |client| client.timeout_us = us);
        let retry = ControlInput::Checkbox {
            on: current.retry,
            toggle: self.restart_with("retry", |client| client.retry = !client.retry),
        };
        [
            Control::slider(
                ControlId::ClientTimeout,
                DisplayMicros(current.timeout_us).to_string(),
                &timeouts,
                timeout,
            ),
            Control::new(ControlId::ClientRetry, retry),
            self.percent_slider(
                ControlId::ClientDuplicate,
                "duplicate",
                (current.duplicate_ppm, MILLION),
                |client, ppm| client.duplicate_ppm = ppm,
            ),
            self.percent_slider(
                ControlId::ClientAbandonRate,
                "abandon",
                (current.abandon_ppm, MILLION),
                |client, ppm| client.abandon_ppm = ppm,
            ),
        ]
    }
}
