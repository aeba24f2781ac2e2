package dev.runbook.etcd.cluster.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.OnlyCopyMarker;
import dev.runbook.engine.transport.local.LocalTransport;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that cleanup preserves live data in the directory of a finished run, as left by {@code strategy: repoint}. The
 * member is stopped, so only its configuration shows that the data is in use. The test host has private /etc, /opt and
 * /var/lib directories.
 */
@Timeout(120)
@Tag("root")
class RetainedDataInUseTest {
    private static final String RUN = "20260101-120000-abcd";
    private static final String DATA = "/var/lib/etcd.runbook-" + RUN;

    @TempDir
    private Path host;

    private Node node;

    @BeforeEach
    void open() throws Exception {
        assertThat(Files.isWritable(Path.of("/proc/1/mem")))
                .as("only root may make a mount namespace")
                .isTrue();
        for (var directory : List.of("etc", "opt", "var")) {
            Files.createDirectory(host.resolve(directory));
        }
        var become = host.resolve("become");
        Files.writeString(become, """
            #!/bin/sh
            while [ "$1" != -- ]; do shift; done
            shift
            exec unshare -m sh -c 'for each in etc opt; do mount --bind "$0/$each" "/$each"; done
                mount --bind "$0/var" /var/lib; exec "$@"' %s "$@"
            """.formatted(host));
        Files.setPosixFilePermissions(become, PosixFilePermissions.fromString("rwxr-xr-x"));
        var settings = new ShellSettings("/var/lib/runbook", List.of(), Duration.ofSeconds(30), Duration.ofSeconds(15));
        node = new RemoteShellNode(
                "cp1",
                "sre",
                new PrivilegeEscalation.SudoEscalation("root", Optional.empty(), List.of(become.toString())),
                LocalTransport::new,
                settings);
        var claim = new NodeLockRequest(RUN, 1, "me@here", Instant.EPOCH);
        node.acquireLock(claim);
        node.releaseLock(claim);
        write(DATA + "/new/member/snap/db", "live");
    }

    @AfterEach
    void close() {
        if (node != null) {
            node.close();
        }
    }

    private Path toLocalPath(String path) {
        return host.resolve(path.replaceFirst("^/var/lib/", "var/").replaceFirst("^/", ""));
    }

