package dev.runbook.cli.drill;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlaneState;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests restore drills that run next to live members. */
@Tag("fleet")
@ExtendWith(FleetGuard.class)
class DrillExternalTest {
    private static final Path RUNBOOK = CliRunner.shippedRunbook("drill.yml");

    /**
     * The number of journal records that a restore drill has written once it has created its directory, uploaded the
     * snapshot, restored three members and started two of them.
     */
    private static final int TWO_MEMBERS_STARTED = 3 + 1 + 1 + 3 + 2;

    @TempDir
    private Path directory;

    @Test
    @Tag("thorough")
    void rollsBackRestoreDrillAfterControllerIsKilled() {
        var members = ControlPlanes.external(DebianSuite.FORKY);
        var program = new CliRunner(directory.resolve("state"));
        members.awaitHealthy();
        var snapshot = members.backUp(program, directory.resolve("backup.db"), LoginAccount.ROOT);
        var before = ControlPlaneState.of(members);

        var killed = program.runAndKillAfter(
                TWO_MEMBERS_STARTED,
                members.applyArguments(RUNBOOK, LoginAccount.ROOT, "snapshot=" + snapshot, "--json"));
        assertThat(DrillLeftovers.findOn(members)).isNotEqualTo(members.sameForAllNodes(DrillLeftovers.NONE));
        program.run(members.argumentsForRun("rollback", killed.runId())).expect(ExitCode.DONE);

        assertThat(DrillLeftovers.findOn(members)).isEqualTo(members.sameForAllNodes(DrillLeftovers.NONE));
        before.assertUnchanged(members);
    }
}
