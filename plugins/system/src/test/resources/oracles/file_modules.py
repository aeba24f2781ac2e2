"""Answers the cases in a JSON file with Ansible's own modules, in one process. A null answer means that Ansible failed."""
import contextlib
import io
import json
import os
import pathlib
import stat
import sys
import types
import warnings

from ansible.module_utils import basic
from ansible.modules import blockinfile, lineinfile

warnings.simplefilter("ignore")
directory = pathlib.Path(sys.argv[1])


def edit(case):
    file = directory / "edited"
    file.write_bytes(case["content"].encode("latin-1"))
    arguments = dict(case["parameters"], path=str(file), _ansible_tmpdir=str(directory), _ansible_no_log=True)
    basic._ANSIBLE_ARGS = json.dumps({"ANSIBLE_MODULE_ARGS": arguments}).encode()
    basic._ANSIBLE_PROFILE = "legacy"
    try:
        with contextlib.redirect_stdout(io.StringIO()):
            (blockinfile if "block" in arguments else lineinfile).main()
    except SystemExit as end:
        return None if end.code else file.read_bytes().decode("latin-1")
    except (IndexError, lineinfile.re.error):
        return None


def change_mode(case):
    os.umask(case["umask"])
    path = types.SimpleNamespace(st_mode=int(case["current"], 8) | (stat.S_IFDIR if case["directory"] else stat.S_IFREG))
    return "%04o" % basic.AnsibleModule._symbolic_mode_to_octal(path, case["mode"])


json.dump([(change_mode if "mode" in case else edit)(case) for case in json.loads((directory / "cases").read_bytes())], sys.stdout)
