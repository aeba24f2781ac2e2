package dev.runbook.engine.runtime.execute;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.transport.local.NamespacedHost;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Starts two hosts for each test, and provides a runbook whose steps create directories on them. */
abstract class TwoHostsFixture {
    static final String RUNBOOK = """
        name: Test
        hosts: all
        steps:
          - {name: first, command: {argv: [mkdir, /var/lib/one], undo: [rm, -df, /var/lib/one]}}
          - {name: second, command: {argv: [mkdir, /var/lib/two], undo: [rm, -df, /var/lib/two]}}
          - {name: Commit, commit: }
          - {name: after it, command: {argv: [mkdir, /var/lib/three], undo: [rm, -df, /var/lib/three]}}
        """;

    @TempDir
    Path directory;

    NamespacedHost a;
    NamespacedHost b;

    @BeforeEach
    void startHosts() throws IOException {
        a = NamespacedHost.start(directory, "a");
        b = NamespacedHost.start(directory, "b");
    }

    @AfterEach
    void stopHosts() {
        a.close();
        b.close();
    }

    /** Returns a run whose controller crashed after all hosts had finished the second step. */
    LocalHostsRun crashBeforeCommit() throws IOException {
        var run = new LocalHostsRun(directory, RUNBOOK, a, b);
        assertThat(run.applyUntil(isEndOfStep(1))).isEmpty();
        return run;
    }

    static Predicate<RunEvent> isEndOfStep(int step) {
        return event -> event instanceof RunEvent.StepEnded ended && ended.step() == step;
    }

    static boolean isLocked(NamespacedHost host) {
        return Files.exists(host.disk().resolve("runbook/lock"));
    }

    /** Returns the names in a host's {@code /var/lib}, except for the directory with the lock and the runs. */
    static List<String> listCreated(NamespacedHost host) {
        try (var entries = Files.list(host.disk())) {
            return entries.map(entry -> entry.getFileName().toString())
                    .filter(name -> !name.equals("runbook"))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void assertCreatedOnAllHosts(String... names) {
        for (var host : List.of(a, b)) {
            assertThat(listCreated(host)).as(host.name()).containsExactlyInAnyOrder(names);
        }
    }

    void assertAllLocked() {
        assertThat(List.of(a, b)).allMatch(TwoHostsFixture::isLocked, "is locked");
    }

    void assertNoneLocked() {
        assertThat(List.of(a, b)).noneMatch(TwoHostsFixture::isLocked);
    }

    void assertAllRolledBack() {
        assertCreatedOnAllHosts();
        assertNoneLocked();
    }
}
