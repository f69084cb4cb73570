name: Deploy the site

on:
  workflow_run:
    workflows: [Test]
    types: [completed]
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: pages

jobs:
  build:
    # A pull request from a fork can also have a branch named main. A deployment is named after the
    # tip of main, and a second one with that name is never served, so only the tip is deployed.
    if: >-
      github.event_name == 'workflow_dispatch'
      || (github.event.workflow_run.conclusion == 'success' && github.event.workflow_run.event == 'push'
      && github.event.workflow_run.head_sha == github.sha)
    runs-on: ubuntu-latest
    timeout-minutes: 60
    permissions:
      contents: read
      pages: read
    steps:
      - uses: actions/checkout@v6
      - uses: ./.github/actions/rust
      - uses: actions/cache@v5
        with:
          path: ~/.cache/raftworks
          key: site-tools-${{ hashFiles('Cargo.toml', 'tools/xtask/src/**') }}
          restore-keys: site-tools-
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: actions/configure-pages@v6
        id: pages
      # Add --with-findings only after the steps in RELEASING.md.
      - run: cargo xtask site --base-url "$BASE_URL"
        env:
          BASE_URL: ${{ steps.pages.outputs.base_url }}/
      - uses: actions/upload-pages-artifact@v5
        with:
          path: dist

  deploy:
    needs: build
    runs-on: ubuntu-latest
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - uses: actions/deploy-pages@v5
        id: deployment
