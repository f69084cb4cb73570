#!/bin/sh
# Fuzzes one range of seeds per task of a Slurm job array.
# Usage: sbatch fuzz-slurm.sh
#SBATCH --job-name=raftworks-fuzz
#SBATCH --array=0-99
#SBATCH --cpus-per-task=16
#SBATCH --time=01:00:00
#SBATCH --requeue
#SBATCH --open-mode=append
set -eu

size=${SEEDS_PER_TASK:-1000000}
from=$((SLURM_ARRAY_TASK_ID * size))

# Exit status 1 means that the fuzzer found a bug: the task itself succeeded.
# shellcheck disable=SC2086 # FUZZ_OPTIONS is a list of words.
raftworks fuzz ${FUZZ_OPTIONS:-} --threads "$SLURM_CPUS_PER_TASK" \
  --seeds "$from..$((from + size))" \
  --json-lines "part-$SLURM_ARRAY_TASK_ID.jsonl" --resume || [ $? = 1 ]
