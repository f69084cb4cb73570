//! The page of the fault tolerance lab.

use raftworks_scenario::Scenario;
use raftworks_sim::{MemberChange, Members, ServerId};
use raftworks_view::app::state::Tab;
use raftworks_view::describe;
use raftworks_view::i18n::join;

use super::labels::{format_availability, format_downtime};
use super::membership_plan::{ChangeStrategy, MembershipStep, PlanError, plan};
use super::site_sizes;
use super::tolerance::{Failures, QuorumSystem};
use crate::experiment::{Series, Trial};
use crate::form::picture::{DOWN, ServerState, Site, SitePicture};
use crate::form::{Answer, Asked, Field, Form, InputError, Inputs, Preset, Question, Table, parse};
use crate::t;

/// The lab's tab.
pub const TAB: Tab = Tab::Lab("fault-tolerance");

/// The highest server ID. The calculation is exponential in the number of voters, and runs on the
/// page's main thread.
const MAX_ID: u64 = 12;
/// The numbers of voters that the last table compares.
const COMPARED_SIZES: [u64; 5] = [1, 3, 4, 5, 7];
/// The time between two steps of the scenario, which is ample for committing one.
const STEP_INTERVAL_MS: usize = 200;
/// The time from the scenario's first election to its failure, which precedes the first step.
const FAILURE_DELAY_MS: usize = 100;

struct ToleranceQuestion {
    members: Members,
    quorums: QuorumSystem,
    failures: Failures,
    picture: SitePicture,
    /// The voters after the membership change. Without a change, they are the current ones.
    target: Vec<ServerId>,
    /// A warning that the sites are valid, but look like sizes.
    sites_advice: Option<String>,
}

/// Describes the lab's page.
pub fn form() -> Form {
    Form {
        tab: TAB,
        title: t!("quorum-question"),
        book_page: "book/size-a-cluster.html",
        fields: vec![
            Field::text("voters", t!("field-voters"), "1,2,3,4,5"),
            Field::text("sites", t!("field-sites"), "1,2 | 3,4 | 5"),
            Field::text("server-downtime", t!("field-server-downtime"), "1%"),
            Field::text("site-downtime", t!("field-site-downtime"), "0.1%"),
            Field::text(DOWN, t!("field-down"), "").hidden(),
            Field::text("to", t!("field-to"), ""),
        ],
        presets: presets(),
        is_simulated: false,
        leads_with_chart: false,
        normalize: forget_former_voters,
        ask,
    }
}

fn presets() -> Vec<Preset> {
    vec![
        Preset {
            label: t!("preset-one-site"),
            values: &[
                ("voters", "1,2,3"),
                ("sites", "1,2,3"),
                (DOWN, ""),
                ("to", ""),
            ],
        },
        Preset {
            label: t!("preset-two-sites"),
            values: &[
                ("voters", "1,2,3,4,5"),
                ("sites", "1,2,3 | 4,5"),
                (DOWN, ""),
                ("to", ""),
            ],
        },
        Preset {
            label: t!("preset-three-sites"),
            values: &[
                ("voters", "1,2,3,4,5"),
                ("sites", "1,2 | 3,4 | 5"),
                (DOWN, ""),
                ("to", ""),
            ],
        },
        Preset {
            label: t!("preset-replace"),
            values: &[
                ("voters", "1,2,3"),
                ("sites", ""),
                (DOWN, "3"),
                ("to", "1,2,4"),
            ],
        },
    ]
}

/// Drops failed servers that are no longer voters, so that they run if they become voters again.
fn forget_former_voters(inputs: Inputs) -> Inputs {
    let voters = inputs.parse("voters", parse_voters);
    match voters.and_then(|voters| failed_voters(&inputs, &voters)) {
        Ok(down) => inputs.with(&[(DOWN, &join(down, ","))]),
        // A typing error in the voters must not restore any server.
        Err(_) => inputs,
    }
}

