name: Test

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    container:
      # Debian, because xtask installs the browsers with apt and Ubuntu ships them as snaps.
      image: rust:bookworm
      options: --init --shm-size 2g
    env:
      CARGO_INCREMENTAL: "0"
    steps:
      - uses: actions/checkout@v6
      - uses: ./.github/actions/test-tools
      - uses: Swatinem/rust-cache@v2
      - run: cargo xtask test --full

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
      - uses: ./.github/actions/rust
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
