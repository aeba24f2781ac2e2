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
        var byHand = plan(program, snapshot, controlPlane.target(Login.ROOT));
        assertThat(plan(program, snapshot, with(List.of("-i", fromHost.toString()), login)))
                .isEqualTo(byHand);
        assertThat(plan(program, snapshot, with(List.of("-i", fromSnapshot.toString()), login)))
                .isEqualTo(byHand);
    }

    private Path discover(Program program, List<String> login, String... source) throws IOException {
        var file = Files.createTempDirectory(folder, "found").resolve("inventory.yml");
        var arguments = new ArrayList<>(List.of("inventory", "discover", "--to", file.toString()));
        arguments.addAll(List.of(source));
        program.run(with(arguments, login)).expect(ExitCode.DONE);
        return file;
    }

    /** A plan without what is new each time: the run, the IDs that follow from its token, and the cluster's revision. */
    private static String plan(Program program, Path snapshot, List<String> target) {
        var arguments =
                new ArrayList<>(List.of("plan", Program.shipped("restore.yml").toString()));
        arguments.addAll(target);
        arguments.addAll(List.of("-e", "snapshot=" + snapshot));
        return program.run(arguments)
                .expect(ExitCode.DONE)
                .stdout()
                .replaceAll("\\d{8}-\\d{6}-[0-9a-f]{4}", "RUN")
                .replaceAll("\\b[0-9a-f]{12,16}\\b", "ID")
                .replaceAll("(--bump-revision=|revision |revision >= |HashKV |at )\\d+", "$1N");
    }

    private static List<String> with(List<String> arguments, List<String> more) {
        var all = new ArrayList<>(arguments);
        all.addAll(more);
        return all;
    }
}
