//! Defines six small applications, such as a shopping cart and a bank account. The CRDT lab
//! replicates each one with Raft and with CRDTs (conflict-free replicated data types) to compare
//! the results.
//!
//! Each application is written once, against a local copy of the state. With Raft, every server
//! applies all requests in log order. With CRDTs, a server applies its own clients' requests
//! immediately and merges those of other servers later.

use raftworks_sim::{ClientId, ServerId, Time};

use crate::crdt::types::{
    AddWinsMap, AddWinsSet, BoundedCounter, GCounter, LwwRegister, Merge, PnCounter,
};

/// Initial balance of the bank account.
const OPENING_BALANCE: i64 = 100;
/// Amount of each withdrawal or deposit.
const AMOUNT: i64 = 80;

/// Total number of seats for sale.
const SEATS: u64 = 100;
/// Server that initially holds all seats.
const BOX_OFFICE: ServerId = ServerId(1);

/// An example application.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ExampleApp {
    /// A shopping cart shared by several clients.
    Cart,
    /// A counter of likes.
    Likes,
    /// A bank account that must not be overdrawn.
    Bank,
    /// Ticket sales in which no seat may be sold twice. Each server sells from its own share.
    Seats,
    /// A registry in which each name must have a single owner.
    Name,
    /// A configuration that clients update by compare-and-set.
    Configuration,
}

/// All applications, with their names in scenarios and on the command line.
pub const APPS: [(&str, ExampleApp); 6] = [
    ("cart", ExampleApp::Cart),
    ("likes", ExampleApp::Likes),
    ("bank", ExampleApp::Bank),
    ("seats", ExampleApp::Seats),
    ("name", ExampleApp::Name),
    ("configuration", ExampleApp::Configuration),
];

/// The replicated state, with one CRDT per application.
#[derive(Clone, PartialEq, Debug, serde::Serialize)]
pub struct AppData {
    cart: AddWinsSet<String>,
    likes: GCounter,
    account: PnCounter,
    seats: BoundedCounter,
    names: AddWinsMap<u64, ClientId>,
    configuration: LwwRegister<ConfigVersion>,
}

impl Default for AppData {
    fn default() -> AppData {
        let mut seats = BoundedCounter::default();
        seats.add(BOX_OFFICE, SEATS);
        AppData {
            cart: AddWinsSet::default(),
            likes: GCounter::default(),
            account: PnCounter::default(),
            seats,
            names: AddWinsMap::default(),
            configuration: LwwRegister::default(),
        }
    }
}

/// Version of the configuration: the client that wrote it and that request's sequence number.
pub type ConfigVersion = (ClientId, u64);

impl Merge for AppData {
    fn merge(&mut self, other: &AppData) {
        self.cart.merge(&other.cart);
        self.likes.merge(&other.likes);
        self.account.merge(&other.account);
        self.seats.merge(&other.seats);
        self.names.merge(&other.names);
        self.configuration.merge(&other.configuration);
    }

    fn parts(&self) -> Vec<AppData> {
        fn of<S: Merge>(whole: &S, field: fn(&mut AppData) -> &mut S) -> Vec<AppData> {
            let wrap = |part| {
                let mut data = AppData::default();
                *field(&mut data) = part;
                data
            };
            whole.parts().into_iter().map(wrap).collect()
        }
        let parts = [
            of(&self.cart, |data| &mut data.cart),
            of(&self.likes, |data| &mut data.likes),
            of(&self.account, |data| &mut data.account),
            of(&self.seats, |data| &mut data.seats),
            of(&self.names, |data| &mut data.names),
            of(&self.configuration, |data| &mut data.configuration),
        ];
        parts.into_iter().flatten().collect()
    }

    fn knows(&self, other: &AppData) -> bool {
        self.cart.knows(&other.cart)
            && self.likes.knows(&other.likes)
            && self.account.knows(&other.account)
            && self.seats.knows(&other.seats)
            && self.names.knows(&other.names)
            && self.configuration.knows(&other.configuration)
    }
}

/// A client's request to an application.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct AppRequest {
    /// The client that sent the request.
    pub client: ClientId,
    /// The client's sequence number for the request, starting at 1.
    pub sequence: u64,
    /// The key that the request operates on.
    pub key: String,
    /// The configuration version on the client's server when the request was made.
    pub expected_version: Option<ConfigVersion>,
}

/// A summary of an application's state, for display.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum DisplayValue {
    /// The number of likes, items in the cart or unsold seats.
    Number(u64),
    /// The account balance.
    Money(i64),
    /// The owners of the latest name, or the last writer of the configuration.
    Owners(Vec<ClientId>),
}

/// An application's response to a request.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct AppResponse {
    /// Whether the application accepted the request.
    pub accepted: bool,
    /// The application's value after the request.
    pub value: DisplayValue,
}

