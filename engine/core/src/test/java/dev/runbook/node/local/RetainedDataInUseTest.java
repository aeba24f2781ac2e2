package dev.runbook.node.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.model.Connection.Become;
import dev.runbook.node.Claim;
import dev.runbook.node.Node;
import dev.runbook.node.shell.NoMembers;
import dev.runbook.node.shell.ShellNode;
import dev.runbook.node.shell.script.ShellSettings;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Live data in the folder of a finished run, as {@code strategy: repoint} leaves it. The member is stopped, so that nothing but its settings
 * says whose the data is. The host has an /etc, an /opt and a /var/lib of its own.
 */
@Timeout(120)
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
        for (var folder : List.of("etc", "opt", "var")) {
            Files.createDirectory(host.resolve(folder));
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
        var settings = new ShellSettings("/var/lib/runbook", List.of(), Duration.ofSeconds(30), Duration.ofSeconds(3));
        node = new ShellNode(
                "cp1",
                "sre",
                new Become.Sudo("root", Optional.empty(), List.of(become.toString())),
                LocalTransport::new,
                settings,
                NoMembers.INSTANCE);
        var claim = new Claim(RUN, 1, "me@here", Instant.EPOCH);
        node.claim(claim);
        node.release(claim);
        write(DATA + "/new/member/snap/db", "live");
    }

    @AfterEach
    void close() {
        if (node != null) {
            node.close();
        }
    }

    private Path there(String path) {
        return host.resolve(path.replaceFirst("^/var/lib/", "var/").replaceFirst("^/", ""));
    }

    private void write(String path, String text) throws IOException {
        Files.createDirectories(there(path).getParent());
        Files.writeString(there(path), text);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
        /etc/etcd.env                                     | ETCD_DATA_DIR=DATA/new
        /etc/etcd/etcd.conf.yml                           | data-dir: "DATA/new"
        /etc/systemd/system/etcd.service.d/20-data.conf   | Environment=ETCD_WAL_DIR=DATA/new
        /etc/kubernetes/manifests/etcd.yaml               | {hostPath: {path: DATA/new}}
        /etc/fstab                                        | DATA/new /var/lib/etcd none bind 0 0
        """)
    void dataThatSettingsNameStays(String file, String text) throws Exception {
        write(file, text.replace("DATA", DATA));
        assertStays(file);
    }

    @Test
    void dataThatSettingsOfSettingsNameStays() throws Exception {
        write(
                "/etc/systemd/system/etcd.service",
                "[Service]\nEnvironmentFile=-/opt/etcd/env\nExecStart=/opt/etcd/start\n");
        write("/opt/etcd/env", "OPTIONS=--config-file=/opt/etcd/settings\n");
        write("/opt/etcd/settings", "data-dir: /srv/etcd.runbook-" + RUN + "/new\n");
        assertStays("/opt/etcd/settings");
    }

    @Test
    void dataBehindALinkStays() throws Exception {
        Files.createSymbolicLink(there("/var/lib/etcd"), Path.of("etcd.runbook-" + RUN + "/new"));
        assertStays("/etcd");
    }

    @Test
    void dataThatIsMountedElsewhereStays() throws Exception {
        var mounted = new ProcessBuilder(
                        "unshare",
                        "-m",
                        "sh",
                        "-c",
                        "mount --bind \"$1\" /mnt; echo; exec sleep 60",
                        "sh",
                        there(DATA) + "/new")
                .start();
        try {
            assertThat(mounted.getInputStream().read()).isEqualTo('\n');
            assertStays("process " + mounted.pid());
        } finally {
            mounted.destroy();
        }
    }

    @Test
    void whatOnlyTheRunItselfNamesIsRemoved() throws Exception {
        write("/etc/kubernetes/.runbook-" + RUN + "/etcd.yaml", "{hostPath: {path: " + DATA + "/new}}");
        assertThat(node.clean(RUN, List.of(DATA, "/etc/kubernetes/.runbook-" + RUN)))
                .isEmpty();
        assertThat(there(DATA)).doesNotExist();
    }

    private void assertStays(String user) throws Exception {
        assertThat(node.remains(RUN, List.of(DATA)).getFirst().user().orElseThrow())
                .endsWith(user);
        assertThat(node.clean(RUN, List.of(DATA)).getFirst().user().orElseThrow())
                .endsWith(user);
        assertThat(there(DATA + "/new/member/snap/db")).hasContent("live");
    }
}
