//! What is selected: its fields, and what can be done to it.

use crate::t;

/// Yes or no.
pub fn yes_or_no(yes: bool) -> &'static str {
    if yes {
        t!("inspector-yes")
    } else {
        t!("inspector-no")
    }
}
