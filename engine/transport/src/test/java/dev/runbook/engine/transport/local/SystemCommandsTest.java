package dev.runbook.engine.transport.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.engine.transport.Hashes;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the arguments, output handling and timeouts of systemctl and sync, using fake commands. */
@Timeout(120)
@Tag("slow")
@Order(1) // a long class
class SystemCommandsTest extends FakeCommandsTestBase {
    /** Together the queries need more than the timeout. Each of them needs a twentieth, which leaves room for load. */
    @Test
    void timesOutOnSilenceInsteadOfTotalTimeOfQueries() throws Exception {
        installFakeCommand("tool", "sleep 0.5; echo 1.0");
        var query = new HostQuery.BinaryLookupQuery("tool", List.of("--version"));

        assertThat(node.query(Collections.<HostQuery>nCopies(21, query), TIMEOUT))
                .hasSize(21)
                .hasOnlyElementsOfType(HostQueryResult.ToolInfo.class);

        installFakeCommand("tool", "sleep 30");
        assertThatThrownBy(() -> node.query(List.of(query), Duration.ofSeconds(1)))
                .hasMessageContaining("no response within 1 s");
    }

    @Test
    void stopsUnitUnlessAlreadyInactive() throws Exception {
        installFakeCommand("systemctl", "[ \"$1\" != show ] || echo ActiveState=active");
        assertThat(execute(new SystemdUnitAction.StopUnit("etcd.service")))
                .isInstanceOf(ActionResult.SuccessResult.class);
        assertThat(recordedCalls()).contains("stop -- etcd.service");
        installFakeCommand("systemctl", "[ \"$1\" != show ] || echo ActiveState=inactive");
        assertThat(execute(new SystemdUnitAction.StopUnit("etcd.service")))
                .isInstanceOf(ActionResult.UnchangedResult.class);
        assertThat(execute(new SystemdUnitAction.StartUnit("etcd.service")))
                .isInstanceOf(ActionResult.SuccessResult.class);
        assertThat(recordedCalls()).contains("start --no-block -- etcd.service");
    }

    @Test
    void resetsStartLimitOfFailedUnitBeforeStartingIt() throws Exception {
        installFakeCommand("systemctl", "[ \"$1\" != show ] || echo ActiveState=failed");

        execute(new SystemdUnitAction.StartUnit("a.service"));
        execute(new SystemdUnitAction.RestartUnit("b.service"));

        assertThat(recordedCalls())
                .containsSubsequence(
                        "reset-failed -- a.service",
                        "start --no-block -- a.service",
                        "reset-failed -- b.service",
                        "restart -- b.service");
    }

    /** The arguments and the exit status show when and how the command ends, whatever the load of the machine. */
    @Test
    void endsCommandWithSigtermAtItsDeadline() throws Exception {
        installFakeCommand(
                "timeout",
                "/usr/bin/timeout \"$@\"; status=$?; echo \"status $status\" >>" + directory + "/calls; exit $status");

        var result = execute(new RunCommandAction(
                List.of("sleep", "600"),
                Optional.empty(),
                Duration.ofSeconds(1),
                new RunCommandAction.CommandSideEffect.NoSideEffect()));

        assertThat(result.toString()).contains("sleep timed out after 1 s");
        assertThat(recordedCalls())
                .containsPattern("timeout -k 5 1 .*sleep 600")
                .contains("status 124");
    }

    /** systemd will not restart a failed unit, and the unit's log gives the reason. */
    @Test
    void stopsWaitingWhenUnitHasFailed() throws Exception {
        installFakeCommand("systemctl", "[ \"$1\" != show ] || echo ActiveState=failed");
        installFakeCommand("journalctl", "echo '{\"level\":\"fatal\",\"msg\":\"discovery failed\"}'");
        var start = Instant.now();
        var ended = execute(new WaitForProbeAction(
                new Probe.SystemdUnitActiveProbe("etcd.service"), Duration.ofMinutes(3), ActionExecutionPhase.FORWARD));
        assertThat(ended)
                .isInstanceOfSatisfying(
                        ActionResult.FailedResult.class,
                        failed -> assertThat(failed.failure().toString())
                                .contains("systemd will not restart it; unit log:", "discovery failed"));
        assertThat(Duration.between(start, Instant.now())).isLessThan(Duration.ofMinutes(1));
    }

    @Test
    void doesNotAssumeUnitIsStoppedWhenSystemdIsUnreachable() throws Exception {
        installFakeCommand("systemctl", "echo 'Failed to connect to bus' >&2; exit 1");
        assertThat(node.evaluateProbe(new Probe.SystemdUnitInactiveProbe("etcd.service"), TIMEOUT))
                .isInstanceOf(ProbeResult.ProbeFailure.class);
        assertThat(execute(new SystemdUnitAction.StopUnit("etcd.service")))
                .isInstanceOfSatisfying(
                        ActionResult.FailedResult.class,
                        failed -> assertThat(failed.failure().stderr()).contains("Failed to connect to bus"));
    }

    /** The sync ends only after the hash has begun, so the two must overlap, and the upload must wait for both. */
    @Test
    void hashesUploadDuringSyncAndFailsIfSyncFails() throws Exception {
        node.close();
        installFakeCommand("openssl", "touch " + directory + "/hashing; exec sha256sum");
        installFakeCommand("sync", """
                case $* in *sent.part) ;; *) exec /bin/sync "$@" ;; esac
                for _ in $(seq 600); do
                    [ ! -e %s/hashing ] || { sleep 0.3; echo 'disk error during the hash' >&2; exit 1; }
                    sleep 0.1
                done
                """.formatted(directory));
        open();
        var bytes = new byte[2_000_000];
        var source = Files.write(directory.resolve("source"), bytes);

        var result = execute(new TransferAction.SendFile(
                source, directory + "/sent", bytes.length, Hashes.sha256(bytes), new PathAttributes("0600", 0, 0)));

        assertThat(result)
                .isInstanceOfSatisfying(
                        ActionResult.FailedResult.class,
                        failed -> assertThat(failed.failure().toString()).contains("disk error during the hash"));
        assertThat(directory.resolve("sent")).doesNotExist();
    }

    /**
     * Without -d, the sync command of the Rust coreutils waits for all pending writes on the system and reports no
     * errors.
     */
    @Test
    void usesDataOnlySyncWithRustCoreutils() throws Exception {
        node.close();
        installFakeCommand("sync", "echo 'sync (uutils coreutils) 0.12.0'");
        open();
        execute(new FileAction.CreateDirectory(directory + "/made", new PathAttributes("0700", 0, 0)));
        assertThat(recordedCalls()).contains("/sync -d /proc/self/fd/7/. .\n");
    }
}
