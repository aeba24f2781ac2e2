"""Runs the targets that are shell scripts. Each call of ansible-playbook in such a script is a section."""
import collections
import hashlib
import itertools
import os
import re
import shlex
import shutil
import subprocess
from pathlib import Path

import programs

COUNTED = ["passed", "refused", "wrong", "unjudged"]
VERDICTS = [*COUNTED, "on-purpose", "lacking"]

# The script gets this program in place of ansible-playbook. It passes its call to run().
CLIENT = r"""#!/bin/bash
{ printf '%s\0' "$PWD" $# "$@"; env -0; } >/work/request
echo >&"$REQUESTS"
read -r <&"$REPLIES"
"""

INVENTORY = """[testgroup]
testhost ansible_connection=local ansible_python_interpreter=/usr/bin/python3 output_dir=/work/output
"""

# The reference does not call these options and strategies supported.
LEFT_OUT = r"(?i)strategy=(free|host_pinned)|(^| )(--check|-C|--forks 1|--list-tasks|--start-at-task)( |$)"

# These playbooks are meant to succeed, but Ansible lacks WinRM, an SSH server or a program for them in the container.
NOT_ON_PURPOSE = {"delegate_to/delegate_vars_handling.yml", "delegate_to/test_delegate_to.yml", "gathering_facts/test_run_once.yml"}

# These sections need a module or a plugin that their target has written in Python, but runbook names another cause.
NEEDS_PLUGIN = (r"^gathering_facts .*(verify_merge_facts|smart_added|--tags networking)|^module_defaults .*test_action_groups"
                r"|^delegate_to .*has_hostvars|^(loop-connection|templating_lookup_args) ")

# The errors with which runbook names a construct that it lacks.
REFUSAL = r"^.*error\[(ansible-construct|jinja-unsupported|unknown-function)\].*"

# The errors that are true, but with which runbook refuses a playbook that Ansible can run.
STRICTER = r"error\[(wrong-type|file-missing|inventory-plugin|host-pattern|invalid-extra-vars|secret-use|unreachable)\]|cannot run on localhost"

# The lines in which runbook reports the progress, an item or a failure.
NO_MESSAGE = r"(?:changed|failed|skipped|in progress)(?: \(\w+\))?: |\S+ (?:exited with status|timed out after) "

# ansible-core 2.20.3 cannot read the inventory of this target, and succeeds without running a task.
NO_ANSWER = {"path_with_comma_in_inventory"}

# The playbook starts one of Ansible's own commands, so it would say nothing about runbook.
NESTED = r'^fatal: .*"cmd": \[?"(\w+=\S+ )*ansible\b'


def needs_plugin(cause, target):
    """Returns whether a refusal is about a module, or about a plugin that the target has written in Python."""
    if re.search(r"the module \S+ is not supported|ansible\._protomatter", cause):
        return True
    name = re.search(r'(?:the lookup |(?:filter|test) ")([\w.]+)', cause)
    plugins = Path("/source/test/integration/targets", target).glob("**/*.py")
    return bool(name) and any(name[1].split(".")[-1] in f"{file.stem} {file.read_text()}" for file in plugins)


def translate(arguments, environment):
    """Returns the arguments without those that only affect Ansible's output, and the settings that replace options."""
    kept = re.sub(r" (-v+|--flush-cache|--forks \d\d+)(?= |$)", "", " " + shlex.join(arguments))
    if "--force-handlers" in arguments:
        environment["ANSIBLE_FORCE_HANDLERS"] = "true"
    return shlex.split(kept.replace("--force-handlers", "")) + ([] if "-i" in arguments else ["-i", "/work/integration/inventory"])


def join_playbooks(arguments, directory):
    """Replaces several playbooks at the start of the arguments with one that imports them."""
    playbooks = list(itertools.takewhile(lambda word: word.endswith(".yml"), arguments))
    if len(playbooks) < 2:
        return arguments
    Path(directory, "joined.yml").write_text("".join(f"- import_playbook: {name}\n" for name in playbooks))
    return ["joined.yml", *arguments[len(playbooks):]]


def summarize(log):
    """Returns the recap and the first line of each message of a run, by host."""
    recap = {host: row.split() for host, row in re.findall(r"^ *(\S+) +: (ok=.*)", log, re.M)}
    messages = collections.defaultdict(list)
    for hosts, text in re.findall(rf"^ {{8}}(\S+(?:, \S+)*): (?!{NO_MESSAGE})(.*)", log[max(0, log.find("\nRun ")):], re.M):
        for host in set(hosts.split(", ")) & recap.keys():
            text = re.sub(r"^(<< error .*|VARIABLE IS NOT DEFINED!)", "undefined", text.strip())
            # A whole result has times, and lacks the fields that the reference lists.
            messages[host].append("result" if re.match(r"\{.*'(failed|skipped)': (True|False)", text) else text)
    return {host: (row, messages[host]) for host, row in recap.items() if re.search("=[1-9]", " ".join(row))}


def read_ansible(arguments, log, directory, environment):
    """Returns the output of Ansible, which runs only once for each section and output directory."""
    record = log.with_suffix(".ansible")
    if not record.exists() or not re.search(r"\nstatus -?\d+\Z", record.read_text()):
        status = programs.run_ansible(arguments, record, directory, environment)
        record.write_text(f"{record.read_text()}\nstatus {status}")
    return record.read_text()


