"""Prints the filters and tests of ansible.builtin as "| NAME" and "is NAME". ansible-doc lists the same, but slowly."""
import importlib
import pkgutil

from jinja2.defaults import DEFAULT_FILTERS, DEFAULT_TESTS

for kind, operator, names in ("filter", "|", set(DEFAULT_FILTERS)), ("test", "is", set(DEFAULT_TESTS)):
    package = importlib.import_module("ansible.plugins." + kind)
    for module in pkgutil.iter_modules(package.__path__, package.__name__ + "."):
        plugin = getattr(importlib.import_module(module.name), kind.title() + "Module")()
        names.update(getattr(plugin, kind + "s")())
    for name in sorted(filter(str.isidentifier, names)):
        print(operator, name)
