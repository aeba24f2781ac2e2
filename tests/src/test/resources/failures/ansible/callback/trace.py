"""Prints the tasks and their results. Each task waits for a line of input, so that the test can read the hosts."""

import sys

from ansible.plugins.callback import CallbackBase


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "stdout"
    CALLBACK_NAME = "trace"

    def v2_playbook_on_task_start(self, task, is_conditional):
        print("task", task.name, sep="\t", flush=True)
        sys.stdin.readline()

    def v2_playbook_on_handler_task_start(self, task):
        self.v2_playbook_on_task_start(task, False)

    def v2_runner_on_ok(self, result):
        print_result(result, "CHANGED" if result.is_changed() else "OK")

    def v2_runner_on_failed(self, result, ignore_errors=False):
        print(result.host.name, result.task.name, result.result, file=sys.stderr, flush=True)
        print_result(result, "CHANGED_AND_FAILED" if result.is_changed() else "FAILED")

    def v2_runner_on_unreachable(self, result):
        print("unreachable", result.result, sep="\t", flush=True)


def print_result(result, outcome):
    print("result", result.host.name, outcome, sep="\t", flush=True)
