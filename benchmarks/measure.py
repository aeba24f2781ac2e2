"""Calls of commands, and the table of what they took."""

import os
import signal
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from dataclasses import dataclass, field
from datetime import date


@dataclass
class Tool:
    name: str
    command: list
    environment: dict = field(default_factory=dict)


@dataclass
class Call:
    """What the operating system counted for the process and those that it waited for; a node's part is not in it."""

    seconds: float
    processor: float
    memory: int


@dataclass
class Row:
    work: str
    delay: str
    tool: str
    calls: list
    problem: str


class Bench:
    def __init__(self, given, folder, nodes):
        self.given = given
        self.folder = folder
        self.nodes = nodes
        self.rows = []
        self.load = os.getloadavg()[0]
        # Nothing of this user's own settings.
        (folder / "ansible.cfg").touch()

    def compare(self, work, delay, tools, check):
        """Calls them in turns, so that a machine whose speed changes is the same for all. The others are compared with the first one."""
        words = self.given.tools.lower().split(",")
        rows = [Row(work, delay, tool.name, [], "") for tool in tools if any(word in tool.name.lower() for word in words)]
        self.rows += rows
        for _ in range(self.given.repetitions):
            for row in rows:
                if not row.problem:
                    self._call(row, next(tool for tool in tools if tool.name == row.tool), check)

    def _call(self, row, tool, check):
        log = self.folder / "log"
        ansible = {
            "ANSIBLE_CONFIG": str(self.folder / "ansible.cfg"),
            # One for each call, or a later one would find the connections of an earlier one.
            "ANSIBLE_SSH_CONTROL_PATH_DIR": tempfile.mkdtemp(dir=self.folder),
        }
        began = time.monotonic()
        with open(log, "wb") as out:
            process = subprocess.Popen(
                tool.command,
                cwd=self.folder,
                env=os.environ | ansible | tool.environment,
                stdin=subprocess.DEVNULL,
                stdout=out,
                stderr=out,
                start_new_session=True,
            )
            deadline = threading.Timer(self.given.deadline, os.killpg, (process.pid, signal.SIGKILL))
            deadline.start()
            try:
                _, status, usage = os.wait4(process.pid, 0)
            except KeyboardInterrupt:
                os.killpg(process.pid, signal.SIGKILL)
                raise
            finally:
                deadline.cancel()
        seconds = time.monotonic() - began
        process.returncode = os.waitstatus_to_exitcode(status)
        said = log.read_text(errors="replace")
        # Asked in any case, because it also removes what was left.
        wrong = check(said)
        if seconds >= self.given.deadline:
            row.problem = f"more than {self.given.deadline} s"
        elif process.returncode:
            row.problem = f"failed ({process.returncode})"
        else:
            row.problem = wrong
            row.calls.append(Call(seconds, usage.ru_utime + usage.ru_stime, usage.ru_maxrss >> 10))
        print(f"{row.work}, {row.delay or '-'}, {row.tool}: {row.problem or f'{seconds:.2f} s'}", file=sys.stderr)
        if row.problem:
            print(said[-2000:], file=sys.stderr)

    def failed(self):
        return any(row.problem for row in self.rows)

    def table(self, versions):
        """In Markdown, after a line on what was measured with."""
        lines = [
            "| work | delay | tool | median | all calls | times runbook | processor | memory |",
            "|---|---|---|---|---|---|---|---|",
        ]
        first = None
        # An interrupt may have left some without a call.
        for row in (row for row in self.rows if row.calls or row.problem):
            if not first or (row.work, row.delay) != (first.work, first.delay):
                first = row
            lines.append(self._line(row, first))
        machine = f"{os.cpu_count()} cores, load {self.load:.1f} before and {os.getloadavg()[0]:.1f} after"
        delayed = f" Delayed by {self.nodes.delayed_by}." if self.nodes.delayed_by else ""
        return "\n".join([f"{date.today()}, {machine}; {'; '.join(versions)}.{delayed}", "", *lines])

    @staticmethod
    def _line(row, first):
        cells = [row.work, row.delay, row.tool]
        if row.problem:
            return f"| {' | '.join([*cells, row.problem])} | | | | |"
        median = {key: statistics.median(getattr(call, key) for call in row.calls) for key in ("seconds", "processor", "memory")}
        ratio = ""
        if row is not first and not first.problem:
            ratio = f"{median['seconds'] / statistics.median(call.seconds for call in first.calls):.2f}"
        every = " ".join(f"{call.seconds:.2f}" for call in row.calls)
        cells += [f"{median['seconds']:.2f} s", every, ratio, f"{median['processor']:.2f} s", f"{median['memory']:.0f} MiB"]
        return f"| {' | '.join(cells)} |"
