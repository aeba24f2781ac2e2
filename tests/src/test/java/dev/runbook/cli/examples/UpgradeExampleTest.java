package dev.runbook.cli.examples;

import static dev.runbook.cli.examples.ExampleRunner.runOn;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.ReadinessPoller;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.KubernetesVersion;
import dev.runbook.fleet.TestCluster;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Upgrades a kubeadm cluster with the example runbook, with a failure of kubeadm on the second host. */
@Tag("thorough")
@Tag("fleet")
@Tag("kubernetes")
@Isolated("measures response times, which other tests on the same CPU cores would distort")
@ResourceLock(ControlPlanes.STACKED_FLEET)
class UpgradeExampleTest {
    private static final String FROM = "1.33.4";
    private static final String TO = "1.34.3";

    /** The kubeadm options for the test cluster, which has no image registry, no add-ons and only one etcd image. */
    private static final String OPTIONS =
            "--ignore-preflight-errors=all --skip-phases=addon --etcd-upgrade=false --certificate-renewal=false";

    /**
     * A script that replaces the package manager, because the hosts cannot reach a package repository. The binaries of each version are in
     * /opt/VERSION. While /opt/fault exists, the new kubeadm fails after it has upgraded the host.
     */
    private static final String FAKE_APT = """
        ln -s /bin/true /usr/local/bin/apt-mark
        cat >/usr/local/bin/apt-get <<'END'
        #!/bin/sh -e
        for package; do
            case $package in *=*) version=${package#*=} && ln -sf "/opt/${version%%-*}/${package%%=*}" /usr/bin ;; esac
        done
        END
        cat >/usr/local/bin/kubeadm <<'END'
        #!/bin/sh
        /usr/bin/kubeadm "$@" && [ ! -e /opt/fault ]
        END
        mkdir /opt/%1$s
        cd /usr/bin
        mv kubeadm kubelet kubectl /opt/%1$s
        fleet-install-kubernetes /opt/%2$s
        chmod +x /usr/local/bin/apt-get /usr/local/bin/kubeadm
        apt-get install kubeadm=%1$s-1 kubelet=%1$s-1 kubectl=%1$s-1
        """.formatted(FROM, TO);

    @Test
    void upgradesOneHostAtATimeWithoutDowntime(@TempDir Path directory) throws Exception {
        var binaries = runLocally(
                CliRunner.home().resolve("fleet/images/get-kubernetes").toString(), TO);
        try (var fleet =
                TestCluster.startWithStackedEtcd(KubernetesVersion.parse(FROM), DebianSuite.TRIXIE, 3, _ -> {})) {
            var runner = new ExampleRunner(ControlPlane.stacked(fleet), directory);
            for (var node : fleet.nodes()) {
                runLocally("docker", "cp", binaries, node.containerId() + ":/opt/" + TO);
            }
            runner.cluster()
                    .mapNodes(node -> node.exec(Duration.ofMinutes(5), "set -eu\n" + FAKE_APT)
                            .requireSuccess("install the fake package manager on " + node.name()));
            var hosts = runner.listHostsInSerialOrder();
            runOn(hosts.get(1), "touch /opt/fault");
            var backup = directory.resolve("before.db");
            var inputs = "{from: %s, to: %s, backup: %s, options: '%s'}".formatted(FROM, TO, backup, OPTIONS);

            try (var poller = ReadinessPoller.start(fleet)) {
                var paused = runner.applyUntilPause("upgrade-kubernetes", "-e", inputs);

                assertThat(paused.stdout())
                        .contains("Upgrade the control plane [" + hosts.get(1).name() + "]");
                assertThat(runOn(hosts.get(1), "/usr/bin/kubeadm version -o short"))
                        .contains(FROM);
                assertThat(backup).isNotEmptyFile();
                assertThat(hosts).map(node -> runsNewApiServer(fleet, node)).containsExactly(true, false, false);

                runOn(hosts.get(1), "rm /opt/fault");
                runner.resume(paused);

                assertThat(poller.measureLongestOutageSeconds()).isLessThanOrEqualTo(2.0);
            }
            assertThat(hosts).allMatch(node -> runsNewApiServer(fleet, node));
            assertThat(fleet.runKubectl("get", "nodes")
                            .requireSuccess("list the nodes")
                            .lines())
                    .filteredOn(line -> line.contains("control-plane"))
                    .hasSize(3)
                    .allMatch(line -> line.contains(" Ready ") && line.endsWith("v" + TO));
        }
    }

    private static boolean runsNewApiServer(TestCluster fleet, TestClusterNode node) {
        return fleet.sendApiRequest(node, "GET", "/version", "").stdout().contains("\"v" + TO + "\"");
    }

    private static String runLocally(String... command) throws IOException, InterruptedException {
        var process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("exit status of %s", command[0]).isZero();
        return output.strip();
    }
}
