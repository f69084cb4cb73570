//! Plans a membership change and reports the fault tolerance after each step.
//!
//! New servers join as learners before they vote (dissertation §4.2.1). Voters are added before any
//! are removed, so the fault tolerance never drops below the lower of its initial and final values.

use std::fmt;

use raftworks_sim::{
    Configuration, ConfigurationError, Leave, MemberChange, MemberSettings, Members,
    Quorums as Sizes, Selector, ServerId,
};

use crate::quorum::tolerance::{Quorums, TooMany};

/// The method used to change the membership.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Way {
    /// Add or remove one voter at a time (dissertation §4.1).
    #[default]
    OneByOne,
    /// Change all voters at once, using joint consensus (§6).
    AtOnce,
}

/// A reason not to remain in the configuration that a step produces.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Warning {
    /// The fault tolerance is lower than before the step.
    Fewer,
    /// The number of voters is even, which tolerates no more failures than one voter fewer.
    Even,
}

/// One step of a membership change, with the properties of the resulting configuration.
#[derive(Clone, PartialEq, Debug)]
pub struct Step {
    /// The change to request from the leader, or `None` if the leader takes this step
    /// automatically.
    pub change: Option<MemberChange>,
    /// Whether the configuration is joint.
    pub is_joint: bool,
    /// Number of voters.
    pub voters: usize,
    /// Number of voter failures that are tolerated in the worst case.
    pub failures: usize,
    /// Availability, from 0 to 1, if the cluster remained in this configuration.
    pub availability: f64,
    /// A reason not to remain in this configuration, if there is one.
    pub warning: Option<Warning>,
}

/// Error returned when a membership change cannot be planned.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum NoWay {
    /// A configuration in the plan is invalid, or its quorums do not overlap those of the previous
    /// one.
    Members(ConfigurationError),
    /// A configuration has too many voters to analyze.
    TooMany(TooMany),
}

impl fmt::Display for NoWay {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            NoWay::Members(error) => error.fmt(f),
            NoWay::TooMany(error) => error.fmt(f),
        }
    }
}

impl From<ConfigurationError> for NoWay {
    fn from(error: ConfigurationError) -> NoWay {
        NoWay::Members(error)
    }
}

impl From<TooMany> for NoWay {
    fn from(error: TooMany) -> NoWay {
        NoWay::TooMany(error)
    }
}

/// Returns the steps that change the voters of `from` to `to`.
///
/// If `leader` has to leave, it is removed last, because its removal forces an election.
/// `failure_probability` is the fraction of the time that each server is down.
///
/// # Errors
///
/// Fails if `to` is not a valid set of voters, a single-server change would be unsafe, or there are
/// too many voters to analyze.
pub fn plan(
    from: &Configuration,
    to: &[ServerId],
    way: Way,
    leader: Option<ServerId>,
    down: f64,
) -> Result<Vec<Step>, NoWay> {
    let target = Members::new(to.to_vec())?;
    let Some(now) = from.members() else {
        return Ok(Vec::new());
    };
    let mut path = Path {
        members: settings_of(now),
        failures: Quorums::of(from)?.guaranteed_failures(),
        down,
        steps: Vec::new(),
    };
    if from.is_joint() {
        let asked = from.leave() == Leave::OnRequest;
        path.go(asked.then_some(MemberChange::Leave), &now.clone().into())?;
    }
    let only = |these: &Members, those: &Members| -> Vec<ServerId> {
        let these = these.voters().iter().copied();
        these.filter(|id| !those.voters().contains(id)).collect()
    };
    let (come, mut go) = (only(&target, now), only(now, &target));
    go.sort_by_key(|id| Some(*id) == leader);
    path.teach(&come)?;
    match way {
        Way::OneByOne => {
            for id in come {
                path.one(MemberChange::AddVoter(Selector::Server(id)), |them| {
                    them.voters.push(id);
                    them.learners.retain(|other| *other != id);
                })?;
            }
            for id in go {
                path.one(MemberChange::Remove(Selector::Server(id)), |them| {
                    them.voters.retain(|other| *other != id);
                    them.witnesses.retain(|other| *other != id);
                })?;
            }
        }
        Way::AtOnce if come.is_empty() && go.is_empty() => {}
        Way::AtOnce => path.all(&target)?,
    }
    Ok(path.steps)
}

fn settings_of(members: &Members) -> MemberSettings {
    let majority = Sizes::majority(members.voters().len());
    MemberSettings {
        voters: members.voters().to_vec(),
        learners: members.learners().to_vec(),
        witnesses: members.witnesses().to_vec(),
        quorums: Some(members.quorums()).filter(|sizes| *sizes != majority),
    }
}

/// A plan under construction, with the membership after its last step.
struct Path {
    members: MemberSettings,
    failures: usize,
    down: f64,
    steps: Vec<Step>,
}

impl Path {
    /// Appends a step that results in configuration `next`.
    fn go(&mut self, change: Option<MemberChange>, next: &Configuration) -> Result<(), NoWay> {
        let quorums = Quorums::of(next)?;
        let (failures, voters) = (quorums.guaranteed_failures(), quorums.voters().len());
        let warning = if failures < self.failures {
            Some(Warning::Fewer)
        } else {
            (voters.is_multiple_of(2) && !next.is_joint()).then_some(Warning::Even)
        };
        self.failures = failures;
        self.steps.push(Step {
            change,
            is_joint: next.is_joint(),
            voters,
            failures,
            availability: quorums.availability(|_| self.down, &[]),
            warning,
        });
        Ok(())
    }

