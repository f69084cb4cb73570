//! The `cargo xtask` commands that build the browser playground and the project's website.
//!
//! - [`playground`]: the optimized build, which uses [`code_splitting`].
//! - [`build_folder`]: the folder whose name is the build's hash.
//! - [`bundles`]: the npm packages of the Build tab.
//! - [`site`]: the playground together with the book and the API documentation.
//! - [`findings`]: keeps unreported bugs in other libraries out of the site.
//! - [`npm_package`]: the package for embedding the player.
//! - [`jekyll`]: keeps the site and the package intact on GitHub Pages.
//! - [`notices`]: the licenses of third-party crates.
//! - [`static_pages`]: the contents page, the questions, the search index and short addresses.
//! - [`modules`]: joins the sources of the element, and of the service worker.
//! - [`offline`]: the service worker, and the list of the files that it saves.
//! - [`entry_points`]: the files that each way into the site downloads.
//! - [`size`]: download sizes and their limits.
//! - [`screenshots`]: screenshots of the playground.
//! - [`serve`]: the development server.

mod build_folder;
pub(crate) mod bundles;
pub(crate) mod code_splitting;
mod entry_points;
mod figures;
pub(crate) mod findings;
mod jekyll;
mod modules;
pub(crate) mod notices;
pub(crate) mod npm_package;
mod offline;
pub(crate) mod playground;
pub(crate) mod screenshots;
pub(crate) mod serve;
pub(crate) mod site;
pub(crate) mod size;
pub(crate) mod static_pages;
