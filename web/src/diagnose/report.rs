//! Shows a report: the findings beside the picture, and the evidence for the selected one below it.

use std::rc::Rc;

use raftworks_diagnose::incident::{Entry, Finding, Quote, Report, Warnings};
use raftworks_view::t;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

use crate::components::file_button;
use crate::platform;

/// Width of the picture that is saved, in pixels.
const SAVED_WIDTH: u32 = 816;
/// Maximum number of rows in a table.
const MAX_ROWS: usize = 500;

#[derive(Properties, PartialEq)]
pub(super) struct ReportProps {
    pub(super) report: Rc<Report>,
    /// Adds the files of an input element, if the report is one on files.
    #[prop_or_default]
    pub(super) on_add: Option<Callback<Vec<web_sys::File>>>,
    /// Returns to the choice of logs.
    pub(super) on_back: Callback<()>,
}

/// The table below the picture.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Table {
    Evidence,
    Warnings,
    Leaders,
    Elections,
    Events,
}

#[component]
pub(super) fn ReportView(props: &ReportProps) -> Html {
    let report = &props.report;
    let selected = use_state_eq(|| 0_usize);
    let chosen_table = use_state_eq(|| Table::Evidence);
    let select = {
        let (selected, chosen_table) = (selected.setter(), chosen_table.setter());
        Callback::from(move |index: usize| {
            selected.set(index);
            chosen_table.set(Table::Evidence);
        })
    };
    let headline = use_node_ref();
    {
        // The control that had the focus is gone, and a screen reader should read the result.
        let headline = headline.clone();
        use_effect_with((), move |()| {
            if let Some(headline) = headline.cast::<HtmlElement>() {
                let _ = headline.focus();
            }
        });
    }
    let finding_button = |(index, finding): (usize, &Finding)| {
        let onclick = select.reform(move |_: MouseEvent| index);
        let class = finding.kind.is_violation().then_some("is-bad");
        html! {
            <li><button type="button" {class} aria-pressed={(index == *selected).to_string()} {onclick}>
                <i>{ index + 1 }</i><span>{ &finding.text }</span>
            </button></li>
        }
    };
    html! {
        <div class="incident" data-part="incident">
            <div class="incident-summary">
                <p class="quiet">{ t!("diagnose-source", system = report.system.name()) }</p>
                <h3 class="incident-headline" tabindex="-1" ref={headline}>{ &report.headline }</h3>
                if !report.findings.is_empty() {
                    <h4>{ t!("diagnose-findings") }</h4>
                    <ol class="findings">{ for report.findings.iter().enumerate().map(finding_button) }</ol>
                }
            </div>
            <div class="incident-main">
                <Picture report={Rc::clone(report)} selected={*selected} on_select={select.clone()} />
                { tables(report, *selected, &chosen_table) }
            </div>
            <div class="incident-notes">
                { sentences(t!("diagnose-suggestions"), &report.suggestions) }
                { sentences(t!("diagnose-limits"), &report.limits) }
                <h4>{ t!("diagnose-files") }</h4>
                <p data-part="incident-files">{ report.files.join(", ") }</p>
                <Actions report={Rc::clone(report)} on_add={props.on_add.clone()} on_back={props.on_back.clone()} />
            </div>
        </div>
    }
}

fn sentences(title: &str, sentences: &[String]) -> Html {
    html! {
        if !sentences.is_empty() {
            <h4>{ title }</h4>
            <ul>{ for sentences.iter().map(|sentence| html! { <li>{ sentence }</li> }) }</ul>
        }
    }
}

fn tables(report: &Report, selected: usize, chosen: &UseStateHandle<Table>) -> Html {
    let finding = report.findings.get(selected);
    let evidence = finding.iter().flat_map(|finding| &finding.evidence);
    let evidence = evidence.map(|quote| row(quote, html! { <code>{ &quote.text }</code> }));
    let leaders = report.periods.iter().map(|period| {
        let duration = period.duration.as_deref().unwrap_or_default();
        row(
            &period.start,
            html! { <>{ &period.text }{ " " }<span class="quiet">{ duration }</span></> },
        )
    });
    let entries = |entries: &[Entry]| -> Vec<Html> {
        let rows = entries.iter().take(MAX_ROWS + 1);
        rows.map(|entry| row(&entry.source, html! { { &entry.text } }))
            .collect()
    };
    let mut tables = vec![
        (
            Table::Evidence,
            t!("diagnose-evidence", number = selected + 1),
            evidence.collect(),
        ),
        (
            Table::Warnings,
            t!("diagnose-warnings").to_owned(),
            report.warnings.iter().flat_map(warning_rows).collect(),
        ),
        (
            Table::Leaders,
            t!("diagnose-leaders").to_owned(),
            leaders.take(MAX_ROWS + 1).collect(),
        ),
        (
            Table::Elections,
            t!("diagnose-elections").to_owned(),
            entries(&report.elections),
        ),
        (
            Table::Events,
            t!("diagnose-events").to_owned(),
            entries(&report.events),
        ),
    ];
    tables.retain(|(_, _, rows)| !rows.is_empty());
    let shown = tables.iter().find(|(table, ..)| *table == **chosen);
    let Some((shown, title, rows)) = shown.or(tables.first()) else {
        return Html::default();
    };
    let tab = |(table, title, _): &(Table, String, Vec<Html>)| {
        let (table, chosen) = (*table, chosen.setter());
        let onclick = Callback::from(move |_: MouseEvent| chosen.set(table));
        html! { <button type="button" role="tab" aria-selected={(table == *shown).to_string()} {onclick}>{ title }</button> }
    };
    html! {
        <>
            <div class="tabs" role="tablist">{ for tables.iter().map(tab) }</div>
            <div role="tabpanel" aria-label={title.clone()} data-part="incident-table">
                <ul class="quotes">{ for rows.iter().take(MAX_ROWS).cloned() }</ul>
                if rows.len() > MAX_ROWS {
                    <p class="quiet">{ t!("diagnose-more-rows", count = MAX_ROWS) }</p>
                }
                if let Some(scenario) = finding.and_then(|finding| finding.scenario).filter(|_| *shown == Table::Evidence) {
                    <a href={format!("./#v=2&scenario={scenario}&play=1")} target="_blank" rel="noopener">
                        { t!("diagnose-scenario") }
                    </a>
                }
            </div>
        </>
    }
}

