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
      - name: Take over the home directory, because Firefox refuses to run as root in another user's
        run: chown root "$HOME"
      - name: Let Git read the checkout, which belongs to another user
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Install Python's venv module
        run: apt-get update && apt-get install --yes --no-install-recommends python3-venv
      - uses: actions/setup-node@v6
        with:
          node-version: 22
      - uses: actions/setup-go@v6
        with:
          go-version-file: adapters/etcd/go.mod
          cache: false
      - uses: actions/cache@v5
        with:
          path: ~/.cache/raftworks
          key: test-tools-${{ hashFiles('Cargo.toml', 'tools/xtask/src/**') }}
          restore-keys: test-tools-
      - if: ${{ !inputs.full }}
        run: cargo xtask test
      - if: ${{ inputs.full }}
        run: cargo xtask test --full

  # The CLI is built and run on every platform of a release, long before a tag.
  binaries:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: ubuntu-24.04, platform: linux-x86_64 }
          - { os: ubuntu-24.04-arm, platform: linux-aarch64 }
          - { os: macos-latest, platform: macos-aarch64 }
          - { os: windows-latest, platform: windows-x86_64, suffix: .exe }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    defaults:
      run:
        shell: bash
    env:
      BINARY: target/dist/raftworks${{ matrix.suffix }}
    steps:
      - uses: actions/checkout@v6
      - run: cargo build --locked --profile dist --package raftworks
      - name: Smoke test
        run: |
          "$BINARY" run scenarios/leader-crash.raft
          "$BINARY" fuzz --seeds 0..100
      - uses: actions/upload-artifact@v6
        with:
          name: binary-${{ matrix.platform }}
          path: ${{ env.BINARY }}
          if-no-files-found: error
