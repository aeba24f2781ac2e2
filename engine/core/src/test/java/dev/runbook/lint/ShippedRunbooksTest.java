package dev.runbook.lint;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.load.Loader;
import dev.runbook.load.Request;
import dev.runbook.load.source.Surroundings;
import dev.runbook.step.Effect;
import dev.runbook.step.Effects.Nature;
import dev.runbook.steps.StepTypes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Properties of every runbook in {@code runbooks/}, including those that are added later. */
class ShippedRunbooksTest {
    private static final Path TOP = Path.of("../..").toAbsolutePath().normalize();

    /** These runbooks only place files on hosts to prepare a restore, so no cluster may be running at their end. */
    private static final Set<String> PREPARATIONS = Set.of("etcd-tools.yml", "restore-pki.yml");

    static List<String> runbooks() throws IOException {
        try (var files = Files.list(TOP.resolve("runbooks"))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".yml") && !PREPARATIONS.contains(name))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("runbooks")
    void endsWithAWriteIfItChangesHosts(String name) {
        var loaded = new Loader(StepTypes.ALL)
                .check(new Request(
                        Path.of("runbooks", name),
                        List.of(),
                        List.of(),
                        Optional.empty(),
                        Set.of(),
                        new Surroundings(TOP, Path.of("/home/me"), "me")))
                .loaded()
                .orElseThrow();
        var effects = loaded.steps().stream()
                .map(step -> step.call().effects(loaded.inputs()))
                .toList();
        boolean changes = effects.stream()
                .anyMatch(step -> step.nature() == Nature.CHANGES || step.nature() == Nature.IRREVERSIBLE);

        assertThat(effects.getLast().sets().contains(Effect.WRITES_VERIFIED)).isEqualTo(changes);
        if (changes) {
            // A check of the API servers writes only where a member runs on the same host.
            assertThat(effects.getLast().needs()).noneMatch(need -> need.effect() == Effect.API_STOPPED);
        }
    }
}
