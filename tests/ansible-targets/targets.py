"""The parts of ./run: instruments the interpreter, runs targets inside a container, and counts the assertions."""
import collections
import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import yaml

import programs
import sections

SOURCE = "/source/test/integration/targets"

# A refusal rejects a whole playbook. With the first two additions it only skips its task, and every task reports its
# outcome. The third makes every host a shell in the container with a journal of its own, as if it were another machine,
# unless Ansible could not reach the host.
PROBES = {
    "interpreter/model/ProblemLog": ("void report(Problem problem) {", """
        if (problem.isError() && Boolean.getBoolean("probes")) {
            System.err.println("\\nTRACE refused " + problem.summary().replace('\\n', ' ') + " " + problem.where());
            return;
        }"""),
    "interpreter/run/TaskRun": ("void publish(HostState receiver) {", """
        for (var item : sources.stages().isForecast() || !Boolean.getBoolean("probes") ? List.<ItemRun>of() : items) {
            var status = item.isSkipped() ? "skipped" : item.result.hasFailed ? "failed" : item.findCall().isEmpty() ? "refused" : "ok";
            var message = item.result.hasFailed ? String.valueOf(item.result.get().get("msg")) : "";
            System.err.println("\\nTRACE " + status + " " + task.describe() + " " + message.replace('\\n', ' '));
        }"""),
    "controller/hosts/DefaultHostConnector": ("for (var host : hosts) {", """
        if (!host.isImplicitLocalhost() && !List.of(System.getProperty("unreachable").split(",")).contains(host.name())) {
            var own = new NodeFactory(ssh, pool, withRunDirectory("/var/lib/runbook/" + Math.abs(host.name().hashCode())).shell());
            nodes.put(host.name(), own.createNode(host.name(), new HostConnectionConfig.LocalConnection(
                new HostConnectionConfig.PrivilegeEscalation.NoPrivilegeEscalation())));
            continue;
        }"""),
}

# The targets that are not roles, with their main playbook and inventory.
PLAYBOOKS = {
    "debug": ["nosetfacts.yml"],
    "fetch": ["run_fetch_tests.yml"],
    "group_by": ["test_group_by.yml", "inventory.group_by"],
    "pause": ["test-pause.yml"],
    "set_fact": ["set_fact.yml"],
}

# These scripts only run their target as a role.
ROLES = {"filter_core", "filter_mathstuff", "include_vars", "lookup_password", "raw", "template", "test_core", "unarchive"}

# The variables that ansible-test and the setup roles would supply.
INVENTORY = """
testhost:
  hosts:
    localhost:
      ansible_connection: local
      ansible_user: root
      ansible_python_interpreter: /usr/bin/python3
      output_dir: /work/output
      remote_tmp_dir: /work/tmp
      test_user_name: ansibletest0
      test_user_plaintext_password: unused
      test_user: {name: ansibletest0, home: /home/ansibletest0, group: %d}
"""

# No target includes these files.
UNUSED_FILES = {"link_follow.yml", "link_rewrite.yml"}

# These tasks need SELinux or the network. They are run with Ansible only, and an assertion is removed from the score if
# Ansible does not pass it in the same container. The patterns match FILE:LINE.
OBSERVED = r"(copy|file)/tasks/selinux|unarchive/tasks/test_(download|different_language_var|missing_binaries)"
OBSERVED_SETUP = r"unarchive/tasks/prepare_tests"

# These tasks run ansible-playbook, so a success would say nothing about runbook. Their assertions count as failures.
NOT_RUN = r"copy/tasks/no_log\.yml"


def instrument(root, output):
    for name, (anchor, addition) in PROBES.items():
        text = Path(root, f"engine/{name.split('/')[0]}/src/main/java/dev/runbook/engine/{name}.java").read_text()
        if text.count(anchor) != 1:
            sys.exit(f"{name}.java has changed, so update PROBES")
        Path(output, f"{Path(name).name}.java").write_text(text.replace(anchor, anchor + addition))


def read_keys(node):
    return {key.value.removeprefix("ansible.builtin."): value for key, value in node.value}


def to_mapping(keys):
    return yaml.MappingNode("tag:yaml.org,2002:map", [(yaml.ScalarNode("tag:yaml.org,2002:str", key), value) for key, value in keys.items()])