fn failed_voters(inputs: &Inputs, voters: &[ServerId]) -> Result<Vec<ServerId>, InputError> {
    let mut down = inputs.parse(DOWN, parse::servers)?;
    down.retain(|id| voters.contains(id));
    Ok(down)
}

fn ask(inputs: &Inputs) -> Asked {
    let (members, quorums) =
        inputs.parse("voters", |text| majority_quorums(parse_voters(text)?))?;
    let target = inputs.parse("to", |text| match text {
        "" => Ok(members.voters().to_vec()),
        _ => parse_voters(text),
    })?;

    let down = failed_voters(inputs, members.voters())?;
    let sites_advice = site_sizes::advice(inputs.get("sites"), members.voters(), MAX_ID);
    let sites = inputs.parse("sites", |text| {
        parse_sites(text).map_err(|problem| match &sites_advice {
            Some(advice) => t!("quorum-invalid-sites", problem, advice),
            None => problem,
        })
    })?;
    let site_downtime = inputs.parse("site-downtime", parse::percentage)?;
    let failures = Failures {
        down,
        server_downtime: inputs.parse("server-downtime", parse::percentage)?,
        sites: sites
            .into_iter()
            .map(|site| (site, site_downtime))
            .collect(),
    };

    let picture = site_picture(&members, &failures);
    Ok(Box::new(ToleranceQuestion {
        // Numbers that name every voter, as `1|2|3` can, are surely IDs.
        sites_advice: sites_advice.filter(|_| !picture.without_site.is_empty()),
        picture,
        members,
        quorums,
        failures,
        target,
    }))
}

fn site_picture(members: &Members, failures: &Failures) -> SitePicture {
    let mut sites = Vec::new();
    let mut without_site = members.voters().to_vec();
    for (letter, (servers, _)) in ('A'..).zip(&failures.sites) {
        without_site.retain(|id| !servers.contains(id));
        sites.push(Site {
            letter,
            servers: servers.clone(),
        });
    }

    SitePicture {
        sites,
        without_site,
        voters: members.voters().to_vec(),
        quorum: members.quorums().election,
        down: failures.down.clone(),
    }
}

fn majority_quorums(voters: Vec<ServerId>) -> Result<(Members, QuorumSystem), String> {
    let members = Members::new(voters).map_err(|error| error.to_string())?;
    let quorums = QuorumSystem::of(&members.clone().into()).map_err(|error| error.to_string())?;
    Ok((members, quorums))
}

fn parse_voters(text: &str) -> Result<Vec<ServerId>, String> {
    check_max_id(parse::voters(text)?)
}

fn check_max_id(ids: Vec<ServerId>) -> Result<Vec<ServerId>, String> {
    if ids.iter().any(|id| id.0 > MAX_ID) {
        return Err(t!("expected-lower-ids", max = MAX_ID));
    }
    Ok(ids)
}

/// Parses groups of servers, such as `1,2 | 3`. They may include servers that do not vote.
fn parse_sites(text: &str) -> Result<Vec<Vec<ServerId>>, String> {
    // Reading all groups as one list finds a server that is in two sites.
    check_max_id(parse::servers(&text.replace('|', ","))?)?;

    let mut sites = text
        .split('|')
        .map(parse::servers)
        .collect::<Result<Vec<_>, _>>()?;
    sites.retain(|site| !site.is_empty());
    Ok(sites)
}

impl Question for ToleranceQuestion {
    fn series(&self) -> Vec<Series> {
        Vec::new()
    }

