//! *Labs*: Figure 16 of the paper, measured again.

use std::rc::Rc;

use raftworks_labs::experiment::charts::Chart;
use raftworks_labs::failover::reproduction::{Measuring, Results, Row};
use raftworks_labs::{experiment, failover};
use yew::prelude::*;

use super::experiment::{Answer, told, use_chart, use_results};
use super::save::{SAVED, Save, Saved};
use crate::player::Player;
use crate::ui::Ui;

const COMMAND: &str = "raftworks bench --preset figure-16";

/// The room.
pub(crate) fn room(ui: &Ui) -> Html {
    html! { <Figure ..ui.clone() /> }
}

/// Does it come out as published?
#[component]
fn Figure(ui: &Ui) -> Html {
    let words = failover::words::published();
    // Nobody sees the cluster meanwhile.
    use_effect_with(ui.player.clone(), Player::pause);
    let (results, turn_off, is_off) = use_results::<Measuring>(&());
    let (place, _) = use_chart(&results, Results::chart);
    let answer = results.headline();
    let is_over = answer.is_some();
    let title = answer.unwrap_or_else(|| words.question.to_owned());
    let far = words.crashes.with([&results.over, &results.of]);
    let answer = Answer {
        question: words.question,
        far,
        is_over,
        headline: &title,
        more: words.what.to_owned(),
    };
    html! {
        <>
            { told(ui, answer, (turn_off, is_off)) }
            <section class="facts lab" data-part="figure">
                { table(&results) }
                <p class="quiet">{ words.fitted }</p>
                <div class="do">
                    <Save name="figure-16" again={COMMAND} made={Rc::clone(&results) as Rc<dyn Saved>} />
                    <a class="plain" href="book/failover.html" target="_blank" rel="noopener">{ experiment::words::experiment().how }</a>
                </div>
            </section>
            <section class="picture">
                <svg class="chart" ref={place} role="img" aria-label={title} />
            </section>
        </>
    }
}

/// Each line of the figure: what came out, and below it what was published.
fn table(results: &Results) -> Html {
    let words = failover::words::published();
    let row = |row: &Row| {
        let value = |(ours, published): &(String, String)| html! { <td>{ ours }<small>{ published }</small></td> };
        let verdict = row.agrees.map(|agrees| {
            let (mark, says) = if agrees {
                ("\u{2713}", words.agrees)
            } else {
                ("\u{2260}", words.differs)
            };
            html! { <abbr title={says} aria-label={says}>{ mark }</abbr> }
        });
        html! { <tr key={row.name.clone()}><th scope="row">{ &row.name }</th>{ for row.values.iter().map(value) }<td>{ verdict }</td></tr> }
    };
    let half = |(name, rows): &(&'static str, Vec<Row>)| {
        html! {
            <tbody key={*name}>
                <tr><th colspan="5" scope="rowgroup">{ *name }</th></tr>
                { for rows.iter().map(row) }
            </tbody>
        }
    };
    html! {
        <table class="published">
            <thead><tr><td />{ for [words.p50, words.p90, words.p99].iter().map(|part| html! { <th scope="col">{ *part }</th> }) }<td /></tr></thead>
            { for results.halves().iter().map(half) }
        </table>
    }
}

impl Saved for Results {
    fn chart(&self) -> Option<Chart> {
        Results::chart(self, SAVED)
    }

    fn table(&self) -> String {
        Results::table(self)
    }
}
