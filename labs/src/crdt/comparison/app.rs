//! Six small applications. Each is written once, for one value in front of it: with Raft all
//! requests come to it in one order, and without in the order in which a server hears of them.

use raftworks_sim::{ClientId, ServerId, Time};

use crate::crdt::types::{
    AddWinsSet, BoundedCounter, GCounter, Keyed, LwwRegister, Merge, PnCounter,
};

/// What is on the account at the beginning.
const OPENING_BALANCE: i64 = 100;
/// What is paid out, or in.
const AMOUNT: i64 = 80;

/// How many seats there are.
const SEATS: u64 = 100;
/// The server that has all of them at the beginning.
const BOX_OFFICE: ServerId = ServerId(1);

/// An application.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum App {
    /// A shopping cart that several fill.
    Cart,
    /// How many like something.
    Likes,
    /// An account that must not be overdrawn.
    Bank,
    /// Seats of which none is sold twice: each server has some of them to sell.
    Seats,
    /// Names of which each belongs to one.
    Name,
    /// A configuration that several change, each the one that they saw.
    Configuration,
}

/// All of them, with the names by which they are asked for.
pub const APPS: [(&str, App); 6] = [
    ("cart", App::Cart),
    ("likes", App::Likes),
    ("bank", App::Bank),
    ("seats", App::Seats),
    ("name", App::Name),
    ("configuration", App::Configuration),
];

/// What all applications keep.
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

/// Which client wrote a configuration, and in which of its requests.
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

/// What a client asks for.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Wish {
    /// Who asks.
    pub client: ClientId,
    /// Which of its requests it is, from 1.
    pub number: u64,
    /// The key that it is about.
    pub key: String,
    /// The configuration that its server had when it asked.
    pub seen: Option<Version>,
}

/// What a value comes to.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Shown {
    /// So many likes, things in the cart, or seats that are free.
    Number(u64),
    /// So much money.
    Money(i64),
    /// Whose the name or the configuration is.
    Of(Vec<ClientId>),
}

/// What a client is told.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Answer {
    /// Whether it was done; if not, the application does not allow it.
    pub done: bool,
    /// What it came to.
    pub shows: Shown,
}

impl App {
    /// The name by which it is asked for.
    pub fn name(self) -> &'static str {
        let mut all = APPS.iter();
        all.find(|(_, app)| *app == self)
            .map_or("", |(name, _)| name)
    }

    /// Does what a client wishes, if the application allows it as things stand here. Returns
    /// what others have to hear of, too.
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

    /// What a server does for another one before it tells it what is new: whoever has more seats
    /// to sell passes some on.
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

    /// Whether the application's own rule holds at the end. `all` is what one server would
    /// have that knew of everything at once.
    pub(super) fn keeps(self, end: &Data, all: &Data) -> bool {
        match self {
            App::Cart => all.cart.keys().all(|it| end.has_in_cart(it)),
            App::Likes => end.likes.value() == all.likes.value(),
            App::Bank => end.balance() >= 0,
            // One that was sold twice would be one too many.
            App::Seats => end.seats.value() == all.seats.value(),
            App::Name => end
                .names
                .keys()
                .all(|name| end.names.get(name).count() == 1),
            App::Configuration => end.version() == all.version(),
        }
    }

    /// What a server shows.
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
    /// Each third time a client puts back what it took, or takes back what it gave.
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

    /// The configuration.
    pub fn version(&self) -> Option<Version> {
        self.configuration.value().copied()
    }

    /// All that it says, whichever way it came about.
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

/// What data say, without how they came about.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Values {
    cart: Vec<String>,
    likes: u64,
    balance: i64,
    seats: u64,
    names: Vec<(u64, Vec<ClientId>)>,
    configuration: Option<Version>,
}
