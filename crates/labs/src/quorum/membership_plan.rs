//! Plans a membership change and reports the fault tolerance after each step.
//!
//! Voters that are down leave first, because they enlarge the quorum without helping to reach it.
//! If one of three voters is down, adding a fourth would make all three running servers necessary.
//!
//! New servers then join as learners before they vote (dissertation §4.2.1). Running voters leave
//! last, so the fault tolerance never drops below the lower of its initial and final values.

use std::fmt;

use raftworks_sim::{
    Configuration, ConfigurationError, Leave, MemberChange, MemberSettings, Members, Quorums,
    Selector, ServerId,
};

use crate::quorum::tolerance::{Failures, QuorumSystem, TooManyVoters};

/// The method used to change the membership.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum ChangeStrategy {
    /// Add or remove one voter at a time (dissertation §4.1).
    #[default]
    SingleServer,
    /// Change all voters at once, using joint consensus (§6).
    JointConsensus,
}

/// A reason not to remain in the configuration that a step produces.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum StepWarning {
    /// The fault tolerance is lower than before the step.
    Fewer,
    /// The number of voters is even, and the step has not raised the fault tolerance.
    Even,
}

/// One step of a membership change, with the properties of the resulting configuration.
#[derive(Clone, PartialEq, Debug)]
pub struct MembershipStep {
    /// The change to request from the leader, or `None` if the leader takes this step
    /// automatically.
    pub change: Option<MemberChange>,
    /// Whether the configuration is joint.
    pub is_joint: bool,
    /// Number of voters.
    pub voters: usize,
    /// Number of further voter failures that are tolerated in the worst case.
    pub fault_tolerance: usize,
    /// Availability, from 0 to 1, if the cluster remained in this configuration and the servers
    /// that are down stayed down.
    pub availability: f64,
    /// A reason not to remain in this configuration, if there is one.
    pub warning: Option<StepWarning>,
}

/// Error returned when a membership change cannot be planned.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum PlanError {
    /// A configuration in the plan is invalid, or its quorums do not overlap those of the previous
    /// one.
    InvalidConfiguration(ConfigurationError),
    /// A configuration has too many voters to analyze.
    TooManyVoters(TooManyVoters),
    /// The current configuration cannot commit entries. A remaining leader might still remove a
    /// failed voter, because a configuration takes effect when it is appended (§6), but a plan
    /// does not rely on that.
    Unavailable,
    /// A configuration in the plan could not commit entries, because of existing faults.
    LosesQuorum,
    /// This new voter cannot receive the log.
    CannotCatchUp(ServerId),
}

impl fmt::Display for PlanError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            PlanError::InvalidConfiguration(error) => error.fmt(f),
            PlanError::TooManyVoters(error) => error.fmt(f),
            PlanError::Unavailable => {
                f.write_str("the current voters cannot commit entries, which a plan requires")
            }
            PlanError::LosesQuorum => f.write_str("the new voters could not commit entries"),
            PlanError::CannotCatchUp(id) => write!(f, "server {id} cannot receive the log"),
        }
    }
}

impl From<ConfigurationError> for PlanError {
    fn from(error: ConfigurationError) -> PlanError {
        PlanError::InvalidConfiguration(error)
    }
}

impl From<TooManyVoters> for PlanError {
    fn from(error: TooManyVoters) -> PlanError {
        PlanError::TooManyVoters(error)
    }
}

/// Returns the steps that change the voters of `from` to `to`.
///
/// # Errors
///
/// Fails if `to` is not a valid set of voters, a single-server change would be unsafe, the servers
/// that are down prevent a step, or there are too many voters to analyze.
pub fn plan(
    from: &Members,
    to: &[ServerId],
    strategy: ChangeStrategy,
    failures: &Failures,
) -> Result<Vec<MembershipStep>, PlanError> {
    let target = Members::new(to.to_vec())?;
    if from.voters() == target.voters() {
        return Ok(Vec::new());
    }

    let quorums = QuorumSystem::of(&from.clone().into())?;
    let tolerance = quorums.remaining_fault_tolerance(&failures.down);
    let mut planner = Planner {
        members: settings_of(from),
        initial_tolerance: tolerance.ok_or(PlanError::Unavailable)?,
        failures,
        steps: Vec::new(),
    };

    let joining = voters_only_in(&target, from);
    if let Some(&id) = joining.iter().find(|id| failures.down.contains(id)) {
        return Err(PlanError::CannotCatchUp(id));
    }

    match strategy {
        ChangeStrategy::SingleServer => {
            let (dead, running): (Vec<_>, Vec<_>) = voters_only_in(from, &target)
                .into_iter()
                .partition(|id| failures.down.contains(id));
            planner.remove_voters(&dead)?;

            // By default, etcd refuses a second learner.
            for &id in &joining {
                planner.add_learners(&[id])?;
                planner.promote(id)?;
            }

            planner.remove_voters(&running)?;
        }
        ChangeStrategy::JointConsensus => {
            // The dead voters are not among the new ones, so they never enlarge a quorum.
            planner.add_learners(&joining)?;
            planner.change_jointly(&target)?;
        }
    }
    Ok(planner.steps)
}

