package dev.runbook.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.load.inventory.Host;
import dev.runbook.load.source.Surroundings;
import dev.runbook.steps.StepTypes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Every shipped runbook loads with every shipped inventory. */
class ShippedRunbooksTest {
    private static final Path TOP = Path.of("../..").toAbsolutePath().normalize();

    private static final Map<String, String> VALUES = Map.of(
            "snapshot", "a.db",
            "to", "s3://bucket/prod",
            "from", "files",
            "program", "etcdutl",
            "version", "3.5.30",
            "encrypt_to", "age1qyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqs3290gq");

    @Test
    void everyRunbookLoadsWithEveryInventory() throws IOException {
        for (var runbook : files("runbooks")) {
            for (var inventory : files("inventory")) {
                var text = Files.readString(runbook);
                var all = new HashMap<>(VALUES);
                var hosts = hosts(inventory);
                all.put("member", hosts.getFirst());
                all.put("gone", hosts.getLast());
                all.put("leaves", hosts.getLast());
                all.put("backup", "s3://bucket/prod/latest");
                var values = all.entrySet().stream()
                        .filter(value -> text.matches("(?s).*inputs\\." + value.getKey() + "\\b.*"))
                        .map(value -> new Request.GivenText(value.getKey() + "=" + value.getValue(), "-e"))
                        .toList();
                var request = new Request(
                        runbook,
                        List.of(inventory),
                        values,
                        Optional.empty(),
                        Set.of(),
                        new Surroundings(TOP, TOP, "me"));
                assertThat(new Loader(StepTypes.ALL).load(request))
                        .isInstanceOfSatisfying(
                                Loaded.Ok.class,
                                loaded -> assertThat(loaded.warnings()).isEmpty());
            }
        }
    }

    private static List<String> hosts(Path inventory) {
        var request = new Request(
                Path.of(""),
                List.of(inventory),
                List.of(),
                Optional.empty(),
                Set.of(),
                new Surroundings(TOP, TOP, "me"));
        return Loader.inventory(request).inventory().hosts().stream()
                .map(Host::name)
                .toList();
    }

    private static List<Path> files(String folder) throws IOException {
        try (var files = Files.list(TOP.resolve(folder))) {
            return files.filter(file -> file.toString().endsWith(".yml")).toList();
        }
    }
}
