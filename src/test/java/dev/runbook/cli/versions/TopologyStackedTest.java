package dev.runbook.cli.versions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.Program;
import dev.runbook.cli.testing.RunbookText;
import dev.runbook.fleet.Fleet;
import dev.runbook.fleet.FleetNode;
import dev.runbook.fleet.Login;
import dev.runbook.fleet.Polling;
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
 * Two hosts have API servers and no etcd; the one member is a static pod on a third host, with a user of its own: restored, and
 * rolled back before and after the commit.
 */
@Tag("fleet")
@Tag("kubernetes")
@Tag("thorough")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
class TopologyStackedTest {
    private static final String FAILS = """
        - name: Fail on one host
          command: {argv: ['false'], read_only: true}
        """;

    /** A kubelet that was restarted without an API server ends no pod, so the processes are killed. */
    private static final String STOP = """
        systemctl stop kubelet
        mv /etc/kubernetes/manifests/*.yaml /root/
        pkill -KILL '^(etcd|kube-)'
        """;

    @Test
    void apiServersOnHostsWithoutEtcd(@TempDir Path folder) throws IOException {
        try (var fleet = Fleet.stacked(3)) {
            var members = new ControlPlane(fleet, "restore-external.yml");
            var member = fleet.nodes().getFirst();
            var apiHosts = fleet.nodes().subList(1, 3);
            separate(fleet, member, apiHosts);

            var program = new Program(folder.resolve("state"));
            write(fleet, apiHosts.getFirst(), "before");
            var snapshot = "snapshot=" + members.backUp(program, folder.resolve("backup.db"), Login.ROOT);
            write(fleet, apiHosts.getLast(), "after");
            var owners = owners(member);
            assertThat(owners).contains("/var/lib/etcd/member 700 1001:1001").doesNotContain("0:0");
            var servers = servers(apiHosts);

            var fails = RunbookText.shipped(members.restoreRunbook())
                    .before("Commit", FAILS)
                    .writeTo(folder.resolve("fails"));
            program.run(members.apply(fails, Login.ROOT, snapshot)).expect(ExitCode.ROLLED_BACK);
            assertServed(fleet, apiHosts, "before", "after");
            assertThat(owners(member)).isEqualTo(owners);
            assertThat(servers(apiHosts)).doesNotContainAnyElementsOf(servers);

            var restored = program.run(members.apply(Program.shipped(members.restoreRunbook()), Login.ROOT, snapshot))
                    .expect(ExitCode.DONE);
            assertServed(fleet, apiHosts, "before");
            assertThat(owners(member)).isEqualTo(owners);

            program.run(members.onRun("revert", restored.run())).expect(ExitCode.DONE);
            assertServed(fleet, apiHosts, "before", "after");
            assertThat(owners(member)).isEqualTo(owners);
        }
    }

    private static void separate(Fleet fleet, FleetNode member, List<FleetNode> apiHosts) throws IOException {
        for (var host : apiHosts) {
            var id = fleet.etcdctl(member, "member", "list")
                    .require("list the members")
                    .lines()
                    .filter(line -> line.contains(" " + host.name() + ","))
                    .map(line -> line.substring(0, line.indexOf(',')))
                    .findFirst()
                    .orElseThrow();
            // Members refuse such a change in the first seconds of a connection between them.
            Polling.until("remove the member of " + host.name(), Duration.ofSeconds(30), () -> {
                var removed = fleet.etcdctl(member, "member", "remove", id);
                return removed.succeeded() ? "" : removed.stderr();
            });
            on(host, STOP + """
                sed -i 's#--etcd-servers=.*#--etcd-servers=https://%s:2379#' /root/kube-apiserver.yaml
                rm -r /var/lib/etcd
                """.formatted(member.address()));
        }
        // A member that is killed knows how far the log was committed only as of its last entry, and would wait for the
        // removed one.
        fleet.put("/alone", "yes");
        // As kubeadm does it for members that are not to run as root.
        on(member, STOP + """
            chown -R 1001:1001 /var/lib/etcd /etc/kubernetes/pki/etcd
            sed -i 's/^  securityContext:/&\\n    runAsUser: 1001\\n    runAsGroup: 1001/' /root/etcd.yaml
            sed -i 's#server: .*#server: https://%s:6443#' /etc/kubernetes/kubelet.conf
            mv /root/etcd.yaml /etc/kubernetes/manifests/
            systemctl start kubelet
            """.formatted(apiHosts.getFirst().address()));
        on(member, """
            for _ in $(seq 70); do
                ! curl -sf http://127.0.0.1:2381/health >/dev/null || exit 0
                sleep 0.5
            done
            tail -qn 6 /var/log/pods/*etcd*/etcd/*.log >&2
            journalctl -u kubelet -n 300 --no-pager | grep -v 'not found' | grep -i 'etcd' | tail -n 6 >&2
            exit 1
            """);
        // A kubelet that is new to a pod has no back-off delay for it.
        apiHosts.forEach(host -> on(host, "mv /root/kube-*.yaml /etc/kubernetes/manifests/; systemctl start kubelet"));
        apiHosts.forEach(TopologyStackedTest::awaitReady);

        var inventory = fleet.inventory(Login.ROOT);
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

    private static void on(FleetNode node, String sh) {
        node.exec(Duration.ofMinutes(3), "set -eu\n" + sh).require("change " + node.name());
    }

    private static void awaitReady(FleetNode host) {
        on(host, """
            for _ in $(seq 180); do
                [ "$(curl -sS --max-time 5 --cacert /etc/kubernetes/pki/ca.crt https://%s:6443/readyz)" != ok ] || exit 0
                sleep 0.5
            done
            exit 1
            """.formatted(host.address()));
    }

    private static void write(Fleet fleet, FleetNode host, String name) {
        fleet.api(host, "POST", path(""), "{\"metadata\":{\"name\":\"" + name + "\"}}")
                .require("write " + name);
    }

    private static String path(String name) {
        return "/api/v1/namespaces/default/configmaps/" + name;
    }

    /** Every API server is ready, and has these objects alone. */
    private static void assertServed(Fleet fleet, List<FleetNode> apiHosts, String... names) {
        for (var host : apiHosts) {
            assertThat(fleet.api(host, "GET", "/readyz", "").stdout()).isEqualTo("ok");
            assertThat(List.of("before", "after"))
                    .filteredOn(name -> fleet.api(host, "GET", path(name), "").succeeded())
                    .as("objects that %s serves", host)
                    .containsExactly(names);
        }
    }

    /** Containers of API servers. */
    private static List<String> servers(List<FleetNode> apiHosts) {
        return apiHosts.stream()
                .map(host -> host.exec("/usr/local/lib/fleet/crictl ps -q --name kube-apiserver")
                        .require("list the containers of " + host.name())
                        .strip())
                .toList();
    }

    /** The data folder's folders with mode and owner, and the owners of all files. */
    private static String owners(FleetNode member) {
        return member.exec("find /var/lib/etcd -type d -printf '%p %m %U:%G\\n' -o -printf 'files %U:%G\\n' | sort -u")
                .require("owners on " + member.name());
    }
}