fn voters_only_in(members: &Members, other: &Members) -> Vec<ServerId> {
    members
        .voters()
        .iter()
        .copied()
        .filter(|id| !other.voters().contains(id))
        .collect()
}

fn settings_of(members: &Members) -> MemberSettings {
    let majority = Quorums::majority(members.voters().len());
    MemberSettings {
        voters: members.voters().to_vec(),
        learners: members.learners().to_vec(),
        quorums: Some(members.quorums()).filter(|sizes| *sizes != majority),
    }
}

struct Planner<'a> {
    /// The membership after the last of `steps`.
    members: MemberSettings,
    initial_tolerance: usize,
    failures: &'a Failures,
    steps: Vec<MembershipStep>,
}

impl Planner<'_> {
    fn analyze(
        &self,
        change: Option<MemberChange>,
        next: &Configuration,
    ) -> Result<MembershipStep, PlanError> {
        let quorums = QuorumSystem::of(next)?;
        let tolerance = quorums.remaining_fault_tolerance(&self.failures.down);
        Ok(MembershipStep {
            change,
            is_joint: next.is_joint(),
            voters: quorums.voters().len(),
            fault_tolerance: tolerance.ok_or(PlanError::LosesQuorum)?,
            availability: quorums.availability(self.failures),
            warning: None,
        })
    }

    fn push_voter_step(
        &mut self,
        change: Option<MemberChange>,
        next: &Configuration,
    ) -> Result<(), PlanError> {
        let step = self.analyze(change, next)?;
        let before = self
            .steps
            .last()
            .map_or(self.initial_tolerance, |last| last.fault_tolerance);

        let is_even = step.voters.is_multiple_of(2) && !step.is_joint;
        let warning = if step.fault_tolerance < before {
            Some(StepWarning::Fewer)
        } else if is_even && step.fault_tolerance == before {
            Some(StepWarning::Even)
        } else {
            None
        };

        self.steps.push(MembershipStep { warning, ..step });
        Ok(())
    }

    /// Adds the joining servers as learners, unless they already are. The voters do not change, so
    /// a single step can add all of them.
    fn add_learners(&mut self, joining: &[ServerId]) -> Result<(), PlanError> {
        let new_learners: Vec<ServerId> = joining
            .iter()
            .filter(|id| !self.members.learners.contains(id))
            .copied()
            .collect();
        self.members.learners.extend(&new_learners);

        let change = match new_learners[..] {
            [] => return Ok(()),
            [one] if self.members.quorums.is_none() => {
                MemberChange::AddLearner(Selector::Server(one))
            }
            _ => MemberChange::Replace {
                members: self.members.clone(),
                stay: false,
            },
        };

        // The step leaves the voters as they were, so it deserves no warning of its own.
        let step = self.analyze(Some(change), &self.members.build()?.into())?;
        self.steps.push(step);
        Ok(())
    }

    fn promote(&mut self, id: ServerId) -> Result<(), PlanError> {
        self.change_one_voter(MemberChange::AddVoter(Selector::Server(id)), |members| {
            members.voters.push(id);
            members.learners.retain(|other| *other != id);
        })
    }

    fn remove_voters(&mut self, voters: &[ServerId]) -> Result<(), PlanError> {
        for &id in voters {
            self.change_one_voter(MemberChange::Remove(Selector::Server(id)), |members| {
                members.voters.retain(|other| *other != id);
            })?;
        }
        Ok(())
    }

    /// Appends a step that adds or removes one voter. This resets custom quorum sizes to
    /// majorities.
    fn change_one_voter(
        &mut self,
        change: MemberChange,
        update: impl FnOnce(&mut MemberSettings),
    ) -> Result<(), PlanError> {
        let before = self.members.build()?;
        update(&mut self.members);
        self.members.quorums = None;
        let next = self.members.build()?;

        match before.disjoint_from(&next) {
            Some(pair) => Err(ConfigurationError::Disjoint(pair).into()),
            None => self.push_voter_step(Some(change), &next.into()),
        }
    }

    /// Appends the two steps of joint consensus: entering the joint configuration and leaving it.
    fn change_jointly(&mut self, target: &Members) -> Result<(), PlanError> {
        let before = self.members.build()?;

        let members = &mut self.members;
        members.voters = target.voters().to_vec();
        members.learners.retain(|id| !target.voters().contains(id));
        members.quorums = None;
        let next = members.build()?;

        let change = MemberChange::Replace {
            members: members.clone(),
            stay: false,
        };
        let joint = Configuration::joint(before, next.clone(), Leave::Automatic);
        self.push_voter_step(Some(change), &joint)?;
        self.push_voter_step(None, &next.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids;

    /// Formats each step of a plan as its change, fault tolerance and warning.
    fn steps(
        from: &str,
        to: impl IntoIterator<Item = u64>,
        strategy: ChangeStrategy,
    ) -> Vec<String> {
        let text = format!("servers 9\nmembers {from}\n");
        let scenario = raftworks_scenario::Scenario::parse(&text).unwrap();
        let members = scenario.cluster.members.clone().unwrap().build().unwrap();
        let steps = plan(&members, &ids(to), strategy, &Failures::independent(0.01)).unwrap();

        let format_step = |step: MembershipStep| {
            let change = step
                .change
                .map_or("-".to_owned(), |change| change.to_string());
            let warning = step
                .warning
                .map_or(String::new(), |warning| format!(" {warning:?}"));
            format!("{change}: {}{warning}", step.fault_tolerance)
        };
        steps.into_iter().map(format_step).collect()
    }

    #[test]
    fn single_server_plan_adds_before_it_removes() {
        assert_eq!(
            steps("1 2 3", 1..=5, ChangeStrategy::SingleServer),
            [
                "add learner 4: 1",
                "add voter 4: 1 Even",
                "add learner 5: 1",
                "add voter 5: 2",
            ]
        );
        assert_eq!(
            steps("1 2 3 learners 4", [4, 3], ChangeStrategy::SingleServer),
            ["add voter 4: 1 Even", "remove 1: 1", "remove 2: 0 Fewer",]
        );
        assert!(steps("1 2 3", 1..=3, ChangeStrategy::SingleServer).is_empty());
    }

    #[test]
    fn joint_plan_adds_learners_then_enters_and_leaves() {
        assert_eq!(
            steps("1 2 3", 4..=6, ChangeStrategy::JointConsensus),
            [
                "reconfigure 1 2 3 learners 4 5 6: 1",
                "reconfigure 4 5 6: 1",
                "-: 1",
            ]
        );
        assert!(steps("1 2 3", 1..=3, ChangeStrategy::JointConsensus).is_empty());
    }

    #[test]
    fn fault_tolerance_never_drops_below_both_endpoints() {
        for (from, to) in [
            ("1 2 3", ids(4..=6)),
            ("1 2 3 4 5", ids(4..=6)),
            ("1 2", ids(3..=9)),
        ] {
            let plain = steps(from, to.iter().map(|id| id.0), ChangeStrategy::SingleServer);
            let failures = |step: &String| {
                step.split(": ").nth(1).unwrap()[..1]
                    .parse::<usize>()
                    .unwrap()
            };
            let ends = [from.split(' ').count(), to.len()].map(|voters| (voters - 1) / 2);
            let minimum = plain.iter().map(failures).min().unwrap();
            assert!(minimum >= ends[0].min(ends[1]), "{plain:?}");
        }
    }

    #[test]
    fn unsafe_single_server_change_needs_joint_consensus() {
        let members = Members::new(ids(1..=5)).unwrap();
        let sizes = Quorums {
            election: 4,
            commit: 2,
        };
        let from = members.with_quorums(sizes).unwrap();
        let plan_with = |strategy| plan(&from, &ids(1..=4), strategy, &Failures::independent(0.01));
        assert!(matches!(
            plan_with(ChangeStrategy::SingleServer),
            Err(PlanError::InvalidConfiguration(
                ConfigurationError::Disjoint(_)
            ))
        ));
        assert_eq!(plan_with(ChangeStrategy::JointConsensus).unwrap().len(), 2);
    }

    #[test]
    fn failed_servers_count_against_the_fault_tolerance() {
        let from = Members::new(ids(1..=3)).unwrap();
        let tolerances = |to: &[u64], down: &[u64]| -> Result<Vec<usize>, PlanError> {
            let failures = Failures {
                down: ids(down.iter().copied()),
                ..Failures::independent(0.01)
            };
            let to = ids(to.iter().copied());
            let steps = plan(&from, &to, ChangeStrategy::SingleServer, &failures)?;
            Ok(steps.iter().map(|step| step.fault_tolerance).collect())
        };

        assert_eq!(tolerances(&[1, 2, 4], &[3]), Ok(vec![0, 0, 1]));
        // Removing server 2 before server 3 would lose the quorum.
        assert_eq!(tolerances(&[1], &[3]), Ok(vec![0, 0]));
        assert_eq!(tolerances(&[1, 3], &[3]), Err(PlanError::LosesQuorum));
        assert_eq!(tolerances(&[1], &[2, 3]), Err(PlanError::Unavailable));
        assert_eq!(
            tolerances(&[1, 2, 4], &[4]),
            Err(PlanError::CannotCatchUp(ServerId(4)))
        );
    }
}
