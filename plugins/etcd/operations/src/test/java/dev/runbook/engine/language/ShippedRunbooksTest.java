package dev.runbook.engine.language;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.Repository;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Checks that every shipped runbook loads with every shipped inventory. */
class ShippedRunbooksTest {
    private static final Path PROJECT_ROOT = Repository.ROOT;

    private static final Map<String, String> VALUES = Map.of(
            "snapshot", "a.db",
            "to", "s3://bucket/prod",
            "from", "files",
            "binary", "etcdutl",
            "version", "3.5.30",
            "encrypt_to", "age1qyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqs3290gq");

    @Test
    void loadsEveryRunbookWithEveryInventory() throws IOException {
        for (var runbook : listYamlFiles("runbooks")) {
            for (var inventory : listYamlFiles("inventory")) {
                var all = new HashMap<>(VALUES);
                var hosts = loadHostNames(inventory);
                all.put("member", hosts.getFirst());
                all.put("old_member", hosts.getLast());
                all.put("old_host", hosts.getLast());
                all.put("backup", "s3://bucket/prod/latest");
                var values = all.entrySet().stream()
                        .map(value -> new RunbookLoadRequest.InputArgument(
                                value.getKey() + "=" + value.getValue(), "-e", true))
                        .toList();
                var request = new RunbookLoadRequest(
                        runbook,
                        List.of(inventory),
                        values,
                        Optional.empty(),
                        Set.of(),
                        new InvocationEnvironment(PROJECT_ROOT, PROJECT_ROOT, "me"));
                assertThat(new RunbookLoader(Catalog.installed()).load(request))
                        .isInstanceOfSatisfying(
                                RunbookLoadResult.LoadedRunbook.class,
                                loaded -> assertThat(loaded.warnings()).isEmpty());
            }
        }
    }

    private static List<String> loadHostNames(Path inventory) {
        var request = new RunbookLoadRequest(
                Path.of(""),
                List.of(inventory),
                List.of(),
                Optional.empty(),
                Set.of(),
                new InvocationEnvironment(PROJECT_ROOT, PROJECT_ROOT, "me"));
        return RunbookLoader.loadInventory(request).inventory().hosts().stream()
                .map(InventoryHost::name)
                .toList();
    }

    private static List<Path> listYamlFiles(String directory) throws IOException {
        try (var files = Files.list(PROJECT_ROOT.resolve(directory))) {
            return files.filter(file -> file.toString().endsWith(".yml")).toList();
        }
    }
}