def judge(target, directory, arguments, environment, log):
    status = programs.run_runbook(arguments, log, directory, environment)
    ours = log.read_text()
    refusals = [match[0] for match in re.finditer(REFUSAL, ours, re.M)]
    lacking = [cause for cause in refusals if needs_plugin(cause, target)]
    if lacking and "\nRun " not in ours:
        return "lacking", lacking[0]
    theirs = read_ansible(arguments, log, directory, environment)
    if unreachable := re.findall(r"^fatal: \[([^] ]+)]: UNREACHABLE!", theirs, re.M):
        status = programs.run_runbook(arguments, log, directory, environment, unreachable=unreachable)
        ours = log.read_text()
    if "internal error" in ours:
        return "wrong", "internal error"
    error = next(iter(refusals + re.findall(r"^.*(?:error\[|runbook: |^failed: ).*", ours, re.M)), f"status {status}")
    if target in NO_ANSWER or (status != 0 and re.search(NESTED, theirs, re.M)):
        return "unjudged", error
    if not theirs.endswith("status 0") and not any(f"{target}/{word}" in NOT_ON_PURPOSE for word in arguments):
        return ("on-purpose", error) if status != 0 else ("wrong", "only Ansible fails")
    if status != 0:
        has_changed = re.search(r"^ +\S+ +: ok=\d+ changed=[1-9]|^Stopped", ours, re.M)
        return "refused" if re.search(f"{REFUSAL}|{STRICTER}", error) and not has_changed else "wrong", error
    if summarize(ours) != summarize(theirs):
        return "wrong", f"runbook: {summarize(ours)} Ansible: {summarize(theirs)}"
    return "passed", ""


def run(target, selection, only_records):
    """Runs the script of a target. Each section whose command matches `selection` is judged, or only run with Ansible."""
    if not selection:
        # A command that names a temporary file gets a new verdict in each run.
        for file in Path("/output/sections").glob(f"{target}-??????.verdict"):
            file.unlink()
    directory = Path("/work/integration/targets", target)
    if not directory.exists():
        shutil.copytree("/source/test/integration/targets", "/work/integration/targets", symlinks=True, ignore=shutil.ignore_patterns("ansible-*", "win*"))
        Path("/work/integration/inventory").write_text(INVENTORY)
        Path("/usr/local/bin/python").symlink_to("/usr/bin/python3")
        Path("/work/bin").mkdir()
        Path("/work/bin/ansible-playbook").write_text(CLIENT)
        Path("/work/bin/ansible-playbook").chmod(0o755)
    (requests, requests_end), (replies_end, replies) = os.pipe(), os.pipe()
    environment = programs.ENVIRONMENT | {"PATH": f"/work/bin:{os.environ['PATH']}", "REQUESTS": str(requests_end), "REPLIES": str(replies_end)}
    with open("/work/script.log", "w") as output:
        # The script finds no output to check, so it must continue after its checks have failed.
        script = subprocess.Popen(["bash", "-c", "set() { :; }; exit() { :; }; . ./runme.sh"], cwd=directory, env=environment,
                                  stdin=subprocess.DEVNULL, stdout=output, stderr=output, pass_fds=[requests_end, replies_end])
    os.close(requests_end)
    seen = set()
    while os.read(requests, 1):
        directory, count, *rest = Path("/work/request").read_text().split("\0")[:-1]
        environment = dict(entry.split("=", 1) for entry in rest[int(count):])
        arguments = translate(rest[:int(count)], environment)
        command = shlex.join([*sorted(f"{name}={value}" for name, value in environment.items() if re.match("ANSIBLE_|.*STRATEGY", name)), *arguments])
        if command not in seen and not re.search(LEFT_OUT, command) and re.search(selection, command):
            seen.add(command)
            log = Path(f"/output/sections/{target}-{hashlib.sha256(command.encode()).hexdigest()[:6]}.log")
            log.parent.mkdir(exist_ok=True)
            arguments = join_playbooks(arguments, directory)
            if re.search(NEEDS_PLUGIN, f"{target} {command}"):
                verdict, cause = "lacking", "needs a plugin of the target"
            elif only_records:
                read_ansible(arguments, log, directory, environment)
            else:
                verdict, cause = judge(target, directory, arguments, environment, log)
            if not only_records:
                log.with_suffix(".verdict").write_text(f"{verdict} {log.stem} {command}: {cause}\n")
        os.write(replies, b"\n")
    script.wait()


def score(output):
    lines = sorted(file.read_text() for file in Path(output).glob("sections/*.verdict"))
    Path(output, "sections.txt").write_text("".join(lines))
    counts = collections.Counter(line.split()[0] for line in lines)
    counted = max(1, sum(counts[verdict] for verdict in COUNTED))
    print(f"{counts['passed']} of {counted} counted sections pass ({counts['passed'] / counted:.1%}).")
    print(f"{len(lines)} sections:", ", ".join(f"{counts[verdict]} {verdict}" for verdict in VERDICTS) + f". See {output}/sections.txt")
