#!/usr/bin/env bash
# Tests the scripts and manifests in this folder on one Linux host. Each of them fuzzes the same
# seeds while one task is killed midway, and the merged result must equal that of a single run.
#
# Run it with `cargo xtask campaign --only many-machines`, which installs the tools and starts
# this script as PID 1 of new PID, network, mount and UTS namespaces. The daemons can
# reach only a private loopback interface, and the kernel kills them when the script exits.
# The test needs root, and installs Debian's packages for Slurm, MUNGE and the OpenSSH server,
# which may enable their system services. Use a disposable machine.
#
# What is covered, and what is not:
# - fuzz-parallel.sh runs with SSH and rsync over loopback: no separate machines or network faults.
# - fuzz-slurm.sh runs on a one-node cluster: no further nodes or network file system.
# - The Dockerfile passes hadolint, and its build command runs outside a container. The image is
#   neither built nor run.
# - The two Job manifests pass schema validation, and their commands run outside a container. No
#   pod runs, and no volume is mounted.
set -euo pipefail

fail() {
  [ -z "${work:-}" ] || tail -n 15 "$work"/*.log >&2 || true
  echo "error: $*" >&2
  exit 1
}

[ $$ = 1 ] || fail "run this script with: cargo xtask campaign --only many-machines"
# PID 1 ignores signals that it does not handle.
trap 'exit 130' INT TERM

deploy=$(cd "$(dirname "$0")" && pwd)
work=$1
export TASKS=3 SEEDS_PER_TASK=${SEEDS_PER_TASK:-3000}
export SEEDS=0..$((TASKS * SEEDS_PER_TASK))
# With a rule disabled some seeds fail, so the comparison covers the list of failures too.
chunk=10
export FUZZ_OPTIONS="--disable-rule one-vote --chunk $chunk"

ip link set lo up
# Slurm resolves addresses with AI_ADDRCONFIG, which fails if 127.0.0.1 is the only one.
ip address add 127.0.0.2/8 dev lo
hostname localhost
mount -t tmpfs tmpfs /run

# Retries a command until it succeeds, for up to three minutes.
wait_until() {
  local deadline=$((SECONDS + 180))
  until "$@"; do
    ((SECONDS < deadline)) || fail "timed out waiting for: $*"
    sleep 0.02
  done
}

# Runs a command that must report failing seeds.
expect_failing_seeds() {
  local status=0
  "$@" || status=$?
  [ "$status" = 1 ] || fail "expected exit status 1, got $status: $*"
}

# Succeeds once task 1 has written a result. Sets `pid` and `file`.
task_has_progress() {
  pid=$(pgrep --full '^raftworks fuzz .* part-1\.jsonl') || return
  file=/proc/$pid/cwd/part-1.jsonl
  [ -s "$file" ]
}

# Stops task 1 midway, so that it cannot finish before it is killed.
freeze_task() {
  wait_until task_has_progress
  kill -STOP "$pid"
}

# Leaves a torn line at the end of a result file, as a power failure would. The blank line before
# it is a marker: it survives a resume, but not a restart from scratch.
tear() {
  local done_seeds=$(($(wc -l < "$1") * chunk))
  ((done_seeds < SEEDS_PER_TASK)) || fail "task 1 finished before it could be killed"
  printf '\n{"coverage":{"to' >> "$1"
  echo "Killed task 1 after $done_seeds of $SEEDS_PER_TASK seeds."
}

kill_task() {
  freeze_task
  tear "$file"
  kill -KILL "$pid"
}

# Compares the result files in the current directory with the single run.
compare() {
  grep --quiet '^$' part-1.jsonl || fail "$1: task 1 started over instead of resuming"
  expect_failing_seeds raftworks merge part-*.jsonl --seeds "$SEEDS" --coverage --json > merged.json
  diff "$work/single.json" merged.json || fail "$1: the merged result differs from a single run"
  echo "$1: the merged result equals the single run."
}

single_run() {
  # shellcheck disable=SC2086 # FUZZ_OPTIONS is a list of words.
  expect_failing_seeds raftworks fuzz $FUZZ_OPTIONS --seeds "$SEEDS" --coverage --json \
    > "$work/single.json"
  echo "Single run of seeds $SEEDS:"
  grep -E '^  "(digest|events|failing)"' "$work/single.json"
}

# Two host names lead to one private SSH server.
gnu_parallel() {
  mkdir -p /run/sshd "$work/remote"
  ssh-keygen -q -t ed25519 -N '' -f "$work/key"
  cat > "$work/sshd_config" <<END
ListenAddress 127.0.0.1:2222
HostKey $work/key
AuthorizedKeysFile $work/key.pub
PasswordAuthentication no
PidFile none
StrictModes no
UsePAM yes
ForceCommand cd "$work/remote" && HOME="$work/remote" PATH="$PATH" sh -c "\$SSH_ORIGINAL_COMMAND"
END
  cat > "$work/ssh_config" <<END
HostName 127.0.0.1
Port 2222
IdentityFile $work/key
UserKnownHostsFile $work/known_hosts
StrictHostKeyChecking accept-new
BatchMode yes
LogLevel ERROR
END
  "$(command -v sshd)" -f "$work/sshd_config" -E "$work/sshd.log"
  export PARALLEL_SSH="ssh -F $work/ssh_config" PARALLEL_HOME=$work/remote
  wait_until ssh -q -F "$work/ssh_config" one true

  echo 1/: > machines
  [[ $("$deploy/fuzz-parallel.sh" machines 2>&1) = *"write localhost"* ]] ||
    fail "GNU parallel: the script accepted a machine without SSH"

  printf '1/one\n1/two\n' > machines
  expect_failing_seeds "$deploy/fuzz-parallel.sh" machines > output &
  local script=$!
  kill_task
  wait "$script"
  compare "GNU parallel"
}

queue_is_empty() {
  local jobs
  sleep 1
  jobs=$(squeue --noheader) && [ -z "$jobs" ]
}

# A Slurm cluster with one node that claims two CPUs, whatever the host has.
slurm() {
  mkdir "$work/state" "$work/spool"
  mungekey --create --keyfile "$work/munge.key"
  munged --force --key-file "$work/munge.key" --socket /run/munge.socket \
    --pid-file /run/munge.pid --seed-file /run/munge.seed --log-file "$work/munge.log"
  export SLURM_CONF=$work/slurm.conf
  cat > "$SLURM_CONF" <<END
ClusterName=raftworks
SlurmctldHost=localhost(127.0.0.1)
SlurmUser=$(id -un)
SlurmdUser=$(id -un)
# The default expiry would delay a requeued task by two minutes.
AuthInfo=socket=/run/munge.socket,cred_expire=10
StateSaveLocation=$work/state
SlurmdSpoolDir=$work/spool
SlurmctldLogFile=$work/slurmctld.log
SlurmdLogFile=$work/slurmd.log
ProctrackType=proctrack/linuxproc
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
SchedulerParameters=sched_interval=2
SlurmdParameters=config_overrides
MailProg=/bin/true
NodeName=localhost NodeAddr=127.0.0.1 CPUs=2
PartitionName=all Nodes=ALL Default=YES
END
  slurmctld
  slurmd

  local job
  job=$(sbatch --parsable --array="0-$((TASKS - 1))" --cpus-per-task=1 "$deploy/fuzz-slurm.sh")
  freeze_task
  # Slurm kills the task and queues it again, as it does on preemption. It restarts when its
  # credential has expired, which leaves time to damage the file.
  scontrol requeue "${job}_1"
  wait_until test ! -e "/proc/$pid"
  tear part-1.jsonl
  wait_until queue_is_empty
  [ "$(scontrol show job "$job" | grep -c JobState=COMPLETED)" = "$TASKS" ] ||
    fail "Slurm: not every task completed"
  compare Slurm
}

# Runs the command of the Job in a manifest, without a container.
job_command() {
  python3 - "$deploy/$1" <<'END'
import os, sys, yaml
job = next(doc for doc in yaml.safe_load_all(open(sys.argv[1])) if doc["kind"] == "Job")
container = job["spec"]["template"]["spec"]["containers"][0]
defaults = {variable["name"]: variable["value"] for variable in container["env"]}
os.execvpe(container["command"][0], container["command"], {**defaults, **os.environ})
END
}

# Imitates an indexed Job with `restartPolicy: OnFailure`.
kubernetes_commands() {
  local index pods=()
  for ((index = 0; index < TASKS; index++)); do
    (
      export JOB_COMPLETION_INDEX=$index
      job_command fuzz-job.yaml || job_command fuzz-job.yaml
    ) > "$work/pod-$index.log" 2>&1 &
    pods+=($!)
  done
  kill_task
  for index in "${!pods[@]}"; do
    wait "${pods[index]}" || fail "Kubernetes commands: task $index failed"
  done
  expect_failing_seeds job_command merge-job.yaml > output
  compare "Kubernetes commands"
}

single_run
for test in gnu_parallel slurm kubernetes_commands; do
  mkdir "$work/$test"
  cd "$work/$test"
  "$test"
done
