//! Build script that validates the Fluent catalogs in `locales/` and embeds them in the crate.

fn main() -> Result<(), String> {
    raftworks_i18n_build::compile()
}
