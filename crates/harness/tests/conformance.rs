//! Tests that the conformance test passes correct adapters, and names the mistake of broken ones.

use std::sync::atomic::{AtomicU64, Ordering};

use raftworks_harness::{Capabilities, Change, Input, MessageInfo, Setup, Verdict};
use raftworks_sim::external::{Opaque, Output, StepResult};

use crate::core_adapter::CoreNode;
use crate::fixtures::{Tampered, Textbook, assert_contains, harness, harness_for};

/// Asserts that the check named `check` fails, and that the report contains `advice`.
#[track_caller]
fn assert_caught(adapter: Tampered, check: &str, advice: &str) {
    let report = harness(adapter).conformance();
    assert_eq!(report.verdict(), Verdict::Failed, "{report}");
    assert_contains(&report, &format!("The check \"{check}\" failed."));
    assert_contains(&report, advice);
}

fn starting(start: fn(&mut Setup, &mut Vec<Opaque>)) -> Tampered {
    Tampered {
        start,
        ..Tampered::new::<CoreNode>()
    }
}

fn dropping(drops: fn(&Setup, &Input<Opaque>) -> bool) -> Tampered {
    Tampered {
        drops,
        ..Tampered::new::<CoreNode>()
    }
}

fn changing(result: fn(Option<&Input<Opaque>>, &mut StepResult)) -> Tampered {
    Tampered {
        result,
        ..Tampered::new::<CoreNode>()
    }
}

fn textbook(result: fn(Option<&Input<Opaque>>, &mut StepResult)) -> Tampered {
    Tampered {
        result,
        ..Tampered::new::<Textbook<false>>()
    }
}

fn remove(result: &mut StepResult, is_lost: fn(&Output) -> bool) {
    result.outputs.retain(|output| !is_lost(output));
}

fn redescribe(result: &mut StepResult, change: fn(&mut MessageInfo)) {
    for output in &mut result.outputs {
        if let Output::Send { info, .. } = output {
            change(info);
        }
    }
}

#[test]
fn correct_adapters_pass_the_checks_that_apply_to_them() {
    let core = harness_for::<CoreNode>().conformance();
    core.assert_passed();
    assert_contains(&core, "removing a voter, learners, joint changes");

    let textbook = harness_for::<Textbook<false>>().conformance();
    textbook.assert_passed();
    assert_contains(
        &textbook,
        "timers, replication, failover, restart, forced elections Properties checked",
    );
}

#[test]
fn an_adapter_that_reports_nothing_passes() {
    let mut adapter = textbook(|_, result| {
        (result.status, result.log) = (None, None);
        redescribe(result, |info| *info = MessageInfo::Other);
    });
    adapter.capabilities = Capabilities::NONE;

    harness(adapter).conformance().assert_passed();
}

#[test]
fn catches_timer_mistakes() {
    let never_set =
        textbook(|_, result| remove(result, |output| matches!(output, Output::WakeAt(_))));
    assert_caught(never_set, "timers", "Use `Io::wake_at` in `start`");

    let set_once = textbook(|input, result| {
        if input.is_some() {
            remove(result, |output| matches!(output, Output::WakeAt(_)));
        }
    });
    assert_caught(set_once, "timers", "The timer does not repeat");

    let silent =
        textbook(|_, result| remove(result, |output| matches!(output, Output::Send { .. })));
    assert_caught(silent, "timers", "sent no message for 3 seconds");
}

#[test]
fn catches_colliding_seeds() {
    let mut adapter = textbook(|_, _| {});
    adapter.start = |setup, _| setup.seed = setup.cluster_seed;
    assert_caught(adapter, "timers", "Their random seeds collide");
}

#[test]
fn catches_nondeterminism() {
    static STARTS: AtomicU64 = AtomicU64::new(0);
    let adapter = starting(|setup, _| setup.seed = STARTS.fetch_add(1, Ordering::Relaxed));
    assert_caught(adapter, "replication", "The first difference is on server");
}

#[test]
fn catches_lost_proposals() {
    let adapter = dropping(|_, input| matches!(input, Input::Propose(_)));
    assert_caught(adapter, "replication", "no server applied a command");
}

#[test]
fn catches_declared_reports_that_are_empty() {
    let no_progress = changing(|_, result| {
        if let Some(status) = &mut result.status {
            status.followers.clear();
        }
    });
    assert_caught(no_progress, "replication", "must set `Status::followers`");

    let no_status = textbook(|_, result| (result.status, result.log) = (None, None));
    assert_caught(no_status, "timers", "`status` must give the role and term");

    let no_log = textbook(|_, result| {
        result.log = None;
        if let Some(status) = &mut result.status {
            status.last_index = 0;
        }
    });
    assert_caught(no_log, "replication", "it must set `Status::last_index`");

    let undescribed = textbook(|_, result| redescribe(result, |info| *info = MessageInfo::Other));
    assert_caught(undescribed, "replication", "`describe`");
}

