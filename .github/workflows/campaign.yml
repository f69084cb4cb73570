# Runs each step of `cargo xtask campaign` as a job of its own.
name: Campaign

on:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:
    inputs:
      only:
        description: Steps to run, separated by commas (if empty, all but mutants)
        type: string
  workflow_call:
    inputs:
      only:
        type: string

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  list:
    runs-on: ubuntu-latest
    outputs:
      steps: ${{ steps.list.outputs.steps }}
    steps:
      - uses: actions/checkout@v6
      - uses: ./.github/actions/rust
      - id: list
        env:
          ONLY: ${{ inputs.only }}
        run: |
          # Mutation testing takes 32 jobs and a review of the survivors, so it runs only on request.
          steps=$(cargo xtask campaign --list ${ONLY:+--only "$ONLY"} |
            jq -Rnc '[inputs | split(" ")[0] | select(env.ONLY != "" or (startswith("mutants/") | not))]')
          echo "steps=$steps" >> "$GITHUB_OUTPUT"

  step:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        step: ${{ fromJSON(needs.list.outputs.steps) }}
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      image: rust:bookworm
      # Only the step many-machines needs privileges, to create namespaces.
      options: --init --shm-size 2g ${{ matrix.step == 'many-machines' && '--privileged' || '' }}
    env:
      CARGO_INCREMENTAL: "0"
      STEP: ${{ matrix.step }}
    steps:
      - uses: actions/checkout@v6
      - uses: ./.github/actions/test-tools
      - run: cargo xtask campaign --only "$STEP"
      - name: Keep the surviving mutants and the fuzzer's results for review
        if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v6
        with:
          name: campaign-${{ strategy.job-index }}
          path: |
            target/mutants-*/mutants.out/*.txt
            target/*.jsonl
          if-no-files-found: ignore
