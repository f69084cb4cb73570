# Grades stage-1.js to stage-8.js in GitHub Classroom, with one point for each file that passes its stage.
# Save this file as .github/workflows/classroom.yml in the assignment's template repository.
name: Autograding Tests

on: [push, repository_dispatch]

permissions:
  actions: read
  checks: write
  contents: read

# Raftworks is not published yet. Name a Git repository with its source that the runner can read,
# and the full hash of the commit to grade with.
env:
  RAFTWORKS_REPOSITORY: https://example.com/your-copy.git
  RAFTWORKS_COMMIT: replace-with-a-commit-hash

jobs:
  run-autograding-tests:
    runs-on: ubuntu-latest
    if: github.actor != 'github-classroom[bot]'
    steps:
      - uses: actions/checkout@v4
      - name: Restore raftworks
        id: cache
        uses: actions/cache@v4
        with:
          path: ~/.cargo/bin/raftworks
          key: raftworks-${{ env.RAFTWORKS_COMMIT }}-${{ runner.os }}
      - name: Install raftworks
        if: steps.cache.outputs.cache-hit != 'true'
        run: cargo install --locked --git "$RAFTWORKS_REPOSITORY" --rev "$RAFTWORKS_COMMIT" raftworks
      - id: stage1
        uses: classroom-resources/autograding-command-grader@v1
        with:
          test-name: Stage 1
          command: raftworks test --stage 1 --time-limit 4min stage-1.js
          timeout: 5
          max-score: 1
      - id: stage2
        uses: classroom-resources/autograding-command-grader@v1
        with:
          test-name: Stage 2
          command: raftworks test --stage 2 --time-limit 4min stage-2.js
          timeout: 5
          max-score: 1
      - id: stage3
        uses: classroom-resources/autograding-command-grader@v1
        with:
          test-name: Stage 3
          command: raftworks test --stage 3 --time-limit 4min stage-3.js
          timeout: 5
          max-score: 1
      - id: stage4
        uses: classroom-resources/autograding-command-grader@v1
        with:
          test-name: Stage 4
          command: raftworks test --stage 4 --time-limit 4min stage-4.js
          timeout: 5
          max-score: 1
      - id: stage5
        uses: classroom-resources/autograding-command-grader@v1
        with:
          test-name: Stage 5
          command: raftworks test --stage 5 --time-limit 4min stage-5.js
          timeout: 5
          max-score: 1
      - id: stage6
        uses: classroom-resources/autograding-command-grader@v1
        with:
          test-name: Stage 6
          command: raftworks test --stage 6 --time-limit 4min stage-6.js
          timeout: 5
          max-score: 1
      - id: stage7
        uses: classroom-resources/autograding-command-grader@v1
        with:
          test-name: Stage 7
          command: raftworks test --stage 7 --time-limit 4min stage-7.js
          timeout: 5
          max-score: 1
      - id: stage8
        uses: classroom-resources/autograding-command-grader@v1
        with:
          test-name: Stage 8
          command: raftworks test --stage 8 --time-limit 4min stage-8.js
          timeout: 5
          max-score: 1
      - uses: classroom-resources/autograding-grading-reporter@v1
        env:
          STAGE1_RESULTS: ${{ steps.stage1.outputs.result }}
          STAGE2_RESULTS: ${{ steps.stage2.outputs.result }}
          STAGE3_RESULTS: ${{ steps.stage3.outputs.result }}
          STAGE4_RESULTS: ${{ steps.stage4.outputs.result }}
          STAGE5_RESULTS: ${{ steps.stage5.outputs.result }}
          STAGE6_RESULTS: ${{ steps.stage6.outputs.result }}
          STAGE7_RESULTS: ${{ steps.stage7.outputs.result }}
          STAGE8_RESULTS: ${{ steps.stage8.outputs.result }}
        with:
          runners: stage1,stage2,stage3,stage4,stage5,stage6,stage7,stage8
