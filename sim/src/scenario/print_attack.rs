//! Prints the actions of a network attacker in scenario syntax.

use std::fmt::{self, Display, Formatter};

use super::keywords::kind_word;
use super::print::Value;
use crate::security::attack::{Attack, Lie, Passing};
use crate::security::protection::Protection;

impl Display for Attack {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Attack::Tap { from, to } => write!(f, "tap {from} -> {to}"),
            Attack::Replay(message) => write!(f, "replay {message}"),
            Attack::Redirect { message, to } => write!(f, "redirect {message} to {to}"),
            Attack::Alter { message, lie } => write!(f, "alter {message}{lie}"),
            Attack::Forge { message, lie } => write!(f, "forge {message}{lie}"),
            Attack::ForgeChange(change) => write!(f, "forge {change}"),
            Attack::Hold(message) => write!(f, "hold {message}"),
            Attack::Release(message) => write!(f, "release {message}"),
            Attack::StealKeys(who) => write!(f, "steal-keys {who}"),
            Attack::RenewKeys => f.write_str("renew-keys"),
        }
    }
}

impl Display for Passing {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let kind = kind_word(self.kind);
        write!(f, "{kind} from {} to {}", self.from, self.to)
    }
}

impl Display for Lie {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        if let Some(term) = self.term {
            write!(f, " in term {term}")?;
        }
        if let Some((key, value)) = &self.entry {
            write!(f, " entry {}={}", Value(key), Value(value))?;
        }
        f.write_str(if self.committed { " committed" } else { "" })
    }
}

impl Display for Protection {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}
