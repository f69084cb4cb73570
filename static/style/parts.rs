// The text of style.css. Both the build and the browser tests include this expression.
// Order matters: within a layer, the later of two equally specific rules wins.
concat!(
    include_str!("base.css"),
    include_str!("layout.css"),
    include_str!("header.css"),
    include_str!("menus.css"),
    include_str!("narration.css"),
    include_str!("timeline.css"),
    include_str!("explore.css"),
    include_str!("rules.css"),
    include_str!("dialogs.css"),
    include_str!("loading.css"),
    include_str!("large.css"),
    include_str!("narrow.css"),
    include_str!("devices.css"),
)
