package dev.runbook.system;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.Problem;
import dev.runbook.inventory.source.InvocationEnvironment;
import dev.runbook.language.RunbookLoadRequest;
import dev.runbook.runner.DefaultHostConnector;
import dev.runbook.runner.Engine;
import dev.runbook.runner.PlanResult;
import dev.runbook.runner.RunResult;
import dev.runbook.runner.RunStore;
import dev.runbook.runtime.execute.RunOutcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Repeats runbooks on a real local host, and checks which files remain on the host and on the controller. */
@Tag("slow")
class RunRetentionTest {
    private static final int LIMIT = 10;
    private static final String WRITE = "copy: {dest: WORK/file, content: '{{ run.id }}'}";

    @TempDir
    private Path directory;

    private Path work;

    @BeforeEach
    void createHost() throws IOException {
        work = Files.createDirectory(directory.resolve("work"));
        Files.writeString(work.resolve("file"), "original");
        Files.writeString(directory.resolve("inventory.yml"), "all: {hosts: {local: {ansible_connection: local}}}");
    }

    private RunResult apply(String state, String name, String... steps) throws Exception {
        var runbook = Files.writeString(
                directory.resolve("runbook.yml"),
                ("name: " + name + "\nhosts: all\nsteps:\n  - " + String.join("\n  - ", steps))
                        .replace("WORK", work.toString()));
        var connector = DefaultHostConnector.withDefaults(directory)
                .withRunDirectory(directory.resolve("host").toString());
        var engine = new Engine(RunStore.forDirectory(directory.resolve(state)), connector, Clock.systemUTC());
        var request = new RunbookLoadRequest(
                runbook,
                List.of(directory.resolve("inventory.yml")),
                List.of(),
                Optional.empty(),
                Set.of(),
                new InvocationEnvironment(directory, directory, System.getProperty("user.name")));
        var problems = new ArrayList<Problem>();
        if (!(engine.plan(request, problems::addAll) instanceof PlanResult.PreparedPlan plan)) {
            throw new AssertionError("the runbook was rejected: " + problems);
        }
        try (plan) {
            return engine.apply(plan, _ -> {});
        }
    }

    private String[] listRuns(String parent) {
        return directory.resolve(parent).resolve("runs").toFile().list();
    }

    private List<Path> findPathsOf(String run) throws IOException {
        try (var paths = Files.walk(directory)) {
            return paths.filter(path -> path.toString().contains(run)).toList();
        }
    }

    @Test
    void removesOnlyTheOldestFinishedRunsWithTheSameRunbookAndOutcome() throws Exception {
        var other = apply("state", "Other", WRITE);
        var failed = apply("state", "Hourly", WRITE, "command: {argv: ['false'], read_only: true}");
        assertThat(failed.outcome()).isInstanceOf(RunOutcome.RolledBackOutcome.class);
        var unfinished = apply("state", "Hourly", WRITE, "commit:", "command: {argv: ['false'], read_only: true}");
        assertThat(unfinished.outcome()).isInstanceOf(RunOutcome.ManualInterventionOutcome.class);
        var oldest = apply("state", "Hourly", WRITE);

        var kept = new ArrayList<>(List.of(other.run(), unfinished.run()));
        for (int hour = 0; hour < LIMIT; hour++) {
            kept.add(apply("state", "Hourly", WRITE).run());
        }

        assertThat(findPathsOf(oldest.run())).isEmpty();
        assertThat(listRuns("host")).containsAll(kept);
        assertThat(listRuns("state")).containsAll(kept).contains(failed.run());
    }

    @Test
    void limitsRunsOnHostWhenEveryRunHasNewStateDirectoryAndKeepsMarkedData() throws Exception {
        var data = "etcd.runbook-20260101-120000-abcd";
        Files.createDirectories(work.resolve(data + "/ONLY-COPY"));
        var moved = apply("first", "Hourly", "file: {path: WORK/" + data + ", state: absent}");
        var oldest = apply("second", "Hourly", WRITE);

        for (int hour = 0; hour < LIMIT; hour++) {
            apply("state" + hour, "Hourly", WRITE);
        }

        assertThat(listRuns("host")).hasSize(LIMIT + 1).doesNotContain(oldest.run());
        assertThat(findPathsOf(oldest.run())).allMatch(path -> path.startsWith(directory.resolve("second")));
        assertThat(findPathsOf(moved.run())).anyMatch(path -> path.endsWith("ONLY-COPY"));
    }

    @Test
    void leavesNothingOnHostAfterRunWithoutChanges() throws Exception {
        var steps =
                new String[] {"copy: {dest: WORK/file, content: new}", "command: {argv: ['true'], read_only: true}"};
        var changed = apply("state", "Hourly", steps);

        for (int hour = 0; hour <= LIMIT; hour++) {
            assertThat(apply("state", "Hourly", steps).outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        }

        assertThat(listRuns("host")).containsExactly(changed.run());
        assertThat(listRuns("state")).contains(changed.run()).hasSize(LIMIT + 1);
    }
}
