package dev.runbook.ansible;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.controller.Engine;
import dev.runbook.engine.controller.cleanup.CleanupPlan;
import dev.runbook.engine.controller.hosts.DefaultHostConnector;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.runs.RunResult;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import dev.runbook.engine.runtime.execute.RunOutcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Repeats runbooks on a real local host, and checks which files remain on the host and on the controller. */
@Tag("slow")
@Order(1) // a long class
class RunRetentionTest {
    private static final int LIMIT = 10;
    private static final String WRITE = "copy: {dest: WORK/file, content: '{{ run.id }}'}";
    private static final String FAIL = "command: {argv: ['false'], read_only: true}";

    @TempDir
    private Path directory;

    private Path work;
    private String header = "hosts: all\nsteps:";
    private Clock clock = Clock.systemUTC();
    private final List<Problem> problems = new ArrayList<>();

    @BeforeEach
    void createHost() throws IOException {
        work = Files.createDirectory(directory.resolve("work"));
        Files.writeString(work.resolve("file"), "original");
        Files.writeString(directory.resolve("inventory.yml"), "all: {hosts: {local: {ansible_connection: local}}}");
    }

    private Engine createEngine(String state) {
        var connector = DefaultHostConnector.withDefaults(directory)
                .withRunDirectory(directory.resolve("host").toString());
        return new Engine(RunStore.forDirectory(directory.resolve(state)), connector, clock);
    }

    private RunbookLoadRequest createRequest(String state) {
        return new RunbookLoadRequest(
                directory.resolve(state + ".yml"),
                List.of(directory.resolve("inventory.yml")),
                List.of(),
                Optional.empty(),
                Set.of(),
                new InvocationEnvironment(directory, directory, System.getProperty("user.name")));
    }

    /** Applies a runbook whose path depends only on the state directory. */
    private RunResult apply(String state, String... steps) throws Exception {
        var request = createRequest(state);
        Files.writeString(
                request.runbook(), (header + "\n  - " + String.join("\n  - ", steps)).replace("WORK", work.toString()));
        var engine = createEngine(state);
        return execute(engine, engine.plan(request, problems::addAll));
    }

    private RunResult revert(RunResult earlier) throws Exception {
        var engine = createEngine("state");
        return execute(
                engine,
                engine.planRevertFromRecords(engine.findRun(earlier.run()), createRequest("state"), problems::addAll));
    }

    private RunResult execute(Engine engine, PlanResult planned) throws Exception {
        if (!(planned instanceof PlanResult.PreparedPlan plan)) {
            throw new AssertionError("the plan was rejected: " + problems);
        }
        try (plan) {
            return engine.apply(plan, _ -> {});
        }
    }

    /** Applies a runbook just often enough to push out an earlier run, and returns the IDs of the runs. */
    private List<String> repeat(String... steps) throws Exception {
        var runs = new ArrayList<String>();
        for (int hour = 0; hour < LIMIT; hour++) {
            runs.add(apply("state", steps).run());
        }
        return runs;
    }

    private String[] listRuns(String parent) {
        return directory.resolve(parent).resolve("runs").toFile().list();
    }

    private List<Path> findPathsOf(RunResult result) throws IOException {
        try (var paths = Files.walk(directory)) {
            return paths.filter(path -> path.toString().contains(result.run())).toList();
        }
    }

    private void assertKept(RunResult result) {
        assertThat(listRuns("host")).contains(result.run());
        assertThat(listRuns("state")).contains(result.run());
    }

    @Test
    void removesOnlyTheOldestFinishedRunsWithTheSamePathsAndOutcome() throws Exception {
        Files.writeString(work.resolve("rare"), "original");
        var otherProject = apply("state", "copy: {dest: WORK/other, content: new}");
        var withRareChange = apply("state", WRITE, "copy: {dest: WORK/rare, content: new}");
        Files.createDirectories(work.resolve("uploads/photos"));
        var withRemoval = apply("state", WRITE, "file: {path: WORK/uploads, state: absent}");
        var withNewFile = apply("state", WRITE, "copy: {dest: WORK/added, content: new}");
        var failed = apply("state", WRITE, FAIL);
        assertThat(failed.outcome()).isInstanceOf(RunOutcome.RolledBackOutcome.class);
        var unfinished = apply("state", WRITE, "commit:", FAIL);
        assertThat(unfinished.outcome()).isInstanceOf(RunOutcome.ManualInterventionOutcome.class);
        var oldest = apply("state", "copy: {dest: WORK/file, content: oldest}");

        var kept = repeat(WRITE);

        assertThat(findPathsOf(oldest)).isEmpty();
        assertThat(listRuns("host")).containsAll(kept);
        assertThat(listRuns("state")).containsAll(kept);
        List.of(otherProject, withRareChange, withRemoval, withNewFile, failed, unfinished)
                .forEach(this::assertKept);

        clock = Clock.offset(clock, Duration.ofDays(366));
        apply("state", WRITE);

        assertThat(findPathsOf(otherProject)).isEmpty();
        assertThat(findPathsOf(withRareChange)).isEmpty();
        assertKept(unfinished);
    }

