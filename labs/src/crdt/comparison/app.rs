//! Six small applications that run on both Raft and CRDTs.
//!
//! Each application is written once, against a local copy of the state. With Raft, every server
//! applies all requests in log order. With CRDTs, a server applies its own clients' requests
//! immediately and merges those of other servers later.

use raftworks_sim::{ClientId, ServerId, Time};

use crate::crdt::types::{
    AddWinsSet, BoundedCounter, GCounter, Keyed, LwwRegister, Merge, PnCounter,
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
pub enum App {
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
pub const APPS: [(&str, App); 6] = [
    ("cart", App::Cart),
    ("likes", App::Likes),
    ("bank", App::Bank),
    ("seats", App::Seats),
    ("name", App::Name),
    ("configuration", App::Configuration),
];

/// The replicated state, with one CRDT per application.
#[derive(Clone, PartialEq, Debug, serde::Serialize)]
pub struct Data {
    cart: AddWinsSet<String>,
    likes: GCounter,
    account: PnCounter,
    seats: BoundedCounter,
    names: Keyed<u64, ClientId>,
    configuration: LwwRegister<Version>,
}

impl Default for Data {
    fn default() -> Data {
        let mut seats = BoundedCounter::default();
        seats.add(BOX_OFFICE, SEATS);
        Data {
            cart: AddWinsSet::default(),
            likes: GCounter::default(),
            account: PnCounter::default(),
            seats,
            names: Keyed::default(),
            configuration: LwwRegister::default(),
        }
    }
}

/// Version of the configuration: the client that wrote it and that request's sequence number.
pub type Version = (ClientId, u64);

impl Merge for Data {
    fn merge(&mut self, other: &Data) {
        self.cart.merge(&other.cart);
        self.likes.merge(&other.likes);
        self.account.merge(&other.account);
        self.seats.merge(&other.seats);
        self.names.merge(&other.names);
        self.configuration.merge(&other.configuration);
    }

    fn parts(&self) -> Vec<Data> {
        fn of<S: Merge>(whole: &S, field: fn(&mut Data) -> &mut S) -> Vec<Data> {
            let alone = |part| {
                let mut data = Data::default();
                *field(&mut data) = part;
                data
            };
            whole.parts().into_iter().map(alone).collect()
        }
        let parts = [
            of(&self.cart, |it| &mut it.cart),
            of(&self.likes, |it| &mut it.likes),
            of(&self.account, |it| &mut it.account),
            of(&self.seats, |it| &mut it.seats),
            of(&self.names, |it| &mut it.names),
            of(&self.configuration, |it| &mut it.configuration),
        ];
        parts.into_iter().flatten().collect()
    }

    fn knows(&self, other: &Data) -> bool {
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
pub struct Wish {
    /// The client that sent the request.
    pub client: ClientId,
    /// The client's sequence number for the request, starting at 1.
    pub number: u64,
    /// The key that the request operates on.
    pub key: String,
    /// The configuration version on the client's server when the request was made.
    pub seen: Option<Version>,
}

/// A summary of an application's state, for display.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Shown {
    /// The number of likes, items in the cart or unsold seats.
    Number(u64),
    /// The account balance.
    Money(i64),
    /// The owners of the latest name, or the last writer of the configuration.
    Of(Vec<ClientId>),
}

/// An application's response to a request.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Answer {
    /// Whether the application accepted the request.
    pub done: bool,
    /// The application's value after the request.
    pub shows: Shown,
}

impl App {
    /// Returns the application's name in scenarios and on the command line.
    pub fn name(self) -> &'static str {
        let mut all = APPS.iter();
        all.find(|(_, app)| *app == self)
            .map_or("", |(name, _)| name)
    }

    /// Executes `request` against the local state of `server`. Returns the response and, if the
    /// request was accepted, the delta to replicate.
    pub fn ask(
        self,
        data: &mut Data,
        at: ServerId,
        now: Time,
        wish: &Wish,
    ) -> (Answer, Option<Data>) {
        let delta = self.change(data, at, now, wish);
        let answer = Answer {
            done: delta.is_some(),
            shows: self.shows(data),
        };
        (answer, delta)
    }

    fn change(self, data: &mut Data, at: ServerId, now: Time, wish: &Wish) -> Option<Data> {
        let mut delta = Data::default();
        match self {
            App::Cart => {
                let key = wish.key.clone();
                delta.cart = if wish.takes_back() {
                    data.cart.remove(key)
                } else {
                    data.cart.set(at, key, ())
                };
            }
            App::Likes => delta.likes = data.likes.add(at, 1),
            App::Bank => {
                let amount = if wish.takes_back() { AMOUNT } else { -AMOUNT };
                if data.balance() + amount < 0 {
                    return None;
                }
                delta.account = data.account.add(at, amount);
            }
            App::Seats => delta.seats = data.seats.take(at, 1)?,
            App::Name => {
                if data
                    .names
                    .get(&wish.number)
                    .any(|owner| *owner != wish.client)
                {
                    return None;
                }
                delta.names = data.names.set(at, wish.number, wish.client);
            }
            App::Configuration => {
                if data.version() != wish.seen {
                    return None;
                }
                let version = (wish.client, wish.number);
                delta.configuration = data.configuration.write(at, now, version);
            }
        }
        Some(delta)
    }

    /// Transfers spare seats to a peer before gossiping with it, and returns the delta. Does
    /// nothing for the other applications.
    pub(super) fn help(self, data: &mut Data, from: ServerId, to: ServerId) -> Option<Data> {
        if self != App::Seats {
            return None;
        }
        let seats = data.seats.pass_on(from, to)?;
        Some(Data {
            seats,
            ..Data::default()
        })
    }

    /// Returns whether the application's invariant holds in `actual`, the final state. `serial` is
    /// the state after executing the accepted requests on a single server.
    pub(super) fn keeps(self, end: &Data, all: &Data) -> bool {
        match self {
            App::Cart => all.cart.keys().all(|it| end.has_in_cart(it)),
            App::Likes => end.likes.value() == all.likes.value(),
            App::Bank => end.balance() >= 0,
            // A seat that was sold twice would make the two counts differ.
            App::Seats => end.seats.value() == all.seats.value(),
            App::Name => end
                .names
                .keys()
                .all(|name| end.names.get(name).count() == 1),
            App::Configuration => end.version() == all.version(),
        }
    }

    /// Returns the value to display for `data`.
    pub fn shows(self, data: &Data) -> Shown {
        match self {
            App::Cart => Shown::Number(data.cart.keys().count() as u64),
            App::Likes => Shown::Number(data.likes.value()),
            App::Bank => Shown::Money(data.balance()),
            App::Seats => Shown::Number(data.seats.value()),
            App::Name => {
                let latest = data.names.keys().next_back();
                let owners = latest.into_iter().flat_map(|name| data.names.get(name));
                Shown::Of(owners.copied().collect())
            }
            App::Configuration => Shown::Of(data.version().into_iter().map(|it| it.0).collect()),
        }
    }
}

impl Wish {
    /// Returns whether this request reverses the usual operation, by removing an item or making a
    /// deposit. Every third request does.
    pub(super) fn takes_back(&self) -> bool {
        self.number.is_multiple_of(3)
    }
}

impl Data {
    fn balance(&self) -> i64 {
        OPENING_BALANCE + self.account.value()
    }

    pub(super) fn has_in_cart(&self, thing: &str) -> bool {
        self.cart.keys().any(|other| other == thing)
    }

    /// Returns the current version of the configuration, if one has been written.
    pub fn version(&self) -> Option<Version> {
        self.configuration.value().copied()
    }

    /// Returns the observable state, without CRDT metadata.
    pub fn values(&self) -> Values {
        let names = self.names.keys();
        let owners = |name: &u64| (*name, self.names.get(name).copied().collect());
        Values {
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
pub struct Values {
    cart: Vec<String>,
    likes: u64,
    balance: i64,
    seats: u64,
    names: Vec<(u64, Vec<ClientId>)>,
    configuration: Option<Version>,
}