impl ExampleApp {
    /// Returns the application's name in scenarios and on the command line.
    pub fn name(self) -> &'static str {
        let mut all = APPS.iter();
        all.find(|(_, app)| *app == self)
            .map_or("", |(name, _)| name)
    }

    /// Executes `request` against the local state of `server`. Returns the response and, if the
    /// request was accepted, the delta to replicate.
    pub fn execute(
        self,
        data: &mut AppData,
        server: ServerId,
        now: Time,
        request: &AppRequest,
    ) -> (AppResponse, Option<AppData>) {
        let delta = self.try_update(data, server, now, request);
        let response = AppResponse {
            accepted: delta.is_some(),
            value: self.display_value(data),
        };
        (response, delta)
    }

    fn try_update(
        self,
        data: &mut AppData,
        server: ServerId,
        now: Time,
        request: &AppRequest,
    ) -> Option<AppData> {
        let mut delta = AppData::default();
        match self {
            ExampleApp::Cart => {
                let key = request.key.clone();
                delta.cart = if request.is_reversal() {
                    data.cart.remove(key)
                } else {
                    data.cart.set(server, key, ())
                };
            }
            ExampleApp::Likes => delta.likes = data.likes.add(server, 1),
            ExampleApp::Bank => {
                let amount = if request.is_reversal() {
                    AMOUNT
                } else {
                    -AMOUNT
                };
                if data.balance() + amount < 0 {
                    return None;
                }
                delta.account = data.account.add(server, amount);
            }
            ExampleApp::Seats => delta.seats = data.seats.take(server, 1)?,
            ExampleApp::Name => {
                if data
                    .names
                    .get(&request.sequence)
                    .any(|owner| *owner != request.client)
                {
                    return None;
                }
                delta.names = data.names.set(server, request.sequence, request.client);
            }
            ExampleApp::Configuration => {
                if data.version() != request.expected_version {
                    return None;
                }
                let version = (request.client, request.sequence);
                delta.configuration = data.configuration.write(server, now, version);
            }
        }
        Some(delta)
    }

    /// Transfers spare seats to a peer before gossiping with it, and returns the delta. Does
    /// nothing for the other applications.
    pub(super) fn rebalance(
        self,
        data: &mut AppData,
        from: ServerId,
        to: ServerId,
    ) -> Option<AppData> {
        if self != ExampleApp::Seats {
            return None;
        }
        let seats = data.seats.rebalance(from, to)?;
        Some(AppData {
            seats,
            ..AppData::default()
        })
    }

    /// Returns whether the application's invariant holds in `actual`, the final state. `serial` is
    /// the state after executing the accepted requests on a single server.
    pub(super) fn invariant_holds(self, actual: &AppData, serial: &AppData) -> bool {
        match self {
            ExampleApp::Cart => serial.cart.keys().all(|item| actual.has_in_cart(item)),
            ExampleApp::Likes => actual.likes.value() == serial.likes.value(),
            ExampleApp::Bank => actual.balance() >= 0,
            // A seat that was sold twice would make the two counts differ.
            ExampleApp::Seats => actual.seats.value() == serial.seats.value(),
            ExampleApp::Name => actual
                .names
                .keys()
                .all(|name| actual.names.get(name).count() == 1),
            ExampleApp::Configuration => actual.version() == serial.version(),
        }
    }

    /// Returns the value to display for `data`.
    pub fn display_value(self, data: &AppData) -> DisplayValue {
        match self {
            ExampleApp::Cart => DisplayValue::Number(data.cart.keys().count() as u64),
            ExampleApp::Likes => DisplayValue::Number(data.likes.value()),
            ExampleApp::Bank => DisplayValue::Money(data.balance()),
            ExampleApp::Seats => DisplayValue::Number(data.seats.value()),
            ExampleApp::Name => {
                let latest = data.names.keys().next_back();
                let owners = latest.into_iter().flat_map(|name| data.names.get(name));
                DisplayValue::Owners(owners.copied().collect())
            }
            ExampleApp::Configuration => DisplayValue::Owners(
                data.version()
                    .into_iter()
                    .map(|version| version.0)
                    .collect(),
            ),
        }
    }
}

impl AppRequest {
    /// Returns whether this request reverses the usual operation, by removing an item or making a
    /// deposit. Every third request does.
    pub(super) fn is_reversal(&self) -> bool {
        self.sequence.is_multiple_of(3)
    }
}

impl AppData {
    fn balance(&self) -> i64 {
        OPENING_BALANCE + self.account.value()
    }

    pub(super) fn has_in_cart(&self, item: &str) -> bool {
        self.cart.keys().any(|other| other == item)
    }

    /// Returns the current version of the configuration, if one has been written.
    pub fn version(&self) -> Option<ConfigVersion> {
        self.configuration.value().copied()
    }

    /// Returns the observable state, without CRDT metadata.
    pub fn observable_state(&self) -> ObservableState {
        let names = self.names.keys();
        let owners = |name: &u64| (*name, self.names.get(name).copied().collect());
        ObservableState {
            cart: self.cart.keys().cloned().collect(),
            likes: self.likes.value(),
            balance: self.balance(),
            seats: self.seats.value(),
            names: names.map(owners).collect(),
            configuration: self.version(),
        }
    }
}

/// The observable state of all applications, without CRDT metadata.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct ObservableState {
    cart: Vec<String>,
    likes: u64,
    balance: i64,
    seats: u64,
    names: Vec<(u64, Vec<ClientId>)>,
    configuration: Option<ConfigVersion>,
}
