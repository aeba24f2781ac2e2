"""Runs commands, measures them, and formats the results as a table."""

import fcntl
import os
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from dataclasses import dataclass, field
from datetime import date
from pathlib import Path

from nodes import Nodes

ROOT = Path(__file__).resolve().parent.parent
RUNBOOK = os.path.abspath(os.environ.get("RUNBOOK", ROOT / "runbook"))
# The launcher of another build, which takes turns with the other tools.
BASELINE = os.environ.get("BASELINE") and os.path.abspath(os.environ["BASELINE"])


@dataclass
class Tool:
    name: str
    command: list
    environment: dict = field(default_factory=dict)


@dataclass
class Call:
    """The resource usage of a process and the children that it waited for. Work on the nodes is not included."""

    seconds: float
    cpu_seconds: float
    memory: int


@dataclass
class Row:
    work: str
    delay: str
    tool: str
    calls: list
    problem: str


class Bench:
    def __init__(self, options, directory, nodes):
        self.options = options
        self.directory = directory
        self.nodes = nodes
        self.rows = []
        self.load = os.getloadavg()[0]
        # Use an empty configuration, so that the user's Ansible settings do not apply.
        (directory / "ansible.cfg").touch()

    def compare(self, work, delay, tools, check):
        """Runs the tools in rotation, so that changes in machine speed affect all equally. The first is runbook."""
        if BASELINE:
            # The other build may have another format for its journals, so it gets its own state directory.
            state = {"RUNBOOK_STATE": str(self.directory / "baseline-state")}
            tools = [tools[0], Tool("runbook (baseline)", [BASELINE, *tools[0].command[1:]], state), *tools[1:]]
        words = self.options.tools.lower().split(",")
        rows = [Row(work, delay, tool.name, [], "") for tool in tools if any(word in tool.name.lower() for word in words)]
        self.rows += rows
        for _ in range(self.options.repetitions):
            for row in rows:
                if not row.problem:
                    self._call(row, next(tool for tool in tools if tool.name == row.tool), check)

    def _call(self, row, tool, check):
        log = self.directory / "log"
        ansible = {
            "ANSIBLE_CONFIG": str(self.directory / "ansible.cfg"),
            # Use a new directory for each call, so that a call cannot reuse the connections of an earlier call.
            "ANSIBLE_SSH_CONTROL_PATH_DIR": tempfile.mkdtemp(dir=self.directory),
        }
        started = time.monotonic()
        with open(log, "wb") as out:
            process = subprocess.Popen(
                tool.command,
                cwd=self.directory,
                env=os.environ | ansible | tool.environment,
                stdin=subprocess.DEVNULL,
                stdout=out,
                stderr=out,
                start_new_session=True,
            )
            deadline = threading.Timer(self.options.deadline, os.killpg, (process.pid, signal.SIGKILL))
            deadline.start()
            try:
                _, status, usage = os.wait4(process.pid, 0)
            except KeyboardInterrupt:
                os.killpg(process.pid, signal.SIGKILL)
                raise
            finally:
                deadline.cancel()
        seconds = time.monotonic() - started
        process.returncode = os.waitstatus_to_exitcode(status)
        output = log.read_text(errors="replace")
        # Always run the check, because it also removes leftover files.
        problem = check(output)
        if seconds >= self.options.deadline:
            row.problem = f"more than {self.options.deadline} s"
        elif process.returncode:
            row.problem = f"failed ({process.returncode})"
        else:
            row.problem = problem
            row.calls.append(Call(seconds, usage.ru_utime + usage.ru_stime, usage.ru_maxrss >> 10))
        print(f"{row.work}, {row.delay or '-'}, {row.tool}: {row.problem or f'{seconds:.2f} s'}", file=sys.stderr)
        if row.problem:
            print(output[-2000:], file=sys.stderr)

    def has_failed(self):
        return any(row.problem for row in self.rows)

    def format_table(self, versions):
        """Formats the results as a Markdown table, preceded by a line that describes the environment."""
        lines = [
            "| workload | delay | tool | median | all runs | runbook / tool | CPU time | memory |",
            "|---|---|---|---|---|---|---|---|",
        ]
        first = None
        # After an interrupt, some rows may have no measurements.
        for row in (row for row in self.rows if row.calls or row.problem):
            if not first or (row.work, row.delay) != (first.work, first.delay):
                first = row
            lines.append(self._format_row(row, first))
        machine = f"{os.cpu_count()} cores, load {self.load:.1f} before and {os.getloadavg()[0]:.1f} after"
        delayed = f" Delayed by {self.nodes.delayed_by}." if self.nodes.delayed_by else ""
        return "\n".join([f"{date.today()}, {machine}; {'; '.join(versions)}.{delayed}", "", *lines])

    @staticmethod
    def _format_row(row, first):
        cells = [row.work, row.delay, row.tool]
        if row.problem:
            return f"| {' | '.join([*cells, row.problem])} | | | | |"
        median = {key: statistics.median(getattr(call, key) for call in row.calls) for key in ("seconds", "cpu_seconds", "memory")}
        ratio = ""
        if row is not first and not first.problem:
            ratio = f"{statistics.median(call.seconds for call in first.calls) / median['seconds']:.2f}"
        every = " ".join(f"{call.seconds:.2f}" for call in row.calls)
        cells += [f"{median['seconds']:.2f} s", every, ratio, f"{median['cpu_seconds']:.2f} s", f"{median['memory']:.0f} MiB"]
        return f"| {' | '.join(cells)} |"


def prepare_launcher(launcher):
    """Lets a launcher build its checkout, and waits for the startup cache, so that neither is measured."""
    subprocess.run([launcher, "--version"], check=True, stdout=sys.stderr)
    lock = Path(launcher).parent / "src/target/lock"
    if lock.exists():
        with open(lock) as file:
            fcntl.flock(file, fcntl.LOCK_SH)


def run_benchmark(options, prerequisites, scenarios, versions):
    """Checks the prerequisites, runs the scenarios, removes the nodes, prints the results and returns the exit status."""
    launchers = [RUNBOOK, BASELINE] if BASELINE else [RUNBOOK]
    if status := subprocess.call([Path(__file__).with_name("require"), "ssh-keygen", *launchers, *prerequisites]):
        return status
    for launcher in launchers:
        prepare_launcher(launcher)
    directory = Path(tempfile.mkdtemp(prefix="rb-"))  # Keep the path short, because it holds Unix sockets.
    nodes = Nodes(directory)
    bench = Bench(options, directory, nodes)
    signals = signal.SIGINT, signal.SIGTERM, signal.SIGHUP
    try:
        for number in signals:
            signal.signal(number, signal.default_int_handler)
        for measure in scenarios:
            measure(bench)
    except KeyboardInterrupt:
        print("benchmarks: interrupted", file=sys.stderr)
        return 130
    finally:
        for number in signals:
            signal.signal(number, signal.SIG_IGN)
        nodes.remove()
        shutil.rmtree(directory, ignore_errors=True)
        if bench.rows:
            print(bench.format_table(versions()))
    return bench.has_failed()