    private void write(String path, String text) throws IOException {
        Files.createDirectories(toLocalPath(path).getParent());
        Files.writeString(toLocalPath(path), text);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
        /etc/etcd.env                                     | ETCD_DATA_DIR=DATA/new
        /etc/etcd/etcd.conf.yml                           | data-dir: "DATA/new"
        /etc/systemd/system/etcd.service.d/20-data.conf   | Environment=ETCD_WAL_DIR=DATA/new
        /etc/kubernetes/manifests/etcd.yaml               | {hostPath: {path: DATA/new}}
        /etc/fstab                                        | DATA/new /var/lib/etcd none bind 0 0
        """)
    void keepsDataReferencedByConfigurationFile(String file, String text) throws Exception {
        write(file, text.replace("DATA", DATA));
        assertRetained(file);
    }

    @Test
    void keepsDataDirectoryReferencedByNestedConfigurationFile() throws Exception {
        write(
                "/etc/systemd/system/etcd.service",
                "[Service]\nEnvironmentFile=-/opt/etcd/env\nExecStart=/opt/etcd/start\n");
        write("/opt/etcd/env", "OPTIONS=--config-file=/opt/etcd/settings\n");
        write("/opt/etcd/settings", "data-dir: /srv/etcd.runbook-" + RUN + "/new\n");
        assertRetained("/opt/etcd/settings");
    }

    @Test
    void keepsDataReferencedByManifestInCustomStaticPodDirectory() throws Exception {
        write("/var/lib/kubelet/config.yaml", "kind: KubeletConfiguration\nstaticPodPath: /opt/pods\n");
        write("/opt/pods/store.yaml", "{hostPath: {path: " + DATA + "/new}}");
        assertRetained("/opt/pods/store.yaml");
    }

    @Test
    void keepsDataReferencedBySymbolicLink() throws Exception {
        Files.createSymbolicLink(toLocalPath("/var/lib/etcd"), Path.of("etcd.runbook-" + RUN + "/new"));
        assertRetained("/etcd");
    }

    @Test
    void doesNotDeleteDataDirectoryThatIsBindMounted() throws Exception {
        var mounted = new ProcessBuilder(
                        "unshare",
                        "-m",
                        "sh",
                        "-c",
                        "mount --bind \"$1\" /mnt; echo; exec sleep 60",
                        "sh",
                        toLocalPath(DATA) + "/new")
                .start();
        try {
            assertThat(mounted.getInputStream().read()).isEqualTo('\n');
            assertRetained("process " + mounted.pid());
        } finally {
            mounted.destroy();
        }
    }

    @Test
    void deletesRetainedDataIfOnlyItsOwnManifestBackupRefersToIt() throws Exception {
        write("/etc/kubernetes/.runbook-" + RUN + "/etcd.yaml", "{hostPath: {path: " + DATA + "/new}}");
        assertThat(node.deleteRetainedDirectories(RUN, List.of(DATA, "/etc/kubernetes/.runbook-" + RUN), true))
                .isEmpty();
        assertThat(toLocalPath(DATA)).doesNotExist();
    }

    @Test
    void deletesMarkedDataOnlyIfItsRunIsNamed() throws Exception {
        var other = "/etc/.runbook-" + RUN;
        write(other + "/etcd.yaml", "old");
        Files.createDirectory(toLocalPath(OnlyCopyMarker.resolveIn(DATA)));

        assertThat(node.deleteRetainedDirectories(RUN, List.of(other, DATA), false))
                .hasSize(3);
        assertThat(toLocalPath(DATA + "/new/member/snap/db")).exists();

        assertThat(node.deleteRetainedDirectories(RUN, List.of(other, DATA), true))
                .isEmpty();
    }

    @Test
    void deletesDataThatRollbackDisplacedOnlyIfItsRunIsNamed() throws Exception {
        var record = "/var/lib/runbook/runs/" + RUN + "/path-1.displaced-1";
        write(record + ".files/original", "written by the operator");

        assertThat(node.deleteRetainedDirectories(RUN, List.of(), false)).hasSize(1);
        assertThat(toLocalPath(record + ".files/original")).exists();

        assertThat(node.deleteRetainedDirectories(RUN, List.of(), true)).isEmpty();
    }

    /** After {@code strategy: repoint}, the next restore retains its old data inside the earlier run's directory. */
    @Test
    void keepsMarkedDataOfAnotherRunInsideDirectoryOfNamedRun() throws Exception {
        var marker = OnlyCopyMarker.resolveIn(DATA + "/new.runbook-20260102-120000-abcd");
        Files.createDirectories(toLocalPath(marker));
        assertRetained(marker);
    }

    /** A {@code file} step keeps a large removed directory on its own file system, outside the run's directory. */
    @Test
    void keepsMarkedDataThatFileStepMovedAside() throws Exception {
        var holding = "/opt/.runbook-" + RUN + ".1.path-1";
        write("/var/lib/runbook/runs/" + RUN + "/path-1.holding", holding + "///opt/.runbook-" + RUN + ".1.new//");
        var marker = Files.createDirectories(toLocalPath(OnlyCopyMarker.resolveIn(holding + "/original")));

        assertThat(node.deleteRetainedDirectories(RUN, List.of(), true))
                .hasSize(2)
                .last()
                .satisfies(remaining -> assertThat(remaining.usedBy()).hasValue(holding + "/original/ONLY-COPY"));
        assertThat(marker).exists();

        Files.delete(marker);
        assertThat(node.deleteRetainedDirectories(RUN, List.of(), true)).isEmpty();
        assertThat(toLocalPath(holding)).doesNotExist();
    }

    private void assertRetained(String user) throws Exception {
        assertThat(node.listRetainedDirectories(RUN, List.of(DATA))
                        .getFirst()
                        .usedBy()
                        .orElseThrow())
                .endsWith(user);
        assertThat(node.deleteRetainedDirectories(RUN, List.of(DATA), true)
                        .getFirst()
                        .usedBy()
                        .orElseThrow())
                .endsWith(user);
        assertThat(toLocalPath(DATA + "/new/member/snap/db")).hasContent("live");
    }
}
