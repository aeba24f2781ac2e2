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
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A control plane on hosts with other names and addresses: from a backup, and while it serves. */
@Tag("fleet")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
class NewSiteStackedTest {
    private static final String ELSEWHERE = "restore-elsewhere.yml";
    private static final String ENDPOINT = "endpoint=api.example:6443";

    @TempDir
    private Path folder;

    @Test
    void oneHostIsRestoredOnceTheOldSiteIsGoneAndAnotherJoins() throws Exception {
        try (var sites = new Sites(folder, 1, 2)) {
            var hosts = sites.fresh().nodes();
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
            sites.apply(Program.shipped("add-member.yml"), hosts, "member=new2").expect(ExitCode.DONE);

            sites.assertRestored(hosts, report);
            assertThat(sites.apply(Program.shipped(ELSEWHERE), one, backup)
                            .expect(ExitCode.PREFLIGHT)
                            .stderr())
                    .contains("[host-not-new]");
        }
    }

    @Test
    @Tag("thorough")
    void threeHostsAreRestored() throws Exception {
        try (var sites = new Sites(folder, 3, 3)) {
            sites.destroyOld();
            assertThat(sites.run(List.of("backups", "check", sites.backup())).stdout())
                    .contains("enough for hosts with other names");
            var hosts = sites.fresh().nodes();
            beginWrites(hosts, "0.5");
            var report = sites.apply(Program.shipped(ELSEWHERE), hosts, "backup=" + sites.backup(), ENDPOINT)
                    .expect(ExitCode.DONE);
            System.out.println(report);
            endWrites(sites.fresh(), hosts, "from the command to the first answer");
            sites.assertRestored(hosts, report);
        }
    }

    @Test
    @Tag("thorough")
    void oneHostGrowsToThreeWhichMoveUnderAWriter() throws Exception {
        try (var sites = new Sites(folder, 1, 6)) {
            sites.destroyOld();
            var hosts = sites.fresh().nodes();
            var report = sites.apply(
                            Program.shipped(ELSEWHERE), hosts.subList(0, 1), "backup=" + sites.backup(), ENDPOINT)
                    .expect(ExitCode.DONE);
            sites.assertRestored(hosts.subList(0, 1), report);

            beginWrites(hosts.subList(0, 3), "0.1");
            for (int size = 2; size <= 3; size++) {
                sites.apply(Program.shipped("add-member.yml"), hosts.subList(0, size), "member=new" + size)
                        .expect(ExitCode.DONE);
            }
            assertThat(endWrites(sites.fresh(), hosts.subList(0, 3), "from one to three"))
                    .isLessThan(15);

            beginWrites(hosts, "0.1");
            resolveEndpoint(hosts.get(3), hosts.getFirst());
            var failed = sites.apply(Program.shipped("move.yml"), hosts.subList(0, 4), "leaves=new1", "member=new4")
                    .expect(ExitCode.ROLLED_BACK);
            assertThat(failed.stdout()).contains("(Verify that clients still reach the API)");
            for (int leaves = 1; leaves <= 3; leaves++) {
                resolveEndpoint(hosts.get(leaves + 2), hosts.get(3));
                sites.apply(
                                Program.shipped("move.yml"),
                                hosts.subList(leaves - 1, leaves + 3),
                                "leaves=new" + leaves,
                                "member=new" + (leaves + 3))
                        .expect(ExitCode.DONE);
            }
            assertThat(endWrites(sites.fresh(), hosts, "a move that is rolled back, and three moves"))
                    .isLessThan(15);
            assertThat(sites.fresh().etcdctl(hosts.getLast(), "member", "list").stdout())
                    .hasLineCount(3)
                    .contains("new4", "new5", "new6");
        }
    }

    @Test
    @Tag("thorough")
    void aFailureAtEveryStepIsRolledBackOrResumed() throws Exception {
        try (var sites = new Sites(folder, 1, 3)) {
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

    private static void resolveEndpoint(FleetNode on, FleetNode to) {
        on.exec("others=$(grep -v api.example /etc/hosts); printf '%s\\n' \"$others\" '" + to.address()
                        + " api.example' >/etc/hosts")
                .require("name the endpoint");
    }

    private static String failing(String line) {
        return "- name: Run %1$s\n  command: {argv: [sh, -c, '%1$s'], read_only: true}\n".formatted(line);
    }

    /** On the last host, through the first API server that answers, as behind a load balancer. */
    private static void beginWrites(List<FleetNode> hosts, String pause) {
        hosts.getLast()
                .exec("""
                    cat >/run/writer <<'END'
                    echo "- $(date +%%s.%%N)" >/run/written
                    while sleep %s; do
                      name=w$(date +%%s%%N)
                      for host in %s; do
                        curl -skf -m 3 -o /dev/null -X PUT -d {} "https://$host:6443/api/v1/namespaces/default/configmaps/$name" || continue
                        echo "$name $(date +%%s.%%N)" >>/run/written
                        break
                      done
                    done
                    END
                    systemd-run -q --unit writer sh /run/writer
                    """.formatted(
                                pause, hosts.stream().map(FleetNode::address).collect(Collectors.joining(" "))))
                .require("begin to write");
    }

    /** Every acknowledged write is there; returns the longest time without one, in seconds. */
    private static double endWrites(Fleet fleet, List<FleetNode> hosts, String what) {
        var lines = hosts.getLast()
                .exec("systemctl stop writer; cat /run/written; date '+- %s.%N'")
                .require("end the writes")
                .lines()
                .map(line -> line.split(" ", 2))
                .toList();
        var written = lines.subList(1, lines.size() - 1).stream()
                .map(line -> "/registry/configmaps/default/" + line[0])
                .toList();
        assertThat(written).isNotEmpty().isSubsetOf(Sites.keys(fleet, hosts.getLast()));
        double longest = IntStream.range(1, lines.size())
                .mapToDouble(at -> Double.parseDouble(lines.get(at)[1]) - Double.parseDouble(lines.get(at - 1)[1]))
                .max()
                .orElseThrow();
        System.out.printf("%s: %d writes, none lost, at most %.1f s without one%n", what, written.size(), longest);
        return longest;
    }
}
