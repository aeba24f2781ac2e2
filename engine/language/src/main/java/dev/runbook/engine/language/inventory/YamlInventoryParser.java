package dev.runbook.engine.language.inventory;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.text.SpellingSuggester;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.MappingEntry;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.formats.yaml.YamlValue.Sequence;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Parses an inventory in Ansible's YAML format, whose top-level keys are groups. */
record YamlInventoryParser(UnresolvedInventory draft, Consumer<Problem> problems) {
    private static final List<String> KEYS = List.of("hosts", "children", "vars");

    void read(YamlValue root) {
        if (!(root instanceof Mapping top)) {
            var empty = root instanceof Scalar scalar && scalar.isNull();
            problems.accept(Problem.at(
                    root.position(),
                    "inventory-structure",
                    empty
                            ? "the inventory is empty"
                            : "an inventory must be a mapping of groups, not " + root.describe(),
                    "start the file with an \"all:\" group that contains \"hosts:\""));
            return;
        }
        top.entries().forEach(this::readGroup);
    }

    private void readGroup(MappingEntry entry) {
        var group = draft.getOrCreateGroup(entry.name());
        readMapping(entry).ifPresent(body -> {
            group.defined = true;
            for (var part : body.entries()) {
                switch (part.name()) {
                    case "hosts" -> readHosts(entry.name(), part);
                    case "children" -> readChildren(group, part);
                    case "vars" -> readMapping(part).ifPresent(vars -> copyVariables(vars, group.vars));
                    default -> reportUnknownKey(part, entry.name());
                }
            }
        });
    }

    private void readHosts(String group, MappingEntry part) {
        if (part.value() instanceof Scalar single && single.kind() == YamlValue.ScalarKind.STRING) {
            addHosts(group, single, Optional.empty());
            return;
        }
        readMapping(part).ifPresent(hosts -> {
            for (var host : hosts.entries()) {
                addHosts(group, host.key(), readMapping(host));
            }
        });
    }

    private void readChildren(UnresolvedInventory.UnresolvedGroup group, MappingEntry part) {
        readMapping(part).ifPresent(children -> {
            for (var child : children.entries()) {
                group.children.putIfAbsent(
                        draft.toGroupName(child.name()), child.key().position());
                readGroup(child);
            }
        });
    }

    private void addHosts(String group, Scalar hostSpec, Optional<Mapping> vars) {
        var entry = draft.addHosts(
                group,
                hostSpec.text(),
                (summary, hint) -> problems.accept(Problem.at(hostSpec.position(), "host-range", summary, hint)));
        for (var name : entry.names()) {
            var own = draft.getOrCreateHostVars(name);
            entry.port().ifPresent(port -> own.putIfAbsent("ansible_port", hostSpec.withText(port)));
            vars.ifPresent(source -> copyVariables(source, own));
        }
    }

    /** Returns the YAML mapping under a key. A null value is allowed, and any other type is reported as an error. */
    private Optional<Mapping> readMapping(MappingEntry entry) {
        var value = entry.value();
        if (value instanceof Mapping mapping) {
            return Optional.of(mapping);
        }
        if (!(value instanceof Scalar scalar && scalar.isNull())) {
            problems.accept(Problem.at(
                    value.position(),
                    "inventory-structure",
                    "expected a mapping under \"" + entry.name() + "\", not " + value.describe(),
                    value instanceof Sequence
                            ? "remove the dashes and end each name with a colon, as in \"cp1:\""
                            : ""));
        }
        return Optional.empty();
    }

    /**
     * Reports an unknown key in an inventory group. Unlike Ansible, treats a likely misspelling as an error, because
     * hosts would otherwise be silently omitted.
     */
    private void reportUnknownKey(MappingEntry part, String group) {
        var problem = Problem.at(
                part.key().position(),
                "unknown-field",
                "unknown key \"" + part.name() + "\" in group " + group,
                SpellingSuggester.buildHint(part.name(), KEYS));
        problems.accept(
                SpellingSuggester.findMostSimilarName(part.name(), KEYS).isPresent() ? problem : problem.asWarning());
    }

    static void copyVariables(Mapping source, Map<String, YamlValue> vars) {
        source.entries().forEach(entry -> vars.put(entry.name(), entry.value()));
    }
}
