//! Says what a report covers: the checks that ran, and why the others did not.

use std::collections::BTreeMap;
use std::fmt::{self, Formatter};

use raftworks_check::liveness::{self, Excuse};
use raftworks_check::{PROPERTIES, Property, Requirement};
use raftworks_fuzz::external::FailureKind;
use raftworks_sim::external::MembershipModel;

use super::{Report, Unchecked};
use crate::layout::write_wrapped;
use crate::tally::Gap;
use crate::trial::needs_state_machines;

#[derive(Clone, Copy)]
enum Check {
    Safety(Property),
    Liveness,
}

impl Check {
    fn name(self) -> &'static str {
        match self {
            Check::Safety(property) => property.name(),
            Check::Liveness => liveness::NAME,
        }
    }

    fn is_message_rule(self) -> bool {
        matches!(self, Check::Safety(property) if MESSAGE_RULES.contains(&property))
    }
}

/// The guarantees that a search must check if the implementation replicates commands.
const REPLICATION_GUARANTEES: [Check; 2] = [
    Check::Safety(Property::StateMachineSafety),
    Check::Safety(Property::Linearizability),
];

/// The rules that need certain fields of the messages.
const MESSAGE_RULES: [Property; 6] = [
    Property::OneVotePerTerm,
    Property::VoteDurable,
    Property::UpToDateVote,
    Property::LeadershipQuorum,
    Property::AckTruthful,
    Property::AppendsFromLeaders,
];
/// The number of seeds that are sure to exercise those rules.
const MESSAGE_RULE_SEEDS: u64 = 10;
/// The number of seeds that are sure to use each declared feature.
const FEATURE_SEEDS: u64 = 50;

