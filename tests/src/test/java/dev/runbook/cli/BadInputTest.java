package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.NodeFiles;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests that invalid input and unreachable hosts are all reported at once, before anything is changed. */
@Tag("fleet")
@ExtendWith(FleetGuard.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // set before every test
class BadInputTest {
    private ControlPlane members;
    private Path snapshot;
    private NodeFiles before;

    @TempDir
    private Path directory;

    @BeforeAll
    void backUp(@TempDir Path backups) {
        members = ControlPlanes.external(DebianSuite.TRIXIE);
        members.awaitSettled();
        snapshot = members.backUp(
                new CliRunner(backups.resolve("state")), backups.resolve("backup.db"), LoginAccount.ROOT);
        members.fleet().nodes().forEach(node -> node.exec("rm -rf /var/lib/runbook"));
    }

    @BeforeEach
    void recordFiles() {
        before = NodeFiles.of(members);
    }

    @AfterEach
    void assertNothingChanged() {
        before.assertUnchanged(members);
        members.awaitHealthy();
    }

    @Test
    void rejectsUnknownHostKeys() throws IOException {
        var refused = applyExpectingPreflightFailure(
                inventory(), Files.createFile(directory.resolve("known_hosts")), snapshot);

        assertThat(refused.stderr())
                .contains("etcd1", "etcd2", "etcd3", "SHA256:", "--accept-new-host-keys")
                .contains("Nothing was changed.");
    }

    @Test
    void rejectsChangedHostKey() throws IOException {
        var lines = Files.readAllLines(knownHosts());
        var thirdHostKey = lines.get(2).substring(lines.get(2).indexOf(' '));
        var secondHostName = lines.get(1).substring(0, lines.get(1).indexOf(' '));
        var mixed = Files.write(
                directory.resolve("known_hosts"), List.of(lines.get(0), secondHostName + thirdHostKey, lines.get(2)));

        var refused = applyExpectingPreflightFailure(inventory(), mixed, snapshot);

        assertThat(refused.stderr())
                .contains("etcd2", "has changed: the host presented", "known_hosts")
                .doesNotContainPattern("etcd[13](, \\w+)*: error");
    }

    @Test
    void reportsUnauthorizedUserKey() throws IOException {
        var key = members.fleet()
                .node("etcd1")
                .exec("ssh-keygen -q -t ed25519 -N '' -f /tmp/other && cat /tmp/other && rm /tmp/other /tmp/other.pub")
                .requireSuccess("generate an SSH key");
        var file = Files.createFile(
                directory.resolve("other-key"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(file, key);
        var text = readInventory(LoginAccount.ROOT)
                .replaceAll("ansible_ssh_private_key_file: .*", "ansible_ssh_private_key_file: " + file);

        var refused = applyExpectingPreflightFailure(inventory(text), knownHosts(), snapshot);

        assertThat(refused.stderr())
                .contains("SSH authentication failed for user root", "other-key", "authorized_keys");
    }

    @Test
    void reportsWrongSudoPassword() throws IOException {
        var text = readInventory(LoginAccount.SRE).replace(members.fleet().sudoPassword(), "wrong");

        var refused = applyExpectingPreflightFailure(inventory(text), knownHosts(), snapshot);

        assertThat(refused.stderr()).contains("etcd1", "sudo", "password");
    }

    @Test
    void reportsAllUnreachableHosts() throws IOException {
        var stopped = members.fleet().node("etcd2");
        var disconnected = members.fleet().node("etcd3");
        stopped.exec("pkill -STOP -x sshd").requireSuccess("stop sshd");
        disconnected.disconnect();
        CliResult refused;
        try {
            refused = applyExpectingPreflightFailure(inventory(), knownHosts(), snapshot, "--connect-timeout", "3");
        } finally {
            stopped.exec("pkill -CONT -x sshd").requireSuccess("continue sshd");
            disconnected.connect();
        }
        assertThat(refused.stderr())
                .contains(
                        "etcd2: error[unreachable]: SSH connection to",
                        "timed out after 3 s waiting for the SSH banner")
                .contains("etcd3: error[unreachable]: SSH connection to", "try `ssh -p");
    }

    @Test
    void rejectsInvalidSnapshots() throws IOException {
        var bytes = Files.readAllBytes(snapshot);
        var truncated = Files.write(directory.resolve("truncated.db"), Arrays.copyOf(bytes, bytes.length - 5000));
        assertThat(applyExpectingBadInput(inventory(), knownHosts(), truncated).stderr())
                .contains("truncated.db");

        var text = Files.writeString(directory.resolve("notes.txt"), "this file is not a database\n".repeat(1000));
        assertThat(applyExpectingBadInput(inventory(), knownHosts(), text).stderr())
                .contains("notes.txt");

        bytes[bytes.length / 2] ^= 1;
        var changed = Files.write(directory.resolve("changed.db"), bytes);
        assertThat(applyExpectingBadInput(inventory(), knownHosts(), changed).stderr())
                .contains("changed.db", "Nothing was changed.");
    }

    @Test
    void rejectsSnapshotFromDifferentCluster() throws IOException {
        var old = directory.resolve("old.db");
        try (var compressed = new GZIPInputStream(Files.newInputStream(
                CliRunner.home().resolve("plugins/etcd/core/src/test/resources/etcd/etcd-3.4.23-mixed.db.gz")))) {
            Files.copy(compressed, old);
        }

        var refused = applyExpectingPreflightFailure(inventory(), knownHosts(), old);

        assertThat(refused.stderr())
                .contains("[snapshot-member-mismatch]")
                .doesNotContain("[snapshot-version-mismatch]");
    }

    @Test
    void rejectsInventoryThatOmitsMember() throws IOException {
        var text = readInventory(LoginAccount.ROOT).replaceAll("(?s)        etcd3:.*?(?=    kube_control_plane)", "");

        assertThat(applyExpectingPreflightFailure(inventory(text), knownHosts(), snapshot)
                        .stderr())
                .contains("[member-not-in-inventory]", "https://" + thirdNode().address() + ":2380");
        // A host that is in the inventory but excluded by --limit is detected without querying the cluster.
        assertThat(applyExpectingBadInput(inventory(), knownHosts(), snapshot, "--limit", "etcd1:etcd2")
                        .stderr())
                .contains("error[RB201]: the \"restore\" step does not run on etcd3", "Nothing was changed.");
    }

    private TestClusterNode thirdNode() {
        return members.fleet().node("etcd3");
    }

    private Path inventory() {
        return members.fleet().inventory();
    }

    private Path inventory(String text) throws IOException {
        return Files.writeString(directory.resolve("inventory.yml"), text);
    }

    private String readInventory(LoginAccount login) throws IOException {
        return Files.readString(members.fleet().inventory(login));
    }

    private Path knownHosts() {
        return members.fleet().directory().resolve("known_hosts");
    }

    private CliResult applyExpectingPreflightFailure(
            Path inventory, Path knownHosts, Path snapshot, String... extraArguments) {
        return apply(inventory, knownHosts, snapshot, extraArguments).expect(ExitCode.PREFLIGHT);
    }

    private CliResult applyExpectingBadInput(Path inventory, Path knownHosts, Path snapshot, String... extraArguments) {
        return apply(inventory, knownHosts, snapshot, extraArguments).expect(ExitCode.BAD_INPUT);
    }

    private CliResult apply(Path inventory, Path knownHosts, Path snapshot, String... extraArguments) {
        var arguments = new ArrayList<>(List.of(
                "apply",
                CliRunner.shippedRunbook("restore.yml").toString(),
                "-y",
                "-i",
                inventory.toString(),
                "--known-hosts",
                knownHosts.toString(),
                "-e",
                "snapshot=" + snapshot));
        arguments.addAll(List.of(extraArguments));
        return new CliRunner(directory.resolve("state")).run(arguments);
    }
}
