//! Lists the playground's labs and their sections, each with the example on which it opens.

use raftworks_scenario::ScenarioWorld;
use raftworks_view::app::commands::{CommandCategory, CommandItem, UiCommand};
use raftworks_view::app::share_link;
use raftworks_view::app::share_link::{LinkError, Pairs};
use raftworks_view::app::state::{Tab, UiChange};

use crate::failover::elections::ElectionParameters;
use crate::failover::reproduction::Figure16Parameters;
use crate::failover::timeout_lab::TimeoutParameters;
use crate::parameters::LabParameters;
use crate::performance::PerformanceParameters;
use crate::quorum::view::QuorumQuestion;
use crate::security::view::AttackCase;
use crate::{crdt, quorum, t};

/// The time to which an example runs before a lab shows it, in microseconds.
pub const EXAMPLE_TIME_US: u64 = 2_000_000;

/// A card in the gallery.
pub struct Lab {
    /// Returns the title and a one-sentence summary.
    pub texts: fn() -> (&'static str, &'static str),
    /// A small SVG drawing.
    pub thumbnail: &'static str,
    /// The sections, of which the card opens the first.
    pub sections: &'static [Section],
}

/// A page of a [`Lab`].
pub struct Section {
    /// The tab, whose key names the section in URLs.
    pub tab: Tab,
    /// Returns the texts.
    pub texts: fn() -> SectionTexts,
    /// The scenario on which the section opens. `None` if the section brings its own runs.
    pub example: Option<&'static str>,
    /// Converts URL parameters to the UI change that sets them.
    restore: fn(Tab, &Pairs, &ScenarioWorld) -> Result<Option<UiChange>, LinkError>,
}

/// The texts of a [`Section`].
pub struct SectionTexts {
    /// The label of the section's tab.
    pub title: &'static str,
    /// A few words that describe the example.
    pub example: &'static str,
    /// Further search terms for the command palette.
    keywords: &'static str,
}

/// Looks up the [`SectionTexts`] by message id.
macro_rules! section_texts {
    ($id:literal) => {
        SectionTexts {
            title: t!($id),
            example: t!(concat!($id, ".example")),
            keywords: t!(concat!($id, ".also")),
        }
    };
}

/// A leader that is far from the two regions of the other servers.
const DISTANT_LEADER: &str = "servers 5\nelection-timeout 500ms..1s\nlatency 12ms\n\
                              link 1 <-> 2 latency 40ms\nlink 1 <-> 3 latency 40ms\n\
                              link 1 <-> 4 latency 40ms\nlink 1 <-> 5 latency 40ms\n\
                              link 2 <-> 3 latency 1ms\nlink 4 <-> 5 latency 1ms\n\
                              link 3 <-> 4 latency 5ms\nat 1ms timeout 1\n";

/// The labs in the order of the gallery.
pub const LABS: [Lab; 5] = [
    Lab {
        texts: || (t!("lab-tolerance"), t!("lab-tolerance.summary")),
        thumbnail: include_str!("tolerance.svg"),
        sections: &[
            Section {
                tab: quorum::TOLERANCE_TAB,
                texts: || section_texts!("section-tolerance"),
                example: Some("servers 5\nat 1ms timeout 1\nat 1s crash 4\n"),
                restore: restore_question,
            },
            Section {
                tab: quorum::PLACEMENT_TAB,
                texts: || section_texts!("section-placement"),
                example: Some(DISTANT_LEADER),
                restore: restore_question,
            },
            Section {
                tab: quorum::PLAN_TAB,
                texts: || section_texts!("section-plan"),
                example: Some("servers 5\nmembers 1 2 3\n"),
                restore: restore_question,
            },
            Section {
                tab: quorum::SIZES_TAB,
                texts: || section_texts!("section-sizes"),
                example: Some("servers 5\nat 1ms timeout 1\n"),
                restore: restore_question,
            },
        ],
    },
    Lab {
        texts: || (t!("lab-failover"), t!("lab-failover.summary")),
        thumbnail: include_str!("failover.svg"),
        sections: &[
            Section {
                tab: ElectionParameters::TAB,
                texts: || section_texts!("section-failover"),
                example: Some("servers 5\nelection-timeout 150ms..175ms\n"),
                restore: restore::<ElectionParameters>,
            },
            Section {
                tab: TimeoutParameters::TAB,
                texts: || section_texts!("section-timeouts"),
                example: Some("servers 5\nlatency 10ms..20ms\nloss 1%\n"),
                restore: restore::<TimeoutParameters>,
            },
            Section {
                tab: Figure16Parameters::TAB,
                texts: || section_texts!("section-figure"),
                example: None,
                restore: restore::<Figure16Parameters>,
            },
        ],
    },
    Lab {
        texts: || (t!("lab-performance"), t!("lab-performance.summary")),
        thumbnail: include_str!("performance.svg"),
        sections: &[Section {
            tab: PerformanceParameters::TAB,
            texts: || section_texts!("section-performance"),
            example: Some(
                "servers 5\nuntil 2s\nlatency 1ms..2ms\ndisk 4ms~20ms\noption apply 2ms\n\
                 client pause 20ms\n",
            ),
            restore: restore::<PerformanceParameters>,
        }],
    },
    Lab {
        texts: || (t!("lab-crdt"), t!("lab-crdt.summary")),
        thumbnail: include_str!("crdt.svg"),
        sections: &[Section {
            tab: crdt::CrdtParameters::TAB,
            texts: || section_texts!("section-crdt"),
            example: None,
            restore: restore::<crdt::CrdtParameters>,
        }],
    },
    Lab {
        texts: || (t!("lab-security"), t!("lab-security.summary")),
        thumbnail: include_str!("security.svg"),
        sections: &[Section {
            tab: AttackCase::TAB,
            texts: || section_texts!("section-security"),
            example: None,
            restore: restore::<AttackCase>,
        }],
    },
];