#[test]
fn catches_misdescribed_messages() {
    let swapped_vote = textbook(|_, result| {
        redescribe(result, |info| {
            if let MessageInfo::RequestVote {
                last_log_index,
                last_log_term,
                ..
            } = info
            {
                std::mem::swap(last_log_index, last_log_term);
            }
        });
    });
    assert_caught(swapped_vote, "failover", "a `RequestVote` does not match");

    let swapped_append = textbook(|_, result| {
        redescribe(result, |info| {
            if let MessageInfo::AppendEntries {
                prev_log_index,
                prev_log_term,
                ..
            } = info
            {
                std::mem::swap(prev_log_index, prev_log_term);
            }
        });
    });
    assert_caught(
        swapped_append,
        "replication",
        "`describe` fills in `AppendEntries`",
    );

    let no_acknowledgment = textbook(|_, result| {
        redescribe(result, |info| {
            if let MessageInfo::AppendEntriesReply { success, .. } = info {
                *success = false;
            }
        });
    });
    assert_caught(
        no_acknowledgment,
        "replication",
        "a successful `AppendEntriesReply`",
    );
}

#[test]
fn catches_persistence_mistakes() {
    let no_sync = textbook(|_, result| remove(result, |output| *output == Output::Sync));
    assert_caught(
        no_sync,
        "replication",
        "The check also found that no server ever synced its records",
    );

    let late_sync =
        textbook(|_, result| result.outputs.sort_by_key(|output| *output == Output::Sync));
    assert_caught(late_sync, "replication", "sync them before sending");

    let no_write =
        textbook(|_, result| remove(result, |output| matches!(output, Output::Write(_))));
    assert_caught(
        no_write,
        "replication",
        "must pass its state to `Io::write`",
    );

    let no_recovery = starting(|_, disk| disk.truncate(1));
    assert_caught(
        no_recovery,
        "restart",
        "`start` must recover the term, vote and log",
    );
}

#[test]
fn catches_snapshots_that_are_not_restored() {
    let not_installed =
        changing(|_, result| remove(result, |output| matches!(output, Output::Restore(_))));
    assert_caught(
        not_installed,
        "snapshots",
        "pass it to `Io::restore` on the server that installs",
    );

    let not_loaded = changing(|input, result| {
        if input.is_none() {
            remove(result, |output| matches!(output, Output::Restore(_)));
        }
    });
    assert_caught(
        not_loaded,
        "restart from a snapshot",
        "`Io::restore` in `start`",
    );
}

#[test]
fn catches_a_joining_server_that_counts_itself_as_a_voter() {
    let adapter = starting(|setup, _| {
        if !setup.voters.contains(&setup.id) {
            setup.voters.push(setup.id);
        }
    });
    assert_caught(
        adapter.clone(),
        "waiting to join",
        "counts itself as a voter",
    );

    let unreported = Tampered {
        result: |_, result| {
            if let Some(status) = &mut result.status {
                status.membership = None;
            }
        },
        ..adapter
    };
    assert_caught(
        unreported,
        "waiting to join",
        "must not count itself as a voter",
    );
}

#[test]
fn catches_declared_capabilities_that_do_nothing() {
    let cases = [
        (
            dropping(|_, input| *input == Input::ElectionTimeout),
            "forced elections",
            "declares `forced_elections`",
        ),
        (
            dropping(|_, input| matches!(input, Input::Read(_))),
            "reads",
            "Use `Io::read_at`",
        ),
        (
            dropping(|_, input| matches!(input, Input::LeaseRead(_))),
            "lease reads",
            "`Input::LeaseRead`",
        ),
        (
            dropping(|_, input| *input == Input::Compact),
            "snapshots",
            "declares `snapshots`",
        ),
        (
            dropping(|_, input| matches!(input, Input::TransferLeadership(_))),
            "transfers",
            "`Input::TransferLeadership`",
        ),
        (
            starting(|setup, _| setup.pre_vote = false),
            "PreVote",
            "kept raising its term",
        ),
        (
            starting(|setup, _| setup.check_quorum = false),
            "CheckQuorum",
            "must step down",
        ),
        (
            dropping(|_, input| matches!(input, Input::ChangeMembership(_))),
            "adding a voter",
            "`Change::AddVoter`",
        ),
        (
            dropping(|_, input| matches!(input, Input::ChangeMembership(Change::Remove(_)))),
            "removing a voter",
            "`Change::Remove`",
        ),
        (
            starting(|setup, _| setup.learners.clear()),
            "learners",
            "`Setup::learners`",
        ),
        (
            dropping(|_, input| matches!(input, Input::ChangeMembership(Change::Replace { .. }))),
            "joint changes",
            "`Change::Replace`",
        ),
    ];
    for (adapter, check, advice) in cases {
        assert_caught(adapter, check, advice);
    }
}

#[test]
fn catches_a_capability_without_its_prerequisite() {
    let mut adapter = textbook(|_, _| {});
    adapter.capabilities.reports_status = false;

    let report = harness(adapter).conformance();
    let expected = "the adapter declares `reports_log`, which requires `reports_status`";
    assert_eq!(
        (report.verdict(), report.error()),
        (Verdict::Failed, Some(expected))
    );
}
