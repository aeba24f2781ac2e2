"""Renders templates with ansible-core 2.19, with the settings of its template module.

Usage: render.py TEMPLATES RESULTS INVENTORY [DEFAULTS...]
The variables are those of the host node1 in INVENTORY, which may be the empty string, and those in the files DEFAULTS.
TEMPLATES is a JSON list of template texts. RESULTS gets one text for each template, or null if Ansible fails.
"""
import json
import sys

from ansible.errors import AnsibleError
from ansible.inventory.manager import InventoryManager
from ansible.module_utils.common.text.converters import to_text
from ansible.parsing.dataloader import DataLoader
from ansible.plugins.loader import init_plugin_loader
from ansible.template import Templar, trust_as_template
from ansible.vars.hostvars import HostVars
from ansible.vars.manager import VariableManager

templates, results, source, *default_files = sys.argv[1:]
init_plugin_loader()
loader = DataLoader()
variables = {"ansible_managed": "Ansible managed"}
for file in default_files:
    variables.update(loader.load_from_file(file, trusted_as_template=True) or {})
if source:
    inventory = InventoryManager(loader, [source])
    manager = VariableManager(loader, inventory)
    HostVars(inventory, manager, loader)
    variables.update(manager.get_vars(host=inventory.get_host("node1")))


def render(text):
    try:
        result = Templar(loader, variables).template(trust_as_template(text), escape_backslashes=False)
    except AnsibleError:
        return None
    return "" if result is None else to_text(result)


with open(templates, encoding="utf-8") as texts, open(results, "w", encoding="utf-8") as output:
    json.dump([render(text) for text in json.load(texts)], output)
