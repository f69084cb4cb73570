#!/usr/bin/env python3
"""Tests every DIRECTORY/<student>.js against all stages, and prints the results as CSV.

Usage: grade.py DIRECTORY [options of raftworks test] > results.csv

The recordings of a student's failures are written to DIRECTORY/<student>.failures/.
Set RAFTWORKS to the path of the command if it is not on the PATH.
"""

import csv
import json
import os
import subprocess
import sys
from pathlib import Path


def test(file, options):
    """Returns the result of each stage."""
    if not (file.is_file() and os.access(file, os.R_OK)):
        return [{"ok": False, "status": "not_loaded", "headline": "The file cannot be read."}] * 8
    command = [os.environ.get("RAFTWORKS", "raftworks"), "test", "--stage", "all", "--json"]
    command += ["--output-dir", file.with_suffix(".failures"), *options, file]
    result = subprocess.run(command, stdout=subprocess.PIPE, check=False)
    if result.returncode not in (0, 1):
        sys.exit(f"cannot test {file}")
    return json.loads(result.stdout)


def as_text(cell):
    """Keeps a spreadsheet from running a student's text as a formula."""
    return "'" + cell if cell.startswith(("=", "+", "-", "@", "\t", "\r")) else cell


def main():
    if len(sys.argv) < 2 or not Path(sys.argv[1]).is_dir():
        sys.exit(__doc__)
    table = csv.writer(sys.stdout, lineterminator="\n")
    table.writerow(["student", "passed", *(f"stage {n}" for n in range(1, 9)), "first problem"])
    for file in sorted(Path(sys.argv[1]).resolve().glob("*.js")):
        stages = test(file, sys.argv[2:])
        passed = sum(stage["ok"] for stage in stages)
        problem = next((stage["headline"] for stage in stages if not stage["ok"]), "")
        statuses = [stage["status"] for stage in stages]
        table.writerow([as_text(file.stem), passed, *statuses, as_text(problem)])


if __name__ == "__main__":
    main()
