package dev.runbook.cli.examples;

import static dev.runbook.cli.examples.ExampleRunner.runOn;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.fleet.TestCluster;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Runs the example runbooks for kubeadm clusters. Each run fails on its second host, pauses at the checkpoint, and is
 * resumed after the fault is fixed. This class has its own cluster, because the examples change it permanently.
 */
@Tag("thorough")
@Tag("fleet")
@Tag("kubernetes")
@ResourceLock(ControlPlanes.STACKED_FLEET)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ExamplesStackedTest {
    private final TestCluster fleet = TestCluster.startWithStackedEtcd(3);
    private final ControlPlane cluster = ControlPlane.stacked(fleet);

    @AfterAll
    void removeFleet() {
        fleet.close();
    }

    @Test
    void enablesAuditPolicy(@TempDir Path directory) throws IOException {
        var runner = new ExampleRunner(cluster, directory);
        var hosts = runner.listHostsInSerialOrder();
        runOn(hosts.get(1), "mkdir -p /var/log/kubernetes; ln -s /dev/null /var/log/kubernetes/audit.log");

        var paused = runner.applyUntilPause("enable-audit-policy");

        assertThat(hosts)
                .map(node -> readApiServerCommand(node).contains("--audit-policy-file"))
                .containsExactly(true, false, false);
        assertThat(runOn(hosts.get(1), "ls /etc/kubernetes")).doesNotContain("audit");

        runOn(hosts.get(1), "rm /var/log/kubernetes/audit.log");
        runner.resume(paused);

        assertThat(hosts)
                .allSatisfy(node -> assertThat(runOn(node, "head -n 1 /var/log/kubernetes/audit.log"))
                        .contains("\"level\":\"Metadata\""));
        assertThat(runKubectl("get", "configmap", "kubeadm-config", "-n", "kube-system", "-o", "jsonpath={.data}"))
                .contains("audit-policy-file", "extraVolumes", "/var/log/kubernetes", "readOnly: true");

        assertRollbackActivatesPreviousPolicy(runner, hosts.get(1), directory);
    }

    /** Restarts one API server with an invalid policy, so that it can start again only after the file is restored. */
    private void assertRollbackActivatesPreviousPolicy(ExampleRunner runner, TestClusterNode node, Path directory)
            throws IOException {
        var runbook = Files.writeString(directory.resolve("change-policy.yml"), """
            hosts: kube_control_plane
            steps:
              - when: inventory_hostname == '%s'
                block:
                  - copy: {dest: /etc/kubernetes/audit/policy.yaml, content: 'kind: Typo'}
                  - restart-apiserver:
                    timeout: 30s
              - verify: {api_server: true}
            """.formatted(node.name()));

        var result = runner.apply(runbook).expect(ExitCode.ROLLED_BACK);

        assertThat(result.stdout()).contains("step 2 (restart-apiserver)");
        fleet.sendApiRequest(node, "GET", "/api/v1/pods?labelSelector=after-rollback", "")
                .requireSuccess("list pods");
        runOn(
                node,
                "timeout 10 sh -c 'until grep -q after-rollback /var/log/kubernetes/audit.log; do sleep 0.2; done'");
    }

    /** The hosts have no package repository, so apt runs but finds no updates. */
    @Test
    void patchesAndRebootsEachHostOnce(@TempDir Path directory) {
        var runner = new ExampleRunner(cluster, directory);
        var hosts = runner.listHostsInSerialOrder();
        for (var node : hosts) {
            node.enableContainerRestartOnReboot();
            runOn(node, "rm -f /etc/apt/sources.list /etc/apt/sources.list.d/*; touch /run/not-rebooted");
        }
        runOn(hosts.get(1), "echo 'APT::Update::Pre-Invoke {\"false\";};' >/etc/apt/apt.conf.d/99fault");

        var paused = runner.applyUntilPause("patch-and-reboot");

        assertThat(hosts).map(ExamplesStackedTest::hasRebooted).containsExactly(true, false, false);
        assertThat(runKubectl("get", "nodes")).doesNotContain("SchedulingDisabled");

        runOn(hosts.get(0), "touch /run/not-rebooted");
        runOn(hosts.get(1), "rm /etc/apt/apt.conf.d/99fault");
        runner.resume(paused);

        assertThat(hosts).map(ExamplesStackedTest::hasRebooted).containsExactly(false, true, true);
        assertThat(runKubectl("get", "nodes")).doesNotContain("SchedulingDisabled");
    }

    private String runKubectl(String... arguments) {
        return fleet.runKubectl(arguments).requireSuccess("kubectl " + String.join(" ", arguments));
    }

    private static String readApiServerCommand(TestClusterNode node) {
        return runOn(node, "pgrep -ax kube-apiserver");
    }

    private static boolean hasRebooted(TestClusterNode node) {
        return !runOn(node, "ls /run").contains("not-rebooted");
    }
}