def rewrite(tasks, file, index, keeps, section="tasks"):
    """Names each task by its position, lets the run continue after it, and gives each asserted condition its own task."""
    rewritten = []
    for task in tasks.value:
        keys = read_keys(task)
        position = f"{file}:{task.start_mark.line + 1}"
        parts = keys.keys() & {"tasks", "block", "rescue", "always"}
        for name in parts:
            inner = "guarded" if name == "block" and "rescue" in keys else name if name == "always" else section
            rewrite(keys[name], file, index, keeps, inner)
        if parts or any(re.fullmatch("hosts|meta|(import|include)_(tasks|role)", key) for key in keys):
            rewritten.append(task)
            continue
        may_fail = "ignore_errors" in keys or section == "guarded"
        variants = {position: (keys, {"kind": "cleanup" if section == "always" else "may-fail" if may_fail else "task"})}
        if isinstance(keys.get("assert"), yaml.MappingNode) and not may_fail and not keys.keys() & {"register", "failed_when"}:
            that = read_keys(keys["assert"])["that"]
            conditions = that.value if isinstance(that, yaml.SequenceNode) else [that]
            variants = {
                f"{position}/{number}": (keys | {"assert": to_mapping({"that": each})}, {"kind": "assertion", "text": str(each.value)})
                for number, each in enumerate(conditions)
            }
        for name, (variant, entry) in variants.items():
            index[name] = entry
            if keeps(name):
                added = {} if may_fail else {"ignore_errors": yaml.compose("true")}
                rewritten.append(to_mapping(variant | added | {"name": yaml.compose(f"<{name}>")}))
    tasks.value = rewritten


def prepare(target, keeps):
    """Copies a target with the tasks that `keeps` selects by name. Returns the arguments for the playbook and the inventory."""
    directory = Path("/work/roles", target)
    shutil.rmtree("/work/host_vars", ignore_errors=True)
    shutil.copytree(f"{SOURCE}/{target}", directory, symlinks=True)
    if (directory / "host_vars").exists():
        shutil.copytree(directory / "host_vars", "/work/host_vars")
    # This target asserts the name of its dependency, which has no tasks.
    if target != "special_vars":
        for dependencies in list(directory.glob("**/meta/main.yml")):
            dependencies.unlink()
    playbook, *inventory = [directory / name for name in PLAYBOOKS.get(target, ["/work/site.yml"])]
    Path("/work/site.yml").write_text(f"- {{hosts: testhost, roles: [{target}]}}")
    if not os.path.exists("/home/ansibletest0"):
        # Other targets create and remove this user.
        subprocess.check_call(["useradd", "-m", "ansibletest0"])
    Path("/work/hosts.yml").write_text(INVENTORY % os.stat("/home/ansibletest0").st_gid)
    index = {}
    for file in [playbook, *directory.glob("tasks/*.yml"), *directory.glob("roles/*/tasks/*.yml")]:
        if file.name in UNUSED_FILES:
            continue
        document = yaml.compose(file.read_text(), yaml.CSafeLoader)
        rewrite(document, os.path.relpath(file, "/work/roles"), index, keeps)
        if target == "fetch" and file == playbook:
            # The setup role of this target would gather the facts.
            read_keys(document.value[0])["gather_facts"].value = "true"
        file.write_text(yaml.serialize(document, Dumper=yaml.CSafeDumper, allow_unicode=True, width=100000))
    Path(f"/output/{target}.json").write_text(json.dumps(index))
    return [playbook, "-i", *(inventory or ["/work/hosts.yml"])]


def observe(target):
    arguments = prepare(target, lambda name: re.match(f"{OBSERVED}|{OBSERVED_SETUP}", name))
    programs.run_ansible(arguments, f"/output/{target}.ansible.log")


def run(*targets, only_records=False):
    for target, _, selection in (each.partition(":") for each in targets):
        for directory in "/work/output", "/work/tmp":
            shutil.rmtree(directory, ignore_errors=True)
            os.mkdir(directory)
        if Path(SOURCE, target, "runme.sh").exists() and target not in ROLES | PLAYBOOKS.keys():
            sections.run(target, selection, only_records)
        elif not only_records:
            arguments = prepare(target, lambda name: not re.match(f"{OBSERVED}|{NOT_RUN}", name))
            environment = programs.ENVIRONMENT | {"ANSIBLE_ROLES_PATH": SOURCE}
            programs.run_runbook(arguments, f"/output/{target}.log", environment=environment, probes=True)
        print("recorded" if only_records else "ran", target, file=sys.stderr)