fn warning_rows(warnings: &Warnings) -> Vec<Html> {
    let mut rows = vec![html! { <li class="quotes-note"><b>{ &warnings.member }</b></li> }];
    for warning in &warnings.messages {
        let content = html! {
            <>
                <code>{ &warning.source.text }</code>
                if warning.count > 1 {
                    { " " }<span class="quotes-count">{ t!("diagnose-similar", count = warning.count) }</span>
                }
            </>
        };
        rows.push(row(&warning.source, content));
    }
    if warnings.omitted > 0 {
        let note = t!("diagnose-omitted", count = warnings.omitted);
        rows.push(html! { <li class="quotes-note quiet">{ note }</li> });
    }
    rows
}

fn row(source: &Quote, content: Html) -> Html {
    html! {
        <li>
            <span class="quiet">{ source.position() }</span>
            <span class="quiet">{ source.time.clone() }</span>
            <span>{ content }</span>
        </li>
    }
}

#[derive(Properties, PartialEq)]
struct PictureProps {
    report: Rc<Report>,
    selected: usize,
    on_select: Callback<usize>,
}

/// The picture, drawn for the width that it has so that its text stays readable.
#[component]
fn Picture(props: &PictureProps) -> Html {
    let container = use_node_ref();
    let width = use_state_eq(|| None::<u32>);
    {
        let (container, width) = (container.clone(), width.setter());
        use_effect_with((), move |()| {
            let changed = move |new_width: f64, _| {
                // Drawing changes the height, which is an error inside the observer's callback.
                let width = width.clone();
                platform::Timeout::new(0, move || width.set(Some(new_width as u32))).forget();
            };
            let watcher = container
                .cast::<Element>()
                .and_then(|element| platform::SizeWatcher::watch(&element, changed));
            move || drop(watcher)
        });
    }
    {
        let container = container.clone();
        use_effect_with(
            (Rc::clone(&props.report), *width, props.selected),
            move |(report, width, selected)| {
                if let (Some(element), Some(width)) = (container.cast::<Element>(), width) {
                    // The picture escapes the text that it takes from the logs.
                    let mark = format!("<g data-finding=\"{}\"", selected + 1);
                    element.set_inner_html(
                        &report
                            .svg(*width)
                            .replace(&mark, &format!("{mark} class=\"is-selected\"")),
                    );
                }
            },
        );
    }
    let onclick = props.on_select.filter_reform(|event: MouseEvent| {
        let mark = event
            .target_dyn_into::<Element>()?
            .closest("[data-finding]")
            .ok()??;
        mark.get_attribute("data-finding")?
            .parse::<usize>()
            .ok()?
            .checked_sub(1)
    });
    let onclick = Callback::from(move |event| {
        onclick.emit(event);
    });
    html! { <div class="incident-picture" ref={container} {onclick} /> }
}

#[component]
fn Actions(props: &ReportProps) -> Html {
    let copied = use_state_eq(|| None::<bool>);
    let (report, set_copied) = (Rc::clone(&props.report), copied.setter());
    let copy = Callback::from(move |_: MouseEvent| {
        let set_copied = set_copied.clone();
        platform::copy_to_clipboard(&report.to_string(), move |is_copied| {
            set_copied.set(Some(is_copied));
        });
    });
    let report = Rc::clone(&props.report);
    let save = Callback::from(move |_: MouseEvent| {
        platform::save_text("incident.svg", "image/svg+xml", &report.svg(SAVED_WIDTH));
    });
    html! {
        <div class="actions">
            if let Some(on_add) = props.on_add.clone() {
                { file_button(t!("diagnose-add"), "more-log-files", true, on_add) }
            }
            <button type="button" class="button" onclick={copy}>{ t!("diagnose-copy") }</button>
            <button type="button" class="button" onclick={save}>{ t!("diagnose-save") }</button>
            <button type="button" class="button" data-action="other-logs" onclick={props.on_back.reform(|_: MouseEvent| ())}>
                { t!("diagnose-back") }
            </button>
            <span class="quiet" role="status">
                { copied.map(|is_copied| if is_copied { t!("diagnose-copied") } else { t!("diagnose-not-copied") }) }
            </span>
        </div>
    }
}
