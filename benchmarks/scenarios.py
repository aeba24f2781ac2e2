"""The benchmark scenarios, and the command line of each tool."""

import filecmp
import json
import os
import shutil
import subprocess

from measure import RUNBOOK, Tool

VERSIONS = [
    [RUNBOOK, "--version"],
    ["ansible", "--version"],
    ["dpkg-query", "-W", "ansible-mitogen"],
    ["ssh", "-V"],
]


def versions():
    """Yields the version line of each tool, or a note that the tool is not installed."""
    for command in VERSIONS:
        result = shutil.which(command[0]) and subprocess.run(command, capture_output=True, text=True)
        yield (result.stdout or result.stderr).split("\n")[0].replace("\t", " ") if result else f"no {command[0]}"


def runbook_tool(bench, *words):
    return Tool("runbook", [RUNBOOK, *map(str, words)], {"RUNBOOK_STATE": str(bench.directory / "state")})


def ansible(bench, hosts):
    """Yields the fastest Ansible configurations that are installed: pipelining with persistent connections, and
    Mitogen.
    """
    if not shutil.which("ansible-playbook"):
        return
    settings = {
        "ANSIBLE_HOME": str(bench.directory / "ansible"),
        "ANSIBLE_FORKS": str(min(hosts, 50)),
        "ANSIBLE_PIPELINING": "1",
        "ANSIBLE_TIMEOUT": "60",
        "ANSIBLE_STRATEGY": bench.options.strategy,
    }
    command = ["ansible-playbook", "-i", "inventory.yml", "play.yml"]
    yield Tool("Ansible", command, settings)
    if "mitogen_linear" in subprocess.run(["ansible-doc", "-t", "strategy", "-F"], capture_output=True, text=True).stdout:
        yield Tool("Ansible with Mitogen", command, settings | {"ANSIBLE_STRATEGY": f"mitogen_{bench.options.strategy}"})


def list_playbook_prerequisites(peers):
    """Returns the arguments of benchmarks/require for a comparison with the tools that --peers names."""
    names = ["docker", "ssh"]
    if "ansible" in peers or "mitogen" in peers:
        names.append("ansible-playbook")
    if "mitogen" in peers:
        names.append("mitogen")
    return names


def select_playbook_tools(bench, names, installed):
    """Returns runbook with play.yml, followed by the named tools."""
    by_name = {tool.name: tool for tool in installed}
    return [runbook_tool(bench, "apply", "play.yml", "-i", "inventory.yml", "--yes"), *(by_name[name] for name in names)]


def ssh(hosts, name, command):
    """Returns a tool that runs a command on all hosts in parallel, with one SSH connection per host."""
    one = f"ssh -F ssh.config NODE {command}"
    return Tool(name, ["sh", "-c", f"seq -f n%g 0 {hosts - 1} | xargs -P 0 -I NODE sh -c '{one}'"])


def on_nodes(bench, work, hosts, tools, file, is_correct):
    """Compares the tools at each delay. A run succeeds if it leaves the expected file on every node."""

    def check(_):
        left = [bench.nodes.data(index) / file for index in range(hosts)]
        wrong = [path for path in left if not (path.exists() and is_correct(path))]
        for path in left:
            path.unlink(missing_ok=True)
        return f"wrong result on {len(wrong)} nodes" if wrong else ""

    for delay in map(int, bench.options.delays.split(",")):
        with bench.nodes.reachable(hosts, delay):
            bench.compare(work, f"{delay} ms", tools, check)
        if bench.has_failed():
            # A killed tool may have left a lock or a process on the nodes.
            bench.nodes.remove()


def steps(bench, count, hosts):
    """Measures a runbook in which each step appends its number to a file on the node."""
    commands = [["sh", "-c", f"echo {number} >>/bench/steps"] for number in range(count)]
    runbook = {"name": "Steps", "hosts": "all", "strategy": bench.options.strategy}
    runbook["steps"] = [{"command": {"argv": argv, "undo": ["true"]}} for argv in commands]
    play = {"hosts": "all", "gather_facts": False, "tasks": [{"command": {"argv": argv}} for argv in commands]}
    (bench.directory / "steps.yml").write_text(json.dumps(runbook, indent=1))
    (bench.directory / "play.yml").write_text(json.dumps([play]))
    (bench.directory / "steps.sh").write_text("set -e\n" + "".join(f"{sh} {c} '{script}'\n" for sh, c, script in commands))
    tools = [
        runbook_tool(bench, "apply", "steps.yml", "-i", "inventory.yml", "--yes"),
        *ansible(bench, hosts),
        ssh(hosts, "ssh, one script", "sh <steps.sh"),
    ]
    expected = "".join(f"{number}\n" for number in range(count))
    on_nodes(bench, f"{count} steps x {hosts} nodes, {bench.options.strategy}", hosts, tools, "steps", lambda path: path.read_text() == expected)


def bulk(bench):
    """Measures copying a file to three nodes, including syncing it and computing its SHA-256."""
    source = bench.directory / "bulk"
    with open(source, "wb") as file:
        for _ in range(bench.options.size):
            file.write(os.urandom(1 << 20))
    copy = {"src": str(source), "dest": "/bench/copy"}
    (bench.directory / "copy.yml").write_text(json.dumps({"name": "Copy", "hosts": "all", "steps": [{"copy": copy}]}))
    tools = [
        runbook_tool(bench, "apply", "copy.yml", "-i", "inventory.yml", "--yes"),
        ssh(3, "ssh cat", '"cat >/bench/copy && sync /bench/copy && sha256sum /bench/copy" <bulk'),
    ]
    work = f"{bench.options.size} MiB to 3 nodes"
    on_nodes(bench, work, 3, tools, "copy", lambda path: filecmp.cmp(source, path, shallow=False))
    source.unlink()
