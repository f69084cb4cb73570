//! The cluster view with its overlays: context menu, write button, property status and view
//! switcher.

use std::rc::Rc;

use raftworks_view::Selection;
use raftworks_view::command::{Command, Offer, next_write, offers, verbs};
use raftworks_view::command_name;
use raftworks_view::gate::Gate;
use raftworks_view::page::{Change, Panel, Projection, Room};
use raftworks_view::situation::what;
use raftworks_view::t;
use yew::prelude::*;

use super::icons::{Icon, icon};
use super::invitation::Invited;
use super::menu::{item, menu};
use super::picture::{Looks, Picture};
use super::{Ui, use_view};
use crate::player::Pace;

/// Properties of [`ClusterPane`].
#[derive(Properties, PartialEq)]
pub struct ClusterProps {
    /// Shared UI context.
    pub ui: Ui,
    /// Highlights for a property violation or a what-if analysis.
    #[prop_or_default]
    pub marked: Option<Rc<Looks>>,
    /// Additional overlays.
    #[prop_or_default]
    pub children: Html,
}

/// The cluster view with its overlays.
#[component]
pub fn Cluster(props: &ClusterProps) -> Html {
    let (ui, page) = (&props.ui, &props.ui.page);
    let is_told = matches!(page.room, Room::Learn | Room::Labs);
    let is_free = !is_told && !page.is_lecture && !page.is_embed();
    let looks = Looks {
        selection: page.selection,
        side: page.side.clone().unwrap_or_default(),
        has_reader: is_free,
        wall: page.is_lecture,
        corners: is_free,
        ..props.marked.as_deref().cloned().unwrap_or_default()
    };
    let looks = use_memo(looks, Looks::clone);
    let verbs = use_view(
        &ui.player,
        Pace::Calm,
        page.selection,
        |selection, run, _| verbs(run.world(), *selection),
    );
    let cluster = [
        command_name!("command-partition"),
        command_name!("command-reconnect"),
        command_name!("command-links"),
        command_name!("command-members"),
        command_name!("command-options"),
    ];
    html! {
        <Picture player={ui.player.clone()} {looks} select={ui.select()}>
            if !page.is_lecture && !page.is_embed() {
                <Properties ..ui.clone() />
            }
            if is_free {
                <Reader ..ui.clone() />
                { menu(ui, "cluster-menu on bl up", t!("player-cluster"), html! { <>{ t!("player-cluster") }{ icon(Icon::Down) }</> }, &offers(&cluster)) }
                { projections(ui) }
            }
            if let Some(gate) = &page.gate {
                <Asked key="gate" ui={ui.clone()} gate={Rc::clone(gate)} />
            } else if page.side.is_some() {
                { sides(ui) }
            } else if !verbs.is_empty() && page.has_verbs() {
                <div key="verbs" class="on verbs" data-at="selection" data-part="verbs" role="group" aria-label={t!("player-verbs")}>
                    { for verbs.iter().map(|offer| item(ui, offer)) }
                    <hr />
                    { item(ui, &more(page.selection)) }
                </div>
            }
            if page.room == Room::Learn && !page.is_lecture {
                <Invited player={ui.player.clone()} />
            }
            { props.children.clone() }
        </Picture>
    }
}

/// Properties of [`PreflightWarning`].
#[derive(Properties, PartialEq)]
struct AskedProps {
    ui: Ui,
    gate: Rc<Gate>,
}

/// Warns about a risky action, and offers a safe alternative or going ahead anyway.
#[component]
fn Asked(props: &AskedProps) -> Html {
    let (ui, gate) = (&props.ui, &props.gate);
    let place = use_node_ref();
    {
        let place = place.clone();
        use_effect_with(Rc::clone(gate), move |_| {
            let first = place.cast::<web_sys::Element>();
            let first = first.and_then(|place| place.query_selector("button").ok().flatten());
            if let Some(first) = first {
                crate::browser::focus(&first);
            }
        });
    }
    let at = gate.at.map(|id| id.0.to_string());
    let (anyway, actions) = gate.anyway.clone();
    html! {
        <div key={at.clone().unwrap_or_default()} ref={place} class={classes!("on", "gate", gate.at.is_none().then_some("bl up"))} data-at={at} data-part="gate" role="alertdialog" aria-label={gate.headline}>
            <p><b>{ gate.headline }</b><br />{ &gate.more }</p>
            if let Some((first, action)) = &gate.first {
                <button type="button" class="pill" data-does="safe-first" onclick={ui.press(Command::Insist(vec![action.clone()]))}>{ first }</button>
            }
            <button type="button" class="plain" data-does="anyway" onclick={ui.press(Command::Insist(actions))}>{ anyway }</button>
        </div>
    }
}

