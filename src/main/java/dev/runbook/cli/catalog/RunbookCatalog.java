package dev.runbook.cli.catalog;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.formats.io.TextFile;
import dev.runbook.engine.formats.yaml.YamlDialect;
import dev.runbook.engine.formats.yaml.YamlDocument;
import dev.runbook.engine.formats.yaml.YamlValue;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The shipped runbooks by situation, in the order of the file {@code catalog.yaml} next to them. */
record RunbookCatalog(List<Entry> entries) {
    /** The extension differs from that of the runbooks, so that the catalog is not mistaken for a runbook. */
    private static final String FILE_NAME = "catalog.yaml";

    /**
     * A shipped runbook in the catalog.
     *
     * @param useWhen one sentence that says when to use the runbook
     */
    record Entry(String name, String situation, String useWhen) {}

    /** Reads the catalog in the directory of the shipped runbooks. */
    static RunbookCatalog read(Path directory) throws UsageException {
        var file = directory.resolve(FILE_NAME);
        var text = TextFile.read(file, file.toString(), RunbookCatalog::createDamageError);
        var document = YamlDocument.parse(file.toString(), text, YamlDialect.RUNBOOK);
        if (!document.problems().isEmpty()) {
            throw createDamageError(document.problems().getFirst());
        }
        var entries = new ArrayList<Entry>();
        for (var situation : listEntries(document.root().orElseThrow())) {
            for (var runbook : listEntries(situation.value())) {
                entries.add(new Entry(
                        runbook.name(),
                        situation.name(),
                        String.valueOf(runbook.value().toJavaValue())));
            }
        }
        return new RunbookCatalog(List.copyOf(entries));
    }

    Optional<Entry> find(String name) {
        return entries.stream().filter(entry -> entry.name().equals(name)).findFirst();
    }

    private static List<YamlValue.MappingEntry> listEntries(YamlValue value) throws UsageException {
        if (value instanceof YamlValue.Mapping mapping) {
            return mapping.entries();
        }
        throw createDamageError(
                Problem.at(value.position(), "wrong-type", "expected a mapping, not " + value.describe(), ""));
    }

    private static UsageException createDamageError(Problem problem) {
        return new UsageException(
                problem.withHint("the catalog of the shipped runbooks is damaged; reinstall runbook"));
    }
}
