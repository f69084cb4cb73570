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
          # A binary needs the glibc that it was linked with, and that of RHEL 9 is the oldest.
          - { os: ubuntu-24.04, platform: linux-x86_64, container: "almalinux:9" }
          - { os: ubuntu-24.04-arm, platform: linux-aarch64, container: "almalinux:9" }
          - { os: macos-latest, platform: macos-aarch64 }
          - { os: windows-latest, platform: windows-x86_64, suffix: .exe }
    runs-on: ${{ matrix.os }}
    container: ${{ matrix.container }}
    timeout-minutes: 60
    defaults:
      run:
        shell: bash
    env:
      BINARY: target/dist/raftworks${{ matrix.suffix }}
    steps:
      - name: Install the build tools
        if: matrix.container
        run: |
          dnf install --assumeyes binutils gcc git-core
          curl --proto '=https' --fail --silent --show-error https://sh.rustup.rs | sh -s -- -y --default-toolchain none
          echo "$HOME/.cargo/bin" >> "$GITHUB_PATH"
      - uses: actions/checkout@v6
      - uses: ./.github/actions/rust
      - run: cargo build --locked --profile dist --package raftworks
      - name: Check the version of glibc that docs/install.md states
        if: runner.os == 'Linux'
        run: |
          needed=$(readelf --version-info "$BINARY" | grep -o 'GLIBC_[0-9][0-9.]*' | sort -V | tail -1)
          echo "The binary needs $needed."
          printf '%s\n' "$needed" GLIBC_2.34 | sort -V --check
      - name: Smoke test
        run: |
          "$BINARY" run scenarios/leader-crash.raft
          "$BINARY" fuzz --seeds 0..100
      - uses: actions/upload-artifact@v6
        with:
          name: binary-${{ matrix.platform }}
          path: ${{ env.BINARY }}
          if-no-files-found: error
