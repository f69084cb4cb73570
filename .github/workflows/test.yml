name: Test

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
    inputs:
      full:
        description: Run the full test suite
        type: boolean
        default: true
  workflow_call:
    inputs:
      full:
        type: boolean
        default: true

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    container:
      # Debian, because xtask installs the browsers with apt and Ubuntu ships them as snaps.
      # The Rust version is pinned so that new Clippy lints do not fail unrelated changes.
      image: rust:1.95-bookworm
      options: --init --shm-size 2g
    env:
      CARGO_INCREMENTAL: "0"
    steps:
      - uses: actions/checkout@v6
      - name: Let Git read the checkout, which belongs to another user
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Install Python's venv module
        run: apt-get update && apt-get install --yes --no-install-recommends python3-venv
      - uses: actions/setup-node@v6
        with:
          node-version: 22
      - uses: actions/cache@v5
        with:
          path: ~/.cache/raftworks
          key: test-tools-${{ hashFiles('Cargo.toml', 'tools/xtask/src/**') }}
          restore-keys: test-tools-
      - if: ${{ !inputs.full }}
        run: cargo xtask test
      - if: ${{ inputs.full }}
        run: cargo xtask test --full