    /// Adds the joining servers as learners, unless they already are. The voters do not change, so
    /// a single step can add all of them.
    fn teach(&mut self, come: &[ServerId]) -> Result<(), NoWay> {
        let strangers = come.iter().filter(|id| !self.members.learners.contains(id));
        let strangers: Vec<ServerId> = strangers.copied().collect();
        self.members.learners.extend(&strangers);
        let change = match strangers[..] {
            [] => return Ok(()),
            [one] if self.members.quorums.is_none() => {
                MemberChange::AddLearner(Selector::Server(one))
            }
            _ => MemberChange::Replace {
                members: self.members.clone(),
                stay: false,
            },
        };
        self.go(Some(change), &self.members.build()?.into())?;
        if let Some(step) = self.steps.last_mut() {
            step.warning = None;
        }
        Ok(())
    }

    /// Appends a step that adds or removes one voter. This resets custom quorum sizes to
    /// majorities.
    fn one(
        &mut self,
        change: MemberChange,
        alter: impl FnOnce(&mut MemberSettings),
    ) -> Result<(), NoWay> {
        let before = self.members.build()?;
        alter(&mut self.members);
        self.members.quorums = None;
        let next = self.members.build()?;
        match before.disjoint_from(&next) {
            Some(pair) => Err(ConfigurationError::Disjoint(pair).into()),
            None => self.go(Some(change), &next.into()),
        }
    }

    /// Appends the two steps of joint consensus: entering the joint configuration and leaving it.
    fn all(&mut self, target: &Members) -> Result<(), NoWay> {
        let before = self.members.build()?;
        let them = &mut self.members;
        them.voters = target.voters().to_vec();
        them.learners.retain(|id| !target.voters().contains(id));
        them.witnesses.retain(|id| target.voters().contains(id));
        them.quorums = None;
        let next = them.build()?;
        let change = MemberChange::Replace {
            members: them.clone(),
            stay: false,
        };
        let joint = Configuration::joint(before, next.clone(), Leave::Automatic);
        self.go(Some(change), &joint)?;
        self.go(None, &next.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ids(ids: impl IntoIterator<Item = u64>) -> Vec<ServerId> {
        ids.into_iter().map(ServerId).collect()
    }

    /// Formats each step of a plan as its change, fault tolerance and warning.
    fn steps(from: &str, to: impl IntoIterator<Item = u64>, way: Way) -> Vec<String> {
        let text = format!("servers 9\nmembers {from}\n");
        let scenario = raftworks_sim::Scenario::parse(&text).unwrap();
        let members = scenario.cluster.members.clone().unwrap().build().unwrap();
        let steps = plan(&members.into(), &ids(to), way, Some(ServerId(1)), 0.01).unwrap();
        let told = |step: Step| {
            let change = step
                .change
                .map_or("-".to_owned(), |change| change.to_string());
            let warning = step.warning.map_or(String::new(), |it| format!(" {it:?}"));
            format!("{change}: {}{warning}", step.failures)
        };
        steps.into_iter().map(told).collect()
    }

    #[test]
    fn one_server_at_a_time() {
        assert_eq!(
            steps("1 2 3", 1..=5, Way::OneByOne),
            [
                "reconfigure 1 2 3 learners 4 5: 1",
                "add voter 4: 1 Even",
                "add voter 5: 2",
            ]
        );
        // The leader is removed last.
        assert_eq!(
            steps("1 2 3 learners 4", [4, 3], Way::OneByOne),
            ["add voter 4: 1 Even", "remove 2: 1", "remove 1: 0 Fewer",]
        );
        assert!(steps("1 2 3", 1..=3, Way::OneByOne).is_empty());
    }

    #[test]
    fn all_at_once() {
        assert_eq!(
            steps("1 2 3", 4..=6, Way::AtOnce),
            [
                "reconfigure 1 2 3 learners 4 5 6: 1",
                "reconfigure 4 5 6: 1",
                "-: 1",
            ]
        );
        assert!(steps("1 2 3", 1..=3, Way::AtOnce).is_empty());
    }

    #[test]
    fn it_never_tolerates_less_than_at_one_of_the_ends() {
        for (from, to) in [
            ("1 2 3", ids(4..=6)),
            ("1 2 3 4 5", ids(4..=6)),
            ("1 2", ids(3..=9)),
        ] {
            let plain = steps(from, to.iter().map(|id| id.0), Way::OneByOne);
            let failures = |step: &String| {
                step.split(": ").nth(1).unwrap()[..1]
                    .parse::<usize>()
                    .unwrap()
            };
            let ends = [from.split(' ').count(), to.len()].map(|voters| (voters - 1) / 2);
            let least = plain.iter().map(failures).min().unwrap();
            assert!(least >= ends[0].min(ends[1]), "{plain:?}");
        }
    }

    #[test]
    fn what_is_unsafe_in_one_step_needs_both_majorities() {
        let members = Members::new(ids(1..=5)).unwrap();
        let sizes = Sizes {
            election: 4,
            commit: 2,
        };
        let from: Configuration = members.with_quorums(sizes).unwrap().into();
        let go = |way| plan(&from, &ids(1..=4), way, None, 0.01);
        assert!(matches!(
            go(Way::OneByOne),
            Err(NoWay::Members(ConfigurationError::Disjoint(_)))
        ));
        assert_eq!(go(Way::AtOnce).unwrap().len(), 2);
    }
}
