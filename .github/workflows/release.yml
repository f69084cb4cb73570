# RELEASING.md lists what to do before pushing a tag.
name: Release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]
  # A manual run builds and tests everything, and publishes nothing.
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  test:
    uses: ./.github/workflows/test.yml

  crate-tests:
    uses: ./.github/workflows/campaign.yml
    with:
      only: core,crates,release,pictures

  npm-tests:
    uses: ./.github/workflows/campaign.yml
    with:
      only: package

  archives:
    needs: test
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v6
      - uses: ./.github/actions/rust
      - uses: actions/download-artifact@v7
        with:
          pattern: binary-*
          path: target/binaries
      - run: cargo xtask notices > target/THIRD-PARTY-NOTICES.txt
      - name: Create the archives
        run: |
          chmod +x target/binaries/*/*
          version=$(target/binaries/binary-linux-x86_64/raftworks --version | cut -d ' ' -f 2)
          test "$GITHUB_REF_TYPE" != tag || test "v$version" = "$GITHUB_REF_NAME"
          for folder in target/binaries/*; do
            name="raftworks-v$version-${folder##*/binary-}"
            mv "$folder" "$name"
            cp crates/cli/README.md CHANGELOG.md LICENSE-APACHE LICENSE-MIT target/THIRD-PARTY-NOTICES.txt "$name"
            tar -czf "$name.tar.gz" "$name"
          done
      - uses: actions/upload-artifact@v6
        with:
          name: release-archives
          path: raftworks-*.tar.gz
          if-no-files-found: error

  site:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    permissions:
      contents: read
      pages: read
    steps:
      - uses: actions/checkout@v6
      - uses: ./.github/actions/rust
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: actions/configure-pages@v6
        id: pages
      # Add --with-findings only after the steps in RELEASING.md.
      - run: cargo xtask site --base-url "$BASE_URL"
        env:
          BASE_URL: ${{ steps.pages.outputs.base_url }}/
      - name: Check that the version matches the tag
        if: github.ref_type == 'tag'
        run: test -f "dist/raft-playground-${GITHUB_REF_NAME#v}.tgz"
      - uses: actions/upload-artifact@v6
        with:
          name: release-npm
          path: dist/raft-playground-*.tgz
      - name: Create the site's archive
        run: |
          name="raftworks-v$(jq -r .version embed/package.json)-site"
          mv dist "$name"
          tar -czf "$name.tar.gz" "$name"
      - uses: actions/upload-artifact@v6
        with:
          name: release-site
          path: raftworks-*-site.tar.gz
          if-no-files-found: error

  # Only a tag publishes. Each of these jobs skips what is already published, so that a failed one
  # can be run again.
  publish-crates:
    if: github.event_name == 'push'
    needs: [crate-tests, archives, site]
    runs-on: ubuntu-latest
    # The first release waits ten minutes for each crate after the fifth.
    timeout-minutes: 180
    environment: release
    steps:
      - uses: actions/checkout@v6
      - uses: ./.github/actions/rust
      - run: cargo xtask publish
        env:
          CARGO_REGISTRY_TOKEN: ${{ secrets.CARGO_REGISTRY_TOKEN }}

  publish-npm:
    if: github.event_name == 'push'
    needs: [test, npm-tests, site]
    runs-on: ubuntu-latest
    environment: release
    permissions:
      # npm trusts this workflow, so it needs no token.
      id-token: write
    steps:
      - uses: actions/setup-node@v6
        with:
          # Trusted publishing needs npm 11.5.1 or later, which this includes.
          node-version: 26
      - uses: actions/download-artifact@v7
        with:
          name: release-npm
      - name: Publish to npm's default registry
        run: |
          if [ -n "$(npm view "raft-playground@${GITHUB_REF_NAME#v}" version)" ]; then exit 0; fi
          npm publish "./raft-playground-${GITHUB_REF_NAME#v}.tgz"

  github-release:
    needs: [publish-crates, publish-npm]
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          pattern: release-*
          merge-multiple: true
      - run: sha256sum -- *.tar.gz *.tgz > SHA256SUMS
      - name: Create the release
        # An immutable release takes no files once it is published.
        run: |
          gh release view "$GITHUB_REF_NAME" || gh release create "$GITHUB_REF_NAME" --verify-tag --notes "See CHANGELOG.md." ./*
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
