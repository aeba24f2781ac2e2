package dev.runbook.cli.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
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

/** Verifies on simulated hosts that a restore creates the inventory's members, not the snapshot's members. */
@Tag("slow")
class RestoreToDifferentMembersTest {
    @TempDir
    private Path directory;

    @Test
    void restoresSnapshotToClustersWithDifferentSizesAndMembers() throws IOException {
        var three = directory.resolve("three.db");
        run("backup.yml", writeInventory(3, 10), "to=" + three).expect(ExitCode.DONE);
        var snapshot = "snapshot=" + three;

        assertThat(run("restore.yml", writeInventory(1, 10), snapshot).stdout()).contains("1 member agrees");
        assertThat(run("restore.yml", writeInventory(5, 10), snapshot).stdout()).contains("5 members agree");

        // A snapshot whose members are not in the inventory may belong to another cluster, so the operator must allow
        // it explicitly.
        var unknown = run("restore.yml", writeInventory(3, 30), snapshot).expect(ExitCode.PREFLIGHT);
        var allow = "allow=snapshot-member-mismatch";
        assertThat(unknown.stderr()).contains("-e " + allow + " ");
        assertThat(run("restore.yml", writeInventory(3, 30), snapshot, allow).stdout())
                .contains("3 members agree");
    }

    private CliResult run(String runbook, Path inventory, String... values) {
        var arguments = new ArrayList<>(
                List.of("apply", CliRunner.shippedRunbook(runbook).toString(), "-y", "-i", inventory.toString()));
        List.of(values).forEach(value -> arguments.addAll(List.of("-e", value)));
        return new CliRunner(directory.resolve("state")).run(arguments);
    }

    private Path writeInventory(int size, int firstAddress) throws IOException {
        var hosts = IntStream.rangeClosed(1, size)
                .mapToObj(number -> "cp%d: {ansible_host: 192.0.2.%d}".formatted(number, firstAddress + number))
                .collect(Collectors.joining(", "));
        return Files.writeString(directory.resolve(size + "-" + firstAddress + ".yml"), """
            all:
              vars: {ansible_connection: simulated}
              children:
                kube_control_plane: {hosts: {%s}}
                etcd: {children: {kube_control_plane: }}
            """.formatted(hosts));
    }
}
