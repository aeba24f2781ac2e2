package dev.runbook.cli.versions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.RunbookText;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.Poller;
import dev.runbook.fleet.TestCluster;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Tests restore, rollback and revert when two hosts run only API servers, and the single etcd member is a non-root
 * static pod on a third host.
 */
@Tag("fleet")
@Tag("kubernetes")
@Tag("thorough")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
class TopologyStackedTest {
    private static final String FAILING_STEP = """
        - name: Fail on one host
          command: {argv: ['false'], read_only: true}
        """;

    /**
     * A script that stops the static pods. It kills the processes, because a kubelet that was restarted without an API
     * server does not terminate pods.
     */
    private static final String STOP_STATIC_PODS = """
        systemctl stop kubelet
        mv /etc/kubernetes/manifests/*.yaml /root/
        pkill -KILL '^(etcd|kube-)'
        """;

    @Test
    void restoresClusterWithApiServersOnHostsWithoutEtcd(@TempDir Path directory) throws IOException {
        try (var fleet = TestCluster.startWithStackedEtcd(3)) {
            var members = ControlPlane.external(fleet);
            var member = fleet.nodes().getFirst();
            var apiHosts = fleet.nodes().subList(1, 3);
            separateEtcdFromApiServers(fleet, member, apiHosts);

            var program = new CliRunner(directory.resolve("state"));
            write(fleet, apiHosts.getFirst(), "before");
            var snapshot = "snapshot=" + members.backUp(program, directory.resolve("backup.db"), LoginAccount.ROOT);
            write(fleet, apiHosts.getLast(), "after");
            var owners = listOwners(member);
            assertThat(owners).contains("/var/lib/etcd/member 700 1001:1001").doesNotContain("0:0");
            var servers = listApiServerContainers(apiHosts);

            var failingRunbook = RunbookText.shipped("restore.yml")
                    .insertBefore("Commit", FAILING_STEP)
                    .writeTo(directory.resolve("fails"));
            program.run(members.applyArguments(failingRunbook, LoginAccount.ROOT, snapshot))
                    .expect(ExitCode.ROLLED_BACK);
            assertServed(fleet, apiHosts, "before", "after");
            assertThat(listOwners(member)).isEqualTo(owners);
            assertThat(listApiServerContainers(apiHosts)).doesNotContainAnyElementsOf(servers);

            var restored = program.run(members.applyArguments(
                            CliRunner.shippedRunbook("restore.yml"), LoginAccount.ROOT, snapshot))
                    .expect(ExitCode.DONE);
            assertServed(fleet, apiHosts, "before");
            assertThat(listOwners(member)).isEqualTo(owners);

            program.run(members.argumentsForRun("revert", restored.runId())).expect(ExitCode.DONE);
            assertServed(fleet, apiHosts, "before", "after");
            assertThat(listOwners(member)).isEqualTo(owners);
        }
    }