    fn answer(&self, _: &[Vec<Trial>]) -> Answer {
        let mut details = Vec::new();
        if let Some(advice) = &self.sites_advice {
            let servers = describe::servers(&self.picture.without_site);
            details.push(t!("quorum-sites-omit", servers, advice));
        }
        if self.has_exactly_two_sites() {
            details.push(t!("quorum-two-sites").to_owned());
        }

        let tolerance = self.quorums.remaining_fault_tolerance(&self.failures.down);
        if tolerance.is_some() {
            let availability = self.quorums.availability(&self.failures);
            let percent = format_availability(availability);
            let downtime = format_downtime(availability);
            let down = self.failures.down.len();
            details.push(t!("quorum-availability", down, percent, downtime));
        }

        let mut tables = Vec::new();
        match self.plan() {
            Ok(steps) => tables.push(plan_table(&steps)),
            Err(reason) => details.push(t!("quorum-no-plan", reason)),
        }
        tables.extend([self.site_table(), self.size_table()]);
        // The user may have entered no membership change, or no sites.
        tables.retain(|table| !table.rows.is_empty());

        Answer {
            picture: Some(self.picture.clone()),
            headline: self.headline(),
            details,
            chart: None,
            tables,
            method: t!("quorum-method"),
        }
    }

    fn scenario(&self) -> Option<Scenario> {
        let voters = self.members.voters();
        let last = *voters.iter().chain(&self.target).max()?;
        let mut lines = vec![
            format!("servers {last}"),
            format!("members {}", join(voters, " ")),
            // Otherwise a server that has not learned of its removal would depose the leader.
            "option pre-vote on".to_owned(),
        ];
        for site in &self.picture.sites {
            let label = t!("quorum-site", letter = site.letter);
            for id in site.servers.iter().filter(|&&id| id <= last) {
                lines.push(format!("server {id} label \"{label}\""));
            }
        }

        // A plan counts on every server that is not down.
        let steps = self.plan().unwrap_or_default();
        let mut failing = self.failures.down.clone();
        if failing.is_empty() && steps.is_empty() {
            failing = self.site_to_fail();
        }

        let leader = if steps.is_empty() {
            // The loss of the leader shows whether the others can replace it.
            failing.first().or(voters.last())
        } else {
            // Elect a server that stays, or else the last one to leave, so that every step has a
            // leader.
            let running = voters.iter().filter(|id| !failing.contains(id));
            running.max_by_key(|id| self.target.contains(id))
        };
        lines.push(format!("at 1ms campaign {}", leader?));
        if !failing.is_empty() {
            let servers = join(failing, " ");
            lines.push(format!(
                "when leader after {FAILURE_DELAY_MS}ms crash {servers}"
            ));
        }

        // Only joint consensus has steps without a change, and this page does not use it.
        for (index, step) in steps.into_iter().enumerate() {
            let at_ms = (index + 1) * STEP_INTERVAL_MS;
            lines.push(format!("at {at_ms}ms {}", step.change?));
        }
        Scenario::parse(&lines.join("\n")).ok()
    }
}

impl ToleranceQuestion {
    fn headline(&self) -> String {
        let down = &self.failures.down;
        let servers = describe::servers(down);
        let tolerance = match self.quorums.remaining_fault_tolerance(down) {
            None => return t!("quorum-lost", servers),
            Some(count) if down.is_empty() => t!("quorum-tolerates", count),
            Some(count) => t!("quorum-tolerates-more", servers, count),
        };

        match &self.critical_sites()[..] {
            [] if self.running_sites().count() == 0 => tolerance,
            [] => t!("quorum-no-critical-site", tolerance),
            [letter] => t!("quorum-critical-site", tolerance, letter),
            [others @ .., last] => {
                let others = join(others, ", ");
                t!("quorum-critical-sites", tolerance, others, last)
            }
        }
    }

    /// Returns the letter of each site that is a single point of failure.
    fn critical_sites(&self) -> Vec<char> {
        let mut critical = Vec::new();
        for site in self.running_sites() {
            let down = [&site.servers[..], &self.failures.down].concat();
            if self.quorums.remaining_fault_tolerance(&down).is_none() {
                critical.push(site.letter);
            }
        }
        critical
    }

