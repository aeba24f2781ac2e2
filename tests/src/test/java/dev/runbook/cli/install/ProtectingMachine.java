package dev.runbook.cli.install;

import dev.runbook.cli.testing.ClusterShell;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.ObjectStorage;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.ExecResult;
import dev.runbook.fleet.TestCluster;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A machine outside a cluster, with systemd, the Debian package, a login to the hosts, and an S3 server next to it. */
final class ProtectingMachine implements AutoCloseable {
    static final String INVENTORY = "/etc/runbook/prod/inventory.yml";

    private final TestCluster lease = ControlPlanes.leaseExternal(DebianSuite.TRIXIE, 1);
    private final TestClusterNode node = lease.nodes().getFirst();
    private final ClusterShell shell;
    private final List<String> networks = new ArrayList<>();

    ProtectingMachine(Path directory) throws IOException {
        shell = new ClusterShell(directory, Map.of("packages", SchedulingHost.PACKAGES.toString()));
        shell.run("docker cp -q \"$packages\"/*.deb " + node.containerId() + ":/opt/runbook.deb");
        run("""
                systemctl stop etcd
                dpkg -i /opt/runbook.deb
                mkdir -p .ssh /etc/systemd/system/runbook-protect-.service.d
                printf '[Service]\\nEnvironment=RUNBOOK_JAVA_OPTIONS=%s\\n' "$RUNBOOK_JAVA_OPTIONS" >/etc/systemd/system/runbook-protect-.service.d/jvm.conf
                """);
    }

    /** Returns an address of the controller that this machine can reach. */
    String findGateway() {
        return node.address().replaceFirst("\\d+$", "1");
    }

    /** Connects this machine to the network of a cluster, and gives root a login to its hosts. */
    void connectTo(TestCluster fleet) throws IOException {
        var network = shell.run("docker inspect -f '{{.HostConfig.NetworkMode}}' "
                        + fleet.nodes().getFirst().containerId())
                .strip();
        shell.run("docker network connect " + network + " " + node.containerId());
        networks.add(network);
        shell.run("docker cp -q %1$s/id_ed25519 %2$s:/root/.ssh/; docker cp -q %1$s/known_hosts %2$s:/root/.ssh/"
                .formatted(fleet.directory(), node.containerId()));
        // The first default key is one that the hosts reject.
        run("mv .ssh/id_ed25519 .ssh/id_ecdsa; ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519");
    }

    /** Runs a script as root. The function {@code with_key} runs a command with the credentials of the store. */
    ExecResult execute(String script) {
        // These commands end before the optimizing compiler pays off.
        return node.exec(Duration.ofMinutes(10), """
                set -eu
                cd /root
                export HOME=/root RUNBOOK_JAVA_OPTIONS=-XX:TieredStopAtLevel=1 AWS_EC2_METADATA_DISABLED=true
                with_key() { AWS_ACCESS_KEY_ID=tester AWS_SECRET_ACCESS_KEY=%s "$@"; }
                exec 2>&1
                """.formatted(ObjectStorage.SECRET) + script);
    }

    String run(String script) {
        return execute(script).requireSuccess(script);
    }

    @Override
    public void close() throws IOException {
        try (lease) {
            var _ = execute("systemctl stop 'runbook-protect-*'");
            for (var network : networks) {
                shell.run("docker network disconnect " + network + " " + node.containerId());
            }
        }
    }
}
