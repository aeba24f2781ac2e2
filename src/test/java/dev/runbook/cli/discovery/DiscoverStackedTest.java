package dev.runbook.cli.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.Program;
import dev.runbook.fleet.Login;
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

/** An inventory that was found from one host, or from a snapshot, is as good as one written by hand. */
@Tag("fleet")
@Tag("kubernetes")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
class DiscoverStackedTest {
    @TempDir
    private Path folder;

    @Test
    void findsTheHostsThatAPersonWouldWrite() throws IOException {
        var controlPlane = ControlPlanes.stacked();
        controlPlane.awaitHealthy();
        var program = new Program(folder.resolve("state"));
        var snapshot = controlPlane.backUp(program, folder.resolve("backup.db"), Login.ROOT);
        var first = controlPlane.fleet().nodes().getFirst();
        var login = List.of(
                "--known-hosts",
                controlPlane.fleet().directory().resolve("known_hosts").toString(),
                "--private-key",
                controlPlane.fleet().directory().resolve("id_ed25519").toString());

        var fromHost = discover(program, login, "root@" + first.address());
        var fromSnapshot = discover(program, login, "--from", snapshot.toString(), "-e", "ansible_user=root");

        program.run(with(List.of("inventory", "check", "-i", fromHost.toString()), login))
                .expect(ExitCode.DONE);
        // The pre-flight checks refuse an inventory that lacks a member or an API server, or has one in the wrong
        // group.
        for (var inventory : List.of(fromHost, fromSnapshot)) {
            var plan = List.of(
                    "plan",
                    Program.shipped("restore.yml").toString(),
                    "-i",
                    inventory.toString(),
                    "-e",
                    "snapshot=" + snapshot);
            program.run(with(plan, login)).expect(ExitCode.DONE);
            for (var node : controlPlane.fleet().nodes()) {
                assertThat(inventory).content().contains(node.name() + ":", node.address());
            }
        }
    }

    private Path discover(Program program, List<String> login, String... source) throws IOException {
        var file = Files.createTempDirectory(folder, "found").resolve("inventory.yml");
        var arguments = new ArrayList<>(List.of("inventory", "discover", "--to", file.toString()));
        arguments.addAll(List.of(source));
        program.run(with(arguments, login)).expect(ExitCode.DONE);
        return file;
    }

    private static List<String> with(List<String> arguments, List<String> more) {
        var all = new ArrayList<>(arguments);
        all.addAll(more);
        return all;
    }
}
