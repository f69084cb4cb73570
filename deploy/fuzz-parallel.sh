#!/bin/sh
# Fuzzes on several machines over SSH with GNU parallel, then merges the results.
# Usage: fuzz-parallel.sh MACHINES_FILE
set -eu

machines=${1:?usage: fuzz-parallel.sh MACHINES_FILE}
tasks=${TASKS:-100}
size=${SEEDS_PER_TASK:-1000000}
indexes=$(seq 0 $((tasks - 1)))

# GNU parallel transfers no files for ":", so those results would be lost.
if grep -Eq '(^|/):[[:space:]]*$' "$machines"; then
  echo "error: write localhost instead of : in $machines" >&2
  exit 2
fi

# Each result file travels to the machine that runs the task, and back again,
# so a retry can resume on any machine.
for index in $indexes; do touch "part-$index.jsonl"; done

# Exit status 1 means that the fuzzer found a bug, which is no reason to retry.
echo "$indexes" | parallel --sshloginfile "$machines" --retries 3 \
  --workdir ... --transferfile 'part-{}.jsonl' --return 'part-{}.jsonl' --cleanup \
  "raftworks fuzz ${FUZZ_OPTIONS:-} --threads 1 \
    --seeds \$(({} * $size))..\$((({} + 1) * $size)) \
    --json-lines part-{}.jsonl --resume > /dev/null || [ \$? = 1 ]" ||
  echo "Some tasks did not finish. Run this script again to resume them." >&2

raftworks merge part-*.jsonl --seeds "0..$((tasks * size))"
