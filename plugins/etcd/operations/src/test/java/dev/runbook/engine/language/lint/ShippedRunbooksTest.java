package dev.runbook.engine.language.lint;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.Repository;
import dev.runbook.api.step.StepConditions.StepCategory;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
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
}
