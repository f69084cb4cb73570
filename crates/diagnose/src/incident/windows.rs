//! Every time window of the analysis, with its reason.

use crate::observation::SECOND_US;

/// A duration as a multiple of the minimum election timeout.
#[derive(Clone, Copy)]
pub(super) struct Timeouts(pub(super) f64);

/// Lines that are closer than this belong to one event. Even a transfer of leadership takes that
/// long, so a shorter time without a leader is not listed.
pub(super) const MOMENT: Timeouts = Timeouts(0.5);
/// A heartbeat that is this late lets a follower time out: etcd logs only the delay beyond two
/// heartbeat intervals, which are the remaining fifth.
pub(super) const STALL: Timeouts = Timeouts(0.8);
/// The longest campaign. Timeouts are drawn from one to two times the minimum.
pub(super) const ROUND: Timeouts = Timeouts(2.0);
/// The time within which a running member notices that it has lost contact. hashicorp/raft checks
/// once per round whether a whole timeout has passed.
pub(super) const DETECTION: Timeouts = Timeouts(3.0);
/// An undisturbed election: detection and one round. A voter without a leader logs a campaign at
/// least this often, so nothing is known about a longer pause.
pub(super) const ELECTION: Timeouts = Timeouts(5.0);
/// A change of leader, including a shutdown and a few split votes.
pub(super) const FAILOVER: Timeouts = Timeouts(10.0);

/// The default election timeout of etcd and Nomad.
pub(super) const DEFAULT_TIMEOUT_US: i64 = SECOND_US;
/// The default election timeout of Consul and Vault.
pub(super) const SLOW_DEFAULT_TIMEOUT_US: i64 = 5 * SECOND_US;
/// The plausible intervals between campaigns. Shorter ones separate the phases of one campaign.
pub(super) const CAMPAIGN_INTERVALS_US: std::ops::Range<i64> = SECOND_US / 10..120 * SECOND_US;

/// The duration of the burst of lines that a process logs when it starts or ends.
pub(super) const BURST_US: i64 = 2 * SECOND_US;
/// The time for which etcd's prober may repeat an error, and the longest interval between the
/// errors about a member that stays unreachable.
pub(super) const ERROR_INTERVAL_US: i64 = 35 * SECOND_US;
/// The distance within which a line counts as near an incident. Periodic tasks and requests with
/// long timeouts take up to a minute to report a fault.
pub(super) const NEARBY_US: i64 = 60 * SECOND_US;

/// The largest skew that a report must withstand if the logs do not bound it.
pub(super) const ASSUMED_SKEW_US: i64 = 3 * SECOND_US;
/// The allowances for drift that are tried in turn, since clocks are adjusted during a long log.
pub(super) const DRIFTS_US: [i64; 3] = [0, SECOND_US / 10, SECOND_US];
/// The smallest skew that visibly misorders quoted lines, and is therefore mentioned.
pub(super) const NOTABLE_SKEW_US: i64 = SECOND_US / 2;
