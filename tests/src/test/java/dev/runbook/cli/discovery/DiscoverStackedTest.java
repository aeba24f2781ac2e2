package dev.runbook.cli.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.fleet.LoginAccount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Tests that an inventory discovered from one host or from a snapshot works like a handwritten inventory. */
@Tag("fleet")
@Tag("kubernetes")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
@Tag("thorough")
class DiscoverStackedTest {
    @TempDir
    private Path directory;

    @Test
    void discoversCompleteInventoryFromHostOrSnapshot() throws IOException {
        var controlPlane = ControlPlanes.stacked();
        controlPlane.awaitHealthy();
        var program = new CliRunner(directory.resolve("state"));
        var snapshot = controlPlane.backUp(program, directory.resolve("backup.db"), LoginAccount.ROOT);
        var first = controlPlane.fleet().nodes().getFirst();
        var login = List.of(
                "--known-hosts",
                controlPlane.fleet().directory().resolve("known_hosts").toString(),
                "--private-key",
                controlPlane.fleet().directory().resolve("id_ed25519").toString());

        var fromHost = discover(program, login, "root@" + first.address());
        var fromSnapshot = discover(program, login, "--from", snapshot.toString(), "-e", "ansible_user=root");

        assertThat(program.run(concat(
                                List.of("doctor", "--json", "--duration", "0s", "-i", fromHost.toString()), login))
                        .stdout())
                .contains("Members with a leader: 3 of 3")
                .doesNotContain("inventory-mismatch");
        // The pre-flight checks reject an inventory that omits a member or an API server, or puts one in the wrong
        // group.
        for (var inventory : List.of(fromHost, fromSnapshot)) {
            var plan = List.of(
                    "plan",
                    CliRunner.shippedRunbook("restore.yml").toString(),
                    "-i",
                    inventory.toString(),
                    "-e",
                    "snapshot=" + snapshot);
            program.run(concat(plan, login)).expect(ExitCode.DONE);
            for (var node : controlPlane.fleet().nodes()) {
                assertThat(inventory).content().contains(node.name() + ":", node.address());
            }
        }
    }

    private Path discover(CliRunner program, List<String> login, String... source) throws IOException {
        var file = Files.createTempDirectory(directory, "found").resolve("inventory.yml");
        var arguments = new ArrayList<>(List.of("inventory", "discover", "--to", file.toString()));
        arguments.addAll(List.of(source));
        program.run(concat(arguments, login)).expect(ExitCode.DONE);
        return file;
    }

    private static List<String> concat(List<String> arguments, List<String> extraArguments) {
        var all = new ArrayList<>(arguments);
        all.addAll(extraArguments);
        return all;
    }
}
