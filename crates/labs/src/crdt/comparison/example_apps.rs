//! The three applications that the lab replicates with Raft and with CRDTs.
//!
//! Each has one kind of request, and is written once, against a local copy of the state. With Raft,
//! every server applies all requests in log order. With CRDTs, a server applies its own clients'
//! requests immediately and merges those of other servers later.

use raftworks_scenario::{ParseError, Scenario};
use raftworks_sim::ServerId;

use crate::crdt::types::{BoundedCounter, GCounter, Merge};

/// Initial balance of the bank account.
const OPENING_BALANCE: i64 = 100;
/// Amount of each withdrawal.
const WITHDRAWAL: i64 = 80;

/// Total number of seats for sale.
const SEATS: u64 = 100;
/// Server that initially holds all seats.
const BOX_OFFICE: ServerId = ServerId(1);

/// An example application.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ExampleApp {
    /// A bank account that must not be overdrawn.
    Bank,
    /// A counter of likes.
    Likes,
    /// Ticket sales in which no seat may be sold twice. Each server sells from its own share.
    Seats,
}

/// All applications.
pub const APPS: [ExampleApp; 3] = [ExampleApp::Bank, ExampleApp::Likes, ExampleApp::Seats];

/// An application's response to a request.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct AppResponse {
    /// Whether the application accepted the request.
    pub accepted: bool,
    /// The application's value after the request.
    pub value: i64,
}

impl ExampleApp {
    /// Returns the application's name in scenarios, which is also that of its built-in scenario.
    pub fn name(self) -> &'static str {
        match self {
            ExampleApp::Bank => "bank",
            ExampleApp::Likes => "likes",
            ExampleApp::Seats => "seats",
        }
    }

    /// Looks up an application by its name.
    pub fn find(name: &str) -> Option<ExampleApp> {
        APPS.into_iter().find(|app| app.name() == name)
    }

    /// Returns the application that `scenario` selects, if any.
    pub fn from_scenario(scenario: &Scenario) -> Option<ExampleApp> {
        ExampleApp::find(scenario.cluster.application?)
    }

    /// Parses the application's built-in scenario.
    pub fn scenario(self) -> Result<Scenario, ParseError> {
        // Each application has a built-in scenario, which the tests of this lab run.
        let text = raftworks_builtin_scenarios::CRDT.get(self.name());
        Scenario::parse(text.unwrap_or_default())
    }

    /// Executes a request against the local state of `server`.
    pub(super) fn execute(self, data: &mut AppData, server: ServerId) -> AppResponse {
        let accepted = match self {
            ExampleApp::Bank if self.value(data) < WITHDRAWAL => false,
            ExampleApp::Bank | ExampleApp::Likes => {
                data.count.add(server, 1);
                true
            }
            ExampleApp::Seats => data.seats.take(server, 1),
        };
        AppResponse {
            accepted,
            value: self.value(data),
        }
    }

    /// Executes a request as a single server would, so that only the order of requests matters.
    pub(super) fn execute_serially(self, data: &mut AppData) -> AppResponse {
        self.execute(data, BOX_OFFICE)
    }

    /// Transfers spare seats to a peer. Does nothing for the other applications.
    pub(super) fn rebalance(self, data: &mut AppData, from: ServerId, to: ServerId) {
        if self == ExampleApp::Seats {
            data.seats.rebalance(from, to);
        }
    }

    /// Returns the balance, the number of likes or the number of unsold seats.
    pub(super) fn value(self, data: &AppData) -> i64 {
        match self {
            ExampleApp::Bank => OPENING_BALANCE - WITHDRAWAL * data.count.value().cast_signed(),
            ExampleApp::Likes => data.count.value().cast_signed(),
            ExampleApp::Seats => data.seats.value().cast_signed(),
        }
    }
}

/// The replicated state.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct AppData {
    /// The number of withdrawals or likes.
    count: GCounter,
    seats: BoundedCounter,
}

impl Default for AppData {
    fn default() -> AppData {
        let mut seats = BoundedCounter::default();
        seats.add(BOX_OFFICE, SEATS);
        AppData {
            count: GCounter::default(),
            seats,
        }
    }
}

impl Merge for AppData {
    fn merge(&mut self, other: &AppData) {
        self.count.merge(&other.count);
        self.seats.merge(&other.seats);
    }
}
