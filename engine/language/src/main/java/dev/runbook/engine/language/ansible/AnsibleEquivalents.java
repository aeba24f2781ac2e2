package dev.runbook.engine.language.ansible;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.dataformat.yaml.YAMLMapper;

/**
 * Suggests the runbook equivalent of an Ansible keyword, module or module parameter. The suggestions are in a YAML
 * resource, which is loaded only when a runbook uses an unknown name. The documentation lists the same suggestions.
 */
public final class AnsibleEquivalents {
    /** The part of a runbook in which an Ansible keyword, module or parameter can appear. */
    public enum Section {
        /** A play keyword, which appears at the top level of a runbook. */
        PLAY,
        /** A task keyword, which appears in a step. Its hint also applies at the top level of a runbook. */
        TASK,
        MODULE,
        /** A parameter of a step type, named in the form {@code type.parameter}. */
        PARAMETER
    }

    /** A group of Ansible keywords, modules or parameters that have the same suggested replacement. */
    public record AnsibleEquivalent(Section section, List<String> names, String hint) {}

    private static final class EquivalentsTableHolder {
        static final List<AnsibleEquivalent> ROWS = readEquivalentsTable();
    }

    private AnsibleEquivalents() {}

    public static List<AnsibleEquivalent> listAll() {
        return EquivalentsTableHolder.ROWS;
    }

    /** Returns the hint for an unknown key at the top level of a runbook. */
    public static Optional<String> findPlayHint(String name) {
        return findHint(Section.PLAY, name).or(() -> findTaskHint(name));
    }

    /** Returns the suggested replacement for an Ansible task keyword that is used in a step. */
    public static Optional<String> findTaskHint(String name) {
        return findHint(Section.TASK, name).or(() -> findHint(Section.TASK, name.replaceFirst("^with_.*", "with_*")));
    }

    /**
     * Returns the suggested replacement for an Ansible module that is used in a step.
     *
     * @param name the module name, with or without its collection
     * @param known the step types and step keywords of the runbook language
     */
    public static Optional<String> findModuleHint(String name, List<String> known) {
        var shortName = name.replaceFirst("^\\w+\\.\\w+\\.(?=\\w+$)", "");
        if (known.contains(shortName)) {
            return Optional.of("write \"" + shortName + "\" without the Ansible collection name");
        }
        return findHint(Section.MODULE, shortName)
                .or(() -> shortName.equals(name) ? Optional.empty() : findHint(Section.MODULE, "any other module"));
    }

    /** Returns the hint for an unknown parameter of a step type. */
    public static Optional<String> findFieldHint(String stepType, String name) {
        return findHint(Section.PARAMETER, stepType + "." + name);
    }

    private static Optional<String> findHint(Section section, String name) {
        return EquivalentsTableHolder.ROWS.stream()
                .filter(row -> row.section() == section && row.names().contains(name))
                .map(AnsibleEquivalent::hint)
                .findFirst();
    }

    private static List<AnsibleEquivalent> readEquivalentsTable() {
        var root = new YAMLMapper()
                .readTree(Objects.requireNonNull(AnsibleEquivalents.class.getResourceAsStream("equivalents.yml")));
        var rows = new ArrayList<AnsibleEquivalent>();
        for (var section : Section.values()) {
            for (var row : root.get(section.name()).properties()) {
                var names = Stream.of(row.getKey().split(", ")).toList();
                rows.add(new AnsibleEquivalent(section, names, row.getValue().asString()));
            }
        }
        return List.copyOf(rows);
    }
}
