//! Bounds the number of observations in memory.
//!
//! Unrecognized warnings have a limit of their own, so that a flood of them displaces no election.

use std::collections::BTreeMap;

use super::error::Problem;
use super::timestamp::DAY_US;
use crate::observation::{Kind, Observation, SECOND_US};

/// Maximum number of recognized messages.
const MAX_MESSAGES: usize = 120_000;
/// Maximum number of other warnings.
const MAX_WARNINGS: usize = 20_000;
/// Number of new observations after which the limits are checked.
pub(super) const CHECK_INTERVAL: u64 = 5_000;
/// The periods within which repetitions are folded. The shortest that suffices is used, so that the
/// report can still quote a line from near the incident.
const FOLDING_PERIODS_US: [i64; 4] = [60 * SECOND_US, 3_600 * SECOND_US, DAY_US, i64::MAX];

/// Folds the warnings if there are too many. Returns whether some had to be dropped as well.
pub(super) fn limit_warnings(lists: &mut [&mut Vec<Observation>]) -> bool {
    if count_warnings(lists) <= MAX_WARNINGS {
        return false;
    }
    for period_us in FOLDING_PERIODS_US {
        for list in &mut *lists {
            fold(list, period_us);
        }
        if count_warnings(lists) <= MAX_WARNINGS / 2 {
            return false;
        }
    }

    // Nearly all messages differ. Keep every second one, so that no period is lost entirely.
    for list in lists {
        let mut is_kept = false;
        list.retain(|line| {
            is_kept ^= line.kind == Kind::Warning;
            is_kept || line.kind != Kind::Warning
        });
    }
    true
}

/// Drops the older half of the messages if there are too many, and returns the time of the cut.
pub(super) fn limit_messages(lists: &mut [&mut Vec<Observation>]) -> Result<Option<i64>, Problem> {
    let lines = lists.iter().flat_map(|list| list.iter());
    let messages = lines.filter(|line| line.kind != Kind::Warning);
    let mut times: Vec<i64> = messages.map(|line| line.time.us).collect();
    if times.len() < MAX_MESSAGES {
        return Ok(None);
    }

    let (older, &mut median_us, _) = times.select_nth_unstable(MAX_MESSAGES / 2);
    if older.iter().filter(|&&us| us < median_us).count() < MAX_MESSAGES / 4 {
        return Err(Problem::TooLong);
    }
    for list in lists {
        list.retain(|line| line.time.us >= median_us);
    }
    Ok(Some(median_us))
}

fn count_warnings(lists: &[&mut Vec<Observation>]) -> usize {
    let lines = lists.iter().flat_map(|list| list.iter());
    lines.filter(|line| line.kind == Kind::Warning).count()
}

/// Lets the first warning of each period stand for the similar ones in that period.
fn fold(list: &mut Vec<Observation>, period_us: i64) {
    let mut firsts: BTreeMap<_, &mut Observation> = BTreeMap::new();
    for line in list.iter_mut().filter(|line| line.kind == Kind::Warning) {
        let key = (line.signature, line.member, line.time.us / period_us);
        if let Some(first) = firsts.get_mut(&key) {
            first.count += std::mem::take(&mut line.count);
        } else {
            firsts.insert(key, line);
        }
    }
    list.retain(|line| line.count > 0);
}
