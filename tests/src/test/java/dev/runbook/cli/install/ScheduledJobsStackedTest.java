package dev.runbook.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.members.EtcdTestBinaries;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ClusterShell;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.ObjectStorage;
import dev.runbook.cli.testing.SigningKey;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Lets real schedulers start the rendered jobs, and restores their backups. Needs the packages of the profile {@code dist}. */
@Tag("package")
@Tag("fleet")
@Tag("kubernetes")
@Tag("thorough")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
class ScheduledJobsStackedTest {
    private static final String IMAGE = "example.test/runbook:scheduled";

    @TempDir
    private Path directory;

    @Test
    void restoresBackupThatCronHasMade() throws IOException {
        // Only these hosts have cron.
        try (var fleet = TestCluster.startBareHosts(1)) {
            var host = SchedulingHost.install(fleet, directory);
            host.run("apt-get install -qy etcd-server etcd-client; systemctl start etcd; etcdctl put written before");
            host.run("useradd --system --home-dir /var/lib/runbook-jobs runbook; chown runbook /opt/signing.key");
            host.render("--cron --at '* * * * *' --name job " + SchedulingHost.BACKUP + "prod");
            host.run("""
                follow job
                systemctl unmask cron
                    systemctl start cron
                until journalctl -t job | grep -q ' job\\['; do sleep 1; done
                rm /etc/cron.d/job
                flock ~runbook/job.lock true
                if journalctl -t job | grep -B 30 'exit code'; then exit 1; fi
                """);
            host.run("etcdctl put written after");

            host.restore("prod");

            assertThat(host.run("etcdctl get written --print-value-only")).isEqualTo("before\n");
        }
    }

    @Test
    void restoresTwoClustersThatOneCronJobHasBackedUp() throws Exception {
        var stacked = ControlPlanes.stacked();
        stacked.awaitHealthy();
        var worker = stacked.fleet().worker();
        var gateway = worker.exec("ip route show default | cut -d ' ' -f 3")
                .requireSuccess("read a route")
                .strip();
        try (var other = ControlPlanes.leaseExternal(DebianSuite.TRIXIE, 1);
                var storage = ObjectStorage.start(directory.resolve("s3"), gateway)) {
            var clusters = Map.of("kubeadm", stacked, "external", ControlPlane.external(other));
            var shell = new ClusterShell(
                    directory,
                    Map.of(
                            "DOCKER_BUILDKIT",
                            "0",
                            "packages",
                            SchedulingHost.PACKAGES.toString(),
                            "node",
                            stacked.fleet().nodes().getFirst().containerId()));
            var manifest = render(clusters, storage, shell);
            shell.run("cd \"$packages\"; docker build -q -t " + IMAGE
                    + " --build-arg BASE=runbook-base:trixie --build-arg ARCHIVE=\"$(echo *.tar.gz)\" .");
            EtcdTestBinaries.importImage(IMAGE, List.of(worker), directory);
            clusters.values().forEach(cluster -> cluster.write("before-job"));

            // The container engine separates the networks of two test clusters.
            var link = shell.run("docker inspect -f '{{.HostConfig.NetworkMode}}' "
                                    + other.nodes().getFirst().containerId())
                            .strip()
                    + " " + worker.containerId();
            shell.run("docker network connect " + link);
            try {
                worker.exec("iptables -t nat -A POSTROUTING -d "
                                + other.nodes().getFirst().address() + " -j MASQUERADE")
                        .requireSuccess("let pods reach the other cluster");
                runCronJob(manifest, shell);
            } finally {
                stacked.fleet().runKubectl("delete", "cronjob", "job");
                shell.run("docker network disconnect " + link + "; docker rmi " + IMAGE);
            }

            clusters.forEach((name, cluster) -> {
                cluster.write("after-job");
                var arguments = cluster.applyArguments(
                        CliRunner.shippedRunbook("restore.yml"),
                        LoginAccount.ROOT,
                        "snapshot=" + storage.url(name),
                        "--identity",
                        directory + "/backup.key",
                        "--allowed-signers",
                        directory + "/signing.key.pub");
                new CliRunner(directory.resolve("state"))
                        .runProcess(directory, storage.environment(), arguments)
                        .expect(ExitCode.DONE);
                cluster.awaitHealthy();
                assertThat(cluster.objectPresence("before-job")).isEqualTo(cluster.sameForAllNodes(true));
                assertThat(cluster.objectPresence("after-job")).isEqualTo(cluster.sameForAllNodes(false));
            });
        }
    }

