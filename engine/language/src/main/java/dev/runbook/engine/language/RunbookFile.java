package dev.runbook.engine.language;

import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.MappingEntry;
import dev.runbook.engine.formats.yaml.YamlValue.Sequence;
import java.nio.file.Path;
import java.util.List;

/**
 * A runbook file whose top level is a YAML mapping.
 *
 * @param name the path as provided on the command line, or as derived from the path of the including file
 * @param realPath the absolute path without symbolic links, which identifies the file
 * @param includedBy the files that include this file directly or indirectly, starting with the main runbook
 */
record RunbookFile(String name, Path realPath, Mapping root, List<RunbookFile> includedBy) {
    /** Returns the items of the runbook's {@code steps} list, or an empty list if there are none. */
    List<YamlValue> steps() {
        return root.findMappingEntry("steps").map(MappingEntry::value).orElse(root) instanceof Sequence steps
                ? steps.items()
                : List.of();
    }
}
