package dev.runbook.etcd.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.Repository;
import dev.runbook.api.step.StepConditions.StepCategory;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks properties that every runbook in {@code runbooks/} must have, including runbooks added later. */
class ShippedRunbooksTest {
    private static final Path PROJECT_ROOT = Repository.ROOT;

    /**
     * The runbooks that only copy files to hosts before a restore. The cluster may still be down when these runbooks
     * finish.
     */
    private static final Set<String> PREPARATION_RUNBOOKS = Set.of("install-etcdutl.yml", "restore-pki.yml");

    private static final Map<String, String> VALUES = Map.of(
            "snapshot", "a.db",
            "to", "s3://bucket/prod",
            "from", "files",
            "binary", "etcdutl",
            "version", "3.5.30",
            "encrypt_to", "age1qyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqs3290gq");

    static List<String> runbooks() throws IOException {
        try (var files = Files.list(PROJECT_ROOT.resolve("runbooks"))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".yml") && !PREPARATION_RUNBOOKS.contains(name))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("runbooks")
    void requiresFinalWriteCheckInEveryRunbookThatChangesHosts(String name) {
        var loaded = new RunbookLoader(Catalog.installed())
                .validateRunbook(new RunbookLoadRequest(
                        Path.of("runbooks", name),
                        List.of(),
                        List.of(),
                        Optional.empty(),
                        Set.of(),
                        new InvocationEnvironment(PROJECT_ROOT, Path.of("/home/me"), "me")))
                .loaded()
                .orElseThrow();
        var effects = loaded.selectedSteps().stream()
                .map(step -> step.call().resolvePreconditionsAndEffects(loaded.inputs()))
                .toList();
        boolean changes = effects.stream()
                .anyMatch(step -> step.nature() == StepCategory.CHANGES || step.nature() == StepCategory.IRREVERSIBLE);

        assertThat(effects.getLast().sets().contains(ControlPlaneFlag.WRITES_VERIFIED))
                .isEqualTo(changes);
        if (changes) {
            // A health check of an API server proves that etcd accepts writes only if the same host also runs an etcd
            // member.
            assertThat(effects.getLast().needs()).noneMatch(need -> need.effect() == ControlPlaneFlag.API_STOPPED);
        }
    }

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
