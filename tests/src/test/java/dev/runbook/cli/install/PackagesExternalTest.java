package dev.runbook.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.TestClusterImages;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Installs each package in a container without Java. The Maven profile {@code dist} runs this test after building the
 * packages.
 */
@Tag("package")
@Tag("fleet")
@ExtendWith(FleetGuard.class)
class PackagesExternalTest {
    private static final Path PACKAGES = SchedulingHost.PACKAGES;

    @TempDir
    private Path directory;

    /** The hosts have no cron, so the line of the crontab is run as cron would. A drill restores its backup. */
    @Test
    void restoresWithDebianPackageWithoutJava() throws IOException {
        assertThat(PACKAGES.resolve("SHA256SUMS")).as("the packages were built").isRegularFile();
        var members = ControlPlanes.external(DebianSuite.TRIXIE);
        members.awaitHealthy();
        var clusters = members.clusterIds().values();
        var host = SchedulingHost.install(members.fleet(), directory);
        var before = members.writeUniqueObject("before");

        host.render("--systemd --at daily --name backup " + SchedulingHost.BACKUP + "timer");
        host.awaitTimer("backup");
        host.run("chown runbook /opt/signing.key");
        host.render("--cron --at @daily --name job " + SchedulingHost.BACKUP + "cron");
        host.run("""
        mkdir -p /etc/cron.d
        follow job
        runuser -u runbook -- env -iC ~runbook HOME=$(echo ~runbook) RUNBOOK_JAVA_OPTIONS=$RUNBOOK_JAVA_OPTIONS $(grep '^[A-Z_]*=' job) \\
            sh -c "$(sed -n 's/^@daily runbook //p' job)"
        if journalctl -t job | grep -B 30 'exit code'; then exit 1; fi
        """);
        host.render(
                "--systemd --at daily --name drill drill -e snapshot=file:///var/backups/cron -e members=1 --identity /opt/backup.key -e present=/registry/configmaps/default/"
                        + before);
        host.awaitTimer("drill");
        var after = members.writeUniqueObject("after");
        host.restore("timer");

        members.awaitHealthy();
        assertThat(members.clusterIds().values()).doesNotContainAnyElementsOf(clusters);
        assertThat(members.objectPresence(before)).isEqualTo(members.sameForAllNodes(true));
        assertThat(members.objectPresence(after)).isEqualTo(members.sameForAllNodes(false));
    }

    /** The archive has the same runtime and jars as the Debian package, so it does not repeat the restore. */
    @Test
    void backsUpWithArchiveWithoutJava() throws IOException, InterruptedException {
        assertThat(PACKAGES.resolve("SHA256SUMS")).as("the packages were built").isRegularFile();
        var members = ControlPlanes.external(DebianSuite.TRIXIE);
        members.awaitHealthy();
        var fleet = members.fleet().directory();
        var image = TestClusterImages.ensureExternalEtcdImage(DebianSuite.TRIXIE, _ -> {});

        var result = StubArchive.run(
                directory,
                Map.of(),
                "docker",
                "run",
                "--rm",
                // The test cluster's inventory uses ports that are published on the Docker host.
                "--network=host",
                "--volume=" + PACKAGES + ":/dist:ro",
                "--volume=" + fleet + ":" + fleet + ":ro",
                // These commands end before the optimizing compiler pays off.
                "--env=RUNBOOK_JAVA_OPTIONS=-XX:TieredStopAtLevel=1",
                "--entrypoint=sh",
                image,
                "-c",
                buildScript(fleet));

        assertThat(result.status()).as(result.output()).isZero();
        assertThat(result.output()).contains("<h1>Succeeded</h1>");
    }

    @Test
    void excludesTestClusterLibrariesFromPackages() throws IOException, InterruptedException {
        var listing = StubArchive.run(PACKAGES, Map.of(), "sh", "-c", "tar -tzf *.tar.gz && dpkg-deb --contents *.deb");

        assertThat(listing.status()).as(listing.output()).isZero();
        assertThat(listing.output().lines().filter(line -> line.endsWith(".jar")))
                .anyMatch(line -> line.contains("/runbook-runtime-"))
                .noneMatch(line -> line.matches(".*/(runbook-fleet|runbook-demo|testcontainers|docker-java).*"));
    }

    private static String buildScript(Path fleet) {
        return """
            set -eu
            if command -v java; then exit 1; fi
            tar -xzf /dist/*.tar.gz -C /opt && ln -s /opt/runbook-*/bin/runbook /usr/local/bin/
            runbook apply backup -e to=/root/backup.db -i %1$s/inventory.yml --known-hosts %1$s/known_hosts -y
            test -s /root/backup.db
            runbook runs show "$(runbook runs list | head -n 1 | cut -d ' ' -f 1)" --html /root/run.html
            grep -o '<h1>.*</h1>' /root/run.html
            """.formatted(fleet);
    }
}
