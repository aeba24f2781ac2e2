"""Runs runbook and Ansible inside the container."""
import json
import os
import re
import select
import subprocess
from pathlib import Path

HERE = Path(__file__).parent
TIMEOUT_SECONDS = 600
ENVIRONMENT = os.environ | {"LC_ALL": "C.UTF-8", "OUTPUT_DIR": "/work/output", "XDG_STATE_HOME": "/state"}

NOT_FOR_HOSTS = r"ANSIBLE_\w+|(OLD)?PWD|SHLVL|_|PATH|REQUESTS|REPLIES"

servers = {}


def request(key, command, **fields):
    """Sends a command to the server for a key, which is started if necessary. Returns the exit status."""
    if key not in servers:
        servers[key] = subprocess.Popen(command, cwd=fields["directory"], env=fields["environment"], text=True,
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    server = servers[key]
    print(json.dumps(fields, default=str), file=server.stdin, flush=True)
    if not select.select([server.stdout], [], [], TIMEOUT_SECONDS)[0]:
        raise TimeoutError(f"see {fields['log']}")
    return int(server.stdout.readline())


def run_runbook(arguments, log, directory="/work", environment=ENVIRONMENT, probes=False, unreachable=()):
    # A stopped run would pass its handlers to the next one.
    subprocess.call("rm -rf /state/* /var/lib/runbook/*", shell=True)
    built = HERE.parent.parent / "src/target"
    command = ["/jdk/bin/java", f"@{built}/java.options", "-XX:TieredStopAtLevel=1", "-cp", f"/output/classes:{built}/runbook.jar", "Server"]
    # The hosts inherit the environment of the JVM, so a variable that a script adds for them needs another JVM.
    added = sorted(item for item in environment.items() - ENVIRONMENT.items() if not re.fullmatch(NOT_FOR_HOSTS, item[0]))
    return request(str(added), command, directory=directory, arguments=["apply", "-y", *arguments], environment=environment,
                   log=log, probes=probes, unreachable=unreachable)


def run_ansible(arguments, log, directory="/work", environment=ENVIRONMENT):
    """Runs the Ansible that the targets belong to."""
    environment = environment | {
        "LC_ALL": "C.UTF-8",
        "PYTHONPATH": "/source/lib",
        "PYTHONPYCACHEPREFIX": "/output/python",
        "ANSIBLE_CALLBACK_PLUGINS": f"{HERE}/callback",
        "ANSIBLE_PIPELINING": "1",
        "ANSIBLE_PYTHON_INTERPRETER": "/usr/bin/python3",
    }
    settings = sorted(item for item in environment.items() if item[0].startswith("ANSIBLE_"))
    is_relative = Path(directory, "ansible.cfg").exists() or "ANSIBLE_ROLES_PATH" in environment
    return request(str((settings, is_relative and directory)), ["python3", HERE / "ansible_server.py"],
                   directory=directory, arguments=arguments, environment=environment, log=log)