def record(*targets):
    run(*targets, only_records=True)


def list_removed(index, file):
    """Returns the observed assertions that Ansible has not passed. Nothing is removed unless Ansible has reached the end."""
    log = file.read_text() if file.exists() else ""
    # Handlers run after the last task, and one of them needs the network.
    if not re.search(r"unreachable=0 +failed=0|^RUNNING HANDLER", log, re.M):
        return set()
    removed = {name for name, entry in index.items() if entry["kind"] == "assertion" and re.match(OBSERVED, name)}
    for name, text in re.findall(r"^TASK \[[^<\n]*<(\S+)>(.*?)(?=^TASK |\Z)", log, re.M | re.S):
        if "...ignoring" in text and re.match(OBSERVED_SETUP, name):
            sys.exit(f"the setup task {name} has failed under Ansible. See {file}")
        if re.search("^ok: ", text, re.M):
            removed.discard(name)
    return removed


def judge(index, log):
    """Returns the verdict and its cause for each assertion. In a loop, every item must pass."""
    events = re.findall(r"^TRACE (\w+) (task \")?[^<\n]*<(\S+)>(.*)", log, re.M)
    if "Not started." in log:
        # The conditions of the first stage are evaluated even if the run cannot start.
        events = []
    refusals = {name: text for _, is_report, name, text in events if is_report}
    verdicts = {}
    obstacle = None
    previous = None
    for status, is_report, name, text in events:
        if is_report or name not in index:
            continue
        kind = index[name]["kind"]
        is_refused = status == "refused" or name in refusals
        if kind != "assertion":
            if previous == "assertion":
                obstacle = None
            if kind != "cleanup" and (is_refused or (status == "failed" and kind == "task")):
                obstacle = obstacle or name + refusals.get(name, text)
        elif status == "skipped":
            verdicts.setdefault(name, ("skipped", ""))
        elif obstacle or is_refused:
            verdicts[name] = ("refused", obstacle or refusals.get(name, "uses the result of a refused task"))
        elif verdicts.get(name, ("passed",))[0] in ("passed", "skipped"):
            verdicts[name] = ("passed" if status == "ok" else "false", text)
        previous = kind
    return {
        name: verdicts.get(name, ("unreached", ""))
        for name, entry in index.items()
        if entry["kind"] == "assertion"
    }


def score(output):
    columns = ["passed", "refused", "false", "skipped", "unreached", "lacking", "removed"]
    print(f"{'target':28}", *(f"{column:>9}" for column in columns))
    total = collections.Counter()
    tasks = {}
    with open(f"{output}/causes.txt", "w") as causes:
        for file in sorted(Path(output).glob("*.json")):
            index = json.loads(file.read_text())
            verdicts = judge(index, file.with_suffix(".log").read_text())
            verdicts |= dict.fromkeys(list_removed(index, file.with_suffix(".ansible.log")), ("removed", ""))
            for name, (verdict, cause) in verdicts.items():
                if "ansible_failed_task.name" in index[name]["text"]:
                    # rewrite() has renamed the task.
                    verdicts[name] = ("removed", "")
                elif verdict == "refused" and sections.needs_plugin(cause, file.stem):
                    verdicts[name] = ("lacking", cause)
            counts = collections.Counter(verdict for verdict, _ in verdicts.values())
            total += counts
            print(f"{file.stem:28}", *(f"{counts[column]:9}" for column in columns))
            for name, (verdict, cause) in verdicts.items():
                if verdict not in ("lacking", "removed"):
                    tasks.setdefault(name.rpartition("/")[0], []).append(verdict == "passed")
                if verdict not in ("passed", "removed"):
                    print(verdict, name, cause, file=causes)
    print(f"{'all':28}", *(f"{total[column]:9}" for column in columns))
    counted = max(1, total.total() - total["lacking"] - total["removed"])
    print(f"{total['passed']} of {counted} conditions pass ({total['passed'] / counted:.1%}), and",
          f"{sum(map(all, tasks.values()))} of {len(tasks)} assert tasks. See {output}/causes.txt")
    sections.score(output)


if __name__ == "__main__":
    {"instrument": instrument, "observe": observe, "record": record, "run": run, "score": score}[sys.argv[1]](*sys.argv[2:])