    /// Returns the voters of the site that has the most, whose loss is the worst. There may be none.
    fn site_to_fail(&self) -> Vec<ServerId> {
        let mut largest = Vec::new();
        for site in &self.picture.sites {
            let voters = self.voters_in(&site.servers);
            if voters.len() > largest.len() {
                largest = voters;
            }
        }
        largest
    }

    /// Returns the sites that still have a running voter to lose.
    fn running_sites(&self) -> impl Iterator<Item = &Site> {
        let sites = self.picture.sites.iter();
        sites.filter(|site| self.picture.has(&site.servers, ServerState::Running))
    }

    /// Returns whether two sites have all the voters between them.
    fn has_exactly_two_sites(&self) -> bool {
        let sites = self.failures.sites.iter();
        let mut sizes: Vec<usize> = sites.map(|(site, _)| self.voters_in(site).len()).collect();
        sizes.retain(|&size| size > 0);
        matches!(sizes[..], [first, second] if first + second == self.members.voters().len())
    }

    fn voters_in(&self, site: &[ServerId]) -> Vec<ServerId> {
        let mut voters = site.to_vec();
        voters.retain(|id| self.members.voters().contains(id));
        voters
    }

    fn plan(&self) -> Result<Vec<MembershipStep>, PlanError> {
        plan(
            &self.members,
            &self.target,
            ChangeStrategy::SingleServer,
            &self.failures,
        )
    }

    /// Lists what remains of the cluster without each site.
    fn site_table(&self) -> Table {
        let voters = self.members.voters();
        let mut rows = Vec::new();
        for site in self.running_sites() {
            let down = [&site.servers[..], &self.failures.down].concat();
            let running = voters.iter().filter(|id| !down.contains(id)).count();
            let tolerance = match self.quorums.remaining_fault_tolerance(&down) {
                Some(count) => count.to_string(),
                None => t!("quorum-none").to_owned(),
            };
            rows.push(vec![
                t!("quorum-site", letter = site.letter),
                running.to_string(),
                tolerance,
            ]);
        }

        Table {
            caption: t!("quorum-sites"),
            headings: vec![
                t!("heading-site"),
                t!("heading-running"),
                t!("heading-further-tolerance"),
            ],
            rows,
        }
    }

    /// Compares clusters of several sizes whose servers fail independently.
    fn size_table(&self) -> Table {
        let failures = Failures::independent(self.failures.server_downtime);
        let mut rows = Vec::new();
        for size in COMPARED_SIZES {
            // This cannot fail: each size is at least 1, and small enough to analyze.
            if let Ok((_, quorums)) = majority_quorums((1..=size).map(ServerId).collect()) {
                let downtime = format_downtime(quorums.availability(&failures));
                rows.push(vec![
                    size.to_string(),
                    quorums.fault_tolerance().to_string(),
                    downtime,
                ]);
            }
        }

        Table {
            caption: t!("quorum-sizes"),
            headings: vec![
                t!("heading-voters"),
                t!("heading-tolerance"),
                t!("heading-downtime"),
            ],
            rows,
        }
    }
}

fn plan_table(steps: &[MembershipStep]) -> Table {
    let mut rows = Vec::new();
    for (index, step) in steps.iter().enumerate() {
        let number = index + 1;
        let action = match &step.change {
            Some(MemberChange::Remove(id)) => t!("step-remove", number, id),
            Some(MemberChange::AddVoter(id)) => t!("step-promote", number, id),
            Some(MemberChange::AddLearner(id)) => t!("step-learner", number, id),
            // A plan of single-server changes has no other steps.
            _ => continue,
        };
        rows.push(vec![
            action,
            step.fault_tolerance.to_string(),
            format_availability(step.availability),
        ]);
    }

    Table {
        caption: t!("quorum-plan"),
        headings: vec![
            t!("heading-step"),
            t!("heading-tolerance"),
            t!("heading-availability"),
        ],
        rows,
    }
}
