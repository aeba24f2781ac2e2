"""Like Server.java, for Ansible. Each playbook runs in a fork, which has the settings of this process."""
import json
import os
import sys
import traceback

from ansible.cli.playbook import PlaybookCLI

while line := sys.stdin.readline():
    request = json.loads(line)
    if (child := os.fork()) == 0:
        os.chdir(request["directory"])
        os.environ.clear()
        os.environ.update(request["environment"])
        log = os.open(request["log"], os.O_WRONLY | os.O_CREAT | os.O_TRUNC)
        for source, target in (os.open(os.devnull, os.O_RDONLY), 0), (log, 1), (log, 2):
            os.dup2(source, target)
        status = 1
        try:
            PlaybookCLI.cli_executor(["ansible-playbook", *request["arguments"]])
        except SystemExit as end:
            status = end.code
        except BaseException:
            traceback.print_exc()
        sys.stdout.flush()
        os._exit(status)
    print(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]), flush=True)