    @Test
    void limitsRunsOnHostWhenEveryRunHasNewCheckoutAndPathsAndKeepsMarkedData() throws Exception {
        var data = "etcd.runbook-20260101-120000-abcd";
        Files.createDirectories(work.resolve(data + "/ONLY-COPY"));
        var steps = new String[] {
            "file: {path: WORK/" + data + ", state: absent}",
            "copy: {dest: 'WORK/release-{{ run.id | replace(\"-\", \"\") }}', content: new}"
        };
        var moved = apply("first", steps);
        Files.createDirectory(work.resolve(data));
        var oldest = apply("second", steps);

        for (int hour = 0; hour < LIMIT; hour++) {
            Files.createDirectory(work.resolve(data));
            apply("state" + hour, steps);
        }

        assertThat(listRuns("host")).hasSize(LIMIT + 1).doesNotContain(oldest.run());
        assertThat(findPathsOf(oldest)).allMatch(path -> path.startsWith(directory.resolve("second")));
        assertThat(findPathsOf(moved)).anyMatch(path -> path.endsWith("ONLY-COPY"));
    }

    @Test
    void limitsRunsThatRotateDatedFiles() throws Exception {
        Files.createDirectory(work.resolve("dump-2025"));
        var withRemoval = apply("state", WRITE, "file: {path: WORK/dump-2025, state: absent}");
        for (int day = 11; day <= 12 + LIMIT; day++) {
            var dump = Files.writeString(work.resolve("dump-2026-01-" + day + ".sql"), "rows");
            apply(
                    "state",
                    WRITE,
                    "file: {path: " + dump + ", mode: '0400'}",
                    "file: {path: WORK/dump-2026-01-" + (day - 1) + ".sql, state: absent}");
        }

        assertKept(withRemoval);
        assertThat(listRuns("host")).hasSize(LIMIT + 1);
        assertThat(listRuns("state")).hasSize(LIMIT + 1);
    }

    @Test
    void limitsRunsOfOneRunbookThatRemovesAnotherLogEachTime() throws Exception {
        for (char letter = 'a'; letter <= 'a' + LIMIT; letter++) {
            Files.createFile(work.resolve("log-" + letter));
            Files.writeString(
                    directory.resolve("inventory.yml"),
                    "all: {hosts: {local: {ansible_connection: local, oldest: log-" + letter + "}}}");
            apply("state", "file: {path: 'WORK/{{ oldest }}', state: absent}");
        }

        assertThat(listRuns("host")).hasSize(LIMIT);
    }

    @Test
    void doesNotCountIdleRunsAmongTheRunsThatCleanupKeeps() throws Exception {
        var oldest = apply("state", WRITE);
        apply("state", "copy: {dest: WORK/file, content: new}");
        var idle = apply("state", "copy: {dest: WORK/file, content: new}");
        apply("state", FAIL);

        var selection = new CleanupPlan.Selection(List.of(), Optional.empty(), 1);
        try (var plan = createEngine("state")
                .planCleanup(selection, createRequest("state"), problems::addAll)
                .orElseThrow()) {
            assertThat(plan.runs())
                    .extracting(each -> each.run().runId())
                    .containsExactlyInAnyOrder(oldest.run(), idle.run());
        }
    }

    @Test
    void leavesNothingOnHostAfterRunWithoutChanges() throws Exception {
        var steps =
                new String[] {"copy: {dest: WORK/file, content: new}", "command: {argv: ['true'], read_only: true}"};
        var changed = apply("state", steps);

        for (int hour = 0; hour <= LIMIT; hour++) {
            assertThat(apply("state", steps).outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        }

        assertThat(listRuns("host")).containsExactly(changed.run());
        assertThat(listRuns("state")).contains(changed.run()).hasSize(LIMIT + 1);
    }

    @Test
    void keepsRealChangesWhileRunsWithOnlyCommandsExpire() throws Exception {
        var steps = new String[] {
            "copy: {dest: WORK/added, content: new}",
            "command: {argv: [sh, -c, 'cd WORK; ! rm request || echo new >file'], changes: [WORK/file]}"
        };
        var added = apply("state", steps);
        Files.createFile(work.resolve("request"));
        var edited = apply("state", steps);
        var idle = apply("state", steps);

        repeat(steps);

        assertThat(findPathsOf(idle)).isEmpty();
        assertThat(work.resolve("file")).hasContent("new");
        revert(edited);
        revert(added);
        assertThat(work.resolve("file")).hasContent("original");
        assertThat(work.resolve("added")).doesNotExist();
    }

    @Test
    void expiresRolledBackRunsUnlessTheyMovedData() throws Exception {
        var moved = apply("state", WRITE, "command: {argv: [sh, -c, 'echo data >WORK/file; false'], read_only: true}");
        var oldest = apply("state", WRITE, FAIL);

        repeat(FAIL);

        assertThat(findPathsOf(oldest)).isEmpty();
        assertKept(moved);
        assertThat(findPathsOf(moved))
                .filteredOn(path -> path.endsWith("original"))
                .singleElement()
                .satisfies(path -> assertThat(path).hasContent("data"));
    }

    @Test
    void keepsStoppedRunsBecauseTheirResultsMayBeOnlyCopies() throws Exception {
        header = "- hosts: all\n  gather_facts: false\n  tasks:";
        var steps =
                new String[] {"copy: {dest: WORK/file, content: new}", "command: touch WORK/mark", "command: /bin/false"
                };
        var changed = apply("state", steps);
        var oldest = apply("state", steps);

        repeat(steps);

        assertThat(listRuns("state")).contains(oldest.run());
        assertThat(work.resolve("file")).hasContent("new");
        revert(changed);
        assertThat(work.resolve("file")).hasContent("original");
    }

    @Test
    void expiresReverts() throws Exception {
        var oldest = revert(apply("state", WRITE));

        var newest = oldest;
        for (int count = 0; count < LIMIT; count++) {
            newest = revert(newest);
        }

        assertThat(findPathsOf(oldest)).isEmpty();
        assertThat(work.resolve("file")).hasContent("original");
    }
}
