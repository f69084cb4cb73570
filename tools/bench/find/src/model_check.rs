//! Runs the Stateright model checker on Raft with one rule disabled, so that the benchmark can
//! measure how quickly it finds the resulting bug. It uses either breadth-first search or random
//! walks, and checks five safety properties in each state.

use std::sync::OnceLock;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

use explore::cases::cases;
use explore::model::{Bounds, Cluster, Transition};
use raftworks_sim::Rule;
use stateright::{Checker, Chooser, Expectation, HasDiscoveries, Model, Property, UniformChooser};

use crate::search::{Budget, Search, Stopwatch, TrialResult};

/// Number of states that random walks visit before checking the time and moving to the next case.
const STATES_PER_BATCH: usize = 200;
/// Number of walks per case that test whether a rule affects the model.
const COMPARISON_WALKS: u64 = 100;

type ChooserState = <UniformChooser as Chooser<Bounds>>::State;

/// Returns a chooser that picks transitions uniformly at random.
fn uniform() -> impl Chooser<Bounds, State = ChooserState> {
    UniformChooser
}

/// Returns the bounds of the cases in `cargo xtask model-check`. All are searched, because a tester
/// would not know in advance which one exposes a bug.
fn all_bounds() -> impl Iterator<Item = Bounds> {
    let bounds = cases().into_iter().map(|case| case.bounds);
    // Skip the recoverability cases, whose cache is valid only with all rules enabled.
    bounds.filter(|bounds| bounds.recoverable.is_none())
}

/// Disables `rule` in `bounds`. Rules that do not belong to the core are ignored.
fn disable_rule(rule: Rule, mut bounds: Bounds) -> Bounds {
    if let Rule::Raft(rule) = rule {
        bounds.disabled_rules.set_enabled(rule, false);
    }
    bounds
}

/// Returns whether disabling `rule` changes the model's behavior. Takes the same random walks with
/// and without the rule, and compares the states after each step.
pub fn affects_model(rule: Rule) -> bool {
    all_bounds().any(|with| {
        let without = disable_rule(rule, with.clone());
        (0..COMPARISON_WALKS)
            .any(|seed| walk_differs([&with, &without], &mut uniform().new_state(seed)))
    })
}

fn walk_differs([with, without]: [&Bounds; 2], rng: &mut ChooserState) -> bool {
    let mut both = with.init_states().pop().zip(without.init_states().pop());
    let mut steps = Vec::new();
    while let Some((state, other)) = both {
        if state != other {
            return true;
        }
        steps.clear();
        with.actions(&state, &mut steps);
        both = loop {
            if steps.is_empty() {
                break None;
            }
            let step = steps.swap_remove(uniform().choose_action(rng, &state, &steps));
            let next = with.next_state(&state, step.clone());
            match (next, without.next_state(&other, step)) {
                (Some(next), Some(other)) => break Some((next, other)),
                (None, None) => {}
                _ => return true,
            }
        };
    }
    false
}

/// Returns the name of the invariant that a finished search violated, if any.
fn failure(checker: &impl Checker<Bounds>) -> Option<&'static str> {
    let properties = checker.model().properties();
    let mut invariants = properties
        .iter()
        .filter(|property| property.expectation == Expectation::Always)
        .map(|property| property.name);
    let found = checker.discoveries();
    invariants.find(|name| found.contains_key(name))
}

/// Breadth-first search of each case in turn.
pub struct BreadthFirst;

impl BreadthFirst {
    /// Visits up to about `max_states` states. Returns the number visited and the violated
    /// property.
    fn visit(rule: Option<Rule>, max_states: usize) -> (usize, Option<&'static str>) {
        let mut visited = 0;
        for bounds in all_bounds() {
            let bounds = match rule {
                Some(rule) => disable_rule(rule, bounds),
                None => bounds,
            };
            let checker = bounds.checker().threads(1);
            let checker = checker
                .target_state_count(max_states - visited)
                .finish_when(HasDiscoveries::AnyFailures)
                .spawn_bfs()
                .join();
            visited += checker.state_count();
            let failure = failure(&checker);
            if failure.is_some() || visited >= max_states {
                return (visited, failure);
            }
        }
        (visited, None)
    }

    /// Searches with all rules enabled, which must not find a violation.
    pub fn control(budget: &Budget) -> Option<&'static str> {
        BreadthFirst::visit(None, budget.states).1
    }
}

