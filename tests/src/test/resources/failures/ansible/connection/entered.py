"""Like the connection plugin forked, but in the namespaces of the process whose ID is the host's address."""

import ctypes
import os
import subprocess
import tempfile

from ansible.plugins.connection import local
from forked import run_module

DOCUMENTATION = local.DOCUMENTATION
LIBC = ctypes.CDLL(None, use_errno=True)


class Connection(local.Connection):
    def exec_command(self, cmd, in_data=None, sudoable=True):
        pid = self._play_context.remote_addr
        if not in_data:
            done = subprocess.run(["nsenter", "--mount", "--target", pid, "sh", "-c", cmd], capture_output=True)
            return done.returncode, done.stdout, done.stderr
        with tempfile.TemporaryFile() as stdout, tempfile.TemporaryFile() as stderr:
            # A PID namespace applies only to new processes. systemd refuses clients from another one.
            enter(f"/proc/{pid}/ns/pid")
            child = os.fork()
            if child == 0:
                enter(f"/proc/{pid}/ns/mnt")
                run_module(in_data, stdout, stderr)
            enter("/proc/self/ns/pid")
            status = os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
            stdout.seek(0)
            stderr.seek(0)
            return status, stdout.read(), stderr.read()

    def put_file(self, in_path, out_path):
        with open(in_path, "rb") as source, open(f"/proc/{self._play_context.remote_addr}/root{out_path}", "wb") as target:
            target.write(source.read())


def enter(namespace):
    with open(namespace) as file:
        if LIBC.setns(file.fileno(), 0) != 0:
            raise OSError(ctypes.get_errno(), "cannot enter " + namespace)
