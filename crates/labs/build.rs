//! Checks and embeds the Fluent catalogs in `locales/`.

fn main() -> Result<(), String> {
    raftworks_i18n_build::compile()
}
