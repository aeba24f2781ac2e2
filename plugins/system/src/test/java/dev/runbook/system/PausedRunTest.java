package dev.runbook.system;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.runtime.execute.LocalHostsRun;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.transport.local.NamespacedHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses real shells to test runs whose hosts change, or are about to change, while the run is not executing. */
@SuppressWarnings("NullAway.Init") // set before every test
@Tag("root")
class PausedRunTest {
    /** The reboot command only schedules a reboot, like {@code shutdown -r +60}. */
    private static final String DELAYED_REBOOT = """
        hosts: all
        steps:
          - {command: {argv: [mkdir, /var/lib/drained], undo: [rmdir, /var/lib/drained]}, hosts: b}
          - {reboot: {argv: ["true"]}, timeout: 1s, hosts: a}
        """;

    @TempDir
    private Path directory;

    private NamespacedHost a;
    private NamespacedHost b;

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

    @Test
    void keepsLocksAndChangesUntilPendingRebootIsOver() throws IOException {
        var run = new LocalHostsRun(Catalog.installed(), directory, DELAYED_REBOOT, a, b);

        assertStuck(run.apply(), "the reboot is still pending");
        assertStuck(run.rollBack(), "the reboot is still pending");
        assertThat(a.disk().resolve("runbook/lock")).exists();
        assertThat(b.disk().resolve("drained")).exists();

        a.powerOff();
        assertStuck(run.resume(), "no route to a");

        a.powerOn();
        assertThat(run.resume()).isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertThat(a.disk().resolve("runbook/lock")).doesNotExist();
        assertThat(b.disk().resolve("drained")).doesNotExist();
    }

    @Test
    void rollsBackAfterUserCancelsPendingReboot() throws IOException {
        var run = new LocalHostsRun(Catalog.installed(), directory, DELAYED_REBOOT, a, b);
        assertStuck(run.apply(), "remove the file /var/lib/runbook/lock/reboot");

        Files.delete(a.disk().resolve("runbook/lock/reboot"));

        assertThat(run.resume()).isInstanceOf(RunOutcome.RolledBackOutcome.class);
    }

    @Test
    void rollsBackWhenRebootCommandFails() throws IOException {
        var run = new LocalHostsRun(
                Catalog.installed(),
                directory,
                DELAYED_REBOOT.replace("true", "false").replace("1s", "1m"),
                a,
                b);

        assertThat(run.apply()).isInstanceOf(RunOutcome.RolledBackOutcome.class);
    }

    @Test
    void resumeRepeatsReadOnlyCommandThatGuardsChange() throws IOException {
        var run = new LocalHostsRun(Catalog.installed(), directory, """
            hosts: a
            steps:
              - command: {argv: [grep, -x, healthy, /var/lib/state], read_only: true}
              - debug: checked
              - command: {argv: [mkdir, /var/lib/changed], irreversible: true}
            """, a);
        Files.writeString(a.disk().resolve("state"), "healthy");
        run.applyUntil(event -> event instanceof RunEvent.StepEnded ended && ended.step() == 1);
        Files.writeString(a.disk().resolve("state"), "broken");

        assertThat(run.resume()).isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertThat(a.disk().resolve("changed")).doesNotExist();
    }

    private static void assertStuck(RunOutcome outcome, String message) {
        assertThat(outcome)
                .isInstanceOfSatisfying(
                        RunOutcome.ManualInterventionOutcome.class,
                        stuck -> assertThat(stuck.unresolvedActions())
                                .singleElement()
                                .satisfies(left ->
                                        assertThat(left.failure().summary()).contains(message)));
    }
}
