//! What was measured is taken along: as a chart, as numbers, and as the command that repeats it.

use std::rc::Rc;

use raftworks_labs::experiment;
use raftworks_labs::experiment::charts::Chart;
use yew::prelude::*;

use crate::browser;

/// How large a saved chart is, in CSS pixels.
pub(super) const SAVED: (f64, f64) = (960.0, 600.0);

/// What was measured.
pub(super) trait Saved {
    /// As a chart.
    fn chart(&self) -> Option<Chart>;
    /// As comma-separated values.
    fn table(&self) -> String;
    /// The scenario in which it was measured, where that is the reader's own.
    fn scenario(&self) -> Option<String> {
        None
    }
}

#[derive(Properties)]
pub(super) struct SaveProps {
    /// What files are called.
    pub(super) name: &'static str,
    /// The command that measures the same.
    pub(super) again: String,
    pub(super) made: Rc<dyn Saved>,
}

impl PartialEq for SaveProps {
    fn eq(&self, other: &SaveProps) -> bool {
        self.again == other.again
            && std::ptr::addr_eq(&raw const *self.made, &raw const *other.made)
    }
}

/// Takes what came out along.
#[component]
pub(super) fn Save(props: &SaveProps) -> Html {
    let words = experiment::words::experiment();
    let shown = use_state_eq(|| None::<String>);
    let SaveProps { name, again, made } = props;
    let save = |does: &'static str, label: &'static str, save: Callback<()>| {
        let onclick = Callback::from(move |_: MouseEvent| {
            browser::close_menus(None);
            save.emit(());
        });
        html! { <button type="button" data-does={does} {onclick}>{ label }</button> }
    };
    let file = |kind: &'static str, content: &'static str, text: fn(&dyn Saved, &str) -> String| {
        let (made, again, name) = (Rc::clone(made), again.clone(), format!("{name}.{kind}"));
        Callback::from(move |()| browser::save_text(&name, content, &text(&*made, &again)))
    };
    let chart = |made: &dyn Saved, again: &str| {
        made.chart()
            .map_or(String::new(), |chart| chart.to_svg(again))
    };
    let copy = {
        let (shown, again) = (shown.setter(), again.clone());
        Callback::from(move |()| {
            // Where nothing can be copied, it can still be read.
            browser::copy(&again, |_| ());
            shown.set(Some(again.clone()));
        })
    };
    html! {
        <>
            <details class="menu up" data-menu="save-chart">
                <summary class="plain">{ words.save }</summary>
                <div class="verbs">
                    { save("save-svg", words.save_chart, file("svg", "image/svg+xml", chart)) }
                    { save("save-csv", words.save_table, file("csv", "text/csv", |made, _| made.table())) }
                    if made.scenario().is_some() {
                        { save("save-scenario", words.save_scenario, file("raft", "text/plain", |made, _| made.scenario().unwrap_or_default())) }
                    }
                    { save("copy-command", words.copy_command, copy) }
                </div>
            </details>
            if let Some(command) = shown.as_ref().filter(|shown| *shown == again) {
                <code class="again" role="status">{ command }</code>
            }
        </>
    }
}
