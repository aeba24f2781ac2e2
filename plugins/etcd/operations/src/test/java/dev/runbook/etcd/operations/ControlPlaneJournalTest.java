package dev.runbook.etcd.operations;

import dev.runbook.GoldenFiles;
import dev.runbook.api.action.Action;
import dev.runbook.api.action.Probe;
import dev.runbook.engine.formats.json.StoredNames;
import dev.runbook.engine.runtime.journal.JournalTest;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.EtcdTool;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests journals that also contain the actions and probes of the etcd plugin. */
class ControlPlaneJournalTest extends JournalTest {
    private static final String GOLDEN_FILE = "journal/everything.jsonl";

    @Override
    protected List<Class<?>> listStoredTypes() {
        var types = new ArrayList<Class<?>>();
        for (var family : List.of(Action.class, Probe.class)) {
            types.add(family);
            types.addAll(listPluginTypes(family));
        }
        return types;
    }

    /** Keeps the order of the golden file, so that the file does not depend on which capability lists a record. */
    private static List<Class<?>> listPluginTypes(Class<?> family) {
        try {
            var golden = Files.readString(Path.of("src/test/resources", GOLDEN_FILE));
            return new EtcdPlugin()
                    .storedTypes().stream()
                            .flatMap(listed -> StoredNames.listImplementations(listed).stream())
                            .filter(family::isAssignableFrom)
                            .sorted(Comparator.comparingInt(type -> golden.indexOf('"' + StoredNames.of(type) + '"')))
                            .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    protected Map<Class<?>, List<?>> listFixedValues() {
        return Map.of(
                EtcdConnectionConfig.class,
                List.of(new EtcdConnectionConfig("127.0.0.1", 2379, Optional.empty())),
                EtcdTool.class,
                List.of(
                        new EtcdTool.ContainerdImageBinary("etcdutl", "etcd:1"),
                        new EtcdTool.HostBinary("etcdutl", "/x")));
    }

    /**
     * Checks that the journal format does not change, because later versions of runbook must read existing journals. If
     * the format has to change, increment its number.
     */
    @Test
    void keepsJournalFormatStable() throws IOException {
        GoldenFiles.assertMatches(GOLDEN_FILE, encodeSampleEvents());
    }
}
