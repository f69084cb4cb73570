# Runs the tests as a newcomer does: without caches, and not as root. They include the build that
# `cargo xtask serve` makes. These runners come with Chrome and ChromeDriver.
#
# This is separate from test.yml, so that a new release of Rust cannot hold back the site.
name: Quick start

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * 5"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  quick-start:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: ubuntu-latest, rust: 1.100.0 }
          - { os: ubuntu-latest, rust: stable, site: true }
          - { os: macos-latest, rust: stable }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 90
    env:
      CARGO_INCREMENTAL: "0"
    steps:
      - uses: actions/checkout@v6
      - uses: ./.github/actions/rust
        with:
          version: ${{ matrix.rust }}
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: actions/setup-python@v6
      - run: cargo xtask test
      - if: matrix.site
        run: cargo xtask site

  # The tests need WSL, but `cargo xtask serve` does not. This step makes the same build.
  windows:
    runs-on: windows-latest
    timeout-minutes: 90
    env:
      CARGO_INCREMENTAL: "0"
    steps:
      - uses: actions/checkout@v6
      - uses: ./.github/actions/rust
        with:
          version: stable
      - run: cargo xtask test --only dev-build
