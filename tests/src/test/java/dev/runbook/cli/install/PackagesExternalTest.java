package dev.runbook.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.testing.CliRunner;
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
    private static final Path PACKAGES = CliRunner.home().resolve("src/target/dist");

    @TempDir
    private Path directory;

    @Test
    void restoresWithDebianPackageWithoutJava() throws IOException, InterruptedException {
        var members = ControlPlanes.external(DebianSuite.TRIXIE);
        members.awaitHealthy();
        var clusters = members.clusterIds().values();

        installAndBackUp("dpkg -i /dist/*.deb", "apply restore -e snapshot=/root/backup.db");

        members.awaitHealthy();
        assertThat(members.clusterIds().values()).doesNotContainAnyElementsOf(clusters);
    }

    /** The archive has the same runtime and jars as the Debian package, so it does not repeat the restore. */
    @Test
    void backsUpWithArchiveWithoutJava() throws IOException, InterruptedException {
        installAndBackUp(
                "tar -xzf /dist/*.tar.gz -C /opt && ln -s /opt/runbook-*/bin/runbook /usr/local/bin/",
                "test -s /root/backup.db");
    }

    private void installAndBackUp(String install, String afterwards) throws IOException, InterruptedException {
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
                buildScript(install, fleet, afterwards));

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

    private static String buildScript(String install, Path fleet, String afterwards) {
        return """
            set -eu
            if command -v java; then exit 1; fi
            %s
            apply() { runbook apply "$@" -i %2$s/inventory.yml --known-hosts %2$s/known_hosts -y; }
            apply backup -e to=/root/backup.db
            %3$s
            runbook runs show "$(runbook runs list | head -n 1 | cut -d ' ' -f 1)" --html /root/run.html
            grep -o '<h1>.*</h1>' /root/run.html
            """.formatted(install, fleet, afterwards);
    }
}
