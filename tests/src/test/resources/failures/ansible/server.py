"""Runs one playbook for each line of arguments on standard input, and prints "end" after each.

Each playbook runs in a fork, so it starts with Ansible's packages imported and with the payloads of the modules built.
Nothing else carries over from an earlier playbook.
"""

import gc
import importlib
import os
import sys
import traceback

from ansible.cli.playbook import PlaybookCLI
from ansible.template import Templar, trust_as_template

# Every worker would otherwise import these modules, and compile the patterns of the template lexer. The module apt is
# not among them, because it reads the settings of the host when it is imported.
for package, names in {
    "modules": "command copy file lineinfile stat systemd",
    "plugins.action": "command copy normal shell",
    "plugins": "filter.core shell.sh strategy.linear test.core",
    "module_utils._internal._json._profiles": "_module_legacy_c2m _module_legacy_m2c",
}.items():
    for name in names.split():
        importlib.import_module(f"ansible.{package}.{name}")
Templar().template(trust_as_template("{{ 1 }}"))

gc.disable()
while line := sys.stdin.readline():
    if (child := os.fork()) == 0:
        try:
            PlaybookCLI(["ansible-playbook", *line.rstrip("\n").split("\t")]).run()
        except BaseException:
            traceback.print_exc()
            os._exit(1)
        os._exit(0)
    print("end" if os.waitpid(child, 0)[1] == 0 else "error", flush=True)
