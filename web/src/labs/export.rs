//! The Save menu of the failover and performance labs, which exports the chart, the measurements,
//! the scenario or the equivalent CLI command.

use std::rc::Rc;

use raftworks_labs::experiment::charts::ChartSize;
use raftworks_labs::experiment::{Evaluation, ExperimentReport, MeasuringLab};
use yew::prelude::*;

use crate::platform;

const EXPORT_SIZE: ChartSize = (960.0, 600.0);

#[derive(Properties, PartialEq)]
pub(super) struct SaveMenuProps<L: MeasuringLab> {
    /// The CLI command that repeats the experiment.
    pub(super) command: String,
    pub(super) evaluation: Rc<Evaluation<L>>,
}

/// Produces the content of a file from the results and the command.
type Export<L> = fn(&Evaluation<L>, &str) -> Option<String>;

#[component]
pub(super) fn SaveMenu<L>(props: &SaveMenuProps<L>) -> Html
where
    L: MeasuringLab,
{
    let SaveMenuProps {
        command,
        evaluation,
    } = props;
    let copied = use_state_eq(|| None::<String>);
    let download = |extension: &str, mime_type: &'static str, export: Export<L>| {
        let (evaluation, command) = (Rc::clone(evaluation), command.clone());
        let name = format!("{}.{extension}", L::FILE_STEM);
        Callback::from(move |()| {
            platform::save_text(
                &name,
                mime_type,
                &export(&evaluation, &command).unwrap_or_default(),
            );
        })
    };
    let svg: Export<L> = |evaluation, command| {
        Some(
            evaluation
                .report
                .as_ref()?
                .chart(EXPORT_SIZE)?
                .to_svg(command),
        )
    };
    let csv: Export<L> = |evaluation, _| Some(evaluation.report.as_ref()?.to_csv());
    let scenario: Export<L> =
        |evaluation, _| evaluation.experiment.scenario_text().map(str::to_owned);
    let copy = {
        let (copied, command) = (copied.setter(), command.clone());
        Callback::from(move |()| {
            // The command is also shown, in case the clipboard is unavailable.
            platform::copy_to_clipboard(&command, |_| ());
            copied.set(Some(command.clone()));
        })
    };
    html! {
        <>
            <details class="menu up" data-menu="save-chart">
                <summary class="plain">{ raftworks_labs::t!("experiment-save") }</summary>
                <div class="commands">
                    {
                        menu_item(
                            "save-svg",
                            raftworks_labs::t!("experiment-save-chart"),
                            download("svg", "image/svg+xml", svg),
                        )
                    }
                    {
                        menu_item(
                            "save-csv",
                            raftworks_labs::t!("experiment-save-table"),
                            download("csv", "text/csv", csv),
                        )
                    }
                    if evaluation.experiment.scenario_text().is_some() {
                        {
                            menu_item(
                                "save-scenario",
                                raftworks_labs::t!("experiment-save-scenario"),
                                download("raft", "text/plain", scenario),
                            )
                        }
                    }
                    { menu_item("copy-command", raftworks_labs::t!("experiment-copy-command"), copy) }
                </div>
            </details>
            if copied.as_ref() == Some(command) {
                <code class="again" role="status">{ command }</code>
            }
        </>
    }
}

fn menu_item(id: &'static str, label: &'static str, on_select: Callback<()>) -> Html {
    let onclick = Callback::from(move |_: MouseEvent| {
        platform::close_menus(None);
        on_select.emit(());
    });
    html! { <button type="button" data-command={id} {onclick}>{ label }</button> }
}
