//! Words a request and its outcome, and shortens them to fit on a card.

use raftworks_sim::{CommandKind, CommandResult, Invocation};

use crate::cluster::text::TextBox;
use crate::describe::SHORT_KEY_CHARS;
use crate::markup::shorten;
use crate::t;

/// A request as a card shows it. A compare-and-set looks like a plain write.
#[derive(Clone, PartialEq, Debug)]
pub(in crate::cluster) enum Request {
    Write { key: String, value: String },
    Read { key: String },
}

impl Request {
    pub(super) fn new(invocation: &Invocation) -> Request {
        let key = invocation.key().to_owned();
        if let Invocation::Command(command) = invocation
            && let CommandKind::Set { value } | CommandKind::CompareAndSet { value, .. } =
                command.kind()
        {
            let value = String::from(&**value);
            return Request::Write { key, value };
        }
        Request::Read { key }
    }

    fn text(&self) -> String {
        match self {
            Request::Write { key, value } => [key.as_str(), "=", value].concat(),
            Request::Read { key } => t!("drawing-reads", key),
        }
    }

    pub(super) fn named_text(&self, name: &str) -> String {
        t!("drawing-request", client = name, request = self.text())
    }

    /// Makes room in `line` by dropping the client's `name`, and then by shortening the key.
    pub(super) fn fitted_text(&self, line: TextBox, name: &str) -> String {
        let named = self.named_text(name);
        if line.fits(&named) {
            return named;
        }
        let bare = self.text();
        if line.fits(&bare) {
            return bare;
        }

        match self {
            Request::Write { key, value } => {
                // A quoted key may have several words. A first word without `=` stays whole.
                let (kept, rest) = match key.find(' ') {
                    Some(space) if !key[..space].contains('=') => key.split_at(space + 1),
                    _ => ("", key.as_str()),
                };
                [kept, &short_key(rest), "=", value].concat()
            }
            Request::Read { key } if key.contains('=') => t!("drawing-reads", key = short_key(key)),
            // No value follows the key, so the end of the line can simply be cut off.
            Request::Read { .. } => bare,
        }
    }
}

/// The state or the result of a request, as a card shows it.
#[derive(Clone, PartialEq, Debug)]
pub(in crate::cluster) enum Outcome {
    /// Words without arguments, such as "succeeded".
    Fixed(&'static str),
    /// This many requests of the client are in flight.
    SeveralWaiting(usize),
    Read {
        key: String,
        value: String,
    },
}

impl Outcome {
    pub(super) fn of_result(key: &str, result: &CommandResult) -> Outcome {
        match result {
            CommandResult::Value { value } => Outcome::of_read(key, value.as_deref()),
            CommandResult::Done => Outcome::Fixed(t!("drawing-succeeded")),
            CommandResult::Mismatch { .. } => Outcome::Fixed(t!("drawing-mismatch")),
            CommandResult::Expired => Outcome::Fixed(t!("drawing-no-result")),
        }
    }

    fn of_read(key: &str, value: Option<&str>) -> Outcome {
        match value {
            Some(value) => Outcome::Read {
                key: key.to_owned(),
                value: value.to_owned(),
            },
            None => Outcome::Fixed(t!("drawing-read-unset")),
        }
    }

    pub(super) fn text(&self) -> String {
        match self {
            Outcome::Fixed(words) => (*words).to_owned(),
            Outcome::SeveralWaiting(count) => t!("drawing-several-waiting", count),
            Outcome::Read { key, value } => t!("drawing-read-result", key, value),
        }
    }

    /// Shortens the key of a read if `line` would otherwise cut off its value.
    pub(super) fn fitted_text(&self, line: TextBox) -> String {
        let text = self.text();
        if let Outcome::Read { key, value } = self
            && !line.fits(&text)
        {
            return t!("drawing-read-result", key = short_key(key), value);
        }
        text
    }
}

/// A quoted key may contain `=`. Only the part before it is shortened.
fn short_key(key: &str) -> String {
    let (head, tail) = key.split_at(key.find('=').unwrap_or(key.len()));
    shorten(head, SHORT_KEY_CHARS) + tail
}
