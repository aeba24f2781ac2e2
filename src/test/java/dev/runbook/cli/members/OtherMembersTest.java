package dev.runbook.cli.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.Program;
import dev.runbook.cli.testing.ProgramResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A restore makes the cluster of the inventory, whatever members the snapshot is of: on simulated nodes. */
@ResourceLock(ControlPlanes.NO_FLEET)
@Tag("slow")
class OtherMembersTest {
    @TempDir
    private Path folder;

    @Test
    void threeMembersBecomeOneOrFiveOrOthers() throws IOException {
        var three = folder.resolve("three.db");
        run("backup.yml", inventory(3, 10), "to=" + three).expect(ExitCode.DONE);
        var snapshot = "snapshot=" + three;

        assertThat(run("restore.yml", inventory(1, 10), snapshot).stdout()).contains("1 member agrees");
        assertThat(run("restore.yml", inventory(5, 10), snapshot).stdout()).contains("5 members agree");

        // A snapshot of members that the inventory lacks may be of another cluster, so the operator says that it is
        // not.
        var unknown = run("restore.yml", inventory(3, 30), snapshot).expect(ExitCode.PREFLIGHT);
        var allow = "allow=[\"snapshot-of-other-members\"]";
        assertThat(unknown.stderr()).contains("-e '" + allow + "'");
        assertThat(run("restore.yml", inventory(3, 30), snapshot, allow).stdout())
                .contains("3 members agree");
    }

    private ProgramResult run(String runbook, Path inventory, String... values) {
        var arguments = new ArrayList<>(
                List.of("apply", Program.shipped(runbook).toString(), "-y", "-i", inventory.toString()));
        List.of(values).forEach(value -> arguments.addAll(List.of("-e", value)));
        return new Program(folder.resolve("state")).run(arguments);
    }

    private Path inventory(int size, int firstAddress) throws IOException {
        var hosts = IntStream.rangeClosed(1, size)
                .mapToObj(number -> "cp%d: {ansible_host: 192.0.2.%d}".formatted(number, firstAddress + number))
                .collect(Collectors.joining(", "));
        return Files.writeString(folder.resolve(size + "-" + firstAddress + ".yml"), """
            all:
              vars: {ansible_connection: simulated}
              children:
                kube_control_plane: {hosts: {%s}}
                etcd: {children: {kube_control_plane: }}
            """.formatted(hosts));
    }
}
