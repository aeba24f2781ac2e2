package dev.runbook.cli.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.Program;
import dev.runbook.cli.testing.RunbookText;
import dev.runbook.fleet.Fleet;
import dev.runbook.fleet.FleetNode;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A control plane on hosts with other names and addresses: from a backup, and while it serves. */
@Tag("fleet")
@Tag("kubernetes")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
class NewSiteStackedTest {
    private static final String ELSEWHERE = "restore-elsewhere.yml";

    @TempDir
    private Path folder;

    @Test
    void restoresOneHostThenGrowsMovesAndShrinks() throws Exception {
        try (var sites = new Sites(folder, 4)) {
            var fleet = sites.fresh();
            var hosts = fleet.nodes();
            var one = hosts.subList(0, 1);
            var backup = "backup=" + sites.backup();
            one.getFirst().exec("mv /usr/bin/kubeadm /root").require("hide kubeadm");
            assertThat(sites.apply(Program.shipped(ELSEWHERE), one, backup)
                            .expect(ExitCode.PREFLIGHT)
                            .stderr())
                    .contains("[old-site-answers]", "it has no kubeadm");
            one.getFirst().exec("mv /root/kubeadm /usr/bin").require("install kubeadm");
            sites.destroyOld();

            var report = sites.apply(Program.shipped(ELSEWHERE), one, backup).expect(ExitCode.DONE);
            assertThat(sites.apply(Program.shipped(ELSEWHERE), one, backup)
                            .expect(ExitCode.PREFLIGHT)
                            .stderr())
                    .contains("[host-not-new]");
            for (int size = 2; size <= 3; size++) {
                sites.apply(Program.shipped("add-member.yml"), hosts.subList(0, size), "member=new" + size)
                        .expect(ExitCode.DONE);
            }
            sites.assertRestored(hosts.subList(0, 3), report);

            hosts.forEach(host -> Sites.resolveEndpoint(host, hosts.get(1)));
            beginWrites(hosts.get(1));
            sites.apply(Program.shipped("move.yml"), hosts, "leaves=new1", "member=new4")
                    .expect(ExitCode.DONE);
            assertThat(memberList(fleet, hosts.get(1))).hasLineCount(3).contains("new2", "new3", "new4");
            sites.apply(Program.shipped("remove-member.yml"), hosts.subList(1, 4), "member=new3")
                    .expect(ExitCode.DONE);
            assertThat(memberList(fleet, hosts.get(1))).hasLineCount(2).contains("new2", "new4");
            assertNoWriteIsLost(fleet, hosts.get(1), hosts.getLast());
        }
    }

    private static String memberList(Fleet fleet, FleetNode host) {
        return fleet.etcdctl(host, "member", "list").require("list the members");
    }

    @Test
    @Tag("thorough")
    void rollsBackOrResumesAFailureAtEveryStep() throws Exception {
        try (var sites = new Sites(folder, 3)) {
            sites.destroyOld();
            var hosts = sites.fresh().nodes();
            var backup = "backup=" + sites.backup();
            var before = sites.state();
            var stored = sites.stored();
            var runbook = RunbookText.shipped(ELSEWHERE);
            var steps = runbook.text()
                    .lines()
                    .filter(line -> line.startsWith("  - name: "))
                    .map(line -> line.split(": ", 2)[1])
                    .toList();
            int committed = steps.indexOf("Commit") + 1;

            hosts.getLast()
                    .exec("cd /usr/local/bin; printf '#!/bin/sh\\n"
                            + "/usr/bin/kubeadm \"$@\" && [ \"$3\" != kubeconfig ]' >kubeadm; chmod +x kubeadm")
                    .require("spoil kubeadm");
            sites.apply(Program.shipped(ELSEWHERE), hosts, backup).expect(ExitCode.ROLLED_BACK);
            assertThat(sites.state()).isEqualTo(before);
            hosts.getLast().exec("rm /usr/local/bin/kubeadm").require("repair kubeadm");
            for (var step : steps.subList(1, committed)) {
                sites.apply(runbook.before(step, failing("false")).writeTo(folder), hosts, backup)
                        .expect(ExitCode.ROLLED_BACK);
                assertThat(sites.state()).as(step).isEqualTo(before);
                System.out.println("rolled back, hosts as they were: " + step);
            }

            for (int step = committed; step < steps.size(); step++) {
                runbook = runbook.before(steps.get(step), failing("test -e /run/repaired" + step));
            }
            var result = sites.apply(runbook.writeTo(folder), hosts, backup);
            var run = result.run();
            for (int step = committed; step < steps.size(); step++) {
                result.expect(ExitCode.STUCK);
                var repair = "touch /run/repaired" + step;
                hosts.forEach(host -> host.exec(repair).require(repair));
                result = sites.run(new ControlPlane(sites.fresh(), ELSEWHERE).onRun("resume", run));
                System.out.println("resumed: " + steps.get(step));
            }
            result.expect(ExitCode.DONE);
            sites.fresh().awaitHealthy(Duration.ofMinutes(1));
            sites.assertNoKeyIsLeft();
            assertThat(sites.stored()).isNotEmpty().isEqualTo(stored);
        }
    }

    private static String failing(String line) {
        return "- name: Run %1$s\n  command: {argv: [sh, -c, '%1$s'], read_only: true}\n".formatted(line);
    }

    /** Creates a ConfigMap twice a second through the host's API server, and records those that were acknowledged. */
    private static void beginWrites(FleetNode host) {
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
            """).require("begin to write");
    }

    private static void assertNoWriteIsLost(Fleet fleet, FleetNode writer, FleetNode reader) {
        var written = writer.exec("systemctl stop writer; cat /run/written")
                .require("end the writes")
                .lines()
                .map(name -> Sites.CONFIG_MAPS + "default/" + name)
                .toList();
        assertThat(written).isNotEmpty().isSubsetOf(Sites.keys(fleet, reader, Sites.CONFIG_MAPS));
    }
}
