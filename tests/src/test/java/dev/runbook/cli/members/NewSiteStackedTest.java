package dev.runbook.cli.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.RunbookText;
import dev.runbook.fleet.TestCluster;
import dev.runbook.fleet.TestClusterNode;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Tests failures and membership changes of a control plane that is restored on new hosts. */
@Tag("fleet")
@Tag("kubernetes")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
@Tag("thorough")
class NewSiteStackedTest {
    private static final String RESTORE_ELSEWHERE_RUNBOOK = "restore-elsewhere.yml";

    @TempDir
    private Path directory;

    @Test
    void restoresClusterOnOneHostThenAddsAndRemovesMembers() throws Exception {
        try (var sites = new SiteMigrationFixture(directory, 3)) {
            var fleet = sites.newSite();
            var hosts = fleet.nodes();
            var one = hosts.subList(0, 1);
            var backup = "backup=" + sites.backupUrl();
            sites.backUp();
            sites.destroyOldSite();

            sites.apply(
                            CliRunner.shippedRunbook(RESTORE_ELSEWHERE_RUNBOOK),
                            one,
                            backup,
                            "endpoint=new.api.example:6443")
                    .expect(ExitCode.DONE);
            assertThat(hosts.getFirst()
                            .exec(
                                    "kubectl --kubeconfig /etc/kubernetes/admin.conf --server https://new.api.example:6443"
                                            + " -n kube-public get configmap cluster-info -o yaml")
                            .requireSuccess("read the endpoint"))
                    .contains("https://new.api.example:6443");
            for (int size = 2; size <= 3; size++) {
                sites.apply(CliRunner.shippedRunbook("add-member.yml"), hosts.subList(0, size), "member=new" + size)
                        .expect(ExitCode.DONE);
            }
            sites.assertRestored(hosts.subList(0, 3));
            sites.assertNoPrivateKeyLeaked();

            hosts.forEach(host -> SiteMigrationFixture.resolveEndpoint(host, hosts.get(1)));
            startWriter(hosts.get(1));
            sites.apply(CliRunner.shippedRunbook("remove-member.yml"), hosts, "member=new3")
                    .expect(ExitCode.DONE);
            assertThat(listMembers(fleet, hosts.get(1))).hasLineCount(2).contains("new1", "new2");
            assertNoWriteIsLost(fleet, hosts.get(1), hosts.getFirst());
        }
    }

    private static String listMembers(TestCluster fleet, TestClusterNode host) {
        return fleet.runEtcdctl(host, "member", "list").requireSuccess("list the members");
    }

    @Test
    void rollsBackOrResumesAfterFailureAtEveryStep() throws Exception {
        try (var sites = new SiteMigrationFixture(directory, 3)) {
            sites.backUp();
            sites.destroyOldSite();
            var hosts = sites.newSite().nodes();
            var backup = "backup=" + sites.backupUrl();
            var before = sites.captureHostState();
            var stored = sites.listStoredFiles();
            var runbook = RunbookText.shipped(RESTORE_ELSEWHERE_RUNBOOK);
            var steps = runbook.text()
                    .lines()
                    .filter(line -> line.startsWith("  - name: "))
                    .map(line -> line.split(": ", 2)[1])
                    .toList();
            int committed = steps.indexOf("Commit") + 1;

            hosts.getLast()
                    .exec("cd /usr/local/bin; printf '#!/bin/sh\\n"
                            + "/usr/bin/kubeadm \"$@\" && [ \"$3\" != kubeconfig ]' >kubeadm; chmod +x kubeadm")
                    .requireSuccess("make kubeadm fail");
            sites.apply(CliRunner.shippedRunbook(RESTORE_ELSEWHERE_RUNBOOK), hosts, backup)
                    .expect(ExitCode.ROLLED_BACK);
            assertThat(sites.captureHostState()).isEqualTo(before);
            hosts.getLast().exec("rm /usr/local/bin/kubeadm").requireSuccess("repair kubeadm");
            for (var step : steps.subList(1, committed)) {
                sites.apply(runbook.insertBefore(step, failingStep("false")).writeTo(directory), hosts, backup)
                        .expect(ExitCode.ROLLED_BACK);
                assertThat(sites.captureHostState()).as(step).isEqualTo(before);
                System.out.println("rolled back to the original state: " + step);
            }

            for (int step = committed; step < steps.size(); step++) {
                runbook = runbook.insertBefore(steps.get(step), failingStep("test -e /run/repaired" + step));
            }
            var result = sites.apply(runbook.writeTo(directory), hosts, backup);
            var run = result.runId();
            for (int step = committed; step < steps.size(); step++) {
                result.expect(ExitCode.STUCK);
                var repair = "touch /run/repaired" + step;
                hosts.forEach(host -> host.exec(repair).requireSuccess(repair));
                result = sites.run(ControlPlane.stacked(sites.newSite()).argumentsForRun("resume", run));
                System.out.println("resumed: " + steps.get(step));
            }
            result.expect(ExitCode.DONE);
            sites.newSite().awaitHealthy(Duration.ofMinutes(1));
            sites.assertNoPrivateKeyLeaked();
            assertThat(sites.listStoredFiles()).isNotEmpty().isEqualTo(stored);
        }
    }

    private static String failingStep(String line) {
        return "- name: Run %1$s\n  command: {argv: [sh, -c, '%1$s'], read_only: true}\n".formatted(line);
    }

    /** Creates a ConfigMap twice a second through the host's API server, and records the acknowledged writes. */
    private static void startWriter(TestClusterNode host) {
        host.exec("""
            sed -n 's/^ *client-.*-data: //p' /etc/kubernetes/admin.conf | base64 -d >/run/writer.pem
            cat >/run/writer <<'END'
            while sleep 0.5; do
              name=w$(date +%s%N)
              curl -skf -m 3 -o /dev/null --cert /run/writer.pem --json "{\\"metadata\\":{\\"name\\":\\"$name\\"}}" \\
                https://127.0.0.1:6443/api/v1/namespaces/default/configmaps && echo "$name" >>/run/written
            done
            END
            systemd-run -q --unit writer sh /run/writer
            """).requireSuccess("start the writer");
    }

    private static void assertNoWriteIsLost(TestCluster fleet, TestClusterNode writer, TestClusterNode reader) {
        var written = writer.exec("systemctl stop writer; cat /run/written")
                .requireSuccess("stop the writer")
                .lines()
                .map(name -> SiteMigrationFixture.CONFIG_MAPS + "default/" + name)
                .toList();
        assertThat(written)
                .isNotEmpty()
                .isSubsetOf(SiteMigrationFixture.listKeys(fleet, reader, SiteMigrationFixture.CONFIG_MAPS));
    }
}
