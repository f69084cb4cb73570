//! Creates clients: the user's, those of the scenario, and the steady load.

use std::sync::Arc;

use raftworks_core::Time;

use crate::client::Client;
use crate::client::requests::next_start_time;
use crate::kv::ClientId;
use crate::rng::{DelayDistribution, KeyedRng};
use crate::settings::ClientSettings;

/// The request timeout of the user's client.
const USER_TIMEOUT_US: u64 = 400_000;

/// The time between two writes of the steady load.
const LOAD_INTERVAL_US: u64 = 20_000;

/// The number of unanswered writes at which the steady load skips the next one.
const MAX_PENDING_LOAD: u32 = 8;

/// The key that the steady load writes. It is a key of its own, so that the user reads back what
/// they wrote.
pub const LOAD_KEY: &str = "load";

/// Creates the user's client, followed by the scenario's automatic clients.
pub(crate) fn create_clients(settings: &[ClientSettings], rng: KeyedRng) -> Vec<Client> {
    let automatic = settings.iter().zip(1_u32..).map(|(settings, number)| {
        let mut client = Client::new(number, *settings, true);
        client.next_operation_at = Some(next_start_time(rng, &client, Time(settings.start_us)));
        client.update_wake_time();
        client
    });
    let user = manual_client(ClientId::USER);
    std::iter::once(user).chain(automatic).collect()
}

/// Creates a client that sends only the requests that actions submit.
pub(crate) fn manual_client(id: ClientId) -> Client {
    let settings = ClientSettings {
        think_time: DelayDistribution::exactly(0),
        timeout_us: USER_TIMEOUT_US,
        ..ClientSettings::default()
    };
    Client::new(id.0, settings, false)
}

/// Creates the client of [`Action::Load`](crate::Action::Load), which has not started yet.
pub(crate) fn load_client(id: ClientId) -> Client {
    let settings = ClientSettings {
        think_time: DelayDistribution::exactly(LOAD_INTERVAL_US),
        open_loop_limit: Some(MAX_PENDING_LOAD),
        keys: 1,
        ..ClientSettings::default()
    };
    Client {
        keys: Arc::new([LOAD_KEY.into()]),
        stays_on_side: true,
        ..Client::new(id.0, settings, false)
    }
}