impl Report {
    /// Returns the name of each property that was evaluated at least once.
    pub fn checked(&self) -> Vec<&'static str> {
        all_checks()
            .filter(|&check| self.is_checked(check))
            .map(Check::name)
            .collect()
    }

    /// Returns the name of each property that was violated, even if that was known or expected.
    pub fn violated(&self) -> Vec<&'static str> {
        all_checks()
            .filter(|&check| self.is_violated(check))
            .map(Check::name)
            .collect()
    }

    /// Returns the name of each property that was not checked, and the reason with any remedy.
    pub fn unchecked(&self) -> Vec<(&'static str, String)> {
        self.unchecked_among(all_checks())
    }

    fn unchecked_among(&self, checks: impl Iterator<Item = Check>) -> Vec<(&'static str, String)> {
        // A short search may miss a feature by chance.
        let unused_features = if self.seeds() >= FEATURE_SEEDS {
            self.unused_features()
        } else {
            Vec::new()
        };

        checks
            .filter(|&check| !self.is_checked(check))
            .map(|check| (check.name(), self.reason_not_checked(check)))
            .chain(unused_features)
            .map(|(name, reason)| (name, self.wording.unchecked(reason)))
            .collect()
    }

    /// Returns the checks that the reader can turn on.
    fn available_checks(&self) -> impl Iterator<Item = Check> {
        all_checks()
            .filter(|&check| self.missing_requirement(check) != Some(Requirement::Core))
            .filter(|&check| match check {
                Check::Safety(property) => self.wording.can_check(property),
                Check::Liveness => true,
            })
    }

    /// Returns the names of the guarantees that no run checked, although they apply and were not
    /// turned off. A search with any of them is inconclusive.
    pub fn unchecked_guarantees(&self) -> Vec<&str> {
        self.tally.never_checked.names(self.seeds())
    }

    /// Returns the guarantees that a search must check, and that the runs of this report have not.
    /// Other parts of the same search may still close these gaps.
    pub(super) fn guarantee_gaps(&self) -> Vec<Gap> {
        let mut guarantees = vec![Check::Liveness];
        if !self.capabilities.elections_only {
            guarantees.extend(REPLICATION_GUARANTEES);
        }
        guarantees.retain(|&check| !self.is_checked(check) && !self.is_turned_off(check));

        let features = self.unused_features().into_iter().map(|(name, _)| Gap {
            name,
            min_seeds: FEATURE_SEEDS,
        });
        guarantees
            .into_iter()
            .map(|check| Gap {
                name: check.name(),
                min_seeds: 0,
            })
            .chain(features)
            .collect()
    }

    /// Returns the unchecked guarantee and the reason for each declared feature that no run used.
    fn unused_features(&self) -> Vec<(&'static str, Unchecked)> {
        let declared = &self.capabilities;
        let shows_changes =
            declared.membership != MembershipModel::Fixed && declared.reports_status;
        let never_saw = |effect| self.coverage.get("effect", effect, "") == Some(0);
        let must_check =
            |guarantee| !declared.elections_only && !self.is_turned_off(Check::Safety(guarantee));

        let mut unused = Vec::new();
        if must_check(Property::Linearizability) && declared.reads && never_saw("read-answered") {
            unused.push(("Linearizability with `reads`", Unchecked::UnusedReads));
        }
        if must_check(Property::StateMachineSafety) && declared.snapshots && never_saw("restored") {
            unused.push((
                "State Machine Safety with `snapshots`",
                Unchecked::UnusedSnapshots,
            ));
        }
        if must_check(Property::StateMachineSafety) && shows_changes && !self.changed_voters {
            unused.push((
                "State Machine Safety with `membership`",
                Unchecked::UnusedMembership,
            ));
        }
        unused
    }

    /// Like [`guarantee_gaps`](Report::guarantee_gaps), for the checks that are off because they
    /// need a fuller description of the servers.
    pub(super) fn description_gaps(&self) -> Vec<Gap> {
        self.available_checks()
            .filter_map(|check| self.description_gap(check))
            .collect()
    }

    fn description_gap(&self, check: Check) -> Option<Gap> {
        // The summary of an election-only test has a caveat instead of counting these checks.
        if self.reason_not_checked(check) == Unchecked::ElectionsOnly {
            return None;
        }

        let min_seeds = match self.missing_requirement(check) {
            Some(
                Requirement::Status
                | Requirement::Log
                | Requirement::Messages
                | Requirement::Progress,
            ) => 0,
            // A field that is not described turns a check off too.
            None if check.is_message_rule() && !self.is_checked(check) => MESSAGE_RULE_SEEDS,
            _ => return None,
        };
        Some(Gap {
            name: check.name(),
            min_seeds,
        })
    }

    pub(super) fn write_properties(&self, f: &mut Formatter<'_>) -> fmt::Result {
        writeln!(f, "\nProperties checked: {}", self.checked().len())?;

        let mut by_reason: BTreeMap<String, Vec<&str>> = BTreeMap::new();
        for (name, reason) in self.unchecked_among(self.available_checks()) {
            by_reason.entry(reason).or_default().push(name);
        }

        if !by_reason.is_empty() {
            writeln!(f, "Not checked:")?;
        }
        for (reason, names) in by_reason {
            write_wrapped(f, "  ", &names.join("; "))?;
            write_wrapped(f, "    ", &reason)?;
        }

        self.write_waivers(f)
    }

    /// Returns whether the user has excluded every failure of `check`.
    fn is_turned_off(&self, check: Check) -> bool {
        if self
            .filter
            .only
            .is_some_and(|only| only.name() != check.name())
        {
            return true;
        }
        self.excluded_patterns().any(|pattern| match check {
            Check::Safety(property) => Property::from_name(pattern) == Some(property),
            Check::Liveness => pattern.eq_ignore_ascii_case(liveness::NAME),
        })
    }

    fn is_violated(&self, check: Check) -> bool {
        let mut kinds = self
            .failure_counts
            .iter()
            .chain(&self.ignored_counts)
            .map(|count| &count.kind);
        let Check::Safety(property) = check else {
            return kinds.any(|kind| *kind == FailureKind::Liveness);
        };
        // Neither source is complete. For example, a violation that the scenario expects is not
        // among the failures.
        self.violated.contains(&property) || kinds.any(|kind| kind.property() == Some(property))
    }

    fn is_checked(&self, check: Check) -> bool {
        let is_exercised = match check {
            Check::Safety(property) => self.evaluations(property) > 0,
            Check::Liveness => self.checked_liveness,
        };
        self.is_violated(check) || (is_exercised && self.missing_requirement(check).is_none())
    }

    fn missing_requirement(&self, check: Check) -> Option<Requirement> {
        match check {
            Check::Safety(property) => Requirement::missing_for(property, &self.capabilities),
            Check::Liveness => Requirement::missing_for_liveness(&self.capabilities),
        }
    }

    fn reason_not_checked(&self, check: Check) -> Unchecked {
        match self.missing_requirement(check) {
            Some(Requirement::Log) if self.capabilities.elections_only => Unchecked::ElectionsOnly,
            Some(requirement) => Unchecked::Missing(requirement),
            None => self.reason_not_exercised(check),
        }
    }

    fn reason_not_exercised(&self, check: Check) -> Unchecked {
        let can_be_misled = match check {
            Check::Safety(property) => needs_state_machines(property),
            Check::Liveness => true,
        };
        if self.runs_misled > 0 && can_be_misled {
            return Unchecked::Misled;
        }

        let lacks_votes = self.evaluations(Property::OneVotePerTerm) == 0;
        match check {
            Check::Liveness if self.excused.contains_key(&Excuse::SlowElection) => {
                Unchecked::RecoveryUndecided
            }
            Check::Liveness if !self.excused.is_empty() => Unchecked::RecoveryWaived,
            Check::Safety(
                Property::OneVotePerTerm
                | Property::VoteDurable
                | Property::UpToDateVote
                | Property::LeadershipQuorum,
            ) if lacks_votes => Unchecked::NoVote,
            Check::Safety(Property::VoteDurable) => Unchecked::NoSavedVote,
            Check::Safety(Property::ReadRules) => Unchecked::NoReadWithoutLease,
            Check::Safety(_) if self.capabilities.elections_only => Unchecked::ElectionsOnly,
            Check::Safety(Property::AckTruthful) => Unchecked::NoMatchIndex,
            _ => Unchecked::NotExercised,
        }
    }
}

fn all_checks() -> impl Iterator<Item = Check> {
    PROPERTIES
        .map(Check::Safety)
        .into_iter()
        .chain([Check::Liveness])
}