/// The tabs of all sections, and [`Tab::LAB_REPLAY`]. They are copied out at compile time, so that
/// routing a URL does not pull the labs' code into the main WebAssembly module.
pub const LAB_TABS: [Tab; 11] = {
    let mut tabs = [Tab::LAB_REPLAY; 11];
    let (mut lab, mut count) = (0, 1);
    while lab < LABS.len() {
        let mut section = 0;
        while section < LABS[lab].sections.len() {
            tabs[count] = LABS[lab].sections[section].tab;
            (section, count) = (section + 1, count + 1);
        }
        lab += 1;
    }
    tabs
};

/// Returns the section that `tab` shows, and its lab.
pub fn find(tab: Tab) -> Option<(&'static Lab, &'static Section)> {
    sections().find(|(_, section)| section.tab == tab)
}

fn sections() -> impl Iterator<Item = (&'static Lab, &'static Section)> {
    let labs: &'static [Lab] = &LABS;
    labs.iter()
        .flat_map(|lab| lab.sections.iter().map(move |section| (lab, section)))
}

/// Returns the commands that open the sections from the command palette.
pub fn commands() -> Vec<CommandItem> {
    let command = |(lab, section): (&Lab, &Section)| {
        let texts = (section.texts)();
        let is_first = lab.sections[0].tab == section.tab;
        let title = if is_first {
            (lab.texts)().0
        } else {
            texts.title
        };
        CommandItem {
            name: t!("labs-command", section = title),
            keywords: texts.keywords,
            shortcut: "",
            category: CommandCategory::View,
            command: UiCommand::Ui(UiChange::SwitchTab(section.tab)),
        }
    };
    sections().map(command).collect()
}

/// Returns the UI change that restores the lab parameters in a URL fragment. Fails if the fragment
/// is malformed, or a parameter is invalid for the cluster in `world`.
pub fn restore_from_url(fragment: &str, world: &ScenarioWorld) -> Result<UiChange, LinkError> {
    let query = share_link::pairs(fragment)?;
    let change = match share_link::tab(fragment, &LAB_TABS).and_then(find) {
        Some((_, section)) => (section.restore)(section.tab, &query, world)?,
        None => None,
    };
    Ok(change.unwrap_or(UiChange::SetPendingLabQuery(None)))
}

fn restore<P: LabParameters>(
    _: Tab,
    query: &Pairs,
    world: &ScenarioWorld,
) -> Result<Option<UiChange>, LinkError> {
    Ok(P::from_query(query, world)?.map(P::into_change))
}

fn restore_question(
    tab: Tab,
    query: &Pairs,
    world: &ScenarioWorld,
) -> Result<Option<UiChange>, LinkError> {
    let question = QuorumQuestion::initial(tab, world).unwrap_or_default();
    Ok(question
        .with_query(query, world)?
        .map(QuorumQuestion::into_change))
}