    /** Writes the files of the job, with the runbook that the manual shows, and returns the rendered objects. */
    private String render(Map<String, ControlPlane> clusters, ObjectStorage storage, ClusterShell shell)
            throws Exception {
        SigningKey.create(directory);
        var recipient = shell.run(
                        "mkdir clusters; ssh-keygen -q -t ed25519 -N '' -f job.key; age-keygen -o backup.key; age-keygen -y backup.key")
                .strip();
        var publicKey = Files.readString(directory.resolve("job.key.pub")).strip();
        for (var cluster : clusters.entrySet()) {
            var fleet = cluster.getValue().fleet();
            cluster.getValue()
                    .mapNodes(node -> node.exec("printf '\\n%s\\n' '" + publicKey + "' >>/root/.ssh/authorized_keys")
                            .requireSuccess("add a key"));
            shell.run("cat " + fleet.directory() + "/known_hosts >>known_hosts");
            Files.writeString(
                    directory.resolve("clusters/" + cluster.getKey() + ".yml"),
                    Files.readString(fleet.inventory())
                            .replaceFirst(
                                    "ansible_ssh_private_key_file: .*",
                                    "store: '" + storage.url(cluster.getKey()) + "'"));
        }
        Files.write(
                directory.resolve("environment"),
                storage.environment().entrySet().stream().map(Object::toString).toList());
        Files.writeString(directory.resolve("each-cluster.yml"), """
            hosts: etcd
            inputs: {encrypt_to: list, sign_with: path}
            steps:
              - include: backup-offsite
                with: {to: '{{ store }}', encrypt_to: '{{ inputs.encrypt_to }}', sign_with: '{{ inputs.sign_with }}'}
            """);
        var arguments =
                new ArrayList<>(List.of("schedule", "render", "--kubernetes", "--image", IMAGE, "--name", "job"));
        arguments.addAll(List.of("each-cluster.yml", "--clusters", "clusters", "--at", "* * * * *"));
        arguments.addAll(List.of("-e", "encrypt_to=" + recipient, "-e", "sign_with=signing.key"));
        return new CliRunner(directory.resolve("state"))
                .run(directory, Map.of(), arguments)
                .expect(ExitCode.DONE)
                .stdout();
    }

    /** Follows the header of the manifest on a control plane node, and waits for the first job. */
    private void runCronJob(String manifest, ClusterShell shell) throws IOException {
        Files.writeString(directory.resolve("job.yml"), manifest);
        shell.run(
                "tar -c clusters each-cluster.yml job.* signing.key known_hosts environment | docker exec -i $node sh -c \"mkdir -p $PWD && tar -xC $PWD\"");
        ControlPlanes.stacked()
                .fleet()
                .nodes()
                .getFirst()
                .exec(Duration.ofMinutes(6), """
            set -eu
            cd %s
            export KUBECONFIG=/etc/kubernetes/admin.conf
            sed -n 's/^#   //p' job.yml | sed 's/=KEY/=job.key/; s/=FILE/=known_hosts/' | sh -e
            kubectl create secret generic job-environment --from-env-file=environment
            kubectl apply -f job.yml
            kubectl wait --for=jsonpath='{.status.lastScheduleTime}' --timeout=90s cronjob/job
            kubectl patch cronjob job -p '{"spec": {"suspend": true}}'
            job=$(kubectl get jobs -o name | grep /job-)
            kubectl wait --for=jsonpath='{.status.conditions[0].type}' --timeout=200s "$job" || :
            kubectl wait --for=condition=complete --timeout=10s "$job" || {
                kubectl describe pods | tail -n 30
                kubectl logs --tail=40 -l "job-name=${job#*/}"
                exit 1
            }
            """.formatted(directory))
                .requireSuccess("run the CronJob");
    }
}
