package dev.runbook.engine.language.playbooks;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** The parts of Ansible's modules that are not implemented, from modules.yml. Only an error loads this class. */
public final class ModuleLimits {
    private static final JsonNode MODULES =
            new YAMLMapper().readTree(Objects.requireNonNull(ModuleLimits.class.getResourceAsStream("modules.yml")));

    private ModuleLimits() {}

    /** Returns the text for each name in a section of a module's entry. modules.yml describes the sections. */
    public static Map<String, String> listSection(String module, String section) {
        var texts = new LinkedHashMap<String, String>();
        for (var entry : MODULES.properties()) {
            if (List.of(entry.getKey().split(" ", -1)).contains(module)) {
                for (var row : entry.getValue().path(section).properties()) {
                    for (var name : row.getKey().split(" ", -1)) {
                        texts.put(name, row.getValue().asString());
                    }
                }
            }
        }
        return texts;
    }

    /** Returns the text for a name from the module's own entry, or else from the common entry. */
    public static Optional<String> findReason(String module, String section, String name) {
        return Optional.ofNullable(listSection(module, section)
                .getOrDefault(name, listSection("common", section).get(name)));
    }
}
