//! The laboratories.

use raftworks_labs::experiment::Measure;
use raftworks_sim::ServerId;

use super::commands::Named;
use super::situations::{capital, number};
use super::text::Text;
use super::{decimal, labs, servers};

/// The texts of this file.
pub struct Labs {
    pub title: &'static str,
    pub yours: &'static str,
    /// While all run.
    pub any_one_may_fail: Text<1>,
    pub any_may_fail: Text<2>,
    /// Some are off.
    pub one_is_off: &'static str,
    pub are_off: Text<1>,
    /// And then.
    pub one_more: &'static str,
    pub more: Text<1>,
    pub all_are_needed: &'static str,
    pub each_is_needed: &'static str,
    pub is_needed: Text<1>,
    pub are_needed: Text<1>,
    pub nobody: &'static str,
    pub no_quorum: &'static str,
    pub too_many: Text<1>,
    pub tap: &'static str,
    /// The labels in the picture.
    pub needed: &'static str,
    pub off: &'static str,
    pub outage: &'static str,
    pub each_down: &'static str,
    pub percent: Text<1>,
    pub of_servers: Text<1>,
    pub longer_than: Text<1>,
    pub put_back: &'static str,
    pub do_it: &'static str,
    pub members: &'static str,
    pub how: &'static str,
    /// The other questions.
    pub who_decides: Named,
    pub is_less_enough: Named,
    pub who_leads: Named,
    /// With whom writes are the fastest: a server, and how long they take with it, with the
    /// slowest, or with the leader that there is.
    pub any_may_lead: &'static str,
    pub leads_well: Text<1>,
    pub should_lead: Text<1>,
    pub commits_after: Text<1>,
    pub others_take: Text<2>,
    pub instead_of: Text<3>,
    pub how_soon: &'static str,
    /// Two quorums that share no server.
    pub two_leaders: &'static str,
    pub elected_by: Text<2>,
    pub lost_write: &'static str,
    pub unknown_to: Text<2>,
    pub only_cut_off: &'static str,
    pub recount: &'static str,
    pub watch: &'static str,
    /// Quorums that meet, and their sizes.
    pub all_meet: &'static str,
    pub votes_elect: &'static str,
    pub copies_commit: &'static str,
    /// The way to other members.
    pub one_by_one: &'static str,
    pub at_once: &'static str,
    pub one_decides: &'static str,
    pub decide: Text<1>,
    pub tap_members: &'static str,
    pub one_step: &'static str,
    pub steps: Text<1>,
    pub on_the_way: Text<1>,
    pub no_way: &'static str,
    pub comes: &'static str,
    pub goes: &'static str,
    /// What a step does.
    pub teach: Text<1>,
    pub add: Text<1>,
    pub remove: Text<1>,
    pub all_change: &'static str,
    pub by_itself: &'static str,
    /// What it tolerates, and what speaks against staying there.
    pub none_fails: &'static str,
    pub one_fails: &'static str,
    pub many_fail: Text<1>,
    pub fewer: &'static str,
    pub even_buys_nothing: &'static str,
    pub while_both: &'static str,
    /// Servers, and how much of the time the cluster works with them as they are, and without.
    pub better_without: Text<3>,
    /// Servers, how many may fail with them, and the same.
    pub better_with: Text<4>,
    /// What is asked at first, and the answer.
    pub guess: &'static str,
    pub guessed: &'static str,
    /// How long a cluster is without a leader.
    pub elections: &'static str,
    /// So many crashes.
    pub crashes: Text<1>,
    /// After how long half of the elections are over.
    pub half: Text<1>,
    pub half_never: &'static str,
    pub chance: &'static str,
    pub shortest: &'static str,
    pub random_part: &'static str,
    pub round_trip: &'static str,
    pub disk: &'static str,
    /// From when to when, with the unit of the second one.
    pub from_to: Text<2>,
    pub over_after: &'static str,
    pub paper: &'static str,
    pub as_published: &'static str,
    pub yours_now: &'static str,
    pub use_these: &'static str,
    pub in_use: &'static str,
    /// One of the crashes is played: what can be watched, and what it is called then.
    pub watch_one: Text<1>,
    pub watch_never: &'static str,
    pub without: Text<1>,
    pub without_end: &'static str,
    /// Two settings beside each other: the first one is kept, or given up; what it is called, and
    /// what the second one makes of it.
    pub compare: &'static str,
    pub compare_no_more: &'static str,
    pub before: &'static str,
    pub same: &'static str,
    pub less: Text<1>,
    /// What shorter timeouts cost.
    pub hasty: &'static str,
    pub more_time: Text<1>,
    /// Takes the outcome along: the chart, the numbers, and the command.
    pub save: &'static str,
    pub save_chart: &'static str,
    pub save_table: &'static str,
    pub copy_command: &'static str,
    /// What can be measured: what it is called, and what stands
    /// above a chart of how much of it stays below which value.
    pub measures: Measures,
    /// That, for each value of a setting.
    pub by: Text<2>,
    /// The names of two curves: so many stay below.
    pub of_2: &'static str,
    pub of_100: &'static str,
    /// How long: seconds, minutes, hours, days.
    pub in_seconds: Text<1>,
    pub in_minutes: Text<1>,
    pub in_hours: Text<1>,
    pub in_days: Text<1>,
}

texts_of! { Measures((&'static str, &'static str)) for Measure {
    without_leader: Measure::WithoutLeader,
    latency: Measure::Latency,
    throughput: Measure::Throughput,
    elections: Measure::Elections,
    messages: Measure::Messages,
} }

/// What may fail: of so many voters, so many are off, and so many more may fail.
pub fn may_fail(voters: usize, off: usize, more: usize, needed: &[ServerId]) -> String {
    let words = labs();
    let is_off = match off {
        0 => String::new(),
        1 => words.one_is_off.to_owned(),
        _ => capital(&words.are_off.with([&number(off)])),
    };
    let then = match (more, off) {
        (1, 0) => words.any_one_may_fail.with([&number(voters)]),
        (1.., 0) => words.any_may_fail.with([&number(more), &number(voters)]),
        (1, _) => words.one_more.to_owned(),
        (1.., _) => words.more.with([&number(more)]),
        (0, 0) if needed.len() == voters => words.all_are_needed.to_owned(),
        _ if needed.len() == voters - off => words.each_is_needed.to_owned(),
        _ if needed.len() == 1 => words.is_needed.with([&servers(needed)]),
        _ => words.are_needed.with([&servers(needed)]),
    };
    [is_off, then].join(" ").trim().to_owned()
}

/// What is measured, and what stands above a chart of how much of it stays below which value.
pub fn measured(measure: Measure) -> (&'static str, &'static str) {
    labs().measures.of(measure)
}

/// So long, in the unit that people would take.
pub fn length(seconds: f64) -> String {
    let units = [1.0, 60.0, 3_600.0, 86_400.0];
    let (words, place) = (labs(), units.iter().rposition(|unit| seconds >= *unit));
    let place = place.unwrap_or(0);
    let value = seconds / units[place];
    let digits = u32::from(value < 9.95 && place > 1);
    let names = [
        words.in_seconds,
        words.in_minutes,
        words.in_hours,
        words.in_days,
    ];
    names[place].with([&decimal(value, digits)])
}
