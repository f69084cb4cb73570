//! Parses the actions in a scenario file that inject a fault into a network link, a server, a disk
//! or a clock. Examples are `crash` and `delay`.

use raftworks_core::Index;
use raftworks_sim::external::Stall;
use raftworks_sim::{Action, ClockFault, DiskFault, DutyCycle, Fault, SurvivingWrites, Topology};

use super::Parsed;
use super::action::message;
use super::link::endpoints;
use super::selector::selector;
use super::time::{delay_distribution, positive_time_us};
use super::value::{is_digits, number, percentage};
use crate::expected_input::SyntaxElement;
use crate::keywords::{CLOCK_FAULTS, ClockFaultKind, DISK_FAULTS, DiskFaultKind};
use crate::lexer::TokenCursor;

/// Parses the arguments of `crash`, such as `2 keeping 1 torn`.
pub(super) fn crash(line: &mut TokenCursor<'_>) -> Parsed<Action> {
    let target = selector(line)?;
    let writes = if line.take_word("keeping") {
        line.require(SyntaxElement::SurvivingWrites, |word| {
            if word.eq_ignore_ascii_case("all") {
                return Some(u32::MAX);
            }
            word.parse().ok()
        })?
    } else {
        0
    };
    let torn = line.take_word("torn");

    // A crash that loses all pending writes is an ordinary one.
    if writes == 0 && !torn {
        return Ok(Action::Crash(target));
    }
    let surviving = SurvivingWrites { writes, torn };
    Ok(Action::Fault(Fault::Crash { target, surviving }))
}

/// Parses `off`, or a duration and an optional range of scheduling points.
fn stall(line: &mut TokenCursor<'_>) -> Parsed<Stall> {
    if line.take_word("off") {
        return Ok(Stall::OFF);
    }

    let mut stall = Stall::everywhere(positive_time_us(line)?);
    if line.take_word("points") {
        stall.first_point = scheduling_point(line, 0)?;
        line.require_word("to")?;
        stall.last_point = scheduling_point(line, stall.first_point)?;
    }
    Ok(stall)
}

fn scheduling_point(line: &mut TokenCursor<'_>, min: u64) -> Parsed<u64> {
    line.require(SyntaxElement::SchedulingPoint, |word| {
        let point = word.parse().ok()?;
        (min..=Stall::LAST_POINT).contains(&point).then_some(point)
    })
}

/// Parses the arguments of `verb`, which must be one of the `FAULT_VERBS`.
pub(super) fn fault(verb: &str, line: &mut TokenCursor<'_>) -> Parsed<Fault> {
    Ok(match verb {
        "clog" => {
            let (from, to) = endpoints(line)?;
            Fault::Clog { from, to }
        }
        "unclog" => {
            let (from, to) = endpoints(line)?;
            Fault::Unclog { from, to }
        }
        "flap" => flap(line)?,
        "bridge" => Fault::Shape(Topology::Bridge(selector(line)?)),
        "ring" => Fault::Shape(Topology::Ring),
        "chain" => Fault::Shape(Topology::Chain),
        "delay" => {
            let id = message(line)?;
            line.require_word("by")?;
            Fault::Delay(id, positive_time_us(line)?)
        }
        "deliver" => Fault::Deliver(message(line)?),
        "slow" => {
            let target = selector(line)?;
            let us = if line.take_word("off") {
                0
            } else {
                positive_time_us(line)?
            };
            Fault::Slow { target, us }
        }
        "pause-apply" => Fault::PauseApply(selector(line)?),
        "resume-apply" => Fault::ResumeApply(selector(line)?),
        "stall" => Fault::Stall(selector(line)?, stall(line)?),
        "backup" => Fault::Backup(selector(line)?),
        "rollback" => Fault::RollBack(selector(line)?),
        "disk" => Fault::Disk {
            target: selector(line)?,
            fault: disk(line)?,
        },
        "clock" => Fault::Clock {
            target: selector(line)?,
            fault: clock(line)?,
        },
        _ => unreachable!("every word in `FAULT_VERBS` has an arm"),
    })
}

/// Parses the arguments of `flap`, such as `1 -> 2 every 100ms up 50%`.
fn flap(line: &mut TokenCursor<'_>) -> Parsed<Fault> {
    let (from, to) = endpoints(line)?;
    line.require_word("every")?;
    let period_us = positive_time_us(line)?;
    line.require_word("up")?;
    let up_ppm = percentage(line)?;

    Ok(Fault::Flap {
        from,
        to,
        duty_cycle: DutyCycle { period_us, up_ppm },
    })
}

fn disk(line: &mut TokenCursor<'_>) -> Parsed<DiskFault> {
    let kind = line.require_one_of(SyntaxElement::DiskFault, &DISK_FAULTS)?;
    Ok(match kind {
        DiskFaultKind::Latency => DiskFault::Latency(delay_distribution(line)?),
        DiskFaultKind::Stuck => DiskFault::Stuck,
        DiskFaultKind::Full => DiskFault::Full,
        DiskFaultKind::Failing => DiskFault::Failing,
        DiskFaultKind::Lying => DiskFault::Lying,
        DiskFaultKind::Corrupt => DiskFault::Corrupt,
        DiskFaultKind::Truncate => {
            let first_lost = number(line, SyntaxElement::FirstLostEntry)?;
            // Indexes start at 1, so 0 also stands for the whole log.
            DiskFault::Truncate(Index(first_lost.max(1)))
        }
        DiskFaultKind::Healthy => DiskFault::Healthy,
    })
}

fn clock(line: &mut TokenCursor<'_>) -> Parsed<ClockFault> {
    let kind = line.require_one_of(SyntaxElement::ClockFault, &CLOCK_FAULTS)?;
    Ok(match kind {
        ClockFaultKind::Rate => ClockFault::Rate(line.require(SyntaxElement::Rate, rate_permille)?),
        ClockFaultKind::Ahead => ClockFault::Ahead(positive_time_us(line)?),
        ClockFaultKind::Back => ClockFault::Back(positive_time_us(line)?),
        ClockFaultKind::Reset => ClockFault::Reset,
    })
}

/// Converts a clock rate of up to 1000%, with at most one decimal place, to parts per thousand.
fn rate_permille(word: &str) -> Option<u32> {
    const MAX_PERMILLE: u32 = 10_000;
    const MAX_WHOLE_DIGITS: usize = 4;

    let percent = word.strip_suffix('%')?;
    let (whole, tenth) = percent.split_once('.').unwrap_or((percent, "0"));
    if !is_digits(whole) || !is_digits(tenth) || whole.len() > MAX_WHOLE_DIGITS || tenth.len() != 1
    {
        return None;
    }

    let permille = whole.parse::<u32>().ok()? * 10 + tenth.parse::<u32>().ok()?;
    (permille <= MAX_PERMILLE).then_some(permille)
}
