#!/usr/bin/env python3
"""Tests every DIRECTORY/<student>/stage-<N>.js against stage N, and prints the results as CSV.

Usage: grade.py DIRECTORY [--stage N]... [options of raftworks test] > results.csv

Each stage has its own file, because a mistake in a later stage's code can fail the earlier stages.
The recordings of a file's failures are written beside it, to stage-<N>.failures/.
Set RAFTWORKS to the path of the command if it is not on the PATH.
"""

import argparse
import csv
import json
import os
import subprocess
import sys
from pathlib import Path

STAGES = range(1, 9)


def test(student, stage, options):
    """Returns the result of the student's file for one stage."""
    file = student / f"stage-{stage}.js"
    if not (os.access(file, os.R_OK) and file.is_file()):
        return {"ok": False, "status": "missing", "headline": f"{file.name} cannot be read."}

    command = [os.environ.get("RAFTWORKS", "raftworks"), "test", "--stage", str(stage), "--json"]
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
    parser = argparse.ArgumentParser(allow_abbrev=False)
    parser.add_argument("--stage", type=int, choices=STAGES, action="append")
    arguments, options = parser.parse_known_args(sys.argv[2:])
    stages = sorted(set(arguments.stage or STAGES))

    students = sorted(path for path in Path(sys.argv[1]).resolve().glob("[!.]*") if path.is_dir())
    if not students:
        sys.exit(f"{sys.argv[1]} must contain a directory for each student")

    # On Windows, redirected output uses a code page, which lacks the letters of many names.
    sys.stdout.reconfigure(encoding="utf-8")
    table = csv.writer(sys.stdout, lineterminator="\n")
    table.writerow(["student", "passed", *(f"stage {n}" for n in stages), "first problem"])
    for student in students:
        results = [test(student, stage, options) for stage in stages]
        passed = sum(result["ok"] for result in results)
        problem = next((result["headline"] for result in results if not result["ok"]), "")
        statuses = [result["status"] for result in results]
        table.writerow([as_text(student.name), passed, *statuses, as_text(problem)])


if __name__ == "__main__":
    main()
