# RELEASING.md lists what to do before pushing a tag.
name: Release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  test:
    uses: ./.github/workflows/test.yml
    with:
      full: true

  binaries:
    strategy:
      matrix:
        include:
          # An older Ubuntu, so that the binaries run with an older glibc.
          - { os: ubuntu-22.04, platform: linux-x86_64 }
          - { os: ubuntu-22.04-arm, platform: linux-aarch64 }
          - { os: macos-latest, platform: macos-aarch64 }
          - { os: windows-latest, platform: windows-x86_64, suffix: .exe }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    env:
      BINARY: target/dist/raftworks${{ matrix.suffix }}
      NAME: raftworks-${{ github.ref_name }}-${{ matrix.platform }}
    steps:
      - uses: actions/checkout@v6
      - run: cargo build --locked --profile dist --package raftworks
      - name: Check that the version matches the tag
        run: test "$("$BINARY" --version | cut -d ' ' -f 2)" = "${GITHUB_REF_NAME#v}"
      - name: Smoke test
        run: |
          "$BINARY" run scenarios/leader-crash.raft
          "$BINARY" fuzz --seeds 0..100
      - name: Create the archive
        run: |
          mkdir "$NAME"
          cp "$BINARY" crates/cli/README.md CHANGELOG.md LICENSE-APACHE LICENSE-MIT "$NAME"
          tar -czf "$NAME.tar.gz" "$NAME"
      - uses: actions/upload-artifact@v6
        with:
          name: ${{ matrix.platform }}
          path: ${{ env.NAME }}.tar.gz
          if-no-files-found: error

  npm-tarball:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    permissions:
      contents: read
      pages: read
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 22
      - uses: actions/configure-pages@v5
        id: pages
      - run: cargo xtask site --base-url "$BASE_URL"
        env:
          BASE_URL: ${{ steps.pages.outputs.base_url }}/
      - name: Check that the version matches the tag
        run: test -f "dist/raft-playground-${GITHUB_REF_NAME#v}.tgz"
      - uses: actions/upload-artifact@v6
        with:
          name: npm
          path: dist/raft-playground-*.tgz

  # Nothing is published until everything has been built and tested. Each destination has its
  # own job, so that a failed one can be run again.
  publish-crates:
    needs: [test, binaries, npm-tarball]
    runs-on: ubuntu-latest
    environment: release
    steps:
      - uses: actions/checkout@v6
      - run: cargo publish --locked --workspace
        env:
          CARGO_REGISTRY_TOKEN: ${{ secrets.CARGO_REGISTRY_TOKEN }}

  publish-npm:
    needs: [test, binaries, npm-tarball]
    runs-on: ubuntu-latest
    environment: release
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: npm
      - name: Publish to npm's default registry
        run: |
          registry=$(npm config get registry)
          npm config set "${registry#https:}:_authToken" "$NPM_TOKEN"
          npm publish "./raft-playground-${GITHUB_REF_NAME#v}.tgz"
        env:
          NPM_TOKEN: ${{ secrets.NPM_TOKEN }}

  github-release:
    needs: [test, binaries, npm-tarball]
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          merge-multiple: true
      - run: sha256sum -- *.tar.gz *.tgz > SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" --verify-tag --notes "See CHANGELOG.md." ./*
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