    private static void separateEtcdFromApiServers(
            TestCluster fleet, TestClusterNode member, List<TestClusterNode> apiHosts) throws IOException {
        for (var host : apiHosts) {
            var id = fleet.runEtcdctl(member, "member", "list")
                    .requireSuccess("list the members")
                    .lines()
                    .filter(line -> line.contains(" " + host.name() + ","))
                    .map(line -> line.substring(0, line.indexOf(',')))
                    .findFirst()
                    .orElseThrow();
            // Retry, because members reject membership changes for the first few seconds after they connect.
            Poller.pollUntil("remove the member on " + host.name(), Duration.ofSeconds(30), () -> {
                var removed = fleet.runEtcdctl(member, "member", "remove", id);
                return removed.succeeded() ? "" : removed.stderr();
            });
            runOn(host, STOP_STATIC_PODS + """
                sed -i 's#--etcd-servers=.*#--etcd-servers=https://%s:2379#' /root/kube-apiserver.yaml
                rm -r /var/lib/etcd
                """.formatted(member.address()));
        }
        // Write one more Raft entry, so that the WAL records the member removal as committed. Otherwise, the member
        // would wait for the removed member after it is killed and restarted.
        fleet.putKey("/alone", "yes");
        // Configure the etcd member to run as a non-root user, as kubeadm does for a rootless control plane.
        runOn(member, STOP_STATIC_PODS + """
            chown -R 1001:1001 /var/lib/etcd /etc/kubernetes/pki/etcd
            sed -i 's/^  securityContext:/&\\n    runAsUser: 1001\\n    runAsGroup: 1001/' /root/etcd.yaml
            sed -i 's#server: .*#server: https://%s:6443#' /etc/kubernetes/kubelet.conf
            mv /root/etcd.yaml /etc/kubernetes/manifests/
            systemctl start kubelet
            """.formatted(apiHosts.getFirst().address()));
        runOn(member, """
            for _ in $(seq 70); do
                ! curl -sf http://127.0.0.1:2381/health >/dev/null || exit 0
                sleep 0.5
            done
            tail -qn 6 /var/log/pods/*etcd*/etcd/*.log >&2
            journalctl -u kubelet -n 300 --no-pager | grep -v 'not found' | grep -i 'etcd' | tail -n 6 >&2
            exit 1
            """);
        // A freshly started kubelet applies no back-off delay to the pods.
        apiHosts.forEach(
                host -> runOn(host, "mv /root/kube-*.yaml /etc/kubernetes/manifests/; systemctl start kubelet"));
        apiHosts.forEach(TopologyStackedTest::awaitReady);
        Poller.pollUntil(
                "the lease of the killed API server to expire",
                Duration.ofMinutes(1),
                () -> fleet.runEtcdctl(member, "get", "--keys-only", "/registry/masterleases/" + member.address())
                        .requireSuccess("read the lease")
                        .strip());

        var inventory = fleet.inventory(LoginAccount.ROOT);
        var text = Files.readString(inventory);
        Files.writeString(
                inventory,
                text.substring(0, text.indexOf("    kube_control_plane:")).replace("    etcd:\n", "    machines:\n")
                        + "    etcd: {hosts: {%s: }}\n".formatted(member.name())
                        + "    kube_control_plane: {hosts: {%s: , %s: }}\n"
                                .formatted(
                                        apiHosts.getFirst().name(),
                                        apiHosts.getLast().name()));
    }

    private static void runOn(TestClusterNode node, String sh) {
        node.exec(Duration.ofMinutes(3), "set -eu\n" + sh).requireSuccess("change " + node.name());
    }

    private static void awaitReady(TestClusterNode host) {
        runOn(host, """
            for _ in $(seq 180); do
                [ "$(curl -sS --max-time 5 --cacert /etc/kubernetes/pki/ca.crt https://%s:6443/readyz)" != ok ] || exit 0
                sleep 0.5
            done
            exit 1
            """.formatted(host.address()));
    }

    private static void write(TestCluster fleet, TestClusterNode host, String name) {
        fleet.sendApiRequest(host, "POST", path(""), "{\"metadata\":{\"name\":\"" + name + "\"}}")
                .requireSuccess("write " + name);
    }

    private static String path(String name) {
        return "/api/v1/namespaces/default/configmaps/" + name;
    }

    /** Asserts that every API server is ready and serves exactly the given objects. */
    private static void assertServed(TestCluster fleet, List<TestClusterNode> apiHosts, String... names) {
        for (var host : apiHosts) {
            assertThat(fleet.sendApiRequest(host, "GET", "/readyz", "").stdout())
                    .isEqualTo("ok");
            assertThat(List.of("before", "after"))
                    .filteredOn(name ->
                            fleet.sendApiRequest(host, "GET", path(name), "").succeeded())
                    .as("objects that %s serves", host)
                    .containsExactly(names);
        }
    }

    /** Returns the container IDs of the API servers. */
    private static List<String> listApiServerContainers(List<TestClusterNode> apiHosts) {
        return apiHosts.stream()
                .map(host -> host.exec("/usr/local/lib/fleet/crictl --timeout 20s ps -q --name kube-apiserver")
                        .requireSuccess("list the containers of " + host.name())
                        .strip())
                .toList();
    }

    /** Lists the directories under the data directory with mode and owner, and the owners of all files. */
    private static String listOwners(TestClusterNode member) {
        return member.exec("find /var/lib/etcd -type d -printf '%p %m %U:%G\\n' -o -printf 'files %U:%G\\n' | sort -u")
                .requireSuccess("owners on " + member.name());
    }
}