/// Returns the menu item that opens all controls for the selection.
pub fn more(selection: Selection) -> Offer {
    Offer {
        name: t!("player-more").to_owned(),
        also: "",
        english: String::new(),
        key: "↵",
        kind: raftworks_view::command::Kind::Show,
        command: Command::Page(Change::Controls(selection)),
    }
}

/// Chip that shows whether all properties hold. The UI reserves red for violations.
#[component]
fn Properties(ui: &Ui) -> Html {
    let view = use_view(&ui.player, Pace::Calm, (), |(), run, _| {
        let all = raftworks_sim::PROPERTIES.len();
        let first = raftworks_view::broken::worst(run.world());
        (
            all,
            first.map(|violation| (violation.property.name(), violation.event)),
        )
    });
    let (all, violated) = *view;
    match violated {
        None => html! {
            <button type="button" class="on tr chip" data-does="properties" onclick={ui.change(Change::Panel(Panel::Properties))}>
                { icon(Icon::Check) }{ t!("player-hold", count = all) }
            </button>
        },
        Some((name, event)) => {
            let player = ui.player.clone();
            let onclick = Callback::from(move |_: MouseEvent| {
                player.pause();
                player.seek(event + 1);
            });
            html! {
                <button type="button" class="on tr chip is-bad" data-part="violation" {onclick}>
                    { icon(Icon::Cross) }{ t!("player-is-violated", property = name) }
                </button>
            }
        }
    }
}

/// Button that sends a write from the user's client. While a request is pending, it selects the
/// client instead.
#[component]
pub fn Reader(ui: &Ui) -> Html {
    let next = use_view(&ui.player, Pace::Calm, (), |(), run, _| {
        let reader = run.world().clients().first();
        let waits = reader.and_then(|client| Some(what(&client.current()?.invocation)));
        (next_write(run.world()), waits)
    });
    let ((key, value), waits) = &*next;
    let action = raftworks_sim::Action::Write {
        key: key.clone(),
        value: value.clone(),
        to: None,
    };
    let label = match waits {
        Some(waits) => t!("player-you-wait", request = waits),
        None => t!("player-you-write", key, value),
    };
    let command = if waits.is_some() {
        Command::Page(Change::Select(Selection::Client(0)))
    } else {
        Command::Act(vec![action])
    };
    html! {
        <button type="button" class="on chip is-raised reader" data-at="you" data-does="write" onclick={ui.press(command)}>{ label }</button>
    }
}

/// Renders the switch between the ring layout and the sequence diagram.
pub fn projections(ui: &Ui) -> Html {
    let one = |projection: Projection, name: &'static str| {
        let pressed = ui.page.projection == projection;
        html! {
            <button type="button" key={name} data-projection={name} aria-pressed={pressed.to_string()}
                onclick={ui.change(Change::Projection(projection))}>{ name }</button>
        }
    };
    html! {
        <div class="on br two" role="group" aria-label={t!("player-drawn-as")}>
            { one(Projection::Ring, t!("player-ring")) }
            { one(Projection::Sequence, t!("player-sequence")) }
        </div>
    }
}

/// Renders the overlay for defining a partition: the servers on one side, and buttons to apply or
/// cancel.
fn sides(ui: &Ui) -> Html {
    let side = ui.page.side.clone().unwrap_or_default();
    let group = side.iter().map(|&id| raftworks_sim::Selector::Server(id));
    let cut = raftworks_sim::Action::Partition(vec![
        group.collect(),
        vec![raftworks_sim::Selector::Rest],
    ]);
    let run = ui.run.clone();
    let onclick = Callback::from(move |_: MouseEvent| {
        // End partition mode first. The action may raise a preflight warning, which a later command
        // would dismiss.
        run.emit(Command::Page(Change::EndPartition));
        run.emit(Command::Act(vec![cut.clone()]));
    });
    let names: Vec<String> = side.iter().map(|id| format!("S{id}")).collect();
    let told = if side.is_empty() {
        t!("player-choose-sides").to_owned()
    } else {
        t!("player-one-side", servers = names.join(", "))
    };
    html! {
        <div class="on sides" data-part="sides" role="group" aria-label={t!("player-choose-sides")}>
            <p aria-live="polite">{ told }</p>
            <button type="button" class="pill" data-does="cut-sides" disabled={side.is_empty()} {onclick}>{ t!("player-cut") }</button>
            <button type="button" class="plain" data-does="cancel-sides" onclick={ui.change(Change::EndPartition)}>{ t!("player-cancel") }</button>
        </div>
    }
}
