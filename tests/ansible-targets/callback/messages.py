"""Prints the message of each debug task on one line, in the form that runbook uses."""
from ansible.plugins.callback import CallbackBase


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "messages"

    def v2_runner_on_ok(self, result):
        fields = result.result
        if result.task.action.endswith("debug") and not ("results" in fields and result.task.loop):
            name = result.task_fields.get("args", {}).get("var") or result.task.args.get("var") or "msg"
            if name in fields:
                self._display.display(f"        {result.host.name}: {fields[name]}")

    def v2_runner_on_failed(self, result, ignore_errors=False):
        if "failed_when_result" in result.result:
            self.v2_runner_on_ok(result)

    v2_runner_item_on_ok = v2_runner_on_ok