impl Search for BreadthFirst {
    fn name(&self) -> &'static str {
        "all states"
    }

    fn uses_model(&self) -> bool {
        true
    }

    /// The search is deterministic, so one trial is enough.
    fn trials(&self, _: &Budget) -> usize {
        1
    }

    fn run_trial(&self, rule: Rule, _: u64, budget: &Budget) -> TrialResult {
        let stopwatch = Stopwatch::start();
        let (states, found) = BreadthFirst::visit(Some(rule), budget.states);
        TrialResult {
            attempts: states as u64,
            seconds: stopwatch.seconds(),
            found,
        }
    }
}

/// Random walks, each of which continues until no transition is enabled.
pub struct RandomWalks;

/// Model wrapper that counts walks and records the first violated property.
///
/// Stateright cannot reconstruct the path to a discovery if `next_state` returned `None` during the
/// walk, so its own list of discoveries is unusable here.
struct WalkModel {
    bounds: Bounds,
    initial_state: Cluster,
    invariants: Vec<Property<Bounds>>,
    walks: AtomicU64,
    failed: OnceLock<&'static str>,
}

impl WalkModel {
    fn new(bounds: Bounds) -> Option<WalkModel> {
        let mut invariants = bounds.properties();
        invariants.retain(|property| property.expectation == Expectation::Always);
        Some(WalkModel {
            initial_state: bounds.init_states().pop()?,
            bounds,
            invariants,
            walks: AtomicU64::new(0),
            failed: OnceLock::new(),
        })
    }

    fn is_safe(&self, state: &Cluster) -> bool {
        let holds = |property: &&Property<Bounds>| (property.condition)(&self.bounds, state);
        match self.invariants.iter().find(|property| !holds(property)) {
            Some(failed) => {
                self.failed.get_or_init(|| failed.name);
                false
            }
            None => true,
        }
    }
}

impl Model for WalkModel {
    type State = Cluster;
    type Action = Transition;

    /// Stateright calls this once per walk.
    fn init_states(&self) -> Vec<Cluster> {
        self.walks.fetch_add(1, Relaxed);
        vec![self.initial_state.clone()]
    }

    fn actions(&self, state: &Cluster, steps: &mut Vec<Transition>) {
        self.bounds.actions(state, steps);
    }

    fn next_state(&self, state: &Cluster, step: Transition) -> Option<Cluster> {
        self.bounds.next_state(state, step)
    }

    fn properties(&self) -> Vec<Property<WalkModel>> {
        vec![Property::always("all", |model: &WalkModel, state| {
            model.is_safe(state)
        })]
    }
}

/// Walks until a property fails or [`STATES_PER_BATCH`] states have been visited. Returns the
/// number of walks and the violated property.
fn walk(bounds: Bounds, seed: u64) -> (u64, Option<&'static str>) {
    let Some(model) = WalkModel::new(bounds) else {
        return (0, None);
    };
    let checker = model.checker().threads(1);
    let checker = checker
        .target_state_count(STATES_PER_BATCH)
        .finish_when(HasDiscoveries::AnyFailures)
        .spawn_simulation(seed, UniformChooser)
        .join();
    let model = checker.model();
    (model.walks.load(Relaxed), model.failed.get().copied())
}

impl Search for RandomWalks {
    fn name(&self) -> &'static str {
        "walks"
    }

    fn uses_model(&self) -> bool {
        true
    }

    fn run_trial(&self, rule: Rule, trial: u64, budget: &Budget) -> TrialResult {
        let mut stopwatch = Stopwatch::start();
        let mut attempts = 0;
        for (seed, with) in (trial << 32..).zip(all_bounds().collect::<Vec<_>>().iter().cycle()) {
            if attempts >= budget.runs || stopwatch.seconds() >= budget.seconds {
                break;
            }
            let (walks, found) = walk(disable_rule(rule, with.clone()), seed);
            attempts += walks;
            if found.is_some() && stopwatch.exclude(|| walk(with.clone(), seed)).1.is_none() {
                return TrialResult {
                    attempts,
                    seconds: stopwatch.seconds(),
                    found,
                };
            }
        }
        TrialResult {
            attempts,
            seconds: stopwatch.seconds(),
            found: None,
        }
    }
}
