package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.NodeFiles;
import dev.runbook.fleet.LoginAccount;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;

/** The base class for tests that planning a restore changes no file on any host. */
abstract class ReadOnlyPlanTestBase {
    @TempDir
    private Path directory;

    void assertPlanChangesNothing(ControlPlane controlPlane) {
        controlPlane.awaitSettled();
        var program = new CliRunner(directory.resolve("state"));
        var snapshot = controlPlane.backUp(program, directory.resolve("backup.db"), LoginAccount.SRE);
        controlPlane
                .fleet()
                .nodes()
                .forEach(node -> node.exec("[ -e /root/before ] || mv /var/lib/runbook /root/before")
                        .requireSuccess("move the files of earlier runs aside"));
        try {
            var before = NodeFiles.of(controlPlane);
            var arguments = new ArrayList<>(
                    List.of("plan", CliRunner.shippedRunbook("restore.yml").toString()));
            arguments.addAll(controlPlane.connectionArguments(LoginAccount.SRE));
            arguments.addAll(List.of("--details", "-e", "snapshot=" + snapshot));

            var planned = program.run(arguments).expect(ExitCode.DONE);

            before.assertUnchanged(controlPlane);
            assertThat(planned.stdout()).contains("Nothing was changed.");
            for (var node : controlPlane.fleet().nodes()) {
                assertThat(planned.stdout())
                        .contains("--name=" + node.name() + " ", node.name() + "=https://" + node.address() + ":2380");
            }
            assertThat(planned.stdout()
                            .split("--initial-cluster=[^ ]*https://[^ ]*,[^ ]*https://[^ ]*,[^ ]*https://", -1))
                    .as("a full member list for each of three members in%n%s", planned.stdout())
                    .hasSizeGreaterThanOrEqualTo(4);
        } finally {
            controlPlane
                    .fleet()
                    .nodes()
                    .forEach(node -> node.exec("rm -rf /var/lib/runbook && mv /root/before /var/lib/runbook")
                            .requireSuccess("restore the files of earlier runs"));
        }
    }
}
