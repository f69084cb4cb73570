//! Tests that layouts fit their viewports and keep their elements apart.

use super::*;

const SIZES: [(f64, f64); 11] = [
    (816.0, 656.0),
    (928.0, 756.0),
    (1_500.0, 900.0),
    (736.0, 560.0),
    (416.0, 330.0),
    (358.0, 430.0),
    (358.0, 317.0),
    (288.0, 300.0),
    (600.0, 900.0),
    (500.0, 260.0),
    (300.0, 120.0),
];

fn layouts() -> impl Iterator<Item = ClusterLayout> {
    let viewports = SIZES.into_iter().map(|(width, height)| Viewport {
        width,
        height,
        is_presentation: false,
        has_corner_buttons: true,
    });
    viewports
        .flat_map(|viewport| (1..=25).map(move |count| ClusterLayout::new(viewport, count, 0..2)))
}

#[test]
fn servers_do_not_overlap_or_leave_the_viewport() {
    for layout in layouts() {
        let (viewport, r, count) = (layout.viewport, layout.radius, layout.servers.len());
        for (index, (at, _)) in layout.servers.iter().enumerate() {
            let inside = at.x >= r && at.x <= viewport.width - r;
            assert!(inside, "{count} servers in {viewport:?}: {at:?}");
            assert!(
                at.y >= r && at.y <= viewport.height - r,
                "{count} in {viewport:?}: {at:?}, r {r}"
            );
            for (other, _) in &layout.servers[index + 1..] {
                assert!(
                    at.distance(*other) > 2.0 * r,
                    "{count} servers in {viewport:?}"
                );
            }
        }
    }
}

#[test]
fn logs_with_commands_stay_inside_the_viewport_and_clear_of_each_other() {
    let layouts = layouts().map(ClusterLayout::with_commands);
    for layout in layouts.filter(ClusterLayout::shows_commands) {
        assert!(!layout.has_overlap(), "{layout:?}");
        for id in 1..=layout.servers.len() as u64 {
            let LabelPosition { text, log, .. } = layout.label(ServerId(id));
            let right = log.x + layout.log_tail_width();
            assert!(log.x >= 0.0 && right <= layout.viewport.width, "{layout:?}");
            assert!(
                text.y >= 10.0 && text.y <= layout.viewport.height,
                "{layout:?}"
            );
        }
    }
}

#[test]
fn commands_fit_in_a_window_in_an_embed_and_on_a_phone() {
    let columns = |servers, (width, height)| {
        let viewport = Viewport {
            width,
            height,
            ..Viewport::default()
        };
        let layout = ClusterLayout::new(viewport, servers, 0..1).with_commands();
        layout.shows_commands().then_some(layout.columns)
    };
    let sizes = [
        (816.0, 656.0),
        (516.0, 477.0),
        (358.0, 446.0),
        (300.0, 120.0),
    ];
    assert_eq!(
        sizes.map(|size| columns(5, size)),
        [Some(5), Some(5), Some(3), None]
    );
    assert_eq!(
        sizes.map(|size| columns(3, size)),
        [Some(5), Some(5), Some(4), None]
    );
}

#[test]
fn five_servers_show_commands_and_terms_in_a_chapter_on_a_phone() {
    let viewport = Viewport {
        width: 358.0,
        height: 317.0,
        ..Viewport::default()
    };
    let layout = ClusterLayout::new(viewport, 5, 0..1).with_commands();
    assert!(layout.shows_commands() && layout.has_terms(), "{layout:?}");
    let indexes = layout.label(ServerId(1)).log.y + layout.cell_height() + layout.index_height();
    let selection_ring = layout.server(ServerId(1)).0.y - layout.radius - 12.0 * layout.scale;
    assert!(indexes + 2.0 < selection_ring, "{layout:?}");
}

#[test]
fn clients_do_not_overlap_servers_or_labels() {
    let viewport = Viewport {
        width: 816.0,
        height: 656.0,
        ..Viewport::default()
    };
    let drawn = |servers| ClusterLayout::new(viewport, servers, 0..6).clients().len();
    assert_eq!([3, 5, 9, 25].map(drawn), [4, 3, 2, 2]);
}

#[test]
fn the_client_stays_above_all_labels_in_a_narrow_viewport() {
    let layouts = layouts().flat_map(|layout| [layout.clone(), layout.with_commands()]);
    for layout in
        layouts.filter(|layout| layout.narrow && layout.has_labels && !layout.clients().is_empty())
    {
        let bottom = layout.client(0).y + layout.client_half_size();
        let baseline = layout.label(ServerId(1)).text.y;
        assert!(bottom + 12.0 <= baseline, "{layout:?}");
    }
}

#[test]
fn servers_stay_above_the_corner_buttons_on_a_tablet() {
    for (height, count) in [(380.0, 3), (418.0, 3), (418.0, 5), (560.0, 4)] {
        let viewport = Viewport {
            width: 736.0,
            height,
            is_presentation: false,
            has_corner_buttons: true,
        };
        let layout = ClusterLayout::new(viewport, count, 0..1);
        for (at, _) in &layout.servers {
            let selection_ring = at.y + layout.radius + 12.0 * layout.scale;
            let gap = height - CORNER_BUTTONS_HEIGHT - selection_ring;
            assert!(gap >= 2.0, "{layout:?}");
        }
    }
}

#[test]
fn small_viewport_drops_labels_to_keep_servers_legible() {
    let layout = |width, height| {
        let viewport = Viewport {
            width,
            height,
            ..Viewport::default()
        };
        ClusterLayout::new(viewport, 5, 0..2)
    };
    assert!(layout(288.0, 300.0).has_labels);
    let on_a_phone = |servers| {
        let viewport = layout(358.0, 450.0).viewport;
        ClusterLayout::new(viewport, servers, 0..2).has_labels
    };
    assert_eq!([5, 6, 9, 25].map(on_a_phone), [true, true, false, false]);
    let small = layout(300.0, 120.0);
    assert!(!small.has_labels && small.radius > 11.0, "{small:?}");
}

#[test]
fn server_one_is_on_top_and_the_others_follow_clockwise() {
    let viewport = Viewport {
        width: 816.0,
        height: 656.0,
        is_presentation: false,
        has_corner_buttons: true,
    };
    let layout = ClusterLayout::new(viewport, 5, 0..1);
    let at = |id| layout.server(ServerId(id)).0;
    assert!((at(1).x - 408.0).abs() < 1e-9);
    assert!(at(2).x > at(1).x && at(3).y > at(2).y && at(5).x < at(1).x);
    assert_eq!(layout.server(ServerId(2)).1, LabelSide::Right);
    assert_eq!(layout.server(ServerId(4)).1, LabelSide::Left);
    assert!(layout.labels_all() && layout.has_terms());
}
